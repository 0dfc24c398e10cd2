//! A client of a talk, independent of the transport that carries its frames.

use super::door::TalkDoor;
use super::encoder::{FrameEncoder, FrameSet};
use parlor_model::talks::room::Room;
use parlor_talks::TalkSubscription;

pub(crate) struct TalkClient {
    pub(super) door: TalkDoor,
    pub(super) subscription: TalkSubscription,
    pub(super) encoder: FrameEncoder,
}

impl TalkClient {
    /// `talk` is the state of the talk when the subscription began.
    pub(crate) fn new(
        door: TalkDoor,
        talk: &Room,
        subscription: TalkSubscription,
        frames: &'static dyn FrameSet,
    ) -> Self {
        let world = door.talks.worlds.get(&talk.world);
        let crisis = world.and_then(|world| world.crisis.clone());
        Self {
            encoder: FrameEncoder::new(talk, subscription.seat.slot().seat, frames, crisis),
            door,
            subscription,
        }
    }

    /// Also sends frames for actions, if the query's `actions` asks for them.
    pub(crate) fn with_actions(mut self, query: Option<&str>) -> Self {
        self.encoder.actions = matches!(query, Some("1" | "true")).then(Box::default);
        self
    }
}
