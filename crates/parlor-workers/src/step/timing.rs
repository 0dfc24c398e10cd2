//! Measures how long each stage of handling an event takes.

use chrono::{DateTime, Utc};
use parlor_model::{Envelope, LatencyBreakdown};
use std::time::{Duration, Instant};

/// The timing of a batch whose scenes are loaded.
pub(super) struct BatchTimer {
    pub(super) received_at: DateTime<Utc>,
    pub(super) started: Instant,
    /// How long loading took.
    pub(super) loaded: Duration,
}

/// The timing of one decided event.
#[derive(Debug, Clone, Copy)]
pub(super) struct EventTimer {
    pub(super) received_at: DateTime<Utc>,
    latency: LatencyBreakdown,
    decided_at: Instant,
}

impl BatchTimer {
    /// The timing of an event that has just been decided.
    pub(super) fn decided(&self, event: &Envelope) -> EventTimer {
        let decided_at = Instant::now();
        let received_at = self.received_at.timestamp_micros();
        let waited = received_at.saturating_sub(event.time.timestamp_micros());
        EventTimer {
            received_at: self.received_at,
            latency: LatencyBreakdown {
                // The clock of another machine may be ahead.
                waited: u64::try_from(waited).unwrap_or(0),
                loaded: micros(self.loaded),
                decided: micros(decided_at - (self.started + self.loaded)),
                spoke: 0,
            },
            decided_at,
        }
    }
}

impl EventTimer {
    /// The latency breakdown of an event whose words have just been generated.
    pub(super) fn spoken(&self) -> LatencyBreakdown {
        LatencyBreakdown {
            spoke: micros(self.decided_at.elapsed()),
            ..self.latency
        }
    }
}

fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}
