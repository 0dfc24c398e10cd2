-- The tables in which SQLite differs, made of PostgreSQL's (`dump`, where every value is a text). Of two columns with one
-- name the first counts. Tables are filled in the order in which migrations made them, so a view may look into earlier
-- ones (`main`). Functions: functions.rs.

-- Everything is numbered anew from a base that grows with each move, so that archived items keep their positions.
CREATE TEMP VIEW from_identity AS SELECT as_integer(store_moves) + 1 AS store_moves, * FROM dump.identity;
CREATE TEMP TABLE base AS SELECT store_moves << 52 AS place FROM from_identity;

-- Messages and happenings share one count; messages that are in no log (no xact) count from 2^62.
CREATE TABLE dump.places AS
SELECT is_message, row,
    (SELECT place FROM base) + iif(is_bulk, 1 << 62, 0) + row_number() OVER (PARTITION BY is_bulk ORDER BY seq, row) AS place
FROM (
    SELECT 1 AS is_message, rowid AS row, as_integer(seq) AS seq, xact IS NULL AS is_bulk FROM dump.messages
    UNION ALL SELECT 0, rowid, as_integer(seq), 0 FROM dump.happenings);
CREATE UNIQUE INDEX dump.places_by_row ON places (is_message, row);
CREATE INDEX dump.messages_by_id ON messages (id);

CREATE TEMP VIEW from_worlds AS SELECT NULL AS id, slug AS name, * FROM dump.worlds;

CREATE TEMP VIEW from_conversations AS
SELECT (SELECT place FROM base) + row_number() OVER (ORDER BY as_integer(c.seq)) AS seq,
    code(kind, 'conversation') AS kind, code(status, 'status') AS status, aside_count AS asides,
    parent_id AS parent, names(participants) AS participants, run_id AS run, c.*
FROM dump.conversations AS c;

CREATE TEMP VIEW from_messages AS
SELECT place AS seq, c.seq AS conversation, code(m.kind, 'message') AS kind, line_order AS ord, code(role, 'role') AS role,
    sender AS speaker, names(recipients) AS addressees, names(audience) AS audience, names(heard_from) AS heard_from,
    body AS text, code(quarrel, 'quarrel') AS quarrel, m.*
FROM dump.messages AS m JOIN dump.places ON is_message = 1 AND row = m.rowid
    JOIN main.conversations AS c ON c.id = as_blob(conversation_id);

CREATE TEMP VIEW from_happenings AS
SELECT place AS seq, code(what, 'happening') AS kind, c.seq AS conversation, ifnull(h.conversation ->> 'exchanges', 0) AS exchanges,
    logged_at AS at, h.*
FROM dump.happenings AS h JOIN dump.places ON is_message = 0 AND row = h.rowid
    LEFT JOIN main.conversations AS c ON c.id = as_blob(conversation_id)
WHERE conversation_id IS NULL OR c.seq IS NOT NULL;

-- Whoever had a row in hand is gone. A row of a bundle that tells of a stored message only names it.
CREATE TEMP VIEW from_outbox AS
SELECT NULL AS seq, NULL AS taken_at, code(kind, 'event') AS kind, *, max(due_at) FROM (
    SELECT id, world, due_at, inbox, conversation_id AS conversation, recipient, occurred_at AS sent_at, traceparent, kind, data
    FROM dump.outbox
    UNION ALL
    SELECT r.value ->> 'id', b.world, r.value ->> 'due_at', r.value ->> 'inbox', r.value ->> 'conversation',
        r.value ->> 'recipient', r.value ->> 'time', r.value ->> 'traceparent', r.value ->> 'kind',
        ifnull(r.value ->> 'data', (
            SELECT json_object(
                'id', m.id, 'conversationId', m.conversation_id, 'parentId', m.parent_id, 'conversationKind', m.conversation_kind,
                'order', as_integer(m.line_order), 'from', m.sender, 'to', json(json_names(names(m.recipients))), 'text', m.body,
                'kind', m.kind, 'role', m.role, 'sentiment', json(m.sentiment), 'heardFrom', json(json_names(names(m.heard_from))),
                'fallback', json(iif(m.fallback = 't', 'true', 'false')), 'createdAt', rfc3339(as_integer(m.created_at)))
            FROM dump.messages AS m WHERE m.id = r.value ->> 'message'))
    FROM dump.outbox_bundles AS b, json_each(b.rows) AS r)
WHERE data IS NOT NULL GROUP BY id;

-- The number of a line in a session travels beside the data on the bus, and within it here.
CREATE TEMP VIEW from_dead_letters AS
SELECT put_at AS at, sendable ->> '$.attributes.id' AS event, sendable ->> 'inbox' AS row_inbox,
    sendable ->> '$.attributes.subject' AS conversation, sendable ->> '$.attributes.recipient' AS recipient,
    sendable ->> '$.attributes.time' AS sent_at, sendable ->> '$.attributes.traceparent' AS traceparent,
    code(sendable ->> '$.attributes.type', 'event') AS kind,
    iif(sendable ->> '$.attributes.order' IS NULL, sendable ->> 'data',
        json_set(sendable ->> 'data', '$.order', as_integer(sendable ->> '$.attributes.order'))) AS data,
    *
FROM dump.dead_letters;

CREATE TEMP VIEW from_idempotency_keys AS SELECT used_at AS at, * FROM dump.idempotency_keys;

CREATE TEMP VIEW from_catalogue_pictures AS SELECT * FROM dump.catalogue WHERE picture IS NOT NULL;
CREATE TEMP VIEW from_api_keys AS SELECT replace(names(worlds), char(10), ' ') AS worlds, * FROM dump.api_keys;
CREATE TEMP VIEW from_ended_grants AS SELECT NULL AS seq, * FROM dump.ended_grants ORDER BY as_integer(ended_at);
CREATE TEMP VIEW from_guests AS SELECT json_names(names(lines)) AS lines, * FROM dump.guests;

CREATE TEMP VIEW from_sessions AS SELECT place AS seq, code(status, 'status') AS status, * FROM dump.sessions;

CREATE TEMP VIEW from_session_lines AS
SELECT s.seq AS session, line_order AS ord, code(role, 'role') AS role, l.created_at AS at, content AS text, l.*
FROM dump.session_lines AS l JOIN main.sessions AS s ON s.id = as_blob(session_id);

CREATE TEMP VIEW from_webhook_deliveries AS SELECT session_id AS session, line_order AS ord, * FROM dump.webhook_deliveries;

CREATE TEMP VIEW from_rooms AS SELECT NULL AS seq, * FROM dump.rooms ORDER BY as_integer(created_at);

CREATE TEMP VIEW from_room_members AS
SELECT r.seq AS room, m.* FROM dump.room_members AS m JOIN main.rooms AS r ON r.id = as_blob(room_id);

CREATE TEMP VIEW from_room_lines AS
SELECT r.seq AS room, line_order AS ord, line ->> 'passes_on' IS NOT NULL AS is_gossip,
    ' ' || ifnull((SELECT group_concat(value, ' ') FROM json_each(line, '$.audience')), '') || ' ' AS audience, l.*
FROM dump.room_lines AS l JOIN main.rooms AS r ON r.id = as_blob(room_id);

CREATE TEMP VIEW from_journey_runs AS SELECT began_at AS at, * FROM dump.journey_runs;
CREATE TEMP VIEW from_whereabouts AS SELECT code(state, 'state') AS state, * FROM dump.whereabouts;

CREATE TEMP VIEW from_moves AS
SELECT (SELECT place FROM base) + row_number() OVER (ORDER BY as_integer(sent_at)) AS seq,
    code(state, 'state') AS state, code(made_by, 'mover') AS made_by, *
FROM dump.moves;

CREATE TEMP VIEW from_travellers AS
SELECT m.seq AS move, t.* FROM dump.travellers AS t JOIN main.moves AS m ON m.id = as_blob(t.move);

CREATE TEMP VIEW from_conversation_participants AS
SELECT c.seq AS conversation, companion_id AS companion, p.*
FROM dump.conversation_participants AS p JOIN main.conversations AS c ON c.id = as_blob(conversation_id);

CREATE TEMP VIEW from_runaways AS SELECT run_id AS run, * FROM dump.runaways;
CREATE TEMP VIEW from_notifications AS SELECT body AS text, companion_id AS companion, * FROM dump.notifications;
-- A world's own topics are in its file.
CREATE TEMP VIEW from_topic_pool AS SELECT body AS text, * FROM dump.topic_pool WHERE own = 'f';
CREATE TEMP VIEW from_generation_batches AS SELECT run_id AS run, * FROM dump.generation_batches;

CREATE TEMP VIEW from_posts AS
SELECT place AS seq, code(p.kind, 'post') AS kind, p.created_at AS at, p.*
FROM dump.posts AS p JOIN dump.messages AS m ON m.id = p.id JOIN dump.places ON is_message = 1 AND row = m.rowid;

CREATE TEMP VIEW from_post_likes AS SELECT liked_at AS at, * FROM dump.post_likes;

CREATE TEMP VIEW from_removed_moves AS SELECT code(made_by, 'mover') AS made_by, * FROM dump.removed_moves;
CREATE TEMP VIEW from_removed_positions AS
SELECT place AS change, (1 << 62) + place AS bulk, place AS conversation, place AS move FROM base;
