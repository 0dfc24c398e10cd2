//! Serving a router until it is told to stop.

use crate::responses::stall::StallListener;
use axum::Router;
use axum::serve::ListenerExt;
use std::future::IntoFuture;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

/// How long in-flight requests may take to finish once shutdown has begun.
const DRAIN_TIME_MAX: Duration = Duration::from_secs(5);

/// Serves `router` on `listener` until `shutdown`, then stops accepting and gives in-flight requests up to five
/// seconds to finish.
pub async fn serve(
    listener: TcpListener,
    router: Router,
    shutdown: CancellationToken,
) -> io::Result<()> {
    let service = router.into_make_service_with_connect_info::<SocketAddr>();
    // A WebSocket frame must not wait for the peer to acknowledge the previous one.
    let listener = StallListener(listener).tap_io(|connection| {
        if let Err(error) = connection.stream.set_nodelay(true) {
            tracing::debug!(%error, "TCP_NODELAY can't be set: a connection will be slower");
        }
    });
    let server = axum::serve(listener, service)
        .with_graceful_shutdown(shutdown.clone().cancelled_owned())
        .into_future();
    let deadline = async {
        shutdown.cancelled().await;
        tokio::time::sleep(DRAIN_TIME_MAX).await;
    };
    tokio::select! {
        ended = server => ended,
        () = deadline => {
            tracing::warn!(seconds = DRAIN_TIME_MAX.as_secs(), "requests in progress were cut off");
            Ok(())
        }
    }
}
