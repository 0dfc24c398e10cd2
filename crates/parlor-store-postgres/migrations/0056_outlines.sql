-- The identities in the world files that have run with this store.

CREATE TABLE world_outlines (
    world   text PRIMARY KEY,
    outline jsonb NOT NULL
);
COMMENT ON TABLE world_outlines IS 'The identities in the world files that have run with this store.';
COMMENT ON COLUMN world_outlines.world IS 'Slug of the world.';
COMMENT ON COLUMN world_outlines.outline IS 'Its uid and file, and its present and former characters and facts.';
