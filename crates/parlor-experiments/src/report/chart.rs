//! Charts as SVG: means over time with their intervals, and differences between conditions.

use super::conditions::condition_name;
use super::markup::{COLOURS, LABEL_CHARS_MAX, colour, figure};
use crate::comparison::MeanCurve;
use crate::plan::Study;
use crate::statistics::MeanEstimate;
use parlor_model::text::shorten;
use quick_xml::escape::escape;
use std::collections::BTreeMap;

const WIDTH: f64 = 400.0;
const HEIGHT: f64 = 240.0;
const BAR_HEIGHT: f64 = 44.0;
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
        let rough = (high - low) / 5.0;
        let unit = libm::pow(10.0, libm::log10(rough).floor());
        let step = unit
            * [1.0, 2.0, 5.0]
                .into_iter()
                .find(|times: &f64| times * unit >= rough)
                .unwrap_or(10.0);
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
        (0..)
            .map(|n| ((self.low / self.step).round() + f64::from(n)) * self.step)
            .take_while(|value| *value < self.high + self.step / 2.0)
            .map(move |value| (self.at(value), format!("{value:.digits$}")))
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
            escape(shorten(title, LABEL_CHARS_MAX))
        )
    }
}

/// A curve's mean at one time, with the bounds of its interval.
struct CurvePoint {
    hours: f64,
    mean: f64,
    low: f64,
    high: f64,
}

fn points(curve: &MeanCurve) -> Vec<CurvePoint> {
    let step = curve.len().div_ceil(POINTS_MAX);
    curve
        .iter()
        .enumerate()
        .filter(|(place, _)| place % step == 0 || place + 1 == curve.len())
        .filter_map(|(_, (at_ms, sum))| {
            let estimate = sum.estimate()?;
            let (low, high) = estimate.ends();
            Some(CurvePoint {
                hours: *at_ms as f64 / 3_600_000.0,
                mean: estimate.mean,
                low,
                high,
            })
        })
        .collect()
}

/// Charts a measure over time for the first few conditions.
pub(super) fn curves(study: &Study, title: &str, all: &BTreeMap<usize, MeanCurve>) -> String {
    let curves: Vec<_> = all
        .iter()
        .filter(|(condition, _)| **condition < COLOURS.len())
        .map(|(condition, curve)| (*condition, points(curve)))
        .collect();
    let all_points = curves.iter().flat_map(|(_, points)| points);
    let foot = HEIGHT - 42.0;
    let across = ChartAxis::around(
        all_points.clone().map(|point| point.hours),
        (60.0, WIDTH - 16.0),
    );
    let up = ChartAxis::around(
        all_points.flat_map(|point| [point.low, point.high]),
        (foot, 10.0),
    );

    let mut drawing = across.below(foot, "hours");
    drawing.extend(up.ticks().map(|(y, label)| {
        format!(r##"<path d="M60 {y:.1}H{}" stroke="#ddd"/><text x="54" y="{:.1}" text-anchor="end">{label}</text>"##, WIDTH - 16.0, y + 4.0)
    }));

    let coordinates = |hours, value| format!("{:.1},{:.1} ", across.at(hours), up.at(value));
    for (condition, points) in &curves {
        let lower = points
            .iter()
            .map(|point| coordinates(point.hours, point.low));
        let upper = points
            .iter()
            .map(|point| coordinates(point.hours, point.high));
        let band: String = lower.chain(upper.rev()).collect();
        let mean: String = points
            .iter()
            .map(|point| coordinates(point.hours, point.mean))
            .collect();
        let colour = colour(*condition);
        drawing += &format!(
            r#"<polygon points="{band}" fill="{colour}" opacity=".15"/><polyline points="{mean}" fill="none" stroke="{colour}" stroke-width="2"/>"#
        );
    }

    let legend: Vec<_> = curves
        .iter()
        .filter(|_| !study.swept.is_empty())
        .map(|(condition, _)| (*condition, condition_name(study, *condition)))
        .collect();
    figure(
        title,
        &about(study, "mean", curves.len() < all.len()),
        (WIDTH, HEIGHT),
        drawing,
        &legend,
    )
}

fn about(study: &Study, what: &str, is_cut: bool) -> String {
    let interval = if study.repeats > 1 {
        ", with its 95% interval"
    } else {
        ""
    };
    let some = if is_cut {
        ", for the first conditions"
    } else {
        ""
    };
    format!("{what}{interval}{some}")
}

/// Charts a figure for each condition, as a dot on its interval. `axis` says what the figures are.
pub(super) fn intervals(
    study: &Study,
    title: &str,
    axis: &str,
    all: &[(usize, MeanEstimate)],
) -> String {
    let shown = &all[..all.len().min(BARS_MAX)];
    let ends = shown.iter().map(|(_, one)| one.ends());
    let across = ChartAxis::around(ends.flat_map(<[f64; 2]>::from), (28.0, WIDTH - 28.0));
    let foot = 16.0 + shown.len() as f64 * BAR_HEIGHT;

    let mut drawing = across.below(foot, axis);
    drawing += &format!(
        r##"<path d="M{:.1} 10V{foot}" stroke="#75857a"/>"##,
        across.at(0.0)
    );

    for (row, (condition, one)) in (1..).zip(shown) {
        let y = f64::from(row) * BAR_HEIGHT;
        let colour = colour(*condition);
        let (low, high) = one.ends();
        drawing += &format!(
            r#"<text x="34" y="{}">{}</text><path d="M{:.1} {y}H{:.1}" stroke="{colour}" stroke-width="3"/><circle cx="{:.1}" cy="{y}" r="5" fill="{colour}"/>"#,
            y - 13.0,
            escape(shorten(&condition_name(study, *condition), LABEL_CHARS_MAX)),
            across.at(low),
            across.at(high),
            across.at(one.mean)
        );
    }
    figure(
        title,
        &about(study, axis, shown.len() < all.len()),
        (WIDTH, foot + 42.0),
        drawing,
        &[],
    )
}
