//! A talk's events as a stream.

use super::lines::{ParlorLine, SeatView};
use futures::Stream;
use parlor_model::talks::talk::{NamedTalkLine, Talk};
use parlor_model::{AnswerState, Name};
use parlor_services::talk::connection::TalkUpdate;
use parlor_services::talk::error::TalkResult;
use parlor_talks::{LinePage, SubscriptionEvent, TalkSubscription, Talks};
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// How many events may wait for the program before the talk's own queue begins to fill.
const QUEUED_MAX: usize = 1_024;
pub(super) const LINES_PER_PAGE: u32 = 200;

/// Something that happens in a talk.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub enum TalkEvent {
    /// A new line that the person has said or heard. Lines come in their order, each once.
    Line(ParlorLine),
    /// An earlier line was edited, regenerated or deleted, and is now this.
    Changed(ParlorLine),
    /// A character has begun to write, or begins again. Earlier pieces are void.
    Typing { from: String },
    /// A piece of the line that a character is writing. The whole line follows, and may differ from its pieces.
    Piece { from: String, text: String },
    /// The character who was writing has stopped without a line: it was interrupted, or its dialect has failed.
    NoAnswer,
    /// Somebody has come or gone. These are the names of those who are present.
    Presence(Vec<String>),
    /// The last event if the talk was deleted, the person has lost their seat, or a chat has become a room. In the last
    /// case, ask for the events again.
    Gone,
    /// The last event if the program has read too slowly. Ask for the events again, after the last line that you have.
    FellBehind,
}

/// The events of a talk, for one person. They count as present in a room for as long as this exists. The stream ends
/// when Parlor stops.
#[derive(Debug)]
pub struct TalkEvents(mpsc::Receiver<TalkEvent>);

impl TalkEvents {
    /// Waits for the next event; `None` after the last. Cancel-safe.
    pub async fn next(&mut self) -> Option<TalkEvent> {
        self.0.recv().await
    }

    /// Forwards a subscription on a task of its own, which leaves the talk at the end. The program therefore holds
    /// nothing that could keep Parlor from stopping.
    pub(super) fn spawn(
        mut subscription: TalkSubscription,
        reader: SeatView,
        backlog: Option<EventBacklog>,
        shutdown: CancellationToken,
    ) -> Self {
        let (sender, receiver) = mpsc::channel(QUEUED_MAX);
        tokio::spawn(async move {
            tokio::select! {
                () = shutdown.cancelled() => {}
                () = sender.closed() => {}
                _ = forward(&mut subscription, &reader, backlog, &sender) => {}
            }
            subscription.seat.leave().await;
        });
        Self(receiver)
    }
}

impl Stream for TalkEvents {
    type Item = TalkEvent;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<TalkEvent>> {
        self.0.poll_recv(context)
    }
}

/// The lines since the last one that the program has. A subscription brings only the latest few hundred of them.
pub(super) struct EventBacklog {
    pub(super) talks: Talks,
    pub(super) talk: Talk,
    pub(super) reader: Uuid,
    /// The order of the last line that the program has.
    pub(super) after: u32,
}

impl EventBacklog {
    /// Reads the next page of the lines that come before the order `before`. It is empty at the end.
    async fn next_page(&mut self, before: u32) -> TalkResult<Vec<NamedTalkLine>> {
        let page = LinePage {
            after: Some(self.after),
            before: Some(before),
            limit: LINES_PER_PAGE,
        };
        let lines = self.talks.lines(&self.talk, self.reader, page).await?;
        self.after = lines.last().map_or(self.after, |last| last.line.order);
        Ok(lines)
    }
}

/// Sends the lines that the program has missed, and then each event as it happens.
#[expect(
    clippy::result_large_err,
    reason = "it fails once, when the receiver is gone"
)]
async fn forward(
    subscription: &mut TalkSubscription,
    reader: &SeatView,
    backlog: Option<EventBacklog>,
    sender: &mpsc::Sender<TalkEvent>,
) -> Result<(), mpsc::error::SendError<TalkEvent>> {
    if send_missed_lines(subscription, reader, backlog, sender).await? == CatchingUp::Failed {
        return sender.send(TalkEvent::FellBehind).await;
    }

    loop {
        match subscription.next().await {
            SubscriptionEvent::Update(TalkUpdate::Gone) => {
                return sender.send(TalkEvent::Gone).await;
            }
            SubscriptionEvent::FellBehind => return sender.send(TalkEvent::FellBehind).await,
            SubscriptionEvent::ConfirmDue => subscription.confirm().await,
            SubscriptionEvent::Update(update) => {
                for event in events_of(&update, reader) {
                    sender.send(event).await?;
                }
            }
        }
    }
}

/// Whether all missed lines could be read.
#[derive(PartialEq, Eq)]
enum CatchingUp {
    Done,
    Failed,
}

/// Sends the lines of the `backlog`, and then those that the subscription has missed, page by page.
#[expect(
    clippy::result_large_err,
    reason = "it fails once, when the receiver is gone"
)]
async fn send_missed_lines(
    subscription: &mut TalkSubscription,
    reader: &SeatView,
    mut backlog: Option<EventBacklog>,
    sender: &mpsc::Sender<TalkEvent>,
) -> Result<CatchingUp, mpsc::error::SendError<TalkEvent>> {
    loop {
        let Ok(missed) = subscription.missed().await else {
            return Ok(CatchingUp::Failed);
        };
        let Some(first_missed) = missed.first() else {
            return Ok(CatchingUp::Done);
        };

        // The backlog is older than the subscription's lines, so it is sent first.
        while let Some(earlier) = &mut backlog {
            let Ok(lines) = earlier.next_page(first_missed.line.order).await else {
                return Ok(CatchingUp::Failed);
            };
            if lines.is_empty() {
                backlog = None;
            }
            for line in &lines {
                sender
                    .send(TalkEvent::Line(reader.convert_line(line)))
                    .await?;
            }
        }
        for line in &missed {
            sender
                .send(TalkEvent::Line(reader.convert_line(line)))
                .await?;
        }
    }
}

/// The events that the program sees for one update of a talk. Most kinds of update have none.
fn events_of(update: &TalkUpdate, reader: &SeatView) -> Vec<TalkEvent> {
    match update {
        TalkUpdate::Lines(lines) => lines
            .iter()
            .map(|line| reader.convert_line(line))
            .map(TalkEvent::Line)
            .collect(),
        TalkUpdate::Changed(line) => vec![TalkEvent::Changed(reader.convert_line(line))],
        TalkUpdate::Typing(_, from) => vec![TalkEvent::Typing {
            from: from.to_string(),
        }],
        TalkUpdate::Status { is_over: true, .. } => vec![TalkEvent::NoAnswer],
        // Only a chat has a partner, so in a room this gives no event.
        TalkUpdate::Status {
            state: AnswerState::Writing,
            ..
        } => reader
            .partner_in_chat
            .iter()
            .map(Name::to_string)
            .map(|from| TalkEvent::Typing { from })
            .collect(),
        TalkUpdate::Piece(piece) => vec![TalkEvent::Piece {
            from: piece.from.to_string(),
            text: piece.text.clone(),
        }],
        TalkUpdate::Presence(room) => {
            let names = room.present().map(|member| member.name.to_string());
            vec![TalkEvent::Presence(names.collect())]
        }
        _ => Vec::new(),
    }
}
