//! A connection to a talk that lasts for one request.

use super::client::TalkClient;
use super::encoder::{ChatFrames, FrameSet};
use super::room_frames::RoomFrames;
use super::state::{RouteFamily, TalkHandlerState};
use super::value_watch::ValueWatch;
use crate::auth::Person;
use crate::problem::Problem;
use parlor_accounts::SignInWatch;
use parlor_model::talks::talk::Talk;
use parlor_services::rooms::LastLine;
use parlor_services::talk::connection::TalkUpdate;
use parlor_talks::{AwaitedAnswer, SubscriptionEvent, TalkRef};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Leaves the talk on drop, however the request ends.
pub(crate) struct RequestConnection {
    pub(crate) client: TalkClient,
    /// The state of the talk when the connection was made.
    pub(super) talk: Arc<Talk>,
    pub(super) family: RouteFamily,
    /// True if the connection is not waiting for an answer. It then ends when its token expires.
    pub(super) is_endless: bool,
    signed_in: SignInWatch,
}

pub(super) enum RequestEvent {
    Update(TalkUpdate),
    /// Nothing has happened that the client needs to be told.
    Silence,
    /// The person's values may have changed. Only a connection that watches them gets this.
    ValuesDue,
    /// The talk or the sign-in has ended, or the server shuts down.
    End,
}

impl RequestConnection {
    /// Subscribes to one of the person's talks. The client already has the lines up to `after`. With `wants_pieces`, it
    /// also gets the pieces of an answer while that is being written.
    pub(crate) async fn open(
        state: TalkHandlerState,
        person: &Person,
        (talk, family): (TalkRef, RouteFamily),
        after: Option<LastLine>,
        wants_pieces: bool,
    ) -> Result<Self, Problem> {
        let visitor = state.visitor(person).await?;
        let person = person.clone();

        // This runs in its own task, so that a request that is cancelled halfway doesn't leak a subscription.
        let opening = tokio::spawn(async move {
            let (talk, subscription) = state
                .talks
                .subscribe(visitor, talk, after, wants_pieces)
                .await?;
            let frames: &dyn FrameSet = match family {
                RouteFamily::Sessions => ChatFrames::ALL,
                RouteFamily::Rooms => &RoomFrames,
            };
            Ok(Self {
                signed_in: state.auth.watch(&person),
                client: TalkClient::new(state, &talk, subscription, frames),
                talk,
                family,
                is_endless: false,
            })
        });
        opening.await.map_err(|_| Problem::internal())?
    }

    /// Waits up to `timeout` for an update.
    pub(super) async fn next(&mut self, timeout: Duration) -> RequestEvent {
        let shutdown = self.client.state.shutdown.clone();
        let event = tokio::select! {
            () = shutdown.cancelled() => return RequestEvent::End,
            () = self.signed_in.signed_out() => return RequestEvent::End,
            _ = self.signed_in.ended(), if self.is_endless => return RequestEvent::End,
            () = sleep(timeout) => return RequestEvent::Silence,
            () = ValueWatch::due(&mut self.client.value_watch) => return RequestEvent::ValuesDue,
            event = self.client.subscription.next() => event,
        };
        match event {
            SubscriptionEvent::Update(TalkUpdate::Gone) | SubscriptionEvent::FellBehind => {
                RequestEvent::End
            }
            SubscriptionEvent::Update(update) => RequestEvent::Update(update),
            SubscriptionEvent::ConfirmDue => {
                self.client.subscription.confirm().await;
                RequestEvent::Silence
            }
        }
    }

    /// Like [`Self::next`], but also keeps `awaited` up to date.
    pub(super) async fn follow(&mut self, awaited: &mut AwaitedAnswer) -> RequestEvent {
        let event = self.next(AwaitedAnswer::LOOK_EVERY).await;
        let subscription = &self.client.subscription;
        match &event {
            RequestEvent::Update(update) => subscription.track(awaited, Some(update)).await,
            RequestEvent::Silence => subscription.track(awaited, None).await,
            RequestEvent::ValuesDue | RequestEvent::End => {}
        }
        event
    }
}

impl Drop for RequestConnection {
    fn drop(&mut self) {
        let seat = self.client.subscription.seat.clone();
        tokio::spawn(async move { seat.step_out().await });
    }
}
