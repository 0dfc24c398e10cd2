-- A chat is a room with a mark: `character`, `address` and `username` are set while a room is a chat.

ALTER TABLE rooms ADD COLUMN lines INTEGER NOT NULL DEFAULT 0;
ALTER TABLE rooms ADD COLUMN changes INTEGER NOT NULL DEFAULT 0;
ALTER TABLE rooms ADD COLUMN turn_host BLOB;
ALTER TABLE rooms ADD COLUMN character TEXT;
ALTER TABLE rooms ADD COLUMN address TEXT;
ALTER TABLE rooms ADD COLUMN username TEXT;
ALTER TABLE rooms ADD COLUMN ended_at INTEGER;
ALTER TABLE rooms ADD COLUMN lease_until INTEGER NOT NULL DEFAULT 0;

UPDATE rooms SET lines = ifnull(state ->> 'lines', 0), changes = ifnull(state ->> 'changes', 0),
    turn_host = iif(json_array_length(state, '$.turns') > 0, zeroblob(16), NULL);

CREATE VIEW moved_chats AS
SELECT s.*, lower(format('%s-%s-%s-%s-%s', substr(hex(owner), 1, 8), substr(hex(owner), 9, 4),
        substr(hex(owner), 13, 4), substr(hex(owner), 17, 4), substr(hex(owner), 21))) AS owner_text
FROM sessions AS s WHERE owner IN (SELECT id FROM accounts);

CREATE VIEW moved_lines AS
SELECT l.*, lower(format('%s-%s-%s-%s-%s', substr(hex(id), 1, 8), substr(hex(id), 9, 4),
        substr(hex(id), 13, 4), substr(hex(id), 17, 4), substr(hex(id), 21))) AS id_text,
    strftime('%Y-%m-%dT%H:%M:%S', at / 1000000, 'unixepoch') || format('.%06dZ', at % 1000000) AS at_text
FROM session_lines AS l;

-- In a merge patch, null removes a key.
INSERT INTO rooms (id, world, owner, revision, created_at, updated_at, used_at, lines, changes,
    character, address, username, ended_at, lease_until, state)
SELECT id, world, owner, 1, created_at, updated_at, used_at, lines, changes,
    character, ifnull(address, character), username, iif(status = 0, NULL, ifnull(ended_at, updated_at)), lease_until,
    json_patch('{}', json_object('title', title, 'branched_from', json(branched_from), 'lines', lines, 'seats', 2,
        'changes', changes, 'options', json_remove(options, '$.persona', '$.earlier_personas'),
        'personas', json(iif(options ->> '$.persona.id' IS NULL, NULL,
            json_object('2', json_object('id', options ->> '$.persona.id', 'is_from_chat', json('true')))))))
FROM moved_chats ORDER BY seq;

INSERT INTO room_members (room, seat, account, member)
SELECT seq, 1, NULL, json_object('seat', 1, 'name', address, 'character', json_object('slug', character),
    'standing', 'seated', 'hosts', json_array())
FROM rooms WHERE character IS NOT NULL;

INSERT INTO room_members (room, seat, account, member)
SELECT r.seq, 2, s.owner, json_patch('{}', json_object('seat', 2, 'name', ifnull(s.options ->> '$.persona.name', 'Guest'),
    'account', s.owner_text, 'standing', 'seated', 'hosts', json_array(),
    'earlier_personas', s.options -> '$.earlier_personas'))
FROM moved_chats AS s JOIN rooms AS r ON r.id = s.id;

INSERT INTO room_lines (room, ord, id, account, audience, is_gossip, line)
SELECT r.seq, l.ord, l.id, s.owner, ' 1 2 ', 0,
    json_remove(json_object('id', l.id_text, 'order', l.ord,
        'seat', CASE WHEN l.role = 1 THEN 2
            WHEN EXISTS (SELECT 1 FROM json_each(l.changes, '$.plot') WHERE value = 'narration') THEN 0 ELSE 1 END,
        'role', iif(l.role = 1, 'user', 'ai'), 'text', l.text, 'to', json_array(iif(l.role = 1, 1, 2)),
        'audience', json_array(1, 2), 'fallback', json(iif(l.fallback, 'true', 'false')), 'account', s.owner_text,
        'at', l.at_text, 'changes', json(l.changes), 'care', json(l.care)),
        iif(l.fallback, '$.none', '$.fallback'), iif(l.changes IS NULL, '$.changes', '$.none'),
        iif(l.care IS NULL, '$.care', '$.none'))
FROM moved_chats AS s CROSS JOIN rooms AS r CROSS JOIN moved_lines AS l WHERE r.id = s.id AND l.session = s.seq;

-- Each line that was waiting for its answer gets a turn. No process has it, so the next one takes it over.
UPDATE rooms SET turn_host = zeroblob(16), state = json_set(state, '$.turns', json(waiting.turns))
FROM (
    SELECT s.id, json_group_array(json_object('id', lower(hex(randomblob(16))), 'kind', 'answer', 'speaker', 1, 'to', 2,
        'cause', l.id_text, 'asker', 2, 'audience', json_array(1, 2), 'whisper', json('false'), 'is_owed', json('true'),
        'lines_left', 0, 'due_at', l.at_text, 'host', '00000000-0000-0000-0000-000000000000',
        'care', json_set(l.care, '$.parts', 0)) ORDER BY l.ord) AS turns
    FROM moved_chats AS s CROSS JOIN moved_lines AS l
    WHERE l.session = s.seq AND l.changes ->> 'deleted' IS NOT TRUE AND l.role = 1
        AND l.ord > max(s.stopped_after, s.lines - 256,
            ifnull((SELECT ord FROM session_lines WHERE session = s.seq AND role <> 1 ORDER BY ord DESC LIMIT 1), 0))
    GROUP BY s.id
) AS waiting WHERE rooms.id = waiting.id;

DELETE FROM outbox WHERE conversation IN (SELECT id FROM rooms);

DROP VIEW moved_chats;
DROP VIEW moved_lines;
DROP TABLE session_lines;
DROP TABLE sessions;

CREATE INDEX rooms_with_turns ON rooms (turn_host) WHERE turn_host IS NOT NULL;
CREATE INDEX rooms_active ON rooms (lease_until) WHERE character IS NOT NULL AND ended_at IS NULL;

CREATE TRIGGER webhooks_of_endings AFTER UPDATE OF ended_at ON rooms
WHEN old.ended_at IS NULL AND new.ended_at IS NOT NULL AND new.lines > 0 BEGIN
    INSERT INTO webhook_deliveries (webhook, session, kind, ord, at)
    SELECT id, new.id, 'ending', new.lines, new.updated_at FROM webhooks WHERE ifnull(world, new.world) = new.world;
END;
