//! A client of a talk, independent of the transport that carries its frames.

use super::door::TalkDoor;
use super::encoder::{FrameEncoder, FrameSet};
use crate::ws::frame::ServerFrame;
use crate::ws::values::ValuesShape;
use axum::extract::ws::Utf8Bytes;
use parlor_model::Slug;
use parlor_model::talks::talk::Talk;
use parlor_services::talk::connection::TalkUpdate;
use parlor_talks::TalkSubscription;

pub(crate) struct TalkClient {
    pub(super) door: TalkDoor,
    pub(super) subscription: TalkSubscription,
    pub(super) encoder: FrameEncoder,
    world: Slug,
}

impl TalkClient {
    /// `talk` is the state of the talk when the subscription began.
    pub(crate) fn new(
        door: TalkDoor,
        talk: &Talk,
        subscription: TalkSubscription,
        frames: &'static dyn FrameSet,
    ) -> Self {
        let world = door.talks.worlds.get(&talk.world);
        let crisis = world.and_then(|world| world.crisis.clone());
        Self {
            encoder: FrameEncoder::new(talk, subscription.seat.slot().seat, frames, crisis),
            door,
            subscription,
            world: talk.world.clone(),
        }
    }

    /// The person's values. They are left out while the store is unavailable, since the answer matters more.
    pub(super) async fn values(&self) -> ValuesShape {
        let account = self.subscription.seat.slot().account;
        let values = self.door.talks.shown_values(&self.world, account).await;
        values.unwrap_or_default().into()
    }

    /// The frame with the person's values, if this update has a character's line and the world shows any.
    pub(super) async fn values_after(&self, update: &TalkUpdate) -> Option<Utf8Bytes> {
        let has_answer = match update {
            TalkUpdate::Lines(lines) => lines.iter().any(|named| named.line.is_by_character()),
            TalkUpdate::Changed(named) => named.line.is_by_character(),
            _ => false,
        };
        has_answer.then_some(())?;

        let values = self.values().await;
        let session_id = self.subscription.seat.slot().talk;
        (!values.is_empty()).then(|| ServerFrame::Values { session_id, values }.text())
    }

    /// Also sends frames for actions, if the query's `actions` asks for them.
    pub(crate) fn with_actions(mut self, query: Option<&str>) -> Self {
        self.encoder.actions = matches!(query, Some("1" | "true")).then(Box::default);
        self
    }
}
