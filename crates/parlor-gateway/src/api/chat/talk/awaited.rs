//! Picks out the answer that a request is waiting for among a session's updates.

use super::connection::HubConnection;
use parlor_model::{AnswerState, MessageId, SessionLine, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::talk::connection::TalkUpdate;

/// How many lines are read on each side of the line: earlier ones, whose answers may still arrive after it, and
/// later ones, which may include its own answer.
const AROUND: u32 = 16;

pub(super) struct AwaitedAnswer {
    /// The line that is answered, or rewritten.
    pub(super) line: SessionLine,
    /// The ids of the answers to earlier lines.
    others: Vec<MessageId>,
    pub(super) answer: Option<SessionLine>,
    /// The last reported state of the answer.
    pub(super) state: Option<AnswerState>,
    /// The answer has arrived, or will not come.
    pub(super) is_over: bool,
}

impl AwaitedAnswer {
    /// Waits for the next revision of one of the character's lines.
    pub(super) fn change_of(line: SessionLine) -> Self {
        Self {
            line,
            others: Vec::new(),
            answer: None,
            state: None,
            is_over: false,
        }
    }

    /// Waits for the answer to one of the person's lines, which may already have been sent and answered.
    pub(super) async fn answer_to(
        line: SessionLine,
        connection: &HubConnection,
    ) -> PortResult<Self> {
        let (session, store) = (&connection.joined.session, &connection.chat.auth.store);
        let near = store
            .session_lines(session.id, line.order.saturating_sub(AROUND), 2 * AROUND)
            .await?;
        let before = near.iter().filter(|near| near.order < line.order);
        let mut awaited = Self {
            others: before.map(|near| SessionLine::answer_id(near.id)).collect(),
            ..Self::change_of(line)
        };
        // Later lines arrive through the connection.
        for known in near.into_iter().filter(|near| near.order <= session.lines) {
            awaited.observe_line(known);
        }
        Ok(awaited)
    }

    pub(super) fn observe(&mut self, update: &TalkUpdate) {
        match update {
            _ if self.is_over => {}
            TalkUpdate::Lines(lines) => {
                for one in lines {
                    self.observe_line(one.line.clone().into());
                }
            }
            TalkUpdate::Changed(one)
                if self.line.role == SpeakerRole::Ai
                    && one.line.id == self.line.id
                    && one.line.changes.revision > self.line.changes.revision =>
            {
                self.end_with(one.line.clone().into());
            }
            &TalkUpdate::Status { state, is_over } => {
                self.state = Some(state);
                self.is_over = is_over;
            }
            _ => {}
        }
    }

    fn observe_line(&mut self, line: SessionLine) {
        if !self.is_over && self.line.role == SpeakerRole::User && self.is_answered_by(&line) {
            self.end_with(line);
        }
    }

    fn end_with(&mut self, answer: SessionLine) {
        self.answer = Some(answer);
        self.is_over = true;
        self.state
            .take_if(|state| matches!(state, AnswerState::Writing | AnswerState::Slow));
    }

    fn is_answered_by(&self, line: &SessionLine) -> bool {
        line.role == SpeakerRole::Ai
            && line.order > self.line.order
            && !line.changes.deleted
            && !self.others.contains(&line.id)
    }
}
