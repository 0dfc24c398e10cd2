//! The talks of one person with one character, and questions about them.

use chrono::{DateTime, Utc};

/// A line counts as present in a prompt if this many of its first letters and digits are.
const BEGINNING_CHARS: usize = 60;

#[derive(Clone)]
pub(super) struct PastTalks {
    pub(super) person: String,
    pub(super) character: String,
    /// Oldest first.
    pub(super) chats: Vec<PastChat>,
    pub(super) questions: Vec<Question>,
}

#[derive(Clone)]
pub(super) struct PastChat {
    pub(super) at: DateTime<Utc>,
    pub(super) lines: Vec<PastLine>,
}

#[derive(Clone)]
pub(super) struct PastLine {
    pub(super) is_by_person: bool,
    pub(super) text: String,
}

#[derive(Clone)]
pub(super) struct Question {
    pub(super) text: String,
    /// The lines that answer it.
    pub(super) evidence: Vec<String>,
}

impl PastTalks {
    pub(super) fn lines(&self) -> impl Iterator<Item = &PastLine> {
        self.chats.iter().flat_map(|chat| &chat.lines)
    }
}

impl Question {
    /// For each line of its evidence, whether the prompt has it.
    pub(super) fn found_in(&self, prompt: &str) -> Vec<bool> {
        let prompt: String = letters(prompt).collect();
        let beginning = |line: &str| letters(line).take(BEGINNING_CHARS).collect::<String>();
        self.evidence
            .iter()
            .map(|line| prompt.contains(&beginning(line)))
            .collect()
    }
}

/// Keeps only letters and digits, because prompts change quotation marks and spaces.
fn letters(text: &str) -> impl Iterator<Item = char> {
    text.chars().filter(|letter| letter.is_alphanumeric())
}
