-- The parts of people's budgets that are held for calls under way.

CREATE TABLE person_reservations (
    id          uuid PRIMARY KEY,
    account     uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    day         date NOT NULL,
    tokens_in   bigint NOT NULL,
    tokens_out  bigint NOT NULL,
    cost_micros bigint NOT NULL,
    expires_at  timestamptz NOT NULL
);
COMMENT ON TABLE person_reservations IS 'The most that each call of a language model under way can cost its person.';
COMMENT ON COLUMN person_reservations.id IS 'Identifies the call.';
COMMENT ON COLUMN person_reservations.account IS 'The person''s account.';
COMMENT ON COLUMN person_reservations.day IS 'Day of UTC.';
COMMENT ON COLUMN person_reservations.tokens_in IS 'Tokens to read.';
COMMENT ON COLUMN person_reservations.tokens_out IS 'Most tokens to write.';
COMMENT ON COLUMN person_reservations.cost_micros IS 'What they cost, in millionths of the currency of the prices.';
COMMENT ON COLUMN person_reservations.expires_at IS 'When it lapses unless its process renews it.';
CREATE INDEX person_reservations_by_account ON person_reservations (account);
