//! Timelines: for each account the latest posts from those it follows, plus the latest posts overall.

/// How many unread posts somebody's timeline holds; older ones are never seen.
pub(super) const UNREAD_MAX: usize = 64;
/// How many read posts each account remembers, so that they are not shown again.
pub(super) const READ_MAX: usize = 64;
/// How many of the latest posts overall the recommender chooses from.
pub(super) const LATEST_MAX: usize = UNREAD_MAX;
/// Marks an empty slot.
const NONE: u32 = u32::MAX;

/// One ring buffer per account, holding the latest numbers written to it, in slot order.
#[derive(Debug)]
struct Rings<const SIZE: usize> {
    entries: Vec<[u32; SIZE]>,
    /// For each ring, the slot that is written next.
    next: Vec<u8>,
}

impl<const SIZE: usize> Rings<SIZE> {
    fn new(count: usize) -> Self {
        Self {
            entries: vec![[NONE; SIZE]; count],
            next: vec![0; count],
        }
    }

    fn ring(&self, ring: usize) -> &[u32; SIZE] {
        &self.entries[ring]
    }

    fn put(&mut self, ring: usize, number: u32) {
        let next = usize::from(self.next[ring]);
        self.entries[ring][next] = number;
        self.next[ring] = u8::try_from((next + 1) % SIZE).unwrap_or(0);
    }
}

/// All timelines. Their entries are acts: posts or reposts.
#[derive(Debug)]
pub(super) struct Timelines {
    unread: Rings<UNREAD_MAX>,
    read: Rings<READ_MAX>,
    /// A single ring, shared by all accounts.
    latest: Rings<LATEST_MAX>,
}

impl Timelines {
    pub(super) fn new(accounts: u32) -> Self {
        Self {
            unread: Rings::new(accounts as usize),
            read: Rings::new(accounts as usize),
            latest: Rings::new(1),
        }
    }

    /// Adds an act to these accounts' timelines, and to the latest overall.
    pub(super) fn deliver(&mut self, act: u32, recipients: &[u32]) {
        for account in recipients {
            self.unread.put(*account as usize, act);
        }
        self.latest.put(0, act);
    }

    /// Adds an act to the timeline of somebody who doesn't follow its account.
    pub(super) fn notify(&mut self, account: u32, act: u32) {
        self.unread.put(account as usize, act);
    }

    /// The posts that an account remembers having read.
    pub(super) fn read_latest_first(&self, account: u32) -> impl Iterator<Item = u32> {
        let next = self.read.next[account as usize];
        let (newer, older) = self.read.ring(account as usize).split_at(next.into());
        older
            .iter()
            .chain(newer)
            .rev()
            .copied()
            .filter(|post| *post != NONE)
    }

    /// An account's unread acts with their slots, in slot order: oldest first, except where the ring wraps.
    pub(super) fn unread(&self, account: u32) -> impl Iterator<Item = (u8, u32)> {
        filled_slots(self.unread.ring(account as usize))
    }

    /// Removes the act in this slot from an account's unread ones.
    pub(super) fn forget(&mut self, account: u32, slot: u8) {
        self.unread.entries[account as usize][usize::from(slot)] = NONE;
    }

    pub(super) fn latest(&self) -> impl Iterator<Item = u32> {
        let ring = self.latest.ring(0);
        // This ring fills from the start, and nothing is ever removed.
        ring[..ring.partition_point(|act| *act != NONE)]
            .iter()
            .copied()
    }

    /// Prefetches an account's rings into the CPU cache.
    pub(super) fn prefetch(&self, account: u32) {
        let account = account as usize;
        for ring in [self.unread.ring(account), self.read.ring(account)] {
            // These reads touch every 64-byte cache line of the ring, however it is aligned.
            std::hint::black_box(ring[0] ^ ring[16] ^ ring[32] ^ ring[48] ^ ring[63]);
        }
        std::hint::black_box(self.read.next[account]);
    }

    /// Whether an account remembers having read a post.
    pub(super) fn has_read(&self, account: u32, post: u32) -> bool {
        // Unlike `any`, a fold has no early exit, so the scan needs no branch per slot.
        self.read
            .ring(account as usize)
            .iter()
            .fold(false, |found, read_post| found | (*read_post == post))
    }

    pub(super) fn note_read(&mut self, account: u32, post: u32) {
        self.read.put(account as usize, post);
    }
}

/// A ring's filled slots. A bit mask avoids an unpredictable branch per slot.
fn filled_slots(ring: &[u32; UNREAD_MAX]) -> impl Iterator<Item = (u8, u32)> {
    let mut filled = ring
        .iter()
        .rev()
        .fold(0_u64, |filled, act| filled << 1 | u64::from(*act != NONE));
    (0..filled.count_ones()).map(move |_| {
        let slot = filled.trailing_zeros();
        // This clears the lowest set bit.
        filled &= filled - 1;
        (u8::try_from(slot).unwrap_or(0), ring[slot as usize])
    })
}
