-- The identities in the world files that have run with this store. `outline` is JSON.

CREATE TABLE world_outlines (
    world   TEXT PRIMARY KEY,
    outline TEXT NOT NULL
) STRICT;
