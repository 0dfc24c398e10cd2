//! Lists a person's talks.

use crate::{StoredTalk, Talks};
use parlor_model::Slug;
use parlor_model::talks::talk::{NamedTalkLine, RoomCharacter, Talk, TalkLine};
use parlor_model::talks::talk_options::KeptGreeting;
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::sessions::SessionFilter;
use parlor_services::rooms::ROOMS_LISTED_MAX;
use std::cmp::Reverse;
use uuid::Uuid;

/// How many of a talk's latest lines are searched for one that is not deleted.
const LAST_AMONG: u32 = 3;
/// How many of the latest rooms are listed with their last line.
const ROOMS_WITH_LAST_LINE: usize = 50;
const LAST_LINE_CHARS_MAX: usize = 1_000;
const CHATS_READ_AT_ONCE: u32 = 200;

pub struct ListedTalk {
    pub talk: StoredTalk,
    /// The beginning of the last line that the person heard, if it was looked up.
    pub last: Option<NamedTalkLine>,
}

impl ListedTalk {
    fn note_last(&mut self, latest: impl DoubleEndedIterator<Item = TalkLine>) {
        let last = latest.rev().find(|line| !line.changes.deleted);
        self.last = last.map(|mut line| {
            line.text = line.text.chars().take(LAST_LINE_CHARS_MAX).collect();
            line.changes.versions = Vec::new();
            self.talk.room.named(line)
        });
    }
}

impl Talks {
    /// A page of a person's chats, newest first, or of those with one character of one world.
    pub async fn chats_of(
        &self,
        owner: Uuid,
        with: Option<(Slug, Slug)>,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<ListedTalk>> {
        let filter = SessionFilter { owner, with };
        let page = self.store.sessions(&filter, after, limit).await?;
        let partners = page.items.iter().map(|chat| (&chat.world, &chat.character));
        self.know_characters(partners.collect()).await;
        let items = page.items.into_iter().map(|chat| ListedTalk {
            talk: self.of_chat(chat),
            last: None,
        });
        Ok(Page {
            items: items.collect(),
            next: page.next,
        })
    }

    /// Looks up the last line of each of these chats, with one query.
    pub async fn add_last_lines(&self, chats: &mut [ListedTalk]) -> PortResult<()> {
        let rooms = chats.iter().map(|listed| &listed.talk.room);
        let starts: Vec<_> = rooms
            .map(|room| (room.id, room.state.lines.saturating_sub(LAST_AMONG)))
            .collect();
        let lines = self.store.line_beginnings_since(&starts).await?;

        for listed in chats {
            let (id, owner) = (listed.talk.room.id, listed.talk.room.owner);
            let own = lines.iter().filter(|(chat, _)| *chat == id);
            listed.note_last(own.map(|(_, line)| TalkLine::of_chat(line.clone(), owner)));
        }
        Ok(())
    }

    /// The rooms in which a person has a seat, most recently active first. The first few have their last line.
    pub async fn rooms_of(&self, account: Uuid) -> PortResult<Vec<ListedTalk>> {
        let rooms = self.store.rooms_of(account, ROOMS_LISTED_MAX).await?;
        self.listed_rooms(account, rooms).await
    }

    /// A page of a person's rooms, most recently active first. With `has_chats`, their chats follow, newest first.
    pub async fn talks_of(
        &self,
        account: Uuid,
        has_chats: bool,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<ListedTalk>> {
        // The cursors of chats have no major part, and those of rooms always have one.
        let among_chats = after.filter(|cursor| cursor.major == 0);
        let mut rooms = match among_chats {
            Some(_) => Vec::new(),
            None => self.store.rooms_of(account, ROOMS_LISTED_MAX).await?,
        };
        rooms.retain(|room| after.is_none_or(|after| position_of(room) < after));
        rooms.sort_by_key(|room| Reverse(position_of(room)));

        let has_more = rooms.len() + usize::from(has_chats) > limit as usize;
        rooms.truncate(limit as usize);
        let mut page = Page {
            next: rooms.last().map(position_of).filter(|_| has_more),
            items: self.listed_rooms(account, rooms).await?,
        };

        if has_chats && !has_more {
            let left = limit - page.items.len() as u32;
            let mut chats = self.chats_of(account, None, among_chats, left).await?;
            self.add_last_lines(&mut chats.items).await?;
            page.items.extend(chats.items);
            page.next = chats.next;
        }
        Ok(page)
    }

    async fn listed_rooms(&self, account: Uuid, found: Vec<Talk>) -> PortResult<Vec<ListedTalk>> {
        let mut rooms = Vec::new();
        for room in found {
            let Some(seat) = room.seat_of(account) else {
                continue;
            };
            let latest = TalkLineFilter::latest_of(room.id, seat, LAST_AMONG);
            let mut listed = ListedTalk {
                talk: self.with_current_cast(room).into(),
                last: None,
            };
            if rooms.len() < ROOMS_WITH_LAST_LINE {
                listed.note_last(self.store.room_lines(latest).await?.into_iter());
            }
            rooms.push(listed);
        }
        Ok(rooms)
    }

    /// Up to `limit` of a person's chats and as many of their rooms, most recently active first. Also returns whether
    /// those are all of their chats. They lack the greetings that they have kept.
    pub async fn list(&self, account: Uuid, limit: u32) -> PortResult<(Vec<StoredTalk>, bool)> {
        let mut talks = Vec::new();
        let mut next = None;
        for read in (0..limit).step_by(CHATS_READ_AT_ONCE as usize) {
            let page = self
                .chats_of(account, None, next, CHATS_READ_AT_ONCE.min(limit - read))
                .await?;
            talks.extend(page.items.into_iter().map(|one| without_greeting(one.talk)));
            next = page.next;
            if next.is_none() {
                break;
            }
        }

        let mut rooms = self.store.rooms_of(account, limit).await?;
        rooms.retain(|room| room.seat_of(account).is_some());
        let rooms = rooms.into_iter().map(|room| self.with_current_cast(room));
        talks.extend(rooms.map(|room| without_greeting(room.into())));
        talks.sort_by_key(|talk| Reverse(talk.room.updated_at));
        Ok((talks, next.is_none()))
    }

    /// The characters of the rooms of which a person is or was a member, each with its world.
    pub async fn met_in_rooms(&self, account: Uuid) -> PortResult<Vec<(Slug, RoomCharacter)>> {
        self.store.room_characters(account).await
    }

    /// True if the person has a talk with the character.
    pub async fn has_met(&self, of: &Acquaintance) -> PortResult<bool> {
        let in_rooms = self.met_in_rooms(of.owner).await?;
        let mut in_rooms = in_rooms.iter();
        if in_rooms.any(|(world, me)| *world == of.world && me.slug == of.character) {
            return Ok(true);
        }

        let with = Some((of.world.clone(), of.character.clone()));
        let chats = self.chats_of(of.owner, with, None, 1).await?;
        Ok(!chats.items.is_empty())
    }

    /// Some of the latest lines that a person heard before an order, oldest first: at most `limit`, and fewer if they
    /// are very long.
    pub async fn lines_before(
        &self,
        talk: &StoredTalk,
        reader: Uuid,
        before: u32,
        limit: u32,
    ) -> PortResult<Vec<TalkLine>> {
        let Some(seat) = talk.room.seat_of(reader) else {
            return Ok(Vec::new());
        };
        let mut filter = TalkLineFilter::latest_of(talk.room.id, seat, limit).in_pieces();
        filter.before = before;
        self.matching_lines(&talk.room, filter).await
    }
}

/// A room's place in the list of a person's rooms, which is in descending order.
fn position_of(room: &Talk) -> Cursor {
    Cursor {
        major: room.updated_at.timestamp_micros().max(1),
        minor: (room.id.0.as_u64_pair().1 >> 1) as i64,
    }
}

/// The talk without the text of its greeting, which may be many times as large as all the rest.
fn without_greeting(mut talk: StoredTalk) -> StoredTalk {
    talk.room.state.options.kept_greeting = KeptGreeting::default();
    if let Some(chat) = &mut talk.chat {
        chat.options.kept_greeting = KeptGreeting::default();
    }
    talk
}
