//! A connection to a talk that lasts for one request.

use super::awaited::{AskedLine, AwaitedAnswer};
use super::client::{ClientEvent, TalkClient};
use super::encoder::FrameSet;
use super::seat::{ClientRequest, TalkSeat};
use crate::auth::{Person, SignInWatch};
use crate::problem::Problem;
use parlor_model::room::Room;
use parlor_model::{MessageId, SessionLine};
use parlor_ports::chat::ChatError;
use parlor_ports::rooms::SentRoomLine;
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::{TalkConnection, TalkUpdate};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Leaves the talk on drop, however the request ends.
pub(crate) struct RequestConnection<Seat: TalkSeat> {
    pub(crate) client: TalkClient<Seat>,
    /// As it was on connecting.
    pub(super) talk: Arc<Room>,
    /// True if it waits for no answer, and so ends with its token.
    pub(super) is_endless: bool,
    signed_in: SignInWatch,
}

pub(super) enum RequestEvent {
    Update(TalkUpdate),
    Silence,
    /// The talk or the sign-in has ended, or the server shuts down.
    End,
}

impl<Seat: TalkSeat> RequestConnection<Seat> {
    pub(crate) async fn open(
        person: &Person,
        frames: &'static dyn FrameSet,
        connecting: impl Future<Output = Result<(Seat, TalkConnection), Problem>> + Send + 'static,
    ) -> Result<Self, Problem> {
        let person = person.clone();
        // In a task of its own, so that a request that is cancelled halfway doesn't leak a connection.
        let opening = tokio::spawn(async move {
            let (seat, connection) = connecting.await?;
            let signed_in = seat.parts().auth.watch(&person);
            Ok(Self {
                talk: connection.room.clone(),
                client: TalkClient::new(seat, connection, frames),
                is_endless: false,
                signed_in,
            })
        });
        opening.await.map_err(|_| Problem::internal())?
    }

    /// Carries out a request that makes a character write.
    pub(super) async fn ask(&self, request: ClientRequest) -> Result<AwaitedAnswer, Problem> {
        match request {
            ClientRequest::Line(line) => self.say(line).await,
            ClientRequest::Command(command) => self.command(command).await,
            ClientRequest::Seating(_) => Err(Problem::internal()),
        }
    }

    async fn say(&self, line: SentRoomLine) -> Result<AwaitedAnswer, Problem> {
        let seat = &self.client.seat;
        let id = line.id;
        let line = match seat.say(line).await? {
            Some(said) => said.line,
            None => {
                let stored = seat.parts().auth.store.room_line(self.talk.id, id).await?;
                stored.ok_or(ChatError::UnknownLine(id))?
            }
        };
        let asked = AskedLine { line, next: None };
        Ok(seat.await_answer(&self.talk, asked).await?)
    }

    async fn command(&self, mut command: TalkCommand) -> Result<AwaitedAnswer, Problem> {
        let seat = &self.client.seat;
        let next = match &mut command {
            TalkCommand::GoOn { id, .. } => {
                let id = id.get_or_insert_with(|| MessageId((seat.parts().ids)()));
                Some(SessionLine::answer_id(*id))
            }
            _ => None,
        };
        let asked = match seat.command(command).await? {
            TalkOutcome::Answering(line) => AskedLine { line, next: None },
            TalkOutcome::GoingOn(line) => AskedLine { line, next },
            TalkOutcome::Rewriting(line) => {
                return Ok(AwaitedAnswer::change_of(self.talk.named(line)));
            }
            _ => return Err(Problem::internal()),
        };
        Ok(seat.await_answer(&self.talk, asked).await?)
    }

    /// Waits for an update, at most for `patience`.
    pub(super) async fn next(&mut self, patience: Duration) -> RequestEvent {
        let shutdown = self.client.seat.parts().shutdown.clone();
        let event = tokio::select! {
            () = shutdown.cancelled() => return RequestEvent::End,
            () = self.signed_in.signed_out() => return RequestEvent::End,
            _ = self.signed_in.ended(), if self.is_endless => return RequestEvent::End,
            () = sleep(patience) => return RequestEvent::Silence,
            event = self.client.next() => event,
        };
        match event {
            ClientEvent::Update(TalkUpdate::Gone) | ClientEvent::FellBehind => RequestEvent::End,
            ClientEvent::Update(update) => RequestEvent::Update(update),
            ClientEvent::ConfirmDue => {
                self.client.confirm().await;
                RequestEvent::Silence
            }
        }
    }

    /// Like [`Self::next`], and keeps `awaited` up to date.
    pub(super) async fn follow(&mut self, awaited: &mut AwaitedAnswer) -> RequestEvent {
        let event = self.next(AwaitedAnswer::LOOK_EVERY).await;
        let store = &*self.client.seat.parts().auth.store;
        match &event {
            RequestEvent::Update(update) => awaited.observe(update, store).await,
            RequestEvent::Silence => awaited.look(store).await,
            RequestEvent::End => {}
        }
        event
    }
}

impl<Seat: TalkSeat> Drop for RequestConnection<Seat> {
    fn drop(&mut self) {
        let seat = self.client.seat.clone();
        tokio::spawn(async move { seat.step_out().await });
    }
}
