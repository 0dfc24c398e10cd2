//! Charts as SVG: means over time with their intervals, and differences between conditions.

use super::{COLOURS, colour, condition_name, figure, key};
use crate::comparison::{MeanCurve, Measure, PairedDifference};
use crate::plan::{Study, text_of};
use parlor_model::text::shorten;
use quick_xml::escape::escape;
use std::collections::BTreeMap;

const WIDTH: f64 = 500.0;
const HEIGHT: f64 = 300.0;
/// Maximum number of points on a curve.
const POINTS_MAX: usize = 200;
/// Maximum number of differences in one chart.
const BARS_MAX: usize = 20;

/// A chart axis with ticks at round numbers.
struct ChartAxis {
    low: f64,
    high: f64,
    step: f64,
    /// The coordinates of `low` and `high` in the picture.
    ends: (f64, f64),
}

impl ChartAxis {
    /// An axis that covers these values and 0.
    fn around(values: impl Iterator<Item = f64>, ends: (f64, f64)) -> Self {
        let (low, high) = values.fold((0.0_f64, 0.0_f64), |(low, high), value| {
            (low.min(value), high.max(value))
        });
        let high = if high - low > 1e-9 { high } else { low + 1.0 };
        let rough = (high - low) / 6.0;
        let unit = 10_f64.powf(rough.log10().floor());
        let is_enough = |times: &f64| times * unit >= rough;
        let step = unit * [1.0, 2.0, 5.0].into_iter().find(is_enough).unwrap_or(10.0);
        Self {
            low: (low / step).floor() * step,
            high: (high / step).ceil() * step,
            step,
            ends,
        }
    }

    fn at(&self, value: f64) -> f64 {
        self.ends.0 + (value - self.low) / (self.high - self.low) * (self.ends.1 - self.ends.0)
    }

    /// The position and label of each tick.
    fn ticks(&self) -> impl Iterator<Item = (f64, String)> {
        let digits = (0..9)
            .take_while(|digits| self.step * 10_f64.powi(*digits) < 0.999)
            .count();
        let values = (0..).map(|n| ((self.low / self.step).round() + f64::from(n)) * self.step);
        let values = values.take_while(|value| *value < self.high + self.step / 2.0);
        values.map(move |value| (self.at(value), format!("{value:.digits$}")))
    }

    /// Renders this as the horizontal axis of a chart whose bottom is at `foot`.
    fn below(&self, foot: f64, title: &str) -> String {
        let ticks = self.ticks().map(|(x, label)| {
            format!(r##"<path d="M{x:.1} 10V{foot}" stroke="#eee"/><text x="{x:.1}" y="{}" text-anchor="middle">{label}</text>"##, foot + 16.0)
        });
        let middle = f64::midpoint(self.ends.0, self.ends.1);
        format!(
            r#"{}<text x="{middle}" y="{}" text-anchor="middle">{}</text>"#,
            ticks.collect::<String>(),
            foot + 34.0,
            escape(title)
        )
    }
}

/// A curve's points: hours, mean, and the lower and upper bound of the interval.
fn points(curve: &MeanCurve) -> Vec<[f64; 4]> {
    let step = curve.len().div_ceil(POINTS_MAX);
    let kept = curve
        .iter()
        .enumerate()
        .filter(|(place, _)| place % step == 0 || place + 1 == curve.len());
    let points = kept.filter_map(|(_, (at_ms, sum))| {
        let estimate = sum.estimate()?;
        let (low, high) = estimate.ends();
        Some([*at_ms as f64 / 3_600_000.0, estimate.mean, low, high])
    });
    points.collect()
}

/// Charts a measure over time for the first few conditions.
pub(super) fn curves(study: &Study, measure: &Measure, all: &BTreeMap<usize, MeanCurve>) -> String {
    let curves: Vec<_> = all
        .iter()
        .filter(|(condition, _)| **condition < COLOURS.len())
        .map(|(condition, curve)| (*condition, points(curve)))
        .collect();
    let every = || curves.iter().flat_map(|(_, points)| points);
    let foot = HEIGHT - 42.0;
    let across = ChartAxis::around(every().map(|point| point[0]), (60.0, WIDTH - 16.0));
    let up = ChartAxis::around(every().flat_map(|point| [point[2], point[3]]), (foot, 10.0));
    let mut drawing = across.below(foot, "hours");
    drawing.extend(up.ticks().map(|(y, label)| {
        format!(r##"<path d="M60 {y:.1}H{}" stroke="#ddd"/><text x="54" y="{:.1}" text-anchor="end">{label}</text>"##, WIDTH - 16.0, y + 4.0)
    }));
    for (condition, points) in &curves {
        let line = |column: usize| points.iter().map(move |point| (point[0], point[column]));
        let place = |(hours, value)| format!("{:.1},{:.1} ", across.at(hours), up.at(value));
        let band: String = line(2).chain(line(3).rev()).map(place).collect();
        let mean: String = line(1).map(place).collect();
        let colour = colour(*condition);
        drawing += &format!(
            r#"<polygon points="{band}" fill="{colour}" opacity=".15"/><polyline points="{mean}" fill="none" stroke="{colour}" stroke-width="2"/>"#
        );
    }
    let title = measure.title();
    let keys: String = curves
        .iter()
        .map(|(condition, _)| key(*condition, &condition_name(study, *condition)))
        .collect();
    let some = if curves.len() < all.len() {
        " of the first conditions"
    } else {
        ""
    };
    let name = escape(&title);
    let caption = format!("<b>{name}</b>, mean and 95% interval{some}<br>{keys}");
    figure(&title, (WIDTH, HEIGHT), &drawing, &caption)
}

/// Charts the differences in one measure, each as a dot on its interval.
pub(super) fn differences(
    study: &Study,
    measure: &Measure,
    all: &[PairedDifference<'_>],
) -> String {
    let all = &all[..all.len().min(BARS_MAX)];
    let ends = all.iter().map(|one| one.estimate.ends());
    let across = ChartAxis::around(ends.flat_map(<[f64; 2]>::from), (200.0, WIDTH - 20.0));
    let foot = all.iter().fold(14.0, |foot, _| foot + 24.0);
    let mut drawing = across.below(foot, "difference");
    let zero = across.at(0.0);
    drawing += &format!(r##"<path d="M{zero:.1} 10V{foot}" stroke="#333"/>"##);
    let values = |condition: usize| {
        let values = study.conditions[condition].values.iter();
        values.map(text_of).collect::<Vec<_>>().join(", ")
    };
    for (row, one) in (1..).zip(all) {
        let (y, colour) = (f64::from(row) * 24.0, colour(one.condition));
        let (low, high) = one.estimate.ends();
        let label = format!("{} − {}", values(one.condition), values(one.against));
        drawing += &format!(
            r#"<text x="190" y="{}" text-anchor="end">{}</text><path d="M{:.1} {y}H{:.1}" stroke="{colour}" stroke-width="2"/><circle cx="{:.1}" cy="{y}" r="4" fill="{colour}"/>"#,
            y + 4.0,
            escape(shorten(&label, 32)),
            across.at(low),
            across.at(high),
            across.at(one.estimate.mean)
        );
    }
    let title = measure.title();
    let name = escape(&title);
    let caption = format!("<b>{name}</b>, paired difference and 95% interval");
    figure(&title, (WIDTH, foot + 42.0), &drawing, &caption)
}
