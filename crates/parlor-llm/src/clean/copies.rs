//! Recognises where an answer to a person imitates the notes and marks of its prompt.

use super::beginning::{Beginning, Start};

/// The prefix of a note in the prompt. No speaker's text starts with it.
pub(crate) const NOTE_BEGINS: &str = "[Note:";
/// How the marks in a room begin, inside their brackets: for a line's addressee, for a whisper, and for a missed line.
pub(crate) const SAID_TO: &str = "to";
pub(crate) const WHISPERS_TO: &str = "whispers to";
pub(crate) const NOT_HEARD_BY: &str = "not heard by";
/// How a small model imitates [`NOTE_BEGINS`]. From a capable model, these would be its own notes to the reader.
const LOOSE_NOTES: [&str; 4] = ["note:", "(note:", "*note:", "**note:"];

/// What a model may copy from the prompt of an answer.
#[derive(Debug, Clone, Default)]
pub(crate) struct PromptMarks {
    /// Texts that end the answer if a sentence begins with them, in lower case.
    notes: Vec<String>,
    /// True if any later row in square brackets is a note.
    has_bracketed_notes: bool,
    /// The names that a mark can have, and their single words. Empty unless the talk has more than two speakers.
    names: Vec<String>,
}

impl PromptMarks {
    /// Adds the words with which Parlor's own parts of the prompt begin.
    pub(crate) fn with_headings(mut self, headings: impl IntoIterator<Item = String>) -> Self {
        self.notes
            .extend(headings.into_iter().map(|heading| heading.to_lowercase()));
        self
    }

    /// Sets the names that the marks in a room can have.
    pub(crate) fn with_names_in_room<'a>(
        mut self,
        names: impl IntoIterator<Item = &'a str>,
    ) -> Self {
        self.names = names
            .into_iter()
            .flat_map(|name| name.split(' ').chain([name]))
            .map(str::to_owned)
            .collect();
        self
    }

    /// Adds the looser imitations that a small model writes. Rows in square brackets count only outside role-play,
    /// because a role-play card may ask for them.
    pub(crate) fn for_small_model(mut self, is_roleplay: bool) -> Self {
        self.notes.extend(LOOSE_NOTES.map(str::to_owned));
        self.has_bracketed_notes = !is_roleplay;
        self
    }

    /// True if a mark may begin with this character, wherever it stands.
    pub(super) fn may_begin_with(&self, c: char) -> bool {
        c == '(' && !self.names.is_empty()
    }

    /// Whether the text begins with a copy of a note or a mark. Returns `None` if it doesn't, and can't come to.
    pub(super) fn judge(&self, start: &Start<'_>) -> Option<Beginning> {
        let text = start.text.to_lowercase();
        let own_note = NOTE_BEGINS.to_lowercase();
        let mut notes = self.notes.iter().chain([&own_note]);
        let is_later_row = start.above.is_some_and(|above| !above.is_empty());
        let is_bracketed_note = self.has_bracketed_notes && is_later_row && text.starts_with('[');
        if is_bracketed_note || notes.clone().any(|note| text.starts_with(note)) {
            return Some(Beginning::Note);
        }

        let may_become_note = !start.is_whole && notes.any(|note| note.starts_with(&text));
        self.judge_mark(start)
            .or(may_become_note.then_some(Beginning::Unclear))
    }

    /// Recognises a mark such as `(whispers to Ross)`, which must name only people in the room.
    fn judge_mark(&self, start: &Start<'_>) -> Option<Beginning> {
        if self.names.is_empty() {
            return None;
        }

        let inner = start.text.strip_prefix('(')?;
        let Some((inner, _)) = inner.split_once(')') else {
            let may_become_mark = [SAID_TO, WHISPERS_TO, NOT_HEARD_BY]
                .iter()
                .any(|words| words.starts_with(inner) || inner.starts_with(words));
            return (may_become_mark && !start.is_whole).then_some(Beginning::Unclear);
        };

        let names = [SAID_TO, WHISPERS_TO, NOT_HEARD_BY]
            .iter()
            .find_map(|words| inner.strip_prefix(words)?.strip_prefix(' '))?;
        let (names, _) = names.split_once(':').unwrap_or((names, ""));
        names
            .split(", ")
            .all(|name| self.names.iter().any(|known| known == name))
            .then_some(Beginning::Mark(inner.len() + "()".len()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clean::{Speakers, Stream};
    use crate::model::ThinksAloud;
    use std::sync::Arc;

    const NAMES: [&str; 3] = ["Maud", "Bram", "Ann"];

    fn tavern() -> PromptMarks {
        PromptMarks::default()
            .with_headings(["has_room =", "What you know:"].map(str::to_owned))
            .with_names_in_room(NAMES)
    }

    /// Feeds the reply character by character, and checks that nothing was shown that the answer lacks.
    fn answer(reply: &str, marks: PromptMarks) -> String {
        let speakers = Speakers::new("Maud", &Arc::default(), NAMES)
            .with_person()
            .with_marks(marks);
        let mut stream = Stream::new(&speakers, 500, ThinksAloud::No);
        let shown: String = reply
            .chars()
            .filter_map(|c| stream.feed(&c.to_string()))
            .collect();
        let answer = stream.finish(reply, false).unwrap();
        assert!(answer.starts_with(&shown), "{shown}");
        answer
    }

    #[test]
    fn copies_of_marks_and_notes_are_removed() {
        for reply in [
            "One coin. Drink up. (to Ann)",
            "(to Ann) One coin. Drink up.",
            "Maud (to Ann): One coin. Drink up.",
            "One coin (whispers to Ann, Bram). Drink up.",
            "(not heard by Bram: your next line)\nOne coin. (to Bram) Drink up.",
            "One coin. Drink up.\n\n[Note: Ann is thirsty.]\n\nShe drinks.",
            "One coin. Drink up. Has_room = false",
            "One coin. Drink up.\n\nWhat you know:\n- A pedlar hid a purse.",
        ] {
            assert_eq!(answer(reply, tavern()), "One coin. Drink up.", "{reply}");
        }
    }

    #[test]
    fn other_brackets_and_notes_are_removed_only_for_a_small_model() {
        for end in [
            "\nNote: it is strong.",
            " (Note: it is strong.)",
            "\n[Action: Ann drinks.]",
        ] {
            let reply = format!("One coin (to be fair).{end}");
            assert_eq!(answer(&reply, tavern()), reply);
            assert_eq!(
                answer(&reply, tavern().for_small_model(false)),
                "One coin (to be fair)."
            );
        }
    }

    #[test]
    fn a_chat_has_no_marks_to_copy() {
        let reply = "(whispers to Ann) One coin.";
        assert_eq!(answer(reply, PromptMarks::default()), reply);
    }
}
