//! What people have made a character forget, either entirely or line by line in their notebooks. It
//! covers their own lines, the answers to those, and gossip about them. Lines are identified by
//! person, id and time, so copies in branches are forgotten too.

use chrono::{DateTime, Utc};
use foldhash::{HashMap, HashSet};
use parlor_model::talks::plot::Playthrough;
use parlor_model::talks::talk::TalkLine;
use parlor_model::talks::withheld::WithheldReason;
use parlor_model::{LineKey, LineOrigin, Slug};
use parlor_ports::PortResult;
use parlor_ports::notebook::NotebookMark;
use parlor_ports::store::PersonMemoryStore;
use uuid::Uuid;

/// What one character has forgotten.
#[derive(Default)]
pub struct Forgetting {
    /// For each person, the time up to which everything is forgotten.
    forgotten_until: HashMap<Uuid, DateTime<Utc>>,
    /// The lines that each person has removed from their notebook.
    removed_lines: HashSet<(Uuid, LineKey)>,
    /// The wordings of the answers that drew on a line that was taken back, by their time in microseconds.
    withheld: HashMap<i64, Vec<LineKey>>,
    /// The people's notebook marks that have not themselves been forgotten, oldest first.
    marks: Vec<(Uuid, NotebookMark)>,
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
        let (until, mut marks) = tokio::try_join!(
            store.forgotten_until(world, character, &people),
            store.notebook_marks(world, character, &people),
        )?;

        // Marks that withhold an answer are set apart, by the time of that answer.
        let mut withheld: HashMap<_, Vec<_>> = HashMap::default();
        for (_, mark) in marks.extract_if(.., |(_, mark)| mark.is_withholding()) {
            let at = mark.at.timestamp_micros();
            withheld.entry(at).or_default().push(mark.key);
        }

        // Any other mark is void if the person has since made the character forget everything.
        let until: HashMap<_, _> = until.into_iter().collect();
        marks.retain(|(person, mark)| until.get(person).is_none_or(|until| mark.at > *until));
        let hidden = marks
            .iter()
            .filter(|(_, mark)| mark.hides_line)
            .map(|(person, mark)| (*person, mark.key))
            .collect();
        Ok(Self {
            forgotten_until: until,
            removed_lines: hidden,
            withheld,
            marks,
        })
    }

    /// Returns true if the person whom the line is by, to or about has made the character forget
    /// it.
    pub fn covers(&self, line: &TalkLine) -> bool {
        self.covers_origin(line, LineOrigin::of(line))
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
        line: &TalkLine,
        asker: Option<Uuid>,
        playthrough: &Playthrough,
    ) -> Option<WithheldReason> {
        if playthrough.has_abandoned(line.at) {
            Some(WithheldReason::Rewound)
        } else if line.account != asker && self.covers(line) {
            // A person who has had everything forgotten still has their own lines in a talk that they continue.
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

    /// True if the line's current wording has a mark that withholds it. `key_of` selects the kind of mark.
    fn is_withheld(&self, line: &TalkLine, key_of: fn(&TalkLine) -> LineKey) -> bool {
        self.withheld
            .get(&line.at.timestamp_micros())
            .is_some_and(|keys| keys.contains(&key_of(line)))
    }

    /// Like [`Self::covers`], but checks the line that this one derives from.
    pub(crate) fn covers_origin(&self, line: &TalkLine, origin: LineOrigin) -> bool {
        line.account.is_some_and(|person| {
            origin.at <= self.forgotten_until(person)
                || self.removed_lines.contains(&(person, origin.key))
        })
    }

    /// The time up to which the person has had everything forgotten, or the earliest possible time if they never have.
    pub(crate) fn forgotten_until(&self, person: Uuid) -> DateTime<Utc> {
        self.forgotten_until
            .get(&person)
            .copied()
            .unwrap_or(DateTime::<Utc>::MIN_UTC)
    }

    pub(crate) fn marks_of(&self, person: Uuid) -> impl DoubleEndedIterator<Item = &NotebookMark> {
        self.marks
            .iter()
            .filter(move |(owner, _)| *owner == person)
            .map(|(_, mark)| mark)
    }
}
