//! The parts of a prompt that scripted dialects respond to, or put into their lines.

use parlor_model::text::shorten;
use parlor_world::{Prompt, Purpose};
use std::borrow::Cow;
use unicode_segmentation::UnicodeSegmentation;

/// Maximum length of other people's words inside a line, in characters.
pub(crate) const QUOTE_CHARS_MAX: usize = 90;
/// A single sentence is quoted whole up to this length.
const SENTENCE_CHARS_MAX: usize = 240;
const QUOTE_MARKS: [char; 6] = ['"', '“', '”', '„', '«', '»'];

/// The line that is answered, commented on or passed on; for an opening, the topic.
pub(crate) fn heard(prompt: &Prompt) -> Option<&str> {
    match &prompt.purpose {
        Purpose::Open => prompt.topic.as_deref(),
        Purpose::Gossip(quote) => Some(&quote.text),
        Purpose::Reply | Purpose::Aside => prompt.line_to_answer().map(|line| line.text.as_str()),
    }
}

/// Who is spoken to: "Ross, Rachel and Joey". Without addressees, whoever spoke last.
pub(crate) fn addressees(prompt: &Prompt) -> Option<Cow<'_, str>> {
    match prompt.to.as_slice() {
        [] => prompt
            .line_to_answer()
            .map(|line| Cow::Borrowed(line.from.as_str())),
        [one] => Some(Cow::Borrowed(one.as_str())),
        [many @ .., last] => Some(Cow::Owned(format!("{} and {last}", many.join(", ")))),
    }
}

/// Prepares text for use inside double quotes. A long text, or one with a quotation of its own, is reduced to whole
/// sentences. Only if it has none to offer is it cut, and its quotes made single.
pub(crate) fn in_quotes(text: &str) -> Cow<'_, str> {
    match quotable(text) {
        Some(sentences) => Cow::Borrowed(sentences),
        None => Cow::Owned(shorten(text.trim(), QUOTE_CHARS_MAX).replace(QUOTE_MARKS, "'")),
    }
}

/// The longest run of whole sentences in `text` that is short enough to quote, or else one longer sentence. Sentences
/// that contain a quotation, or are part of one, don't count.
pub(crate) fn quotable(text: &str) -> Option<&str> {
    let text = text.trim().trim_end_matches([',', ';', ':']);
    if !text.contains(QUOTE_MARKS) && text.chars().count() <= QUOTE_CHARS_MAX {
        return Some(text);
    }

    let mut runs = Vec::new();
    let mut run_starts = Vec::new();
    let mut is_inside_quotation = false;
    let mut follows_quotation = false;
    for (at, sentence) in text.split_sentence_bound_indices() {
        let marks = sentence.matches(QUOTE_MARKS).count();
        // After "…!" the same sentence may go on, in lower case.
        let continues_quoting_sentence =
            follows_quotation && sentence.starts_with(char::is_lowercase);
        follows_quotation = is_inside_quotation || marks > 0;
        // An odd number of marks opens or closes a quotation.
        is_inside_quotation ^= marks % 2 == 1;
        if follows_quotation || continues_quoting_sentence {
            run_starts.clear();
            continue;
        }

        let end = at + sentence.len();
        // The first start that is left gives the longest run that ends here and is short enough.
        run_starts.retain(|start| text[*start..end].trim().chars().count() <= QUOTE_CHARS_MAX);
        run_starts.push(at);
        runs.push(text[run_starts[0]..end].trim());
    }

    runs.retain(|run| {
        run.chars().count() <= SENTENCE_CHARS_MAX && run.contains(char::is_alphanumeric)
    });
    runs.into_iter().max_by_key(|run| run.chars().count())
}

/// Prepares text for use inside a sentence: removes its trailing punctuation, and shortens it.
pub(crate) fn in_a_sentence(text: &str) -> Cow<'_, str> {
    let bare = text.trim().trim_end_matches(['.', ',', ';', ':', '!', '?']);
    if bare.chars().nth(QUOTE_CHARS_MAX).is_none() {
        Cow::Borrowed(bare)
    } else {
        Cow::Owned(shorten(bare, QUOTE_CHARS_MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quote_is_whole_sentences_without_a_quotation() {
        let long = "She says that the shy one is going to the museum with him, and that nobody may ever hear of it.";
        for (text, quote) in [
            ("No. Never!", Some("No. Never!")),
            (&format!("Listen. {long} Really."), Some(long)),
            (
                "Ross said \"Go away. Now!\" and left. Can you believe it? Me neither.",
                Some("Can you believe it? Me neither."),
            ),
            ("Er sagte „Nein.“ Das war gemein.", Some("Das war gemein.")),
            ("Ross said \"Go away.\"", None),
            (&"on and ".repeat(50), None),
        ] {
            assert_eq!(quotable(text), quote, "{text}");
        }
    }
}
