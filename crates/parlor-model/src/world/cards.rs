//! Converts cards to characters, and back.

use super::{Character, GreetingMoment, Origin};
use crate::card::{Card, MacroValues, Members};
use crate::dice::Dice;
use crate::name::{Name, Slug};
use serde_json::json;
use std::sync::Arc;
use uuid::Uuid;

impl Card {
    /// The catalogue character for this card. Its dialect is left unset.
    pub fn character(self: &Arc<Self>, slug: Slug) -> Character {
        let own = self.own();
        Character {
            about: own.about,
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
        Self::named(speaker.name_in_macros(), to, conversation, dice)
    }

    pub(super) fn named(me: String, to: &[Name], conversation: Option<Uuid>, dice: Dice) -> Self {
        Self {
            me,
            other: if to.is_empty() {
                "everybody".to_owned()
            } else {
                to.join(", ")
            },
            persona: String::new(),
            group: String::new(),
            dice,
            lasting: conversation.map_or(dice, |id| dice.about(id)),
            at: None,
            shared: None,
        }
    }
}

impl Character {
    /// Who they are, for a language model and for people: what the world says, or else what their card says.
    pub fn description(&self) -> &str {
        match &self.card {
            Some(card) if self.persona.is_empty() => card.persona(),
            _ => &self.persona,
        }
    }

    /// All that the character's author has written for its prompts, with the macros unexpanded.
    pub fn authored_texts(&self) -> Vec<&str> {
        let mut texts = vec![&self.about, &self.wants];
        texts.extend(self.likes.iter().chain(&self.catchphrases));

        if let Some(fields) = self.card.as_deref().map(Card::fields) {
            texts.extend([
                &fields.scenario,
                &fields.first_mes,
                &fields.mes_example,
                &fields.system_prompt,
                &fields.post_history_instructions,
            ]);
            texts.extend(&fields.alternate_greetings);
            texts.extend(fields.depth_prompt.iter().map(|note| &note.text));
            for entry in fields.book.iter().flat_map(|book| &book.entries) {
                texts.extend([&entry.name, &entry.content]);
            }
        }
        [self.description()]
            .into_iter()
            .chain(texts.into_iter().map(String::as_str))
            .chain([self.name.as_str()])
            .collect()
    }

    /// The first message of the character's card, which greets people it has not talked with yet.
    pub fn first_words(&self, to: &[Name], moment: GreetingMoment) -> Option<String> {
        self.greeting(0, to, moment)
    }

    /// All greetings that [`Self::greeting`] returns, each with its number.
    pub fn greetings(&self, to: &[Name], moment: GreetingMoment) -> Vec<(usize, String)> {
        let all = self.card.iter().flat_map(|card| card.greetings(false));
        all.filter_map(|(number, _)| Some((number, self.greeting(number, to, moment)?)))
            .collect()
    }

    /// The card's first message (0), or one of its other greetings. `None` if it has none with this number.
    pub fn greeting(&self, number: usize, to: &[Name], moment: GreetingMoment) -> Option<String> {
        moment.fill(self.greeting_text(number)?, self.name_in_macros(), to)
    }

    pub(super) fn greeting_text(&self, number: usize) -> Option<&str> {
        let mut greetings = self.card.as_ref()?.greetings(false);
        Some(greetings.find(|(found, _)| *found == number)?.1)
    }

    /// What `{{char}}` stands for.
    pub(super) fn name_in_macros(&self) -> String {
        let card = self.card.as_ref();
        let nickname = card.and_then(|card| card.fields().nickname.clone());
        nickname.unwrap_or_else(|| self.name.to_string())
    }
}
