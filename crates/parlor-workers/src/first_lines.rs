//! Prevents repeats among the first lines that a reader sees. A character only avoids the lines that it remembers, but the
//! reader has the whole transcript.

use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::{ConversationId, Name};
use parlor_ports::PortResult;
use parlor_ports::store::{Change, Happening};
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::{ChatModel, Dialect, Utterance};
use parlor_world::{Character, Prompt};
use std::sync::Arc;
use tokio::sync::mpsc;
use uuid::Uuid;

/// How many lines are kept distinct, as long as the dialects have enough variety. A conversation in the world
/// `friends`, with its gossip, has fewer.
const FRESH_LINES: usize = 96;
/// How many times a repeated line is drawn again. If all are repeats, as many draws follow with the text of the heard
/// line cleared.
const DRAWS: u8 = 12;
/// A speaker who uses this many words in a row for a second time repeats themselves, even if the rest differs.
const REPEATED_WORDS: usize = 5;

/// The first lines of a play or of a server, each with its speaker.
#[derive(Clone, Default)]
pub struct FirstLines(Arc<Mutex<Vec<(Name, String)>>>);

impl FirstLines {
    /// Makes the scripts of a world avoid these lines among characters, and add to them.
    pub fn avoid_in(&self, mut runtime: WorldRuntime) -> WorldRuntime {
        for dialect in runtime.dialects.values_mut() {
            *dialect = Arc::new(FreshDialect {
                inner: dialect.clone(),
                first_lines: self.clone(),
            });
        }
        runtime
    }

    /// Adds a line that was spoken from a recording.
    pub fn note(&self, change: &Change) {
        if let Happening::Message(message) = &change.happening {
            self.add(&message.from, &message.text);
        }
    }

    fn add(&self, speaker: &Name, text: &str) {
        let mut lines = self.0.lock();
        if lines.len() < FRESH_LINES {
            lines.push((speaker.clone(), text.to_owned()));
        }
    }

    fn is_full(&self) -> bool {
        self.0.lock().len() >= FRESH_LINES
    }

    /// Whether `text` repeats neither anybody's line nor a phrase of the same speaker.
    fn allows(&self, prompt: &Prompt, text: &str) -> bool {
        let topic = prompt.topic.as_deref();
        let words = significant_words(text, topic);
        let is_repeat = self.0.lock().iter().any(|(speaker, earlier)| {
            earlier == text
                || (*speaker == prompt.speaker.name
                    && shares_a_phrase(&words, &significant_words(earlier, topic)))
        });
        !is_repeat
    }
}

fn shares_a_phrase<T: PartialEq>(words: &[T], earlier: &[T]) -> bool {
    words
        .windows(REPEATED_WORDS)
        .any(|phrase| earlier.windows(REPEATED_WORDS).any(|known| known == phrase))
}

/// The words of a line, without the topic and without quotations, which anybody may say twice.
fn significant_words(text: &str, topic: Option<&str>) -> Vec<String> {
    // After a split at quotation marks, every second piece is a quotation.
    let mut unquoted = String::from_iter(text.split('"').step_by(2)).to_lowercase();
    if let Some(topic) = topic.filter(|topic| !topic.is_empty()) {
        unquoted = unquoted.replace(&topic.to_lowercase(), " ");
    }
    unquoted
        .split_whitespace()
        .map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()))
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Wraps a dialect, and draws a scripted line again if it repeats one of the first lines.
struct FreshDialect {
    inner: Arc<dyn Dialect>,
    first_lines: FirstLines,
}

impl FreshDialect {
    /// Whether a script says this line to another character. Only such lines are drawn again, because asking a model
    /// again would cost money.
    fn is_scripted(&self, prompt: &Prompt) -> bool {
        prompt.chat.is_none()
            && (!self.inner.is_slow()
                || self.inner.keeps_own_life_scripted()
                || prompt.conversation.is_some_and(ConversationId::is_scripted))
    }

    /// Draws a line that has not been said yet. Returns `None` if every draw is a repeat.
    async fn draw_again(&self, prompt: &Prompt) -> PortResult<Option<Utterance>> {
        let mut retry_prompt = prompt.clone();
        for draw in 0..2 * DRAWS {
            // Each draw gets its own dice, derived from the prompt's.
            retry_prompt.dice = prompt
                .dice
                .for_id(Uuid::new_v5(&prompt.dice.event(), &[draw]));
            if draw == DRAWS
                && let Some(heard) = retry_prompt.memory.last_mut()
            {
                heard.text.clear();
            }
            let line = self.inner.speak(&retry_prompt).await?;
            if self.first_lines.allows(prompt, &line.text) {
                return Ok(Some(line));
            }
        }
        Ok(None)
    }
}

#[warn(clippy::missing_trait_methods)]
#[async_trait]
impl Dialect for FreshDialect {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        let mut line = self.inner.speak(prompt).await?;
        if !self.is_scripted(prompt) || self.first_lines.is_full() {
            return Ok(line);
        }

        if !self.first_lines.allows(prompt, &line.text) {
            line = self.draw_again(prompt).await?.unwrap_or(line);
        }
        self.first_lines.add(&prompt.speaker.name, &line.text);
        Ok(line)
    }

    async fn speak_in_pieces(
        &self,
        prompt: &Prompt,
        pieces: &mpsc::Sender<String>,
    ) -> PortResult<Utterance> {
        self.inner.speak_in_pieces(prompt, pieces).await
    }

    fn is_slow(&self) -> bool {
        self.inner.is_slow()
    }

    fn keeps_own_life_scripted(&self) -> bool {
        self.inner.keeps_own_life_scripted()
    }

    fn consoles(&self, prompt: &Prompt) -> bool {
        self.inner.consoles(prompt)
    }

    fn needs_memories(&self, speaker: &Character, line: &str) -> bool {
        self.inner.needs_memories(speaker, line)
    }

    fn understands(&self, prompt: &Prompt, person: &Name) -> bool {
        self.inner.understands(prompt, person)
    }

    fn matches_subject(&self, prompt: &Prompt) -> bool {
        self.inner.matches_subject(prompt)
    }

    fn topics(&self, prompt: &Prompt) -> Vec<String> {
        self.inner.topics(prompt)
    }

    fn takes_turn(&self, prompt: &Prompt) -> bool {
        self.inner.takes_turn(prompt)
    }

    fn looks_back(&self) -> Option<u32> {
        self.inner.looks_back()
    }

    fn shows_feelings(&self) -> bool {
        self.inner.shows_feelings()
    }

    fn chat_model(&self, speaker: &Character) -> Option<&dyn ChatModel> {
        self.inner.chat_model(speaker)
    }
}
