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
    check_now: Notify,
}

#[derive(Default)]
struct WrittenSoFar {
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
        Meanwhile::of(&room, self.turn)
            .interruption(&so_far.shown)
            .filter(|why| so_far.has_model || *why != Interruption::Overtaken)
    }

    pub(super) async fn interrupted(&self) {
        let mut changes = self.local.changes();
        while self.interruption().is_none() {
            tokio::select! {
                _ = changes.changed() => {}
                () = self.check_now.notified() => {}
            }
        }
    }

    pub(super) fn take(&self, news: TurnNews) {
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

    fn show(&self, news: TurnNews) {
        let (Ok(room), turn) = (self.local.room(), self.turn) else {
            return;
        };

        let update = match (news, turn.rewrites) {
            (TurnNews::Begun, None) => TalkUpdate::Typing(turn.speaker, room.name_of(turn.speaker)),
            (TurnNews::Begun, Some(line)) => TalkUpdate::Rewriting {
                line,
                continues: turn.task == ChatTask::Continue,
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
