//! Reads all of a person's talks with all that they know of them, a little at a time.

use crate::{LinePage, StoredTalk, TalkForm, Talks};
use parlor_model::ConversationId;
use parlor_model::room::{NamedRoomLine, Room};
use parlor_ports::PortResult;
use parlor_ports::page::Cursor;
use parlor_ports::room_store::RoomLineFilter;
use std::collections::VecDeque;
use uuid::Uuid;

const READ_AT_ONCE: u32 = 200;

/// Goes through a person's chats or rooms. After each [`Self::next_talk`], call [`Self::next_lines`] until it returns
/// none.
pub struct TalkExport {
    talks: Talks,
    account: Uuid,
    chats: VecDeque<StoredTalk>,
    /// Where the next page of chats begins, or `None` if there is no such page.
    more_chats: Option<Cursor>,
    rooms: VecDeque<ConversationId>,
    current: Option<ExportedLines>,
}

/// How far the lines of one talk have been read.
struct ExportedLines {
    /// The talk as the person knows it.
    known: StoredTalk,
    /// For a room: the room as it really is.
    whole: Option<Room>,
    after: u32,
    /// A room's own lines come first, and then the gossip about the person's.
    is_at_gossip: bool,
    read_ahead: Vec<NamedRoomLine>,
}

impl Talks {
    /// Begins an export. It includes the rooms in which the person no longer has a seat.
    pub async fn export(&self, account: Uuid, form: TalkForm) -> PortResult<TalkExport> {
        let mut export = TalkExport {
            talks: self.clone(),
            account,
            chats: VecDeque::new(),
            more_chats: None,
            rooms: VecDeque::new(),
            current: None,
        };

        match form {
            TalkForm::Chat => export.read_chats(None).await?,
            TalkForm::Room => {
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
    /// The next talk, as the person knows it.
    pub async fn next_talk(&mut self) -> PortResult<Option<StoredTalk>> {
        if self.chats.is_empty() && self.more_chats.is_some() {
            self.read_chats(self.more_chats).await?;
        }
        if let Some(chat) = self.chats.pop_front() {
            self.current = Some(ExportedLines::of(chat.clone(), None));
            return Ok(Some(chat));
        }

        while let Some(id) = self.rooms.pop_front() {
            if let Some(room) = self.talks.store.room(id).await?
                && let Some(known) = self.open_room(self.talks.with_current_cast(room)).await?
            {
                return Ok(Some(known));
            }
        }
        Ok(None)
    }

    /// The next lines of the current talk, oldest first.
    pub async fn next_lines(&mut self) -> PortResult<Vec<NamedRoomLine>> {
        match &mut self.current {
            Some(lines) if !lines.read_ahead.is_empty() => {
                Ok(std::mem::take(&mut lines.read_ahead))
            }
            Some(lines) => lines.read(&self.talks, self.account).await,
            None => Ok(Vec::new()),
        }
    }

    async fn read_chats(&mut self, after: Option<Cursor>) -> PortResult<()> {
        let page = self.talks.chats_of(self.account, None, after, READ_AT_ONCE);
        let page = page.await?;
        self.chats = page.items.into_iter().map(|listed| listed.talk).collect();
        self.more_chats = page.next;
        Ok(())
    }

    /// Makes a room the current talk. Returns `None` if it only names the person, as somebody else's branch may.
    async fn open_room(&mut self, room: Room) -> PortResult<Option<StoredTalk>> {
        let Some(reader) = room.person(self.account) else {
            return Ok(None);
        };
        let is_member = reader.has_seat() || reader.had_seat;
        if !is_member && !room.state.branched_from.is_empty() {
            return Ok(None);
        }

        let known = StoredTalk::from(room.as_known_to(reader));
        let mut lines = ExportedLines::of(known.clone(), Some(room));
        // Without a record of their seat, only a line can show that they were there.
        if !is_member {
            lines.read_ahead = lines.read(&self.talks, self.account).await?;
            if lines.read_ahead.is_empty() {
                return Ok(None);
            }
        }
        self.current = Some(lines);
        Ok(Some(known))
    }
}

impl ExportedLines {
    fn of(known: StoredTalk, whole: Option<Room>) -> Self {
        Self {
            known,
            whole,
            after: 0,
            is_at_gossip: false,
            read_ahead: Vec::new(),
        }
    }

    async fn read(&mut self, talks: &Talks, account: Uuid) -> PortResult<Vec<NamedRoomLine>> {
        if let Some(chat) = &self.known.chat {
            let page = LinePage {
                after: Some(self.after),
                before: None,
                limit: READ_AT_ONCE,
            };
            let lines = talks.chat_lines(chat, page).await?;
            self.after = lines.last().map_or(self.after, |line| line.order);
            return Ok(self.known.name_all(lines));
        }
        let room = self.whole.as_ref().unwrap_or(&self.known.room);

        loop {
            let filter = RoomLineFilter {
                after: self.after,
                gossip_about: self.is_at_gossip.then_some(account),
                ..RoomLineFilter::first(room.id, READ_AT_ONCE).in_pieces()
            };
            let mut lines = talks.store.room_lines(filter).await?;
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
