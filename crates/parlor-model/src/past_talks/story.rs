//! The lines of one talk that a summary of its story may be written from.

use super::index::{IndexedLine, LineIndex};
use crate::care::CareLevel;
use crate::conversation::SpeakerRole;
use crate::id::ConversationId;
use siphasher::sip128::{Hasher128, SipHasher13};
use std::hash::Hasher;
use uuid::Uuid;

impl LineIndex {
    /// A talk's lines, oldest first, without those around a crisis. In role-play, words of danger that may belong to the
    /// adventure don't count as one, unless a model has found the danger real.
    pub fn story_lines(&self, talk: ConversationId, is_roleplay: bool) -> Vec<&IndexedLine> {
        let is_crisis = |one: &&IndexedLine| match one.line.crisis_care() {
            Some(care) => care.level == CareLevel::Crisis || !is_roleplay,
            None => {
                one.is_painful
                    && one.line.role == SpeakerRole::User
                    && !one.line.changes.false_alarm
            }
        };

        let lines: Vec<_> = self.lines_of(talk).collect();
        let has_crisis = lines.iter().any(is_crisis);
        lines
            .chunk_by(|one, next| one.is_recallable == next.is_recallable)
            .filter(|run| !run.iter().any(is_crisis))
            .flatten()
            .filter(|one| {
                let may_quote = has_crisis && one.line.role == SpeakerRole::Ai;
                !(may_quote && self.quotes.are_in(&one.line.text, &one.word_runs))
            })
            .copied()
            .collect()
    }
}

/// Identifies a sequence of lines with their texts and their speakers' names. It is stored, so it is the same on every
/// system.
#[derive(Debug, Clone, Default)]
pub struct StoryDigest(SipHasher13);

impl StoryDigest {
    /// Adds the greeting with this number.
    pub fn add_greeting(&mut self, number: usize) {
        self.0.write(&(number as u64).to_le_bytes());
    }

    pub fn add_line(&mut self, one: &IndexedLine, speaker: &str) {
        let text = one
            .text_digest
            .get_or_init(|| SipHasher13::new().hash(one.line.text.as_bytes()).as_u128());
        self.0.write(one.key.0.as_bytes());
        self.0.write(&text.to_le_bytes());
        self.0.write(speaker.as_bytes());
    }

    /// The digest of all that has been added so far.
    pub fn value(&self) -> Uuid {
        Uuid::from_u128(self.0.finish128().as_u128())
    }
}
