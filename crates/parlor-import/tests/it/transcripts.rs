//! The file of one chat is read whole, or refused with its cause.

use parlor_import::transcript::{PiecePosition, ReadTranscript, TranscriptFile, read_transcript};
use parlor_model::talks::transcript::{ChatTranscript, TranscriptSpeaker};
use serde_json::{Value, json};

fn tavern(messages: &[Value]) -> String {
    let header = json!({ "user_name": "Ann", "character_name": "Orla", "chat_metadata": {} });
    let rows = [&header].into_iter().chain(messages);
    rows.map(|row| row.to_string() + "\n").collect()
}

fn by(name: &str, words: &str) -> Value {
    json!({ "name": name, "is_user": name == "Ann", "send_date": 1_717_600_327_000_u64, "mes": words })
}

fn written_line_by_line(format: TranscriptFile, chat: &ChatTranscript) -> String {
    let pieces = chat.lines.iter().enumerate().map(|(index, line)| {
        let piece = ChatTranscript {
            lines: vec![line.clone()],
            ..chat.clone()
        };
        format.write(
            &piece,
            PiecePosition {
                is_first: index == 0,
                is_last: index + 1 == chat.lines.len(),
            },
        )
    });
    pieces.collect()
}

fn read(file: &str) -> ReadTranscript {
    read_transcript(file.as_bytes(), "Orla").unwrap()
}

#[test]
fn encodings_line_ends_and_empty_rows_make_no_difference() {
    let file = tavern(&[by("Orla", "Grüß dich, {{user}}."), by("Ann", "Hello.")]);
    let clean = read(&file);
    assert_eq!(clean.chat.lines[0].text, "Grüß dich, Ann.");

    let marked = format!("\u{feff}{}", file.replace('\n', "\r\n\r\n"));
    let utf_16: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(read(&marked), clean);
    assert_eq!(read_transcript(&utf_16, "Orla").unwrap(), clean);
}

#[test]
fn whatever_is_left_out_or_assumed_is_noted() {
    let swipes = Vec::from_iter((0..25).map(|number| format!("Try {number}.")));
    let ReadTranscript { chat, notes } = read(&tavern(&[
        json!({ "name": "Orla", "send_date": "June 5, 2024 3:12pm", "mes": "Try 2.", "swipes": swipes, "swipe_id": 2 }),
        json!({ "name": "SillyTavern System", "is_system": true, "mes": "Help." }),
        json!({ "name": "System", "send_date": "5. Juni", "mes": "It rains.", "extra": { "type": "narrator" } }),
        by("Ann", " "),
    ]));

    let [answer, narration] = &chat.lines[..] else {
        panic!("{chat:?}");
    };
    assert_eq!(
        (
            answer.versions.len(),
            &*answer.versions[answer.chosen_version]
        ),
        (20, "Try 2.")
    );
    assert_eq!(narration.speaker, TranscriptSpeaker::Narrator);
    assert_eq!(
        notes,
        [
            "A narrator's messages and comments, which become narration: 1.",
            "SillyTavern's own notices, which are left out: 1.",
            "Messages whose time has no zone, and is taken as UTC: 1.",
            "Messages without text, which are left out: 1.",
            "Messages that keep only their latest versions (at most 20, with 512 KiB): 1.",
            "Messages without a readable date, which get that of a neighbour or today's: 1.",
        ]
    );
}

#[test]
fn attachments_that_are_left_out_are_counted() {
    let with = |extra| json!({ "name": "Orla", "mes": "Look.", "extra": extra });
    let file = tavern(&[
        with(json!({ "image": "a.png" })),
        with(json!({ "reasoning": "", "media": [] })),
    ]);
    let notes = read_transcript(file.as_bytes(), "Orla").unwrap().notes;
    assert!(
        notes
            .iter()
            .any(|note| note.ends_with("reasoning is left out: 1.")),
        "{notes:?}"
    );
}

#[test]
fn a_refusal_names_its_cause() {
    let whole = tavern(&[by("Ann", "Hello.")]);
    for (file, cause) in [
        (String::new(), "not a chat"),
        (whole[..whole.len() - 4].to_owned(), "damaged or incomplete"),
        (tavern(&[]), "no messages"),
        (
            tavern(&Vec::from_iter(
                (0..201).map(|n| by(&format!("C{n}"), "Hi.")),
            )),
            "more than 200 speakers",
        ),
        (
            tavern(&[by("Ann", "Hi."), json!({ "name": "Orla" })]),
            "message 2 has no readable text",
        ),
        (tavern(&[by("Ann", "a\0b")]), "NUL"),
        (
            tavern(&vec![by("Ann", "Hi."); 20_001]),
            "at most 20,000 messages",
        ),
        (
            json!({ "name": "Orla", "first_mes": "Hi." }).to_string(),
            "a character card",
        ),
        (
            json!({ "account": {}, "sessions": [] }).to_string(),
            "a whole account",
        ),
        (
            json!({ "version": 3, "character": "Orla", "lines": [] }).to_string(),
            "newer version",
        ),
    ] {
        let refusal = read_transcript(file.as_bytes(), "Orla")
            .unwrap_err()
            .to_string();
        assert!(refusal.contains(cause), "{refusal}");
    }
}

/// A file with one message for each word. `Name!` is sent with `/sendas`, and `Name@a` has the avatar `a`.
fn spoken_by(in_header: Option<&str>, speakers: &str) -> String {
    let mut rows =
        Vec::from_iter(in_header.map(|name| json!({ "user_name": "Ann", "character_name": name })));
    for speaker in speakers.split(' ') {
        let (name, avatar) = speaker.split_once('@').unwrap_or((speaker, ""));
        let mut message = by(name.trim_end_matches('!'), "Hi.");
        message["original_avatar"] = json!(avatar);
        if name.ends_with('!') {
            message["extra"] = json!({ "api": "manual" });
        }
        rows.push(message);
    }
    rows.iter().map(|row| row.to_string() + "\n").collect()
}

/// Who has each line once the file is read, with a dash for the narrator.
fn speakers_in(file: &str) -> String {
    let chat = read(file).chat;
    let names = chat.lines.iter().map(|line| match line.speaker {
        TranscriptSpeaker::Person => chat.person.as_str(),
        TranscriptSpeaker::Character(index) => chat.character(index),
        TranscriptSpeaker::Other | TranscriptSpeaker::Narrator => "-",
    });
    Vec::from_iter(names).join(" ")
}

#[test]
fn a_stray_speaker_becomes_narration_under_their_name() {
    for (in_header, speakers, expected) in [
        ("unused", "Orla Cor! Ann Cor! Orla!", "Orla - Ann - Orla"),
        ("unused", "Orla Cor@c Ann Cor@c", "Orla - Ann -"),
        ("unused", "Orla Orla Orla Ann Cor", "Orla Orla Orla Ann -"),
        ("unused", "Cor! Ann", "- Ann"),
        ("Orla", "Cor Orla Ann", "- Orla Ann"),
        ("Narrator", "Narrator Ann Bo Cor!", "- Ann Bo -"),
        ("unused", "Narrator Ann Cor!", "Narrator Ann -"),
    ] {
        let file = spoken_by(Some(in_header), speakers);
        assert_eq!(speakers_in(&file), expected, "{speakers}");

        let ReadTranscript { chat, notes } = read(&file);
        assert!(chat.lines.iter().any(|line| line.text == "Cor — Hi."));
        assert!(notes.concat().contains("by Cor, which become narration"));
    }
}

#[test]
fn a_renamed_character_is_no_group() {
    for (speakers, expected) in [
        ("Bo Ann Bo Ann Cy Ann Cy", "Cy Ann Cy Ann Cy Ann Cy"),
        ("Bo Ann Bo Ann Orla", "Orla Ann Orla Ann Orla"),
        ("Bo@b Ann Cy@b", "Cy Ann Cy"),
    ] {
        let file = spoken_by(Some("unused"), speakers);
        assert_eq!(speakers_in(&file), expected);
        assert!(read(&file).notes[0].contains("by Bo, which is taken as an earlier name"));
    }
}

#[test]
fn a_group_keeps_its_speakers_with_or_without_a_header() {
    for (speakers, expected) in [
        ("Orla@o Ann Orla@o Orla@o Bo@b", "Orla Ann Orla Orla Bo"),
        ("Bo@b Ann Bo@b Ann Cy@c Ann Cy@c", "Bo Ann Bo Ann Cy Ann Cy"),
        ("Narrator@n Bo@b Cor! Bo!", "Narrator Bo - Bo"),
        ("Orla Bo Ann Bo Orla Cy", "Orla Bo Ann Bo Orla Cy"),
    ] {
        for in_header in [None, Some("unused"), Some("Orla")] {
            assert_eq!(speakers_in(&spoken_by(in_header, speakers)), expected);
        }
    }
}

#[test]
fn hidden_lines_keep_their_speakers_and_are_written_as_hidden() {
    let ReadTranscript { chat, notes } = read(&tavern(&[
        json!({ "name": "Orla", "is_system": true, "mes": "Hi." }),
        json!({ "name": "Ann", "is_user": true, "is_system": true, "mes": "Hello." }),
        json!({ "name": "Note", "is_system": true, "mes": "Act 2.", "extra": { "type": "comment" } }),
        by("Orla", "Well?"),
    ]));
    let hidden = Vec::from_iter(chat.lines.iter().map(|line| line.is_hidden));
    assert_eq!(hidden, [true, true, true, false]);
    assert!(notes.concat().contains("until you restore them: 3."));

    for format in [TranscriptFile::Parlor, TranscriptFile::SillyTavern] {
        let file = written_line_by_line(format, &chat);
        assert_eq!(speakers_in(&file), "Orla Ann - Orla");
        assert_eq!(read(&file).chat, chat);
    }
}

#[test]
fn texts_that_chub_has_wrapped_in_objects_are_read() {
    let plain = json!({ "name": "Orla", "mes": "Two.", "swipes": ["One.", "Two."] });
    let wrapped = json!({ "name": "Orla", "mes": { "message": "Two." }, "swipes": [{ "message": "One." }, "Two."] });
    assert_eq!(read(&tavern(&[wrapped])), read(&tavern(&[plain])));
}

#[test]
fn the_settings_of_a_chat_that_are_left_out_are_named() {
    let metadata = r#"{"scenario":"In jail.","world_info":"","variables":{"hp":3}}"#;
    let notes = read(&tavern(&[by("Ann", "Hello.")]).replace("{}", metadata)).notes;
    assert!(
        notes[0].contains("left out: scenario, variables."),
        "{notes:?}"
    );
}

#[test]
fn a_message_keeps_its_text_and_as_many_of_its_latest_versions_as_fit() {
    let versions = ["a", "b", "c", "d"].map(|letter| letter.repeat(200_000));
    let message = json!({ "name": "Orla", "is_user": false, "mes": versions[0], "swipes": versions, "swipe_id": 0 });
    let ReadTranscript { chat, notes } = read(&tavern(&[message]));

    let line = &chat.lines[0];
    assert_eq!(
        Vec::from_iter(line.versions.iter().map(|text| &text[..1])),
        ["a", "d"]
    );
    assert!(line.text == line.versions[line.chosen_version]);
    assert!(notes.concat().contains("only their latest versions"));
}
