//! Generates a character's answer to one line, or carries out another task about it.

use super::history::{SessionHistory, SpeakerKind};
use super::turn::ChatTurn;
use super::under_way::AnswersUnderWay;
use super::writing::stream_answer;
use super::{ResponseOutcome, commit_step};
use crate::chat::parts::ChatParts;
use crate::talk::answer::Answerer;
use crate::talk::history::HistoryReader;
use parlor_engine::rooms::{Interruption, REPEATS_MAX, repeats_a_version};
use parlor_memory::turn::needs_memories;
use parlor_model::steps::trace::SpanContext;
use parlor_model::talks::care::CareVerdict;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{
    AnswerState, AnswerTask, Envelope, EventBody, EventId, LineMarks, OutboxRow, SessionEvent, Slug,
};
use parlor_ports::PortError;
use parlor_ports::bus::{Delivery, Verdict};
use parlor_services::completion::CompletionError;
use parlor_services::dialect::Utterance;
use parlor_workers::step::spans::StepSpans;
use parlor_workers::step::speak::SPEECHLESS;
use parlor_workers::step::{PreparedStep, unknown_character};
use parlor_world::World;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{Mutex, Semaphore};
use uuid::Uuid;

/// How long the pause state is cached, so that the store is not asked for every line under load.
const PAUSE_CACHED_FOR: Duration = Duration::from_millis(50);

pub(super) struct Responder {
    pub(super) world: Slug,
    pub(super) parts: ChatParts,
    pub(super) answerer: Answerer,
    pub(super) under_way: AnswersUnderWay,
    /// Limits how many answers are written at once.
    pub(super) speaking: Semaphore,
    pub(super) paused: Mutex<Option<CachedPause>>,
}

/// The pause state that was last read from the store.
#[derive(Clone, Copy)]
pub(super) struct CachedPause {
    is_paused: bool,
    read_at: Instant,
}

impl Responder {
    /// Handles one delivery, and returns what is to be done with it. A room's turn is written, a line of a paused world
    /// is parked, and any other line is answered.
    pub(super) async fn respond(&self, delivery: &Delivery) -> ResponseOutcome {
        let Ok(delivered) = &delivery.content else {
            return ResponseOutcome::Settle(Verdict::Release);
        };
        let event = delivered.original_event();
        let EventBody::Wrote(request) = &event.body else {
            let reason = "it is an answer, but this inbox only takes people's lines".to_owned();
            return ResponseOutcome::Settle(Verdict::DeadLetter(reason));
        };

        let runner = &self.parts.runner;
        let spans = StepSpans::begin(delivered, || delivery.inbox.clone(), runner.clock().now());
        let world = match self.world_for_event(&event).await {
            // A room handles pauses and deletions itself.
            Ok(world) if request.task == Some(AnswerTask::RoomTurn) => {
                return match self.write_room_turn(request).await {
                    Some(words) => ResponseOutcome::Publish(self.answer_row(&world, &event, words)),
                    None => commit_step(runner.done_with(delivered)),
                };
            }
            Ok(world) if !self.is_paused(&world).await => world,
            // Otherwise the event is parked or becomes a dead letter. Both store its text, which is not allowed for a
            // deleted session.
            _ if self.is_deleted(request).await => return commit_step(runner.done_with(delivered)),
            Ok(_paused_world) => {
                return commit_step(runner.park(delivered, delivery.inbox.clone()));
            }
            Err(reason) => return ResponseOutcome::Settle(Verdict::DeadLetter(reason)),
        };

        self.answer_line(delivery, delivered, &world, &event, request, spans)
            .await
    }

    /// Loads the session's history and generates the answer, for a world that is not paused.
    async fn answer_line(
        &self,
        delivery: &Delivery,
        delivered: &Arc<Envelope>,
        world: &World,
        event: &Envelope,
        request: &SessionEvent,
        mut spans: Option<Box<StepSpans>>,
    ) -> ResponseOutcome {
        let runner = &self.parts.runner;
        let session = request.session_id;
        let speaker = self.speaker_kind(event, request).await;
        // A slow speaker waits until its previous answer in this session is stored, so that the history has it.
        if speaker.is_slow {
            self.under_way
                .until_stored(&**runner.store(), session)
                .await;
        }
        let history = SessionHistory::load(&self.parts, world, request, speaker);
        // There is no history if the answer is no longer needed.
        let Some(mut history) = StepSpans::during(&mut spans, delivered, "load", history).await
        else {
            return commit_step(runner.done_with(delivered));
        };

        let started = Instant::now();
        let answer = self.answer(event, request, speaker, &mut history);
        let answer = match StepSpans::during(&mut spans, delivered, "speak", answer).await {
            Ok(Some(answer)) => answer,
            Ok(None) => return commit_step(runner.done_with(delivered)),
            Err(error) => {
                let state = match &error {
                    CompletionError::NoWords { cause, .. } => cause.state(),
                    _ => AnswerState::Unavailable,
                };
                // A rewrite is not retried, and leaves the line as it was.
                if !history.is_rewritten
                    && let Some(wait) = self.retry_step(delivery, delivered, &error)
                {
                    self.parts.notify_status(session, state).await;
                    return commit_step(wait.tracked(spans));
                }
                tracing::warn!(character = %event.recipient, %error, "no words found");
                Utterance {
                    trouble: Some(state),
                    marks: LineMarks::of_fallback(),
                    ..Utterance::new(SPEECHLESS)
                }
            }
        };

        // It is better to leave a line unchanged than to replace it with a fallback.
        if answer.marks.fallback && history.is_rewritten {
            let state = answer.trouble.unwrap_or(AnswerState::Unavailable);
            self.parts.notify_final_status(session, state).await;
            return commit_step(runner.done_with(delivered));
        }
        if let Some(state) = answer.trouble {
            self.parts.notify_status(session, state).await;
        }

        let took = started.elapsed();
        runner
            .activity
            .answer_found(session, &event.recipient, answer.marks.fallback, took);
        let words = answer_event(request, history, answer);
        if speaker.is_slow {
            self.under_way.add(session, words.message_id);
        }
        let row = self.answer_row(world, event, words);
        if let Some(spans) = spans {
            spans.answered(&row);
        }
        ResponseOutcome::Publish(row)
    }

    /// The character's answer; `None` if it is no longer wanted.
    async fn answer(
        &self,
        event: &Envelope,
        request: &SessionEvent,
        speaker: SpeakerKind,
        history: &mut SessionHistory,
    ) -> Result<Option<Utterance>, CompletionError> {
        let _permit = self.speaking.acquire().await;
        let unknown =
            || CompletionError::UnknownCharacter(event.world.clone(), event.recipient.clone());
        let runtime = self
            .parts
            .runner
            .runtime(&event.world)
            .ok_or_else(unknown)?;
        let parts = &self.parts;
        let world = runtime.engine.world();
        let session = request.session_id;
        let character = world.character(&event.recipient).ok_or_else(unknown)?;

        // The answer is written again if it repeats an earlier version, or if the history changes meanwhile.
        let mut repeats = 0;
        loop {
            let turn =
                ChatTurn::new(event, request, history, character.clone()).after_repeats(repeats);
            let context = turn.context();
            let lines = history
                .take_lines(turn.owner(), request.message_id)
                .history(&parts.talks, &runtime, &context)
                .await?;
            let prepared = self
                .answerer
                .prepare(runtime.clone(), &context, lines)
                .await?;

            // A fast speaker's answer is written whole, and can't be interrupted.
            if !speaker.is_slow {
                let answer = prepared.write_whole().await?;
                let may_ask_again = history.is_rewritten && repeats < REPEATS_MAX;
                if !may_ask_again || !self.is_repeat(request, &answer).await {
                    return Ok(Some(answer));
                }

                let Some(reloaded) = SessionHistory::load(parts, world, request, speaker).await
                else {
                    return Ok(None);
                };
                *history = reloaded;
                repeats += 1;
                continue;
            }

            // A slow speaker's answer is streamed, and the person may interrupt it.
            let streamed = stream_answer(parts, request, event.time, history, &prepared).await;
            let reloaded = match streamed {
                Ok(answer) => return answer.map(Some),
                // The text that the person saw before they stopped the answer becomes the line.
                Err(Interruption::Stopped(Some(shown_text))) => {
                    return Ok(Some(Utterance::new(shown_text)));
                }
                Err(Interruption::Overtaken) => return Ok(None),
                Err(Interruption::Stopped(None)) => {
                    parts
                        .notify_final_status(session, AnswerState::Stopped)
                        .await;
                    return Ok(None);
                }
                Err(Interruption::Outdated) => {
                    SessionHistory::load(parts, world, request, speaker).await
                }
            };

            // The history has changed, so the answer begins again, if it is still needed.
            parts
                .notify_final_status(session, AnswerState::Outdated)
                .await;
            let Some(reloaded) = reloaded else {
                return Ok(None);
            };
            *history = reloaded;
            parts
                .notify_begun(session, request.message_id, request.task.as_ref())
                .await;
        }
    }

    /// True if the line that is being rewritten has these words already. While the store is unavailable, they count as new.
    async fn is_repeat(&self, request: &SessionEvent, answer: &Utterance) -> bool {
        self.parts
            .talks
            .store()
            .session_line(request.session_id, request.message_id)
            .await
            .ok()
            .flatten()
            .is_some_and(|line| {
                repeats_a_version(&TalkLine::of_chat(line, Uuid::nil()), &answer.text)
            })
    }

    /// Finds out who writes the character's answer, and so how much must be read for it. An unknown character counts as
    /// a script that needs nothing.
    async fn speaker_kind(&self, event: &Envelope, request: &SessionEvent) -> SpeakerKind {
        let runner = &self.parts.runner;
        let runtime = runner.runtime(&event.world);
        let found = runtime.as_ref().and_then(|runtime| {
            Some((runtime, runtime.engine.world().character(&event.recipient)?))
        });
        let Some((runtime, character)) = found else {
            return SpeakerKind {
                reader: HistoryReader::Script,
                needs_memories: false,
                is_slow: false,
            };
        };

        let world = runtime.engine.world();
        let store = &**runner.store();
        let has_facts = !world.plot.facts.is_empty()
            || !world.plot.values.is_empty()
            || !runner.process.facts.of(world, store).await.is_empty()
            || runner
                .process
                .facts
                .has_playthroughs(&world.name, store)
                .await
                == Ok(true);
        // In a chat, the character has one person as its listener.
        let listener_count = 1;
        let reader = HistoryReader::of(runtime, character, listener_count).await;
        let dialect = runtime.dialect_of(character);
        let is_slow = reader.is_model() || dialect.is_some_and(|dialect| dialect.is_slow());
        // Only the stored session has the greeting, which the first answer must not repeat.
        let is_first = request.order == 1;
        SpeakerKind {
            reader,
            needs_memories: is_slow
                || has_facts
                || is_first
                || needs_memories(runtime, character, &request.content),
            is_slow,
        }
    }

    /// True if the session has been deleted, in which case none of its text may be stored anywhere.
    async fn is_deleted(&self, request: &SessionEvent) -> bool {
        let runner = &self.parts.runner;
        let store = runner.store();
        runner
            .retry_forever("session", || store.session(request.session_id))
            .await
            .is_none()
    }

    async fn is_paused(&self, world: &World) -> bool {
        // One task asks the store; the others wait for its result.
        let mut cached = self.paused.lock().await;
        if let Some(pause) = *cached
            && pause.read_at.elapsed() < PAUSE_CACHED_FOR
        {
            return pause.is_paused;
        }

        let runner = &self.parts.runner;
        let asked_at = Instant::now();
        let store = runner.store();
        let is_paused = runner
            .retry_forever("paused", || store.is_paused(&world.name))
            .await;
        *cached = Some(CachedPause {
            is_paused,
            read_at: asked_at,
        });
        is_paused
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
        self.parts.runner.look_for_newcomers(&self.world).await;
        self.world_with_character(&event.recipient)
            .ok_or_else(|| unknown_character(event))
    }

    fn world_with_character(&self, character: &Slug) -> Option<Arc<World>> {
        self.parts
            .runner
            .worlds()
            .get(&self.world)
            .filter(|world| world.character(character).is_some())
    }

    /// The step that defers a line whose answer failed; `None` if the line gets a wordless answer instead.
    fn retry_step(
        &self,
        delivery: &Delivery,
        delivered: &Arc<Envelope>,
        error: &CompletionError,
    ) -> Option<PreparedStep> {
        let cause = match error {
            CompletionError::UnknownCharacter(..)
            | CompletionError::NoModel(_)
            | CompletionError::TooLong => return None,
            CompletionError::NoWords { cause, .. } if !cause.is_retryable() => return None,
            CompletionError::NoWords { cause, .. } | CompletionError::Port(cause) => cause.clone(),
            CompletionError::Busy => PortError::retryable("no answer yet", error),
        };
        let runner = &self.parts.runner;
        Some(runner.wait_for_words(delivered, delivery.inbox.clone(), &cause))
    }

    /// The event that carries an answer.
    fn answer_row(&self, world: &World, event: &Envelope, words: SessionEvent) -> OutboxRow {
        let runner = &self.parts.runner;
        let id = EventId::derive(event.id.0, "answered");
        let now = runner.clock().now();
        let envelope = Envelope {
            id,
            world: event.world.clone(),
            conversation: event.conversation,
            recipient: event.recipient.clone(),
            time: now,
            traceparent: SpanContext::of_event(event.trace_id(), id),
            body: EventBody::Answered(Box::new(words)),
        };
        OutboxRow {
            inbox: world.routing.answers.clone().unwrap_or_default(),
            envelope: Arc::new(envelope),
            due_at: now,
            is_parked: false,
        }
    }
}

/// The content of the event that answers `request`.
fn answer_event(
    request: &SessionEvent,
    history: SessionHistory,
    answer: Utterance,
) -> SessionEvent {
    let changes_values = answer
        .marks
        .plot
        .actions()
        .any(|action| action.change.is_some());
    // An answer that changes values names its request, because storing it fails if a value would leave its bounds.
    let conditional = changes_values.then(|| AnswerTask::Conditional {
        line: request.message_id,
        task: request.task.clone().map(Box::new),
    });
    let rewrite = request
        .task
        .clone()
        .filter(|task| task.rewritten_revision().is_some());

    SessionEvent {
        content: answer.text,
        message_id: history.answer,
        task: rewrite.or(conditional),
        marks: LineMarks {
            care: CareVerdict::mark_of_answer(answer.verdict.as_ref(), history.care),
            ..answer.marks
        },
        ..SessionEvent::clone(request)
    }
}
