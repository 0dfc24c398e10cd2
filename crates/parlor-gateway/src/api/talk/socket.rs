//! A person's WebSocket in a talk, from the first frame to the last.

use super::client::TalkClient;
use super::value_watch::ValueWatch;
use crate::ws::frame::ServerFrame;
use crate::ws::socket::{CloseReason, Ending, Incoming, TimedSocket, WebSocket};
use axum::extract::ws::Utf8Bytes;
use parlor_accounts::SignInWatch;
use parlor_model::talks::talk::NamedTalkLine;
use parlor_ports::retention::UsedThing;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::TalkUpdate;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_talks::{SeatRequest, SubscriptionEvent, TalkSeat};

pub(crate) struct TalkSocket {
    socket: TimedSocket,
    client: TalkClient,
}

/// A frame for the sender of a request alone. All other results reach the sender as updates, like everybody else.
type ReplyToSender = Result<Option<Utf8Bytes>, TalkError>;

// Short-lived futures are boxed here, so that they take no space in the task while the connection stays open.
impl TalkSocket {
    /// Returns a box, because the future of [`Self::serve`] would otherwise hold two copies of the value.
    pub(crate) fn new(socket: WebSocket, client: TalkClient) -> Box<Self> {
        let socket = TimedSocket::new(socket, client.state.limits);
        Box::new(Self { socket, client })
    }

    /// Sends the `first` frame, and serves the connection until either side ends it.
    pub(crate) async fn serve(mut self: Box<Self>, first: Utf8Bytes, signed_in: &SignInWatch) {
        self.record_use();
        let ended = match Box::pin(self.begin(first)).await {
            Ok(()) => self.run(signed_in).await,
            Err(ending) => Err(ending),
        };

        self.record_use();
        self.client.subscription.seat.leave().await;
        Box::pin(self.socket.end(ended)).await;
    }

    fn record_use(&self) {
        let slot = self.client.subscription.seat.slot();
        self.client
            .state
            .auth
            .record_use(slot.account, UsedThing::Talk(slot.talk));
    }

    /// Sends the first frame, and then the lines that the client has missed.
    async fn begin(&mut self, first: Utf8Bytes) -> Result<(), Ending> {
        self.client.watch_values().await;
        self.socket.send(first).await?;
        loop {
            let missed = self
                .client
                .subscription
                .missed()
                .await
                .map_err(|error| Ending::Close(CloseReason::of(&error)))?;
            if missed.is_empty() {
                return Ok(());
            }
            for line in &missed {
                self.queue_line(line).await?;
            }
            self.socket.flush().await?;
        }
    }

    /// Runs until there is a reason to close the connection.
    async fn run(&mut self, signed_in: &SignInWatch) -> Result<(), Ending> {
        let shutdown = self.client.state.shutdown.clone();
        let mut signed_out = std::pin::pin!(signed_in.ended());
        loop {
            tokio::select! {
                () = shutdown.cancelled() => return Err(Ending::Close(CloseReason::SHUTTING_DOWN)),
                end = &mut signed_out => return Err(Ending::Close(end.into())),
                event = self.client.subscription.next() => match event {
                    SubscriptionEvent::Update(update) => Box::pin(self.send_updates(update)).await?,
                    SubscriptionEvent::ConfirmDue => Box::pin(self.client.subscription.confirm()).await,
                    SubscriptionEvent::FellBehind => return Err(Ending::Close(CloseReason::SLOW_READER)),
                },
                () = ValueWatch::due(&mut self.client.value_watch) => Box::pin(self.send_changed_values()).await?,
                incoming = self.socket.next() => match incoming? {
                    Incoming::Text(text) => Box::pin(self.handle_frame(&text)).await?,
                    Incoming::PingDue => Box::pin(self.socket.ping()).await?,
                },
            }
        }
    }

    async fn send_changed_values(&mut self) -> Result<(), Ending> {
        match self.client.changed_values().await {
            Some(frame) => self.socket.send(frame).await,
            None => Ok(()),
        }
    }

    /// Sends an update, and any others that are queued behind it.
    async fn send_updates(&mut self, first: TalkUpdate) -> Result<(), Ending> {
        let mut next = Some(first);
        while let Some(update) = next {
            match &update {
                TalkUpdate::Gone => {
                    return Err(Ending::Close(
                        self.client.encoder.frame_set.reason_when_gone(),
                    ));
                }
                TalkUpdate::Lines(lines) => {
                    for line in lines {
                        self.queue_line(line).await?;
                    }
                }
                other => {
                    for frame in self.client.encoder.frames(other) {
                        self.socket.queue(frame).await?;
                    }
                }
            }
            if let Some(frame) = self.client.values_after(&update).await {
                self.socket.queue(frame).await?;
            }
            next = self.client.subscription.waiting();
        }
        self.socket.flush().await
    }

    async fn queue_line(&mut self, line: &NamedTalkLine) -> Result<(), Ending> {
        // Somebody who only listens is not idle.
        self.socket.keep_open();
        for frame in self.client.encoder.line(line) {
            self.socket.queue(frame).await?;
        }
        Ok(())
    }

    async fn handle_frame(&mut self, text: &str) -> Result<(), Ending> {
        // Send queued updates first, so that a client that sends a lot is not mistaken for a slow reader.
        if let Some(update) = self.client.subscription.waiting() {
            self.send_updates(update).await?;
        }
        self.carry_out(text).await?;
        self.client.subscription.put_off_confirming();
        Ok(())
    }

    /// Parses a frame from the client, carries out its request, and sends any reply.
    async fn carry_out(&mut self, text: &str) -> Result<(), Ending> {
        let seat = &self.client.subscription.seat;
        let request = match self.client.encoder.frame_set.read(text, &self.client.state) {
            // The chat's character has been hidden from the person since they connected.
            Ok(_) if !seat.may_meet() => return Err(Ending::Close(CloseReason::UNKNOWN)),
            Ok(request) => request,
            Err(mistake) => return self.socket.refuse(ServerFrame::from(mistake).text()).await,
        };
        self.socket.reset_failures();

        let reply = match request {
            SeatRequest::Line(line) => say(&self.client, line).await,
            SeatRequest::Command(command) => run_command(seat, command).await,
            SeatRequest::Seating(command) => seat.rearrange(command).await.map(|()| None),
        };
        let reply = reply.unwrap_or_else(|error| {
            if let TalkError::Port(error) = &error {
                tracing::warn!(%error, talk = %seat.slot().talk, "a talk could not be changed");
            }
            Some(ServerFrame::refusal(error).text())
        });

        match reply {
            Some(frame) => self.socket.send(frame).await,
            None => Ok(()),
        }
    }
}

async fn say(client: &TalkClient, line: SentRoomLine) -> ReplyToSender {
    match client.subscription.seat.say(line).await {
        // A resent line is not broadcast again, but its sender is still waiting for an echo.
        Ok(stored_line) => {
            Ok(stored_line.and_then(|stored_line| client.encoder.frame_for_resent(&stored_line)))
        }
        // The client learns from the close code that the talk is gone.
        Err(TalkError::UnknownSession(_)) => Ok(None),
        Err(error) => Err(error),
    }
}

async fn run_command(seat: &TalkSeat, command: TalkCommand) -> ReplyToSender {
    let TalkOutcome::Branched(branch) = seat.command(command).await? else {
        return Ok(None);
    };
    let session_id = seat.slot().talk;
    Ok(Some(ServerFrame::Branched { session_id, branch }.text()))
}
