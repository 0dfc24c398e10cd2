//! Finds the point of one clause of a person's line.

use super::{
    ABOUT_TASTES, ABOUT_THE_PERSON, ABOUT_THE_SPEAKER, CUED_WORDS_MAX, HeardLine, LinePoint,
    PLAIN_QUESTION_WORDS_MAX, PLAIN_QUESTIONS, QUARREL_QUESTION, SEARCHED_WORDS_MAX,
    TELLING_BYTES_MIN, noted_point, says_you,
};
use crate::answers::caution::{is_about_person, is_personal};
use crate::answers::clauses::{TypedClause, TypedWord, words_of};
use crate::answers::english::{ClauseForm, ClauseKind, ENGLISH};
use crate::answers::meaning::{ClauseMeaning, meaning};
use crate::answers::times_said;
use crate::answers::told::{RememberedDetail, detail_subject, pet_kind, stems};
use parlor_crisis::Tact;
use parlor_world::answers::{ABOUT_PREFIX, TOLD_SYMBOL};

impl HeardLine<'_> {
    /// What a clause calls for. One about the person's own life gets no answer about the speaker's, whatever words it
    /// has: "Tell my family that I am sorry".
    pub(super) fn point(&self, clause: &TypedClause) -> Option<LinePoint> {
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
        let says_more = self.says_more_than_cue(clause);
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

    /// True if the clause is personal, or calls for tact, and is too long to be answered by one cue in it.
    fn says_more_than_cue(&self, clause: &TypedClause) -> bool {
        match clause.kind {
            ClauseKind::Stated => {
                (is_personal(clause) || !matches!(self.prompt.tact, Tact::Usual))
                    && clause.words.len() > CUED_WORDS_MAX
            }
            ClauseKind::Asked => {
                is_about_person(clause) && clause.words.len() > PLAIN_QUESTION_WORDS_MAX
            }
        }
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

    pub(super) fn opinion(&self, other: String) -> LinePoint {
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
