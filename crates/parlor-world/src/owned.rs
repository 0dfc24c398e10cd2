//! The characters that people own. Each has a *home*, the world under whose name its card, chats and memories are stored.
//! Its owner can also seat it in a room of any other world for chats, where it is a *guest*.

use crate::{Character, World, WorldStanding};
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::Talk;
use parlor_model::text::name::{Name, Slug};
use rpds::{HashTrieMapSync, RedBlackTreeMapSync};
use std::fmt;
use std::sync::Arc;
use uuid::Uuid;

/// The characters of all people, in all worlds. A copy shares whatever has not changed, so it is cheap to make.
#[derive(Clone, Default)]
pub struct OwnedCast {
    by_id: HashTrieMapSync<Uuid, Arc<OwnedEntry>>,
    by_address: RedBlackTreeMapSync<AddressKey, Arc<OwnedEntry>>,
    /// Keyed by owner, name and id.
    by_name: RedBlackTreeMapSync<(Uuid, Name, Uuid), Arc<OwnedEntry>>,
}

/// The owner, the home, and the address with the id. The last part is `None` only to mark the start of a range.
type AddressKey = (Uuid, Slug, Option<(Slug, Uuid)>);

struct OwnedEntry {
    owner: Uuid,
    id: Uuid,
    home: Slug,
    character: Arc<Character>,
    /// The same character with its id as its slug. Old characters have a slug that is unique only in their home.
    guest: Arc<Character>,
}

impl OwnedEntry {
    fn address_key(&self) -> AddressKey {
        let address = self.character.address().clone();
        (self.owner, self.home.clone(), Some((address, self.id)))
    }

    fn name_key(&self) -> (Uuid, Name, Uuid) {
        (self.owner, self.character.name.clone(), self.id)
    }
}

impl OwnedCast {
    /// Adds a character, or replaces its earlier version. One without an owner is ignored.
    pub fn insert(&mut self, home: &Slug, character: Arc<Character>) {
        self.remove(home, &character.slug);
        let Some(owner) = character.owner else {
            return;
        };

        let id = character_id(home, &character.slug);
        let guest = match Slug::from(id) {
            slug if slug == character.slug => character.clone(),
            slug => Arc::new(Character {
                slug,
                ..Character::clone(&character)
            }),
        };
        let entry = Arc::new(OwnedEntry {
            owner,
            id,
            home: home.clone(),
            character,
            guest,
        });

        self.by_address
            .insert_mut(entry.address_key(), entry.clone());
        self.by_name.insert_mut(entry.name_key(), entry.clone());
        self.by_id.insert_mut(id, entry);
    }

    pub fn remove(&mut self, home: &Slug, slug: &Slug) {
        let id = character_id(home, slug);
        if let Some(entry) = self.by_id.get(&id).cloned() {
            self.by_address.remove_mut(&entry.address_key());
            self.by_name.remove_mut(&entry.name_key());
            self.by_id.remove_mut(&id);
        }
    }

    /// A person's characters with exactly this name, each with its home.
    pub fn namesakes(
        &self,
        owner: Uuid,
        name: &str,
    ) -> impl Iterator<Item = (&Slug, &Arc<Character>)> + use<'_> {
        let name = Name::new(name);
        let range = (owner, name.clone(), Uuid::nil())..=(owner, name, Uuid::max());
        self.by_name
            .range(range)
            .map(|(_, entry)| (&entry.home, &entry.character))
    }

    /// The character that has this slug in a talk in `world`, at home or as a guest.
    pub(crate) fn in_world(&self, world: &Slug, slug: &Slug) -> Option<&Arc<Character>> {
        // Computing an id takes a hash, and most worlds have no such characters.
        if self.by_id.is_empty() {
            return None;
        }
        let entry = self.by_id.get(&character_id(world, slug))?;
        Some(if entry.character.slug == *slug {
            &entry.character
        } else {
            &entry.guest
        })
    }

    pub(crate) fn at_home(&self, home: &Slug, id: Uuid) -> Option<&Arc<Character>> {
        let entry = self.by_id.get(&id).filter(|entry| entry.home == *home)?;
        Some(&entry.character)
    }

    pub(crate) fn addressed(
        &self,
        owner: Uuid,
        home: &Slug,
        address: &Slug,
    ) -> Option<&Arc<Character>> {
        let first = (owner, home.clone(), Some((address.clone(), Uuid::nil())));
        let last = (owner, home.clone(), Some((address.clone(), Uuid::max())));
        let (_, entry) = self.by_address.range(first..=last).next()?;
        Some(&entry.character)
    }

    /// A person's characters in one home, by address.
    fn in_home<'a>(
        &'a self,
        owner: Uuid,
        home: &'a Slug,
    ) -> impl Iterator<Item = &'a Arc<Character>> {
        self.by_address
            .range((owner, home.clone(), None)..)
            .map(|(_, entry)| entry)
            .take_while(move |entry| entry.owner == owner && entry.home == *home)
            .map(|entry| &entry.character)
    }

    fn entries_of(&self, owner: Uuid) -> impl Iterator<Item = &Arc<OwnedEntry>> {
        self.by_name
            .range((owner, Name::default(), Uuid::nil())..)
            .map(|(_, entry)| entry)
            .take_while(move |entry| entry.owner == owner)
    }
}

impl fmt::Debug for OwnedCast {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "OwnedCast({} characters)", self.by_id.size())
    }
}

impl World {
    /// True if the world isn't open, and runs only for people's own characters.
    pub fn is_closed(&self) -> bool {
        self.edition.standing == WorldStanding::Closed
    }

    /// True if the world is in no list of worlds, and has nothing on the bus.
    pub fn is_placeholder(&self) -> bool {
        self.is_closed() || self.edition.standing == WorldStanding::BuiltIn
    }

    /// True if the turns of its chats travel over the bus, and don't stay within a process.
    pub fn has_chat_inboxes(&self) -> bool {
        self.has_chat() && !self.is_placeholder()
    }

    /// The characters that are at home here and that `account` may list: the public ones, and then its others.
    pub fn listed_for(&self, account: Option<Uuid>) -> impl Iterator<Item = &Arc<Character>> {
        let cast = self
            .cast
            .iter()
            .filter(move |character| character.is_public() || character.is_owned_by(account));
        let owned = account
            .into_iter()
            .flat_map(|owner| self.owned.in_home(owner, &self.name));
        cast.chain(owned.filter(|character| self.cast_member(&character.slug).is_none()))
    }

    /// A person's characters that are at home in other worlds, as they would appear in a room here.
    pub fn guests_of(&self, owner: Uuid) -> impl Iterator<Item = &Arc<Character>> {
        self.owned
            .entries_of(owner)
            .filter(|entry| entry.home != self.name)
            .map(|entry| &entry.guest)
    }

    /// True if this character, who is in a room here, is at home in another world.
    pub fn is_guest(&self, character: &Character) -> bool {
        let id = character_id(&self.name, &character.slug);
        self.owned
            .by_id
            .get(&id)
            .is_some_and(|entry| entry.home != self.name)
    }

    /// The character with this slug, if `account` may have a chat with it. In a closed world, only its owner may.
    pub fn chat_partner(&self, slug: &Slug, account: Uuid) -> Option<&Arc<Character>> {
        let account = Some(account);
        self.character(slug).filter(|character| {
            character.is_accessible_to(account)
                && (!self.is_closed() || character.is_owned_by(account))
        })
    }

    /// False if a talk has to wait until this world is open again. It goes on if its owner has a character in it, and
    /// nobody from the world's file is missing.
    pub fn can_host(&self, talk: &Talk) -> bool {
        if !self.is_closed() {
            return true;
        }

        let slugs: Vec<_> = talk
            .seated()
            .filter_map(|member| Some(&member.character.as_ref()?.slug))
            .collect();
        let has_own_character = slugs
            .iter()
            .any(|slug| self.chat_partner(slug, talk.owner).is_some());
        // The slug of a character that is not from the world's file is an id.
        let is_missing =
            |slug: &Slug| self.character(slug).is_none() && slug.as_str().parse::<Uuid>().is_err();
        has_own_character && !slugs.iter().any(|slug| is_missing(slug))
    }

    /// This world with these characters of people, if it is a world for chats.
    #[must_use]
    pub fn with_owned(self: Arc<Self>, owned: &OwnedCast) -> Arc<Self> {
        if !self.has_chat() {
            return self;
        }
        Arc::new(Self {
            owned: owned.clone(),
            ..Arc::unwrap_or_clone(self)
        })
    }

    /// What runs in place of this world for chats while it is closed: its model, help, budgets and facts, without its cast.
    #[must_use]
    pub fn without_cast(mut self) -> Self {
        self.dialect = Some(self.default_dialect().to_owned());
        self.cast = Vec::new();
        self.places = Vec::new();
        self.mechanics.retain(|name, _| name == "rooms");
        if self.plot.mystery.is_some() {
            self.plot = Arc::default();
        }
        self.indexed()
    }
}
