//! The names that a cast's characters have taken, which nobody else may use.

use super::{Character, InboxKind, World};
use parlor_model::text::name::{Name, Slug};
use std::collections::{HashMap, HashSet};
use unicode_normalization::UnicodeNormalization;

/// Maximum length of an inbox name or routing key, in bytes: AMQP's limit.
const INBOX_BYTES_MAX: usize = 255;
/// Maximum number of characters with the same name that are distinguished by a number.
pub const NAMESAKES_MAX: usize = 1_000;
/// A name is truncated to this many characters before a number is appended.
const NUMBERED_CHARS_MAX: usize = 55;

/// The names, addresses, slugs and inboxes of a cast. Each belongs to one character; a character that is known only
/// through its owner ([`Character::is_owner_scoped`]) reserves only its slug.
#[derive(Debug, Clone, Default)]
pub struct TakenNames {
    /// Maps a name's [`name_key`] to its owner's slug.
    names: HashMap<Name, Slug>,
    /// Maps an address to its owner's slug.
    addresses: HashMap<Slug, Slug>,
    slugs: HashSet<Slug>,
    inboxes: HashSet<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Objection {
    #[error("the world '{world}' has somebody called '{name}' already")]
    Name { world: Slug, name: String },
    #[error("somebody else in '{world}' has the slug '{slug}'")]
    Slug { world: Slug, slug: Slug },
    #[error("somebody else has the inbox '{0}'")]
    Inbox(String),
    #[error("the name is too long for an inbox of this world")]
    TooLong,
}

impl TakenNames {
    pub fn is_empty(&self) -> bool {
        self.slugs.is_empty()
    }

    /// The slug of the character with this display name, ignoring case and Unicode normalisation.
    pub fn owner_of(&self, name: &str) -> Option<&Slug> {
        self.names.get(&name_key(name))
    }

    /// The slug of the character at this address.
    pub fn slug_at_address(&self, address: &Slug) -> Option<&Slug> {
        self.addresses.get(address)
    }

    /// Reserves a character's slug and address, but not its name.
    pub fn add_address(&mut self, slug: Slug, address: Slug) {
        self.slugs.insert(slug.clone());
        self.addresses.insert(address, slug);
    }

    /// Reserves a character's names.
    pub fn add(&mut self, world: &World, character: &Character) {
        let slug = &character.slug;
        self.slugs.insert(slug.clone());
        if character.is_owner_scoped() {
            return;
        }
        let name = name_key(&character.name);
        self.names.entry(name).or_insert_with(|| slug.clone());
        self.addresses
            .insert(character.address().clone(), slug.clone());
        self.inboxes.insert(world.inbox_of(character));
    }

    /// Why the newcomer's names keep it from joining; `None` if it can join.
    pub fn objection(&self, world: &World, newcomer: &Character) -> Option<Objection> {
        let name = &newcomer.name;
        let address = newcomer.address();
        let is_slug_taken = self.slugs.contains(&newcomer.slug);
        let slug_clash = || Objection::Slug {
            world: world.name.clone(),
            slug: address.clone(),
        };
        if newcomer.is_owner_scoped() {
            return is_slug_taken.then(slug_clash);
        }

        let inbox = world.inbox_of(newcomer);
        if self.owner_of(name).is_some() {
            Some(Objection::Name {
                world: world.name.clone(),
                name: name.to_string(),
            })
        } else if is_slug_taken || self.addresses.contains_key(address) {
            Some(slug_clash())
        } else if world.routing.inbox == InboxKind::Character && self.inboxes.contains(&inbox) {
            Some(Objection::Inbox(inbox))
        } else {
            let longest = inbox.len().max(world.routing_key_of(newcomer).len());
            (longest > INBOX_BYTES_MAX).then_some(Objection::TooLong)
        }
    }
}

/// `Anna`, `Anna 2`, `Anna 3`, ..
pub fn numbered_name(name: &str, number: usize) -> String {
    if number == 1 {
        return name.to_owned();
    }
    let short: String = name.chars().take(NUMBERED_CHARS_MAX).collect();
    format!("{} {number}", short.trim_end())
}

/// A key that is equal for all spellings of a name that differ only in case or in Unicode
/// normalisation.
fn name_key(name: &str) -> Name {
    if name.is_ascii() {
        return Name::new(name).to_lowercase();
    }
    name.to_lowercase().nfc().collect()
}
