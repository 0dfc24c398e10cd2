//! Reads talks from the tables of chats or from those of rooms.

use super::session_lines::BEGINNINGS_SINCE;
use super::sessions::lines_after;
use crate::database::Database;
use async_trait::async_trait;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, MessageId, SessionLine, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::room_store::{RoomStore, TalkLineFilter};
use parlor_ports::sessions::{SessionFilter, Sessions};
use parlor_ports::talks::{TalkReader, TalkSelection};
use std::cmp::Reverse;
use uuid::Uuid;

/// How many of a talk's latest lines are searched for one that is not deleted.
const LAST_LINE_CANDIDATES: u32 = 3;
/// Each room's last line takes a query of its own, so only rooms among the first this many talks of a list get one.
const ROOMS_WITH_LAST_LINE: usize = 50;
const LAST_LINE_CHARS_MAX: usize = 1_000;
/// A list of talks has all rooms and then all chats, in descending order of their cursors. This cursor lies between
/// them.
const BEFORE_CHATS: Cursor = Cursor {
    major: 0,
    minor: i64::MAX,
};

#[async_trait]
impl TalkReader for dyn Database {
    async fn talk(&self, id: ConversationId, kind: Option<TalkKind>) -> PortResult<Option<Talk>> {
        // A chat may become a room at any moment, but never the other way round, so this order misses neither.
        if kind != Some(TalkKind::Room)
            && let Some(chat) = self.session(id).await?
        {
            return Ok(Some(Talk::from(&chat)));
        }
        if kind == Some(TalkKind::Chat) {
            return Ok(None);
        }
        self.room(id).await
    }

    async fn talks(
        &self,
        person: Uuid,
        selection: &TalkSelection,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Talk>> {
        // The list has all rooms first, and then the chats.
        let (mut talks, world_and_character) = match selection {
            TalkSelection::All | TalkSelection::Rooms => {
                (self.rooms_after(person, after).await?, None)
            }
            TalkSelection::Chats => (Vec::new(), None),
            TalkSelection::ChatsWith { world, character } => {
                (Vec::new(), Some((world.clone(), character.clone())))
            }
        };

        let includes_chats = *selection != TalkSelection::Rooms;
        // If the rooms fill the page exactly and chats may follow, there must be a next page too.
        let needs_next_page = talks.len() + usize::from(includes_chats) > limit as usize;
        talks.truncate(limit as usize);
        if needs_next_page {
            let next = talks.last().map(position_of);
            return Ok(Page { items: talks, next });
        }
        if !includes_chats {
            return Ok(Page {
                items: talks,
                next: None,
            });
        }

        let filter = SessionFilter {
            owner: person,
            character: world_and_character,
        };
        // A cursor that still points into the rooms starts the chats from their beginning.
        let after = after.map(|after| after.min(BEFORE_CHATS));
        let chats = self
            .sessions(&filter, after, limit - talks.len() as u32)
            .await?;
        talks.extend(chats.items.into_iter().map(|chat| Talk::from(&chat)));
        Ok(Page {
            items: talks,
            next: chats.next,
        })
    }

    async fn talk_lines(&self, talk: &Talk, filter: TalkLineFilter) -> PortResult<Vec<TalkLine>> {
        match talk.kind {
            TalkKind::Room => self.room_lines(filter).await,
            // Only rooms have lines that pass on gossip.
            TalkKind::Chat if filter.gossip_about.is_some() => Ok(Vec::new()),
            TalkKind::Chat => Ok(self
                .matching_session_lines(filter)
                .await?
                .into_iter()
                .map(|line| TalkLine::of_chat(line, talk.owner))
                .collect()),
        }
    }

    async fn talk_line(&self, talk: &Talk, id: MessageId) -> PortResult<Option<TalkLine>> {
        match talk.kind {
            TalkKind::Room => self.room_line(talk.id, id).await,
            TalkKind::Chat => Ok(self
                .session_line(talk.id, id)
                .await?
                .map(|line| TalkLine::of_chat(line, talk.owner))),
        }
    }

    async fn last_lines(&self, talks: &[Talk], person: Uuid) -> PortResult<Vec<Option<TalkLine>>> {
        let chat_starts: Vec<_> = talks
            .iter()
            .filter(|talk| talk.is_chat())
            .map(|chat| {
                (
                    chat.id,
                    chat.state.lines.saturating_sub(LAST_LINE_CANDIDATES),
                )
            })
            .collect();
        let mut chat_lines: Vec<(ConversationId, SessionLine)> = Vec::new();
        if !chat_starts.is_empty() {
            let list = lines_after(&BEGINNINGS_SINCE, &chat_starts);
            chat_lines = self.rows("read the last words of chats", list).await?;
        }

        let mut last_lines = Vec::new();
        for (index, talk) in talks.iter().enumerate() {
            let latest = match (talk.kind, talk.seat_of(person)) {
                (TalkKind::Chat, _) => chat_lines
                    .extract_if(.., |(chat, _)| *chat == talk.id)
                    .map(|(_, line)| TalkLine::of_chat(line, talk.owner))
                    .collect(),
                (TalkKind::Room, Some(seat)) if index < ROOMS_WITH_LAST_LINE => {
                    self.room_lines(TalkLineFilter::latest_heard_by(
                        talk.id,
                        seat,
                        LAST_LINE_CANDIDATES,
                    ))
                    .await?
                }
                (TalkKind::Room, _) => Vec::new(),
            };
            let last = latest.into_iter().rfind(|line| !line.changes.deleted);
            last_lines.push(last.map(beginning_of));
        }
        Ok(last_lines)
    }
}

impl dyn Database {
    /// The rooms that follow a position in a person's list.
    async fn rooms_after(&self, person: Uuid, after: Option<Cursor>) -> PortResult<Vec<Talk>> {
        let mut rooms = self.rooms_of(person, u32::MAX).await?;
        rooms.retain(|room| {
            room.seat_of(person).is_some() && after.is_none_or(|after| position_of(room) < after)
        });
        rooms.sort_by_key(|room| Reverse(position_of(room)));
        Ok(rooms)
    }
}

/// A room's cursor in a list of talks: its last update, and part of its id to break ties. It is above `BEFORE_CHATS`.
fn position_of(room: &Talk) -> Cursor {
    Cursor {
        major: room
            .updated_at
            .timestamp_micros()
            .max(BEFORE_CHATS.major + 1),
        // The lower half of the id, shifted so that it fits a non-negative `i64`.
        minor: (room.id.0.as_u64_pair().1 >> 1) as i64,
    }
}

/// Shortens a line for a preview.
fn beginning_of(mut line: TalkLine) -> TalkLine {
    line.text = line.text.chars().take(LAST_LINE_CHARS_MAX).collect();
    line.changes.versions = Vec::new();
    line
}
