//! Settling deliveries: in few frames, in the right order, on the right channel.

use super::dead_headers::DeadMark;
use super::link::AmqpState;
use super::publish::{self, OutgoingMessage, PublishResult};
use super::shared::REQUEUE_ONE;
use super::wire::AmqpMessage;
use async_trait::async_trait;
use futures::FutureExt;
use lapin::Channel;
use lapin::options::BasicAckOptions;
use parking_lot::Mutex;
use parlor_macros::outlined;
use parlor_ports::bus::{Delivery, DeliveryToken, Settler, Verdict};
use parlor_ports::{PortError, PortResult};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use tokio::sync::Notify;

/// Settles the deliveries of one subscription, whatever channel it has at the moment.
pub(super) struct AmqpSettler {
    pub(super) core: Arc<AmqpState>,
    pub(super) channel: Mutex<Option<ConsumerChannel>>,
    /// Notified whenever deliveries are settled.
    pub(super) settled: Notify,
}

/// The channel on which a subscription consumes.
pub(super) struct ConsumerChannel {
    pub(super) epoch: u64,
    channel: Channel,
    tags: Tags,
}

/// Tracks a channel's unsettled delivery tags. A channel numbers the deliveries of all its consumers 1, 2, 3, ..; we
/// see them out of order because we poll the consumers in turn. On a shared channel, most tags belong to other
/// subscriptions.
#[derive(Debug, Default)]
struct Tags {
    /// Deliveries handed to the caller, each with its message in case it is dead-lettered.
    unsettled: BTreeMap<u64, AmqpMessage>,
    /// Tags below `highest_seen` that have not been handed to the caller yet.
    gaps: BTreeSet<u64>,
    highest_seen: u64,
    is_shared: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AckFrame {
    One(u64),
    /// This tag and every unsettled one below it.
    UpTo(u64),
}

impl AckFrame {
    /// The arguments of `basic_ack`.
    pub(super) fn arguments(self) -> (u64, BasicAckOptions) {
        match self {
            Self::One(tag) => (tag, BasicAckOptions { multiple: false }),
            Self::UpTo(tag) => (tag, BasicAckOptions { multiple: true }),
        }
    }
}

impl Tags {
    /// Records that a delivery is handed to the caller.
    fn take(&mut self, tag: u64, message: AmqpMessage) {
        if self.is_shared {
            // Gaps can't be tracked: the tags in between may belong to other subscriptions.
        } else if tag > self.highest_seen {
            self.gaps.extend(self.highest_seen + 1..tag);
            self.highest_seen = tag;
        } else {
            self.gaps.remove(&tag);
        }
        self.unsettled.insert(tag, message);
    }

    /// The lowest tag that a cumulative acknowledgement must not cover.
    fn floor(&self) -> u64 {
        if self.is_shared {
            // Any lower tag may belong to another subscription, so nothing is acknowledged cumulatively.
            return 0;
        }
        let first_unsettled = self.unsettled.keys().next().map_or(u64::MAX, |tag| *tag);
        let first_gap = self.gaps.first().map_or(u64::MAX, |tag| *tag);
        first_unsettled.min(first_gap).min(self.highest_seen + 1)
    }

    /// Removes these tags and returns the fewest frames that acknowledge them: one frame covers all tags below the
    /// lowest unsettled one.
    fn acknowledge(&mut self, mut tags: Vec<u64>) -> Vec<AckFrame> {
        // Forget the tags, and skip those that were settled before.
        tags.retain(|tag| self.unsettled.remove(tag).is_some());
        tags.sort_unstable();
        let floor = self.floor();
        let cumulative_count = tags.partition_point(|tag| *tag < floor);

        let mut frames = Vec::with_capacity(tags.len() - cumulative_count + 1);
        match cumulative_count {
            0 => {}
            1 => frames.push(AckFrame::One(tags[0])),
            _ => frames.push(AckFrame::UpTo(tags[cumulative_count - 1])),
        }
        frames.extend(
            tags[cumulative_count..]
                .iter()
                .map(|tag| AckFrame::One(*tag)),
        );
        frames
    }
}

impl ConsumerChannel {
    pub(super) fn new(epoch: u64, channel: Channel, is_shared: bool) -> Self {
        Self {
            epoch,
            channel,
            tags: Tags {
                is_shared,
                ..Tags::default()
            },
        }
    }

    /// Requeues the unsettled deliveries. A dedicated channel does that by itself when it closes.
    pub(super) fn end(mut self) {
        if self.tags.is_shared {
            let unsettled_tags: Vec<u64> = self.tags.unsettled.keys().copied().collect();
            for tag in unsettled_tags {
                self.release(tag);
            }
        }
    }

    /// Records that a delivery is handed to the caller.
    pub(super) fn take(&mut self, tag: u64, message: AmqpMessage) {
        self.tags.take(tag, message);
    }

    /// The number of deliveries handed to the caller and not yet settled.
    pub(super) fn unsettled(&self) -> usize {
        self.tags.unsettled.len()
    }

    /// Queues the frames by polling each future once. There is no need to wait for the write: if a frame is lost
    /// with its connection, the message is redelivered.
    fn acknowledge(&mut self, tags: Vec<u64>) {
        for frame in self.tags.acknowledge(tags) {
            let (tag, options) = frame.arguments();
            let _ = self.channel.basic_ack(tag, options).now_or_never();
        }
    }

    fn release(&mut self, tag: u64) {
        if self.tags.unsettled.remove(&tag).is_some() {
            // As in `acknowledge`, there is no need to wait: if the frame is lost, the message is redelivered anyway.
            let _ = self.channel.basic_nack(tag, REQUEUE_ONE).now_or_never();
        }
    }
}

/// A delivery waiting to be dead-lettered, and its dead letter.
type RejectedDelivery = (DeliveryToken, OutgoingMessage);

#[async_trait]
#[outlined]
impl Settler for AmqpSettler {
    async fn settle(&self, verdicts: Vec<(Delivery, Verdict)>) -> PortResult<()> {
        let rejected = self.settle_now(verdicts);
        self.settled.notify_one();
        if rejected.is_empty() {
            return Ok(());
        }
        let published = self.publish_dead_letters(rejected).await;
        self.settled.notify_one();
        published
    }
}

impl AmqpSettler {
    /// Whether an inbox is still declared.
    pub(super) fn is_declared(&self, inbox: &str) -> bool {
        self.core.topologies.lock().route(inbox).is_some()
    }

    /// Waits until fewer than `limit` deliveries are unsettled.
    pub(super) async fn wait_for_capacity(&self, limit: usize) {
        while self.is_full(limit) {
            self.settled.notified().await;
        }
    }

    fn is_full(&self, limit: usize) -> bool {
        let channel = self.channel.lock();
        channel
            .as_ref()
            .is_some_and(|channel| channel.unsettled() >= limit)
    }

    /// Acknowledges and releases deliveries, and returns those that must be dead-lettered first. Frames are queued
    /// under the lock, so that none overtakes a frame that covers more tags.
    fn settle_now(&self, verdicts: Vec<(Delivery, Verdict)>) -> Vec<RejectedDelivery> {
        let mut channel = self.channel.lock();
        let Some(channel) = channel.as_mut() else {
            return Vec::new();
        };

        let mut acked_tags = Vec::with_capacity(verdicts.len());
        let mut rejected = Vec::new();
        for (delivery, verdict) in verdicts {
            let token = delivery.token;
            // The delivery's channel is gone, and the broker redelivers the message.
            if token.epoch != channel.epoch {
                continue;
            }
            match verdict {
                Verdict::Ack => acked_tags.push(token.tag),
                Verdict::Release => channel.release(token.tag),
                Verdict::DeadLetter(reason) => {
                    if let Some(message) = channel.tags.unsettled.get(&token.tag) {
                        rejected.push((token, self.dead_letter(&delivery.inbox, message, reason)));
                    }
                }
            }
        }
        channel.acknowledge(acked_tags);
        rejected
    }

    fn dead_letter(&self, inbox: &str, message: &AmqpMessage, reason: String) -> OutgoingMessage {
        let route = self.core.topologies.lock().route(inbox);
        let queue = route.map(|route| route.dead_letters.clone());
        let mark = DeadMark {
            inbox: inbox.to_owned(),
            reason,
            at: self.core.clock.now(),
        };
        OutgoingMessage::to_queue(queue.unwrap_or_default(), mark.put_on(message))
    }

    /// Publishes the dead letters, then acknowledges the deliveries. Releases any whose publish failed.
    async fn publish_dead_letters(&self, rejected: Vec<RejectedDelivery>) -> PortResult<()> {
        let (tokens, outgoing): (Vec<_>, Vec<_>) = rejected.into_iter().unzip();
        let outcomes = match self.core.connection().await {
            Ok(connection) => {
                publish::send_or_redeclare(&self.core, &connection, outgoing, |_| true).await
            }
            Err(error) => vec![PublishResult::Failed(error); tokens.len()],
        };

        let mut outcome = Ok(());
        let mut channel = self.channel.lock();
        for (DeliveryToken { epoch, tag, .. }, sent) in tokens.into_iter().zip(outcomes) {
            let channel = channel.as_mut().filter(|channel| channel.epoch == epoch);
            match (sent, channel) {
                (PublishResult::Confirmed, Some(channel)) => channel.acknowledge(vec![tag]),
                // The channel was lost meanwhile, so there is nothing to acknowledge on.
                (PublishResult::Confirmed, None) => {}
                (failed, channel) => {
                    if let Some(channel) = channel {
                        channel.release(tag);
                    }
                    outcome = Err(dead_letter_error(failed));
                }
            }
        }
        outcome
    }
}

fn dead_letter_error(sent: PublishResult) -> PortError {
    let context = "can't keep a dead letter";
    match sent {
        PublishResult::Failed(error) => PortError::retryable(context, error),
        _ => PortError::retryable(context, "its queue is missing: declare the world again"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use AckFrame::{One, UpTo};

    fn tags(taken: &[u64]) -> Tags {
        let mut tags = Tags::default();
        for tag in taken {
            let message = AmqpMessage {
                properties: lapin::BasicProperties::default(),
                body: bytes::Bytes::new(),
            };
            tags.take(*tag, message);
        }
        tags
    }

    #[test]
    fn the_lowest_consecutive_tags_are_acknowledged_in_one_frame() {
        let mut tags = tags(&[1, 2, 3, 4]);
        assert_eq!(tags.acknowledge(vec![2, 1, 3]), [UpTo(3)]);
        assert_eq!(tags.acknowledge(vec![4]), [One(4)]);
    }

    #[test]
    fn a_cumulative_ack_never_covers_an_unsettled_delivery() {
        let mut tags = tags(&[1, 2, 3, 4, 5]);
        assert_eq!(
            tags.acknowledge(vec![1, 2, 4, 5]),
            [UpTo(2), One(4), One(5)]
        );
        assert_eq!(tags.acknowledge(vec![3]), [One(3)]);
    }

    #[test]
    fn a_cumulative_ack_never_covers_a_delivery_that_was_not_handed_out() {
        let mut tags = tags(&[1, 2, 5, 6]);
        assert_eq!(
            tags.acknowledge(vec![1, 2, 5, 6]),
            [UpTo(2), One(5), One(6)]
        );
        tags.take(
            3,
            AmqpMessage {
                properties: Default::default(),
                body: Default::default(),
            },
        );
        tags.take(
            4,
            AmqpMessage {
                properties: Default::default(),
                body: Default::default(),
            },
        );
        assert_eq!(tags.acknowledge(vec![3, 4]), [UpTo(4)]);
    }

    #[test]
    fn settling_a_delivery_twice_sends_one_acknowledgement() {
        let mut tags = tags(&[1, 2]);
        assert_eq!(tags.acknowledge(vec![1, 2]), [UpTo(2)]);
        assert_eq!(tags.acknowledge(vec![1, 2]), []);
    }
}
