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
        // An axis needs some extent, even if all values are 0.
        let high = if high - low > 1e-9 { high } else { low + 1.0 };

        // The step is the smallest of 1, 2, 5 or 10 times a power of ten that divides the range into at most five
        // parts.
        let rough_step = (high - low) / 5.0;
        let power_of_ten = libm::pow(10.0, libm::log10(rough_step).floor());
        let multiple = [1.0, 2.0, 5.0]
            .into_iter()
            .find(|multiple: &f64| multiple * power_of_ten >= rough_step)
            .unwrap_or(10.0);
        let step = power_of_ten * multiple;
        Self {
            low: (low / step).floor() * step,
            high: (high / step).ceil() * step,
            step,
            ends,
        }
    }

    fn position_of(&self, value: f64) -> f64 {
        let (start, end) = self.ends;
        start + (value - self.low) / (self.high - self.low) * (end - start)
    }

    /// The position and label of each tick.
    fn ticks(&self) -> impl Iterator<Item = (f64, String)> {
        // Labels get as many decimals as the step has. The limit is just below 1 to allow for rounding.
        let digits = (0..9)
            .take_while(|digits| self.step * 10_f64.powi(*digits) < 0.999)
            .count();
        (0..)
            .map(|n| ((self.low / self.step).round() + f64::from(n)) * self.step)
            .take_while(|value| *value < self.high + self.step / 2.0)
            .map(move |value| (self.position_of(value), format!("{value:.digits$}")))
    }

    /// Renders this as the horizontal axis of a chart whose plot ends at the height `bottom`.
    fn render_horizontal(&self, bottom: f64, title: &str) -> String {
        let ticks = self.ticks().map(|(x, label)| {
            format!(r##"<path d="M{x:.1} 10V{bottom}" stroke="#eee"/><text x="{x:.1}" y="{}" text-anchor="middle">{label}</text>"##, bottom + 16.0)
        });
        let middle = f64::midpoint(self.ends.0, self.ends.1);
        format!(
            r#"{}<text x="{middle}" y="{}" text-anchor="middle">{}</text>"#,
            ticks.collect::<String>(),
            bottom + 34.0,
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

/// The points of a curve, thinned out to about [`POINTS_MAX`]. The last is always kept.
fn points(curve: &MeanCurve) -> Vec<CurvePoint> {
    let step = curve.len().div_ceil(POINTS_MAX);
    curve
        .iter()
        .enumerate()
        .filter(|(index, _)| index % step == 0 || index + 1 == curve.len())
        .filter_map(|(_, (at_ms, running_mean))| {
            let estimate = running_mean.estimate()?;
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
pub(super) fn curves(
    study: &Study,
    title: &str,
    curves_by_condition: &BTreeMap<usize, MeanCurve>,
) -> String {
    let curves: Vec<_> = curves_by_condition
        .iter()
        .filter(|(condition, _)| **condition < COLOURS.len())
        .map(|(condition, curve)| (*condition, points(curve)))
        .collect();
    let all_points = curves.iter().flat_map(|(_, points)| points);
    let bottom = HEIGHT - 42.0;
    let x_axis = ChartAxis::around(
        all_points.clone().map(|point| point.hours),
        (60.0, WIDTH - 16.0),
    );
    let y_axis = ChartAxis::around(
        all_points.flat_map(|point| [point.low, point.high]),
        (bottom, 10.0),
    );

    // Draw the axis of hours, and a labelled grid line for each tick of the other axis.
    let mut drawing = x_axis.render_horizontal(bottom, "hours");
    drawing.extend(y_axis.ticks().map(|(y, label)| {
        format!(r##"<path d="M60 {y:.1}H{}" stroke="#ddd"/><text x="54" y="{:.1}" text-anchor="end">{label}</text>"##, WIDTH - 16.0, y + 4.0)
    }));

    // Draw each condition's mean as a line, inside a band that shows its interval.
    let coordinates = |hours, value| {
        format!(
            "{:.1},{:.1} ",
            x_axis.position_of(hours),
            y_axis.position_of(value)
        )
    };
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
    let has_more_conditions = curves.len() < curves_by_condition.len();
    figure(
        title,
        &caption(study, "mean", has_more_conditions),
        (WIDTH, HEIGHT),
        drawing,
        &legend,
    )
}

/// A chart's caption. `is_cut` says that some conditions are not shown.
fn caption(study: &Study, quantity: &str, is_cut: bool) -> String {
    let interval = if study.repeats > 1 {
        ", with its 95% interval"
    } else {
        ""
    };
    let restriction = if is_cut {
        ", for the first conditions"
    } else {
        ""
    };
    format!("{quantity}{interval}{restriction}")
}

/// Charts a figure for each condition, as a dot on its interval. `axis` says what the figures are.
pub(super) fn intervals(
    study: &Study,
    title: &str,
    axis: &str,
    estimates: &[(usize, MeanEstimate)],
) -> String {
    let shown = &estimates[..estimates.len().min(BARS_MAX)];
    let ends = shown.iter().map(|(_, estimate)| estimate.ends());
    let x_axis = ChartAxis::around(ends.flat_map(<[f64; 2]>::from), (28.0, WIDTH - 28.0));
    let bottom = 16.0 + shown.len() as f64 * BAR_HEIGHT;

    // Draw the axis, and a vertical line at zero.
    let mut drawing = x_axis.render_horizontal(bottom, axis);
    drawing += &format!(
        r##"<path d="M{:.1} 10V{bottom}" stroke="#75857a"/>"##,
        x_axis.position_of(0.0)
    );

    for (row, (condition, estimate)) in (1..).zip(shown) {
        let y = f64::from(row) * BAR_HEIGHT;
        let colour = colour(*condition);
        let (low, high) = estimate.ends();
        drawing += &format!(
            r#"<text x="34" y="{}">{}</text><path d="M{:.1} {y}H{:.1}" stroke="{colour}" stroke-width="3"/><circle cx="{:.1}" cy="{y}" r="5" fill="{colour}"/>"#,
            y - 13.0,
            escape(shorten(&condition_name(study, *condition), LABEL_CHARS_MAX)),
            x_axis.position_of(low),
            x_axis.position_of(high),
            x_axis.position_of(estimate.mean)
        );
    }
    figure(
        title,
        &caption(study, axis, shown.len() < estimates.len()),
        (WIDTH, bottom + 42.0),
        drawing,
        &[],
    )
}
