//! A line that a character heard, in any talk.

use crate::turn::{TalkHistory, TurnContext};
use parlor_model::recallable::LineInTalk;
use parlor_model::room::{Room, RoomLine, SeatNumber};
use parlor_model::{ConversationId, MessageKind, Name, PromptLine, Recollection};

#[derive(Clone)]
pub(super) struct RememberedLine {
    pub(super) talk: ConversationId,
    pub(super) from: Name,
    /// True if the character said it.
    pub(super) is_own: bool,
    /// True if its talk is a branch of another.
    pub(super) is_in_branch: bool,
    pub(super) line: RoomLine,
}

impl RememberedLine {
    pub(super) fn of(room: &Room, line: RoomLine, listener: SeatNumber) -> Self {
        Self {
            talk: room.id,
            from: room.name_of(line.seat),
            is_own: line.seat == listener,
            is_in_branch: !room.state.branched_from.is_empty(),
            line,
        }
    }

    /// All that was read of the turn's own talk, oldest first.
    pub(super) fn of_history(context: &TurnContext<'_>, history: TalkHistory) -> Vec<Self> {
        let lines = history.others.into_iter().chain(history.lines);
        let past = |line| Self::of(context.room, line, context.turn.speaker);
        let mut lines: Vec<_> = lines.map(past).collect();
        lines.sort_by_key(|past| past.line.order);
        lines
    }

    /// True for gossip that the character was told.
    pub(super) fn is_hearsay(&self) -> bool {
        self.line.passes_on.is_some() && !self.is_own
    }

    pub(super) fn in_talk(&self) -> LineInTalk<'_> {
        LineInTalk {
            talk: self.talk,
            line: &self.line,
        }
    }

    pub(super) fn recollection(&self) -> Recollection {
        Recollection {
            line: PromptLine {
                from: self.from.clone(),
                text: self.line.text.clone(),
                kind: MessageKind::Line,
                sentiment: 0.0,
            },
            at: self.line.at,
        }
    }
}
