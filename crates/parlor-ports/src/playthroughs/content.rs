//! What a save contains. It is stored as JSON, in the same form in every store, so a new field needs a default.

use crate::notebook::NotebookMark;
use chrono::{DateTime, Utc};
use parlor_model::talks::plot::Playthrough;
use parlor_model::talks::talk::{TalkLine, TalkMember, TalkOptions, TalkState};
use parlor_model::{ConversationId, MessageId, SessionLine, Slug};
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
    /// Oldest first.
    pub chats: Vec<SavedChat>,
    /// Oldest first.
    pub rooms: Vec<SavedRoom>,
    pub memories: Vec<SavedMemory>,
    /// Each with the character in whose notebook it is.
    pub marks: Vec<(Slug, NotebookMark)>,
    /// The revisions of the lines that had been changed in any of the player's rooms, including those with other people.
    pub revisions: Vec<(MessageId, u32)>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct SavedChat {
    pub id: ConversationId,
    pub character: Slug,
    pub address: Slug,
    pub title: Option<String>,
    pub created_at: DateTime<Utc>,
    pub updated_at: DateTime<Utc>,
    pub branched_from: Vec<ConversationId>,
    pub options: TalkOptions,
    pub lines: Vec<SessionLine>,
}

/// A room whose only person is the player.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct SavedRoom {
    pub id: ConversationId,
    pub created_at: DateTime<Utc>,
    pub updated_at: DateTime<Utc>,
    pub state: TalkState,
    pub members: Vec<TalkMember>,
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

impl SaveContent {
    /// When each of its lines was said.
    pub fn line_times(&self) -> impl Iterator<Item = DateTime<Utc>> {
        let in_chats = self.chats.iter().flat_map(|chat| &chat.lines);
        let in_rooms = self.rooms.iter().flat_map(|room| &room.lines);
        in_chats
            .map(|line| line.at)
            .chain(in_rooms.map(|line| line.at))
    }

    /// Gives the talks new ids that are derived from `seed`, and makes them belong to `owner`, who may have saved them
    /// as a guest. Returns the old ids, those of the chats first.
    pub fn renew_ids(&mut self, owner: Uuid, seed: Uuid) -> Vec<ConversationId> {
        let old_ids: Vec<_> = self
            .chats
            .iter()
            .map(|chat| chat.id)
            .chain(self.rooms.iter().map(|room| room.id))
            .collect();
        let new_ids: HashMap<_, _> = old_ids
            .iter()
            .map(|old| (*old, ConversationId::derive(seed, &old.to_string())))
            .collect();
        let renew = |id: &mut ConversationId| *id = new_ids.get(id).copied().unwrap_or(*id);

        for chat in &mut self.chats {
            renew(&mut chat.id);
            chat.branched_from.iter_mut().for_each(renew);
            for line in &mut chat.lines {
                line.changes
                    .plot
                    .actions_mut()
                    .for_each(|action| renew(&mut action.talk));
            }
        }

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
