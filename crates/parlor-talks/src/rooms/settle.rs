//! Commits a turn's words in its place, in the process that wrote them or in the dispatcher.
//!
//! A turn stays in its room until then. After a kill it is taken again, and if two processes take it at once, only one
//! commits.

use super::local::LocalRoom;
use super::progress::TurnProgress;
use super::{RoomHost, rules_for};
use parlor_engine::rooms::{Rewording, RoomRules, TurnText};
use parlor_model::talks::talk::{ON_THE_BUS, RoomTurn, Talk, TalkLine, TurnWords};
use parlor_model::{AnswerState, MessageId};
use parlor_services::talk::error::TalkError;

impl RoomHost {
    /// Commits the words if their turn is still current. A turn that is pending afterwards has to be written again.
    pub(crate) async fn settle(
        &self,
        local: &LocalRoom,
        turn: &RoomTurn,
        words: &TurnWords,
    ) -> Result<(), TalkError> {
        let status = match turn.rewrites {
            Some(line) => Box::pin(self.settle_rewrite(local, turn, line, words)).await?,
            None => self.settle_new_line(local, turn, words).await?,
        };

        if let Some(state) = status {
            Box::pin(TurnProgress::new(self, local, turn).tell_final_status(state)).await;
        }

        Ok(())
    }

    /// Commits the words as a new line. Returns the status that says why, if it doesn't.
    async fn settle_new_line(
        &self,
        local: &LocalRoom,
        turn: &RoomTurn,
        words: &TurnWords,
    ) -> Result<Option<AnswerState>, TalkError> {
        let room = local.room()?;
        let runtime = self.runtime(&room.world)?;
        let Ok(rules) = rules_for(&runtime, &room) else {
            self.drop_turn(local, turn).await?;
            return Ok(Some(AnswerState::Outdated));
        };

        // `is_said` stays false if the turn is no longer current.
        let mut is_said = false;
        let locked = local.lock(self).await;
        let settled = locked
            .change(|room| {
                take_written(room, turn);
                let line = RoomRules::if_current(room, turn, |room| {
                    if let Some(verdict) = &words.verdict {
                        RoomRules::apply_verdict(room, turn.id, verdict);
                    }
                    if words.is_slow {
                        rules.keep_to_answers(room);
                    }
                    if !words.is_scripted {
                        RoomRules::drop_covered(room, turn);
                    }

                    let text = TurnText {
                        text: words.text.clone(),
                        is_fallback: words.marks.fallback,
                    };
                    rules.settle(room, turn.id, text, self.parts.clock().now())
                });

                is_said = line.is_some();
                Ok(line.map(|line| TalkLine {
                    drawn_from: words.privacy,
                    changes: words.marks.changes(),
                    ..line
                }))
            })
            .await;
        drop(locked);

        match settled {
            // Another answer has changed the values meanwhile. The turn is still pending, so it is taken again.
            Err(TalkError::OutOfBounds(_)) => {
                self.restart_turn(local, turn).await?;
                Ok(Some(AnswerState::Outdated))
            }
            Err(error) => Err(error),
            // Another process has settled the turn, or somebody has sent a line of their own with its id.
            Ok(Some(_)) => self.drop_turn(local, turn).await.map(|()| None),
            Ok(None) => Ok((!is_said).then_some(AnswerState::Outdated)),
        }
    }

    /// Commits the words as a new version or a continuation of `line`. Returns the status that says why, if the line
    /// stays as it was and no other rewrite of it is to come.
    async fn settle_rewrite(
        &self,
        local: &LocalRoom,
        turn: &RoomTurn,
        line: MessageId,
        words: &TurnWords,
    ) -> Result<Option<AnswerState>, TalkError> {
        let rewording = Rewording {
            text: &words.text,
            is_scripted: words.is_scripted,
        };

        let locked = local.lock(self).await;
        let settled = locked
            .change_line(line, |room, line| {
                take_written(room, turn);
                let rewritten = RoomRules::if_current(room, turn, |room| {
                    RoomRules::settle_rewrite(room, turn.id, line, rewording)
                });

                // Keep the stricter privacy, because the line's other versions can be selected again.
                let drawn_from = words.privacy.max(line.drawn_from);
                Ok(rewritten.map(|mut line| {
                    words.marks.record_in(&mut line.changes);
                    TalkLine { drawn_from, ..line }
                }))
            })
            .await;
        drop(locked);

        if let Err(TalkError::OutOfBounds(_)) = settled {
            self.drop_turn(local, turn).await?;
            return Ok(Some(AnswerState::OutOfBounds));
        }

        let is_changed = settled?.is_some();
        let turns = &local.room()?.state.turns;
        let is_rewrite_pending = turns.iter().any(|other| other.rewrites == Some(line));

        Ok((!is_changed && !is_rewrite_pending).then_some(AnswerState::Outdated))
    }

    pub(super) async fn drop_turn(
        &self,
        local: &LocalRoom,
        turn: &RoomTurn,
    ) -> Result<(), TalkError> {
        let locked = local.lock(self).await;

        Box::pin(locked.update(|room| {
            take_written(room, turn);
            room.state.turns.retain(|other| other.id != turn.id);
        }))
        .await
    }

    async fn restart_turn(&self, local: &LocalRoom, turn: &RoomTurn) -> Result<(), TalkError> {
        let locked = local.lock(self).await;

        Box::pin(locked.update(|room| {
            if let Some(pending) = room.state.turns.iter_mut().find(|pending| *pending == turn) {
                pending.restarts += 1;
            }
        }))
        .await
    }

    /// Takes a turn back from the bus and discards its words, so that it is requested again when it is due.
    pub(crate) async fn request_again(
        &self,
        local: &LocalRoom,
        turn: MessageId,
    ) -> Result<(), TalkError> {
        let locked = local.lock(self).await;

        Box::pin(locked.update(|room| {
            room.state.written.retain(|written| written.turn.id != turn);
            for pending in &mut room.state.turns {
                if pending.id == turn && pending.host == ON_THE_BUS {
                    pending.host = self.id;
                }
            }
        }))
        .await
    }
}

fn take_written(room: &mut Talk, turn: &RoomTurn) {
    room.state
        .written
        .retain(|written| written.turn.id != turn.id);
}
