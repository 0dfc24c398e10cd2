-- 0 for a person who wants nothing of theirs passed on as gossip.
ALTER TABLE accounts ADD COLUMN gossip INTEGER NOT NULL DEFAULT 1;
