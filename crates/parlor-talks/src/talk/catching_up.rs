//! Limits how many subscribers catch up on many missed lines at once, since each may be slow to take a piece.

use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use uuid::Uuid;

const PERMITS: usize = 16;
/// Each account has a share, so that one person's connections can't keep everybody else waiting.
const PERMITS_PER_ACCOUNT: usize = 2;

pub(crate) struct CatchUpLimit {
    everybody: Arc<Semaphore>,
    shares: Mutex<BTreeMap<Uuid, Weak<Semaphore>>>,
}

pub(crate) struct CatchUpPermit {
    _of_account: OwnedSemaphorePermit,
    _of_everybody: OwnedSemaphorePermit,
}

impl Default for CatchUpLimit {
    fn default() -> Self {
        Self {
            everybody: Arc::new(Semaphore::new(PERMITS)),
            shares: Mutex::default(),
        }
    }
}

impl CatchUpLimit {
    /// Waits for a permit. Returns `None` only if a semaphore is closed.
    pub(crate) async fn acquire(&self, account: Uuid) -> Option<CatchUpPermit> {
        Some(CatchUpPermit {
            _of_account: self.share_of(account).acquire_owned().await.ok()?,
            _of_everybody: self.everybody.clone().acquire_owned().await.ok()?,
        })
    }

    fn share_of(&self, account: Uuid) -> Arc<Semaphore> {
        let mut shares = self.shares.lock();
        if let Some(share) = shares.get(&account).and_then(Weak::upgrade) {
            return share;
        }

        let share = Arc::new(Semaphore::new(PERMITS_PER_ACCOUNT));
        shares.retain(|_, share| share.strong_count() > 0);
        shares.insert(account, Arc::downgrade(&share));
        share
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[test]
    fn an_account_that_has_its_permits_waits_without_holding_up_others() {
        let limit = CatchUpLimit::default();
        let permit = |account| limit.acquire(Uuid::from_u128(account)).now_or_never();
        let mut taken = Vec::from_iter((0..50).filter_map(|_| permit(1)));
        assert_eq!(taken.len(), PERMITS_PER_ACCOUNT);
        assert!(permit(2).is_some());

        taken.pop();
        assert!(permit(1).is_some());
    }
}
