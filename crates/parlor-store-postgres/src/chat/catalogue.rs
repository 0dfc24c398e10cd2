//! Characters added to a world while its server runs.

use crate::connection::TimedConnection;
use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::row::{bigint, first};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::catalogue::{
    Catalogue, CatalogueEntry, CatalogueListing, CatalogueSize, KeptCard, OwnedCharacter,
    PutContext, PutResult, ReplacePolicy, Requester, SlugHolder,
};
use sqlx::Error;
use uuid::Uuid;

/// Locks the account before anything else, as deleting an account does.
const ACCOUNT_SQL: &str = "SELECT 1 FROM accounts WHERE id = $1 FOR KEY SHARE";
/// Also serves as the lock for changes to a world's catalogue.
const ADVANCE_SQL: &str = "
INSERT INTO catalogue_versions AS v (world, version) VALUES ($1, 1)
ON CONFLICT (world) DO UPDATE SET version = v.version + 1 RETURNING version";
/// Other characters with the same name or address that are not kept apart from this owner's character.
const OTHER_SQL: &str = "
SELECT min(slug) FILTER (WHERE folded = $5), min(slug) FILTER (WHERE COALESCE(address, slug) = $6)
FROM catalogue
WHERE world = $1 AND slug <> $2 AND (owner = $3 OR NOT (apart OR $4))
    AND (folded = $5 OR COALESCE(address, slug) = $6)";
const BEFORE_SQL: &str = "
SELECT 1::bigint, card_bytes, COALESCE(picture_bytes, 0), version, owner, name,
    COALESCE(address, slug), apart
FROM catalogue WHERE world = $1 AND slug = $2";
/// Totals for all other characters, or for those of one owner.
const OTHERS_SQL: &str = "
SELECT count(*), COALESCE(sum(card_bytes), 0)::bigint, COALESCE(sum(picture_bytes), 0)::bigint
FROM catalogue WHERE world = $1 AND slug <> $2 AND ($3::uuid IS NULL OR owner = $3)";
const PUT_SQL: &str = "
INSERT INTO catalogue
    (world, slug, name, version, added_at, changed_at, card_bytes, picture_bytes, card, picture,
     folded, owner, address, apart)
VALUES ($1, $2, $3, $4, $5, $5, $6, $7, $8, $9, $10, $11, $12, $13)
ON CONFLICT (world, slug) DO UPDATE SET name = $3, version = $4, changed_at = $5,
    card_bytes = $6, picture_bytes = $7, card = $8, picture = $9, folded = $10, owner = $11,
    address = $12, apart = $13";
/// Removing a person's character also removes its traces in the world: events that can no longer be delivered to it,
/// and its name in conversations that somebody sent it into.
macro_rules! remove {
    ($which:literal) => {
        concat!(
            "WITH removed AS (DELETE FROM catalogue WHERE ",
            $which,
            " RETURNING world, slug, name, owner, apart
             ), gone AS (
                 SELECT world, slug, name, apart FROM removed WHERE owner IS NOT NULL
             ), events AS (
                 DELETE FROM outbox o USING gone WHERE o.world = gone.world AND o.recipient = gone.slug
             ), letters AS (
                 DELETE FROM dead_letters l USING gone
                 WHERE l.world = gone.world AND l.sendable #>> '{attributes,recipient}' = gone.slug
             ), talks AS (
                 UPDATE conversations c SET participants = ARRAY(
                     SELECT CASE WHEN EXISTS (
                         SELECT FROM gone WHERE NOT gone.apart AND gone.world = c.world AND gone.name = u.name)
                         THEN '…' ELSE u.name END
                     FROM unnest(c.participants) WITH ORDINALITY AS u (name, n) ORDER BY u.n)
                 WHERE c.owner IS NULL AND EXISTS (
                     SELECT FROM gone
                     WHERE NOT gone.apart AND gone.world = c.world AND gone.name = ANY (c.participants))
                 RETURNING c.id, c.participants
             ), log AS (
                 UPDATE happenings h SET conversation =
                     jsonb_set(h.conversation::jsonb, '{participants}', to_jsonb(talks.participants))::json
                 FROM talks WHERE h.conversation_id = talks.id AND h.conversation IS NOT NULL
             )
             SELECT count(*) FROM removed"
        )
    };
}
const REMOVE_SQL: &str = remove!("world = $1 AND slug = $2 AND ($3::uuid IS NULL OR owner = $3)");
pub(crate) const REMOVE_ALL_SQL: &str = remove!("owner = $1");
/// Deletes a character's location and travel history.
const REMOVE_JOURNEY_SQL: [&str; 2] = [
    "DELETE FROM travellers WHERE character = $2 AND run IN (SELECT id FROM journey_runs WHERE world = $1)",
    "DELETE FROM whereabouts WHERE world = $1 AND character = $2",
];
const OWNED_SQL: &str = "
SELECT world, slug, name, card, picture_bytes IS NOT NULL, COALESCE(address, slug)
FROM catalogue WHERE owner = $1 ORDER BY world, COALESCE(address, slug)";
const VERSIONS_SQL: &str = "SELECT world, version FROM catalogue_versions";
const LIST_SQL: &str = "
SELECT slug, name, version, picture_bytes IS NOT NULL, added_at, changed_at, COALESCE(address, slug),
    owner, apart
FROM catalogue WHERE world = $1 ORDER BY COALESCE(address, slug), slug";
const CARD_SQL: &str = "
SELECT version, card, picture_bytes IS NOT NULL, COALESCE(address, slug) FROM catalogue WHERE world = $1 AND slug = $2";
const PICTURE_SQL: &str = "SELECT picture FROM catalogue WHERE world = $1 AND slug = $2";

decode_fields! {
    CatalogueSize: characters, card_bytes, picture_bytes;
    SlugHolder: amount, version, owner, name, address, is_apart;
    OwnedCharacter: world, slug, name, card, picture, address;
    CatalogueListing: slug, name, version, picture, added_at, changed_at, address, owner, is_apart;
    KeptCard: version, card, picture, address;
}

#[async_trait]
impl Catalogue for PostgresStore {
    async fn put_character(
        &self,
        entry: &CatalogueEntry,
        over: ReplacePolicy,
        requester: Requester,
        now: DateTime<Utc>,
    ) -> PortResult<PutResult> {
        self.with_transaction("can't store a character", |mut transaction| async move {
            let put = put(&mut transaction, entry, (over, requester), now).await?;
            let is_kept = matches!(put, PutResult::Added | PutResult::Replaced);
            transaction.commit_if(is_kept).await?;
            Ok(put)
        })
        .await
    }

    async fn remove_character(
        &self,
        world: &Slug,
        slug: &Slug,
        owner: Option<Uuid>,
    ) -> PortResult<bool> {
        self.with_transaction("can't remove a character", |mut transaction| async move {
            advance(&mut transaction, world).await?;
            let remove = query!(REMOVE_SQL, world, slug, owner);
            let removed: i64 = first(&remove.fetch_one(transaction.patient()).await?)?;
            if removed == 0 {
                transaction.rollback().await?;
                return Ok(false);
            }
            for journey in REMOVE_JOURNEY_SQL {
                transaction.run(query!(journey, world, slug)).await?;
            }
            transaction.commit().await?;
            Ok(true)
        })
        .await
    }

    async fn characters_of(&self, owner: Uuid) -> PortResult<Vec<OwnedCharacter>> {
        let list = query!(OWNED_SQL, owner);
        self.rows("can't list somebody's characters", list, decode)
            .await
    }

    async fn catalogue_versions(&self) -> PortResult<Vec<(Slug, u64)>> {
        let list = query!(VERSIONS_SQL);
        self.rows("can't read versions of catalogues", list, decode)
            .await
    }

    async fn catalogue(&self, world: &Slug) -> PortResult<Vec<CatalogueListing>> {
        let list = query!(LIST_SQL, world);
        self.rows("can't list a catalogue", list, decode).await
    }

    async fn kept_card(&self, world: &Slug, slug: &Slug) -> PortResult<Option<KeptCard>> {
        let find = query!(CARD_SQL, world, slug);
        self.row("can't read a card", find, decode).await
    }

    async fn kept_picture(&self, world: &Slug, slug: &Slug) -> PortResult<Option<Vec<u8>>> {
        let find = query!(PICTURE_SQL, world, slug);
        let found = self.row("can't read a picture", find, first::<Option<Vec<u8>>>);
        Ok(found.await?.flatten())
    }
}

/// Writes the entry, or returns the reason for refusing it, in which case the caller must not commit.
async fn put(
    connection: &mut TimedConnection,
    entry: &CatalogueEntry,
    (over, requester): (ReplacePolicy, Requester),
    now: DateTime<Utc>,
) -> Result<PutResult, Error> {
    if let Some(owner) = entry.owner {
        let account = query!(ACCOUNT_SQL, owner);
        if account.fetch_optional(&mut *connection).await?.is_none() {
            return Ok(PutResult::Gone);
        }
    }
    let version = advance(connection, &entry.world).await?;
    let folded = entry.name.to_lowercase();
    let put_context = put_context(connection, entry, &folded).await?;
    let put = put_context.decide(entry, over, requester);
    if !matches!(put, PutResult::Added | PutResult::Replaced) {
        return Ok(put);
    }
    let write = query!(
        PUT_SQL,
        &entry.world,
        &entry.slug,
        &entry.name,
        version,
        now,
        bigint(entry.card.len()),
        entry.picture.as_ref().map(|picture| bigint(picture.len())),
        &entry.card,
        entry.picture.as_deref(),
        folded,
        entry.owner,
        &entry.address,
        entry.is_apart,
    );
    connection.run(write).await?;
    Ok(put)
}

/// Loads the facts that decide whether a character can be put in the catalogue.
async fn put_context(
    connection: &mut TimedConnection,
    entry: &CatalogueEntry,
    folded: &str,
) -> Result<PutContext, Error> {
    let (world, who) = (entry.world.as_str(), entry.slug.as_str());
    let before = query!(BEFORE_SQL, world, who);
    let before = connection.row(before, decode).await?;
    let find = query!(
        OTHER_SQL,
        world,
        who,
        entry.owner,
        entry.is_apart,
        folded,
        &entry.address,
    );
    let (namesake, neighbour) = connection.one_row(find, decode).await?;
    let others = |owner: Option<Uuid>| query!(OTHERS_SQL, world, who, owner);
    Ok(PutContext {
        before,
        namesake,
        neighbour,
        others: connection.one_row(others(None), decode).await?,
        theirs: match entry.owner {
            Some(_) => connection.one_row(others(entry.owner), decode).await?,
            None => CatalogueSize::default(),
        },
    })
}

/// Increments the version of a world's catalogue and locks it until the transaction ends.
async fn advance(connection: &mut TimedConnection, world: &Slug) -> Result<i64, Error> {
    connection.one_row(query!(ADVANCE_SQL, world), first).await
}
