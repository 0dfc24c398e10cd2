-- A character is stored without reading the rest of the catalogue.

ALTER TABLE catalogue_versions
    ADD COLUMN totals_version bigint,
    ADD COLUMN characters bigint,
    ADD COLUMN card_bytes bigint,
    ADD COLUMN picture_bytes bigint;
COMMENT ON COLUMN catalogue_versions.totals_version IS 'The totals are valid only while this equals the version.';
COMMENT ON COLUMN catalogue_versions.characters IS 'The number of characters in the catalogue.';
COMMENT ON COLUMN catalogue_versions.card_bytes IS 'The total size of their cards in bytes.';
COMMENT ON COLUMN catalogue_versions.picture_bytes IS 'The total size of their pictures in bytes.';

CREATE INDEX catalogue_changes ON catalogue (world, version);
CREATE INDEX catalogue_addresses ON catalogue (world, coalesce(address, slug));
CREATE INDEX catalogue_public_names ON catalogue (world, folded) WHERE NOT apart;
CREATE INDEX catalogue_counted ON catalogue (owner) WHERE owner IS NOT NULL AND NOT exempt;
