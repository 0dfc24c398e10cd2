-- All signing keys can be revoked at once. Only keys of the current generation are trusted, which is 0 while
-- `key_generation` has no row.

CREATE TABLE key_generation (
    id         INTEGER PRIMARY KEY CHECK (id = 1),
    generation INTEGER NOT NULL
) STRICT;

ALTER TABLE public_keys ADD COLUMN generation INTEGER NOT NULL DEFAULT 0;
