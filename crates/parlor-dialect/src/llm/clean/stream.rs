//! Shows a reply while it streams in, for as long as more of it can be shown.

use super::thoughts::{HINT_BYTES_MAX, Splitter, may_be_thought};
use super::{Speakers, broken_off, clean, narration, roleplay, shape};
use crate::llm::model::ThinksAloud;

/// How many bytes beyond the maximum line length are processed while streaming, to allow for text that cleaning
/// removes. Anything later only appears in the final line. Each new word reprocesses the whole text, so this bounds
/// the work.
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
const MORE: [&str; 2] = [" x", " \"X.\""];
/// Cleaning can only end a line within the length limit if it contains one of these characters.
const ENDERS: [char; 6] = [':', '：', ']', '<', '>', '\n'];
/// After this many bytes without a reasoning marker, a reply from a model that may think aloud counts as speech.
/// Reasoning would have mentioned the task long before.
const DOUBT_BYTES: usize = 4 << 10;

/// For a model that rarely thinks aloud, nothing is shown until the reply has this many bytes.
const DOUBT_SHOWN_BYTES: usize = 160;

/// Cleans a reply incrementally. Text that has been shown is only ever appended to. If that is impossible, nothing
/// more is shown, and the final line replaces it at the end.
#[derive(Debug)]
pub struct Stream<'s> {
    speakers: &'s Speakers,
    chars_max: usize,
    thinks: ThinksAloud,
    splitter: Splitter,
    /// Whether the text checked so far sounds like reasoning.
    sounds_like_thought: bool,
    checked: usize,
    /// How many bytes of the answer were cleaned last time.
    cleaned: usize,
    /// The length of the answer, in bytes, when the line was last found to be unfinished.
    judged: usize,
    shown: String,
}

impl<'s> Stream<'s> {
    /// Creates a stream for a reply by this speaker, from a model of this kind.
    pub fn new(speakers: &'s Speakers, chars_max: usize, thinks: ThinksAloud) -> Self {
        Self {
            speakers,
            chars_max,
            thinks,
            splitter: Splitter::default(),
            sounds_like_thought: false,
            checked: 0,
            cleaned: 0,
            judged: 0,
            shown: String::new(),
        }
    }

    /// Forgets the reply so far, because it is requested again.
    pub(in crate::llm) fn restart(&mut self) {
        *self = Self::new(self.speakers, self.chars_max, self.thinks);
    }

    /// The line in `text`, by this stream's speaker and limit.
    pub(in crate::llm) fn clean(&self, text: &str) -> Option<String> {
        clean(text, self.speakers, self.chars_max)
    }

    /// Gives an ending to the line of a truncated reply. The result still starts with what was shown.
    pub(in crate::llm) fn broken_off(&self, line: &str) -> String {
        broken_off(line, &self.shown, self.chars_max)
    }

    /// Adds the next piece of the reply and returns any new text that can be shown.
    pub fn feed(&mut self, piece: &str) -> Option<String> {
        self.splitter.feed(piece);
        self.check_for_thoughts();
        let said = self.splitter.said();
        let is_doubtful = match self.thinks {
            ThinksAloud::No => false,
            ThinksAloud::Hardly => said.len() < DOUBT_SHOWN_BYTES,
            ThinksAloud::Perhaps => true,
        } && !self.splitter.has_markers();
        if self.splitter.is_thinking() || is_doubtful || said.len() > self.bytes_max() {
            return None;
        }
        let settled = self.settled(said);
        if settled == self.cleaned {
            return None;
        }
        self.cleaned = settled;
        let settled = &said[..settled];
        let line = self.clean(settled)?;
        if self.may_think(&line) {
            return None;
        }
        let is_cut = line.ends_with('…') && settled.chars().count() > self.chars_max;
        let more = line
            .strip_prefix(&self.shown)
            .filter(|more| !more.is_empty() && !is_cut)?;
        let more = more.to_owned();
        self.shown.push_str(&more);
        Some(more)
    }

    pub fn shown(&self) -> &str {
        &self.shown
    }

    /// Returns the line once no continuation can change it: it has reached the length limit, someone else speaks, or
    /// the turn has ended. `None` while it may still grow.
    #[must_use]
    pub fn ended(&mut self) -> Option<String> {
        let said = self.splitter.said();
        if self.splitter.is_over() {
            return self.clean(said);
        }
        let is_doubtful = self.thinks != ThinksAloud::No
            && !self.splitter.has_markers()
            && said.len() < DOUBT_BYTES;
        if is_doubtful || self.splitter.is_thinking() {
            return None;
        }
        let said = shape::prefix(said, self.bytes_max());
        if said.len() == self.judged {
            return None;
        }
        self.judged = said.len();
        let words = said.rfind(char::is_whitespace)?;
        let text = &said[..words];
        let text = text[..undecided(text).unwrap_or(text.len())].trim_end();
        let may_be_over = text.contains(ENDERS) || text.chars().count() > self.chars_max;
        if !may_be_over {
            return None;
        }
        let line = self.clean(text)?;
        if self.may_think(&line) {
            return None;
        }
        let is_longer = |more: &&str| self.clean(&format!("{text}{more}")).as_ref() != Some(&line);
        (!MORE.iter().any(is_longer)).then_some(line)
    }

    /// True if there is no marker yet and the text sounds like reasoning: it talks about the task, or names its own
    /// speaker, which people rarely do.
    fn may_think(&self, line: &str) -> bool {
        let is_odd = !self.speakers.is_roleplay() && self.speakers.are_named_in(line);
        !self.splitter.has_markers() && (self.sounds_like_thought || is_odd)
    }

    /// Checks whether the newly received text sounds like reasoning.
    fn check_for_thoughts(&mut self) {
        let said = self.splitter.said();
        if said.len() < self.checked {
            // The earlier text turned out to be reasoning, which has now ended.
            (self.cleaned, self.judged, self.checked) = (0, 0, 0);
            self.sounds_like_thought = false;
        }
        if self.sounds_like_thought || self.checked > self.bytes_max().max(DOUBT_BYTES) {
            return;
        }
        let from = said.floor_char_boundary(self.checked.saturating_sub(HINT_BYTES_MAX));
        self.sounds_like_thought = may_be_thought(&said[from..]);
        self.checked = said.len();
    }

    fn bytes_max(&self) -> usize {
        self.chars_max
            .saturating_mul(CHAR_BYTES_MAX)
            .saturating_add(CLEANED_AWAY_BYTES_MAX)
    }

    /// The length of the prefix whose meaning can no longer change.
    fn settled(&self, said: &str) -> usize {
        let held_chars = self.speakers.longest_chars() + AROUND_NAME_CHARS;
        if self.speakers.is_roleplay() {
            return roleplay::settled(said, held_chars);
        }
        let words = said.rfind(char::is_whitespace).unwrap_or(0);
        let text = &said[..words];
        let sentence = text
            .rmatch_indices(|c| shape::ends_sentence(c) || c == '\n')
            .next()
            .map_or(0, |(at, sign)| at + sign.len());
        // Beyond half of the limit, the line may be cut at any sentence end.
        let is_open = text[sentence..].chars().count() > held_chars
            && !text[sentence..].contains([':', '：'])
            && text.chars().count() <= self.chars_max / 2;
        let end = if is_open { words } else { sentence };
        // Quoted text may turn out to be the only speech in the reply.
        let text = &said[..end];
        let text = text[..narration::speech_begins(text).unwrap_or(end)].trim_end();
        text[..undecided(text).unwrap_or(text.len())]
            .trim_end()
            .len()
    }
}

/// The offset from which the meaning is still undecided: an unclosed mark, or a closed pair with nothing after it.
fn undecided(text: &str) -> Option<usize> {
    let mut open: Option<(usize, char)> = None;
    let mut last = None;
    for (at, c) in text.char_indices() {
        open = match open {
            None if OPENERS.contains(&c) => Some((at, partner(c))),
            Some((start, close)) if c == close => {
                last = Some((start, at + c.len_utf8()));
                None
            }
            other => other,
        };
    }
    let at_end = last.filter(|(_, end)| *end == text.len());
    let closed = at_end.map(|(start, _)| start);
    open.map(|(start, _)| start).or(closed)
}

fn partner(open: char) -> char {
    match open {
        '[' => ']',
        '(' => ')',
        '（' => '）',
        '【' => '】',
        '<' => '>',
        same => same,
    }
}
