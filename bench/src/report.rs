//! The measured figures, as Markdown for people and as JSON for scripts.

pub(crate) mod page;
mod tables;

use anyhow::Context;
use chrono::{DateTime, Utc};
use parlor_model::Clock;
use parlor_sandbox::Spread;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::fmt::Write as _;
use std::path::Path;

/// The median and range of several runs.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Runs {
    pub(crate) median: f64,
    pub(crate) min: f64,
    pub(crate) max: f64,
}

impl From<Spread> for Runs {
    fn from(Spread { median, min, max }: Spread) -> Self {
        Self { median, min, max }
    }
}

/// What a figure must reach.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Target {
    /// At least this.
    AtLeast(f64),
    /// At most this.
    AtMost(f64),
}

impl Target {
    fn is_met(self, value: f64) -> bool {
        match self {
            Self::AtLeast(least) => value >= least,
            Self::AtMost(most) => value <= most,
        }
    }
}

/// One line of the report.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Figure {
    /// What was measured.
    pub(crate) name: String,
    /// Unit of `runs`.
    pub(crate) unit: Cow<'static, str>,
    /// The measurements.
    pub(crate) runs: Runs,
    /// The measurements of an earlier build that ran in turns with this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) earlier: Option<Runs>,
    /// What the median must reach, if anything.
    pub(crate) target: Option<Target>,
    /// True when the median meets the target.
    pub(crate) met: Option<bool>,
    /// For a ratio to a bare baseline, the side of 1 on which it has to lie.
    #[serde(skip)]
    bound: Option<Target>,
}

/// The median, minimum and maximum of some rounds.
pub(crate) fn spread(values: &[f64]) -> Spread {
    values
        .iter()
        .copied()
        .collect::<parlor_sandbox::Samples>()
        .spread()
}

impl Figure {
    /// A figure without a target.
    pub(crate) fn new(name: impl Into<String>, unit: &'static str, runs: Spread) -> Self {
        Self {
            name: name.into(),
            unit: unit.into(),
            runs: runs.into(),
            earlier: None,
            target: None,
            met: None,
            bound: None,
        }
    }

    fn target_in_words(&self) -> Option<String> {
        Some(match self.target? {
            Target::AtLeast(least) => format!("≥ {}", with_unit(least, &self.unit)),
            Target::AtMost(0.0) => "0".to_owned(),
            Target::AtMost(most) => format!("≤ {}", with_unit(most, &self.unit)),
        })
    }

    /// Marks the figure as Parlor's rate divided by that of a bare baseline.
    pub(crate) fn share_of_bare_rate(self) -> Self {
        Self {
            bound: Some(Target::AtMost(1.0)),
            ..self
        }
    }

    /// Marks the figure as Parlor's time divided by that of a bare baseline.
    pub(crate) fn multiple_of_bare_time(self) -> Self {
        Self {
            bound: Some(Target::AtLeast(1.0)),
            ..self
        }
    }

    /// True if Parlor seems to be faster than a client that does only a part of its work.
    pub(crate) fn has_faulty_baseline(&self) -> bool {
        self.bound
            .is_some_and(|bound| !bound.is_met(self.runs.median))
    }

    /// Sets the target for the median.
    pub(crate) fn target(mut self, target: Target) -> Self {
        self.met = Some(target.is_met(self.runs.median));
        self.target = Some(target);
        self
    }
}

/// All figures of one run.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Report {
    at: DateTime<Utc>,
    command: String,
    pub(crate) machine: String,
    pub(crate) figures: Vec<Figure>,
}

impl Report {
    pub(crate) fn new(clock: &dyn Clock) -> Self {
        let mut words: Vec<_> = std::env::args().skip(1).collect();
        // The script adds this option itself.
        if words.first().is_some_and(|word| word == "--parlor") {
            words.drain(..2);
        }
        Self {
            at: clock.now(),
            command: format!("bench/run {}", words.join(" "))
                .trim_end()
                .to_owned(),
            machine: machine(),
            figures: Vec::new(),
        }
    }

    /// Adds a figure, and prints it so that a long run can be followed.
    pub(crate) fn add(&mut self, figure: Figure) {
        println!("{}", row(&figure));
        self.figures.push(figure);
    }

    /// Writes everything as JSON.
    ///
    /// # Errors
    /// The file can't be written.
    pub(crate) fn write(&self, path: &Path) -> anyhow::Result<()> {
        write_json(path, self)
    }

    /// Every figure with its spread, and then the tables of the README.
    pub(crate) fn markdown(&self) -> String {
        let mut text = format!(
            "{} · {} · `{}`\n\n| figure | median | spread | target | |\n| --- | ---: | ---: | ---: | --- |\n",
            self.at.format("%Y-%m-%d"),
            self.machine,
            self.command
        );
        for figure in &self.figures {
            // Writing to a string can't fail.
            let _ = writeln!(text, "{}", row(figure));
        }
        text + "\n" + &tables::render(&[&self.figures])
    }
}

fn read_json<T: DeserializeOwned>(path: &Path) -> anyhow::Result<T> {
    std::fs::read(path)
        .map_err(anyhow::Error::from)
        .and_then(|bytes| Ok(serde_json::from_slice(&bytes)?))
        .with_context(|| format!("'{}' can't be read", path.display()))
}

fn write_json(path: &Path, value: &impl Serialize) -> anyhow::Result<()> {
    let json = serde_json::to_string_pretty(value)? + "\n";
    std::fs::write(path, json).with_context(|| format!("'{}' can't be written", path.display()))
}

fn row(figure: &Figure) -> String {
    let Figure {
        name,
        unit,
        runs,
        met,
        ..
    } = figure;
    let met = match met {
        _ if figure.has_faulty_baseline() => "FAULTY BASELINE",
        None => "",
        Some(true) => "met",
        Some(false) => "MISSED",
    };
    format!(
        "| {name} | {} {unit} | {} to {} | {} | {met} |",
        short(runs.median),
        short(runs.min),
        short(runs.max),
        figure.target_in_words().unwrap_or_default()
    )
}

pub(crate) fn with_unit(mut value: f64, unit: &str) -> String {
    // A count is exact, but the later digits of a large rate are noise.
    if unit.ends_with("/s") && value >= 1_000.0 && value.is_finite() {
        let mut step = 10.0;
        while value >= step * 1_000.0 {
            step *= 10.0;
        }
        value = (value / step).round() * step;
    }
    format!("{} {unit}", short(value)).trim_end().to_owned()
}

/// Three significant digits, with thousands separators.
fn short(value: f64) -> String {
    match value.abs() {
        v if v >= 1_000.0 => thousands(value),
        v if v >= 100.0 || v.fract() == 0.0 => format!("{value:.0}"),
        v if v >= 10.0 => format!("{value:.1}"),
        _ => format!("{value:.2}"),
    }
}

fn thousands(value: f64) -> String {
    let digits = format!("{value:.0}");
    let mut text = String::with_capacity(digits.len() + digits.len() / 3);
    for (i, digit) in digits.chars().enumerate() {
        if i > 0 && (digits.len() - i).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Processors and their model, if the system reports them.
fn machine() -> String {
    let cpus = std::thread::available_parallelism().map_or(0, usize::from);
    let info = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = info
        .lines()
        .find_map(|line| line.strip_prefix("model name")?.split_once(':'))
        .map_or("unknown processor", |(_, model)| model.trim());
    format!("{cpus} × {model}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_rounded_and_have_thousands_separators() {
        assert_eq!(short(1_234_567.0), "1,234,567");
        assert_eq!(short(12.345), "12.3");
        assert_eq!(short(0.5), "0.50");
        assert_eq!(with_unit(82_072.0, "messages/s"), "82,100 messages/s");
        assert_eq!(with_unit(82_072.0, "lines"), "82,072 lines");
    }

    #[test]
    fn a_baseline_that_parlor_beats_is_reported_as_faulty() {
        let [below, above] = [0.9, 1.5].map(|ratio| Figure::new("x", "", spread(&[ratio])));
        assert!(!above.has_faulty_baseline());
        assert!(!below.clone().share_of_bare_rate().has_faulty_baseline());
        assert!(below.multiple_of_bare_time().has_faulty_baseline());
        assert!(row(&above.share_of_bare_rate()).contains("FAULTY BASELINE"));
    }

    #[test]
    fn a_target_is_met_by_the_median() {
        let runs = Spread {
            median: 0.5,
            min: 0.4,
            max: 0.6,
        };
        let figure = |target| Figure::new("x", "", runs).target(target).met;
        assert_eq!(figure(Target::AtLeast(0.5)), Some(true));
        assert_eq!(figure(Target::AtMost(0.4)), Some(false));
    }
}
