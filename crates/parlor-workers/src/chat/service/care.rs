//! Determines the care mark for a line of a chat.

use super::ChatService;
use crate::chat::writer::STORE_OUTAGE_MAX;
use crate::retry::Backoff;
use crate::talk::stretch::{self, IncomingLine};
use parlor_model::room::TalkChange;
use parlor_model::session::title_of;
use parlor_model::{LineCare, MessageId, Session, World};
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
    ) -> PortResult<Option<LineCare>> {
        let line = IncomingLine {
            account: session.owner,
            talk: session.id,
            id,
            text,
        };

        let began = Instant::now();
        let mut backoff = Backoff::new(id.0);
        let marked = loop {
            match stretch::mark(&self.parts.runner, &world.crisis_phrases, line).await {
                Err(error) if error.is_retryable() && began.elapsed() < STORE_OUTAGE_MAX => {
                    backoff.wait("mark").await
                }
                marked => break marked?,
            }
        };

        if !marked.earlier_parts.is_empty() {
            self.drop_title(session, &marked.earlier_parts).await?;
        }
        Ok(marked.care)
    }

    /// Removes a title that came from one of these texts.
    async fn drop_title(&self, session: &Session, texts: &[String]) -> PortResult<()> {
        let title = self
            .store()
            .session(session.id)
            .await?
            .and_then(|now| now.title);
        if texts.iter().any(|text| Some(title_of(text)) == title) {
            let untitled = TalkChange {
                title: Some(String::new()),
                ..TalkChange::default()
            };
            self.store()
                .change_session(session.id, session.owner, &untitled)
                .await?;
        }
        Ok(())
    }
}
