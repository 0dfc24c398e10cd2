//! Shows the progress of the runs on the terminal.

use crate::commands::bar;
use parlor_experiments::Study;
use std::io::{IsTerminal, Write};
use std::time::Instant;

/// A bar on the terminal that follows the runs.
pub(super) struct ExperimentProgress {
    planned: u64,
    shown: bool,
    begun: Instant,
}

impl ExperimentProgress {
    pub(super) fn new(study: &Study, is_wanted: bool) -> Self {
        let each = study
            .conditions
            .iter()
            .map(|one| one.experiment.measurements());
        Self {
            planned: each.sum::<u64>() * u64::from(study.repeats),
            shown: is_wanted && std::io::stderr().is_terminal(),
            begun: Instant::now(),
        }
    }

    pub(super) fn draw(&self, done: u64) {
        if self.shown {
            let line = bar::line(
                done,
                self.planned,
                "measurements",
                done,
                self.begun.elapsed(),
            );
            let _ = write!(std::io::stderr(), "\r\x1b[K{line}");
        }
    }
}

impl Drop for ExperimentProgress {
    fn drop(&mut self) {
        if self.shown {
            let _ = write!(std::io::stderr(), "\r\x1b[K");
        }
    }
}
