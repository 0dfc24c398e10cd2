//! Determines the care mark for a line of a chat.

use super::ChatService;
use crate::chat::writer::STORE_OUTAGE_MAX;
use crate::retry::Backoff;
use crate::talk::stretch::{self, IncomingLine, MarkedLine};
use parlor_model::{MessageId, Session, World};
use parlor_ports::PortResult;
use tokio::time::Instant;

impl ChatService {
    /// Returns the line's care mark. Like writing the line, this retries through a short outage of the store.
    pub(super) async fn mark(
        &self,
        world: &World,
        session: &Session,
        id: MessageId,
        text: &str,
    ) -> PortResult<MarkedLine> {
        let line = IncomingLine {
            account: session.owner,
            talk: session.id,
            id,
            text,
            cast: world
                .character(&session.character)
                .map(std::slice::from_ref)
                .unwrap_or_default(),
            is_story: None,
        };

        let began = Instant::now();
        let mut backoff = Backoff::new(id.0);
        let marked = loop {
            match stretch::mark(&self.parts.runner, world, line).await {
                Err(error) if error.is_retryable() && began.elapsed() < STORE_OUTAGE_MAX => {
                    backoff.wait("mark").await
                }
                marked => break marked?,
            }
        };

        if !marked.earlier_parts.is_empty() {
            self.parts
                .drop_title(session.id, &marked.earlier_parts)
                .await?;
        }
        Ok(marked)
    }
}
