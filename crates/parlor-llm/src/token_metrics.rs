//! Tokens in the metrics.

use metrics::{Label, counter};
use parlor_model::TokenCount;
use parlor_telemetry::metric::{MODEL_TOKEN_PARTS, MODEL_TOKENS};

/// Counts what a call has spent, however it ended. `name` is provider and model.
pub(super) fn count(name: &str, spent: TokenCount) {
    let (provider, model) = name.split_once(':').unwrap_or_default();
    let counts = [
        (MODEL_TOKENS, "direction", "in", spent.input),
        (MODEL_TOKENS, "direction", "out", spent.output),
        (MODEL_TOKEN_PARTS, "part", "cached", spent.cached),
        (
            MODEL_TOKEN_PARTS,
            "part",
            "cache_written",
            spent.cache_written,
        ),
        (MODEL_TOKEN_PARTS, "part", "reasoning", spent.reasoning),
    ];
    for (metric, label, value, tokens) in counts {
        let labels = vec![
            Label::new("provider", provider.to_owned()),
            Label::new("model", model.to_owned()),
            Label::new(label, value),
        ];
        counter!(metric, labels).increment(tokens);
    }
}
