-- Rooms of several people and characters, and who has searched what people said.

-- `state`, `member` and `line` are JSON; the columns beside them are for finding and for deleting.
CREATE TABLE rooms (
    seq        INTEGER PRIMARY KEY,
    id         BLOB NOT NULL UNIQUE,
    world      TEXT NOT NULL,
    owner      BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    revision   INTEGER NOT NULL,
    created_at INTEGER NOT NULL,
    updated_at INTEGER NOT NULL,
    state      TEXT NOT NULL
) STRICT;

CREATE INDEX rooms_by_owner ON rooms (owner);

CREATE TABLE room_members (
    room    INTEGER NOT NULL REFERENCES rooms (seq) ON DELETE CASCADE,
    seat    INTEGER NOT NULL,
    account BLOB REFERENCES accounts (id) ON DELETE CASCADE,
    member  TEXT NOT NULL,
    PRIMARY KEY (room, seat)
) STRICT, WITHOUT ROWID;

CREATE INDEX room_members_by_account ON room_members (account) WHERE account IS NOT NULL;

-- Whoever holds the room in memory finds that somebody's account is gone.
CREATE TRIGGER room_member_is_gone AFTER DELETE ON room_members BEGIN
    UPDATE rooms SET revision = revision + 1 WHERE seq = old.room;
END;

-- `audience` is seats between blanks; `account` is who said the line, or because of whom it was said.
CREATE TABLE room_lines (
    room      INTEGER NOT NULL REFERENCES rooms (seq) ON DELETE CASCADE,
    ord       INTEGER NOT NULL,
    id        BLOB NOT NULL,
    account   BLOB REFERENCES accounts (id) ON DELETE CASCADE,
    audience  TEXT NOT NULL,
    is_gossip INTEGER NOT NULL,
    line      TEXT NOT NULL,
    UNIQUE (room, ord),
    UNIQUE (room, id)
) STRICT;

CREATE INDEX room_lines_by_account ON room_lines (account);

-- Processes that hold connections to rooms.
CREATE TABLE room_hosts (
    id          BLOB PRIMARY KEY,
    alive_until INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE private_searches (
    at       INTEGER NOT NULL,
    searcher TEXT NOT NULL,
    world    TEXT NOT NULL
) STRICT;
