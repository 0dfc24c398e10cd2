//! Lines whose greeting or laughter says more than the rest of their words.

use super::{HeardLine, LinePoint, PLAIN_QUESTION_WORDS_MAX};
use crate::answers::caution::{is_dark, is_personal};
use crate::answers::clauses::{QUESTION_WORDS, TypedClause};
use crate::answers::english::{ClauseKind, ENGLISH};
use crate::answers::meaning::meaning;
use parlor_crisis::Tact;
use parlor_model::text::words::words;

impl HeardLine<'_> {
    /// The points of a greeting that is followed only by short, harmless questions that have no answer of their own:
    /// "Hi, mind if I sit here?" A question that needs more than a yes is also asked again.
    pub(super) fn greeting_before_question(&self) -> Option<Vec<LinePoint>> {
        let first = self.clauses.first()?;
        let is_greeted = first.follows_greeting || means(first, "hello");
        let is_usual = matches!(self.prompt.tact, Tact::Usual);
        if !is_greeted || !is_usual || !self.can_answer("hello") || self.has_dark_word() {
            return None;
        }

        let other_clauses: Vec<_> = self
            .clauses
            .iter()
            .filter(|clause| !means(clause, "hello"))
            .collect();
        if other_clauses.is_empty()
            || !other_clauses
                .iter()
                .all(|clause| self.is_polite_question(clause))
        {
            return None;
        }

        let has_question_word = other_clauses
            .iter()
            .flat_map(|clause| &clause.words)
            .any(|word| QUESTION_WORDS.contains(&word.plain.as_str()));
        let mut points = vec![LinePoint::of("hello")];
        if has_question_word {
            points.push(LinePoint::of("unknown"));
        }
        Some(points)
    }

    fn is_polite_question(&self, clause: &TypedClause) -> bool {
        let has_own_answer = self
            .point(clause)
            .is_some_and(|point| point.question != "offer" && self.can_answer(&point.question));
        let may_be_plea = clause
            .words
            .iter()
            .any(|word| word.plain == "my" || ENGLISH.plan_words.contains(&word.plain));
        clause.kind == ClauseKind::Asked
            && clause.words.len() <= PLAIN_QUESTION_WORDS_MAX
            && !has_own_answer
            && !may_be_plea
    }

    /// The point of laughter with no more than a comment on what the speaker has said: "Haha, that's terrible."
    pub(super) fn laughter_points(&self) -> Option<Vec<LinePoint>> {
        let has_only_comments = self.clauses.iter().all(|clause| {
            !is_personal(clause) && (clause.words.is_empty() || means(clause, "okay"))
        });
        if self.clauses.is_empty() || !has_only_comments || !self.can_answer("laugh") {
            return None;
        }

        // Laughter is a filler, which the clauses no longer have, so the line's own words are searched.
        let mut forms = ENGLISH.forms.iter().filter(|form| form.means == "laugh");
        let words = words(&self.line.text);
        let laughs = forms.any(|form| words.iter().any(|word| form.patterns.is_match(&word.text)));
        laughs.then(|| vec![LinePoint::of("laugh")])
    }

    /// True if even a few words after a greeting may be serious: "Hi, feeling hopeless."
    pub(super) fn has_dark_word(&self) -> bool {
        let mut words = self.clauses.iter().flat_map(|clause| &clause.words);
        self.hints_at_pain() || words.any(is_dark)
    }
}

fn means(clause: &TypedClause, question: &str) -> bool {
    meaning(clause, |form| form.means == question).is_some()
}
