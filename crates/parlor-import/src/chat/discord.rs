//! The JSON of DiscordChatExporter.

use super::ExportMessage;
use super::json::MessageLocation;
use super::objects::{JsonFormat, ObjectContent, RichText, moment, name_or};

pub(super) struct Discord;

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct DiscordMessage {
    #[serde(rename = "type")]
    kind: RichText,
    timestamp: RichText,
    content: RichText,
    author: Author,
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Author {
    name: RichText,
    nickname: RichText,
}

impl JsonFormat for Discord {
    const LOCATION: MessageLocation = MessageLocation::Messages;

    fn read(&mut self, json: &[u8], array: u32) -> serde_json::Result<ObjectContent> {
        let raw: DiscordMessage = serde_json::from_slice(json)?;
        if !matches!(raw.kind.0.as_str(), "" | "Default" | "Reply" | "0" | "19") {
            return Ok(ObjectContent::Notice);
        }
        Ok(ObjectContent::Words(ExportMessage {
            thread: array,
            from: name_or(&raw.author.nickname.0, &raw.author.name.0),
            text: raw.content.0,
            at: moment(&raw.timestamp.0),
        }))
    }
}
