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

#[derive(Default)]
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
        let mut agenda = Self {
            length_ms: plan.length_ms,
            ..Self::default()
        };
        for (index, post) in plan.posts.iter().enumerate() {
            if let Some(at_ms) = post.at_ms {
                agenda.add(at_ms, post.when, AgendaItem::Post(index));
            }
        }
        for (index, intervention) in plan.interventions.iter().enumerate() {
            agenda.add(
                intervention.at_ms,
                intervention.when,
                AgendaItem::Intervention(index),
            );
        }
        for (index, survey) in plan.surveys.iter().enumerate() {
            for at_ms in &survey.at_ms {
                agenda.add(*at_ms, None, AgendaItem::Survey(index));
            }
        }
        for n in 1..=plan.measurements() {
            let at_ms = (n * plan.every_ms).min(plan.length_ms);
            agenda.add(at_ms, None, AgendaItem::Measure);
        }
        agenda
    }

    fn add(&mut self, at_ms: u64, when: Option<CrowdTrigger>, mut item: AgendaItem) {
        if let Some(when) = when {
            self.conditional.push((when, item));
            item = AgendaItem::Wait(self.conditional.len() - 1);
        }
        self.timed.push(Reverse((at_ms, item)));
    }

    pub(super) fn next_ms(&self) -> Option<u64> {
        self.timed.peek().map(|Reverse((at_ms, _))| *at_ms)
    }

    pub(super) fn pop_next(&mut self) -> Option<AgendaItem> {
        self.timed.pop().map(|Reverse((_, item))| item)
    }

    pub(super) fn arm(&mut self, index: usize) {
        self.armed.push(index);
    }

    /// Schedules the items whose triggers have fired, and disarms them. An item whose delay outlasts the run is
    /// dropped.
    pub(super) fn schedule_triggered(
        &mut self,
        now_ms: u64,
        has_fired: impl Fn(&CrowdTrigger) -> bool,
    ) {
        self.armed.retain(|index| {
            let (when, item) = &self.conditional[*index];
            let is_due = has_fired(when);
            let at_ms = now_ms + when.delay_ms;
            if is_due && at_ms < self.length_ms {
                self.timed.push(Reverse((at_ms, *item)));
            }
            !is_due
        });
    }
}
