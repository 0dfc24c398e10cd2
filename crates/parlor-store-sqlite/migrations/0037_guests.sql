-- Guests: accounts without a password, for the first lines of somebody who has not signed up.

-- `lines` is a JSON array with a key for each line that they said; `answers` counts those asked for besides.
CREATE TABLE guests (
    account BLOB PRIMARY KEY REFERENCES accounts (id) ON DELETE CASCADE,
    seen_at INTEGER NOT NULL,
    lines   TEXT NOT NULL DEFAULT '[]',
    answers INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;

-- The version is set when all migrations are applied, so here it is that of the store as it was found.
ALTER TABLE identity ADD COLUMN predates_guests INTEGER NOT NULL DEFAULT 1;
UPDATE identity SET predates_guests = (SELECT user_version > 0 FROM pragma_user_version);
