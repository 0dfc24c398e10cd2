-- An account can be suspended without being deleted.

ALTER TABLE accounts ADD COLUMN suspended_at INTEGER;
