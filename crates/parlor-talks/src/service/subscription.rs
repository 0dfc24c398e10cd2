//! A person's subscription to a talk: the lines that they have missed, and then everything that happens in it.

use crate::talk::catching_up::CatchUpPermit;
use crate::{AwaitedAnswer, TalkRef, TalkSeat, Talks};
use parlor_model::talks::talk::{NamedTalkLine, SeatNumber, Talk};
use parlor_model::{MessageId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_services::chat::{JoinRequest, SessionChoice};
use parlor_services::rooms::LastLine;
use parlor_services::talk::connection::{MissedLines, TalkConnection, TalkUpdate};
use parlor_services::talk::error::TalkResult;
use parlor_services::talk::visitor::Visitor;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};
use uuid::Uuid;

/// A subscription that its room had presumed lost is confirmed once the subscriber has sent nothing for this long. By
/// then, a process that was frozen has read any `leave` or end of the connection that arrived meanwhile.
const CONFIRM_AFTER: Duration = Duration::from_millis(250);

/// Missed lines up to this size are held until the subscriber takes them. More are read again, with a permit.
const HELD_BYTES_MAX: usize = 64 << 10;

pub struct TalkSubscription {
    pub seat: Arc<TalkSeat>,
    updates: mpsc::Receiver<TalkUpdate>,
    /// `None` once all missed lines have been taken.
    backlog: Option<Box<Backlog>>,
    /// Set while lines are withheld.
    confirm_at: Option<Instant>,
}

/// The lines that a subscriber has missed, and the talk that names their speakers.
struct Backlog {
    talk: Arc<Talk>,
    missed: MissedLines,
    permit: Option<CatchUpPermit>,
}

impl Backlog {
    /// If the missed lines are too large to hold, they are replaced by a filter with which they are read again.
    fn new(talk: Arc<Talk>, seat: SeatNumber, mut missed: MissedLines) -> Self {
        let texts = missed
            .latest
            .iter()
            .map(|named| &named.line)
            .flat_map(|line| line.changes.versions.iter().chain([&line.text]));
        if texts.map(String::len).sum::<usize>() > HELD_BYTES_MAX
            && let Some((first, last)) = missed.latest.first().zip(missed.latest.last())
        {
            let after = missed
                .earlier
                .map_or(first.line.order - 1, |earlier| earlier.after);
            missed.earlier = Some(TalkLineFilter {
                heard_by: Some(seat),
                before: last.line.order + 1,
                ..TalkLineFilter::piece_after(talk.id, after)
            });
            missed.latest = Vec::new();
        }
        Self {
            talk,
            missed,
            permit: None,
        }
    }
}

pub enum SubscriptionEvent {
    Update(TalkUpdate),
    /// It is time to call [`TalkSubscription::confirm`].
    ConfirmDue,
    /// The subscriber has read too slowly, and gets no more updates.
    FellBehind,
}

impl Talks {
    /// Subscribes a person to one of their talks. They first get the lines that come `after` the last one that they
    /// have, if they name one. With `wants_pieces`, answers also arrive while they are being written. Also returns the
    /// talk as it is at that moment.
    pub async fn subscribe(
        &self,
        visitor: Visitor,
        talk: TalkRef,
        after: Option<LastLine>,
        wants_pieces: bool,
    ) -> TalkResult<(Arc<Talk>, TalkSubscription)> {
        // A room checks the seat itself when somebody connects, so it need not be read here.
        let found = match talk.kind {
            Some(TalkKind::Room) => None,
            _ => Some(self.load_for(visitor.account, talk).await?),
        };
        let chat_with_partner = found
            .as_ref()
            .and_then(|chat| Some((chat, chat.partner()?)));
        // Only a chat has a partner, so any other talk is a room.
        let Some((chat, partner)) = chat_with_partner else {
            let connection = self
                .rooms()?
                .connect(&visitor, talk.id, after, wants_pieces)
                .await?;
            return Ok(self.subscription(visitor, connection));
        };

        let after = match after {
            Some(LastLine::Id(id)) => Some(id),
            Some(LastLine::Order(order)) => Some(self.last_id_through(chat, order).await?),
            None => None,
        };
        let request = JoinRequest {
            visitor,
            world: chat.world.clone(),
            character: partner.clone(),
            choice: SessionChoice::Resume {
                session: chat.id,
                after,
            },
            wants_pieces,
        };
        self.subscribe_to_chat(request).await
    }

    /// The id of a talk's last line up to an order. Before its first line, that is an id which no line has.
    async fn last_id_through(&self, talk: &Talk, order: u32) -> PortResult<MessageId> {
        let filter = TalkLineFilter {
            limit: 1,
            ..TalkLineFilter::last_piece(talk.id, 0, order)
        };
        let line = self.store.talk_lines(talk, filter).await?.pop();
        Ok(line.map_or(MessageId(Uuid::nil()), |line| line.id))
    }

    pub(crate) async fn subscribe_to_chat(
        &self,
        request: JoinRequest,
    ) -> TalkResult<(Arc<Talk>, TalkSubscription)> {
        let visitor = request.visitor.clone();
        let joined = self.chats()?.join(request).await?;
        Ok(self.subscription(visitor, joined.connection))
    }

    /// Wraps an open connection as a subscription, and returns it with the talk as it was on connecting.
    fn subscription(
        &self,
        visitor: Visitor,
        connection: TalkConnection,
    ) -> (Arc<Talk>, TalkSubscription) {
        let talk = connection.room.clone();
        let seat = TalkSeat {
            talks: self.clone(),
            kind: talk.kind,
            world: talk.world.clone(),
            partner: talk.partner().cloned(),
            visitor,
            slot: connection.slot,
        };
        let subscription = TalkSubscription {
            seat: Arc::new(seat),
            updates: connection.updates,
            backlog: Some(Box::new(Backlog::new(
                connection.room,
                connection.slot.seat,
                connection.missed,
            ))),
            confirm_at: None,
        };
        (talk, subscription)
    }
}

impl TalkSubscription {
    /// The next of the missed lines, as many as may be held at once. Returns an empty list once all have been taken.
    pub async fn missed(&mut self) -> PortResult<Vec<NamedTalkLine>> {
        if let Some(backlog) = &mut self.backlog
            && let Some(filter) = &mut backlog.missed.earlier
        {
            let talks = &self.seat.talks;
            // Reading earlier lines from the store takes a permit. It is held until the backlog is dropped below.
            if backlog.permit.is_none() {
                backlog.permit = talks
                    .parts
                    .catching_up
                    .acquire(self.seat.slot().account)
                    .await;
            }
            let piece = talks.store.talk_lines(&backlog.talk, *filter).await?;
            if let Some(last) = piece.last() {
                filter.after = last.order;
                return Ok(piece
                    .into_iter()
                    .map(|line| backlog.talk.named(line))
                    .collect());
            }
        }

        // The earlier lines have all been read, so only the ones in memory remain.
        match self.backlog.take() {
            Some(backlog) => Ok(backlog.missed.latest),
            None => Ok(Vec::new()),
        }
    }

    /// Waits for what happens next. Cancel-safe.
    pub async fn next(&mut self) -> SubscriptionEvent {
        let update = match self.confirm_at {
            None => self.updates.recv().await,
            Some(due) => tokio::select! {
                update = self.updates.recv() => update,
                // Boxed, or every subscription would have space for a timer.
                () = Box::pin(sleep_until(due)) => return SubscriptionEvent::ConfirmDue,
            },
        };
        match update {
            Some(update) => SubscriptionEvent::Update(self.watch_for_withholding(update)),
            None => SubscriptionEvent::FellBehind,
        }
    }

    /// An update that is already waiting.
    pub fn waiting(&mut self) -> Option<TalkUpdate> {
        let update = self.updates.try_recv().ok()?;
        Some(self.watch_for_withholding(update))
    }

    /// Schedules a confirmation if the update says that lines are withheld. Returns the update unchanged.
    fn watch_for_withholding(&mut self, update: TalkUpdate) -> TalkUpdate {
        if matches!(update, TalkUpdate::Withheld) {
            self.confirm_at = Some(Instant::now() + CONFIRM_AFTER);
        }
        update
    }

    /// Brings an awaited answer up to date with an update. Without one, it checks the store: call it like that after
    /// [`AwaitedAnswer::LOOK_EVERY`] of silence.
    pub async fn track(&self, awaited: &mut AwaitedAnswer, update: Option<&TalkUpdate>) {
        let store = &*self.seat.talks.store;
        match update {
            Some(update) => awaited.observe(update, store).await,
            None => awaited.check_store(store).await,
        }
    }

    /// Postpones a pending confirmation. Call this when the subscriber has sent something, because more may follow.
    pub fn put_off_confirming(&mut self) {
        if self.confirm_at.is_some() {
            self.confirm_at = Some(Instant::now() + CONFIRM_AFTER);
        }
    }

    /// Tells the room that the subscriber is still there, so that it sends the lines that it has withheld.
    pub async fn confirm(&mut self) {
        self.confirm_at = None;
        if let Err(error) = self.seat.confirm().await {
            let talk = self.seat.slot.talk;
            tracing::debug!(%error, %talk, "missed lines can't be sent yet");
            self.confirm_at = Some(Instant::now() + CONFIRM_AFTER);
        }
    }
}
