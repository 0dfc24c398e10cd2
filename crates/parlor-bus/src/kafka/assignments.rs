//! What a subscription has received and not settled, partition by partition.

use super::offsets::Offsets;
use super::wire::{self, KafkaRecord};
use parlor_ports::bus::{Delivery, DeliveryToken};
use std::collections::{HashMap, VecDeque};
use std::sync::Arc;

pub(super) type TopicPartition = (Arc<str>, i32);

#[derive(Debug)]
pub(super) struct UnsettledRecord {
    pub(super) record: KafkaRecord,
    /// True if handed out to the caller, false if still buffered here.
    pub(super) is_handed_out: bool,
}

/// A partition from its assignment to its revocation. If it is assigned again, it gets a new number.
#[derive(Debug)]
struct AssignedPartition {
    partition: TopicPartition,
    offsets: Offsets<UnsettledRecord>,
}

/// The offset and metadata to commit for a partition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Commit {
    pub(super) partition: TopicPartition,
    pub(super) offset: i64,
    pub(super) metadata: String,
}

/// The partitions that are assigned to a subscription, by assignment number.
#[derive(Debug, Default)]
pub(super) struct Assignments {
    epoch: u64,
    by_number: HashMap<u32, AssignedPartition>,
    numbers: HashMap<TopicPartition, u32>,
    next_number: u32,
    waiting: VecDeque<WaitingRecord>,
    waiting_bytes: usize,
    /// The number of records that are handed out and unsettled.
    handed_out_count: usize,
    prefetch: usize,
}

/// A record that is waiting to be handed out.
#[derive(Debug)]
struct WaitingRecord {
    /// The number of its partition's assignment.
    number: u32,
    offset: i64,
    is_redelivered: bool,
}

impl Assignments {
    pub(super) fn new(epoch: u64, prefetch: u16) -> Self {
        Self {
            epoch,
            prefetch: usize::from(prefetch.max(1)),
            ..Self::default()
        }
    }

    /// Adds a newly assigned partition. `metadata` comes from its last commit.
    pub(super) fn assign(&mut self, partition: TopicPartition, metadata: &str) {
        self.revoke(&partition);
        let number = self.next_number;
        self.next_number = self.next_number.wrapping_add(1);
        self.numbers.insert(partition.clone(), number);
        let offsets = Offsets::new(metadata);
        self.by_number
            .insert(number, AssignedPartition { partition, offsets });
    }

    /// Drops a revoked partition. Its unsettled records are redelivered to the next owner.
    pub(super) fn revoke(&mut self, partition: &TopicPartition) {
        let Some(number) = self.numbers.remove(partition) else {
            return;
        };
        if let Some(assigned) = self.by_number.remove(&number) {
            self.handed_out_count -= assigned
                .offsets
                .values()
                .filter(|held| held.is_handed_out)
                .count();
            let buffered = assigned.offsets.values().filter(|held| !held.is_handed_out);
            self.waiting_bytes -= buffered.map(|held| held.record.bytes()).sum::<usize>();
        }
        self.waiting.retain(|waiting| waiting.number != number);
    }

    pub(super) fn revoke_all(&mut self) {
        self.by_number.clear();
        self.numbers.clear();
        self.waiting.clear();
        self.waiting_bytes = 0;
        self.handed_out_count = 0;
    }

    /// Queues a polled record to be handed out, unless its offset is already known.
    pub(super) fn receive(&mut self, partition: &TopicPartition, offset: i64, record: KafkaRecord) {
        // A record for a revoked partition was already in flight. The new owner will receive it.
        let Some(&number) = self.numbers.get(partition) else {
            return;
        };
        let Some(assigned) = self.by_number.get_mut(&number) else {
            return;
        };
        let bytes = record.bytes();
        let held = UnsettledRecord {
            record,
            is_handed_out: false,
        };
        let is_new = assigned.offsets.receive(offset, held);
        if is_new {
            self.waiting.push_back(WaitingRecord {
                number,
                offset,
                is_redelivered: false,
            });
            self.waiting_bytes += bytes;
        }
    }

    /// The number of records that wait to be handed out, and their size in bytes.
    pub(super) fn waiting(&self) -> (usize, usize) {
        (self.waiting.len(), self.waiting_bytes)
    }

    /// How many records of these partitions are handed out and unsettled.
    pub(super) fn handed_out_in(&self, partitions: &[TopicPartition]) -> usize {
        partitions
            .iter()
            .filter_map(|partition| self.numbers.get(partition))
            .filter_map(|number| self.by_number.get(number))
            .map(|assigned| {
                assigned
                    .offsets
                    .values()
                    .filter(|held| held.is_handed_out)
                    .count()
            })
            .sum()
    }

    /// Hands out up to `max` records, within the prefetch limit.
    pub(super) fn hand_out(&mut self, max: usize) -> Vec<Delivery> {
        let free_slots = self.prefetch.saturating_sub(self.handed_out_count).min(max);
        let mut deliveries = Vec::with_capacity(free_slots.min(self.waiting.len()));
        while deliveries.len() < free_slots {
            let Some(WaitingRecord {
                number,
                offset,
                is_redelivered: redelivered,
            }) = self.waiting.pop_front()
            else {
                break;
            };
            let Some(assigned) = self.by_number.get_mut(&number) else {
                continue;
            };
            let Some(held) = assigned.offsets.get_mut(offset) else {
                continue;
            };

            held.is_handed_out = true;
            self.handed_out_count += 1;
            self.waiting_bytes -= held.record.bytes();
            deliveries.push(Delivery {
                token: DeliveryToken {
                    epoch: self.epoch,
                    tag: u64::try_from(offset).unwrap_or_default(),
                    lane: number,
                },
                inbox: assigned.partition.0.to_string(),
                content: wire::decode(&held.record),
                is_redelivered: redelivered,
            });
        }
        deliveries
    }

    /// The partition and the offset of a delivery, or `None` if its assignment has ended or it is not handed out.
    fn locate(&mut self, token: DeliveryToken) -> Option<(&mut AssignedPartition, i64)> {
        if token.epoch != self.epoch {
            return None;
        }
        let offset = i64::try_from(token.tag).ok()?;
        let assigned = self.by_number.get_mut(&token.lane)?;
        let is_out = assigned.offsets.get(offset)?.is_handed_out;
        is_out.then_some((assigned, offset))
    }

    pub(super) fn acknowledge(&mut self, token: DeliveryToken) {
        if let Some((assigned, offset)) = self.locate(token) {
            assigned.offsets.settle(offset);
            self.handed_out_count -= 1;
        }
    }

    /// Puts a delivery at the front of the queue, to be handed out again.
    pub(super) fn release(&mut self, token: DeliveryToken) {
        let Some((assigned, offset)) = self.locate(token) else {
            return;
        };
        if let Some(held) = assigned.offsets.get_mut(offset) {
            held.is_handed_out = false;
            let bytes = held.record.bytes();
            self.handed_out_count -= 1;
            self.waiting_bytes += bytes;
            self.waiting.push_front(WaitingRecord {
                number: token.lane,
                offset,
                is_redelivered: true,
            });
        }
    }

    pub(super) fn record(&mut self, token: DeliveryToken) -> Option<KafkaRecord> {
        let (assigned, offset) = self.locate(token)?;
        assigned.offsets.get(offset).map(|held| held.record.clone())
    }

    /// Takes the pending commits, of all partitions or only the given ones.
    pub(super) fn take_commits(&mut self, only: Option<&[TopicPartition]>) -> Vec<Commit> {
        self.by_number
            .values_mut()
            .filter(|assigned| {
                only.is_none_or(|partitions| partitions.contains(&assigned.partition))
            })
            .filter_map(|assigned| {
                let (offset, metadata) = assigned.offsets.take_commit()?;
                let partition = assigned.partition.clone();
                Some(Commit {
                    partition,
                    offset,
                    metadata,
                })
            })
            .collect()
    }

    /// Every partition's current offset, even if already committed. Used for the final commit.
    pub(super) fn last_commits(&mut self) -> Vec<Commit> {
        self.commit_again();
        self.take_commits(None)
    }

    /// Stops handing out records of these partitions. Those already handed out can still be settled.
    pub(super) fn withhold(&mut self, partitions: &[TopicPartition]) {
        let numbers: Vec<u32> = partitions
            .iter()
            .filter_map(|partition| self.numbers.get(partition).copied())
            .collect();
        self.waiting
            .retain(|waiting| !numbers.contains(&waiting.number));
    }

    /// Marks all partitions to be committed again, because their last commit may have failed.
    pub(super) fn commit_again(&mut self) {
        for assigned in self.by_number.values_mut() {
            assigned.offsets.commit_again();
        }
    }
}
