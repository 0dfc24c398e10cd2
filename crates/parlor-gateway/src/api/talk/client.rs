//! A client of a talk, whatever carries its frames.

use super::encoder::{FrameEncoder, FrameSet};
use super::seat::TalkSeat;
use parlor_model::room::{NamedRoomLine, Room};
use parlor_ports::PortResult;
use parlor_ports::talk::connection::{MissedLines, TalkConnection, TalkUpdate};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

/// A connection that its talk had given up is confirmed once nothing has come in for this long. By then a `leave`, or
/// the connection's end, that waited for a frozen process has been read.
const CONFIRM_AFTER: Duration = Duration::from_millis(250);

pub(crate) struct TalkClient<Seat> {
    pub(crate) seat: Seat,
    pub(super) encoder: FrameEncoder,
    updates: mpsc::Receiver<TalkUpdate>,
    /// `None` once it is sent.
    backlog: Option<Box<Backlog>>,
    /// Set while lines are withheld.
    confirm_at: Option<Instant>,
}

/// The lines that a client has missed, and the talk that names their speakers.
struct Backlog {
    talk: Arc<Room>,
    missed: MissedLines,
}

pub(super) enum ClientEvent {
    Update(TalkUpdate),
    /// It is time for [`TalkClient::confirm`].
    ConfirmDue,
    /// The client has read too slowly, and gets no more updates.
    FellBehind,
}

impl<Seat: TalkSeat> TalkClient<Seat> {
    pub(crate) fn new(
        seat: Seat,
        connection: TalkConnection,
        frames: &'static dyn FrameSet,
    ) -> Self {
        let world = seat.parts().worlds.get(&connection.room.world);
        let crisis = world.and_then(|world| world.crisis.clone());
        Self {
            encoder: FrameEncoder::new(&connection, frames, crisis),
            seat,
            updates: connection.updates,
            backlog: Some(Box::new(Backlog {
                talk: connection.room,
                missed: connection.missed,
            })),
            confirm_at: None,
        }
    }

    /// With frames for actions, if the query's `actions` asks for them.
    pub(crate) fn with_actions(mut self, wish: Option<&str>) -> Self {
        self.encoder.actions = matches!(wish, Some("1" | "true")).then(Box::default);
        self
    }

    /// The next of the lines that it has missed, as many as may be held at once; none once it has all.
    pub(super) async fn missed(&mut self) -> PortResult<Vec<NamedRoomLine>> {
        if let Some(backlog) = &mut self.backlog
            && let Some(filter) = &mut backlog.missed.earlier
        {
            let piece = self.seat.parts().auth.store.room_lines(*filter).await?;
            if let Some(last) = piece.last() {
                filter.after = last.order;
                let named = piece.into_iter().map(|line| backlog.talk.named(line));
                return Ok(named.collect());
            }
        }
        let backlog = self.backlog.take();
        Ok(backlog.map_or_else(Vec::new, |backlog| backlog.missed.latest))
    }

    /// Cancel-safe.
    pub(super) async fn next(&mut self) -> ClientEvent {
        let update = match self.confirm_at {
            None => self.updates.recv().await,
            Some(due) => tokio::select! {
                update = self.updates.recv() => update,
                // Boxed, or every connection would have space for a timer.
                () = Box::pin(sleep_until(due)) => return ClientEvent::ConfirmDue,
            },
        };
        match update {
            Some(update) => ClientEvent::Update(self.noted(update)),
            None => ClientEvent::FellBehind,
        }
    }

    /// An update that is already waiting.
    pub(super) fn waiting(&mut self) -> Option<TalkUpdate> {
        let update = self.updates.try_recv().ok()?;
        Some(self.noted(update))
    }

    fn noted(&mut self, update: TalkUpdate) -> TalkUpdate {
        if matches!(update, TalkUpdate::Withheld) {
            self.confirm_at = Some(Instant::now() + CONFIRM_AFTER);
        }
        update
    }

    /// Something has come in, and more may follow.
    pub(super) fn put_off_confirming(&mut self) {
        self.confirm_at = self.confirm_at.map(|_| Instant::now() + CONFIRM_AFTER);
    }

    pub(super) async fn confirm(&mut self) {
        self.confirm_at = None;
        if let Err(error) = self.seat.confirm().await {
            let talk = self.seat.slot().talk;
            tracing::debug!(%error, %talk, "missed lines can't be sent yet");
            self.confirm_at = Some(Instant::now() + CONFIRM_AFTER);
        }
    }
}
