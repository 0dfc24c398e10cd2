//! What people do to a session besides saying lines: changing one, branching off at one, and stopping an answer.
//! Part of the store.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::talks::branch::{EditScope, TalkLineage};
use parlor_model::talks::session::title_of;
use parlor_model::{
    AnswerTask, ConversationId, LineCare, LineEdit, Session, SessionEvent, SessionLine,
};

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
    /// True if the person has stopped the answer that this event requests. The check compares no clocks.
    pub fn has_stopped(&self, request: &SessionEvent) -> bool {
        match request.task {
            None => self.stopped_after >= request.order,
            Some(
                AnswerTask::Retry { stops }
                | AnswerTask::GoOn { stops, .. }
                | AnswerTask::Regenerate { stops, .. }
                | AnswerTask::Continue { stops, .. },
            ) => self.stops > stops,
            Some(
                AnswerTask::CheckIn { .. }
                | AnswerTask::Conditional { .. }
                | AnswerTask::RoomTurn
                | AnswerTask::RoomWords { .. },
            ) => false,
        }
    }
}

/// A line that replaces its previous revision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineReplacement {
    pub session: ConversationId,
    pub line: SessionLine,
    /// The text that is taken back, if any. It is erased from the files, and from a title derived from it
    /// ([`parlor_model::talks::session::title_of`]).
    pub taken_back: Option<String>,
    pub scope: EditScope,
}

impl LineReplacement {
    /// The replacement for a title that was derived from the text taken back; empty for no title.
    pub fn title(&self) -> String {
        match self.line.care {
            Some(_) => String::new(),
            None => title_of(&self.line.text),
        }
    }

    /// The replacements that also take the text back from the line's copies. `holders` are the owner's sessions that
    /// have a line with its id and time, including this session.
    pub fn of_copies(&self, holders: &[(TalkLineage, SessionLine)]) -> Vec<Self> {
        let line = &self.line;
        let edit = self
            .taken_back
            .as_ref()
            .and_then(|text| LineEdit::for_copies(text, &line.text, &line.changes));
        let source = holders.iter().find(|(talk, _)| talk.id == self.session);
        let (Some(edit), Some((source, _))) = (edit, source) else {
            return Vec::new();
        };

        holders
            .iter()
            .filter(|(talk, _)| source.is_source_of(talk, line.at))
            .filter_map(|(talk, copy)| {
                Some(Self {
                    session: talk.id,
                    line: SessionLine {
                        care: LineCare::combine(copy.care.clone(), line.care.clone()),
                        ..copy.edited(&edit)?
                    },
                    taken_back: Some(copy.text.clone()),
                    scope: self.scope,
                })
            })
            .collect()
    }
}

/// A session that is to begin with copies of another's lines.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SessionBranch {
    pub id: ConversationId,
    pub source: ConversationId,
    /// The last line to copy.
    pub last: SessionLine,
    pub now: DateTime<Utc>,
}

/// Edits to sessions. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait SessionEdits: Send + Sync {
    /// The state of a session; `None` if it is gone.
    async fn session_state(&self, id: ConversationId) -> PortResult<Option<SessionState>>;

    /// Records that the person stopped the answer being written.
    async fn stop_session(&self, id: ConversationId) -> PortResult<()>;

    /// Replaces a line, and takes its text back from its copies ([`LineReplacement::of_copies`]) if its scope says so,
    /// in one transaction.
    /// Returns what became of the copies. Returns `None` and does nothing if the stored line is not at the previous
    /// revision, so only one of several concurrent edits wins.
    async fn replace_line(
        &self,
        replacement: &LineReplacement,
    ) -> PortResult<Option<Vec<LineReplacement>>>;

    /// The size of a branch that ends at the order `through`: the bytes of its texts, and
    /// [`parlor_model::talks::branch::BRANCH_BYTES_PER_LINE`] for each.
    async fn branch_bytes(&self, source: ConversationId, through: u32) -> PortResult<u64>;

    /// Begins a closed session with the source's owner, character, title, options and undeleted lines, in one transaction.
    /// Text that is taken back at the same moment is not in it afterwards. Does nothing if the source is gone or the
    /// id is taken.
    async fn branch_session(&self, branch: &SessionBranch) -> PortResult<()>;

    /// Stores a new, closed session with all its lines, in one transaction. None of them awaits an answer or goes to a
    /// webhook. Returns false and does nothing if its owner is gone or the id is taken.
    async fn import_session(&self, session: Session, lines: Vec<SessionLine>) -> PortResult<bool>;
}
