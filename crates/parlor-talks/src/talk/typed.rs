//! What becomes of the words that a person types, in a new line or in an edit.

use parlor_cards::with_names;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{SeatNumber, Talk};
use parlor_services::talk::error::TalkError;

/// The entry points bound the size of a line as it is typed. This bounds what names add to it.
const ADDED_BYTES_MAX: usize = 4_096;

/// False if [`fill_in_names`] would leave the text as it is. This spares a chat building a [`Talk`] for every line.
pub(crate) fn may_have_names(text: &str) -> bool {
    text.contains("{{")
}

/// The text with the name of the `person` for `{{user}}`, and for `{{char}}` that of the character whom they mean.
/// `to` is whom they address apart from the words.
pub(crate) fn fill_in_names(
    talk: &Talk,
    text: String,
    person: SeatNumber,
    to: &[SeatNumber],
) -> Result<String, TalkError> {
    if !may_have_names(&text) {
        return Ok(text);
    }
    let character =
        RoomRules::character_meant(talk, person, to, &text).map(|seat| talk.name_of(seat));
    let filled = with_names(&text, character.as_deref(), &talk.name_of(person));
    if filled.len() > text.len() + ADDED_BYTES_MAX {
        let why = "the names make this line too long: use {{char}} and {{user}} less often";
        return Err(TalkError::Impossible(why));
    }
    Ok(filled)
}
