//! Tracks which sign-ins have ended. An access token is verified by its signature alone, and a connection
//! authenticates only once, so each process follows the short list of ended sign-ins. The list is refreshed before a
//! token is checked (at most twice a second), and while anybody is connected. The generation of signing keys is read with
//! it, because a new one ends all access tokens.

use crate::SignedInPerson;
use parking_lot::Mutex;
use parlor_ports::accounts::AccountStore;
use parlor_ports::{PortError, PortResult};
use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// How long the cached list counts as up to date.
const CACHED_FOR: Duration = Duration::from_millis(500);
/// How often the list is read while somebody is connected.
const POLL_EVERY: Duration = Duration::from_secs(1);
/// How long a token check waits for the store before falling back on the cached list.
const READ_TIME_MAX: Duration = Duration::from_secs(2);
/// How long an ended sign-in is remembered. By then all its access tokens have expired.
const REMEMBERED_FOR: Duration = Duration::from_secs(20 * 60);
/// Old entries are only pruned once there are this many.
const REMEMBERED_MIN: usize = 1_000;

/// The sign-ins that have ended.
pub(crate) struct EndedSignIns {
    store: Arc<dyn AccountStore>,
    sign_ins: Mutex<SignInSet>,
    key_generation: watch::Sender<u64>,
    /// Held while the list is being read, so that other callers wait for that read.
    reading: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct SignInSet {
    /// When this process learned that each one had ended.
    ended: HashMap<Uuid, Instant>,
    /// The open connections of sign-ins that have not ended.
    connected: HashMap<Uuid, SignInConnections>,
    /// The cursor into the list; `None` before the first read.
    next: Option<u64>,
    /// When the list was last requested from the store.
    read_at: Option<Instant>,
    /// Whether a task is polling the list, as one does while anybody is connected.
    is_polled: bool,
}

#[derive(Default)]
struct SignInConnections {
    /// Cancelled when the sign-in ends.
    ended: CancellationToken,
    count: usize,
}

/// When the list is read from the store.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ListRefresh {
    IfStale,
    Always,
}

impl SignInSet {
    fn is_fresh(&self) -> bool {
        self.read_at.is_some_and(|at| at.elapsed() < CACHED_FOR)
    }

    fn add(&mut self, ids: Vec<Uuid>, next: u64) {
        let now = Instant::now();
        if self.ended.len() >= REMEMBERED_MIN {
            self.ended
                .retain(|_, learned_at| now - *learned_at < REMEMBERED_FOR);
        }
        for id in ids {
            self.ended.entry(id).or_insert(now);
            if let Some(connected) = self.connected.get(&id) {
                connected.ended.cancel();
            }
        }
        self.next = Some(next);
    }
}

impl EndedSignIns {
    pub(crate) fn new(store: Arc<dyn AccountStore>) -> Self {
        Self {
            store,
            sign_ins: Mutex::default(),
            key_generation: watch::Sender::default(),
            reading: tokio::sync::Mutex::default(),
        }
    }

    /// Reads the list, unless that was done a moment ago.
    ///
    /// # Errors
    /// Fails if the store is unavailable and the list has never been read. After that the cached list is used:
    /// nobody can sign out during an outage anyway.
    pub(crate) async fn refresh(&self) -> PortResult<()> {
        if !self.sign_ins.lock().is_fresh() {
            self.read(ListRefresh::IfStale).await?;
        }
        Ok(())
    }

    /// True if this sign-in has ended, in any process.
    pub(crate) async fn has(&self, sign_in: Uuid) -> PortResult<bool> {
        self.refresh().await?;
        Ok(self.sign_ins.lock().ended.contains_key(&sign_in))
    }

    /// The generation of signing keys when the list was last read.
    pub(crate) fn key_generation(&self) -> u64 {
        *self.key_generation.borrow()
    }

    /// Refreshes the list now, to pick up sign-ins that this process has just ended.
    pub(crate) async fn refresh_now(&self) {
        // On failure, the next refresh picks them up.
        let _ = self.read(ListRefresh::Always).await;
    }

    /// Watches for the end of a person's sign-in until the result is dropped. Their token expires after `valid_for`.
    pub(super) fn watch(
        self: &Arc<Self>,
        person: &SignedInPerson,
        valid_for: Duration,
    ) -> SignInWatch {
        let sign_in = person.sign_in;
        let mut sign_ins = self.sign_ins.lock();
        let connected = sign_ins.connected.entry(sign_in).or_default();
        connected.count += 1;
        let ended = connected.ended.clone();
        if sign_ins.ended.contains_key(&sign_in) {
            ended.cancel();
        }

        if !sign_ins.is_polled {
            sign_ins.is_polled = true;
            tokio::spawn(poll_while_connected(Arc::downgrade(self)));
        }
        drop(sign_ins);

        SignInWatch {
            shared: self.clone(),
            sign_in,
            ended,
            key_generation: person.key_generation,
            began_at: Instant::now(),
            valid_for,
        }
    }

    /// Reads new entries. Concurrent callers wait for the read in progress, which may make their own unnecessary.
    async fn read(&self, refresh: ListRefresh) -> PortResult<()> {
        let _reading = self.reading.lock().await;
        let next = {
            let sign_ins = self.sign_ins.lock();
            if refresh == ListRefresh::IfStale && sign_ins.is_fresh() {
                return Ok(());
            }
            sign_ins.next
        };

        let request = async {
            let ended = self.store.ended_grants(next.unwrap_or(0)).await?;
            Ok((ended, self.store.key_generation().await?))
        };
        let response = timeout(READ_TIME_MAX, request)
            .await
            .unwrap_or_else(|late| {
                let what = "the list of ended sign-ins can't be read";
                Err(PortError::retryable(what, late))
            });

        let mut sign_ins = self.sign_ins.lock();
        match response {
            Ok((ended, generation)) => {
                sign_ins.add(ended.ids, ended.next);
                self.key_generation.send_if_modified(|current| {
                    std::mem::replace(current, generation) != generation
                });
            }
            // Before the first successful read, there is no cached list to fall back on.
            Err(error) if next.is_none() => return Err(error),
            Err(error) => tracing::debug!(%error, "using the last known list of ended sign-ins"),
        }
        sign_ins.read_at = Some(Instant::now());
        Ok(())
    }
}

/// True if a token was trusted in another generation of keys than the `current` one.
pub(crate) fn is_revoked(trusted_in: Option<u64>, current: u64) -> bool {
    trusted_in.is_some_and(|generation| generation != current)
}

/// Polls the list until nobody is connected any more.
async fn poll_while_connected(shared: Weak<EndedSignIns>) {
    while let Some(shared) = shared.upgrade() {
        // On failure, the next iteration retries.
        let _ = shared.read(ListRefresh::IfStale).await;
        {
            let mut sign_ins = shared.sign_ins.lock();
            if sign_ins.connected.is_empty() {
                sign_ins.is_polled = false;
                return;
            }
        }
        drop(shared);
        sleep(POLL_EVERY).await;
    }
}

/// Why a connection is no longer signed in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SignInEnd {
    SignedOut,
    /// The token or cookie that opened it has expired, or the token's key was revoked.
    Expired,
}

/// Signals when a sign-in ends, or the token that opened a connection expires.
pub struct SignInWatch {
    shared: Arc<EndedSignIns>,
    sign_in: Uuid,
    ended: CancellationToken,
    key_generation: Option<u64>,
    began_at: Instant,
    valid_for: Duration,
}

impl SignInWatch {
    /// Waits until the sign-in ends or its token expires. For connections that would otherwise stay open indefinitely.
    pub async fn ended(&self) -> SignInEnd {
        let left = self.valid_for.saturating_sub(self.began_at.elapsed());
        let mut generation = self.shared.key_generation.subscribe();
        tokio::select! {
            () = self.signed_out() => SignInEnd::SignedOut,
            () = sleep(left) => SignInEnd::Expired,
            _ = generation.wait_for(|current| is_revoked(self.key_generation, *current)) => SignInEnd::Expired,
        }
    }

    /// Waits until the sign-in ends. For a request that waits for one answer, which it gets even if its token expires
    /// meanwhile.
    pub async fn signed_out(&self) {
        self.ended.cancelled().await;
    }
}

impl Drop for SignInWatch {
    fn drop(&mut self) {
        let mut sign_ins = self.shared.sign_ins.lock();
        if let Some(connected) = sign_ins.connected.get_mut(&self.sign_in) {
            connected.count -= 1;
            if connected.count == 0 {
                sign_ins.connected.remove(&self.sign_in);
            }
        }
    }
}
