//! Which characters a person may find and talk with.

use parlor_engine::settings::rooms::has_talks;
use parlor_model::Slug;
use parlor_services::talk::visitor::Visitor;
use parlor_services::worlds::Worlds;
use parlor_world::{Access, Character, World};
use std::sync::Arc;
use uuid::Uuid;

/// The casts of the worlds as one caller sees them.
#[derive(Debug, Clone, Copy, Default)]
pub struct CastView {
    /// `None` for a caller who is not a person.
    pub account: Option<Uuid>,
    pub is_guest: bool,
}

impl CastView {
    pub fn of(visitor: &Visitor) -> Self {
        Self {
            account: Some(visitor.account),
            is_guest: visitor.is_guest(),
        }
    }

    pub fn owns(self, character: &Character) -> bool {
        character.is_owned_by(self.account)
    }

    /// True if they may see and talk with this character, given its id.
    pub fn may_see(self, character: &Character) -> bool {
        character.is_accessible_to(self.account)
    }

    /// True if this character appears in their lists.
    pub fn may_list(self, character: &Character) -> bool {
        character.is_public() || self.owns(character)
    }

    /// True if they may view a world's characters individually. Guests and anonymous callers may only if the world is
    /// open or allows guests.
    pub fn may_meet_cast(self, world: &World) -> bool {
        let has_account = self.account.is_some() && !self.is_guest;
        has_account || world.visiting.admits_guests || world.access == Access::Open
    }

    /// True if they may have a chat in this world.
    pub fn may_talk_in(self, world: &World) -> bool {
        self.account.is_some() && has_talks(world) && self.may_meet_cast(world)
    }

    /// Finds a character by id or slug, preferring the caller's own. An unlisted character can only be found by id:
    /// an id has to be shared, whereas a slug can be guessed.
    pub fn find<'a>(self, world: &'a World, text: &str) -> Option<&'a Arc<Character>> {
        let found = match text.parse::<Uuid>() {
            Ok(id) => world
                .character_of_id(id)
                .filter(|character| self.may_see(character)),
            Err(_) => world
                .character_at_address_for(self.account, &Slug::new(text).ok()?)
                .filter(|character| self.may_list(character)),
        };
        found.filter(|character| !world.is_closed() || self.owns(character))
    }

    /// Finds a character for a room in this world, which may be one of the caller's own from another world.
    pub fn find_for_room<'a>(self, world: &'a World, text: &str) -> Option<&'a Arc<Character>> {
        self.find_named(world, text).or_else(|| {
            let slug: Slug = match text.parse::<Uuid>() {
                Ok(id) => id.into(),
                Err(_) => Slug::new(text).ok()?,
            };
            world
                .guests_of(self.account?)
                .find(|guest| guest.slug == slug || *guest.address() == slug)
        })
    }

    /// Like [`Self::find`], but also matches the display name.
    pub fn find_named<'a>(self, world: &'a World, text: &str) -> Option<&'a Arc<Character>> {
        self.find(world, text).or_else(|| {
            world
                .find_character(text)
                .filter(|character| self.may_list(character))
        })
    }

    /// Finds a character to chat with, by id or slug, in the named world or in any. The caller's own characters take
    /// precedence, even across worlds, and then those of worlds that are made for chat.
    pub fn find_partner(
        self,
        worlds: &Worlds,
        world: Option<&str>,
        character: &str,
    ) -> Option<(Arc<World>, Arc<Character>)> {
        let worlds = worlds.with_placeholders();
        worlds
            .iter()
            .filter(|candidate| {
                has_talks(candidate)
                    && self.may_meet_cast(candidate)
                    && world.is_none_or(|name| candidate.name.as_str() == name)
            })
            .filter_map(|world| {
                let found = self.find(world, character)?;
                Some((world.clone(), found.clone()))
            })
            // `false` sorts first.
            .min_by_key(|(world, found)| (!self.owns(found), !world.has_chat()))
    }
}
