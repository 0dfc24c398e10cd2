//! The lines of one talk that its recap may be written from.

use super::alarms::alarm_exchanges;
use super::index::{IndexedLine, LineIndex};
use super::respelling::is_respelling;
use parlor_model::conversations::conversation::SpeakerRole;
use parlor_model::id::ConversationId;
use parlor_model::talks::session::LineEdit;
use parlor_model::talks::talk::TalkLine;
use siphasher::sip128::{Hasher128, SipHasher13};
use std::hash::Hasher;
use uuid::Uuid;

impl LineIndex {
    /// A talk's lines, oldest first, without those around a crisis. A story only loses its [`alarm_exchanges`].
    pub fn recap_lines(&self, talk: ConversationId, is_story: bool) -> Vec<&IndexedLine> {
        let mut lines: Vec<_> = self.lines_of(talk).collect();
        if is_story {
            let left_out = alarm_exchanges(
                lines
                    .iter()
                    .map(|indexed| (&indexed.line, indexed.is_painful)),
            );
            lines.retain(|indexed| !left_out.contains(&indexed.line.order));
            return lines;
        }

        let has_crisis = lines.iter().any(|indexed| is_crisis(indexed));
        // A crisis makes a run of lines unrecallable, and that whole run is dropped.
        lines
            .chunk_by(|indexed, next| indexed.is_recallable == next.is_recallable)
            .filter(|run| !run.iter().any(|indexed| is_crisis(indexed)))
            .flatten()
            .filter(|indexed| {
                let may_quote = has_crisis && indexed.line.role == SpeakerRole::Ai;
                !(may_quote && self.quotes.are_in(&indexed.line.text, &indexed.word_runs))
            })
            .copied()
            .collect()
    }
}

fn is_crisis(indexed: &IndexedLine) -> bool {
    let line = &indexed.line;
    line.is_of_crisis()
        || (indexed.is_painful && line.role == SpeakerRole::User && !line.changes.false_alarm)
}

/// Identifies a sequence of lines. It is stored, so it is the same on every system.
#[derive(Debug, Clone, Default)]
pub struct RecapDigest {
    exact: SipHasher13,
    outline: SipHasher13,
}

impl RecapDigest {
    /// Adds the greeting with this number, and the text that the talk's owner has given it, if any.
    pub fn add_greeting(&mut self, number: usize, edited: Option<&str>) {
        for digest in [&mut self.exact, &mut self.outline] {
            digest.write(&(number as u64).to_le_bytes());
        }
        if let Some(text) = edited {
            self.exact.write(&text_digest(text).to_le_bytes());
        }
    }

    pub fn add_line(&mut self, indexed: &IndexedLine, speaker: &str) {
        // An amended line keeps the digest that `amendment` chose for it.
        let text = match indexed.line.changes.amended {
            Some(digest) => digest.as_u128(),
            None => *indexed
                .text_digest
                .get_or_init(|| text_digest(&indexed.line.text)),
        };
        self.exact.write(indexed.key.0.as_bytes());
        self.exact.write(&text.to_le_bytes());
        self.exact.write(speaker.as_bytes());
        self.outline.write(indexed.key.0.as_bytes());
        self.outline.write(speaker.as_bytes());
    }

    /// The digest of the lines so far, with their texts and their speakers' names.
    pub fn value(&self) -> Uuid {
        Uuid::from_u128(self.exact.finish128().as_u128())
    }

    /// The same without their texts.
    pub fn outline(&self) -> Uuid {
        Uuid::from_u128(self.outline.finish128().as_u128())
    }
}

fn text_digest(text: &str) -> u128 {
    SipHasher13::new().hash(text.as_bytes()).as_u128()
}

/// The edit that gives a line a new text and leaves its summaries in place. After a correction of spelling, they still
/// count as written from it.
pub fn amendment(line: &TalkLine, text: String) -> LineEdit {
    let digest = if is_respelling(&line.text, &text) {
        line.changes
            .amended
            .unwrap_or_else(|| Uuid::from_u128(text_digest(&line.text)))
    } else {
        Uuid::from_u128(text_digest(&text))
    };
    LineEdit::Amend { text, digest }
}
