-- What games have added to playthroughs, and saved playthroughs. `state` and `content` are JSON.

CREATE TABLE playthroughs (
    owner      BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world      TEXT NOT NULL,
    changed_at INTEGER NOT NULL,
    state      TEXT NOT NULL,
    PRIMARY KEY (owner, world)
) STRICT;

CREATE INDEX playthroughs_by_world ON playthroughs (world);

-- `content` comes last, so that listing the saves doesn't read it.
CREATE TABLE saves (
    owner    BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world    TEXT NOT NULL,
    name     TEXT NOT NULL,
    saved_at INTEGER NOT NULL,
    lines    INTEGER NOT NULL,
    bytes    INTEGER NOT NULL,
    content  TEXT NOT NULL,
    PRIMARY KEY (owner, world, name)
) STRICT;

-- The lines of a guest who came from the server's own machine are not counted.
ALTER TABLE guests ADD COLUMN unlimited INTEGER NOT NULL DEFAULT 0;
