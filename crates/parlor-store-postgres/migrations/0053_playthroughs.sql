-- What games have added to playthroughs, and saved playthroughs.

CREATE TABLE playthroughs (
    owner      uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world      text NOT NULL,
    changed_at timestamptz NOT NULL,
    state      jsonb NOT NULL,
    PRIMARY KEY (owner, world)
);
COMMENT ON TABLE playthroughs IS 'What games have added to the playthroughs of their players.';
COMMENT ON COLUMN playthroughs.owner IS 'The player''s account.';
COMMENT ON COLUMN playthroughs.world IS 'Slug of the world.';
COMMENT ON COLUMN playthroughs.changed_at IS 'When it was last written.';
COMMENT ON COLUMN playthroughs.state IS 'Events, given facts, the story''s dates, and the times that loading has abandoned.';
CREATE INDEX playthroughs_by_world ON playthroughs (world);

CREATE TABLE saves (
    owner    uuid NOT NULL REFERENCES accounts (id) ON DELETE CASCADE,
    world    text NOT NULL,
    name     text NOT NULL,
    saved_at timestamptz NOT NULL,
    lines    bigint NOT NULL,
    bytes    bigint NOT NULL,
    content  text NOT NULL,
    PRIMARY KEY (owner, world, name)
);
COMMENT ON TABLE saves IS 'Copies of playthroughs, to which their players can go back.';
COMMENT ON COLUMN saves.owner IS 'The player''s account.';
COMMENT ON COLUMN saves.world IS 'Slug of the world.';
COMMENT ON COLUMN saves.name IS 'The name that the player or the game chose.';
COMMENT ON COLUMN saves.saved_at IS 'When it was saved.';
COMMENT ON COLUMN saves.lines IS 'How many lines its talks have.';
COMMENT ON COLUMN saves.bytes IS 'The size of content.';
COMMENT ON COLUMN saves.content IS 'Talks, memories, notebooks and the game''s own data, as JSON that is only read whole.';

ALTER TABLE guests ADD COLUMN unlimited boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN guests.unlimited IS 'They came from the server''s own machine, so their lines are not counted.';
