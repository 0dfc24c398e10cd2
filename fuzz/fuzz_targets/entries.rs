//! Exercises hostile bytes. The fuzz targets call this, and so does `cargo test` with a few thousand inputs.

use parlor_dialect::grammar::Grammar;
use parlor_dialect::markov::Markov;
use parlor_dialect::replay::{Replay, ReplayLines};
use parlor_dialect::template::Templates;
use parlor_import::chat::{ChatFormat, Collection, Messages, Pseudonyms, ReadOptions};
use parlor_model::process::dice::Dice;
use parlor_model::{MessageKind, Slug};
use parlor_world::{Character, Prompt, PromptLine, Purpose};
use std::sync::Arc;
use uuid::Uuid;

/// Joey answers Ross.
fn prompt(heard: &str) -> Prompt {
    let name = "Joey";
    let slug = Slug::of_name(name).expect("a name of letters has a slug");
    Prompt {
        to: vec!["Ross".into()],
        topic: Some("the rent".to_owned()),
        memory: vec![PromptLine {
            from: "Ross".into(),
            text: heard.to_owned(),
            kind: MessageKind::Line,
            sentiment: 0.0,
        }],
        ..Prompt::new(
            Arc::new(Character::new(slug, name)),
            Purpose::Reply,
            Dice::new(7, Uuid::nil()),
        )
    }
}

fn is_line(line: &str) {
    assert!(!line.is_empty() && line.chars().count() <= 2_000 && !line.contains('\n'));
}

fn options(format: Option<ChatFormat>) -> ReadOptions {
    ReadOptions {
        format,
        ..ReadOptions::default()
    }
}

/// An export of any format: read to its end, concealed, written, read again, spoken.
pub(crate) fn export(bytes: &[u8]) {
    let formats = [
        None,
        Some(ChatFormat::Sms),
        Some(ChatFormat::WhatsApp),
        Some(ChatFormat::Telegram),
        Some(ChatFormat::Messenger),
        Some(ChatFormat::Discord),
        Some(ChatFormat::Signal),
        Some(ChatFormat::Slack),
        Some(ChatFormat::SillyTavern),
        Some(ChatFormat::Parlor),
        Some(ChatFormat::Plain),
    ];
    for format in formats {
        let Ok(mut messages) = Messages::open(bytes, &options(format)) else {
            continue;
        };
        let mut collection = Collection::default();
        for message in (&mut messages).map_while(Result::ok) {
            assert!(!message.text.is_empty() && message.text.len() <= 8 << 10);
            assert!(!message.from.is_empty() && message.from.chars().count() <= 60);
            if collection.add(&message).is_err() {
                break;
            }
        }
        collection.end_file(messages.format(), &messages.skips());
        again(collection);
    }
    if let Ok(lines) = ReplayLines::read(bytes)
        && let Ok(replay) = Replay::new(lines, None)
    {
        is_line(&replay.line(&prompt("who ate my sandwich?")));
    }
}

/// A round trip through writing and reading must lose nothing.
fn again(mut collection: Collection) {
    collection.sort();
    let mut written = Vec::new();
    let count = collection
        .write_plain(&mut written, 1 << 20)
        .expect("memory takes what is written");
    if count > 0 {
        let read = Messages::open(written.as_slice(), &options(Some(ChatFormat::Plain)));
        let read = read.expect("a format that is named is not looked for");
        assert_eq!(read.filter_map(Result::ok).count(), count);
    }
    let pseudonyms = Pseudonyms::new(collection.people().map(|(name, _)| name), "Me");
    let _ = collection.concealed(Some(&pseudonyms), true);
}

/// A grammar, and templates: compiled, checked, spoken.
pub(crate) fn grammar(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    if let Ok(grammar) = Grammar::parse(&text) {
        let _ = grammar.problems();
        for heard in ["hm", text.as_ref()] {
            if let Some(line) = grammar.line(&prompt(heard)) {
                is_line(&line);
            }
        }
    }
    if let Ok(templates) = Templates::parse(&text) {
        let _ = templates.line(&prompt("hm"));
    }
}

/// The bytes of a markov model: read, and spoken.
pub(crate) fn markov(bytes: &[u8]) {
    if let Ok(model) = Markov::read(bytes) {
        for heard in ["hm", "the cat sat on the mat"] {
            is_line(&model.line(&prompt(heard)));
        }
    }
}
