//! The networks that people have signed in from before, where they aren't throttled for other people's guesses. Only
//! digests are stored, which can be compared but don't reveal where somebody was.

use super::secret::digest_of;
use super::throttle::network;
use parking_lot::Mutex;
use parlor_model::people::account::Username;
use parlor_ports::PortResult;
use parlor_ports::accounts::{AccountStore, KeyDigest};
use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// How long a lookup is cached, so that guessing doesn't hit the store on every attempt.
const CACHED_FOR: Duration = Duration::from_secs(30);
/// Maximum number of cached usernames; the cache is cleared when it is full.
const USERNAMES_MAX: usize = 10_000;

/// A cached lookup, with its time.
type CachedLookup = (Instant, Arc<[KeyDigest]>);

/// Networks from which people have signed in. Cheap to clone.
#[derive(Clone, Default)]
pub(super) struct KnownNetworks {
    /// By folded username.
    cache: Arc<Mutex<HashMap<String, CachedLookup>>>,
}

impl KnownNetworks {
    /// True if the person with this username has signed in from this address's network.
    pub(super) async fn has(
        &self,
        store: &dyn AccountStore,
        username: &Username,
        address: IpAddr,
    ) -> PortResult<bool> {
        let folded = username.folded();
        let cached = self.cache.lock().get(&folded).cloned();
        let networks = match cached {
            Some((at, networks)) if at.elapsed() < CACHED_FOR => networks,
            _ => {
                let networks: Arc<[_]> = store.networks(username).await?.into();
                let mut cache = self.cache.lock();
                if cache.len() >= USERNAMES_MAX {
                    cache.clear();
                }
                cache.insert(folded, (Instant::now(), networks.clone()));
                networks
            }
        };
        let this_network = digest(username, address);
        Ok(networks.iter().any(|known| known.matches(&this_network)))
    }

    /// Drops a username's cache entry, which a new sign-in makes stale.
    pub(super) fn forget(&self, username: &Username) {
        self.cache.lock().remove(&username.folded());
    }
}

/// The stored digest of an address's network, which differs for each person.
pub(super) fn digest(username: &Username, address: IpAddr) -> KeyDigest {
    let text = format!("network\0{}\0{}", username.folded(), network(address));
    digest_of(&text)
}
