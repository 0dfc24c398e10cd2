//! Sending with confirms.

use super::connection::{AmqpConnection, Publisher};
use super::link::AmqpState;
use super::wire::{self, AmqpMessage};
use crate::texts::{absent, undeclared};
use futures::FutureExt;
use futures::future::BoxFuture;
use lapin::PublisherConfirm;
use lapin::options::BasicPublishOptions;
use lapin::types::ShortString;
use parlor_ports::bus::OutgoingEnvelope;
use parlor_ports::{PortError, PortResult};
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// How long the broker may take to confirm. Does not expire while the broker reports being blocked.
const CONFIRM_MAX: Duration = Duration::from_secs(10);
/// Maximum number of messages in flight. A larger batch is sent in chunks.
const IN_FLIGHT_MAX: usize = 1_024;

pub(super) struct OutgoingMessage {
    pub(super) exchange: ShortString,
    pub(super) key: ShortString,
    pub(super) message: AmqpMessage,
}

impl OutgoingMessage {
    /// Addresses a queue by its name, through the default exchange.
    pub(super) fn to_queue(queue: ShortString, message: AmqpMessage) -> Self {
        Self {
            exchange: wire::short(""),
            key: queue,
            message,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum PublishResult {
    Confirmed,
    /// No queue received it.
    Unroutable,
    Failed(PortError),
}

/// [`parlor_ports::bus::Bus::publish`].
pub(super) async fn publish(core: &AmqpState, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
    let mut results: Vec<PortResult<()>> = vec![Ok(()); batch.len()];
    let mut routes = Vec::with_capacity(batch.len());
    {
        let topologies = core.topologies.lock();
        for (index, outgoing) in batch.iter().enumerate() {
            match topologies.route(&outgoing.inbox) {
                Some(route) => routes.push((index, route)),
                None => results[index] = Err(undeclared(&outgoing.inbox)),
            }
        }
    }
    if routes.is_empty() {
        return results;
    }

    // A permanent inbox that turns out to be missing is declared again. Any other is reported as absent.
    let is_permanent = |index: usize| core.topologies.lock().is_permanent(&batch[index].inbox);
    let outcomes = match core.connection().await {
        Ok(connection) => {
            let outgoing = routes
                .iter()
                .map(|(index, route)| OutgoingMessage {
                    exchange: route.exchange.clone(),
                    key: route.key.clone(),
                    message: wire::encode(&batch[*index].envelope),
                })
                .collect();
            send_or_redeclare(core, &connection, outgoing, |route_index| {
                let (batch_index, _) = routes[route_index];
                is_permanent(batch_index)
            })
            .await
        }
        Err(error) => vec![PublishResult::Failed(error); routes.len()],
    };

    for ((index, _), outcome) in routes.into_iter().zip(outcomes) {
        results[index] = match outcome {
            PublishResult::Confirmed => Ok(()),
            PublishResult::Unroutable if !is_permanent(index) => Err(absent(&batch[index].inbox)),
            PublishResult::Unroutable => Err(unroutable(&batch[index].inbox)),
            PublishResult::Failed(error) => Err(error),
        };
    }
    results
}

/// Sends the messages. An unroutable one is retried once, after redeclaring the topology, if `may_redeclare` returns
/// true for its index.
pub(super) async fn send_or_redeclare(
    core: &AmqpState,
    connection: &Arc<AmqpConnection>,
    messages: Vec<OutgoingMessage>,
    may_redeclare: impl Fn(usize) -> bool,
) -> Vec<PublishResult> {
    let mut outcomes = send(connection, &messages).await;
    let (retry_indexes, retry_messages): (Vec<usize>, Vec<OutgoingMessage>) = messages
        .into_iter()
        .enumerate()
        .filter(|(index, _)| outcomes[*index] == PublishResult::Unroutable && may_redeclare(*index))
        .unzip();
    if retry_indexes.is_empty() {
        return outcomes;
    }

    tracing::warn!(
        bus = "amqp",
        messages = retry_indexes.len(),
        "queues are missing: declaring again"
    );
    let retry_outcomes = match core.redeclare(connection, &[]).await {
        Ok(()) => send(connection, &retry_messages).await,
        Err(error) => vec![PublishResult::Failed(error); retry_indexes.len()],
    };
    for (index, outcome) in retry_indexes.into_iter().zip(retry_outcomes) {
        outcomes[index] = outcome;
    }
    outcomes
}

/// Sends in order and waits for all confirms. Stops at the first failure, so that order is preserved when the caller
/// resends everything.
pub(super) async fn send(
    connection: &Arc<AmqpConnection>,
    messages: &[OutgoingMessage],
) -> Vec<PublishResult> {
    let mut outcomes = Vec::with_capacity(messages.len());
    let publisher = match connection.publisher().await {
        Ok(publisher) => publisher,
        Err(error) => return vec![PublishResult::Failed(error); messages.len()],
    };
    for part in messages.chunks(IN_FLIGHT_MAX) {
        match send_part(connection, &publisher, part).await {
            Ok(sent) => outcomes.extend(sent),
            Err(error) => {
                outcomes.resize(messages.len(), PublishResult::Failed(error));
                return outcomes;
            }
        }
    }
    publisher.return_to_pool();
    outcomes
}

/// Sends these messages and waits for the broker's confirms. Returns one result for each message.
async fn send_part(
    connection: &AmqpConnection,
    publisher: &Publisher,
    part: &[OutgoingMessage],
) -> PortResult<Vec<PublishResult>> {
    // First wait until all messages are written, then for the broker's confirms.
    let mut confirms = Vec::with_capacity(part.len());
    for confirm in enqueue(publisher, part) {
        confirms.push(wait_for_broker(connection, confirm).await?);
    }

    let mut outcomes = Vec::with_capacity(part.len());
    // When the broker confirms several messages at once, the client library guesses which confirm a returned message
    // belongs to. Only the returned message itself identifies it reliably.
    let mut returned: HashSet<(ShortString, Option<ShortString>)> = HashSet::new();
    for confirm in confirms {
        let confirmation = wait_for_broker(connection, confirm).await?;
        outcomes.push(if confirmation.is_ack() {
            PublishResult::Confirmed
        } else {
            refused()
        });
        if let Some(unrouted) = confirmation.take_message() {
            let id = unrouted.delivery.properties.message_id().clone();
            returned.insert((unrouted.delivery.routing_key.clone(), id));
        }
    }

    mark_unroutable(&mut outcomes, part, &returned);
    Ok(outcomes)
}

/// Overrides the outcome of each message that the broker has returned. `returned` has their routing keys and ids.
fn mark_unroutable(
    outcomes: &mut [PublishResult],
    part: &[OutgoingMessage],
    returned: &HashSet<(ShortString, Option<ShortString>)>,
) {
    if !returned.is_empty() {
        for (outcome, outgoing) in outcomes.iter_mut().zip(part) {
            let id = outgoing.message.properties.message_id().clone();
            if returned.contains(&(outgoing.key.clone(), id)) {
                *outcome = PublishResult::Unroutable;
            }
        }
    }
}

type PendingPublish<'a> = BoxFuture<'a, lapin::Result<PublisherConfirm>>;

/// Queues all messages in the client library, in order. The futures resolve when they are written.
///
/// A publish is queued when its future is first polled. Polling each once here, instead of awaiting them one by one,
/// saves a wake-up of the client's thread per message.
fn enqueue<'a>(publisher: &'a Publisher, part: &'a [OutgoingMessage]) -> Vec<PendingPublish<'a>> {
    let options = BasicPublishOptions {
        mandatory: true,
        immediate: false,
    };
    part.iter()
        .map(|outgoing| {
            let exchange = outgoing.exchange.clone();
            let key = outgoing.key.clone();
            let AmqpMessage { properties, body } = &outgoing.message;
            let mut pending: PendingPublish<'a> = Box::pin(publisher.channel.basic_publish(
                exchange,
                key,
                options,
                body,
                properties.clone(),
            ));
            match (&mut pending).now_or_never() {
                Some(done) => Box::pin(std::future::ready(done)),
                None => pending,
            }
        })
        .collect()
}

/// Waits for the broker's reply and abandons the connection on timeout. If the broker has reported that it is
/// blocked (out of memory or disk), keeps waiting until it is unblocked.
async fn wait_for_broker<T>(
    connection: &AmqpConnection,
    answer: impl Future<Output = lapin::Result<T>>,
) -> PortResult<T> {
    let mut answer = std::pin::pin!(answer);
    loop {
        match timeout(CONFIRM_MAX, &mut answer).await {
            Ok(answer) => {
                return answer.map_err(|e| PortError::retryable("can't publish to RabbitMQ", e));
            }
            Err(_) if connection.is_blocked() && connection.is_connected() => {}
            Err(_) => {
                connection.give_up();
                let waited = format!("not confirmed within {} s", CONFIRM_MAX.as_secs());
                return Err(PortError::retryable("can't publish to RabbitMQ", waited));
            }
        }
    }
}

fn refused() -> PublishResult {
    let why = "the broker refused the message: the queue is full or broken, see its log";
    PublishResult::Failed(PortError::retryable("can't publish to RabbitMQ", why))
}

fn unroutable(inbox: &str) -> PortError {
    let remedy = "its queue was declared again and still receives nothing: check its binding";
    PortError::terminal(&format!("can't publish to inbox '{inbox}'"), remedy)
}

/// Fails if one of the inboxes is not declared by any topology.
pub(super) fn check_declared(core: &AmqpState, inboxes: &[String]) -> PortResult<()> {
    let topologies = core.topologies.lock();
    match inboxes
        .iter()
        .find(|inbox| topologies.route(inbox).is_none())
    {
        Some(inbox) => Err(undeclared(inbox)),
        None => Ok(()),
    }
}
