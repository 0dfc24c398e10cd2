//! Replies that were unreadable, refused or never given, and whether they could account for a result.
//!
//! A survey's mean is taken among those who answered. If the missing answers would have been high ones, the mean falls
//! although nobody has changed their mind. So each mean has bounds, with all missing answers at one end of the scale or
//! at the other (Manski's worst-case bounds). A lost decision has no such bounds, and only shares are compared.

use crate::file::Measure;
use crate::measures::{option_share, question_subject};
use crate::outcome::{FinishedRun, SurveyAnswer};
use crate::questions::AnswerForm;
use crate::reply_tally::ReplyTally;
use crate::statistics::MeanEstimate;
use indexmap::IndexMap;
use serde::Serialize;
use std::collections::BTreeMap;

/// Allows for rounding in sums of fractions.
const TOLERANCE: f64 = 1e-9;

/// The lowest and the highest value that a measure could have if everybody had answered.
type Bounds = (f64, f64);

/// The replies under one condition, in all runs that finished.
#[derive(Debug, Default, Serialize)]
pub struct ConditionReplies {
    pub decisions: ReplyTally,
    /// The decisions about a timeline with a tracked post. They may be few, and yet decide how far it spreads.
    pub decisions_on_tracked_posts: ReplyTally,
    /// The answers to all surveys.
    pub answers: ReplyTally,
    #[serde(skip)]
    by_question: BTreeMap<String, ReplyTally>,
    /// By measure and repetition.
    #[serde(skip)]
    bounds: IndexMap<Measure, BTreeMap<u32, Bounds>>,
}

/// The missing replies that cast doubt on a comparison of two conditions.
#[derive(Debug, Clone, Copy)]
pub(crate) struct MissingReplies {
    /// What kind of replies they are, in the plural.
    pub(crate) kind: &'static str,
    pub(crate) condition: ReplyTally,
    pub(crate) baseline: ReplyTally,
}

impl ConditionReplies {
    /// Counts a run's usable and missing replies, and records the bounds that the missing ones put on each survey
    /// measure.
    pub(crate) fn add(&mut self, run: &FinishedRun<'_>) {
        self.decisions.add(run.outcome.decided);
        self.decisions_on_tracked_posts
            .add(run.outcome.decided_on_tracked);

        let mut by_question: BTreeMap<_, Vec<&SurveyAnswer>> = BTreeMap::new();
        // Values that are read from an account's state are not replies, and can't be missing.
        for answer in run
            .outcome
            .answers
            .iter()
            .filter(|answer| answer.by != "state")
        {
            let key = (answer.survey, answer.question, answer.at_ms);
            by_question.entry(key).or_default().push(answer);
        }

        for ((survey, question, at_ms), answers) in by_question {
            let survey = &run.plan.surveys[survey];
            let question = &survey.questions[question];
            let about = question_subject(survey, question, at_ms);
            for (name, bounds) in bounds_of(&question.form, &answers) {
                let repeats = self.bounds.entry(Measure::new(&about, &name)).or_default();
                repeats.insert(run.repeat, bounds);
            }

            let tally = self.by_question.entry(about).or_default();
            for answer in answers {
                tally.count(answer.status);
                self.answers.count(answer.status);
            }
        }
    }

    /// Decisions and answers together.
    pub fn all(&self) -> ReplyTally {
        let mut all = self.decisions;
        all.add(self.answers);
        all
    }

    /// The missing replies that could account for the `difference` of a measure from `baseline`, or hide one.
    pub(crate) fn doubt(
        &self,
        baseline: &Self,
        measure: &Measure,
        difference: Option<MeanEstimate>,
    ) -> Option<MissingReplies> {
        let answers = MissingReplies {
            kind: "answers",
            condition: self.answers_about(measure),
            baseline: baseline.answers_about(measure),
        };
        // A significant difference is in doubt if the missing answers could cancel it. The lack of one is in doubt if
        // the two conditions lost different shares of their answers.
        let are_answers_in_doubt = if difference.is_some_and(|estimate| estimate.excludes_zero()) {
            answers.condition.missing() + answers.baseline.missing() > 0
                && self.could_equal(baseline, measure)
        } else {
            answers.condition.differs_from(answers.baseline)
        };
        if are_answers_in_doubt {
            return Some(answers);
        }

        let decisions = [
            MissingReplies {
                kind: "decisions",
                condition: self.decisions,
                baseline: baseline.decisions,
            },
            MissingReplies {
                kind: "decisions about tracked posts",
                condition: self.decisions_on_tracked_posts,
                baseline: baseline.decisions_on_tracked_posts,
            },
        ];
        decisions
            .into_iter()
            .find(|replies| replies.condition.differs_from(replies.baseline))
    }

    fn answers_about(&self, measure: &Measure) -> ReplyTally {
        self.by_question
            .get(&measure.about)
            .copied()
            .unwrap_or_default()
    }

    /// Whether some values of the missing answers would make the mean difference zero.
    fn could_equal(&self, baseline: &Self, measure: &Measure) -> bool {
        let (Some(condition_bounds), Some(baseline_bounds)) =
            (self.bounds.get(measure), baseline.bounds.get(measure))
        else {
            return false;
        };
        // These are the bounds of the sum of the paired differences, which is zero exactly if their mean is.
        let (mut lowest_sum, mut highest_sum) = (0.0, 0.0);
        for (repeat, (low, high)) in condition_bounds {
            if let Some((other_low, other_high)) = baseline_bounds.get(repeat) {
                lowest_sum += low - other_high;
                highest_sum += high - other_low;
            }
        }
        lowest_sum <= TOLERANCE && highest_sum >= -TOLERANCE
    }
}

/// The bounds of each measure of a question in one run.
fn bounds_of(form: &AnswerForm, answers: &[&SurveyAnswer]) -> Vec<(String, Bounds)> {
    let values = answers.iter().filter_map(|answer| answer.value);
    let asked = answers.len() as f64;
    let missing = asked - values.clone().count() as f64;
    let bounds = |sum: f64, scale_min: f64, scale_max: f64| {
        (
            (sum + missing * scale_min) / asked,
            (sum + missing * scale_max) / asked,
        )
    };

    match form {
        AnswerForm::Free => Vec::new(),
        AnswerForm::Scale(least, most) => {
            let bounds = bounds(values.sum(), (*least).into(), (*most).into());
            vec![("mean".to_owned(), bounds)]
        }
        AnswerForm::Options(options) => (1..)
            .zip(options)
            .map(|(number, option): (u32, &String)| {
                let chosen = values.clone().filter(|value| *value == f64::from(number));
                let bounds = bounds(chosen.count() as f64, 0.0, 1.0);
                (option_share(option), bounds)
            })
            .collect(),
    }
}
