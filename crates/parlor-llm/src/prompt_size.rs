//! Learns from a provider's refusals and counts how long a prompt may be. Prompts are measured by
//! [`estimate`](super::tokens::estimate).
//!
//! Everything learned here expires, because a server may be restarted with a larger context, and another refusal costs
//! only a moment.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_world::Llm;

/// How long a size that the provider has stated is believed.
const STATED_FOR: TimeDelta = TimeDelta::hours(1);
/// How long a size is believed that was guessed from a refusal without numbers.
const GUESSED_FOR: TimeDelta = TimeDelta::minutes(10);
/// How long a temporary limit holds, which is just long enough for the refused call to be retried.
const TEMPORARY_FOR: TimeDelta = TimeDelta::seconds(4);
/// A shorter prompt is not refused for its length, whatever the provider says.
const PROMPT_TOKENS_MIN: u32 = 256;
/// Up to this much space for the reply is not suspected of making a request too long.
const REPLY_TOKENS_USUAL: u32 = 2_048;
/// If the context is tight, the reply gets 1/n of it.
pub(super) const REPLY_SHARE: u32 = 4;

/// A provider's count is believed up to this many percent of the estimate.
const COUNTED_PERCENT_MAX: u32 = 600;

/// The numbers in a refusal, in the provider's tokens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct StatedSize {
    /// The context size, which is assumed to cover both prompt and reply.
    pub(super) context: u32,
    /// The size of the refused request.
    pub(super) requested: Option<u32>,
}

impl StatedSize {
    pub(super) fn of_context(context: u32) -> Self {
        Self {
            context,
            requested: None,
        }
    }
}

/// The sizes of a request that was too long.
pub(super) struct RefusedRequest {
    /// The estimated tokens of the whole prompt.
    pub(super) prompt: usize,
    /// The estimated tokens of its last turn.
    pub(super) last_turn: usize,
    pub(super) reply_wanted: u32,
    /// The reply limit that was sent, including any reasoning budget.
    pub(super) reply_sent: u32,
}

/// A limit on the size of prompts that was learned from a refusal.
#[derive(Debug, Clone, Copy)]
struct LearnedLimit {
    /// The most tokens that a prompt may have.
    prompt: u32,
    /// The token budget for the reply that goes with it.
    reply: u32,
    until: DateTime<Utc>,
}

/// What has been learned about the size of the prompts that one model accepts.
#[derive(Debug, Default)]
pub(super) struct AcceptedSize {
    /// The largest prompt that was answered.
    largest_accepted: u32,
    /// The context size that replies are fitted to, whether stated by the provider or guessed, and when it expires.
    stated: Option<(u32, DateTime<Utc>)>,
    /// The limit that applies to all prompts for a while.
    lasting: Option<LearnedLimit>,
    /// A short-lived limit, learned from a prompt that was mostly one message. Such a prompt says little about other
    /// people's.
    temporary: Option<LearnedLimit>,
    /// The highest recent count of the provider's, in percent of the estimate, and when that expires.
    counted: Option<(u32, DateTime<Utc>)>,
}

impl AcceptedSize {
    /// Learns from an answered prompt. Parlor has estimated it at `prompt` tokens, and the provider has `counted` them.
    pub(super) fn note_accepted(&mut self, prompt: usize, counted: u64, now: DateTime<Utc>) {
        self.largest_accepted = self.largest_accepted.max(saturating_u32(prompt));
        // For so short a prompt, the ratio between the two counts says little.
        if saturating_u32(prompt) <= PROMPT_TOKENS_MIN {
            return;
        }

        // The percentage is rounded up to whole tens, which keeps the size of a talk's prompts steady, and leaves a
        // margin for the next lines.
        let provider_percent = counted
            .saturating_mul(10)
            .div_ceil(prompt as u64)
            .saturating_mul(10);
        let provider_percent = u32::try_from(provider_percent).unwrap_or(u32::MAX);
        if provider_percent >= self.counted_percent(now) {
            self.counted = Some((provider_percent.min(COUNTED_PERCENT_MAX), now + STATED_FOR));
        }
    }

    pub(super) fn has_accepted_any(&self) -> bool {
        self.largest_accepted > 0
    }

    /// The provider's count of tokens as a percentage of Parlor's estimate. It is 100 unless the provider has recently
    /// counted more.
    fn counted_percent(&self, now: DateTime<Utc>) -> u32 {
        self.counted
            .filter(|(_, until)| now < *until)
            .map_or(100, |(provider_percent, _)| provider_percent)
    }

    /// The most that the provider is expected to count for a prompt of this estimate.
    pub(super) fn expected_provider_count(&self, prompt: usize, now: DateTime<Utc>) -> usize {
        percent(saturating_u32(prompt), self.counted_percent(now)) as usize
    }

    /// Learns from a request that the provider has refused as too long. `stated` holds the numbers in its error, if
    /// any. Returns true if the same prompt can be sent again, because its reply now gets less space, and false if the
    /// prompt itself is too long.
    pub(super) fn note_refusal(
        &mut self,
        request: &RefusedRequest,
        stated: Option<StatedSize>,
        now: DateTime<Utc>,
    ) -> bool {
        let prompt_tokens = saturating_u32(request.prompt);
        let mut reply_tokens = request.reply_wanted;
        // The prompt size that follows from the numbers in the refusal, if that is smaller than the refused prompt.
        let mut stated_limit = None;

        if let Some(stated) = stated {
            let budget = prompt_budget(stated.context, reply_tokens);
            reply_tokens = stated.context - budget;
            self.stated = Some((stated.context, now + STATED_FOR));
            // Leave a margin of 5% for the tokens that the chat template adds.
            tighten(
                &mut self.lasting,
                percent(budget, 95),
                reply_tokens,
                now,
                STATED_FOR,
            );

            let fitting = percent(budget.min(to_estimated_tokens(budget, request, stated)), 95);
            let shorter_reply = reply_budget(stated.context, request.prompt, request.reply_sent);
            if prompt_tokens <= fitting && shorter_reply < request.reply_sent {
                // The prompt itself fits, so only the space for the reply was too large.
                return true;
            }
            if fitting < prompt_tokens {
                stated_limit = Some(fitting);
            }
        }

        if stated.is_none() && request.reply_sent > prompt_tokens.max(REPLY_TOKENS_USUAL) {
            // Most of the request was space for the reply, so reduce that instead of shortening the prompt.
            let context = prompt_tokens.midpoint(request.reply_sent);
            self.stated = Some((context, now + GUESSED_FOR));
            return true;
        }

        // The prompt has to be shortened, unless it is at the minimum already.
        if prompt_tokens <= PROMPT_TOKENS_MIN {
            return false;
        }

        let limit = stated_limit
            .unwrap_or_else(|| self.guess(prompt_tokens))
            .max(PROMPT_TOKENS_MIN);
        let is_mostly_one_message = request.last_turn > request.prompt / 2;
        if is_mostly_one_message {
            tighten(&mut self.temporary, limit, reply_tokens, now, TEMPORARY_FOR);
        } else {
            let valid_for = if stated_limit.is_some() {
                STATED_FOR
            } else {
                GUESSED_FOR
            };
            tighten(&mut self.lasting, limit, reply_tokens, now, valid_for);
        }
        false
    }

    /// Guesses a size well below `refused`, and as close as possible to the largest size that has worked.
    fn guess(&self, refused: u32) -> u32 {
        self.largest_accepted
            .clamp(refused / 2, percent(refused, 85))
    }

    fn strictest_limit(&self, now: DateTime<Utc>) -> Option<LearnedLimit> {
        [self.lasting, self.temporary]
            .into_iter()
            .flatten()
            .filter(|limit| now < limit.until)
            .min_by_key(|limit| limit.prompt)
    }

    pub(super) fn prompt_tokens_max(&self, now: DateTime<Utc>) -> Option<u32> {
        self.strictest_limit(now).map(|limit| limit.prompt)
    }

    pub(super) fn stated_context(&self, now: DateTime<Utc>) -> Option<u32> {
        let (tokens, until) = self.stated?;
        (now < until).then_some(tokens)
    }

    /// Returns the context size in Parlor's estimated tokens. `reported` is the size in the provider's tokens that was
    /// known before any refusal.
    pub(super) fn context_tokens(&self, reported: Option<u32>, now: DateTime<Utc>) -> Option<u32> {
        let provider_percent = self.counted_percent(now) as usize;
        let estimated =
            reported.map(|tokens| saturating_u32(tokens as usize * 100 / provider_percent));
        let Some(limit) = self.strictest_limit(now) else {
            return estimated;
        };
        let learned = limit.prompt.saturating_add(limit.reply);
        match estimated {
            Some(estimated) => Some(estimated.min(learned)),
            // Prompts of an unknown size get the default limit, and a refusal must never make them longer than that.
            None => (limit.prompt < Llm::default().context_tokens()).then_some(learned),
        }
    }
}

/// The part of a `context` that is left for the prompt.
pub(super) fn prompt_budget(context: u32, reply_wanted: u32) -> u32 {
    context - reply_wanted.min(context / REPLY_SHARE)
}

/// The tokens that a reply can have after a `prompt` in this `context`.
pub(super) fn reply_budget(context: u32, prompt: usize, wanted: u32) -> u32 {
    let left = context.saturating_sub(saturating_u32(prompt));
    if wanted <= left {
        return wanted;
    }
    // The provider may count the prompt higher, so take only three quarters of what is left, but at least the reply's
    // share.
    percent(left, 75).max(context / REPLY_SHARE).min(wanted)
}

/// Converts the provider's `tokens` to Parlor's estimate, using the ratio between the two counts for this request.
fn to_estimated_tokens(tokens: u32, request: &RefusedRequest, stated: StatedSize) -> u32 {
    let counted_prompt = stated
        .requested
        .map(|requested| requested.saturating_sub(request.reply_sent));
    match counted_prompt {
        Some(counted_prompt) if counted_prompt > PROMPT_TOKENS_MIN => saturating_u32(
            (tokens as usize).saturating_mul(request.prompt) / counted_prompt as usize,
        ),
        _ => tokens,
    }
}

/// Stores a new limit, unless the old one is stricter and still valid.
fn tighten(
    limit: &mut Option<LearnedLimit>,
    prompt: u32,
    reply: u32,
    now: DateTime<Utc>,
    valid_for: TimeDelta,
) {
    if limit.is_none_or(|old| old.until <= now || prompt <= old.prompt) {
        let until = now + valid_for;
        *limit = Some(LearnedLimit {
            prompt,
            reply,
            until,
        });
    }
}

fn percent(tokens: u32, share: u32) -> u32 {
    saturating_u32(tokens as usize * share as usize / 100)
}

fn saturating_u32(tokens: usize) -> u32 {
    u32::try_from(tokens).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: DateTime<Utc> = DateTime::UNIX_EPOCH;

    fn chat(prompt: usize) -> RefusedRequest {
        RefusedRequest {
            prompt,
            last_turn: 20,
            reply_wanted: 1_000,
            reply_sent: 1_000,
        }
    }

    #[test]
    fn a_provider_that_counts_higher_is_believed() {
        let mut size = AcceptedSize::default();
        let stated = StatedSize {
            context: 6_000,
            requested: Some(11_000),
        };
        assert!(!size.note_refusal(&chat(5_000), Some(stated), NOW));
        assert_eq!(size.prompt_tokens_max(NOW), Some(2_375));
    }

    #[test]
    fn a_refusal_without_numbers_temporarily_limits_prompts_to_a_size_that_worked() {
        let mut size = AcceptedSize::default();
        size.note_accepted(6_000, 5_000, NOW);
        size.note_refusal(&chat(8_000), None, NOW);
        assert_eq!(size.prompt_tokens_max(NOW), Some(6_000));
        assert_eq!(size.context_tokens(Some(100_000), NOW), Some(7_000));
        assert_eq!(size.context_tokens(None, NOW), None);
        assert_eq!(size.prompt_tokens_max(NOW + GUESSED_FOR), None);
    }

    #[test]
    fn a_count_above_the_estimate_shrinks_a_known_context_for_a_while() {
        let mut size = AcceptedSize::default();
        size.note_accepted(1_000, 800, NOW);
        assert_eq!(size.context_tokens(Some(8_000), NOW), Some(8_000));

        size.note_accepted(1_000, 1_530, NOW);
        size.note_accepted(1_000, 800, NOW);
        assert_eq!(size.context_tokens(Some(8_000), NOW), Some(5_000));
        assert_eq!(size.expected_provider_count(5_000, NOW), 8_000);
        assert_eq!(
            size.context_tokens(Some(8_000), NOW + STATED_FOR),
            Some(8_000)
        );
    }

    #[test]
    fn one_long_message_limits_other_prompts_only_briefly() {
        let mut size = AcceptedSize::default();
        let line = RefusedRequest {
            last_turn: 2_900,
            ..chat(3_000)
        };
        size.note_refusal(&line, None, NOW);
        assert_eq!(size.prompt_tokens_max(NOW), Some(1_500));
        assert_eq!(size.prompt_tokens_max(NOW + TEMPORARY_FOR), None);
    }
}
