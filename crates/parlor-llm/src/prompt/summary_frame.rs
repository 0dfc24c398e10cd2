//! The tags in which a model is asked to frame a summary. They tell a summary from a refusal, whatever its words or
//! language.

use crate::clean;
use crate::tokens::{estimate, head};
use parlor_model::text::words::ends_sentence;

/// A small model follows this wording more often than an example of the frame.
pub(super) const FRAME_RULE: &str = "Begin your reply with <summary> and end it with </summary>.";
const OPENING: &str = "<summary>";
const CLOSING: &str = "</summary>";
/// An update has at least 1/n of the length of the summary that it replaces.
const KEPT_SHARE: usize = 3;

/// Reads the replies to one request for a summary.
pub(crate) struct SummaryReader {
    tokens_min: usize,
    tokens_max: usize,
    is_first_reply: bool,
}

impl SummaryReader {
    /// Expects an update of the summary `old_summary`, of at most `tokens_max` tokens.
    pub(crate) fn new(old_summary: &str, tokens_max: usize) -> Self {
        Self {
            tokens_min: estimate(old_summary).min(tokens_max / 2) / KEPT_SHARE,
            tokens_max,
            is_first_reply: true,
        }
    }

    /// Returns the summary, or what is wrong with the reply. Cutting a summary loses its latest events, so the model gets
    /// one chance to shorten it.
    pub(crate) fn read(&mut self, reply: &str) -> Result<String, String> {
        let may_cut = !self.is_first_reply;
        self.is_first_reply = false;
        let plain = clean::as_plain_line(framed(reply).unwrap_or_default());
        let summary = plain.trim();
        if summary.is_empty() {
            return Err(format!("it has no summary between {OPENING} and {CLOSING}"));
        }
        if estimate(summary) < self.tokens_min {
            return Err("it leaves out most of what was known so far".to_owned());
        }

        match head(summary, self.tokens_max) {
            kept if kept.len() == summary.len() => Ok(kept.to_owned()),
            kept if may_cut => Ok(whole_sentences(kept).to_owned()),
            // Ask for a fifth less than fits, since models count badly.
            kept => Err(format!(
                "it is too long, and must have at most {} characters",
                kept.chars().count() * 4 / 5
            )),
        }
    }
}

/// The text in the frame. Small models forget to close it, so a frame that begins a line may run to the end.
fn framed(reply: &str) -> Option<&str> {
    let lower = reply.to_ascii_lowercase();
    let closing = lower.rfind(CLOSING);
    let start = lower[..closing.unwrap_or(lower.len())].rfind(OPENING)?;

    let before = lower[..start].trim_end_matches([' ', '*']);
    let begins_line = before.is_empty() || before.ends_with('\n');
    let ends_reply =
        closing.is_some_and(|at| !lower[at + CLOSING.len()..].contains(char::is_alphanumeric));
    let text = &reply[start + OPENING.len()..closing.unwrap_or(reply.len())];
    // A refusal may quote the rule, as in "I can't put it between <summary> and </summary>."
    let is_quoted_rule = FRAME_RULE.contains(text);
    ((begins_line || ends_reply) && !is_quoted_rule).then_some(text)
}

/// Removes the unfinished sentence at the end of a text, unless that is most of the text.
fn whole_sentences(cut: &str) -> &str {
    let finished = cut.trim_end_matches(|c| !ends_sentence(c));
    if finished.len() > cut.len() / 2 {
        finished
    } else {
        cut
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn first(reply: &str) -> Option<String> {
        SummaryReader::new("", 100).read(reply).ok()
    }

    #[test]
    fn only_what_is_in_the_frame_is_a_summary() {
        for reply in [
            "<summary>Oda left.</summary>",
            "<Summary>\nOda left.",
            "Here it is: <summary>Oda left.</summary>",
            "```xml\n<summary>Oda left.</summary>\n```\nAnything else?",
        ] {
            assert_eq!(first(reply).as_deref(), Some("Oda left."), "{reply}");
        }

        for reply in [
            "I can't update this summary, because the latest scene with Oda is explicit.",
            "Я не буду пересказывать эту сцену.",
            "I won't write a <summary> of this scene.",
            "I can't put that between <summary> and </summary>.",
            "<summary></summary>",
        ] {
            assert_eq!(first(reply), None, "{reply}");
        }
    }

    #[test]
    fn an_update_keeps_much_of_the_old_length() {
        let before = "Oda sold the boat. ".repeat(40);
        let read =
            |summary: &str| SummaryReader::new(&before, 400).read(&format!("<summary>{summary}"));

        assert!(read("I'd rather not go into this scene with Oda.").is_err());
        assert!(read(&before[..before.len() / 2]).is_ok());
    }

    #[test]
    fn a_long_summary_is_sent_back_once_and_then_cut_after_a_sentence() {
        let mut reader = SummaryReader::new("", 12);
        let reply = format!("<summary>{}</summary>", "Oda sold the boat. ".repeat(5));

        assert!(reader.read(&reply).unwrap_err().contains("too long"));
        assert_eq!(
            reader.read(&reply).unwrap(),
            "Oda sold the boat. Oda sold the boat."
        );
    }
}
