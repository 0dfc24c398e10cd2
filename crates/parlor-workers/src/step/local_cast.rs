//! The characters for whom this process acts. A chain can continue among these characters.

use foldhash::{HashMap, HashSet};
use parking_lot::RwLock;
use parlor_model::Slug;
use parlor_world::{Character, Origin};

/// The characters of this process, by world.
#[derive(Debug, Default)]
pub struct LocalCast(RwLock<HashMap<Slug, LocalCharacters>>);

#[derive(Debug, Default)]
struct LocalCharacters {
    /// Everybody from the world's file and its catalogue.
    whole_cast: bool,
    named: HashSet<Slug>,
}

impl LocalCast {
    /// Adds the whole cast of a world, except for bots: whoever holds a bot adds it by name.
    pub fn add_all(&self, world: &Slug) {
        self.0.write().entry(world.clone()).or_default().whole_cast = true;
    }

    pub fn add(&self, world: &Slug, characters: &[Slug]) {
        let mut worlds = self.0.write();
        let named = &mut worlds.entry(world.clone()).or_default().named;
        named.extend(characters.iter().cloned());
    }

    /// Removes characters that were added by name.
    pub(crate) fn remove(&self, world: &Slug, characters: &[Slug]) {
        if let Some(local) = self.0.write().get_mut(world) {
            for character in characters {
                local.named.remove(character);
            }
        }
    }

    pub(super) fn has_all(&self, world: &Slug) -> bool {
        let worlds = self.0.read();
        worlds.get(world).is_some_and(|local| local.whole_cast)
    }

    pub(super) fn has(&self, world: &Slug, character: &Character) -> bool {
        self.0.read().get(world).is_some_and(|local| {
            (local.whole_cast && character.origin != Origin::Registered)
                || local.named.contains(&character.slug)
        })
    }
}
