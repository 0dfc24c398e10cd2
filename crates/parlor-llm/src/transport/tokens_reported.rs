//! Token counts and costs, in the places where providers report them.

use parlor_model::TokenCount;
use serde_json::Value;

/// Where a reply or an event has its counts: for OpenAI and compatible servers, Gemini, Anthropic's first event, and
/// Groq.
const USAGE_POINTERS: [&str; 4] = [
    "/usage",
    "/usageMetadata",
    "/message/usage",
    "/x_groq/usage",
];
const PROMPT: &[&str] = &["/prompt_tokens", "/promptTokenCount"];
/// Anthropic counts here only the tokens that were neither read from its cache nor written to it.
const UNCACHED: &[&str] = &["/input_tokens"];
const CACHED: &[&str] = &[
    "/prompt_tokens_details/cached_tokens",
    "/cache_read_input_tokens",
    "/cachedContentTokenCount",
    "/prompt_cache_hit_tokens",
    "/cached_tokens",
    "/num_cached_tokens",
];
const CACHE_WRITTEN: &[&str] = &[
    "/prompt_tokens_details/cache_write_tokens",
    "/cache_creation_input_tokens",
];
/// These counts include reasoning, except at xAI.
const OUTPUT: &[&str] = &["/completion_tokens", "/output_tokens"];
/// Gemini's output without reasoning.
const SPOKEN: &[&str] = &["/candidatesTokenCount"];
const REASONING: &[&str] = &[
    "/completion_tokens_details/reasoning_tokens",
    "/output_tokens_details/thinking_tokens",
    "/thoughtsTokenCount",
    "/reasoning_tokens",
];
const TOTAL: &[&str] = &["/total_tokens", "/totalTokenCount"];

/// Keeps the sums from overflowing.
const COUNT_MAX: u64 = u32::MAX as u64;
/// No request costs this many dollars.
const COST_MAX: f64 = 1_000.0;

/// The counts of one request. Zero means "not reported", which is also what servers that don't count send.
#[derive(Debug, Default, Clone, Copy)]
pub(super) struct TokensReported {
    prompt: u64,
    uncached: u64,
    cached: u64,
    cache_written: u64,
    output: u64,
    spoken: u64,
    reasoning: u64,
    total: u64,
    cost_nanos: Option<u64>,
}

impl TokensReported {
    pub(super) fn new(prompt: u64, output: u64) -> Self {
        Self {
            prompt: prompt.min(COUNT_MAX),
            output: output.min(COUNT_MAX),
            ..Self::default()
        }
    }

    /// Reads the counts of a reply or an event. A stream's counts are running totals, and an event may have only some
    /// of them.
    pub(super) fn read(&mut self, body: &Value) {
        for usage in USAGE_POINTERS
            .iter()
            .filter_map(|pointer| body.pointer(pointer))
        {
            for (count, names) in [
                (&mut self.prompt, PROMPT),
                (&mut self.uncached, UNCACHED),
                (&mut self.cached, CACHED),
                (&mut self.cache_written, CACHE_WRITTEN),
                (&mut self.output, OUTPUT),
                (&mut self.spoken, SPOKEN),
                (&mut self.reasoning, REASONING),
                (&mut self.total, TOTAL),
            ] {
                *count = names
                    .iter()
                    .filter_map(|name| usage.pointer(name)?.as_u64())
                    .fold(*count, u64::max)
                    .min(COUNT_MAX);
            }
            self.cost_nanos = cost_nanos(usage).or(self.cost_nanos);
        }
    }

    /// Converts the providers' different counts to Parlor's, in which the output includes the reasoning.
    pub(super) fn count(&self) -> TokenCount {
        // Some providers report the prompt only in its parts.
        let input_tokens = match self.prompt {
            0 => self.uncached + self.cached + self.cache_written,
            prompt => prompt,
        };

        let reported_output = self.output + self.spoken;
        // Gemini and xAI count the reasoning apart from the output.
        let reasoning_is_apart = self.spoken > 0 || self.reasoning > self.output;
        let summed = if reasoning_is_apart {
            reported_output + self.reasoning
        } else {
            reported_output
        };
        // Some servers include the reasoning only in the total.
        let output_tokens = match input_tokens {
            0 => summed,
            read => summed.max(self.total.saturating_sub(read)),
        };

        let cached = self.cached.min(input_tokens);
        // Output beyond what is reported as such is taken for reasoning.
        let unexplained = if reported_output > 0 {
            output_tokens - reported_output
        } else {
            0
        };
        TokenCount {
            input: input_tokens,
            cached,
            cache_written: self.cache_written.min(input_tokens - cached),
            output: output_tokens,
            reasoning: self.reasoning.max(unexplained),
            reported_nanos: self.cost_nanos,
        }
    }
}

/// Reads OpenRouter's cost. For an account with its own key at the model's vendor, that is only a fee, and the vendor's
/// bill comes on top.
fn cost_nanos(usage: &Value) -> Option<u64> {
    let vendor_cost = if usage["is_byok"] == true {
        usage["cost_details"]["upstream_inference_cost"].as_f64()
    } else {
        None
    };
    let dollars = usage["cost"].as_f64()? + vendor_cost.unwrap_or(0.0);
    (0.0..COST_MAX)
        .contains(&dollars)
        .then(|| (dollars * 1e9).round() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// Read, cached, written to the cache, written, reasoning.
    fn counted(events: &[Value]) -> [u64; 5] {
        let mut reported = TokensReported::default();
        events.iter().for_each(|event| reported.read(event));
        let c = reported.count();
        [c.input, c.cached, c.cache_written, c.output, c.reasoning]
    }

    #[test]
    fn a_reported_cost_includes_the_vendors_bill_only_if_that_is_separate() {
        let details = json!({"upstream_inference_cost": 0.002});
        for (usage, nanos) in [
            (
                json!({"cost": 0.000_25, "cost_details": details}),
                Some(250_000),
            ),
            (
                json!({"cost": 0.000_1, "cost_details": details, "is_byok": true}),
                Some(2_100_000),
            ),
            (json!({"cost": 0}), Some(0)),
            (json!({"cost": -1}), None),
            (json!({"prompt_tokens": 9}), None),
        ] {
            assert_eq!(cost_nanos(&usage), nanos, "{usage}");
        }
    }

    #[test]
    fn every_providers_counts_are_normalized_to_the_same_meaning() {
        let openai = json!({"usage": {"prompt_tokens": 100, "completion_tokens": 30, "total_tokens": 130,
            "prompt_tokens_details": {"cached_tokens": 60, "cache_write_tokens": 25},
            "completion_tokens_details": {"reasoning_tokens": 20}}});
        assert_eq!(counted(&[openai]), [100, 60, 25, 30, 20]);
        let xai =
            json!({"usage": {"prompt_tokens": 400, "completion_tokens": 15, "total_tokens": 1215}});
        assert_eq!(counted(&[xai]), [400, 0, 0, 815, 800]);
        let deepseek = json!({"usage": {"prompt_tokens": 100, "completion_tokens": 5,
            "prompt_cache_hit_tokens": 64, "prompt_cache_miss_tokens": 36}});
        assert_eq!(counted(&[deepseek]), [100, 64, 0, 5, 0]);
        let groq = json!({"x_groq": {"usage": {"prompt_tokens": 9, "completion_tokens": 2}}});
        assert_eq!(counted(&[groq]), [9, 0, 0, 2, 0]);
        let gemini = json!({"usageMetadata": {"promptTokenCount": 9, "cachedContentTokenCount": 4,
            "candidatesTokenCount": 50, "thoughtsTokenCount": 40}});
        assert_eq!(counted(&[gemini]), [9, 4, 0, 90, 40]);
        let first = json!({"message": {"usage": {"input_tokens": 9, "cache_read_input_tokens": 50,
            "cache_creation_input_tokens": 7, "output_tokens": 1}}});
        let last = json!({"usage": {"output_tokens": 12}});
        assert_eq!(counted(&[first, last]), [66, 50, 7, 12, 0]);
        assert_eq!(counted(&[json!({"usage": null})]), [0; 5]);
    }
}
