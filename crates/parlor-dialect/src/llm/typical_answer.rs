//! Estimates the size and cost of a typical answer, for the operator who chooses a model.

use super::call::{Call, TalkSize};
use super::context::entry_of;
use super::http;
use super::listing::LIST_BYTES_MAX;
use super::model::Model;
use super::question::typical_check_tokens;
use super::spec::Provider;
use super::transport::Transport;
use parlor_model::{Sampling, TokenCount, TokenPrice};
use parlor_ports::model_connector::TypicalAnswer;
use serde_json::Value;
use std::time::Duration;

/// How much of its limit the prompt of a long talk fills, in percent. The history is trimmed in blocks, and Parlor's
/// count of tokens errs on the high side.
const FILLED_PERCENT: u64 = 70;
/// The tokens of a paragraph or two.
const REPLY_TOKENS: u32 = 200;
/// The estimate is shown without a price rather than late.
const PRICE_TIME_MAX: Duration = Duration::from_secs(5);

/// Estimates an answer of `model` under the server's settings, at this `price`.
pub(super) async fn estimate(
    model: &dyn Model,
    size_setting: Option<u32>,
    sampling: Sampling,
    price: Option<TokenPrice>,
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
    let tokens_in = u32::try_from(filled / 100 * 100).unwrap_or(u32::MAX);
    let tokens_out = REPLY_TOKENS.min(limits.reply_tokens_max);
    let tokens = TokenCount::new(tokens_in.into(), tokens_out.into());
    let check_tokens_in = u32::try_from(typical_check_tokens() / 50 * 50).unwrap_or(u32::MAX);
    let check = TokenCount::new(check_tokens_in.into(), 1);
    TypicalAnswer {
        tokens_in_max: limits.context_tokens_max,
        tokens_in,
        tokens_out,
        cost: price.map(|price| price.micros(tokens) / 1e6),
        check_tokens_in,
        check_cost: price.map(|price| price.micros(check) / 1e6),
        is_price_published: false,
    }
}

/// The price in the provider's list of models, in US dollars. Only some servers with OpenAI's API publish one.
pub(super) async fn published_price(transport: &Transport) -> Option<TokenPrice> {
    let model = &transport.model;
    if model.provider() != Provider::OpenAi || model.is_at_home() {
        return None;
    }

    let request = transport.http.get(format!("{}/models", model.base()));
    let list = http::json(request.timeout(PRICE_TIME_MAX), LIST_BYTES_MAX)
        .await
        .ok()?;
    price_in(&entry_of(&list, model.model())?["pricing"])
}

/// Reads OpenRouter's prices, which are for one token, or Together's, which are for a million.
fn price_in(pricing: &Value) -> Option<TokenPrice> {
    let number = |name: &str| {
        let value = &pricing[name];
        let number = value.as_f64().or_else(|| value.as_str()?.parse().ok());
        // A negative price means that it depends on the request.
        number.filter(|number| number.is_finite() && *number >= 0.0)
    };
    let per_token = number("prompt").zip(number("completion"));
    let per_token = per_token.map(|(read, written)| (read * 1e6, written * 1e6));
    // Together lists zeros for the models that it charges by the hour.
    let per_million = number("input").zip(number("output"));
    let (read, written) =
        per_token.or(per_million.filter(|(read, written)| read + written > 0.0))?;
    Some(TokenPrice {
        read,
        written,
        cache_read: None,
        cache_write: None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn published_prices_are_read_for_a_million_tokens() {
        for (pricing, expected) in [
            (
                json!({"prompt": "0.000002", "completion": "0.000008"}),
                Some((2.0, 8.0)),
            ),
            (json!({"prompt": "0", "completion": "0"}), Some((0.0, 0.0))),
            (json!({"prompt": "-1", "completion": "-1"}), None),
            (json!({"input": 0.5, "output": 1.5}), Some((0.5, 1.5))),
            (json!({"input": 0, "output": 0, "hourly": 3}), None),
            (Value::Null, None),
        ] {
            let read = price_in(&pricing).map(|price| (price.read, price.written));
            assert_eq!(read, expected, "{pricing}");
        }
    }
}
