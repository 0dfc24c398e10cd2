//! Writes the turn that one delivery asks for.

use crate::rooms::{Attempt, LocalRoom, RoomHost, chat_event, envelope_for};
use parlor_memory::turn::chat_model;
use parlor_model::talks::care::CareVerdict;
use parlor_model::talks::talk::{RoomTurn, Talk, TurnWords, WrittenTurn};
use parlor_model::{
    Envelope, EventBody, EventId, LineMarks, MessageId, OutboxRow, SessionEvent, Slug, TableEvent,
    TurnStamp,
};
use parlor_ports::PortError;
use parlor_ports::bus::{Delivery, Verdict};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_workers::step::spans::StepSpans;
use parlor_workers::step::{PreparedStep, unknown_character};
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep};

/// How long a model waits for the previous answer of its chat to be stored, and how often it looks. After that it goes on
/// without it, because the bus or the dispatcher may be unavailable.
const PREVIOUS_ANSWER_WAIT: Duration = Duration::from_secs(1);
const LOOK_EVERY: Duration = Duration::from_millis(10);

pub(super) struct Responder {
    pub(super) world: Slug,
    pub(super) host: Arc<RoomHost>,
    /// Limits how many answers are written at once.
    pub(super) speaking: Semaphore,
}

pub(super) enum ResponseOutcome {
    /// Send this answer to the dispatcher.
    Publish(OutboxRow),
    /// Commit this step.
    Commit(Box<PreparedStep>),
    /// There is nothing to send or store, so the delivery is settled with this verdict.
    Settle(Verdict),
}

/// What has come of a request.
enum Response {
    Answer(Box<Envelope>),
    /// The turn needs no words, or no longer does.
    Nothing,
    Later(PortError),
}

impl Responder {
    /// Handles one delivery, and returns what is to be done with it.
    pub(super) async fn respond(&self, delivery: &Delivery) -> ResponseOutcome {
        let Ok(delivered) = &delivery.content else {
            return ResponseOutcome::Settle(Verdict::Release);
        };
        let event = delivered.original_event();
        let turn = match &event.body {
            EventBody::Wrote(request) => match &request.turn {
                Some(turn) => turn.id,
                None => request.message_id.answer_id(),
            },
            EventBody::TurnDue(request) => request.turn_id,
            _ => {
                let reason = format!(
                    "it is a '{}', and people's lines are answered here",
                    event.kind()
                );
                return ResponseOutcome::Settle(Verdict::DeadLetter(reason));
            }
        };

        let runner = &self.host.runner;
        let inbox = delivery.inbox.clone();
        let mut spans = StepSpans::begin(delivered, || inbox.clone(), runner.clock().now());

        let is_paused = runner
            .retry_forever("paused", || self.host.is_paused(&self.world))
            .await;
        let world = match self.world_for_event(&event).await {
            Ok(world) if !is_paused => world,
            // Otherwise the event is parked or becomes a dead letter. Both store its text, which is not allowed for a
            // deleted talk.
            _ if self.is_deleted(&event).await => return commit(runner.done_with(delivered)),
            Ok(_paused_world) => return commit(runner.park(delivered, inbox)),
            Err(reason) => return ResponseOutcome::Settle(Verdict::DeadLetter(reason)),
        };

        let loading = runner.retry_forever("history", || async {
            match self.host.current_room(event.conversation).await {
                Err(TalkError::Port(error)) => Err(error),
                found => Ok(found.ok()),
            }
        });
        let Some(local) = StepSpans::during(&mut spans, delivered, "load", loading).await else {
            return commit(runner.done_with(delivered));
        };

        let writing = self.write(&local, &event, turn);
        let response = StepSpans::during(&mut spans, delivered, "speak", writing).await;
        self.host.start_speaking(&local);

        match response {
            Ok(Response::Answer(envelope)) => {
                let row = OutboxRow {
                    inbox: world.routing.answers.clone().unwrap_or_default(),
                    due_at: envelope.time,
                    envelope: Arc::from(envelope),
                    is_parked: false,
                };
                if let Some(spans) = spans {
                    spans.answered(&row);
                }
                ResponseOutcome::Publish(row)
            }
            Ok(Response::Later(cause)) | Err(TalkError::Port(cause)) => commit(
                runner
                    .wait_for_words(delivered, inbox, &cause)
                    .tracked(spans),
            ),
            Ok(Response::Nothing) | Err(_) => commit(runner.done_with(delivered)),
        }
    }

    /// Writes a turn, and begins again as often as it changes meanwhile.
    async fn write(
        &self,
        local: &LocalRoom,
        request: &Envelope,
        id: MessageId,
    ) -> TalkResult<Response> {
        let host = &self.host;
        // The room is polled for changes while this is held.
        let _speaking = local.speaking.clone().lock_owned().await;
        self.until_next(local, request, id).await?;
        let _permit = self.speaking.acquire().await;

        loop {
            let room = local.room()?;
            let Some(turn) = room.turn(id) else {
                return Ok(Response::Nothing);
            };

            if room
                .state
                .written
                .iter()
                .any(|written| written.turn == *turn)
            {
                let body = EventBody::TurnWritten(TableEvent { turn_id: id });
                return Ok(self.answer(&room, request, body));
            }
            let is_pending = room.state.turns.contains(turn);
            if is_pending && !room.turns_due().any(|due| due.id == id) {
                host.request_again(local, id).await?;
                return Ok(Response::Nothing);
            }

            match host.attempt(local, turn).await? {
                Attempt::Said(words) => return self.pass_on(local, request, turn, words).await,
                Attempt::Delayed(cause) => return Ok(Response::Later(cause)),
                Attempt::Ended if local.room()?.state.turns.iter().any(|turn| turn.id == id) => {}
                Attempt::Ended => return Ok(Response::Nothing),
            }
        }
    }

    /// Lets a model wait until the earlier turns of its chat are settled, so that its history has their answers.
    async fn until_next(
        &self,
        local: &LocalRoom,
        request: &Envelope,
        id: MessageId,
    ) -> TalkResult<()> {
        let began = Instant::now();

        while began.elapsed() < PREVIOUS_ANSWER_WAIT
            && local.room()?.turns_due().skip(1).any(|turn| turn.id == id)
            && self.is_slow(&request.recipient)
        {
            sleep(LOOK_EVERY).await;
            Box::pin(local.lock(&self.host).await.refresh()).await?;
        }

        Ok(())
    }

    /// True for a character who speaks with a model or with a program's own dialect.
    fn is_slow(&self, character: &Slug) -> bool {
        self.host.parts.runtime(&self.world).is_some_and(|runtime| {
            runtime
                .engine
                .world()
                .character(character)
                .is_some_and(|character| {
                    chat_model(&runtime, character).is_some()
                        || runtime
                            .dialect_of(character)
                            .is_some_and(|dialect| dialect.is_slow())
                })
        })
    }

    /// Puts a chat's words into the answer, and a table's into the room.
    async fn pass_on(
        &self,
        local: &LocalRoom,
        request: &Envelope,
        turn: &RoomTurn,
        words: TurnWords,
    ) -> TalkResult<Response> {
        let room = local.room()?;

        if let (Some(event), EventBody::Wrote(asked)) = (chat_event(&room, turn), &request.body) {
            let body = EventBody::Answered(Box::new(SessionEvent {
                order: asked.order,
                ..with_words(event, turn, words)
            }));
            return Ok(self.answer(&room, request, body));
        }

        let written = WrittenTurn {
            turn: turn.clone(),
            words,
        };
        let locked = local.lock(&self.host).await;
        Box::pin(locked.update(|room| {
            room.state.written.retain(|other| other.turn.id != turn.id);
            if room.turn(turn.id).is_some() {
                room.state.written.push(written.clone());
            }
        }))
        .await?;

        let body = EventBody::TurnWritten(TableEvent { turn_id: turn.id });
        Ok(self.answer(&room, request, body))
    }

    fn answer(&self, room: &Talk, request: &Envelope, body: EventBody) -> Response {
        let id = EventId::derive(request.id.0, "answered");

        Response::Answer(Box::new(Envelope {
            time: self.host.parts.clock().now(),
            ..envelope_for(room, &request.recipient, id, body)
        }))
    }

    async fn is_deleted(&self, event: &Envelope) -> bool {
        let store = self.host.parts.store();
        let reading = self
            .host
            .runner
            .retry_forever("session", || store.room(event.conversation));

        reading.await.is_none()
    }

    /// The world, provided it has the character that the event is for.
    async fn world_for_event(&self, event: &Envelope) -> Result<Arc<World>, String> {
        if event.world != self.world {
            return Err(format!(
                "it belongs to the world '{}', not '{}'",
                event.world, self.world
            ));
        }
        if let Some(world) = self.world_with_character(&event.recipient) {
            return Ok(world);
        }

        // Another process may have just created the character.
        self.host.runner.look_for_newcomers(&self.world).await;
        self.world_with_character(&event.recipient)
            .ok_or_else(|| unknown_character(event))
    }

    fn world_with_character(&self, character: &Slug) -> Option<Arc<World>> {
        let world = self.host.parts.worlds().get(&self.world);

        world.filter(|world| world.character(character).is_some())
    }
}

/// Makes the event of a chat's turn its answer. A script's plain answer to a line needs no stamp.
fn with_words(event: SessionEvent, turn: &RoomTurn, words: TurnWords) -> SessionEvent {
    let message_id = turn.rewrites.unwrap_or(turn.id);
    let care = CareVerdict::mark_of_answer(words.verdict.as_ref(), turn.care.clone());
    let stamp = TurnStamp {
        id: turn.id,
        restarts: turn.restarts,
        is_by_model: !words.is_scripted,
        verdict: words.verdict,
    };

    SessionEvent {
        content: words.text,
        message_id,
        turn: (stamp != TurnStamp::of(message_id)).then_some(stamp),
        marks: LineMarks {
            care,
            ..words.marks
        },
        ..event
    }
}

fn commit(step: PreparedStep) -> ResponseOutcome {
    ResponseOutcome::Commit(Box::new(step))
}
