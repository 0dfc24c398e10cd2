//! The points of a person's line that call for an answer.

mod courtesies;
mod guesses;
mod of_clause;

use super::AnswerBook;
use super::caution::{is_personal, is_plain_rest};
use super::clauses::{NamesAround, TypedClause, clauses};
use super::english::ClauseKind;
use super::meaning::PASSING_WORDS_MAX;
use super::told::{ToldByLine, ToldSoFar};
use crate::grammar::STRONG_FEELING;
use parlor_crisis::Tact;
use parlor_model::Name;
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::text::nameless::NAMELESS;
use parlor_world::answers::TOLD_SYMBOL;
use parlor_world::{Prompt, PromptLine};
use std::cell::OnceCell;
use std::sync::Arc;

/// The key of the answers about somebody with whom the speaker has a quarrel.
pub(super) const QUARREL_QUESTION: &str = "cross-with";
/// How many points of one line are answered.
const POINTS_MAX: usize = 3;
/// What is answered only in a line that says nothing else.
const PASSING_QUESTIONS: [&str; 5] = ["hello", "laugh", "okay", "same", "really"];
/// What a world's own question never replaces.
const ABOUT_THE_PERSON: [&str; 2] = ["introduced", "remembered"];
/// The answers that have no joke in them. Only these are given beside a statement that was not understood.
const PLAIN_QUESTIONS: [&str; 5] = ["listening", "unknown", "decision", "remembered", "not-sure"];
/// A longer question may ask about anything, whichever of its words are known.
const PLAIN_QUESTION_WORDS_MAX: usize = 7;
/// A longer statement says more than a word of a world's own question, or of a grammar's cue, can tell.
const CUED_WORDS_MAX: usize = 4;
/// The answers that are searched for the words of a question, in this order.
pub(super) const ABOUT_THE_SPEAKER: [&str; 10] = [
    "work", "who", "family", "love", "food", "likes", "pets", "home", "friends", "doing",
];
/// The answers that are searched for the thing in "Do you like ..?", in this order.
const ABOUT_TASTES: [&str; 12] = [
    "likes", "dislikes", "food", "drink", "music", "books", "films", "sport", "pets", "fear",
    "home", "travel",
];
/// A shorter word is too common to choose an answer by.
const TELLING_BYTES_MIN: usize = 5;
/// A question with more such words shares one with some answer by chance.
const SEARCHED_WORDS_MAX: usize = 2;

/// Something to answer.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct LinePoint {
    /// Its key in a table of answers.
    pub(super) question: String,
    /// A symbol that the answer may use, and its words.
    pub(super) given: Option<(&'static str, String)>,
    /// True if an answer that adds to the plain one fits better.
    pub(super) is_further: bool,
}

impl LinePoint {
    pub(super) fn of(question: &str) -> Self {
        Self {
            question: question.to_owned(),
            given: None,
            is_further: false,
        }
    }

    pub(super) fn with(question: &str, symbol: &'static str, words: String) -> Self {
        Self {
            given: Some((symbol, words)),
            ..Self::of(question)
        }
    }
}

/// The latest line of a person, as the prompt's speaker understands it.
pub(super) struct HeardLine<'a> {
    book: &'a AnswerBook,
    prompt: &'a Prompt,
    line: &'a PromptLine,
    /// Empty if the line is painful.
    clauses: Vec<TypedClause>,
    /// The person's line before this one.
    previous_line: Option<&'a String>,
    /// The name that the whole line consists of, in answer to the speaker's question.
    bare_name: Option<String>,
    pub(super) told: ToldSoFar,
    own_points: OnceCell<Vec<LinePoint>>,
}

impl<'a> HeardLine<'a> {
    /// Reads the latest line of `person`, along with all that they have told so far. `None` if the prompt has no line
    /// of theirs.
    pub(super) fn of(book: &'a AnswerBook, prompt: &'a Prompt, person: &Name) -> Option<Self> {
        let line = prompt.memory.iter().rfind(|line| line.from == *person)?;
        let mut heard = Self::alone(book, prompt, line);
        if !person.starts_with(NAMELESS) {
            heard.told.set_name(person.to_string());
        }
        heard.learn_from_history();
        Some(heard)
    }

    /// Reads the person's lines in the prompt's memories and then in its talk, oldest first, to fill in `told`,
    /// `bare_name` and `previous_line`.
    fn learn_from_history(&mut self) {
        let Self {
            book, prompt, line, ..
        } = *self;
        let speaker = &prompt.speaker;
        let names = NamesAround {
            own: &speaker.name,
            other: &|word| book.name_with(word, prompt),
        };

        let mut memories: Vec<_> = prompt
            .chat
            .iter()
            .flat_map(|chat| chat.memories.lines())
            .collect();
        memories.sort_by_key(|recalled| recalled.at);
        let recalled_lines = memories.into_iter().map(|recalled| match &recalled.source {
            MemorySource::Own => (&speaker.name, &recalled.text),
            MemorySource::Heard(name) => (name, &recalled.text),
            MemorySource::Notebook => (&line.from, &recalled.text),
        });
        let talk_lines = prompt.memory.iter().map(|said| (&said.from, &said.text));

        // How a line is read depends on which of its words are names, so those are part of the cache's key.
        let names_key = (&speaker.name, &speaker.slug, &prompt.present, &prompt.to);
        let mut is_name_wanted = false;
        let mut previous_text = None;
        let mut latest_text = None;
        for (from, text) in recalled_lines.chain(talk_lines) {
            if *from == speaker.name {
                is_name_wanted = text.ends_with("your name?");
            } else if *from == line.from {
                let told = book.told_by_lines.get_or_compute((names_key, text), || {
                    let is_harmless = book.is_harmless(text);
                    Arc::new(ToldByLine::of(&clauses(text, &names), is_harmless))
                });
                self.bare_name = self.told.add(&told, is_name_wanted);
                is_name_wanted = false;
                previous_text = latest_text;
                latest_text = Some(text);
            }
        }
        self.previous_line = previous_text;
    }

    /// A line without regard to those before it.
    pub(super) fn alone(book: &'a AnswerBook, prompt: &'a Prompt, line: &'a PromptLine) -> Self {
        Self {
            book,
            prompt,
            line,
            clauses: book.clauses_of(&line.text, prompt),
            previous_line: None,
            bare_name: None,
            told: ToldSoFar::default(),
            own_points: OnceCell::new(),
        }
    }

    /// The point of a line that is exactly one of the world's own questions, or an offered one.
    pub(super) fn exact_point(&self) -> Option<LinePoint> {
        let text = &self.line.text;
        if let Some(question) = self.book.answers.exact_question(text, &self.prompt.speaker) {
            return Some(LinePoint::of(question));
        }

        let point = &self.book.offer_in(text, self.prompt)?.point;
        Some(match &point.given {
            Some((_, other)) => self.opinion(other.clone()),
            None => point.clone(),
        })
    }

    /// True if the line states something that no answer is about, other than a passing word to its listener.
    fn has_unclear_statement(&self) -> bool {
        self.bare_name.is_none() && self.clauses.iter().any(|clause| self.is_unclear(clause))
    }

    fn is_unclear(&self, clause: &TypedClause) -> bool {
        let says_more =
            is_personal(clause) || (clause.words.len() > PASSING_WORDS_MAX && !says_you(clause));
        // The question mark of "What do I do, he is at the door?" makes its last clause a question.
        let may_state =
            clause.kind == ClauseKind::Stated || (self.clauses.len() > 1 && !says_you(clause));
        may_state && says_more && self.point(clause).is_none()
    }

    /// The points of the line itself, in its order.
    pub(super) fn own_points(&self) -> &[LinePoint] {
        self.own_points.get_or_init(|| self.find_points())
    }

    /// The points to answer, at most [`POINTS_MAX`]. A line is first tried as a whole, and then clause by clause.
    fn find_points(&self) -> Vec<LinePoint> {
        if let Some(point) = self.exact_point() {
            return vec![point];
        }
        if let Some(name) = &self.bare_name {
            return vec![LinePoint::with("introduced", "you", name.clone())];
        }
        if let Some(points) = self
            .greeting_before_question()
            .or_else(|| self.laughter_points())
        {
            return points;
        }
        let is_unclear = self.has_unclear_statement() || self.clauses.is_empty();
        if self.line.sentiment <= -STRONG_FEELING && !is_unclear {
            return vec![LinePoint::of("insult")];
        }

        let (mut points, unanswered) = self.points_of_clauses(is_unclear);
        let says_more = unanswered
            .iter()
            .any(|clause| clause.words.len() > PASSING_WORDS_MAX)
            || (points == [LinePoint::of("hello")] && self.has_dark_word());
        drop_minor_points(&mut points, says_more);

        if points.is_empty() && self.line.sentiment >= STRONG_FEELING && !is_unclear {
            points.push(LinePoint::of("praise"));
        }
        // Of too many points, the last ones are answered.
        points.split_off(points.len().saturating_sub(POINTS_MAX))
    }

    /// Returns the points of the clauses, and the clauses for which the speaker has no answer. `is_unclear` says that
    /// the line has a statement that was not understood.
    fn points_of_clauses(&self, is_unclear: bool) -> (Vec<LinePoint>, Vec<&TypedClause>) {
        let mut points: Vec<LinePoint> = Vec::new();
        let mut unanswered = Vec::new();
        let mut has_answered_question = false;
        for clause in &self.clauses {
            match self
                .point(clause)
                .filter(|point| self.can_answer(&point.question))
            {
                // Beside a statement that was not understood, an answer that may joke is dropped.
                Some(point)
                    if is_unclear && !PLAIN_QUESTIONS.contains(&point.question.as_str()) => {}
                Some(point) => {
                    has_answered_question |= clause.kind == ClauseKind::Asked;
                    add_point(&mut points, point);
                }
                None => unanswered.push(clause),
            }
        }

        // A question without an answer gets "I don't know", unless another question was answered. That would also be a
        // cold answer to somebody who has told something and then asks.
        let should_admit_ignorance = !has_answered_question
            && !unanswered
                .iter()
                .any(|clause| self.is_unclear_statement(clause))
            && unanswered
                .iter()
                .any(|clause| clause.kind == ClauseKind::Asked);
        if should_admit_ignorance {
            points.push(LinePoint::of(
                self.for_unknown_question(&unanswered, is_unclear),
            ));
        }
        (points, unanswered)
    }

    /// The key of the answers to a question among the `unanswered` clauses, which no form has matched.
    fn for_unknown_question(&self, unanswered: &[&TypedClause], is_unclear: bool) -> &'static str {
        let mut words = unanswered.iter().flat_map(|clause| &clause.words);
        let may_be_plea = self.hints_at_pain() || words.any(|word| word.plain == "my");
        if may_be_plea && self.can_answer("listening") {
            return "listening";
        }

        let is_harmless = !may_be_plea
            && !is_unclear
            && unanswered
                .iter()
                .all(|clause| is_plain_rest(&clause.words, PLAIN_QUESTION_WORDS_MAX));
        if is_harmless && self.is_about_speaker() && self.can_answer("unwritten") {
            "unwritten"
        } else {
            "unknown"
        }
    }

    fn is_unclear_statement(&self, clause: &TypedClause) -> bool {
        clause.kind == ClauseKind::Stated && self.is_unclear(clause)
    }

    /// True if a joke on one of the line's words could fall on the person's plans or their pain.
    pub(super) fn needs_caution(&self) -> bool {
        // In a story, a line that would be painful in real life gets no comfort, but no joke either.
        !matches!(self.prompt.tact, Tact::Usual)
            || !self.book.is_harmless(&self.line.text)
            || self.clauses.iter().any(|clause| {
                let words_max = match clause.kind {
                    _ if says_you(clause) => PLAIN_QUESTION_WORDS_MAX,
                    ClauseKind::Stated => PASSING_WORDS_MAX,
                    ClauseKind::Asked => CUED_WORDS_MAX,
                };
                is_personal(clause) || clause.words.len() > words_max
            })
    }

    /// True if the line speaks of its listener, and neither of the person nor of what the listener thinks of a thing.
    pub(super) fn is_about_speaker(&self) -> bool {
        self.clauses
            .iter()
            .any(|clause| says_you(clause) && !is_personal(clause) && !asks_for_view(clause))
    }

    /// True if the speaker has an answer to `question`, or there is a default one.
    fn can_answer(&self, question: &str) -> bool {
        let has_default = question == "not-sure" || question.starts_with("noted");
        has_default || self.book.has_answer(question, &self.prompt.speaker)
    }

    /// True if the line has a word that often belongs to something painful.
    fn hints_at_pain(&self) -> bool {
        self.book.crisis.pain(&self.line.text).is_some()
    }
}

/// Drops the points that need no answer beside the others. `says_more` is true if the line has content that none of
/// the points covers.
fn drop_minor_points(points: &mut Vec<LinePoint>, says_more: bool) {
    // A passing word, such as a greeting, is answered only if it is all that the line says, and then only one is.
    if says_more || !points.iter().all(is_passing) {
        points.retain(|point| !is_passing(point));
    } else {
        points.truncate(1);
    }
    // The same holds for statements that are merely acknowledged.
    if points.iter().all(is_noted) {
        points.truncate(1);
    } else {
        points.retain(|point| !is_noted(point));
    }
    if points.iter().any(|point| point.question == "good-night") {
        points.retain(|point| point.question != "goodbye");
    }
    if points.len() > 1 {
        // "Sorry, I have to go" asks for no forgiveness.
        points.retain(|point| point.question != "sorry");
    }
}

fn is_passing(point: &LinePoint) -> bool {
    PASSING_QUESTIONS.contains(&point.question.as_str())
}

fn is_noted(point: &LinePoint) -> bool {
    point.question.starts_with("noted")
}

fn asks_for_view(clause: &TypedClause) -> bool {
    clause
        .words
        .iter()
        .any(|word| matches!(&*word.plain, "think" | "know" | "reckon" | "tell" | "feel"))
}

/// The point of a statement about the person that was understood.
fn noted_point(subject: &str) -> LinePoint {
    LinePoint::of(match subject {
        "home" | "origin" => "noted-home",
        "work" => "noted-work",
        "pets" => "noted-pet",
        "likes" => "noted-like",
        _ => "noted",
    })
}

fn says_you(clause: &TypedClause) -> bool {
    clause
        .words
        .iter()
        .any(|word| matches!(&*word.plain, "you" | "your"))
}

/// Adds a point. Several details that are asked for are given in one answer.
fn add_point(points: &mut Vec<LinePoint>, point: LinePoint) {
    let Some(same) = points
        .iter_mut()
        .find(|earlier| earlier.question == point.question)
    else {
        return points.push(point);
    };
    if let (Some((TOLD_SYMBOL, told)), Some((_, more))) = (&mut same.given, point.given)
        && !told.contains(&more)
    {
        *told = format!("{told} and {more}");
    }
}
