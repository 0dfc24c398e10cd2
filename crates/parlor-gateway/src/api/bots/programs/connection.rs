//! Serves a bot's WebSocket connection.

use crate::admission::NetworkAllowance;
use crate::api::bots::unanswered::{BotTurn, PREFETCH, UnansweredLines};
use crate::state::AppState;
use axum::extract::ws::{Message, WebSocket};
use futures::stream::{SplitSink, SplitStream};
use futures::{SinkExt, StreamExt};
use parlor_model::{Envelope, EventBody};
use parlor_ports::bus::{Delivery, Settler, Subscription, Verdict};
use parlor_services::bots::{BotError, BotReply, BotRequest, KeyHolder};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::MissedTickBehavior;

/// The timeout for sending a frame.
const SEND_TIME_MAX: Duration = Duration::from_secs(10);

/// A bot's connection.
pub(super) struct BotConnection {
    pub(super) app: AppState,
    pub(super) allowance: NetworkAllowance,
    pub(super) holder: KeyHolder,
    pub(super) key: String,
    pub(super) sink: SplitSink<WebSocket, Message>,
    pub(super) settler: Arc<dyn Settler>,
    pub(super) unanswered: UnansweredLines,
}

/// The client has disconnected.
struct Disconnect;

impl BotConnection {
    pub(super) async fn serve(
        mut self,
        frames: SplitStream<WebSocket>,
        subscription: Box<dyn Subscription>,
    ) {
        // Errors are ignored, because however the connection ends, the bot's lease expires unless it reconnects.
        let _ = self.exchange_frames(frames, subscription).await;
        let _ = self.sink.close().await;
    }

    /// Greets the bot, and then serves it until either side ends the connection: renews its lease, delivers what is
    /// said to it, and handles its requests. `Err` means that the connection was ended while doing one of those.
    async fn exchange_frames(
        &mut self,
        mut frames: SplitStream<WebSocket>,
        mut subscription: Box<dyn Subscription>,
    ) -> Result<(), Disconnect> {
        let hello = json!({
            "type": "hello", "name": self.holder.name.as_str(), "world": self.holder.world.as_str(),
            "inbox": self.holder.inbox,
        });
        self.send(&hello).await?;

        let renewal_period = Duration::from_secs(self.holder.renew_seconds.into());
        let mut renewal_timer = tokio::time::interval(renewal_period);
        renewal_timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let shutdown = self.app.shutdown.clone();

        loop {
            tokio::select! {
                () = shutdown.cancelled() => return Ok(()),
                _ = renewal_timer.tick() => {
                    self.renew_lease().await?;
                    let released = self.unanswered.sweep(&*self.app.store).await;
                    self.settle(released, Verdict::Ack).await;
                }
                deliveries = subscription.next(PREFETCH.into()) => {
                    let Ok(deliveries) = deliveries else { return Ok(()) };
                    for delivery in deliveries {
                        self.deliver(delivery).await?;
                    }
                }
                frame = frames.next() => match frame {
                    Some(Ok(Message::Text(text))) => self.handle_request(text.as_str()).await?,
                    Some(Ok(Message::Binary(_))) => {
                        let error = BotError::refused("invalid_request", "frames must be text");
                        self.send(&json!(error)).await?;
                    }
                    Some(Ok(Message::Ping(_) | Message::Pong(_))) => {}
                    Some(Ok(Message::Close(_)) | Err(_)) | None => return Ok(()),
                },
            }
        }
    }

    async fn renew_lease(&mut self) -> Result<(), Disconnect> {
        // Looking up the holder of the key also renews the bot's lease.
        let renewed = self.app.bots.holder(&self.key).await;
        match renewed {
            Err(error) if !error.retryable => {
                self.send(&json!(error)).await?;
                Err(Disconnect)
            }
            // A brief store outage is no reason to disconnect.
            Ok(_) | Err(_) => Ok(()),
        }
    }

    /// Sends the bot what was said to it.
    async fn deliver(&mut self, delivery: Delivery) -> Result<(), Disconnect> {
        let event = match &delivery.content {
            Ok(envelope) => envelope.original_event(),
            Err(unreadable) => {
                let verdict = Verdict::DeadLetter(unreadable.reason.clone());
                self.settle([delivery], verdict).await;
                return Ok(());
            }
        };

        let turn = BotTurn::of(&event);
        let is_stale = delivery.is_redelivered && turn.is_over(&*self.app.store).await;
        let to_acknowledge = match event_frame(&event) {
            Some(frame) if !is_stale => {
                self.send(&frame).await?;
                self.unanswered.hold(turn, delivery)
            }
            _ => Some(delivery),
        };
        self.settle(to_acknowledge, Verdict::Ack).await;
        Ok(())
    }

    async fn settle(&self, deliveries: impl IntoIterator<Item = Delivery>, verdict: Verdict) {
        let verdicts: Vec<_> = deliveries
            .into_iter()
            .map(|delivery| (delivery, verdict.clone()))
            .collect();
        if !verdicts.is_empty()
            && let Err(error) = self.settler.settle(verdicts).await
        {
            tracing::warn!(%error, "some lines will be delivered to a bot again");
        }
    }

    /// Carries out the request in a frame, and sends the reply. `Err` ends the connection, as it does after the bot has
    /// left.
    async fn handle_request(&mut self, text: &str) -> Result<(), Disconnect> {
        let parsed: Result<BotRequest, _> = serde_json::from_str(text);
        let answered_line = match &parsed {
            Ok(BotRequest::Say {
                conversation,
                message,
                ..
            }) => Some((*conversation, *message)),
            _ => None,
        };

        let reply = match parsed {
            Ok(request) => self.ask(request.with_key(&self.key)).await,
            Err(error) => Err(BotError::refused("invalid_request", error.to_string())),
        };

        // `stale` and `paused` also settle the answered line. In a paused world, it has been put back in the outbox.
        let is_settled = match &reply {
            Ok(_) => true,
            Err(error) => matches!(error.code, "stale" | "paused"),
        };
        if is_settled && let Some((conversation, message)) = answered_line {
            let answered = self.unanswered.release_answered(conversation, message);
            self.settle(answered, Verdict::Ack).await;
        }

        let frame = match &reply {
            Ok(reply) => json!(reply),
            Err(error) => json!(error),
        };
        self.send(&frame).await?;
        match reply {
            Ok(BotReply::Left) => Err(Disconnect),
            _ => Ok(()),
        }
    }

    async fn ask(&self, request: BotRequest) -> Result<BotReply, BotError> {
        let admitted = async {
            self.allowance.count_frame().await?;
            let world = self.app.world(self.holder.world.as_str())?;
            super::ask_within(&self.app, &world, &self.allowance, request).await
        };
        admitted.await.map_err(|problem| BotError {
            retryable: problem.status().is_server_error() || problem.code() == "too_fast",
            ..BotError::refused(problem.code(), problem.detail())
        })?
    }

    async fn send(&mut self, frame: &Value) -> Result<(), Disconnect> {
        let sending = self.sink.send(Message::text(frame.to_string()));
        match tokio::time::timeout(SEND_TIME_MAX, sending).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) | Err(_) => Err(Disconnect),
        }
    }
}

/// Converts an event to a frame for the bot; `None` for events that bots don't receive.
fn event_frame(event: &Envelope) -> Option<Value> {
    match &event.body {
        EventBody::Opening(opening) => Some(json!({
            "type": "opening", "conversation": event.conversation, "text": opening.text,
        })),
        EventBody::Said(message) => Some(json!({
            "type": "heard", "conversation": event.conversation, "message": message.id,
            "from": message.from, "order": message.order, "text": message.text,
        })),
        _ => None,
    }
}
