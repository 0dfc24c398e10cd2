//! Loads the scenes of a batch with one query.

use super::StepRunner;
use parlor_model::{Envelope, EventBody, MessageId};
use parlor_ports::store::{SceneRecord, SceneRequest};
use std::sync::Arc;

impl StepRunner {
    pub(super) async fn scenes(&self, events: &[Arc<Envelope>]) -> Vec<Option<SceneRecord>> {
        let requests: Vec<_> = events.iter().map(|event| self.request(event)).collect();
        self.retry_forever("scenes", || self.store.scenes(&requests))
            .await
    }

    fn request(&self, event: &Envelope) -> SceneRequest {
        let runtime = self.runtime(&event.world);
        let runtime = runtime.as_deref();
        let world = runtime.map(|runtime| runtime.engine.world());
        let viewer = world.and_then(|world| world.character(&event.recipient));
        SceneRequest {
            conversation: event.conversation,
            message: message_of(&event.body),
            viewer: viewer.map(|viewer| viewer.name.clone()).unwrap_or_default(),
            window: (runtime.zip(viewer)).map_or(0, |(runtime, viewer)| runtime.window_of(viewer)),
            recall: world.map_or(0, |world| world.memory.recall),
        }
    }
}

/// The message that an event is about.
pub(crate) fn message_of(body: &EventBody) -> Option<MessageId> {
    match body {
        EventBody::Opening(_)
        | EventBody::Arrival(_)
        | EventBody::Wrote(_)
        | EventBody::Answered(_) => None,
        EventBody::Said(message) | EventBody::Overheard(message) => Some(message.id),
        EventBody::Again(again) => message_of(&again.body),
    }
}
