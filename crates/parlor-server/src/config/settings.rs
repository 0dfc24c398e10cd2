//! The settings themselves: their types, their documentation and their defaults.

use super::QUIET_LIBRARIES;
use super::environment::{Environment, PASSWORDS};
use super::issuer::IssuerSettings;
use super::urls::{password, with_password};
use crate::config::bus_prefix::BusPrefix;
use crate::flags::{LogFormat, OpsSetting};
use anyhow::Context;
use parlor_accounts::SignUp;
use parlor_characters::DEFAULT_ACCOUNT_QUOTA;
use parlor_gateway::CONNECTIONS_MAX;
use parlor_model::TokenPrice;
use parlor_model::conversations::pace::Pace;
use parlor_model::process::cached::DEFAULT_CACHE_MIB;
use parlor_model::retention::{Retention, RetentionSetting};
use parlor_runtime::lease::LeaseTerm;
use parlor_workers::companions::GenerationOptions;
use parlor_world::WhenWatched;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::path::PathBuf;

/// The default bus and the default store.
pub const USUAL_BUS: &str = "embedded";

pub const USUAL_STORE: &str = "sqlite";

/// The value of `llm` that chooses a model by the keys that are set.
pub(crate) const AUTO: &str = "auto";

/// The default number of lines in a chain on the embedded bus.
const EMBEDDED_CHAIN: u16 = 32;

/// The settings in force.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// The message bus: `embedded`, `amqp://..` or `kafka://..`.
    pub bus: String,
    /// The prefix of all names on the bus.
    #[schemars(with = "String")]
    pub bus_prefix: BusPrefix,
    /// The database: `sqlite`, `sqlite:FILE`, `postgres://..`, or `memory`, which keeps nothing.
    pub store: String,
    /// The cache for chats: `memory` or `redis://..`.
    pub cache: String,
    /// The language model for worlds that set none: `gemini:MODEL`, `openai:MODEL[@URL]`, `anthropic:MODEL`,
    /// `ollama:MODEL[@URL]` or `none`. If it is not set, it is the model that was connected on the page, or else Gemini if
    /// its key is in `.env` or in a file. With `auto`, exported keys count too.
    pub llm: Option<String>,
    /// How long a language model may take to begin its reply. Unless this is set, one at an `http://` address gets 5m.
    #[schemars(with = "String")]
    pub llm_timeout: Pace,
    /// The maximum number of attempts per call.
    pub llm_attempts_max: u32,
    /// The maximum number of concurrent calls to one provider. Unless this is set, background calls
    /// to an `http://` address are limited to as many as it is observed to process at once.
    pub llm_concurrency_max: usize,
    /// Sampling temperature, 0 to 2; Anthropic gets 1 at most. A world or a character may override it.
    pub llm_temperature: Option<f64>,
    /// Nucleus sampling, 0 to 1.
    pub llm_top_p: Option<f64>,
    /// Penalty for frequent tokens, -2 to 2. Anthropic has none.
    pub llm_frequency_penalty: Option<f64>,
    /// Penalty for tokens already used, -2 to 2. Anthropic has none.
    pub llm_presence_penalty: Option<f64>,
    /// Further parameters that go to the provider as they are, such as `{ min_p = 0.05 }`. In a variable, write them as
    /// a JSON object. Experiments don't use them.
    pub llm_parameters: Option<serde_json::Map<String, serde_json::Value>>,
    /// The maximum number of tokens in a reply: 16 to 65,536. If it is not set anywhere, it is 1,024. A model whose
    /// reasoning uses them up gets separate room for it.
    pub llm_reply_tokens_max: Option<u32>,
    /// The maximum number of tokens in a prompt: 1,024 to 1,000,000. If it is not set, a talk with people gets 8,192,
    /// or as many as its character's card needs. A smaller size that the provider reports still applies.
    pub llm_context_tokens_max: Option<u32>,
    /// The maximum number of calls per day, in all worlds together. Summaries and embeddings have an extra share.
    pub llm_calls_per_day_max: Option<u64>,
    /// The maximum number of tokens read and written per day, counted in the same way.
    pub llm_tokens_per_day_max: Option<u64>,
    /// Whether the model checks every line of a person for signs of danger, which takes one short call for each line.
    /// A world with `ask_model = "never"` is left out.
    pub llm_check_every_line: Option<bool>,
    /// Addresses of models that world files may name.
    pub llm_endpoints: Vec<String>,
    /// Keys for single addresses of models, each as `VARIABLE@ADDRESS`. The variable holds the key.
    pub llm_keys: Vec<String>,
    pub llm_local: LocalAddresses,
    /// The embedding model with which characters also recall lines by their meaning, written as in
    /// `llm`.
    pub embeddings: Option<String>,
    /// The maximum number of tokens that memories take in a prompt, in any world. If neither this nor a context size is
    /// set, they take about 3,500.
    pub memory_tokens_max: Option<u32>,
    /// How many of the latest lines are searched for a lorebook's keys, unless the entry or its world says. If it is
    /// not set, it is 2.
    pub lore_scan_depth: Option<u32>,
    /// Directory for the SQLite database and the server's other files. Here and in all other paths, a leading `~` means
    /// the home directory.
    pub data_dir: PathBuf,
    /// Makes a server with SQLite write as little as possible, for a memory card. This slows down a busy server.
    pub spare_disk: bool,
    /// How long the worlds' own life is kept, overriding their files: `30d`, `1y` or `keep`. With `world`, the values
    /// in the files apply again. The store remembers the setting, and a shorter value waits for a day or for `parlor
    /// retention
    /// --confirm`.
    #[schemars(with = "String")]
    pub retention: Option<RetentionSetting>,
    /// How long people's chats, rooms and notebooks are kept after their last use: `90d`, `1y` or `keep`. The store
    /// remembers it in the same way.
    #[schemars(with = "String")]
    pub talk_retention: Retention,
    /// The disk space available to the store, used to estimate when it will be full. Parlor can't
    /// see PostgreSQL's disk.
    pub store_capacity_bytes: Option<u64>,
    /// How long a server or `migrate` retries each step of its start while a broker or a database is unavailable, and
    /// how long `watch` waits for a server.
    #[schemars(with = "String")]
    pub wait: Pace,
    /// Pause between lines; overrides the worlds' own.
    #[schemars(with = "String")]
    pub pace: Option<Pace>,
    /// The random seed; overrides the worlds' own. If neither is set, each run has a new one.
    pub seed: Option<u64>,
    /// Address of the HTTP listener.
    #[serde(deserialize_with = "crate::addresses::listen_setting")]
    #[schemars(with = "serde_json::Value")]
    pub listen: SocketAddr,
    /// `host:port` of the role that signs people in. If unset, this process does it.
    pub auth_addr: Option<String>,
    /// `host:port` of the role that manages the characters people talk with. If unset, the gateway does it.
    pub characters_addr: Option<String>,
    /// `host:port` of the chat-ws to which a gateway forwards people. If unset, they connect to it directly.
    pub chat_addr: Option<String>,
    /// Whether `mind` writes the characters' lines in rooms too, in the worlds that have one. If not, gateways do.
    pub rooms_by_mind: bool,
    /// The address at which a chat-ws, or a gateway with `rooms_by_mind`, receives updates from other processes.
    pub deliveries: SocketAddr,
    /// The host at which other processes reach `deliveries`. Defaults to that address itself.
    pub deliveries_at: Option<String>,
    /// The address at which other people reach the server, such as `https://parlor.example.org`. Invitations use it,
    /// and its host is allowed.
    pub public_url: Option<String>,
    /// Host names that requests may use, besides `localhost` and IP addresses; `*` for any.
    pub allowed_hosts: Vec<String>,
    /// Web pages, as `https://host`, whose scripts may use the OpenAI API, and a player's routes with a token; `*` for
    /// every page.
    pub allowed_origins: Vec<String>,
    /// Networks and addresses of proxies trusted to report the client's address, in addition to private ones.
    pub trusted_proxies: Vec<String>,
    /// Whether the web page is served beside the API.
    pub web: bool,
    /// Who may operate the server over HTTP: `loopback` (its own machine, and administrators), `open` or `off`.
    #[schemars(with = "String")]
    pub ops: OpsSetting,
    /// Who may create an account: `open`, `invitation` or `closed`.
    #[schemars(with = "String")]
    pub sign_up: SignUp,
    /// Treats every world as if it had `access = "session"`, so that nobody uses a model without an account or a key.
    pub require_sign_in: bool,
    /// Whether the first lines of a chat need no account; overrides the worlds' own setting.
    pub guests: Option<bool>,
    /// What a quiet world does while somebody watches: `scripted`, `model` or `replay`; overrides the worlds' own.
    #[schemars(with = "String")]
    pub when_watched: Option<WhenWatched>,
    /// An issuer whose tokens are accepted in addition to the server's own.
    pub issuer: Option<IssuerSettings>,
    /// What a million tokens cost, by model: `in`, `out`, and optionally `cache_read` and `cache_write`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub prices: BTreeMap<String, TokenPrice>,
    /// The log filter, by level or target: `info`, `warn,parlor_bus=debug`.
    pub log: String,
    /// `text`, or `json` for one object per line.
    #[schemars(with = "String")]
    pub log_format: LogFormat,
    /// The file for a server's log. If unset, it goes to standard error.
    pub log_file: Option<PathBuf>,
    /// The maximum combined size of the log file and its predecessor, in bytes.
    pub log_bytes_max: u64,
    pub limits: Limits,
    pub tuning: Tuning,
}

/// Where "Connect a model" looks for programs that serve models. With `none` it doesn't look for that one.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LocalAddresses {
    /// Where "Connect a model" looks for Ollama; `none` skips it.
    pub ollama: String,
    /// Where it looks for LM Studio.
    pub lm_studio: String,
    /// Where it looks for llama.cpp. Several addresses are separated by commas, here as for the others.
    pub llama_cpp: String,
}

/// Limits on incoming requests.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Limits {
    /// Longest message, in bytes.
    pub message_bytes: usize,
    /// Largest request body, in bytes.
    pub body_bytes: usize,
    /// The maximum number of lines that one person may say to characters per minute.
    pub lines_per_minute: u64,
    /// The maximum number of connections from one person to one process, counting both chats and
    /// rooms.
    pub connections_per_person: usize,
    /// The maximum number of connections to one process. One network may have a twentieth of them, and one trusted
    /// proxy or address in a private network three quarters.
    pub connections: usize,
    /// The maximum number of requests per minute from one network, for callers on other machines without an account
    /// or a key.
    pub requests_per_network_minute: u64,
    /// The maximum number of answers of a language model that those callers get in a day.
    pub answers_per_network_day: u64,
    /// What they may store in a day, in MiB. A conversation counts as 32 KiB besides the text that begins it.
    pub storage_mib_per_network_day: u32,
    /// The maximum number of tokens that language models may read and write for one person per day.
    pub tokens_per_person_day: Option<u64>,
    /// The maximum cost of one person's tokens per day, according to `prices`.
    pub cost_per_person_day: Option<f64>,
    /// The maximum size of all that one account stores, in MiB: its talks, saves, characters, personas and notes.
    /// Unless it is set, it is 1,024, or twice the quotas for cards and pictures if that is more. Operators have no
    /// quota.
    pub storage_mib_per_person: Option<u32>,
    /// The maximum number of characters that one account has in all worlds together. Operators have no quota.
    pub characters_per_person: u32,
    /// The maximum size of those characters' cards, without pictures, in MiB.
    pub card_mib_per_person: u32,
    /// The maximum size of their pictures, in MiB.
    pub picture_mib_per_person: u32,
    /// The maximum size of the cards of all accounts in all worlds together, in MiB. Every process holds them in
    /// memory. Unless it is set, it is 32 times `card_mib_per_person`, and at least 128.
    pub card_mib_for_everybody: Option<u32>,
    /// The same for their pictures, which stay in the store. Unless it is set, it is 32 times `picture_mib_per_person`,
    /// and at least 4,096.
    pub picture_mib_for_everybody: Option<u32>,
}

/// Tuning parameters of the adapters.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Tuning {
    /// The maximum number of unacknowledged deliveries per consumer.
    pub prefetch: u16,
    /// The maximum number of deliveries in one step.
    pub batch: usize,
    /// Concurrent steps per consumer.
    pub lanes: usize,
    /// Lines of a conversation that one process may say in a row without the bus. On a broker the default is 1.
    pub chain: Option<u16>,
    /// Connections to PostgreSQL per process.
    pub store_connections: u32,
    /// After a worker dies, the number of seconds until others take over its part of a run of
    /// companions.
    pub run_lease_seconds: NonZeroU32,
    /// After a gateway dies, the number of seconds until its people count as away from their rooms, and others take
    /// over its answers. Give all gateways the same value.
    pub room_lease_seconds: NonZeroU32,
    /// After a gateway dies, the number of seconds until its chats are closed. Give all processes the same value.
    pub chat_lease_seconds: NonZeroU32,
    /// The memory in which a process keeps what it has made from people's data, in MiB: parsed cards, compiled
    /// lorebooks, recent lines, search indexes and the downloads that are being read.
    pub data_cache_mib: NonZeroU32,
}

impl Settings {
    /// How many lines a chain may have. A broker carries every line unless `tuning.chain` says otherwise, because
    /// other programs may listen there; nobody else can listen to the embedded bus.
    pub fn chain(&self) -> u16 {
        let usual = if self.has_broker() { 1 } else { EMBEDDED_CHAIN };
        self.tuning.chain.unwrap_or(usual)
    }

    /// The notice for a server's banner, if lines may skip its broker.
    pub fn chain_notice(&self) -> Option<String> {
        let lines = self.chain();
        if !self.has_broker() || lines <= 1 {
            return None;
        }
        Some(format!(
            "tuning.chain = {lines}: lines may skip the broker (1 sends them all); the process that says them \
             counts them in {}",
            parlor_telemetry::metric::LINES_SKIPPED_BROKER
        ))
    }

    /// The model that `llm` names, or `auto` if it leaves the choice to the keys.
    pub(crate) fn llm_or_auto(&self) -> &str {
        self.llm.as_deref().unwrap_or(AUTO)
    }

    pub fn has_broker(&self) -> bool {
        self.bus != "embedded"
    }

    /// Puts the passwords that have variables of their own into the addresses of the bus, the cache and the store.
    pub(super) fn insert_passwords(&mut self, env: &Environment) -> anyhow::Result<()> {
        for (key, variable) in PASSWORDS {
            let address = match key {
                "bus" => &mut self.bus,
                "cache" => &mut self.cache,
                _ => &mut self.store,
            };
            if let Some(password) = password(env, variable)? {
                *address = with_password(address, &password).with_context(|| {
                    format!(
                        "{variable} is set, but '{key}' names no user, or can't be read as a URL"
                    )
                })?;
            }
        }
        Ok(())
    }

    /// The weakest layer: what each setting is if nothing sets it. Only the data directory depends on `env`.
    pub(super) fn defaults(env: &Environment) -> Self {
        let data_dir =
            parlor_os::process::data_dir(|name| env.get(name).map(|entry| entry.value.as_str()))
                .unwrap_or_else(|| "parlor-data".into());
        let concurrency = parlor_workers::worker::character::Concurrency::default();
        let llm = parlor_llm::ClientOptions::default();
        Self {
            bus: USUAL_BUS.into(),
            bus_prefix: BusPrefix::default(),
            store: USUAL_STORE.into(),
            cache: "memory".into(),
            llm: None,
            llm_timeout: Pace::new(llm.timeout),
            llm_attempts_max: llm.attempts_max,
            llm_concurrency_max: llm.concurrency_max,
            llm_temperature: None,
            llm_top_p: None,
            llm_frequency_penalty: None,
            llm_presence_penalty: None,
            llm_parameters: None,
            llm_reply_tokens_max: None,
            llm_context_tokens_max: None,
            llm_calls_per_day_max: None,
            llm_tokens_per_day_max: None,
            llm_check_every_line: None,
            llm_endpoints: Vec::new(),
            llm_keys: Vec::new(),
            embeddings: None,
            memory_tokens_max: None,
            lore_scan_depth: None,
            llm_local: LocalAddresses {
                ollama: "http://127.0.0.1:11434".into(),
                lm_studio: "http://127.0.0.1:1234/v1".into(),
                llama_cpp: "http://127.0.0.1:9931/v1,http://127.0.0.1:8080/v1".into(),
            },
            data_dir,
            spare_disk: false,
            retention: None,
            talk_retention: Retention::Keep,
            store_capacity_bytes: None,
            wait: Pace::NONE,
            pace: None,
            seed: None,
            listen: crate::addresses::USUAL,
            auth_addr: None,
            characters_addr: None,
            chat_addr: None,
            deliveries: SocketAddr::from(([127, 0, 0, 1], 0)),
            deliveries_at: None,
            rooms_by_mind: false,
            public_url: None,
            allowed_hosts: Vec::new(),
            allowed_origins: Vec::new(),
            trusted_proxies: Vec::new(),
            ops: OpsSetting::Loopback,
            sign_up: SignUp::Open,
            require_sign_in: false,
            guests: None,
            when_watched: None,
            issuer: None,
            prices: BTreeMap::new(),
            web: true,
            log: format!("warn,{QUIET_LIBRARIES}"),
            log_format: LogFormat::Text,
            log_file: None,
            log_bytes_max: 10 << 20,
            limits: Limits {
                message_bytes: 10_000,
                body_bytes: 1 << 20,
                lines_per_minute: 120,
                connections_per_person: 50,
                connections: CONNECTIONS_MAX,
                requests_per_network_minute: 6_000,
                answers_per_network_day: 100,
                storage_mib_per_network_day: 32,
                tokens_per_person_day: None,
                cost_per_person_day: None,
                storage_mib_per_person: None,
                characters_per_person: DEFAULT_ACCOUNT_QUOTA.characters as u32,
                card_mib_per_person: (DEFAULT_ACCOUNT_QUOTA.card_bytes >> 20) as u32,
                picture_mib_per_person: (DEFAULT_ACCOUNT_QUOTA.picture_bytes >> 20) as u32,
                card_mib_for_everybody: None,
                picture_mib_for_everybody: None,
            },
            tuning: Tuning {
                prefetch: concurrency.prefetch,
                batch: concurrency.batch_max,
                lanes: concurrency.lanes,
                chain: None,
                store_connections: 8,
                run_lease_seconds: GenerationOptions::LEASE_SECONDS,
                room_lease_seconds: LeaseTerm::ROOM_HOST_SECONDS,
                chat_lease_seconds: LeaseTerm::SESSION_SECONDS,
                data_cache_mib: DEFAULT_CACHE_MIB,
            },
        }
    }
}
