//! Takes the characters' turns in a room, one after the other: load, speak, settle, commit.
//!
//! A turn stays in the room until its line is committed in its place. After a kill it is taken again, and if two
//! processes take it at once, only one commits.

use super::local::LocalRoom;
use super::progress::TurnProgress;
use super::{RoomHost, rules};
use crate::talk::room_turn::{AGAIN_AFTER, TurnWriter};
use parlor_engine::rooms::{Interruption, Rewording, RoomRules, TurnText};
use parlor_model::talks::talk::{Privacy, RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine};
use parlor_model::{AnswerState, EventId, LineMarks, MessageId};
use parlor_services::talk::connection::TalkUpdate;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::turn::{TurnEnd, TurnWords};
use std::future::ready;
use std::sync::Arc;
use tokio::time::{sleep, timeout};

impl RoomHost {
    /// Makes sure that a task is taking the turns assigned to this process.
    pub(super) fn start_speaking(self: &Arc<Self>, local: &Arc<LocalRoom>) {
        if self.next_own_turn(local).is_none() {
            return;
        }
        let Ok(speaking) = local.speaking.clone().try_lock_owned() else {
            return;
        };

        let host = self.clone();
        let local = local.clone();
        tokio::spawn(async move {
            let turns = host.take_turns(&local);
            if host.shutdown.run_until_cancelled(turns).await.is_some() {
                drop(speaking);
                // A turn may have been added since the last check.
                host.start_speaking(&local);
            }
        });
    }

    /// The room's next turn, if it is assigned to this process.
    fn next_own_turn(&self, local: &LocalRoom) -> Option<RoomTurn> {
        let room = local.room().ok()?;
        let turn = RoomRules::next_turn(&room)?;
        (turn.host == self.id).then(|| turn.clone())
    }

    async fn take_turns(&self, local: &LocalRoom) {
        let mut changes = local.changes();
        while let Some(turn) = self.next_own_turn(local) {
            let wait = (turn.due_at - self.parts.clock().now())
                .to_std()
                .unwrap_or_default();
            if !wait.is_zero() {
                // Wake up early if the room changes, because somebody may speak meanwhile.
                let _ = timeout(wait, changes.changed()).await;
            } else if let Err(error) = self.take_turn(local, &turn).await {
                tracing::warn!(%error, room = %local.id, "a character's turn can't be taken yet");
                sleep(AGAIN_AFTER).await;
            }
        }
    }

    /// Has a turn's words written, and commits them or drops the turn. A turn that is still in the room afterwards is
    /// taken again.
    async fn take_turn(&self, local: &LocalRoom, turn: &RoomTurn) -> Result<(), TalkError> {
        let room = local.room()?;
        if self.paused.lock().contains(&room.world) {
            sleep(AGAIN_AFTER).await;
            return Ok(());
        }

        let status = StatusSender {
            local,
            audience: RoomRules::audience(&room, turn),
        };
        let progress = TurnProgress::new(local, turn);
        let uninterrupted_end = self.write(&room, &progress).await?;

        // An interruption overrides the result of the writing. Text that was shown before a stop becomes the line.
        let interruption = progress.interruption();
        let why_unwanted = match interruption {
            Some(Interruption::Stopped(_)) => AnswerState::Stopped,
            _ => AnswerState::Outdated,
        };
        let end = match interruption {
            None => uninterrupted_end,
            Some(Interruption::Overtaken) => TurnEnd::Void,
            Some(Interruption::Outdated | Interruption::Stopped(None)) => TurnEnd::Unwanted,
            Some(Interruption::Stopped(Some(text))) => {
                status.send(AnswerState::Stopped);
                TurnEnd::Said(TurnWords {
                    text,
                    is_scripted: false,
                    trouble: None,
                    verdict: None,
                    marks: LineMarks::default(),
                })
            }
        };

        match end {
            TurnEnd::Said(said) => self.settle(&progress, said, &status).await,
            TurnEnd::Void => drop_turn(local, turn).await,
            TurnEnd::Failed => {
                status.send_final(AnswerState::Unavailable);
                drop_turn(local, turn).await
            }
            TurnEnd::Unwanted => {
                status.send_final(why_unwanted);
                Ok(())
            }
            TurnEnd::Again => Ok(()),
        }
    }

    /// Has the turn's words written, here or by `mind`, and shows their progress to the audience.
    async fn write(&self, room: &Talk, progress: &TurnProgress<'_>) -> Result<TurnEnd, TalkError> {
        let turn = progress.turn;
        let until_unwanted = progress.until_interrupted();

        // `mind` writes the turn only if it is configured and the world has inboxes for chats.
        let runtime = self
            .parts
            .runtime(&room.world)
            .filter(|runtime| runtime.engine.world().has_chat_inboxes());
        let (Some(mind), Some(runtime)) = (&self.mind, runtime) else {
            let writer = TurnWriter {
                parts: &self.parts,
                answerer: &self.answerer,
            };
            let show = |news| {
                progress.handle_news(news);
                ready(())
            };
            return Ok(writer.write(room, turn, show, until_unwanted).await?);
        };

        let rules = rules(&runtime)?;
        let speaker = room.member(turn.speaker);
        let Some(character) = speaker.and_then(|speaker| rules.character(room, speaker)) else {
            return Ok(TurnEnd::Void);
        };
        let event = EventId((self.ids)());
        let asking = mind.ask_mind(
            (runtime.engine.world(), character),
            (room, turn),
            event,
            |news| progress.handle_news(news),
        );
        tokio::select! {
            end = asking => Ok(end?),
            () = until_unwanted => Ok(TurnEnd::Unwanted),
        }
    }

    /// Commits the words in place of their turn.
    async fn settle(
        &self,
        progress: &TurnProgress<'_>,
        turn_words: TurnWords,
        status: &StatusSender<'_>,
    ) -> Result<(), TalkError> {
        if let Some(state) = turn_words.trouble {
            status.send(state);
        }

        let turn = progress.turn;
        match turn.rewrites {
            Some(line) => {
                settle_rewrite(
                    progress.local,
                    turn,
                    line,
                    turn_words,
                    progress.privacy(),
                    status,
                )
                .await
            }
            None => self.settle_new_line(progress, turn_words, status).await,
        }
    }

    /// Commits the words as a new line, if their turn is still current.
    async fn settle_new_line(
        &self,
        progress: &TurnProgress<'_>,
        turn_words: TurnWords,
        status: &StatusSender<'_>,
    ) -> Result<(), TalkError> {
        let (local, turn) = (progress.local, progress.turn);
        let drawn_from = progress.privacy();
        let runtime = self.runtime_for(&*local.room()?)?;
        let rules = rules(&runtime)?;
        let clock = self.parts.clock();
        // Gossip is said outside the room, where nobody waits for it.
        let is_slow_room = if turn.kind == RoomTurnKind::Gossip {
            false
        } else {
            self.slow_rooms
                .note_line(local.id, turn.speaker, progress.began.elapsed())
        };

        let locked = local.lock().await;
        // `is_said` stays false if the turn is no longer current.
        let mut is_said = false;
        let settled = locked
            .change(|room| {
                let words = TurnText {
                    text: turn_words.text.clone(),
                    is_fallback: turn_words.marks.fallback,
                };
                let line = RoomRules::if_current(room, turn, |room| {
                    if let Some(verdict) = &turn_words.verdict {
                        RoomRules::apply_verdict(room, turn.id, verdict);
                    }
                    if is_slow_room {
                        rules.keep_to_answers(room);
                    }
                    rules.settle(room, turn.id, words, clock.now())
                });
                is_said = line.is_some();
                Ok(line.map(|line| TalkLine {
                    drawn_from,
                    changes: turn_words.marks.changes(),
                    ..line
                }))
            })
            .await;
        drop(locked);

        // Another answer has changed the values meanwhile. The turn is still pending, so it is taken again.
        if let Err(TalkError::OutOfBounds(_)) = settled {
            status.send_final(AnswerState::Outdated);
            return Ok(());
        }
        let line_with_same_id = settled?;

        if !is_said {
            status.send_final(AnswerState::Outdated);
        }
        match line_with_same_id {
            // Someone has sent a line of their own with this id, so the turn can never be stored.
            Some(_) => drop_turn(local, turn).await,
            None => Ok(()),
        }
    }
}

/// Tells the audience of a turn what has become of the answer.
struct StatusSender<'a> {
    local: &'a LocalRoom,
    audience: Vec<SeatNumber>,
}

impl StatusSender<'_> {
    /// Sends a status that an answer will still follow.
    fn send(&self, state: AnswerState) {
        self.local.send(
            &self.audience,
            &TalkUpdate::Status {
                state,
                is_over: false,
            },
        );
    }

    /// Sends a status that ends the wait for this answer.
    fn send_final(&self, state: AnswerState) {
        self.local.send(
            &self.audience,
            &TalkUpdate::Status {
                state,
                is_over: true,
            },
        );
    }
}

/// Commits the words as a new version or a continuation of `line`, if their turn is still current.
async fn settle_rewrite(
    local: &LocalRoom,
    turn: &RoomTurn,
    line: MessageId,
    turn_words: TurnWords,
    drawn_from: Privacy,
    status: &StatusSender<'_>,
) -> Result<(), TalkError> {
    let words = Rewording {
        text: &turn_words.text,
        is_scripted: turn_words.is_scripted,
        is_fallback: turn_words.marks.fallback,
    };
    let locked = local.lock().await;
    let settled = locked
        .change_line(line, |room, line| {
            let rewritten = RoomRules::if_current(room, turn, |room| {
                RoomRules::settle_rewrite(room, turn.id, line, words)
            });
            // Keep the stricter privacy, because the line's other versions can be selected again.
            let drawn_from = drawn_from.max(line.drawn_from);
            Ok(rewritten.map(|mut line| {
                turn_words.marks.record_in(&mut line.changes);
                TalkLine { drawn_from, ..line }
            }))
        })
        .await;
    drop(locked);

    if let Err(TalkError::OutOfBounds(_)) = settled {
        status.send_final(AnswerState::OutOfBounds);
        return drop_turn(local, turn).await;
    }

    // Tell the audience that the line stays as it was, unless another rewrite of it is still to come.
    let is_changed = settled?.is_some();
    let turns = &local.room()?.state.turns;
    let is_rewrite_pending = turns.iter().any(|other| other.rewrites == Some(line));
    if !is_changed && !is_rewrite_pending {
        status.send_final(turn_words.trouble.unwrap_or(AnswerState::Outdated));
    }
    Ok(())
}

async fn drop_turn(local: &LocalRoom, turn: &RoomTurn) -> Result<(), TalkError> {
    let locked = local.lock().await;
    locked
        .update(|room| room.state.turns.retain(|other| other.id != turn.id))
        .await
}
