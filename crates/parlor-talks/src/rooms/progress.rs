//! Follows a turn while it is written: streams it to its audience, and detects when it is interrupted.

use super::RoomHost;
use super::local::LocalRoom;
use super::source::{begun_notice, writing_notice};
use crate::talk::room_turn::TurnNews;
use parking_lot::Mutex;
use parlor_engine::rooms::{Interruption, Meanwhile, RoomRules};
use parlor_model::AnswerState;
use parlor_model::talks::talk::{Privacy, RoomTurn};
use parlor_ports::cache::SessionHolder;
use parlor_services::talk::turn::{TalkNews, TurnNotice};
use std::time::{Duration, Instant};
use tokio::sync::Notify;

/// How long the list of the processes that hold the talk is kept. A person may reconnect to another one.
const HOLDERS_KEPT_FOR: Duration = Duration::from_secs(1);

pub(super) struct TurnProgress<'a> {
    host: &'a RoomHost,
    local: &'a LocalRoom,
    turn: &'a RoomTurn,
    so_far: Mutex<WrittenSoFar>,
    /// The other processes that hold the talk, and when they were looked up.
    holders: Mutex<(Vec<SessionHolder>, Option<Instant>)>,
    /// Makes `until_interrupted` check again, even though the room has not changed.
    check_now: Notify,
}

#[derive(Default)]
struct WrittenSoFar {
    /// The text that has been streamed to the audience.
    shown: String,
    privacy: Privacy,
    has_model: bool,
    has_begun: bool,
}

impl<'a> TurnProgress<'a> {
    pub(super) fn new(host: &'a RoomHost, local: &'a LocalRoom, turn: &'a RoomTurn) -> Self {
        Self {
            host,
            local,
            turn,
            so_far: Mutex::default(),
            holders: Mutex::default(),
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
    pub(super) async fn handle_news(&self, news: TurnNews) {
        if let TurnNews::Prompted {
            privacy,
            is_scripted,
        } = news
        {
            let mut so_far = self.so_far.lock();
            so_far.privacy = privacy;
            so_far.has_model = !is_scripted;
        }

        if self.so_far.lock().shown.is_empty() {
            self.look_for_changes().await;
        }
        if self.interruption().is_some() {
            return self.check_now.notify_one();
        }

        if let Some(notice) = self.notice_of(news) {
            self.tell(notice).await;
        }
    }

    /// Reads what other processes have done meanwhile, if a model writes. While the store is unavailable, it goes on.
    pub(super) async fn look_for_changes(&self) {
        let has_model = self.so_far.lock().has_model;
        if !has_model || !self.host.store().is_shared() {
            return;
        }

        let id = self.local.id;
        let known = self.local.room().map(|room| vec![(id, room.revision)]);
        let stored = self.host.store().room_revisions(&[id]).await;
        if stored.is_ok_and(|stored| Ok(stored) != known) {
            let _ = Box::pin(self.local.lock(self.host).await.refresh()).await;
        }
    }

    fn notice_of(&self, news: TurnNews) -> Option<TurnNotice> {
        let turn = self.turn;
        let is_in_chat = self.local.room().ok()?.is_chat();
        let mut so_far = self.so_far.lock();

        match news {
            TurnNews::Prompted { .. } => None,
            TurnNews::Begun if !is_in_chat => Some(begun_notice(turn)),
            // A chat has been told when the turn was planned.
            TurnNews::Begun => {
                let is_repeated = std::mem::replace(&mut so_far.has_begun, true);
                (turn.restarts > 0 && !is_repeated).then(|| writing_notice(turn))
            }
            TurnNews::Piece(text) => {
                so_far.shown.push_str(&text);
                Some(match turn.rewrites {
                    Some(line) => TurnNotice::RewritePiece { line, text },
                    None => TurnNotice::Piece {
                        speaker: turn.speaker,
                        answers: turn.cause,
                        text,
                        is_in_chat,
                    },
                })
            }
        }
    }

    /// Sends a status that an answer will still follow.
    pub(super) async fn tell_status(&self, state: AnswerState) {
        let is_over = false;
        self.tell(TurnNotice::Status { state, is_over }).await;
    }

    /// Sends a status that ends the wait for this answer.
    pub(super) async fn tell_final_status(&self, state: AnswerState) {
        let is_over = true;
        self.tell(TurnNotice::Status { state, is_over }).await;
    }

    /// Sends a notice to the turn's audience, in whichever process they are connected.
    async fn tell(&self, notice: TurnNotice) {
        let Ok(room) = self.local.room() else {
            return;
        };
        let audience = RoomRules::audience(&room, self.turn);
        self.host.tell_here(self.local, &audience, notice.clone());

        let holders = self.other_holders().await;
        if !holders.is_empty() {
            let news = vec![(room.id, TalkNews::Notice(audience, notice))];
            Box::pin(self.host.deliver(news, Some(vec![holders]))).await;
        }
    }

    async fn other_holders(&self) -> Vec<SessionHolder> {
        let looked_up_at = self.holders.lock().1;

        if looked_up_at.is_none_or(|at| at.elapsed() > HOLDERS_KEPT_FOR) {
            let found = self.host.other_holders(&[self.local.id]).await;
            let mut holders = self.holders.lock();
            holders.1 = Some(Instant::now());
            // While the cache is unavailable, the previous holders are assumed to stay.
            if let Some(mut found) = found {
                holders.0 = found.pop().unwrap_or_default();
            }
        }

        self.holders.lock().0.clone()
    }
}
