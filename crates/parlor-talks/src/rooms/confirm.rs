//! Recovers from a lapse: if a connection that the room had assumed lost turns out to be open, it receives what its
//! person would have heard in the meantime.

use super::RoomHost;
use super::local::{LocalRoom, LockedRoom};
use crate::talk::commands::{CHANGE_TRIES_MAX, too_many_changes};
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{SeatNumber, Talk};
use parlor_services::talk::connection::TalkSlot;
use parlor_services::talk::error::TalkError;
use std::sync::Arc;

impl RoomHost {
    /// Handles the proof that a connection is still open, by sending it the lines that were withheld from it, if any.
    pub(super) async fn confirm(self: &Arc<Self>, slot: TalkSlot) -> Result<(), TalkError> {
        let local = self.local_room(slot.talk).await?;
        let locked = local.lock().await;
        let withheld_after = self
            .hub
            .with(slot.talk, |open| open.listeners.withheld_after(slot));
        let Some(withheld_after) = withheld_after.flatten() else {
            return Ok(());
        };

        self.admit_to_missed(&local, &locked, slot.seat).await?;
        let room = local.room()?;
        let lines: Vec<_> = locked
            .lines_between(withheld_after, room.state.lines)
            .await?
            .into_iter()
            .map(|line| Arc::new(room.named(line)))
            .collect();
        self.hub
            .with(slot.talk, |open| open.listeners.release(slot, room, &lines));
        self.start_speaking(&local);
        Ok(())
    }

    /// Brings a person back into the room, and adds them to the audience of the lines that their lapse lists.
    async fn admit_to_missed(
        &self,
        local: &LocalRoom,
        locked: &LockedRoom<'_>,
        seat: SeatNumber,
    ) -> Result<(), TalkError> {
        // Renew this process's lease, or the next process to check would drop the connection again.
        self.dead_hosts(&[]).await?;
        locked.refresh().await?;

        let come_back = |room: &mut Talk| {
            local.note_connections(room, self.id);
            RoomRules::rejoin_turns(room, seat, self.id);
        };
        // Only a round that finds no lapse returns, so the round after a successful one confirms it.
        for _ in 0..CHANGE_TRIES_MAX {
            locked.update(come_back).await?;
            let seen = local.room()?;
            let Some(lapse) = seen.lapse(seat, self.id) else {
                return Ok(());
            };

            for orders in &lapse.lines {
                self.store()
                    .add_to_audience(seen.id, seat, orders.clone())
                    .await?;
            }

            locked
                .update(|room| {
                    // An edit writes its whole line, and may have restored the old audience.
                    let is_edited = room.state.changes != seen.state.changes;
                    let missed = room.lapse(seat, self.id).map(|current| &current.lines);
                    if !is_edited && missed == Some(&lapse.lines) {
                        come_back(room);
                        RoomRules::end_lapse(room, seat, self.id);
                        room.state.admissions += 1;
                    }
                })
                .await?;
        }
        Err(too_many_changes())
    }
}
