//! The jobs role: starts conversations without being asked. For now it keeps a world going: it opens a
//! conversation whenever none is going on.

use parlor_model::{ConversationStatus, Slug};
use parlor_ports::backoff::Backoff;
use parlor_ports::store::{ConversationFilter, Store};
use parlor_services::director::{Director, DirectorError, StartRequest};
use parlor_services::worlds::Worlds;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// How often a quiet world is polled.
const POLL_EVERY: Duration = Duration::from_millis(500);

pub struct JobsRole {
    pub world: Slug,
    /// The world's characters travel, so the role begins a travel run instead.
    pub begins_travel_run: bool,
    /// Whether to run forever; otherwise the role only ensures one conversation at startup.
    pub runs_forever: bool,
    /// Generates the key of each new conversation.
    pub keys: Arc<dyn Fn() -> Uuid + Send + Sync>,
    pub worlds: Worlds,
    pub store: Arc<dyn Store>,
    pub director: Arc<dyn Director>,
}

impl JobsRole {
    /// Runs until cancelled, or until the one conversation is under way.
    pub async fn run(self, cancel: CancellationToken) {
        let mut backoff = Backoff::default();
        loop {
            let pause = match self.ensure_activity().await {
                Ok(()) if !self.runs_forever => return,
                Ok(()) => {
                    backoff = Backoff::default();
                    POLL_EVERY
                }
                Err(error) => {
                    tracing::warn!(world = %self.world, %error, "no conversation started");
                    backoff.next_wait()
                }
            };
            tokio::select! {
                () = cancel.cancelled() => return,
                () = tokio::time::sleep(pause) => {}
            }
        }
    }

    /// Opens a conversation if none is going on; in a world whose characters travel, begins a run if
    /// there has been none.
    async fn ensure_activity(&self) -> Result<(), DirectorError> {
        let world = &self.world;
        if self.begins_travel_run {
            if self.store.run(world).await?.is_none() {
                let run = self.director.begin_run(world, (self.keys)()).await?;
                tracing::info!(%world, %run, "began a run");
            }
            return Ok(());
        }

        if self.worlds.watchers().is_resting(world) {
            return Ok(());
        }

        let active_in_world = ConversationFilter {
            world: Some(world.clone()),
            status: Some(ConversationStatus::Active),
            ..ConversationFilter::default()
        };
        let active = self.store.conversations(&active_in_world, None, 1).await?;
        if active.items.is_empty() {
            let request = StartRequest {
                key: (self.keys)(),
                ..StartRequest::default()
            };
            let started = self.director.start(world, request).await?;
            tracing::info!(%world, conversation = %started.conversation.id, "started a conversation");
        }
        Ok(())
    }
}
