//! Parlor's file of one talk: a JSON object whose fields are named as in the export of an account.

use super::{
    CollectedLines, PiecePosition, ReadTranscript, TranscriptError, audience, line_of, name_in,
    narrate,
};
use parlor_cards::Members;
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine, TranscriptSpeaker};
use serde_json::{Value, json};

const CHAT_VERSION: u32 = 1;
/// Earlier releases would give all lines of a room to one character, so they must refuse its file.
const ROOM_VERSION: u32 = 2;

pub(super) fn write(piece: &ChatTranscript, position: PiecePosition) -> String {
    let mut text = if position.is_first {
        opening(piece)
    } else {
        String::new()
    };
    for (index, line) in piece.lines.iter().enumerate() {
        if index > 0 || !position.is_first {
            text.push(',');
        }
        let indented = format!("\n{:#}", message(piece, line)).replace('\n', "\n    ");
        text.push_str(&indented);
    }

    if position.is_last {
        text.push_str("\n  ]\n}\n");
    }
    text
}

/// The file up to the bracket that opens its lines.
fn opening(chat: &ChatTranscript) -> String {
    let mut file = json!({
        "format": "parlor-chat",
        "version": CHAT_VERSION,
        "title": chat.title,
        "character": chat.character(0),
        "person": chat.person,
        "note": chat.note,
        "blank": chat.is_blank,
        "separate": chat.is_separate,
    });
    if chat.is_room {
        file["version"] = json!(ROOM_VERSION);
        file["characters"] = json!(chat.characters);
    }
    let object = format!("{file:#}");
    format!("{},\n  \"lines\": [", object.trim_end_matches(['\n', '}']))
}

/// The JSON of one line. Its speaker's name is written only if the file's header does not imply it.
fn message(chat: &ChatTranscript, line: &TranscriptLine) -> Value {
    let (role, has_own_name) = match line.speaker {
        TranscriptSpeaker::Person => ("user", line.name != chat.person),
        TranscriptSpeaker::Character(_) => ("ai", chat.is_room),
        TranscriptSpeaker::Other => ("other", true),
        TranscriptSpeaker::Narrator => ("ai", false),
    };
    let mut message = json!({ "role": role, "content": line.text, "timestamp": line.at });
    if has_own_name && !line.name.is_empty() {
        message["name"] = json!(line.name);
    }
    for (key, value) in audience::write(&line.audience, chat) {
        message[key] = value;
    }
    if line.speaker == TranscriptSpeaker::Narrator {
        message["narration"] = json!(true);
    }
    if line.is_hidden {
        message["hidden"] = json!(true);
    }
    if !line.versions.is_empty() {
        message["versions"] = json!(line.versions);
        message["chosen"] = json!(line.chosen_version);
    }
    message
}

/// Reads a talk from Parlor's own file. Lines by anybody but the person and the talk's characters become narration.
pub(super) fn read(file: &Members) -> Result<ReadTranscript, TranscriptError> {
    if file
        .get::<u32>("version")
        .is_some_and(|version| version > ROOM_VERSION)
    {
        return Err(TranscriptError::Newer);
    }
    let messages = file.list("lines").ok_or(TranscriptError::Unknown)?;

    let chat = chat_without_lines(file);

    let mut lines = CollectedLines::default();
    let mut by_others = 0;
    for (number, message) in (1..).zip(messages) {
        let message = &Members::of(message).ok_or(TranscriptError::Unknown)?;
        let by = speaker_of(message, number, &chat)?;
        let mut line = TranscriptLine {
            at: message.get("timestamp"),
            is_hidden: message.get("hidden") == Some(true),
            audience: audience::read(message, &chat.characters),
            ..line_of(message, number, by, ["content", "versions", "chosen"])?
        };
        match by {
            TranscriptSpeaker::Person if line.name.is_empty() => line.name.clone_from(&chat.person),
            TranscriptSpeaker::Character(index) => line.name = chat.character(index).to_owned(),
            TranscriptSpeaker::Other => {
                by_others += usize::from(!line.audience.is_whisper);
                narrate(&mut line, number)?;
            }
            _ => {}
        }
        lines.push(line)?;
    }

    let mut read = ReadTranscript {
        chat,
        notes: Vec::new(),
    };
    read.note_count(
        "Messages by other people, or by characters who had left, which become narration under their names",
        by_others,
    );
    read.with_lines(lines)
}

/// Reads the talk's title, members and settings. Only a room's file lists `characters`.
fn chat_without_lines(file: &Members) -> ChatTranscript {
    let mut characters = audience::names_in(file, "characters");
    let is_room = !characters.is_empty();
    if !is_room {
        characters.push(name_in(file, "character"));
    }
    ChatTranscript {
        title: file.string("title"),
        characters,
        is_room,
        person: name_in(file, "person"),
        note: file.text("note"),
        is_separate: file.get("separate").unwrap_or_default(),
        is_blank: file.get("blank").unwrap_or_default(),
        lines: Vec::new(),
    }
}

fn speaker_of(
    message: &Members,
    number: usize,
    chat: &ChatTranscript,
) -> Result<TranscriptSpeaker, TranscriptError> {
    Ok(match message.text("role").as_str() {
        _ if message.get("narration") == Some(true) => TranscriptSpeaker::Narrator,
        "user" => TranscriptSpeaker::Person,
        "ai" if chat.is_room => {
            let name = name_in(message, "name");
            chat.characters
                .iter()
                .position(|character| *character == name)
                .map_or(TranscriptSpeaker::Other, TranscriptSpeaker::Character)
        }
        "ai" => TranscriptSpeaker::Character(0),
        "other" => TranscriptSpeaker::Other,
        _ => {
            let problem = "has a 'role' that is neither \"user\" nor \"ai\"";
            return Err(TranscriptError::Line { number, problem });
        }
    })
}
