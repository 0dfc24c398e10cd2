//! A person's WebSocket, whatever it carries, with limits on send time, silence and malformed frames.

use crate::access_log;
use crate::limits::ChatLimits;
use crate::problem::Problem;
use axum::extract::ws::Utf8Bytes;
use axum::http::StatusCode;
use bytes::Bytes;
use futures::{SinkExt, StreamExt};
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use parlor_accounts::SignInEnd;
use parlor_ports::PortError;
use std::time::Duration;
use tokio::time::{Instant, Interval, MissedTickBehavior, interval_at, timeout};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;
use tokio_tungstenite::tungstenite::protocol::frame::Frame;
use tokio_tungstenite::tungstenite::protocol::frame::coding::{Data, OpCode};
use tokio_tungstenite::{WebSocketStream, tungstenite};

pub(crate) type WebSocket = WebSocketStream<TokioIo<Upgraded>>;

/// This many consecutive malformed frames close a connection.
const MALFORMED_MAX: u32 = 20;
/// A longer message is sent in fragments, because a socket's buffer never shrinks.
const FRAGMENT_BYTES_MAX: usize = 16 << 10;

/// Why a connection ends.
pub(crate) enum Ending {
    ClientGone,
    /// The server closes it.
    Close(CloseReason),
}

/// Why the server closes a connection: the close code and a human-readable reason.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CloseReason(pub(crate) u16, pub(crate) &'static str);

impl CloseReason {
    /// The close reason for a request refused with this problem.
    pub(crate) fn refusing(problem: &Problem) -> Self {
        match problem.status() {
            StatusCode::UNAUTHORIZED => Self::NOT_SIGNED_IN,
            StatusCode::FORBIDDEN => Self::FORBIDDEN,
            StatusCode::SERVICE_UNAVAILABLE => Self::TRY_AGAIN,
            _ => Self::INTERNAL,
        }
    }

    pub(crate) const SHUTTING_DOWN: Self = Self(1001, "the server is shutting down: connect again");
    const BINARY: Self = Self(1003, "binary frames are not supported: send JSON as text");
    const MALFORMED: Self = Self(1008, "too many malformed frames");
    const TOO_BIG: Self = Self(1009, "the frame is too large");
    pub(crate) const INTERNAL: Self = Self(1011, "internal server error");
    pub(crate) const TRY_AGAIN: Self = Self(1013, "try again in a moment");
    pub(crate) const NOT_SIGNED_IN: Self =
        Self(4401, "sign in: the token is missing, wrong or expired");
    const SIGNED_OUT: Self = Self(4401, "you are signed out: sign in again");
    const EXPIRED: Self = Self(
        4401,
        "the token has expired: renew it, and reconnect with 'after'",
    );
    pub(crate) const FORBIDDEN: Self = Self(4403, "a page on another site may not connect");
    pub(crate) const UNKNOWN: Self = Self(4404, "there is no such character or session");
    pub(crate) const CHARACTER_GONE: Self = Self(
        4404,
        "the character is gone: you can read this chat, but not continue it",
    );
    pub(crate) const ROOM_GONE: Self =
        Self(4410, "the room was deleted, or you were removed from it");
    pub(crate) const NOT_IN_ROOM: Self = Self(
        4404,
        "you are not a member of this room, or its world has no rooms",
    );
    const IDLE: Self = Self(4408, "the connection was idle for too long");
    pub(crate) const SLOW_READER: Self =
        Self(4409, "frames were read too slowly: reconnect with 'after'");
    pub(crate) const SESSION_GONE: Self =
        Self(4410, "the session was deleted, or has become a room");
    pub(crate) const TOO_MANY_CONNECTIONS: Self = Self(4429, "too many connections");
    pub(crate) const NO_STORAGE: Self = Self(4429, "no room to store a new chat");

    /// The close reason for a port error that kept somebody from connecting.
    pub(crate) fn of(error: &PortError) -> Self {
        tracing::warn!(%error, "can't accept a connection");
        if error.is_retryable() {
            Self::TRY_AGAIN
        } else {
            Self::INTERNAL
        }
    }
}

impl From<SignInEnd> for CloseReason {
    fn from(end: SignInEnd) -> Self {
        match end {
            SignInEnd::SignedOut => Self::SIGNED_OUT,
            SignInEnd::Expired => Self::EXPIRED,
        }
    }
}

pub(crate) struct TimedSocket {
    socket: WebSocket,
    limits: ChatLimits,
    ping: Interval,
    /// How long the client has been silent, counted in pings: the time in which this process was frozen, or waited for
    /// the store, is not the client's.
    silence: Duration,
    /// When the idle timer was last reset.
    active_at: Instant,
    malformed_in_a_row: u32,
}

/// An event on the socket that the caller must handle.
pub(crate) enum Incoming {
    Text(tungstenite::Utf8Bytes),
    /// It is time to check that the client is still there: [`TimedSocket::ping`].
    PingDue,
}

impl TimedSocket {
    pub(crate) fn new(socket: WebSocket, limits: ChatLimits) -> Self {
        let now = Instant::now();
        let mut ping = interval_at(now + limits.ping_every, limits.ping_every);
        ping.set_missed_tick_behavior(MissedTickBehavior::Delay);
        Self {
            socket,
            limits,
            ping,
            silence: Duration::ZERO,
            active_at: now,
            malformed_in_a_row: 0,
        }
    }

    /// Waits for a frame. Cancel-safe.
    pub(crate) async fn next(&mut self) -> Result<Incoming, Ending> {
        loop {
            let message = tokio::select! {
                message = self.socket.next() => message,
                _ = self.ping.tick() => return Ok(Incoming::PingDue),
            };
            self.silence = Duration::ZERO;
            match message {
                None | Some(Ok(Message::Close(_))) => return Err(Ending::ClientGone),
                Some(Err(error)) => {
                    return Err(close_reason_for(&error).map_or(Ending::ClientGone, Ending::Close));
                }
                Some(Ok(Message::Binary(_))) => return Err(Ending::Close(CloseReason::BINARY)),
                Some(Ok(Message::Ping(_) | Message::Pong(_) | Message::Frame(_))) => {}
                Some(Ok(Message::Text(text))) => {
                    self.keep_open();
                    return Ok(Incoming::Text(text));
                }
            }
        }
    }

    /// Resets the idle timer.
    pub(crate) fn keep_open(&mut self) {
        self.active_at = Instant::now();
    }

    pub(crate) async fn ping(&mut self) -> Result<(), Ending> {
        self.silence += self.limits.ping_every;
        if self.silence > self.limits.silence_max {
            return Err(Ending::ClientGone);
        }
        if self.active_at.elapsed() > self.limits.idle_max {
            return Err(Ending::Close(CloseReason::IDLE));
        }
        let ping = self.socket.send(Message::Ping(Bytes::new()));
        written_within(self.limits.send_time_max, ping).await
    }

    /// Records that the last frame was valid.
    pub(crate) fn reset_failures(&mut self) {
        self.malformed_in_a_row = 0;
    }

    /// Sends the error for a malformed frame.
    pub(crate) async fn refuse(&mut self, frame: Utf8Bytes) -> Result<(), Ending> {
        self.malformed_in_a_row += 1;
        self.send(frame).await?;
        if self.malformed_in_a_row >= MALFORMED_MAX {
            return Err(Ending::Close(CloseReason::MALFORMED));
        }
        Ok(())
    }

    pub(crate) async fn send(&mut self, frame: Utf8Bytes) -> Result<(), Ending> {
        self.queue(frame).await?;
        self.flush().await
    }

    /// Queues a frame, so that it shares a packet with those that follow. Call [`Self::flush`] after the last.
    pub(crate) async fn queue(&mut self, frame: Utf8Bytes) -> Result<(), Ending> {
        let feeding = async {
            let mut rest = Bytes::from(frame);
            let mut kind = Data::Text;
            loop {
                let piece = rest.split_to(rest.len().min(FRAGMENT_BYTES_MAX));
                let is_final = rest.is_empty();
                let fragment = Frame::message(piece, OpCode::Data(kind), is_final);
                // This waits until the socket has taken the previous fragment.
                self.socket.feed(Message::Frame(fragment)).await?;
                if is_final {
                    return Ok(());
                }
                kind = Data::Continue;
            }
        };
        written_within(self.limits.send_time_max, feeding).await
    }

    pub(crate) async fn flush(&mut self) -> Result<(), Ending> {
        written_within(self.limits.send_time_max, self.socket.flush()).await
    }

    pub(crate) async fn end(self, ended: Result<(), Ending>) {
        if let Err(Ending::Close(reason)) = ended {
            close(self.socket, reason, self.limits.send_time_max).await;
        }
    }
}

async fn written_within(
    limit: Duration,
    writing: impl Future<Output = tungstenite::Result<()>>,
) -> Result<(), Ending> {
    match timeout(limit, writing).await {
        Ok(Ok(())) => Ok(()),
        Ok(Err(_)) => Err(Ending::ClientGone),
        Err(_) => Err(Ending::Close(CloseReason::SLOW_READER)),
    }
}

/// Ends a connection with a code.
pub(crate) async fn close(mut socket: WebSocket, end: CloseReason, send_time_max: Duration) {
    let CloseReason(code, reason) = end;
    access_log::log_closed_connection(code, reason);
    let frame = CloseFrame {
        code: code.into(),
        reason: tungstenite::Utf8Bytes::from_static(reason),
    };
    let closing = async {
        socket.send(Message::Close(Some(frame))).await.ok()?;
        // Wait for the client to close too, ignoring anything it sends meanwhile.
        while let Some(Ok(_)) = socket.next().await {}
        Some(())
    };
    // The connection is dropped in either case, so a client that doesn't answer in time needs no handling.
    let _ = timeout(send_time_max, closing).await;
}

/// The close reason for a broken connection, if one can be sent.
fn close_reason_for(error: &tungstenite::Error) -> Option<CloseReason> {
    matches!(error, tungstenite::Error::Capacity(_)).then_some(CloseReason::TOO_BIG)
}
