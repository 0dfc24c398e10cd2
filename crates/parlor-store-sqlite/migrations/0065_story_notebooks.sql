-- A story that is kept apart has a notebook of its own. `talk` is that story, also for what the person added.

ALTER TABLE notebook_marks ADD COLUMN is_apart INTEGER NOT NULL DEFAULT 0;
