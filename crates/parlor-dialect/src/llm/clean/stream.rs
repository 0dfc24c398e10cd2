//! A reply that is shown while it grows, up to where nothing more of it can be shown.

use super::thoughts::{HINT_BYTES_MAX, Splitter, may_be_thought};
use super::{Speakers, clean, narration, roleplay, shape};
use crate::llm::model::ThinksAloud;

/// Bytes of a reply that are looked at as they come, besides those of the longest line: room for what
/// is cleaned away. What comes later is only in the whole line. Each word looks at all of it once
/// more, so this bounds the work.
const CLEANED_AWAY_BYTES_MAX: usize = 1 << 10;
/// Most bytes of a character in UTF-8.
const CHAR_BYTES_MAX: usize = 4;
/// The start of a sentence is held back as long as it may still turn out to be a name and a colon;
/// a name may have this many characters around it.
const AROUND_NAME_CHARS: usize = 12;
/// Signs whose partner may be still to come, and change what the words between them are.
const OPENERS: [char; 8] = ['*', '_', '[', '(', '（', '【', '<', '`'];

/// What a reply might go on with: more of a sentence, or of what is said between quotation marks. Where
/// neither would be in the line, nothing will be.
const MORE: [&str; 2] = [" x", " \"X.\""];
/// Signs without which no rule of cleaning ends a line that is not too long.
const ENDERS: [char; 6] = [':', '：', ']', '<', '>', '\n'];
/// Bytes without a sign of reasoning after which a reply of a model that may think aloud is none. Its
/// thoughts speak of the task long before.
const DOUBT_BYTES: usize = 4 << 10;

/// Bytes before which nothing is shown of a reply of a model that hardly thinks aloud.
const DOUBT_SHOWN_BYTES: usize = 160;

/// Cleans a reply in pieces. What has been shown is only ever added to; where that can't be, nothing
/// more is shown, and the whole line takes its place in the end.
#[derive(Debug)]
pub struct Stream<'s> {
    speakers: &'s Speakers,
    chars_max: usize,
    thinks: ThinksAloud,
    splitter: Splitter,
    /// What is said sounds like reasoning, as far as it was listened to.
    sounds_thought: bool,
    listened: usize,
    /// Bytes of what is said that were cleaned the last time.
    cleaned: usize,
    /// Bytes of it with which the line was not over yet.
    judged: usize,
    shown: String,
}

impl<'s> Stream<'s> {
    /// For a reply of this speaker, by a model of this kind.
    #[must_use]
    pub fn new(speakers: &'s Speakers, chars_max: usize, thinks: ThinksAloud) -> Self {
        Self {
            speakers,
            chars_max,
            thinks,
            splitter: Splitter::default(),
            sounds_thought: false,
            listened: 0,
            cleaned: 0,
            judged: 0,
            shown: String::new(),
        }
    }

    /// Takes the next piece of the reply; gives what can be shown because of it.
    pub fn feed(&mut self, piece: &str) -> Option<String> {
        self.splitter.feed(piece);
        self.listen();
        let said = self.splitter.said();
        let is_doubtful = match self.thinks {
            ThinksAloud::No => false,
            ThinksAloud::Hardly => said.len() < DOUBT_SHOWN_BYTES,
            ThinksAloud::Perhaps => true,
        } && !self.splitter.has_signs();
        if self.splitter.is_thinking() || is_doubtful || said.len() > self.bytes_max() {
            return None;
        }
        let settled = self.settled(said);
        if settled == self.cleaned {
            return None;
        }
        self.cleaned = settled;
        let settled = &said[..settled];
        let line = clean(settled, self.speakers, self.chars_max)?;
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

    /// What was shown.
    #[must_use]
    pub fn shown(&self) -> &str {
        &self.shown
    }

    /// The line, once it is over whatever the reply goes on with: it is as long as a line may be, somebody
    /// else speaks, or the turn has ended. `None` while more may come.
    #[must_use]
    pub fn ended(&mut self) -> Option<String> {
        let said = self.splitter.said();
        if self.splitter.is_over() {
            return clean(said, self.speakers, self.chars_max);
        }
        let is_doubtful = self.thinks != ThinksAloud::No
            && !self.splitter.has_signs()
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
        let line = clean(text, self.speakers, self.chars_max)?;
        if self.may_think(&line) {
            return None;
        }
        let is_longer = |more: &&str| {
            let longer = format!("{text}{more}");
            clean(&longer, self.speakers, self.chars_max).as_ref() != Some(&line)
        };
        (!MORE.iter().any(is_longer)).then_some(line)
    }

    /// True while no sign has told whether this is reasoning and it sounds like that: it speaks of the task, or of the
    /// speaker by name, as few people do.
    fn may_think(&self, line: &str) -> bool {
        let is_odd = !self.speakers.is_roleplay() && self.speakers.are_named_in(line);
        !self.splitter.has_signs() && (self.sounds_thought || is_odd)
    }

    /// Listens to what has come.
    fn listen(&mut self) {
        let said = self.splitter.said();
        if said.len() < self.listened {
            // It was reasoning, and it is over.
            (self.cleaned, self.judged, self.listened) = (0, 0, 0);
            self.sounds_thought = false;
        }
        if self.sounds_thought || self.listened > self.bytes_max().max(DOUBT_BYTES) {
            return;
        }
        let from = said.floor_char_boundary(self.listened.saturating_sub(HINT_BYTES_MAX));
        let sounds_thought = may_be_thought(&said[from..]);
        self.listened = said.len();
        self.sounds_thought = sounds_thought;
    }

    fn bytes_max(&self) -> usize {
        self.chars_max
            .saturating_mul(CHAR_BYTES_MAX)
            .saturating_add(CLEANED_AWAY_BYTES_MAX)
    }

    /// Up to where what has come will not change its meaning any more.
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
        // Past half of the limit a line may be cut at any end of a sentence.
        let is_open = text[sentence..].chars().count() > held_chars
            && !text[sentence..].contains([':', '：'])
            && text.chars().count() <= self.chars_max / 2;
        let end = if is_open { words } else { sentence };
        // What stands between quotation marks may turn out to be all that is said.
        let text = &said[..end];
        let text = text[..narration::speech_begins(text).unwrap_or(end)].trim_end();
        text[..undecided(text).unwrap_or(text.len())]
            .trim_end()
            .len()
    }
}

/// Where the words begin whose meaning is still open: behind a sign that has no partner yet, or
/// between two with nothing after them.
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
    open.or(at_end.map(|(start, _)| (start, ' ')))
        .map(|(start, _)| start)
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
