//! Stores a person's line in a chat, together with the event that asks for its answer.

use super::ChatService;
use crate::chat::events::AnswerRequest;
use crate::chat::writer::STORE_OUTAGE_MAX;
use crate::talk::accept::{AcceptedLine, LineDestination, LineReceipt};
use crate::talk::title::title_from_line;
use crate::talk::typed;
use async_trait::async_trait;
use parlor_macros::outlined;
use parlor_model::talks::talk::{PERSON_SEAT, TalkLine};
use parlor_model::{EventId, Session, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::sessions::{AppendResult, NewLine};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
use parlor_workers::step::root_span::RootSpan;
use std::time::Duration;

pub(super) struct ChatDestination<'a> {
    pub(super) service: &'a ChatService,
    pub(super) session: &'a Session,
    pub(super) visitor: &'a Visitor,
    pub(super) request: AnswerRequest<'a>,
}

impl ChatDestination<'_> {
    fn new_line(&self, line: AcceptedLine) -> NewLine {
        let AcceptedLine { id, text, marks } = line;
        let parts = &self.service.parts;
        let at = parts.runner.clock().now();
        let row =
            self.request
                .outbox_row(EventId::derive(id.0, "wrote"), (id, text.clone()), None, at);

        NewLine {
            session: self.session.id,
            id,
            role: SpeakerRole::User,
            title: title_from_line(&text, marks.care.as_ref()),
            text,
            at,
            event: Some(parts.relay.reserved(row)),
            marks,
        }
    }
}

#[async_trait]
#[outlined]
impl LineDestination for ChatDestination<'_> {
    const OUTAGE_MAX: Duration = STORE_OUTAGE_MAX;

    fn with_names(&self, text: String) -> TalkResult<String> {
        let talk = self.service.as_talk(self.session, self.visitor);
        typed::fill_in_names(&talk, text, PERSON_SEAT, &[])
    }

    async fn drop_title_from(&self, lines: &[String]) -> PortResult<()> {
        self.service.parts.drop_title(self.session.id, lines).await
    }

    async fn store(&self, line: AcceptedLine) -> TalkResult<LineReceipt> {
        let session = self.session;
        let runner = &self.service.parts.runner;
        let line = self.new_line(line);
        let span = RootSpan::begin(runner);
        let traced_event = if span.wants(session.id.0) {
            line.event.clone()
        } else {
            None
        };

        let (stored, is_new) = match self.service.writer.write(line).await? {
            AppendResult::Added(stored, _) => (stored, true),
            AppendResult::Duplicate(stored) => (stored, false),
            AppendResult::NoSession => return Err(TalkError::UnknownSession(session.id)),
        };

        if let Some(event) = traced_event {
            span.said(session.id, stored.id, &session.world, event);
        }
        runner.activity.session_line(
            session.id,
            &session.character,
            stored.role,
            stored.order,
            "stored a line",
        );
        Ok(LineReceipt {
            line: TalkLine::of_chat(stored, session.owner),
            is_new,
        })
    }
}
