//! Names on the bus: route templates and the names they produce for a cast.

use crate::{Character, Origin};
use parlor_model::steps::topology::{Binding, ExchangeKind, Topology};
use parlor_model::text::fnv1a;
use parlor_model::text::name::Slug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// Who has an inbox of their own.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum InboxKind {
    /// One for each character.
    #[default]
    Character,
    /// One for each conversation.
    Conversation,
    /// One for each place.
    Place,
    /// One for the whole world; its consumers share the work.
    Shared,
}

/// A world's names on the bus.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Routing {
    /// Prepended to all names, so that servers with separate stores can share a broker. Usually empty; the exchange,
    /// the queues and the answers inbox already include it.
    pub prefix: String,
    pub inbox: InboxKind,
    /// The exchange (unused on buses without exchanges).
    pub exchange: String,
    pub exchange_kind: ExchangeKind,
    /// Names the queue or topic.
    pub queue: Template,
    /// Names the routing key, or the partition key.
    pub key: Template,
    /// The inbox for characters' answers to people; `None` in a world without chat.
    pub answers: Option<String>,
    /// The number of inboxes that shared work is spread over. At least 1.
    pub shards: u32,
}

impl Routing {
    /// The values on which the roles of a world must agree, by their keys under `[routing]`. Roles of different releases
    /// compare them, so their form must not change.
    pub fn comparable_values(&self) -> BTreeMap<String, String> {
        let values = [
            ("inbox", format!("{:?}", self.inbox).to_lowercase()),
            ("exchange", self.exchange.clone()),
            ("queue", self.queue.text.clone()),
            ("key", self.key.text.clone()),
            ("answers", self.answers.clone().unwrap_or_default()),
            ("shards", self.shards.to_string()),
        ];
        values.map(|(key, value)| (key.to_owned(), value)).into()
    }
}

/// A name with placeholders: `{Name}`, `{slug}`, `{world}`, `{place}`, `{a}`, `{b}`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Template {
    text: String,
    parts: Vec<TemplatePart>,
}

/// A placeholder, and the text before it.
#[derive(Debug, Clone, PartialEq, Eq)]
struct TemplatePart {
    before: String,
    /// `None` at the end of the template.
    placeholder: Option<&'static str>,
}

/// Placeholders that a template may use.
pub const PLACEHOLDERS: [&str; 6] = ["Name", "slug", "world", "place", "a", "b"];
/// The maximum length of a template, in bytes. A queue name in AMQP has at most 255.
const TEMPLATE_BYTES_MAX: usize = 120;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TemplateError {
    #[error(
        "there is no placeholder {{{0}}}: use one of {{Name}}, {{slug}}, {{world}}, {{place}}, {{a}}, {{b}}"
    )]
    Unknown(String),
    #[error("a brace is not closed")]
    Unclosed,
    /// Too long or empty.
    #[error("a template has 1 to {TEMPLATE_BYTES_MAX} bytes and no control characters")]
    Form,
}

impl Template {
    pub fn new(text: impl Into<String>) -> Result<Self, TemplateError> {
        let text = text.into();
        if text.is_empty() || text.len() > TEMPLATE_BYTES_MAX || text.chars().any(char::is_control)
        {
            return Err(TemplateError::Form);
        }

        let mut parts = Vec::new();
        let mut rest = text.as_str();
        while let Some((before, after)) = rest.split_once('{') {
            let (name, after) = after.split_once('}').ok_or(TemplateError::Unclosed)?;
            let placeholder = PLACEHOLDERS
                .into_iter()
                .find(|placeholder| *placeholder == name);
            parts.push(TemplatePart {
                before: before.to_owned(),
                placeholder: Some(
                    placeholder
                        .ok_or_else(|| TemplateError::Unknown(name.chars().take(40).collect()))?,
                ),
            });
            rest = after;
        }

        parts.push(TemplatePart {
            before: rest.to_owned(),
            placeholder: None,
        });
        Ok(Self { text, parts })
    }

    pub fn uses(&self, placeholder: &str) -> bool {
        self.parts
            .iter()
            .filter_map(|part| part.placeholder)
            .any(|used| used == placeholder)
    }

    /// A copy of the template with `prefix` prepended.
    fn with_prefix(&self, prefix: &str) -> Self {
        let mut parts = self.parts.clone();
        if let Some(first) = parts.first_mut() {
            first.before.insert_str(0, prefix);
        }
        Self {
            text: format!("{prefix}{}", self.text),
            parts,
        }
    }

    /// The text with its placeholders filled; a placeholder without a value becomes empty.
    pub fn fill(&self, values: &[(&str, &str)]) -> String {
        let mut text = String::with_capacity(self.text.len() + 24);
        self.each_part(values, |part| text.push_str(part));
        text
    }

    /// True if [`Template::fill`] would return `text`.
    pub fn expands_to(&self, values: &[(&str, &str)], text: &str) -> bool {
        let mut unmatched = Some(text);
        self.each_part(values, |part| {
            unmatched = unmatched.and_then(|unmatched| unmatched.strip_prefix(part));
        });
        unmatched == Some("")
    }

    fn each_part(&self, values: &[(&str, &str)], mut visit: impl FnMut(&str)) {
        for part in &self.parts {
            visit(&part.before);
            visit(
                values
                    .iter()
                    .find(|(name, _)| Some(*name) == part.placeholder)
                    .map_or("", |(_, value)| value),
            );
        }
    }
}

impl fmt::Display for Template {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl Routing {
    /// The same names with `prefix` prepended. Routing keys are unchanged: they belong to the exchange.
    #[must_use]
    pub(super) fn with_prefix(&self, prefix: &str) -> Self {
        Self {
            prefix: format!("{prefix}{}", self.prefix),
            exchange: format!("{prefix}{}", self.exchange),
            queue: self.queue.with_prefix(prefix),
            answers: self.answers.as_ref().map(|name| format!("{prefix}{name}")),
            ..self.clone()
        }
    }

    /// The prefix of the world's own names.
    pub fn prefixed_world_name(&self, world: &Slug) -> String {
        format!("{}{world}", self.prefix)
    }

    /// True when no two characters have the same inbox.
    pub fn has_distinct_inboxes(&self) -> bool {
        self.inbox != InboxKind::Character || self.queue.uses("slug") || self.queue.uses("Name")
    }

    pub fn inbox_of(&self, world: &Slug, character: &Character) -> String {
        match &character.inbox {
            Some(dedicated) => format!("{}{dedicated}", self.prefix),
            None => self.with_shard(
                self.queue.fill(&placeholder_values(world, character)),
                character,
            ),
        }
    }

    /// True if [`Routing::inbox_of`] would return `inbox`; avoids building the name where it can.
    pub fn is_inbox_of(&self, world: &Slug, character: &Character, inbox: &str) -> bool {
        match &character.inbox {
            Some(dedicated) => inbox.strip_prefix(&self.prefix) == Some(dedicated),
            None if self.shards <= 1 => self
                .queue
                .expands_to(&placeholder_values(world, character), inbox),
            None => self.inbox_of(world, character) == inbox,
        }
    }

    pub fn key_of(&self, world: &Slug, character: &Character) -> String {
        match &character.inbox {
            Some(dedicated) => dedicated.clone(),
            None => self.with_shard(
                self.key.fill(&placeholder_values(world, character)),
                character,
            ),
        }
    }

    /// Appends the character's shard to a shared name. The shard is the same in every process (32-bit FNV-1a of the
    /// slug).
    fn with_shard(&self, name: String, character: &Character) -> String {
        if self.shards <= 1 {
            return name;
        }
        let hash = fnv1a(character.slug.as_str());
        format!("{name}.{}", hash % self.shards)
    }

    /// What must exist on the bus.
    pub fn topology(&self, world: &Slug, cast: &[Arc<Character>]) -> Topology {
        let mut inboxes: Vec<Binding> = Vec::with_capacity(cast.len());
        let mut seen = std::collections::HashSet::new();
        for character in cast {
            // With an inbox for each conversation, only a character with a dedicated inbox needs a permanent one.
            if self.inbox == InboxKind::Conversation && !character.has_dedicated_inbox() {
                continue;
            }
            let inbox = self.inbox_of(world, character);
            let is_new = seen.insert(inbox.clone());
            if is_new {
                inboxes.push(Binding {
                    inbox,
                    key: self.key_of(world, character),
                });
            }
        }

        if let Some(answers) = &self.answers {
            inboxes.push(Binding {
                inbox: answers.clone(),
                key: answers.clone(),
            });
        }

        Topology {
            world: world.clone(),
            exchange: self.exchange.clone(),
            exchange_kind: self.exchange_kind,
            inboxes,
            dead_letters: format!("{}-dead-letters", self.prefixed_world_name(world)),
            cast_group: format!("{}-cast", self.prefixed_world_name(world)),
            is_transient: false,
        }
    }
}

/// What the placeholders of a template stand for.
fn placeholder_values<'a>(
    world: &'a Slug,
    character: &'a Character,
) -> [(&'static str, &'a str); 5] {
    [
        ("Name", name_on_bus(character)),
        ("slug", character.slug.as_str()),
        ("world", world.as_str()),
        // For pair inboxes: all those in which this character comes first.
        ("a", character.slug.as_str()),
        ("b", "*"),
    ]
}

/// A character's name as used in names on the bus. The author of a world file chooses names that its bus accepts,
/// but a card can have any name, and Kafka allows no spaces or accents. A card's name must also not be another
/// character's slug.
fn name_on_bus(character: &Character) -> &str {
    let name = character.name.as_str();
    let slug = character.slug.as_str();
    if character.origin != Origin::Catalogue {
        return name;
    }

    let suits_every_bus = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-'));
    let may_be_other_slug = name != slug && Slug::is_valid(name);
    if suits_every_bus && !may_be_other_slug {
        name
    } else {
        slug
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_template_names_the_queue_of_a_character() {
        let template = Template::new("q-{Name}").unwrap();
        assert_eq!(template.fill(&[("Name", "Ross")]), "q-Ross");
        let gives = |text| template.expands_to(&[("Name", "Ross")], text);
        assert!(gives("q-Ross"));
        for other in ["q-Ros", "q-Rosso", "Ross", ""] {
            assert!(!gives(other), "{other}");
        }
    }

    #[test]
    fn a_prefix_is_added_to_every_name_but_not_to_keys() {
        let world = Slug::new("friends").unwrap();
        let mut cast = vec![Arc::new(Character::new(Slug::new("ross").unwrap(), "Ross"))];
        let own = Character {
            inbox: Some("own".into()),
            ..Character::new(Slug::new("joey").unwrap(), "Joey")
        };
        cast.push(Arc::new(own));
        let routing = Routing {
            inbox: InboxKind::Character,
            queue: Template::new("q-{Name}").unwrap(),
            key: Template::new("{Name}").unwrap(),
            answers: Some("answers".into()),
            ..shared(1)
        };
        let without = routing.topology(&world, &cast);
        let routing = routing.with_prefix("ann.");
        let with = routing.topology(&world, &cast);
        let named = |name: &String| format!("ann.{name}");
        assert_eq!(with.exchange, named(&without.exchange));
        assert_eq!(with.dead_letters, named(&without.dead_letters));
        assert_eq!(with.cast_group, named(&without.cast_group));
        for (with, without) in with.inboxes.iter().zip(&without.inboxes) {
            assert_eq!(with.inbox, named(&without.inbox));
        }
        assert_eq!(with.inboxes[0].key, "Ross");
        for character in &cast {
            let inbox = routing.inbox_of(&world, character);
            assert!(routing.is_inbox_of(&world, character, &inbox));
            assert!(!routing.is_inbox_of(&world, character, &inbox[4..]));
        }
    }

    #[test]
    fn a_card_with_any_name_gets_an_inbox_that_is_valid_on_every_bus() {
        let named = |name: &str, origin| {
            let slug = Slug::of_name(name).unwrap();
            Character {
                origin,
                ..Character::new(slug, name.to_owned())
            }
        };
        let routing = Routing {
            inbox: InboxKind::Character,
            queue: Template::new("q-{Name}").unwrap(),
            ..shared(1)
        };
        let world = Slug::new("friends").unwrap();
        for (name, origin, inbox) in [
            ("Marla Quince", Origin::Catalogue, "q-marla-quince"),
            ("Zoë", Origin::Catalogue, "q-zo"),
            ("Marla", Origin::Catalogue, "q-Marla"),
            ("Marla Quince", Origin::World, "q-Marla Quince"),
        ] {
            let character = named(name, origin);
            assert_eq!(routing.inbox_of(&world, &character), inbox);
            assert!(routing.is_inbox_of(&world, &character, inbox));
        }
    }

    #[test]
    fn an_invalid_routing_template_is_reported_with_the_reason() {
        assert_eq!(
            Template::new("q-{nme}"),
            Err(TemplateError::Unknown("nme".into()))
        );
        assert_eq!(Template::new("q-{Name"), Err(TemplateError::Unclosed));
        assert_eq!(Template::new(""), Err(TemplateError::Form));
    }

    fn shared(shards: u32) -> Routing {
        Routing {
            prefix: String::new(),
            inbox: InboxKind::Shared,
            exchange: "chatter".into(),
            exchange_kind: ExchangeKind::Direct,
            queue: Template::new("{world}.work").unwrap(),
            key: Template::new("work").unwrap(),
            answers: None,
            shards,
        }
    }

    #[test]
    fn work_is_spread_over_the_shards_and_a_character_stays_in_one() {
        let world = Slug::new("chatter").unwrap();
        let inbox = |routing: &Routing, n: usize| {
            let slug = Slug::new(format!("bot{n:03}")).unwrap();
            let character = Character::new(slug.clone(), slug.to_string());
            routing.inbox_of(&world, &character)
        };
        assert_eq!(inbox(&shared(1), 7), "chatter.work");
        let four = shared(4);
        let mut counts = std::collections::BTreeMap::new();
        for n in 0..400 {
            assert_eq!(inbox(&four, n), inbox(&shared(4), n));
            *counts.entry(inbox(&four, n)).or_insert(0) += 1;
        }
        assert_eq!(counts.len(), 4, "{counts:?}");
        assert!(
            counts.values().all(|count| (60..140).contains(count)),
            "{counts:?}"
        );
    }
}
