-- The notebook, what was recalled for answers, people's time zones, and the embeddings of lines.

-- What a person has done with one thing that a character remembers. `key` is derived from the line's id and time;
-- `talk` is null for what the person added; `text` is their own, never the line's.
CREATE TABLE notebook_marks (
    owner      BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world      TEXT NOT NULL,
    character  TEXT NOT NULL,
    key        BLOB NOT NULL,
    talk       BLOB,
    at         INTEGER NOT NULL,
    text       TEXT,
    hides_line INTEGER NOT NULL,
    is_pinned  INTEGER NOT NULL,
    PRIMARY KEY (owner, world, character, key)
) STRICT;

-- `keys` are those of lines, 16 bytes each.
CREATE TABLE answer_recalls (
    talk      BLOB NOT NULL,
    answer    BLOB NOT NULL,
    owner     BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world     TEXT NOT NULL,
    character TEXT NOT NULL,
    at        INTEGER NOT NULL,
    keys      BLOB NOT NULL,
    PRIMARY KEY (talk, answer)
) STRICT;

CREATE INDEX answer_recalls_by_owner ON answer_recalls (owner);

CREATE TABLE person_zones (
    account BLOB PRIMARY KEY REFERENCES accounts (id) ON DELETE CASCADE,
    zone    TEXT NOT NULL
) STRICT, WITHOUT ROWID;

-- `talk` is a chat or a room. `bytes` is empty for a line that is not to be embedded.
CREATE TABLE line_embeddings (
    talk       BLOB NOT NULL,
    line_order INTEGER NOT NULL,
    model      TEXT NOT NULL,
    bytes      BLOB NOT NULL,
    PRIMARY KEY (talk, line_order)
) STRICT;

-- Which process embeds the old lines of a world.
CREATE TABLE embedding_leases (
    world       TEXT PRIMARY KEY,
    holder      BLOB NOT NULL,
    lease_until INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- A chat that becomes a room keeps its id and the orders of its lines.
CREATE TRIGGER memory_of_deleted_chat AFTER DELETE ON sessions
WHEN NOT EXISTS (SELECT 1 FROM rooms WHERE id = old.id) BEGIN
    DELETE FROM line_embeddings WHERE talk = old.id;
    DELETE FROM answer_recalls WHERE talk = old.id;
END;

CREATE TRIGGER memory_of_deleted_room AFTER DELETE ON rooms BEGIN
    DELETE FROM line_embeddings WHERE talk = old.id;
    DELETE FROM answer_recalls WHERE talk = old.id;
END;

CREATE TRIGGER embeddings_of_changed_chat_line AFTER UPDATE OF text ON session_lines BEGIN
    DELETE FROM line_embeddings WHERE talk = (SELECT id FROM sessions WHERE seq = old.session) AND line_order = old.ord;
END;

CREATE TRIGGER embeddings_of_changed_room_line AFTER UPDATE OF line ON room_lines
WHEN old.line ->> 'text' IS NOT new.line ->> 'text' BEGIN
    DELETE FROM line_embeddings WHERE talk = (SELECT id FROM rooms WHERE seq = old.room) AND line_order = old.ord;
END;

CREATE TRIGGER embeddings_of_deleted_room_line AFTER DELETE ON room_lines BEGIN
    DELETE FROM line_embeddings WHERE talk = (SELECT id FROM rooms WHERE seq = old.room) AND line_order = old.ord;
END;
