//! What the parts of a chat send each other besides lines: tasks for a character, and notices for the people in a
//! session.

use super::parts::ChatParts;
use chrono::{DateTime, Utc};
use parlor_model::steps::trace::SpanContext;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::plot::ValueRules;
use parlor_model::talks::session::character_id;
use parlor_model::{
    AnswerState, AnswerTask, ConversationId, Effects, Envelope, EventBody, EventId, LineEdit,
    LineMarks, MessageId, OutboxRow, SessionEvent, SessionLine,
};
use parlor_ports::PortResult;
use parlor_ports::session_edits::LineReplacement;
use parlor_ports::value_writes::Bounded;
use parlor_services::chat::{SessionNotice, SessionPush};
use parlor_world::{Character, World};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Identifies a request to a character: which character, which session, and which person.
pub(super) struct AnswerRequest<'a> {
    pub(super) world: &'a World,
    pub(super) character: &'a Character,
    pub(super) session: ConversationId,
    /// What the character may call the person.
    pub(super) name: Option<&'a str>,
}

impl AnswerRequest<'_> {
    /// The event that delivers a line to the character, or gives it a task about one.
    pub(super) fn outbox_row(
        &self,
        id: EventId,
        (line, content): (MessageId, String),
        task: Option<AnswerTask>,
        at: DateTime<Utc>,
    ) -> OutboxRow {
        let event = SessionEvent {
            username: self.name.unwrap_or_default().to_owned(),
            character_id: character_id(&self.world.name, &self.character.slug),
            session_id: self.session,
            content,
            message_id: line,
            // The order is not known here. For a new line, it is filled in when the line is stored.
            order: 0,
            task,
            marks: LineMarks::default(),
        };

        let envelope = Envelope {
            id,
            world: self.world.name.clone(),
            conversation: self.session,
            recipient: self.character.slug.clone(),
            time: at,
            traceparent: SpanContext::of_event(self.session.0, id),
            body: EventBody::Wrote(Box::new(event)),
        };

        OutboxRow {
            inbox: self.world.inbox_of(self.character),
            envelope: Arc::new(envelope),
            due_at: at,
            is_parked: false,
        }
    }
}

impl ChatParts {
    /// Gives a character a task about a line; it is on disk when this returns.
    pub(super) async fn send_task(
        &self,
        request: &AnswerRequest<'_>,
        id: EventId,
        line: MessageId,
        task: AnswerTask,
    ) -> PortResult<()> {
        let now = self.runner.clock().now();
        self.send_request(request.outbox_row(id, (line, String::new()), Some(task), now))
            .await
    }

    /// Sends an event to a character; it is on disk when this returns.
    pub(super) async fn send_request(&self, row: OutboxRow) -> PortResult<()> {
        let id = row.envelope.id;
        let sends = vec![self.relay.reserved(row)];
        let effects = Effects {
            sends: sends.clone(),
            ..Effects::none(id)
        };
        let store = self.runner.store().clone();
        let commit = async move { store.commit(&[effects]).await.map(|_| true) };
        self.relay.write_and_send(sends, commit).await.map(drop)
    }

    /// Notifies everybody in a session, in any process. Anybody who isn't reached finds what matters in the store.
    pub(super) async fn notify(&self, session: ConversationId, notice: SessionNotice) {
        let push = SessionPush::Notice(session, notice);
        self.hub.publish(&push);
        let holders = self.cache.holders(&[session]).await.unwrap_or_default();
        for holder in holders.iter().flatten() {
            if holder.instance != self.here.instance {
                // A holder that can't be reached finds the change in the store.
                let _ = self.courier.deliver(holder, vec![push.clone()]).await;
            }
        }
    }

    /// Sends a session a status that an answer will still follow.
    pub(super) async fn notify_status(&self, id: ConversationId, state: AnswerState) {
        let status = SessionNotice::Status {
            state,
            is_over: false,
        };
        self.notify(id, status).await;
    }

    /// Sends a session a status that ends the wait for the current answer.
    pub(super) async fn notify_final_status(&self, id: ConversationId, state: AnswerState) {
        let status = SessionNotice::Status {
            state,
            is_over: true,
        };
        self.notify(id, status).await;
    }

    /// Notifies a session that the character has begun to answer a line, or to carry out a task about it.
    pub(super) async fn notify_begun(
        &self,
        session: ConversationId,
        line: MessageId,
        task: Option<&AnswerTask>,
    ) {
        let Some(revision) = task.and_then(AnswerTask::rewritten_revision) else {
            return self.notify_status(session, AnswerState::Writing).await;
        };

        let continues = matches!(task, Some(AnswerTask::Continue { .. }));
        self.notify(
            session,
            SessionNotice::Rewriting {
                line,
                revision,
                continues,
            },
        )
        .await;
    }

    /// Replaces a line with its edited version and notifies the session, and the branches whose copies change with
    /// it. Returns false if the line has changed meanwhile. The inner error means that a value would leave its bounds.
    pub(super) async fn replace_and_notify(
        &self,
        session: ConversationId,
        before: &SessionLine,
        edit: &LineEdit,
        scope: EditScope,
        line: &SessionLine,
        rules: &ValueRules,
    ) -> PortResult<Bounded<bool>> {
        let replacement = LineReplacement {
            session,
            line: line.clone(),
            taken_back: edit.takes_back().then(|| before.text.clone()),
            scope,
        };
        let copies = match self.talks.replace_line(&replacement, rules).await? {
            Ok(Some(copies)) => copies,
            Ok(None) => return Ok(Ok(false)),
            Err(out_of_bounds) => return Ok(Err(out_of_bounds)),
        };

        let replaced_lines = std::iter::once(replacement).chain(copies);
        for LineReplacement { session, line, .. } in replaced_lines {
            // An unavailable cache logs its own error. Models never get cached lines of a session that has edits.
            let lines = BTreeMap::from([(session, vec![line.clone()])]);
            let _ = self.cache.add_lines(&lines).await;
            self.notify(session, SessionNotice::Changed(line)).await;
        }
        Ok(Ok(true))
    }
}
