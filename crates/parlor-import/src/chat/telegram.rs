//! The `result.json` of Telegram Desktop: one chat, or all chats of an account.

use super::ExportMessage;
use super::json::MessageLocation;
use super::objects::{JsonFormat, ObjectContent, RichText, moment, name_or};

/// The name used for a sender whose account was deleted.
const GONE: &str = "Deleted account";

pub(super) struct Telegram;

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct TelegramMessage {
    #[serde(rename = "type")]
    kind: RichText,
    date: RichText,
    from: RichText,
    from_id: RichText,
    text: RichText,
}

impl JsonFormat for Telegram {
    const LOCATION: MessageLocation = MessageLocation::Messages;

    fn read(&mut self, json: &[u8], array: u32) -> serde_json::Result<ObjectContent> {
        let raw: TelegramMessage = serde_json::from_slice(json)?;
        if raw.kind.0 != "message" {
            return Ok(ObjectContent::Notice);
        }
        let id = match raw.from_id.0.as_str() {
            "" => GONE,
            id => id,
        };
        Ok(ObjectContent::Words(ExportMessage {
            thread: array,
            from: name_or(&raw.from.0, id),
            text: raw.text.0,
            at: moment(&raw.date.0),
        }))
    }
}
