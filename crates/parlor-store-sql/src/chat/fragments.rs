//! Parts of statements that several files share. In SQLite, lines and members name their talk by its `seq`.

/// The lines of the session $1.
pub(super) const IN_SESSION: &str =
    "{session_id = $1|session = (SELECT seq FROM sessions WHERE id = $1)}";
/// The lines or members of the room $1.
pub(super) const IN_ROOM: &str = "{room_id = $1|room = (SELECT seq FROM rooms WHERE id = $1)}";
/// The rooms `r` of which the account $1 is or was a member.
pub(super) const ROOMS_OF_PERSON: &str =
    "r.{id|seq} IN (SELECT {room_id|room} FROM room_members WHERE account = $1)";
/// The rooms `r` in which the account $1 has a seat.
pub(super) const ROOMS_WITH_SEAT: &str = "r.{id|seq} IN (SELECT {room_id|room} FROM room_members
    WHERE account = $1 AND member ->> 'standing' IN ('seated', 'away'))";
/// The columns of a session's line `l`.
pub(super) const LINE_COLUMNS: &str = "l.id, l.{line_order|ord}, l.role, l.{content|text}, l.fallback, l.{created_at|at}, l.changes, l.care";
/// The size of the texts of a session's line `l`, with its other versions.
pub(super) const LINE_BYTES: &str =
    "octet_length(l.{content|text}) + coalesce(octet_length(l.changes::text), 0)";
