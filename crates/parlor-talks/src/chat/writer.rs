//! Writes people's lines in natural batches, then notifies everyone in the session, the cache and the responder.

use super::pace::BatchSpacing;
use super::parts::ChatParts;
use futures::future::join_all;
use parlor_model::{ConversationId, OutboxRow, SessionLine};
use parlor_ports::backoff::Backoff;
use parlor_ports::cache::SessionHolder;
use parlor_ports::sessions::{AppendResult, NewLine};
use parlor_ports::{PortError, PortResult};
use parlor_runtime::retry::wait_to_retry;
use parlor_services::chat::SessionPush;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::task::JoinError;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::task::TaskTracker;

/// Most lines waiting to be written; further writers block.
const WAITING_MAX: usize = 1_024;
/// How long a line waits for earlier transactions to end, so that it is written together with the lines that arrive
/// meanwhile. Three lines cost PostgreSQL little more than one, and under load the CPU is the bottleneck.
const GATHER_MAX: Duration = Duration::from_millis(2);
/// Most concurrent transactions. One that waits long for the disk or the CPU does not hold up the next speaker, and
/// the database can confirm several commits at once.
const WRITING_MAX: u32 = 3;
/// Minimum time between the starts of two rounds of notifications. A durable broker needs the disk for each round,
/// and so do the lines of people who are waiting for their echo.
const NOTIFY_INTERVAL: Duration = Duration::from_millis(16);
/// Lines written in one transaction.
const BATCH_MAX: usize = 256;
/// Most written batches waiting for their notifications to be sent.
const PENDING_BATCHES_MAX: usize = 32;
/// How long an unavailable store is retried before the person gets an error.
pub(super) const STORE_OUTAGE_MAX: Duration = Duration::from_secs(3);
/// Limits on batches waiting to be sent to the responder, and on lines retried while the bus is unavailable. The
/// excess waits in the outbox.
const UNSENT_MAX: usize = 1_024;
const RETRY_ROWS_MAX: usize = 10_000;
/// Delay before retrying lines that the bus did not accept.
const RETRY_AFTER: Duration = Duration::from_millis(100);

type WriteReply = oneshot::Sender<PortResult<AppendResult>>;

/// Submits lines to the writer. Cheap to clone.
#[derive(Clone)]
pub(super) struct WriterHandle(mpsc::Sender<(NewLine, WriteReply)>);

impl WriterHandle {
    /// Writes a line; it is on disk when this returns.
    pub(super) async fn write(&self, line: NewLine) -> PortResult<AppendResult> {
        let (reply, answer) = oneshot::channel();
        self.0
            .send((line, reply))
            .await
            .map_err(|_| shutting_down())?;
        answer.await.map_err(|_| shutting_down())?
    }
}

fn shutting_down() -> PortError {
    PortError::retryable("a line can't be written", "the chat is shutting down")
}

/// The service behind the writer.
pub(super) struct MessageWriter {
    parts: ChatParts,
    waiting: mpsc::Receiver<(NewLine, WriteReply)>,
}

impl MessageWriter {
    pub(super) fn new(parts: ChatParts) -> (Self, WriterHandle) {
        let (writer, waiting) = mpsc::channel(WAITING_MAX);
        (Self { parts, waiting }, WriterHandle(writer))
    }

    /// Runs until the last handle is dropped.
    ///
    /// # Errors
    /// Fails if the task that sends notifications has died.
    pub(super) async fn run(mut self) -> PortResult<()> {
        let (to_notifier, pending) = mpsc::channel(PENDING_BATCHES_MAX);
        let notifier = tokio::spawn(notify(self.parts.clone(), pending));

        let transactions = TaskTracker::new();
        let permits = Arc::new(Semaphore::new(WRITING_MAX as usize));
        let mut next_batch_at = Instant::now();

        // Each round writes one batch in its own transaction. A permit stands for one running transaction.
        while !to_notifier.is_closed() {
            let Some(first) = self.waiting.recv().await else {
                break;
            };

            if next_batch_at > Instant::now() {
                sleep_until(next_batch_at).await;
            }
            // Wait a moment for the running transactions to end, which is when all permits are free.
            drop(timeout(GATHER_MAX, permits.acquire_many(WRITING_MAX)).await);
            let Ok(permit) = permits.clone().acquire_owned().await else {
                break;
            };

            let more = std::iter::from_fn(|| self.waiting.try_recv().ok());
            let batch: Vec<_> = std::iter::once(first).chain(more).take(BATCH_MAX).collect();
            next_batch_at = Instant::now() + BatchSpacing::WRITES.after(batch.len());

            let parts = self.parts.clone();
            let to_notifier = to_notifier.clone();
            transactions.spawn(async move {
                let appended = write(&parts, batch).await;
                if !appended.is_empty() {
                    // Fails if the notification task has ended, in which case the service ends too.
                    let _ = to_notifier.send(appended).await;
                }
                drop(permit);
            });
        }

        transactions.close();
        transactions.wait().await;
        drop(to_notifier);
        notifier
            .await
            .flatten()
            .map_err(|error| PortError::terminal("can't announce new lines", error))
    }
}

/// Writes a batch and notifies the sessions' members in this process. Returns no results if the write fails.
async fn write(
    parts: &ChatParts,
    batch: Vec<(NewLine, WriteReply)>,
) -> Vec<(ConversationId, AppendResult)> {
    let (lines, replies): (Vec<_>, Vec<_>) = batch.into_iter().unzip();
    let sessions: Vec<_> = lines.iter().map(|line| line.session).collect();
    let appended = match append(parts, lines).await {
        Ok(appended) => appended,
        Err(error) => {
            for reply in replies {
                // The person may have disconnected.
                let _ = reply.send(Err(error.clone()));
            }
            return Vec::new();
        }
    };

    let appended: Vec<_> = sessions.into_iter().zip(appended).collect();
    for ((session, appended), reply) in appended.iter().zip(replies) {
        // The person may have disconnected.
        let _ = reply.send(Ok(appended.clone()));
        if let Some(line) = appended.line() {
            // Listeners that already have the line don't get it again.
            let push = SessionPush::Line(*session, line.clone());
            parts.hub.publish(&push);
        }
        // The line has an event that asks for an answer.
        if let AppendResult::Added(_, Some(_)) = appended {
            parts.hub.announce_typing(*session);
        }
    }
    appended
}

/// Appends lines, retrying for a while if the store does not answer. A line that a retry finds already stored was
/// added by the unanswered call, so nobody has been notified of it and it counts as new.
async fn append(parts: &ChatParts, lines: Vec<NewLine>) -> PortResult<Vec<AppendResult>> {
    let store = parts.talks.store();
    let began = Instant::now();
    let mut error = match store.append_lines(lines.clone()).await {
        Ok(appended) => return Ok(appended),
        Err(error) => error,
    };

    let mut backoff = Backoff::default();
    while error.is_retryable() && began.elapsed() < STORE_OUTAGE_MAX {
        wait_to_retry("append", &mut backoff).await;
        match store.append_lines(lines.clone()).await {
            Ok(appended) => {
                let results = lines.iter().zip(appended);
                return Ok(results
                    .map(|(new, result)| count_as_added(new, result))
                    .collect());
            }
            Err(latest_error) => error = latest_error,
        }
    }
    Err(error)
}

/// Turns the result of a line that was found already stored into that of a new line, with its event.
fn count_as_added(new: &NewLine, result: AppendResult) -> AppendResult {
    match result {
        AppendResult::Duplicate(line) => {
            let row = new.event_row(line.order);
            AppendResult::Added(line, row)
        }
        other => other,
    }
}

/// Updates the cache, then notifies the responder and the other processes that hold the sessions. Everything written
/// in the meantime is sent together: a broker accepts many lines about as fast as one.
async fn notify(
    parts: ChatParts,
    mut pending: mpsc::Receiver<Vec<(ConversationId, AppendResult)>>,
) -> Result<(), JoinError> {
    let (to_sender, unsent) = mpsc::channel(UNSENT_MAX);
    let sending = tokio::spawn(send_to_responder(parts.clone(), unsent));
    let mut batches = Vec::with_capacity(PENDING_BATCHES_MAX);
    let mut next_round_at = Instant::now();
    while !to_sender.is_closed() {
        sleep_until(next_round_at).await;
        if pending.recv_many(&mut batches, PENDING_BATCHES_MAX).await == 0 {
            break;
        }
        next_round_at = Instant::now() + NOTIFY_INTERVAL;

        // Collect the new lines by session, and the events that ask for their answers.
        let mut rows = Vec::new();
        let mut lines: BTreeMap<ConversationId, Vec<SessionLine>> = BTreeMap::new();
        for (session, appended) in batches.drain(..).flatten() {
            if let AppendResult::Added(line, row) = appended {
                rows.extend(row);
                lines.entry(session).or_default().push(line);
            }
        }

        let holders = cache_lines(&parts, &lines).await;
        // On a bus that is not durable, the events are sent right here. Otherwise a separate task sends and retries
        // them.
        if parts.runner.outbox_is_the_durability() {
            tokio::join!(
                parts.relay.send(rows),
                push_to_holders(&parts, lines, holders)
            );
        } else {
            // People's lines never wait for an unavailable bus: rows that don't fit here are still in the outbox.
            let _ = to_sender.try_send(parts.relay.local().take_own(rows));
            push_to_holders(&parts, lines, holders).await;
        }
    }
    drop(to_sender);
    sending.await
}

/// Sends lines to the responder in order: lines that the bus did not accept are retried before later ones. Lines
/// still unsent at shutdown are in the outbox.
async fn send_to_responder(parts: ChatParts, mut unsent: mpsc::Receiver<Vec<OutboxRow>>) {
    let mut rows = Vec::new();
    loop {
        if rows.is_empty() {
            let Some(more_rows) = unsent.recv().await else {
                return;
            };
            rows = more_rows;
            continue;
        }

        while rows.len() < RETRY_ROWS_MAX
            && let Ok(more_rows) = unsent.try_recv()
        {
            rows.extend(more_rows);
        }

        let mut results = parts.relay.send_unwritten(rows.clone()).await.into_iter();
        let mut sent = Vec::with_capacity(rows.len());
        let mut last_error = None;
        // Keep only the rows that are worth retrying.
        rows.retain(|row| match results.next() {
            Some(Ok(())) => {
                sent.push(row.envelope.id);
                false
            }
            Some(Err(error)) => {
                let is_retryable = error.is_retryable();
                last_error = Some(error);
                is_retryable
            }
            None => false,
        });
        parts.runner.mark_sent(sent);

        if let Some(error) = last_error {
            tracing::warn!(lines = rows.len(), %error, "lines not sent to the responder yet; they are in the outbox");
            if unsent.is_closed() {
                return;
            }
            sleep(RETRY_AFTER).await;
        }
    }
}

/// Adds lines to the cache and concurrently asks it which processes hold each session, so both answers cost one
/// wake-up. Without a cache the responder reads the store, as does any process that is not notified.
pub(super) async fn cache_lines(
    parts: &ChatParts,
    lines: &BTreeMap<ConversationId, Vec<SessionLine>>,
) -> Vec<Vec<SessionHolder>> {
    let sessions: Vec<_> = lines.keys().copied().collect();
    let (_, holders) = tokio::join!(parts.cache.add_lines(lines), parts.cache.holders(&sessions));
    holders.unwrap_or_default()
}

/// Pushes lines to every process that has someone in their session. `holders` lists the processes of each session,
/// in the order of `lines`.
pub(super) async fn push_to_holders(
    parts: &ChatParts,
    lines: BTreeMap<ConversationId, Vec<SessionLine>>,
    holders: Vec<Vec<SessionHolder>>,
) {
    let mut by_holder: HashMap<_, Vec<SessionPush>> = HashMap::new();
    for ((session, lines), holders) in lines.into_iter().zip(holders) {
        for holder in holders {
            let pushes = by_holder.entry(holder).or_default();
            pushes.extend(
                lines
                    .iter()
                    .map(|line| SessionPush::Line(session, line.clone())),
            );
        }
    }

    let pushes = by_holder.into_iter().map(|(holder, push)| async move {
        if let Err(error) = parts.courier.deliver(&holder, push).await {
            tracing::debug!(%error, address = %holder.address, "can't push lines to a process");
        }
    });
    join_all(pushes).await;
}
