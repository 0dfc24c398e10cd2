//! Whether gossip that was planned may still be told.

use super::TurnWriter;
use parlor_engine::rooms::GOSSIP_LINES_MAX;
use parlor_model::AccountId;
use parlor_model::talks::talk::{RoomTurn, RoomTurnKind, Talk};
use parlor_ports::PortResult;

impl TurnWriter<'_> {
    /// True for a turn of gossip whose person wants nothing passed on, or that comes from a painful line, at first or
    /// second hand. It asks the store, because either can change in any process while the turn waits.
    pub(super) async fn is_withheld(&self, room: &Talk, turn: &RoomTurn) -> PortResult<bool> {
        if turn.kind != RoomTurnKind::Gossip {
            return Ok(false);
        }
        let asker = room.member(turn.asker).and_then(|asker| asker.account);
        let (Some(asker), Some(runtime)) = (asker, self.parts.runtime(&room.world)) else {
            return Ok(true);
        };
        let account = self.store().account(AccountId(asker)).await?;
        if !account.is_some_and(|account| account.allows_gossip) {
            return Ok(true);
        }
        let world = runtime.engine.world();

        // Follow the chain back to the person's line. A chain that is too long counts as withheld.
        let mut source = turn.cause;
        for _ in 0..GOSSIP_LINES_MAX {
            let line = self
                .store()
                .room_line(room.id, source)
                .await?
                .filter(|line| !line.changes.deleted && line.care.is_none());
            let Some(line) = line.filter(|line| world.pain(line).is_none()) else {
                return Ok(true);
            };
            match line.passes_on {
                Some(earlier) => source = earlier,
                None => return Ok(false),
            }
        }
        Ok(true)
    }
}
