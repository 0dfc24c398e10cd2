//! What happens at a place, in one sentence of at most twenty words.

use super::Departure;
use parlor_model::conversations::travel::{SCENE_CHARS_MAX, SCENE_WORDS_MAX};
use parlor_model::text::printable;
use parlor_model::{Dice, Incident, Name};
use parlor_world::{Character, Place, Prompt, Purpose, World};
use std::sync::Arc;

/// The prompt from which a dialect narrates what happens. The place is the speaker (`#me#`, `open@its-slug`),
/// `#you#` is those who leave, `#other#` one who stays, and `#topic#` their destination.
pub fn prompt_of(
    world: &World,
    place: &Place,
    departure: &Departure,
    dialect: &str,
    dice: Dice,
) -> Prompt {
    let narrator = Character {
        persona: place.about.clone(),
        likes: place.draws.clone(),
        dialect: dialect.to_owned(),
        ..Character::new(place.slug.clone(), place.name.clone())
    };
    Prompt {
        setting: world.setting(),
        to: names(&departure.go),
        present: names(&departure.stay),
        topic: Some(departure.to.name.clone()),
        place: Some(place.name.clone()),
        ..Prompt::new(Arc::new(narrator), Purpose::Open, dice)
    }
}

/// Builds the incident from its narration, or from a plain default sentence if there is none. The text after the
/// last semicolon is the consequence.
pub fn incident_of(place: &Place, departure: &Departure, words: Option<String>) -> Incident {
    let narration = words
        .map(one_line)
        .filter(|text| !text.is_empty())
        .unwrap_or_else(|| plain_sentence(place, departure));
    let text = shorten_to_fit(narration).unwrap_or_else(|| plain_sentence(place, departure));
    let (event, consequence) = match text.rsplit_once("; ") {
        Some((event, consequence)) => (event, consequence.trim_end_matches('.').to_owned()),
        None => (text.as_str(), format!("off to {}", departure.to.name)),
    };
    let named_bystanders = departure
        .stay
        .iter()
        .filter(|character| mentions(event, &character.name));
    let took_part = departure
        .go
        .iter()
        .chain(named_bystanders)
        .map(|character| character.name.clone());
    Incident {
        took_part: took_part.collect(),
        consequence,
        text,
        ..Incident::default()
    }
}

/// True if the text is short enough for a scene.
pub(super) fn fits(text: &str) -> bool {
    text.split_whitespace().count() <= SCENE_WORDS_MAX && text.chars().count() <= SCENE_CHARS_MAX
}

/// The sentence, without its last clause if it is too long. `None` if it is still too long.
fn shorten_to_fit(text: String) -> Option<String> {
    if fits(&text) {
        return Some(text);
    }
    let (event, _) = text.rsplit_once("; ")?;
    let event = format!("{event}.");
    fits(&event).then_some(event)
}

/// A sentence that only says who leaves. It has fewer names if they make it too long.
fn plain_sentence(place: &Place, departure: &Departure) -> String {
    let who = list(&names(&departure.go));
    let count = departure.go.len();
    let verb = if count == 1 { "leaves" } else { "leave" };
    let text = format!("{who} {verb} {} for {}.", place.name, departure.to.name);
    let without_travellers = format!("{count} of them leave for {}.", departure.to.name);
    [text, without_travellers]
        .into_iter()
        .find(|text| fits(text))
        .unwrap_or_else(|| format!("{count} of them leave."))
}

pub(super) fn names(characters: &[Arc<Character>]) -> Vec<Name> {
    characters
        .iter()
        .map(|character| character.name.clone())
        .collect()
}

/// Joins names as in "A, B and C".
pub(super) fn list(names: &[Name]) -> String {
    match names {
        [] => "Nobody".to_owned(),
        [one] => one.to_string(),
        [many @ .., last] => format!("{} and {last}", many.join(", ")),
    }
}

fn mentions(text: &str, name: &str) -> bool {
    text.match_indices(name).any(|(start, found)| {
        !text[..start].ends_with(char::is_alphanumeric)
            && !text[start + found.len()..].starts_with(char::is_alphanumeric)
    })
}

/// Folds text into one line, without control characters that no terminal or store can use.
pub(super) fn one_line(text: String) -> String {
    printable(text)
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
}
