//! Stores the figures of the last release, and finds those that have regressed in a run.

use crate::alternating;
use crate::report::{Figure, Runs, Target};
use anyhow::Context;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;

/// A figure has regressed when its best round is worse than the release's worst round by more than
/// this factor. Runs on a quiet machine differ by that much.
const NOISE: f64 = 1.4;
/// The same factor for p99, which a single hiccup can move.
const NOISE_OF_P99: f64 = 2.0;
/// The units of figures that hardly depend on the machine: ratios, percentages and memory.
const PORTABLE: [&str; 4] = ["", "%", "MiB", "kB"];

/// The figures that have a target, by name.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Released(BTreeMap<String, ReleasedFigure>);

#[derive(Debug, Serialize, Deserialize)]
struct ReleasedFigure {
    machine: String,
    #[serde(flatten)]
    runs: Runs,
    /// The figure of the earlier build that ran in turns with this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    earlier: Option<Runs>,
}

impl Released {
    pub(crate) fn read(path: &Path) -> anyhow::Result<Self> {
        let read = || anyhow::Ok(serde_json::from_slice(&std::fs::read(path)?)?);
        read().with_context(|| format!("'{}' can't be read", path.display()))
    }

    /// Records the figures that are new, or that were measured in turns with an earlier build. The others stay as they are.
    pub(crate) fn record(&mut self, figures: &[Figure], machine: &str) {
        for figure in figures.iter().filter(|figure| figure.target.is_some()) {
            if figure.earlier.is_none() && self.0.contains_key(&figure.name) {
                eprintln!(
                    "warning: '{}' was not compared, so it is not replaced",
                    figure.name
                );
                continue;
            }
            let recorded = ReleasedFigure {
                machine: machine.to_owned(),
                runs: figure.runs,
                earlier: figure.earlier,
            };
            self.0.insert(figure.name.clone(), recorded);
        }
    }

    pub(crate) fn write(&self, path: &Path) -> anyhow::Result<()> {
        let json = serde_json::to_string_pretty(&self)? + "\n";
        std::fs::write(path, json).with_context(|| format!("'{}' can't be written", path.display()))
    }

    /// Returns a line for each figure that has regressed. An earlier build that ran in turns is the best measure of
    /// that. Recorded times and rates are compared only on the same kind of machine.
    pub(crate) fn worse(&self, figures: &[Figure], machine: &str) -> Vec<String> {
        let compare = |figure: &Figure| {
            if figure.earlier.is_some() {
                return alternating::regression(figure);
            }

            let then = self.0.get(&figure.name)?;
            let is_comparable = then.machine == machine || PORTABLE.contains(&&*figure.unit);
            let noise = if figure.name.contains("p99") {
                NOISE_OF_P99
            } else {
                NOISE
            };
            let is_worse = match figure.target? {
                Target::AtLeast(_) => figure.runs.max * noise < then.runs.min,
                Target::AtMost(_) => figure.runs.min > then.runs.max * noise,
            };
            let name = &figure.name;
            let now = figure.runs.median;
            let then = then.runs.median;
            (is_comparable && is_worse).then(|| format!("{name}: {now:.2}, was {then:.2}"))
        };
        figures.iter().filter_map(compare).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::spread;

    fn worse(unit: &'static str, target: Target, now: &[f64], machine: &str) -> bool {
        let then = r#"{"x": {"machine": "here", "median": 100, "min": 90, "max": 110}}"#;
        let released: Released = serde_json::from_str(then).unwrap();
        let figures = ["x", "new"].map(|name| Figure::new(name, unit, spread(now)).target(target));
        released.worse(&figures, machine).len() == 1
    }

    #[test]
    fn a_figure_counts_as_a_regression_only_if_all_its_rounds_exceed_the_noise() {
        let rate = Target::AtLeast(1.0);
        let time = Target::AtMost(1_000.0);
        assert!(worse("lines/s", rate, &[50.0, 60.0], "here"));
        assert!(!worse("lines/s", rate, &[60.0, 80.0], "here"));
        assert!(!worse("lines/s", rate, &[500.0], "here"));
        assert!(worse("s", time, &[160.0], "here"));
        assert!(!worse("s", time, &[10.0], "here"));
    }

    #[test]
    fn a_recorded_figure_is_replaced_only_by_one_that_was_measured_in_turns() {
        let [first, mut second] = [1.0, 2.0]
            .map(|time| Figure::new("x", "s", spread(&[time])).target(Target::AtMost(5.0)));
        let mut released = Released::default();
        released.record(&[first.clone(), second.clone()], "here");
        assert_eq!(released.0["x"].runs.median, 1.0);

        second.earlier = Some(first.runs);
        released.record(&[second], "here");
        assert_eq!(released.0["x"].runs.median, 2.0);
    }

    #[test]
    fn only_ratios_and_memory_are_compared_with_a_release_measured_on_another_machine() {
        let most = Target::AtMost(1_000.0);
        assert!(!worse("s", most, &[500.0], "there"));
        assert!(worse("", most, &[500.0], "there"));
        assert!(worse("MiB", most, &[500.0], "there"));
    }
}
