-- A chat is a room with a mark. The tables of chats go, so no role of an earlier version may be running.

DO $$
DECLARE
    running text;
BEGIN
    SELECT string_agg(format('%s on %s (pid %s)', report ->> 'role', report ->> 'host', report ->> 'pid'), ', ' ORDER BY began_at)
    INTO running FROM presence WHERE NOT ended AND seen_at > now() - interval '12 seconds';

    IF running IS NOT NULL THEN
        RAISE EXCEPTION 'this upgrade moves all chats, which roles of an earlier version are still using: stop %, and try again', running;
    END IF;
END
$$;

LOCK TABLE sessions, session_lines, rooms, room_members, room_lines;

ALTER TABLE rooms
    ADD COLUMN place bigint GENERATED ALWAYS AS IDENTITY,
    ADD COLUMN lines bigint NOT NULL DEFAULT 0,
    ADD COLUMN changes bigint NOT NULL DEFAULT 0,
    ADD COLUMN turn_host uuid,
    ADD COLUMN character text,
    ADD COLUMN character_id uuid,
    ADD COLUMN address text,
    ADD COLUMN username text,
    ADD COLUMN ended_at timestamptz,
    ADD COLUMN lease_until timestamptz NOT NULL DEFAULT 'epoch';

COMMENT ON TABLE rooms IS 'People''s talks with characters: chats and tables.';
COMMENT ON COLUMN rooms.place IS 'Counts talks in the order in which they began.';
COMMENT ON COLUMN rooms.lines IS 'The order of the latest line.';
COMMENT ON COLUMN rooms.changes IS 'How often a line was changed.';
COMMENT ON COLUMN rooms.turn_host IS 'The process that has to take or request the next turn, if any has.';
COMMENT ON COLUMN rooms.character IS 'While it is a chat: what the world knows its character by.';
COMMENT ON COLUMN rooms.character_id IS 'While it is a chat: the id of its character.';
COMMENT ON COLUMN rooms.address IS 'While it is a chat: the slug by which the character was found when it began.';
COMMENT ON COLUMN rooms.username IS 'While it is a chat: the name that its owner signs in with.';
COMMENT ON COLUMN rooms.ended_at IS 'When a chat was closed; null while it is active, and for a table.';
COMMENT ON COLUMN rooms.lease_until IS 'An active chat that is not renewed by then is closed.';

UPDATE rooms SET lines = coalesce((state ->> 'lines')::bigint, 0), changes = coalesce((state ->> 'changes')::bigint, 0),
    turn_host = CASE WHEN state -> 'turns' <> '[]' THEN '00000000-0000-0000-0000-000000000000'::uuid END;

INSERT INTO rooms (id, world, owner, revision, created_at, updated_at, used_at, lines, changes,
    character, character_id, address, username, ended_at, lease_until, state)
SELECT id, world, owner, 1, created_at, updated_at, used_at, lines, changes,
    character, character_id, coalesce(address, character), username,
    CASE WHEN status = 'CLOSED' THEN coalesce(ended_at, updated_at) END, lease_until,
    jsonb_strip_nulls(jsonb_build_object('title', title, 'branched_from', branched_from, 'lines', lines, 'seats', 2,
        'changes', changes, 'options', options - 'persona' - 'earlier_personas',
        'personas', CASE WHEN options -> 'persona' ->> 'id' IS NOT NULL
            THEN jsonb_build_object('2', jsonb_build_object('id', options -> 'persona' -> 'id', 'is_from_chat', true)) END))
FROM sessions WHERE owner IN (SELECT id FROM accounts) ORDER BY place;

INSERT INTO room_members (room_id, seat, account, member)
SELECT id, 1, NULL, jsonb_build_object('seat', 1, 'name', address, 'character', jsonb_build_object('slug', character),
    'standing', 'seated', 'hosts', '[]'::jsonb)
FROM rooms WHERE character IS NOT NULL;

INSERT INTO room_members (room_id, seat, account, member)
SELECT id, 2, s.owner, jsonb_strip_nulls(jsonb_build_object('seat', 2,
    'name', coalesce(s.options -> 'persona' ->> 'name', 'Guest'), 'account', s.owner, 'standing', 'seated',
    'hosts', '[]'::jsonb, 'earlier_personas', s.options -> 'earlier_personas'))
FROM sessions s JOIN rooms USING (id);

-- A foreign key would hold a pending check in memory for each line, so the keys are checked once, afterwards.
ALTER TABLE room_lines DROP CONSTRAINT room_lines_room_id_fkey, DROP CONSTRAINT room_lines_account_fkey;

INSERT INTO room_lines (room_id, line_order, id, account, line)
SELECT r.id, l.line_order, l.id, r.owner,
    jsonb_build_object('id', l.id, 'order', l.line_order,
        'seat', CASE WHEN l.role = 'user' THEN 2 WHEN l.changes -> 'plot' @> '"narration"' THEN 0 ELSE 1 END,
        'role', l.role, 'text', l.content, 'to', jsonb_build_array(CASE WHEN l.role = 'user' THEN 1 ELSE 2 END),
        'audience', '[1, 2]'::jsonb, 'account', r.owner,
        'at', to_char(l.created_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'))
    || CASE WHEN l.fallback THEN '{"fallback": true}'::jsonb ELSE '{}' END
    || CASE WHEN l.changes IS NULL THEN '{}' ELSE jsonb_build_object('changes', l.changes) END
    || CASE WHEN l.care IS NULL THEN '{}' ELSE jsonb_build_object('care', l.care) END
FROM session_lines l JOIN rooms r ON r.id = l.session_id;

ALTER TABLE room_lines
    ADD FOREIGN KEY (room_id) REFERENCES rooms (id) ON DELETE CASCADE,
    ADD FOREIGN KEY (account) REFERENCES accounts (id) ON DELETE CASCADE;

-- Each line that was waiting for its answer gets a turn. No process has it, so the next one takes it over.
UPDATE rooms SET turn_host = '00000000-0000-0000-0000-000000000000', state = state || jsonb_build_object('turns', waiting.turns)
FROM (
    SELECT s.id, jsonb_agg(jsonb_build_object('id', gen_random_uuid(), 'kind', 'answer', 'speaker', 1, 'to', 2,
        'cause', l.id, 'asker', 2, 'audience', '[1, 2]'::jsonb, 'whisper', false, 'is_owed', true, 'lines_left', 0,
        'due_at', l.created_at, 'host', '00000000-0000-0000-0000-000000000000',
        'care', l.care || '{"parts": 0}') ORDER BY l.line_order) AS turns
    FROM sessions s, LATERAL (
        SELECT * FROM session_lines WHERE session_id = s.id AND line_order > greatest(s.stopped_after, s.lines - 256,
            (SELECT line_order FROM session_lines WHERE session_id = s.id AND role || '' <> 'user' ORDER BY 1 DESC LIMIT 1))
        OFFSET 0) l
    WHERE (l.changes ->> 'deleted')::boolean IS NOT TRUE GROUP BY s.id
) waiting WHERE rooms.id = waiting.id;

DELETE FROM outbox WHERE conversation_id IN (SELECT id FROM rooms);

-- Replacing the views keeps the rights that were granted on them. A table is in neither.
CREATE OR REPLACE VIEW chat_sessions AS
WITH talks AS (SELECT * FROM rooms WHERE character IS NOT NULL)
SELECT id, username, character_id, CASE WHEN ended_at IS NULL THEN 'ACTIVE' ELSE 'CLOSED' END AS status, created_at, updated_at
FROM talks;

CREATE OR REPLACE VIEW chat_messages AS
SELECT l.id, r.username, r.character_id, l.room_id AS session_id, l.line ->> 'text' AS content, l.line ->> 'role' AS role,
    (l.line ->> 'at')::timestamptz AS created_at, (l.line ->> 'at')::timestamptz AS updated_at
FROM room_lines l JOIN rooms r ON r.id = l.room_id WHERE r.character IS NOT NULL;

DROP TABLE session_lines, sessions;
DROP FUNCTION append_fresh_session_lines, append_session_lines, webhooks_of_lines, embeddings_of_chat_line, stories_of_chat_line;

DROP INDEX rooms_by_owner;
CREATE INDEX rooms_by_owner ON rooms (owner, place);
CREATE INDEX rooms_with_turns ON rooms (turn_host) WHERE turn_host IS NOT NULL;
CREATE INDEX rooms_active ON rooms (created_at) WHERE character IS NOT NULL AND ended_at IS NULL;
CREATE INDEX idx_user_character ON rooms (username, character_id);
CREATE INDEX idx_message_role ON room_lines ((line ->> 'role'));
ALTER INDEX room_lines_pkey RENAME TO idx_session_messages;

CREATE TRIGGER webhooks_of_endings AFTER UPDATE OF ended_at ON rooms FOR EACH ROW
WHEN (old.ended_at IS NULL AND new.ended_at IS NOT NULL AND new.lines > 0) EXECUTE FUNCTION webhooks_of_endings();
