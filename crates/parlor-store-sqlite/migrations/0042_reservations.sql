-- The parts of people's budgets that are held for calls under way. `day` is written as 2026-01-31.

CREATE TABLE person_reservations (
    id          BLOB PRIMARY KEY,
    account     BLOB NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    day         TEXT NOT NULL,
    tokens_in   INTEGER NOT NULL,
    tokens_out  INTEGER NOT NULL,
    cost_micros INTEGER NOT NULL,
    expires_at  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX person_reservations_by_account ON person_reservations (account);
