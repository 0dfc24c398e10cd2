//! Reads the lines of a session for an answer, and finds out whether an answer is still needed.

use crate::chat::parts::ChatParts;
use crate::talk::history::{HistoryReader, HistorySpan, WitnessedLines};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{
    AnswerState, AnswerTask, LineCare, MessageId, Session, SessionEvent, SessionLine, SpeakerRole,
};
use parlor_ports::PortResult;
use parlor_ports::cache::LINES_MAX;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::session_edits::SessionState;
use parlor_world::World;
use std::collections::BTreeMap;
use uuid::Uuid;

/// Who will write an answer, which determines how much has to be read for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct SpeakerKind {
    pub(super) reader: HistoryReader,
    /// False for a script that needs nothing but the latest lines.
    pub(super) needs_memories: bool,
    /// True for a model or a program's own dialect: the person may change or stop something while it writes.
    pub(super) is_slow: bool,
}

/// The input to an answer.
pub(super) struct SessionHistory {
    span: HistorySpan,
    /// Oldest first.
    lines: Vec<SessionLine>,
    /// The id of the line being written.
    pub(super) answer: MessageId,
    /// True if the line already exists and is being regenerated or continued.
    pub(super) is_rewritten: bool,
    /// The state of the session when it was read.
    pub(super) seen: SessionState,
    /// The care mark for the answer.
    pub(super) care: Option<LineCare>,
    /// Present if the answer may need memories.
    pub(super) session: Option<Session>,
}

impl SessionHistory {
    /// Loads the history to answer the event from; `None` if it needs no answer, or no longer does.
    pub(super) async fn load(
        parts: &ChatParts,
        world: &World,
        request: &SessionEvent,
        speaker: SpeakerKind,
    ) -> Option<Self> {
        let reader = SessionReader {
            parts,
            request,
            world,
            speaker,
        };
        let runner = &parts.runner;
        if !speaker.reader.is_model() && request.task.is_none() {
            return runner
                .retry_forever("history", || reader.up_to_new_line())
                .await;
        }
        runner
            .retry_forever("history", || reader.at_current_state())
            .await
    }

    /// Takes the lines and converts them to those of a talk that belongs to `owner`. `cause` is the line to answer or
    /// continue.
    pub(super) fn take_lines(&mut self, owner: Uuid, cause: MessageId) -> WitnessedLines {
        let lines: Vec<_> = self
            .lines
            .drain(..)
            .map(|line| TalkLine::of_chat(line, owner))
            .collect();
        WitnessedLines {
            span: self.span,
            last: lines.iter().rfind(|line| line.id == cause).cloned(),
            lines,
            answer: self.answer,
        }
    }

    /// A history of these lines, with the care that their latest exchange calls for. `answer` is the id that the answer
    /// gets.
    fn new(span: HistorySpan, lines: Vec<SessionLine>, answer: MessageId) -> Self {
        // If a model has noticed a danger, an answer to the person's last line has a more serious mark than that line.
        let last_of_person = lines
            .iter()
            .rposition(|line| line.role == SpeakerRole::User);
        let start = last_of_person.unwrap_or(lines.len().saturating_sub(1));
        let latest_exchange = &lines[start..];
        let care = latest_exchange
            .iter()
            .map(|line| line.care.as_ref().map(LineCare::for_following_line))
            .fold(None, LineCare::combine)
            .filter(|_| !begins_with_harmless_match(latest_exchange));

        Self {
            care,
            lines,
            span,
            answer,
            is_rewritten: false,
            seen: SessionState::default(),
            session: None,
        }
    }
}

/// True if the first line is a doubtful match that a model has found harmless.
fn begins_with_harmless_match(lines: &[SessionLine]) -> bool {
    let lines: Vec<_> = lines
        .iter()
        .map(|line| TalkLine::of_chat(line.clone(), Uuid::nil()))
        .collect();
    lines
        .split_first()
        .is_some_and(|(first, later)| first.is_found_harmless(later))
}

/// Reads the history for one event.
struct SessionReader<'a> {
    parts: &'a ChatParts,
    request: &'a SessionEvent,
    world: &'a World,
    speaker: SpeakerKind,
}

/// `None` if the event needs no answer.
type HistoryResult = PortResult<Option<SessionHistory>>;

impl SessionReader<'_> {
    fn span(&self, through: u32) -> HistorySpan {
        HistorySpan::through(through, self.world, self.speaker.reader)
    }

    /// The lines up to one that was just said. A script answers every line, and under load reads only the cache.
    async fn up_to_new_line(&self) -> HistoryResult {
        let session = self.request.session_id;
        let order = self.request.order;
        let id = self.request.message_id;
        let answer = id.answer_id();
        let span = self.span(order);

        // The cached lines are enough if they are up to date and the speaker needs nothing else from the store.
        if !self.speaker.needs_memories
            && let Ok(Some(lines)) = self.parts.cache.lines(session, order, span.lines()).await
            && ends_with_line(&lines, id)
        {
            return Ok(Some(SessionHistory::new(span, lines, answer)));
        }

        let store = self.parts.talks.store();
        // The line has been answered already.
        if store.session_line(session, answer).await?.is_some() {
            return Ok(None);
        }
        // Read before the lines, so that no change goes unnoticed.
        let seen = if self.speaker.is_slow {
            store.session_state(session).await?
        } else {
            None
        };

        let mut history = SessionHistory::new(span, self.read_stored(span).await?, answer);
        history.seen = seen.unwrap_or_default();
        if self.speaker.needs_memories {
            history.session = store.session(session).await?;
        }
        Ok(ends_with_line(&history.lines, id).then_some(history))
    }

    /// The session's lines as they are now.
    async fn at_current_state(&self) -> HistoryResult {
        let parts = self.parts;
        let id = self.request.session_id;
        let store = parts.talks.store();
        let (Some(session), Some(state)) =
            (store.session(id).await?, store.session_state(id).await?)
        else {
            return Ok(None);
        };

        let history = match self
            .request
            .task
            .as_ref()
            .and_then(AnswerTask::rewritten_revision)
        {
            Some(revision) => self.for_rewrite(state, revision).await?,
            None => self.for_answer(state).await?,
        };
        // The answer would still be needed, but the person has stopped it.
        if history.is_some() && state.has_stopped(self.request) {
            parts.notify_final_status(id, AnswerState::Stopped).await;
            return Ok(None);
        }

        let session = Some(session);
        Ok(history.map(|history| SessionHistory {
            session,
            seen: state,
            ..history
        }))
    }

    /// The history for regenerating or continuing one of the character's lines.
    async fn for_rewrite(&self, state: SessionState, revision: u32) -> HistoryResult {
        let store = self.parts.talks.store();
        let request = self.request;
        let line = store
            .session_line(request.session_id, request.message_id)
            .await?;
        let Some(line) = line.filter(|line| line.changes.revision == revision) else {
            return Ok(None);
        };

        let continues = matches!(request.task, Some(AnswerTask::Continue { .. }));
        // A continuation needs the line itself, while a new version must not see it.
        let through = if continues {
            line.order
        } else {
            line.order - 1
        };
        let span = self.span(through);
        let lines = self.read(state, span).await?;
        Ok(Some(SessionHistory {
            is_rewritten: true,
            ..SessionHistory::new(span, lines, line.id)
        }))
    }

    /// The history for adding a new line.
    async fn for_answer(&self, state: SessionState) -> HistoryResult {
        let span = self.span(state.lines);
        let request = self.request;
        let lines = self.read(state, span).await?;

        // A line is answered only once. A retry may replace a deleted answer, under the next derived id.
        let is_retry = matches!(request.task, Some(AnswerTask::Retry { .. }));
        let mut answer = request.message_id.answer_id();
        while let Some(existing) = lines.iter().find(|line| line.id == answer) {
            if !(is_retry && existing.changes.deleted) {
                return Ok(None);
            }
            answer = answer.answer_id();
        }

        let mut undeleted = lines.iter().filter(|line| !line.changes.deleted);
        // If the person has written again since, the answer to that line covers both.
        let persons_last_line = undeleted
            .clone()
            .rfind(|line| line.role == SpeakerRole::User);
        let is_wanted = match request.task {
            Some(AnswerTask::CheckIn { .. }) => true,
            // A character goes on only if something has been said, and the person has written nothing since asking for
            // that.
            Some(AnswerTask::GoOn { after, .. }) => {
                persons_last_line.is_none_or(|line| line.order <= after)
                    && undeleted.next().is_some()
            }
            _ => persons_last_line.is_some_and(|line| line.id == request.message_id),
        };
        Ok(is_wanted.then(|| SessionHistory::new(span, lines, answer)))
    }

    /// Reads the lines from the cache if no line was ever edited, and otherwise from the store.
    async fn read(&self, state: SessionState, span: HistorySpan) -> PortResult<Vec<SessionLine>> {
        let session = self.request.session_id;
        let through = span.through;
        let count = span.lines();
        if state.changes == 0
            && (1..=LINES_MAX).contains(&count)
            && let Ok(Some(lines)) = self.parts.cache.lines(session, through, count).await
        {
            return Ok(lines);
        }
        self.read_stored(span).await
    }

    /// Reads from the store in chunks, newest first, and stops once it has enough bytes.
    async fn read_stored(&self, span: HistorySpan) -> PortResult<Vec<SessionLine>> {
        let store = self.parts.talks.store();
        let session = self.request.session_id;
        let mut lines = Vec::new();
        let mut bytes = 0;
        let mut until = span.through;
        while until > span.after && bytes < HistorySpan::BYTES_MAX as usize {
            let filter = TalkLineFilter::last_piece(session, span.after, until);
            let piece = store.matching_session_lines(filter).await?;
            until = piece.first().map_or(0, |line| line.order - 1);
            for line in &piece {
                // Other versions don't reach the prompt, but they are held with it.
                let version_bytes: usize = line.changes.versions.iter().map(String::len).sum();
                bytes += line.text.len().max(version_bytes / 4);
            }
            lines.splice(..0, piece);
        }

        // Cache them for the next line, unless that needs more than the cache holds. An unavailable cache logs its own error.
        if !lines.is_empty() && span.lines() <= LINES_MAX {
            let latest = BTreeMap::from([(session, lines.clone())]);
            let _ = self.parts.cache.add_lines(&latest).await;
        }
        Ok(lines)
    }
}

fn ends_with_line(lines: &[SessionLine], id: MessageId) -> bool {
    lines
        .last()
        .is_some_and(|line| line.id == id && !line.changes.deleted)
}
