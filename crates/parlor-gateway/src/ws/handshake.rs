//! What every WebSocket of people begins with: who asks, and how large a frame may be.

use super::CloseReason;
use crate::access_log;
use crate::auth::{Auth, Person};
use axum::extract::ws::WebSocketUpgrade;
use axum::http::{HeaderMap, Method, header};

/// Before the token in `Sec-WebSocket-Protocol`.
const PROTOCOL_TOKEN: &str = "bearer.";
/// What a client asks for besides its token: a browser wants one of its protocols chosen.
const PROTOCOL: &str = "parlor.chat";
/// Each byte of a text may be escaped, to so many.
const ESCAPED: usize = 6;
/// What surrounds the text in a frame.
const AROUND: usize = 1_024;
/// Bytes that a connection sets aside for reading.
const READ_BUFFER: usize = 2_048;

/// Largest frame, in bytes, for a text that may be so long.
pub(crate) fn frame_bytes_max(text_bytes_max: usize) -> usize {
    text_bytes_max * ESCAPED + AROUND
}

pub(crate) fn bounded(upgrade: WebSocketUpgrade, text_bytes_max: usize) -> WebSocketUpgrade {
    upgrade
        .protocols([PROTOCOL])
        .read_buffer_size(READ_BUFFER)
        .write_buffer_size(0)
        .max_message_size(frame_bytes_max(text_bytes_max))
        .max_frame_size(frame_bytes_max(text_bytes_max))
}

/// Who asks at `route`, by a header, a cookie, or the token of the query.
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

/// The token that a script in a browser can send: it names no header but this one.
fn token_in(headers: &HeaderMap) -> Option<&str> {
    let values = headers.get_all(header::SEC_WEBSOCKET_PROTOCOL).iter();
    let names = values.filter_map(|value| value.to_str().ok());
    names
        .flat_map(|names| names.split(','))
        .find_map(|name| name.trim().strip_prefix(PROTOCOL_TOKEN))
}
