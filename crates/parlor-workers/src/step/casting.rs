//! Growing casts: a character that joins a running world takes part in the next step.

use super::{RunningWorld, StepRunner, WorldRuntime};
use crate::retry::Backoff;
use async_trait::async_trait;
use parlor_model::{ConversationKind, Envelope, EventBody, Slug};
use parlor_ports::store::SceneRecord;
use std::collections::BTreeSet;
use std::sync::Arc;
use uuid::Uuid;

/// Tracks which characters belong to the cast of each world.
#[async_trait]
pub trait Casting: Send + Sync {
    /// Checks whether the cast of `world` has changed, and if so replaces the running world
    /// ([`StepRunner::recast`]). Returns false if the check failed for now, which is logged: an unknown character
    /// may then still exist.
    async fn look(&self, world: &Slug) -> bool;
}

impl StepRunner {
    /// Sets what the runner consults when it meets an unknown character. Set once.
    pub fn ask_for_newcomers(&self, casting: Arc<dyn Casting>) {
        // A second one would know no more than the first.
        let _ = self.casting.set(casting);
    }

    /// Whether a `Casting` has been set to track who joins and leaves the casts.
    pub fn casts_change(&self) -> bool {
        self.casting.get().is_some()
    }

    /// Replaces the running world of the same name. Steps that are already decided finish as decided. Returns false
    /// if there is no such world.
    pub fn recast(&self, runtime: WorldRuntime) -> bool {
        let world = runtime.engine.world().clone();
        let running = RunningWorld::new(runtime);
        let mut runtimes = self.runtimes.write();
        let Some(entry) = runtimes.get_mut(&world.name) else {
            return false;
        };

        // A large cast takes long to free, so that is done without the lock.
        let before = std::mem::replace(entry, running);
        drop(runtimes);
        drop(before);
        self.worlds.replace(world);
        true
    }

    /// Adds a world to those that this runner runs.
    pub fn add_world(&self, runtime: WorldRuntime) {
        let world = runtime.engine.world().clone();
        let running = RunningWorld::new(runtime);
        self.runtimes.write().insert(world.name.clone(), running);
        self.worlds.add(world);
    }

    /// Stops running a world. End its roles first: its events are refused from now on.
    pub fn remove_world(&self, world: &Slug) {
        self.worlds.remove(world);
        self.runtimes.write().remove(world);
    }

    /// Checks who has joined the cast of `world`. Returns false if that can't be determined right now.
    pub async fn look_for_newcomers(&self, world: &Slug) -> bool {
        match self.casting.get() {
            Some(casting) => casting.look(world).await,
            None => true,
        }
    }

    /// Retries the check until it succeeds: a failed lookup does not mean that a character has left.
    pub(crate) async fn know_newcomers(&self, world: &Slug) {
        let mut backoff = Backoff::new(Uuid::nil());
        while !self.look_for_newcomers(world).await {
            backoff.wait("cast").await;
        }
    }

    /// Closes the conversations of events whose recipients have left for good. Their conversations were closed when
    /// they left; this catches those opened at the same moment.
    pub(crate) async fn end_unheard(&self, events: &[Arc<Envelope>]) {
        let now = self.clock.now();
        for event in events.iter().filter(|event| expects_answer(&event.body)) {
            let closed = self.store.close_conversation(event.conversation, now).await;
            if let Err(error) = closed {
                tracing::debug!(%error, "can't close a conversation; it will time out");
            }
        }
    }

    /// Refreshes the cast if a batch's conversations include characters that joined their world since the last
    /// refresh.
    pub(super) async fn refresh_casts(
        &self,
        events: &[Arc<Envelope>],
        records: &[Option<SceneRecord>],
    ) {
        if !self.casts_change() {
            return;
        }

        let mut outdated = BTreeSet::new();
        for (event, record) in events.iter().zip(records) {
            if let Some(SceneRecord { conversation, .. }) = record
                && conversation.kind != ConversationKind::Session
                && let Some(world) = self.worlds.get(&event.world)
                && (conversation.participants.iter()).any(|name| world.named(name).is_none())
            {
                outdated.insert(event.world.clone());
            }
        }

        for world in &outdated {
            self.know_newcomers(world).await;
        }
    }
}

/// Whether someone is waiting for an answer to the event. An overheard line or a feed post needs no answer.
fn expects_answer(body: &EventBody) -> bool {
    match body.original() {
        EventBody::Opening(_) => true,
        EventBody::Said(message) => message.conversation_kind != ConversationKind::Feed,
        _ => false,
    }
}
