//! Separates a model's answer from what it writes for itself: reasoning and message headers.

use super::Speakers;
use super::markers::{self, HeadEnd, Marker, MarkerMatch, OPENERS};
use super::mentions::{Found, Mentions};
use std::collections::BTreeSet;

/// How gpt-oss begins its reasoning and its answer if the server strips the markers.
const BARE_ANALYSIS: &str = "analysis";
const BARE_FINAL: &str = "assistantfinal";
/// How a model without markers begins its reasoning (Granite, Apriel), and its answer after that.
const BEGINNINGS: [&str; 3] = [
    "here is my thought process:",
    "here's my thought process:",
    "here are my reasoning steps:",
];
const ANSWERS: [&str; 3] = [BARE_FINAL, "here is my response:", "here's my response:"];
/// HTML's strikethrough tag. Its closing tag is also an end-of-turn marker.
const STRUCK: &str = "<s>";
/// The section name for reasoning without markers.
const UNMARKED: &str = "unmarked";
/// The section name for reasoning that is a separate message.
const MESSAGE: &str = "message";
/// Header words that mark a message as not spoken aloud.
const SILENT: [&str; 8] = [
    "analysis",
    "commentary",
    "self",
    "think",
    "thinking",
    "thought",
    "reasoning",
    "functions",
];
/// Header words that mark a message as another speaker's.
const OTHERS: [&str; 5] = ["user", "system", "developer", "tool", "human"];

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Thoughts {
    #[default]
    None,
    /// Markers show where the reasoning starts and ends.
    Marked,
    /// The chat template opens the reasoning, so only its end is marked.
    EndAlone,
}

/// The section of a reply that the next text belongs to.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum ReplySection {
    /// The answer.
    #[default]
    Said,
    /// The reasoning section with this name.
    Thought(&'static str),
    Head(HeadEnd),
    /// After a message. Only another message may follow.
    Between,
    /// After the end of the turn.
    Over,
}

/// Splits a reply one character at a time, so the result does not depend on how the reply was divided into pieces.
#[derive(Debug, Default)]
pub(super) struct Splitter {
    section: ReplySection,
    /// Text that may be a marker, followed by the characters that show whether it is meant as one.
    held: String,
    mentions: Mentions,
    /// The names of the tags that belong to the answer.
    asked_for: BTreeSet<String>,
    said: String,
    /// Where the first word of `said` begins.
    first_word: Option<usize>,
    /// A message header, or unmarked reasoning, in which the answer may start.
    unspoken: String,
    /// The answer was marked explicitly, so later text can't turn it into reasoning.
    is_answer: bool,
    thoughts: Thoughts,
    /// The first words have been checked against [`BEGINNINGS`].
    has_begun: bool,
    /// How many times the text so far has turned out not to be the answer.
    pub(super) discarded: usize,
    /// The number of bytes that were read more than once.
    pub(super) bytes_reread: usize,
}

impl Splitter {
    /// Creates a splitter for a speaker's reply. It may continue a line that has stopped inside code.
    pub(super) fn of(speakers: &Speakers) -> Self {
        Self {
            mentions: Mentions::within(speakers.continued().unwrap_or_default()),
            asked_for: speakers.sections().clone(),
            ..Self::default()
        }
    }

    pub(super) fn feed(&mut self, piece: &str) {
        for c in piece.chars() {
            if self.held.is_empty() && !OPENERS.contains(&c) {
                self.word(c);
            } else {
                self.held.push(c);
                self.resolve(false);
            }
        }
    }

    /// Ends the reply.
    pub(super) fn finish(&mut self) {
        self.resolve(true);
        // If no answer followed the words that seemed to open reasoning, they were the start of the answer.
        if self.section == ReplySection::Thought(UNMARKED)
            && !self.unspoken.starts_with(BARE_ANALYSIS)
        {
            self.said = std::mem::take(&mut self.unspoken);
            self.first_word = Some(0);
        }
        self.has_begun = true;
        self.section = ReplySection::Over;
    }

    /// The answer so far. It only grows, unless it is discarded.
    pub(super) fn said(&self) -> &str {
        if self.has_begun && self.first_word.is_some() {
            &self.said
        } else {
            ""
        }
    }

    /// True if it has words that are neither reasoning nor a header.
    pub(super) fn has_words(&self) -> bool {
        self.first_word.is_some()
    }

    /// True once the answer is complete.
    pub(super) fn is_over(&self) -> bool {
        self.section == ReplySection::Over
    }

    /// True once a marker has separated reasoning from the answer.
    pub(super) fn has_markers(&self) -> bool {
        self.thoughts != Thoughts::None
    }

    /// How the model marks its reasoning.
    pub(super) fn thoughts(&self) -> Thoughts {
        self.thoughts
    }

    /// Consumes the part of `held` that is now known to be a marker or text.
    fn resolve(&mut self, is_last: bool) {
        let mut held = std::mem::take(&mut self.held);
        while let Some(length) = self.take_first(&held, is_last) {
            held.drain(..length);
        }
        self.held = held;
    }

    /// Takes a marker or some text from the start of `held`, and returns its length.
    fn take_first(&mut self, held: &str, is_last: bool) -> Option<usize> {
        let first = held.chars().next()?;
        self.bytes_reread += held.len();
        let text = match markers::read(held) {
            MarkerMatch::Open if !is_last => return None,
            MarkerMatch::Open if markers::is_torn(held) && !self.mentions.around.is_code() => {
                return Some(held.len());
            }
            MarkerMatch::Whole(marker, length) => {
                let (written, after) = held.split_at(length);
                let found = Found {
                    marker,
                    written,
                    after,
                    is_last,
                };
                if !self.is_mention(&found)? {
                    self.marker(marker);
                    return Some(length);
                }
                self.mentions.keep(written);
                written
            }
            MarkerMatch::Open | MarkerMatch::Words => {
                if held.starts_with(STRUCK) {
                    self.mentions.keep(STRUCK);
                }
                &held[..first.len_utf8()]
            }
        };

        text.chars().for_each(|c| self.word(c));
        Some(text.len())
    }

    /// `None` until enough has arrived to tell.
    fn is_mention(&self, found: &Found<'_>) -> Option<bool> {
        let name = markers::section_name(found.written);
        match self.section {
            ReplySection::Said if name.is_some_and(|name| self.asked_for.contains(&name)) => {
                Some(true)
            }
            ReplySection::Said if self.first_word.is_some() => self.mentions.in_answer(found),
            ReplySection::Thought(_) => self.mentions.in_reasoning(found),
            _ => Some(false),
        }
    }

    fn word(&mut self, c: char) {
        self.mentions.push(c);
        match self.section {
            ReplySection::Said => self.say(c),
            ReplySection::Thought(UNMARKED) => {
                self.unspoken.push(c);
                let begins_answer = ANSWERS
                    .iter()
                    .any(|words| words.ends_with(c) && ends_with(&self.unspoken, words));
                if begins_answer {
                    self.answer();
                }
            }
            ReplySection::Head(HeadEnd::Line) if c == '\n' => self.enter(HeadEnd::Line),
            ReplySection::Head(_) => self.unspoken.push(c),
            ReplySection::Thought(_) | ReplySection::Between | ReplySection::Over => {}
        }
    }

    fn say(&mut self, c: char) {
        if self.first_word.is_none() {
            if c == '\n' && self.has_markers() {
                // These line breaks only separate the answer from the reasoning.
                return self.said.clear();
            }
            self.first_word = (!c.is_whitespace()).then_some(self.said.len());
        }

        self.said.push(c);
        if !self.has_begun {
            self.check_first_words(c);
        }

        let around = &self.mentions.around;
        if c == 'l' && self.said.ends_with(BARE_FINAL) && !around.is_code() && !around.is_quoting()
        {
            self.answer();
        }
    }

    /// Checks whether the first words, which end with `last`, open reasoning or an answer without a marker.
    fn check_first_words(&mut self, last: char) {
        let Some(first_word) = self.first_word else {
            return;
        };
        let begun = &self.said[first_word..];
        // "analysisWe must ..": in ordinary speech the word would be followed by a space.
        let is_bare = begun.strip_suffix(last) == Some(BARE_ANALYSIS) && last.is_alphanumeric();
        if is_bare
            || BEGINNINGS
                .iter()
                .any(|words| begun.eq_ignore_ascii_case(words))
        {
            self.unspoken = begun.to_owned();
            self.discard();
            self.section = ReplySection::Thought(UNMARKED);
            self.has_begun = true;
        } else if ANSWERS
            .iter()
            .any(|words| begun.eq_ignore_ascii_case(words))
        {
            self.discard();
            self.answer();
        } else {
            let may_become_marker = BEGINNINGS
                .iter()
                .chain(&ANSWERS)
                .chain([&BARE_ANALYSIS])
                .filter_map(|words| words.get(..begun.len()))
                .any(|start| begun.eq_ignore_ascii_case(start));
            self.has_begun = !may_become_marker;
        }
    }

    /// Discards and returns the text so far, which is not the answer.
    fn discard(&mut self) -> String {
        self.discarded += usize::from(self.first_word.is_some());
        self.first_word = None;
        std::mem::take(&mut self.said)
    }

    fn marker(&mut self, marker: Marker) {
        match (self.section, marker) {
            // Reasoning may contain nested reasoning, or mention tags.
            (ReplySection::Over, _)
            | (_, Marker::Empty)
            | (ReplySection::Thought(_), Marker::Thought(_) | Marker::Body) => {}
            (_, Marker::TurnEnd) => self.section = ReplySection::Over,
            (ReplySection::Thought(name), Marker::Answer | Marker::AnswerEnd)
                if name != UNMARKED => {}
            (ReplySection::Thought(name), Marker::ThoughtEnd(of)) => {
                if of == name || of.is_empty() || matches!(name, UNMARKED | MESSAGE) {
                    self.thoughts = self.thoughts.max(Thoughts::Marked);
                    self.mentions = Mentions::default();
                    self.section = ReplySection::Said;
                }
            }
            (_, Marker::Thought(name)) => {
                self.thoughts = self.thoughts.max(Thoughts::Marked);
                self.section = ReplySection::Thought(name);
            }
            (ReplySection::Said, Marker::ThoughtEnd(_)) if self.is_answer => {}
            // The text so far was reasoning that has only an end marker.
            (_, Marker::ThoughtEnd(_)) => self.answer(),
            (_, Marker::Answer) => {
                self.answer();
                self.is_answer = true;
            }
            (_, Marker::MessageEnd | Marker::AnswerEnd) => {
                let is_over = self.is_answer && self.section == ReplySection::Said;
                self.section = if is_over {
                    ReplySection::Over
                } else {
                    ReplySection::Between
                };
            }
            (_, Marker::Head(end)) => self.head(end),
            // The template opened the header, and the model closes it.
            (ReplySection::Said, Marker::Body) => {
                self.unspoken = self.discard();
                self.enter(HeadEnd::Body);
            }
            (ReplySection::Head(end), Marker::Body) => self.enter(end),
            (ReplySection::Between, Marker::Body) => self.enter(HeadEnd::Body),
        }
    }

    /// Starts the answer here, discarding the text so far.
    fn answer(&mut self) {
        if !self.has_markers() && self.first_word.is_some() {
            self.thoughts = Thoughts::EndAlone;
        }
        self.thoughts = self.thoughts.max(Thoughts::Marked);
        self.has_begun = true;
        self.discard();
        self.mentions = Mentions::default();
        self.unspoken.clear();
        self.section = ReplySection::Said;
    }

    fn head(&mut self, end: HeadEnd) {
        let has_spoken = self.first_word.is_some();
        match self.section {
            // `<|start|>assistant<|channel|>final` is a single header.
            ReplySection::Head(_) => self.unspoken.push(' '),
            ReplySection::Said if end == HeadEnd::Line && has_spoken => {
                self.section = ReplySection::Over;
                return;
            }
            _ => self.unspoken.clear(),
        }
        self.section = ReplySection::Head(end);
    }

    /// Handles a complete message header, which determines the section of its body.
    fn enter(&mut self, end: HeadEnd) {
        let head = std::mem::take(&mut self.unspoken).to_lowercase();
        let words: Vec<&str> = head
            .split(|c: char| !c.is_alphanumeric())
            .filter(|word| !word.is_empty())
            .collect();
        let is_silent = super::markers::has_any_of(&words, &SILENT);

        if end == HeadEnd::Closing {
            if is_silent && !self.is_answer {
                self.answer();
            }
            self.section = ReplySection::Between;
        } else if is_silent {
            self.thoughts = self.thoughts.max(Thoughts::Marked);
            self.section = ReplySection::Thought(MESSAGE);
        } else if self.is_answer
            || (super::markers::has_any_of(&words, &OTHERS) && !head.contains("to=user"))
        {
            self.section = ReplySection::Over;
        } else {
            self.answer();
            self.is_answer = true;
        }
    }
}

fn ends_with(text: &str, words: &str) -> bool {
    text.get(text.len().saturating_sub(words.len())..)
        .is_some_and(|end| end.eq_ignore_ascii_case(words))
}

/// Returns `text` without reasoning. Unclosed reasoning extends to the end of the text. If there is only an end
/// marker, everything before it is dropped.
pub(super) fn without(text: &str) -> String {
    let mut splitter = split(text);
    splitter.finish();
    if splitter.has_markers() {
        return splitter.said.trim().to_owned();
    }
    splitter.said
}

/// Reads a reply that may be unfinished.
pub(super) fn split(text: &str) -> Splitter {
    let mut splitter = Splitter::default();
    splitter.feed(text);
    splitter
}
