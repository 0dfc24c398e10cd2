//! Serving a router until it is told to stop, on a bounded number of connections.

use crate::auth::Proxies;
use crate::open_count::{OpenCount, network_caller};
use crate::responses::stall::StallWatch;
use axum::Router;
use axum::extract::ConnectInfo;
use axum::serve::Listener;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tower::ServiceExt;

/// How many connections a listener has at most, unless the operator sets another number.
pub const CONNECTIONS_MAX: usize = 20_000;
/// The size of a request's first line and headers.
const HEAD_BYTES_MAX: usize = 32 << 10;
/// How long a connection may take to send them, counted from its beginning or from the previous response.
const HEAD_TIME_MAX: Duration = Duration::from_secs(30);
/// How long in-flight requests may take to finish once shutdown has begun.
const DRAIN_TIME_MAX: Duration = Duration::from_secs(5);

/// How many connections a listener accepts.
#[derive(Debug, Clone)]
pub struct ListenerLimits {
    pub connections_max: usize,
    /// These speak for many people, and so may have most of the connections.
    pub proxies: Proxies,
}

/// [`ListenerLimits::serve`] with the default limits.
pub async fn serve(
    listener: TcpListener,
    router: Router,
    shutdown: CancellationToken,
) -> io::Result<()> {
    let limits = ListenerLimits {
        connections_max: CONNECTIONS_MAX,
        proxies: Proxies::default(),
    };
    limits.serve(listener, router, shutdown).await
}

impl ListenerLimits {
    /// Serves `router` on `listener` until `shutdown`, then stops accepting and gives in-flight requests up to five
    /// seconds to finish.
    pub async fn serve(
        self,
        mut listener: TcpListener,
        router: Router,
        shutdown: CancellationToken,
    ) -> io::Result<()> {
        // This builds the routes once, instead of for each request.
        let router = router.with_state(());
        let open = OpenCount::new(self.connections_max);
        let connections = TaskTracker::new();
        let mut has_warned = false;

        while let Some((stream, peer)) = shutdown
            .run_until_cancelled(Listener::accept(&mut listener))
            .await
        {
            if let Some(permit) = open.open(network_caller(peer.ip()), self.connections_of(peer)) {
                let stream = StallWatch::of_connection(stream, permit);
                connections.spawn(serve_connection(
                    stream,
                    peer,
                    router.clone(),
                    shutdown.child_token(),
                ));
            } else if !has_warned {
                has_warned = true;
                tracing::warn!(
                    "connections are being refused because there are too many: see the setting limits.connections"
                );
            }
        }

        drop(listener);
        connections.close();
        if timeout(DRAIN_TIME_MAX, connections.wait()).await.is_err() {
            tracing::warn!(
                seconds = DRAIN_TIME_MAX.as_secs(),
                "requests in progress were cut off"
            );
        }
        Ok(())
    }

    /// How many connections this peer's network may have.
    fn connections_of(&self, peer: SocketAddr) -> usize {
        if self.proxies.trusts(peer.ip()) {
            self.connections_max - self.connections_max / 4
        } else {
            self.connections_max.div_ceil(20)
        }
    }
}

async fn serve_connection(
    stream: StallWatch<TcpStream>,
    peer: SocketAddr,
    router: Router,
    shutdown: CancellationToken,
) {
    let service = service_fn(move |mut request: hyper::Request<Incoming>| {
        request.extensions_mut().insert(ConnectInfo(peer));
        router.clone().oneshot(request)
    });
    let connection = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(HEAD_TIME_MAX)
        .max_buf_size(HEAD_BYTES_MAX)
        .serve_connection(TokioIo::new(stream), service)
        .with_upgrades();
    let mut connection = pin!(connection);

    // A connection that fails concerns only its client.
    if shutdown
        .run_until_cancelled(connection.as_mut())
        .await
        .is_none()
    {
        connection.as_mut().graceful_shutdown();
        let _ = connection.await;
    }
}
