//! Stores the answers that have arrived over the bus.
//!
//! An answer that changes values was written for the values of a moment ago. If another answer has spent them since, its
//! words are wrong too, so it is discarded and the character is asked again.

use super::parts::ChatParts;
use crate::talk::values::rules_of;
use parlor_model::{
    AnswerState, AnswerTask, Envelope, EventBody, EventId, LineMarks, OutboxRow, SessionEvent,
};
use parlor_ports::PortResult;
use parlor_ports::bus::Delivery;
use parlor_ports::sessions::{AppendResult, NewLine};
use std::sync::Arc;

pub(super) struct ArrivedAnswer {
    pub(super) line: NewLine,
    /// For an answer that changes values: the event that asks for it again.
    request: Option<Envelope>,
}

impl ArrivedAnswer {
    pub(super) fn new(line: NewLine, delivery: &Delivery) -> Self {
        let request = delivery
            .content
            .as_ref()
            .ok()
            .and_then(|answered| request_for(&answered.original_event()));
        Self { line, request }
    }
}

/// Rebuilds the request that led to this answer. `None` unless the answer changes values.
fn request_for(answered: &Envelope) -> Option<Envelope> {
    let EventBody::Answered(answer) = &answered.body else {
        return None;
    };
    let Some(AnswerTask::Conditional { line, task }) = &answer.task else {
        return None;
    };

    let request = SessionEvent {
        content: String::new(),
        message_id: *line,
        task: task.as_deref().cloned(),
        marks: LineMarks::default(),
        ..SessionEvent::clone(answer)
    };
    Some(Envelope {
        id: EventId::derive(answered.id.0, "again"),
        body: EventBody::Wrote(Box::new(request)),
        ..answered.clone()
    })
}

impl ChatParts {
    /// Stores answers in their order, retrying until that succeeds. Returns the result for each.
    pub(super) async fn store_answers(&self, answers: &[ArrivedAnswer]) -> Vec<AppendResult> {
        let runner = &self.runner;
        let store = runner.store();
        let mut appended = Vec::with_capacity(answers.len());
        // An answer that changes values is a batch by itself. Consecutive other answers are stored together.
        let batches = answers.chunk_by(|one, next| one.request.is_none() && next.request.is_none());
        for batch in batches {
            if let Some(request) = &batch[0].request {
                let result = runner
                    .retry_forever("append", || {
                        self.store_or_ask_again(&batch[0].line, request)
                    })
                    .await;
                appended.push(result);
            } else {
                let results = runner
                    .retry_forever("append", || {
                        store.append_lines(batch.iter().map(|answer| answer.line.clone()).collect())
                    })
                    .await;
                appended.extend(results);
            }
        }
        appended
    }

    /// Stores an answer that changes values. If the values no longer allow that, it discards the answer, sends
    /// `request` and returns [`AppendResult::NoSession`].
    async fn store_or_ask_again(
        &self,
        line: &NewLine,
        request: &Envelope,
    ) -> PortResult<AppendResult> {
        let worlds = self.talks.worlds();
        let rules = rules_of(worlds, &request.world);
        if let Ok(appended) = self.talks.store().append_with_values(line, &rules).await? {
            return Ok(appended);
        }

        self.notify_final_status(line.session, AnswerState::Outdated)
            .await;
        if let Some(world) = worlds.get(&request.world)
            && let Some(character) = world.character(&request.recipient)
        {
            self.notify_status(line.session, AnswerState::Writing).await;
            let row = OutboxRow {
                inbox: world.inbox_of(character),
                envelope: Arc::new(request.clone()),
                due_at: self.runner.clock().now(),
                is_parked: false,
            };
            self.send_request(row).await?;
        }
        Ok(AppendResult::NoSession)
    }
}
