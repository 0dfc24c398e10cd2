//! Converts cards to characters, and back.

use super::{Character, Origin};
use crate::card::{Card, MacroValues, Members};
use crate::dice::Dice;
use crate::name::{Name, Slug};
use crate::nameless::said_to;
use serde_json::json;
use std::sync::Arc;
use uuid::Uuid;

impl Card {
    /// The catalogue character for this card. Its dialect is left unset.
    pub fn character(self: &Arc<Self>, slug: Slug) -> Character {
        let own = self.own();
        Character {
            persona: self.persona(),
            style: self.style(),
            origin: Origin::Catalogue,
            owner: own.owner,
            visibility: own.visibility,
            card: Some(self.clone()),
            picture: self.picture().is_some(),
            ..Character::new(slug, self.name())
        }
    }

    /// Returns the character's own card, or builds one from its definition in the world. Traits, likes and dialect
    /// go in `extensions.parlor`.
    pub fn of(character: &Character) -> Arc<Self> {
        if let Some(card) = &character.card {
            return card.clone();
        }

        let sayings = character
            .catchphrases
            .iter()
            .map(|saying| format!("<START>\n{{{{char}}}}: {saying}"));
        let mut data = Members::default();
        data.put("name", &character.name);
        data.put("description", &character.persona);
        data.put("mes_example", &sayings.collect::<Vec<_>>().join("\n"));
        let parlor = json!({
            "traits": character.traits,
            "likes": character.likes,
            "catchphrases": character.catchphrases,
            "dialect": character.dialect,
            "style": character.style,
        });

        data.put("extensions", &json!({ "parlor": parlor }));
        Arc::new(Self::of_fields(data))
    }
}

impl MacroValues {
    /// The macro values for a line that `speaker` says to `to` (display names) in `conversation`, with the line's
    /// dice.
    pub fn new(speaker: &Character, to: &[Name], conversation: Option<Uuid>, dice: Dice) -> Self {
        let nickname = speaker
            .card
            .as_ref()
            .and_then(|card| card.fields().nickname.clone());
        Self {
            me: nickname.unwrap_or_else(|| speaker.name.to_string()),
            other: if to.is_empty() {
                "everybody".to_owned()
            } else {
                to.join(", ")
            },
            dice,
            lasting: conversation.map_or(dice, |id| dice.about(id)),
            at: None,
        }
    }
}

impl Character {
    /// The first message of the character's card, which greets people it has not talked with yet.
    pub fn first_words(&self, to: &[Name]) -> Option<String> {
        self.greeting(0, to)
    }

    /// All greetings that [`Self::greeting`] returns, each with its number.
    pub fn greetings(&self, to: &[Name]) -> Vec<(usize, String)> {
        let all = self.card.iter().flat_map(|card| card.greetings(false));
        all.filter_map(|(number, _)| Some((number, self.greeting(number, to)?)))
            .collect()
    }

    /// The card's first message (0), or one of its other greetings. `None` if it has none with this number.
    pub fn greeting(&self, number: usize, to: &[Name]) -> Option<String> {
        let mut greetings = self.card.as_ref()?.greetings(false);
        let (_, text) = greetings.find(|(found, _)| *found == number)?;
        let macros = MacroValues::new(self, to, None, Dice::new(0, Uuid::nil()));
        let words = macros.fill("greeting", text);
        let words = said_to(to, words.trim().to_owned());
        (!words.is_empty()).then_some(words)
    }
}
