//! One connection, from the first frame to the last.

use super::ChatEndpoint;
use crate::access::Viewer;
use crate::auth::SignInWatch;
use crate::ws::client_frame::{ClientFrame, read};
use crate::ws::encoder::FrameEncoder;
use crate::ws::frame::ServerFrame;
use crate::ws::socket::{CloseReason, Ending, Incoming, TimedSocket};
use axum::extract::ws::Utf8Bytes;
use parlor_model::MessageId;
use parlor_model::room::RoomLine;
use parlor_ports::chat::{ChatError, JoinResult, Visitor};
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::TalkUpdate;

/// A person's socket in a session, and a record of what has been sent on it.
pub(super) struct Connection {
    pub(super) endpoint: ChatEndpoint,
    pub(super) viewer: Viewer,
    pub(super) visitor: Visitor,
    pub(super) joined: JoinResult,
    pub(super) socket: TimedSocket,
    pub(super) encoder: FrameEncoder,
    /// The client asked for version 2 of the frames, which adds commands and notices.
    pub(super) has_commands: bool,
    /// The order of the latest line that was sent.
    pub(super) last: u32,
}

impl Connection {
    /// Serves a connection until either side ends it. It is boxed, as the future would otherwise hold it twice.
    pub(super) async fn serve(mut self: Box<Self>, greeting: Utf8Bytes, signed_in: &SignInWatch) {
        let ended = self.run(greeting, signed_in).await;
        self.endpoint.chat.leave(self.joined.connection.slot).await;
        Box::pin(self.socket.end(ended)).await;
    }

    /// Runs until there is a reason to close the connection.
    async fn run(&mut self, greeting: Utf8Bytes, signed_in: &SignInWatch) -> Result<(), Ending> {
        self.socket.send(greeting).await?;
        for line in std::mem::take(&mut self.joined.connection.missed.latest) {
            self.send_update(&TalkUpdate::line(line)).await?;
        }
        let mut signed_out = std::pin::pin!(signed_in.ended());
        loop {
            tokio::select! {
                () = self.endpoint.shutdown.cancelled() => return Err(Some(CloseReason::LEAVING)),
                end = &mut signed_out => return Err(Some(end.into())),
                update = self.joined.connection.updates.recv() => {
                    self.send_update(&update.ok_or(CloseReason::SLOW)?).await?;
                    while let Ok(update) = self.joined.connection.updates.try_recv() {
                        self.send_update(&update).await?;
                    }
                }
                incoming = self.socket.next() => match incoming? {
                    Incoming::Text(text) => self.handle_frame(&text).await?,
                    Incoming::PingDue => self.socket.ping().await?,
                },
            }
        }
    }

    async fn send_update(&mut self, update: &TalkUpdate) -> Result<(), Ending> {
        match update {
            TalkUpdate::Lines(lines) => {
                self.last = lines
                    .iter()
                    .map(|one| one.line.order)
                    .fold(self.last, u32::max);
            }
            TalkUpdate::Gone => return Err(Some(CloseReason::GONE)),
            _ => {}
        }
        for frame in self.encoder.frames(update) {
            self.socket.send(frame).await?;
        }
        Ok(())
    }

    async fn handle_frame(&mut self, text: &str) -> Result<(), Ending> {
        let frame = match read(text, self.endpoint.text_bytes_max, self.has_commands) {
            Ok(_) if !self.may_meet() => return Err(Some(CloseReason::UNKNOWN)),
            Ok(frame) => frame,
            Err(mistake) => return self.socket.refuse(ServerFrame::from(mistake).text()).await,
        };
        self.socket.understood();
        match frame {
            ClientFrame::Line { content, id } => self.say(id, content).await,
            ClientFrame::Command(command) => self.command(command).await,
        }
    }

    /// False if the character was made private meanwhile. If it has left the cast, the chat service reports that.
    fn may_meet(&self) -> bool {
        let session = &self.joined.session;
        let world = self.endpoint.worlds.get(&session.world);
        world.is_none_or(|world| {
            let me = world.character(&session.character);
            me.is_none_or(|me| self.viewer.may_see(me))
        })
    }

    async fn say(&mut self, id: Option<MessageId>, text: String) -> Result<(), Ending> {
        let (chat, slot) = (&self.endpoint.chat, self.joined.connection.slot);
        let id = id.unwrap_or_else(|| MessageId((self.endpoint.ids)()));
        let reply = match chat.say(slot, &self.visitor, id, text).await {
            // The echo is broadcast to the session, but not repeated for a resent line.
            Ok(line) if line.order <= self.last => {
                ServerFrame::line(slot.talk, &RoomLine::of_chat(line, slot.account)).text()
            }
            Ok(_) | Err(ChatError::UnknownSession(_)) => return Ok(()),
            Err(error) => {
                if let ChatError::Port(error) = &error {
                    tracing::warn!(%error, session = %slot.talk, "a line could not be saved");
                }
                ServerFrame::failure(&error).text()
            }
        };
        self.socket.send(reply).await
    }

    /// Runs a command, and sends what is meant only for its sender. All other results reach them as they do
    /// everybody else.
    async fn command(&mut self, command: TalkCommand) -> Result<(), Ending> {
        let (chat, session) = (&self.endpoint.chat, self.joined.connection.slot.talk);
        let id = (self.endpoint.ids)();
        let reply = match chat.command(&self.visitor, session, id, command).await {
            Ok(TalkOutcome::Branched(branch)) => ServerFrame::Branched {
                session_id: session,
                branch,
            },
            Ok(_) => return Ok(()),
            Err(error) => {
                if let ChatError::Port(error) = &error {
                    tracing::warn!(%error, %session, "a command could not be carried out");
                }
                ServerFrame::failure(&error)
            }
        };
        self.socket.send(reply.text()).await
    }
}
