//! Detects a file's format from its beginning.

use super::{ChatFormat, ImportError, own, plain, whatsapp};
use parlor_model::files::encoding;

/// How many lines are searched for a message's date.
const LINES_LOOKED_AT: usize = 50;

/// Detects the format from the beginning of a file. An error says what the file is (if recognisable) and what to do.
pub fn detect(head: &[u8]) -> Result<ChatFormat, ImportError> {
    refuse_archive(head)?;
    format_of(&encoding::skim(head))
}

pub(super) fn refuse_archive(head: &[u8]) -> Result<(), ImportError> {
    if head.starts_with(b"PK\x03\x04") {
        return Err(ImportError::Unknown(
            "this is a zip archive: unpack it, and give the .txt, .xml, .html or .json inside",
        ));
    }
    Ok(())
}

/// Like [`detect`], but for decoded text.
pub(super) fn format_of(head: &str) -> Result<ChatFormat, ImportError> {
    let head = head.trim_start();
    if head.is_empty() {
        return Err(ImportError::Unknown(
            "not a known export: it is empty, export the chat again",
        ));
    }

    match head.as_bytes().first() {
        Some(b'<') => {
            if let Some(format) = markup_format(head) {
                return format.map_err(ImportError::Unknown);
            }
        }
        Some(b'{' | b'[') => {
            let format = json_format(head);
            // Telegram is recognised only by keys that other programs also use.
            let is_uncertain = matches!(format, None | Some(ChatFormat::Telegram));
            if is_uncertain && let Some(message) = unsupported_json(head) {
                return Err(ImportError::Unknown(message));
            }
            if let Some(format) = format {
                return Ok(format);
            }
        }
        _ => {}
    }

    let is_exporters_text = head.starts_with("====") && head.contains("\nGuild: ");
    if is_exporters_text || head.starts_with("AuthorID,Author,Date,Content") {
        return Err(ImportError::Unknown(
            "this export of DiscordChatExporter is for people to read: export the channel again as JSON or HTML",
        ));
    }

    let lines = head.split(['\n', '\r']).filter(|line| !line.is_empty());
    if own::is_document(head) {
        Ok(ChatFormat::Parlor)
    } else if lines.take(LINES_LOOKED_AT).any(whatsapp::is_message) {
        Ok(ChatFormat::WhatsApp)
    } else if plain::looks_plain(head) {
        Ok(ChatFormat::Plain)
    } else {
        Err(ImportError::Unknown(
            "not a known export: give one from WhatsApp (.txt), Telegram, Messenger, Instagram, Discord, Signal, Slack, \
             SillyTavern, SMS Backup & Restore (.xml) or Parlor itself, or lines of the form 'name: text'",
        ))
    }
}

/// The format of an XML or HTML file, or an error message for a page of an unknown program.
fn markup_format(head: &str) -> Option<Result<ChatFormat, &'static str>> {
    if head.contains("<smses") {
        Some(Ok(ChatFormat::Sms))
    } else if head.contains("chatlog__") || head.contains("DiscordChatExporter") {
        Some(Ok(ChatFormat::Discord))
    } else if head.contains("page_wrap")
        || head.contains("class=\"history\"")
        || head.contains("<title>Exported Data</title>")
    {
        Some(Ok(ChatFormat::Telegram))
    } else if head.contains("<html")
        || head.contains("<!DOCTYPE html")
        || head.contains("<!doctype html")
    {
        Some(Err(
            "this page is not from a known program: export the chat again as JSON instead of HTML",
        ))
    } else {
        head.contains("<?xml").then_some(Ok(ChatFormat::Sms))
    }
}

/// Returns an error message if the file is a known export that Parlor does not support.
fn unsupported_json(head: &str) -> Option<&'static str> {
    let has = |key: &str| head.contains(&format!("\"{key}\":"));
    if has("from_id") {
        // This key belongs to Telegram, which is supported.
        None
    } else if has("mapping") && has("create_time") {
        Some(
            "this is an export of ChatGPT, which is not read: write the talk as lines of 'name: text'",
        )
    } else if has("chat_messages") {
        Some(
            "this is an export of Claude, which is not read: write the talk as lines of 'name: text'",
        )
    } else if has("histories") || (has("turns") && has("candidates")) {
        Some(
            "this is an export of Character.AI, which is not read: write the talk as lines of 'name: text'",
        )
    } else if has("role") && has("content") {
        Some(
            "these are messages in OpenAI's format, which is not read: write them as lines of 'name: text'",
        )
    } else {
        None
    }
}

/// Checks the keys unique to one program before those that several use.
fn json_format(head: &str) -> Option<ChatFormat> {
    const KEYS: [(&[&str], ChatFormat); 13] = [
        (&["conversationId", "createdAt"], ChatFormat::Parlor),
        (&["chat_metadata"], ChatFormat::SillyTavern),
        (&["is_user", "mes"], ChatFormat::SillyTavern),
        (&["user_name", "character_name"], ChatFormat::SillyTavern),
        (&["backupTimeMs"], ChatFormat::Signal),
        (&["chatItem"], ChatFormat::Signal),
        (&["sender", "body", "reactions"], ChatFormat::Signal),
        (&["sender_name"], ChatFormat::Messenger),
        (&["participants"], ChatFormat::Messenger),
        (&["guild", "channel"], ChatFormat::Discord),
        (&["personal_information"], ChatFormat::Telegram),
        (&["messages"], ChatFormat::Telegram),
        (&["chats"], ChatFormat::Telegram),
    ];
    if head.starts_with('[') && has_quoted(head, &["ts", "type"]) {
        return Some(ChatFormat::Slack);
    }
    if let Some((_, format)) = KEYS.iter().find(|(keys, _)| has_quoted(head, keys)) {
        return Some(*format);
    }
    // A full Telegram account export starts with contacts, which may be longer than the part examined.
    (has_quoted(head, &["about"]) && head.contains("Telegram")).then_some(ChatFormat::Telegram)
}

/// True if each of `keys` occurs in double quotes.
fn has_quoted(head: &str, keys: &[&str]) -> bool {
    keys.iter().all(|key| head.contains(&format!("\"{key}\"")))
}
