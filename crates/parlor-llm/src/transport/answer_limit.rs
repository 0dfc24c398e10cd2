//! Ends an answer at its own limit. A provider only knows the sum of that limit and the reasoning budget, so a model
//! could use that budget to go on talking.

use std::time::{Duration, Instant};

use crate::clean::{is_all_thought, without_reasoning};

/// The usual size of a token. An estimate that errs on the high side would cut answers well short of their limit.
const USUAL_TOKEN_BYTES: usize = 4;
/// How long the rest of an answer is still read, because the provider reports its tokens only at the end.
const READ_ON_FOR: Duration = Duration::from_secs(5);

pub(super) struct AnswerLimit {
    tokens_max: u32,
    bytes_max: usize,
    /// The model's replies begin with reasoning that has only an end marker.
    begins_with_thoughts: bool,
    /// A reply of up to this many bytes can't have reached the limit.
    safe_bytes: usize,
    /// Where the answer ends in the reply's text, and when that was found.
    reached: Option<(usize, Instant)>,
}

/// About how many tokens a text has.
pub(super) fn usual_tokens(text: &str) -> usize {
    text.len() / USUAL_TOKEN_BYTES
}

impl AnswerLimit {
    pub(super) fn new(tokens_max: u32, begins_with_thoughts: bool) -> Self {
        let bytes_max = tokens_max as usize * USUAL_TOKEN_BYTES;
        Self {
            tokens_max,
            bytes_max,
            begins_with_thoughts,
            safe_bytes: bytes_max,
            reached: None,
        }
    }

    /// Returns the part of the latest piece that is within the limit. The piece is the end of `text`, from `start` on.
    pub(super) fn admit<'t>(&mut self, text: &'t str, start: usize) -> &'t str {
        if self.reached.is_some() {
            return "";
        }
        if text.len() <= self.safe_bytes {
            return &text[start..];
        }

        let spoken = if is_all_thought(text, self.begins_with_thoughts) {
            0
        } else {
            without_reasoning(text).len()
        };
        if spoken <= self.bytes_max {
            // The text needn't be measured again until it has grown by what is left of the limit.
            self.safe_bytes = text.len().saturating_add(self.bytes_max - spoken);
            return &text[start..];
        }

        let end = text.floor_char_boundary(text.len() - (spoken - self.bytes_max));
        let within_limit = &text[start..end.max(start)];
        let kept = within_limit
            .rsplit_once(' ')
            .map_or(within_limit, |(whole_words, _)| whole_words);
        self.reached = Some((start + kept.len(), Instant::now()));
        kept
    }

    /// Corrects the limit, now that the provider has counted `spoken_tokens` in the whole `text`. If the tokens were
    /// larger than usual, more of the text is within the limit, and that part is returned. The limit is never lowered,
    /// because the answer has been shown already.
    pub(super) fn recount<'t>(&mut self, text: &'t str, spoken_tokens: u64) -> &'t str {
        if spoken_tokens == 0 {
            return "";
        }
        let Some(end) = self.end() else {
            return "";
        };
        let spoken_bytes = without_reasoning(text).len() as u64;
        let bytes_max = spoken_bytes * u64::from(self.tokens_max) / spoken_tokens;
        let bytes_max = usize::try_from(bytes_max).unwrap_or(usize::MAX);
        if bytes_max <= self.bytes_max {
            return "";
        }

        self.bytes_max = bytes_max;
        self.reached = None;
        self.admit(text, end)
    }

    /// Where the answer ends in the reply's text, if the text is longer.
    pub(super) fn end(&self) -> Option<usize> {
        self.reached.map(|(end, _)| end)
    }

    /// True once it is no longer worth waiting for the end of the reply.
    pub(super) fn is_overdue(&self) -> bool {
        self.reached
            .is_some_and(|(_, at)| at.elapsed() > READ_ON_FOR)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasoning_in_the_text_does_not_count_however_the_reply_is_divided() {
        let thought = format!("<think>{}</think>", "hm ".repeat(100));
        let reply = format!("{thought}{}", "ünd so on ".repeat(50));
        for size in [1, 3, 7, 50, reply.len()] {
            let mut limit = AnswerLimit::new(20, false);
            let mut shown = String::new();
            let mut start = 0;
            while start < reply.len() {
                let end = reply.ceil_char_boundary((start + size).min(reply.len()));
                shown += limit.admit(&reply[..end], start);
                start = end;
            }

            assert_eq!(limit.end(), Some(shown.len()));
            let spoken = shown.strip_prefix(&thought).unwrap();
            // A space at the end of a piece is not counted.
            assert!((70..=81).contains(&spoken.len()), "{size}: {spoken}");
        }
    }
}
