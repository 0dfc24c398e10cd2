//! Admission to one endpoint: a concurrency limit and a circuit breaker.

use std::sync::Arc;

use metrics::gauge;
use parlor_model::Clock;
use parlor_ports::metric;
use tokio::sync::Semaphore;

use super::breaker::Breaker;
use super::options::ClientOptions;
use super::spec::{NamedModel, Provider};

/// Slots and breaker of one endpoint. Models behind the same endpoint share one.
pub(super) struct Gate {
    /// Fair: first come, first served.
    pub(super) slots: Semaphore,
    pub(super) breaker: Breaker,
    provider: Provider,
    host: String,
}

impl Gate {
    pub(super) fn new(model: &NamedModel, options: &ClientOptions, clock: Arc<dyn Clock>) -> Self {
        let slots = options.concurrency_max.clamp(1, Semaphore::MAX_PERMITS);
        let gate = Self {
            slots: Semaphore::new(slots),
            breaker: Breaker::new(options.breaker, clock),
            provider: model.provider(),
            host: model.host(),
        };
        gate.report_state();
        gate
    }

    /// Writes the breaker's state to its gauge.
    pub(super) fn report_state(&self) {
        let state = self.breaker.state() as u8;
        self.gauge(metric::MODEL_BREAKER).set(state);
    }

    /// Counts a call as in flight until the returned permit is dropped.
    pub(super) fn count_in_flight(&self) -> CallPermit {
        let in_flight = self.gauge(metric::MODEL_IN_FLIGHT);
        in_flight.increment(1.0);
        CallPermit(in_flight)
    }

    fn gauge(&self, name: &'static str) -> metrics::Gauge {
        gauge!(name, "provider" => self.provider.as_str(), "endpoint" => self.host.clone())
    }
}

pub(super) struct CallPermit(metrics::Gauge);

impl Drop for CallPermit {
    fn drop(&mut self) {
        self.0.decrement(1.0);
    }
}
