-- The notebook, what was recalled for answers, people's time zones, and the embeddings of lines.

CREATE TABLE notebook_marks (
    owner      uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world      text NOT NULL,
    character  text NOT NULL,
    key        uuid NOT NULL,
    talk       uuid,
    at         timestamptz NOT NULL,
    text       text,
    hides_line boolean NOT NULL,
    is_pinned  boolean NOT NULL,
    PRIMARY KEY (owner, world, character, key)
);
COMMENT ON TABLE notebook_marks IS 'What people have done with single things that characters remember.';
COMMENT ON COLUMN notebook_marks.owner IS 'The person''s account.';
COMMENT ON COLUMN notebook_marks.world IS 'Slug of the world.';
COMMENT ON COLUMN notebook_marks.character IS 'What the world knows the character by.';
COMMENT ON COLUMN notebook_marks.key IS 'Derived from the line''s id and time; new for what the person added.';
COMMENT ON COLUMN notebook_marks.talk IS 'Where the line was said; null for what the person added.';
COMMENT ON COLUMN notebook_marks.at IS 'When it was said or added.';
COMMENT ON COLUMN notebook_marks.text IS 'The person''s own words, never the line''s.';
COMMENT ON COLUMN notebook_marks.hides_line IS 'The line is no longer recalled.';
COMMENT ON COLUMN notebook_marks.is_pinned IS 'It is always in mind.';

CREATE TABLE answer_recalls (
    talk      uuid NOT NULL,
    answer    uuid NOT NULL,
    owner     uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world     text NOT NULL,
    character text NOT NULL,
    at        timestamptz NOT NULL,
    keys      bytea NOT NULL,
    PRIMARY KEY (talk, answer)
);
COMMENT ON TABLE answer_recalls IS 'What characters had in mind for the latest answers of each talk.';
COMMENT ON COLUMN answer_recalls.talk IS 'The chat or the room.';
COMMENT ON COLUMN answer_recalls.answer IS 'Id of the line.';
COMMENT ON COLUMN answer_recalls.owner IS 'Who asked.';
COMMENT ON COLUMN answer_recalls.world IS 'Slug of the world.';
COMMENT ON COLUMN answer_recalls.character IS 'What the world knows the character by.';
COMMENT ON COLUMN answer_recalls.at IS 'When.';
COMMENT ON COLUMN answer_recalls.keys IS 'Those of the lines, 16 bytes each, best first.';
CREATE INDEX answer_recalls_by_owner ON answer_recalls (owner);

CREATE TABLE person_zones (
    account uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    zone    text NOT NULL,
    PRIMARY KEY (account)
);
COMMENT ON TABLE person_zones IS 'People''s time zones.';
COMMENT ON COLUMN person_zones.account IS 'The person''s account.';
COMMENT ON COLUMN person_zones.zone IS 'Its IANA name.';

CREATE TABLE line_embeddings (
    talk       uuid NOT NULL,
    line_order bigint NOT NULL,
    model      text NOT NULL,
    bytes      bytea NOT NULL,
    PRIMARY KEY (talk, line_order)
);
COMMENT ON TABLE line_embeddings IS 'What an embedding model has made of the lines of talks.';
COMMENT ON COLUMN line_embeddings.talk IS 'The chat or the room.';
COMMENT ON COLUMN line_embeddings.line_order IS 'The order of the line.';
COMMENT ON COLUMN line_embeddings.model IS 'Provider and model.';
COMMENT ON COLUMN line_embeddings.bytes IS 'Two for the dimensions, then one for each of each passage; empty for a line that is not to be embedded.';

CREATE TABLE embedding_leases (
    world       text PRIMARY KEY,
    holder      uuid NOT NULL,
    lease_until timestamptz NOT NULL
);
COMMENT ON TABLE embedding_leases IS 'Which process embeds the old lines of a world.';
COMMENT ON COLUMN embedding_leases.world IS 'Slug of the world.';
COMMENT ON COLUMN embedding_leases.holder IS 'Made at the start of the process.';
COMMENT ON COLUMN embedding_leases.lease_until IS 'From then on another may go on.';

-- A chat that becomes a room keeps its id and the orders of its lines. Triggers fire in the order of their names, so
-- these come after those that delete the lines, which have waited for whoever was storing embeddings of them.
CREATE FUNCTION memory_of_deleted_talk() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM rooms WHERE id = old.id) THEN
        DELETE FROM line_embeddings WHERE talk = old.id;
        DELETE FROM answer_recalls WHERE talk = old.id;
    END IF;
    RETURN NULL;
END $$;
COMMENT ON FUNCTION memory_of_deleted_talk IS 'Deletes the embeddings of a talk, and what was recalled in it.';
CREATE TRIGGER memory_of_deleted_chat AFTER DELETE ON sessions FOR EACH ROW EXECUTE FUNCTION memory_of_deleted_talk();
CREATE TRIGGER memory_of_deleted_room AFTER DELETE ON rooms FOR EACH ROW EXECUTE FUNCTION memory_of_deleted_talk();

CREATE FUNCTION embeddings_of_chat_line() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM line_embeddings WHERE talk = old.session_id AND line_order = old.line_order;
    RETURN NULL;
END $$;
COMMENT ON FUNCTION embeddings_of_chat_line IS 'Deletes the embeddings of a line whose words have changed.';
CREATE TRIGGER embeddings_of_changed_line AFTER UPDATE OF content ON session_lines
    FOR EACH ROW EXECUTE FUNCTION embeddings_of_chat_line();

CREATE FUNCTION embeddings_of_room_line() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM line_embeddings WHERE talk = old.room_id AND line_order = old.line_order;
    RETURN NULL;
END $$;
COMMENT ON FUNCTION embeddings_of_room_line IS 'Deletes the embeddings of a line that is gone, or whose words have changed.';
CREATE TRIGGER embeddings_of_changed_line AFTER UPDATE OF line ON room_lines FOR EACH ROW
    WHEN (old.line ->> 'text' IS DISTINCT FROM new.line ->> 'text') EXECUTE FUNCTION embeddings_of_room_line();
CREATE TRIGGER embeddings_of_deleted_line AFTER DELETE ON room_lines
    FOR EACH ROW EXECUTE FUNCTION embeddings_of_room_line();
