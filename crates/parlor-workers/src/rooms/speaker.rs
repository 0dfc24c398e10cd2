//! Takes the characters' turns in a room, one after the other: load, speak, settle, commit.
//!
//! A turn stays in the room until its line is committed in its place. After a kill it is taken again, and if two
//! processes take it at once, only one commits.

use super::local::LocalRoom;
use super::{RoomHost, rules};
use crate::talk::answer::PreparedAnswer;
use parlor_engine::rooms::{Rewording, RoomRules};
use parlor_model::room::{Room, RoomTurn};
use parlor_model::{AnswerState, ChatTask};
use parlor_ports::completion::CompletionError;
use parlor_ports::dialect::Utterance;
use parlor_ports::rooms::RoomError;
use parlor_ports::talk::connection::{AnswerPiece, TalkUpdate};
use std::future::ready;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Retry delays of a turn: for an unavailable store or a paused world, and for a model that gives no delay of its
/// own.
const AGAIN_AFTER: Duration = Duration::from_secs(1);
const MODEL_AGAIN_AFTER: Duration = Duration::from_secs(10);

impl RoomHost {
    /// Makes sure that a task is taking the turns assigned to this process.
    pub(super) fn speak_in(self: &Arc<Self>, local: &Arc<LocalRoom>) {
        if self.own_turn(local).is_none() {
            return;
        }
        let Ok(speaking) = local.speaking.clone().try_lock_owned() else {
            return;
        };
        let (host, local) = (self.clone(), local.clone());
        tokio::spawn(async move {
            let turns = host.take_turns(&local);
            if host.shutdown.run_until_cancelled(turns).await.is_some() {
                drop(speaking);
                // A turn may have been added since the last check.
                host.speak_in(&local);
            }
        });
    }

    fn own_turn(&self, local: &LocalRoom) -> Option<RoomTurn> {
        let room = local.room().ok()?;
        let turn = RoomRules::next_turn(&room)?;
        (turn.host == self.id).then(|| turn.clone())
    }

    async fn take_turns(&self, local: &LocalRoom) {
        let mut changes = local.changes();
        while let Some(turn) = self.own_turn(local) {
            let wait = turn.due_at - self.runner.clock().now();
            let wait = wait.to_std().unwrap_or_default();
            if !wait.is_zero() {
                // Somebody may speak meanwhile.
                let _ = timeout(wait, changes.changed()).await;
            } else if let Err(error) = self.take_turn(local, &turn).await {
                tracing::warn!(%error, room = %local.id, "a character's turn can't be taken yet");
                sleep(AGAIN_AFTER).await;
            }
        }
    }

    async fn take_turn(&self, local: &LocalRoom, turn: &RoomTurn) -> Result<(), RoomError> {
        let room = local.room()?;
        if self.paused.lock().contains(&room.world) {
            sleep(AGAIN_AFTER).await;
            return Ok(());
        }
        let Some(prepared) = self.prepare(&room, turn).await? else {
            return drop_turn(local, turn).await;
        };
        let audience = RoomRules::audience(&room, turn);
        let send = |state, is_over| local.send(&audience, &TalkUpdate::Status { state, is_over });
        let mut changes = local.changes();
        let is_wanted = |room: &Arc<Room>| room.state.turns.contains(turn);
        let unwanted = async {
            let changed = changes.wait_for(|room| !room.as_ref().is_some_and(is_wanted));
            drop(changed.await);
        };
        let said = tokio::select! {
            biased;
            said = speak(local, &room, turn, &prepared) => said,
            () = unwanted => {
                send(AnswerState::Stopped, true);
                return Ok(());
            }
        };
        let said = match said {
            Ok(said) => said,
            Err(CompletionError::NoWords { cause, .. }) if cause.is_retryable() => {
                send(cause.state(), false);
                let wait = cause.retry_after().unwrap_or(MODEL_AGAIN_AFTER);
                sleep(wait.clamp(AGAIN_AFTER, MODEL_AGAIN_AFTER)).await;
                return Ok(());
            }
            Err(error) => {
                tracing::warn!(%error, room = %room.id, "no words found");
                send(AnswerState::Unavailable, true);
                return drop_turn(local, turn).await;
            }
        };
        // A model takes its time, and the person may have refused gossip meanwhile.
        if prepared.model().is_some() && self.is_withheld(&room, turn).await? {
            return drop_turn(local, turn).await;
        }
        if let Some(state) = said.trouble {
            send(state, false);
        }
        if let Some(line) = turn.rewrites {
            let words = Rewording {
                text: &said.text,
                is_scripted: prepared.model().is_none(),
                fallback: said.fallback,
            };
            let locked = local.lock().await;
            let settled = locked.change_line(line, |room, line| {
                let rewritten = RoomRules::settle_rewrite(room, turn.id, line, words);
                Ok(rewritten)
            });
            let is_changed = settled.await?.is_some();
            let turns = &local.room()?.state.turns;
            let is_again = turns.iter().any(|other| other.rewrites == Some(line));
            if !is_changed && !is_again {
                send(said.trouble.unwrap_or(AnswerState::Stopped), true);
            }
            return Ok(());
        }
        let (rules, clock) = (rules(&prepared.runtime)?, self.runner.clock());
        let (locked, mut is_said) = (local.lock().await, false);
        let settled = locked.change(|room| {
            let words = (said.text.clone(), said.fallback);
            let line = rules.settle(room, turn.id, words, clock.now());
            is_said = line.is_some();
            Ok(line)
        });
        let known = settled.await?;
        drop(locked);
        if !is_said {
            send(AnswerState::Stopped, true);
        }
        // Someone has sent a line of their own with the same id.
        match known {
            Some(_) => drop_turn(local, turn).await,
            None => Ok(()),
        }
    }
}

/// Generates the line and shows its progress to the audience.
async fn speak(
    local: &LocalRoom,
    room: &Room,
    turn: &RoomTurn,
    prepared: &PreparedAnswer,
) -> Result<Utterance, CompletionError> {
    let name = room.name_of(turn.speaker);
    let send = |update| {
        let audience = local.room().map(|room| RoomRules::audience(&room, turn));
        local.send(&audience.unwrap_or_default(), &update);
    };
    send(match turn.rewrites {
        Some(line) => TalkUpdate::Rewriting {
            line,
            continues: turn.task == ChatTask::Continue,
        },
        None => TalkUpdate::Typing(turn.speaker, name.clone()),
    });
    let show = |text| {
        send(match turn.rewrites {
            Some(line) => TalkUpdate::RewritePiece(line, text),
            None => TalkUpdate::Piece(Arc::new(AnswerPiece {
                seat: turn.speaker,
                from: name.clone(),
                answers: turn.cause,
                text,
            })),
        });
        ready(())
    };
    prepared.write(show).await
}

async fn drop_turn(local: &LocalRoom, turn: &RoomTurn) -> Result<(), RoomError> {
    let locked = local.lock().await;
    let remove = |room: &mut Room| room.state.turns.retain(|other| other.id != turn.id);
    locked.update(remove).await
}
