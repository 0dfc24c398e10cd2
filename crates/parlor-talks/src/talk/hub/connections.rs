//! The count of a process's connections to talks.

use parking_lot::Mutex;
use parlor_services::talk::error::TalkError;
use std::collections::HashMap;
use std::sync::Arc;
use uuid::Uuid;

/// How many connections a process holds at most.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ConnectionLimits {
    pub(crate) in_all: usize,
    pub(crate) per_account: usize,
}

/// Counts connections. Its clones share one count.
#[derive(Clone, Default)]
pub struct ConnectionCounter(Arc<Mutex<ConnectionCounts>>);

#[derive(Default)]
struct ConnectionCounts {
    open: usize,
    /// Only accounts that have a connection.
    by_account: HashMap<Uuid, usize>,
    /// How many connections there have ever been, which numbers them.
    admitted_total: u64,
}

/// Counts as one connection until it is dropped.
pub(crate) struct ConnectionPermit {
    /// Distinguishes the connections of one counter.
    pub(crate) number: u64,
    account: Uuid,
    counter: ConnectionCounter,
}

impl ConnectionCounter {
    /// Checks the limits and counts the connection under one lock, so that concurrent callers can't exceed them.
    pub(crate) fn admit(
        &self,
        account: Uuid,
        limits: ConnectionLimits,
    ) -> Result<ConnectionPermit, TalkError> {
        let mut counts = self.0.lock();
        let account_count = counts.by_account.get(&account).copied().unwrap_or(0);
        if counts.open >= limits.in_all {
            return Err(TalkError::Full("too many people are here: try again soon"));
        }
        if account_count >= limits.per_account {
            return Err(TalkError::Full("you have too many connections: end one"));
        }
        counts.by_account.insert(account, account_count + 1);
        counts.open += 1;
        counts.admitted_total += 1;
        Ok(ConnectionPermit {
            number: counts.admitted_total,
            account,
            counter: self.clone(),
        })
    }
}

impl Drop for ConnectionPermit {
    fn drop(&mut self) {
        let mut counts = self.counter.0.lock();
        counts.open -= 1;
        // The account's entry is put back only if it has other connections.
        if let Some(account_count) = counts.by_account.remove(&self.account)
            && account_count > 1
        {
            counts.by_account.insert(self.account, account_count - 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl ConnectionCounter {
        /// How many connections are open: in total, and for this account.
        pub(crate) fn open(&self, account: Uuid) -> (usize, usize) {
            let counts = self.0.lock();
            let theirs = counts.by_account.get(&account).copied();
            (counts.open, theirs.unwrap_or_default())
        }
    }

    #[test]
    fn a_permit_counts_against_both_limits_until_it_is_dropped() {
        let limits = ConnectionLimits {
            in_all: 2,
            per_account: 1,
        };
        let counter = ConnectionCounter::default();
        let admit = |account| counter.admit(Uuid::from_u128(account), limits);
        let first = admit(1).unwrap();
        assert!(matches!(admit(1), Err(TalkError::Full(_))));
        let second = admit(2).unwrap();
        assert!(matches!(admit(3), Err(TalkError::Full(_))));
        assert_ne!(first.number, second.number);
        drop(first);
        assert!(admit(1).is_ok());
    }
}
