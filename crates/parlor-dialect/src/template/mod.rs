//! Opinions from templates: what a speaker thinks of the topic chooses the stance, how they feel
//! chooses the mood, and dice choose the line.
//!
//! A file (TOML or JSON) lists lines under a *stance* and a *mood*:
//!
//! ```toml
//! [agree]
//! happy = ["I totally agree with [topic]!"]
//! neutral = ["You have a point about [topic], [other]."]
//! [disagree]
//! neutral = ["I don't know about that..."]
//! [neutral]
//! any = ["I can see both sides of this."]
//! ```
//!
//! Stances: `agree`, `disagree`, `neutral`, `question`, `opening`, `closing`; for conversations that
//! are decided whole ([`Phrasebook`]) also `answer`, `friend`, `rival`, `again` and `missing`, and the mood is
//! then the side: happy for the topic, unhappy about it. Moods: `happy`,
//! `neutral`, `unhappy`, and `any` for lines that suit each; a stance may also be a plain list, which
//! is `any`. Variables: `[topic]`, `[other]` (who is spoken to), `[me]`, `[like]` (something that the
//! speaker likes); `[[` is a bracket. Where a file has them, `person` answers a person, and `gossip` passes on
//! `[quote]`, which `[who]` said.
//!
//! A table such as `"agree@ada"` has a speaker's own lines, which come before the shared ones. A key such as
//! `"against when unhappy"` names the side and the speaker's mood separately, in both kinds of conversation.
//!
//! # Adding a dialect like it
//! This one shows a division into three parts. `sheet` reads a form that people write, and reports every mistake with
//! its location. `stance` holds the whole rule, as a pure function of the prompt. This file puts them together.

mod condition;
mod line;
mod names;
mod phrasebook;
mod sheet;
mod stance;
mod warnings;

pub use phrasebook::Phrasebook;
pub use sheet::{InvalidTemplates, looks_like_templates};

use async_trait::async_trait;
use line::{LineTemplate, VariableValues};
use parlor_model::process::dice::Roll;
use parlor_ports::error::PortResult;
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::{Prompt, Purpose, World};
use sheet::TemplateSheet;
use stance::Stance;
use std::collections::HashMap;

/// The fallback when there is no line.
const SILENCE: &str = "…";

/// Templates, ready to speak.
#[derive(Debug, Clone)]
pub struct Templates {
    sheet: TemplateSheet,
    /// How most people feel about a topic, by its text.
    feelings: HashMap<String, f64>,
}

impl Templates {
    /// Parses a file: as JSON if it starts with a brace, otherwise as TOML.
    pub fn parse(text: &str) -> Result<Self, InvalidTemplates> {
        Self::from_rules(&sheet::value_of(text)?)
    }

    /// Reads templates written inline in a world file.
    pub fn from_rules(rules: &serde_json::Value) -> Result<Self, InvalidTemplates> {
        Ok(Self {
            sheet: sheet::from_value(rules)?,
            feelings: HashMap::new(),
        })
    }

    /// Sets how most people feel about each topic, from -1 to 1. This shapes a speaker's opinion of it.
    #[must_use]
    pub fn with_topics(mut self, topics: impl Iterator<Item = (String, f64)>) -> Self {
        self.feelings = topics.collect();
        self
    }

    /// A line for a prompt. The same prompt gives the same line.
    pub fn line(&self, prompt: &Prompt) -> String {
        let mut roll = prompt.dice.roll("dialect.template");
        let feeling = prompt
            .topic
            .as_ref()
            .and_then(|topic| self.feelings.get(topic))
            .copied();
        let special_stance = match prompt.purpose {
            Purpose::Gossip(_) => Some(Stance::Gossip),
            Purpose::Reply if prompt.chat.is_some() => Some(Stance::Person),
            _ => None,
        };
        let repertoire = self.sheet.own.get(prompt.speaker.slug.as_str());
        // A special stance applies only if the file has lines for it.
        let stance = special_stance
            .filter(|stance| {
                self.sheet.shared.has(*stance) || repertoire.is_some_and(|own| own.has(*stance))
            })
            .unwrap_or_else(|| stance::of(prompt, feeling, &mut roll));

        let occasion = stance::occasion(prompt, stance, feeling);
        let own_lines = repertoire.map_or_else(Vec::new, |own| own.suitable(stance, occasion));
        let shared_lines = if own_lines.is_empty() {
            self.sheet.shared.closest(stance, occasion)
        } else {
            self.sheet.shared.suitable(stance, occasion)
        };

        let words = VariableValues::of(prompt, &mut roll);
        let lines = in_order(&own_lines, &shared_lines, &mut roll)
            .map(|number| &self.sheet.lines[number as usize]);
        pick_line(&lines, &words, prompt)
    }

    /// What is likely a mistake in the file, given the world that uses it. Each warning is one sentence.
    pub fn warnings(&self, world: &World) -> Vec<String> {
        warnings::of(&self.sheet, world)
    }
}

/// The order in which lines are tried: the speaker's own and then the shared ones, each from a random start.
fn in_order<'a>(
    own: &'a [u32],
    shared: &'a [u32],
    roll: &mut Roll,
) -> impl Iterator<Item = u32> + Clone + use<'a> {
    let [own, shared] = [own, shared].map(|numbers| {
        let start = if numbers.is_empty() {
            0
        } else {
            roll.below(numbers.len())
        };
        numbers[start..].iter().chain(&numbers[..start])
    });
    own.chain(shared).copied()
}

/// Picks the first line that has all its values and was not just said, else any that was not just said, else the
/// first.
fn pick_line<'a>(
    lines: &(impl Iterator<Item = &'a LineTemplate> + Clone),
    words: &VariableValues<'_>,
    prompt: &Prompt,
) -> String {
    lines
        .clone()
        .filter(|line| line.has_all_values(words))
        .chain(lines.clone())
        .map(|line| line.fill(words))
        .find(|text| !was_just_said(text, prompt))
        .or_else(|| lines.clone().next().map(|line| line.fill(words)))
        .unwrap_or_else(|| SILENCE.to_owned())
}

fn was_just_said(text: &str, prompt: &Prompt) -> bool {
    let speaker: &str = &prompt.speaker.name;
    prompt
        .memory
        .iter()
        .any(|line| line.from.as_str() == speaker && line.text == text)
}

#[async_trait]
impl Dialect for Templates {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        Ok(Utterance::new(self.line(prompt)))
    }
}
