//! Messages of Facebook and Instagram as Meta gives them out: `message_1.json` in "Download your information", and
//! the files of end-to-end encrypted chats.

use super::json::MessageLocation;
use super::objects::{ObjectContent, RichText, Shape, from_milliseconds};
use unicode_normalization::UnicodeNormalization;

/// Meta's JSON.
pub(super) struct Messenger;

/// A message as the files have it; the keys of encrypted chats are the second ones.
#[derive(serde::Deserialize)]
struct MessengerMessage {
    #[serde(rename = "type", default)]
    kind: RichText,
    #[serde(alias = "senderName", default)]
    sender_name: RichText,
    #[serde(alias = "timestamp", default)]
    timestamp_ms: RichText,
    #[serde(alias = "text", default)]
    content: RichText,
    #[serde(alias = "isUnsent", default)]
    is_unsent: bool,
    /// There where a link or a post was sent; the words may be the program's then.
    share: Option<serde::de::IgnoredAny>,
}

impl Shape for Messenger {
    const PLACE: MessageLocation = MessageLocation::Messages;

    fn read(&mut self, json: &[u8], array: u32) -> serde_json::Result<ObjectContent> {
        let raw: MessengerMessage = serde_json::from_slice(json)?;
        let kind = raw.kind.0.to_lowercase();
        let is_words = matches!(
            kind.as_str(),
            "" | "generic" | "share" | "text" | "link" | "media"
        );
        let (from, mut text) = (mended(raw.sender_name.0), mended(raw.content.0));
        if raw.is_unsent || !is_words || is_reaction(&text) {
            return Ok(ObjectContent::Notice);
        }
        // "Ann sent an attachment."
        let is_about_sender = !from.is_empty() && text.starts_with(&from) && text.ends_with('.');
        if raw.share.is_some() && is_about_sender {
            text.clear();
        }
        Ok(ObjectContent::Words {
            thread: array,
            from: [from, String::new()],
            text,
            at: from_milliseconds(&raw.timestamp_ms.0),
        })
    }
}

/// Instagram tells of a heart as of a message.
fn is_reaction(text: &str) -> bool {
    let text = text.trim_end();
    text == "Liked a message" || text.starts_with("Reacted ") && text.ends_with(" to your message")
}

/// Meta writes each byte of UTF-8 as a character of its own ("Ã©" for "é"). What can't have come about so stays.
fn mended(text: String) -> String {
    if text.is_ascii() {
        return text;
    }
    let bytes: Result<Vec<u8>, _> = text.nfc().map(|c| u8::try_from(u32::from(c))).collect();
    bytes
        .ok()
        .and_then(|bytes| String::from_utf8(bytes).ok())
        .unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn broken_utf_8_is_mended_and_nothing_else() {
        for (text, right) in [
            ("caf\u{c3}\u{a9} \u{f0}\u{9f}\u{98}\u{80}", "café 😀"),
            ("café", "café"),
            ("schön 😀", "schön 😀"),
            ("plain", "plain"),
        ] {
            assert_eq!(mended(text.to_owned()), right);
        }
    }
}
