-- Collections of cards: which count against a quota, their earlier versions and their thumbnails. Default personas.

-- 1 if an operator stored the card, so that it counts against no quota.
ALTER TABLE catalogue ADD COLUMN exempt INTEGER NOT NULL DEFAULT 0;

-- Most columns stand behind the card, so a list would read every card without these.
CREATE INDEX catalogue_listing ON catalogue
    (world, slug, name, folded, address, owner, apart, exempt, version, added_at, changed_at, card_bytes, picture_bytes);
CREATE INDEX catalogue_names_of_owner ON catalogue (owner, world, slug, name, address, picture_bytes) WHERE owner IS NOT NULL;

CREATE TABLE earlier_cards (
    world    TEXT NOT NULL,
    slug     TEXT NOT NULL,
    version  INTEGER NOT NULL,
    saved_at INTEGER NOT NULL,
    card     TEXT NOT NULL,
    picture  BLOB,
    PRIMARY KEY (world, slug, version),
    FOREIGN KEY (world, slug) REFERENCES catalogue (world, slug) ON DELETE CASCADE
) STRICT;

-- A thumbnail is used only while its card has this `version`.
CREATE TABLE thumbnails (
    world   TEXT NOT NULL,
    slug    TEXT NOT NULL,
    version INTEGER NOT NULL,
    picture BLOB NOT NULL,
    PRIMARY KEY (world, slug),
    FOREIGN KEY (world, slug) REFERENCES catalogue (world, slug) ON DELETE CASCADE
) STRICT;

ALTER TABLE personas ADD COLUMN is_default INTEGER NOT NULL DEFAULT 0;
