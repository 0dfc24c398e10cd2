//! The dispatcher: stores characters' answers and delivers them to the processes that hold the session. It also
//! closes sessions whose process is gone.

use super::arrived::ArrivedAnswer;
use super::pace::{BatchSpacing, GATHER_WAIT};
use super::parts::ChatParts;
use super::route::TurnRoute;
use super::writer::{cache_lines, push_to_holders};
use crate::talk::values::rules_of;
use futures::FutureExt;
use parlor_model::talks::branch::EditScope;
use parlor_model::{
    AnswerState, AnswerTask, ConversationId, EventBody, LineEdit, Slug, SpeakerRole,
};
use parlor_ports::bus::{Bus, Delivery, Subscription, Verdict};
use parlor_ports::sessions::{AppendResult, NewLine};
use parlor_ports::{PortError, PortResult, trace};
use parlor_runtime::lease::LeaseTerm;
use parlor_services::talk::turn::{TurnEnd, TurnWords};
use parlor_workers::relay::ChatInbox;
use parlor_workers::step::spans::{CommitTiming, StepSpans};
use parlor_workers::worker::character::{Concurrency, Lane, envelope_of};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// How often to look for sessions whose lease has expired.
const CLOSE_EVERY: Duration = Duration::from_secs(5);
/// Maximum number of sessions closed at a time.
const CLOSE_MAX: u32 = 1_000;
/// Maximum number of stored batches waiting to be delivered to session holders.
const PENDING_BATCHES_MAX: usize = 64;

pub struct DispatcherOptions {
    pub world: Slug,
    pub load: Concurrency,
    /// The lease under which gateways hold their sessions.
    pub session_lease: LeaseTerm,
}

pub struct DispatcherRole {
    options: DispatcherOptions,
    parts: ChatParts,
    bus: Arc<dyn Bus>,
}

type LinesBySession = BTreeMap<ConversationId, Vec<parlor_model::SessionLine>>;

impl DispatcherRole {
    pub fn new(options: DispatcherOptions, parts: ChatParts, bus: Arc<dyn Bus>) -> Self {
        Self {
            options,
            parts,
            bus,
        }
    }

    /// Runs until cancelled, finishing the batch in progress first.
    ///
    /// # Errors
    /// Fails if the bus permanently refuses the subscription.
    pub async fn run(self, cancel: CancellationToken) -> Result<(), PortError> {
        let Some(world) = self.parts.runner.worlds().get(&self.options.world) else {
            return Ok(());
        };

        let load = self.options.load;
        let route = TurnRoute {
            world: &world,
            bus: &*self.bus,
            relay: &self.parts.relay,
        };
        let mut subscription = route
            .subscribe(ChatInbox::Answers, load.prefetch, load.subscribe_wait)
            .await?;
        let lane = Lane::new(
            world,
            self.parts.runner.clone(),
            self.parts.relay.clone(),
            subscription.settler(),
        );

        let (to_notifier, pending) = mpsc::channel(PENDING_BATCHES_MAX);
        let notifier = tokio::spawn(notify(self.parts.clone(), pending));
        let mut close_ticks = tokio::time::interval(CLOSE_EVERY);
        close_ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut next_batch_at = Instant::now();

        // Store one batch of answers at a time. The pause between batches lets more answers gather.
        let outcome = loop {
            tokio::select! {
                () = cancel.cancelled() => break Ok(()),
                _ = close_ticks.tick() => self.close_expired_sessions().await,
                deliveries = async {
                    tokio::time::sleep_until(next_batch_at).await;
                    subscription.next(load.batch_max.max(1)).await
                } => match deliveries {
                    Ok(mut deliveries) => {
                        fill_batch(&mut *subscription, &mut deliveries, load.batch_max).await;
                        next_batch_at = Instant::now() + BatchSpacing::ANSWERS.after(deliveries.len());
                        self.dispatch(&lane, deliveries, &to_notifier).await;
                    }
                    Err(_) if cancel.is_cancelled() => break Ok(()),
                    Err(error) => break Err(error),
                },
            }
        };

        // Closing the channel lets the notifier finish.
        drop(to_notifier);
        if let Err(error) = notifier.await {
            tracing::error!(%error, "the notifier failed; clients will get their answers from the store");
        }
        outcome
    }

    async fn close_expired_sessions(&self) {
        let runner = &self.parts.runner;
        let expired_before = runner
            .process
            .contact
            .expired_before(self.options.session_lease, runner.clock().now());
        match runner
            .store()
            .close_ended_sessions(expired_before, CLOSE_MAX)
            .await
        {
            Ok(0) => {}
            Ok(sessions) => tracing::info!(sessions, "closed sessions whose lease expired"),
            Err(error) => tracing::warn!(%error, "sessions can't be closed yet"),
        }
    }

    /// Stores a new version or a continuation of a line, unless the line has changed since that was requested.
    async fn rewrite(&self, new: &NewLine, task: &AnswerTask) -> PortResult<()> {
        let edit = match task {
            AnswerTask::Continue { .. } => LineEdit::Extend(new.text.clone()),
            _ => LineEdit::Add(new.text.clone()),
        };

        let before = self
            .parts
            .talks
            .store()
            .session_line(new.session, new.id)
            .await?;
        // Nothing is stored if the line is gone, or has another revision than the one that was to be rewritten.
        let Some(before) =
            before.filter(|line| task.rewritten_revision() == Some(line.changes.revision))
        else {
            return Ok(());
        };
        let Some(mut line) = before.edited(&edit) else {
            return Ok(());
        };

        line.changes.plot.drop_copied_actions(new.session);
        new.marks.record_in(&mut line.changes);
        let rules = rules_of(self.parts.talks.worlds(), &self.options.world);
        let replaced = self
            .parts
            .replace_and_notify(
                new.session,
                &before,
                &edit,
                EditScope::ThisTalk,
                &line,
                &rules,
            )
            .await?;
        let is_out_of_bounds = replaced.is_err();
        if is_out_of_bounds {
            let state = AnswerState::OutOfBounds;
            self.parts.notify_final_status(new.session, state).await;
        }
        Ok(())
    }

    /// Passes the words to the room, which stores them itself. This runs in its own task, so that an unreachable room
    /// blocks nobody else.
    fn hand_to_room(
        &self,
        lane: &Lane,
        delivery: Delivery,
        address: ConversationId,
        words: TurnWords,
    ) {
        let parts = self.parts.clone();
        let lane = lane.clone();
        tokio::spawn(async move {
            parts.end_turn(address, TurnEnd::Said(words)).await;
            if parts.runner.outbox_is_the_durability() {
                parts
                    .runner
                    .mark_sent(delivery.content.as_ref().ok().map(|event| event.id));
            }
            lane.acknowledge(vec![(delivery, Verdict::Ack)]).await;
        });
    }

    /// Stores a batch, settles its deliveries, then queues the lines for the session holders.
    async fn dispatch(
        &self,
        lane: &Lane,
        deliveries: Vec<Delivery>,
        to_notifier: &mpsc::Sender<LinesBySession>,
    ) {
        lane.count_received(&deliveries);
        let runner = &self.parts.runner;

        // Sort the deliveries. A room's words and rewrites are handled at once, and new lines are stored together
        // below.
        let mut lines = Vec::with_capacity(deliveries.len());
        let mut verdicts = Vec::with_capacity(deliveries.len());
        let mut handled_events = Vec::with_capacity(deliveries.len());
        let mut rewrite_verdicts = Vec::new();
        for delivery in deliveries {
            if let Some((address, words)) = room_words(&delivery) {
                self.hand_to_room(lane, delivery, address, words);
                continue;
            }
            match line_of(&delivery, &self.options.world) {
                Ok((line, Some(task))) => {
                    runner
                        .retry_forever("rewrite", || self.rewrite(&line, &task))
                        .await;
                    handled_events.extend(delivery.content.as_ref().ok().map(|event| event.id));
                    rewrite_verdicts.push((delivery, Verdict::Ack));
                }
                Ok((line, None)) => {
                    lines.push(ArrivedAnswer::new(line, &delivery));
                    handled_events.extend(delivery.content.as_ref().ok().map(|event| event.id));
                    verdicts.push((delivery, Verdict::Ack));
                }
                Err(reason) => verdicts.push((delivery, Verdict::DeadLetter(reason))),
            }
        }

        let sessions: Vec<_> = lines.iter().map(|answer| answer.line.session).collect();
        let characters: Vec<_> = verdicts.iter().filter_map(answering_character).collect();
        let appended = self.append(&lines, &verdicts).await;

        // On a bus that is not durable, an event stays in the outbox until it has been handled.
        if runner.outbox_is_the_durability() {
            runner.mark_sent(handled_events);
        }
        // Rewrites are added only now, because the lists above must match the appended lines.
        verdicts.extend(rewrite_verdicts);
        lane.acknowledge(verdicts).await;

        let by_session = self.record_stored(sessions, characters, appended);
        if !by_session.is_empty() {
            // Storing never waits for delivery: a holder that misses lines finds them in the store.
            let _ = to_notifier.try_send(by_session);
        }
    }

    /// Stores the lines, retrying until that succeeds, and records the commit in the traces of their deliveries.
    async fn append(
        &self,
        lines: &[ArrivedAnswer],
        verdicts: &[(Delivery, Verdict)],
    ) -> Vec<AppendResult> {
        let began = self.parts.runner.clock().now();
        let started = Instant::now();
        let appended = self.parts.store_answers(lines).await;
        let took = started.elapsed();
        record_spans(verdicts, &CommitTiming { began, took });
        appended
    }

    /// Logs and counts the lines that were added, and returns all stored lines by session. The three lists have one
    /// item for each line, in the same order.
    fn record_stored(
        &self,
        sessions: Vec<ConversationId>,
        characters: Vec<Slug>,
        appended: Vec<AppendResult>,
    ) -> LinesBySession {
        let runner = &self.parts.runner;
        let mut by_session = LinesBySession::new();
        let mut added = 0;
        for ((session, character), appended) in sessions.into_iter().zip(characters).zip(appended) {
            if let AppendResult::Added(line, _) = &appended {
                added += 1;
                runner.activity.session_line(
                    session,
                    &character,
                    line.role,
                    line.order,
                    "stored an answer",
                );
            }
            // Include lines that were already stored: the process that stored them may not have delivered them.
            if let Some(line) = appended.line() {
                by_session.entry(session).or_default().push(line.clone());
            }
        }
        runner.traffic.stored(&self.options.world, added);
        by_session
    }
}

/// The words of a room's turn and their address, if that is what a delivery carries.
fn room_words(delivery: &Delivery) -> Option<(ConversationId, TurnWords)> {
    let event = delivery.content.as_ref().ok()?.original_event();
    let EventBody::Answered(answer) = &event.body else {
        return None;
    };
    let Some(AnswerTask::RoomWords {
        address,
        is_scripted,
        trouble,
        ref verdict,
    }) = answer.task
    else {
        return None;
    };

    let words = TurnWords {
        text: answer.content.clone(),
        is_scripted,
        trouble,
        verdict: verdict.clone(),
        marks: answer.marks.clone(),
    };
    Some((address, words))
}

/// The character who gave the answer, if the delivery is being stored.
fn answering_character((delivery, verdict): &(Delivery, Verdict)) -> Option<Slug> {
    let answer = delivery.content.as_ref().ok()?;
    (*verdict == Verdict::Ack).then(|| answer.recipient.clone())
}

/// Waits a moment for more deliveries to fill the batch.
async fn fill_batch(
    subscription: &mut dyn Subscription,
    deliveries: &mut Vec<Delivery>,
    batch_max: usize,
) {
    if deliveries.len() >= batch_max {
        return;
    }
    tokio::time::sleep(GATHER_WAIT).await;
    let free_slots = batch_max - deliveries.len();
    // An error can be ignored here: an ended subscription returns it again on the next call.
    if let Some(Ok(more)) = subscription.next(free_slots).now_or_never() {
        deliveries.extend(more);
    }
}

/// Records in each answer's trace that it was stored.
fn record_spans(verdicts: &[(Delivery, Verdict)], commit: &CommitTiming) {
    if trace::tracer().is_none() {
        return;
    }
    for (delivery, verdict) in verdicts {
        if let (Ok(answer), Verdict::Ack) = (&delivery.content, verdict)
            && let Some(spans) = StepSpans::begin(answer, || delivery.inbox.clone(), commit.began)
        {
            spans.stored(commit);
        }
    }
}

/// Delivers stored lines to session holders, merging the batches that have queued up meanwhile.
async fn notify(parts: ChatParts, mut pending: mpsc::Receiver<LinesBySession>) {
    let mut batches = Vec::with_capacity(PENDING_BATCHES_MAX);
    while pending.recv_many(&mut batches, PENDING_BATCHES_MAX).await > 0 {
        let mut lines = LinesBySession::new();
        for (session, more) in batches.drain(..).flatten() {
            lines.entry(session).or_default().extend(more);
        }
        let holders = cache_lines(&parts, &lines).await;
        push_to_holders(&parts, lines, holders).await;
    }
}

/// Extracts a delivery's line, and its task if it rewrites an existing line. The error is the reason why the delivery
/// is a dead letter.
fn line_of(delivery: &Delivery, world: &Slug) -> Result<(NewLine, Option<AnswerTask>), String> {
    let event = envelope_of(world, delivery)?.original_event();
    match &event.body {
        EventBody::Answered(answer) => Ok((
            NewLine {
                session: answer.session_id,
                id: answer.message_id,
                role: SpeakerRole::Ai,
                text: answer.content.clone(),
                at: event.time,
                title: None,
                event: None,
                marks: answer.marks.clone(),
            },
            answer
                .task
                .clone()
                .filter(|task| task.rewritten_revision().is_some()),
        )),
        _ => Err(format!(
            "it is a '{}', but this inbox only takes answers",
            event.kind()
        )),
    }
}
