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

        let tokens: Vec<DeliveryToken> = rejected.iter().map(|(d, ..)| d.token).collect();
        let kept = dead::keep(&self.core, rejected).await;
        let mut outcome = Ok(());
        {
            let mut assignments = self.assignments.lock();
            for (token, kept) in tokens.into_iter().zip(kept) {
                match kept {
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
    fn notify(&self) {
        self.records_ready.notify_one();
        self.progress.notify_all();
    }
}
