//! Stores what an answer finds out about a person's line.
//!
//! Like any change of a line, that reaches everybody who reads along, and makes an answer that is being written begin again.

use crate::talk::announcement::Announcement;
use crate::talk::parts::TalkParts;
use parlor_engine::rooms::RoomRules;
use parlor_model::{ConversationId, LineCare, LineChanges, LineEdit, MessageId};
use parlor_ports::PortResult;
use parlor_ports::room_store::RoomCommit;
use std::sync::Arc;

/// How often a mark is written if other changes come first.
const MARK_TRIES_MAX: usize = 16;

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
        let Some(mut talk) = store.room(found.talk).await? else {
            return Ok(true);
        };
        let Some(mut line) = store.room_line(talk.id, found.line).await? else {
            return Ok(true);
        };
        if line.text != found.text || (found.is_settled)(&line.changes) {
            return Ok(true);
        }

        line.care = LineCare::combine(line.care, found.care.clone());
        let lines = Vec::from_iter(RoomRules::edit(&mut talk, &line, &found.edit));
        talk.revision += 1;

        let announcement = Announcement::of(&talk, &lines);
        let commit = RoomCommit { room: talk, lines };
        let is_stored = store.commit_rooms(vec![commit]).await?;
        if is_stored {
            self.parts.announce(announcement).await;
        }

        Ok(is_stored)
    }
}
