-- What people have imported, so that an import can be repeated, and their instruction for all their stories.

-- `id` is that of a character, a talk or a persona, which may have been deleted since.
CREATE TABLE imported_files (
    owner  BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    digest BLOB NOT NULL,
    id     BLOB NOT NULL,
    PRIMARY KEY (owner, digest)
) STRICT, WITHOUT ROWID;

CREATE TABLE default_notes (
    account BLOB PRIMARY KEY REFERENCES accounts (id) ON DELETE CASCADE,
    note    TEXT NOT NULL
) STRICT;
