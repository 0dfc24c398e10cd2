-- A summary that the talk's owner has written belongs in their export, whoever has joined the talk since.

ALTER TABLE story_summaries ADD COLUMN is_corrected boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN story_summaries.is_corrected IS 'True if the owner of the talk has written its text.';
