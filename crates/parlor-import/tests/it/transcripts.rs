//! The file of one chat is read whole, or refused with its cause.

use parlor_import::transcript::{ReadTranscript, read_transcript};
use parlor_model::transcript::TranscriptSpeaker;
use serde_json::{Value, json};

fn tavern(messages: &[Value]) -> String {
    let header = json!({ "user_name": "Ann", "character_name": "Orla", "chat_metadata": {} });
    let rows = [&header].into_iter().chain(messages);
    rows.map(|row| row.to_string() + "\n").collect()
}

fn by(name: &str, words: &str) -> Value {
    json!({ "name": name, "is_user": name == "Ann", "send_date": 1_717_600_327_000_u64, "mes": words })
}

fn read(file: &str) -> ReadTranscript {
    read_transcript(file.as_bytes()).unwrap()
}

#[test]
fn encodings_line_ends_and_empty_rows_make_no_difference() {
    let file = tavern(&[by("Orla", "Grüß dich, {{user}}."), by("Ann", "Hello.")]);
    let clean = read(&file);
    assert_eq!(clean.chat.lines[0].text, "Grüß dich, Ann.");

    let marked = format!("\u{feff}{}", file.replace('\n', "\r\n\r\n"));
    let utf_16: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(read(&marked), clean);
    assert_eq!(read_transcript(&utf_16).unwrap(), clean);
}

#[test]
fn whatever_is_left_out_or_assumed_is_noted() {
    let swipes = Vec::from_iter((0..25).map(|number| format!("Try {number}.")));
    let ReadTranscript { chat, notes } = read(&tavern(&[
        json!({ "name": "Orla", "send_date": "June 5, 2024 3:12pm", "mes": "Try 2.", "swipes": swipes, "swipe_id": 2 }),
        json!({ "name": "Ann", "is_user": true, "is_system": true, "mes": "Hidden." }),
        json!({ "name": "System", "send_date": "5. Juni", "mes": "It rains.", "extra": { "type": "narrator" } }),
        by("Ann", " "),
    ]));

    let [answer, narration] = &chat.lines[..] else {
        panic!("{chat:?}");
    };
    assert_eq!(
        (answer.versions.len(), &*answer.versions[answer.chosen]),
        (20, "Try 2.")
    );
    assert_eq!(narration.by, TranscriptSpeaker::Narrator);
    assert_eq!(
        notes,
        [
            "Hidden and system messages, which are left out: 1.",
            "Messages whose time has no zone, and is taken as UTC: 1.",
            "Messages without text, which are left out: 1.",
            "Messages that keep only 20 of their versions: 1.",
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
    let notes = read_transcript(file.as_bytes()).unwrap().notes;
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
            tavern(&[by("Orla", "Hi."), by("Maeve", "Hi.")]),
            "Orla and Maeve speak",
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
            json!({ "version": 2, "character": "Orla", "lines": [] }).to_string(),
            "newer version",
        ),
    ] {
        let refusal = read_transcript(file.as_bytes()).unwrap_err().to_string();
        assert!(refusal.contains(cause), "{refusal}");
    }
}
