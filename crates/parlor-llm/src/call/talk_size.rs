//! How large the prompt of a talk with people may be.
//!
//! Models accept far more than is worth paying for: recall finds nearly every line that matters within a few thousand
//! tokens. So the default is modest, and grows only for what can't be left out.

use crate::model::{CallKind, Model};
use crate::prompt::PromptLimits;
use crate::prompt::chat::ChatLayout;
use crate::prompt::client::ClientLayout;
use crate::prompt_size::REPLY_SHARE;
use parlor_model::Sampling;
use parlor_world::{Llm, Prompt, World};

/// A prompt grows in steps of this many tokens, so that its size rarely changes during a talk.
const GROWTH_STEP: u32 = 512;
/// Growing also enlarges the shares of the history and the lore, so it takes several rounds.
const GROWTH_ROUNDS_MAX: usize = 32;

/// The context that a talk in this world needs for its longest prompt and reply. The other arguments are the server's
/// settings.
pub fn configured_context(
    world: &World,
    prompt_tokens_max: Option<u32>,
    sampling: Sampling,
) -> u32 {
    let prompt = world
        .llm
        .context_tokens_max
        .or(prompt_tokens_max)
        .unwrap_or(Llm::TALK_TOKENS);
    prompt + world.llm.sampling().or(sampling).reply_tokens()
}

/// The size of the prompts for one talk.
#[derive(Clone, Copy)]
pub(crate) struct TalkSize<'a> {
    /// The talk's prompt. `None` stands for a typical talk with a short card.
    pub(crate) prompt: Option<&'a Prompt>,
    /// The server's setting, which replaces the default.
    pub(crate) setting: Option<u32>,
}

impl TalkSize<'_> {
    /// Sets the prompt size in `limits`. The size that it had is only a guess, for a model whose context is unknown.
    pub(super) async fn apply(self, mut limits: PromptLimits, model: &dyn Model) -> PromptLimits {
        let reported = model.context_tokens().await;
        let reasoning = self.reasoning_tokens(model);
        let reported_budget =
            reported.map(|context| fit_into_context(&mut limits, context, reasoning));

        if let Some(setting) = self.setting {
            limits.context_tokens_max = setting.min(reported_budget.unwrap_or(u32::MAX));
            return limits;
        }

        let assumed_budget = model
            .habits()
            .assumed_context
            .map(|context| fit_into_context(&mut limits, context, reasoning));
        // What a client has sent can't be left out, so it comes on top of the guess.
        let guess = limits
            .context_tokens_max
            .saturating_add(self.client_tokens());
        limits.context_tokens_max = reported_budget
            .or(assumed_budget)
            .unwrap_or(guess)
            .min(Llm::TALK_TOKENS);
        limits.has_modest_memory = true;
        self.grow_to_fit(limits, reported_budget.unwrap_or(Llm::CONTEXT_TOKENS_MAX))
    }

    /// The part of the context that is kept free for the reasoning that the model is expected to do.
    fn reasoning_tokens(self, model: &dyn Model) -> u32 {
        let kind = match self.prompt.and_then(Prompt::client) {
            Some(_) => CallKind::ClientAnswer,
            None => CallKind::Answer,
        };
        let needed = model.habits().reasoning_budgets.of(kind).needed;
        // Rounding up keeps the size of the prompt steady while the expected reasoning changes a little.
        needed.next_multiple_of(2 * GROWTH_STEP)
    }

    /// The tokens of what a client of `/v1` has sent and that can't be left out.
    fn client_tokens(self) -> u32 {
        let tokens = self
            .prompt
            .map_or(0, |prompt| ClientLayout::of(prompt).required_tokens());
        u32::try_from(tokens).unwrap_or(u32::MAX)
    }

    /// Raises the size, up to `ceiling`, until the card and a client's parts fit beside a talk.
    fn grow_to_fit(self, mut limits: PromptLimits, ceiling: u32) -> PromptLimits {
        let Some(prompt) = self.prompt else {
            return limits;
        };

        for _ in 0..GROWTH_ROUNDS_MAX {
            if limits.context_tokens_max >= ceiling {
                break;
            }
            let shortfall = ChatLayout::shortfall(prompt, &limits);
            if shortfall == 0 {
                break;
            }
            let wanted = (limits.context_tokens_max as usize + shortfall).min(ceiling as usize);
            let wanted = u32::try_from(wanted).unwrap_or(ceiling);
            limits.context_tokens_max = wanted.next_multiple_of(GROWTH_STEP).min(ceiling);
        }
        limits
    }
}

/// Limits the reply to its share of a context of this size, and returns the tokens that are left for the prompt.
fn fit_into_context(limits: &mut PromptLimits, context: u32, reasoning: u32) -> u32 {
    limits.reply_tokens_max = limits.reply_tokens_max.min(context / REPLY_SHARE).max(1);
    let output_tokens = limits.reply_tokens_max + reasoning.min(context / REPLY_SHARE);
    context
        .saturating_sub(output_tokens)
        .max(Llm::CONTEXT_TOKENS_MIN)
}
