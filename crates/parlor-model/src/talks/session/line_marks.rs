//! What is known about a new line besides its words.

use super::line_changes::{HistoryMark, LineChanges};
use super::line_plot::LinePlot;
use crate::talks::care::LineCare;
use serde::{Deserialize, Serialize};

/// The marks of a line on its way to the store. Whatever carries the words carries this value whole: an utterance, an
/// event on the bus, a room's turn and a line to append. In JSON its fields stand among those of the carrier.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LineMarks {
    /// True if a dialect other than the character's own spoke the line.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub fallback: bool,
    /// True if the line was cut off at the length limit, and can be continued.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_cut_off: bool,
    /// True if a script spoke the line without understanding the one that it answers.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_unmatched: bool,
    /// True if the words came with a call that was refused, so they may announce something that didn't happen.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_refused_action: bool,
    /// True if the line's prompt lacked a part of the story.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_story_gap: bool,
    /// See [`LineChanges::history_from`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub history_from: Option<HistoryMark>,
    /// Set on the lines of a painful stretch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub care: Option<LineCare>,
    /// See [`LineChanges::in_story`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_story: Option<bool>,
    /// The line's effects on the plot.
    #[serde(skip_serializing_if = "LinePlot::is_empty")]
    pub plot: LinePlot,
}

impl LineMarks {
    /// The marks of a line that the fallback dialect has spoken in place of the character's own.
    pub fn of_fallback() -> Self {
        Self {
            fallback: true,
            ..Self::default()
        }
    }

    pub fn of_plot(plot: LinePlot) -> Self {
        Self {
            plot,
            ..Self::default()
        }
    }

    /// Records the marks of a line's latest text. Call it after the edit that added that text.
    ///
    /// `fallback` and `care` are stored in fields of the line itself. Every other mark is stored here.
    pub fn record_in(&self, changes: &mut LineChanges) {
        // Every field is named, so that a new mark doesn't compile until it is stored.
        let Self {
            fallback: _,
            care: _,
            is_cut_off,
            is_unmatched,
            has_refused_action,
            has_story_gap,
            history_from,
            in_story,
            plot,
        } = self;
        changes.set_cut_off(*is_cut_off);
        changes.set_unmatched(*is_unmatched);
        // A continuation takes no actions, and leaves the mark of the words before it.
        if *has_refused_action {
            changes.set_refused_action(true);
        }
        changes.set_story_gap(*has_story_gap);
        changes.history_from = *history_from;
        changes.in_story = changes.in_story.or(*in_story);
        changes.add_plot(plot.clone());
    }

    /// What a new line with these marks stores beside its text.
    pub fn changes(&self) -> LineChanges {
        let mut changes = LineChanges::default();
        self.record_in(&mut changes);
        changes
    }
}
