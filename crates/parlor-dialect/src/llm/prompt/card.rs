//! What a character card adds to a prompt, with its macros expanded.
//!
//! A card is untrusted. Its author's instructions go in their own section, before Parlor's rules, so they can shape
//! how the character talks and nothing else.

use super::data::SpeakerNames;
use super::{data, labelled};
use crate::llm::tokens::head;
use parlor_model::card::lore::{Lore, LorePlace};
use parlor_model::card::{Card, Example, MacroValues};
use parlor_model::{Character, MessageKind, Prompt, PromptLine};

/// Token limit for each of the author's instructions and the scenario.
const AUTHOR_TOKENS_MAX: usize = 256;
/// Maximum number of example dialogues considered.
const EXAMPLES_MAX: usize = 16;

/// A speaker's sanitized texts. Without a card they come from the world file alone.
#[derive(Debug, Default)]
pub(super) struct Texts {
    /// Who the character is.
    pub(super) persona: String,
    /// Where and how the conversation takes place.
    pub(super) scenario: Vec<String>,
    /// The card author's instructions to the model.
    pub(super) author: Vec<String>,
    /// How the character talks, one dialogue each.
    pub(super) examples: Vec<String>,
}

impl Texts {
    /// `told` is the lore that fits. Entries that belong between the conversation's lines are ignored here.
    pub(super) fn of(prompt: &Prompt, told: &[Lore], names: &SpeakerNames) -> Self {
        let Some(card) = &prompt.speaker.card else {
            return Self {
                persona: data::paragraphs(&prompt.speaker.persona),
                ..Self::default()
            };
        };
        let filling = MacroValues::of(prompt);
        let lore = |place: fn(LorePlace) -> bool| lore(told, place);
        let mut persona = lore(|place| place == LorePlace::BeforeDescription);
        persona.extend(own_persona(&prompt.speaker, card).map_or_else(
            || {
                let told = card.description(&filling).into_iter();
                told.chain(card.personality(&filling)).collect()
            },
            |own| vec![own],
        ));
        persona.extend(lore(|place| {
            matches!(place, LorePlace::AfterDescription | LorePlace::Personality)
        }));
        // In a chat with a person the scenario is kept in full, as its author intended.
        let mut scenario = match &prompt.chat {
            Some(_) => Vec::from_iter(card.scenario(&filling).as_deref().map(data::paragraphs)),
            None => bounded(card.scenario(&filling)),
        };
        let told = lore(|place| place == LorePlace::Scenario);
        scenario.extend(told.iter().map(|text| data::paragraphs(text)));
        Self {
            persona: data::paragraphs(&persona.join("\n")),
            scenario,
            author: author(card, &filling),
            examples: examples(prompt, card, &filling, names),
        }
    }
}

/// The world file's persona for a character with a card. It takes precedence over the card's.
fn own_persona(speaker: &Character, card: &Card) -> Option<String> {
    let is_own = !speaker.persona.is_empty() && speaker.persona != card.persona();
    is_own.then(|| speaker.persona.clone())
}

/// Cards may embed the program's own instructions. Those are left out, as the prompt already has them.
fn author(card: &Card, filling: &MacroValues) -> Vec<String> {
    let mut lines = bounded(card.system(filling, ""));
    lines.extend(bounded(card.after(filling, "")));
    lines
}

fn bounded(text: Option<String>) -> Vec<String> {
    let text = data::paragraphs(text.as_deref().unwrap_or_default());
    let text = head(&text, AUTHOR_TOKENS_MAX);
    text.lines().map(str::to_owned).collect()
}

fn lore(lore: &[Lore], is_there: fn(LorePlace) -> bool) -> Vec<String> {
    let there = lore.iter().filter(|entry| is_there(entry.place));
    there.map(|entry| entry.text.clone()).collect()
}

fn examples(
    prompt: &Prompt,
    card: &Card,
    filling: &MacroValues,
    names: &SpeakerNames,
) -> Vec<String> {
    card.examples(filling)
        .iter()
        .take(EXAMPLES_MAX)
        .map(|example| dialogue(prompt, example, filling, names))
        .collect()
}

fn dialogue(
    prompt: &Prompt,
    example: &Example,
    filling: &MacroValues,
    names: &SpeakerNames,
) -> String {
    let lines: Vec<String> = example
        .lines
        .iter()
        .map(|said| {
            let from = if said.by_me {
                prompt.speaker.name.as_str()
            } else {
                filling.other.as_str()
            };
            let line = PromptLine {
                from: from.into(),
                text: String::new(),
                kind: MessageKind::Line,
                sentiment: 0.0,
            };
            let words = data::in_style(prompt, &said.text, names);
            labelled(&line, &words)
        })
        .collect();
    lines.join("\n")
}
