//! What must be made known after a commit.

use super::parts::TalkParts;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, OutboxRow};
use parlor_services::talk::turn::TalkNews;

pub(crate) struct Announcement {
    pub(crate) talk: ConversationId,
    /// For the processes that hold the talk.
    pub(crate) news: TalkNews,
    /// True if this process has that news already.
    pub(crate) is_known_here: bool,
    /// The new and the changed lines of a chat, for the cache. A table's lines are never cached.
    pub(crate) chat_lines: Vec<TalkLine>,
    /// The request of a turn, which was committed to the outbox.
    pub(crate) event: Option<OutboxRow>,
}

impl Announcement {
    /// Announces the revision `room`, which has added or changed these lines.
    pub(crate) fn of(room: &Talk, lines: &[TalkLine]) -> Self {
        Self {
            talk: room.id,
            news: TalkNews::Revised(room.revision),
            is_known_here: false,
            chat_lines: room.chat.as_ref().map_or_default(|_| lines.to_vec()),
            event: None,
        }
    }
}

impl TalkParts {
    /// Queues an announcement. A process that holds no talks makes none, and the others find the change in the store.
    pub(crate) async fn announce(&self, announcement: Announcement) {
        if let Some(announcer) = self.announcer.get() {
            // It fails only at shutdown, and an event then stays in the outbox.
            let _ = announcer.send(announcement).await;
        }
    }
}
