//! What there is to read: for each account the latest of whom it follows, and the latest of anybody.

/// How many unread posts somebody's timeline holds; older ones are never seen.
pub(super) const UNREAD_MAX: usize = 64;
/// How many of the posts that they have read are known to each account, so that none is shown again.
pub(super) const READ_MAX: usize = 64;
/// How many of the latest posts of anybody the recommender chooses from.
pub(super) const LATEST_MAX: usize = UNREAD_MAX;
/// No post.
const NONE: u32 = u32::MAX;

/// For each account the latest numbers that were put there, in the order of their places.
#[derive(Debug)]
struct Rings<const SIZE: usize> {
    entries: Vec<[u32; SIZE]>,
    next: Vec<u8>,
}

impl<const SIZE: usize> Rings<SIZE> {
    fn new(count: usize) -> Self {
        Self {
            entries: vec![[NONE; SIZE]; count],
            next: vec![0; count],
        }
    }

    fn of(&self, ring: usize) -> &[u32; SIZE] {
        &self.entries[ring]
    }

    fn put(&mut self, ring: usize, number: u32) {
        let next = usize::from(self.next[ring]);
        self.entries[ring][next] = number;
        self.next[ring] = u8::try_from((next + 1) % SIZE).unwrap_or(0);
    }
}

/// All timelines. What is put there are acts: a post, or its being passed on.
#[derive(Debug)]
pub(super) struct Timelines {
    unread: Rings<UNREAD_MAX>,
    read: Rings<READ_MAX>,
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

    /// An act reaches these accounts, and is among the latest of anybody.
    pub(super) fn deliver(&mut self, act: u32, to: &[u32]) {
        for account in to {
            self.unread.put(*account as usize, act);
        }
        self.latest.put(0, act);
    }

    /// What waits for an account, each act with its place; the latest come last, but for where the ring begins.
    pub(super) fn unread(&self, account: u32) -> impl Iterator<Item = (u8, u32)> {
        entries(self.unread.of(account as usize))
    }

    /// What is at this place no longer waits for an account.
    pub(super) fn forget(&mut self, account: u32, place: u8) {
        self.unread.entries[account as usize][usize::from(place)] = NONE;
    }

    /// The latest acts of anybody.
    pub(super) fn latest(&self) -> impl Iterator<Item = u32> {
        let ring = self.latest.of(0);
        // It fills from its beginning, and nothing is taken out.
        ring[..ring.partition_point(|act| *act != NONE)]
            .iter()
            .copied()
    }

    /// Fetches an account's rings from memory.
    pub(super) fn prefetch(&self, account: u32) {
        let account = account as usize;
        for ring in [self.unread.of(account), self.read.of(account)] {
            std::hint::black_box(ring[0] ^ ring[16] ^ ring[32] ^ ring[48] ^ ring[63]);
        }
        std::hint::black_box(self.read.next[account]);
    }

    /// Whether an account remembers having read a post.
    pub(super) fn has_read(&self, account: u32, post: u32) -> bool {
        let read = self.read.of(account as usize).iter();
        read.fold(false, |found, one| found | (*one == post))
    }

    /// An account has read a post.
    pub(super) fn note_read(&mut self, account: u32, post: u32) {
        self.read.put(account as usize, post);
    }
}

/// A ring without its empty places. These are found without a branch for each, which could not be predicted.
fn entries(ring: &[u32; UNREAD_MAX]) -> impl Iterator<Item = (u8, u32)> {
    let mut filled = ring
        .iter()
        .rev()
        .fold(0_u64, |filled, act| filled << 1 | u64::from(*act != NONE));
    (0..filled.count_ones()).map(move |_| {
        let place = filled.trailing_zeros();
        filled &= filled - 1;
        (u8::try_from(place).unwrap_or(0), ring[place as usize])
    })
}
