//! What the search in a lorebook knows about a conversation.

use super::entry::{LoreEntry, LoreTrigger, SOURCES};
use crate::MacroValues;

/// How many of the latest lines are searched by default: a line and the answer before it.
pub(super) const SCAN_DEPTH: u32 = 2;

/// The conversation so far, as the character remembers it.
#[derive(Debug, Clone, Copy, Default)]
pub struct LoreContext<'a> {
    /// The lines, oldest first.
    pub lines: &'a [&'a str],
    /// Who said each of them, where that is known.
    pub speakers: &'a [&'a str],
    /// The character's name among the speakers.
    pub character_name: &'a str,
    /// What the conversation is about. It is searched however long ago it was chosen.
    pub topic: &'a str,
    /// The texts that an entry may search as well: the person's persona, and the card's description, personality, note,
    /// scenario and creator's notes.
    pub sources: [&'a str; SOURCES.len()],
    pub trigger: LoreTrigger,
    /// Replaces the default number of lines that are searched.
    pub scan_depth: Option<u32>,
    /// How many lines the character has said in the whole conversation.
    pub own_line_count: u32,
    /// How many lines all speakers have said in total.
    pub total_line_count: u32,
    /// Which greeting opened it, if that is known.
    pub greeting: Option<usize>,
    /// Values for name macros in keys, and the dice; without them, any non-zero chance succeeds.
    pub filling: Option<&'a MacroValues>,
}

impl LoreContext<'_> {
    /// How many of the latest lines are searched for an entry's keys.
    pub(super) fn depth_for(&self, entry: &LoreEntry) -> u32 {
        entry
            .decorators
            .scan_depth
            .or(entry.scan_depth)
            .or(self.scan_depth)
            .unwrap_or(SCAN_DEPTH)
    }
}
