//! Ends a connection whose reader has taken nothing for a while.

use crate::middleware::deadline::STALL_MAX;
use crate::open_count::OpenPermit;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::time::{Sleep, sleep};

impl StallWatch<TcpStream> {
    /// Watches a connection that was just accepted, and holds its permit until it is closed.
    pub(crate) fn of_connection(stream: TcpStream, permit: OpenPermit) -> Self {
        // A WebSocket frame must not wait for the peer to acknowledge the previous one.
        if let Err(error) = stream.set_nodelay(true) {
            tracing::debug!(%error, "TCP_NODELAY can't be set: a connection will be slower");
        }
        #[cfg(target_os = "linux")]
        limit_unsent_bytes(&stream);
        Self {
            stream,
            stall_timer: None,
            _permit: Some(permit),
        }
    }
}

/// By itself, Linux takes megabytes for a connection, which count against a container's memory. It then accepts no more until
/// a third of them is read, so a slow reader would look stalled.
#[cfg(target_os = "linux")]
fn limit_unsent_bytes(stream: &TcpStream) {
    const UNSENT_BYTES_MAX: u32 = 128 << 10;
    if let Err(error) = socket2::SockRef::from(stream).set_tcp_notsent_lowat(UNSENT_BYTES_MAX) {
        tracing::debug!(%error, "TCP_NOTSENT_LOWAT can't be set: a connection may take more memory");
    }
}

/// A stream whose writes fail once it has accepted nothing for [`STALL_MAX`].
pub(crate) struct StallWatch<S> {
    stream: S,
    /// Runs while a write waits.
    stall_timer: Option<Pin<Box<Sleep>>>,
    _permit: Option<OpenPermit>,
}

impl<S> StallWatch<S> {
    /// Passes on the result of a write, or a timeout once writes have been pending for too long.
    fn fail_if_stalled(
        &mut self,
        written: Poll<io::Result<usize>>,
        context: &mut Context<'_>,
    ) -> Poll<io::Result<usize>> {
        if written.is_ready() {
            self.stall_timer = None;
            return written;
        }

        let timer = self
            .stall_timer
            .get_or_insert_with(|| Box::pin(sleep(STALL_MAX)));
        ready!(timer.as_mut().poll(context));
        Poll::Ready(Err(io::ErrorKind::TimedOut.into()))
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for StallWatch<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for StallWatch<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(context, bytes);
        self.fail_if_stalled(written, context)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(context, slices);
        self.fail_if_stalled(written, context)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;
    use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

    /// Writes ten bytes to a reader that takes one at a time, with pauses of this many seconds.
    async fn write_to_reader(pause: u64) -> io::Result<()> {
        let (stream, mut reader) = duplex(1);
        tokio::spawn(async move {
            while reader.read_u8().await.is_ok() {
                sleep(Duration::from_secs(pause)).await;
            }
        });
        StallWatch {
            stream,
            stall_timer: None,
            _permit: None,
        }
        .write_all(&[0; 10])
        .await
    }

    #[tokio::test(start_paused = true)]
    async fn a_slow_reader_is_served_to_the_end_and_a_stalled_one_is_not() {
        assert!(write_to_reader(29).await.is_ok());
        assert_eq!(
            write_to_reader(31).await.unwrap_err().kind(),
            io::ErrorKind::TimedOut
        );
    }
}
