//! Turns a model's raw output into what a character says.
//!
//! ```text
//! pieces ── thoughts ──┬── answer   to a person: as it was written, up to another's turn
//!                      └── spoken   among characters: one short line of speech
//! ```
//!
//! # What to notice
//! - All cleaning goes through [`Stream`]. A complete reply is cleaned by feeding it as one piece.
//! - The work is linear in the reply's length, because any text that is held back has a bounded length.
//! - Nothing here decides what happens. Even a line that could not be cleaned is only text.

mod answer;
mod beginning;
mod copies;
mod doubt;
mod labels;
mod markers;
mod marks;
mod mentions;
mod narration;
mod shape;
mod spoken;
mod stream;
mod surroundings;
mod thoughts;
mod turns;

pub(crate) use copies::{NOT_HEARD_BY, NOTE_BEGINS, PromptMarks, SAID_TO, WHISPERS_TO};
pub use labels::{CastNames, Speakers};
pub(crate) use markers::THINK;
pub(crate) use shape::{is_colon, is_hidden, is_shaped};
pub use stream::Stream;
pub(crate) use surroundings::INDENT_MIN;
pub(crate) use thoughts::Thoughts;
pub(crate) use turns::{begins_with_figure, sounds_spoken};

use super::model::ThinksAloud;
use parlor_model::text::words::ends_sentence;

/// Returns what the speaker says in a reply, in at most `chars_max` characters, or `None` if they say nothing.
pub fn clean(reply: &str, speakers: &Speakers, chars_max: usize) -> Option<String> {
    Stream::new(speakers, chars_max, ThinksAloud::default()).finish(reply, false)
}

/// Gives an ending to the line of a truncated reply: its last complete sentence if that keeps half of it, otherwise
/// a whole word and an ellipsis. The result still starts with `shown`.
pub fn broken_off(line: &str, shown: &str, chars_max: usize) -> String {
    let ended = shape::broken_off(line, chars_max);
    if ended.starts_with(shown) {
        ended
    } else if shown.ends_with(ends_sentence) {
        shown.to_owned()
    } else {
        format!("{shown}…")
    }
}

/// True if a truncated reply contains only reasoning, closed or not. A reply without markers counts as unfinished
/// reasoning if the model is known to begin with reasoning, or if the text begins with talk about its task.
pub(super) fn is_all_thought(reply: &str, begins_with_thoughts: bool) -> bool {
    let splitter = thoughts::split(reply);
    if !splitter.has_words() {
        return true;
    }
    !splitter.has_markers()
        && (begins_with_thoughts || doubt::begins_with_task(splitter.answer_so_far()))
}

/// Returns the reply without its reasoning and without the white space that separates the answer from it. Nothing else
/// is changed.
pub fn without_reasoning(reply: &str) -> String {
    thoughts::without_reasoning(reply)
}

/// The reply without its reasoning, as one line.
pub(super) fn as_plain_line(reply: &str) -> String {
    shape::visible(&marks::without_fences(&thoughts::without_reasoning(reply)))
}

/// The reasoning markers found in a reply.
pub(super) fn thoughts_of(reply: &str) -> Thoughts {
    thoughts::split(reply).thoughts()
}
