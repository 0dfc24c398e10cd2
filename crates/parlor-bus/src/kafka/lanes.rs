//! What a subscription has received and not settled, partition by partition.

use super::offsets::Offsets;
use super::wire::{self, KafkaRecord};
use parlor_ports::bus::{Delivery, DeliveryToken};
use std::collections::{HashMap, VecDeque};
use std::sync::Arc;

pub(super) type TopicPartition = (Arc<str>, i32);

#[derive(Debug)]
pub(super) struct UnsettledRecord {
    pub(super) parcel: KafkaRecord,
    /// True if handed out to the caller, false if still buffered here.
    pub(super) out: bool,
}

/// A partition from its assignment to its revocation. If it is assigned again, it gets a new lane.
#[derive(Debug)]
struct AssignedPartition {
    place: TopicPartition,
    offsets: Offsets<UnsettledRecord>,
}

/// The offset and metadata to commit for a partition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Commit {
    pub(super) place: TopicPartition,
    pub(super) offset: i64,
    pub(super) metadata: String,
}

/// All lanes of a subscription.
#[derive(Debug, Default)]
pub(super) struct Lanes {
    epoch: u64,
    lanes: HashMap<u32, AssignedPartition>,
    by_place: HashMap<TopicPartition, u32>,
    next_lane: u32,
    /// Lane, offset, and whether the record was delivered before.
    waiting: VecDeque<(u32, i64, bool)>,
    waiting_bytes: usize,
    out: usize,
    prefetch: usize,
}

impl Lanes {
    pub(super) fn new(epoch: u64, prefetch: u16) -> Self {
        Self {
            epoch,
            prefetch: usize::from(prefetch.max(1)),
            ..Self::default()
        }
    }

    /// Adds a newly assigned partition. `metadata` comes from its last commit.
    pub(super) fn assign(&mut self, place: TopicPartition, metadata: &str) {
        self.revoke(&place);
        let lane = self.next_lane;
        self.next_lane = self.next_lane.wrapping_add(1);
        self.by_place.insert(place.clone(), lane);
        let offsets = Offsets::new(metadata);
        self.lanes
            .insert(lane, AssignedPartition { place, offsets });
    }

    /// Drops a revoked partition. Its unsettled records are redelivered to the next owner.
    pub(super) fn revoke(&mut self, place: &TopicPartition) {
        let Some(number) = self.by_place.remove(place) else {
            return;
        };
        if let Some(lane) = self.lanes.remove(&number) {
            self.out -= lane.offsets.values().filter(|held| held.out).count();
            let here = lane.offsets.values().filter(|held| !held.out);
            self.waiting_bytes -= here.map(|held| held.parcel.bytes()).sum::<usize>();
        }
        self.waiting.retain(|(lane, ..)| *lane != number);
    }

    pub(super) fn revoke_all(&mut self) {
        self.lanes.clear();
        self.by_place.clear();
        self.waiting.clear();
        self.waiting_bytes = 0;
        self.out = 0;
    }

    pub(super) fn receive(&mut self, place: &TopicPartition, offset: i64, parcel: KafkaRecord) {
        // A record for a revoked partition was already in flight. The new owner will receive it.
        let Some(&number) = self.by_place.get(place) else {
            return;
        };
        let Some(lane) = self.lanes.get_mut(&number) else {
            return;
        };
        let bytes = parcel.bytes();
        let held = UnsettledRecord { parcel, out: false };
        if lane.offsets.receive(offset, held) {
            self.waiting.push_back((number, offset, false));
            self.waiting_bytes += bytes;
        }
    }

    pub(super) fn waiting(&self) -> (usize, usize) {
        (self.waiting.len(), self.waiting_bytes)
    }

    /// How many records of these partitions are handed out and unsettled.
    pub(super) fn out_of(&self, places: &[TopicPartition]) -> usize {
        let lanes = places.iter().filter_map(|place| self.by_place.get(place));
        let lanes = lanes.filter_map(|number| self.lanes.get(number));
        lanes
            .map(|lane| lane.offsets.values().filter(|held| held.out).count())
            .sum()
    }

    /// Hands out up to `max` records, within the prefetch limit.
    pub(super) fn hand_out(&mut self, max: usize) -> Vec<Delivery> {
        let room = self.prefetch.saturating_sub(self.out).min(max);
        let mut deliveries = Vec::with_capacity(room.min(self.waiting.len()));
        while deliveries.len() < room {
            let Some((number, offset, redelivered)) = self.waiting.pop_front() else {
                break;
            };
            let Some(lane) = self.lanes.get_mut(&number) else {
                continue;
            };
            let Some(held) = lane.offsets.get_mut(offset) else {
                continue;
            };
            held.out = true;
            self.out += 1;
            self.waiting_bytes -= held.parcel.bytes();
            deliveries.push(Delivery {
                token: DeliveryToken {
                    epoch: self.epoch,
                    tag: u64::try_from(offset).unwrap_or_default(),
                    lane: number,
                },
                inbox: lane.place.0.to_string(),
                content: wire::decode(&held.parcel),
                redelivered,
            });
        }
        deliveries
    }

    fn lane_of(&mut self, token: DeliveryToken) -> Option<(&mut AssignedPartition, i64)> {
        if token.epoch != self.epoch {
            return None;
        }
        let offset = i64::try_from(token.tag).ok()?;
        let lane = self.lanes.get_mut(&token.lane)?;
        lane.offsets.get(offset)?.out.then_some((lane, offset))
    }

    pub(super) fn acknowledge(&mut self, token: DeliveryToken) {
        if let Some((lane, offset)) = self.lane_of(token) {
            lane.offsets.settle(offset);
            self.out -= 1;
        }
    }

    pub(super) fn release(&mut self, token: DeliveryToken) {
        let Some((lane, offset)) = self.lane_of(token) else {
            return;
        };
        if let Some(held) = lane.offsets.get_mut(offset) {
            held.out = false;
            let bytes = held.parcel.bytes();
            self.out -= 1;
            self.waiting_bytes += bytes;
            self.waiting.push_front((token.lane, offset, true));
        }
    }

    pub(super) fn parcel(&mut self, token: DeliveryToken) -> Option<KafkaRecord> {
        let (lane, offset) = self.lane_of(token)?;
        lane.offsets.get(offset).map(|held| held.parcel.clone())
    }

    /// Takes the pending commits, of all partitions or only the given ones.
    pub(super) fn take_commits(&mut self, of: Option<&[TopicPartition]>) -> Vec<Commit> {
        let lanes = self.lanes.values_mut();
        let lanes = lanes.filter(|lane| of.is_none_or(|places| places.contains(&lane.place)));
        lanes
            .filter_map(|lane| {
                let (offset, metadata) = lane.offsets.take_commit()?;
                let place = lane.place.clone();
                Some(Commit {
                    place,
                    offset,
                    metadata,
                })
            })
            .collect()
    }

    /// Every partition's current offset, even if already committed. Used for the final commit.
    pub(super) fn last_commits(&mut self) -> Vec<Commit> {
        for lane in self.lanes.values_mut() {
            lane.offsets.commit_again();
        }
        self.take_commits(None)
    }

    /// Stops handing out records of these partitions. Those already handed out can still be settled.
    pub(super) fn withhold(&mut self, places: &[TopicPartition]) {
        let numbers: Vec<u32> = places
            .iter()
            .filter_map(|place| self.by_place.get(place).copied())
            .collect();
        self.waiting.retain(|(lane, ..)| !numbers.contains(lane));
    }

    /// Marks these partitions to be committed again, because their commit may have failed.
    pub(super) fn commit_again<'a>(&mut self, places: impl Iterator<Item = (&'a str, i32)>) {
        for (topic, partition) in places {
            let number = self.by_place.get(&(Arc::from(topic), partition));
            if let Some(lane) = number.and_then(|number| self.lanes.get_mut(number)) {
                lane.offsets.commit_again();
            }
        }
    }
}
