//! A progress bar for the terminal: progress, rate and time remaining.

use std::io::{Write, stderr};
use std::ops::Range;
use std::time::{Duration, Instant};

const BAR_CHARS: usize = 30;
/// How often a bar is redrawn.
pub const DRAWN_EVERY: Duration = Duration::from_millis(100);

/// A bar on standard error, if that is a terminal. It is erased when dropped.
pub struct ProgressBar {
    item_name: &'static str,
    work: Range<u64>,
    is_shown: bool,
    begun: Instant,
}

impl ProgressBar {
    /// `work` ranges from the number of items already done to the total number planned. `item_name` is what the items
    /// are called.
    pub fn new(item_name: &'static str, work: Range<u64>, is_wanted: bool) -> Self {
        Self {
            item_name,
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
                self.item_name,
                done_now,
                self.begun.elapsed(),
            );
            // The escape sequence erases the previous bar. A bar that can't be drawn is no reason to stop the work.
            let _ = write!(stderr(), "\r\x1b[K{line}");
        }
    }

    /// Draws the bar a last time and leaves it on the terminal.
    pub fn finish(mut self, done: u64) {
        self.draw(done);
        // Clearing the flag keeps `drop` from erasing the bar.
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

/// Formats a bar for `done` of `planned` items, of which `done_now` were completed within `took`.
#[expect(clippy::cast_precision_loss, reason = "for people to read")]
fn line(done: u64, planned: u64, item_name: &str, done_now: u64, took: Duration) -> String {
    let share = (done as f64 / planned.max(1) as f64).min(1.0);
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "0 to 30"
    )]
    let filled_chars = (share * BAR_CHARS as f64) as usize;
    let bar: String = "█".repeat(filled_chars) + &"░".repeat(BAR_CHARS - filled_chars);
    let rate = done_now as f64 / took.as_secs_f64().max(0.001);
    let seconds_left = planned.saturating_sub(done) as f64 / rate.max(1.0);
    format!(
        "{bar} {:3.0}%  {done} of {planned} {item_name}  {rate:.0}/s  {seconds_left:.0} s left",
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
