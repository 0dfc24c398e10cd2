//! Growing casts: a character that joins a running world takes part in the next step.

use super::StepRunner;
use async_trait::async_trait;
use parlor_model::{Conversation, ConversationKind, Envelope, EventBody, Name, Slug};
use parlor_ports::backoff::Backoff;
use parlor_ports::store::SceneRecord;
use parlor_runtime::retry::wait_to_retry;
use parlor_world::World;
use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

/// The characters and places that were removed from a world's file, or renamed.
#[derive(Default)]
pub(super) struct FormerCast {
    recipients: HashSet<Slug>,
    /// The characters' former names, by which conversations know them.
    names: HashSet<Name>,
}

/// Tracks which characters belong to the cast of each world.
#[async_trait]
pub trait Casting: Send + Sync {
    /// Checks whether the cast of `world` has changed, and if so replaces the running world
    /// ([`parlor_runtime::ProcessRuntime::recast`]). Returns false if the check failed for now, which is logged: an unknown character
    /// may then still exist.
    async fn look(&self, world: &Slug) -> bool;
}

impl StepRunner {
    /// Sets what the runner consults when it meets an unknown character. Set once.
    pub fn ask_for_newcomers(&self, casting: Arc<dyn Casting>) {
        // A second `Casting` is ignored, because it would know no more than the first.
        let _ = self.casting.set(casting);
    }

    /// Whether a `Casting` has been set to track who joins and leaves the casts.
    pub fn casts_change(&self) -> bool {
        self.casting.get().is_some()
    }

    /// Notes that these characters and places are leaving a world's file, or changing their inboxes. The events that are
    /// on their way to them, or would answer them, end quietly and don't become dead letters.
    pub fn note_departures(
        &self,
        before: &World,
        after: &World,
        recipients: impl IntoIterator<Item = Slug>,
    ) {
        let names = before
            .cast
            .iter()
            .map(|character| &character.name)
            .filter(|name| after.character_named(name).is_none());

        let mut departed = self.departed.write();
        let departures = departed.entry(after.name.clone()).or_default();
        departures.recipients.extend(recipients);
        departures.names.extend(names.cloned());
    }

    /// True if the recipient of this event has left its world's file, or changed its inbox.
    pub(crate) fn has_departed(&self, event: &Envelope) -> bool {
        let departed = self.departed.read();
        departed
            .get(&event.world)
            .is_some_and(|departures| departures.recipients.contains(&event.recipient))
    }

    /// True if one of a conversation's participants has left the world's file, or has another name now.
    pub(super) fn has_lost_participant(&self, conversation: &Conversation, world: &World) -> bool {
        let departed = self.departed.read();
        departed.get(&world.name).is_some_and(|departures| {
            conversation.participants.iter().any(|name| {
                departures.names.contains(name) && world.character_named(name).is_none()
            })
        })
    }

    /// Checks who has joined the cast of `world`. Returns false if that can't be determined right now.
    pub async fn look_for_newcomers(&self, world: &Slug) -> bool {
        match self.casting.get() {
            Some(casting) => casting.look(world).await,
            None => true,
        }
    }

    /// Retries the check until it succeeds: a failed lookup does not mean that a character has left.
    pub(crate) async fn refresh_cast_until_known(&self, world: &Slug) {
        let mut backoff = Backoff::default();
        while !self.look_for_newcomers(world).await {
            wait_to_retry("cast", &mut backoff).await;
        }
    }

    /// Closes the conversations of events whose recipients have left for good. Their conversations were closed when
    /// they left; this catches those opened at the same moment.
    pub(crate) async fn end_unheard(&self, events: &[Arc<Envelope>]) {
        let now = self.clock().now();
        for event in events.iter().filter(|event| expects_answer(&event.body)) {
            let closed = self
                .store()
                .close_conversation(event.conversation, now)
                .await;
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
                && let Some(world) = self.worlds().get(&event.world)
                && (conversation.participants.iter())
                    .any(|name| world.character_named(name).is_none())
            {
                outdated.insert(event.world.clone());
            }
        }

        for world in &outdated {
            self.refresh_cast_until_known(world).await;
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
