//! A request as one attempt sends it, adjusted to what has been learned about the model.

use std::borrow::Cow;

use crate::model::{ModelRequest, PromptTurn, SentSettings, TurnRole};
use crate::prompt_size::{REPLY_SHARE, reply_budget};
use crate::settings::{RequestSetting, effort_in, reply_tokens};
use crate::spec::Provider;

pub(super) struct RequestPlan<'a> {
    pub(super) request: Cow<'a, ModelRequest>,
    pub(super) settings: Vec<RequestSetting>,
    /// Parlor's estimate of the prompt's tokens.
    pub(super) prompt_tokens: usize,
    /// The most that the provider is expected to count for the prompt.
    pub(super) expected_provider_tokens: usize,
    /// The model gets fewer tokens than were wanted, so it would be of no use to ask for more.
    pub(super) is_cramped: bool,
    /// The model can't be asked to reason any less, so it may use the whole time of the call.
    pub(super) waits_for_reasoning: bool,
    /// The size of the context that Ollama is to allocate.
    pub(super) window: Option<u32>,
}

impl<'a> RequestPlan<'a> {
    pub(super) fn new(request: &'a ModelRequest, settings: Vec<RequestSetting>) -> Self {
        let prompt_tokens = request.tokens();
        Self {
            prompt_tokens,
            expected_provider_tokens: prompt_tokens,
            request: Cow::Borrowed(request),
            settings,
            is_cramped: false,
            waits_for_reasoning: false,
            window: None,
        }
    }

    pub(super) fn has(&self, setting: RequestSetting) -> bool {
        self.settings.contains(&setting)
    }

    pub(super) fn reply_tokens(&self) -> u32 {
        reply_tokens(&self.request, &self.settings)
    }

    /// True if it is a client's limit that ends the reply. The client receives whatever was written up to it.
    pub(super) fn is_at_clients_limit(&self) -> bool {
        let allowed = self.reply_tokens().max(self.request.tokens_out_max);
        self.request
            .client_tokens_max
            .is_some_and(|tokens| tokens <= allowed)
    }

    /// The part of [`Self::reply_tokens`] that is the reasoning budget.
    pub(super) fn reasoning_tokens(&self) -> u32 {
        self.reply_tokens() - self.request.tokens_out_max
    }

    /// The settings as they are sent to this provider.
    pub(super) fn sent_to(&self, provider: Provider) -> SentSettings {
        let temperature = if self.has(RequestSetting::Temperature) {
            provider.temperature_for(self.request.sampling.temperature)
        } else {
            None
        };
        SentSettings {
            temperature,
            effort: effort_in(&self.settings),
            tokens_out_max: self.reply_tokens(),
            has_schema: self.has(RequestSetting::Schema),
        }
    }

    /// Lowers the limit that is sent. The reasoning budget gives way first.
    pub(super) fn limit_reply(&mut self, tokens: u32) {
        if tokens < self.reply_tokens() {
            let request = self.request.to_mut();
            request.tokens_out_max = request.tokens_out_max.min(tokens);
            request.reasoning_budget.tokens = tokens - request.tokens_out_max;
            self.is_cramped = true;
        }
    }

    /// Lowers the limit that is sent to what a context of this size leaves after the prompt.
    pub(super) fn fit_into(&mut self, context: u32) {
        let with_reasoning = reply_budget(context, self.prompt_tokens, self.reply_tokens());
        let without_reasoning =
            reply_budget(context, self.prompt_tokens, self.request.tokens_out_max);
        self.limit_reply(with_reasoning.max(without_reasoning));
    }

    /// Lowers the limit that is sent, so that it fits a context of this size together with the prompt. Some servers don't
    /// refuse a larger request, but drop the beginning of its prompt.
    pub(super) fn fit_into_reported(&mut self, context: u32) {
        let left = context
            .saturating_sub(u32::try_from(self.expected_provider_tokens).unwrap_or(u32::MAX));
        // The reply keeps a minimum even if nothing seems to be left, since the prompt's size is only estimated.
        let tokens_min = self.request.tokens_out_max.min(context / (2 * REPLY_SHARE));
        self.limit_reply(left.max(tokens_min).max(1));
    }

    /// Moves the system text into the first turn, for a model without a system role. The cache mark moves with it.
    pub(super) fn put_system_into_first_turn(&mut self) {
        if self.request.system.is_empty() {
            return;
        }
        let request = self.request.to_mut();
        let system = std::mem::take(&mut request.system);
        let mark = request.cache_mark.as_mut();
        match request.turns.first_mut() {
            Some(first) if first.role == TurnRole::User => {
                let head = format!("{system}\n\n");
                first.text.insert_str(0, &head);
                if let Some(mark) = mark.filter(|mark| mark.turn == 0) {
                    mark.bytes += head.len();
                }
            }
            _ => {
                let first = PromptTurn::new(TurnRole::User, system);
                request.turns.insert(0, first);
                if let Some(mark) = mark {
                    mark.turn += 1;
                }
            }
        }
    }
}
