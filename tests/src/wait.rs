//! Waiting for a condition, never for a fixed time.

use std::future::Future;
use std::io::Write;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

/// Long enough for anything that should happen soon, on a busy machine too.
pub const SOON: Duration = Duration::from_secs(60);
/// No test takes this long, unless it is set to do more than usual: then `PARLOR_TEST_MINUTES` sets the limit.
const MINUTES_MAX: u64 = 15;
/// The polling interval.
const LOOK_EVERY: Duration = Duration::from_millis(25);

/// Polls until `probe` finds something.
///
/// # Panics
/// It found nothing within the time; `what` says what was missing.
pub async fn within<T, F: Future<Output = Option<T>>>(
    time: Duration,
    what: &str,
    mut probe: impl FnMut() -> F,
) -> T {
    let started = Instant::now();
    loop {
        if let Some(found) = probe().await {
            return found;
        }
        assert!(started.elapsed() < time, "not within {time:?}: {what}");
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

/// Polls until `probe` is true, for a minute at most.
///
/// # Panics
/// It stayed false.
pub async fn until<F: Future<Output = bool>>(what: &str, mut probe: impl FnMut() -> F) {
    within(SOON, what, || {
        let looked = probe();
        async move { looked.await.then_some(()) }
    })
    .await;
}

/// Aborts all tests of this binary and names this one, unless the returned guard is dropped in time: a test that hangs
/// would hide the results of the others.
///
/// # Panics
/// `PARLOR_TEST_MINUTES` is not a number.
pub(crate) fn limit() -> Sender<()> {
    let minutes = std::env::var("PARLOR_TEST_MINUTES").map_or(MINUTES_MAX, |text| {
        text.parse().expect("PARLOR_TEST_MINUTES is a number")
    });
    let test = std::thread::current().name().unwrap_or("?").to_owned();
    let (running, ended) = channel();
    std::thread::spawn(move || {
        let time = Duration::from_secs(60 * minutes);
        if ended.recv_timeout(time) == Err(RecvTimeoutError::Timeout) {
            // This avoids `eprintln`, whose output the test harness holds back until the test ends.
            let _ = writeln!(
                std::io::stderr(),
                "{test} hangs: no end after {minutes} minutes"
            );
            std::process::exit(101);
        }
    });
    running
}
