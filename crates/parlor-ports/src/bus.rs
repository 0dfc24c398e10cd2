//! The bus port: how envelopes reach inboxes.
//!
//! A bus delivers **at least once**: it hands an accepted envelope to the inbox's consumers until one of them
//! settles it. Order is preserved within an inbox for the envelopes of one conversation, as long as nothing is
//! released or consumed by several consumers. A bus whose [`BusCapabilities::is_durable`] is false keeps nothing across
//! a restart of its process, so an envelope's outbox row stays until the delivery is settled.

use crate::error::PortResult;
use crate::faults::FaultSwitches;
use crate::server::ServerReport;
use async_trait::async_trait;
use bytes::Bytes;
use chrono::{DateTime, Utc};
use parlor_model::steps::topology::Topology;
use parlor_model::{Envelope, EventId, Slug};
use serde::Serialize;
use std::sync::Arc;
use uuid::Uuid;

/// What a bus can do, asked once at start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BusCapabilities {
    /// A display name: `embedded`, `amqp`, `kafka`.
    pub name: &'static str,
    /// Keeps accepted envelopes across a restart of any process.
    pub is_durable: bool,
    /// Several processes can share it, so that roles can run separately.
    pub is_shared: bool,
    /// Inboxes can be created and removed for each conversation.
    pub has_transient_inboxes: bool,
}

/// An envelope and where it goes.
#[derive(Debug, Clone)]
pub struct OutgoingEnvelope {
    /// A declared inbox.
    pub inbox: String,
    pub envelope: Arc<Envelope>,
}

#[derive(Debug, Clone)]
pub struct SubscribeOptions {
    /// The consumer's name, for people and as Kafka's group: members of a group share an inbox.
    pub group: String,
    /// The inboxes, all declared before.
    pub inboxes: Vec<String>,
    /// At most this many deliveries are unsettled at once, over all inboxes.
    pub prefetch: u16,
}

/// A message handed to a consumer, to be settled exactly once.
#[derive(Debug, Clone)]
pub struct Delivery {
    /// Identifies the delivery to the subscription it came from.
    pub token: DeliveryToken,
    /// Where it was waiting.
    pub inbox: String,
    /// The envelope, or the raw message if it is not ours.
    pub content: Result<Arc<Envelope>, ForeignMessage>,
    /// True if it was delivered before. Only a hint: false does not guarantee a first delivery.
    pub is_redelivered: bool,
}

/// Adapter-defined: which connection, which message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct DeliveryToken {
    /// Counts connections; a token from an older one settles nothing (its message is redelivered).
    pub epoch: u64,
    /// Within the connection (delivery tag, or offset; with the partition in `lane`).
    pub tag: u64,
    /// Channel or partition.
    pub lane: u32,
}

/// Something in an inbox that is not an envelope of ours, kept byte for byte.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ForeignMessage {
    /// Its headers as text, including `reply-to` and `correlation-id` if it asks for a reply.
    pub headers: Vec<(String, String)>,
    pub body: Bytes,
    pub reason: String,
}

/// How a delivery ends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// Done; never hand it out again.
    Ack,
    /// Not done; redeliver it soon, to any consumer.
    Release,
    /// It can never succeed: keep it aside, with the reason.
    DeadLetter(String),
}

/// A consumer's source of deliveries.
///
/// Dropping it releases its unsettled deliveries.
#[async_trait]
pub trait Subscription: Send {
    /// Waits for at least one delivery, then takes any others that are waiting, up to `max`. Within an inbox, the
    /// envelopes of one conversation come in the order they were accepted. Reconnects by itself, with backoff, for
    /// as long as it takes. Cancel-safe: a cancelled call loses no delivery.
    ///
    /// # Errors
    /// Terminal only: the inbox does not exist and can't be created, or the bus is closed.
    async fn next(&mut self, max: usize) -> PortResult<Vec<Delivery>>;

    /// A handle that settles deliveries of this subscription from any task.
    fn settler(&self) -> Arc<dyn Settler>;
}

#[async_trait]
pub trait Settler: Send + Sync {
    /// Settles each delivery according to its verdict, in any order. A dead letter is stored safely before its
    /// delivery is acknowledged. If the connection was lost in the meantime, nothing happens and the message is
    /// redelivered, which is not an error.
    ///
    /// # Errors
    /// Retryable if a dead letter could not be stored; those messages are redelivered.
    async fn settle(&self, ends: Vec<(Delivery, Verdict)>) -> PortResult<()>;
}

/// An inbox as the bus sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct InboxStatus {
    /// Queue or topic.
    pub name: String,
    /// False when it is not declared (the other figures are 0 then).
    pub exists: bool,
    /// Waiting to be handed out.
    pub ready: u64,
    pub consumers: u64,
}

/// A message that was put aside.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct DeadLetter {
    /// Identifies it for `replay` and `drop`: the envelope's id, or a digest of a foreign body.
    pub id: String,
    /// The world whose dead letters it is in.
    pub world: Slug,
    pub inbox: String,
    pub reason: String,
    pub at: DateTime<Utc>,
    /// CloudEvents attributes or foreign headers.
    pub headers: Vec<(String, String)>,
    /// The body as text (lossy), shortened for lists.
    pub body: String,
}

/// Which store owns something on the bus.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Ownership {
    /// The store that was asked about.
    Ours,
    /// Another store.
    Theirs,
    /// It was never claimed.
    Nobodys,
    /// The bus cannot tell, for this reason.
    Unknown(String),
}

/// Distinguishes a store from others whose servers use the same broker.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoreIdentity {
    /// Created with the store; a backup has the same id.
    pub id: Uuid,
    /// The store ends with its process, and the next one has another id.
    pub is_ephemeral: bool,
}

/// How envelopes reach inboxes.
#[async_trait]
pub trait Bus: Send + Sync {
    fn capabilities(&self) -> BusCapabilities;

    /// Creates whatever is missing from the topology. Idempotent; the topology is remembered and declared again
    /// after a reconnect. Must be called before `publish` and `subscribe` for its inboxes.
    ///
    /// # Errors
    /// Terminal if something with that name exists in another form; the message says how to fix it.
    async fn declare(&self, topology: &Topology) -> PortResult<()>;

    /// Lets this process send to inboxes that come and go with their consumers, without creating them. Until such an
    /// inbox is forgotten or removed, only [`Bus::declare`] or a subscription to it creates it; sending to it while
    /// it is missing is an error. A bus that is not shared has no other process that could create it, and declares
    /// it.
    async fn add_routes(&self, topology: &Topology) -> PortResult<()> {
        self.declare(topology).await
    }

    /// Claims a world's resources on the bus for a store, so that no server with another store consumes its
    /// messages. `mark` is the name under which the claim is recorded. Of several simultaneous claims, one wins. A
    /// claim lasts until [`Bus::disown`]. For a store that ends with its process, it lasts as long as this bus is
    /// connected, if the bus can detect that ([`Ownership::Nobodys`] if it can't).
    async fn claim(&self, _mark: &str, _store: &StoreIdentity) -> PortResult<Ownership> {
        Ok(Ownership::Ours)
    }

    /// Returns who owns `mark`, without claiming it.
    async fn owner(&self, _mark: &str, _store: &StoreIdentity) -> PortResult<Ownership> {
        Ok(Ownership::Ours)
    }

    /// Removes a claim, whoever holds it, because its store is permanently gone.
    async fn disown(&self, _mark: &str) -> PortResult<()> {
        Ok(())
    }

    /// Deletes inboxes with their contents, and forgets them: sending to them is then an error, as for any
    /// undeclared inbox. A missing inbox is not an error; one that is declared again is new and empty. A
    /// subscription to them continues with its other inboxes, or idles.
    ///
    /// # Errors
    /// Retryable if the bus is unavailable; some may already have been deleted.
    async fn remove(&self, world: &Slug, inboxes: &[String]) -> PortResult<()>;

    /// Deletes everything declared for a world, including waiting messages and dead letters.
    ///
    /// # Errors
    /// Retryable if the bus is unavailable; some of it may already have been deleted.
    async fn tear_down(&self, topology: &Topology) -> PortResult<()> {
        self.remove(&topology.world, &queues_of(topology)).await
    }

    /// The fault switches, if this server was started with faults enabled.
    fn faults(&self) -> Option<&FaultSwitches> {
        None
    }

    /// Forgets inboxes that another process manages, without deleting them: they are not declared again after a
    /// reconnect, and this process sends nothing more to them.
    fn forget(&self, world: &Slug, inboxes: &[String]);

    /// Sends a batch. Returns one result per envelope, in order; `Ok` means that the bus has taken responsibility
    /// (confirmed and, if it is durable, on disk). Envelopes to one inbox keep their order. After an error the
    /// envelope may or may not have been delivered, and the caller should send it again.
    async fn publish(&self, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>>;

    /// Sends a raw message, not an envelope, to the queue or topic `to`, whoever created it: a reply to an external
    /// requester. Does not report whether anybody received it.
    ///
    /// # Errors
    /// Retryable if the bus is unavailable; terminal if external programs cannot listen on this bus.
    async fn note(&self, to: &str, correlation: Option<&str>, body: Bytes) -> PortResult<()>;

    /// Starts consuming.
    ///
    /// # Errors
    /// Terminal if an inbox is not declared; retryable if the bus is unavailable.
    async fn subscribe(&self, options: SubscribeOptions) -> PortResult<Box<dyn Subscription>>;

    /// Depth and consumers of these inboxes, in order.
    async fn inboxes(&self, names: &[String]) -> PortResult<Vec<InboxStatus>>;

    /// Checks reachability with a cheap round trip.
    async fn ping(&self) -> PortResult<()>;

    /// A report on the server behind it.
    async fn server_report(&self) -> PortResult<ServerReport> {
        Ok(ServerReport::default())
    }

    /// Up to `limit` dead letters of a world, oldest first. They stay where they are.
    async fn dead_letters(&self, world: &Slug, limit: usize) -> PortResult<Vec<DeadLetter>>;

    /// Sends the dead letters with these ids (all of the world's if empty) back to their inboxes and removes them.
    /// At least once: a crash in between may leave one in both places. Returns how many were replayed.
    async fn replay_dead_letters(&self, world: &Slug, ids: &[String]) -> PortResult<u64>;

    /// Deletes the dead letters with these ids (all of the world's if empty). Returns how many.
    async fn drop_dead_letters(&self, world: &Slug, ids: &[String]) -> PortResult<u64>;

    /// Ends all subscriptions and the connection, once publishes in flight are confirmed.
    async fn close(&self);
}

/// The id of a dead letter: its envelope's id or, for a foreign message, the UUIDv5 of its body.
pub fn dead_letter_id(content: &Result<Arc<Envelope>, ForeignMessage>) -> EventId {
    match content {
        Ok(envelope) => envelope.id,
        Err(foreign) => EventId(Uuid::new_v5(&Uuid::NAMESPACE_OID, &foreign.body)),
    }
}

/// The inboxes of a topology, plus its dead-letter queue.
pub fn queues_of(topology: &Topology) -> Vec<String> {
    topology
        .inboxes
        .iter()
        .map(|binding| binding.inbox.clone())
        .chain([topology.dead_letters.clone()])
        .collect()
}
