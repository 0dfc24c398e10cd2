//! Keeps the search of past lines off the threads that serve connections.

use parlor_ports::{PortError, PortResult};

pub(crate) async fn off_thread<T: Send + 'static>(
    search: impl FnOnce() -> T + Send + 'static,
) -> PortResult<T> {
    let done = tokio::task::spawn_blocking(search).await;
    done.map_err(|error| PortError::terminal("can't recall past lines", error))
}
