//! Detects when the reader of standard output goes away. Commands that keep printing then end: nobody would see the
//! rest, and a language model would still charge for it.

use parlor_os::terminal::wait_until_output_is_closed;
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
        () = output_closed() => Err(io::Error::from(io::ErrorKind::BrokenPipe).into()),
    }
}

/// Resolves once the pipe, connection or terminal behind standard output is closed. Never resolves for a file.
async fn output_closed() {
    let (sender, closed) = oneshot::channel();
    // The thread blocks in the kernel, and ends with the process at the latest.
    std::thread::spawn(move || {
        if wait_until_output_is_closed() {
            // The receiver may be gone.
            let _ = sender.send(());
        }
    });
    // The sender is dropped without a message if a closed output can't be detected.
    if closed.await.is_err() {
        std::future::pending().await
    }
}
