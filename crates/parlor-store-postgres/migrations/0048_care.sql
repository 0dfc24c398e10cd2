-- The mark of a line in a painful stretch, and the stretch that a person is in.

ALTER TABLE session_lines ADD COLUMN care jsonb;
COMMENT ON COLUMN session_lines.care IS 'Set in a painful stretch: how grave it is, and in which language.';

CREATE TABLE care_stretches (
    account uuid PRIMARY KEY REFERENCES accounts (id) ON DELETE CASCADE,
    ends_at timestamptz NOT NULL,
    stretch jsonb NOT NULL
);
COMMENT ON TABLE care_stretches IS 'People whose next lines are answered with care.';
COMMENT ON COLUMN care_stretches.account IS 'The person''s account.';
COMMENT ON COLUMN care_stretches.ends_at IS 'When it runs out.';
COMMENT ON COLUMN care_stretches.stretch IS 'How grave it is, and for how many lines; none of their words.';
