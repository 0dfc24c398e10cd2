//! The lines of a session that a character answers from, and whether an answer is still needed.

use crate::chat::parts::ChatParts;
use crate::turn::{HISTORY_BYTES_MAX, TalkHistory};
use parlor_model::room::RoomLine;
use parlor_model::{
    AnswerState, AnswerTask, LineCare, MessageId, Session, SessionEvent, SessionLine, SpeakerRole,
    World,
};
use parlor_ports::PortResult;
use parlor_ports::cache::LINES_MAX;
use parlor_ports::room_store::PIECE_LINES;
use parlor_ports::session_edits::SessionState;
use std::collections::BTreeMap;
use uuid::Uuid;

/// A model gets between two and three blocks of this size from a long session, so that the start of its history
/// rarely moves.
const BLOCK_LINES: u32 = 500;

/// The input to an answer.
pub(super) struct SessionHistory {
    /// Oldest first, without deleted lines. The last is the one to answer or continue.
    lines: Vec<SessionLine>,
    /// True if the lines start at the beginning of the session.
    is_whole: bool,
    /// The id of the line being written.
    pub(super) answer: MessageId,
    /// True if the line already exists and is being regenerated or continued.
    pub(super) is_rewritten: bool,
    /// How many lines the session had.
    pub(super) seen: u32,
    /// The mark that the answer gets.
    pub(super) care: Option<LineCare>,
    /// Present if a model answers.
    pub(super) session: Option<Session>,
}

impl SessionHistory {
    /// Loads the history to answer the event from; `None` if it needs no answer, or no longer does.
    pub(super) async fn load(
        parts: &ChatParts,
        world: &World,
        said: &SessionEvent,
        has_model: bool,
    ) -> Option<Self> {
        let window = (!has_model).then_some(world.memory.window);
        let reader = HistoryReader {
            parts,
            said,
            window,
        };
        let runner = &parts.runner;
        if !has_model && said.task.is_none() {
            let latest = || reader.latest(world.memory.window.max(1));
            return runner.retry_forever("history", latest).await;
        }
        runner.retry_forever("history", || reader.current()).await
    }

    /// Hands the lines over as those of the talk that `owner` has.
    pub(super) fn take_lines(&mut self, owner: Uuid) -> TalkHistory {
        let latest = self.lines.iter().map(|line| line.order).max();
        let lines = self.lines.drain(..);
        TalkHistory {
            lines: lines.map(|line| RoomLine::of_chat(line, owner)).collect(),
            answer: self.answer,
            before: latest.unwrap_or(0) + 1,
            is_whole: self.is_whole,
            care: self.care.clone(),
        }
    }

    fn new(mut lines: Vec<SessionLine>, answer: MessageId, seen: u32) -> Self {
        let is_whole = lines.first().is_none_or(|line| line.order == 1);
        let asked = lines
            .iter()
            .rfind(|line| line.role == SpeakerRole::User)
            .or(lines.last());
        let care = asked
            .and_then(|line| line.care.as_ref())
            .map(LineCare::followed);
        lines.retain(|line| !line.changes.deleted);
        Self {
            care,
            lines,
            is_whole,
            answer,
            is_rewritten: false,
            seen,
            session: None,
        }
    }
}

/// Reads the history for one event.
struct HistoryReader<'a> {
    parts: &'a ChatParts,
    said: &'a SessionEvent,
    /// How many lines a scripted dialect gets; `None` for a model.
    window: Option<u32>,
}

/// `None` if the event needs no answer.
type HistoryResult = PortResult<Option<SessionHistory>>;

impl HistoryReader<'_> {
    /// The memory window up to a line that was just said. A scripted dialect answers every line, and under load
    /// reads only the cache.
    async fn latest(&self, window: u32) -> HistoryResult {
        let (session, order, id) = (self.said.session_id, self.said.order, self.said.message_id);
        let answer = SessionLine::answer_id(id);
        let ends_with_it = |lines: &[SessionLine]| lines.last().is_some_and(|line| line.id == id);
        if let Ok(Some(lines)) = self.parts.cache.lines(session, order, window).await
            && ends_with_it(&lines)
        {
            return Ok(Some(SessionHistory::new(lines, answer, order)));
        }
        let store = self.parts.runner.store();
        if store.session_line(session, answer).await?.is_some() {
            return Ok(None);
        }
        let after = order.saturating_sub(window);
        let lines = self.read_stored(after, order).await?;
        Ok(ends_with_it(&lines).then(|| SessionHistory::new(lines, answer, order)))
    }

    /// The session's current history: its latest `window` lines, or the blocks that a model gets.
    async fn current(&self) -> HistoryResult {
        let (parts, id) = (self.parts, self.said.session_id);
        let store = parts.runner.store();
        let (Some(session), Some(state)) =
            (store.session(id).await?, store.session_state(id).await?)
        else {
            return Ok(None);
        };
        let history = match self.said.task.as_ref().and_then(AnswerTask::rewrites) {
            Some(revision) => self.for_rewrite(state, revision).await?,
            None => self.for_answer(state).await?,
        };
        if history.is_some() && state.has_stopped(self.said) {
            parts.notify_status(id, AnswerState::Stopped, true).await;
            return Ok(None);
        }
        let session = Some(session);
        Ok(history.map(|history| SessionHistory { session, ..history }))
    }

    /// The history for regenerating or continuing one of the character's lines.
    async fn for_rewrite(&self, state: SessionState, revision: u32) -> HistoryResult {
        let (store, said) = (self.parts.runner.store(), self.said);
        let line = store.session_line(said.session_id, said.message_id).await?;
        let Some(line) = line.filter(|line| line.changes.revision == revision) else {
            return Ok(None);
        };
        let continues = matches!(said.task, Some(AnswerTask::Continue { .. }));
        let lines = self.read(state, line.order - u32::from(!continues)).await?;
        Ok(Some(SessionHistory {
            is_rewritten: true,
            ..SessionHistory::new(lines, line.id, state.lines)
        }))
    }

    /// The history for adding a new line.
    async fn for_answer(&self, state: SessionState) -> HistoryResult {
        let (lines, said) = (self.read(state, state.lines).await?, self.said);
        let is_retry = matches!(said.task, Some(AnswerTask::Retry { .. }));
        let mut answer = SessionLine::answer_id(said.message_id);
        while let Some(there) = lines.iter().find(|line| line.id == answer) {
            if !(is_retry && there.changes.deleted) {
                return Ok(None);
            }
            answer = SessionLine::answer_id(answer);
        }
        let mut history = SessionHistory::new(lines, answer, state.lines);
        if matches!(said.task, Some(AnswerTask::CheckIn { .. })) {
            return Ok(Some(history));
        }
        // If the person has written again since, the answer to that line covers both.
        let is_theirs = |line: &SessionLine| line.role == SpeakerRole::User;
        let last = history.lines.iter().rposition(is_theirs);
        if let Some(AnswerTask::GoOn { after, .. }) = said.task {
            let is_overtaken = last.is_some_and(|last| history.lines[last].order > after);
            return Ok((!is_overtaken && !history.lines.is_empty()).then_some(history));
        }
        let Some(last) = last.filter(|last| history.lines[*last].id == said.message_id) else {
            return Ok(None);
        };
        // Lines after this one answer earlier lines, so move it to the end.
        history.lines[last..].rotate_left(1);
        Ok(Some(history))
    }

    /// Reads the lines up to `through`, from the cache if none was ever edited.
    async fn read(&self, state: SessionState, through: u32) -> PortResult<Vec<SessionLine>> {
        let after = match self.window {
            Some(window) => through.saturating_sub(window.max(2)),
            None => (through / BLOCK_LINES).saturating_sub(2) * BLOCK_LINES,
        };
        let (session, count) = (self.said.session_id, through - after);
        if state.changes == 0
            && (1..=LINES_MAX).contains(&count)
            && let Ok(Some(lines)) = self.parts.cache.lines(session, through, count).await
        {
            return Ok(lines);
        }
        self.read_stored(after, through).await
    }

    /// Reads backwards, and no further piece once there are enough bytes. Pieces begin at fixed places, so the start
    /// of such a history rarely moves either.
    async fn read_stored(&self, after: u32, through: u32) -> PortResult<Vec<SessionLine>> {
        let (store, session) = (self.parts.runner.store(), self.said.session_id);
        let mut lines = Vec::new();
        let mut bytes = 0;
        let mut until = through;
        while until > after && bytes < HISTORY_BYTES_MAX as usize {
            // A short history takes one query.
            let from = match until - after <= PIECE_LINES {
                true => after,
                false => (until - 1) / PIECE_LINES * PIECE_LINES,
            };
            let piece = store.session_lines(session, from, until - from).await?;
            bytes += piece.iter().map(|line| line.text.len()).sum::<usize>();
            lines.splice(..0, piece);
            until = from;
        }
        // Cache them for the next line. An unavailable cache logs its own error.
        let latest = lines[lines.len().saturating_sub(LINES_MAX as usize)..].to_vec();
        if !latest.is_empty() {
            let latest = BTreeMap::from([(session, latest)]);
            let _ = self.parts.cache.add_lines(&latest).await;
        }
        Ok(lines)
    }
}
