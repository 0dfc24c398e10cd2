//! Characters added to a world while its server runs.

use crate::codec::{self, first};
use crate::decode::{decode, decode_fields};
use crate::fault::Result;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::catalogue::{
    Catalogue, CatalogueEntry, CatalogueListing, CatalogueSize, KeptCard, OwnedCharacter,
    PutContext, PutResult, ReplacePolicy, Requester, SlugHolder,
};
use uuid::Uuid;

const HAS_ACCOUNT: &str = "SELECT 1 FROM accounts WHERE id = ?1";
/// Another character with the same name or address that is not kept apart from this owner's character.
macro_rules! other {
    ($which:literal) => {
        concat!(
            "SELECT slug FROM catalogue WHERE world = ?1 AND slug <> ?2
             AND (owner = ?3 OR NOT (apart OR ?4)) AND ",
            $which
        )
    };
}
const NAMESAKE: &str = other!("folded = ?5");
const NEIGHBOUR: &str = other!("ifnull(address, slug) = ?5");
const BEFORE: &str = "SELECT 1, card_bytes, ifnull(picture_bytes, 0), version, owner, name,
     ifnull(address, slug), apart FROM catalogue WHERE world = ?1 AND slug = ?2";
/// Totals for all other characters, or for those of one owner.
const OTHERS: &str = "SELECT count(*), ifnull(sum(card_bytes), 0), ifnull(sum(picture_bytes), 0)
     FROM catalogue WHERE world = ?1 AND slug <> ?2 AND (?3 IS NULL OR owner = ?3)";
const ADVANCE: &str = "INSERT INTO catalogue_versions (world, version) VALUES (?1, 1)
     ON CONFLICT (world) DO UPDATE SET version = version + 1 RETURNING version";
const PUT: &str = "INSERT INTO catalogue
     (world, slug, name, version, added_at, changed_at, card_bytes, picture_bytes, card, folded, owner,
      address, apart)
     VALUES (?1, ?2, ?3, ?4, ?5, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12)
     ON CONFLICT (world, slug) DO UPDATE SET name = ?3, version = ?4, changed_at = ?5,
     card_bytes = ?6, picture_bytes = ?7, card = ?8, folded = ?9, owner = ?10, address = ?11, apart = ?12";
const PUT_PICTURE: &str =
    "INSERT INTO catalogue_pictures (world, slug, picture) VALUES (?1, ?2, ?3)";
const REMOVE: &str = "DELETE FROM catalogue WHERE world = ?1 AND slug = ?2
     AND (?3 IS NULL OR owner = ?3) RETURNING name, owner, apart";
const ALL_OF: &str = "SELECT world, slug FROM catalogue WHERE owner = ?1";
/// Deletes events that can no longer be delivered to a person's character.
const FORGET_EVENTS: [&str; 2] = [
    "DELETE FROM outbox WHERE world = (SELECT id FROM worlds WHERE name = ?1) AND recipient = ?2",
    "DELETE FROM dead_letters WHERE world = (SELECT id FROM worlds WHERE name = ?1) AND recipient = ?2",
];
/// Removes the name of a person's character from conversations that somebody sent it into.
const FORGET_NAME: &str = "UPDATE conversations SET participants = trim(replace(
         char(10) || participants || char(10), char(10) || ?2 || char(10), char(10) || '…' || char(10)), char(10))
     WHERE world = (SELECT id FROM worlds WHERE name = ?1) AND owner IS NULL
         AND instr(char(10) || participants || char(10), char(10) || ?2 || char(10)) > 0";
const REMOVE_PICTURE: &str = "DELETE FROM catalogue_pictures WHERE world = ?1 AND slug = ?2";
/// Deletes a character's location and travel history.
const REMOVE_JOURNEY: [&str; 2] = [
    "DELETE FROM travellers WHERE character = ?2 AND run IN
     (SELECT id FROM journey_runs WHERE world = (SELECT id FROM worlds WHERE name = ?1))",
    "DELETE FROM whereabouts WHERE character = ?2 AND world = (SELECT id FROM worlds WHERE name = ?1)",
];
const VERSIONS: &str = "SELECT world, version FROM catalogue_versions";
const LIST: &str = "SELECT slug, name, version, picture_bytes IS NOT NULL, added_at, changed_at,
     ifnull(address, slug) AS found_by, owner, apart
     FROM catalogue WHERE world = ?1 ORDER BY found_by, slug";
const CARD: &str =
    "SELECT version, card, picture_bytes IS NOT NULL, ifnull(address, slug) FROM catalogue
     WHERE world = ?1 AND slug = ?2";
const OWNED: &str = "SELECT world, slug, name, card, picture_bytes IS NOT NULL,
     ifnull(address, slug) AS found_by FROM catalogue WHERE owner = ?1 ORDER BY world, found_by";
const PICTURE: &str = "SELECT picture FROM catalogue_pictures WHERE world = ?1 AND slug = ?2";

decode_fields! {
    CatalogueSize: characters, card_bytes, picture_bytes;
    SlugHolder: amount, version, owner, name, address, is_apart;
    OwnedCharacter: world, slug, name, card, picture, address;
    CatalogueListing: slug, name, version, picture, added_at, changed_at, address, owner, is_apart;
    KeptCard: version, card, picture, address;
}

#[async_trait]
impl Catalogue for SqliteStore {
    async fn put_character(
        &self,
        entry: &CatalogueEntry,
        over: ReplacePolicy,
        requester: Requester,
        now: DateTime<Utc>,
    ) -> PortResult<PutResult> {
        let entry = entry.clone();
        self.write("store a character", move |tx| {
            put(tx, &entry, (over, requester), now)
        })
        .await
    }

    async fn remove_character(
        &self,
        world: &Slug,
        slug: &Slug,
        owner: Option<Uuid>,
    ) -> PortResult<bool> {
        let (world, slug) = (world.clone(), slug.clone());
        self.write("remove a character", move |tx| {
            remove(tx, &world, &slug, owner)
        })
        .await
    }

    async fn characters_of(&self, owner: Uuid) -> PortResult<Vec<OwnedCharacter>> {
        let list = query!(OWNED, owner);
        self.rows("list somebody's characters", list, decode).await
    }

    async fn catalogue_versions(&self) -> PortResult<Vec<(Slug, u64)>> {
        let list = query!(VERSIONS);
        self.rows("read versions of catalogues", list, decode).await
    }

    async fn catalogue(&self, world: &Slug) -> PortResult<Vec<CatalogueListing>> {
        let list = query!(LIST, world);
        self.rows("list a catalogue", list, decode).await
    }

    async fn kept_card(&self, world: &Slug, slug: &Slug) -> PortResult<Option<KeptCard>> {
        let find = query!(CARD, world, slug);
        self.row("read a card", find, decode).await
    }

    async fn kept_picture(&self, world: &Slug, slug: &Slug) -> PortResult<Option<Vec<u8>>> {
        let find = query!(PICTURE, world, slug);
        self.row("read a picture", find, decode).await
    }
}

/// Removes a character and, if it belonged to a person, all traces of it.
fn remove(tx: &mut Tx<'_>, world: &Slug, slug: &Slug, owner: Option<Uuid>) -> Result<bool> {
    let removed: Option<(String, Option<Uuid>, bool)> =
        tx.row(REMOVE, params![world, slug, owner], decode)?;
    let Some((name, owner, is_apart)) = removed else {
        return Ok(false);
    };
    tx.run(REMOVE_PICTURE, params![world, slug])?;
    for journey in REMOVE_JOURNEY {
        tx.run(journey, params![world, slug])?;
    }
    advance(tx, world)?;
    if owner.is_some() {
        for events in FORGET_EVENTS {
            tx.run(events, params![world, slug])?;
        }
        // If the character was kept apart, that name in the conversations belongs to somebody else.
        if !is_apart {
            tx.run(FORGET_NAME, params![world, name])?;
        }
        tx.erase();
    }
    Ok(true)
}

/// Removes all of a person's characters.
pub(crate) fn remove_all_of(tx: &mut Tx<'_>, owner: Uuid) -> Result<()> {
    let all: Vec<(Slug, Slug)> = tx.rows(ALL_OF, params![owner], decode)?;
    for (world, slug) in all {
        remove(tx, &world, &slug, Some(owner))?;
    }
    Ok(())
}

fn put(
    tx: &mut Tx<'_>,
    entry: &CatalogueEntry,
    (over, requester): (ReplacePolicy, Requester),
    now: DateTime<Utc>,
) -> Result<PutResult> {
    let (world, slug, owner) = (&entry.world, &entry.slug, entry.owner);
    if let Some(owner) = owner
        && !tx.exists(HAS_ACCOUNT, params![owner])?
    {
        return Ok(PutResult::Gone);
    }
    let folded = entry.name.to_lowercase();
    let put = put_context(tx, entry, &folded)?.decide(entry, over, requester);
    if !matches!(put, PutResult::Added | PutResult::Replaced) {
        return Ok(put);
    }
    let version = advance(tx, &entry.world)?;
    let picture_bytes = entry.picture.as_ref().map(Vec::len).map(codec::integer);
    let values = params![
        world,
        slug,
        entry.name,
        version,
        now,
        codec::integer(entry.card.len()),
        picture_bytes,
        entry.card,
        folded,
        owner,
        entry.address,
        entry.is_apart,
    ];
    tx.run(PUT, values)?;
    tx.run(REMOVE_PICTURE, params![world, slug])?;
    if let Some(picture) = &entry.picture {
        tx.run(PUT_PICTURE, params![world, slug, picture])?;
    }
    Ok(put)
}

/// Loads the facts that decide whether a character can be put in the catalogue.
fn put_context(tx: &Tx<'_>, entry: &CatalogueEntry, folded: &str) -> Result<PutContext> {
    let (world, who) = (&entry.world, &entry.slug);
    let other = |query, text: &str| -> Result<Option<Slug>> {
        let values = params![world, who, entry.owner, entry.is_apart, text];
        tx.row(query, values, decode)
    };
    let others = |owner: Option<Uuid>| tx.one_row(OTHERS, params![world, who, owner], decode);
    Ok(PutContext {
        before: tx.row(BEFORE, params![world, who], decode)?,
        namesake: other(NAMESAKE, folded)?,
        neighbour: other(NEIGHBOUR, entry.address.as_str())?,
        others: others(None)?,
        theirs: match entry.owner {
            Some(owner) => others(Some(owner))?,
            None => CatalogueSize::default(),
        },
    })
}

/// Increments the version of a world's catalogue.
fn advance(tx: &Tx<'_>, world: &Slug) -> Result<i64> {
    tx.one_row(ADVANCE, params![world], first)
}
