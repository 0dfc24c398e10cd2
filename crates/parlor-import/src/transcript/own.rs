//! Parlor's file of one chat: a JSON object whose fields are named as in the export of an account.

use super::{CollectedLines, PiecePlace, ReadTranscript, TranscriptError, line_of, name_in};
use parlor_cards::Members;
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine, TranscriptSpeaker};
use serde_json::{Value, json};

const VERSION: u32 = 1;

pub(super) fn write(piece: &ChatTranscript, place: PiecePlace) -> String {
    let mut text = if place.is_first {
        opening(piece)
    } else {
        String::new()
    };
    for (index, line) in piece.lines.iter().enumerate() {
        if index > 0 || !place.is_first {
            text.push(',');
        }
        let indented = format!("\n{:#}", message(line)).replace('\n', "\n    ");
        text.push_str(&indented);
    }

    if place.is_last {
        text.push_str("\n  ]\n}\n");
    }
    text
}

/// The file up to the bracket that opens its lines.
fn opening(chat: &ChatTranscript) -> String {
    let file = json!({
        "format": "parlor-chat",
        "version": VERSION,
        "title": chat.title,
        "character": chat.character(0),
        "person": chat.person,
        "note": chat.note,
        "blank": chat.is_blank,
        "separate": chat.is_separate,
    });
    let object = format!("{file:#}");
    format!("{},\n  \"lines\": [", object.trim_end_matches(['\n', '}']))
}

fn message(line: &TranscriptLine) -> Value {
    let role = if line.by == TranscriptSpeaker::Person {
        "user"
    } else {
        "ai"
    };
    let mut message = json!({ "role": role, "content": line.text, "timestamp": line.at });
    if line.by == TranscriptSpeaker::Narrator {
        message["narration"] = json!(true);
    }
    if line.is_hidden {
        message["hidden"] = json!(true);
    }
    if !line.versions.is_empty() {
        message["versions"] = json!(line.versions);
        message["chosen"] = json!(line.chosen);
    }
    message
}

pub(super) fn read(file: &Members) -> Result<ReadTranscript, TranscriptError> {
    if file
        .get::<u32>("version")
        .is_some_and(|version| version > VERSION)
    {
        return Err(TranscriptError::Newer);
    }
    let messages = file.list("lines").ok_or(TranscriptError::Unknown)?;

    let mut lines = CollectedLines::default();
    for (number, message) in (1..).zip(messages) {
        let message = &Members::of(message).ok_or(TranscriptError::Unknown)?;
        let by = match message.text("role").as_str() {
            _ if message.get("narration") == Some(true) => TranscriptSpeaker::Narrator,
            "user" => TranscriptSpeaker::Person,
            "ai" => TranscriptSpeaker::Character(0),
            _ => {
                let problem = "has a 'role' that is neither \"user\" nor \"ai\"";
                return Err(TranscriptError::Line { number, problem });
            }
        };
        lines.push(TranscriptLine {
            at: message.get("timestamp"),
            is_hidden: message.get("hidden") == Some(true),
            ..line_of(message, number, by, ["content", "versions", "chosen"])?
        })?;
    }

    let chat = ChatTranscript {
        title: file.string("title"),
        characters: vec![name_in(file, "character")],
        person: name_in(file, "person"),
        note: file.text("note"),
        is_separate: file.get("separate").unwrap_or_default(),
        is_blank: file.get("blank").unwrap_or_default(),
        lines: Vec::new(),
    };
    ReadTranscript {
        chat,
        notes: Vec::new(),
    }
    .with_lines(lines)
}
