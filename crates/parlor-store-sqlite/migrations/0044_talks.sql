-- What the owner of a chat has chosen for it, and webhooks in every talk.

-- JSON: the number of the greeting, the author's note, and whether it began blank. Null if nothing was chosen.
ALTER TABLE sessions ADD COLUMN options TEXT;

-- A delivery may now be of a room, and may outlive its talk. SQLite drops a foreign key only with its table, so that is
-- made anew. Its counter is kept, since the ids that receivers know are derived from the numbers.
CREATE TABLE deliveries_before AS SELECT * FROM webhook_deliveries;
UPDATE sqlite_sequence SET name = 'deliveries_before' WHERE name = 'webhook_deliveries';
DROP TABLE webhook_deliveries;

-- `session` is the chat or the room. `kind` is line, mood or ending; `change` is null, changed or deleted, and an
-- ending that is deleted stands for the whole talk. `world` and `line_id` are kept for what is gone when it is sent.
CREATE TABLE webhook_deliveries (
    number  INTEGER PRIMARY KEY AUTOINCREMENT,
    webhook BLOB NOT NULL REFERENCES webhooks (id) ON DELETE CASCADE,
    session BLOB NOT NULL,
    kind    TEXT NOT NULL,
    ord     INTEGER NOT NULL,
    at      INTEGER NOT NULL,
    tries   INTEGER NOT NULL DEFAULT 0,
    due_at  INTEGER NOT NULL DEFAULT 0,
    change  TEXT,
    in_room INTEGER NOT NULL DEFAULT 0,
    world   TEXT,
    line_id BLOB
) STRICT;

UPDATE sqlite_sequence SET name = 'webhook_deliveries' WHERE name = 'deliveries_before';
INSERT INTO webhook_deliveries (number, webhook, session, kind, ord, at, tries, due_at) SELECT * FROM deliveries_before;
DROP TABLE deliveries_before;

CREATE INDEX webhook_deliveries_by_time ON webhook_deliveries (webhook, due_at, number);
CREATE INDEX webhook_deliveries_by_session ON webhook_deliveries (session);
