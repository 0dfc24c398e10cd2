-- Collections of cards: which count against a quota, their earlier versions and their thumbnails. Default personas.

ALTER TABLE catalogue ADD COLUMN exempt boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN catalogue.exempt IS 'True if an operator stored the card, so that it counts against no quota.';

CREATE TABLE earlier_cards (
    world    text COLLATE "C" NOT NULL,
    slug     text COLLATE "C" NOT NULL,
    version  bigint NOT NULL,
    saved_at timestamptz NOT NULL,
    card     text NOT NULL,
    picture  bytea,
    PRIMARY KEY (world, slug, version),
    FOREIGN KEY (world, slug) REFERENCES catalogue (world, slug) ON DELETE CASCADE
);
COMMENT ON TABLE earlier_cards IS 'The latest replaced versions of people''s own characters.';
COMMENT ON COLUMN earlier_cards.world IS 'Slug of the world.';
COMMENT ON COLUMN earlier_cards.slug IS 'What the world knows the character by.';
COMMENT ON COLUMN earlier_cards.version IS 'The version that the card had.';
COMMENT ON COLUMN earlier_cards.saved_at IS 'When that version was stored.';
COMMENT ON COLUMN earlier_cards.card IS 'JSON, as text.';
COMMENT ON COLUMN earlier_cards.picture IS 'The picture''s file; null if there was none.';

CREATE TABLE thumbnails (
    world   text COLLATE "C" NOT NULL,
    slug    text COLLATE "C" NOT NULL,
    version bigint NOT NULL,
    picture bytea NOT NULL,
    PRIMARY KEY (world, slug),
    FOREIGN KEY (world, slug) REFERENCES catalogue (world, slug) ON DELETE CASCADE
);
COMMENT ON TABLE thumbnails IS 'Small copies of the catalogue''s pictures. A missing one is made again.';
COMMENT ON COLUMN thumbnails.world IS 'Slug of the world.';
COMMENT ON COLUMN thumbnails.slug IS 'What the world knows the character by.';
COMMENT ON COLUMN thumbnails.version IS 'It is used only while its card has this version.';
COMMENT ON COLUMN thumbnails.picture IS 'A JPEG file.';

ALTER TABLE personas ADD COLUMN is_default boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN personas.is_default IS 'True for the one with which its owner''s new talks begin.';
