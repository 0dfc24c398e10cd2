//! Learns from a provider's refusals and counts how long a prompt may be. Prompts are measured by
//! [`estimate`](super::tokens::estimate).
//!
//! Everything learned here expires, because a server may be restarted with a larger context, and another refusal costs
//! only a moment.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_world::Llm;

const STATED_FOR: TimeDelta = TimeDelta::hours(1);
const GUESSED_FOR: TimeDelta = TimeDelta::minutes(10);
/// This is long enough for the refused call to be retried.
const PASSING_FOR: TimeDelta = TimeDelta::seconds(4);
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
    pub(super) prompt: usize,
    pub(super) last_turn: usize,
    pub(super) reply_wanted: u32,
    /// The reply limit that was sent, including any reasoning budget.
    pub(super) reply_sent: u32,
}

#[derive(Debug, Clone, Copy)]
struct SizeLesson {
    prompt: u32,
    /// The token budget for the reply that goes with it.
    reply: u32,
    until: DateTime<Utc>,
}

#[derive(Debug, Default)]
pub(super) struct AcceptedSize {
    /// The largest prompt that was answered.
    worked: u32,
    /// The context size that replies are fitted to, whether stated by the provider or guessed, and when it expires.
    stated: Option<(u32, DateTime<Utc>)>,
    lasting: Option<SizeLesson>,
    /// A short-lived limit, learned from a prompt that was mostly one message. Such a prompt says little about other
    /// people's.
    passing: Option<SizeLesson>,
    /// The highest recent count of the provider's, in percent of the estimate, and when that expires.
    counted: Option<(u32, DateTime<Utc>)>,
}

impl AcceptedSize {
    /// Learns from an answered prompt, for which the provider has `counted` this many tokens.
    pub(super) fn accepted(&mut self, prompt: usize, counted: u64, now: DateTime<Utc>) {
        self.worked = self.worked.max(bounded(prompt));
        if bounded(prompt) <= PROMPT_TOKENS_MIN {
            return;
        }

        // Whole tens keep the size of a talk's prompts steady, and leave a margin for the next lines.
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
        self.worked > 0
    }

    /// The provider's count of tokens as a percentage of Parlor's estimate. It is 100 unless the provider recently counted more.
    fn counted_percent(&self, now: DateTime<Utc>) -> u32 {
        self.counted
            .filter(|(_, until)| now < *until)
            .map_or(100, |(provider_percent, _)| provider_percent)
    }

    /// The most that the provider is expected to count for a prompt of this estimate.
    pub(super) fn as_counted(&self, prompt: usize, now: DateTime<Utc>) -> usize {
        percent(bounded(prompt), self.counted_percent(now)) as usize
    }

    /// Learns from a refusal. Returns true if the same prompt can be sent again, because its reply now gets less space.
    pub(super) fn refused(
        &mut self,
        request: &RefusedRequest,
        stated: Option<StatedSize>,
        now: DateTime<Utc>,
    ) -> bool {
        let prompt = bounded(request.prompt);
        let mut reply = request.reply_wanted;
        let mut by_numbers = None;

        if let Some(stated) = stated {
            let budget = prompt_budget(stated.context, reply);
            reply = stated.context - budget;
            self.stated = Some((stated.context, now + STATED_FOR));
            // Leave a margin for the tokens that the chat template adds.
            lower(
                &mut self.lasting,
                percent(budget, 95),
                reply,
                now,
                STATED_FOR,
            );

            let fitting = percent(budget.min(in_our_measure(budget, request, stated)), 95);
            let less_reply = reply_budget(stated.context, request.prompt, request.reply_sent);
            if prompt <= fitting && less_reply < request.reply_sent {
                return true;
            }
            by_numbers = Some(fitting).filter(|fitting| *fitting < prompt);
        }

        if stated.is_none() && request.reply_sent > prompt.max(REPLY_TOKENS_USUAL) {
            // Most of the request was space for the reply, so reduce that instead of shortening the prompt.
            let context = prompt.midpoint(request.reply_sent);
            self.stated = Some((context, now + GUESSED_FOR));
            return true;
        }

        if prompt <= PROMPT_TOKENS_MIN {
            return false;
        }

        let next = by_numbers
            .unwrap_or_else(|| self.guess(prompt))
            .max(PROMPT_TOKENS_MIN);
        if request.last_turn > request.prompt / 2 {
            lower(&mut self.passing, next, reply, now, PASSING_FOR);
        } else {
            let holds_for = by_numbers.map_or(GUESSED_FOR, |_| STATED_FOR);
            lower(&mut self.lasting, next, reply, now, holds_for);
        }
        false
    }

    /// Guesses a size well below `refused`, and as close as possible to the largest size that has worked.
    fn guess(&self, refused: u32) -> u32 {
        self.worked.clamp(refused / 2, percent(refused, 85))
    }

    fn lesson(&self, now: DateTime<Utc>) -> Option<SizeLesson> {
        [self.lasting, self.passing]
            .into_iter()
            .flatten()
            .filter(|lesson| now < lesson.until)
            .min_by_key(|lesson| lesson.prompt)
    }

    pub(super) fn prompt_tokens_max(&self, now: DateTime<Utc>) -> Option<u32> {
        self.lesson(now).map(|lesson| lesson.prompt)
    }

    pub(super) fn stated_context(&self, now: DateTime<Utc>) -> Option<u32> {
        let (tokens, until) = self.stated?;
        (now < until).then_some(tokens)
    }

    /// Returns the context size by Parlor's estimate, given the size that was `known` before any refusal.
    pub(super) fn context_tokens(&self, known: Option<u32>, now: DateTime<Utc>) -> Option<u32> {
        let provider_percent = self.counted_percent(now) as usize;
        let known = known.map(|tokens| bounded(tokens as usize * 100 / provider_percent));
        let Some(lesson) = self.lesson(now) else {
            return known;
        };
        let learned = lesson.prompt.saturating_add(lesson.reply);
        match known {
            Some(known) => Some(known.min(learned)),
            // Prompts of an unknown size get the default limit, and a refusal must never make them longer than that.
            None => (lesson.prompt < Llm::default().context_tokens()).then_some(learned),
        }
    }
}

/// The part of a `context` that is left for the prompt.
pub(super) fn prompt_budget(context: u32, reply_wanted: u32) -> u32 {
    context - reply_wanted.min(context / REPLY_SHARE)
}

/// The tokens that a reply can have after a `prompt` in this `context`.
pub(super) fn reply_budget(context: u32, prompt: usize, wanted: u32) -> u32 {
    let left = context.saturating_sub(bounded(prompt));
    if wanted <= left {
        return wanted;
    }
    // The provider may count the prompt higher.
    percent(left, 75).max(context / REPLY_SHARE).min(wanted)
}

/// Converts the provider's `tokens` to Parlor's estimate, using the ratio between the two counts for this request.
fn in_our_measure(tokens: u32, request: &RefusedRequest, stated: StatedSize) -> u32 {
    let counted = stated
        .requested
        .map(|all| all.saturating_sub(request.reply_sent));
    match counted {
        Some(counted) if counted > PROMPT_TOKENS_MIN => {
            bounded((tokens as usize).saturating_mul(request.prompt) / counted as usize)
        }
        _ => tokens,
    }
}

/// Keeps the stricter of an old lesson and a new one.
fn lower(
    lesson: &mut Option<SizeLesson>,
    prompt: u32,
    reply: u32,
    now: DateTime<Utc>,
    holds_for: TimeDelta,
) {
    if lesson.is_none_or(|old| old.until <= now || prompt <= old.prompt) {
        let until = now + holds_for;
        *lesson = Some(SizeLesson {
            prompt,
            reply,
            until,
        });
    }
}

fn percent(tokens: u32, share: u32) -> u32 {
    bounded(tokens as usize * share as usize / 100)
}

fn bounded(tokens: usize) -> u32 {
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
        assert!(!size.refused(&chat(5_000), Some(stated), NOW));
        assert_eq!(size.prompt_tokens_max(NOW), Some(2_375));
    }

    #[test]
    fn a_refusal_without_numbers_temporarily_limits_prompts_to_a_size_that_worked() {
        let mut size = AcceptedSize::default();
        size.accepted(6_000, 5_000, NOW);
        size.refused(&chat(8_000), None, NOW);
        assert_eq!(size.prompt_tokens_max(NOW), Some(6_000));
        assert_eq!(size.context_tokens(Some(100_000), NOW), Some(7_000));
        assert_eq!(size.context_tokens(None, NOW), None);
        assert_eq!(size.prompt_tokens_max(NOW + GUESSED_FOR), None);
    }

    #[test]
    fn a_count_above_the_estimate_shrinks_a_known_context_for_a_while() {
        let mut size = AcceptedSize::default();
        size.accepted(1_000, 800, NOW);
        assert_eq!(size.context_tokens(Some(8_000), NOW), Some(8_000));

        size.accepted(1_000, 1_530, NOW);
        size.accepted(1_000, 800, NOW);
        assert_eq!(size.context_tokens(Some(8_000), NOW), Some(5_000));
        assert_eq!(size.as_counted(5_000, NOW), 8_000);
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
        size.refused(&line, None, NOW);
        assert_eq!(size.prompt_tokens_max(NOW), Some(1_500));
        assert_eq!(size.prompt_tokens_max(NOW + PASSING_FOR), None);
    }
}
