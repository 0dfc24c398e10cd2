//! Settling deliveries. The consumer's thread commits their offsets shortly afterwards.

use super::ConsumerState;
use crate::kafka::dead;
use async_trait::async_trait;
use parlor_macros::outlined;
use parlor_ports::PortResult;
use parlor_ports::bus::{Delivery, DeliveryToken, Settler, Verdict};

/// Settles the deliveries of one subscription, whatever partitions it has at the moment.
#[async_trait]
#[outlined]
impl Settler for ConsumerState {
    async fn settle(&self, verdicts: Vec<(Delivery, Verdict)>) -> PortResult<()> {
        let mut rejected = Vec::new();
        {
            let mut assignments = self.assignments.lock();
            for (delivery, verdict) in verdicts {
                match verdict {
                    Verdict::Ack => assignments.acknowledge(delivery.token),
                    Verdict::Release => assignments.release(delivery.token),
                    Verdict::DeadLetter(reason) => {
                        if let Some(record) = assignments.record(delivery.token) {
                            rejected.push((delivery, record, reason));
                        }
                    }
                }
            }
        }
        self.notify();
        if rejected.is_empty() {
            return Ok(());
        }

        let tokens: Vec<DeliveryToken> = rejected
            .iter()
            .map(|(delivery, ..)| delivery.token)
            .collect();
        // A delivery is acknowledged only once its dead letter is published, and is released otherwise.
        let results = dead::keep(&self.core, rejected).await;
        let mut outcome = Ok(());
        {
            let mut assignments = self.assignments.lock();
            for (token, result) in tokens.into_iter().zip(results) {
                match result {
                    Ok(()) => assignments.acknowledge(token),
                    Err(error) => {
                        assignments.release(token);
                        outcome = Err(error);
                    }
                }
            }
        }
        self.notify();
        outcome
    }
}

impl ConsumerState {
    /// Wakes the subscriber and the polling thread, which may be waiting for deliveries to be settled.
    fn notify(&self) {
        self.records_ready.notify_one();
        self.progress.notify_all();
    }
}
