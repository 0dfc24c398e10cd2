-- The budgets that are not in llm_budgets: the whole server's, whose world is empty, and those for summaries and
-- embeddings.
CREATE TABLE llm_budget_parts (
    world  TEXT NOT NULL,
    part   TEXT NOT NULL,
    day    TEXT NOT NULL,
    calls  INTEGER NOT NULL,
    tokens INTEGER NOT NULL,
    PRIMARY KEY (world, part, day)
) STRICT, WITHOUT ROWID;

-- The part of person_usage that went into summaries and embeddings.
CREATE TABLE person_memory_usage (
    account     BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    day         TEXT NOT NULL,
    model       TEXT NOT NULL,
    tokens      INTEGER NOT NULL,
    cost_micros INTEGER NOT NULL,
    PRIMARY KEY (account, day, model)
) STRICT, WITHOUT ROWID;
