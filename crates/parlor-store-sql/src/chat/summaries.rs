//! Voids the summaries that may mention words that are taken back. The revision is raised too, so that a summary which
//! is being written right now is not stored.

use super::fragments::IN_ROOM;
use crate::statement::statements;

/// Begins a statement that voids summaries. It is followed by a query of owners, worlds and characters.
const VOID: &str =
    "UPDATE memories SET summary = '', pinned = '', pinned_for = '', through = since,
    revision = revision + 1 WHERE (owner, world, character) IN";
/// The same for a change to a line that was said at $2: a summary that ends before it stays.
const VOID_IF_COVERED: &str = "UPDATE memories SET
    summary = CASE WHEN through < $2 THEN summary ELSE '' END,
    pinned = CASE WHEN through < $2 THEN pinned ELSE '' END,
    pinned_for = CASE WHEN through < $2 THEN pinned_for ELSE '' END,
    through = CASE WHEN through < $2 THEN through ELSE since END,
    revision = revision + 1 WHERE (owner, world, character) IN";
const ROOM_CHARACTERS: &str = "r.world, c.member -> 'character' ->> 'slug'
    FROM rooms r JOIN room_members c ON {c.room_id = r.id|c.room = r.seq} AND c.account IS NULL";

statements! {
    pub(super) VOID_OF_ACQUAINTANCE = VOID, "(VALUES ($1, $2, $3))";
    /// The summary that the character $4 of the world $3 has of the person $1, if it covers the time $2.
    pub(super) VOID_OF_ANSWERS = VOID_IF_COVERED, "(VALUES ($1, $3, $4))";
    pub(super) VOID_OF_CHATS = VOID, "(SELECT owner, world, character FROM sessions WHERE id = ANY ($1) AND lines > 0)";
    pub(super) VOID_OF_CHAT_LINE = VOID_IF_COVERED, "(SELECT owner, world, character FROM sessions WHERE id = $1)";
    /// The summaries that the characters of the room $1 have of the person $3.
    pub(super) VOID_OF_ROOM_LINE = VOID_IF_COVERED, "(SELECT $3,", ROOM_CHARACTERS, "WHERE r.id = $1)";
    /// The summaries that the characters of the room $1 have of everybody who said or caused a line there.
    pub(super) VOID_OF_ROOM = VOID, "(SELECT l.account,", ROOM_CHARACTERS,
        ", (SELECT DISTINCT account FROM room_lines WHERE", IN_ROOM, ") l WHERE r.id = $1)";
}
