//! Follows a turn while it is written: streams it to its audience, and detects when it is interrupted.

use super::local::LocalRoom;
use parking_lot::Mutex;
use parlor_engine::rooms::{Interruption, Meanwhile, RoomRules};
use parlor_model::ChatTask;
use parlor_model::talks::talk::{Privacy, RoomTurn};
use parlor_services::talk::connection::{AnswerPiece, TalkUpdate};
use parlor_services::talk::turn::TurnNews;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::Notify;

pub(super) struct TurnProgress<'a> {
    pub(super) local: &'a LocalRoom,
    pub(super) turn: &'a RoomTurn,
    pub(super) began: Instant,
    so_far: Mutex<WrittenSoFar>,
    /// Makes `until_interrupted` check again, even though the room has not changed.
    check_now: Notify,
}

#[derive(Default)]
struct WrittenSoFar {
    /// The text that has been streamed to the audience.
    shown: String,
    /// Stays at the strictest level if the report that sets it is lost.
    privacy: Privacy,
    has_model: bool,
}

impl<'a> TurnProgress<'a> {
    pub(super) fn new(local: &'a LocalRoom, turn: &'a RoomTurn) -> Self {
        Self {
            local,
            turn,
            began: Instant::now(),
            so_far: Mutex::default(),
            check_now: Notify::new(),
        }
    }

    pub(super) fn privacy(&self) -> Privacy {
        self.so_far.lock().privacy
    }

    pub(super) fn interruption(&self) -> Option<Interruption> {
        let Ok(room) = self.local.room() else {
            return Some(Interruption::Outdated);
        };
        let so_far = self.so_far.lock();
        let interruption = Meanwhile::of(&room, self.turn).interruption(&so_far.shown)?;
        // Only a model's answer gives way to a newer line. Other dialects answer every line.
        if interruption == Interruption::Overtaken && !so_far.has_model {
            return None;
        }
        Some(interruption)
    }

    pub(super) async fn until_interrupted(&self) {
        let mut changes = self.local.changes();
        while self.interruption().is_none() {
            tokio::select! {
                _ = changes.changed() => {}
                () = self.check_now.notified() => {}
            }
        }
    }

    /// Records a progress report and shows it to the audience, unless the turn has been interrupted.
    pub(super) fn handle_news(&self, news: TurnNews) {
        if let TurnNews::Prompted {
            privacy,
            is_scripted,
        } = news
        {
            *self.so_far.lock() = WrittenSoFar {
                shown: String::new(),
                privacy,
                has_model: !is_scripted,
            };
        }

        if self.interruption().is_some() {
            return self.check_now.notify_one();
        }
        if let TurnNews::Piece(text) = &news {
            self.so_far.lock().shown.push_str(text);
        }
        self.show(news);
    }

    /// Sends news of the turn to its audience, as the update for a new line or for a rewrite.
    fn show(&self, news: TurnNews) {
        let Ok(room) = self.local.room() else {
            return;
        };
        let turn = self.turn;

        let update = match (news, turn.rewrites) {
            (TurnNews::Begun, None) => TalkUpdate::Typing(turn.speaker, room.name_of(turn.speaker)),
            (TurnNews::Begun, Some(line)) => TalkUpdate::Rewriting {
                line,
                appends_pieces: turn.task == ChatTask::Continue,
            },
            (TurnNews::Piece(text), None) => TalkUpdate::Piece(Arc::new(AnswerPiece {
                seat: turn.speaker,
                from: room.name_of(turn.speaker),
                answers: turn.cause,
                text,
            })),
            (TurnNews::Piece(text), Some(line)) => TalkUpdate::RewritePiece(line, text),
            (TurnNews::Delayed(state), _) => TalkUpdate::Status {
                state,
                is_over: false,
            },
            (TurnNews::Prompted { .. } | TurnNews::Ended(_), _) => return,
        };
        self.local.send(&RoomRules::audience(&room, turn), &update);
    }
}
