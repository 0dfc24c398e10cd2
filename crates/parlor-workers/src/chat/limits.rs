//! Limits on what people can do in chats and rooms, and the count of their connections.

use parking_lot::Mutex;
use parlor_ports::chat::ChatError;
use std::collections::HashMap;
use std::sync::Arc;
use uuid::Uuid;

/// Bytes of a talk's own lines that are read for one answer: about 250,000 tokens.
pub(crate) const HISTORY_BYTES_MAX: u32 = 1 << 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChatOptions {
    /// Maximum number of connections to this process.
    pub connections_max: usize,
    /// Maximum number of connections per account in this process.
    pub connections_per_account_max: usize,
    /// Maximum number of lines per account per minute, across all processes.
    pub lines_per_minute_max: u64,
}

impl Default for ChatOptions {
    fn default() -> Self {
        Self {
            connections_max: 50_000,
            connections_per_account_max: 50,
            lines_per_minute_max: 120,
        }
    }
}

#[derive(Clone, Default)]
pub(crate) struct ConnectionCounter(Arc<Mutex<ConnectionCounts>>);

#[derive(Default)]
struct ConnectionCounts {
    open: usize,
    /// Only accounts that have a connection.
    by_account: HashMap<Uuid, usize>,
    ever: u64,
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
        limits: ChatOptions,
    ) -> Result<ConnectionPermit, ChatError> {
        let mut counts = self.0.lock();
        let theirs = counts.by_account.get(&account).copied().unwrap_or(0);
        if counts.open >= limits.connections_max {
            return Err(ChatError::Full("too many people are here: try again soon"));
        }
        if theirs >= limits.connections_per_account_max {
            return Err(ChatError::Full("you have too many connections: end one"));
        }
        counts.by_account.insert(account, theirs + 1);
        counts.open += 1;
        counts.ever += 1;
        Ok(ConnectionPermit {
            number: counts.ever,
            account,
            counter: self.clone(),
        })
    }
}

impl Drop for ConnectionPermit {
    fn drop(&mut self) {
        let mut counts = self.counter.0.lock();
        counts.open -= 1;
        if let Some(theirs @ 2..) = counts.by_account.remove(&self.account) {
            counts.by_account.insert(self.account, theirs - 1);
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
        let limits = ChatOptions {
            connections_max: 2,
            connections_per_account_max: 1,
            ..ChatOptions::default()
        };
        let counter = ConnectionCounter::default();
        let admit = |account| counter.admit(Uuid::from_u128(account), limits);
        let first = admit(1).unwrap();
        assert!(matches!(admit(1), Err(ChatError::Full(_))));
        let second = admit(2).unwrap();
        assert!(matches!(admit(3), Err(ChatError::Full(_))));
        assert_ne!(first.number, second.number);
        drop(first);
        assert!(admit(1).is_ok());
    }
}
