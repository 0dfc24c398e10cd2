//! Builds a character's prompt in a room, only from lines whose audience includes its seat.

use super::forgetting::Forgetting;
use super::history::RoomHistory;
use super::turn::TurnContext;
use super::{RoomHost, memory};
use crate::chat::completion::{PreparedAnswer, chat_model};
use crate::step::WorldRuntime;
use parlor_engine::companions::CompanionRules;
use parlor_engine::rooms::RoomRules;
use parlor_model::prompt::lore_for;
use parlor_model::room::{Room, RoomLine, RoomMember, RoomTurn, RoomTurnKind};
use parlor_model::{Dice, Name, Prompt, Purpose, Quote, World};
use parlor_ports::PortResult;
use parlor_ports::completion::{CompletionRequest, HistoryLine, HistorySpeaker};
use std::sync::Arc;

/// How many of a world's characters have their names guarded in a room that they are not in.
const GUARDED_CAST_MAX: usize = 200;

impl RoomHost {
    /// The prompt for a turn, or `None` if the turn can never be taken because a member or a line it needs is gone.
    pub(super) async fn prepare(
        &self,
        room: &Room,
        turn: &RoomTurn,
    ) -> PortResult<Option<PreparedAnswer>> {
        let room = &*RoomRules::for_prompts(room);
        let cause = self.store().room_line(room.id, turn.cause).await?;
        let Some(runtime) = self.runner.runtime(&room.world) else {
            return Ok(None);
        };
        let Some(context) = cause.and_then(|cause| TurnContext::of(&runtime, room, turn, cause))
        else {
            return Ok(None);
        };
        if turn.kind == RoomTurnKind::Gossip {
            let about = context.cause.account;
            let people = about.into_iter().collect();
            let forgetting = Forgetting::load(&**self.store(), &context, people).await?;
            if forgetting.covers(about, context.cause.at) || self.is_withheld(room, turn).await? {
                return Ok(None);
            }
            let mut prompt = context.gossip(&runtime);
            prompt.guarded_names = guarded_names(room, runtime.engine.world());
            return Ok(Some(PreparedAnswer { runtime, prompt }));
        }
        // A new version of a line is written from what was known when the original was said.
        let before = match turn.rewrites {
            Some(line) => match self.store().room_line(room.id, line).await? {
                Some(original) => original.order,
                None => return Ok(None),
            },
            None => room.state.lines + 1,
        };
        let prepared = self.prepare_answer(runtime, &context, before).await?;
        Ok((!context.talks_over_pain(&prepared.prompt)).then_some(prepared))
    }

    async fn prepare_answer(
        &self,
        runtime: Arc<WorldRuntime>,
        context: &TurnContext<'_>,
        before: u32,
    ) -> PortResult<PreparedAnswer> {
        let (room, turn, store) = (context.room, context.turn, self.store());
        let world = runtime.engine.world().clone();
        let has_model = chat_model(&runtime, &context.me).is_some();
        let RoomHistory {
            lines: history,
            heard,
        } = RoomHistory::load(&**store, &world, context, before, has_model).await?;
        let asked = context.request(&history);
        let mut prepared = self
            .completion
            .prepare_for(runtime, &context.me, &asked)
            .await?;
        context.complete(&mut prepared.prompt, &history, &world);
        context.mark_speakers(&mut prepared.prompt, &history, &world);
        if let Some(model) = prepared.model() {
            let unseen = model.lines_out_of_sight(&prepared.prompt).await;
            let in_sight = history
                .into_iter()
                .skip(unseen)
                .map(|line| line.id)
                .collect();
            let prompt = &mut prepared.prompt;
            memory::add_to_prompt(self, &world, context, heard, in_sight, prompt).await?;
        } else if !room.member(turn.to).is_some_and(RoomMember::is_person) {
            // A scripted dialect uses different lines when it addresses another character.
            prepared.prompt.chat = None;
        }
        Ok(prepared)
    }
}

/// Those whom a line in this room could pretend to come from, whether or not they are there.
fn guarded_names(room: &Room, world: &World) -> Vec<Name> {
    let members = room.members.iter().map(|member| &member.name);
    let cast = world.public_cast().take(GUARDED_CAST_MAX);
    members.chain(cast.map(|me| &me.name)).cloned().collect()
}

impl TurnContext<'_> {
    /// Keeps who spoke and who whispered apart from the texts, in which anybody could type it.
    fn mark_speakers(&self, prompt: &mut Prompt, history: &[RoomLine], world: &World) {
        let lines = history.iter().enumerate();
        let whispers = lines.filter(|(_, line)| line.whisper && line.seat != self.turn.speaker);
        let whispers = whispers.map(|(place, line)| (place, self.room.names_of(&line.to)));
        prompt.chat.get_or_insert_default().whispers = whispers.collect();
        prompt.guarded_names = guarded_names(self.room, world);
    }

    fn request(&self, history: &[RoomLine]) -> CompletionRequest {
        let (room, place) = (self.room, self.room.state.place.as_ref());
        let line = |line: &RoomLine| {
            let by = match line.seat == self.turn.speaker {
                true => HistorySpeaker::Character,
                false => HistorySpeaker::Person(Some(room.name_of(line.seat).into())),
            };
            let text = line.text.clone();
            HistoryLine { by, text }
        };
        CompletionRequest {
            id: self.turn.id.0,
            world: room.world.clone(),
            character: self.me.slug.clone(),
            person: Some(room.name_of(self.turn.to).into()),
            lines: history.iter().map(line).collect(),
            note: place.map(|place| format!("The place: {place}.")),
            seed: None,
            payer: room.member(self.turn.asker).and_then(|asker| asker.account),
            sampling: parlor_model::Sampling::default(),
            client: None,
        }
    }

    /// Adds what only the room knows: who is present, and whose lines are painful.
    fn complete(&self, prompt: &mut Prompt, history: &[RoomLine], world: &World) {
        let (room, turn) = (self.room, self.turn);
        prompt.conversation = Some(room.id);
        prompt.present = room.names_of(&RoomRules::audience(room, turn));
        prompt.topic = room.state.topic.clone();
        prompt.place = room.state.place.clone();
        prompt.crisis = self.crisis(history, world);
        prompt.tact = self.tact(history, world);
        if prompt.is_gentle() {
            prompt.mood = None;
            prompt.bond = None;
        }
        if !matches!(CompanionRules::of(world), Ok(None)) {
            // The world's lines under this name belong to other people's companions.
            prompt.recalled.clear();
        }
        let lines = history.iter().enumerate();
        let stand_ins = lines.filter(|(_, line)| line.fallback && line.seat == turn.speaker);
        prompt.chat.get_or_insert_default().stand_ins = stand_ins.map(|(place, _)| place).collect();
    }

    fn gossip(&self, runtime: &WorldRuntime) -> Prompt {
        let (room, turn, engine) = (self.room, self.turn, &runtime.engine);
        let quote = Quote {
            who: room.name_of(self.cause.seat),
            text: self.cause.text.clone(),
        };
        let dice = Dice::new(engine.seed(), turn.id.0);
        let mut prompt = Prompt {
            setting: engine.world().setting(),
            conversation: Some(room.id),
            present: room.names_of(&turn.audience),
            topic: room.state.topic.clone(),
            at: Some(turn.due_at),
            payer: room.member(turn.asker).and_then(|asker| asker.account),
            to: vec![room.name_of(turn.to)],
            ..Prompt::new(self.me.clone(), Purpose::Gossip(quote), dice)
        };
        prompt.lore = lore_for(&prompt);
        prompt
    }
}
