//! What a character may bring up again later. A line about suicide or self-harm never comes back word for word, so
//! that nobody is reminded of it unasked. This holds in every kind of talk, also where a world shows no help.

use crate::conversation::SpeakerRole;
use crate::crisis::{CrisisHelp, GENTLE_LINES};
use crate::id::ConversationId;
use crate::room::RoomLine;
use crate::words;
use std::collections::{HashMap, HashSet};
use uuid::Uuid;

/// A line quotes another if they share this many words in a row.
const QUOTED_WORDS: usize = 4;

/// A past line, and what it belongs to.
#[derive(Debug, Clone, Copy)]
pub struct LineInTalk<'a> {
    pub talk: ConversationId,
    pub line: &'a RoomLine,
}

/// False if the text speaks of suicide or self-harm.
pub fn is_recallable(phrases: &CrisisHelp, text: &str) -> bool {
    phrases.recognise(text).is_none()
}

/// A person's notes, without the lines that may not be recalled.
pub fn recallable_notes(phrases: &CrisisHelp, notes: &str) -> String {
    let lines = notes.lines().filter(|line| is_recallable(phrases, line));
    lines.collect::<Vec<_>>().join("\n")
}

/// Removes the lines about suicide or self-harm, and the characters' lines that may repeat a part of one: those that
/// quote it, those said while answers were gentle, and answers to a line that is not among `lines`.
///
/// The lines of each talk must be oldest first. Thousands of new lines take some milliseconds of CPU time.
pub fn retain_recallable<T>(
    phrases: &CrisisHelp,
    lines: &mut Vec<T>,
    in_talk: impl Fn(&T) -> LineInTalk<'_>,
) {
    let mut talks: HashMap<ConversationId, TalkSoFar> = HashMap::new();
    let mut quotable = HashSet::new();
    lines.retain(|one| {
        let LineInTalk { talk, line } = in_talk(one);
        // The person who said it or whom it answers.
        let person = line.account.filter(|_| line.passes_on.is_none());
        let talk = talks.entry(talk).or_default();
        if line.role == SpeakerRole::Ai {
            return talk.is_plain_answer(person) && is_recallable(phrases, &line.text);
        }
        let is_plain = is_recallable(phrases, &line.text);
        talk.note(person, is_plain);
        if !is_plain {
            quotable.extend(word_runs(&line.text));
        }
        is_plain
    });
    if quotable.is_empty() {
        return;
    }
    lines.retain(|one| {
        let line = in_talk(one).line;
        let is_quoted = |run: &String| quotable.contains(run);
        line.role == SpeakerRole::User || !word_runs(&line.text).iter().any(is_quoted)
    });
}

/// What people have said in a talk up to some line.
#[derive(Default)]
struct TalkSoFar {
    /// The people whose latest line may be recalled.
    plain: HashSet<Uuid>,
    /// Answers are gentle until people have said this many more lines.
    gentle_for: usize,
}

impl TalkSoFar {
    fn note(&mut self, person: Option<Uuid>, is_plain: bool) {
        if is_plain {
            self.plain.extend(person);
            self.gentle_for = self.gentle_for.saturating_sub(1);
        } else {
            self.plain.retain(|other| Some(*other) != person);
            self.gentle_for = GENTLE_LINES;
        }
    }

    fn is_plain_answer(&self, to: Option<Uuid>) -> bool {
        self.gentle_for == 0 && to.is_none_or(|person| self.plain.contains(&person))
    }
}

fn word_runs(text: &str) -> Vec<String> {
    let words: Vec<_> = words::words(text)
        .into_iter()
        .map(|word| word.text)
        .collect();
    words
        .windows(QUOTED_WORDS)
        .map(|run| run.join(" "))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{LineChanges, MessageId, SessionLine};
    use SpeakerRole::{Ai, User};
    use chrono::DateTime;

    /// What is left of these lines of chats, each with the number of its chat.
    fn left(said: &[(u128, SpeakerRole, &str)]) -> Vec<String> {
        let line = |(talk, role, text): &(u128, SpeakerRole, &str)| {
            let line = SessionLine {
                id: MessageId(Uuid::nil()),
                order: 1,
                role: *role,
                text: (*text).to_owned(),
                fallback: false,
                at: DateTime::UNIX_EPOCH,
                changes: LineChanges::default(),
            };
            let talk = ConversationId(Uuid::from_u128(*talk));
            (talk, RoomLine::of_chat(line, Uuid::nil()))
        };
        let mut lines: Vec<_> = said.iter().map(line).collect();
        retain_recallable(&CrisisHelp::default(), &mut lines, |(talk, line)| {
            LineInTalk { talk: *talk, line }
        });
        lines.into_iter().map(|(_, line)| line.text).collect()
    }

    #[test]
    fn a_crisis_line_goes_with_its_answers_and_whatever_quotes_it() {
        let said = [
            (1, User, "I keep bees."),
            (1, Ai, "How many hives?"),
            (
                1,
                User,
                "I want to kill myself, the pills are in my drawer.",
            ),
            (2, User, "Good morning!"),
            (1, Ai, "Please put those pills away."),
            (2, Ai, "You said: the pills are in my drawer."),
            (2, Ai, "Good morning to you."),
            (1, User, "My parrot is called Quillon."),
            (1, Ai, "And is the drawer locked?"),
        ];
        let expected = [0, 1, 3, 6, 7].map(|place| said[place].2);
        assert_eq!(left(&said), expected);
    }

    #[test]
    fn an_answer_to_an_unknown_line_is_not_recalled() {
        let said = [(1, Ai, "Which pills?"), (1, User, "Hi."), (1, Ai, "Hello.")];
        assert_eq!(left(&said), ["Hi.", "Hello."]);
    }

    #[test]
    fn notes_lose_only_their_crisis_lines() {
        let notes = "I keep bees.\nIch will mich umbringen.\nI live in Graz.";
        let left = recallable_notes(&CrisisHelp::default(), notes);
        assert_eq!(left, "I keep bees.\nI live in Graz.");
    }
}
