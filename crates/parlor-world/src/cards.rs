//! Converts cards to characters, and back.

use super::greeting::{fill_greeting, named_macros};
use super::{Character, GreetingMoment, Origin};
use parlor_cards::limits::TEXT_BYTES_MAX;
use parlor_cards::{Card, MacroAllowance, MacroValues, Members};
use parlor_model::process::dice::Dice;
use parlor_model::text::name::{Name, Slug};
use parlor_model::text::shorten;
use serde_json::json;
use std::borrow::Cow;
use std::sync::Arc;
use uuid::Uuid;

const INTRODUCTION_CHARS_MAX: usize = 240;

impl Character {
    /// The catalogue character for a card. Its dialect is left unset.
    pub fn of_card(card: &Arc<Card>, slug: Slug) -> Self {
        let parlor_fields = card.parlor_extension();
        Self {
            about: parlor_fields.about,
            style: card.style(),
            origin: Origin::Catalogue,
            owner: parlor_fields.owner,
            is_featured: parlor_fields.owner.is_none(),
            visibility: parlor_fields.visibility,
            card: Some(card.clone()),
            picture: card.picture().is_some(),
            ..Self::new(slug, card.name())
        }
    }

    /// Returns the character's own card, or builds one from its definition in the world. Traits, likes and dialect
    /// go in `extensions.parlor`.
    pub fn to_card(&self) -> Arc<Card> {
        if let Some(card) = &self.card {
            return card.clone();
        }

        let sayings = self
            .catchphrases
            .iter()
            .map(|saying| format!("<START>\n{{{{char}}}}: {saying}"));
        let mut data = Members::default();
        data.put("name", &self.name);
        data.put("description", &self.persona);
        data.put("mes_example", &sayings.collect::<Vec<_>>().join("\n"));
        let parlor = json!({
            "traits": self.traits,
            "likes": self.likes,
            "catchphrases": self.catchphrases,
            "dialect": self.dialect,
            "style": self.style,
        });

        data.put("extensions", &json!({ "parlor": parlor }));
        Arc::new(Card::of_fields(data))
    }

    /// The macro values for a line that this character says to `to` (display names) in `conversation`, with the line's
    /// dice.
    pub fn macros(&self, to: &[Name], conversation: Option<Uuid>, dice: Dice) -> MacroValues {
        MacroValues {
            allowance: self.macro_allowance(),
            ..named_macros(self.name_in_macros(), to, conversation, dice)
        }
    }

    /// Who they are, for a language model: what the world says, or else what their card says.
    pub fn description(&self) -> Cow<'_, str> {
        match &self.card {
            Some(card) if self.persona.is_empty() => card.persona().into(),
            _ => self.persona.as_str().into(),
        }
    }

    /// What other characters know of this one. A description may give a secret away, so only `about` is public. `macros`
    /// are those of this character.
    pub fn introduction(&self, macros: &MacroValues) -> String {
        shorten(
            macros.fill("about", &self.about).trim(),
            INTRODUCTION_CHARS_MAX,
        )
    }

    /// All that the character's author has written for its prompts, with the macros unexpanded.
    pub fn authored_texts(&self) -> Vec<String> {
        let mut texts = vec![
            self.name.to_string(),
            self.description().into_owned(),
            self.about.clone(),
            self.wants.clone(),
            self.life.clone(),
        ];
        texts.extend(self.likes.iter().chain(&self.catchphrases).cloned());
        let Some(card) = &self.card else {
            return texts;
        };

        let fields = card.fields();
        let card_texts = [
            &fields.scenario,
            &fields.first_mes,
            &fields.mes_example,
            &fields.system_prompt,
            &fields.post_history_instructions,
        ];
        texts.extend(
            card_texts
                .into_iter()
                .chain(&fields.alternate_greetings)
                .cloned(),
        );
        texts.extend(fields.depth_prompt.iter().map(|note| note.text.clone()));
        for entry in card.book().iter().flat_map(|book| &book.entries) {
            texts.extend([entry.name.clone(), entry.content.clone()]);
        }
        texts
    }

    /// The first message of the character's card, which greets people it has not talked with yet.
    pub fn first_greeting(&self, to: &[Name], moment: GreetingMoment) -> Option<String> {
        self.greeting(0, to, moment)
    }

    /// All greetings that [`Self::greeting`] returns, each with its number. Their macros share the card's allowance.
    pub fn greetings(&self, to: &[Name], moment: GreetingMoment) -> Vec<(usize, String)> {
        let Some(card) = &self.card else {
            return Vec::new();
        };
        let macros = moment.macros(self.name_in_macros(), to, card.macro_allowance());
        card.fields()
            .all_greetings()
            .filter_map(|(number, text)| Some((number, fill_greeting(&macros, text, to)?)))
            .collect()
    }

    /// The number of the first greeting that is meant for a group, if the card has one. All later ones are too.
    pub fn first_group_greeting(&self) -> Option<usize> {
        let (number, _) = self.card.as_ref()?.fields().group_greetings().next()?;
        Some(number)
    }

    /// The card's first message (0), or one of its other greetings. `None` if it has none with this number.
    pub fn greeting(&self, number: usize, to: &[Name], moment: GreetingMoment) -> Option<String> {
        moment.fill(&self.greeting_text(number)?, self.name_in_macros(), to)
    }

    /// As much of a greeting's text as is used.
    pub(super) fn greeting_text(&self, number: usize) -> Option<String> {
        let fields = self.card.as_ref()?.fields();
        let (_, text) = fields
            .all_greetings()
            .find(|(candidate, _)| *candidate == number)?;
        Some(text[..text.floor_char_boundary(TEXT_BYTES_MAX)].to_owned())
    }

    /// What they are called in a talk: their card's nickname, if it has one. A world's file names its own cast.
    pub fn name_in_talks(&self) -> Name {
        match self.origin {
            Origin::Catalogue => self.name_in_macros().into(),
            _ => self.name.clone(),
        }
    }

    /// The character under another name, for a prompt.
    pub fn with_name(self: &Arc<Self>, name: &Name) -> Arc<Self> {
        let mut character = self.clone();
        if character.name != *name {
            Arc::make_mut(&mut character).name = name.clone();
        }
        character
    }

    /// What `{{char}}` stands for.
    pub(super) fn name_in_macros(&self) -> String {
        self.card
            .as_ref()
            .and_then(|card| card.nickname())
            .unwrap_or_else(|| self.name.to_string())
    }

    fn macro_allowance(&self) -> MacroAllowance {
        self.card
            .as_deref()
            .map(Card::macro_allowance)
            .unwrap_or_else(|| MacroAllowance::of(0))
    }
}
