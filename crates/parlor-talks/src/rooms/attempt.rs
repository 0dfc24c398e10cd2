//! One attempt to write a turn, in the process that holds the talk or in `mind`.

use super::RoomHost;
use super::local::LocalRoom;
use super::progress::TurnProgress;
use crate::talk::room_turn::{TurnEnd, TurnWriter};
use parlor_engine::rooms::Interruption;
use parlor_model::AnswerState;
use parlor_model::talks::talk::{ON_THE_BUS, RoomTurn, RoomTurnKind, TurnWords};
use parlor_ports::PortError;
use parlor_ports::talks::fill_in_owner_name;
use parlor_services::talk::error::TalkError;
use std::sync::Arc;
use std::time::Instant;

pub(crate) enum Attempt {
    /// These words are to be settled.
    Said(TurnWords),
    /// The turn was dropped or has changed. If it is still pending, it is taken again.
    Ended,
    /// The model can't answer yet.
    Delayed(PortError),
}

impl RoomHost {
    /// Has a turn's words written, and shows their progress to its audience. A turn that can't be taken is dropped.
    pub(crate) async fn attempt(
        &self,
        local: &LocalRoom,
        turn: &RoomTurn,
    ) -> Result<Attempt, TalkError> {
        let began = Instant::now();
        let mut room = local.room()?;
        let progress = TurnProgress::new(self, local, turn);

        if room.state.stopped.as_ref() == Some(turn) {
            progress.tell_final_status(AnswerState::Stopped).await;
            return Ok(Attempt::Ended);
        }
        // A connection stores its person's name, but a check-in needs none.
        if turn.task.is_unprompted() {
            fill_in_owner_name(&**self.store(), Arc::make_mut(&mut room)).await?;
        }

        let writer = TurnWriter {
            parts: &self.parts,
            answerer: &self.answerer,
            cache: (turn.host == ON_THE_BUS).then_some(&*self.cache),
        };
        let writing = writer.write(
            &room,
            turn,
            |news| progress.handle_news(news),
            progress.until_interrupted(),
        );
        let uninterrupted_end = writing.await?;

        // An interruption overrides the result of the writing. Text that was shown before a stop becomes the line.
        progress.look_for_changes().await;
        let interruption = progress.interruption();
        let why_unwanted = match interruption {
            Some(Interruption::Stopped(_)) => AnswerState::Stopped,
            _ => AnswerState::Outdated,
        };
        let end = match interruption {
            None => uninterrupted_end,
            Some(Interruption::Overtaken) => TurnEnd::Void,
            Some(Interruption::Outdated | Interruption::Stopped(None)) => TurnEnd::Unwanted,
            Some(Interruption::Stopped(Some(text))) => TurnEnd::Said(TurnWords {
                text,
                privacy: progress.privacy(),
                // A chat has been told of the stop already.
                trouble: room.chat.is_none().then_some(AnswerState::Stopped),
                ..TurnWords::default()
            }),
        };

        match end {
            TurnEnd::Said(mut words) => {
                if let Some(state) = words.trouble {
                    progress.tell_status(state).await;
                }
                if let Some(character) = room.partner() {
                    let activity = &self.runner.activity;
                    activity.answer_found(
                        room.id,
                        character,
                        words.marks.fallback,
                        began.elapsed(),
                    );
                }

                // Gossip is said outside the room, where nobody waits for it.
                words.is_slow = turn.kind != RoomTurnKind::Gossip
                    && turn.rewrites.is_none()
                    && self
                        .slow_rooms
                        .note_line(room.id, turn.speaker, began.elapsed());
                return Ok(Attempt::Said(words));
            }
            TurnEnd::Delayed(cause) => {
                progress.tell_status(cause.state()).await;
                return Ok(Attempt::Delayed(cause));
            }
            TurnEnd::Unwanted => progress.tell_final_status(why_unwanted).await,
            TurnEnd::Void => self.drop_turn(local, turn).await?,
            TurnEnd::Failed(state) => {
                self.drop_turn(local, turn).await?;
                progress.tell_final_status(state).await;
            }
        }

        Ok(Attempt::Ended)
    }
}
