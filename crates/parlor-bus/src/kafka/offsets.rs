//! Tracks which records of a partition are settled, and what to commit.
//!
//! Kafka commits one offset per partition, meaning that everything below it is done. Records are settled in any
//! order, so we commit the lowest unsettled offset and list the settled offsets above it in the commit's metadata.
//! The partition's next owner skips those.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

/// Maximum length of the metadata we write. Brokers accept 4,096 bytes by default.
const METADATA_BYTES_MAX: usize = 3_500;
const VERSION: &str = "parlor1:";

/// The records of a partition that were received, by offset.
#[derive(Debug)]
pub(super) struct Offsets<T> {
    unsettled: BTreeMap<i64, T>,
    /// Settled offsets above the lowest unsettled one.
    settled: BTreeSet<i64>,
    /// The highest received offset plus one; `None` before the first record.
    next: Option<i64>,
    /// There is something to commit.
    has_uncommitted: bool,
}

impl<T> Offsets<T> {
    /// Starts with the settled offsets listed in the last commit's metadata.
    pub(super) fn new(metadata: &str) -> Self {
        Self {
            unsettled: BTreeMap::new(),
            settled: decode_metadata(metadata),
            next: None,
            has_uncommitted: false,
        }
    }

    /// Registers a record. Returns false if it is already settled or was received before.
    pub(super) fn receive(&mut self, offset: i64, record: T) -> bool {
        if self.next.is_some_and(|next| offset < next) {
            return false;
        }
        self.next = Some(offset + 1);
        // The partition's previous owner has settled this record out of order.
        if self.settled.contains(&offset) {
            self.prune_settled();
            self.has_uncommitted = true;
            return false;
        }
        self.unsettled.insert(offset, record);
        true
    }

    pub(super) fn get(&self, offset: i64) -> Option<&T> {
        self.unsettled.get(&offset)
    }

    pub(super) fn get_mut(&mut self, offset: i64) -> Option<&mut T> {
        self.unsettled.get_mut(&offset)
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &T> {
        self.unsettled.values()
    }

    /// Marks the offset as settled and returns its record, if it was unsettled.
    pub(super) fn settle(&mut self, offset: i64) -> Option<T> {
        let record = self.unsettled.remove(&offset)?;
        self.settled.insert(offset);
        self.prune_settled();
        self.has_uncommitted = true;
        Some(record)
    }

    /// Forgets the settled offsets below the floor, which the committed offset covers.
    fn prune_settled(&mut self) {
        if let Some(floor) = self.floor() {
            self.settled = self.settled.split_off(&floor);
        }
    }

    /// The offset to commit: there is no unsettled record below it.
    fn floor(&self) -> Option<i64> {
        self.unsettled
            .first_key_value()
            .map(|(offset, _)| *offset)
            .or(self.next)
    }

    /// Offset and metadata to commit, when there is something new.
    pub(super) fn take_commit(&mut self) -> Option<(i64, String)> {
        if !self.has_uncommitted {
            return None;
        }
        self.has_uncommitted = false;

        let floor = self.floor()?;
        Some((floor, encode_metadata(floor, &self.settled)))
    }

    /// Marks the current offset to be committed again, after a failed commit.
    pub(super) fn commit_again(&mut self) {
        self.has_uncommitted = self.next.is_some();
    }
}

/// Encodes the settled offsets as runs: `floor`, then for each run its distance from the end of the previous one,
/// and its length. Runs that don't fit are omitted, so their records are redelivered.
fn encode_metadata(floor: i64, settled: &BTreeSet<i64>) -> String {
    // Each run is its first offset and the offset after its last.
    let mut runs: Vec<(i64, i64)> = Vec::new();
    for &offset in settled {
        match runs.last_mut() {
            Some((_, end)) if *end == offset => *end += 1,
            _ => runs.push((offset, offset + 1)),
        }
    }
    if runs.is_empty() {
        return String::new();
    }

    let mut text = format!("{VERSION}{floor:x}");
    let mut previous_end = floor;
    for (start, end) in runs {
        let fitting_len = text.len();
        // Writing to a string can't fail.
        let _ = write!(text, ",{:x}+{:x}", start - previous_end, end - start);
        if text.len() > METADATA_BYTES_MAX {
            text.truncate(fitting_len);
            break;
        }
        previous_end = end;
    }
    text
}

/// Parses the output of [`encode_metadata`]. Empty if the metadata is foreign or corrupt.
pub(super) fn decode_metadata(metadata: &str) -> BTreeSet<i64> {
    parse(metadata).unwrap_or_default()
}

fn parse(metadata: &str) -> Option<BTreeSet<i64>> {
    /// More than any of our commits can list.
    const SETTLED_MAX: i64 = 1 << 20;

    let mut parts = metadata.strip_prefix(VERSION)?.split(',');
    let mut previous_end = parse_hex(parts.next()?)?;
    let mut settled = BTreeSet::new();
    let mut allowance = SETTLED_MAX;
    for part in parts {
        let (skip, length) = part.split_once('+')?;
        let start = previous_end.checked_add(parse_hex(skip)?)?;
        let length = parse_hex(length)?;
        if length > allowance {
            return None;
        }
        allowance -= length;
        previous_end = start.checked_add(length)?;
        settled.extend(start..previous_end);
    }
    Some(settled)
}

fn parse_hex(text: &str) -> Option<i64> {
    i64::from_str_radix(text, 16)
        .ok()
        .filter(|number| *number >= 0)
}

/// How many of a group's records above the committed offset are settled, from a commit's metadata.
pub(super) fn settled_above(metadata: &str) -> u64 {
    decode_metadata(metadata).len() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn received(offsets: &[i64]) -> Offsets<()> {
        let mut all = Offsets::new("");
        for offset in offsets {
            assert!(all.receive(*offset, ()));
        }
        all
    }

    #[test]
    fn a_commit_never_covers_an_unsettled_record() {
        let mut offsets = received(&[10, 11, 12, 13]);
        assert_eq!(offsets.take_commit(), None, "nothing is new");
        offsets.settle(11);
        offsets.settle(13);
        let (floor, metadata) = offsets.take_commit().unwrap();
        assert_eq!(floor, 10);
        assert_eq!(decode_metadata(&metadata), BTreeSet::from([11, 13]));
        offsets.settle(10);
        let (floor, metadata) = offsets.take_commit().unwrap();
        assert_eq!(
            (floor, decode_metadata(&metadata)),
            (12, BTreeSet::from([13]))
        );
        offsets.settle(12);
        assert_eq!(offsets.take_commit(), Some((14, String::new())));
        assert_eq!(offsets.take_commit(), None);
        assert!(offsets.settle(12).is_none(), "twice is once");
    }

    #[test]
    fn gaps_between_offsets_do_not_block_a_commit() {
        let mut offsets = received(&[3, 7, 20]);
        offsets.settle(3);
        assert_eq!(offsets.take_commit().unwrap().0, 7);
        offsets.settle(7);
        offsets.settle(20);
        assert_eq!(offsets.take_commit(), Some((21, String::new())));
    }

    #[test]
    fn the_next_owner_skips_settled_records() {
        let mut first = received(&[0, 1, 2, 3, 4]);
        first.settle(1);
        first.settle(2);
        first.settle(4);
        let (floor, metadata) = first.take_commit().unwrap();
        assert_eq!(floor, 0);
        let mut second = Offsets::new(&metadata);
        let received: Vec<_> = (0..6).filter(|n| second.receive(*n, ())).collect();
        assert_eq!(received, [0, 3, 5]);
        for n in received {
            second.settle(n);
        }
        assert_eq!(second.take_commit(), Some((6, String::new())));
    }

    #[test]
    fn a_record_that_comes_twice_is_received_once() {
        let mut offsets = received(&[0, 1]);
        assert!(!offsets.receive(1, ()));
        assert!(!offsets.receive(0, ()));
    }

    #[test]
    fn metadata_omits_the_offsets_that_exceed_its_size_limit() {
        let mut offsets = Offsets::new("");
        for offset in 0..20_000 {
            offsets.receive(offset, ());
        }
        for offset in (1..20_000).step_by(2) {
            offsets.settle(offset);
        }
        let (_, metadata) = offsets.take_commit().unwrap();
        assert!(metadata.len() <= METADATA_BYTES_MAX, "{}", metadata.len());
        let told = decode_metadata(&metadata);
        assert!(told.len() > 500, "{}", told.len());
        assert!(told.iter().all(|offset| offset % 2 == 1));
    }

    #[test]
    fn foreign_or_corrupt_metadata_is_ignored() {
        for text in [
            "",
            "hello",
            "parlor1:",
            "parlor1:x",
            "parlor1:0,1",
            "parlor1:0,1+7fffffffffffffff",
            "parlor1:7fffffffffffffff,1+1",
            "parlor1:-1,0+1",
        ] {
            assert_eq!(decode_metadata(text), BTreeSet::new(), "{text}");
        }
    }
}
