//! Percentiles and medians of measurements.

use std::time::Duration;

/// Measurements of one kind. All are kept: benchmarks collect thousands, not millions.
#[derive(Debug, Clone, Default)]
pub struct Samples {
    sorted: Vec<f64>,
}

/// Median, minimum and maximum of several runs.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Spread {
    /// The middle value, or the mean of the middle two for an even count.
    pub median: f64,
    pub min: f64,
    pub max: f64,
}

impl Samples {
    /// The `q`-quantile (0..=1) by nearest rank: the smallest value that a fraction `q` or more of the samples do
    /// not exceed. 0 if there are no samples.
    pub fn quantile(&self, q: f64) -> f64 {
        let rank = (q.clamp(0.0, 1.0) * self.len() as f64).ceil() as usize;
        self.at(rank.saturating_sub(1))
    }

    fn at(&self, index: usize) -> f64 {
        self.sorted.get(index).copied().unwrap_or(0.0)
    }

    pub fn len(&self) -> usize {
        self.sorted.len()
    }

    pub fn is_empty(&self) -> bool {
        self.sorted.is_empty()
    }

    pub fn spread(&self) -> Spread {
        let last = self.len().saturating_sub(1);
        Spread {
            median: f64::midpoint(self.at(last / 2), self.at(self.len() / 2)),
            min: self.at(0),
            max: self.at(last),
        }
    }
}

impl FromIterator<f64> for Samples {
    fn from_iter<T: IntoIterator<Item = f64>>(values: T) -> Self {
        let mut sorted: Vec<f64> = values.into_iter().collect();
        sorted.sort_by(f64::total_cmp);
        Self { sorted }
    }
}

/// In milliseconds.
impl FromIterator<Duration> for Samples {
    fn from_iter<T: IntoIterator<Item = Duration>>(values: T) -> Self {
        values.into_iter().map(|d| d.as_secs_f64() * 1e3).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_are_by_nearest_rank() {
        let samples: Samples = (1..=100).rev().map(f64::from).collect();
        assert_eq!(samples.quantile(0.5), 50.0);
        assert_eq!(samples.quantile(0.99), 99.0);
        assert_eq!(samples.quantile(1.0), 100.0);
        assert_eq!(Samples::default().quantile(0.5), 0.0);
    }

    #[test]
    fn a_spread_reports_the_median_as_its_middle_value() {
        let spread = [3.0, 1.0, 2.0, 10.0]
            .into_iter()
            .collect::<Samples>()
            .spread();
        assert_eq!(
            spread,
            Spread {
                median: 2.5,
                min: 1.0,
                max: 10.0
            }
        );
    }
}
