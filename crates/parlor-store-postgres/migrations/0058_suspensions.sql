-- An account can be suspended without being deleted.

ALTER TABLE accounts ADD COLUMN suspended_at timestamptz;
COMMENT ON COLUMN accounts.suspended_at IS 'Since when they can''t sign in; null unless they are suspended.';
