//! Helper servers that are built into this program. Each runs in its own process, so that it shares
//! nothing with what is measured.

use anyhow::Context;
use axum::Router;
use axum::serve::ListenerExt as _;
use std::net::SocketAddr;
use std::process::Stdio;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

/// Serves `app` until the process is killed; prints its address first.
pub(crate) async fn serve(app: Router) -> anyhow::Result<()> {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
    println!("{}", listener.local_addr()?);
    let listener = listener.tap_io(|stream| {
        // If this can't be set, lines just arrive later.
        let _ = stream.set_nodelay(true);
    });
    Ok(axum::serve(listener, app).await?)
}

/// A running server. Killed when dropped.
pub(crate) struct RunningPart {
    pub(crate) address: SocketAddr,
    child: Child,
}

impl RunningPart {
    /// Starts this program with a subcommand that calls [`serve`].
    pub(crate) async fn start(args: &[&str]) -> anyhow::Result<Self> {
        let mut child = Command::new(std::env::current_exe()?)
            .args(args)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let out = child.stdout.take().context("its output is piped")?;
        let line = BufReader::new(out).lines().next_line().await?;
        let line = line.with_context(|| format!("'{}' ended at once", args.join(" ")))?;
        let address = line.parse()?;
        Ok(Self { address, child })
    }

    pub(crate) fn pid(&self) -> anyhow::Result<u32> {
        self.child.id().context("a part of the benchmark has ended")
    }
}
