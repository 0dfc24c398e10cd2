//! Requests to stop.

use crate::StopRequest;
use std::io;
use std::task::Poll;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// Receives requests to stop.
pub struct StopListener(Vec<Signal>);

impl StopListener {
    /// From now on these requests no longer end the process, even after the listener is dropped.
    ///
    /// # Errors
    /// Fails if the handlers can't be installed.
    pub fn new(requests: &[StopRequest]) -> io::Result<Self> {
        requests
            .iter()
            .map(|request| {
                signal(match request {
                    StopRequest::Interrupt => SignalKind::interrupt(),
                    StopRequest::Terminate => SignalKind::terminate(),
                    StopRequest::HangUp => SignalKind::hangup(),
                })
            })
            .collect::<io::Result<_>>()
            .map(Self)
    }

    /// Waits for the next request. None is lost if the future is dropped.
    pub async fn next(&mut self) {
        std::future::poll_fn(|context| {
            let mut polls = self.0.iter_mut().map(|signal| signal.poll_recv(context));
            if polls.any(|poll| poll.is_ready()) {
                Poll::Ready(())
            } else {
                Poll::Pending
            }
        })
        .await;
    }
}
