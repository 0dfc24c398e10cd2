//! Presents an event on the bus as a turn in a talk with two seats.

use super::history::SessionHistory;
use parlor_memory::turn::{TurnContext, chat_for_prompts};
use parlor_model::talks::talk::{
    CHARACTER_SEAT, PERSON_SEAT, RoomTurn, RoomTurnKind, Talk, TalkOptions,
};
use parlor_model::{
    AnswerTask, ChatTask, ConversationStatus, Envelope, MessageId, Session, SessionEvent,
};
use parlor_world::Character;
use std::sync::Arc;
use uuid::Uuid;

pub(super) struct ChatTurn {
    room: Talk,
    turn: RoomTurn,
    character: Arc<Character>,
}

impl ChatTurn {
    /// Builds the talk and the turn for a request. Without a stored session in `history`, the talk is made up from the
    /// event.
    pub(super) fn new(
        event: &Envelope,
        request: &SessionEvent,
        history: &SessionHistory,
        character: Arc<Character>,
    ) -> Self {
        let character = character.with_name(&character.name_in_talks());
        let person_name = Some(request.username.as_str()).filter(|name| !name.is_empty());
        let room = match &history.session {
            Some(session) => chat_for_prompts(session.into(), &character, person_name),
            None => chat_for_prompts(
                (&session_from_event(event, request)).into(),
                &character,
                person_name,
            ),
        };

        let turn = RoomTurn {
            // The dice are derived from this id, and each new version of a line has its own event.
            id: MessageId(event.id.0),
            kind: RoomTurnKind::Answer,
            speaker: CHARACTER_SEAT,
            to: PERSON_SEAT,
            cause: request.message_id,
            asker: PERSON_SEAT,
            audience: vec![PERSON_SEAT, CHARACTER_SEAT],
            whisper: false,
            is_owed: true,
            lines_left: 0,
            due_at: event.time,
            host: Uuid::nil(),
            rewrites: history.is_rewritten.then_some(history.answer),
            task: match &request.task {
                Some(AnswerTask::Continue { .. }) => ChatTask::Continue,
                Some(AnswerTask::CheckIn { reason }) => ChatTask::CheckIn(reason.clone()),
                _ => ChatTask::Answer,
            },
            instruction: match &request.task {
                Some(AnswerTask::Regenerate { instruction, .. }) => instruction.clone(),
                _ => None,
            },
            care: history.care.clone(),
            restarts: 0,
        };
        Self {
            room,
            turn,
            character,
        }
    }

    /// The same turn with other dice, after its answer has repeated a version this many times.
    pub(super) fn after_repeats(mut self, repeats: u32) -> Self {
        for _ in 0..repeats {
            self.turn.id = MessageId::derive(self.turn.id.0, "again");
        }
        self
    }

    pub(super) fn owner(&self) -> Uuid {
        self.room.owner
    }

    pub(super) fn context(&self) -> TurnContext<'_> {
        TurnContext {
            talk: &self.room,
            turn: &self.turn,
            // A chat lists its character first.
            speaker: &self.room.members[0],
            character: self.character.clone(),
            audience: self.turn.audience.clone(),
        }
    }
}

/// Builds a session from the event alone. A scripted answer needs no more than that, and so makes no store query under
/// load.
fn session_from_event(event: &Envelope, request: &SessionEvent) -> Session {
    Session {
        id: request.session_id,
        world: event.world.clone(),
        character: event.recipient.clone(),
        address: event.recipient.clone(),
        owner: Uuid::nil(),
        username: String::new(),
        title: None,
        status: ConversationStatus::Active,
        line_count: request.order,
        created_at: event.time,
        updated_at: event.time,
        ended_at: None,
        branched_from: Vec::new(),
        options: TalkOptions::default(),
    }
}
