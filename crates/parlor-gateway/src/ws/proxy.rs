//! Proxies chat connections to a `chat-ws`, byte for byte, without interpreting their content. Only frame boundaries
//! are tracked, so that a gateway that shuts down can send a close frame.

use crate::access_log;
use crate::auth::Proxies;
use crate::limits::RequestLimits;
use crate::problem::Problem;
use crate::proxy::{HttpProxy, copy_headers, relay_response};
use crate::ws::CloseReason;
use axum::Router;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderName, StatusCode, header};
use axum::response::Response;
use axum::routing::any;
use hyper::upgrade::OnUpgrade;
use hyper_util::rt::TokioIo;
use std::io;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// The path that people connect to.
const PATH: &str = "/ws/{character}";
/// Bytes forwarded at a time, in each direction.
const CHUNK: usize = 2_048;
/// How long to wait for the peer to close after it was asked to.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);
/// The request headers that are forwarded in addition to the usual ones.
const REQUEST_HEADERS: [HeaderName; 6] = [
    header::CONNECTION,
    header::UPGRADE,
    header::SEC_WEBSOCKET_KEY,
    header::SEC_WEBSOCKET_VERSION,
    header::SEC_WEBSOCKET_PROTOCOL,
    header::SEC_WEBSOCKET_EXTENSIONS,
];
/// The headers that are passed back from an upgrade response.
const RESPONSE_HEADERS: [HeaderName; 5] = [
    header::CONNECTION,
    header::UPGRADE,
    header::SEC_WEBSOCKET_ACCEPT,
    header::SEC_WEBSOCKET_PROTOCOL,
    header::SEC_WEBSOCKET_EXTENSIONS,
];

/// A proxy to a `chat-ws`. Cheap to clone.
#[derive(Clone)]
pub struct WebSocketProxy {
    http: HttpProxy,
    shutdown: CancellationToken,
    connections: TaskTracker,
}

impl WebSocketProxy {
    /// A proxy to the `chat-ws` at this address (`host:port`), itself behind `proxies`, until `shutdown`.
    ///
    /// # Errors
    /// Fails if the address is invalid; the message shows the expected form.
    pub fn new(
        address: &str,
        proxies: Proxies,
        shutdown: CancellationToken,
    ) -> Result<Self, String> {
        Ok(Self {
            http: HttpProxy::new("chat-ws", address, proxies)?,
            shutdown,
            connections: TaskTracker::new(),
        })
    }

    /// Returns once every client has been told that the gateway is shutting down.
    pub async fn ended(self) {
        self.shutdown.cancelled().await;
        self.connections.close();
        self.connections.wait().await;
    }

    /// Proxies a request, whether or not it opens a WebSocket.
    pub(crate) async fn forward(
        self,
        limits: RequestLimits,
        request: Request,
    ) -> Result<Response, Problem> {
        proxy_connection(State((self, limits)), request).await
    }

    pub(crate) fn router(self, limits: RequestLimits) -> Router {
        Router::new()
            .route(PATH, any(proxy_connection))
            .with_state((self, limits))
    }
}

/// Passes a request on to the `chat-ws`. If that accepts the WebSocket, a task then forwards the bytes in both
/// directions.
async fn proxy_connection(
    State((proxy, limits)): State<(WebSocketProxy, RequestLimits)>,
    mut request: Request,
) -> Result<Response, Problem> {
    let Some(client) = request.extensions_mut().remove::<OnUpgrade>() else {
        // The request opens no WebSocket, so it is proxied as plain HTTP.
        let answer = proxy.http.send_upstream(request, HeaderMap::new()).await?;
        return Ok(relay_response(answer));
    };
    let upgrade_headers = copy_headers(request.headers(), &REQUEST_HEADERS);
    let answer = proxy.http.send_upstream(request, upgrade_headers).await?;
    if answer.status() != StatusCode::SWITCHING_PROTOCOLS {
        return Ok(relay_response(answer));
    }

    let mut response = Response::default();
    *response.status_mut() = answer.status();
    *response.headers_mut() = copy_headers(answer.headers(), &RESPONSE_HEADERS);
    let upstream = answer.upgrade().await.map_err(|error| {
        tracing::warn!(error = %error.without_url(), "the upgrade of a connection to chat-ws failed");
        Problem::internal()
    })?;
    if access_log::may_log() {
        tracing::info!("proxying a connection to chat-ws");
    }

    let write_timeout = WriteTimeout {
        send_time_max: limits.chat.send_time_max,
        shutdown: proxy.shutdown.clone(),
    };
    proxy.connections.spawn(async move {
        if let Ok(client) = client.await {
            pump(TokioIo::new(client), upstream, &write_timeout).await;
        }
    });
    Ok(response)
}

/// How long to wait for a client that isn't reading.
struct WriteTimeout {
    send_time_max: Duration,
    /// Shortens the wait once the gateway is shutting down.
    shutdown: CancellationToken,
}

impl WriteTimeout {
    async fn wait_for(&self, sending: impl Future<Output = io::Result<()>>) -> io::Result<()> {
        let deadline = async {
            let shutdown_in_time = timeout(self.send_time_max, self.shutdown.cancelled()).await;
            if shutdown_in_time.is_ok() {
                sleep(CLOSE_TIMEOUT).await;
            }
        };
        tokio::select! {
            biased;
            sent = sending => sent,
            () = deadline => Err(io::ErrorKind::TimedOut.into()),
        }
    }
}

/// Forwards bytes in both directions until one side disconnects or the gateway shuts down.
async fn pump(
    client: impl AsyncRead + AsyncWrite,
    upstream: impl AsyncRead + AsyncWrite,
    write_timeout: &WriteTimeout,
) {
    let (from_client, to_client) = tokio::io::split(client);
    let (from_upstream, mut to_upstream) = tokio::io::split(upstream);
    let upward = async {
        let mut from_client = BufReader::with_capacity(CHUNK, from_client);
        // On EOF or error alike the client is gone, and the `chat-ws` must be told.
        let _ = tokio::io::copy_buf(&mut from_client, &mut to_upstream).await;
        let _ = to_upstream.shutdown().await;
    };
    let downward = forward_to_client(from_upstream, to_client, write_timeout);
    tokio::pin!(upward, downward);

    // Run until the `chat-ws` has nothing more to send, even if the client stops sending first.
    let mut is_connected = true;
    loop {
        tokio::select! {
            () = &mut upward, if is_connected => is_connected = false,
            // Errors don't matter: an unreachable client needs nothing more.
            _ = &mut downward => break,
        }
    }
    if is_connected {
        // Keep reading from the client: closing the connection first could discard our last frame.
        let _ = timeout(CLOSE_TIMEOUT, upward).await;
    }
}

/// Forwards what the `chat-ws` sends. If the stream ends between two frames without a close frame, it adds one.
async fn forward_to_client(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    write_timeout: &WriteTimeout,
) -> io::Result<()> {
    let mut buffer = [0; CHUNK];
    let mut frames = FrameBoundaries::default();
    let close_reason = loop {
        let read = tokio::select! {
            biased;
            () = write_timeout.shutdown.cancelled(), if frames.is_between_frames() => break CloseReason::SHUTTING_DOWN,
            read = from.read(&mut buffer) => read,
        };
        match read {
            Ok(0) | Err(_) => break CloseReason::TRY_AGAIN,
            Ok(length) => {
                frames.advance(&buffer[..length]);
                let sending = async {
                    to.write_all(&buffer[..length]).await?;
                    to.flush().await
                };
                write_timeout.wait_for(sending).await?;
            }
        }
    };
    let ending = async {
        if frames.is_between_frames() && !frames.has_closed {
            to.write_all(&close_frame(close_reason)).await?;
        }
        to.shutdown().await
    };
    write_timeout.wait_for(ending).await
}

/// A frame that closes a connection (RFC 6455, 5.5.1).
fn close_frame(CloseReason(code, reason): CloseReason) -> Vec<u8> {
    // Our reasons are far shorter than the 123 bytes allowed.
    let length = u8::try_from(2 + reason.len()).unwrap_or(2);
    // 0x88 marks a final frame with the opcode for close. The payload is a two-byte code and the reason.
    let mut frame = vec![0x88, length];
    frame.extend(code.to_be_bytes());
    frame.extend(reason.bytes().take(usize::from(length) - 2));
    frame
}

/// Finds where frames end (RFC 6455, 5.2).
#[derive(Debug, Default)]
struct FrameBoundaries {
    /// The header of the current frame, which takes at most 14 bytes.
    header: [u8; 14],
    /// The number of header bytes read so far.
    header_len: usize,
    /// Bytes of the frame that are still to come.
    payload_left: u64,
    /// A close frame has passed through.
    has_closed: bool,
}

impl FrameBoundaries {
    fn is_between_frames(&self) -> bool {
        self.header_len == 0 && self.payload_left == 0
    }

    /// Takes account of the next bytes of the stream.
    fn advance(&mut self, mut bytes: &[u8]) {
        while let Some((first, remaining)) = bytes.split_first() {
            if self.payload_left > 0 {
                let skipped = usize::try_from(self.payload_left)
                    .unwrap_or(usize::MAX)
                    .min(bytes.len());
                self.payload_left -= skipped as u64;
                bytes = &bytes[skipped..];
                continue;
            }
            self.header[self.header_len] = *first;
            self.header_len += 1;
            bytes = remaining;
            if let Some(length) = payload_length(&self.header[..self.header_len]) {
                // The low four bits of the first byte are the opcode.
                let is_close_frame = self.header[0] & 0x0f == 0x8;
                self.has_closed |= is_close_frame;
                self.payload_left = length;
                self.header_len = 0;
            }
        }
    }
}

/// The length of the payload after this header; `None` until the header is complete.
fn payload_length(header: &[u8]) -> Option<u64> {
    let (&[_, second], extension) = header.split_first_chunk()?;

    // The second byte has the mask bit and a length. 126 and 127 mean that the length follows in 2 or 8 bytes.
    let length_bytes = match second & 0x7f {
        126 => 2,
        127 => 8,
        _ => 0,
    };
    let mask_bytes = if second & 0x80 == 0 { 0 } else { 4 };
    if extension.len() < length_bytes + mask_bytes {
        return None;
    }

    Some(match length_bytes {
        0 => u64::from(second & 0x7f),
        _ => extension[..length_bytes]
            .iter()
            .fold(0, |length, byte| length << 8 | u64::from(*byte)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::duplex;

    /// A server's text frame of this length.
    fn frame(length: usize) -> Vec<u8> {
        let mut frame = vec![0x81];
        match length {
            0..126 => frame.push(length as u8),
            126..65_536 => {
                frame.push(126);
                frame.extend((length as u16).to_be_bytes());
            }
            _ => {
                frame.push(127);
                frame.extend((length as u64).to_be_bytes());
            }
        }
        frame.resize(frame.len() + length, b'x');
        frame
    }

    #[test]
    fn frame_boundaries_are_found_however_the_stream_is_split() {
        for length in [0, 1, 125, 126, 3_000, 65_535, 65_536, 70_000] {
            for chunk in [1, 2, 3, 7, 2_048] {
                let mut frames = FrameBoundaries::default();
                let bytes = [frame(length), frame(5)].concat();
                let mut passed = 0;
                let mut between = Vec::new();
                for bytes in bytes.chunks(chunk) {
                    frames.advance(bytes);
                    passed += bytes.len();
                    if frames.is_between_frames() {
                        between.push(passed);
                    }
                }
                assert_eq!(between.last(), Some(&bytes.len()), "{length} by {chunk}");
                let first = frame(length).len();
                assert_eq!(between.contains(&first), first.is_multiple_of(chunk));
                assert!(!frames.has_closed);
            }
        }
        let mut frames = FrameBoundaries::default();
        frames.advance(&close_frame(CloseReason::TRY_AGAIN));
        assert!(frames.has_closed && frames.is_between_frames());
        // A client's frame has a mask.
        frames.advance(&[0x81, 0x82, 1, 2, 3, 4, b'a']);
        assert!(!frames.is_between_frames());
        frames.advance(b"b");
        assert!(frames.is_between_frames());
    }

    fn write_timeout(send_time_max: Duration) -> WriteTimeout {
        WriteTimeout {
            send_time_max,
            shutdown: CancellationToken::new(),
        }
    }

    #[tokio::test]
    async fn a_client_that_reads_nothing_is_disconnected_after_a_timeout() {
        for (send_time_max, leaves) in [(50, false), (60_000, true)] {
            let (mut person, client) = duplex(4);
            let (upstream, mut server) = duplex(1 << 20);
            let write_timeout = write_timeout(Duration::from_millis(send_time_max));
            person.shutdown().await.unwrap();
            server.write_all(&frame(100)).await.unwrap();
            if leaves {
                write_timeout.shutdown.cancel();
            }
            let pumping = pump(client, upstream, &write_timeout);
            let ended = timeout(Duration::from_secs(20), pumping).await;
            ended.expect("the connection ends");
        }
    }

    #[tokio::test]
    async fn shutdown_finishes_the_current_frame_and_then_sends_a_close_frame() {
        let (mut person, client) = duplex(1 << 20);
        let (upstream, mut server) = duplex(1 << 20);
        let write_timeout = write_timeout(Duration::from_secs(20));
        let shutdown = write_timeout.shutdown.clone();
        let whole = frame(10);
        server.write_all(&whole[..4]).await.unwrap();
        let pumping = tokio::spawn(async move { pump(client, upstream, &write_timeout).await });
        let mut received = [0; 4];
        person.read_exact(&mut received).await.unwrap();
        person.write_all(b"said").await.unwrap();
        let mut heard = [0; 4];
        server.read_exact(&mut heard).await.unwrap();
        assert_eq!(&heard, b"said");
        shutdown.cancel();
        tokio::task::yield_now().await;
        server.write_all(&whole[4..]).await.unwrap();
        let mut rest = Vec::new();
        person.read_to_end(&mut rest).await.unwrap();
        assert_eq!(
            rest,
            [&whole[4..], &close_frame(CloseReason::SHUTTING_DOWN)].concat()
        );
        drop(person);
        pumping.await.unwrap();
        assert_eq!(server.read(&mut heard).await.unwrap(), 0);
    }

    #[tokio::test]
    async fn a_lost_upstream_server_is_reported_to_the_client_once() {
        for (said, expected) in [
            (Vec::new(), close_frame(CloseReason::TRY_AGAIN)),
            (
                close_frame(CloseReason::SHUTTING_DOWN),
                close_frame(CloseReason::SHUTTING_DOWN),
            ),
            // No close frame can be sent in the middle of another frame.
            (vec![0x81, 5, b'h'], vec![0x81, 5, b'h']),
        ] {
            let (mut person, client) = duplex(1 << 20);
            let (upstream, mut server) = duplex(1 << 20);
            server.write_all(&said).await.unwrap();
            drop(server);
            let write_timeout = write_timeout(Duration::from_secs(20));
            let pumping = tokio::spawn(async move { pump(client, upstream, &write_timeout).await });
            let mut received = Vec::new();
            person.read_to_end(&mut received).await.unwrap();
            assert_eq!(received, expected);
            drop(person);
            pumping.await.unwrap();
        }
    }
}
