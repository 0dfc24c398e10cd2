//! A dialect with its fallback, and the form of a line enforced.

use crate::gibberish::Gibberish;
use crate::llm::dialect::LlmDialect;
use async_trait::async_trait;
use parlor_model::nameless::said_to;
use parlor_model::text::tidy;
use parlor_model::{Character, ConversationId, Prompt};
use parlor_ports::dialect::{ChatModel, Dialect, Utterance};
use parlor_ports::error::{PortError, PortResult};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::timeout;

/// How long somebody who speaks of killing or harming themselves waits for a model before the character
/// answers without it.
const CRISIS_PATIENCE: Duration = Duration::from_secs(20);

/// What a dialect asks first.
#[derive(Clone)]
pub(crate) enum First {
    /// Something that always has words.
    Scripted(Arc<dyn Dialect>),
    /// A language model, if one is named for the speaker.
    Llm(Arc<LlmDialect>),
}

/// A dialect that a step can ask.
pub(crate) struct ScriptedDialect {
    name: String,
    first: First,
    fallback: Option<Arc<dyn Dialect>>,
    failures: AtomicU64,
}

impl ScriptedDialect {
    pub(crate) fn new(name: String, first: First, fallback: Option<Arc<dyn Dialect>>) -> Self {
        Self {
            name,
            first,
            fallback,
            failures: AtomicU64::new(0),
        }
    }

    /// The words of the fallback. They are marked as such where something else was to speak and
    /// failed.
    async fn fall_back(&self, prompt: &Prompt, marked: bool) -> PortResult<Utterance> {
        let said = match (gentle(prompt), &self.fallback) {
            (Some(said), _) => said,
            (None, Some(fallback)) => fallback.speak(prompt).await?,
            (None, None) => Gibberish.speak(prompt).await?,
        };
        Ok(Utterance {
            text: said_to(&prompt.to, tidy(said.text)),
            fallback: marked,
            ..said
        })
    }

    async fn settle(&self, prompt: &Prompt, said: PortResult<Utterance>) -> PortResult<Utterance> {
        match said {
            Ok(said) => {
                let text = match &self.first {
                    First::Scripted(_) => said_to(&prompt.to, tidy(said.text)),
                    First::Llm(_) if prompt.is_roleplay() => said.text,
                    // It was told not to, and pieces of it may be shown already.
                    First::Llm(_) => tidy(said.text),
                };
                Ok(Utterance { text, ..said })
            }
            Err(error)
                if !prompt.crisis.is_told()
                    && (error.is_retryable() || self.fallback.is_none()) =>
            {
                Err(error)
            }
            Err(error) => {
                self.warn(&error);
                let (said, trouble) = (self.fall_back(prompt, true).await?, Some(error.state()));
                Ok(Utterance { trouble, ..said })
            }
        }
    }

    /// A provider that is down fails every line: the log tells of the first, second, fourth, eighth
    /// failure and so on; the metrics count them all.
    fn warn(&self, error: &PortError) {
        let failures = 1 + self.failures.fetch_add(1, Ordering::Relaxed);
        if failures.is_power_of_two() {
            tracing::warn!(dialect.name = self.name, failures, %error,
                "a dialect failed; its fallback speaks");
        }
    }

    /// True where somebody else has the words: no model is named for the speaker or may be asked for the
    /// conversation, or what is scripted does not fit what a person has told.
    fn is_silent(&self, prompt: &Prompt) -> bool {
        match &self.first {
            First::Scripted(_) => prompt.crisis.is_told(),
            First::Llm(llm) => {
                !llm.speaks_for(&prompt.speaker)
                    || prompt.conversation.is_some_and(ConversationId::is_scripted)
            }
        }
    }

    fn dialect(&self) -> &dyn Dialect {
        match &self.first {
            First::Scripted(dialect) => &**dialect,
            First::Llm(llm) => &**llm,
        }
    }
}

/// What is said instead of a scripted line to somebody who speaks of killing or harming themselves.
fn gentle(prompt: &Prompt) -> Option<Utterance> {
    let said: Vec<_> = prompt.memory.iter().map(|line| &*line.text).collect();
    prompt
        .crisis
        .answer(&said, &prompt.dice)
        .map(Utterance::new)
}

/// Waits for words, for somebody in need not longer than they can.
async fn in_time(
    prompt: &Prompt,
    speaking: impl Future<Output = PortResult<Utterance>>,
) -> PortResult<Utterance> {
    if !prompt.crisis.is_told() {
        return speaking.await;
    }
    let said = timeout(CRISIS_PATIENCE, speaking).await;
    said.unwrap_or_else(|_| {
        Err(PortError::terminal(
            "language model",
            "too slow for this talk",
        ))
    })
}

#[async_trait]
impl Dialect for ScriptedDialect {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        if self.is_silent(prompt) {
            return self.fall_back(prompt, false).await;
        }
        let said = in_time(prompt, self.dialect().speak(prompt)).await;
        self.settle(prompt, said).await
    }

    fn is_slow(&self) -> bool {
        self.dialect().is_slow()
    }

    fn chat_model(&self, speaker: &Character) -> Option<&dyn ChatModel> {
        self.dialect().chat_model(speaker)
    }

    fn looks_back(&self) -> Option<u32> {
        let own = self.dialect().looks_back()?;
        match &self.fallback {
            Some(fallback) => fallback.looks_back().map(|other| other.max(own)),
            None => Some(own),
        }
    }

    async fn speak_in_pieces(
        &self,
        prompt: &Prompt,
        pieces: &mpsc::Sender<String>,
    ) -> PortResult<Utterance> {
        let is_scripted = matches!(self.first, First::Scripted(_));
        if is_scripted || self.is_silent(prompt) {
            let said = self.speak(prompt).await?;
            let _ = pieces.send(said.text.clone()).await;
            return Ok(said);
        }
        let said = in_time(prompt, self.dialect().speak_in_pieces(prompt, pieces)).await;
        self.settle(prompt, said).await
    }
}
