-- A story that is kept apart has a notebook of its own.

ALTER TABLE notebook_marks ADD COLUMN is_apart boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN notebook_marks.is_apart IS 'The talk is kept apart, so the mark is no part of the common notebook.';
COMMENT ON COLUMN notebook_marks.talk IS 'Where the line was said, or whose own notebook has the entry; otherwise null.';
