-- A summary that the talk's owner has written belongs in their export, whoever has joined the talk since.

ALTER TABLE story_summaries ADD COLUMN is_corrected INTEGER NOT NULL DEFAULT 0;
