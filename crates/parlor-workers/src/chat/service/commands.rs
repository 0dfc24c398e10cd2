//! What a person does in a session besides saying lines.

use super::{ChatService, answer_request, guests};
use parlor_model::{
    AnswerState, AnswerTask, ConversationId, EventId, LineEdit, MessageId, Session, SessionLine,
    SpeakerRole,
};
use parlor_ports::PortError;
use parlor_ports::chat::{ChatError, CommandResult, SessionCommand, SessionNotice, Visitor};
use parlor_ports::guests::GuestSpending;
use parlor_ports::session_edits::SessionBranch;
use uuid::Uuid;

/// Maximum attempts at an edit that keeps losing to concurrent edits.
const EDIT_TRIES_MAX: usize = 5;
/// A line of at least this many bytes can't be continued.
const CONTINUED_BYTES_MAX: usize = 32_000;
/// How many lines after a person's line are searched for its answer.
const ANSWER_WITHIN: u32 = 200;

impl ChatService {
    pub(super) async fn run_command(
        &self,
        visitor: &Visitor,
        session: ConversationId,
        id: Uuid,
        command: SessionCommand,
    ) -> Result<CommandResult, ChatError> {
        let found = self.store().session(session).await?;
        let found = found.filter(|found| found.owner == visitor.account);
        let session = found.ok_or(ChatError::UnknownSession(session))?;
        if command != SessionCommand::Stop {
            self.quota.take(visitor.account).await?;
        }
        if visitor.is_guest() && !matches!(command, SessionCommand::Stop | SessionCommand::Edit(..))
        {
            let (runner, spending) = (&self.parts.runner, Some(GuestSpending::Answer));
            guests::admit(runner, visitor.account, &session.world, spending).await?;
        }
        match command {
            SessionCommand::Regenerate(line) => {
                let line = self.line_to_regenerate(session.id, line).await?;
                self.request_answer(&session, visitor, id, line, false)
                    .await
            }
            SessionCommand::Continue(line) => {
                let line = self.line(session.id, line).await?;
                check_continuable(&line).map_err(ChatError::Impossible)?;
                self.request_answer(&session, visitor, id, line, true).await
            }
            SessionCommand::Edit(line, edit) => self.edit(&session, line, &edit).await,
            SessionCommand::Stop => {
                self.store().stop_session(session.id).await?;
                let stopped = AnswerState::Stopped;
                self.parts.notify_status(session.id, stopped, false).await;
                Ok(CommandResult::Stopped)
            }
            SessionCommand::Branch(line) => self.branch(session, visitor, id, line).await,
        }
    }

    async fn line(&self, session: ConversationId, id: MessageId) -> Result<SessionLine, ChatError> {
        let line = self.store().session_line(session, id).await?;
        line.filter(|line| !line.changes.deleted)
            .ok_or(ChatError::UnknownLine(id))
    }

    /// The character's line to regenerate: this one, or the next after it. If there is none, the person's last line.
    async fn line_to_regenerate(
        &self,
        session: ConversationId,
        id: MessageId,
    ) -> Result<SessionLine, ChatError> {
        let line = self.line(session, id).await?;
        if line.role == SpeakerRole::Ai {
            return Ok(line);
        }
        let mut later = self
            .store()
            .session_lines(session, line.order, ANSWER_WITHIN)
            .await?;
        // An answer to a line that follows the next answer doesn't belong to this line.
        let mut since_answer = later
            .iter()
            .skip_while(|line| line.role == SpeakerRole::User);
        let next = since_answer.find(|line| !line.changes.deleted);
        if next.is_some_and(|next| next.role == SpeakerRole::User) {
            return Err(ChatError::Impossible(
                "its answer was deleted, and the talk has gone on: branch off at this line",
            ));
        }
        later.retain(|line| !line.changes.deleted);
        let answer = later.iter().find(|line| line.role == SpeakerRole::Ai);
        Ok(answer.or(later.last()).cloned().unwrap_or(line))
    }

    /// Has the character answer a person's line, or regenerate or continue one of its own.
    async fn request_answer(
        &self,
        session: &Session,
        visitor: &Visitor,
        id: Uuid,
        line: SessionLine,
        continues: bool,
    ) -> Result<CommandResult, ChatError> {
        let world = self.parts.runner.worlds().get(&session.world);
        let world = world.ok_or(ChatError::CharacterLeft)?;
        let request = answer_request(&world, session, visitor).ok_or(ChatError::CharacterLeft)?;
        let state = self.store().session_state(session.id).await?;
        let stops = state.ok_or(ChatError::UnknownSession(session.id))?.stops;
        let revision = line.changes.revision;
        // Notify the session first: a scripted answer would otherwise arrive before the notice.
        if line.role == SpeakerRole::User {
            let writing = AnswerState::Writing;
            self.parts.notify_status(session.id, writing, false).await;
            let task = AnswerTask::Retry { stops };
            self.parts.ask(&request, EventId(id), line.id, task).await?;
            return Ok(CommandResult::Answering(line));
        }
        let notice = SessionNotice::Rewriting {
            line: line.id,
            revision,
            continues,
        };
        self.parts.notify(session.id, notice).await;
        let task = if continues {
            AnswerTask::Continue { revision, stops }
        } else {
            AnswerTask::Regenerate { revision, stops }
        };
        self.parts.ask(&request, EventId(id), line.id, task).await?;
        Ok(CommandResult::Rewriting(line))
    }

    async fn edit(
        &self,
        session: &Session,
        id: MessageId,
        edit: &LineEdit,
    ) -> Result<CommandResult, ChatError> {
        for _ in 0..EDIT_TRIES_MAX {
            let before = self.line(session.id, id).await?;
            let no_version =
                ChatError::Impossible("the line has no such version: they count from 0");
            let line = before.edited(edit).ok_or(no_version)?;
            if self.parts.replace(session.id, &before, edit, &line).await? {
                if let Some(world) = self.parts.runner.worlds().get(&session.world)
                    && line.role == SpeakerRole::User
                {
                    self.count_help(&world, session.id, &line).await;
                }
                return Ok(CommandResult::Changed(line));
            }
        }
        Err(PortError::retryable("a line can't be changed", "other edits keep changing it").into())
    }

    /// Begins a session with another's lines up to this one. If that line is the person's, it is answered there.
    async fn branch(
        &self,
        from: Session,
        visitor: &Visitor,
        id: Uuid,
        line: MessageId,
    ) -> Result<CommandResult, ChatError> {
        let last = self.line(from.id, line).await?;
        let store = self.store();
        let bytes = store.branch_bytes(from.id, last.order).await?;
        self.quota.admit_branch(visitor.account, bytes).await?;
        let branch = SessionBranch {
            id: ConversationId(id),
            source: from.id,
            last: last.clone(),
            now: self.parts.runner.clock().now(),
        };
        store.branch_session(&branch).await?;
        let session = store.session(branch.id).await?;
        let session = session.ok_or(ChatError::UnknownSession(from.id))?;
        if last.role == SpeakerRole::User {
            let event = EventId::derive(id, "branched").0;
            self.request_answer(&session, visitor, event, last, false)
                .await?;
        }
        Ok(CommandResult::Branched(session))
    }
}

/// Why a line can't be continued, if it can't.
fn check_continuable(line: &SessionLine) -> Result<(), &'static str> {
    if line.role == SpeakerRole::User {
        Err("only a line of the character's can be continued")
    } else if line.fallback {
        Err("a stand-in spoke this line: regenerate it")
    } else if line.text.len() >= CONTINUED_BYTES_MAX {
        Err("this line is at the maximum length: say something, and the character goes on")
    } else {
        Ok(())
    }
}
