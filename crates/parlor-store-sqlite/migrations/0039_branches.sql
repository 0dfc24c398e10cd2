-- The ids of the sessions that a branch descends from, nearest first, as JSON.
ALTER TABLE sessions ADD COLUMN branched_from TEXT;
