-- Summaries of the beginnings of long talks.

CREATE TABLE story_summaries (
    talk    uuid NOT NULL,
    digest  uuid NOT NULL,
    through bigint NOT NULL,
    text    text NOT NULL,
    PRIMARY KEY (talk, digest)
);
COMMENT ON TABLE story_summaries IS 'A model''s summaries of the lines of a talk that no longer fit into its prompts.';
COMMENT ON COLUMN story_summaries.talk IS 'The chat or the room.';
COMMENT ON COLUMN story_summaries.digest IS 'Identifies the lines that it was written from.';
COMMENT ON COLUMN story_summaries.through IS 'The order of the last of those lines.';
COMMENT ON COLUMN story_summaries.text IS 'The summary; empty while it is being written.';

-- A chat that becomes a room keeps its id and the orders of its lines.
CREATE FUNCTION stories_of_deleted_talk() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM rooms WHERE id = old.id) THEN
        DELETE FROM story_summaries WHERE talk = old.id;
    END IF;
    RETURN NULL;
END $$;
COMMENT ON FUNCTION stories_of_deleted_talk IS 'Deletes the summaries of a talk.';
CREATE TRIGGER stories_of_deleted_chat AFTER DELETE ON sessions FOR EACH ROW EXECUTE FUNCTION stories_of_deleted_talk();
CREATE TRIGGER stories_of_deleted_room AFTER DELETE ON rooms FOR EACH ROW EXECUTE FUNCTION stories_of_deleted_talk();

CREATE FUNCTION stories_of_chat_line() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM story_summaries WHERE talk = old.session_id AND through >= old.line_order;
    RETURN NULL;
END $$;
COMMENT ON FUNCTION stories_of_chat_line IS 'Deletes the summaries that cover a line whose words have changed.';
CREATE TRIGGER stories_of_changed_line AFTER UPDATE OF content ON session_lines FOR EACH ROW
    WHEN (old.content IS DISTINCT FROM new.content) EXECUTE FUNCTION stories_of_chat_line();

CREATE FUNCTION stories_of_room_line() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM story_summaries WHERE talk = old.room_id AND through >= old.line_order;
    RETURN NULL;
END $$;
COMMENT ON FUNCTION stories_of_room_line IS 'Deletes the summaries that cover a line that is gone, or whose words have changed.';
CREATE TRIGGER stories_of_changed_line AFTER UPDATE OF line ON room_lines FOR EACH ROW
    WHEN (old.line ->> 'text' IS DISTINCT FROM new.line ->> 'text') EXECUTE FUNCTION stories_of_room_line();
CREATE TRIGGER stories_of_deleted_line AFTER DELETE ON room_lines FOR EACH ROW EXECUTE FUNCTION stories_of_room_line();
