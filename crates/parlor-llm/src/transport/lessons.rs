//! Learns about the model from the outcome of an attempt, and decides what that means for the next attempt.

use std::borrow::Cow;
use std::time::Duration;

use chrono::{DateTime, Utc};
use parlor_model::ReasoningEffort;

use super::answer_limit::usual_tokens;
use super::plan::RequestPlan;
use super::{AttemptError, NextAttempt, Reply, Transport};
use crate::clean::{Thoughts, thoughts_of, without_reasoning};
use crate::fault::{Clue, RequestFailure};
use crate::model::{CallKind, FittingSize, ModelError, ModelFault, ReasoningBudget};
use crate::prompt_size::{AcceptedSize, RefusedRequest, StatedSize, reply_budget};
use crate::settings::{
    AcceptedSettings, ReasoningLessons, ReasoningOutlook, ReplySizes, RequestSetting, effort_in,
};
use crate::tokens::{call_tokens, estimate, use_tokens};

/// A provider may count this many tokens for the frame of a reply, which are no sign of reasoning.
const REPLY_FRAME_TOKENS: u64 = 8;

impl Transport {
    /// Learns from a reply which settings and sizes the model accepts, and how much it reasons. It also adds two things
    /// to `reply`: the reasoning that an unfinished reply is presumed to have cost, and a larger reasoning budget for a
    /// second try if it has run out of tokens.
    pub(super) fn learn_from_reply(
        &self,
        plan: &RequestPlan<'_>,
        reply: &mut Reply,
        is_unfinished: bool,
        took: Duration,
        now: DateTime<Utc>,
    ) {
        let request = &plan.request;
        let thoughts = thoughts_of(&reply.text);
        let sizes = sizes_of(plan, reply, thoughts, is_unfinished);

        let mut learned = self.learned.lock();
        learned.settings.note_thoughts(thoughts);
        learned.settings.note_success(request.kind, &plan.settings);
        // A question has many short turns, so its count says more about the chat template than about the text. With
        // zero, nothing is learned from the count.
        let counted = match request.kind {
            CallKind::Question => 0,
            _ => reply.tokens.input,
        };
        learned.size.note_accepted(plan.prompt_tokens, counted, now);
        learned.window.note_accepted(plan.window);

        let lessons = learned.settings.reasoning(request.kind);
        if sizes.reasoned.is_none() {
            let presumed = u64::from(lessons.presumed_tokens(sizes));
            reply.tokens.output += presumed;
            reply.tokens.reasoning += presumed;
        }

        let outlook_before = lessons.outlook();
        lessons.replied(sizes);
        // Reasoning has used up all the tokens.
        let is_spent_on_reasoning = reply.is_cut && sizes.spoken == 0 && sizes.reasoned > Some(0);
        let is_slowed_by_reasoning =
            took > self.options.timeout && sizes.reasoned > Some(sizes.spoken);
        if is_spent_on_reasoning || is_slowed_by_reasoning {
            lessons.reasoned_too_much(sizes.effort);
        }

        let has_run_out = if plan.is_at_clients_limit() {
            is_spent_on_reasoning
        } else {
            reply.is_cut && lessons.has_run_out(sizes, request.schema.is_some())
        };
        if has_run_out {
            reply.next_reasoning_budget =
                self.retry_reasoning_budget(plan, &mut learned.settings, sizes);
        }
        self.log_change(
            request.kind,
            learned.settings.reasoning(request.kind),
            outlook_before,
        );
    }

    fn log_change(&self, kind: CallKind, lessons: &ReasoningLessons, before: ReasoningOutlook) {
        let now = lessons.outlook();
        if now != before {
            tracing::warn!(
                model = self.name,
                call.kind = ?kind,
                room_tokens = now.reasoning_tokens,
                reasons_at_length = now.reasons_at_length,
                "calls of this kind are adapted to how much the model reasons; other kinds stay as they are"
            );
        }
    }

    /// Learns from a failure's clue, and decides whether and when the request is tried again.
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
        let has_responded = matches!(clue, Some(Clue::OutOfMemory | Clue::StillReasoning));
        if !matches!(clue, Some(Clue::CannotStream)) {
            self.learned.lock().settings.note_failure(&plan.settings);
        }

        let next = match clue {
            Some(Clue::Complaint(complaint)) => self.refused_setting(plan, &complaint, &error),
            Some(Clue::NoSystemRole) => self.refused_system_role(plan, &error),
            Some(Clue::TooLong(stated)) => self.refused_size(plan, stated, &mut error, now),
            Some(Clue::OutOfMemory) => self.ran_out_of_memory(plan, &error, now),
            Some(Clue::StillReasoning) => self.reasoned_too_long(plan),
            Some(Clue::RanOut) => self.ran_out_of_tokens(plan, &mut error),
            Some(Clue::CannotStream) => self.sent_no_stream(),
            Some(Clue::ToolsOrReasoning) => self.refused_tools_with_reasoning(plan),
            None if is_slow && self.options.local_timeout.is_some() => NextAttempt::Never,
            None => NextAttempt::AfterBackoff,
        };

        let mut attempt_error = AttemptError::from(*error);
        attempt_error.next = next;
        attempt_error.is_provider_up |= has_responded || is_slow;
        attempt_error
    }

    /// Learns which setting the provider refuses. `complaint` is the part of its error that says what is wrong, which may be
    /// only the name of a field.
    fn refused_setting(
        &self,
        plan: &RequestPlan<'_>,
        complaint: &str,
        error: &ModelError,
    ) -> NextAttempt {
        let provider = self.model.provider();
        let settings = &mut self.learned.lock().settings;
        let full_message = error.provider_said.as_deref().unwrap_or_default();
        if let Some(tokens) = settings.note_refused_length(
            &plan.request,
            plan.reply_tokens(),
            complaint,
            full_message,
        ) {
            tracing::info!(
                model = self.name,
                reply_tokens_max = tokens,
                provider_said = error.provider_said,
                "the model refuses a length of reply, and gets the nearest that it takes"
            );
            return NextAttempt::WithAmendedRequest;
        }

        // OpenAI refuses the limit's old name by pointing to the new one. The reasoning budget is then not to blame.
        let wants_new_name =
            plan.has(RequestSetting::MaxTokens) && full_message.contains("max_completion_tokens");
        let mut suspects = plan.settings.clone();
        if wants_new_name {
            suspects.retain(|setting| *setting != RequestSetting::ReasoningBudget);
        }

        let Some(refused) = settings.note_refusal(&plan.request, complaint, &suspects, provider)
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
        let has_asked_for_none = plan.has(RequestSetting::Effort(ReasoningEffort::Off));
        if has_asked_for_none || plan.request.form.tools.is_empty() {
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

    /// Learns from a request that was refused as too long. It is sent again if leaving fewer tokens for the reply is
    /// enough, and otherwise the caller has to shorten the prompt.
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

        // Nothing is learned from an API client's request. The error only tells the caller which size would fit.
        if plan.request.kind == CallKind::ClientAnswer {
            error.fitting = Some(Box::new(fitting_alone(&refused, stated, now)));
            return NextAttempt::Never;
        }

        let size = &mut self.learned.lock().size;
        let reply_fits = size.note_refusal(&refused, stated, now);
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

    /// Shrinks Ollama's context. With other providers the memory needed doesn't depend on the request, so nothing is
    /// changed.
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
        self.learned.lock().settings.note_unreadable_stream();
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
        let kind = plan.request.kind;
        let effort = effort_in(&plan.settings);
        self.learned
            .lock()
            .settings
            .reasoning(kind)
            .reasoned_too_much(effort);
        tracing::warn!(
            model = self.name,
            call.kind = ?kind,
            "the model's reasoning outlasts llm_timeout; calls of this kind ask for less reasoning from now on, \
             and wait while it reasons"
        );
        NextAttempt::Immediately
    }

    /// Puts a larger reasoning budget into the error. The attempt is never repeated here: the caller makes a new call
    /// with that budget, because the daily budgets have to admit it.
    fn ran_out_of_tokens(&self, plan: &RequestPlan<'_>, error: &mut ModelError) -> NextAttempt {
        let kind = plan.request.kind;
        let sizes = ReplySizes {
            limit: plan.request.tokens_out_max,
            reasoning_budget: plan.reasoning_tokens(),
            effort: effort_in(&plan.settings),
            spoken: 0,
            reasoned: Some(plan.reply_tokens()),
        };

        let settings = &mut self.learned.lock().settings;
        settings.note_success(kind, &plan.settings);
        let before = settings.reasoning(kind).outlook();
        error.next_reasoning_budget = self
            .retry_reasoning_budget(plan, settings, sizes)
            .map(Box::new);
        self.log_change(kind, settings.reasoning(kind), before);
        NextAttempt::Never
    }

    /// Records that a reply has run out of tokens. Returns the reasoning budget for a second try, if that can have more
    /// tokens or less effort.
    fn retry_reasoning_budget(
        &self,
        plan: &RequestPlan<'_>,
        settings: &mut AcceptedSettings,
        sizes: ReplySizes,
    ) -> Option<ReasoningBudget> {
        let request = &plan.request;
        if let Some(larger) = settings.reasoning(request.kind).ran_out(sizes)
            && !plan.is_cramped
            && !plan.is_at_clients_limit()
            && settings.allow_reasoning_budget(request)
        {
            return Some(larger);
        }

        let has_other_effort = settings.effort(request, self.model.provider()) != sizes.effort;
        has_other_effort.then_some(request.reasoning_budget)
    }
}

/// Divides a reply's tokens into speech and reasoning. Not every provider reports reasoning apart.
fn sizes_of(
    plan: &RequestPlan<'_>,
    reply: &Reply,
    thoughts: Thoughts,
    is_unfinished: bool,
) -> ReplySizes {
    let speech = match thoughts {
        Thoughts::None => Cow::Borrowed(reply.text.as_str()),
        _ => Cow::Owned(without_reasoning(&reply.text)),
    };
    let calls = call_tokens(&reply.calls);
    // Some tokenizers take a token for each letter of other alphabets, and that is no sign of reasoning.
    let other_letters = speech.chars().filter(|c| !c.is_ascii()).count();
    let visible_tokens = (estimate(&speech) + other_letters + calls) as u64;
    let hidden_tokens = reply.tokens.output.saturating_sub(visible_tokens);
    // Tokens beyond the visible text are a sign of reasoning only in a finished reply, because the count of an
    // unfinished one may be ahead of the text that was read.
    let is_reasoning =
        thoughts != Thoughts::None || (!is_unfinished && hidden_tokens > REPLY_FRAME_TOKENS);
    let reasoned = reply
        .tokens
        .reasoning
        .max(if is_reasoning { hidden_tokens } else { 0 });

    ReplySizes {
        limit: plan.request.tokens_out_max,
        reasoning_budget: plan.reasoning_tokens(),
        effort: effort_in(&plan.settings),
        spoken: u32::try_from(usual_tokens(&speech) + calls).unwrap_or(u32::MAX),
        reasoned: (reasoned > 0 || !is_unfinished)
            .then(|| u32::try_from(reasoned).unwrap_or(u32::MAX)),
    }
}

/// Computes sizes that may fit for the refused call alone, without affecting other calls.
fn fitting_alone(
    refused: &RefusedRequest,
    stated: Option<StatedSize>,
    now: DateTime<Utc>,
) -> FittingSize {
    let mut size = AcceptedSize::default();
    size.note_refusal(refused, stated, now);
    let prompt = size.prompt_tokens_max(now).unwrap_or(u32::MAX);
    let reply = match size.stated_context(now) {
        Some(context) => reply_budget(
            context,
            refused.prompt.min(prompt as usize),
            refused.reply_wanted,
        ),
        None => refused.reply_wanted,
    };
    FittingSize { prompt, reply }
}
