//! Reads and recognises lorebooks in files of their own.

use super::text;
use parlor_model::card::{CardError, Lorebook, Members, limits};

/// Reads a lorebook from SillyTavern, Chub, Risu, Agnai or NovelAI, a standalone one in version 3 of the card
/// format, or the one embedded in a card.
pub fn read_lorebook(bytes: &[u8]) -> Result<Lorebook, CardError> {
    limits::check("the file", bytes.len(), limits::FILE_BYTES_MAX)?;
    if text::is_json(bytes) {
        limits::check("the lorebook's JSON", bytes.len(), limits::JSON_BYTES_MAX)?;
        let objects = Members::parse_all(&text::decode(bytes)?)?;
        let first = objects.first().ok_or(CardError::NoLorebook)?;
        if is_entry(first) {
            let mut book = Members::default();
            book.put("entries", &objects);
            return Ok(Lorebook::new(book));
        }
        if let Some(book) = book_in(first) {
            return Ok(Lorebook::new(book));
        }
    }
    let card = super::read_card(bytes)?;
    card.lorebook().ok_or(CardError::NoLorebook)
}

/// True if the object is a lorebook, from any program.
pub(super) fn is_lorebook(file: &Members) -> bool {
    book_in(file).is_some()
}

/// True for an entry of a lorebook.
pub(super) fn is_entry(object: &Members) -> bool {
    let has_any = |names: &[&str]| names.iter().any(|name| object.has(name));
    has_any(&["keys", "key", "keywords"]) && has_any(&["content", "entry", "text"])
}

/// Extracts the book from the object of a file that is not a card.
fn book_in(file: &Members) -> Option<Members> {
    if file.text("spec").starts_with("lorebook") {
        return file.object("data");
    }

    if file.text("type") == "risu" && file.has_items("data") && file.object("data").is_none() {
        let mut book = Members::default();
        book.put_from("entries", file, "data");
        return Some(book);
    }

    let is_story = file.has("scenarioVersion");
    if let Some(book) = file.object("lorebook").filter(|_| is_story) {
        return book_in(&book);
    }

    let is_card = file.has("first_mes") || file.has("data");
    let first = file.objects("entries", 1);
    let are_entries = file.has_items("entries") && first.first().is_none_or(is_entry);
    (are_entries && !is_card).then(|| file.clone())
}
