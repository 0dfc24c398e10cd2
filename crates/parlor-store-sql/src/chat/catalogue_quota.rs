//! Measures the space that a catalogue's characters take, and frees some by deleting earlier versions.

use crate::decode_fields;
use crate::error::SqlResult;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use parlor_model::Slug;
use parlor_ports::catalogue::{CatalogueEntry, CatalogueSize};
use uuid::Uuid;

const SUMS: &str = "SELECT count(*), coalesce(sum(card_bytes), 0)::bigint, coalesce(sum(picture_bytes), 0)::bigint";
/// The characters `c` that count against a quota.
const COUNTED: &str = "FROM catalogue c {|INDEXED BY catalogue_counted}";
const IS_COUNTED: &str = "c.owner IS NOT NULL AND NOT c.exempt";
/// Their earlier versions `e`.
const WITH_VERSIONS: &str =
    "CROSS JOIN earlier_cards e WHERE e.world = c.world AND e.slug = c.slug AND";

decode_fields! {
    CatalogueSize: characters, card_bytes, picture_bytes;
}

statements! {
    /// The cached totals, if they were written by the change just before this transaction's.
    KEPT_TOTALS = "SELECT characters, card_bytes, picture_bytes FROM catalogue_versions
        WHERE world = $1 AND totals_version = version - 1";
    TOTALS = SUMS, "FROM catalogue WHERE world = $1";
    KEEP_TOTALS = "UPDATE catalogue_versions SET totals_version = version, characters = $2, card_bytes = $3, picture_bytes = $4
        WHERE world = $1";

    /// This and the next leave out the character $2 of the world $1, which is about to be replaced.
    CARDS_OF_ALL = SUMS, COUNTED, "WHERE", IS_COUNTED, "AND NOT (world = $1 AND slug = $2)";
    CARDS_OF_OWNER = SUMS, COUNTED, "WHERE", IS_COUNTED, "AND NOT (world = $1 AND slug = $2) AND owner = $3";
    /// Earlier versions don't count as characters, hence the 0 in this and the next.
    VERSIONS_OF_OTHERS = "SELECT 0::bigint, coalesce(sum(octet_length(e.card)), 0)::bigint,
            coalesce(sum(octet_length(e.picture)), 0)::bigint", COUNTED, WITH_VERSIONS, IS_COUNTED, "AND c.owner <> $1";
    VERSIONS_OF_OWNER = "SELECT e.world, e.slug, e.version, 0::bigint, octet_length(e.card)::bigint,
            coalesce(octet_length(e.picture), 0)::bigint", COUNTED, WITH_VERSIONS, IS_COUNTED, "AND c.owner = $1
        ORDER BY e.saved_at, e.version";
    DROP_VERSION = "DELETE FROM earlier_cards WHERE world = $1 AND slug = $2 AND version = $3";
}

/// The size of a catalogue whose version this transaction has just raised. The size is summed up anew only if the
/// previous change cached no totals, which is the case after a removal.
pub(super) async fn totals(tx: &SqlTransaction, world: &Slug) -> SqlResult<CatalogueSize> {
    match tx.row(query!(KEPT_TOTALS, world)).await? {
        Some(totals) => Ok(totals),
        None => tx.one_row(query!(TOTALS, world)).await,
    }
}

pub(super) async fn save_totals(tx: &SqlTransaction, world: &Slug, totals: CatalogueSize) {
    let CatalogueSize {
        characters,
        card_bytes,
        picture_bytes,
    } = totals;
    tx.run(query!(
        KEEP_TOTALS,
        world,
        characters,
        card_bytes,
        picture_bytes
    ))
    .await;
}

/// The size of what counts against a quota on the whole server. See
/// [`parlor_ports::catalogue::PutContext::quota_total`].
pub(super) async fn counted_size(
    tx: &SqlTransaction,
    entry: &CatalogueEntry,
    owner: Uuid,
) -> SqlResult<CatalogueSize> {
    let cards: CatalogueSize = tx
        .one_row(query!(CARDS_OF_ALL, entry.world, entry.slug))
        .await?;
    Ok(cards.plus(tx.one_row(query!(VERSIONS_OF_OTHERS, owner)).await?))
}

/// The size of the owner's other counted characters. See [`parlor_ports::catalogue::PutContext::owner_total`].
pub(super) async fn owners_size(
    tx: &SqlTransaction,
    entry: &CatalogueEntry,
    owner: Uuid,
) -> SqlResult<CatalogueSize> {
    tx.one_row(query!(CARDS_OF_OWNER, entry.world, entry.slug, owner))
        .await
}

/// Deletes a person's oldest versions until the rest fits into `quota`. Returns how many were deleted.
pub(super) async fn fit_versions(
    tx: &SqlTransaction,
    owner: Uuid,
    quota: CatalogueSize,
) -> SqlResult<usize> {
    let versions: Vec<(Slug, Slug, u64, CatalogueSize)> =
        tx.rows(query!(VERSIONS_OF_OWNER, owner)).await?;
    let mut excess = versions
        .iter()
        .map(|(.., size)| *size)
        .fold(CatalogueSize::default(), CatalogueSize::plus)
        .minus(quota);

    let mut dropped = 0;
    for (world, slug, version, size) in versions {
        // Cards and pictures have separate limits. A version without a picture stays if only pictures are in excess.
        let reduces_excess = size.at_most(excess) != CatalogueSize::default();
        if reduces_excess {
            tx.run(query!(DROP_VERSION, world, slug, version)).await;
            excess = excess.minus(size);
            dropped += 1;
        }
    }
    Ok(dropped)
}
