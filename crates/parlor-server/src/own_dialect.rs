//! A function of the embedding program, as a dialect.

use async_trait::async_trait;
use futures::future::BoxFuture;
use parlor_model::Prompt;
use parlor_ports::dialect::{Dialect, Utterance};
use parlor_ports::{PortError, PortResult};

/// What a dialect knows when it is asked for a line.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct DialectRequest {
    /// The name of the character who speaks.
    pub speaker: String,
    pub persona: String,
    pub topic: Option<String>,
    /// The latest lines that the character heard or said, oldest first: who spoke, and what.
    pub lines: Vec<(String, String)>,
}

impl DialectRequest {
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
        let lines = prompt.memory.iter();
        let request = DialectRequest {
            speaker: prompt.speaker.name.to_string(),
            persona: prompt.speaker.persona.clone(),
            topic: prompt.topic.clone(),
            lines: lines
                .map(|line| (line.from.to_string(), line.text.clone()))
                .collect(),
        };
        let failed = |error| PortError::terminal("the program's own dialect", format!("{error:#}"));
        (self.0)(request).await.map(Utterance::new).map_err(failed)
    }

    /// Nobody knows what the function waits for.
    fn is_slow(&self) -> bool {
        true
    }
}
