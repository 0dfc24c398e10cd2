//! A stopwatch for tests which check that work doesn't grow out of bounds.

use std::time::{Duration, Instant};

/// Measures this thread's time on a processor where Linux reports it, so that waiting on a busy machine doesn't count.
/// Elsewhere it measures the time that has passed.
#[derive(Debug)]
pub struct Stopwatch {
    began: Instant,
    used_before: Option<Duration>,
}

impl Stopwatch {
    pub fn start() -> Self {
        Self {
            began: Instant::now(),
            used_before: processor_time(),
        }
    }

    /// Call this on the thread that started the stopwatch.
    pub fn elapsed(&self) -> Duration {
        match (self.used_before, processor_time()) {
            // A new thread reports zero at first, but only a kernel that doesn't count still does so at the end.
            (Some(before), Some(now)) if !now.is_zero() => now.saturating_sub(before),
            _ => self.began.elapsed(),
        }
    }
}

fn processor_time() -> Option<Duration> {
    let counters = std::fs::read_to_string("/proc/thread-self/schedstat").ok()?;
    let nanoseconds = counters.split(' ').next()?.parse().ok()?;
    Some(Duration::from_nanos(nanoseconds))
}
