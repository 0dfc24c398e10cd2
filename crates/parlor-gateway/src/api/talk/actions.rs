//! Sends the actions of characters, and their withdrawals, as separate frames.

use crate::ws::action::ActionShape;
use crate::ws::frame::ServerFrame;
use axum::extract::ws::Utf8Bytes;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, MessageId};
use std::collections::HashMap;

/// Makes sure that one client gets exactly one frame for each action and each withdrawal.
#[derive(Default)]
pub(super) struct ActionFrames {
    /// For each line that has changes, the latest revision that the client has received.
    revisions: HashMap<MessageId, u32>,
}

impl ActionFrames {
    /// The frames for a line that is new to the client.
    pub(super) fn for_new_line(&mut self, talk: ConversationId, line: &TalkLine) -> Vec<Utf8Bytes> {
        if !line.changes.is_unedited() {
            self.revisions.insert(line.id, line.changes.revision);
        }
        frames_since(talk, line, 0)
    }

    /// The frames for those revisions of a changed line that the client has not received yet.
    pub(super) fn for_changed_line(
        &mut self,
        talk: ConversationId,
        line: &TalkLine,
    ) -> Vec<Utf8Bytes> {
        let revision = line.changes.revision;
        // If no revision of the line is recorded, only its latest one counts as new.
        let received_revision = self
            .revisions
            .entry(line.id)
            .or_insert(revision.saturating_sub(1));
        let first_new = *received_revision + 1;
        *received_revision = revision.max(*received_revision);
        frames_since(talk, line, first_new)
    }
}

/// The frames for revision `first` and later ones. An action that was both taken and withdrawn in them is left out.
fn frames_since(session_id: ConversationId, line: &TalkLine, first: u32) -> Vec<Utf8Bytes> {
    let frames = line
        .changes
        .plot
        .actions()
        .filter(|action| action.talk == session_id)
        .filter_map(|action| match action.withdrawn_in {
            None if action.revision >= first => Some(ServerFrame::Action {
                session_id,
                line: line.id,
                action: ActionShape::of(action),
            }),
            Some(revision) if revision >= first && action.revision < first => {
                Some(ServerFrame::ActionWithdrawn {
                    session_id,
                    line: line.id,
                    id: action.id,
                })
            }
            _ => None,
        });
    frames.map(|frame| frame.text()).collect()
}
