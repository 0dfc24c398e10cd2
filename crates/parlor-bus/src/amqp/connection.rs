//! One connection to the broker, and the channels on it.

use super::fault;
use super::shared::SharedChannels;
use lapin::options::ConfirmSelectOptions;
use lapin::{Channel, Connection, ErrorKind};
use parking_lot::Mutex;
use parlor_ports::{PortError, PortResult};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_util::sync::CancellationToken;

/// Maximum number of batches published concurrently. Each has its own channel.
pub(super) const PUBLISHERS_MAX: usize = 4;

pub(super) struct AmqpConnection {
    pub(super) client: Connection,
    /// Reserved for pings, since no other channel may be available.
    pub(super) ping_channel: Channel,
    pub(super) shared: SharedChannels,
    pub(super) lost: CancellationToken,
    /// Set once a channel number has turned out to be unusable; see [`AmqpConnection::channel`].
    has_unusable_numbers: AtomicBool,
    /// Set when the connection is given up for lack of usable channel numbers.
    is_used_up: AtomicBool,
    /// One permit for each batch that may be published at the same time.
    pub(super) publishing: Arc<Semaphore>,
    /// Channels in confirm mode that no batch is using.
    idle_publishers: Mutex<Vec<Channel>>,
}

/// A channel in confirm mode for one batch. [`Publisher::return_to_pool`] returns it to the pool. If it is dropped
/// instead (an error, a cancelled call) it is closed, because its pending confirms would mix with the next batch's.
pub(super) struct Publisher {
    pub(super) channel: Channel,
    connection: Arc<AmqpConnection>,
    _permit: OwnedSemaphorePermit,
}

impl Publisher {
    pub(super) fn return_to_pool(self) {
        self.connection.idle_publishers.lock().push(self.channel);
    }
}

impl AmqpConnection {
    pub(super) fn new(client: Connection, ping_channel: Channel) -> Self {
        Self {
            client,
            ping_channel,
            shared: SharedChannels::default(),
            lost: CancellationToken::new(),
            has_unusable_numbers: AtomicBool::new(false),
            is_used_up: AtomicBool::new(false),
            publishing: Arc::new(Semaphore::new(PUBLISHERS_MAX)),
            idle_publishers: Mutex::default(),
        }
    }

    /// Opens a channel.
    ///
    /// When the broker closes a channel with a refusal, the client library keeps that refusal under the channel's
    /// number for as long as the connection lasts. A new channel that gets the number fails with the old refusal, and
    /// stays counted as open. So such numbers are skipped, and a connection that has run out of others is replaced.
    pub(super) async fn channel(&self) -> lapin::Result<Channel> {
        loop {
            let error = match self.client.create_channel().await {
                Err(error) if self.is_connected() => error,
                opened => return opened,
            };

            if error.is_amqp_soft_error() {
                self.has_unusable_numbers.store(true, Ordering::Relaxed);
                continue;
            }
            let is_full = matches!(error.kind(), ErrorKind::ChannelsLimitReached);
            if is_full && self.has_unusable_numbers.load(Ordering::Relaxed) {
                self.is_used_up.store(true, Ordering::Relaxed);
                self.give_up();
            }
            return Err(error);
        }
    }

    /// Whether the connection is being replaced because its channel numbers are used up.
    pub(super) fn is_used_up(&self) -> bool {
        self.is_used_up.load(Ordering::Relaxed)
    }

    pub(super) async fn publisher(self: &Arc<Self>) -> PortResult<Publisher> {
        let permit = Arc::clone(&self.publishing)
            .acquire_owned()
            .await
            .map_err(|_| fault::closed())?;

        let idle = self.idle_publishers.lock().pop();
        let channel = match idle.filter(|channel| channel.status().connected()) {
            Some(channel) => channel,
            None => self
                .confirming_channel()
                .await
                .map_err(|error| PortError::retryable("can't open a channel to publish", error))?,
        };
        Ok(Publisher {
            channel,
            connection: Arc::clone(self),
            _permit: permit,
        })
    }

    /// Opens a channel on which the broker confirms what is published.
    async fn confirming_channel(&self) -> lapin::Result<Channel> {
        let channel = self.channel().await?;
        channel
            .confirm_select(ConfirmSelectOptions::default())
            .await?;
        Ok(channel)
    }

    /// Marks the connection as unusable.
    pub(super) fn give_up(&self) {
        self.lost.cancel();
    }

    /// Waits until the connection is given up or lost.
    pub(super) async fn wait_until_lost(&self) {
        self.lost.cancelled().await;
    }

    pub(super) fn is_connected(&self) -> bool {
        self.client.status().connected()
    }

    pub(super) fn is_blocked(&self) -> bool {
        self.client.status().blocked()
    }
}
