//! Lets the owner of a former chat share the story so far: those who have joined are added to the audience of its
//! lines.

use super::RoomHost;
use super::local::{LocalRoom, LockedRoom};
use crate::talk::commands::{CHANGE_TRIES_MAX, too_many_changes};
use parlor_model::talks::talk::{PERSON_SEAT, Talk};
use parlor_ranking::{FoundLine, Past, RecallScope};
use parlor_services::talk::error::TalkError;

/// Selects the lines that a room has from its time as a chat, apart from whispers.
struct FormerChat<'a>(&'a Talk);

impl RecallScope for FormerChat<'_> {
    fn may_recall(&self, found: FoundLine<'_>) -> bool {
        let line = &found.indexed.line;
        self.0.is_from_chat(line) && !line.whisper && line.account == Some(self.0.owner)
    }
}

impl RoomHost {
    /// Shares the story with the members who don't have it yet, if any. They are marked only afterwards, so if the
    /// process is killed, the next connection finishes the work.
    pub(super) async fn share_chat_history(
        &self,
        local: &LocalRoom,
        locked: &LockedRoom<'_>,
    ) -> Result<(), TalkError> {
        for _ in 0..CHANGE_TRIES_MAX {
            let seen = local.room()?;
            let state = &seen.state;
            // Whoever has joined since the chat has a higher seat than its person.
            let untold_seats: Vec<_> = seen
                .seated()
                .map(|member| member.seat)
                .filter(|seat| *seat > PERSON_SEAT && !state.story_told_to.contains(seat))
                .collect();
            // `confided_through` is the order of the chat's last line, so zero means that there is no story.
            if !state.options.shares_story || state.confided_through == 0 || untold_seats.is_empty()
            {
                return Ok(());
            }

            let orders = self.orders_of_story(&seen).await?;
            // The store takes ranges, so consecutive orders are joined.
            let ranges: Vec<_> = orders
                .chunk_by(|one, next| one + 1 == *next)
                .map(|consecutive| consecutive[0]..=consecutive[consecutive.len() - 1])
                .collect();
            for seat in &untold_seats {
                for range in &ranges {
                    self.store()
                        .add_to_audience(seen.id, *seat, range.clone())
                        .await?;
                }
            }

            locked
                .update(|room| {
                    // An edit writes its whole line, and may have restored the old audience.
                    if room.state.changes == state.changes {
                        room.state.story_told_to.extend(&untold_seats);
                        room.state.admissions += 1;
                        // A new version that is being written was not meant for the new members.
                        room.state.turns.retain(|turn| turn.rewrites.is_none());
                    }
                })
                .await?;
        }
        Err(too_many_changes())
    }

    /// The orders of the lines to share. Lines that are never recalled are not shared either, above all those from a
    /// crisis.
    async fn orders_of_story(&self, room: &Talk) -> Result<Vec<u32>, TalkError> {
        let runtime = self.runtime_for(room)?;
        let phrases = &runtime.engine.world().crisis_phrases;
        let source = self
            .parts
            .memory
            .past
            .room(self.parts.memory.store(), phrases, room.id, room.revision)
            .await?;

        let index = source.snapshot().await.index;
        let indexes = [&*index];
        let scope = FormerChat(room);
        let past = Past::new(&indexes, &scope);
        let mut orders: Vec<_> = past
            .latest()
            .map(|found| found.indexed.line.order)
            .collect();
        orders.sort_unstable();
        Ok(orders)
    }
}
