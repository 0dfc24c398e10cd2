//! Serves the requests of bots on the bus.

use super::BotService;
use bytes::Bytes;
use parlor_model::Slug;
use parlor_ports::bus::{Delivery, ForeignMessage, SubscribeOptions, Verdict};
use parlor_ports::{PortError, PortResult};
use parlor_runtime::retry;
use parlor_services::bots::{BotApi, BotError, BotReply};
use parlor_world::World;
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Maximum number of requests taken from the bus at a time.
const REQUESTS_AT_ONCE: u16 = 64;

const REQUEST_BYTES_MAX: usize = 128 << 10;

/// Serves the bot API on the bus. Requests arrive in the world's directory inbox, and each reply goes to the
/// request's `reply-to` address, with its `correlation-id`.
pub struct BotApiRole {
    pub world: Slug,
    pub api: Arc<BotService>,
    /// How long it keeps trying to subscribe while the bus is unavailable.
    pub subscribe_wait: Duration,
}

impl BotApiRole {
    /// Runs until cancelled, or until the bus permanently refuses the subscription.
    pub async fn run(self, cancel: CancellationToken) -> PortResult<()> {
        let (world, _) = self
            .api
            .world_with_bots(&self.world)
            .map_err(|error| PortError::terminal("the bot API can't start", error))?;
        let options = SubscribeOptions {
            group: format!("{}-directory", world.bus_name()),
            inboxes: vec![world.inbox_of_directory()],
            prefetch: REQUESTS_AT_ONCE,
        };
        let mut subscription =
            retry::subscribe(&*self.api.bus, options, self.subscribe_wait).await?;
        let settler = subscription.settler();

        loop {
            let deliveries = tokio::select! {
                () = cancel.cancelled() => return Ok(()),
                deliveries = subscription.next(REQUESTS_AT_ONCE.into()) => deliveries,
            };
            let deliveries = match deliveries {
                Ok(deliveries) => deliveries,
                Err(_) if cancel.is_cancelled() => return Ok(()),
                Err(error) => return Err(error),
            };

            let served = deliveries.into_iter().map(|delivery| self.serve(delivery));
            let verdicts = futures::future::join_all(served).await;
            if let Err(error) = settler.settle(verdicts).await {
                tracing::warn!(%error, "some requests could not be acknowledged and will be redelivered");
            }
        }
    }

    async fn serve(&self, delivery: Delivery) -> (Delivery, Verdict) {
        // A request is not an envelope, so the bus delivers it as a foreign message, in `Err`.
        let verdict = match &delivery.content {
            Ok(_) => Verdict::DeadLetter("an event is not a request to the directory".to_owned()),
            Err(foreign) => self.reply(foreign).await,
        };
        (delivery, verdict)
    }

    async fn answer(&self, body: &[u8]) -> Result<BotReply, BotError> {
        if body.len() > REQUEST_BYTES_MAX {
            return Err(BotError::refused(
                "invalid_request",
                "the request is too large",
            ));
        }
        let request = serde_json::from_slice(body)
            .map_err(|error| BotError::refused("invalid_request", error.to_string()))?;
        self.api.ask(&self.world, request).await
    }

    /// Carries out a request, and sends the result to its `reply-to` address, if it has one. Returns how the request's
    /// delivery is to be settled.
    async fn reply(&self, request: &ForeignMessage) -> Verdict {
        let outcome = self.answer(&request.body).await;
        let Some(to) = header(request, "reply-to") else {
            // The sender expects no reply.
            return Verdict::Ack;
        };
        let world = self.api.world_with_bots(&self.world);
        if !world.is_ok_and(|(world, _)| is_reply_address(to, &world)) {
            return Verdict::DeadLetter(format!("replies don't go to '{to}'"));
        }

        let reply = match outcome {
            Ok(reply) => json!(reply),
            Err(error) => json!(error),
        };
        let body = Bytes::from(reply.to_string());
        let correlation = header(request, "correlation-id");
        if let Err(error) = self.api.bus.note(to, correlation, body).await {
            tracing::debug!(%error, "a reply could not be delivered");
        }
        Verdict::Ack
    }
}

fn header<'a>(foreign: &'a ForeignMessage, name: &str) -> Option<&'a str> {
    foreign
        .headers
        .iter()
        .find(|(known, _)| known == name)
        .map(|(_, value)| value.as_str())
}

/// Restricts reply addresses, so that a request can't make the server write into another inbox.
fn is_reply_address(to: &str, world: &World) -> bool {
    to.starts_with("amq.") || to.starts_with(&format!("{}.reply.", world.bus_name()))
}
