//! Which signings in have ended. An access token is checked by a key alone, and a connection asks only once who
//! is there; so each process follows the list of those that have ended, which is short: it is read again before
//! a token is looked at, at most twice a second, and while somebody is connected.

use parking_lot::Mutex;
use parlor_ports::store::Store;
use parlor_ports::{PortError, PortResult};
use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// What was read is taken to be all for so long.
const KNOWN_FOR: Duration = Duration::from_millis(500);
/// How often the list is read while somebody is connected.
const FOLLOWED_EVERY: Duration = Duration::from_secs(1);
/// Longest wait for the store by somebody who shows a token: then what is known must do.
const READ_TIME_MAX: Duration = Duration::from_secs(2);
/// After that every access token has expired.
const REMEMBERED_FOR: Duration = Duration::from_secs(20 * 60);
/// This many are remembered before any is forgotten.
const REMEMBERED_MIN: usize = 1_000;

/// Signings in that have ended. Cheap to clone; all clones know the same.
#[derive(Clone)]
pub(crate) struct EndedSignIns(Arc<EndedSignInsState>);

struct EndedSignInsState {
    store: Arc<dyn Store>,
    known: Mutex<SignInSet>,
    /// Held by who reads the list; others wait for them.
    reading: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct SignInSet {
    /// When each was heard of.
    ended: HashMap<Uuid, Instant>,
    /// Connections of those that have not ended.
    connected: HashMap<Uuid, SignInConnections>,
    /// Where the list goes on; `None` before it was read.
    next: Option<u64>,
    /// When it was last asked for.
    asked_at: Option<Instant>,
    /// A task reads it while somebody is connected.
    is_followed: bool,
}

struct SignInConnections {
    over: CancellationToken,
    count: usize,
}

impl SignInSet {
    fn is_fresh(&self) -> bool {
        self.asked_at.is_some_and(|at| at.elapsed() < KNOWN_FOR)
    }

    fn add(&mut self, ids: Vec<Uuid>, next: u64) {
        let now = Instant::now();
        if self.ended.len() >= REMEMBERED_MIN {
            self.ended
                .retain(|_, heard_at| now - *heard_at < REMEMBERED_FOR);
        }
        for id in ids {
            self.ended.entry(id).or_insert(now);
            if let Some(connected) = self.connected.get(&id) {
                connected.over.cancel();
            }
        }
        self.next = Some(next);
    }
}

impl EndedSignIns {
    /// Reads them from this store.
    pub(crate) fn new(store: Arc<dyn Store>) -> Self {
        Self(Arc::new(EndedSignInsState {
            store,
            known: Mutex::default(),
            reading: tokio::sync::Mutex::default(),
        }))
    }

    /// True where this one has ended, in whatever process.
    ///
    /// # Errors
    /// The store is away and was never asked before. Later what is known counts: while it is away nobody signs
    /// out, either.
    pub(crate) async fn has(&self, sign_in: Uuid) -> PortResult<bool> {
        if !self.0.known.lock().is_fresh() {
            self.0.read(true).await?;
        }
        Ok(self.0.known.lock().ended.contains_key(&sign_in))
    }

    /// Hears at once of what this process has just ended.
    pub(crate) async fn look(&self) {
        // Else it is heard of with the next look.
        let _ = self.0.read(false).await;
    }

    /// Tells when this one ends, for as long as the result is kept.
    pub(crate) fn watch(&self, sign_in: Uuid) -> SignInWatch {
        let mut known = self.0.known.lock();
        let connected = known
            .connected
            .entry(sign_in)
            .or_insert_with(|| SignInConnections {
                over: CancellationToken::new(),
                count: 0,
            });
        connected.count += 1;
        let over = connected.over.clone();
        if known.ended.contains_key(&sign_in) {
            over.cancel();
        }
        if !known.is_followed {
            known.is_followed = true;
            tokio::spawn(follow(Arc::downgrade(&self.0)));
        }
        drop(known);
        SignInWatch {
            shared: self.0.clone(),
            sign_in,
            over,
        }
    }
}

impl EndedSignInsState {
    /// Reads what is new. Who comes while somebody reads waits for them, and reads again only where `if_old` does
    /// not hold.
    async fn read(&self, if_old: bool) -> PortResult<()> {
        let _reading = self.reading.lock().await;
        let next = {
            let known = self.known.lock();
            if if_old && known.is_fresh() {
                return Ok(());
            }
            known.next
        };
        let read = self.store.ended_grants(next.unwrap_or(0));
        let read = timeout(READ_TIME_MAX, read).await.unwrap_or_else(|late| {
            let what = "who has signed out can't be read";
            Err(PortError::retryable(what, late))
        });
        let mut known = self.known.lock();
        match read {
            Ok(ended) => known.add(ended.ids, ended.next),
            Err(error) if next.is_none() => return Err(error),
            Err(error) => tracing::debug!(%error, "going by who had signed out before"),
        }
        known.asked_at = Some(Instant::now());
        Ok(())
    }
}

/// Reads the list until nobody is connected any more.
async fn follow(shared: Weak<EndedSignInsState>) {
    loop {
        let Some(shared) = shared.upgrade() else {
            return;
        };
        // The store is asked again soon.
        let _ = shared.read(true).await;
        {
            let mut known = shared.known.lock();
            if known.connected.is_empty() {
                known.is_followed = false;
                return;
            }
        }
        drop(shared);
        sleep(FOLLOWED_EVERY).await;
    }
}

/// Tells when a signing in ends.
pub(crate) struct SignInWatch {
    shared: Arc<EndedSignInsState>,
    sign_in: Uuid,
    over: CancellationToken,
}

impl SignInWatch {
    /// Returns once it has ended.
    pub(crate) async fn ended(&self) {
        self.over.cancelled().await;
    }
}

impl Drop for SignInWatch {
    fn drop(&mut self) {
        let mut known = self.shared.known.lock();
        if let Some(connected) = known.connected.get_mut(&self.sign_in) {
            connected.count -= 1;
            if connected.count == 0 {
                known.connected.remove(&self.sign_in);
            }
        }
    }
}
