//! A progress bar for the terminal: progress, rate and time remaining.

use std::io::{Write, stderr};
use std::ops::Range;
use std::time::{Duration, Instant};

const BAR_CHARS: usize = 30;
/// How often a bar is redrawn.
pub const DRAWN_EVERY: Duration = Duration::from_millis(100);

/// A bar on standard error, if that is a terminal. It is erased when dropped.
pub struct ProgressBar {
    what: &'static str,
    work: Range<u64>,
    is_shown: bool,
    begun: Instant,
}

impl ProgressBar {
    /// `work` ranges from the number of items already done to the total number planned. `what` is the name of the
    /// items.
    pub fn new(what: &'static str, work: Range<u64>, is_wanted: bool) -> Self {
        Self {
            what,
            work,
            is_shown: is_wanted && crate::render::can_draw_on(&stderr()),
            begun: Instant::now(),
        }
    }

    pub fn draw(&self, done: u64) {
        if self.is_shown {
            let done_now = done - self.work.start;
            let line = line(
                done,
                self.work.end,
                self.what,
                done_now,
                self.begun.elapsed(),
            );
            let _ = write!(stderr(), "\r\x1b[K{line}");
        }
    }

    /// Draws the bar a last time and leaves it on the terminal.
    pub fn finish(mut self, done: u64) {
        self.draw(done);
        if std::mem::take(&mut self.is_shown) {
            let _ = writeln!(stderr());
        }
    }
}

impl Drop for ProgressBar {
    fn drop(&mut self) {
        if self.is_shown {
            let _ = write!(stderr(), "\r\x1b[K");
        }
    }
}

/// Formats a bar for `done` of `planned` items called `what`, of which `done_now` were completed within `took`.
#[expect(clippy::cast_precision_loss, reason = "for people to read")]
fn line(done: u64, planned: u64, what: &str, done_now: u64, took: Duration) -> String {
    let share = (done as f64 / planned.max(1) as f64).min(1.0);
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "0 to 30"
    )]
    let full = (share * BAR_CHARS as f64) as usize;
    let bar: String = "█".repeat(full) + &"░".repeat(BAR_CHARS - full);
    let rate = done_now as f64 / took.as_secs_f64().max(0.001);
    let left = planned.saturating_sub(done) as f64 / rate.max(1.0);
    format!(
        "{bar} {:3.0}%  {done} of {planned} {what}  {rate:.0}/s  {left:.0} s left",
        share * 100.0
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bar_shows_progress_rate_and_remaining_time() {
        let half = line(500, 1_000, "people", 500, Duration::from_secs(5));
        assert_eq!(
            half,
            "███████████████░░░░░░░░░░░░░░░  50%  500 of 1000 people  100/s  5 s left"
        );
        assert!(line(0, 0, "people", 0, Duration::ZERO).contains("0 of 0"));
    }
}
