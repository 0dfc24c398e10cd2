//! Stores what an answer finds out about a person's line.
//!
//! Like any change of a line, that reaches everybody who reads along, and makes an answer that is being written begin again.

use crate::talk::parts::TalkParts;
use async_trait::async_trait;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, LineCare, LineChanges, LineEdit, MessageId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::room_store::RoomCommit;
use std::sync::Arc;

/// How often a mark is written if other changes come first.
const MARK_TRIES_MAX: usize = 16;

/// Changes the lines of chats, and notifies the people in them.
#[async_trait]
pub(crate) trait ChatMarks: Send + Sync {
    /// Returns false if another change came first.
    async fn mark(&self, chat: ConversationId, line: TalkLine, edit: &LineEdit)
    -> PortResult<bool>;
}

/// A change that leaves a line's text as it is.
pub(super) struct FoundMark<'a> {
    pub(super) talk: ConversationId,
    pub(super) line: MessageId,
    /// The text that was judged. Nothing is stored if the line has another text by now.
    pub(super) text: &'a str,
    pub(super) edit: LineEdit,
    /// The line gets this mark of care, unless it has a graver one.
    pub(super) care: Option<LineCare>,
    /// True if the line has been judged in the meantime.
    pub(super) is_settled: fn(&LineChanges) -> bool,
}

#[derive(Clone)]
pub(super) struct LineMarker {
    pub(super) parts: Arc<TalkParts>,
    /// `None` where only rooms are answered.
    pub(super) chats: Option<Arc<dyn ChatMarks>>,
}

impl LineMarker {
    /// Stores a mark. It gives up without an error if other changes come first too often.
    pub(super) async fn mark(&self, found: &FoundMark<'_>) -> PortResult<()> {
        for _ in 0..MARK_TRIES_MAX {
            if self.try_to_mark(found).await? {
                break;
            }
        }
        Ok(())
    }

    /// Returns false if another change came first, and true if nothing is left to do.
    async fn try_to_mark(&self, found: &FoundMark<'_>) -> PortResult<bool> {
        let store = self.parts.store();
        let Some(mut talk) = store.talk(found.talk, None).await? else {
            return Ok(true);
        };
        // A chat's line is not found if the chat has just become a room.
        let Some(mut line) = store.talk_line(&talk, found.line).await? else {
            return Ok(false);
        };
        if line.text != found.text || (found.is_settled)(&line.changes) {
            return Ok(true);
        }

        line.care = LineCare::combine(line.care, found.care.clone());
        match (talk.kind, &self.chats) {
            (TalkKind::Chat, Some(chats)) => chats.mark(talk.id, line, &found.edit).await,
            (TalkKind::Chat, None) => Ok(true),
            (TalkKind::Room, _) => {
                let lines = Vec::from_iter(RoomRules::edit(&mut talk, &line, &found.edit));
                // The processes that hold the room detect the change by its revision.
                talk.revision += 1;
                store
                    .commit_rooms(vec![RoomCommit { room: talk, lines }])
                    .await
            }
        }
    }
}
