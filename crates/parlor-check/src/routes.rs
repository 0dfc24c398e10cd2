//! Checks bus names and URL paths.

use super::cast::CheckedCast;
use super::context::CheckContext;
use parlor_model::steps::topology::ExchangeKind;
use parlor_model::text::name::Slug;
use parlor_model::text::spelling::shorten;
use parlor_world::file::RoutingTable;
use parlor_world::route::PLACEHOLDERS;
use parlor_world::{InboxKind, Place, Routing, Template};
use std::collections::HashMap;

/// The maximum length of a queue's name or a key, in bytes (AMQP 0-9-1, short string).
const NAME_BYTES_MAX: usize = 255;
/// The maximum length of an exchange's name, in bytes. It leaves space for the names that are
/// derived from it.
const EXCHANGE_BYTES_MAX: usize = 120;
/// The maximum length of an alias, in bytes.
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
    context: &CheckContext<'_>,
    table: &RoutingTable,
    has_bots: bool,
    world: Option<&Slug>,
    cast: &CheckedCast,
) -> Option<Routing> {
    let exchange = checked_exchange_name(context, table.exchange.name.as_deref());
    check_combinations(context, table, has_bots);

    let (default_queue, default_key) = match table.inbox {
        InboxKind::Character => ("{world}.{slug}", "{slug}"),
        InboxKind::Conversation => ("{a}-{b}", "{a}-{b}"),
        InboxKind::Place => ("{place}-messages", "{place}"),
        InboxKind::Shared => ("{world}.work", "work"),
    };
    let queue = table.queue.as_deref().unwrap_or(default_queue);
    let queue = checked_template(context, table.inbox, "queue", queue);
    let key = table.key.as_deref().unwrap_or(default_key);
    let key = checked_template(context, table.inbox, "key", key);
    check_answers_inbox(context, table);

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

    if routing.inbox == InboxKind::Character && routing.has_distinct_inboxes() {
        check_character_inboxes(context, &routing, world, cast);
    }
    Some(routing)
}

/// Reports combinations that the schema allows but that can't work.
fn check_combinations(context: &CheckContext<'_>, table: &RoutingTable, has_bots: bool) {
    if table.inbox == InboxKind::Conversation && !has_bots {
        let message = "only bots listen to the inboxes of conversations, and this world has none";
        let help = "add [mechanics.bots], or use \"character\", \"place\" or \"shared\"";
        context.report_with_help("/routing/inbox", message, help);
    }
    if table.inbox == InboxKind::Conversation && table.key.is_some() {
        let message = "a conversation's inbox uses its own name as the key";
        context.report_with_help("/routing/key", message, "leave 'key' out");
    }
    if table.inbox != InboxKind::Shared && table.shards.is_some() {
        let message = "only a shared inbox can be split into shards";
        let help = "leave 'shards' out, or set inbox = \"shared\"";
        context.report_with_help("/routing/shards", message, help);
    }
    let has_separate_inboxes = table.inbox != InboxKind::Shared;
    if has_separate_inboxes && table.exchange.kind == ExchangeKind::Fanout {
        let message = "a fanout exchange would hand every message to everybody";
        let help = "use \"direct\" or \"topic\", or inbox = \"shared\"";
        context.report_with_help("/routing/exchange/type", message, help);
    }
}

/// Checks the name of the inbox for answers, if the world has one.
fn check_answers_inbox(context: &CheckContext<'_>, table: &RoutingTable) {
    let Some(name) = &table.answers else {
        return;
    };
    let at = "/routing/answers";
    if let Some(problem) = reserved_name_problem(name) {
        context.report(at, format!("'answers' {problem}"));
    }
    if name.chars().any(char::is_control) {
        context.report(at, "'answers' has a control character");
    }
    if table.inbox != InboxKind::Shared {
        let message = "people can only write to an inbox that all characters share";
        context.report_with_help(at, message, "set inbox = \"shared\"");
    }
    if table.queue.as_deref() == Some(name) {
        let message = "answers need an inbox of their own: 'queue' has this name";
        context.report(at, message);
    }
}

/// Checks the exchange's name, if the file sets one, and returns it even if it is invalid.
fn checked_exchange_name(context: &CheckContext<'_>, name: Option<&str>) -> Option<String> {
    let name = name?;
    let problem = if name.len() > EXCHANGE_BYTES_MAX {
        Some(format!("has more than {EXCHANGE_BYTES_MAX} bytes"))
    } else if name.chars().any(char::is_control) {
        Some("has a control character".to_owned())
    } else {
        reserved_name_problem(name)
    };
    if let Some(problem) = problem {
        let message = format!("the exchange's name {problem}");
        context.report("/routing/exchange/name", message);
    }
    Some(name.to_owned())
}

/// Says what is wrong with a name that the broker reserves, worded as the end of a sentence.
fn reserved_name_problem(name: &str) -> Option<String> {
    name.starts_with("amq.")
        .then(|| "begins with 'amq.', which RabbitMQ reserves".to_owned())
}

/// Checks the template under `key`: it must give each inbox a distinct name, and use only the placeholders of that
/// kind of inbox.
fn checked_template(
    context: &CheckContext<'_>,
    inbox: InboxKind,
    key: &str,
    text: &str,
) -> Option<Template> {
    let at = &format!("/routing/{key}");
    let template = Template::new(text)
        .map_err(|error| context.report(at, format!("'{key}': {error}")))
        .ok()?;
    if let Some(problem) = reserved_name_problem(text) {
        context.report(at, format!("'{key}' {problem}"));
    }

    let report_same_for = |whom: &str, help| {
        context.report_with_help(at, format!("'{key}' is the same for {whom}"), help);
    };
    let (owner, placeholders): (_, &[&str]) = match inbox {
        InboxKind::Character => {
            if !template.uses("Name") && !template.uses("slug") {
                let help = "use {Name} or {slug} in it, or set inbox to something other than \"character\"";
                report_same_for("every character", help);
            }
            ("a character", &["Name", "slug"])
        }
        InboxKind::Conversation => {
            if !template.uses("a") || !template.uses("b") {
                let help = "use {a} and {b} in it: who opened the conversation, and with whom";
                report_same_for("several pairs", help);
            }
            ("a conversation", &["a", "b"])
        }
        InboxKind::Place => {
            if !template.uses("place") {
                report_same_for("every place", "use {place} in it");
            }
            ("a place", &["place"])
        }
        InboxKind::Shared => return Some(template),
    };

    let is_foreign =
        |name: &&str| template.uses(name) && *name != "world" && !placeholders.contains(name);
    for name in PLACEHOLDERS.into_iter().filter(is_foreign) {
        let message = format!("'{key}' uses {{{name}}}, which the inbox of {owner} doesn't have");
        context.report_with_help(at, message, &placeholder_advice(placeholders));
    }
    Some(template)
}

/// Advises to use only these placeholders, and `{world}`, which every inbox has.
fn placeholder_advice(placeholders: &[&str]) -> String {
    let allowed: Vec<_> = placeholders
        .iter()
        .map(|allowed| format!("{{{allowed}}}"))
        .collect();
    format!("use {} and {{world}}", allowed.join(", "))
}

/// Checks that each character's inbox is unique and has a name that a broker accepts.
fn check_character_inboxes(
    context: &CheckContext<'_>,
    routing: &Routing,
    world: &Slug,
    cast: &CheckedCast,
) {
    let dead_letters = routing.topology(world, &[]).dead_letters;
    let mut owners: HashMap<String, &str> = HashMap::with_capacity(cast.characters.len());
    owners.insert(dead_letters, "the dead letters");

    for character in &cast.characters {
        let inbox = routing.inbox_of(world, character);
        let longest = inbox.len().max(routing.key_of(world, character).len());
        if longest > NAME_BYTES_MAX {
            let message = format!(
                "the queue or key of '{}' has {longest} bytes, but at most {NAME_BYTES_MAX} are allowed",
                shorten(&character.name)
            );
            let help = "use {slug} in the templates, and only once";
            context.report_with_help("/routing/queue", message, help);
        }
        if let Some(other) = owners.insert(inbox, &character.name) {
            let name = shorten(&character.name);
            let other = shorten(other);
            let message = format!("'{name}' has the same queue as {other}");
            let help = "put a separator like '.' between the parts of the template";
            context.report_with_help("/routing/queue", message, help);
        }
    }
}

/// Checks that each place's inbox is unique and has a name that a broker accepts.
pub(super) fn check_place_inboxes(
    context: &CheckContext<'_>,
    routing: &Routing,
    world: &Slug,
    places: &[Place],
) {
    let dead_letters = routing.topology(world, &[]).dead_letters;
    let mut owners: HashMap<String, &str> = HashMap::with_capacity(places.len());
    owners.insert(dead_letters, "the dead letters");

    for place in places {
        let (inbox, key) = routing.inbox_and_key_of_place(world, place);
        let inbox = place.queue.clone().unwrap_or(inbox);
        let at = "/routing/queue";
        if inbox.len().max(key.len()) > NAME_BYTES_MAX {
            let name = shorten(&place.name);
            let message =
                format!("the queue or key of '{name}' has more than {NAME_BYTES_MAX} bytes");
            context.report_with_help(at, message, "use {place} in the templates, and only once");
        }
        if let Some(problem) = reserved_name_problem(&inbox) {
            context.report(at, format!("the queue of a place {problem}"));
        }
        if let Some(other) = owners.insert(inbox, &place.name) {
            let name = shorten(&place.name);
            let other = shorten(other);
            let message = format!("'{name}' has the same queue as {other}");
            context.report_with_help(at, message, "give one of them another: queue = \"..\"");
        }
    }
}

/// Checks the paths that start a conversation.
pub(super) fn check_aliases(context: &CheckContext<'_>, aliases: &[String]) {
    for (index, alias) in aliases.iter().enumerate() {
        let problem = if aliases[..index].contains(alias) {
            Some("is there twice".to_owned())
        } else {
            alias_problem(alias)
        };
        if let Some(problem) = problem {
            let at = &format!("/trigger/aliases/{index}");
            let message = format!("the alias '{}' {problem}", shorten(alias));
            context.report_with_help(at, message, "write a path of your own, like /start-talking");
        }
    }
}

/// What is wrong with an alias, worded as the end of a sentence. Allows the unreserved characters of RFC 3986.
fn alias_problem(alias: &str) -> Option<String> {
    let Some(path) = alias.strip_prefix('/') else {
        return Some("does not begin with a slash".to_owned());
    };
    let invalid_char = path
        .chars()
        .find(|c| !c.is_ascii_alphanumeric() && !"-._~/".contains(*c));
    if let Some(invalid_char) = invalid_char {
        let escaped = invalid_char.escape_default();
        return Some(format!(
            "has '{escaped}': only letters, digits and - . _ ~ / are allowed"
        ));
    }
    if path.split('/').any(|part| matches!(part, "" | "." | "..")) {
        return Some("has an empty part".to_owned());
    }
    if alias.len() > ALIAS_BYTES_MAX {
        return Some(format!("has more than {ALIAS_BYTES_MAX} characters"));
    }
    let first = path.split('/').next();
    let reserved = RESERVED_PATHS
        .iter()
        .find(|reserved| reserved.strip_prefix('/') == first)?;
    Some(format!("collides with {reserved}, a path of the server"))
}
