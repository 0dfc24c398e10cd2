//! Stores what an answer finds out about a person's line, in whichever tables now hold that line.
//!
//! Like any change of a line, that reaches everybody who reads along, and makes an answer that is being written begin again.

use crate::talk::parts::TalkParts;
use async_trait::async_trait;
use parlor_engine::rooms::RoomRules;
use parlor_model::{ConversationId, LineCare, LineChanges, LineEdit, MessageId, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::room_store::RoomCommit;
use std::sync::Arc;

/// How often a mark is written if other changes come first.
const MARK_TRIES_MAX: usize = 16;

/// Changes the lines of chats, and notifies the people in them.
#[async_trait]
pub(crate) trait ChatMarks: Send + Sync {
    /// Returns false if another change came first.
    async fn mark(
        &self,
        chat: ConversationId,
        line: &SessionLine,
        edit: &LineEdit,
    ) -> PortResult<bool>;
}

/// A change that leaves a line's text as it is.
pub(super) struct FoundMark<'a> {
    pub(super) talk: ConversationId,
    pub(super) line: MessageId,
    /// The text that it is about. Nothing is stored if the line has another by now.
    pub(super) text: &'a str,
    pub(super) edit: LineEdit,
    /// The line gets this mark of care, unless it has a graver one.
    pub(super) care: Option<LineCare>,
    /// True if the line has been judged in the meantime.
    pub(super) is_settled: fn(&LineChanges) -> bool,
}

impl FoundMark<'_> {
    fn applies_to(&self, text: &str, changes: &LineChanges) -> bool {
        text == self.text && !(self.is_settled)(changes)
    }
}

#[derive(Clone)]
pub(super) struct LineMarker {
    pub(super) parts: Arc<TalkParts>,
    /// `None` where only rooms are answered.
    pub(super) chats: Option<Arc<dyn ChatMarks>>,
}

impl LineMarker {
    pub(super) async fn mark(&self, found: &FoundMark<'_>) -> PortResult<()> {
        for _ in 0..MARK_TRIES_MAX {
            if self.mark_in_chat(found).await? && self.mark_in_room(found).await? {
                break;
            }
        }
        Ok(())
    }

    /// Returns false if another change came first, and true if nothing is left to do.
    async fn mark_in_chat(&self, found: &FoundMark<'_>) -> PortResult<bool> {
        let Some(chats) = &self.chats else {
            return Ok(true);
        };
        let stored = self
            .parts
            .store()
            .session_line(found.talk, found.line)
            .await?;
        let Some(mut stored) = stored.filter(|line| found.applies_to(&line.text, &line.changes))
        else {
            return Ok(true);
        };

        stored.care = LineCare::graver(stored.care, found.care.clone());
        chats.mark(found.talk, &stored, &found.edit).await
    }

    /// The same for a room. The processes that hold it detect the change by its revision.
    async fn mark_in_room(&self, found: &FoundMark<'_>) -> PortResult<bool> {
        let store = self.parts.store();
        let Some(mut room) = store.room(found.talk).await? else {
            return Ok(true);
        };
        let stored = store.room_line(found.talk, found.line).await?;
        let Some(mut stored) = stored.filter(|line| found.applies_to(&line.text, &line.changes))
        else {
            return Ok(true);
        };

        stored.care = LineCare::graver(stored.care, found.care.clone());
        let lines = Vec::from_iter(RoomRules::edit(&mut room, &stored, &found.edit));
        room.revision += 1;
        store.commit_rooms(vec![RoomCommit { room, lines }]).await
    }
}
