//! SillyTavern's file of one chat: a header, which older group chats lack, then one message on each line.

use super::speakers::{Appearance, CastHints, SpeakerTally, is_narrator};
use super::{
    CollectedLines, PiecePlace, ReadTranscript, TEXT_CHARS_MAX, TEXTS_BYTES_MAX, TranscriptError,
    check_text, line_of, name_in,
};
use crate::chat::silly_tavern::{UNUSED, sent};
use chrono::{DateTime, SecondsFormat, Utc};
use parlor_cards::{Members, with_names};
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine, TranscriptSpeaker};
use parlor_model::text::nameless::NAMELESS;
use serde_json::{Value, json};

/// The `type` in the `extra` of a message that nobody has said.
const NARRATOR: &str = "narrator";
/// The `type` of a remark that the person has written for themselves.
const COMMENT: &str = "comment";
/// The name under which the program shows its help and other notices.
const PROGRAM: &str = "SillyTavern System";
/// The settings of a chat that shape its prompts there, and that a talk doesn't have.
const CHAT_SETTINGS: [(&str, &str); 6] = [
    ("scenario", "scenario"),
    ("system_prompt", "system prompt"),
    ("mes_example", "examples"),
    ("world_info", "lorebook"),
    ("variables", "variables"),
    ("script_injects", "injected prompts"),
];
/// The keys in `extra` that hold an attachment, or a model's reasoning.
const ATTACHED: [&str; 6] = ["image", "video", "media", "file", "files", "reasoning"];

pub(super) fn write(chat: &ChatTranscript, place: PiecePlace) -> String {
    let began = chat
        .lines
        .first()
        .and_then(|line| line.at)
        .unwrap_or_default();
    let header = json!({
        "user_name": chat.person,
        "character_name": chat.character(0),
        "create_date": began.format("%Y-%m-%d@%Hh%Mm%Ss").to_string(),
        "chat_metadata": { "note_prompt": chat.note },
    });
    let messages = chat.lines.iter().map(|line| message(chat, line));
    let rows = place.is_first.then_some(header).into_iter().chain(messages);
    rows.map(|row| row.to_string() + "\n").collect()
}

fn message(chat: &ChatTranscript, line: &TranscriptLine) -> Value {
    let (name, extra) = match line.by {
        TranscriptSpeaker::Person => (chat.person.as_str(), json!({})),
        TranscriptSpeaker::Character(index) => (chat.character(index), json!({})),
        TranscriptSpeaker::Narrator => ("System", json!({ "type": NARRATOR })),
    };
    let mut message = json!({
        "name": name,
        "is_user": line.by == TranscriptSpeaker::Person,
        "is_system": line.is_hidden,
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
    partner: &str,
) -> Result<ReadTranscript, TranscriptError> {
    let (header, first) = if first.has("mes") {
        (Members::default(), Some(first))
    } else {
        (first, None)
    };

    let mut reader = MessageReader::default();
    for (number, message) in (1..).zip(first.into_iter().chain(rest)) {
        reader.read(&message, number)?;
    }
    reader.finish(&header, partner)
}

#[derive(Default)]
struct MessageReader {
    /// Until the whole file is read, a character's index in these lines refers to `speakers`.
    lines: CollectedLines,
    speakers: SpeakerTally,
    person: String,
    notices: usize,
    by_other_persona: usize,
    without_zone: usize,
    with_attachment: usize,
}

impl MessageReader {
    fn read(&mut self, message: &Members, number: usize) -> Result<(), TranscriptError> {
        let name = name_in(message, "name");
        let is_hidden = message.get("is_system") == Some(true);
        if is_hidden && (name == PROGRAM || !message.has("mes")) {
            self.notices += 1;
            return Ok(());
        }

        let extra = message.object("extra").unwrap_or_default();
        let date = message.text("send_date");
        let exact = exact_time(&date);
        let at = exact.or_else(|| Some(sent(&date)?.and_utc()));
        self.without_zone += usize::from(at != exact);
        self.with_attachment += usize::from(extra.names().any(|key| ATTACHED.contains(&key)));

        let keys = ["mes", "swipes", "swipe_id"];
        let mut line = line_of(message, number, TranscriptSpeaker::Narrator, keys)?;
        line.at = at;
        line.is_hidden = is_hidden;
        if line.text.trim().is_empty() {
            return self.lines.push(line);
        }

        if [NARRATOR, COMMENT].contains(&extra.text("type").as_str()) {
            narrate(&mut line, &name, number)?;
        } else if message.get("is_user") == Some(true) {
            line.by = TranscriptSpeaker::Person;
            self.note_person(name);
        } else {
            let appearance = Appearance {
                avatar: avatar_of(message),
                is_typed: extra.text("api") == "manual",
                is_hidden,
            };
            line.by = TranscriptSpeaker::Character(self.speakers.count(name, appearance)?);
        }
        self.lines.push(line)
    }

    fn note_person(&mut self, name: String) {
        self.speakers.begin_round();
        if self.person.is_empty() {
            self.person = name;
        } else if !name.is_empty() && name != self.person {
            self.by_other_persona += 1;
        }
    }

    fn finish(
        mut self,
        header: &Members,
        partner: &str,
    ) -> Result<ReadTranscript, TranscriptError> {
        let in_header = name_in_header(header, "character_name");
        let cast = self.speakers.cast(CastHints {
            has_header: !header.is_empty(),
            in_header: &in_header,
            partner,
        });
        let lines = &mut self.lines.lines;
        let narrated = lines
            .iter()
            .filter(|line| line.by == TranscriptSpeaker::Narrator)
            .count();
        for (number, line) in (1..).zip(lines.iter_mut()) {
            if let TranscriptSpeaker::Character(speaker) = line.by {
                match cast.character_of[speaker] {
                    Some(index) => line.by = TranscriptSpeaker::Character(index),
                    None => narrate(line, self.speakers.name(speaker), number)?,
                }
            }
        }

        if self.person.is_empty() {
            self.person = name_in_header(header, "user_name");
        }
        let chat = ChatTranscript {
            characters: cast.characters,
            person: self.person,
            note: header
                .object("chat_metadata")
                .unwrap_or_default()
                .text("note_prompt"),
            ..ChatTranscript::default()
        };
        if let Some(greeting) = lines.first_mut() {
            fill_in_names(greeting, &chat)?;
        }
        if lines.iter().map(TranscriptLine::bytes).sum::<usize>() > TEXTS_BYTES_MAX {
            return Err(TranscriptError::TooLarge);
        }

        let mut read = ReadTranscript {
            chat,
            notes: cast.notes,
        };
        read.count(
            "A narrator's messages and comments, which become narration",
            narrated,
        );
        read.count(
            "SillyTavern's own notices, which are left out",
            self.notices,
        );
        read.count(
            "Messages that you wrote under a further name, which is not kept",
            self.by_other_persona,
        );
        read.count(
            "Messages whose time has no zone, and is taken as UTC",
            self.without_zone,
        );
        read.count(
            "Messages whose attached picture, file or reasoning is left out",
            self.with_attachment,
        );
        read.notes.extend(settings_left_out(header));
        read.with_lines(self.lines)
    }
}

fn settings_left_out(header: &Members) -> Option<String> {
    let metadata = header.object("chat_metadata")?;
    let names: Vec<_> = CHAT_SETTINGS
        .into_iter()
        .filter(|(key, _)| metadata.names().any(|name| name == *key))
        .map(|(_, name)| name)
        .collect();
    (!names.is_empty()).then(|| format!("The chat's own settings are left out: {}. Put what you need into the author's note or the card.", names.join(", ")))
}

fn avatar_of(message: &Members) -> Option<String> {
    ["original_avatar", "force_avatar"]
        .into_iter()
        .map(|key| name_in(message, key))
        .find(|avatar| !avatar.is_empty())
}

/// Turns a line into narration that begins with its speaker's name, unless that is just a word for the narrator.
fn narrate(line: &mut TranscriptLine, name: &str, number: usize) -> Result<(), TranscriptError> {
    line.by = TranscriptSpeaker::Narrator;
    if name.is_empty() || is_narrator(name) {
        return Ok(());
    }

    // A prompt would take a name with a colon for a forged turn, and change it into an address.
    line.text = format!("{name} — {}", line.text);
    if let Some(chosen) = line.versions.get_mut(line.chosen) {
        chosen.clone_from(&line.text);
    }
    check_text(&line.text, number)
}

/// Reads the date forms that don't depend on the zone of the computer that wrote them.
fn exact_time(text: &str) -> Option<DateTime<Utc>> {
    let zoned = DateTime::parse_from_rfc3339(text)
        .ok()
        .map(|at| at.to_utc());
    zoned.or_else(|| DateTime::from_timestamp_millis(text.parse().ok()?))
}

fn name_in_header(header: &Members, key: &str) -> String {
    Some(name_in(header, key))
        .filter(|name| name != UNUSED)
        .unwrap_or_default()
}

/// SillyTavern stores a greeting with its macros.
fn fill_in_names(
    greeting: &mut TranscriptLine,
    chat: &ChatTranscript,
) -> Result<(), TranscriptError> {
    let greeter = match greeting.by {
        TranscriptSpeaker::Character(index) => chat.character(index),
        _ => chat.character(0),
    };
    let character = Some(greeter).filter(|name| !name.is_empty());
    let person = if chat.person.is_empty() {
        NAMELESS
    } else {
        &chat.person
    };

    let name_bytes = person.len().max(greeter.len());
    for text in greeting.versions.iter_mut().chain([&mut greeting.text]) {
        if text.matches("{{").count() * name_bytes > TEXT_CHARS_MAX {
            let problem = "has macros for more than 262,144 characters";
            return Err(TranscriptError::Line { number: 1, problem });
        }
        *text = with_names(text, character, person);
    }
    Ok(())
}
