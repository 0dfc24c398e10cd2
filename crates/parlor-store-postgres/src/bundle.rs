//! Bundles of the outbox rows that a process holds for sending. Everything one commit sends is stored as one row of
//! `outbox_bundles`, written and deleted as a unit. The rows are read back individually only if their process is
//! gone (`outbox`); until then, this process tracks which of them are done.

use crate::ledger::Ledger;
use crate::row::{envelope_data, json_text};
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::{ConversationId, EventBody, EventId, Message, MessageId, OutboxRow, Slug};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap};

/// An outbox row as stored in a bundle. A `Said` or `Overheard` event of a stored message refers to the message by
/// id; any other event carries its data.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct PackedRow {
    pub(crate) id: EventId,
    pub(crate) inbox: String,
    pub(crate) due_at: DateTime<Utc>,
    pub(crate) kind: String,
    pub(crate) conversation: ConversationId,
    pub(crate) recipient: Slug,
    pub(crate) time: DateTime<Utc>,
    pub(crate) traceparent: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) message: Option<MessageId>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    data: Option<String>,
}

impl PackedRow {
    fn of(row: &OutboxRow, ledger: &Ledger<'_>) -> Self {
        let envelope = &*row.envelope;
        let message = match &envelope.body {
            EventBody::Said(message) | EventBody::Overheard(message) => Some(message.id),
            _ => None,
        };
        // Only a stored message can be referred to by its id.
        let message = message.filter(|id| ledger.has_message(id));
        let data = message.is_none().then(|| envelope_data(envelope));
        Self {
            id: envelope.id,
            inbox: row.inbox.clone(),
            due_at: row.due_at,
            kind: envelope.kind().to_owned(),
            conversation: envelope.conversation,
            recipient: envelope.recipient.clone(),
            time: envelope.time,
            traceparent: envelope.traceparent.to_string(),
            message,
            data,
        }
    }

    /// The envelope's data; `None` when its message is no longer there (its month was detached).
    pub(crate) fn data(&self, messages: &HashMap<MessageId, Message>) -> Option<String> {
        match self.message {
            None => self.data.clone(),
            Some(id) => messages.get(&id).map(json_text),
        }
    }
}

/// The outbox rows that a batch holds for one world.
#[derive(Debug)]
pub(crate) struct OutboxBundle {
    pub(crate) world: Slug,
    /// When the first of them is due.
    pub(crate) due_at: DateTime<Utc>,
    pub(crate) ids: Vec<EventId>,
    /// A list of [`PackedRow`].
    pub(crate) rows: String,
}

/// Makes the bundles of a batch, one for each world.
pub(crate) fn pack(ledger: &Ledger<'_>) -> Vec<OutboxBundle> {
    let mut by_world: BTreeMap<&Slug, Vec<&OutboxRow>> = BTreeMap::new();
    for row in ledger.sends.values().filter(|row| !row.is_parked) {
        by_world.entry(&row.envelope.world).or_default().push(row);
    }
    by_world
        .into_iter()
        .map(|(world, rows)| {
            let packed: Vec<_> = rows.iter().map(|row| PackedRow::of(row, ledger)).collect();
            OutboxBundle {
                world: world.clone(),
                due_at: rows.iter().map(|row| row.due_at).min().unwrap_or_default(),
                ids: rows.iter().map(|row| row.envelope.id).collect(),
                rows: json_text(&packed),
            }
        })
        .collect()
}

/// The bundles that this process holds.
#[derive(Debug, Default)]
pub(crate) struct Bundles {
    held: Mutex<HeldBundles>,
}

#[derive(Debug, Default)]
struct HeldBundles {
    /// The bundle that each row is in.
    bundle_by_row: HashMap<EventId, i64>,
    bundles: HashMap<i64, BundleState>,
}

#[derive(Debug)]
struct BundleState {
    world: Slug,
    size: u32,
    /// Rows that are not done yet.
    waiting: u32,
    /// Rows whose clearing is in flight to the database.
    pending: u32,
}

/// Rows being cleared. Must end up in [`Bundles::confirm`] or [`Bundles::restore`].
#[derive(Debug, Default)]
pub(crate) struct ClearingRows {
    /// Rows that were in a bundle of this process, each with the id of that bundle.
    bundled: Vec<(EventId, i64)>,
    /// Bundles that have no other rows left, to be deleted along with these rows.
    pub(crate) emptied: Vec<i64>,
    /// Rows that are in no bundle of this process.
    pub(crate) unbundled: Vec<EventId>,
}

impl Bundles {
    /// Starts clearing `ids`, and the `replaced` rows that are being rewritten under the same id.
    pub(crate) fn begin_clearing(
        &self,
        ids: impl Iterator<Item = EventId>,
        replaced: impl Iterator<Item = EventId>,
    ) -> ClearingRows {
        let mut held = self.held.lock();
        let mut clearing = ClearingRows::default();

        for id in ids {
            match held.bundle_by_row.remove(&id) {
                Some(bundle) => clearing.bundled.push((id, bundle)),
                None => clearing.unbundled.push(id),
            }
        }
        for id in replaced {
            let bundle = held.bundle_by_row.remove(&id);
            clearing.bundled.extend(bundle.map(|bundle| (id, bundle)));
        }

        let mut rows_by_bundle: BTreeMap<i64, u32> = BTreeMap::new();
        for (_, bundle) in &clearing.bundled {
            *rows_by_bundle.entry(*bundle).or_default() += 1;
        }

        for (id, rows) in rows_by_bundle {
            let Some(state) = held.bundles.get_mut(&id) else {
                continue;
            };
            state.waiting = state.waiting.saturating_sub(rows);
            state.pending += rows;
            // If another clearing is also in flight, the one that finishes last deletes the bundle.
            if state.waiting == 0 && state.pending == rows {
                clearing.emptied.push(id);
            }
        }
        clearing
    }

    /// Records that the clearing was committed. Returns bundles that are now empty but not yet deleted.
    pub(crate) fn confirm(&self, clearing: ClearingRows) -> Vec<i64> {
        let mut held = self.held.lock();
        let mut left_over = Vec::new();
        for (_, bundle) in clearing.bundled {
            let Some(state) = held.bundles.get_mut(&bundle) else {
                continue;
            };
            state.pending = state.pending.saturating_sub(1);
            if state.waiting == 0 && state.pending == 0 {
                held.bundles.remove(&bundle);
                if !clearing.emptied.contains(&bundle) {
                    left_over.push(bundle);
                }
            }
        }
        left_over
    }

    /// Puts the rows back after the clearing has failed.
    pub(crate) fn restore(&self, clearing: ClearingRows) {
        let mut held = self.held.lock();
        for (id, bundle) in clearing.bundled {
            if let Some(state) = held.bundles.get_mut(&bundle) {
                state.pending = state.pending.saturating_sub(1);
                state.waiting += 1;
                held.bundle_by_row.insert(id, bundle);
            }
        }
    }

    /// Starts tracking bundles that were committed as `first`, `first` + 1, and so on.
    pub(crate) fn add(&self, first: i64, bundles: Vec<OutboxBundle>) {
        let mut held = self.held.lock();
        for (id, bundle) in (first..).zip(bundles) {
            let size = u32::try_from(bundle.ids.len()).unwrap_or(u32::MAX);
            held.bundle_by_row
                .extend(bundle.ids.into_iter().map(|row| (row, id)));
            let state = BundleState {
                world: bundle.world,
                size,
                waiting: size,
                pending: 0,
            };
            held.bundles.insert(id, state);
        }
    }

    /// True if the row is in one of this process's bundles and is done.
    pub(crate) fn is_done(&self, bundle: i64, row: EventId) -> bool {
        let held = self.held.lock();
        held.bundles.contains_key(&bundle) && !held.bundle_by_row.contains_key(&row)
    }

    /// Stops tracking these bundles, because they have been unpacked.
    pub(crate) fn forget(&self, ids: &[i64]) {
        let mut held = self.held.lock();
        let before = held.bundles.len();
        held.bundles.retain(|id, _| !ids.contains(id));
        if held.bundles.len() < before {
            held.bundle_by_row.retain(|_, bundle| !ids.contains(bundle));
        }
    }

    /// Counts the rows of these worlds that this process is done with but that are still in their bundles.
    pub(crate) fn count_done_rows(&self, worlds: &[Slug]) -> u64 {
        let held = self.held.lock();
        held.bundles
            .values()
            .filter(|state| worlds.contains(&state.world))
            .map(|state| u64::from(state.size.saturating_sub(state.waiting + state.pending)))
            .sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(n: u128) -> EventId {
        EventId(uuid::Uuid::from_u128(n))
    }

    fn bundles() -> Bundles {
        let bundles = Bundles::default();
        let bundle = OutboxBundle {
            world: Slug::new("friends").expect("a slug"),
            due_at: DateTime::UNIX_EPOCH,
            ids: vec![event(1), event(2)],
            rows: String::new(),
        };
        bundles.add(7, vec![bundle]);
        bundles
    }

    fn take(bundles: &Bundles, ids: &[EventId]) -> ClearingRows {
        bundles.begin_clearing(ids.iter().copied(), std::iter::empty())
    }

    #[test]
    fn a_bundle_is_deleted_with_its_last_row() {
        let bundles = bundles();
        let first = take(&bundles, &[event(1), event(9)]);
        assert_eq!(
            (first.emptied.len(), &first.unbundled[..]),
            (0, &[event(9)][..])
        );
        assert!(bundles.confirm(first).is_empty());
        let last = take(&bundles, &[event(2)]);
        assert_eq!(last.emptied, [7]);
        assert!(bundles.confirm(last).is_empty());
    }

    #[test]
    fn the_last_of_two_concurrent_clearings_deletes_the_bundle() {
        let bundles = bundles();
        let one = take(&bundles, &[event(1)]);
        let other = take(&bundles, &[event(2)]);
        assert_eq!((one.emptied.len(), other.emptied.len()), (0, 0));
        assert!(bundles.confirm(other).is_empty());
        assert_eq!(bundles.confirm(one), [7]);
    }

    #[test]
    fn a_clearing_that_failed_can_be_tried_again() {
        let bundles = bundles();
        let one = take(&bundles, &[event(1)]);
        let other = take(&bundles, &[event(2)]);
        bundles.restore(one);
        assert!(
            bundles.confirm(other).is_empty(),
            "the first row is still in it"
        );
        let again = take(&bundles, &[event(1)]);
        assert_eq!(again.emptied, [7]);
    }
}
