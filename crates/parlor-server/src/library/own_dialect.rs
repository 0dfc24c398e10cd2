//! A function of the embedding program, as a dialect.

use async_trait::async_trait;
use futures::FutureExt;
use futures::future::BoxFuture;
use parlor_ports::{PortError, PortResult};
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::prompt::PromptFactKind;
use parlor_world::{Character, Prompt};
use std::collections::HashSet;
use std::panic::AssertUnwindSafe;
use std::time::Duration;
use tokio::time::timeout;
use uuid::Uuid;

/// After this long a call is cancelled, so that it can't hold up a talk for ever.
const SPEAKING_MAX: Duration = Duration::from_secs(300);

/// What a dialect knows when it is asked for a line. To test your dialect, build one with [`Self::new`], and set the
/// fields that it reads.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct DialectRequest {
    /// The name of the character who speaks.
    pub speaker: String,
    pub persona: String,
    pub topic: Option<String>,
    /// The latest lines that the character heard or said, oldest first: who spoke, and what.
    pub lines: Vec<(String, String)>,
    /// The name of the world.
    pub world: String,
    /// The id of the chat, room or conversation.
    pub talk: Option<Uuid>,
    /// The author's note of the talk; empty if there is none.
    pub note: String,
    /// What the character knows, including the talk's narration, most important first. A secret that the listeners have yet to earn is not among them.
    pub facts: Vec<DialectFact>,
    /// Earlier lines between the character and the person whom it answers, also from their other talks.
    pub memories: Vec<String>,
}

/// Something that a character knows.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct DialectFact {
    pub text: String,
    /// True if the character must not tell it.
    pub is_secret: bool,
}

impl DialectFact {
    /// A fact that is no secret.
    pub fn new(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            is_secret: false,
        }
    }
}

impl DialectRequest {
    /// A request to this speaker, with nothing else in it.
    pub fn new(speaker: impl Into<String>) -> Self {
        Self {
            speaker: speaker.into(),
            ..Self::default()
        }
    }

    /// Adds a line to the end of [`Self::lines`].
    #[must_use]
    pub fn with_line(mut self, from: impl Into<String>, text: impl Into<String>) -> Self {
        self.lines.push((from.into(), text.into()));
        self
    }

    /// Copies the parts of a prompt that the embedding program gets to see.
    fn from_prompt(prompt: &Prompt) -> Self {
        let recent_lines = prompt.memory.iter();
        let facts = prompt
            .plot
            .iter()
            .flat_map(|plot| &plot.facts)
            .map(|fact| DialectFact {
                text: fact.text.clone(),
                is_secret: fact.kind == PromptFactKind::KeptSecret,
            });

        // A line may be in several of these lists, and is given only once.
        let mut seen = HashSet::new();
        let memories = prompt
            .chat
            .iter()
            .flat_map(|chat| {
                let memories = &chat.memories;
                (memories.relevant.iter())
                    .chain(&memories.constant_lines)
                    .chain(&memories.all_lines)
            })
            .filter(|line| seen.insert(line.key));

        Self {
            speaker: prompt.speaker.name.to_string(),
            persona: prompt.speaker.description().into_owned(),
            topic: prompt.topic.clone(),
            lines: recent_lines
                .map(|line| (line.from.to_string(), line.text.clone()))
                .collect(),
            world: prompt.setting.world.clone(),
            talk: prompt.conversation.map(|id| id.0),
            note: prompt.chat.iter().map(|chat| &*chat.authors_note).collect(),
            facts: facts.collect(),
            memories: memories.map(|line| line.text.clone()).collect(),
        }
    }

    /// The latest line of somebody else; `None` if the character speaks first.
    pub fn heard(&self) -> Option<&str> {
        let (_, text) = self.lines.iter().rfind(|(from, _)| *from != self.speaker)?;
        Some(text)
    }
}

pub(crate) struct OwnDialect<F>(pub(crate) F);

#[async_trait]
impl<F> Dialect for OwnDialect<F>
where
    F: Fn(DialectRequest) -> BoxFuture<'static, anyhow::Result<String>> + Send + Sync,
{
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        let request = DialectRequest::from_prompt(prompt);
        let speaking = AssertUnwindSafe(async { (self.0)(request).await }).catch_unwind();
        let reason = match timeout(SPEAKING_MAX, speaking).await {
            Ok(Ok(Ok(text))) => return Ok(Utterance::new(text)),
            Ok(Ok(Err(error))) => format!("{error:#}"),
            Ok(Err(_)) => "it panicked".to_owned(),
            Err(_) => format!("it took more than {} s", SPEAKING_MAX.as_secs()),
        };
        Err(PortError::terminal("the program's own dialect", reason))
    }

    fn needs_memories(&self, _: &Character, _: &str) -> bool {
        true
    }

    /// The program's function may wait for anything, so it is assumed to be slow.
    fn is_slow(&self) -> bool {
        true
    }
}
