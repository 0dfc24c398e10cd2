//! Reads and recognises lorebooks in files of their own.

use super::text;
use parlor_cards::{Card, CardError, Lorebook, Members, limits};

/// Reads a lorebook from SillyTavern, Chub, Risu, Agnai or NovelAI, a standalone one in version 3 of the card
/// format, or the one embedded in a card.
pub fn read_lorebook(bytes: &[u8]) -> Result<Lorebook, CardError> {
    read_with(bytes, super::read_card)
}

/// Like [`read_lorebook`], with the limit of [`super::read_uploaded_card`].
pub fn read_uploaded_lorebook(bytes: &[u8]) -> Result<Lorebook, CardError> {
    read_with(bytes, super::read_uploaded_card)
}

/// Reads a lorebook from JSON that is a series of entries or holds a book, or else from the card that `read_card`
/// finds.
fn read_with(
    bytes: &[u8],
    read_card: fn(&[u8]) -> Result<Card, CardError>,
) -> Result<Lorebook, CardError> {
    limits::check("the file", bytes.len(), limits::FILE_BYTES_MAX)?;
    if text::is_json(bytes) {
        limits::check("the lorebook's JSON", bytes.len(), limits::JSON_BYTES_MAX)?;
        let text = text::decode(bytes)?;
        let mut objects = Members::parse_all(&text)?.peekable();
        let first = objects.peek().ok_or(CardError::NoLorebook)?;
        if is_entry(first) {
            let mut book = Members::default();
            book.put(
                "entries",
                &Vec::from_iter(objects.map(|entry| entry.to_raw())),
            );
            return Lorebook::new(book);
        }
        if let Some(book) = book_in(first) {
            return Lorebook::new(book);
        }
    }
    let card = read_card(bytes)?;
    card.lorebook().ok_or(CardError::NoLorebook)
}

/// True if the object is a lorebook, from any program.
pub(super) fn is_lorebook(file: &Members) -> bool {
    book_in(file).is_some()
}

/// True for an entry of a lorebook.
pub(super) fn is_entry(object: &Members) -> bool {
    let has_keys = ["keys", "key", "keywords"]
        .iter()
        .any(|name| object.has(name));
    let has_content = ["content", "entry", "text"]
        .iter()
        .any(|name| object.has(name));
    has_keys && has_content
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
    if is_story && let Some(book) = file.object("lorebook") {
        return as_book(&book);
    }

    as_book(file)
}

/// The object itself, if it lists entries.
fn as_book(file: &Members) -> Option<Members> {
    let is_card = file.has("first_mes") || file.has("data");
    let first = file.objects("entries").next();
    let are_entries = file.has_items("entries") && first.as_ref().is_none_or(is_entry);
    (are_entries && !is_card).then(|| file.clone())
}
