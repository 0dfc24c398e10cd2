//! Requests to stop. When the window is closed, Tokio's handler holds Windows back until the process has ended by
//! itself, or Windows runs out of patience.

use crate::StopRequest;
use std::io;
use std::task::{Context, Poll};
use tokio::signal::windows::{ctrl_break, ctrl_c, ctrl_close, ctrl_shutdown};

/// Polls one kind of console event. Tokio has a different type for each.
type EventPoller = Box<dyn FnMut(&mut Context<'_>) -> Poll<Option<()>> + Send>;

macro_rules! poller {
    ($listen:ident) => {{
        let mut events = $listen()?;
        Box::new(move |context: &mut Context<'_>| events.poll_recv(context)) as EventPoller
    }};
}

pub struct StopListener(Vec<EventPoller>);

impl StopListener {
    pub fn new(requests: &[StopRequest]) -> io::Result<Self> {
        let mut pollers = Vec::new();
        if requests.contains(&StopRequest::Interrupt) {
            pollers.extend([poller!(ctrl_c), poller!(ctrl_break)]);
        }
        if requests.contains(&StopRequest::Terminate) {
            pollers.extend([poller!(ctrl_close), poller!(ctrl_shutdown)]);
        } else if requests.contains(&StopRequest::HangUp) {
            pollers.push(poller!(ctrl_close));
        }
        Ok(Self(pollers))
    }

    pub async fn next(&mut self) {
        std::future::poll_fn(|context| {
            if self.0.iter_mut().any(|poll| poll(context).is_ready()) {
                Poll::Ready(())
            } else {
                Poll::Pending
            }
        })
        .await;
    }
}
