//! One line of speech, as characters say to each other: without labels, narration, stage directions and Markdown.
//!
//! Whether words are speech or narration can depend on the end of the line, so a growing line is cleaned again from its
//! start. That happens only when it has grown by a fraction of its length, which keeps the work linear.

use super::copies::NOTE_BEGINS;
use super::doubt::may_be_thought;
use super::labels::{self, Speakers};
use super::{marks, narration, shape, thoughts};
use parlor_model::text::words::ends_sentence;

/// How many bytes of the answer are processed. A line is far shorter.
const REPLY_BYTES_MAX: usize = 64 << 10;
/// Maximum number of cleaning passes. A reply that is still changing after that is rejected.
const PASSES_MAX: usize = 12;
/// A line is cleaned again when it has grown by 1/n.
const GROWTH_DIVISOR: usize = 4;
/// How many bytes beyond the maximum line length are processed while streaming, to allow for text that cleaning
/// removes. Anything later only appears in the final line.
const CLEANED_AWAY_BYTES_MAX: usize = 1 << 10;
/// Maximum bytes per character in UTF-8.
const CHAR_BYTES_MAX: usize = 4;
/// The start of a sentence is held back while it could still be a name and a colon. This many characters are allowed
/// around the name.
const AROUND_NAME_CHARS: usize = 12;
/// Opening marks whose closing mark may still arrive and change the meaning of the enclosed words.
const OPENERS: [char; 8] = ['*', '_', '[', '(', '（', '【', '<', '`'];
/// Trial continuations of a reply: more of a sentence, and more quoted speech. If neither would end up in the line,
/// nothing will.
const TRIAL_CONTINUATIONS: [&str; 2] = [" x", " \"X.\""];
/// Cleaning can only end a line within the length limit if it contains one of these characters.
const LINE_ENDING_CHARS: [char; 6] = [':', '：', ']', '<', '>', '\n'];

/// Cleans a growing answer into one line of speech.
#[derive(Debug)]
pub(super) struct SpokenLine<'s> {
    speakers: &'s Speakers,
    chars_max: usize,
    /// How many bytes the answer had when it was last cleaned.
    cleaned_bytes: usize,
    showable: String,
    /// The line, once nothing can be added to it.
    whole: Option<String>,
    /// The number of bytes that were read more than once.
    pub(super) bytes_reread: usize,
}

impl<'s> SpokenLine<'s> {
    pub(super) fn new(speakers: &'s Speakers, chars_max: usize) -> Self {
        Self {
            speakers,
            chars_max,
            cleaned_bytes: 0,
            showable: String::new(),
            whole: None,
            bytes_reread: 0,
        }
    }

    /// Cleans the answer so far. Unless the model marks its reasoning, the text may still turn out to be reasoning.
    pub(super) fn catch_up(&mut self, answer: &str, has_reasoning_markers: bool) {
        let bytes_max = self.chars_max.saturating_mul(CHAR_BYTES_MAX);
        let answer = shape::prefix(answer, bytes_max.saturating_add(CLEANED_AWAY_BYTES_MAX));
        if answer.len() <= self.cleaned_bytes + self.cleaned_bytes / GROWTH_DIVISOR {
            return;
        }

        self.cleaned_bytes = answer.len();
        self.bytes_reread += answer.len();
        if !has_reasoning_markers && may_be_thought(answer) {
            return;
        }

        // People rarely say their own name, so a line that has it is held back as possible reasoning.
        let is_speech =
            |line: &String| has_reasoning_markers || !self.speakers.is_speaker_named_in(line);
        let stable = self.stable_prefix(answer);
        let stable_line = self.clean(stable).filter(is_speech);
        self.whole = self.final_line(answer).filter(is_speech);
        if let Some(line) = stable_line {
            // An ellipsis that the length limit has added is not shown early, because the line may yet be cut
            // elsewhere.
            let is_cut = line.ends_with('…') && stable.chars().count() > self.chars_max;
            if !is_cut {
                self.showable = line;
            }
        }
    }

    pub(super) fn showable(&self) -> &str {
        &self.showable
    }

    pub(super) fn whole(&self) -> Option<&str> {
        self.whole.as_deref()
    }

    /// Extracts the line from an answer, or returns `None` if it has no speech by this speaker. Cleaning the result
    /// again does not change it.
    pub(super) fn clean(&self, answer: &str) -> Option<String> {
        let mut line = self.clean_once(shape::prefix(answer, REPLY_BYTES_MAX));
        for _ in 0..PASSES_MAX {
            let next = self.clean_once(&thoughts::without_reasoning(&line));
            if next == line {
                return shape::has_words(&line).then_some(line);
            }
            line = next;
        }
        None
    }

    /// Runs every cleaning step once.
    fn clean_once(&self, text: &str) -> String {
        let speakers = self.speakers;
        let text = text.split(NOTE_BEGINS).next().unwrap_or_default();
        let line = labels::own_lines(&marks::without_fences(text), speakers);
        let line = shape::visible(&line);
        let line = labels::until_others(&line, speakers);
        let line = marks::without_emphasis(line);
        let line = narration::quoted_speech(&line, speakers).unwrap_or(line);
        let line = marks::without_directions(&line, &|sentence| {
            narration::narrates_speaker(sentence, speakers)
        });
        let line = marks::unwrapped(&line);
        shape::limited(line.trim(), self.chars_max)
    }

    /// Returns the line if no continuation can change it, because it has reached the length limit or someone else has
    /// begun to speak.
    fn final_line(&self, answer: &str) -> Option<String> {
        // The last word may be incomplete, and so may whatever follows an open mark.
        let text = &answer[..answer.rfind(char::is_whitespace)?];
        let text = text[..undecided_from(text).unwrap_or(text.len())].trim_end();
        let may_be_over = text.contains(LINE_ENDING_CHARS) || text.chars().count() > self.chars_max;
        if !may_be_over {
            return None;
        }

        let line = self.clean(text)?;
        let can_change = TRIAL_CONTINUATIONS
            .iter()
            .any(|more| self.clean(&format!("{text}{more}")).as_ref() != Some(&line));
        (!can_change).then_some(line)
    }

    /// Returns the prefix of `answer` whose meaning can no longer change.
    fn stable_prefix<'t>(&self, answer: &'t str) -> &'t str {
        let held_chars = self.speakers.longest_chars() + AROUND_NAME_CHARS;
        let words_end = answer.rfind(char::is_whitespace).unwrap_or(0);
        let text = &answer[..words_end];
        let sentence_start = text
            .rmatch_indices(|c| ends_sentence(c) || c == '\n')
            .next()
            .map_or(0, |(at, sign)| at + sign.len());

        // The unfinished sentence is stable up to its last word once it is too long to be a label. But in the second
        // half of the length limit, the line may be cut at any sentence end, so only complete sentences are stable
        // there.
        let is_sentence_stable = text[sentence_start..].chars().count() > held_chars
            && !text[sentence_start..].contains([':', '：'])
            && text.chars().count() <= self.chars_max / 2;
        let end = if is_sentence_stable {
            words_end
        } else {
            sentence_start
        };

        // Quoted text may turn out to be the only speech in the reply.
        let text = &answer[..end];
        let text = text[..narration::speech_begins(text).unwrap_or(end)].trim_end();
        text[..undecided_from(text).unwrap_or(text.len())].trim_end()
    }
}

/// The offset from which the meaning is still undecided: an unclosed mark, or a closed pair with nothing after it.
fn undecided_from(text: &str) -> Option<usize> {
    let mut open: Option<(usize, char)> = None;
    let mut last_pair = None;
    for (at, c) in text.char_indices() {
        open = match open {
            None if OPENERS.contains(&c) => Some((at, closing_mark(c))),
            Some((start, close)) if c == close => {
                last_pair = Some((start, at + c.len_utf8()));
                None
            }
            other => other,
        };
    }

    let pair_at_end = last_pair
        .filter(|(_, end)| *end == text.len())
        .map(|(start, _)| start);
    open.map(|(start, _)| start).or(pair_at_end)
}

fn closing_mark(open: char) -> char {
    match open {
        '[' => ']',
        '(' => ')',
        '（' => '）',
        '【' => '】',
        '<' => '>',
        same => same,
    }
}
