//! The flags that override settings, and the flag that names a running server.

// The doc comments here are the text of `--help`, in which brackets mark optional parts.
#![allow(rustdoc::broken_intra_doc_links, rustdoc::bare_urls)]

use clap::{Args, ValueEnum};
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use std::path::PathBuf;

/// Settings that every command takes; each is also a key of the settings file and a variable.
#[derive(Debug, Args, Default, Serialize)]
#[command(next_help_heading = "Settings (also in parlor.toml, .env, or as PARLOR_.. variables)")]
pub struct SettingsArgs {
    /// Settings file [default: parlor.toml, if there is one]
    #[arg(long, global = true, value_name = "FILE", env = "PARLOR_CONFIG")]
    #[serde(skip)]
    pub config: Option<PathBuf>,
    /// Message bus: embedded, amqp://.., or kafka://..
    #[arg(long, global = true, value_name = "URL")]
    pub bus: Option<String>,
    /// Prefix of every queue, topic, exchange and group on the bus, so that servers with separate stores
    /// can share a broker (such as "ann.")
    #[arg(long, global = true, hide_short_help = true, value_name = "TEXT")]
    pub bus_prefix: Option<String>,
    /// Database: sqlite, sqlite:FILE, postgres://.., or memory (keeps nothing)
    #[arg(long, global = true, value_name = "URL")]
    pub store: Option<String>,
    /// Cache: memory, or redis://..
    #[arg(long, global = true, hide_short_help = true, value_name = "URL")]
    pub cache: Option<String>,
    /// Language model for worlds that don't set one: auto (a key in the environment decides), none (no
    /// model at all), gemini:MODEL, openai:MODEL[@http://host/v1], anthropic:MODEL or ollama:MODEL
    #[arg(long, global = true, value_name = "MODEL")]
    pub llm: Option<String>,
    /// Directory for the SQLite database and the server's other files
    #[arg(long, global = true, value_name = "DIR")]
    #[serde(skip)]
    pub data_dir: Option<PathBuf>,
    /// Pause between lines: 0, 30ms, 1s, ..
    #[arg(long, global = true, value_name = "TIME")]
    pub pace: Option<String>,
    /// Random seed: the same seed gives the same conversations
    #[arg(long, global = true, value_name = "NUMBER")]
    pub seed: Option<u64>,
    /// Port, or address and port, to listen on [default: 127.0.0.1:8000; a role that runs alone: its usual port, or any]
    #[arg(long, global = true, value_name = "ADDRESS:PORT", value_parser = crate::addresses::listen)]
    pub listen: Option<SocketAddr>,
    /// Serve the API alone, without the web page
    #[arg(long, global = true, hide_short_help = true)]
    #[serde(skip)]
    pub no_web: bool,
    /// HOST:PORT of the role auth, if another process signs people in [default: this process]
    #[arg(long, global = true, hide_short_help = true, value_name = "HOST:PORT")]
    pub auth_addr: Option<String>,
    /// HOST:PORT of the role characters, if another process manages the characters that people chat
    /// with [default: in the gateway]
    #[arg(long, global = true, hide_short_help = true, value_name = "HOST:PORT")]
    pub characters_addr: Option<String>,
    /// HOST:PORT of the chat-ws to which a gateway forwards people who chat with characters
    #[arg(long, global = true, hide_short_help = true, value_name = "HOST:PORT")]
    pub chat_addr: Option<String>,
    /// Who may operate the server over HTTP: connect a model, pause worlds, stop roles, drop dead letters [default: loopback]
    #[arg(long, global = true, hide_short_help = true, value_name = "WHO")]
    pub ops: Option<OpsSetting>,
    /// Log filter, by level or target (warn, info, parlor_bus=debug, ..)
    #[arg(long, global = true, hide_short_help = true, value_name = "FILTER")]
    pub log: Option<String>,
    /// Log format
    #[arg(long, global = true, hide_short_help = true, value_name = "FORM")]
    pub log_format: Option<LogFormat>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// Plain text
    Text,
    /// One JSON object per line
    Json,
}

/// Who may stop and start roles, replay and drop dead letters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename = "Ops", rename_all = "lowercase")]
pub enum OpsSetting {
    /// Anybody who can reach the server
    Open,
    /// Callers on this machine, unless they come through a proxy
    Loopback,
    /// Nobody
    Off,
}

#[derive(Debug, Args)]
pub struct ServerArgs {
    /// The server's address, or its port [default: the setting `listen`]
    #[arg(long, value_name = "URL", env = "PARLOR_URL")]
    pub url: Option<String>,
}
