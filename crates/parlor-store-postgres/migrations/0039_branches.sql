-- What is taken back in a session is followed into its branches.

ALTER TABLE sessions ADD COLUMN branched_from jsonb;
COMMENT ON COLUMN sessions.branched_from IS 'Of a branch: the ids of the sessions that it descends from, nearest first.';
