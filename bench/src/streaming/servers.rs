//! The servers between the stub and the people, other than the bare relay.

use crate::peers;
use crate::setting::{Setting, Stageplay, up_args};
use crate::stub::Stub;
use anyhow::{Context, bail};
use parlor_sandbox::ServerProcess;
use parlor_sandbox::process::{RunningServer, address_in};
use serde_json::json;
use std::net::SocketAddr;
use std::process::Stdio;
use std::time::{Duration, Instant};
use tempfile::TempDir;
use tokio::net::{TcpListener, TcpStream};
use tokio::process::{Child, Command};
use toml::Table;

/// The token limit that a real model would need for the longest answer.
const REPLY_TOKENS: i64 = 16_384;
/// How long LiteLLM may take to start.
const START_TIMEOUT: Duration = Duration::from_secs(120);
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Variables that make LiteLLM use local copies of files that it would otherwise download.
const LOCAL_COPIES: [&str; 5] = [
    "LITELLM_LOCAL_ANTHROPIC_BETA_HEADERS",
    "LITELLM_LOCAL_AUTOROUTER_PRESETS",
    "LITELLM_LOCAL_BLOG_POSTS",
    "LITELLM_LOCAL_MODEL_COST_MAP",
    "LITELLM_LOCAL_POLICY_TEMPLATES",
];

/// `parlor up companions`, with the stub as its model.
pub(super) struct ParlorServer {
    pub(super) server: RunningServer,
    pub(super) address: SocketAddr,
    _play: Stageplay,
}

impl ParlorServer {
    pub(super) async fn start(
        setting: &Setting,
        stub: &Stub,
        calls_max: usize,
    ) -> anyhow::Result<Self> {
        let scenario = setting.scenario("companions")?.with(|file| {
            let llm = Table::from_iter([("reply_tokens_max".to_owned(), REPLY_TOKENS.into())]);
            file.insert("llm".into(), llm.into());
        });

        let dir = tempfile::tempdir()?;
        let settings = format!(
            "data_dir = \"data\"\nllm = \"openai:stub@{}/v1\"\nllm_concurrency_max = {calls_max}\n\
             [limits]\nlines_per_minute = 1000000\n",
            stub.url
        );
        std::fs::write(dir.path().join("parlor.toml"), settings)?;
        let play = Stageplay {
            world: scenario.world()?,
            file: scenario.write(dir.path())?,
            dir,
        };

        let mut server = ServerProcess::start(&setting.program, &up_args(&play), play.dir.path())?;
        let (banner, _) = server.line(|line| address_in(line).is_some()).await?;
        Ok(Self {
            server: server.drain(),
            address: address_in(&banner).context("it has an address")?,
            _play: play,
        })
    }
}

/// The LiteLLM proxy with its defaults: one worker, no database. Killed when dropped.
pub(super) struct LiteLlm {
    pub(super) address: SocketAddr,
    pub(super) pid: u32,
    _child: Child,
    _dir: TempDir,
}

impl LiteLlm {
    /// The key that its callers send.
    pub(super) const KEY: &str = "sk-four-kettles-under-the-stairs";

    pub(super) async fn start(stub: &Stub) -> anyhow::Result<Self> {
        let installed = peers::installed("litellm")?;
        let dir = tempfile::tempdir()?;
        let model = json!({ "model": "openai/stub", "api_base": format!("{}/v1", stub.url), "api_key": "none" });
        let config = json!({
            "model_list": [{ "model_name": "stub", "litellm_params": model }],
            "general_settings": { "master_key": Self::KEY },
        });
        std::fs::write(dir.path().join("config.yaml"), config.to_string())?;

        let log = dir.path().join("log");
        let address = TcpListener::bind("127.0.0.1:0").await?.local_addr()?;
        let mut child = Command::new(installed.join("bin/litellm"))
            .args(["--config", "config.yaml", "--host", "127.0.0.1"])
            .args(["--port", &address.port().to_string()])
            .env_clear()
            .envs(LOCAL_COPIES.map(|name| (name, "True")))
            .current_dir(dir.path())
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(std::fs::File::create(&log)?)
            .kill_on_drop(true)
            .spawn()?;

        let started = Instant::now();
        while TcpStream::connect(address).await.is_err() {
            if child.try_wait()?.is_some() || started.elapsed() > START_TIMEOUT {
                bail!("it did not start: {}", std::fs::read_to_string(log)?);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }

        Ok(Self {
            address,
            pid: child.id().context("it has ended")?,
            _child: child,
            _dir: dir,
        })
    }
}
