//! Keeps the index of a room up to date. The index contains every line, regardless of who heard it.

use super::known_lines::{IndexUpdate, KnownLines, TalkUpdateNeeded};
use super::limits::RecallLimits;
use parlor_model::talks::talk::Talk;
use parlor_model::{ConversationId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::past_lines::LineRange;
use parlor_ports::store::PersonMemoryStore;
use std::sync::Arc;

impl KnownLines {
    pub(super) fn has_revision(&self, revision: u32) -> bool {
        self.room
            .as_ref()
            .is_some_and(|room| room.revision >= revision)
    }

    /// Updates the index from the store. If the room has only gained lines, just those are read, and otherwise all.
    pub(super) async fn refresh_room(
        &mut self,
        store: &dyn PersonMemoryStore,
        limits: &RecallLimits,
        id: ConversationId,
    ) -> PortResult<IndexUpdate> {
        let Some(room) = store.room(id).await? else {
            *self = Self::default();
            return Ok(IndexUpdate::Applied);
        };

        let indexed_room = self
            .room
            .as_ref()
            .filter(|known| has_only_grown(known, &room));
        let update = TalkUpdateNeeded {
            range: LineRange {
                talk: id,
                after: indexed_room.map_or(0, |known| known.state.lines),
                through: room.state.lines,
            },
            branched_from: room.state.branched_from.clone(),
        };
        let result = self
            .apply(store, limits, TalkKind::Room, vec![update])
            .await?;
        if result == IndexUpdate::Applied {
            self.room = Some(Arc::new(room));
        }
        Ok(result)
    }
}

/// Whether the room's earlier lines are unchanged. They change when a line is edited, when somebody is given access to
/// them, and when an account is deleted or taken over.
fn has_only_grown(before: &Talk, now: &Talk) -> bool {
    before.state.changes == now.state.changes
        && before.state.admissions == now.state.admissions
        && before.members.iter().all(|member| {
            now.member(member.seat)
                .is_some_and(|same| same.account == member.account)
        })
}
