//! The handshake shared by all WebSockets for people: authentication and frame size limits.

use super::CloseReason;
use crate::access_log;
use crate::auth::{Auth, Person};
use axum::extract::ws::WebSocketUpgrade;
use axum::http::{HeaderMap, Method, header};

/// The prefix of the token in `Sec-WebSocket-Protocol`.
const PROTOCOL_TOKEN: &str = "bearer.";
/// The protocol that a client offers besides its token, because browsers require the server to pick one.
const PROTOCOL: &str = "parlor.chat";
/// The most bytes that one byte of text can take when escaped.
const ESCAPED_BYTES_MAX: usize = 6;
/// The allowance for the JSON around the text in a frame.
const JSON_OVERHEAD_BYTES: usize = 1_024;
/// The size of a connection's read buffer, in bytes.
const READ_BUFFER: usize = 2_048;
/// Frames that are queued are written once they exceed this size. It holds a short echo and the frame after it.
const WRITE_BUFFER: usize = 512;

/// The maximum frame size, in bytes, for a text of up to `text_bytes_max`.
pub(crate) fn frame_bytes_max(text_bytes_max: usize) -> usize {
    text_bytes_max * ESCAPED_BYTES_MAX + JSON_OVERHEAD_BYTES
}

pub(crate) fn bounded(upgrade: WebSocketUpgrade, text_bytes_max: usize) -> WebSocketUpgrade {
    upgrade
        .protocols([PROTOCOL])
        .read_buffer_size(READ_BUFFER)
        .write_buffer_size(WRITE_BUFFER)
        .max_message_size(frame_bytes_max(text_bytes_max))
        .max_frame_size(frame_bytes_max(text_bytes_max))
}

/// Authenticates a caller of `route` by header, cookie, or the token in the query.
pub(crate) async fn person(
    auth: &Auth,
    route: &'static str,
    (method, headers): (&Method, &HeaderMap),
    token: Option<&str>,
) -> Result<Person, CloseReason> {
    let found = match token_in(headers).or(token) {
        Some(token) if !headers.contains_key(header::AUTHORIZATION) => {
            auth.person(token).await.map(Some)
        }
        _ => auth.person_of(method, headers).await,
    };
    match found {
        Ok(Some(person)) => Ok(person),
        Ok(None) => Err(CloseReason::NOBODY),
        Err(problem) => {
            access_log::refused(route, &problem);
            Err(CloseReason::refusing(&problem))
        }
    }
}

/// The token in `Sec-WebSocket-Protocol`, the only header that a browser script can set here.
fn token_in(headers: &HeaderMap) -> Option<&str> {
    let values = headers.get_all(header::SEC_WEBSOCKET_PROTOCOL).iter();
    let names = values.filter_map(|value| value.to_str().ok());
    names
        .flat_map(|names| names.split(','))
        .find_map(|name| name.trim().strip_prefix(PROTOCOL_TOKEN))
}
