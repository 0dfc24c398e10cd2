//! Shares the story: those who have joined are added to the audience of what was said while the owner was alone.

use super::RoomHost;
use super::local::{LocalRoom, LockedRoom};
use crate::talk::commands::{CHANGE_TRIES_MAX, too_many_changes};
use parlor_model::talks::talk::{Privacy, SeatNumber, Talk, TalkLine, TalkMember};
use parlor_ranking::{FoundLine, LineIndex, Past, RecallScope};
use parlor_services::talk::error::TalkError;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Selects the lines that one member learns when the story is shared.
struct SharedStory<'a> {
    room: &'a Talk,
    member: &'a TalkMember,
    /// For each seat, the order of the first whisper that it heard.
    first_whispers: BTreeMap<SeatNumber, u32>,
}

impl SharedStory<'_> {
    /// Earlier data formats don't record that an answer drew on a whisper, so it is enough that its speaker had heard one.
    fn may_repeat_whisper(&self, line: &TalkLine) -> bool {
        let first_whisper = self.first_whispers.get(&line.seat);
        let follows_whisper = first_whisper.is_some_and(|order| *order < line.order);
        line.is_by_character()
            && !line.changes.shared
            && match line.drawn_from {
                Privacy::Open => false,
                Privacy::Confided => follows_whisper,
                Privacy::Whispered => true,
            }
    }
}

impl RecallScope for SharedStory<'_> {
    fn may_recall(&self, found: FoundLine<'_>) -> bool {
        let line = &found.indexed.line;
        self.room.is_story_for(self.member, line) && !line.whisper && !self.may_repeat_whisper(line)
    }
}

impl RoomHost {
    /// Shares the story with the members who don't have it yet, if any. They are marked only afterwards, so if the
    /// process is killed, the next connection finishes the work.
    pub(super) async fn tell_shared_story(
        &self,
        local: &LocalRoom,
        locked: &LockedRoom<'_>,
    ) -> Result<(), TalkError> {
        for _ in 0..CHANGE_TRIES_MAX {
            let seen = local.room()?;
            let state = &seen.state;
            let untold = seen.awaiting_story();
            if untold.is_empty() {
                return Ok(());
            }

            let index = self.index_of(&seen).await?;
            for member in &untold {
                // The store takes ranges, so consecutive orders are joined.
                for run in
                    orders_of_story(&seen, member, &index).chunk_by(|one, next| one + 1 == *next)
                {
                    self.store()
                        .add_to_audience(seen.id, member.seat, run[0]..=run[run.len() - 1])
                        .await?;
                }
            }

            locked
                .update(|room| {
                    // An edit writes its whole line, and may have restored the old audience.
                    if room.state.changes == state.changes {
                        room.state
                            .story_told_to
                            .extend(untold.iter().map(|member| member.seat));
                        room.state.admissions += 1;
                        // A new version that is being written was not meant for the new members.
                        room.state.turns.retain(|turn| turn.rewrites.is_none());
                    }
                })
                .await?;
        }
        Err(too_many_changes())
    }

    async fn index_of(&self, room: &Talk) -> Result<Arc<LineIndex>, TalkError> {
        let runtime = self.runtime_for(room)?;
        let phrases = &runtime.engine.world().crisis_phrases;
        let source = self
            .parts
            .memory
            .past
            .room(self.parts.memory.store(), phrases, room.id, room.revision)
            .await?;
        Ok(source.snapshot().await.index)
    }
}

/// The orders of the lines to share with a member. Lines that are never recalled are not shared either, above all those
/// from a crisis.
fn orders_of_story(room: &Talk, member: &TalkMember, index: &LineIndex) -> Vec<u32> {
    let mut first_whispers = BTreeMap::new();
    for whisper in index
        .lines_of(room.id)
        .filter(|indexed| indexed.line.whisper)
    {
        for seat in &whisper.line.audience {
            first_whispers.entry(*seat).or_insert(whisper.line.order);
        }
    }

    let story = SharedStory {
        room,
        member,
        first_whispers,
    };
    let mut orders: Vec<_> = Past::new(&[index], &story)
        .latest()
        .map(|found| found.indexed.line.order)
        .collect();
    orders.sort_unstable();
    orders
}
