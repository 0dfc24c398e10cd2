//! `parlor card show`: prints a summary of card files.

use super::{read_cards, read_with};
use parlor_cards::{Card, Lorebook};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::controls_terminal;
use parlor_import::card::read_lorebook;
use parlor_world::Llm;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// The maximum number of characters that are shown of a text.
const SHOWN_CHARS_MAX: usize = 200;
/// The maximum number of characters that are shown of a note.
const NOTE_CHARS_MAX: usize = 1_000;

/// Shows each file. A file that is not a card is reported, and the others are still shown.
pub(super) fn run(files: &[PathBuf], as_json: bool) -> anyhow::Result<ExitStatus> {
    let mut status = ExitStatus::Success;
    for file in files {
        let cards = match read_cards(file) {
            Ok(cards) => cards,
            Err(error) => {
                // A file without a card may be a lorebook.
                if let Ok(book) = read_with(file, read_lorebook) {
                    say(&book_text(file, &book, as_json))?;
                } else {
                    eprintln!("parlor: {error:#}");
                    status = ExitStatus::FoundProblems;
                }
                continue;
            }
        };

        for (label, card) in cards {
            match card {
                Ok(card) if as_json => say(&json_summary(file, &card).to_string())?,
                Ok(card) => say(&text_summary(file, &card))?,
                Err(error) => {
                    eprintln!("parlor: {label}: {error}");
                    status = ExitStatus::FoundProblems;
                }
            }
        }
    }
    Ok(status)
}

fn book_text(file: &Path, book: &Lorebook, as_json: bool) -> String {
    let file = file.display().to_string();
    let name = book.name();
    if as_json {
        return json!({ "file": file, "lorebook": name, "loreEntries": book.entries() })
            .to_string();
    }
    let name = if name.trim().is_empty() {
        String::new()
    } else {
        format!(" '{}'", printable(&name))
    };
    format!(
        "{}: the lorebook{name}, lore entries {}; 'parlor card import CARD --lorebook FILE' gives it to a character",
        printable(&file),
        book.entries()
    )
}

/// Notes on the parts of a card that go unused in a world with the default limits.
fn notes(card: &Card) -> Vec<String> {
    card.left_out(Llm::default().context_tokens())
}

fn json_summary(file: &Path, card: &Card) -> Value {
    let fields = card.fields();
    let book = card.book();
    json!({
        "file": file.display().to_string(),
        "name": card.name(),
        "slug": card.slug(),
        "version": card.version() as u8,
        "creator": fields.creator,
        "characterVersion": fields.character_version,
        "tags": fields.tags,
        "description": fields.description,
        "creatorNotes": fields.creator_notes,
        "greetings": fields.chat_greetings().count(),
        "groupGreetings": fields.group_only_greetings.len(),
        "loreEntries": book.as_deref().map_or(0, |book| book.entries.len()),
        "assets": fields.assets.len(),
        "picture": card.picture().map(|picture| picture.media().as_str()),
        "foreign": card.foreign(),
        "warnings": notes(card),
    })
}

/// Describes a card in a few lines: what it is, what it contains, who made it, and any notes.
fn text_summary(file: &Path, card: &Card) -> String {
    let fields = card.fields();
    let picture = card.picture().map_or("none".to_owned(), |picture| {
        let kib = picture.bytes().len().div_ceil(1024);
        format!("{}, {kib} KiB", picture.media().as_str())
    });
    let lore_count = card.book().map_or(0, |book| book.entries.len());
    let form = card.foreign().map_or_else(
        || format!("a card of version {}", card.version() as u8),
        str::to_owned,
    );

    let mut lines = vec![
        format!(
            "{}: {} ({}), {form}",
            printable(&file.display().to_string()),
            printable(&card.name()),
            card.slug(),
        ),
        format!(
            "  greetings {} and {} for groups, lore entries {lore_count}, assets {}, picture {picture}",
            fields.chat_greetings().count(),
            fields.group_only_greetings.len(),
            fields.assets.len(),
        ),
    ];

    let about = [
        ("by", &fields.creator),
        ("its version", &fields.character_version),
        ("who", &fields.description),
        ("notes", &fields.creator_notes),
    ];
    let about = about.iter().filter(|(_, value)| !value.trim().is_empty());
    lines.extend(about.map(|(label, value)| format!("  {label}: {}", printable(value))));
    for note in notes(card) {
        lines.push(format!("  note: {}", printable_note(&note)));
    }

    lines.join("\n")
}

/// Makes untrusted text safe for a terminal: one line, limited length, no control characters.
fn printable(text: &str) -> String {
    shortened(text, SHOWN_CHARS_MAX)
}

/// Like `printable`, for a note about a card, which may list several of its parts.
pub(crate) fn printable_note(text: &str) -> String {
    shortened(text, NOTE_CHARS_MAX)
}

fn shortened(text: &str, chars_max: usize) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let shown: String = line
        .chars()
        .map(|c| if controls_terminal(c) { '\u{fffd}' } else { c })
        .take(chars_max)
        .collect();
    if line.chars().count() > chars_max {
        format!("{shown} ..")
    } else {
        shown
    }
}
