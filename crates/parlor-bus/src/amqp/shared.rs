//! Channels shared by many small subscriptions.
//!
//! A connection has a limited number of channels (2,047 by default), and a gateway has a subscription for every
//! connected bot. So a subscription to a single inbox with a small prefetch becomes a consumer on a shared channel.
//! It keeps its own prefetch limit, and its unsettled deliveries are requeued when its consumer ends, whereas a
//! dedicated channel would simply be closed.
//!
//! The broker closes a channel whenever it refuses something, which restarts all consumers on it. So an inbox that
//! was refused gets a dedicated channel from then on.

use super::wire::short;
use futures::{FutureExt, Stream, StreamExt};
use lapin::Channel;
use lapin::options::{BasicCancelOptions, BasicNackOptions, BasicQosOptions};
use parking_lot::Mutex;
use parlor_ports::bus::SubscribeOptions;
use std::collections::HashSet;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::time::timeout;

/// Maximum consumers per channel: 20,000 consumers need five channels.
const CONSUMERS_MAX: usize = 4_096;
/// A larger prefetch gets a dedicated channel, where one frame can acknowledge many messages.
const PREFETCH_MAX: u16 = 64;
/// How long the broker may take to cancel a consumer.
const CANCEL_TIME_MAX: Duration = Duration::from_secs(10);
pub(super) const REQUEUE_ONE: BasicNackOptions = BasicNackOptions {
    multiple: false,
    requeue: true,
};

#[derive(Default)]
pub(super) struct SharedChannels {
    channels: tokio::sync::Mutex<Vec<SharedChannel>>,
    /// Inboxes that the broker refused.
    refused_inboxes: Mutex<HashSet<String>>,
}

struct SharedChannel {
    channel: Channel,
    /// The prefetch limit of every consumer on this channel.
    prefetch: u16,
    /// Each consumer holds a clone.
    users: Arc<()>,
}

/// A slot on a shared channel, freed on drop.
pub(super) struct ChannelSlot {
    pub(super) channel: Channel,
    _user: Arc<()>,
}

impl SharedChannels {
    /// Whether a subscription qualifies for a shared channel.
    pub(super) fn suits(&self, options: &SubscribeOptions) -> bool {
        let [inbox] = &options.inboxes[..] else {
            return false;
        };
        options.prefetch <= PREFETCH_MAX && !self.refused_inboxes.lock().contains(inbox)
    }

    /// Gives this inbox a channel of its own from now on.
    pub(super) fn give_own_channel(&self, inbox: &str) {
        self.refused_inboxes.lock().insert(inbox.to_owned());
    }

    /// Returns a slot on a channel with this prefetch limit. Awaits `new_channel` only if none has a free one.
    pub(super) async fn slot(
        &self,
        prefetch: u16,
        new_channel: impl Future<Output = lapin::Result<Channel>>,
    ) -> lapin::Result<ChannelSlot> {
        let mut channels = self.channels.lock().await;
        channels.retain(|shared| shared.channel.status().connected());
        let free = channels.iter().find(|shared| {
            // The count includes the channel's own reference, hence `<=`.
            shared.prefetch == prefetch && Arc::strong_count(&shared.users) <= CONSUMERS_MAX
        });
        if let Some(shared) = free {
            return Ok(shared.slot());
        }

        let channel = new_channel.await?;
        let options = BasicQosOptions { global: false };
        channel.basic_qos(prefetch, options).await?;
        let shared = SharedChannel {
            channel,
            prefetch,
            users: Arc::default(),
        };
        let slot = shared.slot();
        channels.push(shared);
        Ok(slot)
    }
}

impl SharedChannel {
    fn slot(&self) -> ChannelSlot {
        ChannelSlot {
            channel: self.channel.clone(),
            _user: Arc::clone(&self.users),
        }
    }
}

impl ChannelSlot {
    /// Cancels the named consumer and requeues the deliveries in `waiting`, a stream that ends with the consumer.
    /// Anything sent on the channel afterwards is ordered after the cancellation.
    pub(super) fn leave(
        self,
        consumer_tag: String,
        waiting: impl Stream<Item = u64> + Send + 'static,
    ) {
        // Without a runtime, the task below can't be spawned.
        let Ok(runtime) = Handle::try_current() else {
            return;
        };
        let channel = self.channel.clone();
        let mut cancellation = Box::pin(async move {
            let options = BasicCancelOptions::default();
            channel.basic_cancel(short(&consumer_tag), options).await
        });
        // The first poll puts the frame into the client's queue.
        let immediate_result = (&mut cancellation).now_or_never();

        let requeuing = async move {
            match immediate_result {
                Some(result) => result?,
                None => cancellation.await?,
            }
            let mut waiting = pin!(waiting);
            while let Some(tag) = waiting.next().await {
                self.channel.basic_nack(tag, REQUEUE_ONE).await?;
            }
            Ok::<_, lapin::Error>(())
        };
        runtime.spawn(async move {
            // If the channel is gone, the broker has already requeued everything.
            if let Ok(Err(error)) = timeout(CANCEL_TIME_MAX, requeuing).await {
                tracing::debug!(bus = "amqp", %error, "a consumer ended with its channel");
            }
        });
    }
}
