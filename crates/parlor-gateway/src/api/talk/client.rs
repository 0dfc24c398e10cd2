//! A client of a talk, independent of the transport that carries its frames.

use super::encoder::{FrameEncoder, FrameSet};
use super::state::TalkHandlerState;
use super::value_watch::ValueWatch;
use crate::ws::frame::ServerFrame;
use crate::ws::values::ValuesShape;
use axum::extract::ws::Utf8Bytes;
use parlor_model::Slug;
use parlor_model::talks::talk::Talk;
use parlor_services::talk::connection::TalkUpdate;
use parlor_talks::TalkSubscription;

pub(crate) struct TalkClient {
    pub(super) state: TalkHandlerState,
    pub(super) subscription: TalkSubscription,
    pub(super) encoder: FrameEncoder,
    pub(super) value_watch: Option<Box<ValueWatch>>,
    world: Slug,
}

impl TalkClient {
    /// `talk` is the state of the talk when the subscription began.
    pub(crate) fn new(
        state: TalkHandlerState,
        talk: &Talk,
        subscription: TalkSubscription,
        frames: &'static dyn FrameSet,
    ) -> Self {
        let crisis = state
            .talks
            .worlds
            .get(&talk.world)
            .and_then(|world| world.crisis.clone());
        Self {
            encoder: FrameEncoder::new(talk, subscription.seat.slot().seat, frames, crisis),
            state,
            subscription,
            value_watch: None,
            world: talk.world.clone(),
        }
    }

    /// The person's values. They are left out while the store is unavailable, since the answer matters more.
    pub(super) async fn values(&self) -> ValuesShape {
        let account = self.subscription.seat.slot().account;
        self.state
            .talks
            .shown_values(&self.world, account)
            .await
            .unwrap_or_default()
            .into()
    }

    /// The frame with the person's values, if this update has a character's line and the world shows any.
    pub(super) async fn values_after(&mut self, update: &TalkUpdate) -> Option<Utf8Bytes> {
        let has_answer = match update {
            TalkUpdate::Lines(lines) => lines.iter().any(|named| named.line.is_by_character()),
            TalkUpdate::Changed(named) => named.line.is_by_character(),
            _ => false,
        };
        if !has_answer {
            return None;
        }

        let values = self.values().await;
        self.values_frame(values)
    }

    /// Begins to watch for changes of the person's values, if the world shows any.
    pub(super) async fn watch_values(&mut self) {
        let world = self.state.talks.worlds.get(&self.world);
        if world.is_some_and(|world| world.plot.shows_values()) {
            self.value_watch = Some(Box::new(ValueWatch::new(self.values().await)));
        }
    }

    /// The frame with the person's values, if they are watched and the client doesn't know them yet.
    pub(super) async fn changed_values(&mut self) -> Option<Utf8Bytes> {
        let values = self.values().await;
        if self.value_watch.as_ref()?.client_values == values {
            return None;
        }
        self.values_frame(values)
    }

    /// Builds the frame for these values and records them as sent. Returns `None` if there are no values.
    fn values_frame(&mut self, values: ValuesShape) -> Option<Utf8Bytes> {
        if values.is_empty() {
            return None;
        }
        if let Some(watch) = &mut self.value_watch {
            watch.client_values = values.clone();
        }
        let session_id = self.subscription.seat.slot().talk;
        Some(ServerFrame::Values { session_id, values }.text())
    }

    /// Also sends frames for actions, if the query's `actions` asks for them.
    pub(crate) fn with_actions(mut self, query: Option<&str>) -> Self {
        let wants_actions = matches!(query, Some("1" | "true"));
        self.encoder.actions = wants_actions.then(Box::default);
        self
    }
}
