//! SillyTavern's file of one chat: a header, then one message on each line.

use super::{CollectedLines, ReadTranscript, TEXT_CHARS_MAX, TranscriptError, line_of, name_in};
use crate::chat::silly_tavern::{UNUSED, sent};
use chrono::{DateTime, SecondsFormat, Utc};
use parlor_model::card::{Members, with_names};
use parlor_model::nameless::NAMELESS;
use parlor_model::transcript::{ChatTranscript, TranscriptLine, TranscriptSpeaker};
use serde_json::{Value, json};

/// The `type` in the `extra` of a message that nobody has said.
const NARRATOR: &str = "narrator";
/// The keys in `extra` that hold an attachment, or a model's reasoning.
const ATTACHED: [&str; 6] = ["image", "video", "media", "file", "files", "reasoning"];

pub(super) fn write(chat: &ChatTranscript) -> String {
    let began = chat
        .lines
        .first()
        .and_then(|line| line.at)
        .unwrap_or_default();
    let header = json!({
        "user_name": chat.person,
        "character_name": chat.character,
        "create_date": began.format("%Y-%m-%d@%Hh%Mm%Ss").to_string(),
        "chat_metadata": { "note_prompt": chat.note },
    });
    let messages = chat.lines.iter().map(|line| message(chat, line));
    let rows = [header].into_iter().chain(messages);
    rows.map(|row| row.to_string() + "\n").collect()
}

fn message(chat: &ChatTranscript, line: &TranscriptLine) -> Value {
    let (name, extra) = match line.by {
        TranscriptSpeaker::Person => (chat.person.as_str(), json!({})),
        TranscriptSpeaker::Character => (chat.character.as_str(), json!({})),
        TranscriptSpeaker::Narrator => ("System", json!({ "type": NARRATOR })),
    };
    let mut message = json!({
        "name": name,
        "is_user": line.by == TranscriptSpeaker::Person,
        "is_system": false,
        "send_date": line.at.map(|at| at.to_rfc3339_opts(SecondsFormat::Millis, true)),
        "mes": line.text,
        "extra": extra,
    });
    if !line.versions.is_empty() {
        message["swipes"] = json!(line.versions);
        message["swipe_id"] = json!(line.chosen);
    }
    message
}

pub(super) fn read(
    first: Members,
    rest: impl Iterator<Item = Members>,
) -> Result<ReadTranscript, TranscriptError> {
    let (header, first) = if first.has("mes") {
        (Members::default(), Some(first))
    } else {
        (first, None)
    };
    let messages = first.into_iter().chain(rest);

    let mut lines = CollectedLines::default();
    let mut read = ReadTranscript::default();
    let chat = &mut read.chat;
    chat.note = header
        .object("chat_metadata")
        .unwrap_or_default()
        .text("note_prompt");

    let mut hidden = 0;
    let mut without_zone = 0;
    let mut with_attachment = 0;
    for (number, message) in (1..).zip(messages) {
        let message = &message;
        // SillyTavern shows these to its user, but not to the model.
        if message.get("is_system") == Some(true) {
            hidden += 1;
            continue;
        }

        let by = speaker_of(message);
        let name = name_in(message, "name");
        match by {
            TranscriptSpeaker::Person if chat.person.is_empty() => chat.person = name,
            TranscriptSpeaker::Character if chat.character.is_empty() => chat.character = name,
            TranscriptSpeaker::Character if !name.is_empty() && name != chat.character => {
                return Err(TranscriptError::Group(chat.character.clone(), name));
            }
            _ => {}
        }

        let date = message.text("send_date");
        let exact = exact_time(&date);
        let at = exact.or_else(|| Some(sent(&date)?.and_utc()));
        without_zone += usize::from(at != exact);
        with_attachment += usize::from(has_attachment(message));
        let line = line_of(message, number, by, ["mes", "swipes", "swipe_id"])?;
        lines.push(TranscriptLine { at, ..line })?;
    }

    name_speakers(chat, &header);
    if let Some(greeting) = lines.lines.first_mut() {
        fill_in_names(greeting, chat)?;
    }

    read.count("Hidden and system messages, which are left out", hidden);
    read.count(
        "Messages whose time has no zone, and is taken as UTC",
        without_zone,
    );
    read.count(
        "Messages whose attached picture, file or reasoning is left out",
        with_attachment,
    );
    read.with_lines(lines)
}

fn has_attachment(message: &Members) -> bool {
    let extra = message.object("extra").unwrap_or_default();
    extra.names().any(|name| ATTACHED.contains(&name))
}

fn speaker_of(message: &Members) -> TranscriptSpeaker {
    if message
        .object("extra")
        .is_some_and(|extra| extra.text("type") == NARRATOR)
    {
        TranscriptSpeaker::Narrator
    } else if message.get("is_user") == Some(true) {
        TranscriptSpeaker::Person
    } else {
        TranscriptSpeaker::Character
    }
}

/// Reads the date forms that don't depend on the zone of the computer that wrote them.
fn exact_time(text: &str) -> Option<DateTime<Utc>> {
    let zoned = DateTime::parse_from_rfc3339(text)
        .ok()
        .map(|at| at.to_utc());
    zoned.or_else(|| DateTime::from_timestamp_millis(text.parse().ok()?))
}

/// Takes from the header the names that no message has.
fn name_speakers(chat: &mut ChatTranscript, header: &Members) {
    for (name, key) in [
        (&mut chat.person, "user_name"),
        (&mut chat.character, "character_name"),
    ] {
        if name.is_empty() && header.text(key) != UNUSED {
            *name = name_in(header, key);
        }
    }
}

/// SillyTavern stores a greeting with its macros.
fn fill_in_names(
    greeting: &mut TranscriptLine,
    chat: &ChatTranscript,
) -> Result<(), TranscriptError> {
    let character = Some(chat.character.as_str()).filter(|name| !name.is_empty());
    let person = if chat.person.is_empty() {
        NAMELESS
    } else {
        &chat.person
    };

    let name_bytes = person.len().max(chat.character.len());
    for text in greeting.versions.iter_mut().chain([&mut greeting.text]) {
        if text.matches("{{").count() * name_bytes > TEXT_CHARS_MAX {
            let problem = "has macros for more than 262,144 characters";
            return Err(TranscriptError::Line { number: 1, problem });
        }
        *text = with_names(text, character, person);
    }
    Ok(())
}
