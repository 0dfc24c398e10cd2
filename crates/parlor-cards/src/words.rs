//! A card's lines for its character and its instructions for a model, with macros expanded.

use super::{Card, CardFields, MacroValues};
use parlor_model::process::dice::Dice;
use parlor_model::text::trim_blank_rows;

/// What separates example dialogues, in lower case.
const EXAMPLE_START: &str = "<start>";

impl CardFields {
    /// The greetings that are meant only for groups, each with its index in the format.
    pub fn group_greetings(&self) -> impl Iterator<Item = (usize, &str)> {
        self.all_greetings().skip(self.chat_greetings().count())
    }

    /// The greeting for groups that the dice of a conversation choose, with its index in the format.
    pub fn choose_group_greeting(&self, lasting: Dice) -> Option<(usize, &str)> {
        let for_groups: Vec<_> = self.group_greetings().collect();
        lasting.roll("card/greeting").pick(&for_groups).copied()
    }
}

impl Card {
    /// Instructions for a model in place of the program's own (`original`, which the card may quote
    /// as `{{original}}`); `None` when the card has none.
    pub fn system(&self, filling: &MacroValues, original: &str) -> Option<String> {
        let text = &self.fields().system_prompt;
        filled(filling, "system_prompt", text, Some(original))
    }

    /// Instructions for a model that come after the conversation history.
    pub fn post_history_instructions(
        &self,
        filling: &MacroValues,
        original: &str,
    ) -> Option<String> {
        let text = &self.fields().post_history_instructions;
        filled(filling, "post_history_instructions", text, Some(original))
    }

    pub fn description(&self, filling: &MacroValues) -> Option<String> {
        filled(filling, "description", &self.fields().description, None)
    }

    /// A short version of the description.
    pub fn personality(&self, filling: &MacroValues) -> Option<String> {
        filled(filling, "personality", &self.fields().personality, None)
    }

    pub fn scenario(&self, filling: &MacroValues) -> Option<String> {
        filled(filling, "scenario", &self.fields().scenario, None)
    }

    /// The words that greet a person: the first message or an alternate one, as the dice of the conversation choose.
    pub fn greeting(&self, filling: &MacroValues) -> Option<String> {
        let fields = self.fields();
        let all: Vec<_> = fields.chat_greetings().collect();
        let (_, text) = filling.lasting.roll("card/greeting").pick(&all)?;
        filled(filling, "greeting", text, None)
    }

    /// The words that greet a group, if the card has any.
    pub fn group_greeting(&self, filling: &MacroValues) -> Option<String> {
        let fields = self.fields();
        let (_, text) = fields.choose_group_greeting(filling.lasting)?;
        filled(filling, "greeting", text, None)
    }

    /// The example dialogues as they are written; none of them is empty.
    pub fn examples(&self, filling: &MacroValues) -> Vec<String> {
        let text = filling.fill("mes_example", &self.fields().mes_example);

        let mut examples = Vec::new();
        let mut at = 0;
        // Lowercasing ASCII keeps all offsets, so each part is cut from the original text.
        for part in text.to_ascii_lowercase().split(EXAMPLE_START) {
            examples.extend(trim_blank_rows(&text[at..at + part.len()]));
            at += part.len() + EXAMPLE_START.len();
        }
        examples
    }
}

/// A text with its macros expanded, trimmed. `None` if nothing is left.
fn filled(filling: &MacroValues, part: &str, text: &str, original: Option<&str>) -> Option<String> {
    if text.trim().is_empty() {
        return None;
    }
    trim_blank_rows(&filling.fill_over(part, text, original))
}
