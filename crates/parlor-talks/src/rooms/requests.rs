//! Requests turns from `mind`, in a world that names inboxes for that.
//!
//! A turn is marked as [`ON_THE_BUS`] in the commit that puts its request into the outbox. Whoever gives it another host
//! has it requested again. A chat's events have the released format, and a table's carry no words.

use parlor_model::steps::trace::SpanContext;
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::{ON_THE_BUS, RoomTurn, Talk, TalkLine};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{
    AnswerTask, ChatTask, Envelope, EventBody, EventId, LineMarks, OutboxRow, SessionEvent, Slug,
    TableEvent, TurnStamp,
};
use parlor_world::World;
use std::sync::Arc;
use uuid::Uuid;

/// Gives `host` the new turns that have inherited the mark of one that was requested.
pub(super) fn claim_new_turns(room: &mut Talk, before: &Talk, host: Uuid) {
    for turn in &mut room.state.turns {
        if turn.host == ON_THE_BUS && before.turn(turn.id).is_none() {
            turn.host = host;
        }
    }
}

/// Marks one turn that is due as requested, and returns its request. The answer to `line`, which is being added, comes
/// first.
pub(super) fn request_turn(
    room: &mut Talk,
    line: Option<&TalkLine>,
    world: &World,
) -> Option<OutboxRow> {
    if !world.has_chat_inboxes() {
        return None;
    }

    let turn = room
        .turns_due()
        .filter(|turn| turn.host != ON_THE_BUS)
        .min_by_key(|turn| line.is_none_or(|line| line.id != turn.cause))?;
    let speaker = room.member(turn.speaker)?.character.as_ref()?;
    let character = world.character(&speaker.slug)?;

    let again = EventId::derive(turn.id.0, &format!("{} {}", room.id, room.revision));
    let (id, body) = match (
        chat_event(room, turn),
        line.filter(|line| line.id == turn.cause),
    ) {
        (None, _) => (again, EventBody::TurnDue(TableEvent { turn_id: turn.id })),
        (Some(event), Some(line)) => {
            let event = SessionEvent {
                content: line.text.clone(),
                ..event
            };
            (
                EventId::derive(line.id.0, "wrote"),
                EventBody::Wrote(Box::new(event)),
            )
        }
        (Some(event), None) => {
            let event = SessionEvent {
                task: Some(task_of(turn)),
                turn: Some(TurnStamp::of(turn.id)),
                ..event
            };
            (again, EventBody::Wrote(Box::new(event)))
        }
    };

    let row = OutboxRow {
        inbox: world.inbox_of(character),
        envelope: Arc::new(Envelope {
            time: turn.due_at.max(room.updated_at),
            ..envelope_for(room, &speaker.slug, id, body)
        }),
        due_at: turn.due_at,
        is_parked: false,
    };

    let id = turn.id;
    room.state.turns.iter_mut().find(|turn| turn.id == id)?.host = ON_THE_BUS;

    Some(row)
}

/// What the request and the answer of a chat's turn have in common. `None` at a table.
pub(crate) fn chat_event(room: &Talk, turn: &RoomTurn) -> Option<SessionEvent> {
    let partner = room.partner()?;
    let name = room.name_of(turn.asker);

    Some(SessionEvent {
        username: if name == NAMELESS {
            String::new()
        } else {
            name.to_string()
        },
        character_id: character_id(&room.world, partner),
        session_id: room.id,
        content: String::new(),
        message_id: turn.rewrites.unwrap_or(turn.cause),
        order: room.state.lines,
        task: turn.rewrites.map(|_| task_of(turn)),
        turn: None,
        marks: LineMarks::default(),
    })
}

/// An event in the trace of a talk.
pub(crate) fn envelope_for(
    room: &Talk,
    character: &Slug,
    id: EventId,
    body: EventBody,
) -> Envelope {
    Envelope {
        id,
        world: room.world.clone(),
        conversation: room.id,
        recipient: character.clone(),
        time: room.updated_at,
        traceparent: SpanContext::of_event(room.id.0, id),
        body,
    }
}

fn task_of(turn: &RoomTurn) -> AnswerTask {
    match (&turn.task, turn.rewrites) {
        (ChatTask::Continue, _) => AnswerTask::Continue,
        (_, Some(_)) => AnswerTask::Regenerate,
        (ChatTask::CheckIn(_) | ChatTask::Welcome, None) => AnswerTask::CheckIn,
        (ChatTask::Answer, None) => AnswerTask::Answer,
    }
}
