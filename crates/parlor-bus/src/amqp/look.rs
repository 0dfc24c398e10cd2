//! Browsing a dead-letter queue without consuming it.
//!
//! Messages that are fetched and not acknowledged are requeued when browsing ends. A quorum queue counts the
//! requeues of each message and deletes it after 20, or fewer if a policy says so. So a letter that has been
//! requeued before is renewed: a copy is appended to the queue, then the original is acknowledged. All letters are
//! renewed together, which preserves their order. A process killed in between leaves duplicates; a copy names its
//! original, so the next browse removes one of the two.

use super::connection::AmqpConnection;
use super::dead_headers;
use super::fault::{self, NOT_FOUND};
use super::link::AmqpState;
use super::publish::{self, OutgoingMessage, PublishResult};
use super::settle::AckFrame;
use super::topology::inspect;
use super::wire::{self, AmqpMessage, short};
use lapin::Channel;
use lapin::options::{BasicGetOptions, BasicNackOptions};
use lapin::types::ShortString;
use parlor_model::Slug;
use parlor_ports::bus::dead_letter_id;
use parlor_ports::{PortError, PortResult};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// A letter is renewed after this many requeues. The number is low because the broker does not expose its limit, and
/// an interrupted browse counts too.
const REQUEUES_MAX: u64 = 2;
/// How long the broker may take to requeue the browsed letters. Quorum queues do so after replying.
const REQUEUE_WAIT_MAX: Duration = Duration::from_millis(500);
const REQUEUE_POLL_EVERY: Duration = Duration::from_millis(2);
/// Maximum number of letters, and of body bytes, held at once.
const HELD_MAX: usize = 10_000;
const HELD_BYTES_MAX: usize = 64 * 1_024 * 1_024;

/// One pass over a dead-letter queue.
pub(super) struct DeadLetterBrowser<'a> {
    connection: &'a Arc<AmqpConnection>,
    channel: Channel,
    queue: ShortString,
    /// Letters left to fetch, counted at the start. Later arrivals are ignored.
    unfetched_count: u32,
    /// How many of the initial letters will remain in the queue.
    remaining_count: u32,
    /// The letters to requeue or renew, in queue order.
    held: Vec<UnackedLetter>,
    held_bytes: usize,
    /// The letters held or removed so far, and whether each is a copy.
    seen: HashMap<LetterKey, bool>,
    /// Whether the letters are renewed, and not just requeued, when the pass ends.
    must_renew: bool,
}

/// A dead letter that has been fetched but not acknowledged.
pub(super) struct UnackedLetter {
    pub(super) id: String,
    pub(super) message: AmqpMessage,
    tag: u64,
    /// Distinguishes this letter from others with the same id.
    name: Option<String>,
}

/// A letter's id, and the name that distinguishes it from others with that id.
type LetterKey = (String, String);

impl UnackedLetter {
    fn new(message: AmqpMessage, tag: u64) -> Self {
        let content = wire::decode(&message);
        Self {
            id: dead_letter_id(&content).to_string(),
            name: dead_headers::name_of(&message, content.is_ok()),
            message,
            tag,
        }
    }

    fn key(&self) -> Option<LetterKey> {
        Some((self.id.clone(), self.name.clone()?))
    }

    fn is_copy(&self) -> bool {
        dead_headers::copied_from(&self.message).is_some()
    }
}

impl<'a> DeadLetterBrowser<'a> {
    /// `None` when there is no such queue.
    pub(super) async fn open(
        core: &AmqpState,
        connection: &'a Arc<AmqpConnection>,
        world: &Slug,
    ) -> PortResult<Option<Self>> {
        let queue = core.topologies.lock().dead_letters_of(world);
        let channel = connection.channel().await.map_err(read_error)?;
        match inspect(&channel, queue.clone()).await {
            Ok(state) => Ok(Some(Self {
                connection,
                channel,
                queue,
                unfetched_count: state.message_count(),
                remaining_count: state.message_count(),
                held: Vec::new(),
                held_bytes: 0,
                seen: HashMap::new(),
                must_renew: false,
            })),
            Err(error) if fault::code(&error) == Some(NOT_FOUND) => Ok(None),
            Err(error) => Err(read_error(error)),
        }
    }

    /// Fetches the next letter. It is requeued at the end unless the caller removes it now.
    pub(super) async fn next(&mut self) -> PortResult<Option<&UnackedLetter>> {
        if self.held.len() >= HELD_MAX || self.held_bytes >= HELD_BYTES_MAX {
            self.renew_held().await?;
        }

        while self.unfetched_count > 0 {
            self.unfetched_count -= 1;
            let options = BasicGetOptions::default();
            let reply = self.channel.basic_get(self.queue.clone(), options).await;
            let Some(fetched) = reply.map_err(read_error)? else {
                return Ok(None);
            };
            let message = AmqpMessage {
                properties: fetched.delivery.properties.clone(),
                body: fetched.delivery.data.clone().into(),
            };
            let letter = UnackedLetter::new(message, fetched.delivery.delivery_tag);

            if self.note_and_check_duplicate(&letter) {
                self.remaining_count = self.remaining_count.saturating_sub(1);
                self.acknowledge(AckFrame::One(letter.tag)).await?;
                continue;
            }
            self.must_renew |= dead_headers::requeue_count(&letter.message) >= REQUEUES_MAX;
            self.held_bytes += letter.message.body.len();
            self.held.push(letter);
            return Ok(self.held.last());
        }
        Ok(None)
    }

    /// Notes that the letter has been seen. Returns true if it is a duplicate: a copy of one already seen in this pass,
    /// or the original of such a copy.
    fn note_and_check_duplicate(&mut self, letter: &UnackedLetter) -> bool {
        let Some(key) = letter.key() else {
            return false;
        };
        let is_copy = letter.is_copy();
        match self.seen.get(&key) {
            Some(was_copy) => is_copy || *was_copy,
            None => {
                self.seen.insert(key, is_copy);
                false
            }
        }
    }

    /// Removes the most recently fetched letter from the queue.
    pub(super) async fn take_out(&mut self) -> PortResult<()> {
        let Some(letter) = self.held.pop() else {
            return Ok(());
        };
        self.held_bytes -= letter.message.body.len();
        self.remaining_count = self.remaining_count.saturating_sub(1);
        self.acknowledge(AckFrame::One(letter.tag)).await
    }

    /// Returns the held letters to the queue.
    pub(super) async fn close(mut self) {
        if self.must_renew
            && let Err(error) = self.renew_all().await
        {
            tracing::warn!(bus = "amqp", queue = %self.queue, %error,
                "dead letters can't be renewed: the broker may delete them if they are listed repeatedly");
        }
        if !self.held.is_empty() {
            self.requeue().await;
        }
        if let Err(error) = self.channel.close(200, short("seen")).await {
            tracing::debug!(bus = "amqp", %error, "browsing the dead letters ended early");
        }
    }

    /// Requeues all held letters, and waits briefly until the queue has them again.
    async fn requeue(&self) {
        let options = BasicNackOptions {
            multiple: true,
            requeue: true,
        };
        // Newer brokers don't count a nack as a requeue, but they do count a closed channel. Tag 0 with `multiple`
        // means all unacknowledged messages. If the nack fails, closing the channel requeues them.
        let _ = self.channel.basic_nack(0, options).await;
        let until = Instant::now() + REQUEUE_WAIT_MAX;
        while Instant::now() < until {
            match inspect(&self.channel, self.queue.clone()).await {
                Ok(state) if state.message_count() < self.remaining_count => {}
                _ => return,
            }
            sleep(REQUEUE_POLL_EVERY).await;
        }
    }

    /// Renews the held letters, then the rest of the queue.
    async fn renew_all(&mut self) -> PortResult<()> {
        self.renew_held().await?;
        // Fetching a letter adds it to the held ones.
        while self.next().await?.is_some() {}
        self.renew_held().await
    }

    /// Appends a copy of each held letter to the queue, and acknowledges the originals once all copies are confirmed.
    async fn renew_held(&mut self) -> PortResult<()> {
        self.must_renew = true;
        let Some(last_tag) = self.held.last().map(|letter| letter.tag) else {
            return Ok(());
        };

        let copies = self.copies_of_held();
        for sent in publish::send(self.connection, &copies).await {
            match sent {
                PublishResult::Confirmed => {}
                PublishResult::Failed(error) => return Err(error),
                PublishResult::Unroutable => {
                    return Err(PortError::retryable("can't renew", "the queue is gone"));
                }
            }
        }

        // Removed letters are already acknowledged.
        self.acknowledge(AckFrame::UpTo(last_tag)).await?;
        for letter in self.held.drain(..) {
            if let Some(key) = letter.key() {
                self.seen.remove(&key);
            }
        }
        self.held_bytes = 0;
        Ok(())
    }

    /// A copy of each held letter, addressed to the queue. A copy names its original, if that name is unique.
    fn copies_of_held(&self) -> Vec<OutgoingMessage> {
        let mut key_counts: HashMap<LetterKey, u32> = HashMap::new();
        for key in self.held.iter().filter_map(UnackedLetter::key) {
            *key_counts.entry(key).or_default() += 1;
        }
        self.held
            .iter()
            .map(|letter: &UnackedLetter| {
                // Two letters with the same name are distinct: neither may be mistaken for a copy of the other.
                let unique_key = letter.key().filter(|key| key_counts.get(key) == Some(&1));
                let name = unique_key.as_ref().map(|(_, name)| name.as_str());
                let message = dead_headers::copy(&letter.message, name);
                OutgoingMessage::to_queue(self.queue.clone(), message)
            })
            .collect()
    }

    async fn acknowledge(&self, frame: AckFrame) -> PortResult<()> {
        let (tag, options) = frame.arguments();
        self.channel
            .basic_ack(tag, options)
            .await
            .map_err(|error| PortError::retryable("can't remove a dead letter", error))
    }
}

fn read_error(error: lapin::Error) -> PortError {
    PortError::retryable("can't read the dead letters", error)
}
