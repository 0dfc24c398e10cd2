//! The points of a person's line that call for an answer.

use super::caution::is_personal;
use super::clauses::{NamesAround, TypedClause, TypedWord, clauses, words_of};
use super::english::{ClauseForm, ClauseKind};
use super::meaning::{ClauseMeaning, PASSING_WORDS_MAX, meaning, name_in};
use super::told::{ToldSoFar, said_back, stems};
use super::{AnswerBook, times_said};
use crate::grammar::STRONG_FEELING;
use parlor_model::nameless::NAMELESS;
use parlor_model::prompt::MemorySource;
use parlor_model::world::answers::{ABOUT, TOLD};
use parlor_model::{Prompt, PromptLine, Tact};

/// How many points of one line are answered.
const POINTS_MAX: usize = 3;
/// What is answered only in a line that says nothing else.
const PASSING: [&str; 5] = ["hello", "laugh", "okay", "same", "really"];
/// What a world's own question never replaces.
const ABOUT_THE_PERSON: [&str; 2] = ["introduced", "remembered"];
/// Of what a person states, only these are answered beside something about them that was not understood. Any other
/// answer could be taken to approve of that, or to make light of it.
const ALWAYS_ANSWERED: [&str; 2] = ["introduced", "bad-day"];
/// A longer statement about the person says more than a word of a world's own question can tell.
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

    fn with(question: &str, symbol: &'static str, words: String) -> Self {
        Self {
            given: Some((symbol, words)),
            ..Self::of(question)
        }
    }
}

/// The latest line of a prompt, as its speaker understands it.
pub(super) struct HeardLine<'a> {
    book: &'a AnswerBook,
    prompt: &'a Prompt,
    line: &'a PromptLine,
    clauses: Vec<TypedClause>,
    /// The clauses of the person's line before this one.
    before: Vec<TypedClause>,
    /// The name that the whole line consists of, in answer to the speaker's question.
    bare_name: Option<String>,
    pub(super) told: ToldSoFar,
}

impl<'a> HeardLine<'a> {
    /// `None` unless the latest line is somebody else's.
    pub(super) fn of(book: &'a AnswerBook, prompt: &'a Prompt) -> Option<Self> {
        let me = &prompt.speaker;
        let line = prompt.heard().filter(|line| line.from != me.name)?;
        let names = NamesAround {
            own: &me.name,
            other: &|word| book.name_with(word, prompt),
        };
        let mut heard = Self {
            book,
            prompt,
            line,
            clauses: Vec::new(),
            before: Vec::new(),
            bare_name: None,
            told: ToldSoFar::default(),
        };
        let is_named = |name: &str| !name.starts_with(NAMELESS);
        heard.told.name = Some(line.from.to_string()).filter(|name| is_named(name));
        let memories = prompt.chat.iter().flat_map(|chat| chat.memories.lines());
        let mut memories: Vec<_> = memories.collect();
        memories.sort_by_key(|recalled| recalled.at);
        let recalled = memories.into_iter().map(|recalled| match &recalled.source {
            MemorySource::Own => (&me.name, &recalled.text),
            MemorySource::Heard(name) => (name, &recalled.text),
            MemorySource::Notebook => (&line.from, &recalled.text),
        });
        let latest = prompt.memory.iter().map(|said| (&said.from, &said.text));
        let mut is_name_wanted = false;
        for (from, text) in recalled.chain(latest) {
            if *from == me.name {
                is_name_wanted = text.ends_with("your name?");
            } else if *from == line.from {
                heard.read(text, &names, is_name_wanted);
                is_name_wanted = false;
            }
        }
        Some(heard)
    }

    fn read(&mut self, text: &str, names: &NamesAround<'_>, is_name_wanted: bool) {
        let is_harmless = self.book.is_harmless(text);
        let read = is_harmless.then(|| clauses(text, names));
        self.before = std::mem::replace(&mut self.clauses, read.unwrap_or_default());
        self.told.add(&self.clauses);
        self.bare_name = match self.clauses.as_slice() {
            [only]
                if is_name_wanted && only.words.len() == 1 && only.kind == ClauseKind::Stated =>
            {
                name_in(&only.words).filter(|_| meaning(only, |_| true).is_none())
            }
            _ => None,
        };
        if self.bare_name.is_some() {
            self.told.name.clone_from(&self.bare_name);
        }
    }

    /// What to answer, in the order of the line. Empty for a remark that no answer is about.
    pub(super) fn points(&self) -> Vec<LinePoint> {
        if let Some(name) = &self.bare_name {
            return vec![LinePoint::with("introduced", "you", name.clone())];
        }
        let is_unclear = self.clauses.iter().any(|clause| {
            clause.kind == ClauseKind::Stated && is_personal(clause) && self.point(clause).is_none()
        });
        if self.line.sentiment <= -STRONG_FEELING && !is_unclear {
            return vec![LinePoint::of("insult")];
        }
        let mut points: Vec<LinePoint> = Vec::new();
        let mut left = Vec::new();
        let mut is_question_met = false;
        for clause in &self.clauses {
            match self.point(clause).filter(|point| self.has(&point.question)) {
                Some(point)
                    if is_unclear
                        && clause.kind == ClauseKind::Stated
                        && !ALWAYS_ANSWERED.contains(&point.question.as_str()) => {}
                Some(point) => {
                    is_question_met |= clause.kind == ClauseKind::Asked;
                    add(&mut points, point);
                }
                None => left.push(clause),
            }
        }
        if !is_question_met && left.iter().any(|it| it.kind == ClauseKind::Asked) {
            let is_unwritten = self.is_about_speaker() && self.has("unwritten");
            points.push(LinePoint::of(if is_unwritten {
                "unwritten"
            } else {
                "unknown"
            }));
        }
        let is_passing = |point: &LinePoint| PASSING.contains(&point.question.as_str());
        let says_more = left.iter().any(|it| it.words.len() > PASSING_WORDS_MAX);
        if says_more || !points.iter().all(is_passing) {
            points.retain(|point| !is_passing(point));
        } else {
            points.truncate(1);
        }
        if points.iter().any(|point| point.question == "good-night") {
            points.retain(|point| point.question != "goodbye");
        }
        if says_more || points.iter().any(|point| point.question == "bad-day") {
            // What comes with a worry, or may, is not said back with a joke.
            points.retain(|point| point.question != "told");
        }
        if points.len() > 1 {
            // "Sorry, I have to go" asks for no forgiveness.
            points.retain(|point| point.question != "sorry");
        }
        if points.is_empty() && self.line.sentiment >= STRONG_FEELING && !is_unclear {
            points.push(LinePoint::of("praise"));
        }
        points.split_off(points.len().saturating_sub(POINTS_MAX))
    }

    /// True if a joke on one of the line's words could fall on the person's plans or their pain.
    pub(super) fn needs_caution(&self) -> bool {
        !matches!(self.prompt.tact, Tact::Usual) || self.clauses.iter().any(is_personal)
    }

    /// True if the line speaks of its listener.
    pub(super) fn is_about_speaker(&self) -> bool {
        self.clauses.iter().any(says_you)
    }

    fn has(&self, question: &str) -> bool {
        self.book.has(question, &self.prompt.speaker)
    }

    fn point(&self, clause: &TypedClause) -> Option<LinePoint> {
        let meant = meaning(clause, |_| true);
        let means = meant.as_ref().map_or("", |meant| &meant.form.means);
        let own = self.book.own_question(clause, &self.prompt.speaker);
        let says_more = clause.kind == ClauseKind::Stated
            && is_personal(clause)
            && clause.words.len() > CUED_WORDS_MAX;
        if let Some(own) = own.filter(|_| !says_more && !ABOUT_THE_PERSON.contains(&means)) {
            return Some(LinePoint::of(own));
        }
        let Some(ClauseMeaning { form, name, topic }) = meant else {
            return self.by_words(clause);
        };
        if let Some(topic) = topic {
            return self.about_topic(form, clause, &topic);
        }
        Some(match form.means.as_str() {
            "listening" => return None,
            "talking-about" if self.prompt.topic.is_none() => LinePoint::of("doing"),
            "and-you" => LinePoint::of(self.handed_back()),
            "introduced" => LinePoint::with("introduced", "you", name?),
            "opinion" => self.opinion(clause.other.clone()?),
            "told" => LinePoint::with("told", TOLD, said_back(clause)?),
            "remembered" => match self.told.recall(form, clause) {
                none if none.is_empty() => self.not_told(form),
                told => LinePoint::with("remembered", TOLD, told.join(" and ")),
            },
            "more" => self.continued().or_else(|| self.answerable(form))?,
            _ => self.answerable(form).or_else(|| self.by_words(clause))?,
        })
    }

    /// What a form means, or else the wider question, if the speaker can answer it.
    fn answerable(&self, form: &ClauseForm) -> Option<LinePoint> {
        let mut questions = std::iter::once(&form.means).chain(&form.otherwise);
        Some(LinePoint {
            is_further: form.is_further,
            ..LinePoint::of(questions.find(|it| self.has(it))?)
        })
    }

    /// The question of the person's line before, if the speaker has more to say to it.
    fn continued(&self) -> Option<LinePoint> {
        let asked = self
            .before
            .iter()
            .rfind(|it| it.kind == ClauseKind::Asked)?;
        let question = &meaning(asked, |_| true)?.form.means;
        let own = self.book.own(question, &self.prompt.speaker);
        let has_more = own.iter().any(|it| times_said(it, self.prompt) == 0);
        let goes_on = has_more && ABOUT_THE_SPEAKER.contains(&question.as_str());
        goes_on.then(|| LinePoint::of(question))
    }

    /// "Do you like jazz?" gets an answer that mentions jazz, before one that admits to having no view.
    fn about_topic(
        &self,
        form: &ClauseForm,
        clause: &TypedClause,
        topic: &[TypedWord],
    ) -> Option<LinePoint> {
        let thing = stems(topic).last();
        let mentioning = || self.answer_with(&ABOUT_TASTES, |stem| Some(stem) == thing);
        let known = || mentioning().or_else(|| self.liked(clause));
        if let Some(known) = (form.means == "taste").then(known).flatten() {
            return Some(known);
        }
        if !self.has(&form.means) {
            return self.answerable(form).or_else(|| self.by_words(clause));
        }
        let words: Vec<_> = topic.iter().map(|word| word.written.as_str()).collect();
        Some(LinePoint::with(&form.means, "topic", words.join(" ")))
    }

    /// The first of `questions` to which the speaker's first answer has a wanted word.
    fn answer_with(
        &self,
        questions: &[&str],
        is_wanted: impl Fn(&str) -> bool,
    ) -> Option<LinePoint> {
        let has_word = |answer: &String| stems(&words_of(answer)).any(&is_wanted);
        let first = |question: &str| self.book.own(question, &self.prompt.speaker).first();
        let found = questions.iter().find(|it| first(it).is_some_and(has_word));
        found.map(|question| LinePoint::of(question))
    }

    fn not_told(&self, form: &ClauseForm) -> LinePoint {
        let is_name = form.subjects == ["name"] && self.has("no-name");
        LinePoint::of(if is_name { "no-name" } else { "not-told" })
    }

    fn opinion(&self, other: String) -> LinePoint {
        let slug = self.book.slug_of(&other);
        let own = slug.map(|slug| format!("{ABOUT}{slug}"));
        let own = own.filter(|question| self.has(question));
        LinePoint::with(own.as_deref().unwrap_or("opinion"), "other", other)
    }

    /// A question of no known form that is about the speaker, or asks about one word: "Who is Pepper?" It gets an
    /// answer in which the speaker uses one of its words.
    fn by_words(&self, clause: &TypedClause) -> Option<LinePoint> {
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
        let is_wanted = |stem: &str| stem.len() >= TELLING_BYTES_MIN && wanted.contains(&stem);
        let found = self.answer_with(&ABOUT_THE_SPEAKER, is_wanted);
        found.or_else(|| self.liked(clause))
    }

    /// A question that names something the speaker likes.
    fn liked(&self, clause: &TypedClause) -> Option<LinePoint> {
        let is_named = |like: &&String| {
            let words = words_of(like);
            let last = stems(&words).last();
            stems(&clause.words).any(|stem| Some(stem) == last)
        };
        let like = self.prompt.speaker.likes.iter().find(is_named)?;
        Some(LinePoint::with("liked", "like", like.clone()))
    }

    /// The question that "And you?" stands for: that which the person has just answered.
    fn handed_back(&self) -> &'static str {
        let tells = |form: &ClauseForm| form.when == Some(ClauseKind::Stated);
        let mut latest = self.before.iter().chain(&self.clauses).rev();
        let question = latest.find_map(|clause| {
            let form = meaning(clause, tells)?.form;
            match (
                form.means.as_str(),
                form.subjects.first().map(String::as_str),
            ) {
                ("introduced", _) => Some("who"),
                ("good-day" | "bad-day", _) => Some("how-are-you"),
                ("told", Some("origin")) => Some("home"),
                ("told", subject) => subject.or(Some("unknown")),
                (_, subject) => subject,
            }
        });
        question.unwrap_or("how-are-you")
    }
}

fn says_you(clause: &TypedClause) -> bool {
    let mut words = clause.words.iter();
    words.any(|word| matches!(&*word.plain, "you" | "your"))
}

/// Adds a point. Several things that are told, or asked for, are said back in one answer.
fn add(points: &mut Vec<LinePoint>, point: LinePoint) {
    let Some(same) = points.iter_mut().find(|it| it.question == point.question) else {
        return points.push(point);
    };
    if let (Some((TOLD, told)), Some((_, more))) = (&mut same.given, point.given)
        && !told.contains(&more)
    {
        *told = format!("{told} and {more}");
    }
}
