//! Loads the scenes of a batch with one query.

use super::StepRunner;
use super::timing::BatchTimer;
use parlor_model::Envelope;
use parlor_ports::store::{SceneRecord, SceneRequest};
use std::sync::Arc;
use std::time::Instant;

impl StepRunner {
    /// Returns the scene of each event, in order, or `None` for an event whose conversation is not in the store.
    pub(super) async fn load(
        &self,
        events: &[Arc<Envelope>],
    ) -> (Vec<Option<SceneRecord>>, BatchTimer) {
        let started = Instant::now();
        let received_at = self.clock().now();

        let requests: Vec<_> = events
            .iter()
            .map(|event| self.scene_request(event))
            .collect();
        let records = if events.is_empty() {
            Vec::new()
        } else {
            self.retry_forever("scenes", || self.store().scenes(&requests))
                .await
        };
        self.refresh_casts(events, &records).await;

        let timer = BatchTimer {
            received_at,
            started,
            loaded: started.elapsed(),
        };
        (records, timer)
    }

    /// The request for an event's scene. For an unknown world or recipient it asks for no memory; `decide` deals with
    /// that event.
    fn scene_request(&self, event: &Envelope) -> SceneRequest {
        let runtime = self.runtime(&event.world);
        let world = runtime.as_ref().map(|runtime| runtime.engine.world());
        let viewer = world.and_then(|world| world.character(&event.recipient));
        SceneRequest {
            conversation: event.conversation,
            message: event.body.message().map(|message| message.id),
            viewer: viewer.map(|viewer| viewer.name.clone()).unwrap_or_default(),
            window: runtime
                .as_ref()
                .zip(viewer)
                .map_or(0, |(runtime, viewer)| runtime.window_of(viewer)),
            recall: world.map_or(0, |world| world.memory.recall),
        }
    }
}
