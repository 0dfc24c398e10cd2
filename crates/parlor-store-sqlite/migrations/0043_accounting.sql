-- Parts of the tokens in person_usage. They are no columns of that table, because the previous version inserts there
-- without naming columns, and must go on working.
CREATE TABLE person_token_parts (
    account       BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    day           TEXT NOT NULL,
    model         TEXT NOT NULL,
    cached        INTEGER NOT NULL,
    cache_written INTEGER NOT NULL,
    reasoning     INTEGER NOT NULL,
    PRIMARY KEY (account, day, model)
) STRICT, WITHOUT ROWID;

-- Who pays for a conversation among characters, because they started it.
CREATE TABLE conversation_payers (
    conversation BLOB PRIMARY KEY,
    account      BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;
CREATE INDEX conversation_payers_by_account ON conversation_payers (account);

-- The latest failure of each language model.
CREATE TABLE llm_failures (
    model         TEXT PRIMARY KEY,
    failed_at     INTEGER NOT NULL,
    kind          TEXT NOT NULL,
    message       TEXT NOT NULL,
    provider_said TEXT
) STRICT, WITHOUT ROWID;
