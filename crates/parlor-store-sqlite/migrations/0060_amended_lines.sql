-- `outline` identifies the lines that a summary was written from, without their texts. An amended line leaves its summaries in
-- place, so that they serve until new ones are written.

ALTER TABLE story_summaries ADD COLUMN outline BLOB NOT NULL DEFAULT x'00000000000000000000000000000000';

DROP TRIGGER stories_of_changed_chat_line;
CREATE TRIGGER stories_of_changed_chat_line AFTER UPDATE OF text ON session_lines
WHEN old.text IS NOT new.text AND new.changes ->> '$.amended' IS NULL BEGIN
    DELETE FROM story_summaries WHERE talk = (SELECT id FROM sessions WHERE seq = old.session) AND through >= old.ord;
END;

DROP TRIGGER stories_of_changed_room_line;
CREATE TRIGGER stories_of_changed_room_line AFTER UPDATE OF line ON room_lines
WHEN old.line ->> 'text' IS NOT new.line ->> 'text' AND new.line ->> '$.changes.amended' IS NULL BEGIN
    DELETE FROM story_summaries WHERE talk = (SELECT id FROM rooms WHERE seq = old.room) AND through >= old.ord;
END;
