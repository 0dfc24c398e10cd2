//! Separates a model's answer from what it writes for itself: reasoning and message headers.

use super::Speakers;
use super::markers::{self, HeadEnd, Marker, MarkerMatch, OPENERS};
use super::mentions::{FoundMarker, Mentions};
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
const STRIKETHROUGH_TAG: &str = "<s>";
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

/// How a reply marks its reasoning. Later variants are stronger evidence that the model writes any.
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
    #[default]
    Answer,
    /// The reasoning section with this name.
    Thought(&'static str),
    /// A message header, which ends like this.
    Head(HeadEnd),
    /// After a message. Only another message may follow.
    Between,
    /// After the end of the turn.
    Over,
}

/// Whether more of the reply can arrive.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Input {
    Continues,
    Ended,
}

/// Splits a reply one character at a time, so the result does not depend on how the reply was divided into pieces.
#[derive(Debug, Default)]
pub(super) struct Splitter {
    section: ReplySection,
    /// Text that may be a marker, followed by the characters that show whether it is meant as one.
    held: String,
    mentions: Mentions,
    /// The names of the tags that belong to the answer.
    answer_tags: BTreeSet<String>,
    /// The text that is taken for the answer so far.
    answer: String,
    /// Where the first word of `answer` begins.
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
            answer_tags: speakers.sections().clone(),
            ..Self::default()
        }
    }

    pub(super) fn feed(&mut self, piece: &str) {
        for c in piece.chars() {
            if self.held.is_empty() && !OPENERS.contains(&c) {
                self.push_text(c);
            } else {
                self.held.push(c);
                self.resolve_held(Input::Continues);
            }
        }
    }

    /// Ends the reply.
    pub(super) fn finish(&mut self) {
        self.resolve_held(Input::Ended);
        // If no answer followed the words that seemed to open reasoning, they were the start of the answer.
        if self.section == ReplySection::Thought(UNMARKED)
            && !self.unspoken.starts_with(BARE_ANALYSIS)
        {
            self.answer = std::mem::take(&mut self.unspoken);
            self.first_word = Some(0);
        }
        self.has_begun = true;
        self.section = ReplySection::Over;
    }

    /// The answer so far. It only grows, unless it is discarded.
    pub(super) fn answer_so_far(&self) -> &str {
        if self.has_begun && self.first_word.is_some() {
            &self.answer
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
    fn resolve_held(&mut self, input: Input) {
        let mut held = std::mem::take(&mut self.held);
        while let Some(length) = self.take_first(&held, input) {
            held.drain(..length);
        }
        self.held = held;
    }

    /// Takes a marker or some text from the start of `held`, and returns its length. Returns `None` if more has to
    /// arrive first.
    fn take_first(&mut self, held: &str, input: Input) -> Option<usize> {
        let is_last = input == Input::Ended;
        let first = held.chars().next()?;
        self.bytes_reread += held.len();
        let text = match markers::match_marker(held) {
            MarkerMatch::Open if !is_last => return None,
            // The reply was cut in the middle of a marker, and that fragment is dropped.
            MarkerMatch::Open
                if markers::is_torn(held) && !self.mentions.surroundings.is_code() =>
            {
                return Some(held.len());
            }
            MarkerMatch::Whole(marker, length) => {
                let (written, after) = held.split_at(length);
                let found = FoundMarker {
                    marker,
                    written,
                    after,
                    is_last,
                };
                if !self.is_mention(&found)? {
                    self.apply_marker(marker);
                    return Some(length);
                }
                self.mentions.keep(written);
                written
            }
            MarkerMatch::Open | MarkerMatch::Words => {
                // Noting the opening tag keeps its closing tag from being taken for the end of the turn.
                if held.starts_with(STRIKETHROUGH_TAG) {
                    self.mentions.keep(STRIKETHROUGH_TAG);
                }
                &held[..first.len_utf8()]
            }
        };

        text.chars().for_each(|c| self.push_text(c));
        Some(text.len())
    }

    /// Whether the marker is only mentioned, and so stays as text. `None` until enough has arrived to tell.
    fn is_mention(&self, found: &FoundMarker<'_>) -> Option<bool> {
        let name = markers::section_name(found.written);
        match self.section {
            ReplySection::Answer if name.is_some_and(|name| self.answer_tags.contains(&name)) => {
                Some(true)
            }
            ReplySection::Answer if self.first_word.is_some() => {
                self.mentions.is_text_in_answer(found)
            }
            ReplySection::Thought(_) => self.mentions.is_text_in_reasoning(found),
            _ => Some(false),
        }
    }

    /// Adds a character that is not part of a marker to the current section.
    fn push_text(&mut self, c: char) {
        self.mentions.push(c);
        match self.section {
            ReplySection::Answer => self.push_to_answer(c),
            ReplySection::Thought(UNMARKED) => {
                self.unspoken.push(c);
                let begins_answer = ANSWERS.iter().any(|words| {
                    words.ends_with(c) && ends_with_ignoring_case(&self.unspoken, words)
                });
                if begins_answer {
                    self.begin_answer();
                }
            }
            ReplySection::Head(HeadEnd::Line) if c == '\n' => self.end_header(HeadEnd::Line),
            ReplySection::Head(_) => self.unspoken.push(c),
            ReplySection::Thought(_) | ReplySection::Between | ReplySection::Over => {}
        }
    }

    /// Appends `c` to the answer, and checks whether the text so far turns out to be reasoning that has no markers.
    fn push_to_answer(&mut self, c: char) {
        if self.first_word.is_none() {
            if c == '\n' && self.has_markers() {
                // These line breaks only separate the answer from the reasoning.
                self.answer.clear();
                return;
            }
            self.first_word = (!c.is_whitespace()).then_some(self.answer.len());
        }

        self.answer.push(c);
        if !self.has_begun {
            self.check_first_words(c);
        }

        // Comparing the last letter first avoids a search after every character.
        let surroundings = &self.mentions.surroundings;
        let is_bare_marker = c == 'l' && self.answer.ends_with(BARE_FINAL);
        if is_bare_marker && !surroundings.is_code() && !surroundings.is_quoting() {
            self.begin_answer();
        }
    }

    /// Checks whether the first words, which end with `last`, open reasoning or an answer without a marker.
    fn check_first_words(&mut self, last: char) {
        let Some(first_word) = self.first_word else {
            return;
        };
        let first_words = &self.answer[first_word..];
        // A stripped marker looks like "analysisWe must ..". In ordinary speech, a space would follow the word.
        let is_stripped_marker =
            first_words.strip_suffix(last) == Some(BARE_ANALYSIS) && last.is_alphanumeric();
        if is_stripped_marker
            || BEGINNINGS
                .iter()
                .any(|words| first_words.eq_ignore_ascii_case(words))
        {
            self.unspoken = first_words.to_owned();
            self.discard();
            self.section = ReplySection::Thought(UNMARKED);
            self.has_begun = true;
        } else if ANSWERS
            .iter()
            .any(|words| first_words.eq_ignore_ascii_case(words))
        {
            self.discard();
            self.begin_answer();
        } else {
            let may_become_marker = BEGINNINGS
                .iter()
                .chain(&ANSWERS)
                .chain([&BARE_ANALYSIS])
                .filter_map(|words| words.get(..first_words.len()))
                .any(|start| first_words.eq_ignore_ascii_case(start));
            self.has_begun = !may_become_marker;
        }
    }

    /// Discards and returns the text so far, which is not the answer.
    fn discard(&mut self) -> String {
        if self.first_word.is_some() {
            self.discarded += 1;
        }
        self.first_word = None;
        std::mem::take(&mut self.answer)
    }

    /// Moves to the section that a marker leads to.
    fn apply_marker(&mut self, marker: Marker) {
        match (self.section, marker) {
            // Reasoning may contain nested reasoning, or mention tags.
            (ReplySection::Over, _)
            | (_, Marker::Empty)
            | (ReplySection::Thought(_), Marker::Thought(_) | Marker::Body) => {}
            (_, Marker::TurnEnd) => self.section = ReplySection::Over,
            (ReplySection::Thought(name), Marker::Answer | Marker::AnswerEnd)
                if name != UNMARKED => {}
            (ReplySection::Thought(name), Marker::ThoughtEnd(ended_name)) => {
                // An end marker without a name ends any reasoning, and any end marker ends reasoning that has no tag of
                // its own.
                if ended_name == name || ended_name.is_empty() || matches!(name, UNMARKED | MESSAGE)
                {
                    self.thoughts = self.thoughts.max(Thoughts::Marked);
                    self.mentions = Mentions::default();
                    self.section = ReplySection::Answer;
                }
            }
            (_, Marker::Thought(name)) => {
                self.thoughts = self.thoughts.max(Thoughts::Marked);
                self.section = ReplySection::Thought(name);
            }
            (ReplySection::Answer, Marker::ThoughtEnd(_)) if self.is_answer => {}
            // The text so far was reasoning that has only an end marker.
            (_, Marker::ThoughtEnd(_)) => self.begin_answer(),
            (_, Marker::Answer) => {
                self.begin_answer();
                self.is_answer = true;
            }
            (_, Marker::MessageEnd | Marker::AnswerEnd) => {
                let is_over = self.is_answer && self.section == ReplySection::Answer;
                self.section = if is_over {
                    ReplySection::Over
                } else {
                    ReplySection::Between
                };
            }
            (_, Marker::Head(end)) => self.begin_header(end),
            // The template opened the header, and the model closes it.
            (ReplySection::Answer, Marker::Body) => {
                self.unspoken = self.discard();
                self.end_header(HeadEnd::Body);
            }
            (ReplySection::Head(end), Marker::Body) => self.end_header(end),
            (ReplySection::Between, Marker::Body) => self.end_header(HeadEnd::Body),
        }
    }

    /// Starts the answer here, discarding the text so far.
    fn begin_answer(&mut self) {
        if !self.has_markers() && self.first_word.is_some() {
            self.thoughts = Thoughts::EndAlone;
        }
        self.thoughts = self.thoughts.max(Thoughts::Marked);
        self.has_begun = true;
        self.discard();
        self.mentions = Mentions::default();
        self.unspoken.clear();
        self.section = ReplySection::Answer;
    }

    fn begin_header(&mut self, end: HeadEnd) {
        let has_spoken = self.first_word.is_some();
        match self.section {
            // `<|start|>assistant<|channel|>final` is a single header.
            ReplySection::Head(_) => self.unspoken.push(' '),
            // A new turn after the speaker's words ends the answer.
            ReplySection::Answer if end == HeadEnd::Line && has_spoken => {
                self.section = ReplySection::Over;
                return;
            }
            _ => self.unspoken.clear(),
        }
        self.section = ReplySection::Head(end);
    }

    /// Handles a complete message header, which determines the section of its body.
    fn end_header(&mut self, end: HeadEnd) {
        let header = std::mem::take(&mut self.unspoken).to_lowercase();
        let words: Vec<&str> = header
            .split(|c: char| !c.is_alphanumeric())
            .filter(|word| !word.is_empty())
            .collect();
        let is_silent = super::markers::has_any_of(&words, &SILENT);

        if end == HeadEnd::Closing {
            if is_silent && !self.is_answer {
                self.begin_answer();
            }
            self.section = ReplySection::Between;
        } else if is_silent {
            self.thoughts = self.thoughts.max(Thoughts::Marked);
            self.section = ReplySection::Thought(MESSAGE);
        } else if self.is_answer
            || (super::markers::has_any_of(&words, &OTHERS) && !header.contains("to=user"))
        {
            // The answer is complete, or the message is another speaker's. `to=user` only names the addressee.
            self.section = ReplySection::Over;
        } else {
            self.begin_answer();
            self.is_answer = true;
        }
    }
}

fn ends_with_ignoring_case(text: &str, words: &str) -> bool {
    text.get(text.len().saturating_sub(words.len())..)
        .is_some_and(|end| end.eq_ignore_ascii_case(words))
}

/// Returns `text` without reasoning. Unclosed reasoning extends to the end of the text. If there is only an end
/// marker, everything before it is dropped.
pub(super) fn without_reasoning(text: &str) -> String {
    let mut splitter = split(text);
    splitter.finish();
    if splitter.has_markers() {
        return splitter.answer.trim().to_owned();
    }
    splitter.answer
}

/// Reads a reply that may be unfinished.
pub(super) fn split(text: &str) -> Splitter {
    let mut splitter = Splitter::default();
    splitter.feed(text);
    splitter
}
