//! Lets the rooms of a process share their reads and their commits.

use crate::talk::announcement::Announcement;
use crate::talk::pace::BatchSpacing;
use crate::talk::parts::TalkParts;
use async_trait::async_trait;
use parlor_model::ConversationId;
use parlor_model::talks::talk::Talk;
use parlor_ports::PortResult;
use parlor_ports::batcher::{BatchWriter, Batcher};
use parlor_ports::room_store::RoomAppend;
use parlor_services::talk::turn::{AddedLine, TalkNews};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

#[derive(Default)]
pub(super) struct RoomBatches {
    reads: Arc<Batcher<ConversationId, Option<Arc<Talk>>>>,
    appends: Arc<Batcher<RoomAppend, bool>>,
}

impl RoomBatches {
    /// The room as a query finds it that begins after this call.
    pub(super) async fn read(
        &self,
        parts: &Arc<TalkParts>,
        id: ConversationId,
    ) -> PortResult<Option<Arc<Talk>>> {
        self.reads.write(RoomReader(parts.clone()), id).await
    }

    /// Stores and announces a revision, even if the caller is cancelled. Returns false if another change came first.
    pub(super) async fn append(
        &self,
        parts: &Arc<TalkParts>,
        append: RoomAppend,
    ) -> PortResult<bool> {
        self.appends
            .write(RoomAppender(parts.clone()), append)
            .await
    }
}

struct RoomReader(Arc<TalkParts>);

#[async_trait]
impl BatchWriter<ConversationId> for RoomReader {
    type Outcome = Option<Arc<Talk>>;

    async fn write_batch(&self, ids: &[ConversationId]) -> PortResult<Vec<Self::Outcome>> {
        let rooms = self.0.store().rooms(ids).await?.into_iter();
        let rooms: HashMap<_, _> = rooms.map(|room| (room.id, Arc::new(room))).collect();

        Ok(ids.iter().map(|id| rooms.get(id).cloned()).collect())
    }
}

struct RoomAppender(Arc<TalkParts>);

#[async_trait]
impl BatchWriter<RoomAppend> for RoomAppender {
    type Outcome = bool;

    async fn write_batch(&self, appends: &[RoomAppend]) -> PortResult<Vec<bool>> {
        let results = self.0.store().append_to_rooms(appends).await?;

        for (append, _) in appends
            .iter()
            .zip(&results)
            .filter(|(_, is_stored)| **is_stored)
        {
            self.0.announce(announcement_of(append)).await;
        }

        Ok(results)
    }

    /// A store in this process costs no round trip, so nothing is gained by waiting.
    fn spacing(&self, appends: usize) -> Duration {
        if self.0.store().is_shared() {
            BatchSpacing::WRITES.after(appends)
        } else {
            Duration::ZERO
        }
    }
}

fn announcement_of(append: &RoomAppend) -> Announcement {
    let room = &append.room;
    let mut announcement = Announcement {
        is_known_here: true,
        event: append.event.clone(),
        ..Announcement::of(room, append.line.as_slice())
    };

    if let ([line], []) = (&announcement.chat_lines[..], &append.members[..]) {
        announcement.news = TalkNews::Line(Box::new(AddedLine {
            revision: room.revision,
            updated_at: room.updated_at,
            state: room.state.clone(),
            line: line.clone(),
        }));
    }

    announcement
}
