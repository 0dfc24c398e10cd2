//! Batching of answers under load, since each batch costs a broker or a database a disk write.
//!
//! Lines arrive in bursts, and so do their answers. Taking the first of a burst immediately would make all the
//! others wait for the next batch, so the first waits a moment for them.

use std::time::Duration;

/// How long the first of a batch waits for others.
pub(super) const GATHER: Duration = Duration::from_millis(2);
/// The minimum time between starting one batch and polling for the next. It must stay well below the time between
/// two bursts. Otherwise a stage that was late once never catches up, and delays every later burst.
pub(super) const APART: Duration = Duration::from_millis(6);
