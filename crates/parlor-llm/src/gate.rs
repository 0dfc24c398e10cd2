//! Admission to one endpoint: a queue and a circuit breaker.

use std::sync::Arc;

use metrics::gauge;
use parlor_model::Clock;
use parlor_telemetry::metric;

use super::breaker::Breaker;
use super::options::ClientOptions;
use super::queue::CallQueue;
use super::spec::{NamedModel, Provider};

/// Queue and breaker of one endpoint. Models behind the same endpoint share one.
pub(super) struct Gate {
    pub(super) queue: Arc<CallQueue>,
    pub(super) breaker: Breaker,
    provider: Provider,
    host: String,
}

impl Gate {
    pub(super) fn new(model: &NamedModel, options: &ClientOptions, clock: Arc<dyn Clock>) -> Self {
        let measures_slots = options.measures_local_slots && model.is_local();
        let gate = Self {
            queue: Arc::new(CallQueue::new(options.concurrency_max, measures_slots)),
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

    /// Counts a call as in flight until the returned guard is dropped.
    pub(super) fn count_in_flight(&self) -> InFlightGuard {
        let in_flight = self.gauge(metric::MODEL_IN_FLIGHT);
        in_flight.increment(1.0);
        InFlightGuard(in_flight)
    }

    fn gauge(&self, name: &'static str) -> metrics::Gauge {
        gauge!(name, "provider" => self.provider.as_str(), "endpoint" => self.host.clone())
    }
}

pub(super) struct InFlightGuard(metrics::Gauge);

impl Drop for InFlightGuard {
    fn drop(&mut self) {
        self.0.decrement(1.0);
    }
}
