//! What a character card adds to a prompt, with its macros expanded.
//!
//! A card is untrusted. Its author's instructions go in their own section, before Parlor's rules, so they can shape
//! how the character talks and nothing else.

use super::authored;
use crate::tokens::head;
use parlor_cards::lore::{Lore, LorePlace};
use parlor_cards::{Card, MacroAllowance, MacroValues};
use parlor_world::{Character, Prompt};
use std::borrow::Cow;

/// Token limit for each of the author's instructions and the scenario, among characters.
const AUTHOR_TOKENS_MAX: usize = 256;

/// A speaker's sanitized texts. Without a card they come from the world file alone.
#[derive(Debug, Default)]
pub(super) struct SpeakerTexts {
    /// Who the character is.
    pub(super) persona: String,
    /// Where and how the conversation takes place.
    pub(super) scenario: Vec<String>,
    /// The card author's instructions to the model.
    pub(super) author: Vec<String>,
    /// How the character talks, one dialogue each.
    pub(super) examples: Vec<String>,
}

impl SpeakerTexts {
    /// Collects the speaker's persona, scenario, author's instructions and examples, with the lore that belongs in
    /// each. `fitting` is the lore that fits. Entries that belong between the conversation's lines are ignored here.
    pub(super) fn of(prompt: &Prompt, fitting: &[Lore]) -> Self {
        let Some(card) = &prompt.speaker.card else {
            return Self {
                persona: authored::text(prompt, &filled_persona(prompt)),
                ..Self::default()
            };
        };
        let macros = prompt.macro_values();
        let mut persona: Vec<_> = lore_at(fitting, &[LorePlace::BeforeDescription]).collect();
        if has_own_persona(&prompt.speaker, card) {
            persona.push(filled_persona(prompt).into_owned());
        } else {
            persona.extend(card.description(&macros));
            persona.extend(card.personality(&macros));
        }
        persona.extend(lore_at(
            fitting,
            &[LorePlace::AfterDescription, LorePlace::Personality],
        ));

        // In a chat with a person the scenario is kept in full, as its author intended.
        let mut scenario = match &prompt.chat {
            Some(_) => Vec::from_iter(
                card.scenario(&macros)
                    .map(|text| authored::text(prompt, &text)),
            ),
            None => bounded_lines(prompt, card.scenario(&macros)),
        };
        scenario.extend(
            lore_at(fitting, &[LorePlace::Scenario]).map(|text| authored::text(prompt, &text)),
        );

        Self {
            persona: authored::text(prompt, &persona.join("\n")),
            scenario,
            author: author_instructions(prompt, card, &macros),
            examples: card
                .examples(&macros)
                .iter()
                .map(|text| authored::text(prompt, text))
                .collect(),
        }
    }
}

/// The texts of the entries that belong in one of these places.
fn lore_at(lore: &[Lore], places: &[LorePlace]) -> impl Iterator<Item = String> {
    lore.iter()
        .filter(|entry| places.contains(&entry.place))
        .map(|entry| entry.text.clone())
}

/// True if the world file has a persona for a character with a card. It takes precedence over the card's.
fn has_own_persona(speaker: &Character, card: &Card) -> bool {
    !speaker.persona.is_empty() && speaker.persona != card.persona()
}

/// The world file's persona, with its macros expanded.
fn filled_persona(prompt: &Prompt) -> Cow<'_, str> {
    let persona = &prompt.speaker.persona;
    if !persona.contains("{{") {
        return persona.into();
    }
    let macros = MacroValues {
        allowance: MacroAllowance::of(persona.len()),
        ..prompt.macro_values()
    };
    macros.fill("persona", persona).into()
}

/// The card author's instructions. Where a card embeds the program's own instructions, nothing is inserted, because the
/// prompt already has them.
fn author_instructions(prompt: &Prompt, card: &Card, macros: &MacroValues) -> Vec<String> {
    let mut lines = bounded_lines(prompt, card.system(macros, ""));
    lines.extend(bounded_lines(
        prompt,
        card.post_history_instructions(macros, ""),
    ));
    lines
}

/// An author's text, defused and cut to [`AUTHOR_TOKENS_MAX`], as lines.
fn bounded_lines(prompt: &Prompt, text: Option<String>) -> Vec<String> {
    let text = authored::text(prompt, text.as_deref().unwrap_or_default());
    let text = head(&text, AUTHOR_TOKENS_MAX);
    text.lines().map(str::to_owned).collect()
}
