//! The in-memory outbox and dead letters.

use super::{EphemeralState, EphemeralStore, WorldId};
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_model::{EventId, OutboxRow, Slug};
use parlor_ports::bus::DeadLetter;
use parlor_ports::store::AbandonedFilter;
use std::collections::{BTreeSet, VecDeque};

/// Maximum number of dead letters kept; the oldest are dropped.
const LETTERS_MAX: usize = 10_000;

/// A row's sort key: its due time, then its order of arrival.
type SortKey = (DateTime<Utc>, u64);

struct EphemeralRow {
    row: OutboxRow,
    world: WorldId,
    seq: u64,
    /// When the row was taken, or `None` while it is parked.
    taken_at: Option<DateTime<Utc>>,
}

impl EphemeralRow {
    fn sort_key(&self) -> SortKey {
        (self.row.due_at, self.seq)
    }
}

/// Outbox rows, both taken and parked.
#[derive(Default)]
pub(crate) struct Outbox {
    rows: HashMap<EventId, EphemeralRow>,
    /// The parked rows, in due order.
    parked: BTreeSet<(SortKey, EventId)>,
    /// How many rows were ever added, which numbers them in order of arrival.
    count: u64,
    /// The dead letters, each with the row by which it can be replayed, if any.
    letters: VecDeque<(DeadLetter, Option<OutboxRow>)>,
}

impl Outbox {
    /// Adds a row, replacing any row with the same id.
    pub(crate) fn put(&mut self, world: WorldId, row: OutboxRow, now: DateTime<Utc>) {
        self.count += 1;
        let id = row.envelope.id;
        let row = EphemeralRow {
            taken_at: (!row.is_parked).then_some(now),
            row,
            world,
            seq: self.count,
        };
        if row.taken_at.is_none() {
            self.parked.insert((row.sort_key(), id));
        }
        if let Some(replaced) = self.rows.insert(id, row)
            && replaced.taken_at.is_none()
        {
            self.parked.remove(&(replaced.sort_key(), id));
        }
    }

    /// Removes a taken row. A parked row stays: it was put back before its sender got to clear it.
    pub(crate) fn clear(&mut self, id: &EventId) {
        if let std::collections::hash_map::Entry::Occupied(row) = self.rows.entry(*id)
            && row.get().taken_at.is_some()
        {
            row.remove();
        }
    }

    /// Marks these rows as taken and returns copies of them.
    fn take(&mut self, ids: Vec<EventId>, now: DateTime<Utc>) -> Vec<OutboxRow> {
        let mut taken = Vec::with_capacity(ids.len());
        for id in ids {
            let Some(row) = self.rows.get_mut(&id) else {
                continue;
            };
            let was_parked = row.taken_at.replace(now).is_none();
            if was_parked {
                self.parked.remove(&(row.sort_key(), id));
            }
            row.row.is_parked = false;
            taken.push(row.row.clone());
        }
        taken
    }
}

impl EphemeralStore {
    /// See [`parlor_ports::store::OutboxStore::take_outbox`].
    pub fn take_outbox(
        &self,
        worlds: &[Slug],
        now: DateTime<Utc>,
        abandoned: Option<AbandonedFilter>,
        limit: u32,
    ) -> Vec<OutboxRow> {
        let mut state = self.state.lock();
        let due = state.takeable_rows(worlds, now, abandoned, limit as usize);
        state.outbox.take(due, now)
    }

    pub fn clear_outbox(&self, ids: &[EventId]) {
        let mut state = self.state.lock();
        for id in ids {
            state.outbox.clear(id);
        }
    }

    pub fn outbox_depth(&self, worlds: &[Slug]) -> u64 {
        let state = self.state.lock();
        let rows = state.outbox.rows.values();
        rows.filter(|row| worlds.contains(&state.worlds[row.world].name))
            .count() as u64
    }

    pub fn save_dead_letter(&self, letter: DeadLetter, row: Option<OutboxRow>) {
        let outbox = &mut self.state.lock().outbox;
        // A letter's id need not be that of an event, in which case it names no row.
        if let Ok(id) = letter.id.parse() {
            outbox.clear(&id);
        }
        if let Some(row) = &row {
            outbox.clear(&row.envelope.id);
        }

        let letters = &mut outbox.letters;
        // The new letter replaces any with the same id.
        letters.retain(|(other, _)| (&other.world, &other.id) != (&letter.world, &letter.id));
        if letters.len() == LETTERS_MAX {
            letters.pop_front();
        }
        letters.push_back((letter, row));
    }

    pub fn dead_letters(&self, world: &Slug, limit: u32) -> Vec<DeadLetter> {
        let state = self.state.lock();
        let mut letters: Vec<_> = state
            .outbox
            .letters
            .iter()
            .map(|(letter, _)| letter)
            .filter(|letter| letter.world == *world)
            .cloned()
            .collect();
        letters.sort_by_key(|letter| letter.at);
        letters.truncate(limit as usize);
        letters
    }

    /// See [`parlor_ports::store::OutboxStore::take_dead_letters`].
    pub fn take_dead_letters(
        &self,
        world: &Slug,
        ids: &[String],
        replay: bool,
        now: DateTime<Utc>,
    ) -> u64 {
        let mut state = self.state.lock();

        let letters = std::mem::take(&mut state.outbox.letters);
        let (taken, remaining): (VecDeque<_>, VecDeque<_>) =
            letters.into_iter().partition(|(letter, row)| {
                let is_chosen = ids.is_empty() || ids.contains(&letter.id);
                // A letter without a row can't be replayed, so a replay leaves it alone.
                letter.world == *world && is_chosen && (row.is_some() || !replay)
            });
        state.outbox.letters = remaining;
        let count = taken.len() as u64;
        for row in taken.into_iter().filter_map(|(_, row)| row) {
            if replay {
                let world = state.world(&row.envelope.world);
                let row = OutboxRow {
                    due_at: now,
                    is_parked: true,
                    ..row
                };
                state.outbox.put(world, row, now);
            }
        }
        count
    }
}

impl EphemeralState {
    /// Rows that may be taken, oldest due first.
    fn takeable_rows(
        &self,
        worlds: &[Slug],
        now: DateTime<Utc>,
        abandoned: Option<AbandonedFilter>,
        limit: usize,
    ) -> Vec<EventId> {
        let mut due: Vec<_> = self
            .outbox
            .parked
            .iter()
            .take_while(|((due_at, _), _)| *due_at <= now)
            .filter(|(_, id)| {
                self.outbox
                    .rows
                    .get(id)
                    .and_then(|row| self.worlds.get(row.world))
                    .is_some_and(|world| !world.is_paused && worlds.contains(&world.name))
            })
            .take(limit)
            .copied()
            .collect();

        if let Some(abandoned) = abandoned {
            let abandoned_rows = self.outbox.rows.iter().filter(|(_, row)| {
                row.taken_at.is_some_and(|at| at < abandoned.taken_before)
                    && row.row.due_at < abandoned.due_before
                    && worlds.contains(&self.worlds[row.world].name)
            });
            due.extend(abandoned_rows.map(|(id, row)| (row.sort_key(), *id)));
            due.sort_unstable();
            due.truncate(limit);
        }
        due.into_iter().map(|(_, id)| id).collect()
    }
}
