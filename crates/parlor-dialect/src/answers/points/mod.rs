//! The points of a person's line that call for an answer.

mod courtesies;
mod guesses;

use super::caution::{is_about_person, is_personal, is_plain_rest};
use super::clauses::{NamesAround, TypedClause, TypedWord, clauses, words_of};
use super::english::{ClauseForm, ClauseKind, ENGLISH};
use super::meaning::{ClauseMeaning, PASSING_WORDS_MAX, meaning};
use super::told::{RememberedDetail, ToldByLine, ToldSoFar, detail_subject, pet_kind, stems};
use super::{AnswerBook, times_said};
use crate::grammar::STRONG_FEELING;
use parlor_crisis::Tact;
use parlor_model::Name;
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::text::nameless::NAMELESS;
use parlor_world::answers::{ABOUT_PREFIX, TOLD_SYMBOL};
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
    /// `None` if the prompt has no line of `person`.
    pub(super) fn of(book: &'a AnswerBook, prompt: &'a Prompt, person: &Name) -> Option<Self> {
        let speaker = &prompt.speaker;
        let line = prompt.memory.iter().rfind(|line| line.from == *person)?;
        let names = NamesAround {
            own: &speaker.name,
            other: &|word| book.name_with(word, prompt),
        };
        let mut heard = Self::alone(book, prompt, line);
        if !person.starts_with(NAMELESS) {
            heard.told.set_name(person.to_string());
        }

        let mut memories: Vec<_> = prompt
            .chat
            .iter()
            .flat_map(|chat| chat.memories.lines())
            .collect();
        memories.sort_by_key(|recalled| recalled.at);
        let recalled = memories.into_iter().map(|recalled| match &recalled.source {
            MemorySource::Own => (&speaker.name, &recalled.text),
            MemorySource::Heard(name) => (name, &recalled.text),
            MemorySource::Notebook => (&line.from, &recalled.text),
        });
        let latest = prompt.memory.iter().map(|said| (&said.from, &said.text));

        // How a line is read depends on which of its words are names.
        let names_key = (&speaker.name, &speaker.slug, &prompt.present, &prompt.to);
        let mut is_name_wanted = false;
        let mut previous_text = None;
        let mut latest_text = None;
        for (from, text) in recalled.chain(latest) {
            if *from == speaker.name {
                is_name_wanted = text.ends_with("your name?");
            } else if *from == line.from {
                let told = book.told_by_lines.get_or_compute((names_key, text), || {
                    let is_harmless = book.is_harmless(text);
                    Arc::new(ToldByLine::of(&clauses(text, &names), is_harmless))
                });
                heard.bare_name = heard.told.add(&told, is_name_wanted);
                is_name_wanted = false;
                previous_text = latest_text;
                latest_text = Some(text);
            }
        }

        heard.previous_line = previous_text;
        Some(heard)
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

        // "I don't know" would be a cold answer to somebody who has told something and then asks.
        if !has_answered_question
            && !unanswered
                .iter()
                .any(|clause| self.is_unclear_statement(clause))
            && unanswered
                .iter()
                .any(|clause| clause.kind == ClauseKind::Asked)
        {
            points.push(LinePoint::of(
                self.for_unknown_question(&unanswered, is_unclear),
            ));
        }

        let says_more = unanswered
            .iter()
            .any(|clause| clause.words.len() > PASSING_WORDS_MAX)
            || (points == [LinePoint::of("hello")] && self.has_dark_word());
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

        if points.is_empty() && self.line.sentiment >= STRONG_FEELING && !is_unclear {
            points.push(LinePoint::of("praise"));
        }
        // Of too many points, the last ones are answered.
        points.split_off(points.len().saturating_sub(POINTS_MAX))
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

    /// What a clause calls for. One about the person's own life gets no answer about the speaker's, whatever words it
    /// has: "Tell my family that I am sorry".
    fn point(&self, clause: &TypedClause) -> Option<LinePoint> {
        let is_about_own_life =
            clause.words.iter().any(|word| word.plain == "my") && !says_you(clause);
        let point = self.matching_point(clause)?;
        let question = point.question.as_str();
        // "What do you do when you can't breathe?" asks for no hobby.
        let may_be_grave = clause.kind == ClauseKind::Asked
            && clause.words.len() > CUED_WORDS_MAX
            && !PLAIN_QUESTIONS.contains(&question)
            && self.hints_at_pain();
        let is_misplaced = is_about_own_life && ABOUT_THE_SPEAKER.contains(&question);
        (!is_misplaced && !may_be_grave).then_some(point)
    }

    /// The point of a clause: one of the world's own questions, else the meaning of a known form, else whatever answer
    /// shares a word with it.
    fn matching_point(&self, clause: &TypedClause) -> Option<LinePoint> {
        let meant = meaning(clause, |_| true);
        let means = meant.as_ref().map_or("", |meant| &meant.form.means);
        let world_question = self.book.own_question(clause, &self.prompt.speaker);
        let says_more = match clause.kind {
            ClauseKind::Stated => {
                (is_personal(clause) || !matches!(self.prompt.tact, Tact::Usual))
                    && clause.words.len() > CUED_WORDS_MAX
            }
            ClauseKind::Asked => {
                is_about_person(clause) && clause.words.len() > PLAIN_QUESTION_WORDS_MAX
            }
        };
        if let Some(world_question) = world_question
            && !says_more
            && !ABOUT_THE_PERSON.contains(&means)
        {
            return Some(LinePoint::of(world_question));
        }

        let Some(ClauseMeaning {
            form,
            name,
            topic,
            form_words,
        }) = meant
        else {
            return self.point_by_shared_word(clause);
        };
        if let Some(topic) = topic {
            return self.about_topic(form, clause, &topic);
        }

        Some(match form.means.as_str() {
            "listening" if clause.kind == ClauseKind::Asked => LinePoint::of("listening"),
            "listening" => return None,
            TOLD_SYMBOL => noted_point(detail_subject(clause)?),
            "noted" => self.with_known_value(form, &clause.words[form_words..])?,
            // A complaint that hints at something painful may be more than a bad day.
            "bad-day" if !matches!(self.prompt.tact, Tact::Usual) => return None,
            "talking-about" if self.prompt.topic.is_none() => LinePoint::of("doing"),
            "and-you" => LinePoint::of(self.question_handed_back()),
            "introduced" => LinePoint::with("introduced", "you", name?),
            "opinion" => self.opinion(clause.other.clone()?),
            "remembered" => match self.told.recall(form, clause) {
                RememberedDetail::Known(told) => LinePoint::with("remembered", TOLD_SYMBOL, told),
                RememberedDetail::InDoubt => LinePoint::of("not-sure"),
                RememberedDetail::NotTold => self.not_told(form),
            },
            "more" => self
                .continued_point()
                .or_else(|| self.answerable_point(form))?,
            _ => self
                .answerable_point(form)
                .or_else(|| self.point_by_shared_word(clause))?,
        })
    }

    /// The point of a statement that is not remembered, if the `value` after its form is of a known kind.
    fn with_known_value(&self, form: &ClauseForm, value: &[TypedWord]) -> Option<LinePoint> {
        let subject = form.subjects.first()?.as_str();
        let is_known = match subject {
            "pets" => value
                .first()
                .is_some_and(|word| pet_kind(&word.plain).is_some()),
            "likes" => {
                stems(value).next().is_some()
                    && stems(value).all(|stem| {
                        self.book.liked_stems.contains(stem) || ENGLISH.pastimes.contains(stem)
                    })
                    && !self.hints_at_pain()
            }
            _ => value.is_empty(),
        };
        is_known.then(|| noted_point(subject))
    }

    /// What a form means, or else the wider question, if the speaker can answer it.
    fn answerable_point(&self, form: &ClauseForm) -> Option<LinePoint> {
        let mut questions = std::iter::once(&form.means).chain(&form.otherwise);
        Some(LinePoint {
            is_further: form.is_further,
            ..LinePoint::of(questions.find(|question| self.can_answer(question))?)
        })
    }

    /// The question of the person's line before, if the speaker has more to say to it.
    fn continued_point(&self) -> Option<LinePoint> {
        let before = self.clauses_before();
        let asked = before
            .iter()
            .rfind(|clause| clause.kind == ClauseKind::Asked)?;
        let question = &meaning(asked, |_| true)?.form.means;
        let answers = self.book.own_answers(question, &self.prompt.speaker);
        let has_more = answers
            .iter()
            .any(|answer| times_said(answer, self.prompt) == 0);
        let can_continue = has_more && ABOUT_THE_SPEAKER.contains(&question.as_str());
        can_continue.then(|| LinePoint::of(question))
    }

    /// "Do you like jazz?" gets an answer that mentions jazz, before one that admits to having no view.
    fn about_topic(
        &self,
        form: &ClauseForm,
        clause: &TypedClause,
        topic: &[TypedWord],
    ) -> Option<LinePoint> {
        if form.means == "taste" {
            let thing = stems(topic).last();
            let specific_point = self
                .answer_with(&ABOUT_TASTES, |stem| Some(stem) == thing)
                .or_else(|| self.point_of_named_like(clause));
            if specific_point.is_some() {
                return specific_point;
            }
        }
        if !self.can_answer(&form.means) {
            return self
                .answerable_point(form)
                .or_else(|| self.point_by_shared_word(clause));
        }
        // A person's words are never repeated, so the answer has a pronoun for the thing.
        let pronoun = if form.means == "taste" { "that" } else { "one" };
        Some(LinePoint::with(&form.means, "topic", pronoun.to_owned()))
    }

    /// The first of `questions` to which the speaker's first answer has a wanted word.
    fn answer_with(
        &self,
        questions: &[&str],
        is_wanted: impl Fn(&str) -> bool,
    ) -> Option<LinePoint> {
        questions
            .iter()
            .find(|question| {
                let answers = self.book.own_answers(question, &self.prompt.speaker);
                answers
                    .first()
                    .is_some_and(|answer| stems(&words_of(answer)).any(&is_wanted))
            })
            .map(|question| LinePoint::of(question))
    }

    fn not_told(&self, form: &ClauseForm) -> LinePoint {
        let is_name = form.subjects == ["name"] && self.can_answer("no-name");
        LinePoint::of(if is_name { "no-name" } else { "not-told" })
    }

    fn opinion(&self, other: String) -> LinePoint {
        if self.prompt.quarrels.grudge_against(&other).is_some()
            && self.can_answer(QUARREL_QUESTION)
        {
            return LinePoint::with(QUARREL_QUESTION, "other", other);
        }

        let specific_question = self
            .book
            .slug_of(&other)
            .map(|slug| format!("{ABOUT_PREFIX}{slug}"))
            .filter(|question| self.can_answer(question));
        LinePoint::with(
            specific_question.as_deref().unwrap_or("opinion"),
            "other",
            other,
        )
    }

    /// A question of no known form that is about the speaker, or asks about one word: "Who is Pepper?" It gets an
    /// answer in which the speaker uses one of its words.
    fn point_by_shared_word(&self, clause: &TypedClause) -> Option<LinePoint> {
        let wanted: Vec<_> = stems(&clause.words).collect();
        if clause.kind != ClauseKind::Asked {
            return None;
        }
        if let Some(other) = &clause.other {
            return Some(self.opinion(other.clone()));
        }
        if !says_you(clause) && wanted.len() != 1 {
            return None;
        }
        // "Can I have a bite of your sandwich?" asks for something, not about it.
        if wanted.len() > SEARCHED_WORDS_MAX || clause.words.iter().any(|word| word.plain == "i") {
            return None;
        }
        self.answer_with(&ABOUT_THE_SPEAKER, |stem| {
            stem.len() >= TELLING_BYTES_MIN && wanted.contains(&stem)
        })
        .or_else(|| self.point_of_named_like(clause))
    }

    /// A question that names something the speaker likes.
    fn point_of_named_like(&self, clause: &TypedClause) -> Option<LinePoint> {
        let like = self.prompt.speaker.likes.iter().find(|like| {
            let words = words_of(like);
            let last = stems(&words).last();
            stems(&clause.words).any(|stem| Some(stem) == last)
        })?;
        Some(LinePoint::with("liked", "like", like.clone()))
    }

    fn clauses_before(&self) -> Vec<TypedClause> {
        self.previous_line
            .map_or_else(Vec::new, |text| self.book.clauses_of(text, self.prompt))
    }

    /// The question that "And you?" stands for: that which the person has just answered.
    fn question_handed_back(&self) -> &'static str {
        let before = self.clauses_before();
        let question = before.iter().chain(&self.clauses).rev().find_map(|clause| {
            let form = meaning(clause, |form| form.when == Some(ClauseKind::Stated))?.form;
            match (
                form.means.as_str(),
                form.subjects.first().map(String::as_str),
            ) {
                ("introduced", _) => Some("who"),
                ("good-day" | "bad-day", _) => Some("how-are-you"),
                ("told", Some("origin")) => Some("home"),
                (_, subject) => subject,
            }
        });
        question.unwrap_or("how-are-you")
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
