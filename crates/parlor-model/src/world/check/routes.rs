//! Checks bus names and URL paths.

use super::cast::CheckedCast;
use super::context::CheckContext;
use super::findings::Findings;
use crate::name::Slug;
use crate::spelling::shorten;
use crate::world::file::RoutingTable;
use crate::world::route::PLACEHOLDERS;
use crate::world::{Character, ExchangeKind, InboxKind, Place, Routing, Template};
use std::collections::HashMap;

/// Longest name of a queue or key, in bytes (AMQP 0-9-1, short string).
const NAME_BYTES_MAX: usize = 255;
/// Longest name of an exchange, in bytes; leaves room for what is derived from it.
const EXCHANGE_BYTES_MAX: usize = 120;
/// Longest alias, in bytes.
const ALIAS_BYTES_MAX: usize = 200;
/// Paths that the server itself uses.
const RESERVED_PATHS: [&str; 8] = [
    "/health",
    "/ready",
    "/metrics",
    "/api",
    "/docs",
    "/openapi.json",
    "/reset",
    "/states",
];

/// Checks `[routing]`, given whether the world has bots; `None` if a value without a default is invalid.
pub(super) fn routing(
    meaning: &CheckContext<'_>,
    (table, has_bots): (&RoutingTable, bool),
    world: Option<&Slug>,
    cast: &CheckedCast,
    findings: &mut Findings,
) -> Option<Routing> {
    let exchange = exchange(meaning, table.exchange.name.as_deref(), findings);
    kinds(meaning, table, has_bots, findings);
    let templates = RouteTemplates {
        meaning,
        inbox: table.inbox,
    };
    let (queue, key) = match table.inbox {
        InboxKind::Character => ("{world}.{slug}", "{slug}"),
        InboxKind::Conversation => ("{a}-{b}", "{a}-{b}"),
        InboxKind::Place => ("{place}-messages", "{place}"),
        InboxKind::Shared => ("{world}.work", "work"),
    };
    let queue = templates.check("queue", table.queue.as_deref(), queue, findings);
    let key = templates.check("key", table.key.as_deref(), key, findings);
    answers(meaning, table, findings);
    let world = world?;
    let routing = Routing {
        prefix: String::new(),
        inbox: table.inbox,
        exchange: exchange.unwrap_or_else(|| format!("{world}-exchange")),
        exchange_kind: table.exchange.kind,
        queue: queue?,
        key: key?,
        answers: table.answers.clone(),
        shards: table.shards.unwrap_or(1),
    };
    let is_own = routing.queue.uses("Name") || routing.queue.uses("slug");
    if routing.inbox == InboxKind::Character && is_own {
        inboxes(meaning, &routing, world, cast, findings);
    }
    Some(routing)
}

/// Reports combinations that the schema allows but that can't work.
fn kinds(
    meaning: &CheckContext<'_>,
    table: &RoutingTable,
    has_bots: bool,
    findings: &mut Findings,
) {
    if table.inbox == InboxKind::Conversation && !has_bots {
        findings.add(meaning.at("/routing/inbox"), || {
            (
                "nobody would listen to the inboxes of conversations: bots do, and none come here"
                    .to_owned(),
                "add [mechanics.bots], or use \"character\", \"place\" or \"shared\"".to_owned(),
            )
        });
    }
    if table.inbox == InboxKind::Conversation && table.key.is_some() {
        findings.add(meaning.at("/routing/key"), || {
            (
                "the inbox of a conversation has its name as key".to_owned(),
                "leave 'key' out".to_owned(),
            )
        });
    }
    if table.inbox != InboxKind::Shared && table.shards.is_some() {
        findings.add(meaning.at("/routing/shards"), || {
            (
                "only inboxes that all share can be several".to_owned(),
                "leave 'shards' out, or set inbox = \"shared\"".to_owned(),
            )
        });
    }
    let is_apart = table.inbox != InboxKind::Shared;
    if is_apart && table.exchange.kind == ExchangeKind::Fanout {
        findings.add(meaning.at("/routing/exchange/type"), || {
            (
                "a fanout exchange would hand every message to everybody".to_owned(),
                "use \"direct\" or \"topic\", or inbox = \"shared\"".to_owned(),
            )
        });
    }
}

fn answers(meaning: &CheckContext<'_>, table: &RoutingTable, findings: &mut Findings) {
    let Some(name) = &table.answers else {
        return;
    };
    let at = meaning.at("/routing/answers");
    if let Some(wrong) = reserved(name) {
        findings.add(at, || format!("'answers' {wrong}"));
    }
    if name.chars().any(char::is_control) {
        findings.add(at, || "'answers' has a control character".to_owned());
    }
    if table.inbox != InboxKind::Shared {
        findings.add(at, || {
            (
                "people can only write to an inbox that all characters share".to_owned(),
                "set inbox = \"shared\"".to_owned(),
            )
        });
    }
    if table.queue.as_deref() == Some(name) {
        findings.add(at, || {
            "answers need an inbox of their own: 'queue' has this name".to_owned()
        });
    }
}

fn exchange(
    meaning: &CheckContext<'_>,
    name: Option<&str>,
    findings: &mut Findings,
) -> Option<String> {
    let name = name?;
    let wrong = if name.len() > EXCHANGE_BYTES_MAX {
        Some(format!("has more than {EXCHANGE_BYTES_MAX} bytes"))
    } else if name.chars().any(char::is_control) {
        Some("has a control character".to_owned())
    } else {
        reserved(name)
    };
    if let Some(wrong) = wrong {
        findings.add(meaning.at("/routing/exchange/name"), || {
            format!("the exchange's name {wrong}")
        });
    }
    Some(name.to_owned())
}

/// Rejects names that the broker reserves.
fn reserved(name: &str) -> Option<String> {
    name.starts_with("amq.")
        .then(|| "begins with 'amq.', which RabbitMQ keeps for itself".to_owned())
}

struct RouteTemplates<'a> {
    meaning: &'a CheckContext<'a>,
    inbox: InboxKind,
}

impl RouteTemplates<'_> {
    fn check(
        &self,
        key: &str,
        text: Option<&str>,
        default: &str,
        findings: &mut Findings,
    ) -> Option<Template> {
        let at = self.meaning.at(&format!("/routing/{key}"));
        let template = Template::new(text.unwrap_or(default))
            .map_err(|error| findings.add(at, || format!("'{key}': {error}")))
            .ok()?;
        if let Some(wrong) = reserved(text.unwrap_or_default()) {
            findings.add(at, || format!("'{key}' {wrong}"));
        }
        match self.inbox {
            InboxKind::Character => self.for_characters(key, &template, at, findings),
            InboxKind::Place => self.for_places(key, &template, at, findings),
            InboxKind::Conversation => self.for_conversations(key, &template, at, findings),
            InboxKind::Shared => {}
        }
        Some(template)
    }

    /// The template must give each pair a distinct name, and use only a pair's placeholders.
    fn for_conversations(
        &self,
        key: &str,
        template: &Template,
        at: usize,
        findings: &mut Findings,
    ) {
        if !template.uses("a") || !template.uses("b") {
            findings.add(at, || {
                (
                    format!("'{key}' is the same for several pairs"),
                    "use {a} and {b} in it: who opened the conversation, and with whom".to_owned(),
                )
            });
        }
        self.only(key, template, &["a", "b", "world"], at, findings);
    }

    /// The template must give each place a distinct name, and use only a place's placeholders.
    fn for_places(&self, key: &str, template: &Template, at: usize, findings: &mut Findings) {
        if !template.uses("place") {
            findings.add(at, || {
                (
                    format!("'{key}' is the same for every place"),
                    "use {place} in it".to_owned(),
                )
            });
        }
        self.only(key, template, &["place", "world"], at, findings);
    }

    /// The template must give each character a distinct name, and use only a character's placeholders.
    fn for_characters(&self, key: &str, template: &Template, at: usize, findings: &mut Findings) {
        if !template.uses("Name") && !template.uses("slug") {
            findings.add(at, || {
                (
                    format!("'{key}' is the same for every character"),
                    "use {Name} or {slug} in it, or set inbox to something else than \"character\""
                        .to_owned(),
                )
            });
        }
        self.only(key, template, &["Name", "slug", "world"], at, findings);
    }

    /// Checks that the template uses only the `known` placeholders.
    fn only(
        &self,
        key: &str,
        template: &Template,
        known: &[&str],
        at: usize,
        findings: &mut Findings,
    ) {
        let whose = match self.inbox {
            InboxKind::Character => "a character",
            InboxKind::Conversation => "a conversation",
            InboxKind::Place => "a place",
            InboxKind::Shared => "everybody",
        };
        let strange = PLACEHOLDERS.iter().filter(|name| !known.contains(name));
        for placeholder in strange.filter(|name| template.uses(name)) {
            findings.add(at, || {
                let known: Vec<_> = known.iter().map(|name| format!("{{{name}}}")).collect();
                let known = match known.split_last() {
                    Some((last, others)) => format!("{} and {last}", others.join(", ")),
                    None => String::new(),
                };
                (
                    format!("'{key}' uses {{{placeholder}}}, which an inbox of {whose} has not"),
                    format!("use {known}"),
                )
            });
        }
    }
}

/// Checks that each character's inbox is unique and has a name that a broker accepts.
fn inboxes(
    meaning: &CheckContext<'_>,
    routing: &Routing,
    world: &Slug,
    cast: &CheckedCast,
    findings: &mut Findings,
) {
    let dead_letters = routing.topology(world, &[]).dead_letters;
    let mut owners: HashMap<String, &str> = HashMap::with_capacity(cast.characters.len());
    owners.insert(dead_letters, "the dead letters");
    for character in &cast.characters {
        let inbox = routing.inbox_of(world, character);
        let longest = inbox.len().max(fill(&routing.key, world, character).len());
        if longest > NAME_BYTES_MAX {
            findings.add(meaning.at("/routing/queue"), || {
                (
                    format!(
                        "the queue or key of '{}' has {longest} bytes, but at most {NAME_BYTES_MAX} fit",
                        shorten(&character.name)
                    ),
                    "use {slug} in the templates, and only once".to_owned(),
                )
            });
        }
        if let Some(other) = owners.insert(inbox, &character.name) {
            findings.add(meaning.at("/routing/queue"), || {
                (
                    format!(
                        "'{}' has the same queue as {}",
                        shorten(&character.name),
                        shorten(other)
                    ),
                    "put a sign like '.' between the parts of the template".to_owned(),
                )
            });
        }
    }
}

/// Checks that each place's inbox is unique and has a name that a broker accepts.
pub(super) fn of_places(
    meaning: &CheckContext<'_>,
    routing: &Routing,
    world: &Slug,
    places: &[Place],
    findings: &mut Findings,
) {
    let dead_letters = routing.topology(world, &[]).dead_letters;
    let mut owners: HashMap<String, &str> = HashMap::with_capacity(places.len());
    owners.insert(dead_letters, "the dead letters");
    for place in places {
        let (inbox, key) = routing.of_place(world, place);
        let inbox = place.queue.clone().unwrap_or(inbox);
        let at = || meaning.at("/routing/queue");
        if inbox.len().max(key.len()) > NAME_BYTES_MAX {
            let name = shorten(&place.name);
            findings.add(at(), || {
                (
                    format!("the queue or key of '{name}' has more than {NAME_BYTES_MAX} bytes"),
                    "use {place} in the templates, and only once".to_owned(),
                )
            });
        }
        if let Some(wrong) = reserved(&inbox) {
            findings.add(at(), || format!("the queue of a place {wrong}"));
        }
        if let Some(other) = owners.insert(inbox, &place.name) {
            let (name, other) = (shorten(&place.name), shorten(other));
            findings.add(at(), || {
                (
                    format!("'{name}' has the same queue as {other}"),
                    "give one of them another: queue = \"..\"".to_owned(),
                )
            });
        }
    }
}

fn fill(template: &Template, world: &Slug, character: &Character) -> String {
    template.fill(&[
        ("Name", &character.name),
        ("slug", character.slug.as_str()),
        ("world", world.as_str()),
    ])
}

/// Checks the paths that start a conversation.
pub(super) fn aliases(
    meaning: &CheckContext<'_>,
    aliases: Vec<String>,
    findings: &mut Findings,
) -> Vec<String> {
    for (index, alias) in aliases.iter().enumerate() {
        let twice = aliases.iter().take(index).any(|other| other == alias);
        let wrong = if twice {
            Some("is there twice".to_owned())
        } else {
            wrong_alias(alias)
        };
        if let Some(wrong) = wrong {
            findings.add(meaning.at(&format!("/trigger/aliases/{index}")), || {
                (
                    format!("the alias '{}' {wrong}", shorten(alias)),
                    "write a path of your own, like /start-talking".to_owned(),
                )
            });
        }
    }
    aliases
}

/// What is wrong with an alias, worded as the end of a sentence. Allows the unreserved characters of RFC 3986.
fn wrong_alias(alias: &str) -> Option<String> {
    let Some(path) = alias.strip_prefix('/') else {
        return Some("does not begin with a slash".to_owned());
    };
    let good = |c: char| c.is_ascii_alphanumeric() || "-._~/".contains(c);
    if let Some(odd) = path.chars().find(|c| !good(*c)) {
        let odd = odd.escape_default();
        return Some(format!(
            "has '{odd}': only letters, digits and - . _ ~ / are allowed"
        ));
    }
    if path.split('/').any(|part| matches!(part, "" | "." | "..")) {
        return Some("has an empty part".to_owned());
    }
    if alias.len() > ALIAS_BYTES_MAX {
        return Some(format!("has more than {ALIAS_BYTES_MAX} characters"));
    }
    RESERVED_PATHS
        .iter()
        .find(|reserved| {
            alias
                .strip_prefix(**reserved)
                .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        })
        .map(|reserved| format!("collides with {reserved}, a path of the server"))
}
