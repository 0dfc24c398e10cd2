//! Detects when the reader of standard output goes away. Commands that keep printing then end: nobody would see the
//! rest, and a language model would still charge for it.

use rustix::event::{PollFd, PollFlags, poll};
use rustix::io::Errno;
use std::io;
use tokio::sync::oneshot;

/// Runs `work` for as long as its output can be read.
///
/// # Errors
/// Returns the error of `work`, or a broken pipe, even while nothing is being printed.
pub async fn while_read<T>(work: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    tokio::select! {
        biased;
        done = work => done,
        () = gone() => Err(io::Error::from(io::ErrorKind::BrokenPipe).into()),
    }
}

/// Resolves once the pipe, connection or terminal behind standard output is closed. Never resolves for a file.
async fn gone() {
    let (sender, closed) = oneshot::channel();
    // The thread blocks in the kernel, and ends with the process at the latest.
    std::thread::spawn(move || {
        if wait_until_closed() {
            // The receiver may be gone.
            let _ = sender.send(());
        }
    });
    if closed.await.is_err() {
        std::future::pending().await
    }
}

/// Blocks until standard output is closed. Returns false if that can't be detected.
fn wait_until_closed() -> bool {
    let output = io::stdout();
    let closed = PollFlags::ERR | PollFlags::HUP | PollFlags::NVAL;
    loop {
        let mut watched = [PollFd::new(&output, PollFlags::empty())];
        match poll(&mut watched, None) {
            Ok(_) if watched[0].revents().intersects(closed) => return true,
            Ok(_) | Err(Errno::INTR) => {}
            Err(_) => return false,
        }
    }
}
