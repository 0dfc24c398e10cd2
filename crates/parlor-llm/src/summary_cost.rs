//! Estimates what it takes to summarize many lines, by building the requests without sending them.

use super::model::ModelPrice;
use super::prompt::recap::RecapRequest;
use super::prompt::{PromptLimits, SUMMARY_TOKENS_USUAL, summary_request, summary_rows};
use super::tokens::LIKELY_PERCENT;
use parlor_model::TokenCount;
use parlor_services::dialect::{SummaryCost, SummarySubject};
use parlor_world::{Prompt, PromptLine};

/// How much of its token budget a summary is assumed to take, in percent. That is about the number of words that are
/// asked for.
const WRITTEN_PERCENT: u64 = 55;

/// Estimates the calls, tokens and money for summarizing `lines`, in as many batches as a real summary would need.
pub(super) async fn estimate(
    prompt: &Prompt,
    limits: &PromptLimits,
    subject: SummarySubject,
    mut lines: &[PromptLine],
    price: Option<ModelPrice>,
) -> SummaryCost {
    let recap = RecapRequest::new(prompt, limits);
    let summary_tokens_max = match subject {
        SummarySubject::Person => SUMMARY_TOKENS_USUAL,
        SummarySubject::Recap => recap.summary_tokens,
    };
    let summary_tokens = summary_tokens_max as u64 * WRITTEN_PERCENT / 100;

    let mut calls = 0;
    let mut tokens = TokenCount::default();
    while !lines.is_empty() {
        let rows = match subject {
            SummarySubject::Person => summary_rows(prompt, limits, lines),
            SummarySubject::Recap => recap.rows(lines),
        };
        let (batch, rest) = lines.split_at(rows.len().max(1));
        let request = match subject {
            SummarySubject::Person => summary_request(prompt, limits, "", batch),
            SummarySubject::Recap => recap.build("", batch),
        };

        // Each call after the first also reads the summary so far.
        let summary_so_far = if calls == 0 { 0 } else { summary_tokens };
        let read = request.tokens() as u64 * LIKELY_PERCENT / 100 + summary_so_far;
        tokens += TokenCount::new(read, summary_tokens);
        calls += 1;
        lines = rest;
        // A long chat takes many rounds, which must not block the runtime.
        tokio::task::yield_now().await;
    }

    SummaryCost {
        calls,
        tokens,
        money: price.map(|price| price.tokens.cost_in_micros(tokens) / 1e6),
        is_price_published: price.is_some_and(|price| price.is_published),
    }
}
