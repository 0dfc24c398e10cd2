//! The figures of a study: its finding in a sentence, and every measure as a table.

use super::chart;
use super::conditions::condition_name;
use super::markup::{grid, table};
use super::missing::{IN_DOUBT, caveat};
use crate::comparison::{Comparison, PairedDifference};
use crate::file::Measure;
use crate::measures::{questions, titles};
use crate::plan::Study;
use crate::statistics::MeanEstimate;
use indexmap::IndexMap;
use parlor_model::text::with_thousands_separators;
use quick_xml::escape::escape;

/// Maximum number of charts in a section.
const CHARTS_MAX: usize = 24;

pub(super) struct StudyResults<'a> {
    study: &'a Study,
    comparison: &'a Comparison,
    /// The study's outcome comes first.
    titles: IndexMap<Measure, String>,
    differences: IndexMap<&'a Measure, Vec<PairedDifference<'a>>>,
}

impl<'a> StudyResults<'a> {
    pub(super) fn new(study: &'a Study, comparison: &'a Comparison) -> Self {
        let mut titles = titles(study);
        titles.sort_by_cached_key(|measure, _| Some(measure) != study.outcome.as_ref());
        let mut differences: IndexMap<_, Vec<_>> = IndexMap::new();
        for difference in comparison.differences(study) {
            differences
                .entry(difference.measure)
                .or_default()
                .push(difference);
        }
        Self {
            study,
            comparison,
            titles,
            differences,
        }
    }

    fn name(&self, condition: usize) -> String {
        condition_name(self.study, condition)
    }

    fn means_of(&self, measure: &Measure) -> impl Iterator<Item = (usize, MeanEstimate)> {
        (0..self.study.conditions.len()).filter_map(|condition| {
            Some((
                condition,
                self.comparison
                    .mean(condition, &measure.about, &measure.name)?,
            ))
        })
    }

    /// Each condition's difference from the first condition.
    fn against_first(&self, measure: &Measure) -> Vec<(usize, MeanEstimate)> {
        self.differences
            .get(measure)
            .into_iter()
            .flatten()
            .filter(|difference| difference.against == 0)
            .map(|difference| (difference.condition, difference.estimate))
            .collect()
    }

    fn is_main(&self, measure: &Measure) -> bool {
        measure.is_headline() || Some(measure) == self.study.outcome.as_ref()
    }

    /// Renders the main finding next to a chart of all conditions. The finding always compares the outcome under the
    /// last condition with that under the first, however small the difference is.
    pub(super) fn finding(&self) -> Option<String> {
        let (measure, title) = self.titles.first()?;
        // The "T" of "The" is added below, in upper or lower case depending on where the subject stands.
        let subject = format!("he {}{}", title[..1].to_lowercase(), escape(&title[1..]));
        let (first_condition, baseline_mean) = self.means_of(measure).next()?;
        let baseline = escape(self.name(first_condition));

        let (sentence, estimate) = match self.against_first(measure).pop() {
            Some((condition, estimate)) => {
                let name = escape(self.name(condition));
                (
                    format!(
                        "With {name}, t{subject} {}",
                        difference_in_words(&estimate, &baseline)
                    ),
                    estimate,
                )
            }
            None => {
                let mean = baseline_mean.mean;
                let digits = baseline_mean.digits();
                let with = if self.study.swept.is_empty() {
                    String::new()
                } else {
                    format!(" with {baseline}")
                };
                (
                    format!(
                        "T{subject} was <b>{mean:.digits$}</b>{with} ({})",
                        interval_in_words(&baseline_mean)
                    ),
                    baseline_mean,
                )
            }
        };

        let basis = basis_in_words(&estimate);
        let caveat_clause = caveat(self.study, self.comparison)
            .map_or_else(String::new, |caveat| format!(", but {}", escape(caveat)));
        let text = format!(
            "<div><p class=\"finding\">{sentence}{caveat_clause}.</p><p class=\"soft\">{basis}</p></div>"
        );
        Some(grid([text, self.chart(measure, title)]))
    }

    fn chart(&self, measure: &Measure, title: &str) -> String {
        let differences = self.against_first(measure);
        if !differences.is_empty() {
            let axis = format!("difference from {}", self.name(0));
            return chart::intervals(self.study, title, &axis, &differences);
        }
        match self.comparison.curves.get(measure) {
            Some(curves) => chart::curves(self.study, title, curves),
            None => chart::intervals(
                self.study,
                title,
                "mean",
                &Vec::from_iter(self.means_of(measure)),
            ),
        }
    }

    pub(super) fn means(&self) -> String {
        let (main, others): (Vec<_>, Vec<_>) = self
            .titles
            .iter()
            .partition(|(measure, _)| self.is_main(measure));
        format!(
            "{}<details><summary>More measures</summary>{}</details>",
            self.tables_of_means(&main),
            self.tables_of_means(&others)
        )
    }

    fn tables_of_means(&self, measures: &[(&Measure, &String)]) -> String {
        grid(measures.iter().map(|(measure, title)| {
            let rows = self.means_of(measure).map(|(condition, mean)| {
                (
                    self.name(condition),
                    vec![mean.in_words(), mean.n.to_string()],
                )
            });
            table(title, &["Condition", "Mean [95% interval]", "Runs"], rows)
        }))
    }

    /// Renders a table for each survey question, with how many were asked and how many answered under each condition.
    pub(super) fn turnout(&self) -> String {
        let question_titles: IndexMap<_, _> = self
            .study
            .plans()
            .flat_map(questions)
            .filter(|(question, ..)| question.state.is_none())
            .map(|(question, about, when)| {
                (about, format!("“{}” {when}, in all runs", question.text))
            })
            .collect();
        grid(question_titles.iter().map(|(about, title)| {
            let rows = self
                .comparison
                .turnout
                .get(about)
                .into_iter()
                .flatten()
                .map(|(condition, counts)| {
                    (
                        self.name(*condition),
                        counts.map(with_thousands_separators).to_vec(),
                    )
                });
            table(title, &["Condition", "Answered", "Asked"], rows)
        }))
    }

    /// Renders the differences between conditions: a table for each main measure, and a chart for the first few.
    pub(super) fn differences(&self) -> String {
        let main = self
            .titles
            .iter()
            .filter(|(measure, _)| self.is_main(measure) && self.differences.contains_key(measure));
        let tables_and_charts = grid(main.enumerate().map(|(index, (measure, title))| {
            let rows = self.differences[measure].iter().map(|difference| {
                let p = p_value_in_words(difference.estimate.p());
                let mut name = format!(
                    "{}, against {}",
                    self.name(difference.condition),
                    self.name(difference.against)
                );
                if self.comparison.is_in_doubt(difference) {
                    name += &format!(" ({IN_DOUBT})");
                }
                (
                    name,
                    vec![
                        difference.estimate.in_words(),
                        difference.estimate.n.to_string(),
                        p,
                    ],
                )
            });
            let chart = (index < CHARTS_MAX).then(|| self.chart(measure, title));
            table(title, &["Conditions", "Difference", "Pairs", "p"], rows)
                + &chart.unwrap_or_default()
        }));

        if tables_and_charts.is_empty() {
            return tables_and_charts;
        }
        format!(
            "<p>A repetition has the same crowd under every condition, so conditions are compared repetition by \
             repetition. Intervals and p are not corrected for the number of comparisons.</p>\n{tables_and_charts}"
        )
    }

    pub(super) fn over_time(&self) -> String {
        let charts = self.titles.iter().filter_map(|(measure, title)| {
            Some(chart::curves(
                self.study,
                title,
                self.comparison.curves.get(measure)?,
            ))
        });
        grid(charts.take(CHARTS_MAX))
    }
}

/// A sentence on how many repetitions an estimate rests on, or on why they can't rule out chance.
fn basis_in_words(estimate: &MeanEstimate) -> String {
    match estimate.sd {
        None => "This may be chance: raise 'repeats' to find out.".to_owned(),
        Some(sd) if sd < 1e-12 => format!(
            "All {} repetitions gave this same figure, so the interval says nothing about chance.",
            estimate.n
        ),
        Some(_) => format!("From {} repetitions of a simulated crowd.", estimate.n),
    }
}

/// Formats a p-value with three decimals, or as a dash if there is none.
fn p_value_in_words(p: Option<f64>) -> String {
    match p {
        Some(p) if p < 0.001 => "<0.001".to_owned(),
        Some(p) => format!("{p:.3}"),
        None => "–".to_owned(),
    }
}

fn interval_in_words(estimate: &MeanEstimate) -> String {
    let digits = estimate.digits();
    match estimate.interval {
        Some((low, high)) => {
            format!("95% interval {low:.digits$} to {high:.digits$}").replace('-', "−")
        }
        None => "one run, so no interval".to_owned(),
    }
}

/// The end of a sentence, in HTML, that says how a measure differs from the condition named `baseline`.
fn difference_in_words(estimate: &MeanEstimate, baseline: &str) -> String {
    let mean = estimate.mean;
    let digits = estimate.digits();
    let (low, high) = estimate.ends();
    if !estimate.excludes_zero() {
        let mean = format!("{mean:+.digits$}").replace('-', "−");
        return format!(
            "was <b>not clearly different</b> from that with {baseline} ({mean}; {})",
            interval_in_words(estimate)
        );
    }

    // The sentence gives the size without its sign, so the interval of a decrease is mirrored.
    let (direction, interval) = if mean > 0.0 {
        ("higher", (low, high))
    } else {
        ("lower", (-high, -low))
    };
    let size = MeanEstimate {
        interval: estimate.interval.and(Some(interval)),
        ..*estimate
    };
    format!(
        "was <b>{:.digits$} {direction}</b> than with {baseline} ({})",
        mean.abs(),
        interval_in_words(&size)
    )
}
