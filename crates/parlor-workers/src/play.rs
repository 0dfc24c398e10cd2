//! Plays one conversation and its gossip, or one run of travel, to the end, one event at a time, in an order that depends
//! on nothing but the seed.

use crate::step::{StepResult, StepRunner};
use chrono::{DateTime, Utc};
use parlor_engine::opening::{OpeningError, OpeningRequest};
use parlor_engine::settings::travel::Travel;
use parlor_engine::travel;
use parlor_model::{Envelope, ManualClock, OutboxRow, RunId, Slug};
use parlor_ports::PortError;
use parlor_ports::page::Cursor;
use parlor_ports::store::{Change, CommitOutcome};
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

/// Most events to play: a world without an exchange limit would play forever.
const EVENTS_MAX: usize = 100_000;
/// Changes read in one go.
const CHANGES_MAX: u32 = 256;

/// Why a play ended early.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PlayError {
    #[error("there is no world '{0}'")]
    UnknownWorld(Slug),
    #[error(transparent)]
    Opening(#[from] OpeningError),
    #[error(transparent)]
    Port(#[from] PortError),
    #[error("an event could not be handled: {0}")]
    Refused(String),
    #[error(
        "still talking after {EVENTS_MAX} events: give the world an exchange limit ([mechanics.exchange_limit])"
    )]
    Endless,
}

/// Plays one conversation on `runner`, whose clock is `clock`. Time passes only as the pace says.
/// `show` is given every change as it happens.
pub async fn play(
    runner: &StepRunner,
    clock: &ManualClock,
    world: &Slug,
    opening: OpeningRequest,
    key: Uuid,
    show: impl FnMut(&Change),
) -> Result<(), PlayError> {
    let runtime = runner
        .runtime(world)
        .ok_or_else(|| PlayError::UnknownWorld(world.clone()))?;
    let opened = runtime.engine.open(opening, key, runner.clock().now())?;

    let mut queue = DueQueue::default();
    let steps = std::slice::from_ref(&opened.effects);
    if runner.store().commit(steps).await? == [CommitOutcome::Applied] {
        queue.extend(opened.effects.sends);
    }
    play_until_idle(runner, clock, &mut queue, Cursor::START, show).await
}

/// Plays a run of travel as [`play`] does a conversation, for at most `moves_max` moves. In a world without travel
/// nothing happens.
pub async fn play_travel(
    runner: &StepRunner,
    clock: &ManualClock,
    world: &Slug,
    moves_max: u32,
    key: Uuid,
    show: impl FnMut(&Change),
) -> Result<(), PlayError> {
    let runtime = runner
        .runtime(world)
        .ok_or_else(|| PlayError::UnknownWorld(world.clone()))?;
    let engine = &runtime.engine;
    let Some(settings) = engine.travel() else {
        return Ok(());
    };

    let limited_settings = Travel {
        max_moves: Some(settings.max_moves.unwrap_or(moves_max).min(moves_max)),
        ..settings.clone()
    };
    let id = RunId::derive(key, "run");
    let now = runner.clock().now();
    let run = travel::begin(
        engine.world(),
        &limited_settings,
        id,
        engine.seed(),
        now,
        engine.pace(),
    );

    let mut queue = DueQueue::default();
    queue.extend(run.sends.clone());
    runner.store().begin_travel(run).await?;
    play_until_idle(runner, clock, &mut queue, Cursor::START, show).await
}

/// Handles the events in `queue`, and those they cause, until none is left. Shows the changes after `cursor`.
pub(crate) async fn play_until_idle(
    runner: &StepRunner,
    clock: &ManualClock,
    queue: &mut DueQueue,
    mut cursor: Cursor,
    mut show: impl FnMut(&Change),
) -> Result<(), PlayError> {
    for _ in 0..EVENTS_MAX {
        cursor = show_changes(runner, cursor, &mut show).await?;
        let Some((_, row)) = queue.rows.pop_first() else {
            return Ok(());
        };
        // The conversion fails for a row that is already due.
        if let Ok(wait) = (row.due_at - runner.clock().now()).to_std() {
            clock.advance(wait);
        }
        queue.perform(runner, &[row.envelope]).await?;
    }
    Err(PlayError::Endless)
}

/// Shows all changes after `cursor`, and returns the cursor of the last one.
pub(crate) async fn show_changes(
    runner: &StepRunner,
    mut cursor: Cursor,
    show: &mut impl FnMut(&Change),
) -> Result<Cursor, PortError> {
    loop {
        let changes = runner.store().changes(cursor, CHANGES_MAX).await?;
        let Some(last) = changes.last() else {
            return Ok(cursor);
        };
        cursor = last.cursor;
        changes.iter().for_each(&mut *show);
    }
}

/// Rows ordered by due time, then by arrival.
#[derive(Debug, Default)]
pub(crate) struct DueQueue {
    /// The key is the due time in microseconds and the row's arrival number.
    rows: BTreeMap<(i64, usize), OutboxRow>,
    /// How many rows have been added so far.
    arrivals: usize,
}

impl DueQueue {
    pub(crate) fn extend(&mut self, rows: Vec<OutboxRow>) {
        for row in rows {
            self.arrivals += 1;
            self.rows
                .insert((row.due_at.timestamp_micros(), self.arrivals), row);
        }
    }

    /// Takes these events through the step, and queues what follows from them.
    pub(crate) async fn perform(
        &mut self,
        runner: &StepRunner,
        events: &[Arc<Envelope>],
    ) -> Result<(), PlayError> {
        for step in runner.perform(events).await {
            match step {
                StepResult::Done(rows) => self.extend(rows),
                StepResult::Waits(row) => {
                    // A model that asks for a delay needs real time, whatever the play's clock says.
                    let wait = (row.due_at - runner.clock().now()).to_std();
                    tokio::time::sleep(wait.unwrap_or_default()).await;
                    self.extend(vec![row]);
                }
                StepResult::Nothing | StepResult::Parked => {}
                StepResult::Refused(reason) => return Err(PlayError::Refused(reason)),
            }
        }
        Ok(())
    }

    /// Takes out the events that are due at `now`, in order.
    pub(crate) fn take_due(&mut self, now: DateTime<Utc>) -> Vec<Arc<Envelope>> {
        let later = self.rows.split_off(&(now.timestamp_micros(), usize::MAX));
        std::mem::replace(&mut self.rows, later)
            .into_values()
            .map(|row| row.envelope)
            .collect()
    }

    /// Removes and returns the first matching row.
    pub(crate) fn remove_first(&mut self, fits: impl Fn(&OutboxRow) -> bool) -> Option<OutboxRow> {
        let (&key, _) = self.rows.iter().find(|(_, row)| fits(row))?;
        self.rows.remove(&key)
    }
}
