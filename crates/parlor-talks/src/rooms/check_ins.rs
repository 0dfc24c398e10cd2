//! Check-ins, in which a character writes first in a room. [`crate::check_ins`] decides when and where.

use super::RoomService;
use parlor_engine::rooms::{FirstLine, RoomRules};
use parlor_model::{ChatTask, ConversationId, MessageId};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_services::talk::error::TalkError;

impl RoomService {
    /// Gives the character the turn, which this process takes; it is on disk when this returns. Returns false if the
    /// two no longer sit in this room.
    pub(crate) async fn write_first(
        &self,
        room: ConversationId,
        acquaintance: &Acquaintance,
        line: MessageId,
        reason: &str,
    ) -> PortResult<bool> {
        let host = &self.0;
        // The check-in has already been written.
        if host.store().room_line(room, line).await?.is_some() {
            return Ok(true);
        }

        // The watcher only tracks pauses for the worlds of rooms that this process already holds.
        if host.store().is_paused(&acquaintance.world).await? {
            host.paused.lock().insert(acquaintance.world.clone());
        }

        let planned = host
            .change_afresh(room, |room| {
                let (character, person) = RoomRules::seats_for_check_in(
                    room,
                    &acquaintance.character,
                    acquaintance.owner,
                )
                .ok_or(TalkError::UnknownRoom)?;
                let first = FirstLine {
                    id: line,
                    character,
                    person,
                    task: ChatTask::CheckIn(reason.to_owned()),
                    host: host.id,
                };
                RoomRules::plan_check_in(room, first, host.parts.clock().now());
                Ok(())
            })
            .await;
        match planned {
            Ok(_) => Ok(true),
            Err(TalkError::Port(error)) => Err(error),
            Err(_) => Ok(false),
        }
    }
}
