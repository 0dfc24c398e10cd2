//! Starts `bench/peers/embeddings.py`.

use crate::peers;
use anyhow::Context;
use std::path::Path;
use std::process::Stdio;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

/// all-MiniLM-L6-v2 on loopback. Killed when dropped.
pub(super) struct EmbeddingServer {
    /// For the setting `embeddings`.
    pub(super) spec: String,
    _child: Child,
}

impl EmbeddingServer {
    pub(super) async fn start() -> anyhow::Result<Self> {
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("peers/embeddings.py");
        let mut child = Command::new(peers::installed("embeddings")?.join("bin/python"))
            .arg(script)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let stdout = child.stdout.take().context("it has an output")?;
        let url = BufReader::new(stdout).lines().next_line().await?;
        let url = url.context("the embedding model did not start")?;
        Ok(Self {
            spec: format!("openai:all-MiniLM-L6-v2@{url}"),
            _child: child,
        })
    }
}
