//! What a save contains. It is stored as JSON, in the same form in every store, so a new field needs a default.

use crate::notebook::NotebookMark;
use chrono::{DateTime, Utc};
use parlor_model::talks::plot::Playthrough;
use parlor_model::talks::talk::{ChatRecord, Talk, TalkLine, TalkMember, TalkState};
use parlor_model::{ConversationId, MessageId, Slug};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::HashMap;
use uuid::Uuid;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct SaveContent {
    /// The game's own state.
    pub data: Value,
    /// When it was saved, or when its latest line was said if a clock was ahead.
    pub through: DateTime<Utc>,
    pub playthrough: Playthrough,
    /// The chats of a save from an earlier data format. [`Self::read`] moves them to `rooms`.
    #[serde(skip_serializing)]
    pub chats: Vec<ChatRecord>,
    /// Oldest first.
    pub rooms: Vec<SavedRoom>,
    pub memories: Vec<SavedMemory>,
    /// Each with the character in whose notebook it is.
    pub marks: Vec<(Slug, NotebookMark)>,
    /// The revisions of the lines that had been changed in any of the player's rooms, including those with other people.
    pub revisions: Vec<(MessageId, u32)>,
}

/// A room whose only person is the player.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct SavedRoom {
    pub id: ConversationId,
    pub created_at: DateTime<Utc>,
    pub updated_at: DateTime<Utc>,
    pub state: TalkState,
    pub members: Vec<TalkMember>,
    /// For a chat: its [`parlor_model::talks::talk::ChatMark::address`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chat_address: Option<Slug>,
    pub lines: Vec<TalkLine>,
}

/// The lasting parts of a [`PersonMemory`](crate::memories::PersonMemory).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedMemory {
    pub character: Slug,
    pub notes: String,
    pub since: DateTime<Utc>,
    pub summary: String,
    pub through: DateTime<Utc>,
}

impl SavedRoom {
    /// Leaves out the room's transient state: connections, turns that are still to be taken, and the invitation.
    pub fn of(mut room: Talk, lines: Vec<TalkLine>) -> Self {
        for member in &mut room.members {
            member.hosts.clear();
        }

        Self {
            id: room.id,
            created_at: room.created_at,
            updated_at: room.updated_at,
            state: TalkState {
                invitation: None,
                turns: Vec::new(),
                stopped: None,
                written: Vec::new(),
                lapses: Vec::new(),
                ..room.state
            },
            members: room.members,
            chat_address: room.chat.map(|chat| chat.address),
            lines,
        }
    }
}

impl SaveContent {
    /// Parses a stored save of this player in this world.
    pub fn read(json: &str, world: &Slug, owner: Uuid) -> serde_json::Result<Self> {
        let mut content: Self = serde_json::from_str(json)?;

        let chats = content.chats.drain(..).map(|chat| {
            let (room, lines) = chat.into_room(world.clone(), owner);
            SavedRoom::of(room, lines)
        });
        content.rooms.splice(..0, chats);

        Ok(content)
    }

    /// When each of its lines was said.
    pub fn line_times(&self) -> impl Iterator<Item = DateTime<Utc>> {
        self.rooms
            .iter()
            .flat_map(|room| &room.lines)
            .map(|line| line.at)
    }

    /// Gives the talks new ids that are derived from `seed`, and makes them belong to `owner`, who may have saved them
    /// as a guest. Returns the old ids.
    pub fn renew_ids(&mut self, owner: Uuid, seed: Uuid) -> Vec<ConversationId> {
        let old_ids: Vec<_> = self.rooms.iter().map(|room| room.id).collect();
        let new_ids: HashMap<_, _> = old_ids
            .iter()
            .map(|old| (*old, ConversationId::derive(seed, &old.to_string())))
            .collect();
        let renew = |id: &mut ConversationId| *id = new_ids.get(id).copied().unwrap_or(*id);

        for room in &mut self.rooms {
            renew(&mut room.id);
            room.state.branched_from.iter_mut().for_each(renew);
            for member in &mut room.members {
                member.account = member.account.map(|_| owner);
            }
            for line in &mut room.lines {
                line.account = line.account.map(|_| owner);
                line.changes
                    .plot
                    .actions_mut()
                    .for_each(|action| renew(&mut action.talk));
            }
        }

        self.marks
            .iter_mut()
            .filter_map(|(_, mark)| mark.talk.as_mut())
            .for_each(renew);
        old_ids
    }
}
