//! Counts of replies that could not be used.

use parlor_model::text::with_thousands_separators;
use serde::Serialize;

/// Two conditions have lost different shares of their replies if the shares are this far apart.
const SHARE_GAP_MIN: f64 = 0.05;

/// How many replies were asked for, and how many of them were unusable.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct ReplyTally {
    pub asked: usize,
    /// Wholly or in part.
    pub unreadable: usize,
    pub refused: usize,
    /// A participant did not answer in time.
    pub absent: usize,
}

impl ReplyTally {
    /// Counts a reply by its name in the results.
    pub(crate) fn count(&mut self, status: &str) {
        self.asked += 1;
        self.unreadable += usize::from(status == "unreadable");
        self.refused += usize::from(status == "refused");
        self.absent += usize::from(status == "absent");
    }

    pub(crate) fn add(&mut self, other: Self) {
        self.asked += other.asked;
        self.unreadable += other.unreadable;
        self.refused += other.refused;
        self.absent += other.absent;
    }

    pub fn missing(self) -> usize {
        self.unreadable + self.refused + self.absent
    }

    /// The missing replies out of all that were asked for, such as `73 of 160`.
    pub(crate) fn in_words(self) -> String {
        format!(
            "{} of {}",
            with_thousands_separators(self.missing()),
            with_thousands_separators(self.asked)
        )
    }

    /// Whether both tallies have replies, and their missing shares are at least [`SHARE_GAP_MIN`] apart.
    pub(crate) fn differs_from(self, other: Self) -> bool {
        // The epsilon lets a gap of exactly the minimum count despite rounding.
        self.asked.min(other.asked) > 0
            && (self.missing_share() - other.missing_share()).abs() >= SHARE_GAP_MIN - f64::EPSILON
    }

    fn missing_share(self) -> f64 {
        self.missing() as f64 / self.asked as f64
    }
}
