//! Turns a model's raw output into one line of speech.
//!
//! Models put names before lines, quotation marks around them and stage directions between them, and go on to write
//! other speakers' lines. All of that is removed here, leaving one line within the requested length, or nothing. In
//! role-play the formatting is kept ([`roleplay`]).
//!
//! # What to notice
//! - Cleaning a clean line changes nothing: the steps are repeated until the line is stable.
//! - Nothing here decides what happens. Even a line that could not be cleaned is only text.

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

/// How many bytes of the answer are processed. A line is far shorter.
const REPLY_BYTES_MAX: usize = 64 << 10;
/// Maximum number of cleaning passes. A reply that is still changing after that is rejected.
const PASSES_MAX: usize = 12;

/// Returns one line of speech of at most `chars_max` characters, or `None` if the reply contains no speech by this
/// speaker.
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

/// Gives an ending to the line of a truncated reply: its last complete sentence if that keeps half of it, otherwise
/// a whole word and an ellipsis. The result still starts with `shown`.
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

/// True if a truncated reply contains only reasoning, closed or not. A reply without markers counts as unfinished
/// reasoning if the model starts reasoning implicitly (`begins`) or the text talks about its task.
pub(super) fn is_all_thought(reply: &str, begins: bool) -> bool {
    let splitter = thoughts::split(reply);
    let said = splitter.said();
    let is_unclosed = || !splitter.has_markers() && (begins || thoughts::speaks_of_task(said));
    said.trim().is_empty() || is_unclosed()
}

/// The reply without its reasoning. Nothing else is changed.
pub fn without_reasoning(reply: &str) -> String {
    thoughts::without(reply).into_owned()
}

/// The reply without its reasoning, as one line.
pub(super) fn plain(reply: &str) -> String {
    shape::visible(&thoughts::without(reply))
}

/// The reasoning markers found in a reply.
pub(super) fn thoughts_of(reply: &str) -> Thoughts {
    thoughts::split(reply).thoughts()
}

/// Runs every cleaning step once.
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
    let is_narration = |sentence: &str| narration::narrates_speaker(sentence, speakers);
    let line = marks::without_directions(&line, &is_narration);
    let line = marks::unwrapped(&line);
    shape::limited(line.trim(), chars_max)
}
