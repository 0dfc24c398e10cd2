//! Means over repetitions, with intervals and tests by Student's t.

use std::f64::consts::PI;

/// The confidence level of the intervals.
const CONFIDENCE: f64 = 0.95;

/// The mean of some values, with its uncertainty.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct MeanEstimate {
    pub n: u32,
    pub mean: f64,
    /// The sample standard deviation (with n - 1); `None` for a single value.
    pub sd: Option<f64>,
    /// The 95% confidence interval of the mean; `None` for a single value.
    pub interval: Option<(f64, f64)>,
}

/// Accumulates mean and variance one value at a time (Welford's method).
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct RunningMean {
    n: u32,
    mean: f64,
    /// The sum of squared deviations from the mean, which is often called M2.
    sum_of_squares: f64,
}

impl RunningMean {
    pub(crate) fn add(&mut self, value: f64) {
        self.n += 1;
        let delta = value - self.mean;
        self.mean += delta / f64::from(self.n);
        self.sum_of_squares += delta * (value - self.mean);
    }

    /// Returns `None` if there are no values.
    pub(crate) fn estimate(&self) -> Option<MeanEstimate> {
        let Self {
            n,
            mean,
            sum_of_squares,
        } = *self;
        if n == 0 {
            return None;
        }

        let sd = (n > 1).then(|| (sum_of_squares / f64::from(n - 1)).sqrt());
        // The margin of error is the critical t for n - 1 degrees of freedom times the standard error, sd / √n.
        let margin_of_error = sd.map(|sd| critical_value(n - 1) * sd / f64::from(n).sqrt());
        Some(MeanEstimate {
            n,
            mean,
            sd,
            interval: margin_of_error.map(|margin| (mean - margin, mean + margin)),
        })
    }
}

impl MeanEstimate {
    /// Estimates the mean of `values`; `None` if there are none.
    pub fn of(values: impl IntoIterator<Item = f64>) -> Option<Self> {
        let mut running_mean = RunningMean::default();
        values.into_iter().for_each(|value| running_mean.add(value));
        running_mean.estimate()
    }

    /// The two-sided p-value of a t-test against a true mean of 0; `None` if the values don't vary.
    pub fn p(&self) -> Option<f64> {
        let sd = self.sd.filter(|sd| *sd > 0.0)?;
        let t = self.mean.abs() / sd * f64::from(self.n).sqrt();
        Some(two_sided_p(t, self.n - 1))
    }

    /// The ends of the interval. For a single value, both are the mean.
    pub(crate) fn ends(&self) -> (f64, f64) {
        self.interval.unwrap_or((self.mean, self.mean))
    }

    /// Whether the interval lies on one side of zero.
    pub(crate) fn excludes_zero(&self) -> bool {
        let (low, high) = self.ends();
        low > 0.0 || high < 0.0
    }

    /// How many decimals are shown: more for smaller values, and enough to keep the interval's ends apart.
    pub(crate) fn digits(&self) -> usize {
        let (low, high) = self.ends();
        let magnitude = low.abs().max(high.abs());
        // This is 0 from 100 upwards, 1 from 10, 2 from 1, and 3 below that. Zero needs no decimals.
        let digits_for_magnitude = [100.0, 10.0, 1.0]
            .iter()
            .filter(|step| magnitude < **step && magnitude > 0.0)
            .count();
        (digits_for_magnitude..7)
            .find(|digits| (high - low) * 10_f64.powi(*digits as i32) >= 1.0)
            .unwrap_or(digits_for_magnitude)
    }

    /// Formats as `12.3 [10.1, 14.5]`.
    pub fn in_words(&self) -> String {
        let mean = self.mean;
        let digits = self.digits();
        match self.interval {
            Some((low, high)) => format!("{mean:.digits$} [{low:.digits$}, {high:.digits$}]"),
            None => format!("{mean:.digits$}"),
        }
    }
}

/// The two-sided tail probability of Student's t beyond `t`, by the series in Abramowitz and Stegun, "Handbook of
/// mathematical functions", 26.7.3 and 26.7.4. The leading terms give the complement. If subtracting it leaves too
/// little precision, the remaining terms are summed to get the tail directly.
fn two_sided_p(t: f64, degrees_of_freedom: u32) -> f64 {
    let theta = libm::atan(t / f64::from(degrees_of_freedom).sqrt());
    let (sin, cos) = libm::sincos(theta);
    let is_odd = !degrees_of_freedom.is_multiple_of(2);
    let (offset, factor) = if is_odd {
        (2.0 * theta / PI, 2.0 * sin / PI)
    } else {
        (0.0, sin)
    };
    // Each term is a multiple of cos(θ)^power. The powers are 1, 3, 5, .. for odd degrees of freedom, else 0, 2, 4, ..
    let (mut power, first_term) = if is_odd { (1.0, cos) } else { (0.0, 1.0) };
    let mut terms = std::iter::successors(Some(first_term), move |term| {
        power += 2.0;
        Some(term * cos * cos * (power - 1.0) / power)
    });

    let leading_sum: f64 = terms.by_ref().take(degrees_of_freedom as usize / 2).sum();
    let tail_probability = 1.0 - offset - factor * leading_sum;
    if tail_probability > 1e-6 {
        return tail_probability.min(1.0);
    }

    // The terms shrink, so the sum ends where they no longer affect an `f64`.
    let first_tail_term = terms.next().unwrap_or(0.0);
    let later_terms = terms.take_while(|term| *term > first_tail_term * 1e-17);
    factor * (first_tail_term + later_terms.sum::<f64>())
}

/// The critical value of t for [`CONFIDENCE`], found by bisection.
fn critical_value(degrees_of_freedom: u32) -> f64 {
    // The critical value falls from 12.71 at 1 degree of freedom through 2.23 at 10 towards 1.96.
    let mut low = 1.9;
    let mut high = if degrees_of_freedom < 10 { 13.0 } else { 2.3 };
    for _ in 0..50 {
        let middle = f64::midpoint(low, high);
        if two_sided_p(middle, degrees_of_freedom) > 1.0 - CONFIDENCE {
            low = middle;
        } else {
            high = middle;
        }
    }
    f64::midpoint(low, high)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn critical_t_values_match_the_published_tables() {
        for (freedom, t) in [
            (1, 12.706_205),
            (2, 4.302_653),
            (9, 2.262_157),
            (30, 2.042_272),
            (1_000, 1.962_339),
        ] {
            assert!(
                (critical_value(freedom) - t).abs() < 1e-6,
                "{freedom}: {}",
                critical_value(freedom)
            );
        }
    }

    /// The extra hours of sleep in Student's paper of 1908, for which R's `t.test` gives these figures.
    #[test]
    fn paired_differences_give_students_interval_and_p() {
        let estimate =
            MeanEstimate::of([1.2, 2.4, 1.3, 1.3, 0.0, 1.0, 1.8, 0.8, 4.6, 1.4]).unwrap();
        let (low, high) = estimate.interval.unwrap();
        assert!((low - 0.700_114_2).abs() < 1e-6 && (high - 2.459_885_8).abs() < 1e-6);
        assert!((estimate.p().unwrap() - 0.002_833).abs() < 1e-6);
    }

    #[test]
    fn a_very_small_p_value_keeps_its_precision() {
        // With two degrees of freedom it tends to 1 / t².
        assert!((two_sided_p(1e6, 2) / 1e-12 - 1.0).abs() < 1e-6);
    }

    #[test]
    fn a_single_value_has_no_deviation_interval_or_p_value() {
        let estimate = MeanEstimate::of([3.0]).unwrap();
        assert_eq!(
            (estimate.sd, estimate.interval, estimate.p()),
            (None, None, None)
        );
    }
}
