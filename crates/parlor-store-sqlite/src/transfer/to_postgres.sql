-- The tables in which PostgreSQL differs, as it has them. Of two columns with one name the first counts. The whole log of
-- changes becomes that of the oldest transaction (xact 1). Functions: functions.rs.

-- Where each message stands in its conversation, and how many each has. Earlier ones may be archived.
CREATE TEMP TABLE spans (conversation INTEGER PRIMARY KEY, kept INTEGER, total INTEGER, since INTEGER, until INTEGER);
INSERT INTO spans
SELECT c.seq, count(m.seq), max(count(m.seq), max(c.exchanges - c.carried, 0) + c.asides),
    min(c.created_at, ifnull(min(m.created_at), c.created_at)), max(c.created_at, ifnull(max(m.created_at), 0))
FROM conversations AS c LEFT JOIN messages AS m ON m.conversation = c.seq GROUP BY c.seq;

CREATE TEMP TABLE positions (seq INTEGER PRIMARY KEY, position INTEGER);
INSERT INTO positions
SELECT m.seq, s.total - s.kept + row_number() OVER (PARTITION BY m.conversation ORDER BY m.seq)
FROM messages AS m JOIN spans AS s USING (conversation);

-- Everything is numbered anew from a base that grows with each move, so that archived items keep their positions.
CREATE TEMP VIEW postgres_identity AS SELECT store_moves + 1 AS store_moves, * FROM identity;
CREATE TEMP TABLE base AS SELECT store_moves << 52 AS place FROM postgres_identity;

CREATE TEMP TABLE places (seq INTEGER PRIMARY KEY, place INTEGER);
INSERT INTO places
SELECT seq, (SELECT place FROM base) + row_number() OVER (ORDER BY seq)
FROM (SELECT seq FROM messages UNION SELECT seq FROM happenings);

CREATE TEMP VIEW postgres_worlds AS
SELECT name AS slug, 0 AS changed_at, * FROM worlds WHERE paused OR pace IS NOT NULL;

CREATE TEMP VIEW postgres_conversations AS
SELECT (SELECT place FROM base) + row_number() OVER (ORDER BY c.seq) AS seq,
    word(kind, 'conversation') AS kind, word(status, 'status') AS status, parent AS parent_id, total AS message_count,
    asides AS aside_count, since AS messages_since, until AS messages_until, 1 AS xact, run AS run_id, c.*
FROM conversations AS c JOIN spans ON conversation = c.seq;

CREATE TEMP VIEW postgres_messages AS
SELECT place AS seq, iif(m.seq < 1 << 62, 1, NULL) AS xact, c.id AS conversation_id, position, c.parent AS parent_id,
    word(c.kind, 'conversation') AS conversation_kind, ord AS line_order, speaker AS sender, addressees AS recipients,
    text AS body, word(m.kind, 'message') AS kind, word(role, 'role') AS role, word(quarrel, 'quarrel') AS quarrel, m.*
FROM messages AS m JOIN conversations AS c ON c.seq = m.conversation JOIN positions AS p ON p.seq = m.seq
    JOIN places ON places.seq = m.seq;

CREATE TEMP VIEW postgres_happenings AS
SELECT place AS seq, 1 AS xact, word(h.kind, 'happening') AS what, c.id AS conversation_id,
    ifnull(c.carried, 0) AS carried, at AS logged_at,
    iif(c.id IS NULL, NULL, json_object(
        'id', uuid_text(c.id), 'world', w.name, 'kind', word(c.kind, 'conversation'), 'parentId', uuid_text(c.parent),
        'status', word(iif(h.kind = 0, 0, c.status), 'status'), 'participants', json(json_names(c.participants)),
        'topic', c.topic, 'exchanges', h.exchanges, 'createdAt', rfc3339(c.created_at),
        'endedAt', iif(h.kind = 0, NULL, rfc3339(c.ended_at)))) AS conversation,
    h.*
FROM happenings AS h JOIN places ON places.seq = h.seq JOIN worlds AS w ON w.id = h.world
    LEFT JOIN conversations AS c ON c.seq = h.conversation
WHERE h.conversation IS NULL OR c.id IS NOT NULL;

-- Whoever had a row in hand is gone.
CREATE TEMP VIEW postgres_outbox AS
SELECT 1 AS parked, due_at AS taken_at, word(kind, 'event') AS kind, conversation AS conversation_id, sent_at AS occurred_at, *
FROM outbox;

CREATE TEMP VIEW postgres_dead_letters AS
SELECT at AS put_at,
    iif(event IS NULL, NULL, json_object('inbox', row_inbox, 'data', data, 'attributes', json_object(
        'specversion', '1.0', 'id', uuid_text(event), 'source', '/worlds/' || w.name, 'type', word(kind, 'event'),
        'subject', uuid_text(conversation), 'time', rfc3339(sent_at), 'recipient', recipient,
        'traceparent', traceparent))) AS sendable,
    d.*
FROM dead_letters AS d JOIN worlds AS w ON w.id = d.world;

CREATE TEMP VIEW postgres_idempotency_keys AS SELECT at AS used_at, * FROM idempotency_keys;
CREATE TEMP VIEW postgres_words_done AS SELECT 0 AS xact, 0 AS seq;

CREATE TEMP VIEW postgres_catalogue AS SELECT * FROM catalogue LEFT JOIN catalogue_pictures USING (world, slug);
CREATE TEMP VIEW postgres_api_keys AS SELECT replace(worlds, ' ', char(10)) AS worlds, * FROM api_keys;
CREATE TEMP VIEW postgres_ended_grants AS SELECT 1 AS xact, * FROM ended_grants;

CREATE TEMP VIEW postgres_guests AS
SELECT ifnull((SELECT group_concat(value, char(10)) FROM json_each(g.lines)), '') AS lines, * FROM guests AS g;

CREATE TEMP VIEW postgres_sessions AS
SELECT seq AS place, character_id(world, character) AS character_id, word(status, 'status') AS status, * FROM sessions;

CREATE TEMP VIEW postgres_session_lines AS
SELECT s.id AS session_id, ord AS line_order, word(role, 'role') AS role, at AS created_at, text AS content, l.*
FROM session_lines AS l JOIN sessions AS s ON s.seq = l.session;

CREATE TEMP VIEW postgres_webhook_deliveries AS SELECT session AS session_id, ord AS line_order, * FROM webhook_deliveries;

CREATE TEMP VIEW postgres_room_members AS
SELECT r.id AS room_id, m.* FROM room_members AS m JOIN rooms AS r ON r.seq = m.room;

CREATE TEMP VIEW postgres_room_lines AS
SELECT r.id AS room_id, ord AS line_order, l.* FROM room_lines AS l JOIN rooms AS r ON r.seq = l.room;

CREATE TEMP VIEW postgres_journey_runs AS SELECT at AS began_at, * FROM journey_runs;

CREATE TEMP VIEW postgres_whereabouts AS SELECT word(state, 'state') AS state, 1 AS xact, NULL AS seat, * FROM whereabouts;

CREATE TEMP VIEW postgres_moves AS
SELECT data ->> '$.from.slug' AS from_place, data ->> '$.to.slug' AS to_place, word(state, 'state') AS state,
    word(made_by, 'mover') AS made_by, ifnull(data ->> 'scene', '') AS scene, data ->> 'sentAt' AS sent_at,
    (SELECT group_concat(value ->> 'slug', char(10)) FROM json_each(data, '$.characters')) AS who, *
FROM moves;

CREATE TEMP VIEW postgres_travellers AS SELECT m.id AS move, t.* FROM travellers AS t JOIN moves AS m ON m.seq = t.move;

CREATE TEMP VIEW postgres_conversation_participants AS
SELECT c.id AS conversation_id, companion AS companion_id, p.*
FROM conversation_participants AS p JOIN conversations AS c ON c.seq = p.conversation;

CREATE TEMP VIEW postgres_runaways AS SELECT run AS run_id, * FROM runaways;
CREATE TEMP VIEW postgres_notifications AS SELECT text AS body, companion AS companion_id, * FROM notifications;
CREATE TEMP VIEW postgres_topic_pool AS SELECT text AS body, 0 AS own, * FROM topic_pool;
CREATE TEMP VIEW postgres_generation_batches AS SELECT run AS run_id, * FROM generation_batches;

CREATE TEMP VIEW postgres_posts AS
SELECT place AS seq, c.id AS feed, position, m.created_at, word(p.kind, 'post') AS kind, p.*
FROM posts AS p JOIN messages AS m USING (seq) JOIN positions USING (seq) JOIN places USING (seq)
    JOIN conversations AS c ON c.seq = m.conversation;

CREATE TEMP VIEW postgres_post_likes AS SELECT at AS liked_at, * FROM post_likes;

CREATE TEMP VIEW postgres_removed_moves AS SELECT word(made_by, 'mover') AS made_by, * FROM removed_moves;
