//! What a language model's tokens cost.

use crate::generation::token_count::TokenCount;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What a million tokens cost.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TokenPrice {
    /// The price of a million input tokens.
    #[serde(rename = "in")]
    #[schemars(range(min = 0.0, max = 1_000_000.0))]
    pub read: f64,
    /// The price of a million output tokens.
    #[serde(rename = "out")]
    #[schemars(range(min = 0.0, max = 1_000_000.0))]
    pub written: f64,
    /// For input that comes from the provider's cache. Default: `in`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "f64", range(min = 0.0, max = 1_000_000.0))]
    pub cache_read: Option<f64>,
    /// For input that the provider puts into its cache. Default: `in`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "f64", range(min = 0.0, max = 1_000_000.0))]
    pub cache_write: Option<f64>,
}

impl TokenPrice {
    /// What `tokens` cost, in millionths of the currency.
    #[expect(clippy::cast_precision_loss, reason = "tokens are far below 2^52")]
    pub fn cost_in_micros(&self, tokens: TokenCount) -> f64 {
        // A provider may report parts that are larger than their whole.
        let cached = tokens.cached.min(tokens.input);
        let cache_written = tokens.cache_written.min(tokens.input - cached);
        let uncached = tokens.input - cached - cache_written;
        uncached as f64 * self.read
            + cached as f64 * self.cache_read.unwrap_or(self.read)
            + cache_written as f64 * self.cache_write.unwrap_or(self.read)
            + tokens.output as f64 * self.written
    }

    /// What `tokens` have cost, in millionths: as their provider has reported it, or else at `price`. `None` if neither
    /// is known.
    pub fn charged_micros(price: Option<Self>, tokens: TokenCount) -> Option<f64> {
        tokens
            .reported_nanos
            .map(|nanos| nanos as f64 / 1e3)
            .or_else(|| Some(price?.cost_in_micros(tokens)))
    }

    /// The worst-case price for a request that has not been made yet: all input is charged at the highest input price.
    #[must_use]
    pub fn worst_case(&self) -> Self {
        let cache_prices = self.cache_read.into_iter().chain(self.cache_write);
        Self {
            read: cache_prices.fold(self.read, f64::max),
            written: self.written,
            cache_read: None,
            cache_write: None,
        }
    }

    /// The key of the first price that is negative or not finite.
    pub fn invalid_key(&self) -> Option<&'static str> {
        let prices = [
            ("in", Some(self.read)),
            ("out", Some(self.written)),
            ("cache_read", self.cache_read),
            ("cache_write", self.cache_write),
        ];
        prices
            .into_iter()
            .find(|(_, price)| price.is_some_and(|price| !price.is_finite() || price < 0.0))
            .map(|(key, _)| key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAIN: TokenPrice = TokenPrice {
        read: 4.0,
        written: 10.0,
        cache_read: None,
        cache_write: None,
    };
    const CACHING: TokenPrice = TokenPrice {
        cache_read: Some(0.5),
        cache_write: Some(5.0),
        ..PLAIN
    };

    fn cost(price: TokenPrice, cached: u64, cache_written: u64) -> String {
        let tokens = TokenCount {
            cached,
            cache_written,
            reasoning: 7,
            ..TokenCount::new(1_000, 10)
        };
        price.cost_in_micros(tokens).to_string()
    }

    #[test]
    fn each_token_is_paid_once_at_its_own_price() {
        assert_eq!(cost(CACHING, 800, 100), "1400");
        assert_eq!(cost(PLAIN, 800, 100), "4100");
        assert_eq!(cost(CACHING, 9_000, 9_000), "600");
        assert_eq!(cost(CACHING.worst_case(), 0, 0), cost(CACHING, 0, 1_000));
    }
}
