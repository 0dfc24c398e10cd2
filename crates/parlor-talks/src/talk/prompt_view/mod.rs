//! Builds the prompt of an earlier answer again, for the person who got that answer. It takes the same path as writing
//! another version of the line, and stops before the model is asked.

mod sight;

use self::sight::PromptSight;
use super::answer::Answerer;
use super::history::{HistoryReader, HistorySpan, WitnessedLines};
use super::room_turn::heard_line_filter;
use crate::talk::parts::TalkParts;
use parlor_engine::rooms::RoomRules;
use parlor_memory::turn::{TalkHistory, TurnContext, character_at, chat_for_prompts, chat_model};
use parlor_model::talks::talk::{RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine};
use parlor_model::{ChatTask, LineCare, SpeakerRole};
use parlor_ports::room_store::TalkLineFilter;
use parlor_runtime::WorldRuntime;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::prompt_view::{
    PromptRequest, PromptView, PromptViewSize, ViewedPart, ViewedSummary,
};
use parlor_services::talk::visitor::Visitor;
use parlor_world::Character;
use parlor_world::prompt::PromptPartKind;
use std::sync::Arc;
use uuid::Uuid;

const REBUILT: &str = "Prompts are not stored, so this one was built just now, from the lines before the answer. It can \
                       differ from the one that was sent, for example if the card or the memories have changed.";

pub(crate) struct PromptViewer<'a> {
    pub(crate) parts: &'a TalkParts,
    pub(crate) answerer: &'a Answerer,
    pub(crate) person: &'a Visitor,
}

/// An answer, with its talk as the character sees it.
struct FoundAnswer {
    runtime: Arc<WorldRuntime>,
    room: Talk,
    character: Arc<Character>,
    line: TalkLine,
}

impl PromptViewer<'_> {
    pub(crate) async fn view(&self, request: PromptRequest) -> Result<PromptView, TalkError> {
        let FoundAnswer {
            runtime,
            room,
            character,
            line,
        } = self.find(request).await?;
        let seat = self.seat_if_answered(&room, &line)?;
        let Some(model) = chat_model(&runtime, &character) else {
            return Ok(without_model(&character));
        };

        // Prepare the answer again, as if for another version of the line.
        let turn = turn_of(&line, seat);
        let context = TurnContext {
            talk: &room,
            turn: &turn,
            speaker: room.member(line.seat).ok_or(TalkError::CharacterLeft)?,
            character: character.clone(),
            audience: line.audience.clone(),
        };
        let mut history = self.history(&runtime, &context, line.order).await?;
        history.is_only_viewed = true;
        // Somebody else's crisis in the room is not for this person to see, not even as a number of tokens.
        history.care = line.care.as_ref().map(LineCare::for_following_line);
        let has_heard_all = history
            .lines
            .iter()
            .all(|line| line.audience.contains(&seat));

        let prepared = self
            .answerer
            .prepare(runtime.clone(), &context, history)
            .await?;
        let Some(outline) = model.outline(&prepared.prompt).await else {
            return Ok(without_model(&character));
        };

        // Decide which parts of the prompt the person may read, and whether they may correct its summary.
        let sight = PromptSight {
            room: &room,
            prompt: &prepared.prompt,
            account: self.person.account,
            seat,
            is_operator: request.is_operator,
            has_heard_all,
        };

        let may_correct = room.has_had_only_person(self.person.account)
            && sight.may_read(PromptPartKind::Story).is_ok();
        let recap_point = prepared.trace.as_ref().and_then(|trace| trace.recap);
        let summary = match (recap_point, &prepared.prompt.chat) {
            (Some(point), Some(chat)) if may_correct => Some(ViewedSummary {
                point,
                text: chat.memories.recap.text.clone(),
            }),
            _ => None,
        };

        let parts = outline.parts.into_iter().map(|part| ViewedPart {
            kind: part.kind,
            tokens: part.tokens,
            is_shortened: outline.shortened.contains(&part.kind),
            text: sight.may_read(part.kind).map(|()| part.text),
        });
        Ok(PromptView {
            explanation: explanation(&line),
            size: Some(PromptViewSize {
                tokens: outline.tokens,
                tokens_max: outline.tokens_max,
            }),
            parts: parts.collect(),
            summary,
        })
    }

    /// Loads the requested line, with its talk and its speaker as a prompt shows them.
    async fn find(&self, request: PromptRequest) -> Result<FoundAnswer, TalkError> {
        let store = self.parts.store();
        let stored = store
            .talk(request.talk, None)
            .await?
            .ok_or(TalkError::UnknownRoom)?;
        let line = store
            .talk_line(&stored, request.answer)
            .await?
            .ok_or(TalkError::UnknownLine(request.answer))?;

        let runtime = self
            .parts
            .runtime(&stored.world)
            .ok_or(TalkError::CharacterLeft)?;
        let (room, character) = match stored.partner() {
            // Only a chat has a partner.
            Some(partner) => {
                let character = runtime
                    .engine
                    .world()
                    .chat_partner(partner, stored.owner)
                    .map(|character| character.with_name(&character.name_in_talks()))
                    .ok_or(TalkError::CharacterLeft)?;
                (
                    chat_for_prompts(stored, &character, self.person.name.as_deref()),
                    character,
                )
            }
            None => {
                // This comes first, so that no error reveals who said a line that the person didn't hear.
                self.seat_if_answered(&stored, &line)?;
                let room = RoomRules::for_prompts(&stored).into_owned();
                let character = room
                    .member(line.seat)
                    .and_then(|speaker| character_at(&runtime, &room, speaker))
                    .ok_or(TalkError::CharacterLeft)?;
                (room, character)
            }
        };
        Ok(FoundAnswer {
            runtime,
            room,
            character,
            line,
        })
    }

    /// The person's seat, if the line is an answer to them. Any other prompt is made of somebody else's memories.
    fn seat_if_answered(&self, room: &Talk, line: &TalkLine) -> Result<SeatNumber, TalkError> {
        let account = self.person.account;
        let seat = room.seat_of(account).ok_or(TalkError::UnknownRoom)?;
        if line.changes.deleted || !line.audience.contains(&seat) {
            return Err(TalkError::UnknownLine(line.id));
        }

        let is_answer =
            line.role == SpeakerRole::Ai && !line.is_narration() && line.passes_on.is_none();
        if !is_answer || line.account != Some(account) || line.to != [seat] {
            let why = "you can see the prompt only behind a character's answer to you: choose such a line";
            return Err(TalkError::Impossible(why));
        }
        Ok(seat)
    }

    /// The lines that the speaker had before the line with this order.
    async fn history(
        &self,
        runtime: &WorldRuntime,
        context: &TurnContext<'_>,
        order: u32,
    ) -> Result<TalkHistory, TalkError> {
        let store = self.parts.store();
        let room = context.talk;
        let listener_count = room.members.len() - 1;
        let reader = HistoryReader::of(runtime, &context.character, listener_count).await;
        let span = HistorySpan::through(order - 1, runtime.engine.world(), reader);

        let lines: Vec<_> = if room.is_chat() {
            let filter = TalkLineFilter {
                after: span.after,
                ..TalkLineFilter::first(room.id, span.lines())
            };
            store.talk_lines(room, filter).await?
        } else {
            store.heard_lines(&heard_line_filter(context, span)).await?
        };
        // The line that was answered: the person's latest since the character last spoke, among those that the whole
        // audience heard. A chat's history ends with that line anyway.
        let last = lines
            .iter()
            .rev()
            .take_while(|line| line.seat != context.turn.speaker)
            .filter(|line| line.seat == context.turn.to)
            .find(|line| {
                context.is_own_memory(line)
                    && context
                        .audience
                        .iter()
                        .all(|seat| line.audience.contains(seat))
            });
        let witnessed = WitnessedLines {
            last: last.filter(|_| !room.is_chat()).cloned(),
            span,
            lines,
            answer: context.turn.id,
        };
        Ok(witnessed.history(self.parts, runtime, context).await?)
    }
}

/// The turn that would write another version of an answer to the person in `seat`.
fn turn_of(line: &TalkLine, seat: SeatNumber) -> RoomTurn {
    RoomTurn {
        id: line.id,
        kind: RoomTurnKind::Answer,
        speaker: line.seat,
        to: seat,
        cause: line.id,
        asker: seat,
        audience: line.audience.clone(),
        whisper: line.whisper,
        is_owed: true,
        lines_left: 0,
        due_at: line.at,
        host: Uuid::nil(),
        rewrites: Some(line.id),
        task: ChatTask::Answer,
        instruction: None,
        care: None,
        restarts: 0,
    }
}

fn explanation(line: &TalkLine) -> String {
    if line.changes.first_said_at.is_some() {
        "This line was imported. What you see is the prompt that another answer in its place would get now.".to_owned()
    } else if line.fallback {
        format!("The language model gave no answer, so a script wrote this line. {REBUILT}")
    } else {
        REBUILT.to_owned()
    }
}

fn without_model(character: &Character) -> PromptView {
    let name = &character.name;
    PromptView {
        explanation: format!(
            "No language model speaks for {name} now, so there is no prompt. A script chooses among lines that were \
             written beforehand, by the words and the tone of what you say, and it uses no tokens."
        ),
        size: None,
        parts: Vec::new(),
        summary: None,
    }
}
