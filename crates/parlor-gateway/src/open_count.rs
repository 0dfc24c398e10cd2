//! Counts what callers hold open, such as connections and event streams.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use uuid::Uuid;

/// The caller that stands for an address's network.
pub(crate) fn network_caller(address: IpAddr) -> Uuid {
    let network = match parlor_accounts::network(address) {
        IpAddr::V4(v4) => v4.to_ipv6_mapped(),
        IpAddr::V6(v6) => v6,
    };
    Uuid::from_u128(network.to_bits())
}

/// Has one limit for all callers together, and is told each caller's own.
pub(crate) struct OpenCount {
    total_max: usize,
    counts: Mutex<OpenByCaller>,
}

#[derive(Default)]
struct OpenByCaller {
    total: usize,
    by_caller: HashMap<Uuid, usize>,
}

/// Counts until it is dropped.
pub(crate) struct OpenPermit {
    count: Arc<OpenCount>,
    caller: Uuid,
}

impl OpenCount {
    pub(crate) fn new(total_max: usize) -> Arc<Self> {
        Arc::new(Self {
            total_max,
            counts: Mutex::default(),
        })
    }

    /// `None` if the caller has `caller_max` already, or all callers have the total.
    pub(crate) fn open(self: &Arc<Self>, caller: Uuid, caller_max: usize) -> Option<OpenPermit> {
        let mut counts = self.counts.lock();
        let own = counts.by_caller.get(&caller).copied().unwrap_or_default();
        if counts.total >= self.total_max || own >= caller_max {
            return None;
        }

        counts.total += 1;
        counts.by_caller.insert(caller, own + 1);
        Some(OpenPermit {
            count: self.clone(),
            caller,
        })
    }
}

impl Drop for OpenPermit {
    fn drop(&mut self) {
        let mut counts = self.count.counts.lock();
        counts.total -= 1;
        if let Some(own @ 2..) = counts.by_caller.remove(&self.caller) {
            counts.by_caller.insert(self.caller, own - 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_caller_has_its_own_limit_within_that_of_all() {
        let [ann, ann_elsewhere, ben] = ["2001:db8::1", "2001:db8::2", "203.0.113.7"]
            .map(|text| network_caller(text.parse().unwrap()));
        let count = OpenCount::new(3);

        let anns = [count.open(ann, 2).unwrap(), count.open(ann, 2).unwrap()];
        assert!(count.open(ann_elsewhere, 2).is_none());
        let bens = count.open(ben, 2).unwrap();
        assert!(count.open(ben, 2).is_none());

        drop(anns);
        assert!(count.open(ben, 2).is_some());
        drop(bens);
        assert!(count.counts.lock().by_caller.is_empty());
    }
}
