//! Prevents repeats among the first lines of a play. A character only avoids the lines that it
//! remembers, but the reader sees the whole transcript.

use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::{Character, Prompt};
use parlor_ports::PortResult;
use parlor_ports::dialect::{ChatModel, Dialect, Utterance};
use parlor_ports::store::{Change, Happening};
use parlor_runtime::WorldRuntime;
use std::sync::Arc;
use uuid::Uuid;

/// How many lines at the start of a play are kept distinct, as long as the dialects have enough
/// variety.
const FRESH_LINES: usize = 24;
/// How often a repeated line is drawn again. After that, it is drawn as often again with the heard
/// line cleared.
const DRAWS: u8 = 12;

/// The first lines of a play.
#[derive(Clone, Default)]
pub(crate) struct FirstLines(Arc<Mutex<Vec<String>>>);

impl FirstLines {
    /// Makes the scripted dialects of a world avoid these lines, and add to them.
    pub(crate) fn avoid_in(&self, mut runtime: WorldRuntime) -> WorldRuntime {
        for dialect in runtime.dialects.values_mut() {
            if !dialect.is_slow() {
                *dialect = Arc::new(FreshDialect {
                    inner: dialect.clone(),
                    said: self.clone(),
                });
            }
        }
        runtime
    }

    /// Adds a line that was spoken from a recording.
    pub(crate) fn note(&self, change: &Change) {
        if let Happening::Message(message) = &change.what {
            self.add(&message.text);
        }
    }

    fn add(&self, text: &str) {
        let mut lines = self.0.lock();
        if lines.len() < FRESH_LINES {
            lines.push(text.to_owned());
        }
    }

    fn allows(&self, text: &str) -> bool {
        let lines = self.0.lock();
        lines.len() >= FRESH_LINES || !lines.iter().any(|line| line == text)
    }
}

struct FreshDialect {
    inner: Arc<dyn Dialect>,
    said: FirstLines,
}

impl FreshDialect {
    /// Draws a line that has not been said yet. Returns `None` if every draw is a repeat.
    async fn draw_again(&self, prompt: &Prompt) -> PortResult<Option<Utterance>> {
        let mut again = prompt.clone();
        for draw in 0..2 * DRAWS {
            again.dice = prompt
                .dice
                .about(Uuid::new_v5(&prompt.dice.event(), &[draw]));
            if let Some(heard) = again.memory.last_mut().filter(|_| draw == DRAWS) {
                heard.text.clear();
            }
            let line = self.inner.speak(&again).await?;
            if self.said.allows(&line.text) {
                return Ok(Some(line));
            }
        }
        Ok(None)
    }
}

#[async_trait]
impl Dialect for FreshDialect {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        let mut line = self.inner.speak(prompt).await?;
        if !self.said.allows(&line.text) {
            line = self.draw_again(prompt).await?.unwrap_or(line);
        }
        self.said.add(&line.text);
        Ok(line)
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
