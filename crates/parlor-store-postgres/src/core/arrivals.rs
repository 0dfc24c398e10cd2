//! The hot path of travel: writes a batch of arrivals, and the moves they lead to, with one statement. Its guard
//! holds for all of them or for none; if it fails, each half of the batch is tried, recursively.

use crate::connection::TimedConnection;
use crate::core::batch::OutboxPart;
use crate::parameter::{array, query};
use crate::row::{array_text, bigint, first, json_text};
use chrono::{DateTime, SecondsFormat, Utc};
use parlor_model::{Effects, EventId, Guard, NewMove, RunId, Slug};
use sqlx::Error;
use std::collections::{BTreeMap, HashSet};

const WRITE_SQL: &str = "SELECT write_travel($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, \
    $14, $15, $16, $17, $18, $19, $20, $21, $22, $23, $24, $25, $26, $27)";

/// A departing character, with the number of their move within the batch, from 1.
struct DepartingCharacter<'a> {
    slug: &'a Slug,
    move_number: i64,
    /// The character's tiredness.
    tired: i64,
}

/// The moves of a batch, in which nobody leaves twice.
pub(crate) struct Arrivals<'a> {
    world: &'a Slug,
    run: RunId,
    /// Each arriving move, its time, and its position among the batch's changes.
    arrived: Vec<(EventId, DateTime<Utc>, i64)>,
    /// Each departing move and its position.
    departures: Vec<(&'a NewMove, i64)>,
    departing: Vec<DepartingCharacter<'a>>,
    /// Places with limited capacity: the number of newcomers, and the capacity.
    limited_places: BTreeMap<&'a Slug, (i64, i64)>,
}

impl<'a> Arrivals<'a> {
    /// Collects the moves of these steps. `None` if they are not travel steps, span more than one run, or contain
    /// the same arrival or departure twice.
    pub(crate) fn of(steps: impl Iterator<Item = &'a Effects>) -> Option<Self> {
        let mut batch: Option<Self> = None;
        let mut arrived_ids = HashSet::new();
        let mut departed = HashSet::new();
        let mut change_number = 0;
        for step in steps {
            let Guard::Travel {
                world,
                run,
                arrives,
                at,
            } = &step.guard
            else {
                return None;
            };

            let batch = batch.get_or_insert_with(|| Self::empty(world, *run));
            if (batch.world, batch.run) != (world, *run) {
                return None;
            }

            if let Some(id) = arrives {
                if !arrived_ids.insert(*id) {
                    return None;
                }
                batch.arrived.push((*id, *at, change_number));
                change_number += 1;
            }
            for new in &step.moves {
                batch.add_departure(new, change_number, &mut departed)?;
                change_number += 1;
            }
        }
        batch
    }

    fn empty(world: &'a Slug, run: RunId) -> Self {
        Self {
            world,
            run,
            arrived: Vec::new(),
            departures: Vec::new(),
            departing: Vec::new(),
            limited_places: BTreeMap::new(),
        }
    }

    /// Adds a departing move. Returns `None` if one of its travellers has already departed in this batch.
    fn add_departure(
        &mut self,
        new: &'a NewMove,
        change_number: i64,
        departed: &mut HashSet<&'a Slug>,
    ) -> Option<()> {
        self.departures.push((new, change_number));
        let move_number = i64::try_from(self.departures.len()).ok()?;
        for who in &new.travellers {
            if !departed.insert(&who.slug) {
                return None;
            }
            self.departing.push(DepartingCharacter {
                slug: &who.slug,
                move_number,
                tired: who.tired.into(),
            });
        }
        if let Some(capacity) = new.capacity {
            let (newcomers, lowest_capacity) = self
                .limited_places
                .entry(&new.journey.to.slug)
                .or_insert((0, i64::MAX));
            *newcomers += i64::try_from(new.travellers.len()).ok()?;
            *lowest_capacity = (*lowest_capacity).min(capacity.into());
        }
        Some(())
    }

    /// For each departing character, their seat among those the batch takes, from 1. `None` if the destination has
    /// unlimited capacity.
    fn seats(&self) -> Vec<Option<i64>> {
        // Each limited place gets a consecutive range of seats, one for each of its newcomers.
        let mut next_seat_by_place = BTreeMap::new();
        let mut first_seat = 1;
        for (place, (newcomers, _)) in &self.limited_places {
            next_seat_by_place.insert(*place, first_seat);
            first_seat += newcomers;
        }

        let mut seats = Vec::with_capacity(self.departing.len());
        for (new, _) in &self.departures {
            for _ in &new.travellers {
                if new.capacity.is_some()
                    && let Some(next_seat) = next_seat_by_place.get_mut(&new.journey.to.slug)
                {
                    seats.push(Some(*next_seat));
                    *next_seat += 1;
                } else {
                    seats.push(None);
                }
            }
        }
        seats
    }

    /// Writes the moves and their outbox rows. Returns the batch's number, or `None` if nothing was written.
    pub(crate) async fn write(
        &self,
        connection: &mut TimedConnection,
        outbox: &OutboxPart,
        now: DateTime<Utc>,
    ) -> Result<Option<i64>, Error> {
        // The statement takes one array for each attribute of the arrivals, departures and limited places.
        let arrival_times = self
            .arrived
            .iter()
            .map(|(_, at, _)| at.to_rfc3339_opts(SecondsFormat::Micros, true));
        let arrival_change_numbers = self.arrived.iter().map(|(.., number)| *number);

        let moves = self.departures.iter().map(|(new, _)| &new.journey);
        let origins = moves
            .clone()
            .map(|m| m.from.as_ref().map(|from| &from.slug));
        let traveller_lists = self.departures.iter().map(|(new, _)| {
            let slugs: Vec<_> = new.travellers.iter().map(|t| t.slug.to_string()).collect();
            array_text(&slugs)
        });
        let departure_change_numbers = self.departures.iter().map(|(_, number)| *number);

        let newcomer_counts = self.limited_places.values().map(|(count, _)| *count);
        let capacities = self.limited_places.values().map(|(_, capacity)| *capacity);

        // All moves are of one world, so there is at most one bundle.
        let bundle = outbox.bundles.first();
        let bundle_size = bundle.map_or(0, |bundle| bundle.ids.len());

        let write = query!(
            WRITE_SQL,
            self.world,
            self.run,
            array(self.arrived.iter().map(|(id, ..)| id)),
            array(arrival_times),
            array(arrival_change_numbers),
            array(moves.clone().map(|m| m.id)),
            array(origins),
            array(moves.clone().map(|m| &m.to.slug)),
            array(moves.clone().map(|m| m.by)),
            array(moves.clone().map(|m| &m.incident.text)),
            array(moves.clone().map(|m| m.sent_at)),
            array(traveller_lists),
            array(moves.map(json_text)),
            array(departure_change_numbers),
            array(self.departing.iter().map(|who| who.slug)),
            array(self.departing.iter().map(|who| who.move_number)),
            array(self.departing.iter().map(|who| who.tired)),
            array(self.seats()),
            array(self.limited_places.keys().copied()),
            array(newcomer_counts),
            array(capacities),
            bundle.map(|bundle| bundle.due_at),
            bigint(bundle_size),
            bundle.map(|bundle| bundle.rows.as_str()),
            now,
            array(&outbox.clearing.emptied),
            array(&outbox.clearing.unbundled),
        );
        connection.one_row(write, first).await
    }
}

/// Writes a batch's travel steps inside a transaction. Returns, for each, whether its guard held.
pub(crate) async fn write_each(
    connection: &mut TimedConnection,
    steps: &[&Effects],
    now: DateTime<Utc>,
) -> Result<Vec<bool>, Error> {
    let no_outbox_changes = OutboxPart::default();
    let mut guards_held = Vec::with_capacity(steps.len());
    let mut parts = vec![steps];
    while let Some(part) = parts.pop() {
        let written = match Arrivals::of(part.iter().copied()) {
            Some(arrivals) => arrivals
                .write(connection, &no_outbox_changes, now)
                .await?
                .is_some(),
            None => false,
        };
        if written || part.len() <= 1 {
            guards_held.extend(part.iter().map(|_| written));
        } else {
            // `parts` is a stack, so the first half is tried first and the results stay in order.
            let (first, second) = part.split_at(part.len() / 2);
            parts.extend([second, first]);
        }
    }
    Ok(guards_held)
}
