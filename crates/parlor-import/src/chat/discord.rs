//! The JSON of DiscordChatExporter.

use super::json::MessageLocation;
use super::objects::{JsonFormat, ObjectContent, RichText, name_or, parse_timestamp};
use super::{ChatPeople, ExportMessage};

pub(super) struct Discord(pub(super) ChatPeople);

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct DiscordMessage {
    #[serde(rename = "type")]
    kind: RichText,
    timestamp: RichText,
    content: RichText,
    author: Author,
    mentions: Vec<Author>,
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Author {
    id: RichText,
    #[serde(rename = "isBot")]
    is_bot: bool,
    name: RichText,
    nickname: RichText,
}

impl JsonFormat for Discord {
    const LOCATION: MessageLocation = MessageLocation::Messages;

    fn read(&mut self, json: &[u8], array: u32) -> serde_json::Result<ObjectContent> {
        let raw: DiscordMessage = serde_json::from_slice(json)?;
        for person in raw.mentions.iter().chain([&raw.author]) {
            self.0.note_names([&*person.nickname.0, &*person.name.0]);
        }
        // 0 and 19 are Discord's numbers for a default message and a reply.
        if !matches!(raw.kind.0.as_str(), "" | "Default" | "Reply" | "0" | "19") {
            return Ok(ObjectContent::Notice);
        }
        let name = name_or(&raw.author.nickname.0, &raw.author.name.0);
        let mut id = raw.author.id.0;
        // All characters that post through one webhook share its id, so the name has to tell them apart.
        if raw.author.is_bot {
            id += &name;
        }
        Ok(ObjectContent::Words(ExportMessage {
            thread: array,
            from: self.0.name_of(&id, name),
            text: raw.content.0,
            at: parse_timestamp(&raw.timestamp.0),
        }))
    }
}
