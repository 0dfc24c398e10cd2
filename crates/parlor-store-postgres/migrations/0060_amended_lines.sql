-- An amended line leaves its summaries in place, so that they serve until new ones are written.

ALTER TABLE story_summaries ADD COLUMN outline uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000';
COMMENT ON COLUMN story_summaries.outline IS 'Identifies the lines that it was written from, without their texts.';

DROP TRIGGER stories_of_changed_line ON session_lines;
CREATE TRIGGER stories_of_changed_line AFTER UPDATE OF content ON session_lines FOR EACH ROW
    WHEN (old.content IS DISTINCT FROM new.content AND new.changes ->> 'amended' IS NULL)
    EXECUTE FUNCTION stories_of_chat_line();

DROP TRIGGER stories_of_changed_line ON room_lines;
CREATE TRIGGER stories_of_changed_line AFTER UPDATE OF line ON room_lines FOR EACH ROW
    WHEN (old.line ->> 'text' IS DISTINCT FROM new.line ->> 'text' AND new.line -> 'changes' ->> 'amended' IS NULL)
    EXECUTE FUNCTION stories_of_room_line();
