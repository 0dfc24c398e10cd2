-- What people have imported, so that an import can be repeated, and their instruction for all their stories.

CREATE TABLE imported_files (
    owner  uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    digest uuid NOT NULL,
    id     uuid NOT NULL,
    PRIMARY KEY (owner, digest)
);
COMMENT ON TABLE imported_files IS 'What has become of the cards, chats and personas that people have imported.';
COMMENT ON COLUMN imported_files.owner IS 'The account that imported it.';
COMMENT ON COLUMN imported_files.digest IS 'A digest of its content at that time.';
COMMENT ON COLUMN imported_files.id IS 'The character, talk or persona, which may have been deleted since.';

CREATE TABLE default_notes (
    account uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    note    text NOT NULL,
    PRIMARY KEY (account)
);
COMMENT ON TABLE default_notes IS 'The author''s note for those of a person''s talks that have none.';
COMMENT ON COLUMN default_notes.account IS 'The person''s account.';
COMMENT ON COLUMN default_notes.note IS 'Its text, which is never empty.';
