//! The parts of a prompt that scripted dialects respond to, or put into their lines.

use parlor_model::text::shorten;
use parlor_model::{Prompt, Purpose};
use std::borrow::Cow;

/// Maximum length of other people's words inside a line, in characters.
pub(crate) const QUOTE_CHARS_MAX: usize = 90;

/// The line that is answered, commented on or passed on; for an opening, the topic.
pub(crate) fn heard(prompt: &Prompt) -> Option<&str> {
    match &prompt.purpose {
        Purpose::Open => prompt.topic.as_deref(),
        Purpose::Gossip(quote) => Some(&quote.text),
        Purpose::Reply | Purpose::Aside => prompt.heard().map(|line| line.text.as_str()),
    }
}

/// Who is spoken to: "Ross, Rachel and Joey". Without addressees, whoever spoke last.
pub(crate) fn addressees(prompt: &Prompt) -> Option<Cow<'_, str>> {
    match prompt.to.as_slice() {
        [] => prompt.heard().map(|line| Cow::Borrowed(line.from.as_str())),
        [one] => Some(Cow::Borrowed(one.as_str())),
        [many @ .., last] => Some(Cow::Owned(format!("{} and {last}", many.join(", ")))),
    }
}

/// Prepares text for use inside double quotes: shortens it and makes its own quotes single.
pub(crate) fn in_quotes(text: &str) -> Cow<'_, str> {
    let bare = text.trim().trim_end_matches([',', ';', ':']);
    if bare.contains(['"', '“', '”']) || bare.chars().nth(QUOTE_CHARS_MAX).is_some() {
        Cow::Owned(shorten(bare, QUOTE_CHARS_MAX).replace(['"', '“', '”'], "'"))
    } else {
        Cow::Borrowed(bare)
    }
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
