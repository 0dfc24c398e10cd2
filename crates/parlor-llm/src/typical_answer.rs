//! Estimates the size and cost of a typical answer, for the operator who chooses a model.

use super::call::{Call, TalkSize};
use super::model::{Model, ModelPrice};
use super::question::typical_check_tokens;
use parlor_model::{Sampling, TokenCount};
use parlor_services::model_connector::TypicalAnswer;

/// How much of its limit the prompt of a long talk fills, in percent. The history is trimmed in blocks, and Parlor's
/// count of tokens errs on the high side.
const FILLED_PERCENT: u64 = 70;
/// The tokens of a paragraph or two.
const REPLY_TOKENS: u32 = 200;

/// Estimates an answer of `model` under the server's settings, at this `price`.
pub(super) async fn estimate(
    model: &dyn Model,
    size_setting: Option<u32>,
    sampling: Sampling,
    price: Option<ModelPrice>,
) -> TypicalAnswer {
    let size = TalkSize {
        prompt: None,
        setting: size_setting,
    };
    let call = Call::new(model, None)
        .with_sampling(sampling)
        .for_talk(size);
    let limits = call.limits().await;

    let filled = u64::from(limits.context_tokens_max) * FILLED_PERCENT / 100;
    // The counts are rounded down to hundreds and fifties, since they are shown as rough figures.
    let tokens_in = u32::try_from(filled / 100 * 100).unwrap_or(u32::MAX);
    let tokens_out = REPLY_TOKENS.min(limits.reply_tokens_max);
    let tokens = TokenCount::new(tokens_in.into(), tokens_out.into());
    let check_tokens_in = u32::try_from(typical_check_tokens() / 50 * 50).unwrap_or(u32::MAX);
    // The reply to a check is one token: yes or no.
    let check = TokenCount::new(check_tokens_in.into(), 1);
    TypicalAnswer {
        tokens_in_max: limits.context_tokens_max,
        tokens_in,
        tokens_out,
        cost: price.map(|price| price.tokens.cost_in_micros(tokens) / 1e6),
        check_tokens_in,
        check_cost: price.map(|price| price.tokens.cost_in_micros(check) / 1e6),
        ignores_temperature: model.ignores_temperature().await
            || model.habits().refused_settings.contains(&"temperature"),
        is_price_published: price.is_some_and(|price| price.is_published),
    }
}
