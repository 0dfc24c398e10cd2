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
//! are decided whole ([`Phrasebook`]) also `answer`, `friend`, `rival` and `missing`, and the mood is
//! then the side: happy for the topic, unhappy about it. Moods: `happy`,
//! `neutral`, `unhappy`, and `any` for lines that suit each; a stance may also be a plain list, which
//! is `any`. Variables: `[topic]`, `[other]` (who is spoken to), `[me]`, `[like]` (something that the
//! speaker likes); `[[` is a bracket. Where a file has them, `person` answers a person, and `gossip` passes on
//! `[quote]`, which `[who]` said.
//!
//! # Adding a dialect like it
//! What this one shows: `sheet` reads a form that people write, with every mistake named by its
//! place; `stance` is the whole rule, a pure function of the prompt; this file puts them together.

mod line;
mod phrasebook;
mod sheet;
mod stance;

pub use phrasebook::Phrasebook;
pub use sheet::{InvalidTemplates, looks_like_templates};

use async_trait::async_trait;
use line::{LineTemplate, VariableValues};
use parlor_model::dice::Roll;
use parlor_model::{Mood, Prompt, Purpose, SpeechAct};
use parlor_ports::dialect::{Dialect, Utterance};
use parlor_ports::error::PortResult;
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
        let topic = prompt.topic.as_ref();
        let feeling = topic.and_then(|topic| self.feelings.get(topic)).copied();
        let special = match prompt.purpose {
            Purpose::Gossip(_) => Some(Stance::Gossip),
            Purpose::Reply if prompt.chat.is_some() => Some(Stance::Person),
            _ => None,
        };
        let special = special.filter(|stance| !self.sheet.all_of(*stance).is_empty());
        let stance = special.unwrap_or_else(|| stance::of(prompt, feeling, &mut roll));
        let lines = self.lines(stance, stance::tone(prompt));
        let words = VariableValues::of(prompt, &mut roll);
        pick_line(&lines, &words, prompt, &mut roll)
    }

    /// The best-matching lines: those of the stance and mood, else of the stance, else of a noncommittal stance,
    /// else all.
    fn lines(&self, stance: Stance, mood: Mood) -> Vec<&LineTemplate> {
        let [neutral, opening] = [SpeechAct::Neutral, SpeechAct::Opening].map(Stance::Act);
        for stance in [stance, neutral, opening] {
            for mood in [mood, Mood::Neutral] {
                let lines = self.sheet.lines(stance, mood);
                if !lines.is_empty() {
                    return lines;
                }
            }
            let all = self.sheet.all_of(stance);
            if !all.is_empty() {
                return all;
            }
        }
        self.sheet.all()
    }
}

/// Picks a line, scanning from a random start: the first that has all its values and was not just said, else any
/// that was not just said, else the first.
fn pick_line(
    lines: &[&LineTemplate],
    words: &VariableValues<'_>,
    prompt: &Prompt,
    roll: &mut Roll,
) -> String {
    let start = roll.below(lines.len());
    let order = || lines[start..].iter().chain(&lines[..start]);
    let is_new = |text: &String| {
        let mine = |from: &str| from == prompt.speaker.name;
        let mut memory = prompt.memory.iter();
        !memory.any(|line| mine(&line.from) && line.text == *text)
    };
    let whole = order().filter(|line| line.is_whole(words));
    whole
        .chain(order())
        .map(|line| line.fill(words))
        .find(is_new)
        .or_else(|| order().next().map(|line| line.fill(words)))
        .unwrap_or_else(|| SILENCE.to_owned())
}

#[async_trait]
impl Dialect for Templates {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        Ok(Utterance::new(self.line(prompt)))
    }
}
