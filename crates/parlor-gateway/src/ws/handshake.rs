//! The handshake shared by all WebSockets for people: authentication and frame size limits.

use super::CloseReason;
use super::socket::WebSocket;
use crate::access_log;
use crate::auth::Person;
use crate::problem::Problem;
use axum::body::Body;
use axum::extract::FromRequestParts;
use axum::extract::ws::WebSocketUpgrade;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::Response;
use hyper::upgrade::OnUpgrade;
use hyper_util::rt::TokioIo;
use parlor_accounts::Auth;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocketConfig};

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

pub(crate) fn socket_config(text_bytes_max: usize) -> WebSocketConfig {
    WebSocketConfig::default()
        .read_buffer_size(READ_BUFFER)
        .write_buffer_size(WRITE_BUFFER)
        .max_message_size(Some(frame_bytes_max(text_bytes_max)))
        .max_frame_size(Some(frame_bytes_max(text_bytes_max)))
}

/// A request for a WebSocket. It takes the place of axum's, whose sockets can't send a message in fragments.
pub(crate) struct SocketRequest {
    connection: OnUpgrade,
    accept_key: String,
    protocol: Option<HeaderValue>,
}

impl<S: Send + Sync> FromRequestParts<S> for SocketRequest {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let connection = parts.extensions.get::<OnUpgrade>().cloned();
        let upgrade = WebSocketUpgrade::from_request_parts(parts, state).await;
        let key = parts.headers.get(header::SEC_WEBSOCKET_KEY);
        let (Some(connection), Ok(upgrade), Some(key)) = (connection, upgrade, key) else {
            return Err(Problem::websocket_required());
        };
        Ok(Self {
            connection,
            accept_key: derive_accept_key(key.as_bytes()),
            protocol: upgrade.protocols([PROTOCOL]).selected_protocol().cloned(),
        })
    }
}

impl SocketRequest {
    /// Returns the response that opens the socket, which `serve` then gets.
    pub(crate) fn accept<F: Future<Output = ()> + Send + 'static>(
        self,
        config: WebSocketConfig,
        serve: impl FnOnce(WebSocket) -> F + Send + 'static,
    ) -> Response {
        let connection = self.connection;
        tokio::spawn(async move {
            // Boxed, so that it takes no space in the task while the connection stays open.
            let socket = Box::pin(async move {
                let stream = TokioIo::new(connection.await.ok()?);
                Some(WebSocket::from_raw_socket(stream, Role::Server, Some(config)).await)
            })
            .await;
            let Some(serving) = socket.map(serve).map(Box::pin) else {
                return;
            };
            serving.await;
        });

        let mut response = Response::builder()
            .status(StatusCode::SWITCHING_PROTOCOLS)
            .header(header::CONNECTION, "upgrade")
            .header(header::UPGRADE, "websocket")
            .header(header::SEC_WEBSOCKET_ACCEPT, self.accept_key);
        if let Some(protocol) = self.protocol {
            response = response.header(header::SEC_WEBSOCKET_PROTOCOL, protocol);
        }
        response.body(Body::empty()).expect("the headers are valid")
    }
}

/// Authenticates a caller of `route` by header, cookie, or the token in the query.
pub(crate) async fn authenticate(
    auth: &Auth,
    route: &'static str,
    request: &Parts,
    token: Option<&str>,
) -> Result<Person, CloseReason> {
    let headers = &request.headers;
    let authenticated = match token_in(headers).or(token) {
        // An `Authorization` header takes precedence over a token from the protocol or the query.
        Some(token) if !headers.contains_key(header::AUTHORIZATION) => {
            Person::of_token(auth, token).await.map(Some)
        }
        _ => Person::of_request(auth, &request.method, headers).await,
    };
    match authenticated {
        Ok(Some(person)) => Ok(person.with_rights_of(&request.extensions)),
        Ok(None) => Err(CloseReason::NOT_SIGNED_IN),
        Err(problem) => {
            access_log::log_refusal(route, &problem);
            Err(CloseReason::refusing(&problem))
        }
    }
}

/// The token in `Sec-WebSocket-Protocol`, the only header that a browser script can set here.
fn token_in(headers: &HeaderMap) -> Option<&str> {
    headers
        .get_all(header::SEC_WEBSOCKET_PROTOCOL)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|names| names.split(','))
        .find_map(|name| name.trim().strip_prefix(PROTOCOL_TOKEN))
}
