//! Reads all of a person's talks with all that they know of them, a little at a time.

use crate::{StoredTalk, Talks};
use parlor_model::talks::talk::{NamedTalkLine, Talk};
use parlor_model::{ConversationId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::page::Cursor;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::stories::{StoredSummary, StoryStore};
use std::collections::VecDeque;
use std::sync::Arc;
use uuid::Uuid;

/// An export holds these while it waits for its reader, and each may have a long greeting.
const CHATS_READ_AT_ONCE: u32 = 2;

/// Goes through a person's chats or rooms.
pub struct TalkExport {
    talks: Talks,
    account: Uuid,
    chats: VecDeque<StoredTalk>,
    /// Where the next page of chats begins, or `None` if there is no such page.
    more_chats: Option<Cursor>,
    rooms: VecDeque<ConversationId>,
}

/// One talk of an export, and how far its lines have been read. A clone reads the same lines again.
#[derive(Clone)]
pub struct TalkExportLines {
    talks: Talks,
    account: Uuid,
    /// The talk as the person knows it.
    pub known: Arc<StoredTalk>,
    /// For a room: the room as it really is.
    whole: Option<Arc<Talk>>,
    after: u32,
    /// A room's own lines come first, and then the gossip about the person's.
    is_at_gossip: bool,
}

impl Talks {
    /// Begins an export. It includes the rooms in which the person no longer has a seat.
    pub async fn export(&self, account: Uuid, kind: TalkKind) -> PortResult<TalkExport> {
        let mut export = TalkExport {
            talks: self.clone(),
            account,
            chats: VecDeque::new(),
            more_chats: None,
            rooms: VecDeque::new(),
        };

        match kind {
            TalkKind::Chat => export.read_chats(None).await?,
            TalkKind::Room => {
                let seated = self.store.rooms_of(account, u32::MAX).await?;
                export.rooms = seated.into_iter().map(|room| room.id).collect();
                let mut others = self.store.rooms_without_seat(account).await?;
                others.retain(|id| !export.rooms.contains(id));
                export.rooms.extend(others);
            }
        }
        Ok(export)
    }
}

impl TalkExport {
    pub async fn next_talk(&mut self) -> PortResult<Option<TalkExportLines>> {
        if self.chats.is_empty() && self.more_chats.is_some() {
            self.read_chats(self.more_chats).await?;
        }
        if let Some(chat) = self.chats.pop_front() {
            return Ok(Some(self.lines_of(chat, None)));
        }

        while let Some(id) = self.rooms.pop_front() {
            if let Some(room) = self.talks.store.room(id).await?
                && let Some(lines) = self.open_room(self.talks.with_current_cast(room)).await?
            {
                return Ok(Some(lines));
            }
        }
        Ok(None)
    }

    async fn read_chats(&mut self, after: Option<Cursor>) -> PortResult<()> {
        let page = self
            .talks
            .chats_of(self.account, None, after, CHATS_READ_AT_ONCE);
        let page = page.await?;
        self.chats = page.items.into_iter().map(|listed| listed.talk).collect();
        self.more_chats = page.next;
        Ok(())
    }

    /// Returns `None` if the room only names the person, as somebody else's branch may.
    async fn open_room(&self, room: Talk) -> PortResult<Option<TalkExportLines>> {
        let Some(reader) = room.person(self.account) else {
            return Ok(None);
        };
        let is_member = reader.has_seat() || reader.had_seat;
        if !is_member && !room.state.branched_from.is_empty() {
            return Ok(None);
        }

        let known = StoredTalk::from(room.as_known_to(reader));
        let lines = self.lines_of(known, Some(room));
        // Without a record of their seat, only a line can show that they were there.
        let was_there = is_member || !lines.clone().next_lines().await?.is_empty();
        Ok(was_there.then_some(lines))
    }

    fn lines_of(&self, known: StoredTalk, whole: Option<Talk>) -> TalkExportLines {
        TalkExportLines {
            talks: self.talks.clone(),
            account: self.account,
            known: Arc::new(known),
            whole: whole.map(Arc::new),
            after: 0,
            is_at_gossip: false,
        }
    }
}

impl TalkExportLines {
    /// The next lines, oldest first. Returns none at the end of the talk.
    pub async fn next_lines(&mut self) -> PortResult<Vec<NamedTalkLine>> {
        let account = self.account;
        let Some(room) = &self.whole else {
            let chat = &self.known.room;
            let filter = TalkLineFilter::piece_after(chat.id, self.after);
            let lines = self.talks.matching_lines(chat, filter).await?;
            self.after = lines.last().map_or(self.after, |line| line.order);
            return Ok(self.known.name_all(lines));
        };

        loop {
            let filter = TalkLineFilter {
                gossip_about: self.is_at_gossip.then_some(account),
                ..TalkLineFilter::piece_after(room.id, self.after)
            };
            let mut lines = self.talks.store.room_lines(filter).await?;
            match lines.last() {
                Some(last) => self.after = last.order,
                None if self.is_at_gossip => return Ok(Vec::new()),
                None => (self.after, self.is_at_gossip) = (0, true),
            }

            let reader = room.person(account);
            lines.retain(|line| {
                self.is_at_gossip || reader.is_some_and(|reader| room.is_known_to(reader, line))
            });
            if !lines.is_empty() {
                return Ok(self.known.name_all(lines));
            }
        }
    }
}

/// A talk of the person who exports their data.
#[derive(Debug, Clone, Copy)]
pub struct OwnedTalk {
    pub id: ConversationId,
    has_had_others: bool,
}

impl TalkExportLines {
    /// `None` if the talk is somebody else's.
    pub fn as_owned(&self) -> Option<OwnedTalk> {
        let room = self.whole.as_deref().unwrap_or(&self.known.room);
        let people = room.members.iter().filter(|member| member.is_person());
        (room.owner == self.account).then(|| OwnedTalk {
            id: room.id,
            has_had_others: people.count() > 1,
        })
    }
}

impl OwnedTalk {
    /// The summaries that its owner may read. Among several people, a model's may cover lines that the owner didn't hear.
    pub async fn summaries(self, store: &dyn StoryStore) -> PortResult<Vec<StoredSummary>> {
        let mut summaries = store.story_summaries(self.id).await?;
        summaries.retain(|summary| summary.is_corrected || !self.has_had_others);
        Ok(summaries)
    }
}
