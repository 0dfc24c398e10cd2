//! The dispatcher: settles the turns whose words `mind` has written.

use super::TurnRoleParts;
use crate::rooms::RoomHost;
use crate::talk::pace::{BatchSpacing, GATHER_WAIT};
use futures::FutureExt;
use futures::future::join_all;
use parlor_model::talks::talk::{Talk, TurnWords, WrittenTurn};
use parlor_model::{ConversationId, Envelope, EventBody, MessageId, Slug, TurnStamp};
use parlor_ports::bus::{Delivery, Subscription, Verdict};
use parlor_ports::{PortError, PortResult, trace};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_workers::step::spans::{CommitTiming, StepSpans};
use parlor_workers::worker::character::{Lane, envelope_of};
use std::collections::HashMap;
use std::sync::Arc;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

pub struct DispatcherRole(pub TurnRoleParts);

impl DispatcherRole {
    /// Runs until cancelled, finishing the batch in progress first.
    ///
    /// # Errors
    /// Fails if the bus permanently refuses the subscription.
    pub async fn run(self, cancel: CancellationToken) -> Result<(), PortError> {
        let parts = &self.0;
        let Some(world) = parts.world() else {
            return Ok(());
        };
        let load = parts.load;

        let inboxes = Vec::from_iter(world.routing.answers.clone());
        let (mut subscription, lane) = parts
            .subscribe(world, "dispatcher", inboxes, load.prefetch)
            .await?;

        // Store one batch of answers at a time. The pause between batches lets more answers gather.
        let mut next_batch_at = Instant::now();
        loop {
            let receiving = async {
                tokio::time::sleep_until(next_batch_at).await;
                subscription.next(load.batch_max.max(1)).await
            };

            match cancel.run_until_cancelled(receiving).await {
                Some(Ok(mut deliveries)) => {
                    fill_batch(&mut *subscription, &mut deliveries, load.batch_max).await;
                    next_batch_at = Instant::now() + BatchSpacing::ANSWERS.after(deliveries.len());
                    self.dispatch(&lane, deliveries).await;
                }
                Some(Err(error)) if !cancel.is_cancelled() => return Err(error),
                _ => return Ok(()),
            }
        }
    }

    /// Settles a batch: the answers of one talk in order, and different talks together.
    async fn dispatch(&self, lane: &Lane, deliveries: Vec<Delivery>) {
        let host = &self.0.rooms.0;
        let runner = &host.runner;
        lane.count_received(&deliveries);

        let mut by_talk = HashMap::<ConversationId, Vec<_>>::new();
        let mut verdicts = Vec::with_capacity(deliveries.len());
        for delivery in deliveries {
            let verdict = match answer_of(&delivery, &self.0.world) {
                Ok(answer) => {
                    by_talk.entry(answer.conversation).or_default().push(answer);
                    Verdict::Ack
                }
                Err(reason) => Verdict::DeadLetter(reason),
            };
            verdicts.push((delivery, verdict));
        }

        let began = runner.clock().now();
        let started = Instant::now();
        join_all(by_talk.iter().map(|(talk, answers)| {
            runner.retry_forever("append", move || settle_all(host, *talk, answers))
        }))
        .await;
        let took = started.elapsed();
        record_spans(&verdicts, &CommitTiming { began, took });

        // On a bus that is not durable, an event stays in the outbox until it has been handled.
        if runner.outbox_is_the_durability() {
            let handled = verdicts
                .iter()
                .filter(|(_, verdict)| *verdict == Verdict::Ack);
            runner.mark_sent(
                handled.filter_map(|(delivery, _)| Some(delivery.content.as_ref().ok()?.id)),
            );
        }
        lane.acknowledge(verdicts).await;
    }
}

/// Settles the answers of one talk. Only the store's errors are returned: after any other, the talk is gone or can't go on.
async fn settle_all(
    host: &Arc<RoomHost>,
    talk: ConversationId,
    answers: &[Arc<Envelope>],
) -> PortResult<()> {
    let settling = async {
        let local = host.current_room(talk).await?;

        for answer in answers {
            let (id, written) = written_turn(&*local.room()?, answer);
            if let Some(WrittenTurn { turn, words }) = written {
                host.settle(&local, &turn, &words).await?;
            }

            // A turn that is still there has changed since its words were written.
            let state = &local.room()?.state;
            let written_turns = state.written.iter().map(|written| &written.turn);
            if state
                .turns
                .iter()
                .chain(written_turns)
                .any(|turn| turn.id == id)
            {
                host.request_again(&local, id).await?;
            }
        }
        host.start_speaking(&local);

        TalkResult::Ok(())
    };

    match settling.await {
        Err(TalkError::Port(error)) => Err(error),
        _ => Ok(()),
    }
}

/// The id of the turn that an answer is for, and its words unless they are outdated.
fn written_turn(room: &Talk, answer: &Envelope) -> (MessageId, Option<WrittenTurn>) {
    match &answer.body {
        EventBody::Answered(answer) => {
            let stamp = answer
                .turn
                .clone()
                .unwrap_or(TurnStamp::of(answer.message_id));
            let turn = room
                .turn(stamp.id)
                .filter(|turn| turn.restarts == stamp.restarts);

            let written = turn.map(|turn| WrittenTurn {
                turn: turn.clone(),
                words: TurnWords {
                    text: answer.content.clone(),
                    is_scripted: !stamp.is_by_model,
                    verdict: stamp.verdict,
                    marks: answer.marks.clone(),
                    ..TurnWords::default()
                },
            });
            (stamp.id, written)
        }
        EventBody::TurnWritten(event) => {
            let mut written = room.state.written.iter();
            let written = written.find(|written| written.turn.id == event.turn_id);
            (event.turn_id, written.cloned())
        }
        _ => unreachable!("`answer_of` lets only answers through"),
    }
}

/// The answer in a delivery. The error is the reason why the delivery is a dead letter.
fn answer_of(delivery: &Delivery, world: &Slug) -> Result<Arc<Envelope>, String> {
    let event = envelope_of(world, delivery)?.original_event();

    match event.body {
        EventBody::Answered(_) | EventBody::TurnWritten(_) => Ok(event),
        _ => Err(format!(
            "it is a '{}', but this inbox only takes answers",
            event.kind()
        )),
    }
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
