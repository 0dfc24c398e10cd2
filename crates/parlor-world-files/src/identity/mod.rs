//! Keeps people's data with the world, the character and the fact that it belongs to.
//!
//! The data is stored under a world's name, a character's slug and a fact's uid. The store also has an outline of the
//! version that last ran. A new version is compared with it, to decide who is who (`matching`), to write that into the
//! text (`pins`), and to say who would lose what (`consequences`).

mod consequences;
mod matching;
pub mod pins;

pub use consequences::{ComparedVersions, ComparisonScope};
pub use matching::WorldIdentities;

use super::located;
use chrono::{DateTime, Utc};
use parlor_engine::settings::rooms::has_talks;
use parlor_model::Slug;
use parlor_model::text::with_thousands_separators;
use parlor_ports::PortResult;
use parlor_ports::store::{ConversationFilter, WorldFileStore};
use parlor_ports::world_records::{
    CharacterStakes, OutlinedCharacter, OutlinedFact, WorldOutline, WorldStakes,
};
use parlor_world::plot::{Fact, FactSecrecy};
use parlor_world::{Character, Origin, World};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use uuid::Uuid;

/// How many of the characters and of the facts that have left are remembered.
const FORMER_MAX: usize = 1_000;
/// How many of a character's former names are remembered.
const FORMER_NAMES_MAX: usize = 10;

/// The characters of a world's file, in its order.
fn file_cast(world: &World) -> impl Iterator<Item = &Arc<Character>> + Clone {
    world.cast.iter().filter(|who| who.origin == Origin::World)
}

/// The outline to store for a new version of a world. Characters and facts that only the `earlier` outline has are kept
/// in it, marked as having left.
pub fn outline_of(world: &World, earlier: &WorldOutline, now: DateTime<Utc>) -> WorldOutline {
    WorldOutline {
        uid: world.uid.or(earlier.uid),
        title: world.title.clone(),
        has_talks: has_talks(world),
        file: world.edition.file.clone().or_else(|| earlier.file.clone()),
        cast: outline_cast(world, earlier, now),
        facts: outline_facts(world, earlier),
    }
}

/// The world's characters, followed by those that only the `earlier` outline has.
fn outline_cast(
    world: &World,
    earlier: &WorldOutline,
    now: DateTime<Utc>,
) -> Vec<OutlinedCharacter> {
    let earlier_by_slug: HashMap<_, _> = earlier.cast.iter().map(|who| (&who.slug, who)).collect();
    let mut slugs_by_name: HashMap<_, Vec<_>> = HashMap::new();
    for who in &earlier.cast {
        for name in who.former_names.iter().chain([&who.name]) {
            slugs_by_name.entry(name).or_default().push(&who.slug);
        }
    }

    let mut cast = Vec::new();
    for who in file_cast(world) {
        let before = earlier_by_slug.get(&who.slug);
        let mut entry = before.map_or_else(|| outlined(who), |before| outlined_again(who, before));
        let has_new_name = before.is_none_or(|before| before.has_left || before.name != who.name);
        if has_new_name {
            // Conversations name their speakers. If somebody else has had this name, those before now are not this
            // character's.
            let was_anothers_name = slugs_by_name
                .get(&who.name)
                .is_some_and(|slugs| slugs.iter().any(|slug| **slug != who.slug));
            entry.since = was_anothers_name.then_some(now);
        }
        cast.push(entry);
    }

    let present: HashSet<_> = file_cast(world).map(|who| &who.slug).collect();
    let former = earlier
        .cast
        .iter()
        .filter(|who| !present.contains(&who.slug));
    cast.extend(former.take(FORMER_MAX).map(|who| OutlinedCharacter {
        has_left: true,
        ..who.clone()
    }));
    cast
}

/// The world's facts, followed by those that only the `earlier` outline has.
fn outline_facts(world: &World, earlier: &WorldOutline) -> Vec<OutlinedFact> {
    let book = &world.plot.facts;
    let mut facts: Vec<_> = book.all().map(|fact| outlined_fact(fact)).collect();
    let former = earlier
        .facts
        .iter()
        .filter(|fact| book.get(fact.id).is_none());
    facts.extend(former.take(FORMER_MAX).map(|fact| OutlinedFact {
        has_left: true,
        ..fact.clone()
    }));
    facts
}

/// Reconstructs the outline of a world that no server has recorded. It has the file's cast, and as former characters
/// those for whom the store has talks or memories although the file doesn't have them.
pub async fn outline_from_talks(
    store: &dyn WorldFileStore,
    world: &World,
    now: DateTime<Utc>,
) -> PortResult<WorldOutline> {
    let cast = stakes_without_character(store, world)
        .await?
        .into_keys()
        .map(|slug| outlined(&Character::new(slug.clone(), slug.as_str())));
    let earlier = WorldOutline {
        cast: cast.collect(),
        ..WorldOutline::default()
    };
    Ok(outline_of(world, &earlier, now))
}

/// What people have with the characters that were in a world's file and no longer are.
async fn stakes_without_character(
    store: &dyn WorldFileStore,
    world: &World,
) -> PortResult<BTreeMap<Slug, CharacterStakes>> {
    let catalogue = store.catalogue(&world.name).await?;
    let mut stakes = store.character_stakes(&world.name).await?;
    stakes.retain(|slug, _| {
        // The slug of a character from a chat world's catalogue is an id.
        let was_in_file = slug.as_str().parse::<Uuid>().is_err()
            && catalogue.iter().all(|listed| listed.slug != *slug);
        was_in_file && world.character(slug).is_none()
    });
    Ok(stakes)
}

/// One sentence, with the remedy, for each character who has talks but has left the world's file. `earlier` is the
/// outline that the store had before this version.
pub async fn stranded_talks(
    store: &dyn WorldFileStore,
    world: &World,
    earlier: &WorldOutline,
) -> PortResult<Vec<String>> {
    let has_left = |who: &OutlinedCharacter| world.character(&who.slug).is_none();
    // Counting reads whole tables, so it is skipped if the outline shows that nobody has ever left.
    if !earlier.cast.is_empty() && !earlier.cast.iter().any(has_left) {
        return Ok(Vec::new());
    }

    let stakes = stakes_without_character(store, world).await?;
    Ok(stakes
        .into_iter()
        .filter(|(_, stakes)| stakes.talks > 0)
        .map(|(slug, stakes)| {
            let outlined = earlier.cast.iter().find(|who| who.slug == slug);
            let name = outlined.map_or(slug.as_str(), |who| who.name.as_str());
            format!(
                "'{name}' has left the world's file, so {} can't go on with this character. Nothing was deleted: if you \
                 have renamed the character, add the line slug = \"{slug}\" under its name",
                counted(stakes.talks, "talk", "talks")
            )
        })
        .collect())
}

fn outlined(who: &Character) -> OutlinedCharacter {
    OutlinedCharacter {
        slug: who.slug.clone(),
        name: who.name.clone(),
        former_names: Vec::new(),
        description: description_of(who, &who.name),
        since: None,
        has_left: false,
    }
}

/// The entry for a character who was in the outline `before`. An old name is added to the former ones.
fn outlined_again(who: &Character, before: &OutlinedCharacter) -> OutlinedCharacter {
    let former_names = std::iter::once(&before.name)
        .chain(&before.former_names)
        .filter(|name| **name != who.name);
    OutlinedCharacter {
        former_names: former_names.take(FORMER_NAMES_MAX).cloned().collect(),
        since: before.since,
        ..outlined(who)
    }
}

fn outlined_fact(fact: &Fact) -> OutlinedFact {
    OutlinedFact {
        id: fact.id,
        name: fact.name.clone(),
        text: fact.text.clone(),
        is_secret: !matches!(fact.secrecy, FactSecrecy::None),
        has_left: false,
    }
}

/// A digest of what a file says about a character. `name` is left out of the text, so a rename doesn't change the
/// digest.
fn description_of(who: &Character, name: &str) -> Option<Uuid> {
    let fields = who.card.as_ref().map(|card| card.fields());
    let card = fields.as_ref().map(|fields| &fields.description);
    let parts = [&who.persona, &who.about, &who.wants]
        .into_iter()
        .chain(card);
    let text: String = parts.map(|part| part.replace(name, "")).collect();
    (!text.trim().is_empty()).then(|| Uuid::new_v5(&Uuid::NAMESPACE_OID, text.as_bytes()))
}

/// The world with the times since which its characters have their names.
pub fn with_arrivals(world: Arc<World>, outline: &WorldOutline) -> Arc<World> {
    if outline.cast.iter().all(|who| who.since.is_none()) {
        return world;
    }

    let mut world = Arc::unwrap_or_clone(world);
    // An outline begins with the file's characters, in the same order as the cast.
    for (who, outlined) in world.cast.iter_mut().zip(&outline.cast) {
        if outlined.since.is_some() {
            Arc::make_mut(who).named_at = outlined.since;
        }
    }
    Arc::new(world)
}

/// What a store has under a world's name.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct WorldPast {
    pub stakes: WorldStakes,
    /// True if its characters have talked with each other.
    pub has_conversations: bool,
}

impl WorldPast {
    pub async fn of(store: &dyn WorldFileStore, world: &Slug) -> PortResult<Self> {
        let stakes = store.world_stakes().await?.remove(world);
        Ok(Self {
            stakes: stakes.unwrap_or_default(),
            has_conversations: has_conversations(store, world).await?,
        })
    }

    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

impl std::fmt::Display for WorldPast {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let stakes = self.stakes;
        let mut things = Vec::new();
        for (count, one, many) in [
            (stakes.talks, "talk", "talks"),
            (stakes.saves, "save", "saves"),
            (stakes.characters, "added character", "added characters"),
        ] {
            if count > 0 {
                things.push(counted(count, one, many));
            }
        }
        if stakes.people > 0 {
            let people = counted(stakes.people, "person", "people");
            things.push(format!("what is remembered of {people}"));
        }
        if self.has_conversations {
            things.push("the characters' own conversations".to_owned());
        }

        match things.split_last() {
            None => f.write_str("nothing"),
            Some((only, [])) => f.write_str(only),
            Some((last, others)) => write!(f, "{} and {last}", others.join(", ")),
        }
    }
}

pub async fn has_conversations(store: &dyn WorldFileStore, world: &Slug) -> PortResult<bool> {
    let filter = ConversationFilter {
        world: Some(world.clone()),
        ..ConversationFilter::default()
    };
    Ok(!store
        .conversations(&filter, None, 1)
        .await?
        .items
        .is_empty())
}

/// Says why a world can't run with this store, if its uid shows that it would get another world's data or be parted from
/// its own. `stored` is the outline under its name. A file without a uid always runs.
pub async fn mistaken_identity(
    store: &dyn WorldFileStore,
    world: &World,
    stored: Option<&WorldOutline>,
) -> PortResult<Option<String>> {
    let name = &world.name;
    let stored_uid = stored.and_then(|outline| outline.uid);
    if world.uid.is_none() || world.uid == stored_uid {
        return Ok(None);
    }

    // The store has another uid under this name. That only matters if it has data there.
    if let Some(other) = stored_uid {
        let past = WorldPast::of(store, name).await?;
        if !past.is_empty() {
            return Ok(Some(format!(
                "the store has another world called '{name}', with {past}: give this one another name under [world], or \
                 write uid = \"{other}\" there if it is the same world"
            )));
        }
    }

    // The store may also know this uid under another name.
    let outlines = store.world_outlines().await?;
    for (other, _) in outlines.iter().filter(|(_, other)| other.uid == world.uid) {
        let past = WorldPast::of(store, other).await?;
        if !past.is_empty() {
            return Ok(Some(format!(
                "'{name}' has the uid of '{other}', and the store has {past} under that name: write name = \"{other}\" \
                 under [world] and change the title instead, or remove the uid if it is another world"
            )));
        }
    }
    Ok(None)
}

/// Says why a world can't run, if a new secret would be in the notebooks of those who know an earlier fact with the same
/// `id`. A uid in its `text` is the operator's word that it is the same fact.
pub async fn revealed_secret(
    store: &dyn WorldFileStore,
    world: &World,
    text: &str,
    before: &WorldOutline,
) -> PortResult<Option<String>> {
    let earlier_facts: HashMap<_, _> = before.facts.iter().map(|old| (old.id, old)).collect();
    let mut document = None;
    for (index, fact) in world.plot.facts.all().enumerate() {
        let new = outlined_fact(fact);
        let takes_over_identity = earlier_facts
            .get(&new.id)
            .is_some_and(|old| matching::is_secret_in_place_of(&new, old));
        if !takes_over_identity {
            continue;
        }
        // The text is only parsed if there is such a secret.
        let document = document.get_or_insert_with(|| located::readable_part(text));
        if document["facts"][index].get("uid").is_some() {
            continue;
        }

        let players = store.players_knowing(&world.name, new.id).await?;
        if players > 0 {
            return Ok(Some(format!(
                "{} learn the secret with the id '{}', because they know an earlier fact with that id: give the secret \
                 another id, or uid = \"{}\" if they are meant to know it",
                counted(players, "player would", "players would"),
                new.name.unwrap_or_default(),
                new.id
            )));
        }
    }
    Ok(None)
}

/// A number with its noun, or with a whole phrase that agrees with it.
fn counted(count: u64, one: &str, many: &str) -> String {
    format!(
        "{} {}",
        with_thousands_separators(count),
        if count == 1 { one } else { many }
    )
}

#[cfg(test)]
mod tests;
