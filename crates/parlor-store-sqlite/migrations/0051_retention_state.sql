-- The retention that is in force, the last use of talks, the addresses of issuers, lost webhook events, and moves between
-- kinds of store. Nothing is deleted here.

-- At most one row. `trusted_at` repeats the last time of `state` that was not in doubt, for the statements that need it.
CREATE TABLE retention_state (
    id         INTEGER PRIMARY KEY CHECK (id = 1),
    revision   INTEGER NOT NULL,
    trusted_at INTEGER NOT NULL,
    state      TEXT NOT NULL
) STRICT;

-- Also counts the uses that leave `updated_at` as it is, such as reading.
ALTER TABLE sessions ADD COLUMN used_at INTEGER NOT NULL DEFAULT 0;
ALTER TABLE rooms ADD COLUMN used_at INTEGER NOT NULL DEFAULT 0;

-- When a person last used any talk or notebook in a world.
CREATE TABLE person_uses (
    owner   BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world   TEXT NOT NULL,
    used_at INTEGER NOT NULL,
    PRIMARY KEY (owner, world)
) STRICT, WITHOUT ROWID;

-- The addresses of the issuers through which people have signed in.
CREATE TABLE issuers (
    url      TEXT PRIMARY KEY,
    moved_to TEXT
) STRICT, WITHOUT ROWID;

ALTER TABLE webhooks ADD COLUMN given_up INTEGER NOT NULL DEFAULT 0;
ALTER TABLE webhooks ADD COLUMN given_up_at INTEGER;

-- How often the store has moved between SQLite and PostgreSQL.
ALTER TABLE identity ADD COLUMN store_moves INTEGER NOT NULL DEFAULT 0;
