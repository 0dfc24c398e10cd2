//! The `result.json` of Telegram Desktop: one chat, or all chats of an account.

use super::json::MessageLocation;
use super::objects::{JsonFormat, ObjectContent, RichText, name_or, parse_timestamp};
use super::{ChatPeople, ExportMessage};

/// The name used for a sender whose account was deleted.
const DELETED_ACCOUNT: &str = "Deleted account";

pub(super) struct Telegram(pub(super) ChatPeople);

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct TelegramMessage {
    #[serde(rename = "type")]
    kind: RichText,
    date: RichText,
    from: RichText,
    from_id: RichText,
    text: RichText,
    actor: RichText,
    forwarded_from: RichText,
    members: Vec<RichText>,
}

impl JsonFormat for Telegram {
    const LOCATION: MessageLocation = MessageLocation::Messages;

    fn read(&mut self, json: &[u8], array: u32) -> serde_json::Result<ObjectContent> {
        let raw: TelegramMessage = serde_json::from_slice(json)?;
        let named = raw.members.iter().chain([&raw.actor, &raw.forwarded_from]);
        self.0.note_names(named.map(|name| name.0.as_str()));
        if raw.kind.0 != "message" {
            return Ok(ObjectContent::Notice);
        }
        let id = match raw.from_id.0.as_str() {
            "" => DELETED_ACCOUNT,
            id => id,
        };
        Ok(ObjectContent::Words(ExportMessage {
            thread: array,
            from: self.0.name_of(&raw.from_id.0, name_or(&raw.from.0, id)),
            text: raw.text.0,
            at: parse_timestamp(&raw.date.0),
        }))
    }
}
