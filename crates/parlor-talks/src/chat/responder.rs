//! The responder (role `mind`): answers what people write to characters. The character's dialect decides who speaks,
//! and how.
//!
//! On a durable bus it stores nothing: the answer goes straight to the dispatcher, and the line is settled once the
//! bus has the answer. After a crash in between, the line is answered again under the same id, and the dispatcher
//! stores the first answer. If the bus is unavailable, the answer waits for it; on a non-durable bus, it goes
//! through the outbox.
//!
//! The lines of one session are answered in order, and different sessions concurrently. A slow dialect holds nobody
//! else up.

mod answer;
mod history;
mod room_turn;
mod turn;
mod under_way;
mod writing;

use self::answer::Responder;
use self::under_way::AnswersUnderWay;
use super::pace::{BatchSpacing, GATHER_WAIT};
use super::parts::ChatParts;
use super::route::TurnRoute;
use crate::talk::answer::Answerer;
use futures::future::OptionFuture;
use parlor_model::{ConversationId, OutboxRow, Slug};
use parlor_ports::PortError;
use parlor_ports::bus::{Bus, Delivery, Subscription, Verdict};
use parlor_workers::relay::ChatInbox;
use parlor_workers::step::PreparedStep;
use parlor_workers::worker::character::{Concurrency, Lane};
use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{Mutex, Semaphore, mpsc};
use tokio::task::{Id, JoinError, JoinSet};
use tokio_util::sync::CancellationToken;

/// The delay before retrying an answer that the bus did not accept.
const RETRY_AFTER: Duration = Duration::from_millis(100);
/// How long an answer in progress may take to finish after the role is asked to stop.
const GRACE: Duration = Duration::from_secs(3);

pub struct ResponderWorker {
    pub world: Slug,
    pub load: Concurrency,
    pub parts: ChatParts,
    pub bus: Arc<dyn Bus>,
}

enum ResponseOutcome {
    /// Send this answer to the dispatcher.
    Publish(OutboxRow),
    /// Commit this step.
    Commit(Box<PreparedStep>),
    /// There is nothing to send or store, so the delivery is settled with this verdict.
    Settle(Verdict),
}

impl ResponderWorker {
    /// Runs until cancelled. Answers in progress get a grace period; lines still unanswered after it are
    /// redelivered.
    ///
    /// # Errors
    /// Fails if the bus permanently refuses the subscription.
    pub async fn run(self, cancel: CancellationToken) -> Result<(), PortError> {
        let Some(world) = self.parts.runner.worlds().get(&self.world) else {
            return Ok(());
        };

        let load = self.load;
        let concurrency_max = usize::from(load.slow_max).max(load.batch_max);
        let route = TurnRoute {
            world: &world,
            bus: &*self.bus,
            relay: &self.parts.relay,
        };
        let prefetch = load.prefetch.saturating_add(load.slow_max);
        let mut subscription = route
            .subscribe(ChatInbox::Lines, prefetch, load.subscribe_wait)
            .await?;
        let lane = Lane::new(
            world.clone(),
            self.parts.runner.clone(),
            self.parts.relay.clone(),
            subscription.settler(),
        );

        // Finished steps go to the writer, which commits them. On a durable bus, answers go to the publisher instead.
        let batch_max = load.batch_max.max(1);
        let (to_commit, uncommitted) = mpsc::channel(batch_max);
        let (to_publish, publisher) = if route.is_durable() {
            let (to_publish, answers) = mpsc::channel(batch_max);
            let lane = lane.clone();
            let parts = self.parts.clone();
            let publisher =
                tokio::spawn(publish(lane, parts, answers, to_commit.clone(), batch_max));
            (Some(to_publish), Some(publisher))
        } else {
            (None, None)
        };
        let writer = tokio::spawn(lane.clone().write_spoken(uncommitted, batch_max, |_, _| {}));

        let responder = Arc::new(Responder {
            world: self.world,
            answerer: Answerer::new(self.parts.talks.clone())
                .with_chats(Arc::new(self.parts.clone())),
            under_way: AnswersUnderWay::default(),
            speaking: Semaphore::new(concurrency_max),
            paused: Mutex::default(),
            parts: self.parts,
        });
        let mut queue = SessionQueue {
            responder,
            lane,
            to_commit,
            to_publish,
            busy_sessions: HashMap::new(),
            tasks: JoinSet::new(),
            in_flight: HashMap::new(),
        };

        let ended = queue.run(&mut *subscription, batch_max, &cancel).await;

        // Shutting the queue down drops its senders, which lets the publisher and the writer finish.
        queue.shut_down().await;
        if let Some(Err(error)) = OptionFuture::from(publisher).await {
            tracing::error!(%error, "the publisher of answers failed; the lines will be redelivered");
        }
        if let Err(error) = writer.await {
            tracing::error!(%error, "the writer of answers failed; the lines will be redelivered");
        }
        ended
    }
}

/// Queues deliveries so that each session has one line answered at a time.
struct SessionQueue {
    responder: Arc<Responder>,
    lane: Lane,
    to_commit: mpsc::Sender<(Delivery, PreparedStep)>,
    /// The channel for answers that are published without being stored.
    to_publish: Option<mpsc::Sender<UnpublishedAnswer>>,
    /// Sessions in which a line is being answered, each with the lines queued behind it.
    busy_sessions: HashMap<ConversationId, VecDeque<Delivery>>,
    tasks: JoinSet<()>,
    /// The session and line that each task is answering.
    in_flight: HashMap<Id, (ConversationId, Delivery)>,
}

impl SessionQueue {
    /// Takes deliveries and starts their answers, until it is cancelled or can no longer receive or deliver.
    async fn run(
        &mut self,
        subscription: &mut dyn Subscription,
        batch_max: usize,
        cancel: &CancellationToken,
    ) -> Result<(), PortError> {
        loop {
            if self.is_output_closed() {
                let why = "their writer or publisher has stopped";
                return Err(PortError::terminal("can't deliver answers", why));
            }
            tokio::select! {
                () = cancel.cancelled() => return Ok(()),
                Some(done) = self.tasks.join_next_with_id() => self.on_task_done(done).await,
                deliveries = subscription.next(batch_max) => match deliveries {
                    Ok(deliveries) => self.start_or_queue(deliveries).await,
                    Err(_) if cancel.is_cancelled() => return Ok(()),
                    Err(error) => return Err(error),
                },
            }
        }
    }

    async fn start_or_queue(&mut self, deliveries: Vec<Delivery>) {
        self.lane.count_received(&deliveries);
        let mut refused = Vec::new();
        for delivery in deliveries {
            match session_of(&delivery) {
                Ok(session) => match self.busy_sessions.get_mut(&session) {
                    Some(waiting) => waiting.push_back(delivery),
                    None => self.start(session, delivery),
                },
                Err(reason) => refused.push((delivery, Verdict::DeadLetter(reason))),
            }
        }
        if !refused.is_empty() {
            self.lane.acknowledge(refused).await;
        }
    }

    /// Spawns the task that answers a delivery and hands the result to the publisher or the writer.
    fn start(&mut self, session: ConversationId, delivery: Delivery) {
        // The entry marks the session as busy, even while no line is queued.
        self.busy_sessions.entry(session).or_default();
        let responder = self.responder.clone();
        let lane = self.lane.clone();
        let to_commit = self.to_commit.clone();
        let to_publish = self.to_publish.clone();
        let in_flight = delivery.clone();

        let task = self.tasks.spawn(async move {
            let step = match responder.respond(&delivery).await {
                ResponseOutcome::Publish(row) => match (to_publish, &delivery.content) {
                    (Some(to_publish), _) => {
                        // This fails only if the publisher has died, and the line is then redelivered.
                        let _ = to_publish.send((delivery, row)).await;
                        return;
                    }
                    // The bus is not durable, so the answer goes through the outbox.
                    (None, Ok(delivered)) => lane.runner.done_with_send(delivered, row),
                    (None, Err(_)) => {
                        return lane.acknowledge(vec![(delivery, Verdict::Release)]).await;
                    }
                },
                ResponseOutcome::Commit(step) => *step,
                ResponseOutcome::Settle(verdict) => {
                    return lane.acknowledge(vec![(delivery, verdict)]).await;
                }
            };
            // This fails only if the writer has died, and the line is then redelivered.
            let _ = to_commit.send((delivery, step)).await;
        });
        self.in_flight.insert(task.id(), (session, in_flight));
    }

    /// True if the writer or the publisher has stopped accepting answers.
    fn is_output_closed(&self) -> bool {
        let to_publish = self.to_publish.as_ref();
        self.to_commit.is_closed() || to_publish.is_some_and(mpsc::Sender::is_closed)
    }

    /// Handles a finished answer and starts on the next line of its session.
    async fn on_task_done(&mut self, done: Result<(Id, ()), JoinError>) {
        let task = done.as_ref().map_or_else(JoinError::id, |(task, ())| *task);
        let Some((session, delivery)) = self.in_flight.remove(&task) else {
            return;
        };

        if let Err(error) = done {
            tracing::error!(%error, %session, "a line could not be answered; it is a dead letter");
            let verdict = Verdict::DeadLetter(format!("answering it failed: {error}"));
            self.lane.acknowledge(vec![(delivery, verdict)]).await;
        }

        match self
            .busy_sessions
            .get_mut(&session)
            .and_then(VecDeque::pop_front)
        {
            Some(delivery) => self.start(session, delivery),
            None => drop(self.busy_sessions.remove(&session)),
        }
    }

    /// Gives answers in progress a moment to finish.
    async fn shut_down(mut self) {
        let all_finished = async { while self.tasks.join_next().await.is_some() {} };
        if tokio::time::timeout(GRACE, all_finished).await.is_err() {
            self.tasks.shutdown().await;
        }
    }
}

/// An answer, and the line that it answers.
type UnpublishedAnswer = (Delivery, OutboxRow);

/// Publishes waiting answers in batches, keeping each session's order: an answer that the bus can't accept yet is
/// retried before any later one of its session. An answer that is permanently refused goes through the outbox. Lines
/// whose answers are left over at shutdown are redelivered.
async fn publish(
    lane: Lane,
    parts: ChatParts,
    mut answers: mpsc::Receiver<UnpublishedAnswer>,
    to_commit: mpsc::Sender<(Delivery, PreparedStep)>,
    batch_max: usize,
) {
    let mut waiting: VecDeque<UnpublishedAnswer> = VecDeque::new();
    let mut received = Vec::with_capacity(batch_max);
    let mut next_batch_at = Instant::now();
    loop {
        tokio::time::sleep_until(next_batch_at.into()).await;

        // Gather answers. Wait for new ones only if none are left over from the previous round.
        if waiting.is_empty() {
            if answers.recv_many(&mut received, batch_max).await == 0 {
                return;
            }
            tokio::time::sleep(GATHER_WAIT).await;
        }
        while waiting.len() + received.len() < batch_max
            && let Ok(answer) = answers.try_recv()
        {
            received.push(answer);
        }
        waiting.extend(received.drain(..));
        next_batch_at = Instant::now() + BatchSpacing::ANSWERS.after(waiting.len());

        let batch = one_of_each_session(&mut waiting, batch_max);
        let rows = batch.iter().map(|(_, row)| row.clone()).collect();
        let results = parts.relay.send_unwritten(rows).await;

        let to_retry = settle_published(&lane, &parts, &to_commit, batch, results).await;

        if !to_retry.is_empty() {
            // At shutdown nothing is retried, since the unsettled lines are redelivered.
            if answers.is_closed() && answers.is_empty() {
                return;
            }
            // Put the answers back at the front of the queue, in their order.
            for answer in to_retry.into_iter().rev() {
                waiting.push_front(answer);
            }
            tokio::time::sleep(RETRY_AFTER).await;
        }
    }
}

/// Settles the lines of a batch according to the `results` of sending their answers. Returns the answers to send again.
async fn settle_published(
    lane: &Lane,
    parts: &ChatParts,
    to_commit: &mpsc::Sender<(Delivery, PreparedStep)>,
    batch: Vec<UnpublishedAnswer>,
    results: Vec<Result<(), PortError>>,
) -> Vec<UnpublishedAnswer> {
    let mut verdicts = Vec::with_capacity(batch.len());
    let mut to_retry = Vec::new();
    for ((delivery, row), result) in batch.into_iter().zip(results) {
        match (&delivery.content, result) {
            (Ok(_), Err(error)) if error.is_retryable() => to_retry.push((delivery, row)),
            (Ok(delivered), Err(_)) => {
                let step = parts.runner.done_with_send(delivered, row);
                // The bus refuses this answer for good, so it goes through the outbox. Sending to the writer can't
                // fail, because the writer outlives the last sender.
                let _ = to_commit.send((delivery, step)).await;
            }
            _ => verdicts.push((delivery, Verdict::Ack)),
        }
    }
    lane.acknowledge(verdicts).await;
    to_retry
}

/// Takes the first waiting answers, at most one per session, since answers published together may be refused
/// individually.
fn one_of_each_session(
    waiting: &mut VecDeque<UnpublishedAnswer>,
    batch_max: usize,
) -> Vec<UnpublishedAnswer> {
    let mut batch = Vec::new();
    let mut deferred = VecDeque::new();
    let mut sessions = HashSet::new();
    for answer in waiting.drain(..) {
        let (_, row) = &answer;
        let is_first = sessions.insert(row.envelope.conversation);
        if is_first && batch.len() < batch_max {
            batch.push(answer);
        } else {
            deferred.push_back(answer);
        }
    }
    *waiting = deferred;
    batch
}

/// The session of a delivery, or the reason it has none.
fn session_of(delivery: &Delivery) -> Result<ConversationId, String> {
    match &delivery.content {
        Ok(envelope) if envelope.body.session_event().is_some() => Ok(envelope.conversation),
        Ok(envelope) => Err(format!(
            "it is a '{}', and people's lines are answered here",
            envelope.kind()
        )),
        Err(foreign) => Err(foreign.reason.clone()),
    }
}

fn commit_step(step: PreparedStep) -> ResponseOutcome {
    ResponseOutcome::Commit(Box::new(step))
}
