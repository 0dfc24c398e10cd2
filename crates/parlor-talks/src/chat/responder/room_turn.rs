//! Writes a turn that a room has requested over the bus.

use super::answer::Responder;
use crate::chat::room_turns::{SILENCE_MAX, address_of};
use crate::talk::room_turn::{AGAIN_AFTER, TurnWriter};
use parking_lot::Mutex;
use parlor_model::talks::talk::{RoomTurn, Talk};
use parlor_model::{AnswerState, AnswerTask, SessionEvent};
use parlor_services::talk::turn::{TurnEnd, TurnNews};
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// How often the store is asked whether a turn is still wanted.
const POLL_EVERY: Duration = Duration::from_millis(250);

impl Responder {
    /// Writes the turn, and returns the data of the event that carries its words. Returns `None` if there are none;
    /// that result is reported to the room directly.
    pub(super) async fn write_room_turn(&self, request: &SessionEvent) -> Option<SessionEvent> {
        let _permit = self.speaking.acquire().await;
        let (room, turn) = self.find_turn(request).await?;
        let address = address_of(&turn);

        let reported_at = &Mutex::new(Instant::now());
        let report = |news: TurnNews| async move {
            *reported_at.lock() = Instant::now();
            self.parts.report_turn_news(address, news).await;
        };
        // Completes once the stored turn has changed or is gone, which cancels the writing.
        let until_unwanted = async {
            loop {
                sleep(POLL_EVERY).await;
                // Without this report, the room would request the turn again while a slow model is still starting.
                if reported_at.lock().elapsed() > SILENCE_MAX / 4 {
                    report(TurnNews::Delayed(AnswerState::Slow)).await;
                }
                let stored = self.find_turn(request).await;
                let is_unchanged = stored.is_some_and(|(_, stored_turn)| stored_turn == turn);
                if !is_unchanged {
                    return;
                }
            }
        };

        let writer = TurnWriter {
            parts: &self.parts.talks,
            answerer: &self.answerer,
        };
        let end = match writer.write(&room, &turn, report, until_unwanted).await {
            Ok(TurnEnd::Said(words)) => {
                return Some(SessionEvent {
                    content: words.text,
                    task: Some(AnswerTask::RoomWords {
                        address,
                        is_scripted: words.is_scripted,
                        trouble: words.trouble,
                        verdict: words.verdict,
                    }),
                    marks: words.marks,
                    ..request.clone()
                });
            }
            Ok(TurnEnd::Unwanted) => return None,
            Ok(end) => end,
            Err(error) => {
                tracing::warn!(%error, room = %room.id, "a character's turn can't be taken yet");
                sleep(AGAIN_AFTER).await;
                TurnEnd::Again
            }
        };

        // The room's next turn doesn't wait for this.
        let parts = self.parts.clone();
        tokio::spawn(async move { parts.end_turn(address, end).await });
        None
    }

    async fn find_turn(&self, request: &SessionEvent) -> Option<(Talk, RoomTurn)> {
        let runner = &self.parts.runner;
        let store = self.parts.talks.store();
        let room = runner
            .retry_forever("room", || store.room(request.session_id))
            .await?;
        let turn = room
            .state
            .turns
            .iter()
            .find(|turn| turn.id == request.message_id)?
            .clone();
        Some((room, turn))
    }
}
