-- Retention and archives, moves that are stored once, and names that people chose. Nothing is deleted here.

-- The version is set when all migrations are applied, so here it is that of the store as it was found.
ALTER TABLE identity ADD COLUMN predates_retention INTEGER NOT NULL DEFAULT 1;
UPDATE identity SET predates_retention = (SELECT user_version > 0 FROM pragma_user_version);

ALTER TABLE accounts ADD COLUMN name_is_chosen INTEGER NOT NULL DEFAULT 0;

-- The id of a move, in place of its copy in `moved`, and whether it arrived or set out.
ALTER TABLE happenings ADD COLUMN move BLOB;
ALTER TABLE happenings ADD COLUMN is_arrival INTEGER;

CREATE INDEX happenings_by_age ON happenings (world, at);
CREATE INDEX conversations_by_age ON conversations (world, created_at) WHERE status = 1;
CREATE INDEX moves_by_age ON moves (world, arrived_at);
CREATE INDEX travellers_by_move ON travellers (move);

-- One row: the greatest `seq` that was removed, of each series. None up to it is given out again.
CREATE TABLE removed_positions (
    change       INTEGER NOT NULL,
    bulk         INTEGER NOT NULL,
    conversation INTEGER NOT NULL,
    move         INTEGER NOT NULL
) STRICT;
INSERT INTO removed_positions VALUES (0, 0, 0, 0);

-- How much is out of the store, and how much of that is in archives. `month` is written as 2026-01.
CREATE TABLE removed_months (
    world    TEXT NOT NULL,
    kind     TEXT NOT NULL,
    month    TEXT NOT NULL,
    removed  INTEGER NOT NULL,
    archived INTEGER NOT NULL,
    PRIMARY KEY (world, kind, month)
) STRICT, WITHOUT ROWID;

-- They still count for their run.
CREATE TABLE removed_moves (
    run     BLOB NOT NULL,
    made_by INTEGER NOT NULL,
    moves   INTEGER NOT NULL,
    PRIMARY KEY (run, made_by)
) STRICT, WITHOUT ROWID;

-- Conversations and posts that are in archives.
CREATE TABLE archived_ids (
    id    BLOB PRIMARY KEY,
    world TEXT NOT NULL,
    month TEXT NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TABLE size_samples (
    at             INTEGER PRIMARY KEY,
    bytes          INTEGER NOT NULL,
    capacity_bytes INTEGER
) STRICT;
