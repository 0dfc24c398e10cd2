//! A chat as the saves of data formats up to 38 have it, and its conversion to a room.

use super::{ChatMark, NARRATOR_SEAT, Talk, TalkLine, TalkOptions, TalkSetup};
use crate::{ConversationId, LineCare, LineChanges, MessageId, Slug, SpeakerRole};
use chrono::{DateTime, Utc};
use serde::Deserialize;
use uuid::Uuid;

#[derive(Debug, Clone, PartialEq, Deserialize)]
pub struct ChatRecord {
    id: ConversationId,
    character: Slug,
    address: Slug,
    title: Option<String>,
    created_at: DateTime<Utc>,
    updated_at: DateTime<Utc>,
    branched_from: Vec<ConversationId>,
    options: TalkOptions,
    lines: Vec<ChatLineRecord>,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
struct ChatLineRecord {
    id: MessageId,
    order: u32,
    role: SpeakerRole,
    text: String,
    #[serde(default)]
    fallback: bool,
    at: DateTime<Utc>,
    #[serde(default)]
    changes: LineChanges,
    care: Option<LineCare>,
}

impl ChatRecord {
    /// The room that this chat is, and its lines.
    pub fn into_room(self, world: Slug, owner: Uuid) -> (Talk, Vec<TalkLine>) {
        let mark = ChatMark {
            address: self.address,
            username: String::new(),
            ended_at: Some(self.updated_at),
        };
        let setup = TalkSetup {
            title: self.title,
            options: self.options,
        };

        let partner = (world, self.character);
        let mut room = Talk::new_chat(self.id, partner, owner, mark, setup, self.created_at);
        room.updated_at = self.updated_at;
        room.state.branched_from = self.branched_from;
        room.state.lines = self.lines.last().map_or(0, |line| line.order);

        let lines = self.lines.into_iter().map(|line| line.into_line(owner));
        (room, lines.collect())
    }
}

impl ChatLineRecord {
    fn into_line(self, owner: Uuid) -> TalkLine {
        let line = TalkLine::in_chat(self.id, self.order, self.role, self.text, self.at, owner);

        TalkLine {
            seat: if self.changes.plot.is_narration() {
                NARRATOR_SEAT
            } else {
                line.seat
            },
            fallback: self.fallback,
            changes: self.changes,
            care: self.care,
            ..line
        }
    }
}
