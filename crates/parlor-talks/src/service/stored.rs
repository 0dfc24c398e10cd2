//! Finds a talk by its id, and reads its lines.

use crate::Talks;
use parlor_engine::rooms::{GOSSIP_LINES_MAX, RoomRules};
use parlor_model::talks::talk::{NamedTalkLine, Talk, TalkLine};
use parlor_model::talks::withheld::WithheldReason;
use parlor_model::{ConversationId, MessageId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::talks::fill_in_owner_name;
use parlor_services::talk::error::{TalkError, TalkResult};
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

impl From<&Talk> for TalkRef {
    fn from(talk: &Talk) -> Self {
        Self::new(talk.id, talk.kind)
    }
}

impl TalkRef {
    pub fn new(id: ConversationId, kind: TalkKind) -> Self {
        let kind = Some(kind);
        Self { id, kind }
    }

    pub(crate) fn unknown_error(self) -> TalkError {
        match self.kind {
            Some(TalkKind::Chat) => TalkError::UnknownSession(self.id),
            Some(TalkKind::Room) => TalkError::UnknownRoom,
            None => TalkError::UnknownTalk(self.id),
        }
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
    fn in_talk(self, talk: ConversationId) -> TalkLineFilter {
        TalkLineFilter {
            after: self.after.unwrap_or(0),
            before: self.before.unwrap_or(u32::MAX),
            prefers_latest: self.before.is_some() && self.after.is_none(),
            ..TalkLineFilter::first(talk, self.limit)
        }
    }

    fn heard_by(self, talk: &Talk, reader: Uuid) -> TalkResult<TalkLineFilter> {
        let seat = talk
            .seat_of(reader)
            .ok_or_else(|| TalkRef::from(talk).unknown_error())?;
        Ok(TalkLineFilter {
            heard_by: Some(seat),
            ..self.in_talk(talk.id)
        })
    }
}

impl Talks {
    /// The talk with this id, whoever it belongs to. The owner of a chat may lack their name.
    pub async fn load(&self, talk: TalkRef) -> PortResult<Option<Talk>> {
        let Some(found) = self.store.talk(talk.id, talk.kind).await? else {
            return Ok(None);
        };
        self.refresh_unknown_casts(std::slice::from_ref(&found))
            .await;
        Ok(Some(self.with_current_cast(found)))
    }

    /// Like [`Self::load`], but fails unless the person has a seat in the talk.
    pub(crate) async fn load_for(&self, account: Uuid, talk: TalkRef) -> TalkResult<Talk> {
        self.load(talk)
            .await?
            .filter(|found| found.seat_of(account).is_some())
            .ok_or_else(|| talk.unknown_error())
    }

    /// The talk with this id and all its names, if the person has a seat in it.
    pub async fn find(&self, account: Uuid, talk: TalkRef) -> TalkResult<Talk> {
        let mut found = self.load_for(account, talk).await?;
        if !found.is_chat() {
            RoomRules::tell_apart(&mut found);
        }
        fill_in_owner_name(&*self.store, &mut found).await?;
        Ok(found)
    }

    /// Corrects the kind under which a person names a talk. Their own chat may be named as a room, and the room that it
    /// has become as a chat.
    pub async fn locate(&self, account: Uuid, named: TalkRef) -> TalkResult<TalkRef> {
        let other_kind = match named.kind {
            Some(TalkKind::Chat) => TalkKind::Room,
            Some(TalkKind::Room) => TalkKind::Chat,
            None => return Ok(named),
        };
        match self.store.talk(named.id, Some(other_kind)).await? {
            None => Ok(named),
            Some(talk) if talk.owner == account && (talk.is_chat() || talk.began_as_chat()) => {
                Ok(TalkRef::from(&talk))
            }
            Some(_) => Err(named.unknown_error()),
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
            None => Ok(self
                .load(talk)
                .await?
                .ok_or_else(|| talk.unknown_error())?
                .kind),
        }
    }

    /// Refreshes the casts if a character in one of these talks is unknown. Another process may just have created it.
    pub(crate) async fn refresh_unknown_casts(&self, talks: &[Talk]) {
        let has_unknown = talks.iter().any(|talk| {
            let mut characters = talk.seated().filter_map(|member| member.character.as_ref());
            self.worlds.get(&talk.world).is_some_and(|world| {
                !world.is_closed()
                    && characters.any(|character| world.character(&character.slug).is_none())
            })
        });
        if has_unknown && let Some(service) = &self.chats {
            service.look_for_newcomers().await;
        }
    }

    /// Brings a talk's characters up to date. The store has them as they were when the talk last changed.
    pub(crate) fn with_current_cast(&self, mut talk: Talk) -> Talk {
        if let Some(world) = self.worlds.get(&talk.world) {
            RoomRules::follow_cast(&mut talk, &world);
        }
        talk
    }

    /// A page of what a person has said and heard in a talk, oldest first.
    pub async fn lines(
        &self,
        talk: &Talk,
        reader: Uuid,
        page: LinePage,
    ) -> TalkResult<Vec<NamedTalkLine>> {
        let filter = page.heard_by(talk, reader)?;
        Ok(talk.named_lines(self.store.talk_lines(talk, filter).await?))
    }

    /// Like [`Self::lines`], but returns `None` if the page is much larger than most. No more than that is read.
    pub async fn lines_unless_large(
        &self,
        talk: &Talk,
        reader: Uuid,
        page: LinePage,
    ) -> TalkResult<Option<Vec<NamedTalkLine>>> {
        let mut filter = page.heard_by(talk, reader)?.in_pieces();
        let lines = self.store.talk_lines(talk, filter).await?;

        // A page that is not full has either reached the end of the talk, or been cut at the size limit. It was cut if
        // one more line can be read beyond it.
        if let Some((first, last)) = lines.first().zip(lines.last())
            && lines.len() < page.limit as usize
        {
            if filter.prefers_latest {
                filter.before = first.order;
            } else {
                filter.after = last.order;
            }
            let may_have_more = filter.after + 1 < filter.before.min(talk.state.lines + 1);
            filter.limit = 1;
            if may_have_more && !self.store.talk_lines(talk, filter).await?.is_empty() {
                return Ok(None);
            }
        }
        Ok(Some(talk.named_lines(lines)))
    }

    /// For each of these lines, why it is left out of the prompts for `reader`, if it is.
    pub async fn withheld_reasons(
        &self,
        talk: &Talk,
        reader: Uuid,
        lines: &[NamedTalkLine],
    ) -> TalkResult<Vec<Option<WithheldReason>>> {
        Ok(parlor_memory::withheld_reasons(&self.parts.memory, talk, reader, lines).await?)
    }

    /// A page of all of a talk's lines, whoever heard them. A chat that has just become a room is read there.
    pub async fn all_lines(&self, talk: &Talk, page: LinePage) -> PortResult<Vec<TalkLine>> {
        let filter = page.in_talk(talk.id);
        let lines = self.store.talk_lines(talk, filter).await?;
        if lines.is_empty() && talk.is_chat() {
            return self.store.room_lines(filter).await;
        }
        Ok(lines)
    }

    /// One of a talk's lines, whoever heard it.
    pub async fn line(&self, talk: &Talk, id: MessageId) -> PortResult<Option<TalkLine>> {
        self.store.talk_line(talk, id).await
    }

    /// A page of what characters have told others of a person's lines, each with the id of the line that it goes back to.
    pub async fn gossip(
        &self,
        talk: &Talk,
        about: Uuid,
        page: LinePage,
    ) -> PortResult<Vec<(NamedTalkLine, Option<MessageId>)>> {
        let mut filter = page.in_talk(talk.id);
        filter.gossip_about = Some(about);

        let mut traced = Vec::new();
        for gossip in self.store.talk_lines(talk, filter).await? {
            // Follow the chain of gossip back to the line that started it.
            let mut origin = None;
            let mut cause = gossip.passes_on;
            for _ in 0..GOSSIP_LINES_MAX {
                let Some(id) = cause else { break };
                origin = Some(id);
                cause = self.line(talk, id).await?.and_then(|line| line.passes_on);
            }
            traced.push((talk.named(gossip), origin));
        }
        Ok(traced)
    }
}
