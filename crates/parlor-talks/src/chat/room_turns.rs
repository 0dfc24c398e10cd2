//! Sends a room's turn along the route of chats: `mind` writes it, and the dispatcher passes the words to the process
//! that holds the room. That process commits them, so a turn stays in its room until it is said, whichever process is
//! killed.
//!
//! Progress reports go to an address that is derived from the turn's entire content. Words that were written for
//! another audience therefore reach nobody, and requesting a turn twice is harmless.

use super::events::AnswerRequest;
use super::parts::ChatParts;
use parlor_model::talks::talk::{RoomTurn, Talk};
use parlor_model::{AnswerTask, ConversationId, EventId};
use parlor_ports::PortResult;
use parlor_services::chat::SessionPush;
use parlor_services::talk::turn::{TurnEnd, TurnNews};
use parlor_world::{Character, World};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// How long the registry lists the process that waits for a turn, and how often that is renewed.
const HOLD_FOR: Duration = Duration::from_secs(10);
const RENEW_EVERY: Duration = Duration::from_secs(2);
/// A turn is requested again after this long without a report.
pub(super) const SILENCE_MAX: Duration = Duration::from_secs(120);
/// How often, and for how long, delivery of a turn's result is retried if the process can't be found or reached.
const OFFER_EVERY: Duration = Duration::from_millis(250);
const OFFER_FOR: Duration = Duration::from_secs(60);

/// The address for a turn's progress reports. It has the type of a session's id, but belongs to no session.
pub(super) fn address_of(turn: &RoomTurn) -> ConversationId {
    let content = serde_json::to_string(turn).expect("it has only texts and numbers");
    ConversationId::derive(turn.id.0, &content)
}

impl ChatParts {
    /// Requests the words of a turn from `mind`, and reports their progress through `tell`. `event` must be a new id.
    pub(crate) async fn ask_mind(
        &self,
        (world, character): (&World, &Character),
        (room, turn): (&Talk, &RoomTurn),
        event: EventId,
        tell: impl Fn(TurnNews),
    ) -> PortResult<TurnEnd> {
        // Register this process as the holder of the turn's address, so that the reports of `mind` are sent here.
        let address = address_of(turn);
        let addresses = [address];
        let mut wait = self.turns.wait_at(address);
        let hold = || self.cache.hold(&self.here, &addresses, HOLD_FOR);
        hold().await?;

        let request = AnswerRequest {
            world,
            character,
            session: room.id,
            name: None,
        };
        self.send_task(&request, event, turn.id, AnswerTask::RoomTurn)
            .await?;

        // Renewing never ends, so the call ends when reading does.
        let renewing = async {
            loop {
                sleep(RENEW_EVERY).await;
                // An unavailable cache logs its own error.
                let _ = hold().await;
            }
        };
        let reading = async {
            loop {
                match timeout(SILENCE_MAX, wait.news.recv()).await {
                    Ok(Some(TurnNews::Ended(end))) => return end,
                    Ok(Some(news)) => tell(news),
                    // No more reports arrive, so the turn must be requested again.
                    Ok(None) | Err(_) => return TurnEnd::Again,
                }
            }
        };
        tokio::select! {
            end = reading => Ok(end),
            never = renewing => never,
        }
    }

    /// Delivers a report to the process that is waiting for it. Returns false if none waits, or it can't be reached.
    pub(super) async fn report_turn_news(&self, address: ConversationId, news: TurnNews) -> bool {
        let holders = self.cache.holders(&[address]).await.unwrap_or_default();
        let Some(holder) = holders.iter().flatten().next() else {
            return false;
        };
        let push = vec![SessionPush::Turn(address, news)];
        self.courier.deliver(holder, push).await.is_ok()
    }

    /// Delivers the result of a turn, retrying through a short outage of the registry.
    pub(super) async fn end_turn(&self, address: ConversationId, end: TurnEnd) {
        let offering = async {
            while !self
                .report_turn_news(address, TurnNews::Ended(end.clone()))
                .await
            {
                sleep(OFFER_EVERY).await;
            }
        };
        // On a timeout, the waiting process was either killed or will request the turn again.
        let _ = timeout(OFFER_FOR, offering).await;
    }
}
