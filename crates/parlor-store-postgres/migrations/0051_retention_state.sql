-- The retention that is in force, the last use of talks, the addresses of issuers, lost webhook events, and moves between
-- kinds of store. Nothing is deleted here.

CREATE TABLE retention_state (
    id         bigint PRIMARY KEY CHECK (id = 1),
    revision   bigint NOT NULL,
    trusted_at timestamptz NOT NULL,
    state      jsonb NOT NULL
);
COMMENT ON TABLE retention_state IS 'The retention that is in force or announced. At most one row.';
COMMENT ON COLUMN retention_state.id IS 'Always 1.';
COMMENT ON COLUMN retention_state.revision IS 'Grows with each change.';
COMMENT ON COLUMN retention_state.trusted_at IS 'The last time that was not in doubt, repeated from the state.';
COMMENT ON COLUMN retention_state.state IS 'The rule for each world and for talks, and what is known about the clock.';

ALTER TABLE sessions ADD COLUMN used_at timestamptz NOT NULL DEFAULT 'epoch';
COMMENT ON COLUMN sessions.used_at IS 'Its last use of any kind, including reading.';
ALTER TABLE rooms ADD COLUMN used_at timestamptz NOT NULL DEFAULT 'epoch';
COMMENT ON COLUMN rooms.used_at IS 'Its last use of any kind, including reading.';

CREATE TABLE person_uses (
    owner   uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world   text NOT NULL,
    used_at timestamptz NOT NULL,
    PRIMARY KEY (owner, world)
);
COMMENT ON TABLE person_uses IS 'When a person last used any talk or notebook in a world.';
COMMENT ON COLUMN person_uses.owner IS 'The account.';
COMMENT ON COLUMN person_uses.world IS 'Slug of the world.';
COMMENT ON COLUMN person_uses.used_at IS 'The time of the last use.';

CREATE TABLE issuers (
    url      text PRIMARY KEY,
    moved_to text
);
COMMENT ON TABLE issuers IS 'The addresses of the issuers through which people have signed in.';
COMMENT ON COLUMN issuers.url IS 'The address, without a slash at its end.';
COMMENT ON COLUMN issuers.moved_to IS 'The address whose tokens now open these accounts, if the operator has relinked them.';

ALTER TABLE webhooks ADD COLUMN given_up bigint NOT NULL DEFAULT 0, ADD COLUMN given_up_at timestamptz;
COMMENT ON COLUMN webhooks.given_up IS 'How many of its events were given up.';
COMMENT ON COLUMN webhooks.given_up_at IS 'When the latest of them was given up.';

ALTER TABLE identity ADD COLUMN store_moves bigint NOT NULL DEFAULT 0;
COMMENT ON COLUMN identity.store_moves IS 'How often the store has moved between SQLite and PostgreSQL.';
