//! A person's playthroughs and saves in their export. Like their talks, these show only what the person has heard.

use crate::described::ToSchema;
use crate::ws::values::ValuesShape;
use chrono::{DateTime, Utc};
use parlor_model::talks::plot::{Playthrough, ValueMap};
use parlor_model::{Slug, SpeakerRole};
use parlor_ports::playthroughs::{ListedSave, SaveContent, SavedChat, SavedRoom};
use serde::Serialize;
use serde_json::Value;

/// What a game has added to somebody's playthrough.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ExportedPlaythrough {
    /// Slug of the world.
    world: String,
    /// The words of the facts that the game gave them as text.
    given_facts: Vec<String>,
    /// The values that the world shows them; omitted if there are none, and while the world is closed.
    #[serde(skip_serializing_if = "ValuesShape::is_empty")]
    #[schema(required = false)]
    values: ValuesShape,
}

/// A saved playthrough.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ExportedSave {
    /// Slug of the world.
    world: String,
    /// Its name.
    name: String,
    /// When it was saved.
    saved_at: DateTime<Utc>,
    /// The game's own data.
    data: Value,
    /// The lines of each of its talks.
    talks: Vec<Vec<ExportedSavedLine>>,
    /// The notes, summaries and own entries of its notebooks.
    memories: Vec<String>,
    /// The titles and author's notes of its talks.
    notes: Vec<String>,
}

/// A line in a save.
#[derive(Debug, Serialize, ToSchema)]
struct ExportedSavedLine {
    /// Slug of the character who said it; null for the person and for narration.
    #[schema(required = true)]
    character: Option<String>,
    /// `user` or `ai`.
    #[schema(value_type = crate::json::SpeakerRole)]
    role: SpeakerRole,
    /// The words.
    content: String,
    /// When it was said.
    timestamp: DateTime<Utc>,
}

impl ExportedPlaythrough {
    pub(super) fn of(world: &Slug, playthrough: Playthrough, values: ValueMap) -> Self {
        let given = playthrough
            .facts
            .into_iter()
            .filter(|fact| fact.given_at.is_some());
        Self {
            world: world.to_string(),
            given_facts: given.filter_map(|fact| fact.text).collect(),
            values: values.into(),
        }
    }
}

impl ExportedSave {
    /// A save with the texts that it holds: its talks' titles, notes and lines, and what characters remember.
    pub(super) fn of(save: ListedSave, content: SaveContent) -> Self {
        let chat_settings = content
            .chats
            .iter()
            .map(|chat| (chat.title.as_deref(), &chat.options));
        let room_settings = content
            .rooms
            .iter()
            .map(|room| (Some(&*room.state.title), &room.state.options));
        let notes = chat_settings
            .chain(room_settings)
            .flat_map(|(title, options)| [title.unwrap_or_default(), &options.note])
            .filter(|text| !text.is_empty())
            .map(str::to_owned)
            .collect();

        let chats = content.chats.into_iter().map(lines_of_chat);
        let rooms = content.rooms.into_iter().map(lines_of_room);

        let memories = content
            .memories
            .into_iter()
            .flat_map(|memory| [memory.notes, memory.summary]);
        let entries = content.marks.into_iter().filter_map(|(_, mark)| mark.text);

        Self {
            world: save.world.to_string(),
            name: save.name,
            saved_at: save.saved_at,
            data: content.data,
            notes,
            talks: chats.chain(rooms).collect(),
            memories: memories
                .chain(entries)
                .filter(|text| !text.is_empty())
                .collect(),
        }
    }
}

fn lines_of_chat(chat: SavedChat) -> Vec<ExportedSavedLine> {
    chat.lines
        .into_iter()
        .filter(|line| !line.changes.deleted)
        .map(|line| {
            let is_by_character = line.role == SpeakerRole::Ai && !line.changes.plot.is_narration();
            ExportedSavedLine {
                character: is_by_character.then(|| chat.address.to_string()),
                role: line.role,
                content: line.text,
                timestamp: line.at,
            }
        })
        .collect()
}

/// The lines of a saved room that its person heard.
fn lines_of_room(room: SavedRoom) -> Vec<ExportedSavedLine> {
    let person = room.members.iter().find(|member| member.is_person());
    let heard = room.lines.into_iter().filter(|line| {
        !line.changes.deleted && person.is_some_and(|person| line.audience.contains(&person.seat))
    });
    heard
        .map(|line| {
            let character = room
                .members
                .iter()
                .find(|member| member.seat == line.seat)
                .and_then(|member| member.character.as_ref());
            ExportedSavedLine {
                character: character.map(|character| character.slug.to_string()),
                role: line.role,
                content: line.text,
                timestamp: line.at,
            }
        })
        .collect()
}
