//! Finds the lines of a talk that carry a piece of information, whoever heard them. It needs only a store, so that a
//! command can search while no server runs.

use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{NamedTalkLine, PERSON_SEAT, Talk, TalkLine};
use parlor_model::{AccountId, ConversationId, TalkKind};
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
    /// How many of a talk's latest lines are searched.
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
        let Some(mut talk) = self.store.talk(id, None).await? else {
            return Ok(None);
        };
        let is_chat = talk.is_chat();
        if is_chat {
            self.name_members(&mut talk).await?;
        }

        let mut lines = self.carriers_in(&talk).await?;
        if is_chat {
            // The person is listed before their character.
            for named in &mut lines {
                named.audience.reverse();
            }
        }
        Ok(Some(TracedTalk {
            kind: talk.kind,
            length: talk.state.lines,
            lines,
        }))
    }

    /// Names the owner of a chat as their account does, whichever persona they play.
    async fn name_members(&self, chat: &mut Talk) -> PortResult<()> {
        if let Some(world) = self.world {
            RoomRules::follow_cast(chat, world);
        }
        if let Some(account) = self.store.account(AccountId(chat.owner)).await? {
            chat.rename(PERSON_SEAT, account.name.as_str().into());
        }
        Ok(())
    }

    /// The wanted lines, and the lines that gossip links to them.
    async fn carriers_in(&self, talk: &Talk) -> PortResult<Vec<NamedTalkLine>> {
        let mut filter = TalkLineFilter {
            after: talk.state.lines.saturating_sub(self.lines_max),
            ..TalkLineFilter::first(talk.id, READ_AT_ONCE).in_pieces()
        };
        let mut wanted = HashMap::new();
        let mut links = Vec::new();
        while filter.after < talk.state.lines {
            let piece = self.store.talk_lines(talk, filter).await?;
            filter.after = piece.last().map_or(talk.state.lines, |line| line.order);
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
                Some(line) => Some(line),
                None => self.store.talk_line(talk, id).await?,
            };
            found.extend(line.map(|line| talk.named(line)));
        }
        Ok(found)
    }
}
