//! What a character may bring up again later. A line about a danger is never recalled, and neither are the lines that
//! follow it for a while, so that nobody is reminded of it without asking. This applies to every kind of talk, even in
//! worlds that show no help.

use foldhash::HashSet;
use foldhash::quality::FixedState;
use parlor_crisis::CrisisHelp;
use parlor_model::LineOrigin;
use parlor_model::conversations::conversation::SpeakerRole;
use parlor_model::id::MessageId;
use parlor_model::talks::care::GENTLE_LINES;
use parlor_model::talks::talk::TalkLine;
use parlor_model::text::words;
use std::hash::BuildHasher;
use std::sync::OnceLock;
use uuid::Uuid;

/// A line quotes another if they share this many words in a row.
const QUOTED_WORDS: usize = 4;

/// False if the text speaks of a danger.
pub fn is_recallable(phrases: &CrisisHelp, text: &str) -> bool {
    phrases.recognise(text).is_none()
}

/// True if a line speaks of a danger, or did so before it was edited.
pub fn tells_of_crisis(phrases: &CrisisHelp, line: &TalkLine) -> bool {
    line.crisis_care().is_some_and(|care| care.parts > 0)
        || !is_recallable(phrases.for_line(line), &line.text)
}

/// What people have said in a talk up to some line.
#[derive(Debug, Clone, Default)]
pub(crate) struct TalkSoFar {
    /// The people whose latest line may be recalled, each with that line.
    recallable_lines: Vec<(Uuid, LineOrigin)>,
    /// How many more lines from people are protected because they follow a crisis. Not all of them are marked: they may
    /// be somebody else's, or follow a line that became painful through an edit.
    protected_for: usize,
    /// True if the latest line from a person is protected in this way.
    is_protected: bool,
    /// The person whose latest line is a doubtful match, and what `protected_for` becomes if it was harmless.
    doubted: Option<(Uuid, usize)>,
    /// The id that a reaction to the latest narration has. Such a line answers no person.
    reaction: Option<MessageId>,
}

impl TalkSoFar {
    /// Records the next line. Returns false for a line that is protected because of a crisis, and for an answer to a
    /// line that is unknown or deleted.
    pub(crate) fn note(&mut self, line: &TalkLine, is_painful: bool) -> bool {
        let is_marked = is_painful || line.is_of_crisis();
        if line.is_narration() {
            self.reaction = (!is_marked && !line.changes.deleted).then(|| line.reaction_id());
        }
        if line.role == SpeakerRole::Ai {
            self.note_answer(line, is_marked)
        } else {
            self.note_persons_line(line, is_painful, is_marked)
        }
    }

    /// [`Self::note`] for a line that is not a person's. `is_marked` says that it is painful or has a mark of care.
    fn note_answer(&mut self, line: &TalkLine, is_marked: bool) -> bool {
        let person = person_of(line);
        // An answer without a mark of care shows that the doubtful line was harmless.
        let answered_doubt = self
            .doubted
            .take_if(|(doubted, _)| Some(*doubted) == person);
        if line.care.is_none()
            && let Some((_, protected_for)) = answered_doubt
        {
            self.protected_for = protected_for;
        }
        let is_plain_answer =
            person.is_none() || self.reaction == Some(line.id) || self.answered_by(line).is_some();
        !is_marked && !self.is_protected && is_plain_answer
    }

    /// [`Self::note`] for a person's line, which starts, continues or ends the protection after a crisis.
    fn note_persons_line(&mut self, line: &TalkLine, is_painful: bool, is_marked: bool) -> bool {
        let person = person_of(line);
        self.doubted = match person {
            Some(person) if line.awaits_verdict() => {
                Some((person, self.protected_for.saturating_sub(1)))
            }
            _ => None,
        };
        self.is_protected = is_marked || self.protected_for > 0;
        self.protected_for = if line.changes.false_alarm {
            0
        } else if is_painful {
            GENTLE_LINES - 1
        } else {
            self.protected_for.saturating_sub(1)
        };

        // This line replaces the person's previous one as the line that answers refer to.
        self.recallable_lines
            .retain(|(other, _)| Some(*other) != person);
        if !self.is_protected && !line.changes.deleted {
            self.recallable_lines
                .extend(person.map(|person| (person, LineOrigin::of(line))));
        }
        !self.is_protected
    }

    /// The line that a character's next line answers, if that one may be recalled.
    pub(crate) fn answered_by(&self, line: &TalkLine) -> Option<LineOrigin> {
        if line.role != SpeakerRole::Ai {
            return None;
        }

        let person = person_of(line)?;
        self.recallable_lines
            .iter()
            .find(|(other, _)| *other == person)
            .map(|(_, line)| *line)
    }
}

/// The person who said it or whom it answers.
fn person_of(line: &TalkLine) -> Option<Uuid> {
    if line.passes_on.is_some() || line.is_narration() {
        return None;
    }
    line.account
}

/// The word sequences that show that a line quotes a painful one.
#[derive(Debug, Clone, Default)]
pub(crate) struct PainfulQuotes(HashSet<u64>);

impl PainfulQuotes {
    pub(crate) fn add(&mut self, painful: &str) {
        self.0.extend(word_runs(painful));
    }

    /// `runs` caches the word sequences of `text`, because thousands of lines are checked for each answer.
    pub(crate) fn are_in(&self, text: &str, runs: &OnceLock<Vec<u64>>) -> bool {
        !self.0.is_empty()
            && runs
                .get_or_init(|| word_runs(text))
                .iter()
                .any(|run| self.0.contains(run))
    }
}

fn word_runs(text: &str) -> Vec<u64> {
    let words: Vec<_> = words::words(text)
        .into_iter()
        .map(|word| word.text)
        .collect();
    words
        .windows(QUOTED_WORDS)
        .map(|run| FixedState::default().hash_one(run))
        .collect()
}
