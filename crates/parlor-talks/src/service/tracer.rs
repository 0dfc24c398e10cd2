//! Finds the lines of a talk that carry a piece of information, whoever heard them. It needs only a store, so that a
//! command can search while no server runs.

use parlor_model::talks::talk::{NamedTalkLine, PERSON_SEAT, Talk, TalkLine};
use parlor_model::{AccountId, ConversationId, Session, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::store::TalkStore;
use parlor_world::World;
use std::collections::{HashMap, HashSet};

const READ_AT_ONCE: u32 = 500;

/// A search in people's talks.
pub struct TalkTracer<'a> {
    pub store: &'a dyn TalkStore,
    /// Supplies the names of the characters of chats.
    pub world: Option<&'a World>,
    /// How many of a room's latest lines are searched.
    pub lines_max: u32,
    pub is_wanted: &'a (dyn Fn(&TalkLine) -> bool + Sync),
}

/// What was found in one talk.
pub struct TracedTalk {
    pub kind: TalkKind,
    /// How many lines the talk has.
    pub length: u32,
    /// The wanted lines, the lines that they pass on, and the gossip that passes any of those on. In no order.
    pub lines: Vec<NamedTalkLine>,
}

impl TalkTracer<'_> {
    /// Returns `None` if the talk is gone.
    pub async fn trace(&self, id: ConversationId) -> PortResult<Option<TracedTalk>> {
        if let Some(chat) = self.store.session(id).await? {
            return Ok(Some(TracedTalk {
                kind: TalkKind::Chat,
                length: chat.lines,
                lines: self.in_chat(&chat).await?,
            }));
        }

        let Some(room) = self.store.room(id).await? else {
            return Ok(None);
        };
        Ok(Some(TracedTalk {
            kind: TalkKind::Room,
            length: room.state.lines,
            lines: self.in_room(&room).await?,
        }))
    }

    async fn in_chat(&self, chat: &Session) -> PortResult<Vec<NamedTalkLine>> {
        let mut found = Vec::new();
        let mut after = 0;
        while after < chat.lines {
            let lines = self
                .store
                .session_lines(chat.id, after, READ_AT_ONCE)
                .await?;
            after = lines.last().map_or(chat.lines, |line| line.order);
            let lines = lines
                .into_iter()
                .map(|line| TalkLine::of_chat(line, chat.owner));
            found.extend(lines.filter(self.is_wanted));
        }
        if found.is_empty() {
            return Ok(Vec::new());
        }

        let account = self.store.account(AccountId(chat.owner)).await?;
        let person = account.as_ref().map_or(&chat.username, |one| &one.name);
        let me = self
            .world
            .and_then(|world| world.character(&chat.character));
        let name = me.map_or_else(|| chat.address.as_str().into(), |me| me.name.clone());
        let room = Talk::of_chat(chat, name, person.as_str().into());
        for line in &mut found {
            line.audience.sort_by_key(|seat| *seat != PERSON_SEAT);
        }
        Ok(found.into_iter().map(|line| room.named(line)).collect())
    }

    async fn in_room(&self, room: &Talk) -> PortResult<Vec<NamedTalkLine>> {
        let mut filter = TalkLineFilter {
            after: room.state.lines.saturating_sub(self.lines_max),
            ..TalkLineFilter::first(room.id, READ_AT_ONCE).in_pieces()
        };
        let mut wanted = HashMap::new();
        let mut links = Vec::new();
        while filter.after < room.state.lines {
            let piece = self.store.room_lines(filter).await?;
            filter.after = piece.last().map_or(room.state.lines, |line| line.order);
            for line in piece {
                links.extend(line.passes_on.map(|cause| (line.id, cause)));
                if (self.is_wanted)(&line) {
                    wanted.insert(line.id, line);
                }
            }
        }

        // Gossip comes after its cause, so a backward pass finds the causes and a forward pass all their effects.
        let mut carriers: HashSet<_> = wanted.keys().copied().collect();
        let backward = links.iter().rev().copied();
        let forward = links.iter().map(|(gossip, cause)| (*cause, *gossip));
        for (from, to) in backward.chain(forward) {
            if carriers.contains(&from) {
                carriers.insert(to);
            }
        }

        let mut found = Vec::new();
        for id in carriers {
            let line = match wanted.remove(&id) {
                None => self.store.room_line(room.id, id).await?,
                line => line,
            };
            found.extend(line.map(|line| room.named(line)));
        }
        Ok(found)
    }
}
