//! `parlor card list|unlist|remove`: manages the characters that are in the store. Running servers follow within a second
//! or two.

use super::{ChosenCardArgs, ListArgs};
use crate::commands::{open_store, read_store};
use crate::known_world;
use crate::running_worlds::DEFAULT_WORLD;
use anyhow::bail;
use chrono::{DateTime, Utc};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::{minute, timestamp};
use parlor_model::talks::session::character_id;
use parlor_model::text::spelling::suggest;
use parlor_model::{AccountId, Clock, Slug, SystemClock};
use parlor_ports::catalogue::CatalogueListing;
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_server::process::catalogue::close_conversations_of;
use serde_json::json;
use std::collections::HashMap;
use uuid::Uuid;

/// A character of some world's catalogue.
pub(super) struct StoredCard {
    pub(super) world: Slug,
    pub(super) listed: CatalogueListing,
}

impl StoredCard {
    fn id(&self) -> Uuid {
        character_id(&self.world, &self.listed.slug)
    }
}

/// The characters that a command is about.
pub(super) struct StoredCards {
    /// The world that the command names, or the default one.
    world: Slug,
    cards: Vec<StoredCard>,
}

impl StoredCards {
    /// The catalogue of the named world. Without a name, that of the default world, followed by people's characters in all
    /// others.
    pub(super) async fn read(store: &dyn Store, world_name: Option<&str>) -> anyhow::Result<Self> {
        let world = known_world::find(store, world_name.unwrap_or(DEFAULT_WORLD))
            .await?
            .name;
        let mut other_worlds = Vec::new();
        if world_name.is_none() {
            other_worlds.extend(
                store
                    .catalogue_versions()
                    .await?
                    .into_iter()
                    .map(|(name, _)| name),
            );
            other_worlds.retain(|other| *other != world);
            other_worlds.sort();
        }

        let mut cards = Vec::new();
        for home in [&world].into_iter().chain(&other_worlds) {
            for listed in store.catalogue(home).await? {
                if *home == world || listed.owner.is_some() {
                    let world = home.clone();
                    cards.push(StoredCard { world, listed });
                }
            }
        }
        Ok(Self { world, cards })
    }

    /// Finds a character by id, by slug, or else by case-insensitive name. A public one comes before namesakes that are not.
    ///
    /// # Errors
    /// Fails if several characters match equally well.
    pub(super) fn pick(&self, wanted_character: &str) -> anyhow::Result<Option<&StoredCard>> {
        let name = wanted_character.to_lowercase();
        let matchers: [&dyn Fn(&StoredCard) -> bool; 3] = [
            &|card| card.id().to_string() == wanted_character,
            &|card| card.listed.address.as_str() == wanted_character,
            &|card| card.listed.name.to_lowercase() == name,
        ];

        for is_match in matchers {
            let mut matching: Vec<_> = self.cards.iter().filter(|card| is_match(card)).collect();
            let best_rank = matching.iter().map(|card| self.rank(card)).min();
            matching.retain(|card| Some(self.rank(card)) == best_rank);
            match matching[..] {
                [] => {}
                [card] => return Ok(Some(card)),
                _ => {
                    let ids: Vec<_> = matching.iter().map(|card| card.id().to_string()).collect();
                    bail!(
                        "there are several '{wanted_character}': choose one by its id ({}); 'parlor card list' shows whose they are",
                        ids.join(", ")
                    );
                }
            }
        }
        Ok(None)
    }

    /// Ranks a character among its namesakes; the lowest rank is the best. This world's characters come first, and
    /// listed characters come before unlisted ones.
    fn rank(&self, card: &StoredCard) -> impl Ord {
        (card.world != self.world, card.listed.is_owner_scoped)
    }

    fn require(&self, who: &str) -> anyhow::Result<&StoredCard> {
        if let Some(found) = self.pick(who)? {
            return Ok(found);
        }
        let slugs = self.cards.iter().map(|card| card.listed.address.as_str());
        let help = suggest(who, "there are", slugs).unwrap_or_else(|| "it is empty".to_owned());
        bail!(
            "there is no '{who}' in the catalogue of '{}' ({help})",
            self.world
        );
    }

    /// The names with which the characters' owners sign in.
    async fn owners(&self, store: &dyn Store) -> anyhow::Result<HashMap<Uuid, String>> {
        let mut names = HashMap::new();
        for owner in self.cards.iter().filter_map(|card| card.listed.owner) {
            if !names.contains_key(&owner)
                && let Some(account) = store.account(AccountId(owner)).await?
            {
                names.insert(owner, account.username.to_string());
            }
        }
        Ok(names)
    }
}

/// Prints the stored characters, one on each line.
pub(super) async fn list(config: &Config, args: &ListArgs) -> anyhow::Result<ExitStatus> {
    let store = read_store(config).await?;
    let stored = StoredCards::read(&*store, args.world.as_deref()).await?;
    let owners = stored.owners(&*store).await?;
    store.close().await;

    if stored.cards.is_empty() && !args.json {
        say(&format!(
            "nobody is in the catalogue of {}: 'parlor card import FILE' adds a character",
            stored.world
        ))?;
    }
    for card in &stored.cards {
        let owner = card
            .listed
            .owner
            .and_then(|owner| owners.get(&owner))
            .map(String::as_str);
        say(&if args.json {
            as_json(card, owner)
        } else {
            as_text(card, owner, &stored.world)
        })?;
    }
    Ok(ExitStatus::Success)
}

fn is_listed(listed: &CatalogueListing) -> bool {
    !listed.is_owner_scoped && !listed.is_owner_suspended
}

fn as_json(card: &StoredCard, owner: Option<&str>) -> String {
    let listed = &card.listed;
    json!({
        "id": card.id(),
        "slug": listed.address,
        "name": listed.name,
        "world": card.world,
        "own": listed.owner.is_some(),
        "owner": owner,
        "listed": is_listed(listed),
        "picture": listed.has_picture,
        "addedAt": timestamp(listed.added_at),
        "changedAt": timestamp(listed.changed_at),
    })
    .to_string()
}

/// A line of the list, which names the character's world unless it is `default_world`.
fn as_text(card: &StoredCard, owner: Option<&str>, default_world: &Slug) -> String {
    let listed = &card.listed;
    let mut parts = vec![
        listed.address.to_string(),
        listed.name.clone(),
        minute(listed.changed_at),
    ];
    if listed.has_picture {
        parts.push("with a picture".to_owned());
    }
    if card.world != *default_world {
        parts.push(format!("in {}", card.world));
    }

    if listed.owner.is_some() {
        let state = match (listed.is_owner_scoped, listed.is_owner_suspended) {
            (true, _) => "not listed",
            (false, true) => "unlisted while suspended",
            (false, false) => "public",
        };
        // Other people may own a character with the same name.
        parts.push(format!(
            "owned by {}, {state}: {}",
            owner.unwrap_or("somebody"),
            card.id()
        ));
    }
    parts.join("  ")
}

pub(super) async fn unlist(config: &Config, args: &ChosenCardArgs) -> anyhow::Result<ExitStatus> {
    let store = open_store(config).await?;
    let stored = StoredCards::read(&*store, args.world.as_deref()).await?;
    let StoredCard { world, listed } = stored.require(&args.who)?;
    parlor_characters::unlist(&*store, world, &listed.slug).await?;
    store.close().await;

    say(&format!(
        "{} is in no list; its owner keeps it, and can publish it again unless you suspend the account",
        listed.address
    ))?;
    Ok(ExitStatus::Success)
}

/// Deletes a character from its catalogue, and closes the conversations in which it takes part.
pub(super) async fn remove(config: &Config, args: &ChosenCardArgs) -> anyhow::Result<ExitStatus> {
    let store = open_store(config).await?;
    let stored = StoredCards::read(&*store, args.world.as_deref()).await?;
    let StoredCard { world, listed } = stored.require(&args.who)?;
    // A character in another world than the command's is deleted only if it was named by its id.
    if *world != stored.world && args.who != character_id(world, &listed.slug).to_string() {
        bail!(
            "'{}' is somebody's own character in the world '{world}': to delete it, add --world {world}",
            args.who
        );
    }

    if store.remove_character(world, &listed.slug, None).await? {
        // Running servers, if there are any, do this too.
        let character = (world, &*listed.name);
        close_conversations_of(
            &*store,
            character,
            DateTime::<Utc>::MAX_UTC,
            SystemClock.now(),
        )
        .await?;
    }
    store.close().await;

    say(&format!(
        "{} is out of the catalogue of {world}; running servers remove it from the cast",
        listed.address
    ))?;
    Ok(ExitStatus::Success)
}
