//! The faults that are switched on in this process. The bus and the store check them and simulate them.

use crate::error::{PortError, PortResult};
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::Clock;
use parlor_model::steps::injected_fault::{FaultKind, InjectedFault};
use std::sync::Arc;

/// A fault and the period in which it is active.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct FaultPeriod {
    pub fault: InjectedFault,
    pub from: DateTime<Utc>,
    pub until: DateTime<Utc>,
    /// The accumulated share; the fault hits a message when this reaches 1.
    accumulated_share: f64,
}

/// The fault switches of a server that was started with faults enabled.
pub struct FaultSwitches {
    clock: Arc<dyn Clock>,
    periods: Mutex<Vec<FaultPeriod>>,
}

impl FaultSwitches {
    /// Creates the switches with all faults off.
    pub fn new(clock: Arc<dyn Clock>) -> Self {
        Self {
            clock,
            periods: Mutex::default(),
        }
    }

    /// Adds a fault, which begins after its delay.
    pub fn schedule(&self, fault: InjectedFault) {
        let from = self.clock.now() + fault.starts_after;
        self.periods.lock().push(FaultPeriod {
            fault,
            from,
            until: from + fault.duration,
            accumulated_share: 0.0,
        });
    }

    /// Ends the faults of one kind, or all faults, including those that have not begun.
    pub fn switch_off(&self, kind: Option<FaultKind>) {
        self.periods
            .lock()
            .retain(|period| kind.is_some_and(|kind| kind != period.fault.kind));
    }

    /// The faults that are active or still to come.
    pub fn periods(&self) -> Vec<FaultPeriod> {
        let now = self.clock.now();
        let mut periods = self.periods.lock();
        periods.retain(|period| period.until > now);
        periods.clone()
    }

    /// The fault of this kind, while it is on.
    pub fn active_fault(&self, kind: FaultKind) -> Option<InjectedFault> {
        self.with_current(kind, |period| Some(period.fault))
    }

    /// The fault of this kind, if it hits the next message. This is not random: a share of 0.25 hits every fourth
    /// message.
    pub fn hit_next_message(&self, kind: FaultKind) -> Option<InjectedFault> {
        self.with_current(kind, |period| {
            period.accumulated_share += period.fault.share.unwrap_or(1.0);
            if period.accumulated_share < 1.0 {
                return None;
            }
            period.accumulated_share -= 1.0;
            Some(period.fault)
        })
    }

    /// The check that a store makes before it writes.
    ///
    /// # Errors
    /// Retryable while the disk-full fault is on.
    pub fn check_disk(&self) -> PortResult<()> {
        match self.active_fault(FaultKind::DiskFull) {
            Some(_) => Err(PortError::retryable(
                "can't write",
                "the disk is full (the fault 'disk-full' is switched on)",
            )),
            None => Ok(()),
        }
    }

    /// Applies `decide` to the period of this kind that is active now, if there is one.
    fn with_current(
        &self,
        kind: FaultKind,
        decide: impl FnOnce(&mut FaultPeriod) -> Option<InjectedFault>,
    ) -> Option<InjectedFault> {
        let now = self.clock.now();
        let mut periods = self.periods.lock();
        periods
            .iter_mut()
            .find(|period| period.fault.kind == kind && (period.from..period.until).contains(&now))
            .and_then(decide)
    }
}
