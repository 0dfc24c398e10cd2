-- Summaries of the beginnings of long talks. `digest` identifies the lines that one was written from, and `through` is the
-- order of the last of them. `text` is empty while it is being written.

CREATE TABLE story_summaries (
    talk    BLOB NOT NULL,
    digest  BLOB NOT NULL,
    through INTEGER NOT NULL,
    text    TEXT NOT NULL,
    PRIMARY KEY (talk, digest)
) STRICT;

-- A chat that becomes a room keeps its id and the orders of its lines.
CREATE TRIGGER stories_of_deleted_chat AFTER DELETE ON sessions
WHEN NOT EXISTS (SELECT 1 FROM rooms WHERE id = old.id) BEGIN
    DELETE FROM story_summaries WHERE talk = old.id;
END;

CREATE TRIGGER stories_of_deleted_room AFTER DELETE ON rooms BEGIN
    DELETE FROM story_summaries WHERE talk = old.id;
END;

CREATE TRIGGER stories_of_changed_chat_line AFTER UPDATE OF text ON session_lines WHEN old.text IS NOT new.text BEGIN
    DELETE FROM story_summaries WHERE talk = (SELECT id FROM sessions WHERE seq = old.session) AND through >= old.ord;
END;

CREATE TRIGGER stories_of_changed_room_line AFTER UPDATE OF line ON room_lines
WHEN old.line ->> 'text' IS NOT new.line ->> 'text' BEGIN
    DELETE FROM story_summaries WHERE talk = (SELECT id FROM rooms WHERE seq = old.room) AND through >= old.ord;
END;

CREATE TRIGGER stories_of_deleted_room_line AFTER DELETE ON room_lines BEGIN
    DELETE FROM story_summaries WHERE talk = (SELECT id FROM rooms WHERE seq = old.room) AND through >= old.ord;
END;
