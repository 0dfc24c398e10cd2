-- The facts that programs post, and the way to the lines in which a person was told a fact or made an accusation.

CREATE TABLE facts (
    world    text NOT NULL,
    id       uuid NOT NULL,
    revision bigint NOT NULL,
    fact     jsonb,
    PRIMARY KEY (world, revision),
    UNIQUE (id, world)
);
COMMENT ON TABLE facts IS 'What programs have made happen in worlds.';
COMMENT ON COLUMN facts.world IS 'Slug of the world.';
COMMENT ON COLUMN facts.id IS 'Its id.';
COMMENT ON COLUMN facts.revision IS 'That of the world when it was posted or withdrawn.';
COMMENT ON COLUMN facts.fact IS 'Words, time and witnesses; null once it is withdrawn.';

CREATE TABLE fact_counts (
    world    text PRIMARY KEY,
    revision bigint NOT NULL,
    standing bigint NOT NULL
);
COMMENT ON TABLE fact_counts IS 'One row for each world, locked while its facts change.';
COMMENT ON COLUMN fact_counts.world IS 'Slug of the world.';
COMMENT ON COLUMN fact_counts.revision IS 'Grows with each change.';
COMMENT ON COLUMN fact_counts.standing IS 'How many of its facts are not withdrawn.';

CREATE INDEX session_lines_of_cases ON session_lines (session_id)
    WHERE changes ->> 'plot' LIKE '%"telling"%' OR changes ->> 'plot' LIKE '%"accusation"%';
CREATE INDEX room_lines_of_cases ON room_lines (room_id)
    WHERE line -> 'changes' ->> 'plot' LIKE '%"telling"%' OR line -> 'changes' ->> 'plot' LIKE '%"accusation"%';
