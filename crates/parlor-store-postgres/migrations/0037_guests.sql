-- Guests: accounts without a password, for the first lines of somebody who has not signed up.

CREATE TABLE guests (
    account uuid PRIMARY KEY REFERENCES accounts (id) ON DELETE CASCADE,
    seen_at timestamptz NOT NULL,
    lines   uuid[] NOT NULL DEFAULT '{}',
    answers bigint NOT NULL DEFAULT 0
);
COMMENT ON TABLE guests IS 'Accounts of people who have not signed up.';
COMMENT ON COLUMN guests.account IS 'The account.';
COMMENT ON COLUMN guests.seen_at IS 'When they came, or last said something.';
COMMENT ON COLUMN guests.lines IS 'A key for each line that they said.';
COMMENT ON COLUMN guests.answers IS 'Answers that they asked for besides.';

-- The store is new where this very connection made its first tables, and nothing is in them.
ALTER TABLE identity ADD COLUMN predates_guests boolean NOT NULL DEFAULT true;
COMMENT ON COLUMN identity.predates_guests IS 'The store was made by a program that knew no guests.';
UPDATE identity SET predates_guests = false
WHERE (SELECT min(installed_on) FROM _sqlx_migrations)
        >= (SELECT backend_start FROM pg_stat_activity WHERE pid = pg_backend_pid())
    AND NOT EXISTS (SELECT FROM accounts) AND NOT EXISTS (SELECT FROM conversations);
