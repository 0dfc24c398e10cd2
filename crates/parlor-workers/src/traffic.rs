//! Counts a process's traffic by inbox and by world, taking one lock per batch.

use foldhash::HashMap;
use parking_lot::Mutex;
use parlor_model::Slug;
use parlor_ports::presence::{INBOXES_MAX, InboxTraffic, StoreRate};
use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// Samples kept for the rates of stored messages: a minute of them.
const SAMPLES_MAX: usize = 60;
/// How many samples each rate looks back.
const LOOK_BACK: [usize; 3] = [1, 10, SAMPLES_MAX];

#[derive(Debug, Default)]
pub struct Traffic(Mutex<Counters>);

#[derive(Debug, Default)]
struct Counters {
    inboxes: HashMap<String, InboxCounters>,
    worlds: HashMap<Slug, WorldCounters>,
    sampled_at: Option<Instant>,
}

#[derive(Debug, Default)]
struct InboxCounters {
    /// Deliveries that are not settled yet. A sample does not reset this count.
    unacked: u64,
    /// Messages published since the last sample.
    published: u64,
    /// Messages delivered since the last sample.
    delivered: u64,
}

impl InboxCounters {
    fn total(&self) -> u64 {
        self.unacked + self.published + self.delivered
    }
}

#[derive(Debug, Default)]
struct WorldCounters {
    /// Messages stored since the last sample.
    stored: u64,
    /// Each sample's duration and count, latest first.
    samples: VecDeque<(Duration, u64)>,
}

impl Traffic {
    /// Counts one published message for each occurrence of an inbox.
    pub fn published<'a>(&self, inboxes: impl Iterator<Item = &'a str>) {
        self.update_each(inboxes, |inbox| inbox.published += 1);
    }

    /// Counts deliveries from these inboxes.
    pub fn delivered<'a>(&self, inboxes: impl Iterator<Item = &'a str>) {
        self.update_each(inboxes, |inbox| {
            inbox.delivered += 1;
            inbox.unacked += 1;
        });
    }

    /// Counts deliveries from these inboxes as settled.
    pub fn settled<'a>(&self, inboxes: impl Iterator<Item = &'a str>) {
        self.update_each(inboxes, |inbox| {
            inbox.unacked = inbox.unacked.saturating_sub(1);
        });
    }

    /// How many deliveries have been taken and are not settled yet.
    pub(crate) fn unsettled(&self) -> u64 {
        let counters = self.0.lock();
        counters.inboxes.values().map(|inbox| inbox.unacked).sum()
    }

    /// Counts messages that were stored for a world.
    pub fn stored(&self, world: &Slug, messages: u64) {
        if messages == 0 {
            return;
        }
        let mut counters = self.0.lock();
        // Looking the key up first avoids cloning it for a known world.
        match counters.worlds.get_mut(world) {
            Some(counts) => counts.stored += messages,
            None => counters.worlds.entry(world.clone()).or_default().stored = messages,
        }
    }

    /// Returns the traffic since the last sample (none on the first call), and starts a new sample.
    pub fn sample(&self) -> (Vec<InboxTraffic>, Vec<StoreRate>) {
        let mut counters = self.0.lock();
        let now = Instant::now();
        // The first sample counts as endless, which makes its rates zero.
        let took = counters
            .sampled_at
            .replace(now)
            .map(|before| now - before)
            .unwrap_or(Duration::MAX);
        (
            counters.take_inbox_traffic(took),
            counters.take_store_rates(took),
        )
    }

    fn update_each<'a>(
        &self,
        inboxes: impl Iterator<Item = &'a str>,
        update: impl Fn(&mut InboxCounters),
    ) {
        let mut counters = self.0.lock();
        for name in inboxes {
            // Looking the name up first avoids copying it for a known inbox.
            match counters.inboxes.get_mut(name) {
                Some(inbox) => update(inbox),
                None => update(counters.inboxes.entry(name.to_owned()).or_default()),
            }
        }
    }
}

impl Counters {
    /// Returns the traffic of the busiest inboxes over the period `took`, and resets the counts of all inboxes.
    fn take_inbox_traffic(&mut self, took: Duration) -> Vec<InboxTraffic> {
        self.inboxes.retain(|_, inbox| inbox.total() > 0);

        let mut busiest: Vec<_> = self.inboxes.iter_mut().collect();
        busiest.sort_unstable_by_key(|(_, inbox)| std::cmp::Reverse(inbox.total()));
        let reported = busiest
            .iter()
            .take(INBOXES_MAX)
            .map(|(name, inbox)| InboxTraffic {
                inbox: (*name).clone(),
                unacked: inbox.unacked,
                published: rate(inbox.published, took),
                delivered: rate(inbox.delivered, took),
            })
            .collect();

        for (_, inbox) in busiest {
            (inbox.published, inbox.delivered) = (0, 0);
        }
        reported
    }

    /// Ends the current sample of each world, which lasted `took`, and returns the rates of stored messages.
    fn take_store_rates(&mut self, took: Duration) -> Vec<StoreRate> {
        for world in self.worlds.values_mut() {
            let stored = std::mem::take(&mut world.stored);
            world.samples.push_front((took, stored));
            world.samples.truncate(SAMPLES_MAX);
        }
        self.worlds
            .retain(|_, world| world.samples.iter().any(|(_, stored)| *stored > 0));

        self.worlds
            .iter()
            .map(|(world, counts)| StoreRate {
                world: world.clone(),
                per_second: LOOK_BACK.map(|samples| counts.rate(samples)),
            })
            .collect()
    }
}

impl WorldCounters {
    /// Stored messages per second over the latest `sample_count` samples.
    fn rate(&self, sample_count: usize) -> f64 {
        let mut total_time = Duration::ZERO;
        let mut total_stored = 0;
        for (took, stored) in self.samples.iter().take(sample_count) {
            total_time = total_time.saturating_add(*took);
            total_stored += stored;
        }
        rate(total_stored, total_time)
    }
}

/// The rate per second, rounded to two decimal places.
fn rate(count: u64, took: Duration) -> f64 {
    if took.is_zero() {
        return 0.0;
    }
    (count as f64 / took.as_secs_f64() * 100.0).round() / 100.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delivery_is_reported_as_unacked_until_it_is_settled() {
        let traffic = Traffic::default();
        traffic.delivered(["q-Ross", "q-Ross", "q-Rachel"].into_iter());
        traffic.settled(["q-Ross", "q-Rachel"].into_iter());
        let (inboxes, _) = traffic.sample();
        let unacked: Vec<_> = inboxes
            .iter()
            .map(|i| (i.inbox.as_str(), i.unacked))
            .collect();
        assert_eq!(unacked, [("q-Ross", 1), ("q-Rachel", 0)]);
        traffic.settled(["q-Ross"].into_iter());
        traffic.sample();
        assert_eq!(traffic.sample().0, [], "quiet ones are forgotten");
    }

    #[test]
    fn a_report_is_bounded_and_holds_the_busiest() {
        let traffic = Traffic::default();
        let names: Vec<_> = (0..INBOXES_MAX * 2).map(|n| format!("q-{n}")).collect();
        traffic.published(names.iter().map(String::as_str));
        traffic.published(["q-500"].into_iter());
        let (inboxes, _) = traffic.sample();
        assert_eq!(inboxes.len(), INBOXES_MAX);
        assert_eq!(inboxes[0].inbox, "q-500");
    }

    #[test]
    fn rates_are_computed_over_the_time_between_samples() {
        let mut counters = Counters::default();
        let friends = Slug::new("friends").unwrap();
        let second = Duration::from_secs(1);
        for stored in [30, 0, 60] {
            counters.worlds.entry(friends.clone()).or_default().stored = stored;
            counters.take_store_rates(second);
        }
        counters.worlds.entry(friends.clone()).or_default().stored = 10;
        assert_eq!(
            counters.take_store_rates(second)[0].per_second,
            [10.0, 25.0, 25.0]
        );
        for _ in 0..SAMPLES_MAX {
            counters.take_store_rates(second);
        }
        assert_eq!(
            counters.take_store_rates(second),
            [],
            "a quiet world is forgotten"
        );
    }
}
