//! Changes that a person makes to a line of their session afterwards. The line keeps its id and order.

use super::SessionLine;
use super::continuation::join_continuation;
use crate::talks::care::LineCare;
use crate::talks::session::line_plot::{LinePlot, PlotMark};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Maximum number of versions kept of a line; the oldest are dropped.
pub const VERSIONS_MAX: usize = 20;

/// Where the history in a prompt began.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryMark {
    /// The order of its first line.
    pub order: u32,
    /// The most tokens that the prompt could have.
    pub context_tokens: u32,
}

/// The edits that have been made to a line, and the line's effects on the plot.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LineChanges {
    /// Incremented by each change; 0 for an unchanged line.
    pub revision: u32,
    /// The line is deleted; only its position remains.
    pub deleted: bool,
    /// Its versions, oldest first, where there is more than one.
    pub versions: Vec<String>,
    /// The index of the version that is the line's current text.
    pub chosen: usize,
    /// True if the person has said that the alarm to which this line belongs was false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub false_alarm: bool,
    /// True if that alarm was a certain medical emergency, of whose first lines this is one. The person may have ended
    /// it because help has come, so the line stays out of memory.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub ended_emergency: bool,
    /// True if a model has noticed a danger in the current text, which no phrase showed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub noticed_danger: bool,
    /// For a person's line: whether its talk was a story when it was said. `None` if that is as the world says.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_story: Option<bool>,
    /// True for a person's line whose one addressee they didn't choose.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_inferred_addressee: bool,
    /// The versions that were cut off at the length limit.
    #[serde(skip_serializing_if = "MarkedVersions::is_empty")]
    pub cut_off: MarkedVersions,
    /// The versions that a script wrote without understanding the line that it answered.
    #[serde(skip_serializing_if = "MarkedVersions::is_empty")]
    pub unmatched: MarkedVersions,
    /// The versions with which the character tried an action that was refused.
    #[serde(skip_serializing_if = "MarkedVersions::is_empty")]
    pub refused_action: MarkedVersions,
    /// The versions whose prompt had neither some earlier lines of the talk nor a summary of them.
    #[serde(skip_serializing_if = "MarkedVersions::is_empty")]
    pub story_gap: MarkedVersions,
    /// Set for a model's answer if its latest prompt had no space for the oldest lines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub history_from: Option<HistoryMark>,
    /// Set while its text comes from [`LineEdit::Amend`]: the digest by which summaries know that text. The stores' triggers
    /// read this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub amended: Option<Uuid>,
    /// The plot marks of all its versions.
    #[serde(skip_serializing_if = "LinePlot::is_empty")]
    pub plot: LinePlot,
    /// For an imported line: when it was said. The line's own time is that of the import.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_said_at: Option<DateTime<Utc>>,
    /// How often it was restored to the prompts after it had been withheld.
    #[serde(skip_serializing_if = "super::is_zero")]
    pub restorations: u32,
    /// True if the file that it was imported from hid it from the model, or if it is `rejected`. It stays withheld until it
    /// is restored.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub hidden: bool,
    /// True if it is hidden because a provider's content filter rejects prompts that have its current text.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub rejected: bool,
    /// True if its current text was shared with the people who missed it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shared: bool,
    /// True if it was imported without summaries, so that no summary is written from it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub skips_summaries: bool,
}

/// The indexes of the versions of a line that have a certain mark. A line without versions counts as version 0.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Vec<usize>", into = "Vec<usize>")]
pub struct MarkedVersions {
    /// Every line has several of these sets, so each is one bit for each version.
    bits: u32,
}

impl MarkedVersions {
    fn bit(version: usize) -> u32 {
        if version < VERSIONS_MAX {
            1 << version
        } else {
            0
        }
    }

    fn is_empty(&self) -> bool {
        self.bits == 0
    }

    fn contains(&self, version: usize) -> bool {
        self.bits & Self::bit(version) != 0
    }

    fn set(&mut self, version: usize, is_marked: bool) {
        self.bits &= !Self::bit(version);
        if is_marked {
            self.bits |= Self::bit(version);
        }
    }

    /// Renumbers the versions after the oldest `count` have been dropped.
    fn drop_oldest(&mut self, count: usize) {
        self.bits >>= count.min(VERSIONS_MAX);
    }
}

impl From<Vec<usize>> for MarkedVersions {
    fn from(versions: Vec<usize>) -> Self {
        Self {
            bits: versions
                .into_iter()
                .fold(0, |bits, version| bits | Self::bit(version)),
        }
    }
}

impl From<MarkedVersions> for Vec<usize> {
    fn from(marked: MarkedVersions) -> Self {
        (0..VERSIONS_MAX)
            .filter(|version| marked.contains(*version))
            .collect()
    }
}

impl LineChanges {
    /// The initial state for a new line with this plot.
    pub fn of_plot(plot: LinePlot) -> Self {
        Self {
            plot,
            ..Self::default()
        }
    }

    /// True if the current text was cut off at the length limit.
    pub fn is_cut_off(&self) -> bool {
        self.cut_off.contains(self.chosen)
    }

    /// Records whether the current text was cut off at the length limit.
    pub fn set_cut_off(&mut self, is_cut_off: bool) {
        self.cut_off.set(self.chosen, is_cut_off);
    }

    /// True if a script wrote the current text without understanding the line that it answered.
    pub fn is_unmatched(&self) -> bool {
        self.unmatched.contains(self.chosen)
    }

    pub fn set_unmatched(&mut self, is_unmatched: bool) {
        self.unmatched.set(self.chosen, is_unmatched);
    }

    /// True if the character tried an action with the current text, and that was refused.
    pub fn has_refused_action(&self) -> bool {
        self.refused_action.contains(self.chosen)
    }

    pub fn set_refused_action(&mut self, has_refused_action: bool) {
        self.refused_action.set(self.chosen, has_refused_action);
    }

    /// True if the prompt for the current text lacked a part of the story.
    pub fn has_story_gap(&self) -> bool {
        self.story_gap.contains(self.chosen)
    }

    pub fn set_story_gap(&mut self, has_gap: bool) {
        self.story_gap.set(self.chosen, has_gap);
    }

    /// Adds the plot marks of the latest text. Call it after the edit that added that text.
    pub fn add_plot(&mut self, mut plot: LinePlot) {
        plot.stamp_actions(self.revision, self.chosen);
        self.plot.0.extend(plot.0);
    }

    /// Updates the line's record of the actions that it took and the facts that it revealed, after an edit.
    fn revise_plot(&mut self, edit: &LineEdit) {
        match edit {
            // A new version withdraws the earlier versions' actions. Their facts have been heard, and stay revealed.
            LineEdit::Add(_) => {
                let oldest_revision = self.revision.saturating_sub(VERSIONS_MAX as u32);
                self.plot.withdraw_actions(self.revision, oldest_revision);
            }
            // The old text is taken back, so it no longer counts as having revealed anything.
            LineEdit::Replace(_) | LineEdit::Amend { .. } | LineEdit::Follow { .. } => {
                self.plot
                    .0
                    .retain(|mark| !matches!(mark, PlotMark::Telling(_)));
            }
            LineEdit::Delete => self.plot.delete(self.revision),
            // An action that changes the player's values is in effect only while its version is shown.
            LineEdit::Choose(version) => self.plot.choose_version(*version, self.revision),
            LineEdit::Extend(_)
            | LineEdit::FalseAlarm
            | LineEdit::NoticeDanger
            | LineEdit::Reject
            | LineEdit::Restore
            | LineEdit::Share => {}
        }
    }

    /// Records that the line has lost this mark, because its alarm was ended.
    pub(crate) fn end_alarm(&mut self, care: Option<LineCare>) {
        self.ended_emergency |=
            care.is_some_and(|care| care.is_crisis() && care.is_certain_emergency());
    }

    /// True if the line has never been changed.
    pub fn is_unedited(&self) -> bool {
        self.revision == 0
    }

    /// Unlike [`Self::is_unedited`], this is also false for an unchanged line that has a plot, and for a copy that came
    /// with versions.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Applies `edit` to a line's text and fallback mark, and records it. `None` if the line is deleted or has no such
    /// version; the caller then drops its copy of the line.
    pub(crate) fn apply(
        &mut self,
        edit: &LineEdit,
        text: &mut String,
        fallback: &mut bool,
    ) -> Option<()> {
        if self.deleted {
            return None;
        }

        // An edit clears the fallback mark, unless its arm below puts the mark back.
        let was_fallback = std::mem::take(fallback);
        self.revision += 1;
        self.revise_plot(edit);
        self.revise_judgements(edit);

        match edit {
            LineEdit::FalseAlarm => {
                *fallback = was_fallback;
                self.false_alarm = true;
                self.noticed_danger = false;
            }
            LineEdit::NoticeDanger => {
                *fallback = was_fallback;
                self.noticed_danger = true;
            }
            LineEdit::Reject => {
                *fallback = was_fallback;
                (self.hidden, self.rejected) = (true, true);
            }
            LineEdit::Restore => {
                *fallback = was_fallback;
                self.restorations += 1;
                (self.hidden, self.rejected) = (false, false);
            }
            LineEdit::Share => {
                *fallback = was_fallback;
                self.shared = true;
            }
            LineEdit::Replace(new) | LineEdit::Amend { text: new, .. } => {
                text.clone_from(new);
                self.set_cut_off(false);
                self.set_unmatched(false);
                self.set_refused_action(false);
                self.set_story_gap(false);
            }
            // A fallback line is overwritten instead of being kept as a version.
            LineEdit::Add(new) if was_fallback => {
                let replaced = self.chosen;
                self.plot
                    .renumber_versions(|version| (version != replaced).then_some(version));
                text.clone_from(new);
            }
            LineEdit::Add(new) => {
                self.add_version(text, new);
                text.clone_from(new);
            }
            LineEdit::Extend(continuation) => {
                *text = join_continuation(text, continuation);
                self.set_cut_off(false);
            }
            // A line without versions has only version 0, which is already chosen.
            LineEdit::Choose(0) if self.versions.is_empty() => *fallback = was_fallback,
            LineEdit::Choose(version) => {
                text.clone_from(self.versions.get(*version)?);
                self.chosen = *version;
            }
            LineEdit::Follow { taken_back, new } => {
                *fallback = was_fallback && text != taken_back;
                self.replace_taken_back(text, taken_back, new)?;
            }
            LineEdit::Delete => {
                text.clear();
                self.mark_deleted();
            }
        }

        // The list of versions also holds the current text.
        if let Some(chosen) = self.versions.get_mut(self.chosen) {
            chosen.clone_from(text);
        }
        Some(())
    }

    /// Drops what was judged about the line's old text, if `edit` replaces that text, and updates `amended`.
    fn revise_judgements(&mut self, edit: &LineEdit) {
        let keeps_text = !matches!(
            edit,
            LineEdit::Replace(_) | LineEdit::Amend { .. } | LineEdit::Follow { .. }
        );
        self.false_alarm &= keeps_text;
        self.noticed_danger &= keeps_text;
        if self.rejected && !keeps_text {
            (self.hidden, self.rejected) = (false, false);
        }
        self.shared &= edit.only_marks();
        self.amended = match edit {
            LineEdit::Amend { digest, .. } => Some(*digest),
            _ => self.amended.filter(|_| edit.only_marks()),
        };
    }

    /// Adds `new` as the newest version and chooses it. The oldest versions beyond [`VERSIONS_MAX`] are dropped.
    fn add_version(&mut self, current_text: &str, new: &str) {
        if self.versions.is_empty() {
            self.versions.push(current_text.to_owned());
        }
        self.versions.push(new.to_owned());

        let excess = self.versions.len().saturating_sub(VERSIONS_MAX);
        self.versions.drain(..excess);
        self.cut_off.drop_oldest(excess);
        self.unmatched.drop_oldest(excess);
        self.refused_action.drop_oldest(excess);
        self.story_gap.drop_oldest(excess);
        self.plot
            .renumber_versions(|version| version.checked_sub(excess));
        self.chosen = self.versions.len() - 1;
    }

    /// Puts `new` wherever `text` or a version equals `taken_back`. Returns `None` if none of them does.
    fn replace_taken_back(&mut self, text: &mut String, taken_back: &str, new: &str) -> Option<()> {
        let mut stale = self
            .versions
            .iter_mut()
            .chain([text])
            .filter(|version| *version == taken_back)
            .peekable();
        stale.peek()?;
        stale.for_each(|version| new.clone_into(version));
        Some(())
    }

    /// Marks the line as deleted, and drops its versions with their marks.
    fn mark_deleted(&mut self) {
        self.versions.clear();
        self.cut_off = MarkedVersions::default();
        self.unmatched = MarkedVersions::default();
        self.refused_action = MarkedVersions::default();
        self.story_gap = MarkedVersions::default();
        (self.deleted, self.chosen) = (true, 0);
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LineEdit {
    /// Replaces the text of the chosen version.
    Replace(String),
    /// The same in a story that one person plays alone, where the summaries of the line may stay. `digest` becomes
    /// [`LineChanges::amended`].
    Amend { text: String, digest: Uuid },
    /// Adds a version and chooses it. A fallback line is not kept as a version.
    Add(String),
    /// Appends text to the chosen version.
    Extend(String),
    /// Chooses this version, counted from 0.
    Choose(usize),
    /// For a copy whose source was edited: replaces the versions that still have the text that was taken back. There is
    /// no such version if the copy was rewritten in its branch.
    Follow { taken_back: String, new: String },
    /// Deletes the text of all versions.
    Delete,
    /// Leaves the text as it is, and removes the line's mark of care.
    FalseAlarm,
    /// Leaves the text as it is, and records that a model has noticed a danger in it. The caller adds the mark of care.
    NoticeDanger,
    /// Leaves the text as it is, and withholds the line because a provider's content filter rejects it.
    Reject,
    /// Leaves the text as it is, and returns a withheld line to the prompts.
    Restore,
    /// Leaves the text as it is, and lets characters tell it to the people who missed it.
    Share,
}

impl LineEdit {
    /// True if the edit leaves the line's text as it is.
    fn only_marks(&self) -> bool {
        matches!(
            self,
            Self::FalseAlarm | Self::NoticeDanger | Self::Reject | Self::Restore | Self::Share
        )
    }

    /// True if the edit removes text that must not be remembered.
    pub fn takes_back(&self) -> bool {
        matches!(
            self,
            Self::Replace(_) | Self::Amend { .. } | Self::Follow { .. } | Self::Delete
        )
    }

    /// What happens to the copies of a line whose text `taken_back` was deleted, or replaced with `new`.
    pub fn for_copies(taken_back: &str, new: &str, changes: &LineChanges) -> Option<Self> {
        if changes.deleted {
            return Some(Self::Delete);
        }
        (taken_back != new).then(|| Self::Follow {
            taken_back: taken_back.to_owned(),
            new: new.to_owned(),
        })
    }
}

impl SessionLine {
    /// The line after `edit`; `None` if it is already deleted or has no such version.
    #[must_use]
    pub fn edited(&self, edit: &LineEdit) -> Option<Self> {
        let mut line = self.clone();
        line.changes
            .apply(edit, &mut line.text, &mut line.fallback)?;
        if *edit == LineEdit::FalseAlarm {
            line.changes.end_alarm(line.care.take());
        }
        Some(line)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{MessageId, SpeakerRole};
    use chrono::DateTime;

    fn line(text: &str, is_fallback: bool) -> SessionLine {
        SessionLine {
            id: MessageId(Uuid::nil()),
            order: 2,
            role: SpeakerRole::Ai,
            text: text.to_owned(),
            fallback: is_fallback,
            at: DateTime::UNIX_EPOCH,
            changes: LineChanges::default(),
            care: None,
        }
    }

    fn after(line: SessionLine, edits: &[LineEdit]) -> Option<SessionLine> {
        edits.iter().try_fold(line, |line, edit| line.edited(edit))
    }

    #[test]
    fn earlier_answers_are_kept_and_one_is_chosen() {
        let edits = [
            LineEdit::Add("Two.".into()),
            LineEdit::Choose(0),
            LineEdit::Extend("And more.".into()),
        ];
        let edited = after(line("One.", false), &edits).unwrap();
        assert_eq!(edited.text, "One. And more.");
        assert_eq!(edited.changes.versions, ["One. And more.", "Two."]);
        assert_eq!((edited.changes.chosen, edited.changes.revision), (0, 3));
        assert_eq!(edited.edited(&LineEdit::Choose(2)), None);

        let many: Vec<_> = (0..30).map(|n| LineEdit::Add(n.to_string())).collect();
        let changes = after(edited, &many).unwrap().changes;
        assert_eq!(changes.versions.len(), VERSIONS_MAX);
        assert_eq!(changes.versions[changes.chosen], "29");
    }

    #[test]
    fn the_mark_of_a_cut_off_text_stays_with_its_version() {
        let mut cut = after(line("One.", false), &[LineEdit::Add("Tw".into())]).unwrap();
        cut.changes.set_cut_off(true);
        let is_cut_after =
            |edits: &[LineEdit]| after(cut.clone(), edits).unwrap().changes.is_cut_off();

        assert!(!is_cut_after(&[LineEdit::Choose(0)]));
        assert!(!is_cut_after(&[LineEdit::Extend("o.".into())]));
        assert!(!is_cut_after(&[LineEdit::Replace("Two.".into())]));
        assert!(!is_cut_after(&[LineEdit::Delete]));

        // The oldest version is dropped, so the one that was cut off becomes the first.
        let mut edits: Vec<_> = (1..VERSIONS_MAX)
            .map(|n| LineEdit::Add(n.to_string()))
            .collect();
        assert!(!is_cut_after(&edits));
        edits.push(LineEdit::Choose(0));
        assert!(is_cut_after(&edits));
    }

    #[test]
    fn a_copy_loses_the_retracted_text_and_keeps_its_own_versions() {
        let follow = LineEdit::Follow {
            taken_back: "One.".into(),
            new: "Uno.".into(),
        };
        let edits = [LineEdit::Add("Two.".into()), follow.clone()];
        let copy = after(line("One.", false), &edits).unwrap();
        assert_eq!(copy.text, "Two.");
        assert_eq!(copy.changes.versions, ["Uno.", "Two."]);
        assert_eq!(line("One.", false).edited(&follow).unwrap().text, "Uno.");
        assert_eq!(line("Mine.", false).edited(&follow), None);
    }

    #[test]
    fn a_fallback_line_is_replaced() {
        let edited = after(line("Hm.", true), &[LineEdit::Add("Rain.".into())]).unwrap();
        assert_eq!((edited.text.as_str(), edited.fallback), ("Rain.", false));
        assert!(edited.changes.versions.is_empty());
    }

    #[test]
    fn a_deleted_line_loses_all_its_text_and_accepts_no_edits() {
        let edits = [LineEdit::Add("Two.".into()), LineEdit::Delete];
        let deleted = after(line("One.", false), &edits).unwrap();
        assert!(deleted.text.is_empty() && deleted.changes.versions.is_empty());
        assert_eq!(deleted.edited(&LineEdit::Add("Three.".into())), None);
    }
}
