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
    nth: i64,
    tired: i64,
}

/// The moves of a batch, in which nobody leaves twice.
pub(crate) struct Arrivals<'a> {
    world: &'a Slug,
    run: RunId,
    /// Each arriving move, its time, and its position among the batch's changes.
    arrived: Vec<(EventId, DateTime<Utc>, i64)>,
    /// Each departing move and its position.
    made: Vec<(&'a NewMove, i64)>,
    departing: Vec<DepartingCharacter<'a>>,
    /// Places with limited capacity: the number of newcomers, and the capacity.
    limited_places: BTreeMap<&'a Slug, (i64, i64)>,
}

impl<'a> Arrivals<'a> {
    /// Collects the moves of these steps. `None` if they are not travel steps, span more than one run, or contain
    /// the same arrival or departure twice.
    pub(crate) fn of(steps: impl Iterator<Item = &'a Effects>) -> Option<Self> {
        let mut all: Option<Self> = None;
        let mut seen = HashSet::new();
        let mut departed = HashSet::new();
        let mut place = 0;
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

            let all = all.get_or_insert_with(|| Self::none(world, *run));
            if (all.world, all.run) != (world, *run) {
                return None;
            }

            if let Some(id) = arrives {
                if !seen.insert(*id) {
                    return None;
                }
                all.arrived.push((*id, *at, place));
                place += 1;
            }
            for new in &step.moves {
                all.add(new, place, &mut departed)?;
                place += 1;
            }
        }
        all
    }

    fn none(world: &'a Slug, run: RunId) -> Self {
        Self {
            world,
            run,
            arrived: Vec::new(),
            made: Vec::new(),
            departing: Vec::new(),
            limited_places: BTreeMap::new(),
        }
    }

    fn add(
        &mut self,
        new: &'a NewMove,
        place: i64,
        departed: &mut HashSet<&'a Slug>,
    ) -> Option<()> {
        self.made.push((new, place));
        let nth = i64::try_from(self.made.len()).ok()?;
        for who in &new.travellers {
            if !departed.insert(&who.slug) {
                return None;
            }
            self.departing.push(DepartingCharacter {
                slug: &who.slug,
                nth,
                tired: who.tired.into(),
            });
        }
        if let Some(capacity) = new.capacity {
            let (newcomers, least) = self
                .limited_places
                .entry(&new.made.to.slug)
                .or_insert((0, i64::MAX));
            *newcomers += i64::try_from(new.travellers.len()).ok()?;
            *least = (*least).min(capacity.into());
        }
        Some(())
    }

    /// For each departing character, their seat among those the batch takes, from 1. `None` if the destination has
    /// unlimited capacity.
    fn seats(&self) -> Vec<Option<i64>> {
        let mut next = BTreeMap::new();
        let mut first = 1;
        for (place, (newcomers, _)) in &self.limited_places {
            next.insert(*place, first);
            first += newcomers;
        }

        let mut seats = Vec::with_capacity(self.departing.len());
        for (new, _) in &self.made {
            for _ in &new.travellers {
                let next = new.capacity.and_then(|_| next.get_mut(&new.made.to.slug));
                seats.push(next.map(|next| {
                    *next += 1;
                    *next - 1
                }));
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
        let moves = self.made.iter().map(|(new, _)| &new.made);
        let whos = self.made.iter().map(|(new, _)| {
            let who: Vec<_> = new.travellers.iter().map(|t| t.slug.to_string()).collect();
            array_text(&who)
        });
        let bundle = outbox.bundles.first();
        let size = bundle.map_or(0, |bundle| bundle.ids.len());

        let write = query!(
            WRITE_SQL,
            self.world,
            self.run,
            array(self.arrived.iter().map(|(id, ..)| id)),
            array(
                self.arrived
                    .iter()
                    .map(|(_, at, _)| at.to_rfc3339_opts(SecondsFormat::Micros, true))
            ),
            array(self.arrived.iter().map(|(.., place)| *place)),
            array(moves.clone().map(|m| m.id)),
            array(
                moves
                    .clone()
                    .map(|m| m.from.as_ref().map(|from| &from.slug))
            ),
            array(moves.clone().map(|m| &m.to.slug)),
            array(moves.clone().map(|m| m.by)),
            array(moves.clone().map(|m| &m.incident.text)),
            array(moves.clone().map(|m| m.sent_at)),
            array(whos),
            array(moves.map(json_text)),
            array(self.made.iter().map(|(_, place)| *place)),
            array(self.departing.iter().map(|who| who.slug)),
            array(self.departing.iter().map(|who| who.nth)),
            array(self.departing.iter().map(|who| who.tired)),
            array(self.seats()),
            array(self.limited_places.keys().copied()),
            array(self.limited_places.values().map(|(new, _)| *new)),
            array(self.limited_places.values().map(|(_, capacity)| *capacity)),
            bundle.map(|bundle| bundle.due_at),
            bigint(size),
            bundle.map(|bundle| bundle.rows.as_str()),
            now,
            array(&outbox.taken.emptied),
            array(&outbox.taken.others),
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
    let nothing = OutboxPart::default();
    let mut held = Vec::with_capacity(steps.len());
    let mut parts = vec![steps];
    while let Some(part) = parts.pop() {
        let written = match Arrivals::of(part.iter().copied()) {
            Some(arrivals) => arrivals.write(connection, &nothing, now).await?.is_some(),
            None => false,
        };
        if written || part.len() <= 1 {
            held.extend(part.iter().map(|_| written));
        } else {
            let (first, second) = part.split_at(part.len() / 2);
            parts.extend([second, first]);
        }
    }
    Ok(held)
}
