//! Lists a person's talks.

use crate::Talks;
use parlor_model::Slug;
use parlor_model::talks::talk::{RoomCharacter, Talk, TalkLine};
use parlor_model::talks::talk_options::KeptGreeting;
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::talks::TalkSelection;
use std::cmp::Reverse;
use uuid::Uuid;

/// How many talks are read at a time.
const READ_AT_ONCE: u32 = 200;

pub struct LatestTalks {
    pub talks: Vec<Talk>,
    /// False if the person has older chats that are not listed.
    pub has_all_chats: bool,
}

impl Talks {
    /// A page of a person's talks: their rooms, most recently active first, and then their chats, newest first.
    pub async fn talks_of(
        &self,
        account: Uuid,
        selection: &TalkSelection,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Talk>> {
        let page = self.store.talks(account, selection, after, limit).await?;
        self.refresh_unknown_casts(&page.items).await;
        Ok(Page {
            items: page
                .items
                .into_iter()
                .map(|talk| self.with_current_cast(talk))
                .collect(),
            next: page.next,
        })
    }

    /// The beginning of the last line that a person heard in each talk of such a page.
    pub async fn last_lines(
        &self,
        talks: &[Talk],
        reader: Uuid,
    ) -> PortResult<Vec<Option<TalkLine>>> {
        self.store.last_lines(talks, reader).await
    }

    /// Up to `limit` of a person's chats and as many of their rooms, most recently active first. Their stored
    /// greetings are left out.
    pub async fn list(&self, account: Uuid, limit: u32) -> PortResult<LatestTalks> {
        let mut talks = Vec::new();
        let mut next = None;
        for read_count in (0..limit).step_by(READ_AT_ONCE as usize) {
            let size = READ_AT_ONCE.min(limit - read_count);
            let page = self
                .talks_of(account, &TalkSelection::Chats, next, size)
                .await?;
            talks.extend(page.items.into_iter().map(without_greeting));
            next = page.next;
            if next.is_none() {
                break;
            }
        }

        let rooms = self
            .talks_of(account, &TalkSelection::Rooms, None, limit)
            .await?;
        talks.extend(rooms.items.into_iter().map(without_greeting));
        talks.sort_by_key(|talk| Reverse(talk.updated_at));
        Ok(LatestTalks {
            talks,
            has_all_chats: next.is_none(),
        })
    }

    /// The characters of the rooms of which a person is or was a member, each with its world.
    pub async fn met_in_rooms(&self, account: Uuid) -> PortResult<Vec<(Slug, RoomCharacter)>> {
        self.store.room_characters(account).await
    }

    /// True if the person has a talk with the character.
    pub async fn has_met(&self, acquaintance: &Acquaintance) -> PortResult<bool> {
        let has_met_in_room =
            self.met_in_rooms(acquaintance.owner)
                .await?
                .iter()
                .any(|(world, character)| {
                    *world == acquaintance.world && character.slug == acquaintance.character
                });
        if has_met_in_room {
            return Ok(true);
        }

        let chats = self
            .store
            .talks(acquaintance.owner, &acquaintance.into(), None, 1)
            .await?;
        Ok(!chats.items.is_empty())
    }

    /// Some of the latest lines that a person heard before an order, oldest first: at most `limit`, and fewer if they
    /// are very long.
    pub async fn lines_before(
        &self,
        talk: &Talk,
        reader: Uuid,
        before: u32,
        limit: u32,
    ) -> PortResult<Vec<TalkLine>> {
        let Some(seat) = talk.seat_of(reader) else {
            return Ok(Vec::new());
        };
        let mut filter = TalkLineFilter::latest_heard_by(talk.id, seat, limit).in_pieces();
        filter.before = before;
        self.store.talk_lines(talk, filter).await
    }
}

/// The talk without the text of its greeting, which may be many times as large as all the rest.
fn without_greeting(mut talk: Talk) -> Talk {
    talk.state.options.kept_greeting = KeptGreeting::default();
    talk.state.options.edited_greeting = None;
    talk
}
