//! Decides whether the reply of an attempt is usable, and whether it is complete.

use genai::chat::StopReason;

use super::{BROKE_OFF, ModelAttempt, ReplyEnd};
use crate::clean::is_all_thought;
use crate::fault::{Clue, RequestFailure};
use crate::model::{CallKind, ModelFault};
use crate::tools;

impl ModelAttempt<'_> {
    /// Checks how the reply has ended, and returns whether it is truncated. What the provider has reported
    /// takes precedence over the library's interpretation.
    fn check_ending(
        &self,
        ending: Result<ReplyEnd, RequestFailure>,
    ) -> Result<bool, RequestFailure> {
        let mut watch = self.incoming.watch.lock();
        let has_events = watch.has_events();
        let facts = watch.facts();
        if let Some(error) = &facts.error {
            return Err(self.errors.in_place_of_reply(error));
        }
        if let Some(reason) = &facts.filter {
            return Err(self.errors.filtered(reason));
        }

        // This comes before the check of `ending`, because the library may fail on a reply that has no text.
        let is_at_limit = facts.stop.as_ref().is_some_and(StopReason::is_max_tokens);
        let is_empty = self.incoming.text.trim().is_empty();
        if is_at_limit && is_empty {
            return Ok(true);
        }

        match ending? {
            ReplyEnd::Enough => return Ok(false),
            ReplyEnd::Closed if !has_events => {
                return Err(self
                    .errors
                    .closed_early(BROKE_OFF)
                    .with_clue(Clue::CannotStream));
            }
            ReplyEnd::Closed if facts.stop.is_none() => {
                return Err(self.errors.closed_early(BROKE_OFF));
            }
            ReplyEnd::Closed | ReplyEnd::Complete => {}
        }

        if let Some(reason) = facts.unfinished_reason() {
            if facts.is_invalid() || !self.can_be_continued() {
                return Err(self.errors.unfinished(reason));
            }
            // The reply has stopped early, but it can be continued, so it counts as truncated.
            self.check_size(0)?;
            return Ok(true);
        }

        // Not every server names the limit as the reason for a reply that reasoning has left empty.
        let is_used_up = facts.tokens.count().output >= self.plan.reply_tokens().into();
        Ok(is_at_limit || (is_empty && is_used_up))
    }

    /// Checks that the reply is usable, and returns whether it is truncated.
    pub(super) fn judge(
        &mut self,
        ending: Result<ReplyEnd, RequestFailure>,
    ) -> Result<bool, RequestFailure> {
        let was_stopped_by_us = matches!(ending, Ok(ReplyEnd::Enough));
        let is_cut = match self.check_ending(ending) {
            Ok(_) if was_stopped_by_us => return Ok(false),
            Err(RequestFailure {
                clue: Some(Clue::RanOut),
                ..
            }) => {
                self.incoming.note_limit_reached(self.plan.reply_tokens());
                true
            }
            checked => checked?,
        };

        let request = &self.plan.request;
        let text = &self.incoming.text;
        let is_spent_on_reasoning = is_cut
            && !self.plan.is_at_clients_limit()
            && is_all_thought(text, self.transport.begins_with_thoughts());
        if !is_spent_on_reasoning
            && tools::lacks_required_call(&request.form, &self.incoming.calls.lock())
        {
            let problem = "did not call the tool that was required";
            return Err(self.failure(ModelFault::BadRequest, problem));
        }

        let has_calls = self.incoming.calls.lock().calls().next().is_some();
        // Calls need no text, and a client gets whatever was written up to its own limit, even nothing.
        if has_calls || (is_cut && self.plan.is_at_clients_limit()) {
            return self.check_size(0).map(|()| is_cut);
        }

        if is_spent_on_reasoning {
            let problem = "used up its tokens on reasoning before it said anything; use a model that reasons less, or one \
                        with a larger context";
            return Err(self
                .failure(ModelFault::Garbage, problem)
                .with_clue(Clue::RanOut));
        }
        if text.trim().is_empty() {
            return Err(self.failure(ModelFault::Garbage, "sent an empty reply"));
        }
        self.check_size(0).map(|()| is_cut)
    }

    /// True if the reply is of use although it is unfinished: it is speech, which can be marked as truncated.
    fn can_be_continued(&self) -> bool {
        let request = &self.plan.request;
        let text = &self.incoming.text;
        let must_be_whole = request.schema.is_some()
            || request.form.json.is_some()
            || request.form.must_call_tool()
            || request.kind == CallKind::Summary
            || self.incoming.calls.lock().calls().next().is_some();
        !must_be_whole
            && !text.trim().is_empty()
            && !is_all_thought(text, self.transport.begins_with_thoughts())
    }
}
