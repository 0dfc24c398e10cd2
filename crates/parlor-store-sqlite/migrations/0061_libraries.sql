-- A character is stored without reading the rest of the catalogue.

-- The totals of a catalogue are valid only while `totals_version` equals `version`.
ALTER TABLE catalogue_versions ADD COLUMN totals_version INTEGER;
ALTER TABLE catalogue_versions ADD COLUMN characters INTEGER;
ALTER TABLE catalogue_versions ADD COLUMN card_bytes INTEGER;
ALTER TABLE catalogue_versions ADD COLUMN picture_bytes INTEGER;

CREATE INDEX catalogue_changes ON catalogue (world, version);
CREATE INDEX catalogue_addresses ON catalogue (world, coalesce(address, slug), slug, owner, apart);
CREATE INDEX catalogue_public_names ON catalogue (world, folded, slug) WHERE NOT apart;
CREATE INDEX catalogue_counted ON catalogue (owner, world, slug, card_bytes, picture_bytes, exempt)
    WHERE owner IS NOT NULL AND NOT exempt;
