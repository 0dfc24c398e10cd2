//! Adds the characters of the catalogue to the cast of a world's file.

use super::index::CastIndex;
use super::taken_names::{NAMESAKES_MAX, Objection, TakenNames, numbered_name};
use super::{Character, DialectKind, Origin, World};
use crate::file::DEFAULT_DIALECT;
use parlor_cards::Card;
use parlor_model::ConversationId;
use parlor_model::conversations::conversation::Message;
use parlor_model::text::name::Slug;
use std::sync::Arc;

impl Character {
    /// The character that a card becomes in a catalogue, found at `address`, before it has joined a cast.
    pub fn of_catalogue(slug: Slug, address: Slug, card: &Arc<Card>) -> Self {
        let parlor_fields = card.parlor_extension();
        Self {
            address: Some(address),
            dialect: parlor_fields.dialect.unwrap_or_default(),
            traits: parlor_fields.traits,
            likes: parlor_fields.likes,
            catchphrases: parlor_fields.catchphrases,
            ..Self::of_card(card, slug)
        }
    }
}

impl World {
    /// The character that a card becomes in this world, found at `address`.
    pub fn newcomer(&self, slug: Slug, address: Slug, card: &Arc<Card>) -> Character {
        self.adopt(Character::of_catalogue(slug, address, card))
    }

    /// A character of the catalogue as a member of this world's cast.
    pub fn adopt(&self, character: Character) -> Character {
        Character {
            dialect: self.dialect_of(&character).to_owned(),
            address: character.address.clone().filter(|_| self.has_chat()),
            ..character
        }
    }

    /// The name of the dialect that a character speaks here: its own if the world has it; otherwise the one that the world
    /// names for everybody, or its language model, or the dialect of the first character in the cast.
    pub fn dialect_of<'a>(&'a self, character: &'a Character) -> &'a str {
        if character.origin != Origin::Catalogue || self.dialects.contains_key(&character.dialect) {
            return &character.dialect;
        }
        self.default_dialect()
    }

    /// The dialect for a character that names none.
    pub fn default_dialect(&self) -> &str {
        let model_dialect = self
            .dialects
            .iter()
            .find(|(_, spec)| spec.kind == DialectKind::Llm);
        let first_character = self.cast.iter().find(|c| c.origin == Origin::World);
        (self.dialect.as_ref())
            .or(model_dialect.map(|(name, _)| name))
            .or_else(|| first_character.map(|character| &character.dialect))
            .map_or(DEFAULT_DIALECT, String::as_str)
    }

    /// The names used by the world file's cast, which newcomers may not take.
    pub fn taken_names(&self) -> TakenNames {
        let mut taken = TakenNames::default();
        for character in self.cast.iter().filter(|c| c.origin == Origin::World) {
            taken.add(self, character);
        }
        taken
    }

    /// True if a character may remember a line. It may not if it is known only through its owner, or if it or anybody
    /// named in the line joined after the line was said: the line then belongs to somebody else of
    /// the same name.
    pub fn may_remember(&self, character: &Character, line: &Message) -> bool {
        let mut others = std::iter::once(&line.from)
            .chain(&line.to)
            .filter_map(|name| self.character_named(name));
        !character.is_owner_scoped()
            && was_there_for(character, line)
            && others.all(|other| was_there_for(other, line))
    }

    /// True if a line may come to a character's mind in the conversation `asking`, or in a talk with people for `None`.
    pub fn may_recall(
        &self,
        character: &Character,
        line: &Message,
        asking: Option<ConversationId>,
    ) -> bool {
        self.may_remember(character, line) && line.conversation_id.is_recalled_in(asking)
    }

    /// Returns this world with its file's cast plus `newcomers`, and the rejected newcomers with the reason for
    /// each. If two clash, the first one joins. A character of the catalogue whose name or address is taken joins with a
    /// number, because the file may have changed since it was made.
    pub fn with_newcomers(
        &self,
        newcomers: impl IntoIterator<Item = Arc<Character>>,
    ) -> (Self, Vec<(Slug, Objection)>) {
        let mut cast: Vec<_> = self
            .cast
            .iter()
            .filter(|c| c.origin == Origin::World)
            .cloned()
            .collect();
        let mut taken = self.taken_names();
        let mut clashing = Vec::new();

        for newcomer in newcomers {
            // The directory hands out each name once, so bots can clash only with other kinds of character.
            let cannot_clash = taken.is_empty() && self.routing.has_distinct_inboxes();
            if newcomer.origin == Origin::Registered && cannot_clash {
                cast.push(newcomer);
                continue;
            }
            match taken.objection(self, &newcomer) {
                Some(objection) => clashing.push((newcomer, objection)),
                None => {
                    taken.add(self, &newcomer);
                    cast.push(newcomer);
                }
            }
        }

        let mut refused = Vec::new();
        for (newcomer, objection) in clashing {
            match self.numbered_namesake(&taken, &newcomer) {
                Some(namesake) => {
                    taken.add(self, &namesake);
                    cast.push(Arc::new(namesake));
                }
                None => refused.push((newcomer.slug.clone(), objection)),
            }
        }

        let mut world = self.clone();
        cast.shrink_to_fit();
        world.index = CastIndex::of(&cast);
        world.cast = cast;
        (world, refused)
    }

    /// A character of the catalogue under a free name and address. Returns `None` if its slug is taken, because its data
    /// is stored under that.
    fn numbered_namesake(&self, taken: &TakenNames, newcomer: &Character) -> Option<Character> {
        if newcomer.origin != Origin::Catalogue {
            return None;
        }

        let free = (1..=NAMESAKES_MAX)
            .flat_map(|number| namesakes(newcomer, number))
            .find(|candidate| taken.objection(self, candidate).is_none())?;
        Some(Character {
            card: (newcomer.card.as_ref()).map(|card| Arc::new(card.renamed_to(&free.name))),
            name: free.name,
            address: free.address,
            ..newcomer.clone()
        })
    }
}

/// The newcomer under its name with this number, once for each address that it could take. The results have no card
/// or other details, because they serve only to find a free name.
fn namesakes(newcomer: &Character, number: usize) -> impl Iterator<Item = Character> {
    let name = numbered_name(&newcomer.name, number);
    newcomer
        .address
        .clone()
        .into_iter()
        .chain(Slug::candidates(&name).take(2))
        .map(move |address| Character {
            address: newcomer.address.is_some().then_some(address),
            origin: Origin::Catalogue,
            ..Character::new(newcomer.slug.clone(), name.as_str())
        })
}

/// True if the character had joined, and had its present name, when the line was said.
fn was_there_for(character: &Character, line: &Message) -> bool {
    // `None` sorts before every time, so a character with neither time has always been there.
    character.since.max(character.named_at) <= Some(line.created_at)
}
