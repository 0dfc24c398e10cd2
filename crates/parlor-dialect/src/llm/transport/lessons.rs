//! Learns about the model from the outcome of an attempt, and decides what that means for the next attempt.

use std::time::Duration;

use chrono::{DateTime, Utc};

use super::plan::RequestPlan;
use super::{AttemptError, NextAttempt, Reply, Transport};
use crate::llm::clean::{Thoughts, thoughts_of, without_reasoning};
use crate::llm::fault::{Clue, RequestFailure};
use crate::llm::model::{FittingSize, ModelError, ModelFault};
use crate::llm::prompt_size::{AcceptedSize, RefusedRequest, StatedSize, reply_room};
use crate::llm::settings::RequestSetting;
use crate::llm::tokens::{call_tokens, estimate, use_tokens};

/// A model that uses more reasoning tokens than this in one reply is told to think less: a line needs few.
const THOUGHT_TOKENS_MANY: u64 = 200;

impl Transport {
    pub(super) fn learn_from_reply(&self, plan: &RequestPlan<'_>, reply: &Reply, took: Duration) {
        let thoughts = thoughts_of(&reply.text);
        let answer_tokens = match thoughts {
            Thoughts::None => estimate(&reply.text),
            _ => estimate(&without_reasoning(&reply.text)),
        };
        let answer_tokens = answer_tokens + call_tokens(&reply.calls);
        let hidden_tokens = reply.tokens.written.saturating_sub(answer_tokens as u64);
        let has_reasoned = thoughts != Thoughts::None || reply.tokens.reasoning > 0;
        let is_much = hidden_tokens.max(reply.tokens.reasoning) > THOUGHT_TOKENS_MANY;
        let is_slow =
            has_reasoned && took > self.options.timeout && hidden_tokens > answer_tokens as u64;

        let mut learned = self.learned.lock();
        learned.settings.wrote(thoughts);
        learned.settings.answered(&plan.settings);
        learned.size.accepted(plan.prompt_tokens);
        learned.window.accepted(plan.window);
        if (is_much || is_slow) && learned.settings.reasons_at_length() {
            let model = &self.name;
            tracing::info!(
                model,
                "the model reasons at length; it is asked for less reasoning from now on"
            );
        }
    }

    pub(super) fn learn_from_failure(
        &self,
        plan: &RequestPlan<'_>,
        failure: RequestFailure,
        now: DateTime<Utc>,
    ) -> AttemptError {
        let RequestFailure {
            mut error, clue, ..
        } = failure;
        // A slow local server is not down, and must not be reported as down.
        let is_slow = error.kind == ModelFault::Timeout && self.model.is_local();
        let is_answer = matches!(clue, Some(Clue::OutOfMemory | Clue::StillReasoning));
        if !matches!(clue, Some(Clue::CannotStream)) {
            self.learned.lock().settings.failed(&plan.settings);
        }

        let next = match clue {
            Some(Clue::Complaint(complaint)) => self.refused_setting(plan, &complaint, &error),
            Some(Clue::NoSystemRole) => self.refused_system_role(plan, &error),
            Some(Clue::TooLong(stated)) => self.refused_size(plan, stated, &mut error, now),
            Some(Clue::OutOfMemory) => self.ran_out_of_memory(plan, &error, now),
            Some(Clue::StillReasoning) => self.reasoned_too_long(plan),
            Some(Clue::RanOut) => self.ran_out_of_tokens(plan),
            Some(Clue::CannotStream) => self.sent_no_stream(),
            Some(Clue::ToolsOrReasoning) => self.refused_tools_with_reasoning(plan),
            None if is_slow && self.options.local_timeout.is_some() => NextAttempt::Never,
            None => NextAttempt::AfterBackoff,
        };

        let mut failed = AttemptError::from(*error);
        failed.next = next;
        failed.is_provider_up |= is_answer || is_slow;
        failed
    }

    fn refused_setting(
        &self,
        plan: &RequestPlan<'_>,
        complaint: &str,
        error: &ModelError,
    ) -> NextAttempt {
        let provider = self.model.provider();
        let settings = &mut self.learned.lock().settings;
        let said = error.provider_said.as_deref().unwrap_or_default();
        if let Some(tokens) = settings.refuse_length(&plan.request, complaint, said) {
            tracing::info!(
                model = self.name,
                reply_tokens_max = tokens,
                provider_said = error.provider_said,
                "the model refuses a length of reply, and gets the nearest that it takes"
            );
            return NextAttempt::WithAmendedRequest;
        }

        let Some(refused) = settings.refuse(&plan.request, complaint, &plan.settings, provider)
        else {
            return NextAttempt::AfterBackoff;
        };
        tracing::info!(
            model = self.name,
            setting = refused.name(provider),
            provider_said = error.provider_said,
            "the model refuses a setting, which is left out of requests with the same settings"
        );
        NextAttempt::WithAmendedRequest
    }

    fn refused_tools_with_reasoning(&self, plan: &RequestPlan<'_>) -> NextAttempt {
        if plan.has(RequestSetting::NoEffort) || plan.request.form.tools.is_empty() {
            return NextAttempt::Never;
        }
        self.learned.lock().settings.forgo_reasoning(&plan.request);
        tracing::info!(
            model = self.name,
            "the model takes tools only without reasoning, so it is asked for none"
        );
        NextAttempt::WithAmendedRequest
    }

    fn refused_system_role(&self, plan: &RequestPlan<'_>, error: &ModelError) -> NextAttempt {
        if plan.request.system.is_empty() {
            return NextAttempt::AfterBackoff;
        }
        self.learned.lock().settings.has_no_system_role = true;
        tracing::warn!(
            model = self.name,
            provider_said = error.provider_said,
            "the model has no system role; that text goes into the first turn from now on"
        );
        NextAttempt::WithAmendedRequest
    }

    /// The caller has to shorten the prompt, unless it is enough to leave less room for the reply.
    fn refused_size(
        &self,
        plan: &RequestPlan<'_>,
        stated: Option<StatedSize>,
        error: &mut ModelError,
        now: DateTime<Utc>,
    ) -> NextAttempt {
        let last_turn = plan.request.turns.last();
        let refused = RefusedRequest {
            prompt: plan.prompt_tokens,
            last_turn: last_turn.map_or(0, |turn| estimate(&turn.text) + use_tokens(&turn.uses)),
            reply_wanted: plan.request.tokens_out_max,
            reply_sent: plan.reply_tokens(),
        };

        if plan.request.is_from_client {
            error.fitting = Some(Box::new(fitting_alone(&refused, stated, now)));
            return NextAttempt::Never;
        }

        let size = &mut self.learned.lock().size;
        let reply_fits = size.refused(&refused, stated, now);
        tracing::warn!(
            model = self.name,
            prompt.tokens = plan.prompt_tokens,
            context_tokens_max = size.prompt_tokens_max(now),
            provider_said = error.provider_said,
            "a request is too long for the model; prompts are fitted to less, which [llm] context_tokens_max \
             would do from the start"
        );
        if reply_fits {
            NextAttempt::WithAmendedRequest
        } else {
            NextAttempt::Never
        }
    }

    /// Only with Ollama does the memory needed depend on the request.
    fn ran_out_of_memory(
        &self,
        plan: &RequestPlan<'_>,
        error: &ModelError,
        now: DateTime<Utc>,
    ) -> NextAttempt {
        let Some(refused) = plan.window else {
            return NextAttempt::AfterBackoff;
        };
        let Some(window) = self.learned.lock().window.shrink(refused, now) else {
            return NextAttempt::Never;
        };
        tracing::warn!(
            model = self.name,
            refused,
            num_ctx = window,
            provider_said = error.provider_said,
            "Ollama has too little memory for this context; a smaller one is used, and prompts are fitted to it, \
             which [llm] context_tokens_max would do from the start"
        );
        NextAttempt::WithAmendedRequest
    }

    fn sent_no_stream(&self) -> NextAttempt {
        self.learned.lock().settings.could_not_stream();
        tracing::warn!(
            model = self.name,
            "what the model sent is not a stream; the next replies are asked for whole"
        );
        NextAttempt::AfterBackoff
    }

    fn reasoned_too_long(&self, plan: &RequestPlan<'_>) -> NextAttempt {
        if plan.waits_for_reasoning {
            return NextAttempt::Never;
        }
        self.learned.lock().settings.reasons_at_length();
        tracing::warn!(
            model = self.name,
            "the model's reasoning outlasts llm_timeout; it is asked for less reasoning from now on, and is \
             waited for while it reasons"
        );
        NextAttempt::Immediately
    }

    fn ran_out_of_tokens(&self, plan: &RequestPlan<'_>) -> NextAttempt {
        let settings = &mut self.learned.lock().settings;
        let had_room = plan.is_cramped || plan.has(RequestSetting::Room);
        if !had_room && settings.give_room(&plan.request) {
            return NextAttempt::Immediately;
        }
        settings.reasons_at_length();
        NextAttempt::Never
    }
}

/// Computes sizes that may fit for the refused call alone, without affecting other calls.
fn fitting_alone(
    refused: &RefusedRequest,
    stated: Option<StatedSize>,
    now: DateTime<Utc>,
) -> FittingSize {
    let mut size = AcceptedSize::default();
    size.refused(refused, stated, now);
    let prompt = size.prompt_tokens_max(now).unwrap_or(u32::MAX);
    let room = |context| {
        reply_room(
            context,
            refused.prompt.min(prompt as usize),
            refused.reply_wanted,
        )
    };
    FittingSize {
        prompt,
        reply: size.stated_context(now).map_or(refused.reply_wanted, room),
    }
}
