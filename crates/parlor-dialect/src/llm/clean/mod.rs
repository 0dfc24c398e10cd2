//! From what a model wrote to one line of speech.
//!
//! Models put names before lines, quotation marks around them, stage directions between them, and go
//! on with what the others say. All of that comes off here; what is left is one line, of at most as
//! many characters as asked for, or nothing. In role-play the form stays ([`roleplay`]).
//!
//! # What to notice
//! - Cleaning a clean line changes nothing: the steps are repeated until that is so.
//! - Nothing here decides what happens. Also a line that nobody could clean is only words.

mod labels;
mod markers;
mod marks;
mod narration;
mod roleplay;
mod shape;
mod stream;
mod thoughts;

pub use labels::{CastNames, Speakers};
pub use stream::Stream;
pub(in crate::llm) use thoughts::Thoughts;

/// Bytes of what is said that are looked at; a line is far shorter.
const REPLY_BYTES_MAX: usize = 64 << 10;
/// How often the steps are repeated. A reply that still changes then is none.
const PASSES_MAX: usize = 12;

/// One line of speech of at most `chars_max` characters, or `None` when nothing of the reply is
/// speech of this speaker.
#[must_use]
pub fn clean(reply: &str, speakers: &Speakers, chars_max: usize) -> Option<String> {
    let said = thoughts::without(reply);
    let mut line = once(shape::prefix(&said, REPLY_BYTES_MAX), speakers, chars_max);
    for _ in 0..PASSES_MAX {
        let next = once(&line, speakers, chars_max);
        if next == line {
            return shape::has_words(&line).then_some(line);
        }
        line = next;
    }
    None
}

/// A line whose reply broke off, as it was to end: with its last whole sentence where that leaves half of it, else
/// with a whole word and an ellipsis. What begins with `shown` goes on doing so.
#[must_use]
pub fn broken_off(line: &str, shown: &str, chars_max: usize) -> String {
    let ended = shape::broken_off(line, chars_max);
    if ended.starts_with(shown) {
        ended
    } else if shown.ends_with(shape::ends_sentence) {
        shown.to_owned()
    } else {
        format!("{shown}…")
    }
}

/// True when there is nothing but reasoning in a reply that broke off, closed or not. A model that `begins` with it
/// unseen, or that speaks of its task, was not done where no sign tells the end.
pub(super) fn is_all_thought(reply: &str, begins: bool) -> bool {
    let splitter = thoughts::split(reply);
    let said = splitter.said();
    let is_unclosed = || !splitter.has_signs() && (begins || thoughts::speaks_of_task(said));
    said.trim().is_empty() || is_unclosed()
}

/// What a reply says besides its reasoning, in one line.
pub(super) fn plain(reply: &str) -> String {
    shape::visible(&thoughts::without(reply))
}

/// The signs of reasoning in a reply.
pub(super) fn thoughts_of(reply: &str) -> Thoughts {
    thoughts::split(reply).thoughts()
}

/// Every step once.
fn once(text: &str, speakers: &Speakers, chars_max: usize) -> String {
    let text = thoughts::without(text);
    let text = roleplay::until_note(&text);
    if speakers.is_roleplay() {
        return shape::limited(&roleplay::own_paragraphs(text, speakers), chars_max);
    }
    let line = labels::own_lines(text, speakers);
    let line = shape::visible(&line);
    let line = labels::until_others(&line, speakers);
    let line = marks::without_emphasis(line);
    let line = narration::quoted_speech(&line, speakers).unwrap_or(line);
    let tells = |sentence: &str| narration::tells_of_speaker(sentence, speakers);
    let line = marks::without_directions(&line, &tells);
    let line = marks::unwrapped(&line);
    shape::limited(line.trim(), chars_max)
}
