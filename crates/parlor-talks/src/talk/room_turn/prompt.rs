//! Prepares a character's turn in a room, only from lines whose audience includes its seat.

use super::TurnWriter;
use crate::talk::answer::PreparedAnswer;
use crate::talk::history::{HistoryReader, HistorySpan, WitnessedLines};
use parlor_crisis::Tact;
use parlor_engine::rooms::{Hearers, Meanwhile, RoomRules};
use parlor_memory::Forgetting;
use parlor_memory::turn::{TurnContext, character_at, chat_model};
use parlor_model::talks::talk::{Privacy, RoomTurn, RoomTurnKind, Talk, TalkLine};
use parlor_model::{ChatTask, Dice, Name};
use parlor_ports::PortResult;
use parlor_ports::memories::HeardLineFilter;
use parlor_runtime::WorldRuntime;
use parlor_world::{Prompt, Purpose, Quote};
use std::sync::Arc;

impl TurnWriter<'_> {
    /// The prompt for a turn, and how private it is. `None` if the turn is not to be taken: a member or a line that it
    /// needs is gone, the next turn covers it, or a script would only fill the silence.
    pub(super) async fn prepare(
        &self,
        room: &Talk,
        turn: &RoomTurn,
    ) -> PortResult<Option<(PreparedAnswer, Privacy)>> {
        let room = &*RoomRules::for_prompts(room);
        let Some(runtime) = self.parts.runtime(&room.world) else {
            return Ok(None);
        };
        let Some(context) = turn_context(&runtime, room, turn) else {
            return Ok(None);
        };
        let has_model = chat_model(&runtime, &context.character).is_some();
        // The turn is already interrupted, before any of its text has been shown.
        if has_model && Meanwhile::of(room, turn).interruption("").is_some() {
            return Ok(None);
        }
        // A script never repeats a person's words, so it has nothing to pass on.
        if !has_model && turn.kind == RoomTurnKind::Gossip {
            return Ok(None);
        }

        let store = &**self.store();
        // Find the line that the turn answers. An unprompted turn has none.
        let mut line_to_answer = None;
        if !turn.task.is_unprompted() {
            let cause = store.room_line(room.id, turn.cause).await?;
            let Some(cause) = cause.filter(|cause| context.is_own_memory(cause)) else {
                return Ok(None);
            };
            if turn.kind == RoomTurnKind::Gossip {
                return self.prepare_gossip(runtime, &context, cause).await;
            }
            line_to_answer = Some(cause);
        }

        // A line is rewritten or continued from what was known when it was said.
        let mut before = room.state.lines + 1;
        if let Some(line) = turn.rewrites {
            let Some(original) = store.room_line(room.id, line).await? else {
                return Ok(None);
            };
            before = original.order;
            if turn.task == ChatTask::Continue {
                line_to_answer = Some(original);
            }
        }

        let listener_count = room.members.len() - 1;
        let reader = HistoryReader::of(&runtime, &context.character, listener_count).await;
        let span = HistorySpan::through(before - 1, runtime.engine.world(), reader);
        let lines = store
            .heard_lines(&heard_line_filter(&context, span))
            .await?;
        let follows_unmatched = line_to_answer
            .as_ref()
            .is_some_and(|cause| RoomRules::follows_unmatched_answer(turn, cause, &lines));
        let witnessed = WitnessedLines {
            span,
            lines,
            last: line_to_answer,
            answer: turn.rewrites.unwrap_or(turn.id),
        };
        let history = witnessed.history(self.parts, &runtime, &context).await?;

        // The answer is as private as the most private thing that its prompt draws on.
        let lines_privacy = history
            .lines
            .iter()
            .map(|line| context.hearers().privacy(line))
            .chain(history.greeting_privacy(&context))
            .max();
        let prepared = self.answerer.prepare(runtime, &context, history).await?;
        let privacy = lines_privacy
            .max(settings_privacy(&context))
            .max(prepared.privacy())
            .unwrap_or(Privacy::Open);

        // Skip banter that doesn't fit now, and a second scripted answer in a row that matches nothing in the line.
        let asker = room.name_of(turn.asker);
        let is_out_of_place = match turn.kind {
            RoomTurnKind::GoOn => !may_banter(&prepared, &asker),
            _ => follows_unmatched && prepared.is_unmatched().await,
        };
        if is_out_of_place {
            return Ok(None);
        }
        Ok(Some((prepared, privacy)))
    }

    /// The prompt with which the speaker passes on the line `heard`. `None` if the speaker has been made to forget that
    /// line, or if it may no longer be passed on.
    async fn prepare_gossip(
        &self,
        runtime: Arc<WorldRuntime>,
        context: &TurnContext<'_>,
        heard: TalkLine,
    ) -> PortResult<Option<(PreparedAnswer, Privacy)>> {
        let TurnContext {
            talk: room, turn, ..
        } = context;
        let people = heard.account.into_iter().collect();
        let store = &**self.store();
        let forgetting = Forgetting::in_talk(store, room, &context.character.slug, people).await?;
        if forgetting.covers(room.id, &heard) || self.is_withheld(room, turn).await? {
            return Ok(None);
        }

        let quote = Quote {
            speaker: room.name_at(heard.seat, heard.at),
            text: heard.text,
        };
        let world = runtime.engine.world();
        let dice = Dice::new(runtime.engine.seed(), turn.id.0);
        let mut prompt = Prompt {
            setting: world.setting(),
            conversation: Some(room.id),
            present: room.names_of(&turn.audience),
            guarded_names: context.guarded_names(world),
            topic: room.state.topic.clone(),
            at: Some(turn.due_at),
            payer: context.account_at(turn.asker),
            to: vec![room.name_of(turn.to)],
            player: context.player(),
            is_gossip_about_person: true,
            ..Prompt::new(context.character.clone(), Purpose::Gossip(quote), dice)
        };
        prompt.add_card();
        Ok(Some((PreparedAnswer::new(runtime, prompt), Privacy::Open)))
    }
}

/// The strictest privacy of the author's note and the personas that a turn's prompt has, or `None` if it has neither.
fn settings_privacy(context: &TurnContext<'_>) -> Option<Privacy> {
    let room = context.talk;
    let note_privacy = room.note_for(&context.audience).map(|(_, privacy)| privacy);
    let personas_privacy = room
        .personas_for(&context.audience)
        .into_iter()
        .map(|(_, _, privacy)| privacy)
        .max();
    note_privacy.max(personas_privacy)
}

/// Selects the lines within `span` that the turn's speaker has heard.
pub(in crate::talk) fn heard_line_filter(
    context: &TurnContext<'_>,
    span: HistorySpan,
) -> HeardLineFilter {
    HeardLineFilter {
        room: context.talk.id,
        character: context.turn.speaker,
        listeners: Vec::new(),
        gossip_about: Vec::new(),
        before: span.through + 1,
        lines_max: span.lines(),
        bytes_max: HistorySpan::BYTES_MAX,
    }
}

/// `None` if the speaker, the asker or the speaker's character is gone.
fn turn_context<'a>(
    runtime: &WorldRuntime,
    room: &'a Talk,
    turn: &'a RoomTurn,
) -> Option<TurnContext<'a>> {
    let speaker = room.member(turn.speaker)?;
    room.member(turn.asker)?;
    let character = character_at(runtime, room, speaker)?;
    Some(TurnContext {
        talk: room,
        turn,
        speaker,
        character,
        audience: Hearers::seats_of(room, turn),
    })
}

/// False just after something painful, and where a script has no fitting remark. The rules plan no banter for a line that
/// is painful when it is said, but a line can become so by an edit.
fn may_banter(prepared: &PreparedAnswer, person: &Name) -> bool {
    let prompt = &prepared.prompt;
    !prompt.crisis.is_mentioned()
        && matches!(prompt.tact, Tact::Usual)
        && prepared.has_side_remark(person)
}
