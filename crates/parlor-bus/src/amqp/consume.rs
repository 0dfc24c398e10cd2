//! Consuming: each subscription has its own channel or a slot on a shared one. Its consumers are merged into one
//! stream and restarted after every connection or channel loss.

use super::connection::AmqpConnection;
use super::fault::{self, NOT_FOUND};
use super::link::AmqpState;
use super::publish::check_declared;
use super::settle::{AmqpSettler, ConsumerChannel};
use super::shared::ChannelSlot;
use super::wire::{self, AmqpMessage, short};
use async_trait::async_trait;
use futures::stream::{BoxStream, SelectAll};
use futures::{FutureExt, StreamExt, stream};
use lapin::Channel;
use lapin::options::{BasicConsumeOptions, BasicQosOptions};
use lapin::types::FieldTable;
use parking_lot::Mutex;
use parlor_macros::outlined;
use parlor_ports::backoff::Backoff;
use parlor_ports::bus::{Delivery, DeliveryToken, Settler, SubscribeOptions, Subscription};
use parlor_ports::{PortError, PortResult};
use std::future::ready;
use std::sync::Arc;
use std::time::Duration;
use std::{io, mem};
use tokio::sync::Notify;
use tokio::time::timeout;

/// Maximum number of consumers started concurrently.
const STARTING_MAX: usize = 128;
/// How many consecutive refusals are tolerated before a stall is reported: the queue may be being removed or recreated.
const REFUSALS_MAX: u32 = 2;
/// How long the broker may take to start the consumers before the subscription is reported as stalled.
const START_TIME_MAX: Duration = Duration::from_secs(10);

pub(super) struct AmqpSubscription {
    /// Identifies the subscription among the stalled ones.
    number: u64,
    options: SubscribeOptions,
    /// Refusals since consuming last started successfully.
    refusals: u32,
    settler: Arc<AmqpSettler>,
    /// `None` between the loss of a channel and the next one.
    consuming: Option<ChannelConsumer>,
}

struct ChannelConsumer {
    connection: Arc<AmqpConnection>,
    epoch: u64,
    /// Bounded by the prefetch of the channel: the broker sends no more.
    items: SelectAll<BoxStream<'static, ConsumerEvent>>,
    /// On a shared channel: the slot and the consumer tag.
    slot: Option<(ChannelSlot, String)>,
}

enum ConsumerEvent {
    Delivered(Arc<str>, Box<lapin::message::Delivery>),
    /// The consumer of an inbox ended: its queue was deleted, or the channel or connection is gone.
    Ended(Arc<str>, String),
}

impl AmqpSubscription {
    /// Subscribes and tries to start consuming. An unavailable broker is not an error here, but a lasting refusal is.
    pub(super) async fn open(core: &Arc<AmqpState>, options: SubscribeOptions) -> PortResult<Self> {
        check_declared(core, &options.inboxes)?;
        let settler = Arc::new(AmqpSettler {
            core: Arc::clone(core),
            channel: Mutex::new(None),
            settled: Notify::new(),
        });
        let mut subscription = Self {
            number: core.next_epoch(),
            options,
            refusals: 0,
            settler,
            consuming: None,
        };

        let started = match core.connection().await {
            Ok(connection) => subscription.start_consuming(connection).await,
            Err(error) => Err(error),
        };
        match started {
            Err(error) if !error.is_retryable() => return Err(error),
            // The first call to `next` waits for the broker, as after any other connection loss.
            Err(error) => tracing::debug!(bus = "amqp", %error, "can't consume yet"),
            Ok(()) => {}
        }
        Ok(subscription)
    }

    /// Consumes on this connection. A missing queue is declared again, once.
    async fn start_consuming(&mut self, connection: Arc<AmqpConnection>) -> PortResult<()> {
        let core = Arc::clone(&self.settler.core);
        self.drop_removed_inboxes(&core);
        if self.options.inboxes.is_empty() {
            return Ok(());
        }

        let mut started = self.attempt(&core, &connection).await;
        if matches!(&started, Err(error) if fault::code(error) == Some(NOT_FOUND)) {
            core.redeclare(&connection, &self.options.inboxes).await?;
            started = self.attempt(&core, &connection).await;
        }
        let (consuming, channel) = started.map_err(|error| {
            // A refusal closes the channel, so this inbox must not share one with others again.
            if fault::code(&error).is_some()
                && let [inbox] = &self.options.inboxes[..]
            {
                connection.shared.give_own_channel(inbox);
            }
            self.record_refusal(&core, &error)
        })?;

        self.refusals = 0;
        if core.stalled.clear(self.number) {
            tracing::info!(bus = "amqp", group = %self.options.group, "receiving messages again");
        }
        let channel = ConsumerChannel::new(consuming.epoch, channel, consuming.slot.is_some());
        *self.settler.channel.lock() = Some(channel);
        self.consuming = Some(consuming);
        Ok(())
    }

    /// Tries to start consuming, without a deadline. Reports a stall if the broker is slow to answer.
    async fn attempt(
        &mut self,
        core: &AmqpState,
        connection: &Arc<AmqpConnection>,
    ) -> lapin::Result<(ChannelConsumer, Channel)> {
        let mut starting = std::pin::pin!(consume(core, connection, &self.options));
        match timeout(START_TIME_MAX, &mut starting).await {
            Ok(started) => started,
            Err(late) => {
                let context = format!("can't consume as '{}' yet", self.options.group);
                let why = format!("the broker has not answered: {late}");
                core.stalled
                    .note(self.number, PortError::retryable(&context, why));
                starting.await
            }
        }
    }

    /// Converts a failed attempt into a port error. Lost connections are reported by the supervisor.
    fn record_refusal(&mut self, core: &AmqpState, error: &lapin::Error) -> PortError {
        let refusal = fault::consuming(&self.options.group, error);
        if fault::code(error).is_some() {
            self.refusals += 1;
            if self.refusals > REFUSALS_MAX {
                core.stalled.note(self.number, refusal.clone());
            }
        }
        refusal
    }

    /// Drops the inboxes that have been removed in the meantime.
    fn drop_removed_inboxes(&mut self, core: &AmqpState) {
        let topologies = core.topologies.lock();
        self.options
            .inboxes
            .retain(|inbox| topologies.route(inbox).is_some());
    }

    /// Retries consuming indefinitely, unless the broker closes the whole connection in response.
    async fn resume(&mut self) -> PortResult<()> {
        let core = Arc::clone(&self.settler.core);
        let mut backoff = Backoff::default();
        loop {
            let connection = core.connection_within(None).await?;
            match self.start_consuming(Arc::clone(&connection)).await {
                Err(_) if core.closing.is_cancelled() => return Err(fault::closed()),
                Err(error) if error.is_retryable() || connection.is_connected() => {
                    tracing::debug!(bus = "amqp", %error, "can't consume yet");
                    core.pause(backoff.next_wait()).await;
                }
                result => return result,
            }
        }
    }

    /// Stops consuming and requeues the unsettled deliveries.
    fn stop_consuming(&mut self) {
        // Dropping a channel's last handle closes it; the broker then redelivers its unsettled messages.
        let channel = self.settler.channel.lock().take();
        // Stop new deliveries first.
        self.consuming = None;
        if let Some(channel) = channel {
            channel.end();
        }
    }
}

#[async_trait]
#[outlined]
impl Subscription for AmqpSubscription {
    async fn next(&mut self, max: usize) -> PortResult<Vec<Delivery>> {
        loop {
            if self.consuming.is_none() {
                self.resume().await?;
            }
            if self.options.inboxes.is_empty() {
                // All of its inboxes were removed.
                self.settler.core.closing.cancelled().await;
                return Err(fault::closed());
            }
            let Some(consuming) = self.consuming.as_mut() else {
                continue;
            };

            let closing = &self.settler.core.closing;
            let unsettled_max = usize::from(self.options.prefetch.max(1));
            let first = tokio::select! {
                biased;
                () = closing.cancelled() => return Err(fault::closed()),
                () = consuming.connection.wait_until_lost() => None,
                item = async {
                    self.settler.wait_for_capacity(unsettled_max).await;
                    consuming.items.next().await
                } => item,
            };

            // No awaits from here on, so a cancelled call loses no deliveries.
            let max = max.clamp(1, unsettled_max);
            let (deliveries, end_reason) =
                consuming.gather(&self.settler, first, max, unsettled_max);
            if let Some(reason) = end_reason {
                tracing::info!(bus = "amqp", group = %self.options.group, reason, "restarting the consumers");
                self.stop_consuming();
            }
            if !deliveries.is_empty() {
                return Ok(deliveries);
            }
        }
    }

    fn settler(&self) -> Arc<dyn Settler> {
        Arc::clone(&self.settler) as Arc<dyn Settler>
    }
}

impl Drop for AmqpSubscription {
    fn drop(&mut self) {
        self.stop_consuming();
        self.settler.core.stalled.clear(self.number);
    }
}

impl Drop for ChannelConsumer {
    fn drop(&mut self) {
        if let Some((slot, consumer_tag)) = self.slot.take() {
            let undelivered_tags = mem::take(&mut self.items).filter_map(|item| {
                ready(match item {
                    ConsumerEvent::Delivered(_, message) => Some(message.delivery_tag),
                    ConsumerEvent::Ended(..) => None,
                })
            });
            slot.leave(consumer_tag, undelivered_tags);
        }
    }
}

impl ChannelConsumer {
    /// Collects the first item and any others that are ready, up to `max` deliveries and `unsettled_max` unsettled
    /// ones. Also returns the reason if the consumer ended.
    fn gather(
        &mut self,
        settler: &AmqpSettler,
        first: Option<ConsumerEvent>,
        max: usize,
        unsettled_max: usize,
    ) -> (Vec<Delivery>, Option<String>) {
        let mut deliveries = Vec::new();
        let mut channel = settler.channel.lock();
        let Some(channel) = channel.as_mut() else {
            return (deliveries, Some("no channel".to_owned()));
        };

        let mut item = first;
        loop {
            match item {
                Some(ConsumerEvent::Delivered(inbox, message)) => {
                    deliveries.push(self.receive(channel, &inbox, *message))
                }
                // The inbox was removed on purpose; the other consumers continue.
                Some(ConsumerEvent::Ended(inbox, _)) if !settler.is_declared(&inbox) => {}
                Some(ConsumerEvent::Ended(_, reason)) => return (deliveries, Some(reason)),
                None => return (deliveries, Some("the connection was lost".to_owned())),
            }
            if deliveries.len() >= max || channel.unsettled() >= unsettled_max {
                return (deliveries, None);
            }
            match self.items.next().now_or_never() {
                Some(next) => item = next,
                None => return (deliveries, None),
            }
        }
    }

    fn receive(
        &self,
        channel: &mut ConsumerChannel,
        inbox: &str,
        received: lapin::message::Delivery,
    ) -> Delivery {
        let message = AmqpMessage {
            properties: received.properties,
            body: received.data.into(),
        };
        let delivery = Delivery {
            token: DeliveryToken {
                epoch: self.epoch,
                tag: received.delivery_tag,
                lane: 0,
            },
            inbox: inbox.to_owned(),
            content: wire::decode(&message),
            is_redelivered: received.redelivered,
        };
        channel.take(received.delivery_tag, message);
        delivery
    }
}

/// Starts consuming all inboxes, on a dedicated channel or a shared one.
///
/// Runs in its own task. If the client library's call is dropped halfway, the broker keeps a consumer that nobody
/// reads, and messages delivered to it are stuck until the connection closes.
async fn consume(
    core: &AmqpState,
    connection: &Arc<AmqpConnection>,
    options: &SubscribeOptions,
) -> lapin::Result<(ChannelConsumer, Channel)> {
    let epoch = core.next_epoch();
    let connection = Arc::clone(connection);
    let options = options.clone();
    tokio::spawn(async move {
        if connection.shared.suits(&options) {
            consume_shared(epoch, connection, &options).await
        } else {
            consume_dedicated(epoch, &connection, &options).await
        }
    })
    .await
    .map_err(|error| lapin::Error::from(io::Error::other(error)))?
}

/// Opens a channel for this subscription alone, and starts a consumer on it for each of its inboxes.
async fn consume_dedicated(
    epoch: u64,
    connection: &Arc<AmqpConnection>,
    options: &SubscribeOptions,
) -> lapin::Result<(ChannelConsumer, Channel)> {
    let channel = connection.channel().await?;
    // Each consumer gets a share of the prefetch. Quorum queues refuse a channel-wide (`global`) limit, so `next`
    // enforces it instead: when shares are rounded up, a few messages wait in this process.
    let consumers = u16::try_from(options.inboxes.len()).unwrap_or(u16::MAX);
    let share = options.prefetch.max(1).div_ceil(consumers.max(1));
    channel
        .basic_qos(share, BasicQosOptions { global: false })
        .await?;

    let starting: Vec<_> = options
        .inboxes
        .iter()
        .enumerate()
        .map(|(index, inbox)| {
            let tag = format!("{}.{epoch}.{index}", options.group);
            consume_inbox(channel.clone(), inbox.as_str().into(), tag)
        })
        .collect();
    // Wait for all of them, even if one has failed.
    let results: Vec<_> = stream::iter(starting)
        .buffered(STARTING_MAX)
        .collect()
        .await;
    let consumers = results.into_iter().collect::<lapin::Result<Vec<_>>>()?;

    let consuming = ChannelConsumer {
        connection: Arc::clone(connection),
        epoch,
        items: stream::select_all(consumers),
        slot: None,
    };
    Ok((consuming, channel))
}

async fn consume_shared(
    epoch: u64,
    connection: Arc<AmqpConnection>,
    options: &SubscribeOptions,
) -> lapin::Result<(ChannelConsumer, Channel)> {
    let consumer_tag = format!("{}.{epoch}", options.group);
    let inbox: Arc<str> = options.inboxes.first().map_or("", String::as_str).into();
    let prefetch = options.prefetch.max(1);
    let new_channel = connection.channel();
    let slot = connection.shared.slot(prefetch, new_channel).await?;
    let channel = slot.channel.clone();
    let items = consume_inbox(channel.clone(), inbox, consumer_tag.clone()).await?;
    let consuming = ChannelConsumer {
        connection,
        epoch,
        items: stream::select_all([items]),
        slot: Some((slot, consumer_tag)),
    };
    Ok((consuming, channel))
}

async fn consume_inbox(
    channel: Channel,
    inbox: Arc<str>,
    tag: String,
) -> lapin::Result<BoxStream<'static, ConsumerEvent>> {
    let options = BasicConsumeOptions::default();
    let arguments = FieldTable::default();
    let consumer = channel
        .basic_consume(short(&inbox), short(&tag), options, arguments)
        .await?;
    let ended = ConsumerEvent::Ended(Arc::clone(&inbox), "the broker ended the consumer".into());
    let events = consumer.map(move |result| match result {
        Ok(message) => ConsumerEvent::Delivered(Arc::clone(&inbox), Box::new(message)),
        Err(error) => ConsumerEvent::Ended(Arc::clone(&inbox), error.to_string()),
    });
    Ok(events.chain(stream::iter([ended])).boxed())
}
