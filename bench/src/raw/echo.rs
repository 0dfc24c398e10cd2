//! A bare WebSocket server on axum that echoes what it receives, in a process of its own.

use crate::part::{self, RunningPart};
use axum::Router;
use axum::extract::ws::{Message, WebSocket, WebSocketUpgrade};
use axum::response::Response;
use axum::routing::get;

/// Runs it until it is killed.
pub(crate) async fn run() -> anyhow::Result<()> {
    part::serve(Router::new().route("/", get(enter))).await
}

async fn enter(upgrade: WebSocketUpgrade) -> Response {
    // Keep the buffer minimal: by default a connection reserves 128 KiB.
    upgrade
        .read_buffer_size(2_048)
        .write_buffer_size(0)
        .on_upgrade(serve)
}

async fn serve(mut socket: WebSocket) {
    while let Some(Ok(message)) = socket.recv().await {
        if matches!(message, Message::Text(_)) && socket.send(message).await.is_err() {
            return;
        }
    }
}

pub(crate) async fn start() -> anyhow::Result<RunningPart> {
    RunningPart::start(&["echo"]).await
}
