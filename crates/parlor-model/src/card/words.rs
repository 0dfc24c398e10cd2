//! A card's lines for its character and its instructions for a model, with macros expanded.

use super::macros::cut;
use super::{Card, MacroValues};
use crate::dice::Dice;

/// Maximum number of example dialogues, and of lines in each.
const EXAMPLES_MAX: usize = 200;

/// A line of an example dialogue, which shows how the character talks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExampleLine {
    /// True for the character's own lines.
    pub by_me: bool,
    /// The words, without the name in front.
    pub text: String,
}

impl Card {
    /// The first message (0), the alternate greetings (from 1) and, with more than two participants (`in_group`),
    /// the group-only ones. Skips empty ones; each comes with its index in the format.
    pub fn greetings(&self, in_group: bool) -> impl Iterator<Item = (usize, &str)> {
        let fields = self.fields();
        std::iter::once(&fields.first_mes)
            .chain(&fields.alternate_greetings)
            .chain(fields.group_only_greetings.iter().filter(move |_| in_group))
            .map(String::as_str)
            .enumerate()
            .filter(|(_, text)| !text.trim().is_empty())
    }

    /// The greeting that the dice of a conversation choose; always the same for the same dice.
    pub(crate) fn choose_greeting(&self, in_group: bool, lasting: Dice) -> Option<(usize, &str)> {
        let all: Vec<_> = self.greetings(in_group).collect();
        lasting.roll("card/greeting").pick(&all).copied()
    }

    /// Instructions for a model in place of the program's own (`original`, which the card may quote
    /// as `{{original}}`); `None` when the card has none.
    pub fn system(&self, filling: &MacroValues, original: &str) -> Option<String> {
        let text = &self.fields().system_prompt;
        filled(filling, "system_prompt", text, Some(original))
    }

    /// Instructions for a model that come after the conversation history.
    pub fn after(&self, filling: &MacroValues, original: &str) -> Option<String> {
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

    /// The words that open a conversation, if the card greets: the first message or an alternate
    /// one, as the dice of the conversation choose.
    pub fn greeting(&self, filling: &MacroValues, in_group: bool) -> Option<String> {
        let (_, text) = self.choose_greeting(in_group, filling.lasting)?;
        filled(filling, "greeting", text, None)
    }

    /// The example dialogues; none of them is empty.
    pub fn examples(&self, filling: &MacroValues) -> Vec<Vec<ExampleLine>> {
        let text = cut(&self.fields().mes_example, super::limits::TEXT_BYTES_MAX);
        let mut examples = Vec::new();
        let mut lines: Vec<ExampleLine> = Vec::new();
        for line in text.lines() {
            if line.trim().eq_ignore_ascii_case("<start>") {
                push_example(&mut examples, std::mem::take(&mut lines));
            } else if let Some((by_me, words)) = self.speaker_of(line) {
                let text = words.trim().to_owned();
                lines.push(ExampleLine { by_me, text });
            } else if let Some(last) = lines.last_mut() {
                last.text.push('\n');
                last.text.push_str(line);
            }
        }
        push_example(&mut examples, lines);

        for (index, line) in examples.iter_mut().flatten().enumerate() {
            line.text = filling.fill(&format!("mes_example/{index}"), line.text.trim());
        }
        examples
    }

    /// Splits an example line into speaker and text; the speaker may be a name or a macro. `None` for a continuation
    /// of the previous line.
    fn speaker_of<'a>(&self, line: &'a str) -> Option<(bool, &'a str)> {
        let (who, words) = line.split_once(':')?;
        // A macro with an argument has a colon of its own.
        let who = who.trim();
        let is = |names: &[&str]| names.iter().any(|name| who.eq_ignore_ascii_case(name));
        let fields = self.fields();
        if is(&["{{char}}", "<bot>", "<char>"]) || is(&[&fields.name, fields.short_name()]) {
            Some((true, words))
        } else if is(&["{{user}}", "<user>"]) {
            Some((false, words))
        } else {
            None
        }
    }
}

fn push_example(examples: &mut Vec<Vec<ExampleLine>>, mut lines: Vec<ExampleLine>) {
    lines.truncate(EXAMPLES_MAX);
    if !lines.is_empty() && examples.len() < EXAMPLES_MAX {
        examples.push(lines);
    }
}

fn filled(filling: &MacroValues, part: &str, text: &str, original: Option<&str>) -> Option<String> {
    if text.trim().is_empty() {
        return None;
    }
    let filled = filling.fill_over(part, text, original);
    let filled = filled.trim();
    (!filled.is_empty()).then(|| filled.to_owned())
}
