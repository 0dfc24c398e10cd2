//! Finds a talk by its id, and reads its lines, from whichever tables hold it.

use crate::Talks;
use parlor_engine::rooms::{GOSSIP_LINES_MAX, RoomRules};
use parlor_model::talks::talk::{NamedTalkLine, Talk, TalkLine};
use parlor_model::talks::withheld::WithheldReason;
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{ConversationId, MessageId, Name, Session, Slug, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_world::{Character, World};
use std::sync::Arc;
use uuid::Uuid;

/// Names a talk. A chat keeps its id when it becomes a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TalkRef {
    pub id: ConversationId,
    /// If this is set, a talk of the other kind counts as unknown, and no lookup is needed to change the talk.
    pub kind: Option<TalkKind>,
}

impl From<ConversationId> for TalkRef {
    fn from(id: ConversationId) -> Self {
        Self { id, kind: None }
    }
}

impl TalkRef {
    pub fn new(id: ConversationId, kind: TalkKind) -> Self {
        let kind = Some(kind);
        Self { id, kind }
    }

    pub(crate) fn unknown(self) -> TalkError {
        match self.kind {
            Some(TalkKind::Chat) => TalkError::UnknownSession(self.id),
            Some(TalkKind::Room) => TalkError::UnknownRoom,
            None => TalkError::UnknownTalk(self.id),
        }
    }
}

/// A talk as it is stored now.
#[derive(Debug, Clone)]
pub struct StoredTalk {
    /// Every talk can be seen as a room. In a chat, the person has no name here.
    pub room: Talk,
    /// Set for a chat.
    pub chat: Option<Session>,
}

impl From<Talk> for StoredTalk {
    fn from(room: Talk) -> Self {
        Self { room, chat: None }
    }
}

impl StoredTalk {
    pub fn kind(&self) -> TalkKind {
        self.room.kind
    }

    /// Gives the person in a chat the name that they have there, as they would have it in a room.
    pub fn name_person(&mut self, own_name: Option<&str>) {
        let name = self
            .chat
            .as_ref()
            .and_then(|chat| chat.person_name(own_name));
        let mut people = self.room.members.iter_mut().filter(|one| one.is_person());
        if let Some((person, name)) = people.next().zip(name) {
            person.name = name.into();
        }
    }

    /// The character whose greeting opens it.
    pub(crate) fn greeter<'w>(&self, world: &'w World) -> Option<&'w Character> {
        match &self.chat {
            Some(chat) => world.partner(&chat.character, chat.owner).map(Arc::as_ref),
            None => world.greeter_in(&self.room).map(|(_, me)| me),
        }
    }

    pub(crate) fn name_all(&self, lines: Vec<TalkLine>) -> Vec<NamedTalkLine> {
        lines
            .into_iter()
            .map(|line| self.room.named(line))
            .collect()
    }
}

/// Which of a talk's lines to read. With `before` alone these are the latest before it, and otherwise the earliest.
#[derive(Debug, Clone, Copy)]
pub struct LinePage {
    /// Only lines with a greater order.
    pub after: Option<u32>,
    /// Only lines with a smaller order.
    pub before: Option<u32>,
    pub limit: u32,
}

impl LinePage {
    fn in_room(self, room: ConversationId) -> TalkLineFilter {
        TalkLineFilter {
            after: self.after.unwrap_or(0),
            before: self.before.unwrap_or(u32::MAX),
            latest: self.before.is_some() && self.after.is_none(),
            ..TalkLineFilter::first(room, self.limit)
        }
    }
}

impl Talks {
    /// The talk with this id, whoever it belongs to.
    pub async fn load(&self, talk: TalkRef) -> PortResult<Option<StoredTalk>> {
        if talk.kind != Some(TalkKind::Room)
            && let Some(chat) = self.store.session(talk.id).await?
        {
            self.know_characters(vec![(&chat.world, &chat.character)])
                .await;
            return Ok(Some(self.of_chat(chat)));
        }
        if talk.kind == Some(TalkKind::Chat) {
            return Ok(None);
        }

        let Some(room) = self.store.room(talk.id).await? else {
            return Ok(None);
        };
        let seated = room
            .seated()
            .filter_map(|member| Some((&room.world, &member.character.as_ref()?.slug)))
            .collect();
        self.know_characters(seated).await;
        Ok(Some(self.with_current_cast(room).into()))
    }

    /// The talk with this id, if the person has a seat in it.
    pub async fn find(&self, account: Uuid, talk: TalkRef) -> TalkResult<StoredTalk> {
        let found = self.load(talk).await?;
        let found = found.filter(|found| found.room.seat_of(account).is_some());
        let mut found = found.ok_or_else(|| talk.unknown())?;
        if found.chat.is_none() {
            RoomRules::tell_apart(&mut found.room);
        }
        Ok(found)
    }

    /// Finds out where a talk that a person names as a chat or as a room is stored. Their own chat may be named as a
    /// room, and the room that it has become as a chat.
    pub async fn locate(&self, account: Uuid, named: TalkRef) -> TalkResult<TalkRef> {
        let (kind, is_theirs) = match self.store.session(named.id).await? {
            Some(chat) => (TalkKind::Chat, chat.owner == account),
            None if named.kind == Some(TalkKind::Room) => return Ok(named),
            None => match self.store.room(named.id).await? {
                Some(room) => (
                    TalkKind::Room,
                    room.owner == account && room.began_as_chat(),
                ),
                None => return Ok(named),
            },
        };
        match is_theirs || named.kind == Some(kind) {
            true => Ok(TalkRef::new(named.id, kind)),
            false => Err(named.unknown()),
        }
    }

    /// The rooms of which a person is a member, whether or not they still have a seat.
    pub async fn rooms_ever_joined(&self, account: Uuid) -> PortResult<Vec<Talk>> {
        let mut rooms = self.store.rooms_of(account, u32::MAX).await?;
        for id in self.store.rooms_without_seat(account).await? {
            rooms.extend(self.store.room(id).await?);
        }
        Ok(rooms)
    }

    /// The kind of a talk. It is looked up only if the caller hasn't named it.
    pub(crate) async fn kind_of(&self, talk: TalkRef) -> TalkResult<TalkKind> {
        match talk.kind {
            Some(kind) => Ok(kind),
            None => Ok(self.load(talk).await?.ok_or_else(|| talk.unknown())?.kind()),
        }
    }

    /// Refreshes the casts if one of these characters, each named with its world, is unknown. Another process may just have
    /// created it.
    pub(crate) async fn know_characters(&self, characters: Vec<(&Slug, &Slug)>) {
        let has_unknown = characters.into_iter().any(|(world, character)| {
            self.worlds
                .get(world)
                .is_some_and(|world| !world.is_closed() && world.character(character).is_none())
        });
        if has_unknown && let Some(service) = &self.chats {
            service.look_for_newcomers().await;
        }
    }

    /// A stored room has its characters as they were when it last changed.
    pub(crate) fn with_current_cast(&self, mut room: Talk) -> Talk {
        if let Some(world) = self.worlds.get(&room.world) {
            RoomRules::follow_cast(&mut room, &world);
        }
        room
    }

    pub(crate) fn of_chat(&self, chat: Session) -> StoredTalk {
        let world = self.worlds.get(&chat.world);
        let me = world
            .as_ref()
            .and_then(|world| world.partner(&chat.character, chat.owner));
        let name = me.map_or_else(|| Name::from(chat.address.as_str()), |me| me.name.clone());
        StoredTalk {
            room: Talk::of_chat(&chat, name, NAMELESS.into()),
            chat: Some(chat),
        }
    }

    /// A page of what a person has said and heard in a talk, oldest first.
    pub async fn lines(
        &self,
        talk: &StoredTalk,
        reader: Uuid,
        page: LinePage,
    ) -> TalkResult<Vec<NamedTalkLine>> {
        let id = talk.room.id;
        let seat = talk.room.seat_of(reader);
        let seat = seat.ok_or_else(|| TalkRef::new(id, talk.kind()).unknown())?;

        let lines = match &talk.chat {
            Some(chat) => self.chat_lines(chat, page).await?,
            None => {
                let mut filter = page.in_room(id);
                filter.heard_by = Some(seat);
                self.store.room_lines(filter).await?
            }
        };
        Ok(talk.name_all(lines))
    }

    /// Like [`Self::lines`], but returns `None` if the page is much larger than most. No more than that is read.
    pub async fn lines_unless_large(
        &self,
        talk: &StoredTalk,
        reader: Uuid,
        page: LinePage,
    ) -> TalkResult<Option<Vec<NamedTalkLine>>> {
        let room = &talk.room;
        let seat = room.seat_of(reader);
        let mut filter = TalkLineFilter {
            heard_by: Some(seat.ok_or_else(|| TalkRef::new(room.id, talk.kind()).unknown())?),
            ..page.in_room(room.id).in_pieces()
        };
        let lines = self.matching_lines(room, filter).await?;

        // A page that is not full has ended with the talk, or at the limit on its size.
        if let Some((first, last)) = lines.first().zip(lines.last())
            && lines.len() < page.limit as usize
        {
            if filter.latest {
                filter.before = first.order;
            } else {
                filter.after = last.order;
            }
            let may_have_more = filter.after + 1 < filter.before.min(room.state.lines + 1);
            filter.limit = 1;
            if may_have_more && !self.matching_lines(room, filter).await?.is_empty() {
                return Ok(None);
            }
        }
        Ok(Some(talk.name_all(lines)))
    }

    /// For each of these lines, why it is left out of the prompts for `reader`, if it is.
    pub async fn withheld_reasons(
        &self,
        talk: &StoredTalk,
        reader: Uuid,
        lines: &[NamedTalkLine],
    ) -> TalkResult<Vec<Option<WithheldReason>>> {
        Ok(parlor_memory::withheld_reasons(&self.parts.memory, &talk.room, reader, lines).await?)
    }

    /// A page of all of a talk's lines, whoever heard them. A chat that has just become a room is read there.
    pub async fn all_lines(&self, talk: &StoredTalk, page: LinePage) -> PortResult<Vec<TalkLine>> {
        if let Some(chat) = &talk.chat {
            let lines = self.chat_lines(chat, page).await?;
            if !lines.is_empty() {
                return Ok(lines);
            }
        }
        self.store.room_lines(page.in_room(talk.room.id)).await
    }

    /// The lines of a chat or a room that match a filter.
    pub(crate) async fn matching_lines(
        &self,
        talk: &Talk,
        filter: TalkLineFilter,
    ) -> PortResult<Vec<TalkLine>> {
        if !talk.is_chat() {
            return self.store.room_lines(filter).await;
        }
        let lines = self.store.matching_session_lines(filter).await?.into_iter();
        Ok(lines
            .map(|line| TalkLine::of_chat(line, talk.owner))
            .collect())
    }

    async fn chat_lines(&self, chat: &Session, page: LinePage) -> PortResult<Vec<TalkLine>> {
        // A chat's orders have no gaps, so the start of the page can be computed.
        let end = page.before.map(|before| before.min(chat.lines + 1));
        let start = end.map(|end| end.saturating_sub(page.limit + 1));
        let after = page.after.or(start).unwrap_or(0);
        let after = after.min(i32::MAX.unsigned_abs());

        let mut lines = self.store.session_lines(chat.id, after, page.limit).await?;
        lines.retain(|line| page.before.is_none_or(|before| line.order < before));
        let lines = lines.into_iter();
        Ok(lines
            .map(|line| TalkLine::of_chat(line, chat.owner))
            .collect())
    }

    /// One of a talk's lines, whoever heard it.
    pub async fn line(&self, talk: &StoredTalk, id: MessageId) -> PortResult<Option<TalkLine>> {
        let Some(chat) = &talk.chat else {
            return self.store.room_line(talk.room.id, id).await;
        };
        let line = self.store.session_line(chat.id, id).await?;
        Ok(line.map(|line| TalkLine::of_chat(line, chat.owner)))
    }

    /// A page of what characters have told others of a person's lines, each with the id of the line that it goes back to.
    pub async fn gossip(
        &self,
        talk: &StoredTalk,
        about: Uuid,
        page: LinePage,
    ) -> PortResult<Vec<(NamedTalkLine, Option<MessageId>)>> {
        let mut filter = page.in_room(talk.room.id);
        filter.gossip_about = Some(about);

        let mut found = Vec::new();
        for gossip in self.store.room_lines(filter).await? {
            let mut origin = None;
            let mut cause = gossip.passes_on;
            for _ in 0..GOSSIP_LINES_MAX {
                let Some(id) = cause else { break };
                origin = Some(id);
                cause = self.line(talk, id).await?.and_then(|line| line.passes_on);
            }
            found.push((talk.room.named(gossip), origin));
        }
        Ok(found)
    }
}
