-- A person can say that nothing of theirs is passed on as gossip.

ALTER TABLE accounts ADD COLUMN gossip boolean NOT NULL DEFAULT true;
COMMENT ON COLUMN accounts.gossip IS 'Characters may pass on what this person says.';
