//! The results of all runs of a study: each measure by condition and repetition, and how the conditions differ.

use crate::file::Measure;
use crate::measures::{CROWD, option_share, question_subject};
use crate::missing::{ConditionReplies, MissingReplies};
use crate::outcome::{FinishedRun, RunOutcome};
use crate::plan::{Experiment, Study};
use crate::questions::AnswerForm;
use crate::statistics::{MeanEstimate, RunningMean};
use indexmap::IndexMap;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::zip;

/// How much higher a measure is under one condition than under another, in the same crowds.
#[derive(Debug, Clone)]
pub struct PairedDifference<'a> {
    pub condition: usize,
    /// The baseline condition.
    pub against: usize,
    pub measure: &'a Measure,
    /// The mean of the per-repetition differences.
    pub estimate: MeanEstimate,
}

/// A measure over time, keyed by milliseconds.
pub(crate) type MeanCurve = BTreeMap<u64, RunningMean>;

/// The measures of all runs that finished.
#[derive(Debug, Default)]
pub struct Comparison {
    /// Each repetition's value, by condition and measure.
    values: BTreeMap<usize, IndexMap<Measure, BTreeMap<u32, f64>>>,
    /// By measure and condition.
    pub(crate) curves: IndexMap<Measure, BTreeMap<usize, MeanCurve>>,
    pub(crate) runs: u32,
    /// The numbers of accounts that answered and that were asked, summed over all repetitions, by question and
    /// condition.
    pub(crate) turnout: BTreeMap<String, BTreeMap<usize, [usize; 2]>>,
    /// By condition.
    pub(crate) replies: BTreeMap<usize, ConditionReplies>,
}

impl Comparison {
    /// Adds a run, unless it was stopped.
    pub fn add(&mut self, run: &FinishedRun<'_>) {
        let plan = run.plan;
        let outcome = run.outcome;
        if outcome.is_stopped {
            return;
        }
        self.runs += 1;
        let values = self.values.entry(run.condition).or_default();
        let measures = post_measures(plan, outcome)
            .chain(crowd_measures(outcome))
            .chain(survey_measures(plan, outcome));
        for (measure, value) in measures {
            values.entry(measure).or_default().insert(run.repeat, value);
        }
        self.add_curves(run.condition, plan, outcome);
        self.add_turnout(run);
        self.replies.entry(run.condition).or_default().add(run);
    }

    /// Adds how many accounts were asked each survey question in this run, and how many answered, to its condition.
    fn add_turnout(&mut self, run: &FinishedRun<'_>) {
        let mut counts: BTreeMap<_, [usize; 2]> = BTreeMap::new();
        for answer in &run.outcome.answers {
            let [answered, asked] = counts
                .entry((answer.survey, answer.question, answer.at_ms))
                .or_default();
            *answered += usize::from(answer.status == "answered");
            *asked += 1;
        }
        for ((survey, question, at_ms), [answered, asked]) in counts {
            let survey = &run.plan.surveys[survey];
            let about = question_subject(survey, &survey.questions[question], at_ms);
            let [total_answered, total_asked] = self
                .turnout
                .entry(about)
                .or_default()
                .entry(run.condition)
                .or_default();
            *total_answered += answered;
            *total_asked += asked;
        }
    }

    /// Adds a run's samples over time to its condition's curves: the spread of each tracked post, and the crowd's
    /// opinion.
    fn add_curves(&mut self, condition: usize, plan: &Experiment, outcome: &RunOutcome) {
        for (index, post) in plan.posts.iter().enumerate() {
            let was_posted = outcome.posts[index].author.is_some();
            if !was_posted {
                continue;
            }
            let samples = outcome.spread.iter().filter(|sample| sample.post == index);
            // A post has no reach until it is posted, and that time may differ between runs.
            let first_ms = samples.clone().next().map_or(0, |sample| sample.at_ms);
            let zeros_before_posting = (0..)
                .map(|n| (n * plan.every_ms, 0.0))
                .take_while(|(at_ms, _)| *at_ms < first_ms);

            let reached = samples
                .clone()
                .map(|sample| (sample.at_ms, sample.reached.into()));
            self.add_points(
                condition,
                Measure::new(&post.name, "reached"),
                zeros_before_posting.clone().chain(reached),
            );
            let scale = samples.map(|sample| (sample.at_ms, sample.scale.into()));
            self.add_points(
                condition,
                Measure::new(&post.name, "scale"),
                zeros_before_posting.chain(scale),
            );
        }

        if !outcome.climate.is_empty() {
            // A sample of opinions without a group covers the whole crowd.
            let samples = outcome
                .climate
                .iter()
                .filter(|sample| sample.group.is_none());
            let means = samples.clone().map(|sample| (sample.at_ms, sample.mean));
            self.add_points(condition, Measure::new(CROWD, "opinion"), means);
            let deviations = samples.map(|sample| (sample.at_ms, sample.sd));
            self.add_points(condition, Measure::new(CROWD, "opinion_sd"), deviations);
        }
    }

    fn add_points(
        &mut self,
        condition: usize,
        measure: Measure,
        points: impl Iterator<Item = (u64, f64)>,
    ) {
        let curves = self.curves.entry(measure).or_default();
        let curve = curves.entry(condition).or_default();
        for (at_ms, value) in points {
            curve.entry(at_ms).or_default().add(value);
        }
    }

    /// Each measure under each condition.
    pub fn means(&self) -> impl Iterator<Item = (usize, &Measure, MeanEstimate)> {
        self.values.iter().flat_map(|(condition, measures)| {
            measures.iter().filter_map(|(measure, values)| {
                let estimate = MeanEstimate::of(values.values().copied())?;
                Some((*condition, measure, estimate))
            })
        })
    }

    /// One measure under one condition.
    pub fn mean(&self, condition: usize, about: &str, name: &str) -> Option<MeanEstimate> {
        let measures = self.values.get(&condition)?;
        let values = measures.get(&Measure::new(about, name))?;
        MeanEstimate::of(values.values().copied())
    }

    /// Compares each condition with the first, and with those that differ from it only by having one setting at its
    /// first value. Repetitions in which either lacks the measure are skipped.
    pub fn differences(&self, study: &Study) -> Vec<PairedDifference<'_>> {
        let mut differences = Vec::new();
        for (condition, measures) in &self.values {
            for against in baselines(study, *condition) {
                let paired = measures.keys().filter_map(|measure| {
                    Some(PairedDifference {
                        condition: *condition,
                        against,
                        measure,
                        estimate: self.difference(*condition, against, measure)?,
                    })
                });
                differences.extend(paired);
            }
        }
        differences
    }

    /// The mean of the paired differences of a measure: `condition` minus `against`, in each repetition that has both.
    fn difference(
        &self,
        condition: usize,
        against: usize,
        measure: &Measure,
    ) -> Option<MeanEstimate> {
        let values = self.values.get(&condition)?.get(measure)?;
        let baseline_values = self.values.get(&against)?.get(measure)?;
        let paired_differences = values
            .iter()
            .filter_map(|(repeat, value)| Some(value - baseline_values.get(repeat)?));
        MeanEstimate::of(paired_differences)
    }

    /// The replies under a condition, if one of its runs finished.
    pub fn replies(&self, condition: usize) -> Option<&ConditionReplies> {
        self.replies.get(&condition)
    }

    /// Whether unusable replies could account for a difference, or hide one.
    pub fn is_in_doubt(&self, difference: &PairedDifference<'_>) -> bool {
        self.doubt(difference.condition, difference.against, difference.measure)
            .is_some()
    }

    /// The missing replies that could account for the difference between two conditions, or hide one, if there are any.
    pub(crate) fn doubt(
        &self,
        condition: usize,
        against: usize,
        measure: &Measure,
    ) -> Option<MissingReplies> {
        let difference = self.difference(condition, against, measure);
        self.replies(condition)?
            .doubt(self.replies(against)?, measure, difference)
    }
}

/// The conditions to compare `condition` with: the first, and those that result from resetting one of its settings.
fn baselines(study: &Study, condition: usize) -> BTreeSet<usize> {
    let first_values = &study.conditions[0].values;
    let condition_values = &study.conditions[condition].values;
    (0..condition_values.len())
        .filter_map(|setting| {
            let mut values = condition_values.clone();
            values[setting] = first_values[setting].clone();
            study
                .conditions
                .iter()
                .position(|other| other.values == values)
        })
        .chain([0])
        .filter(|index| *index != condition)
        .collect()
}

fn post_measures(plan: &Experiment, outcome: &RunOutcome) -> impl Iterator<Item = (Measure, f64)> {
    let posted = zip(&plan.posts, &outcome.posts).filter(|(_, result)| result.author.is_some());
    posted.flat_map(|(post, result)| {
        let cascade = &result.cascade;
        let measures = [
            ("reached", result.reached.into()),
            ("corrected", result.corrected.into()),
            ("likes", result.likes.into()),
            ("replies", result.replies.into()),
            ("scale", cascade.scale().into()),
            ("depth", cascade.depth().into()),
            ("breadth", cascade.breadth().into()),
            ("virality", cascade.virality()),
        ];
        measures.map(|(name, value)| (Measure::new(&post.name, name), value))
    })
}

/// The measures of a run's whole crowd: its totals of views and reactions, and its final opinion if it has opinions.
fn crowd_measures(outcome: &RunOutcome) -> impl Iterator<Item = (Measure, f64)> {
    let seen = outcome.total(|exposure| exposure.seen) as f64;
    let own_group = outcome.total(|exposure| exposure.own_group) as f64;
    let mut measures = vec![
        ("seen", seen),
        ("liked", outcome.total(|exposure| exposure.liked) as f64),
        ("replied", outcome.total(|exposure| exposure.replied) as f64),
        (
            "reposted",
            outcome.total(|exposure| exposure.reposted) as f64,
        ),
        ("own_group_share", own_group / seen.max(1.0)),
    ];
    if let Some(last) = outcome
        .climate
        .iter()
        .rfind(|sample| sample.group.is_none())
    {
        measures.extend([("opinion", last.mean), ("opinion_sd", last.sd)]);
    }
    measures
        .into_iter()
        .map(|(name, value)| (Measure::new(CROWD, name), value))
}

/// For each question at each time, the mean or each option's share, among those who answered.
fn survey_measures(plan: &Experiment, outcome: &RunOutcome) -> Vec<(Measure, f64)> {
    let mut values_by_question: BTreeMap<_, Vec<f64>> = BTreeMap::new();
    for answer in &outcome.answers {
        if let Some(value) = answer.value {
            let key = (answer.survey, answer.question, answer.at_ms);
            values_by_question.entry(key).or_default().push(value);
        }
    }

    let mut measures = Vec::new();
    for ((survey, question, at_ms), values) in values_by_question {
        let survey = &plan.surveys[survey];
        let count = values.len() as f64;
        let question = &survey.questions[question];
        let about = question_subject(survey, question, at_ms);
        let AnswerForm::Options(options) = &question.form else {
            let mean = values.iter().sum::<f64>() / count;
            measures.push((Measure::new(&about, "mean"), mean));
            continue;
        };
        // The value of an answer is the number of the chosen option, from 1.
        for (number, option) in (1_u32..).zip(options) {
            let chosen = values.iter().filter(|value| **value == f64::from(number));
            let share = chosen.count() as f64 / count;
            measures.push((Measure::new(&about, &option_share(option)), share));
        }
    }
    measures
}
