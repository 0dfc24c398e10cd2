//! Applies faults to the messages sent to a consumer and to its acknowledgements.

use super::{BrokerLink, POLL_EVERY};
use async_trait::async_trait;
use parlor_model::steps::injected_fault::FaultKind;
use parlor_ports::PortResult;
use parlor_ports::bus::{Delivery, Settler, Subscription, Verdict};
use std::sync::Arc;
use tokio::time::{Instant, sleep, timeout};

/// A delivery that has not reached the consumer yet.
struct HeldDelivery {
    delivery: Delivery,
    /// The fault that delays it, and until when.
    delay: Option<(FaultKind, Instant)>,
}

pub(super) struct FaultySubscription {
    inner: Box<dyn Subscription>,
    link: BrokerLink,
    /// Bounded by the limit on unsettled deliveries.
    held: Vec<HeldDelivery>,
}

impl FaultySubscription {
    pub(super) fn new(inner: Box<dyn Subscription>, link: BrokerLink) -> Self {
        Self {
            inner,
            link,
            held: Vec::new(),
        }
    }

    /// Holds a delivery, with the delay of the first fault that hits it, if any does.
    fn hold(&mut self, delivery: Delivery) {
        let kinds = [
            FaultKind::Lose,
            FaultKind::Slow,
            FaultKind::Reorder,
            FaultKind::Delay,
        ];
        let delay = kinds
            .into_iter()
            .find_map(|kind| self.link.switches.hit_next_message(kind))
            .map(|fault| {
                (
                    fault.kind,
                    Instant::now() + fault.hold_time.unwrap_or_default(),
                )
            });
        self.held.push(HeldDelivery { delivery, delay });
    }

    /// Returns the deliveries whose delay is over. Lost ones are released to the broker instead.
    fn take_arrived(&mut self, max: usize) -> Vec<Delivery> {
        let now = Instant::now();
        let link = &self.link;
        let due = self.held.extract_if(.., |held| {
            held.delay
                .is_none_or(|(kind, until)| until <= now || !link.is_on(kind))
        });

        let mut arrived = Vec::new();
        let mut lost = Vec::new();
        for HeldDelivery { delivery, delay } in due.take(max) {
            match delay {
                Some((FaultKind::Lose, _)) => lost.push((delivery, Verdict::Release)),
                _ => arrived.push(delivery),
            }
        }
        if !lost.is_empty() {
            let settler = self.inner.settler();
            tokio::spawn(async move { settler.settle(lost).await });
        }
        arrived
    }
}

#[async_trait]
impl Subscription for FaultySubscription {
    async fn next(&mut self, max: usize) -> PortResult<Vec<Delivery>> {
        loop {
            self.link.wait_until(|| !self.link.is_down()).await;
            let arrived = self.take_arrived(max);
            if !arrived.is_empty() {
                return Ok(arrived);
            }

            let is_slow = self.link.is_on(FaultKind::Slow);
            let batch_max = if is_slow { 1 } else { max };
            // While deliveries are held, the wait is short, so that they are handed out when their delay ends.
            let received = if self.held.is_empty() {
                self.inner.next(batch_max).await?
            } else if is_slow {
                sleep(POLL_EVERY).await;
                Vec::new()
            } else {
                timeout(POLL_EVERY, self.inner.next(batch_max))
                    .await
                    .unwrap_or(Ok(Vec::new()))?
            };
            for delivery in received {
                self.hold(delivery);
            }
        }
    }

    fn settler(&self) -> Arc<dyn Settler> {
        Arc::new(FaultySettler {
            inner: self.inner.settler(),
            link: self.link.clone(),
        })
    }
}

struct FaultySettler {
    inner: Arc<dyn Settler>,
    link: BrokerLink,
}

#[async_trait]
impl Settler for FaultySettler {
    /// An unavailable broker misses the acknowledgement and redelivers the message.
    async fn settle(&self, mut verdicts: Vec<(Delivery, Verdict)>) -> PortResult<()> {
        if self.link.reach().await.is_err() {
            for (_, verdict) in &mut verdicts {
                *verdict = Verdict::Release;
            }
        }
        self.inner.settle(verdicts).await
    }
}
