//! Consuming: each subscription has its own channel or a slot on a shared one. Its consumers are merged into one
//! stream and restarted after every connection or channel loss.

use super::fault::{self, NOT_FOUND};
use super::link::{AmqpConnection, AmqpState};
use super::publish::check_declared;
use super::settle::{AmqpSettler, ConsumerChannel};
use super::shared::ChannelSlot;
use super::wire::{self, AmqpMessage, short};
use async_trait::async_trait;
use futures::stream::{BoxStream, SelectAll};
use futures::{FutureExt, StreamExt, stream};
use lapin::options::{BasicConsumeOptions, BasicQosOptions};
use lapin::types::FieldTable;
use lapin::{Channel, Consumer};
use parking_lot::Mutex;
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
/// Initial backoff before retrying to consume.
const PAUSE_MIN: Duration = Duration::from_millis(50);
/// Consecutive refusals tolerated as bad luck: the queue may be being removed or recreated just then.
const UNLUCKY_MAX: u32 = 2;
/// How long the broker may take to start the consumers before the subscription is reported as stalled.
const BEGINNING_MAX: Duration = Duration::from_secs(10);

pub(super) struct AmqpSubscription {
    number: u64,
    options: SubscribeOptions,
    /// Refusals since consuming last started successfully.
    refused: u32,
    settler: Arc<AmqpSettler>,
    /// `None` between the loss of a channel and the next one.
    consuming: Option<ChannelConsumer>,
}

struct ChannelConsumer {
    session: Arc<AmqpConnection>,
    epoch: u64,
    /// Bounded by the prefetch of the channel: the broker sends no more.
    items: SelectAll<BoxStream<'static, ConsumerEvent>>,
    /// On a shared channel: the slot and the consumer tag.
    seat: Option<(ChannelSlot, String)>,
}

enum ConsumerEvent {
    Came(Arc<str>, Box<lapin::message::Delivery>),
    /// The consumer of an inbox ended: its queue was deleted, or the channel or connection is gone.
    Ended(Arc<str>, String),
}

impl AmqpSubscription {
    pub(super) async fn open(core: &Arc<AmqpState>, options: SubscribeOptions) -> PortResult<Self> {
        check_declared(core, &options.inboxes)?;
        let settler = Arc::new(AmqpSettler {
            core: Arc::clone(core),
            lane: Mutex::new(None),
            settled: Notify::new(),
        });
        let mut subscription = Self {
            number: core.next_epoch(),
            options,
            refused: 0,
            settler,
            consuming: None,
        };
        let begun = match core.session().await {
            Ok(session) => subscription.begin(session).await,
            Err(error) => Err(error),
        };
        match begun {
            Err(error) if !error.is_retryable() => return Err(error),
            // The first call to `next` waits for the broker, as after any other connection loss.
            Err(error) => tracing::debug!(bus = "amqp", %error, "can't consume yet"),
            Ok(()) => {}
        }
        Ok(subscription)
    }

    /// Consumes on this connection. A missing queue is declared again, once.
    async fn begin(&mut self, session: Arc<AmqpConnection>) -> PortResult<()> {
        let core = Arc::clone(&self.settler.core);
        self.leave_removed(&core);
        if self.options.inboxes.is_empty() {
            return Ok(());
        }
        let mut begun = self.attempt(&core, &session).await;
        if matches!(&begun, Err(error) if fault::code(error) == Some(NOT_FOUND)) {
            core.redeclare(&session).await?;
            begun = self.attempt(&core, &session).await;
        }
        let (consuming, channel) = begun.map_err(|error| {
            if fault::code(&error).is_some()
                && let [inbox] = &self.options.inboxes[..]
            {
                session.shared.keep_apart(inbox);
            }
            self.refusal(&core, &error)
        })?;
        self.refused = 0;
        if core.stalled.clear(self.number) {
            tracing::info!(bus = "amqp", group = %self.options.group, "messages are received again");
        }
        let lane = ConsumerChannel::new(consuming.epoch, channel, consuming.seat.is_some());
        *self.settler.lane.lock() = Some(lane);
        self.consuming = Some(consuming);
        Ok(())
    }

    /// Tries to start consuming, without a deadline. Reports a stall if the broker is slow to answer.
    async fn attempt(
        &mut self,
        core: &AmqpState,
        session: &Arc<AmqpConnection>,
    ) -> lapin::Result<(ChannelConsumer, Channel)> {
        let mut begun = std::pin::pin!(consume(core, session, &self.options));
        match timeout(BEGINNING_MAX, &mut begun).await {
            Ok(begun) => begun,
            Err(late) => {
                let context = format!("can't consume as '{}' yet", self.options.group);
                let why = format!("the broker has not answered: {late}");
                core.stalled
                    .note(self.number, PortError::retryable(&context, why));
                begun.await
            }
        }
    }

    /// Converts a failed attempt into a port error. Lost connections are reported by the supervisor.
    fn refusal(&mut self, core: &AmqpState, error: &lapin::Error) -> PortError {
        let refusal = fault::consuming(&self.options.group, error);
        if fault::code(error).is_some() {
            self.refused += 1;
            if self.refused > UNLUCKY_MAX {
                core.stalled.note(self.number, refusal.clone());
            }
        }
        refusal
    }

    /// Drops the inboxes that have been removed in the meantime.
    fn leave_removed(&mut self, core: &AmqpState) {
        let topologies = core.topologies.lock();
        let inboxes = &mut self.options.inboxes;
        inboxes.retain(|inbox| topologies.route(inbox).is_some());
    }

    /// Retries consuming indefinitely, unless the broker closes the whole connection in response.
    async fn resume(&mut self) -> PortResult<()> {
        let core = Arc::clone(&self.settler.core);
        let mut backoff = PAUSE_MIN;
        loop {
            let session = core.connection_within(None).await?;
            match self.begin(Arc::clone(&session)).await {
                Err(_) if core.closing.is_cancelled() => return Err(fault::closed()),
                Err(error) if error.is_retryable() || session.is_connected() => {
                    tracing::debug!(bus = "amqp", error = %error, "can't consume yet");
                    core.pause(&mut backoff).await;
                }
                done => return done,
            }
        }
    }

    fn end(&mut self, reason: &str) {
        tracing::info!(bus = "amqp", group = %self.options.group, reason, "restarting the consumers");
        self.leave();
    }

    /// Stops consuming and requeues the unsettled deliveries.
    fn leave(&mut self) {
        // Dropping a channel's last handle closes it; the broker then redelivers its unsettled messages.
        let lane = self.settler.lane.lock().take();
        // Stop new deliveries first.
        self.consuming = None;
        if let Some(lane) = lane {
            lane.end();
        }
    }
}

#[async_trait]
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
            let limit = usize::from(self.options.prefetch.max(1));
            let first = tokio::select! {
                biased;
                () = closing.cancelled() => return Err(fault::closed()),
                () = consuming.session.gone() => None,
                item = async {
                    self.settler.room(limit).await;
                    consuming.items.next().await
                } => item,
            };
            // No awaits from here on, so a cancelled call loses no deliveries.
            let max = max.clamp(1, limit);
            let (deliveries, ended) = consuming.gather(&self.settler, first, max, limit);
            if let Some(reason) = ended {
                self.end(&reason);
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
        self.leave();
        self.settler.core.stalled.clear(self.number);
    }
}

impl Drop for ChannelConsumer {
    fn drop(&mut self) {
        if let Some((seat, consumer)) = self.seat.take() {
            let tag = |item| match item {
                ConsumerEvent::Came(_, message) => Some(message.delivery_tag),
                ConsumerEvent::Ended(..) => None,
            };
            let waiting = mem::take(&mut self.items).filter_map(move |item| ready(tag(item)));
            seat.leave(consumer, waiting);
        }
    }
}

impl ChannelConsumer {
    /// Collects the first item and any others that are ready, up to `max` deliveries and `limit` unsettled ones.
    /// Also returns the reason if the consumer ended.
    fn gather(
        &mut self,
        settler: &AmqpSettler,
        first: Option<ConsumerEvent>,
        max: usize,
        limit: usize,
    ) -> (Vec<Delivery>, Option<String>) {
        let mut deliveries = Vec::new();
        let mut lane = settler.lane.lock();
        let Some(lane) = lane.as_mut() else {
            return (deliveries, Some("no channel".to_owned()));
        };
        let mut item = first;
        loop {
            match item {
                Some(ConsumerEvent::Came(inbox, message)) => {
                    deliveries.push(self.receive(lane, &inbox, *message))
                }
                // The inbox was removed on purpose; the other consumers continue.
                Some(ConsumerEvent::Ended(inbox, _)) if !settler.knows(&inbox) => {}
                Some(ConsumerEvent::Ended(_, reason)) => return (deliveries, Some(reason)),
                None => return (deliveries, Some("the connection was lost".to_owned())),
            }
            if deliveries.len() >= max || lane.unsettled() >= limit {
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
        lane: &mut ConsumerChannel,
        inbox: &str,
        message: lapin::message::Delivery,
    ) -> Delivery {
        let parcel = AmqpMessage {
            properties: message.properties,
            body: message.data.into(),
        };
        let delivery = Delivery {
            token: DeliveryToken {
                epoch: self.epoch,
                tag: message.delivery_tag,
                lane: 0,
            },
            inbox: inbox.to_owned(),
            content: wire::decode(&parcel),
            redelivered: message.redelivered,
        };
        lane.take(message.delivery_tag, parcel);
        delivery
    }
}

/// Starts consuming all inboxes, on a dedicated channel or a shared one.
///
/// Runs in its own task. If the client library's call is dropped halfway, the broker keeps a consumer that nobody
/// reads, and messages delivered to it are stuck until the connection closes.
async fn consume(
    core: &AmqpState,
    session: &Arc<AmqpConnection>,
    options: &SubscribeOptions,
) -> lapin::Result<(ChannelConsumer, Channel)> {
    let (epoch, session, options) = (core.next_epoch(), Arc::clone(session), options.clone());
    let starting = tokio::spawn(async move {
        if session.shared.suits(&options) {
            consume_among_others(epoch, session, &options).await
        } else {
            consume_alone(epoch, &session, &options).await
        }
    });
    let stopped = |error| lapin::Error::from(io::Error::other(error));
    starting.await.map_err(stopped)?
}

async fn consume_alone(
    epoch: u64,
    session: &Arc<AmqpConnection>,
    options: &SubscribeOptions,
) -> lapin::Result<(ChannelConsumer, Channel)> {
    let channel = session.channel().await?;
    // Each consumer gets a share of the prefetch. Quorum queues refuse a channel-wide (`global`) limit, so `next`
    // enforces it instead: when shares are rounded up, a few messages wait in this process.
    let consumers = u16::try_from(options.inboxes.len()).unwrap_or(u16::MAX);
    let share = options.prefetch.max(1).div_ceil(consumers.max(1));
    channel
        .basic_qos(share, BasicQosOptions { global: false })
        .await?;
    let starting = options.inboxes.iter().enumerate().map(|(n, inbox)| {
        let tag = format!("{}.{epoch}.{n}", options.group);
        consume_inbox(channel.clone(), inbox.as_str().into(), tag)
    });
    let starting: Vec<_> = starting.collect();
    // Wait for all of them, even if one has failed.
    let begun: Vec<_> = stream::iter(starting)
        .buffered(STARTING_MAX)
        .collect()
        .await;
    let consumers = begun.into_iter().collect::<lapin::Result<Vec<_>>>()?;
    let consuming = ChannelConsumer {
        session: Arc::clone(session),
        epoch,
        items: stream::select_all(consumers),
        seat: None,
    };
    Ok((consuming, channel))
}

async fn consume_among_others(
    epoch: u64,
    session: Arc<AmqpConnection>,
    options: &SubscribeOptions,
) -> lapin::Result<(ChannelConsumer, Channel)> {
    let consumer = format!("{}.{epoch}", options.group);
    let inbox: Arc<str> = options.inboxes.first().map_or("", String::as_str).into();
    let prefetch = options.prefetch.max(1);
    let seat = session.shared.seat(&session, prefetch).await?;
    let channel = seat.channel.clone();
    let items = consume_inbox(channel.clone(), inbox, consumer.clone()).await?;
    let consuming = ChannelConsumer {
        session,
        epoch,
        items: stream::select_all([items]),
        seat: Some((seat, consumer)),
    };
    Ok((consuming, channel))
}

async fn consume_inbox(
    channel: Channel,
    inbox: Arc<str>,
    tag: String,
) -> lapin::Result<BoxStream<'static, ConsumerEvent>> {
    let (options, arguments) = (BasicConsumeOptions::default(), FieldTable::default());
    let consumer = channel
        .basic_consume(short(&inbox), short(&tag), options, arguments)
        .await?;
    Ok(items(inbox, consumer))
}

fn items(inbox: Arc<str>, consumer: Consumer) -> BoxStream<'static, ConsumerEvent> {
    let of = Arc::clone(&inbox);
    let ended = stream::once(async {
        ConsumerEvent::Ended(of, "the broker ended the consumer".to_owned())
    });
    consumer
        .map(move |result| match result {
            Ok(message) => ConsumerEvent::Came(Arc::clone(&inbox), Box::new(message)),
            Err(error) => ConsumerEvent::Ended(Arc::clone(&inbox), error.to_string()),
        })
        .chain(ended)
        .boxed()
}
