//! Executes all runs of a study, several at a time.

use futures::{StreamExt, stream};
use parlor_console::bar::progress_bar;
use parlor_experiments::questions::{CrowdAnswer, CrowdQuestion, Respondents};
use parlor_experiments::{Experiment, FinishedRun, Study};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::time::MissedTickBehavior;

/// Answers the questions of all runs. It is called on their threads, and may block.
pub(super) trait StudyRespondents: Send + Sync {
    /// As [`Respondents::answer`], for a run under this condition.
    fn answer(&self, condition: usize, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>>;

    /// Whether running runs should stop, and no new ones begin.
    fn is_stopped(&self) -> bool;
}

#[derive(Debug, Clone, Copy)]
pub(super) struct RunOptions {
    /// How many runs execute concurrently.
    pub(super) threads: usize,
    pub(super) has_bar: bool,
}

/// The respondents as one run sees them.
struct RunRespondents {
    study_respondents: Arc<dyn StudyRespondents>,
    condition: usize,
    /// The measurements that all runs have taken so far, for the progress bar.
    measurement_count: Arc<AtomicU64>,
}

impl Respondents for RunRespondents {
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        self.study_respondents.answer(self.condition, questions)
    }

    fn measured(&self) -> bool {
        self.measurement_count.fetch_add(1, Ordering::Relaxed);
        !self.study_respondents.is_stopped()
    }
}

pub(super) fn count(study: &Study) -> u32 {
    u32::try_from(study.conditions.len())
        .unwrap_or(u32::MAX)
        .saturating_mul(study.repeats)
}

/// The condition and repetition of a run (all numbered from 0).
pub(super) fn condition_and_repeat(study: &Study, number: u32) -> (usize, u32) {
    let repeats = study.repeats.max(1);
    ((number / repeats) as usize, number % repeats)
}

/// Executes all runs and passes them to `on_finished` in order, so the results are the same for any number of threads.
pub(super) async fn all(
    study: &Arc<Study>,
    respondents: Arc<dyn StudyRespondents>,
    options: RunOptions,
    on_finished: &mut dyn FnMut(&FinishedRun<'_>) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let measurement_count = Arc::new(AtomicU64::new(0));
    let planned =
        study.plans().map(Experiment::measurements).sum::<u64>() * u64::from(study.repeats);
    let bar = progress_bar("measurements", 0..planned, options.has_bar);

    let start_run = |number: u32| {
        let (condition, repeat) = condition_and_repeat(study, number);
        let study = Arc::clone(study);
        let respondents = RunRespondents {
            study_respondents: Arc::clone(&respondents),
            condition,
            measurement_count: Arc::clone(&measurement_count),
        };
        tokio::task::spawn_blocking(move || {
            let experiment = &study.conditions[condition].experiment;
            (number, experiment.run(study.seed_of(repeat), &respondents))
        })
    };

    let numbers = (0..count(study)).take_while(|_| !respondents.is_stopped());
    let mut runs = stream::iter(numbers)
        .map(start_run)
        .buffered(options.threads);
    let mut ticks = tokio::time::interval(std::time::Duration::from_millis(100));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);

    // Redraw the progress bar while waiting for the next run.
    loop {
        let next = tokio::select! {
            next = runs.next() => next,
            _ = ticks.tick() => {
                bar.set_position(measurement_count.load(Ordering::Relaxed));
                continue;
            }
        };
        let Some(done) = next else { return Ok(()) };
        let (number, outcome) = done?;
        let (condition, repeat) = condition_and_repeat(study, number);
        on_finished(&FinishedRun {
            study,
            number: number + 1,
            condition,
            plan: &study.conditions[condition].experiment,
            repeat,
            outcome: &outcome?,
        })?;
    }
}
