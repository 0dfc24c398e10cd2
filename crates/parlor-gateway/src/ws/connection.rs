//! One connection, from the first frame to the last.

use super::client_frame::{ClientFrame, read};
use super::encoder::FrameEncoder;
use super::frame::ServerFrame;
use super::socket::{CloseReason, Ending, Incoming, TimedSocket};
use crate::auth::SignInWatch;
use crate::ids::Ids;
use crate::limits::ChatLimits;
use axum::extract::ws::{Utf8Bytes, WebSocket};
use parlor_model::{ConversationId, CrisisHelp, MessageId, SessionLine};
use parlor_ports::chat::{
    Chat, ChatError, CommandResult, JoinResult, SessionCommand, SessionSlot, SessionUpdate, Visitor,
};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

pub(crate) struct Connection {
    pub(crate) chat: Arc<dyn Chat>,
    pub(crate) visitor: Visitor,
    pub(crate) signed_in: SignInWatch,
    /// Whether the visitor may still meet the character, who may have been made private.
    pub(crate) may_meet: Box<dyn Fn() -> bool + Send + Sync>,
    pub(crate) limits: ChatLimits,
    pub(crate) text_bytes_max: usize,
    pub(crate) ids: Ids,
    /// For people who speak of killing or harming themselves.
    pub(crate) crisis: Option<Arc<CrisisHelp>>,
    /// The client asked for version 2 of the frames, which adds commands and notices.
    pub(crate) has_commands: bool,
    pub(crate) shutdown: CancellationToken,
}

/// A socket, and a record of what has been sent on it.
struct SessionSocket {
    socket: TimedSocket,
    encoder: FrameEncoder,
    /// The order of the latest line that was sent.
    last: u32,
}

impl SessionSocket {
    async fn send_update(&mut self, update: &SessionUpdate) -> Result<(), Ending> {
        match update {
            SessionUpdate::Line(line) => self.last = self.last.max(line.order),
            SessionUpdate::Gone => return Err(Some(CloseReason::GONE)),
            _ => {}
        }
        for frame in self.encoder.frames(update) {
            self.socket.send(frame).await?;
        }
        Ok(())
    }
}

impl Connection {
    /// Serves a connection until either side ends it.
    pub(crate) async fn serve(self, socket: WebSocket, joined: JoinResult, greeting: Utf8Bytes) {
        let slot = joined.slot;
        let mut client = SessionSocket {
            socket: TimedSocket::new(socket, self.limits),
            encoder: FrameEncoder::new(slot.session, self.crisis.clone(), self.has_commands),
            last: joined.session.lines,
        };
        let ended = self.run(&mut client, joined, greeting).await;
        self.chat.leave(slot).await;
        client.socket.end(ended).await;
    }

    /// Runs until there is a reason to close the connection.
    async fn run(
        &self,
        client: &mut SessionSocket,
        joined: JoinResult,
        greeting: Utf8Bytes,
    ) -> Result<(), Ending> {
        client.socket.send(greeting).await?;
        for line in joined.missed {
            client.send_update(&SessionUpdate::Line(line)).await?;
        }
        let mut updates = joined.updates;
        let signed_out = self.signed_in.ended();
        tokio::pin!(signed_out);
        loop {
            tokio::select! {
                () = self.shutdown.cancelled() => return Err(Some(CloseReason::LEAVING)),
                () = &mut signed_out => return Err(Some(CloseReason::SIGNED_OUT)),
                update = updates.recv() => {
                    client.send_update(&update.ok_or(CloseReason::SLOW)?).await?;
                    while let Ok(update) = updates.try_recv() {
                        client.send_update(&update).await?;
                    }
                }
                incoming = client.socket.next() => match incoming? {
                    Incoming::Text(text) => self.handle_frame(client, joined.slot, &text).await?,
                    Incoming::PingDue => client.socket.ping().await?,
                },
            }
        }
    }

    async fn handle_frame(
        &self,
        client: &mut SessionSocket,
        slot: SessionSlot,
        text: &str,
    ) -> Result<(), Ending> {
        let frame = match read(text, self.text_bytes_max, self.has_commands) {
            Ok(_) if !(self.may_meet)() => return Err(Some(CloseReason::UNKNOWN)),
            Ok(frame) => frame,
            Err(mistake) => {
                let error = ServerFrame::from(mistake).text();
                return client.socket.refuse(error).await;
            }
        };
        client.socket.understood();
        let answer = match frame {
            ClientFrame::Line { content, id } => {
                let id = id.unwrap_or_else(|| MessageId((self.ids)()));
                answer(slot.session, self.say(slot, id, content).await, client.last)
            }
            ClientFrame::Command(command) => {
                let frame = self.command(slot.session, command).await;
                frame.map(|frame| frame.text())
            }
        };
        match answer {
            Some(frame) => client.socket.send(frame).await,
            None => Ok(()),
        }
    }

    async fn say(
        &self,
        slot: SessionSlot,
        id: MessageId,
        text: String,
    ) -> Result<SessionLine, ChatError> {
        let said = self.chat.say(slot, &self.visitor, id, text).await;
        if let Err(ChatError::Port(error)) = &said {
            tracing::warn!(%error, session = %slot.session, "a line could not be saved");
        }
        said
    }

    /// Runs a command, and returns the frame meant only for its sender. All other results reach them as they do
    /// everybody else.
    async fn command(
        &self,
        session: ConversationId,
        command: SessionCommand,
    ) -> Option<ServerFrame<'static>> {
        let id = (self.ids)();
        match self.chat.command(&self.visitor, session, id, command).await {
            Ok(CommandResult::Branched(branch)) => Some(ServerFrame::Branched {
                session_id: session,
                branch: branch.id,
            }),
            Ok(_) => None,
            Err(error) => {
                if let ChatError::Port(error) = &error {
                    tracing::warn!(%error, %session, "a command could not be carried out");
                }
                Some(ServerFrame::failure(&error))
            }
        }
    }
}

/// The reply to the sender of a line, if they wouldn't get one otherwise: the echo is broadcast to the session, but
/// not repeated for a resent line.
fn answer(
    session: ConversationId,
    said: Result<SessionLine, ChatError>,
    last: u32,
) -> Option<Utf8Bytes> {
    match said {
        Ok(line) if line.order <= last => Some(ServerFrame::line(session, &line).text()),
        Ok(_) | Err(ChatError::UnknownSession(_)) => None,
        Err(error) => Some(ServerFrame::failure(&error).text()),
    }
}
