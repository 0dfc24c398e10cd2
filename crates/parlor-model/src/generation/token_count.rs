//! How many tokens a language model read and wrote.

use std::ops::AddAssign;

/// The tokens of one or more requests to a language model.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TokenCount {
    /// All input tokens, including `cached` and `cache_written`.
    pub input: u64,
    /// Input that came from the provider's cache.
    pub cached: u64,
    /// Input that the provider put into its cache, where it reports that.
    pub cache_written: u64,
    /// All output tokens, including `reasoning`.
    pub output: u64,
    pub reasoning: u64,
    /// What the provider says that these tokens have cost, in billionths of a US dollar.
    pub reported_nanos: Option<u64>,
}

impl TokenCount {
    /// A count without cached or reasoning tokens.
    pub fn new(input: u64, output: u64) -> Self {
        Self {
            input,
            output,
            ..Self::default()
        }
    }

    pub fn total(&self) -> u64 {
        self.input.saturating_add(self.output)
    }
}

impl AddAssign for TokenCount {
    fn add_assign(&mut self, other: Self) {
        self.input = self.input.saturating_add(other.input);
        self.cached = self.cached.saturating_add(other.cached);
        self.cache_written = self.cache_written.saturating_add(other.cache_written);
        self.output = self.output.saturating_add(other.output);
        self.reasoning = self.reasoning.saturating_add(other.reasoning);
        // The sum is `None` only if neither cost was reported.
        self.reported_nanos = self
            .reported_nanos
            .into_iter()
            .chain(other.reported_nanos)
            .reduce(u64::saturating_add);
    }
}
