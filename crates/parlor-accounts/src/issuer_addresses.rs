//! Keeps track of the addresses that an issuer has had.
//!
//! A changed address is never linked automatically, because another provider may use the same subjects for other people.

use parking_lot::Mutex;
use parlor_ports::PortResult;
use parlor_ports::issuers::{IssuerStore, KnownIssuer};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// A relink reaches a running server within this time.
const CACHED_FOR: Duration = Duration::from_secs(1);

/// A cache of the store's issuers.
#[derive(Default)]
pub(super) struct KnownIssuers(Mutex<Option<(Instant, Arc<[KnownIssuer]>)>>);

impl KnownIssuers {
    async fn all(&self, store: &dyn IssuerStore) -> PortResult<Arc<[KnownIssuer]>> {
        if let Some((read_at, known)) = &*self.0.lock()
            && read_at.elapsed() < CACHED_FOR
        {
            return Ok(known.clone());
        }
        let known: Arc<[_]> = store.issuers().await?.into();
        *self.0.lock() = Some((Instant::now(), known.clone()));
        Ok(known)
    }

    /// Records that somebody has signed in through this address.
    pub(super) async fn add(&self, store: &dyn IssuerStore, url: &str) -> PortResult<()> {
        if self.all(store).await?.iter().all(|known| known.url != url) {
            store.add_issuer(url).await?;
            *self.0.lock() = None;
        }
        Ok(())
    }

    /// The earlier addresses whose accounts the tokens of `url` give access to.
    pub(super) async fn linked_to(
        &self,
        store: &dyn IssuerStore,
        url: &str,
    ) -> PortResult<Vec<String>> {
        let known = self.all(store).await?;
        Ok(known
            .iter()
            .filter(|known| known.moved_to.as_deref() == Some(url))
            .map(|known| known.url.clone())
            .collect())
    }
}

/// If some people can't reach their accounts because the issuer's address has changed, returns a description and the
/// remedy. `current` is the configured address, if it is known.
pub fn describe_change(known: &[KnownIssuer], current: Option<&str>) -> Option<(String, String)> {
    let others: Vec<_> = known
        .iter()
        .filter(|known| known.moved_to.is_none() && Some(known.url.as_str()) != current)
        .map(|known| known.url.as_str())
        .collect();

    let (what, from) = match (current, &others[..]) {
        // Without a configured address to compare it with, a single address is no sign of a change.
        (_, []) | (None, [_]) => return None,
        (Some(current), [first, ..]) => {
            let what = format!(
                "people have signed in through {}, but 'issuer.url' is now {current}, so they get new, empty accounts",
                others.join(" and ")
            );
            (what, *first)
        }
        (None, _) => {
            let what = format!(
                "people have signed in through {}, and have separate accounts under each address",
                others.join(" and ")
            );
            (what, "OLD_URL")
        }
    };

    let remedy = format!(
        "if it is the same provider, run `parlor account relink --from {from}`; if it is another one, add --forget"
    );
    Some((what, remedy))
}
