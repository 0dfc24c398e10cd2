-- The mark of a line in a painful stretch, and the stretch that a person is in. Both are JSON without any of their words.

ALTER TABLE session_lines ADD COLUMN care TEXT;

CREATE TABLE care_stretches (
    account BLOB PRIMARY KEY REFERENCES accounts (id) ON DELETE CASCADE,
    ends_at INTEGER NOT NULL,
    stretch TEXT NOT NULL
) STRICT, WITHOUT ROWID;
