//! Voids the summaries that may mention words that are taken back, also one that is being written right now.

/// `$whose` selects the owner, the world and the character of each.
macro_rules! void {
    // For a change to a line that was said `$at`: a summary that ends before it stays.
    ($whose:literal, $at:literal) => {
        concat!(
            "UPDATE memories SET (summary, pinned, pinned_for, through) = (
                 SELECT CASE WHEN stays THEN summary ELSE '' END, CASE WHEN stays THEN pinned ELSE '' END,
                     CASE WHEN stays THEN pinned_for ELSE '' END, CASE WHEN stays THEN through ELSE since END
                 FROM (SELECT memories.through < ",
            $at,
            " AS stays) AS change), revision = revision + 1 WHERE (owner, world, character) IN (",
            $whose,
            ")"
        )
    };
    ($whose:literal) => {
        concat!(
            "UPDATE memories SET summary = '', pinned = '', pinned_for = '', through = since, revision = revision + 1
             WHERE (owner, world, character) IN (",
            $whose,
            ")"
        )
    };
}

/// ?1 is the session's `seq`.
pub(super) const VOID_OF_CHAT: &str =
    void!("SELECT owner, world, character FROM sessions WHERE seq = ?1 AND lines > 0");
/// The same for a line that was said at ?2.
pub(super) const VOID_OF_CHAT_LINE: &str = void!(
    "SELECT owner, world, character FROM sessions WHERE seq = ?1",
    "?2"
);
/// Those that the characters of the room ?1 have of the person ?2, for a line that was said at ?3.
pub(super) const VOID_OF_PERSON: &str = void!(
    "SELECT ?2, r.world, c.member ->> '$.character.slug'
     FROM rooms AS r JOIN room_members AS c ON c.room = r.seq AND c.account IS NULL WHERE r.id = ?1",
    "?3"
);
/// Those that the characters of the room ?1 have of everybody who said or caused a line there.
pub(super) const VOID_OF_ROOM: &str = void!(
    "SELECT DISTINCT l.account, r.world, c.member ->> '$.character.slug'
     FROM rooms AS r JOIN room_members AS c ON c.room = r.seq AND c.account IS NULL
     JOIN room_lines AS l ON l.room = r.seq WHERE r.id = ?1"
);
/// That of the person ?1 in the world ?2 with the character ?3.
pub(super) const VOID_OF_ACQUAINTANCE: &str = void!("VALUES (?1, ?2, ?3)");
