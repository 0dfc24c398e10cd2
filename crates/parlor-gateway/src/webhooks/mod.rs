//! Sends the events of chats and rooms to webhooks: at least once, and signed as Standard Webhooks specifies.
//!
//! The store keeps the pending deliveries ([`parlor_ports::webhooks`]), and any number of processes may send them.

mod event;
mod feelings;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chrono::{DateTime, TimeDelta, Utc};
use futures::future::join_all;
use parking_lot::Mutex;
use parlor_model::Clock;
use parlor_model::process::http;
use parlor_ports::PortResult;
use parlor_ports::webhooks::{Webhook, WebhookDelivery, WebhookKind, Webhooks};
use parlor_talks::Talks;
use reqwest::{StatusCode, header};
use ring::hmac;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;
use uuid::Uuid;

/// How often the list of webhooks is reloaded, and how often an idle webhook is polled.
const LIST_EVERY: Duration = Duration::from_secs(1);
const POLL_EVERY: Duration = Duration::from_millis(250);
const BATCH_MAX: u32 = 64;
const ANSWER_TIME_MAX: Duration = Duration::from_secs(10);
/// No further delivery of a batch is started after this long, so the batch ends within [`CLAIMED_FOR`].
const BATCH_TIME_MAX: Duration = Duration::from_secs(5);
/// If a process hasn't settled a delivery this long after claiming it, another process sends it.
const CLAIMED_FOR: TimeDelta = TimeDelta::seconds(20);
/// The delay in seconds after each successive failure; the last applies to all further ones.
const PAUSES: [i64; 8] = [1, 2, 5, 15, 60, 300, 1_800, 3_600];
/// An event is abandoned when it fails after this many tries, which take three days with these pauses. Its age is not
/// considered, because the server may have been off, and the lines of a new branch are as old as their originals.
const TRIES_MAX: u32 = 80;
/// The longest `Retry-After` that is obeyed in full.
const WAIT_MAX: Duration = Duration::from_secs(24 * 60 * 60);

/// A webhook, and the pause that its receiver has requested.
struct WebhookEndpoint {
    webhook: Webhook,
    client: reqwest::Client,
    /// Nothing is sent to it before then.
    quiet_until: Mutex<DateTime<Utc>>,
}

impl WebhookEndpoint {
    fn keep_quiet_until(&self, time: DateTime<Utc>) {
        let mut until = self.quiet_until.lock();
        *until = time.max(*until);
    }

    /// The end of the current pause, if there is one at `now`.
    fn pause_end(&self, now: DateTime<Utc>) -> Option<DateTime<Utc>> {
        Some(*self.quiet_until.lock()).filter(|until| *until > now)
    }
}

/// The `webhook-id` of a delivery. It is derived from the event and not from the delivery's number, because numbers
/// start again after a restore or a move to another store.
fn message_id(webhook: Uuid, delivery: &WebhookDelivery) -> String {
    let kind = match delivery.kind {
        WebhookKind::Line => "line",
        WebhookKind::Mood => "mood",
        WebhookKind::Ending => "ending",
        WebhookKind::LineChanged => "line changed",
        WebhookKind::LineDeleted => "line deleted",
        WebhookKind::Deletion => "deletion",
    };
    let time = delivery.at.timestamp_micros();
    let event = format!("{}/{kind}/{}/{time}", delivery.talk, delivery.order);
    format!("msg_{}", Uuid::new_v5(&webhook, event.as_bytes()).simple())
}

/// Formats a secret as receivers' libraries expect it.
pub fn secret_text(secret: &[u8]) -> String {
    format!("whsec_{}", STANDARD.encode(secret))
}

/// True for an HTTP or HTTPS URL.
pub fn is_url(text: &str) -> bool {
    reqwest::Url::parse(text).is_ok_and(|url| matches!(url.scheme(), "http" | "https"))
}

/// Sends the deliveries that are due, for all webhooks in the store, including those added later.
pub struct WebhookSender {
    pub store: Arc<dyn Webhooks>,
    pub talks: Talks,
    pub clock: Arc<dyn Clock>,
}

impl WebhookSender {
    /// Runs until cancelled. Each webhook has its own task, so a slow one doesn't delay the others.
    pub async fn run(self, cancel: CancellationToken) {
        let this = Arc::new(self);
        let mut tasks = HashMap::new();
        while let Some(listed) = cancel.run_until_cancelled(this.store.webhooks()).await {
            // A store outage is already logged elsewhere.
            if let Ok(webhooks) = listed {
                // Dropping the handle of a removed webhook aborts its task.
                tasks.retain(|id, _| webhooks.iter().any(|webhook| webhook.id == *id));
                for webhook in webhooks {
                    let task = tasks.entry(webhook.id);
                    task.or_insert_with(|| {
                        AbortOnDropHandle::new(tokio::spawn(this.clone().serve(webhook)))
                    });
                }
            }
            cancel.run_until_cancelled(sleep(LIST_EVERY)).await;
        }
    }

    /// Sends one webhook's deliveries as they become due. It returns only if no HTTP client can be built.
    async fn serve(self: Arc<Self>, webhook: Webhook) {
        let client = reqwest::Client::builder()
            .user_agent(http::USER_AGENT)
            .timeout(ANSWER_TIME_MAX)
            .redirect(reqwest::redirect::Policy::none());
        let client = match client.build() {
            Ok(client) => client,
            Err(error) => {
                return tracing::error!(%error, webhook = %webhook.id, "no HTTP client for a webhook");
            }
        };

        let endpoint = WebhookEndpoint {
            webhook,
            client,
            quiet_until: Mutex::default(),
        };
        loop {
            match self.send_due(&endpoint).await {
                // Nothing was due.
                Ok(0) => sleep(POLL_EVERY).await,
                Ok(_) => {}
                Err(error) => {
                    tracing::warn!(%error, webhook = %endpoint.webhook.id, "a webhook is waiting for the store");
                    sleep(LIST_EVERY).await;
                }
            }
        }
    }

    /// Sends one batch: talks concurrently, each in order. Returns the number of deliveries claimed.
    async fn send_due(&self, endpoint: &WebhookEndpoint) -> PortResult<usize> {
        let now = self.clock.now();
        if endpoint.pause_end(now).is_some() {
            return Ok(0);
        }

        let mut claimed = self
            .store
            .take_deliveries(endpoint.webhook.id, now, now + CLAIMED_FOR, BATCH_MAX)
            .await?;
        claimed.sort_by_key(|delivery| delivery.number);
        let mut talks: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for delivery in &claimed {
            talks.entry(delivery.talk).or_default().push(delivery);
        }

        let sending = talks
            .values()
            .map(|deliveries| self.send_in_order(endpoint, deliveries));
        let retry_times = join_all(sending).await.concat();
        if !retry_times.is_empty() {
            self.store.settle_deliveries(&retry_times).await?;
        }
        Ok(claimed.len())
    }

    /// Returns each delivery's number, with its retry time if it needs one. Deliveries after a failed one wait for its
    /// retry.
    async fn send_in_order(
        &self,
        endpoint: &WebhookEndpoint,
        deliveries: &[&WebhookDelivery],
    ) -> Vec<(i64, Option<DateTime<Utc>>)> {
        let webhook = &endpoint.webhook;
        let began = Instant::now();
        // Once this is set, nothing more is sent, and all remaining deliveries get the same time.
        let mut retry_at = None;
        let mut retry_times = Vec::new();
        for delivery in deliveries {
            retry_at = retry_at.or_else(|| endpoint.pause_end(self.clock.now()));
            if retry_at.is_none() && began.elapsed() > BATCH_TIME_MAX {
                retry_at = Some(self.clock.now());
            }
            if retry_at.is_none()
                && let Err(error) = self.send(endpoint, delivery).await
            {
                let failures = (delivery.tries as usize).clamp(1, PAUSES.len());
                let backoff_end = self.clock.now() + TimeDelta::seconds(PAUSES[failures - 1]);
                tracing::warn!(error, webhook = %webhook.id, tries = delivery.tries, "a webhook delivery failed");
                let is_abandoned =
                    delivery.tries >= TRIES_MAX && self.give_up(webhook, delivery).await;
                if !is_abandoned {
                    // The receiver may have asked for a longer pause.
                    retry_at = Some(endpoint.pause_end(backoff_end).unwrap_or(backoff_end));
                }
            }
            retry_times.push((delivery.number, retry_at));
        }
        retry_times
    }

    /// Returns false if the store could not count the event, which then gets another try.
    async fn give_up(&self, webhook: &Webhook, delivery: &WebhookDelivery) -> bool {
        let given_up = self
            .store
            .give_up_delivery(delivery.number, self.clock.now())
            .await;
        if given_up.is_err() {
            return false;
        }
        tracing::error!(webhook = %webhook.id, "giving up on an event: fix the webhook, or remove it");
        true
    }

    /// Builds, signs and posts one delivery. One that has nothing to send counts as delivered. The error is a text for
    /// the log.
    async fn send(
        &self,
        endpoint: &WebhookEndpoint,
        delivery: &WebhookDelivery,
    ) -> Result<(), String> {
        let WebhookEndpoint {
            webhook, client, ..
        } = endpoint;
        let event = event::payload_for(&self.talks, delivery).await;
        let Some(event) = event.map_err(|error| error.to_string())? else {
            return Ok(());
        };

        let id = message_id(webhook.id, delivery);
        let time = self.clock.now().timestamp();
        let body = event.to_string();
        let key = hmac::Key::new(hmac::HMAC_SHA256, &webhook.secret);
        let signature = hmac::sign(&key, format!("{id}.{time}.{body}").as_bytes());
        let signature = format!("v1,{}", STANDARD.encode(signature));

        let request = client
            .post(&webhook.url)
            .header("content-type", "application/json")
            .header("webhook-id", id)
            .header("webhook-timestamp", time)
            .header("webhook-signature", signature)
            .body(body);

        // The URL may contain a secret, so keep it out of the error.
        let response = request
            .send()
            .await
            .map_err(|error| error.without_url().to_string())?;
        if response.status().is_success() {
            return Ok(());
        }
        self.handle_refusal(endpoint, &response)
            .await
            .map_err(|error| error.to_string())?;
        Err(format!("it answers {}", response.status()))
    }

    /// Does what an error response asks for: pauses deliveries, or removes the webhook.
    async fn handle_refusal(
        &self,
        endpoint: &WebhookEndpoint,
        refusal: &reqwest::Response,
    ) -> PortResult<()> {
        let now = self.clock.now();
        let retry_after = refusal.headers().get(header::RETRY_AFTER);
        if let Some(wait) =
            retry_after.and_then(|value| http::retry_after(value.to_str().ok()?, now))
        {
            endpoint.keep_quiet_until(now + wait.min(WAIT_MAX));
        }

        if refusal.status() == StatusCode::GONE {
            let id = endpoint.webhook.id;
            // The pause keeps further deliveries back until this webhook's task has been stopped.
            endpoint.keep_quiet_until(now + CLAIMED_FOR);
            tracing::error!(webhook = %id, "a webhook answers 410 Gone, and is removed: `parlor webhook add` makes a new one");
            self.store.remove_webhook(id).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::ConversationId;

    #[test]
    fn a_message_id_depends_on_the_event_and_not_on_the_deliverys_number() {
        let id_after = |change: fn(&mut WebhookDelivery)| {
            let mut delivery = WebhookDelivery {
                number: 1,
                kind: WebhookKind::Line,
                talk: ConversationId(Uuid::from_u128(7)),
                in_room: false,
                world: None,
                line: None,
                order: 1,
                at: DateTime::UNIX_EPOCH,
                tries: 1,
            };
            change(&mut delivery);
            message_id(Uuid::nil(), &delivery)
        };
        let original = id_after(|_| {});

        assert_eq!(id_after(|delivery| delivery.number = 9), original);
        assert_eq!(id_after(|delivery| delivery.tries = 2), original);
        assert_ne!(id_after(|delivery| delivery.order = 5), original);
        assert_ne!(
            id_after(|delivery| delivery.kind = WebhookKind::Mood),
            original
        );
        assert_ne!(
            id_after(|delivery| delivery.at += TimeDelta::milliseconds(1)),
            original
        );
    }
}
