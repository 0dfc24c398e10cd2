//! Characters added to a world while its server runs.

use super::catalogue_quota;
use crate::database::Database;
use crate::decode_fields;
use crate::error::SqlResult;
use crate::parameter::each;
use crate::query::query;
use crate::statement::{SKIP, statements};
use crate::transaction::SqlTransaction;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::catalogue::{
    Catalogue, CatalogueEntry, CatalogueListing, CatalogueSize, EARLIER_CARDS_MAX, EarlierCard,
    KeptCard, OwnedCharacter, PutContext, PutResult, QuotaRule, ReplacePolicy, SlugHolder,
};
use std::sync::Arc;
use uuid::Uuid;

/// Rows of the world $1, in a table in which SQLite has the world's number. Unlike `WorldKey`, it never assigns a
/// number to a world that has none.
const IN_WORLD: &str = "world = {$1|(SELECT id FROM worlds WHERE name = $1)}";

const LISTINGS: &str = "SELECT slug, c.name, version, picture_bytes IS NOT NULL, added_at, changed_at,
        coalesce(address, slug) AS found_by, owner, apart, exempt OR coalesce(a.admin, false), a.suspended_at IS NOT NULL
    FROM catalogue c";
const WITH_OWNERS: &str = "LEFT JOIN accounts a ON a.id = c.owner";

decode_fields! {
    SlugHolder: size, version, owner, name, address, is_owner_scoped;
    OwnedCharacter: world, slug, name, has_picture, address;
    CatalogueListing: slug, name, version, has_picture, added_at, changed_at, address, owner, is_owner_scoped, is_from_operator,
        is_owner_suspended;
    EarlierCard: card, picture;
    KeptCard: version, card, has_picture, address;
}

statements! {
    /// Comes before any other lock, as it does when an account is deleted. A person's quota covers all worlds, so their
    /// saves run one at a time.
    LOCK_ACCOUNT = "SELECT 1 FROM accounts WHERE id = $1 FOR NO KEY UPDATE";
    /// Also serves as the lock for changes to a world's catalogue.
    NEXT_VERSION = "INSERT INTO catalogue_versions AS v (world, version) VALUES ($1, 1)
        ON CONFLICT (world) DO UPDATE SET version = v.version + 1 RETURNING version";
    /// Finds the slug of another character whose name clashes with $5, and of one whose address clashes with $6. Names
    /// clash only if both characters are public, and addresses also if both belong to $3. $4 is true if the new
    /// character is kept apart, so not public. The concatenation keeps the planners from walking the primary key to
    /// find the minimum.
    CLASHES = "SELECT
        (SELECT min(slug || '') FROM catalogue {|INDEXED BY catalogue_public_names}
            WHERE world = $1 AND folded = $5 AND slug <> $2 AND NOT apart AND NOT $4),
        (SELECT min(slug || '') FROM catalogue {|INDEXED BY catalogue_addresses}
            WHERE world = $1 AND coalesce(address, slug) = $6 AND slug <> $2 AND (owner = $3 OR NOT (apart OR $4)))";
    OWN_ADDRESSES = "SELECT slug, coalesce(address, slug) FROM catalogue {|INDEXED BY catalogue_addresses}
        WHERE world = $1 AND owner = $2 AND coalesce(address, slug) = ANY ($3)";
    /// The character that has the slug now. The first three columns are its `CatalogueSize`.
    HOLDER = "SELECT 1, card_bytes, coalesce(picture_bytes, 0), version, owner, name, coalesce(address, slug), apart
        FROM catalogue WHERE world = $1 AND slug = $2";
    PUT = "INSERT INTO catalogue
            (world, slug, name, version, added_at, changed_at, card_bytes, picture_bytes, card, folded, owner, address, apart, exempt)
        VALUES ($1, $2, $3, $4, $5, $5, $6, $7, $8, $9, $10, $11, $12, $13)
        ON CONFLICT (world, slug) DO UPDATE SET name = $3, version = $4, changed_at = $5,
            card_bytes = $6, picture_bytes = $7, card = $8, folded = $9, owner = $10, address = $11, apart = $12, exempt = $13";
    PUT_PICTURE = "UPDATE catalogue SET picture = $3 WHERE world = $1 AND slug = $2"
        => sqlite: "INSERT INTO catalogue_pictures (world, slug, picture) SELECT $1, $2, $3 WHERE $3 IS NOT NULL";
    UNLIST = "UPDATE catalogue SET version = $4, card = $5, card_bytes = $6, apart = true
        WHERE world = $1 AND slug = $2 AND version = $3";

    REMOVE = "DELETE FROM catalogue WHERE world = $1 AND slug = $2 AND ($3 IS NULL OR owner = $3)
        RETURNING name, owner, apart";
    REMOVE_PICTURE = SKIP => sqlite: "DELETE FROM catalogue_pictures WHERE world = $1 AND slug = $2";
    REMOVE_MOVES = "DELETE FROM travellers WHERE character = $2 AND run IN (SELECT id FROM journey_runs WHERE", IN_WORLD, ")";
    REMOVE_WHEREABOUTS = "DELETE FROM whereabouts WHERE", IN_WORLD, "AND character = $2";
    /// Finds a row if the character belongs to a person. It is only run to make SQLite erase what is deleted.
    IS_PERSONAL = SKIP => sqlite: "SELECT 1 FROM catalogue WHERE world = $1 AND slug = $2 AND owner = coalesce($3, owner)";
    FORGET_EVENTS = "DELETE FROM outbox WHERE", IN_WORLD, "AND recipient = $2";
    FORGET_DEAD_LETTERS = "DELETE FROM dead_letters WHERE", IN_WORLD,
        "AND {sendable #>> '{attributes,recipient}'|recipient} = $2";
    /// Takes the name of a person's character out of the conversations that somebody sent it into.
    FORGET_NAME = "WITH talks AS (
            UPDATE conversations SET participants = array_replace(participants, $2, '…')
            WHERE world = $1 AND owner IS NULL AND $2 = ANY (participants) RETURNING id, participants)
        UPDATE happenings h
        SET conversation = jsonb_set(h.conversation::jsonb, '{participants}', to_jsonb(talks.participants))::json
        FROM talks WHERE h.conversation_id = talks.id AND h.conversation IS NOT NULL"
        => sqlite: "UPDATE conversations
        SET participants = trim(replace('\n' || participants || '\n', '\n' || $2 || '\n', '\n…\n'), '\n')
        WHERE", IN_WORLD, "AND owner IS NULL AND instr('\n' || participants || '\n', '\n' || $2 || '\n') > 0";

    SLUGS_OF_OWNER = "SELECT world, slug FROM catalogue WHERE owner = $1 ORDER BY world";
    WORLDS_OF_OWNER = "SELECT DISTINCT world FROM catalogue WHERE owner = $1 ORDER BY world";
    OWNED = "SELECT world, slug, name, picture_bytes IS NOT NULL, coalesce(address, slug) AS found_by
        FROM catalogue WHERE owner = $1 ORDER BY world, found_by";
    VERSIONS = "SELECT world, version FROM catalogue_versions";
    LIST = LISTINGS, WITH_OWNERS, "WHERE world = $1 ORDER BY found_by, slug";
    CHANGES = LISTINGS, "{|INDEXED BY catalogue_changes}", WITH_OWNERS, "WHERE world = $1 AND version > $2 AND version <= $3";
    CARD = "SELECT version, card, picture_bytes IS NOT NULL, coalesce(address, slug)
        FROM catalogue WHERE world = $1 AND slug = $2";
    PICTURE = "SELECT picture FROM {catalogue|catalogue_pictures} WHERE world = $1 AND slug = $2 AND picture IS NOT NULL";

    /// Copies the current card of a person's character to its earlier versions. Changes no row for any other character.
    KEEP_EARLIER = "INSERT INTO earlier_cards (world, slug, version, saved_at, card, picture)
        SELECT world, slug, version, changed_at, card, picture FROM catalogue {|LEFT JOIN catalogue_pictures USING (world, slug)}
        WHERE world = $1 AND slug = $2 AND owner IS NOT NULL";
    DROP_OLDEST = "DELETE FROM earlier_cards WHERE world = $1 AND slug = $2 AND version NOT IN (
        SELECT version FROM earlier_cards WHERE world = $1 AND slug = $2 ORDER BY version DESC LIMIT $3)";
    EARLIER_VERSIONS = "SELECT version, saved_at FROM earlier_cards WHERE world = $1 AND slug = $2 ORDER BY version DESC";
    EARLIER_CARD = "SELECT card, picture FROM earlier_cards WHERE world = $1 AND slug = $2 AND version = $3";

    THUMBNAIL = "SELECT t.picture FROM thumbnails t JOIN catalogue USING (world, slug, version) WHERE world = $1 AND slug = $2";
    KEEP_THUMBNAIL = "INSERT INTO thumbnails (world, slug, version, picture)
        SELECT world, slug, version, $4 FROM catalogue WHERE world = $1 AND slug = $2 AND version = $3 FOR KEY SHARE
        ON CONFLICT (world, slug) DO UPDATE SET version = $3, picture = $4";
}

#[async_trait]
impl Catalogue for dyn Database {
    async fn put_character(
        &self,
        entry: &CatalogueEntry,
        policy: ReplacePolicy,
        quota: Arc<dyn QuotaRule>,
        now: DateTime<Utc>,
    ) -> PortResult<PutResult> {
        let entry = Arc::new(entry.clone());
        self.transaction("store a character", move |tx| async move {
            if let Some(owner) = entry.owner
                && tx.run(query!(LOCK_ACCOUNT, owner)).await == 0
            {
                return Ok(PutResult::StaleOrNoAccount);
            }

            // The version is raised first because that locks the catalogue. A refusal undoes it through the savepoint.
            tx.savepoint().await;
            let version = tx.one_row(query!(NEXT_VERSION, entry.world)).await?;
            let context = put_context(&tx, &entry, &*quota).await?;
            let mut result = context.decide(&entry, policy, &*quota);
            let (PutResult::Added { dropped } | PutResult::Replaced { dropped }) = &mut result
            else {
                tx.roll_back_to_savepoint().await;
                return Ok(result);
            };

            write_character(&tx, &entry, quota.is_exempt(), version, now).await;
            catalogue_quota::save_totals(&tx, &entry.world, context.others.plus(entry.size()))
                .await;
            if let Some(owner) = entry.owner
                && let Some(versions_quota) = quota.quota_for_versions(&context, entry.size())
            {
                *dropped = catalogue_quota::fit_versions(&tx, owner, versions_quota).await?;
            }
            Ok(result)
        })
        .await
    }

    async fn unlist_character(
        &self,
        world: &Slug,
        slug: &Slug,
        version: u64,
        card: String,
    ) -> PortResult<bool> {
        let world = world.clone();
        let slug = slug.clone();
        self.transaction("unlist a character", move |tx| async move {
            let next_version: u64 = tx.one_row(query!(NEXT_VERSION, world)).await?;
            let unlist = query!(UNLIST, world, slug, version, next_version, card, card.len());
            Ok(tx.run(unlist).await > 0)
        })
        .await
    }

    async fn remove_character(
        &self,
        world: &Slug,
        slug: &Slug,
        owner: Option<Uuid>,
    ) -> PortResult<bool> {
        let world = world.clone();
        let slug = slug.clone();
        self.transaction("remove a character", move |tx| async move {
            tx.savepoint().await;
            let is_removed = remove(&tx, &world, &slug, owner).await?;
            if !is_removed {
                // `remove` has raised the catalogue's version, although nothing has changed.
                tx.roll_back_to_savepoint().await;
            }
            Ok(is_removed)
        })
        .await
    }

    async fn characters_of(&self, owner: Uuid) -> PortResult<Vec<OwnedCharacter>> {
        let list = query!(OWNED, owner);
        self.rows("list somebody's characters", list).await
    }

    async fn catalogue_versions(&self) -> PortResult<Vec<(Slug, u64)>> {
        let list = query!(VERSIONS);
        self.rows("read versions of catalogues", list).await
    }

    async fn catalogue(&self, world: &Slug) -> PortResult<Vec<CatalogueListing>> {
        let list = query!(LIST, world);
        self.rows("list a catalogue", list).await
    }

    async fn catalogue_changes(
        &self,
        world: &Slug,
        after: u64,
        through: u64,
    ) -> PortResult<Vec<CatalogueListing>> {
        let list = query!(CHANGES, world, after, through);
        self.rows("list the changes of a catalogue", list).await
    }

    async fn own_addresses(
        &self,
        world: &Slug,
        owner: Uuid,
        among: &[Slug],
    ) -> PortResult<Vec<(Slug, Slug)>> {
        let list = query!(OWN_ADDRESSES, world, owner, each(among));
        self.rows("look for taken addresses", list).await
    }

    async fn kept_card(&self, world: &Slug, slug: &Slug) -> PortResult<Option<KeptCard>> {
        let find = query!(CARD, world, slug);
        self.row("read a card", find).await
    }

    async fn kept_picture(&self, world: &Slug, slug: &Slug) -> PortResult<Option<Vec<u8>>> {
        let find = query!(PICTURE, world, slug);
        self.row("read a picture", find).await
    }

    async fn earlier_card_versions(
        &self,
        world: &Slug,
        slug: &Slug,
    ) -> PortResult<Vec<(u64, DateTime<Utc>)>> {
        self.rows(
            "list the earlier versions of a card",
            query!(EARLIER_VERSIONS, world, slug),
        )
        .await
    }

    async fn earlier_card(
        &self,
        world: &Slug,
        slug: &Slug,
        version: u64,
    ) -> PortResult<Option<EarlierCard>> {
        self.row(
            "read an earlier version of a card",
            query!(EARLIER_CARD, world, slug, version),
        )
        .await
    }

    async fn kept_thumbnail(&self, world: &Slug, slug: &Slug) -> PortResult<Option<Vec<u8>>> {
        self.row("read a thumbnail", query!(THUMBNAIL, world, slug))
            .await
    }

    async fn save_thumbnail(
        &self,
        world: &Slug,
        slug: &Slug,
        version: u64,
        thumbnail: Vec<u8>,
    ) -> PortResult<()> {
        let keep = query!(KEEP_THUMBNAIL, world, slug, version, thumbnail);
        self.changed_any_row("store a thumbnail", keep)
            .await
            .map(drop)
    }
}

/// Loads the facts that decide whether a character can be put in the catalogue.
async fn put_context(
    tx: &SqlTransaction,
    entry: &CatalogueEntry,
    quota: &dyn QuotaRule,
) -> SqlResult<PutContext> {
    let clashes = query!(
        CLASHES,
        entry.world,
        entry.slug,
        entry.owner,
        entry.is_owner_scoped,
        entry.name.to_lowercase(),
        entry.address
    );
    let (namesake, address_holder) = tx.one_row(clashes).await?;
    let slug_holder: Option<SlugHolder> = tx.row(query!(HOLDER, entry.world, entry.slug)).await?;
    let old_size = slug_holder.as_ref().map(|holder| holder.size);
    let totals = catalogue_quota::totals(tx, &entry.world).await?;

    let mut context = PutContext {
        existing: slug_holder,
        namesake,
        address_holder,
        others: totals.minus(old_size.unwrap_or_default()),
        quota_total: CatalogueSize::default(),
        owner_total: CatalogueSize::default(),
    };
    if !quota.is_exempt()
        && let Some(owner) = entry.owner
    {
        context.quota_total = catalogue_quota::counted_size(tx, entry, owner).await?;
        context.owner_total = catalogue_quota::owners_size(tx, entry, owner).await?;
    }
    Ok(context)
}

/// Writes a character with its picture. If it replaces a person's character, the old card becomes an earlier version.
async fn write_character(
    tx: &SqlTransaction,
    entry: &CatalogueEntry,
    is_exempt: bool,
    version: u64,
    now: DateTime<Utc>,
) {
    let CatalogueEntry { world, slug, .. } = entry;
    let has_archived_old_card = tx.run(query!(KEEP_EARLIER, world, slug)).await > 0;
    if has_archived_old_card {
        tx.run(query!(DROP_OLDEST, world, slug, EARLIER_CARDS_MAX))
            .await;
    }

    let put = query!(
        PUT,
        world,
        slug,
        entry.name,
        version,
        now,
        entry.card.len(),
        entry.picture.as_ref().map(Vec::len),
        entry.card,
        entry.name.to_lowercase(),
        entry.owner,
        entry.address,
        entry.is_owner_scoped,
        is_exempt
    );
    tx.run(put).await;
    tx.run(query!(REMOVE_PICTURE, world, slug)).await;
    tx.run(query!(PUT_PICTURE, world, slug, entry.picture))
        .await;
}

/// Removes a character and, if it belonged to a person, all traces of it. Returns false if there is no such character,
/// or if `owner` is given and doesn't own it.
async fn remove(
    tx: &SqlTransaction,
    world: &Slug,
    slug: &Slug,
    owner: Option<Uuid>,
) -> SqlResult<bool> {
    tx.run(query!(NEXT_VERSION, world)).await;
    // If this finds a row, SQLite erases from its files what the transaction deletes.
    tx.run(query!(IS_PERSONAL, world, slug, owner).erasing())
        .await;
    let removed: Option<(String, Option<Uuid>, bool)> =
        tx.row(query!(REMOVE, world, slug, owner)).await?;
    let Some((name, stored_owner, is_owner_scoped)) = removed else {
        return Ok(false);
    };

    for statement in [&REMOVE_PICTURE, &REMOVE_MOVES, &REMOVE_WHEREABOUTS] {
        tx.run(query!(*statement, world, slug)).await;
    }
    if stored_owner.is_some() {
        tx.run(query!(FORGET_EVENTS, world, slug).slow()).await;
        tx.run(query!(FORGET_DEAD_LETTERS, world, slug).slow())
            .await;
        // If the character was kept apart, that name in the conversations belongs to somebody else.
        if !is_owner_scoped {
            tx.run(query!(FORGET_NAME, world, name).slow()).await;
        }
    }
    Ok(true)
}

/// Removes all of a person's characters. Locks the catalogues in the order of their worlds.
pub(super) async fn remove_all_of(tx: &SqlTransaction, owner: Uuid) -> SqlResult<()> {
    for (world, slug) in tx.rows(query!(SLUGS_OF_OWNER, owner)).await? {
        remove(tx, &world, &slug, Some(owner)).await?;
    }
    Ok(())
}

/// Makes all processes read a person's listings again, after a change to the account that those reflect.
pub(super) async fn note_change_of_owner(tx: &SqlTransaction, owner: Uuid) -> SqlResult<()> {
    for world in tx.rows::<Slug>(query!(WORLDS_OF_OWNER, owner)).await? {
        tx.run(query!(NEXT_VERSION, world)).await;
    }
    Ok(())
}
