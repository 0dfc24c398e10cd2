//! Summarises an experiment's results for the terminal.

use super::runs;
use parlor_console::render::plural;
use parlor_experiments::report::{ConditionModelUse, IN_DOUBT, caveat, unusable_replies};
use parlor_experiments::{Comparison, CrowdEventKind, FinishedRun, MeanEstimate, Study};
use serde_json::{Value, json};
use std::collections::BTreeMap;

const FIGURES: [&str; 6] = [
    "reached",
    "corrected",
    "scale",
    "depth",
    "breadth",
    "virality",
];
/// Most differences that the terminal shows.
const DIFFERENCES_MAX: usize = 24;

/// Each post that was posted, under each condition.
fn posted(comparison: &Comparison) -> impl Iterator<Item = (usize, &str)> {
    comparison
        // Only posts have the first figure, so it yields each of them once.
        .means()
        .filter(|(_, measure, _)| measure.name == FIGURES[0])
        .map(|(condition, measure, _)| (condition, measure.about.as_str()))
}

pub(super) fn settings(study: &Study, condition: usize) -> Value {
    let values = study.conditions[condition].values.iter().cloned();
    Value::Object(study.swept.iter().cloned().zip(values).collect())
}

fn figure(estimate: MeanEstimate) -> Value {
    let (low, high) = estimate.interval.unzip();
    json!({ "mean": estimate.mean, "sd": estimate.sd, "low": low, "high": high, "n": estimate.n })
}

/// As JSON: an entry for each condition and post.
pub(super) fn posts(study: &Study, comparison: &Comparison) -> Vec<Value> {
    posted(comparison)
        .map(|(condition, post)| {
            let mut entry = json!({ "settings": settings(study, condition), "post": post });
            for name in FIGURES {
                entry[name] = comparison.mean(condition, post, name).map(figure).into();
            }
            entry
        })
        .collect()
}

/// As JSON: an entry for each pair of conditions and each headline measure.
pub(super) fn differences(study: &Study, comparison: &Comparison) -> Vec<Value> {
    let mut headlines = comparison.differences(study);
    headlines.retain(|difference| difference.measure.is_headline());
    headlines
        .into_iter()
        .map(|difference| {
            json!({
                "settings": settings(study, difference.condition),
                "against": settings(study, difference.against),
                "about": difference.measure.about,
                "measure": difference.measure.name,
                "difference": figure(difference.estimate),
                "p": difference.estimate.p(),
                "in_doubt": comparison.is_in_doubt(&difference),
            })
        })
        .collect()
}

/// As text: what was run, a line per post under each condition, and how the conditions differ.
pub(super) fn lines(study: &Study, comparison: &Comparison, seconds: f64) -> Vec<String> {
    let plan = &study.conditions[0].experiment;
    let runs = runs::count(study);
    let head = format!(
        "{}: {runs} run{} of {} accounts and {} hours, {seconds:.1} s",
        study.name,
        plural(runs as usize),
        plan.accounts,
        plan.length_ms / 3_600_000
    );
    let mut lines = vec![head];
    lines.extend(caveat(study, comparison));
    lines.extend(post_lines(study, comparison));
    lines.extend(difference_lines(study, comparison));
    lines
}

/// A table of each tracked post's figures under each condition, or a hint if the study measures nothing.
fn post_lines(study: &Study, comparison: &Comparison) -> Vec<String> {
    if study.plans().all(|plan| plan.posts.is_empty()) {
        if study
            .plans()
            .any(|plan| !plan.surveys.is_empty() || plan.behaviour.opinion.is_some())
        {
            return Vec::new();
        }
        return vec!["no post was followed: add [[posts]]".to_owned()];
    }

    let widths = posted(comparison).map(|(_, post)| post.chars().count().max(12));
    let Some(width) = widths.max() else {
        return Vec::new();
    };
    let headings: String = FIGURES.iter().map(|name| format!("{name:>17}")).collect();
    let mut lines = vec![format!(
        "{:width$}{headings}",
        if study.repeats > 1 { "mean ± sd" } else { "" }
    )];

    let mut previous_condition = None;
    for (condition, post) in posted(comparison) {
        let is_new_condition = previous_condition != Some(condition);
        previous_condition = Some(condition);
        if is_new_condition && !study.swept.is_empty() {
            let settings = study
                .swept
                .iter()
                .zip(&study.conditions[condition].values)
                .map(|(path, value)| format!("{path} = {value}"));
            lines.push(settings.collect::<Vec<_>>().join(", "));
        }
        let figures = FIGURES
            .iter()
            .filter_map(|name| comparison.mean(condition, post, name))
            .map(mean_cell);
        lines.push(format!("{post:width$}{}", figures.collect::<String>()));
    }
    lines
}

/// A mean with its standard deviation, aligned to the right of a column.
fn mean_cell(MeanEstimate { mean, sd, .. }: MeanEstimate) -> String {
    // Means below 100 get one decimal, and larger ones none.
    let digits = usize::from(mean < 100.0);
    let spread = sd.map(|sd| format!(" ± {sd:.digits$}")).unwrap_or_default();
    format!("{:>17}", format!("{mean:.digits$}{spread}"))
}

/// The differences in the headline measures, under a heading for each pair of conditions.
fn difference_lines(study: &Study, comparison: &Comparison) -> Vec<String> {
    let mut headlines = comparison.differences(study);
    headlines.retain(|difference| difference.measure.is_headline() && difference.estimate.n > 1);
    let mut lines = Vec::new();
    let mut previous_pair = None;
    for difference in headlines.iter().take(DIFFERENCES_MAX) {
        if previous_pair.is_none() {
            lines.push("paired differences [95% interval]".to_owned());
        }
        let pair = (difference.condition, difference.against);
        if previous_pair != Some(pair) {
            previous_pair = Some(pair);
            let condition = study.label_of(difference.condition);
            let against = study.label_of(difference.against);
            lines.push(format!("{condition} against {against}"));
        }
        let about = &difference.measure.about;
        let name = &difference.measure.name;
        let mut line = format!("  {about} {name}: {}", difference.estimate.in_words());
        if comparison.is_in_doubt(difference) {
            line += &format!(" ({IN_DOUBT})");
        }
        lines.push(line);
    }
    if headlines.len() > DIFFERENCES_MAX {
        lines.push("the table 'differences' has the others".to_owned());
    }
    lines
}

pub(super) const SHARED_REPLIES: &str = "these replies are of an older version, in which repetitions shared them, so intervals may be far too narrow: run it again with --force, and without --replies";

/// Returns warnings about what the model was sent and what it replied, under each condition.
pub(super) fn reply_warnings(
    study: &Study,
    comparison: &Comparison,
    uses: &[ConditionModelUse],
) -> Vec<String> {
    // Without a sweep, the totals of `RunWarnings` say the same.
    let unusable = unusable_replies(study, comparison).filter(|_| !study.swept.is_empty());
    let mut warnings = Vec::from_iter(unusable);
    if study.shares_replies {
        warnings.push(SHARED_REPLIES.to_owned());
    }
    warnings.extend(ConditionModelUse::warnings(study, uses));
    warnings
}

/// Warnings without which the results would be misleading.
#[derive(Debug, Default)]
pub(super) struct RunWarnings {
    finished_runs: u32,
    /// For each warning, the number of runs that it applies to.
    in_runs: BTreeMap<String, u32>,
    /// The number of replies that were asked for.
    asked: usize,
    /// How often each action or status occurred.
    statuses: BTreeMap<&'static str, usize>,
    /// The posts that models and people were shown, and how many of them had no text.
    shown: usize,
    without_words: usize,
}

impl RunWarnings {
    /// Counts a run's unusable replies and, if it has finished, what did not happen in it as planned.
    pub(super) fn add(&mut self, run: &FinishedRun<'_>) {
        self.count_replies(run);
        if !run.outcome.is_stopped {
            self.finished_runs += 1;
            self.count_missed_plans(run);
        }
    }

    /// Counts the replies by their status, and the posts that were shown to models and people.
    fn count_replies(&mut self, run: &FinishedRun<'_>) {
        let outcome = run.outcome;
        let statuses = outcome
            .decisions
            .iter()
            .map(|decision| decision.action)
            .chain(outcome.answers.iter().map(|answer| answer.status));
        for status in statuses {
            *self.statuses.entry(status).or_default() += 1;
        }
        self.shown += outcome.shown_to_thinking;
        self.without_words += outcome.shown_without_words;
        // Decisions are numbered from 1 and may have several records, so the last number is their count.
        let last_decision = outcome.decisions.last();
        self.asked += last_decision.map_or(0, |last| last.number as usize);
        let answers = outcome.answers.iter();
        self.asked += answers.filter(|answer| answer.by != "state").count();
    }

    /// Counts the interventions that were not done, and the tracked posts that were not posted or reached nobody.
    fn count_missed_plans(&mut self, run: &FinishedRun<'_>) {
        let outcome = run.outcome;
        let performed: Vec<_> = outcome
            .events
            .iter()
            .filter(|event| event.kind == CrowdEventKind::Intervention)
            .filter_map(|event| event.about)
            .collect();
        for (index, intervention) in (0..).zip(&run.plan.interventions) {
            if !performed.contains(&index) {
                let problem = "was not done, because its condition was never met";
                self.count_warning(&intervention.name, problem);
            }
        }

        for (post, result) in run.plan.posts.iter().zip(&outcome.posts) {
            let problem = match result.author {
                None if post.when.is_some() && post.at_ms.is_some() => {
                    "was not posted, because its condition was never met"
                }
                None if post.at_ms.is_some() => "was not posted, as nobody fits 'who' and 'group'",
                Some(author)
                    if result.reached == 0 && outcome.graph.followers(author).is_empty() =>
                {
                    "reached nobody, as its author has no followers"
                }
                _ => continue,
            };
            self.count_warning(&post.name, problem);
        }
    }

    fn count_warning(&mut self, name: &str, problem: &str) {
        *self
            .in_runs
            .entry(format!("'{name}' {problem}"))
            .or_default() += 1;
    }

    /// One warning for each kind of problem that was counted.
    pub(super) fn lines(&self, study: &Study) -> Vec<String> {
        let runs = runs::count(study);
        let finished = self.finished_runs;
        let Self {
            asked,
            shown,
            without_words,
            ..
        } = *self;
        let [unreadable, refused, unreadable_actions, absent] =
            ["unreadable", "refused", "unreadable-action", "absent"]
                .map(|status| self.statuses.get(status).copied().unwrap_or(0));

        let mut lines = Vec::new();
        if finished < runs {
            lines.push(format!("{finished} of {runs} runs finished: only those count in the means, and the tables have the others as far as they got"));
        }
        for (warning, count) in &self.in_runs {
            lines.push(format!("in {count} of {finished} runs {warning}"));
        }
        if unreadable > 0 {
            lines.push(format!("{unreadable} of {asked} replies could not be read and count as no action or answer: see replies.jsonl, or use another model"));
        }
        if refused > 0 {
            lines.push(format!("{refused} of {asked} replies were refusals and count as no action or answer: see replies.jsonl"));
        }
        if unreadable_actions > 0 {
            lines.push(format!("{unreadable_actions} actions in other replies were not understood and are left out: see 'unreadable-action' in the table 'decisions'"));
        }
        if without_words > 0 {
            lines.push(format!("{without_words} of {shown} posts that models or people read had no words: name a 'file' or a 'dialect' under [words]"));
        }
        if absent > 0 {
            lines.push(format!(
                "{absent} questions to participants got no answer in time"
            ));
        }
        lines
    }
}
