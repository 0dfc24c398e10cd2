//! What model calls cost, and the caps on that.

use clap::Args;
use parlor_experiments::Study;
use parlor_model::{TokenCount, TokenPrice};
use std::ops::{AddAssign, SubAssign};

/// Caps on the use of language models. Replies that are already in the results count too.
#[derive(Debug, Clone, Copy, Default, Args)]
pub(crate) struct CapArgs {
    /// Stop before the results hold more model replies than this [default: as the file says]
    #[arg(long, value_name = "N")]
    max_calls: Option<u64>,
    /// Stop before the replies use more tokens than this, read and written
    #[arg(long, value_name = "N")]
    max_tokens: Option<u64>,
    /// Stop before the replies cost more than this, in the currency of the prices
    #[arg(long, value_name = "MONEY", value_parser = money)]
    pub(super) max_cost: Option<f64>,
}

fn money(text: &str) -> Result<f64, &'static str> {
    match text.parse::<f64>() {
        Ok(money) if money.is_finite() && money >= 0.0 => Ok(money),
        _ => Err("write a number such as 2.50"),
    }
}

impl CapArgs {
    /// These caps, with any missing flag defaulting to the lowest value in the file.
    pub(super) fn with_defaults_of(self, study: &Study) -> Self {
        let settings: Vec<_> = study.plans().map(|plan| &plan.thinking).collect();
        let calls = settings
            .iter()
            .filter_map(|thinking| thinking.calls_max)
            .min();
        let tokens = settings
            .iter()
            .filter_map(|thinking| thinking.tokens_max)
            .min();
        let cost = settings
            .iter()
            .filter_map(|thinking| thinking.cost_max)
            .reduce(f64::min);
        Self {
            max_calls: self.max_calls.or(calls),
            max_tokens: self.max_tokens.or(tokens),
            max_cost: self.max_cost.or(cost),
        }
    }

    /// Describes the cap that `total` exceeds, if any, and how to raise it.
    pub(crate) fn exceeded_by(&self, total: ModelSpending) -> Option<String> {
        let calls = self.max_calls.filter(|max| total.calls > *max);
        let tokens = self.max_tokens.filter(|max| total.tokens.total() > *max);
        let cost = self.max_cost.filter(|max| total.cost > *max);
        let (cap, what) = if let Some(max) = calls {
            (format!("{max} calls"), "calls")
        } else if let Some(max) = tokens {
            (format!("{max} tokens"), "tokens")
        } else {
            let max = cost?;
            (format!("{max} in money"), "cost")
        };
        Some(format!(
            "the cap of {cap} is reached (raise it with --max-{what}, or '{what}_max' under [thinking])"
        ))
    }
}

/// The totals of some model calls.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct ModelSpending {
    pub(crate) calls: u64,
    pub(crate) tokens: TokenCount,
    /// 0 where there is neither a price nor a reported cost.
    pub(crate) cost: f64,
}

impl ModelSpending {
    /// One call, without a price.
    pub(super) fn of_call(tokens: TokenCount) -> Self {
        Self {
            calls: 1,
            tokens,
            cost: 0.0,
        }
    }

    pub(super) fn priced(self, price: Option<TokenPrice>) -> Self {
        // Prices are for a million tokens.
        let cost = TokenPrice::charged_micros(price, self.tokens).unwrap_or(0.0) / 1e6;
        Self { cost, ..self }
    }
}

impl AddAssign for ModelSpending {
    fn add_assign(&mut self, more: Self) {
        self.calls += more.calls;
        self.tokens += more.tokens;
        self.cost += more.cost;
    }
}

/// Subtracts a reservation. Cached tokens are ignored, because reservations never have any.
impl SubAssign for ModelSpending {
    fn sub_assign(&mut self, less: Self) {
        self.calls -= less.calls;
        self.tokens.input -= less.tokens.input;
        self.tokens.output -= less.tokens.output;
        self.cost -= less.cost;
    }
}
