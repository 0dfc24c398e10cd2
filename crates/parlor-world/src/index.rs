//! Looks up characters in a cast.

use super::{Character, World};
use foldhash::HashMap;
use parlor_cards::Visibility;
use parlor_model::talks::session::character_id;
use parlor_model::text::name::{Name, Slug};
use std::sync::{Arc, OnceLock};
use uuid::Uuid;

/// Indexes into a cast. A cast may be a million bots, so this holds only what lookups need.
#[derive(Debug, Clone, Default)]
pub struct CastIndex {
    by_slug: HashMap<Slug, usize>,
    /// By address, if that differs from the slug. A public address belongs to only one character.
    by_address: HashMap<Slug, usize>,
    /// By display name, if that differs from the slug. A public name belongs to only one character.
    by_name: HashMap<Name, usize>,
    /// Built on the first lookup by id.
    by_id: OnceLock<HashMap<Uuid, usize>>,
}

impl CastIndex {
    /// Indexes a cast. A character that is scoped to its owner is found by neither name nor address.
    pub(super) fn of(cast: &[Arc<Character>]) -> Self {
        let mut index = Self {
            by_slug: cast
                .iter()
                .enumerate()
                .map(|(position, character)| (character.slug.clone(), position))
                .collect(),
            by_address: HashMap::default(),
            by_name: HashMap::default(),
            by_id: OnceLock::new(),
        };

        for (position, character) in cast.iter().enumerate() {
            if character.is_owner_scoped() {
                continue;
            }
            if let Some(address) = &character.address {
                index.by_address.insert(address.clone(), position);
            }
            if character.name != character.slug.as_str() {
                index.by_name.insert(character.name.clone(), position);
            }
        }
        index
    }
}

impl Character {
    /// The slug by which people find the character.
    pub fn address(&self) -> &Slug {
        self.address.as_ref().unwrap_or(&self.slug)
    }

    /// True if `account` may see and talk with the character when they know its id. `None` stands
    /// for somebody without an account.
    pub fn is_accessible_to(&self, account: Option<Uuid>) -> bool {
        self.visibility != Visibility::Private || self.is_owned_by(account)
    }

    pub fn is_owned_by(&self, account: Option<Uuid>) -> bool {
        self.owner.is_some() && self.owner == account
    }

    /// True if other characters may have the same name and address: in a chat world, non-public characters are
    /// distinguished only by their owner.
    pub fn is_owner_scoped(&self) -> bool {
        self.address.is_some() && self.owner.is_some() && !self.is_public()
    }
}

impl World {
    /// True if people can talk with the characters.
    pub fn has_chat(&self) -> bool {
        self.routing.answers.is_some()
    }

    /// The character with this id ([`character_id`]), if it is at home here.
    pub fn character_of_id(&self, id: Uuid) -> Option<&Arc<Character>> {
        let by_id = self.index.by_id.get_or_init(|| {
            self.cast
                .iter()
                .enumerate()
                .map(|(index, character)| (character_id(&self.name, &character.slug), index))
                .collect()
        });
        by_id
            .get(&id)
            .and_then(|i| self.cast.get(*i))
            .or_else(|| self.owned.at_home(&self.name, id))
    }

    /// The character that talks here know by this slug. It may be somebody's private character, or a guest.
    pub fn character(&self, slug: &Slug) -> Option<&Arc<Character>> {
        self.cast_member(slug)
            .or_else(|| self.owned.in_world(&self.name, slug))
    }

    pub(crate) fn cast_member(&self, slug: &Slug) -> Option<&Arc<Character>> {
        let index = self.index.by_slug.get(slug)?;
        self.cast.get(*index)
    }

    /// A character's name for `account`'s lists. If it is their own, and they can list an older character of the same name,
    /// it gets a number, as in "Luna (2)".
    pub fn label_of(&self, character: &Character, account: Option<Uuid>) -> String {
        let owner = match account {
            Some(owner) if character.is_owned_by(account) => owner,
            _ => return character.name.to_string(),
        };

        let public_namesake = self
            .character_named(&character.name)
            .filter(|other| other.is_public() && other.owner != account);
        let id = character_id(&self.name, &character.slug);
        let own_namesakes = self
            .owned
            .namesakes(owner, &character.name)
            .filter(|(home, other)| {
                (other.since, character_id(home, &other.slug)) < (character.since, id)
            });
        let older_namesakes = public_namesake
            .into_iter()
            .chain(own_namesakes.map(|(_, other)| other));
        match older_namesakes.count() {
            0 => character.name.to_string(),
            count => format!("{} ({})", character.name, count + 1),
        }
    }

    /// The character with this display name.
    pub fn character_named(&self, name: &str) -> Option<&Arc<Character>> {
        let position = self.index.by_name.get(name);
        if let Some(character) = position.and_then(|i| self.cast.get(*i)) {
            return Some(character);
        }
        // A name that equals its slug, such as a bot's, is not in `by_name`.
        let index = self.index.by_slug.get(name)?;
        self.cast
            .get(*index)
            .filter(|character| character.name == name && !character.is_owner_scoped())
    }

    /// The character with this public address.
    pub fn character_at_address(&self, slug: &Slug) -> Option<&Arc<Character>> {
        self.index
            .by_address
            .get(slug)
            .and_then(|index| self.cast.get(*index))
            .or_else(|| {
                self.cast_member(slug)
                    .filter(|character| character.address.is_none())
            })
    }

    /// Finds a character by public slug, or by display name ignoring case.
    pub fn find_character(&self, text: &str) -> Option<&Arc<Character>> {
        Slug::new(text)
            .ok()
            .and_then(|slug| self.find_by_slug(&slug))
            .or_else(|| self.character_named(text))
            .or_else(|| self.find_ignoring_case(text))
    }

    fn find_by_slug(&self, slug: &Slug) -> Option<&Arc<Character>> {
        self.character_at_address(slug).or_else(|| {
            self.cast_member(slug)
                .filter(|character| !character.is_owner_scoped())
        })
    }

    fn find_ignoring_case(&self, name: &str) -> Option<&Arc<Character>> {
        let name = name.to_lowercase();
        self.cast
            .iter()
            .find(|character| !character.is_owner_scoped() && character.name.to_lowercase() == name)
    }

    /// The character at this address for `account`: its own character first, then the public one.
    pub fn character_at_address_for(
        &self,
        account: Option<Uuid>,
        slug: &Slug,
    ) -> Option<&Arc<Character>> {
        let own_character = account.and_then(|owner| self.owned.addressed(owner, &self.name, slug));
        // It is looked up again by its slug, because the cast may have added a number to a public character's name.
        own_character
            .and_then(|character| self.character(&character.slug))
            .or_else(|| self.character_at_address(slug))
    }
}
