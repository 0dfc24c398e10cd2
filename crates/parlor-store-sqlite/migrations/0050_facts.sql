-- The facts that programs post, and the way to the lines in which a person was told a fact or made an accusation.

CREATE TABLE facts (
    world    TEXT NOT NULL,
    id       BLOB NOT NULL,
    revision INTEGER NOT NULL,
    fact     TEXT,
    PRIMARY KEY (world, revision),
    UNIQUE (id, world)
) STRICT, WITHOUT ROWID;

CREATE TABLE fact_counts (
    world    TEXT PRIMARY KEY,
    revision INTEGER NOT NULL,
    standing INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE INDEX session_lines_of_cases ON session_lines (session)
    WHERE changes ->> 'plot' LIKE '%"telling"%' OR changes ->> 'plot' LIKE '%"accusation"%';
CREATE INDEX room_lines_of_cases ON room_lines (room)
    WHERE line -> 'changes' ->> 'plot' LIKE '%"telling"%' OR line -> 'changes' ->> 'plot' LIKE '%"accusation"%';
