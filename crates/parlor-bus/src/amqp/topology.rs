//! Declared topologies, remembered for reconnects, and the route to each inbox.

use super::connection::AmqpConnection;
use super::fault;
use super::wire::{long, short};
use futures::{TryStreamExt, stream};
use lapin::options::{
    ExchangeDeclareOptions, ExchangeDeleteOptions, QueueBindOptions, QueueDeclareOptions,
    QueueDeleteOptions,
};
use lapin::types::{AMQPValue, FieldTable, MAX_SHORT_STRING_LENGTH, ShortString};
use lapin::{Channel, Queue};
use parking_lot::Mutex;
use parlor_model::Slug;
use parlor_model::steps::topology::{Binding, ExchangeKind, Topology};
use parlor_ports::{PortError, PortResult};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// The broker deletes a conversation's inbox after this many milliseconds without a consumer, since its owner must
/// be gone. This is longer than any outage after which the conversation would be resumed.
const ABANDONED_INBOX_EXPIRY_MS: u32 = 600_000;
/// Maximum number of declarations in flight.
const DECLARING_MAX: usize = 128;

/// How to reach exactly one inbox.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct QueueRoute {
    pub(super) exchange: ShortString,
    pub(super) key: ShortString,
    /// Where its dead letters go.
    pub(super) dead_letters: ShortString,
}

/// All topologies that were declared through this bus.
#[derive(Debug, Default)]
pub(super) struct Topologies {
    all: Vec<Topology>,
    routes: HashMap<String, Arc<QueueRoute>>,
    /// The inboxes that come and go with their consumers. Another process may have deleted one on purpose.
    transient: HashSet<String>,
}

impl Topologies {
    pub(super) fn route(&self, inbox: &str) -> Option<Arc<QueueRoute>> {
        self.routes.get(inbox).cloned()
    }

    /// The dead-letter queue of a world, even one that was not declared through this bus.
    pub(super) fn dead_letters_of(&self, world: &Slug) -> ShortString {
        match self.all.iter().find(|topology| topology.world == *world) {
            Some(topology) => short(&topology.dead_letters),
            None => short(&format!("{world}-dead-letters")),
        }
    }

    /// Adds a topology. If one with the same setup is known, only the new bindings are added to that one.
    pub(super) fn remember(&mut self, topology: &Topology) {
        let known = self
            .all
            .iter_mut()
            .find(|known| has_same_setup(known, topology));
        if let Some(known) = known {
            let known_bindings: HashSet<_> = known
                .inboxes
                .iter()
                .map(|binding| (&binding.inbox, &binding.key))
                .collect();
            let mut new_bindings = topology.inboxes.clone();
            new_bindings
                .retain(|binding| !known_bindings.contains(&(&binding.inbox, &binding.key)));
            known.inboxes.extend(new_bindings);
        } else {
            self.all.push(topology.clone());
        }
        self.routes = build_routes(&self.all);
    }

    pub(super) fn remember_transient(&mut self, topology: &Topology) {
        let inboxes = topology.inboxes.iter().map(|binding| binding.inbox.clone());
        self.transient.extend(inboxes);
        self.remember(topology);
    }

    /// Whether a sender should create this inbox again if it is missing. That is not so for a transient inbox, nor
    /// for one that has been forgotten, which can happen while a message to it is in flight.
    pub(super) fn is_permanent(&self, inbox: &str) -> bool {
        self.routes.contains_key(inbox) && !self.transient.contains(inbox)
    }

    /// The topologies to declare again when something is missing. Of the transient inboxes, they contain only those
    /// in `consumed`.
    pub(super) fn to_redeclare(&self, consumed: &[String]) -> Vec<Topology> {
        let consumed: HashSet<&String> = consumed.iter().collect();
        let mut all = self.all.clone();
        for topology in &mut all {
            topology.inboxes.retain(|binding| {
                self.is_permanent(&binding.inbox) || consumed.contains(&binding.inbox)
            });
        }
        all
    }

    pub(super) fn forget(&mut self, world: &Slug, inboxes: &[String]) {
        for inbox in inboxes {
            self.transient.remove(inbox);
        }
        let gone: HashSet<&String> = inboxes.iter().collect();
        for topology in self
            .all
            .iter_mut()
            .filter(|topology| topology.world == *world)
        {
            topology
                .inboxes
                .retain(|binding| !gone.contains(&binding.inbox));
        }
        self.routes = build_routes(&self.all);
    }
}

/// True if two topologies declare the same things for the same world, apart from their inboxes.
fn has_same_setup(known: &Topology, other: &Topology) -> bool {
    known.world == other.world
        && known.is_transient == other.is_transient
        && known.exchange == other.exchange
        && known.exchange_kind == other.exchange_kind
        && known.dead_letters == other.dead_letters
}

/// Routes a message through the world's exchange if its key matches only that inbox. Otherwise (fan-out, patterns, a
/// key shared by several inboxes) uses the default exchange and the queue's name.
fn build_routes(all: &[Topology]) -> HashMap<String, Arc<QueueRoute>> {
    let mut inboxes_by_key: HashMap<(&str, &str), HashSet<&str>> = HashMap::new();
    // On these exchanges a key may match several inboxes. The empty name stands for the default exchange.
    let mut ambiguous_exchanges: HashSet<&str> = HashSet::from([""]);
    for topology in all {
        for Binding { inbox, key } in &topology.inboxes {
            inboxes_by_key
                .entry((&topology.exchange, key))
                .or_default()
                .insert(inbox);
            let is_pattern =
                topology.exchange_kind == ExchangeKind::Topic && key.contains(['*', '#']);
            if is_pattern || topology.exchange_kind == ExchangeKind::Fanout {
                ambiguous_exchanges.insert(&topology.exchange);
            }
        }
    }

    let mut routes = HashMap::new();
    for topology in all {
        let exchange = topology.exchange.as_str();
        for Binding { inbox, key } in &topology.inboxes {
            let is_key_unique = !ambiguous_exchanges.contains(exchange)
                && inboxes_by_key
                    .get(&(exchange, key.as_str()))
                    .is_some_and(|inboxes| inboxes.len() == 1);
            let (exchange, key) = if is_key_unique {
                (exchange, key)
            } else {
                ("", inbox)
            };
            let dead_letters = short(&topology.dead_letters);
            let route = QueueRoute {
                exchange: short(exchange),
                key: short(key),
                dead_letters,
            };
            routes.insert(inbox.clone(), Arc::new(route));
        }
    }
    routes
}

/// Creates whatever is missing from `topology`.
pub(super) async fn declare(connection: &AmqpConnection, topology: &Topology) -> PortResult<()> {
    check_names(topology)?;
    create_missing(connection, topology)
        .await
        .map_err(|error| fault::declaring(topology.world.as_str(), &error))
}

/// Declares a topology's exchange, its queue of dead letters and its inboxes, on a new channel.
async fn create_missing(connection: &AmqpConnection, topology: &Topology) -> lapin::Result<()> {
    let channel = connection.channel().await?;

    if !topology.exchange.is_empty() {
        let options = ExchangeDeclareOptions {
            durable: true,
            ..Default::default()
        };
        let name = short(&topology.exchange);
        let kind = kind_of(topology.exchange_kind);
        channel
            .exchange_declare(name, kind, options, FieldTable::default())
            .await?;
    }
    let channel = declare_dead_letters(connection, channel, topology).await?;
    declare_inboxes(&channel, topology).await
}

/// Declares a topology's inboxes concurrently. If the broker refuses one, that refusal is the error.
async fn declare_inboxes(channel: &Channel, topology: &Topology) -> lapin::Result<()> {
    // An error that is not a refusal is returned only if no refusal explains it.
    let other_error = Mutex::new(None);
    stream::iter(topology.inboxes.iter().map(Ok))
        .try_for_each_concurrent(DECLARING_MAX, |binding| {
            let declaring = declare_inbox(channel, topology, binding);
            let other_error = &other_error;
            async move {
                match declaring.await {
                    // The broker closes the channel when it refuses one declaration. That fails the others too,
                    // sometimes before the refusal itself arrives.
                    Err(error) if fault::code(&error).is_none() => {
                        *other_error.lock() = Some(error);
                        Ok(())
                    }
                    done => done,
                }
            }
        })
        .await?;
    match other_error.into_inner() {
        Some(error) => Err(error),
        None => Ok(()),
    }
}

/// Declares the dead-letter queue. An existing queue is accepted as it is, since it may have been created with its
/// own limit. Returns an open channel, because the broker closes the original on a refusal.
async fn declare_dead_letters(
    connection: &AmqpConnection,
    channel: Channel,
    topology: &Topology,
) -> lapin::Result<Channel> {
    let name = short(&topology.dead_letters);
    let options = QueueDeclareOptions::durable();
    let declared = channel
        .queue_declare(name.clone(), options, FieldTable::default())
        .await;
    match declared {
        Err(error) if fault::code(&error) == Some(fault::PRECONDITION_FAILED) => {
            let new_channel = connection.channel().await?;
            inspect(&new_channel, name).await?;
            Ok(new_channel)
        }
        declared => declared.map(|_| channel),
    }
}

/// Asks for a queue's counts without creating it. If it is missing, the broker closes the channel.
pub(super) async fn inspect(channel: &Channel, queue: ShortString) -> lapin::Result<Queue> {
    let passive = QueueDeclareOptions::durable().passive();
    channel
        .queue_declare(queue, passive, FieldTable::default())
        .await
}

/// Deletes queues along with their messages.
pub(super) async fn delete(connection: &AmqpConnection, inboxes: &[String]) -> PortResult<()> {
    let failed = |error| PortError::retryable("can't delete queues", error);
    let channel = connection.channel().await.map_err(failed)?;
    stream::iter(inboxes.iter().map(Ok))
        .try_for_each_concurrent(DECLARING_MAX, |inbox| {
            let deleted = channel.queue_delete(short(inbox), QueueDeleteOptions::default());
            async { deleted.await.map(|_| ()) }
        })
        .await
        .map_err(failed)
}

/// Deletes an exchange, unless it is the broker's own.
pub(super) async fn delete_exchange(connection: &AmqpConnection, name: &str) -> PortResult<()> {
    if name.is_empty() || name.starts_with("amq.") {
        return Ok(());
    }
    let failed = |error| PortError::retryable("can't delete an exchange", error);
    let channel = connection.channel().await.map_err(failed)?;
    channel
        .exchange_delete(short(name), ExchangeDeleteOptions::default())
        .await
        .map_err(failed)
}

/// Declares an inbox's queue, and binds it to the topology's exchange unless that is the default one.
async fn declare_inbox(
    channel: &Channel,
    topology: &Topology,
    binding: &Binding,
) -> lapin::Result<()> {
    // Messages rejected by another client's consumer are dead-lettered too.
    let mut arguments = FieldTable::default();
    arguments.insert(short("x-dead-letter-exchange"), long(""));
    let dead_letters = long(topology.dead_letters.clone());
    arguments.insert(short("x-dead-letter-routing-key"), dead_letters);
    if topology.is_transient {
        arguments.insert(
            short("x-expires"),
            AMQPValue::LongUInt(ABANDONED_INBOX_EXPIRY_MS),
        );
    }

    let queue = short(&binding.inbox);
    channel
        .queue_declare(queue.clone(), QueueDeclareOptions::durable(), arguments)
        .await?;
    if topology.exchange.is_empty() {
        return Ok(());
    }

    let exchange = short(&topology.exchange);
    let key = short(&binding.key);
    let options = QueueBindOptions::default();
    let arguments = FieldTable::default();
    channel
        .queue_bind(queue, exchange, key, options, arguments)
        .await
}

fn check_names(topology: &Topology) -> PortResult<()> {
    let too_long = topology
        .inboxes
        .iter()
        .flat_map(|binding| [&binding.inbox, &binding.key])
        .chain([&topology.exchange, &topology.dead_letters])
        .find(|name| name.len() > MAX_SHORT_STRING_LENGTH);
    let Some(name) = too_long else {
        return Ok(());
    };
    let context = format!("can't declare the queues of world '{}'", topology.world);
    let start: String = name.chars().take(60).collect();
    let bytes = name.len();
    let why = format!("'{start}..' has {bytes} bytes, AMQP allows {MAX_SHORT_STRING_LENGTH}");
    let remedy = "shorten the template in [routing]";
    Err(PortError::terminal(&context, format!("{why}: {remedy}")))
}

fn kind_of(kind: ExchangeKind) -> lapin::ExchangeKind {
    match kind {
        ExchangeKind::Direct => lapin::ExchangeKind::Direct,
        ExchangeKind::Topic => lapin::ExchangeKind::Topic,
        ExchangeKind::Fanout => lapin::ExchangeKind::Fanout,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn topology(kind: ExchangeKind, bindings: &[(&str, &str)]) -> Topology {
        let bind = |(inbox, key): &(&str, &str)| Binding {
            inbox: (*inbox).into(),
            key: (*key).into(),
        };
        Topology {
            world: Slug::new("friends").unwrap(),
            exchange: "friends-exchange".into(),
            exchange_kind: kind,
            inboxes: bindings.iter().map(bind).collect(),
            dead_letters: "friends-dead-letters".into(),
            cast_group: "friends-cast".into(),
            is_transient: false,
        }
    }

    fn way(kind: ExchangeKind, bindings: &[(&str, &str)], inbox: &str) -> (String, String) {
        let mut all = Topologies::default();
        all.remember(&topology(kind, bindings));
        let route = all.route(inbox).unwrap();
        (route.exchange.to_string(), route.key.to_string())
    }

    #[test]
    fn a_message_goes_through_the_worlds_exchange_with_the_characters_key() {
        let two = [("q-Ross", "Ross"), ("q-Joey", "Joey")];
        let expected = ("friends-exchange".to_owned(), "Ross".to_owned());
        assert_eq!(way(ExchangeKind::Direct, &two, "q-Ross"), expected);
        assert_eq!(way(ExchangeKind::Topic, &two, "q-Ross"), expected);
    }

    #[test]
    fn a_key_that_matches_several_inboxes_is_not_used() {
        let by_name = (String::new(), "q-Ross".to_owned());
        let two = [("q-Ross", "Ross"), ("q-Joey", "Joey")];
        assert_eq!(way(ExchangeKind::Fanout, &two, "q-Ross"), by_name);
        let same = [("q-Ross", "all"), ("q-Joey", "all")];
        assert_eq!(way(ExchangeKind::Direct, &same, "q-Ross"), by_name);
        let pattern = [("q-Ross", "Ross"), ("q-Joey", "#")];
        assert_eq!(way(ExchangeKind::Topic, &pattern, "q-Ross"), by_name);
    }

    #[test]
    fn a_transient_inbox_is_redeclared_only_for_its_consumer() {
        let mut all = Topologies::default();
        all.remember(&topology(ExchangeKind::Direct, &[("q-Ross", "Ross")]));
        let bots = [("bot-a", "a"), ("bot-b", "b")];
        all.remember_transient(&topology(ExchangeKind::Direct, &bots));
        let redeclared = |consumed: &[String]| -> Vec<String> {
            let inboxes = all.to_redeclare(consumed).remove(0).inboxes;
            inboxes.into_iter().map(|binding| binding.inbox).collect()
        };

        assert_eq!(redeclared(&[]), ["q-Ross"]);
        assert_eq!(redeclared(&["bot-b".to_owned()]), ["q-Ross", "bot-b"]);
    }

    #[test]
    fn declaring_more_inboxes_keeps_the_earlier_ones() {
        let mut all = Topologies::default();
        all.remember(&topology(ExchangeKind::Direct, &[("q-Ross", "Ross")]));
        all.remember(&topology(ExchangeKind::Direct, &[("q-Joey", "Joey")]));
        assert_eq!(all.all.len(), 1);
        assert!(all.route("q-Ross").is_some() && all.route("q-Joey").is_some());
    }
}
