//! Separates a model's answer from what it writes for itself: reasoning, message headers, code fences.

use super::markers::{self, HeadEnd, Marker, MarkerMatch, OPENERS};
use std::borrow::Cow;

/// Phrases typical of a model's reasoning, one per line. Weaker hints are prefixed with `? `.
const PHRASES: &str = include_str!("thoughts.txt");
/// How reasoning starts if the server strips the markers or the model has none: gpt-oss, Granite, Apriel.
const BEGINNINGS: [&str; 4] = [
    "analysis",
    "here is my thought process:",
    "here's my thought process:",
    "here are my reasoning steps:",
];
/// How the answer starts in that case.
const ANSWERS: [&str; 3] = [
    "assistantfinal",
    "here is my response:",
    "here's my response:",
];
/// An upper bound on the length of these phrases, in bytes.
const PHRASE_BYTES_MAX: usize = 32;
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
pub(in crate::llm) enum Thoughts {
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

/// Splits a reply as it streams in. The final answer does not depend on how the reply is chunked.
#[derive(Debug, Default)]
pub(super) struct Splitter {
    section: ReplySection,
    /// Buffered text that may be the start of a marker.
    held: String,
    said: String,
    /// A message header, or the tail of unmarked reasoning, in which the answer may start.
    unspoken: String,
    /// The answer was marked explicitly, so later text can't turn it into reasoning.
    is_answer: bool,
    thoughts: Thoughts,
    /// The first words have been checked against [`BEGINNINGS`].
    has_begun: bool,
}

impl Splitter {
    pub(super) fn feed(&mut self, piece: &str) {
        if self.section == ReplySection::Over {
            return;
        }
        let whole = (!self.held.is_empty()).then(|| std::mem::take(&mut self.held) + piece);
        let mut rest = whole.as_deref().unwrap_or(piece);
        // How many leading bytes of `rest` are known to be plain text.
        let mut words = 0;
        while let Some(at) = rest[words..].find(OPENERS) {
            let at = words + at;
            match markers::read(&rest[at..]) {
                MarkerMatch::Whole(marker, length) => {
                    self.words(&rest[..at]);
                    self.marker(marker);
                    rest = &rest[at + length..];
                    words = 0;
                }
                MarkerMatch::Words => {
                    let first = rest[at..].chars().next();
                    words = at + first.map_or(0, char::len_utf8);
                }
                MarkerMatch::Open => {
                    self.words(&rest[..at]);
                    rest[at..].clone_into(&mut self.held);
                    return;
                }
            }
        }
        self.words(rest);
    }

    /// The answer so far. It only grows, unless it turns out to be reasoning.
    pub(super) fn said(&self) -> &str {
        &self.said
    }

    /// True once the answer is complete.
    pub(super) fn is_over(&self) -> bool {
        self.section == ReplySection::Over
    }

    /// True while the model is writing reasoning or a message header.
    pub(super) fn is_thinking(&self) -> bool {
        matches!(
            self.section,
            ReplySection::Thought(_) | ReplySection::Head(_)
        )
    }

    /// True once a marker has separated reasoning from the answer.
    pub(super) fn has_markers(&self) -> bool {
        self.thoughts != Thoughts::None
    }

    /// How the model marks its reasoning.
    pub(super) fn thoughts(&self) -> Thoughts {
        self.thoughts
    }

    /// Ends the reply and returns its answer.
    fn finish(mut self) -> String {
        let held = std::mem::take(&mut self.held);
        if !markers::is_torn(&held) {
            self.words(&held);
        }
        self.said
    }

    fn words(&mut self, words: &str) {
        if words.is_empty() {
            return;
        }
        match self.section {
            ReplySection::Said => {
                let from = self.said.len();
                self.said.push_str(words);
                self.look(from);
            }
            ReplySection::Thought(UNMARKED) => {
                self.unspoken.push_str(words);
                if let Some(end) = last_of(&ANSWERS, &self.unspoken) {
                    let answer = self.unspoken.split_off(end);
                    self.answer();
                    self.said = answer;
                } else {
                    let from = self.unspoken.len().saturating_sub(PHRASE_BYTES_MAX);
                    let from = self.unspoken.floor_char_boundary(from);
                    self.unspoken.replace_range(..from, "");
                }
            }
            ReplySection::Head(HeadEnd::Line) => match words.split_once('\n') {
                Some((head, body)) => {
                    self.unspoken.push_str(head);
                    self.enter(HeadEnd::Line);
                    self.words(body);
                }
                None => self.unspoken.push_str(words),
            },
            ReplySection::Head(_) => self.unspoken.push_str(words),
            ReplySection::Thought(_) | ReplySection::Between | ReplySection::Over => {}
        }
    }

    /// Looks for unmarked reasoning in the text added after `from`.
    fn look(&mut self, from: usize) {
        if !self.has_begun {
            let start = self.said.trim_start();
            let head = &start[..start.floor_char_boundary(PHRASE_BYTES_MAX)];
            let head = head.to_ascii_lowercase();
            if let Some(phrase) = BEGINNINGS.iter().find(|phrase| head.starts_with(**phrase)) {
                let after = head[phrase.len()..].chars().next();
                // "analysisWe must ..": in ordinary speech the word would be followed by a space.
                if after.is_none() {
                    return;
                }
                if phrase.ends_with(':') || after.is_some_and(char::is_alphanumeric) {
                    let thought = start[phrase.len()..].to_owned();
                    self.said.clear();
                    self.section = ReplySection::Thought(UNMARKED);
                    self.has_begun = true;
                    self.words(&thought);
                    return;
                }
            } else if BEGINNINGS.iter().any(|phrase| phrase.starts_with(&head)) {
                return;
            }
            self.has_begun = true;
        }
        let from = self
            .said
            .floor_char_boundary(from.saturating_sub(PHRASE_BYTES_MAX));
        if let Some(end) = last_of(&ANSWERS, &self.said[from..]) {
            let answer = self.said.split_off(from + end);
            self.answer();
            self.said = answer;
        }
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
                    self.section = ReplySection::Said;
                }
            }
            (_, Marker::Thought(name)) => {
                self.thoughts = self.thoughts.max(Thoughts::Marked);
                self.section = ReplySection::Thought(name);
            }
            (ReplySection::Said, Marker::ThoughtEnd(_)) if self.is_answer => {}
            // The text so far was reasoning that has only an end marker.
            (_, Marker::ThoughtEnd(_)) => {
                if !self.has_markers() && !self.said.trim().is_empty() {
                    self.thoughts = Thoughts::EndAlone;
                }
                self.answer();
            }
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
                self.unspoken = std::mem::take(&mut self.said);
                self.enter(HeadEnd::Body);
            }
            (ReplySection::Head(end), Marker::Body) => self.enter(end),
            (ReplySection::Between, Marker::Body) => self.enter(HeadEnd::Body),
        }
    }

    /// Starts the answer here, discarding the text so far.
    fn answer(&mut self) {
        self.thoughts = self.thoughts.max(Thoughts::Marked);
        self.has_begun = true;
        self.said.clear();
        self.unspoken.clear();
        self.section = ReplySection::Said;
    }

    fn head(&mut self, end: HeadEnd) {
        let has_spoken = !self.said.trim().is_empty();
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
        let words = head.split(|c: char| !c.is_alphanumeric());
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        let has = |list: &[&str]| words.iter().any(|word| list.contains(word));
        let is_silent = has(&SILENT);
        if end == HeadEnd::Closing {
            if is_silent && !self.is_answer {
                self.said.clear();
            }
            self.section = ReplySection::Between;
        } else if is_silent {
            self.thoughts = self.thoughts.max(Thoughts::Marked);
            self.section = ReplySection::Thought(MESSAGE);
        } else if self.is_answer || has(&OTHERS) && !head.contains("to=user") {
            self.section = ReplySection::Over;
        } else {
            self.answer();
            self.is_answer = true;
        }
    }
}

/// The end offset of the last match of any of `phrases` in `text`, ignoring case.
fn last_of(phrases: &[&str], text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    let ends = phrases.iter().filter_map(|phrase| {
        let mut windows = bytes.windows(phrase.len());
        let at = windows.rposition(|window| window.eq_ignore_ascii_case(phrase.as_bytes()))?;
        Some(at + phrase.len())
    });
    ends.max()
}

/// Returns `text` without reasoning and code fences. Unclosed reasoning extends to the end of the text. If there is
/// only an end marker, everything before it is dropped.
pub(super) fn without(text: &str) -> Cow<'_, str> {
    let mut text = if may_have_thoughts(text) {
        Cow::Owned(split(text).finish())
    } else {
        Cow::Borrowed(text)
    };
    if text.contains("```") || text.contains("~~~") {
        let lines = text.lines().filter(|line| !is_fence(line));
        text = Cow::Owned(lines.collect::<Vec<_>>().join("\n").replace("```", " "));
    }
    text
}

pub(super) fn split(text: &str) -> Splitter {
    let mut splitter = Splitter::default();
    splitter.feed(text);
    splitter
}

/// A quick check that rules out most lines, which are processed more than once.
fn may_have_thoughts(text: &str) -> bool {
    let start = text.trim_start();
    let begins = |phrase: &&str| {
        let head = start.as_bytes().get(..phrase.len());
        head.is_some_and(|head| head.eq_ignore_ascii_case(phrase.as_bytes()))
    };
    text.contains(OPENERS) || BEGINNINGS.iter().any(begins) || last_of(&ANSWERS, text).is_some()
}

fn is_fence(line: &str) -> bool {
    let line = line.trim();
    ["```", "~~~"].iter().any(|fence| {
        line.strip_prefix(fence).is_some_and(|language| {
            !language.contains(char::is_whitespace) && !language.contains('`')
        })
    })
}

/// True if the model talks about its task, which indicates reasoning opened by the chat template.
pub(super) fn speaks_of_task(text: &str) -> bool {
    let text = text.to_lowercase();
    let mut sure = phrases().filter(|line| !line.starts_with("? "));
    sure.any(|phrase| text.contains(phrase))
}

/// True if `text` may be such reasoning. Only the end marker, which may still come, would confirm it.
pub(super) fn may_be_thought(text: &str) -> bool {
    let text = text.to_lowercase();
    phrases().any(|line| text.contains(line.strip_prefix("? ").unwrap_or(line)))
}

/// Maximum length of a phrase, in bytes.
pub(super) const HINT_BYTES_MAX: usize = 32;

fn phrases() -> impl Iterator<Item = &'static str> {
    PHRASES.lines().filter(|line| !line.starts_with('#'))
}
