//! What the summaries of an imported chat will take, as JSON.

use crate::described::ToSchema;
use parlor_services::chat::ImportCost;
use parlor_services::dialect::SummaryCost;
use serde::Serialize;

/// An estimate of the model calls that summarize an imported chat. They are made a few at a time, as the person goes on
/// talking. The model's reasoning and embeddings are not included.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ImportEstimate {
    /// All of them.
    total: SummaryEstimate,
    /// Of those, the ones for the story so far, which are made only if the imported talk is continued.
    story: SummaryEstimate,
    /// `USD` for a price that the provider publishes; otherwise null.
    #[schema(required = true)]
    currency: Option<&'static str>,
}

/// The calls for summaries, and what they take.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SummaryEstimate {
    calls: u64,
    /// Tokens read.
    tokens_in: u64,
    /// Tokens written.
    tokens_out: u64,
    /// Null unless the provider or the setting `prices` has a price for the model.
    #[schema(required = true)]
    cost: Option<f64>,
}

impl From<ImportCost> for ImportEstimate {
    fn from(cost: ImportCost) -> Self {
        let total = cost.memory + cost.recap;
        Self {
            total: total.into(),
            story: cost.recap.into(),
            currency: total.is_price_published.then_some("USD"),
        }
    }
}

impl From<SummaryCost> for SummaryEstimate {
    fn from(cost: SummaryCost) -> Self {
        Self {
            calls: cost.calls,
            tokens_in: cost.tokens.input,
            tokens_out: cost.tokens.output,
            cost: cost.money,
        }
    }
}
