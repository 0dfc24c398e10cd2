//! Bots: members of a cast that come and go by themselves.

use super::file::DEFAULT_DIALECT;
use super::{Character, InboxKind, Origin, World};
use parlor_model::conversations::conversation::Conversation;
use parlor_model::process::dice::Dice;
use parlor_model::steps::topology::{Binding, Topology};
use parlor_model::text::name::{Name, Slug};
use std::sync::Arc;
use uuid::Uuid;

impl World {
    /// True if bots can join and leave this world.
    pub fn has_bots(&self) -> bool {
        self.mechanics.contains_key("bots")
    }

    /// The bot with this name. It speaks `dialect` if the world has it, otherwise the world's dialect for bots.
    pub fn bot(&self, name: &Slug, dialect: Option<&str>) -> Character {
        let known_dialect = dialect.filter(|dialect| self.dialects.contains_key(*dialect));
        Character {
            dialect: known_dialect
                .unwrap_or_else(|| self.dialect_of_bots())
                .to_owned(),
            origin: Origin::Registered,
            persona: self.persona_of_bot(name),
            ..Character::new(name.clone(), name.to_string())
        }
    }

    /// Draws one sentence from each of the world's lists. Every process draws the same ones for a name.
    fn persona_of_bot(&self, name: &Slug) -> String {
        let lists = self
            .mechanics
            .get("bots")
            .and_then(|bots| bots["personas"].as_array());
        let mut roll = Dice::new(self.seed.unwrap_or_default(), Uuid::nil()).roll(name.as_str());

        let sentences = lists
            .into_iter()
            .flatten()
            .filter_map(|list| roll.pick(list.as_array()?)?.as_str());
        Vec::from_iter(sentences).join(" ")
    }

    /// The bot with this name, driven by an external program. It has its own inbox even if other bots do not,
    /// because nobody else may consume what is said to it.
    pub fn foreign_bot(&self, name: &Slug) -> Character {
        Character {
            inbox: self.foreign_inbox(name, true),
            persona: String::new(),
            ..self.bot(name, None)
        }
    }

    /// The bot's dedicated inbox, if it has one regardless of the routing.
    pub fn foreign_inbox(&self, name: &Slug, is_foreign: bool) -> Option<String> {
        let needs_own_inbox = is_foreign && self.routing.inbox != InboxKind::Character;
        needs_own_inbox.then(|| format!("{}.bot.{name}", self.name))
    }

    /// The bot for an entry of the directory.
    pub fn bot_of(&self, name: Slug, dialect: Option<&str>, is_foreign: bool) -> Character {
        if is_foreign {
            self.foreign_bot(&name)
        } else {
            self.bot(&name, dialect)
        }
    }

    /// The inbox of requests to the directory.
    pub fn inbox_of_directory(&self) -> String {
        format!("{}.directory", self.bus_name())
    }

    /// What must exist on the bus for this character.
    pub fn topology_of(&self, character: Character) -> Topology {
        self.topology_of_all(&[Arc::new(character)])
    }

    /// What must exist on the bus for these characters, in addition to what everybody shares.
    pub fn topology_of_all(&self, characters: &[Arc<Character>]) -> Topology {
        // Where places have the inboxes, characters have none.
        let with_inboxes = match self.routing.inbox {
            InboxKind::Place => &[],
            _ => characters,
        };
        self.routing.topology(&self.name, with_inboxes)
    }

    /// The dialect of bots that name none.
    pub fn dialect_of_bots(&self) -> &str {
        let configured = self
            .mechanics
            .get("bots")
            .and_then(|bots| bots["dialect"].as_str());
        let first = self.dialects.keys().next().map(String::as_str);
        configured.or(first).unwrap_or(DEFAULT_DIALECT)
    }

    /// Members of the cast who register themselves.
    pub fn registered(&self) -> impl Iterator<Item = &Arc<Character>> {
        self.cast.iter().filter(|c| c.origin == Origin::Registered)
    }

    /// True if the recipient of an event may have left since it was sent.
    pub fn may_have_left(&self, recipient: &Slug) -> bool {
        self.has_bots() && self.character(recipient).is_none()
    }

    /// The inbox where a character hears what is said in a conversation.
    pub fn inbox_in(&self, conversation: &Conversation, character: &Character) -> String {
        if self.routing.inbox == InboxKind::Conversation && !character.has_dedicated_inbox() {
            self.inbox_between(&conversation.participants)
        } else {
            self.inbox_of(character)
        }
    }

    /// The routing key of [`World::inbox_in`].
    pub fn routing_key_in(&self, conversation: &Conversation, character: &Character) -> String {
        if self.routing.inbox == InboxKind::Conversation && !character.has_dedicated_inbox() {
            self.inbox_between(&conversation.participants)
        } else {
            self.routing_key_of(character)
        }
    }

    /// The inbox of a conversation between `participants` (display names, the opener first), if conversations have
    /// inboxes.
    pub fn inbox_between(&self, participants: &[Name]) -> String {
        let [opener, partner] = [0, 1].map(|index| {
            let name = participants.get(index).map_or("", Name::as_str);
            // A bot that has left can't be looked up, but its name is its slug.
            self.character_named(name)
                .map_or(name, |character| character.slug.as_str())
        });
        let values = [("a", opener), ("b", partner), ("world", self.name.as_str())];
        self.routing.queue.fill(&values)
    }

    /// What must exist on the bus for these conversation inboxes.
    pub fn topology_of_conversations(&self, inboxes: &[String]) -> Topology {
        Topology {
            inboxes: inboxes
                .iter()
                .map(|inbox| Binding {
                    inbox: inbox.clone(),
                    key: inbox.clone(),
                })
                .collect(),
            is_transient: true,
            ..self.routing.topology(&self.name, &[])
        }
    }

    /// What must exist on the bus for these bots, who need not be in the cast yet.
    pub fn topology_of_bots(&self, names: &[Slug]) -> Topology {
        let cast: Vec<_> = names
            .iter()
            .map(|name| Arc::new(self.bot(name, None)))
            .collect();
        self.routing.topology(&self.name, &cast)
    }

    /// The inboxes that belong only to these bots and are deleted with them.
    pub fn inboxes_of_bots(&self, names: &[Slug]) -> Vec<String> {
        if self.routing.inbox != InboxKind::Character {
            // Only external bots have their own inbox, so list that inbox for every name.
            return names
                .iter()
                .map(|name| self.inbox_of(&self.foreign_bot(name)))
                .collect();
        }
        self.topology_of_bots(names)
            .inboxes
            .into_iter()
            .map(|binding| binding.inbox)
            .collect()
    }
}
