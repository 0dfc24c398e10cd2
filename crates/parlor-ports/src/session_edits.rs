//! What people do to a session besides saying lines: changing one, and stopping an answer. Part of the store.

use crate::error::PortResult;
use async_trait::async_trait;
use parlor_model::{AnswerTask, ConversationId, SessionEvent, SessionLine};

/// The state of a session, for a worker that is writing an answer in it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SessionState {
    /// Lines said.
    pub lines: u32,
    /// How many times a line was edited.
    pub changes: u32,
    /// How many times the person has stopped an answer.
    pub stops: u32,
    /// The number of lines at the latest stop.
    pub stopped_after: u32,
}

impl SessionState {
    /// True where the person has stopped what this event asks for. No clocks are compared.
    pub fn has_stopped(&self, asked: &SessionEvent) -> bool {
        match asked.task {
            None => self.stopped_after >= asked.order,
            Some(
                AnswerTask::Retry { stops }
                | AnswerTask::Regenerate { stops, .. }
                | AnswerTask::Continue { stops, .. },
            ) => self.stops > stops,
            Some(AnswerTask::CheckIn { .. }) => false,
        }
    }
}

/// A line that replaces its previous revision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineReplacement {
    pub session: ConversationId,
    pub line: SessionLine,
    /// The text that is taken back, if any. It is erased from the files, from a title derived from it
    /// ([`parlor_model::session::title_of`]) and from the character's summary of the person.
    pub taken_back: Option<String>,
}

/// Edits to sessions. A change is on disk when its call returns.
#[async_trait]
pub trait SessionEdits: Send + Sync {
    /// The state of a session; `None` if it is gone.
    async fn session_state(&self, id: ConversationId) -> PortResult<Option<SessionState>>;

    /// Records that the person stopped the answer being written.
    async fn stop_session(&self, id: ConversationId) -> PortResult<()>;

    /// Replaces a line in one transaction. Returns false and does nothing if the stored line is not at the previous
    /// revision, so only one of several concurrent edits wins.
    async fn replace_line(&self, replacement: &LineReplacement) -> PortResult<bool>;
}
