//! What people have made a character forget, either entirely or line by line in their notebooks. It
//! covers their own lines, the answers to those, and gossip about them. Lines are identified by
//! person, id and time, so copies in branches are forgotten too.

use chrono::{DateTime, Utc};
use foldhash::{HashMap, HashSet};
use parlor_model::talks::plot::Playthrough;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::talks::withheld::WithheldReason;
use parlor_model::{ConversationId, LineKey, LineOrigin, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::notebook::NotebookMark;
use parlor_ports::store::PersonMemoryStore;
use uuid::Uuid;

/// What one character has forgotten.
#[derive(Default)]
pub struct Forgetting {
    current: Option<AskedIn>,
    /// When each person has had everything forgotten: in one talk, or in the common notebook.
    cleared_at: HashMap<(Uuid, Option<ConversationId>), DateTime<Utc>>,
    /// For each person, [`parlor_ports::memories::PersonMemory::since`].
    unrecalled_until: HashMap<Uuid, DateTime<Utc>>,
    /// The lines that each person has removed from their notebook.
    removed_lines: HashSet<(Uuid, LineKey)>,
    /// The wordings of the answers that drew on a line that was taken back, by their time in microseconds.
    withheld: HashMap<i64, Vec<LineKey>>,
    /// What the people have added, corrected, pinned or removed, oldest first.
    marks: Vec<(Uuid, NotebookMark)>,
}

/// The talk in which the character is asked.
#[derive(Clone, Copy)]
struct AskedIn {
    talk: ConversationId,
    /// Up to this time it was separate, so clearing the common notebook did not concern it.
    apart_until: Option<DateTime<Utc>>,
}

impl Forgetting {
    /// Reads what each of these `people` has made the character forget.
    pub async fn load(
        store: &dyn PersonMemoryStore,
        world: &Slug,
        character: &Slug,
        people: HashSet<Uuid>,
    ) -> PortResult<Self> {
        if people.is_empty() {
            return Ok(Self::default());
        }
        let people: Vec<_> = people.into_iter().collect();
        let (until, marks) = tokio::try_join!(
            store.forgotten_until(world, character, &people),
            store.notebook_marks(world, character, &people),
        )?;

        let mut forgetting = Self {
            unrecalled_until: until.into_iter().collect(),
            ..Self::default()
        };
        for (person, mark) in marks {
            forgetting.add(person, mark);
        }
        Ok(forgetting)
    }

    /// Like [`Self::load`], for a character who is asked in this talk.
    pub async fn in_talk(
        store: &dyn PersonMemoryStore,
        talk: &Talk,
        character: &Slug,
        people: HashSet<Uuid>,
    ) -> PortResult<Self> {
        let forgetting = Self::load(store, &talk.world, character, people).await?;
        Ok(forgetting.asked_in(Some(talk)))
    }

    pub(crate) fn asked_in(self, talk: Option<&Talk>) -> Self {
        let current = talk.map(|talk| AskedIn {
            talk: talk.id,
            apart_until: if talk.state.options.is_separate {
                Some(DateTime::<Utc>::MAX_UTC)
            } else {
                talk.state.options.rejoined_at
            },
        });
        Self { current, ..self }
    }

    /// Marks must be added oldest first.
    fn add(&mut self, person: Uuid, mark: NotebookMark) {
        if mark.is_withholding() {
            let at = mark.at.timestamp_micros();
            self.withheld.entry(at).or_default().push(mark.key);
        } else if mark.is_clearing() {
            self.cleared_at.insert((person, mark.talk), mark.at);
        } else {
            if mark.hides_line {
                self.removed_lines.insert((person, mark.key));
            }
            self.marks.push((person, mark));
        }
    }

    /// When the person last had the character forget everything in this talk, or in the common notebook for `None`.
    pub(crate) fn cleared_at(
        &self,
        person: Uuid,
        talk: Option<ConversationId>,
    ) -> Option<DateTime<Utc>> {
        let apart_until = self
            .current
            .filter(|current| Some(current.talk) == talk)
            .and_then(|current| current.apart_until);
        let common = self.cleared_at.get(&(person, None)).copied();
        let own = self.cleared_at.get(&(person, talk)).copied();
        own.max(common.filter(|_| common > apart_until))
    }

    /// True if the person has had the character forget everything since this line was said, whoever said it.
    pub fn has_cleared(&self, person: Option<Uuid>, talk: ConversationId, line: &TalkLine) -> bool {
        Some(line.at) <= person.and_then(|person| self.cleared_at(person, Some(talk)))
    }

    /// The id of the answer that was still being written when the person had everything forgotten, if it is among these
    /// lines of a talk. It is later than what was forgotten, but drew on that.
    pub fn overtaken_answer<'a>(
        &self,
        person: Option<Uuid>,
        talk: ConversationId,
        lines: impl Iterator<Item = &'a TalkLine>,
    ) -> Option<MessageId> {
        let cleared_at = self.cleared_at(person?, Some(talk))?;
        let mut was_asked = false;
        for line in lines.filter(|line| line.account == person && !line.is_narration()) {
            if line.at > cleared_at {
                return (was_asked && line.is_by_character()).then_some(line.id);
            }
            was_asked = !line.is_by_character();
        }
        None
    }

    /// Returns true if the person whom the line is by, to or about has made the character forget
    /// it.
    pub fn covers(&self, talk: ConversationId, line: &TalkLine) -> bool {
        self.covers_origin(talk, line, LineOrigin::of(line))
    }

    /// Returns true if a line is excluded from every prompt, even in its own talk, because it was
    /// imported as hidden, was rejected by a filter, was removed from the notebook, or is a withheld answer.
    pub(crate) fn hides(&self, line: &TalkLine) -> bool {
        line.changes.hidden || self.is_removed(line) || self.is_withheld(line, LineKey::of_wording)
    }

    /// Why a line is left out of its own talk's history in answers to `asker`, whose playthrough this is. The prompt and
    /// the marks on the screen both follow from this.
    pub fn withholds(
        &self,
        talk: ConversationId,
        line: &TalkLine,
        asker: Option<Uuid>,
        playthrough: &Playthrough,
    ) -> Option<WithheldReason> {
        if self.has_cleared(asker, talk, line) {
            Some(WithheldReason::Cleared)
        } else if playthrough.has_abandoned(line.at) {
            Some(WithheldReason::Rewound)
        } else if line.account != asker && self.covers(talk, line) {
            Some(WithheldReason::Forgotten)
        } else if line.changes.rejected {
            Some(WithheldReason::Filtered)
        } else if line.changes.hidden {
            Some(WithheldReason::Hidden)
        } else if self.is_removed(line) {
            Some(WithheldReason::Removed)
        } else {
            self.hides(line).then_some(WithheldReason::TakenBack)
        }
    }

    /// Like [`Self::hides`], and also true for an answer that drew on a deleted talk, or on a changed line of a story.
    pub(crate) fn hides_from_recall(&self, line: &TalkLine) -> bool {
        self.hides(line) || self.is_withheld(line, LineKey::of_recalled_wording)
    }

    fn is_removed(&self, line: &TalkLine) -> bool {
        let key = LineKey::of(line.id, line.at);
        line.account
            .is_some_and(|person| self.removed_lines.contains(&(person, key)))
    }

    /// True if the line's current wording has a mark that withholds it, and that is not lifted in the current talk.
    /// `key_of` selects the kind of mark.
    fn is_withheld(&self, line: &TalkLine, key_of: fn(&TalkLine) -> LineKey) -> bool {
        let Some(keys) = self.withheld.get(&line.at.timestamp_micros()) else {
            return false;
        };
        let key = key_of(line);
        let is_lifted = self
            .current
            .is_some_and(|current| keys.contains(&key.lifted_in(current.talk)));
        keys.contains(&key) && !is_lifted
    }

    /// Like [`Self::covers`], but checks the line that this one derives from.
    pub(crate) fn covers_origin(
        &self,
        talk: ConversationId,
        line: &TalkLine,
        origin: LineOrigin,
    ) -> bool {
        line.account.is_some_and(|person| {
            Some(origin.at)
                <= self
                    .cleared_at(person, Some(talk))
                    .max(self.unrecalled_until(person))
                || self.removed_lines.contains(&(person, origin.key))
        })
    }

    pub(crate) fn unrecalled_until(&self, person: Uuid) -> Option<DateTime<Utc>> {
        self.unrecalled_until.get(&person).copied()
    }

    /// The person's marks in all their notebooks with the character.
    pub(crate) fn marks_of(&self, person: Uuid) -> impl DoubleEndedIterator<Item = &NotebookMark> {
        self.marks
            .iter()
            .filter(move |(owner, _)| *owner == person)
            .map(|(_, mark)| mark)
    }
}
