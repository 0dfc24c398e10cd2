//! A run's schedule: items with a fixed time, and items that wait for a trigger.

use crate::plan::{CrowdTrigger, Experiment};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A scheduled item. Items due at the same time run in the order of these variants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AgendaItem {
    Post(usize),
    Intervention(usize),
    /// Arms the trigger of a conditional item.
    Wait(usize),
    Survey(usize),
    Measure,
}

pub(super) struct RunAgenda {
    length_ms: u64,
    timed: BinaryHeap<Reverse<(u64, AgendaItem)>>,
    conditional: Vec<(CrowdTrigger, AgendaItem)>,
    /// Indices of the items in `conditional` whose triggers are armed.
    armed: Vec<usize>,
}

impl RunAgenda {
    /// The last measurement is scheduled at the end of the run.
    pub(super) fn of(plan: &Experiment) -> Self {
        let posts = plan.posts.iter().enumerate();
        let posts = posts
            .filter_map(|(place, post)| Some((post.at_ms?, post.when, AgendaItem::Post(place))));
        let interventions = plan.interventions.iter().enumerate();
        let interventions = interventions
            .map(|(place, one)| (one.at_ms, one.when, AgendaItem::Intervention(place)));
        let surveys = plan.surveys.iter().enumerate();
        let surveys = surveys.flat_map(|(place, one)| {
            one.at_ms
                .iter()
                .map(move |at_ms| (*at_ms, None, AgendaItem::Survey(place)))
        });
        let times = (1..=plan.measurements()).map(|n| (n * plan.every_ms).min(plan.length_ms));
        let measures = times.map(|at_ms| (at_ms, None, AgendaItem::Measure));
        let mut conditional = Vec::new();
        let timed = posts
            .chain(interventions)
            .chain(surveys)
            .chain(measures)
            .map(|(at_ms, when, item)| {
                let Some(when) = when else {
                    return Reverse((at_ms, item));
                };
                conditional.push((when, item));
                Reverse((at_ms, AgendaItem::Wait(conditional.len() - 1)))
            });
        Self {
            length_ms: plan.length_ms,
            timed: timed.collect(),
            conditional,
            armed: Vec::new(),
        }
    }

    pub(super) fn next_ms(&self) -> Option<u64> {
        self.timed.peek().map(|Reverse((at_ms, _))| *at_ms)
    }

    pub(super) fn take(&mut self) -> Option<AgendaItem> {
        self.timed.pop().map(|Reverse((_, item))| item)
    }

    pub(super) fn arm(&mut self, place: usize) {
        self.armed.push(place);
    }

    /// Schedules the items whose triggers have fired.
    pub(super) fn release(&mut self, now_ms: u64, has_come: impl Fn(&CrowdTrigger) -> bool) {
        self.armed.retain(|place| {
            let (when, item) = &self.conditional[*place];
            let (is_due, at_ms) = (has_come(when), now_ms + when.delay_ms);
            if is_due && at_ms < self.length_ms {
                self.timed.push(Reverse((at_ms, *item)));
            }
            !is_due
        });
    }
}
