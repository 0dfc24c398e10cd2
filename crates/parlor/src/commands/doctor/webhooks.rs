//! Checks that the webhooks receive their events.

use super::Finding;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_console::render::minute;
use parlor_ports::store::Store;
use parlor_ports::webhooks::WebhookBacklog;

/// After this many tries, an event has been failing for more than a few seconds, and the check
/// fails.
const TRIES_OF_FAILING: u32 = 4;
/// Lost events fail the check for this long, and are only counted afterwards.
const LOSS_FAILS_FOR: TimeDelta = TimeDelta::days(7);

pub(super) async fn findings(store: &dyn Store, now: DateTime<Utc>) -> Vec<Finding> {
    match store.webhook_backlogs().await {
        Ok(backlogs) => backlogs
            .iter()
            .map(|backlog| finding(backlog, now))
            .collect(),
        Err(error) => vec![Finding::bad("webhook", error, "check the store")],
    }
}

/// Describes a webhook's backlog. The finding is bad if an event keeps failing, or if one was given up recently.
fn finding(backlog: &WebhookBacklog, now: DateTime<Utc>) -> Finding {
    let mut detail = format!(
        "{}: {} events waiting, {} given up",
        backlog.webhook, backlog.waiting, backlog.given_up
    );
    if let Some(at) = backlog.given_up_at {
        detail += &format!(", the latest at {}", minute(at));
    }

    let is_failing = backlog.tries_max >= TRIES_OF_FAILING;
    if is_failing {
        detail += &format!("; one has been tried {} times", backlog.tries_max);
    }
    let has_recent_loss = backlog
        .given_up_at
        .is_some_and(|at| now - at < LOSS_FAILS_FOR);
    if is_failing || has_recent_loss {
        let remedy = "the server's log says what the receiver answers: fix it, or remove the webhook (`parlor webhook list`)";
        return Finding::bad("webhook", detail, remedy);
    }
    Finding::good("webhook", detail)
}
