//! SillyTavern's file of one chat: a header, which older group chats lack, then one message on each line.

use super::speakers::{Appearance, CastHints, SpeakerTally};
use super::{
    CollectedLines, PiecePosition, ReadTranscript, TEXT_CHARS_MAX, TEXTS_BYTES_MAX,
    TranscriptError, audience, line_of, name_in, narrate,
};
use crate::chat::silly_tavern::{UNUSED, parse_send_date};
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
/// The `api` in the `extra` of a message that the person has written under somebody else's name.
const TYPED: &str = "manual";
/// The key, in a chat's metadata and in a message's `extra`, of what only Parlor reads. SillyTavern keeps it as it is.
const OWN_FIELDS: &str = "parlor";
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

pub(super) fn write(chat: &ChatTranscript, position: PiecePosition) -> String {
    let began = chat
        .lines
        .first()
        .and_then(|line| line.at)
        .unwrap_or_default();
    let mut header = json!({
        "user_name": chat.person,
        "character_name": chat.character(0),
        "create_date": began.format("%Y-%m-%d@%Hh%Mm%Ss").to_string(),
        "chat_metadata": { "note_prompt": chat.note },
    });
    if chat.is_room {
        header["chat_metadata"][OWN_FIELDS] = json!({ "characters": chat.characters });
    }
    let messages = chat.lines.iter().map(|line| message(chat, line));
    let header = position.is_first.then_some(header);
    header
        .into_iter()
        .chain(messages)
        .map(|row| row.to_string() + "\n")
        .collect()
}

/// One line as a SillyTavern message. What that format has no field for goes into `extra`.
fn message(chat: &ChatTranscript, line: &TranscriptLine) -> Value {
    let (name, mut extra) = match line.speaker {
        TranscriptSpeaker::Person if line.name.is_empty() => (chat.person.as_str(), json!({})),
        TranscriptSpeaker::Person => (line.name.as_str(), json!({})),
        TranscriptSpeaker::Character(index) => (chat.character(index), json!({})),
        TranscriptSpeaker::Other => (line.name.as_str(), json!({ "api": TYPED })),
        TranscriptSpeaker::Narrator => ("System", json!({ "type": NARRATOR })),
    };
    let mut own_fields = audience::write(&line.audience, chat);
    if line.audience.is_whisper && line.is_hidden {
        own_fields.insert("hidden".into(), json!(true));
    }
    if !own_fields.is_empty() {
        extra[OWN_FIELDS] = own_fields.into();
    }

    let mut message = json!({
        "name": name,
        "is_user": line.speaker == TranscriptSpeaker::Person,
        // All characters hear every message there, so a whisper is hidden from them.
        "is_system": line.is_hidden || line.audience.is_whisper,
        "send_date": line.at.map(|at| at.to_rfc3339_opts(SecondsFormat::Millis, true)),
        "mes": line.text,
        "extra": extra,
    });
    if chat.is_room && matches!(line.speaker, TranscriptSpeaker::Character(_)) {
        message["original_avatar"] = json!(format!("{name}.png"));
    }
    if !line.versions.is_empty() {
        message["swipes"] = json!(line.versions);
        message["swipe_id"] = json!(line.chosen_version);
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

    let own_fields = header
        .object("chat_metadata")
        .and_then(|metadata| metadata.object(OWN_FIELDS));
    let mut reader = MessageReader {
        seated: audience::names_in(&own_fields.unwrap_or_default(), "characters"),
        ..MessageReader::default()
    };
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
    /// The characters of a room that Parlor has exported. Audiences refer to these.
    seated: Vec<String>,
    notices: usize,
    without_zone: usize,
    with_attachment: usize,
}

impl MessageReader {
    /// Adds the message with this number as a line, unless it is one of SillyTavern's own notices. A character's line
    /// gets the index of its name in `speakers`, which [`Self::finish`] replaces by a seat.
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
        let at = exact.or_else(|| Some(parse_send_date(&date)?.and_utc()));
        // The two differ only if the time was read from a format without a zone.
        self.without_zone += usize::from(at != exact);
        self.with_attachment += usize::from(extra.names().any(|key| ATTACHED.contains(&key)));

        let keys = ["mes", "swipes", "swipe_id"];
        let mut line = line_of(message, number, TranscriptSpeaker::Narrator, keys)?;
        line.at = at;
        let own_fields = extra.object(OWN_FIELDS).unwrap_or_default();
        line.audience = audience::read(&own_fields, &self.seated);
        // A whisper is always exported as hidden, so Parlor's own field says whether it really is.
        line.is_hidden = is_hidden && (!line.audience.is_whisper || own_fields.has("hidden"));
        if line.text.trim().is_empty() {
            return self.lines.push(line);
        }

        if [NARRATOR, COMMENT].contains(&extra.text("type").as_str()) {
            narrate(&mut line, number)?;
        } else if message.get("is_user") == Some(true) {
            line.speaker = TranscriptSpeaker::Person;
            self.speakers.begin_round();
        } else {
            let appearance = Appearance {
                avatar: avatar_of(message),
                is_typed: extra.text("api") == TYPED,
                is_hidden,
            };
            line.speaker = TranscriptSpeaker::Character(self.speakers.count(name, appearance)?);
        }
        self.lines.push(line)
    }

    /// Decides which speakers are the talk's characters, and assembles the talk with notes on what was changed.
    /// `partner` is the name of the character for whom it is imported.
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

        let is_room = !self.seated.is_empty();
        let mut characters = std::mem::take(&mut self.seated);
        let seats: Vec<_> = cast
            .characters
            .into_iter()
            .map(|name| seat_of(name, &mut characters))
            .collect();

        let lines = &mut self.lines.lines;
        let narrated = lines
            .iter()
            .filter(|line| line.speaker == TranscriptSpeaker::Narrator)
            .count();
        seat_speakers(lines, |speaker| {
            cast.character_of[speaker].and_then(|index| seats[index])
        })?;

        // The person may have changed their name. The talk gets the latest one, and the greeting the first.
        let mut names = lines
            .iter()
            .filter(|line| line.speaker == TranscriptSpeaker::Person && !line.name.is_empty())
            .map(|line| line.name.clone());
        let first_name = names
            .next()
            .unwrap_or_else(|| name_in_header(header, "user_name"));
        let chat = ChatTranscript {
            characters,
            is_room,
            person: names.next_back().unwrap_or_else(|| first_name.clone()),
            note: header
                .object("chat_metadata")
                .unwrap_or_default()
                .text("note_prompt"),
            ..ChatTranscript::default()
        };
        if let Some(greeting) = lines.first_mut() {
            fill_in_names(greeting, &chat, &first_name)?;
        }
        if lines.iter().map(TranscriptLine::bytes).sum::<usize>() > TEXTS_BYTES_MAX {
            return Err(TranscriptError::TooLarge);
        }

        let mut read = ReadTranscript {
            chat,
            notes: cast.notes,
        };
        self.note_counts(&mut read, narrated);
        read.notes.extend(settings_left_out(header));
        read.with_lines(self.lines)
    }

    /// Adds a note for each kind of message that was changed or left out. `narrated` counts those of a narrator.
    fn note_counts(&self, read: &mut ReadTranscript, narrated: usize) {
        read.note_count(
            "A narrator's messages and comments, which become narration",
            narrated,
        );
        read.note_count(
            "SillyTavern's own notices, which are left out",
            self.notices,
        );
        read.note_count(
            "Messages whose time has no zone, and is taken as UTC",
            self.without_zone,
        );
        read.note_count(
            "Messages whose attached picture, file or reasoning is left out",
            self.with_attachment,
        );
    }
}

/// Replaces the speaker's index in each character's line by `seat_of_speaker`. A line whose speaker has no seat becomes
/// narration.
fn seat_speakers(
    lines: &mut [TranscriptLine],
    seat_of_speaker: impl Fn(usize) -> Option<usize>,
) -> Result<(), TranscriptError> {
    for (number, line) in (1..).zip(lines) {
        if let TranscriptSpeaker::Character(speaker) = line.speaker {
            match seat_of_speaker(speaker) {
                Some(seat) => line.speaker = TranscriptSpeaker::Character(seat),
                None => narrate(line, number)?,
            }
        }
    }
    Ok(())
}

/// The index of a character among `characters`, to which it is added if it is new. `None` for a nameless character
/// beside others, since a room can't have one.
fn seat_of(name: String, characters: &mut Vec<String>) -> Option<usize> {
    if let Some(index) = characters.iter().position(|character| *character == name) {
        return Some(index);
    }
    if name.is_empty() && !characters.is_empty() {
        return None;
    }
    characters.push(name);
    Some(characters.len() - 1)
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

/// Reads the date forms that don't depend on the zone of the computer that wrote them.
fn exact_time(text: &str) -> Option<DateTime<Utc>> {
    DateTime::parse_from_rfc3339(text)
        .ok()
        .map(|at| at.to_utc())
        .or_else(|| DateTime::from_timestamp_millis(text.parse().ok()?))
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
    person: &str,
) -> Result<(), TranscriptError> {
    let greeter = match greeting.speaker {
        TranscriptSpeaker::Character(index) => chat.character(index),
        _ => chat.character(0),
    };
    let character = Some(greeter).filter(|name| !name.is_empty());
    let person = if person.is_empty() { NAMELESS } else { person };

    let name_bytes = person.len().max(greeter.len());
    for text in greeting.versions.iter_mut().chain([&mut greeting.text]) {
        // The size is checked before the names are filled in, because they can make a text much longer.
        if text.matches("{{").count() * name_bytes > TEXT_CHARS_MAX {
            let problem = "has macros for more than 262,144 characters";
            return Err(TranscriptError::Line { number: 1, problem });
        }
        *text = with_names(text, character, person);
    }
    Ok(())
}
