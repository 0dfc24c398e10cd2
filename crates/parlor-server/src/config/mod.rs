//! Loads the settings. From weakest to strongest, the sources are: the defaults, the model
//! and the limits that were chosen on the page, the settings file, `.env`, the environment, and flags. Each value records
//! where it came from. The variables of other programs (`RABBITMQ_URL`, `DATABASE_URL`, ..) are
//! read too, but Parlor's own override them.

pub mod bus_prefix;
pub mod connected_model;
mod dotenv;
mod file;
pub(crate) mod keys;
mod known;
mod page_limits;
mod paths;
mod people;
mod public_url;
mod redact;
mod retention;
mod sampling;
mod urls;

use self::connected_model::ConnectedModel;
use self::file::SettingsFile;
use self::known::KnownSettings;
use self::page_limits::Preselected;
use self::people::IssuerSettings;
pub use self::redact::redact;
use self::urls::{SERVERS, password, with_password, without_driver};
use crate::config::bus_prefix::BusPrefix;
use crate::flags::{LogFormat, OpsSetting, SettingsArgs};
use anyhow::Context;
use figment::providers::{Format, Serialized};
use figment::value::{Dict, Map, Value};
use figment::{Figment, Metadata, Profile, Provider, Source};
use parlor_accounts::SignUp;
use parlor_characters::DEFAULT_ACCOUNT_QUOTA;
use parlor_llm::ModelSpec;
use parlor_model::TokenPrice;
use parlor_model::conversations::pace::Pace;
use parlor_model::process::cached::DEFAULT_CACHE_MIB;
use parlor_model::retention::{Retention, RetentionSetting};
use parlor_runtime::lease::LeaseTerm;
use parlor_services::model_connector::ModelLimits;
use parlor_workers::companions::GenerationOptions;
use parlor_world::WhenWatched;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};

/// Silences the bus libraries, which log errors that the buses handle themselves.
const QUIET_LIBRARIES: &str = "lapin=off,rdkafka=off,librdkafka=off";
/// Parlor's variables that are not settings.
const NOT_SETTINGS: [&str; 13] = [
    "PARLOR_API_KEY",
    "PARLOR_BENCH_PEERS",
    "PARLOR_BINARY",
    "PARLOR_CHAT_PORT",
    "PARLOR_CONFIG",
    "PARLOR_IMAGE",
    "PARLOR_INSTALL_TOOLS",
    "PARLOR_LESSON",
    "PARLOR_PACKAGE_PROFILE",
    "PARLOR_PORT",
    "PARLOR_TOKEN",
    "PARLOR_URL",
    "PARLOR_WEB_DIR",
];
/// Prefixes of variables that the project's tests and scripts use.
const NOT_SETTINGS_PREFIX: [&str; 2] = ["PARLOR_TEST_", "PARLOR_SERVICES_"];

/// Variables of other programs, weakest first, and the setting that each stands for.
const ALIASES: [(&str, &str); 6] = [
    ("AI_CHAR_SVC_ADDR", "characters_addr"),
    ("AUTH_SVC_ADDR", "auth_addr"),
    ("REDIS_URL", "cache"),
    ("RABITMQ_URL", "bus"),
    ("RABBITMQ_URL", "bus"),
    ("DATABASE_URL", "store"),
];

/// Settings that are addresses, each with the variable that holds its password separately. With the suffix `_FILE`,
/// the variable names a file that holds the password.
const PASSWORDS: [(&str, &str); 3] = [
    ("bus", "PARLOR_BUS_PASSWORD"),
    ("cache", "PARLOR_CACHE_PASSWORD"),
    ("store", "PARLOR_STORE_PASSWORD"),
];

/// The name of the layer of flags.
const FLAG: &str = "flag";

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
    /// The language model for worlds that set none: `auto`, `none`, `gemini:MODEL`, `openai:MODEL[@URL]`,
    /// `anthropic:MODEL` or `ollama:MODEL[@URL]`.
    pub llm: String,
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
    /// Further parameters that go to the provider as they are, such as `{ min_p = 0.05 }`. In a variable, write them as a
    /// JSON object. Experiments don't use them.
    pub llm_parameters: Option<serde_json::Map<String, serde_json::Value>>,
    /// The maximum number of tokens in a reply: 16 to 65,536. If it is not set anywhere, it is 1,024. A model whose
    /// reasoning uses them up gets separate room for it.
    pub llm_reply_tokens_max: Option<u32>,
    /// The maximum number of tokens in a prompt: 1,024 to 1,000,000. If it is not set, a talk with people gets 8,192, or
    /// as many as its character's card needs. A smaller size that the provider reports still applies.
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
    /// How many of the latest lines are searched for a lorebook's keys, unless the entry or its world says. If it is not
    /// set, it is 2.
    pub lore_scan_depth: Option<u32>,
    /// Whether a client of `/v1` gets a scripted line when the model fails. If not, it gets an error.
    pub v1_fallback: bool,
    /// Directory for the SQLite database and the server's other files. Here and in all other paths, a leading `~` means
    /// the home directory.
    pub data_dir: PathBuf,
    /// Makes a server with SQLite write as little as possible, for a memory card. This slows down a busy server.
    pub spare_disk: bool,
    /// How long the worlds' own life is kept, overriding their files: `30d`, `1y` or `keep`. With `world`, the values in
    /// the files apply again. The store remembers the setting, and a shorter value waits for a day or for `parlor retention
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
    /// How long a server or `migrate` retries each step of its start while a broker or a database is unavailable, and how
    /// long `watch` waits for a server.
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
    /// The address at which other people reach the server, such as `https://parlor.example.org`. Invitations use it, and
    /// its host is allowed.
    pub public_url: Option<String>,
    /// Host names that requests may use, besides `localhost` and IP addresses; `*` for any.
    pub allowed_hosts: Vec<String>,
    /// Web pages, as `https://host`, whose scripts may use the OpenAI API, and a player's routes with a token; `*` for every page.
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
    /// The maximum number of tokens that language models may read and write for one person per day.
    pub tokens_per_person_day: Option<u64>,
    /// The maximum cost of one person's tokens per day, according to `prices`.
    pub cost_per_person_day: Option<f64>,
    /// The maximum size of all that one account stores, in MiB: its talks, saves, characters, personas and notes. Unless it is
    /// set, it is 1,024, or twice the quotas for cards and pictures if that is more. Operators have no quota.
    pub storage_mib_per_person: Option<u32>,
    /// The maximum number of characters that one account has in all worlds together. Operators have no quota.
    pub characters_per_person: u32,
    /// The maximum size of those characters' cards, without pictures, in MiB.
    pub card_mib_per_person: u32,
    /// The maximum size of their pictures, in MiB.
    pub picture_mib_per_person: u32,
    /// The maximum size of the cards of all accounts in all worlds together, in MiB. Every process holds them in memory. Unless
    /// it is set, it is 32 times `card_mib_per_person`, and at least 128.
    pub card_mib_for_everybody: Option<u32>,
    /// The same for their pictures, which stay in the store. Unless it is set, it is 32 times `picture_mib_per_person`, and
    /// at least 4,096.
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
    /// After a gateway dies, the number of seconds until its people count as away from their rooms, and others take over its
    /// answers. Give all gateways the same value.
    pub room_lease_seconds: NonZeroU32,
    /// After a gateway dies, the number of seconds until its chats are closed. Give all processes the same value.
    pub chat_lease_seconds: NonZeroU32,
    /// The memory in which a process keeps what it has made from people's data, in MiB: parsed cards, compiled lorebooks,
    /// recent lines, search indexes and the downloads that are being read.
    pub data_cache_mib: NonZeroU32,
}

/// The variables of `.env` and of the environment, by name.
type Environment = BTreeMap<String, EnvironmentValue>;

#[derive(Clone)]
struct EnvironmentValue {
    value: String,
    /// Where the variable was set, as messages name it.
    origin: &'static str,
}

/// Settings with the origin of each.
#[derive(Clone)]
pub struct Config {
    pub settings: Settings,
    figment: Figment,
    env: Environment,
    /// What is doubtful about the settings, such as a variable that has Parlor's prefix but is not a setting.
    warnings: Vec<String>,
    /// The model that was connected on the page. It is `None` if anything else sets `llm`.
    connected: Option<ConnectedModel>,
    /// The limits from the page that nothing else overrides.
    page_limits: ModelLimits,
    /// The embedding model that was chosen on the page. It is `none` if the operator has switched recall by meaning off.
    pub(crate) page_embeddings: Option<ModelSpec>,
    pub(crate) preselected: Preselected,
}

/// The settings file, read by the same crate as worlds (figment's own feature brings an older one).
struct Toml;

impl Format for Toml {
    type Error = toml::de::Error;
    const NAME: &'static str = "TOML";

    fn from_str<T: serde::de::DeserializeOwned>(text: &str) -> Result<T, toml::de::Error> {
        toml::from_str(text)
    }
}

impl Config {
    /// Reads every layer.
    ///
    /// # Errors
    /// Fails on an unreadable file, an unknown key or an invalid value. The message names the
    /// layer.
    pub fn load(args: &SettingsArgs) -> anyhow::Result<Self> {
        let env = environment()?;
        let file = find_settings_file(args)?;
        let known = KnownSettings::new()?;

        let mut figment = Figment::from(Serialized::defaults(Settings::defaults(&env)));
        if let Some(file) = &file {
            figment = figment.merge(file);
        }
        let (figment, warnings) = merge_variables(figment, &env, &known);
        let figment = merge_server_variables(figment.merge(flags(args)?), &env);

        // Prefer the problems that the file's own check finds: unlike figment's error, they name lines and remedies.
        Self::from_layers(figment, env, warnings).map_err(|error| {
            file.and_then(|file| file.problems(&known))
                .map_or(error, |problems| anyhow::anyhow!("{problems}"))
        })
    }

    /// Loads the settings of a server that is embedded in another program. They come only from
    /// these TOML texts; the environment provides only secrets.
    pub(crate) fn embedded(data_dir: &Path, texts: &[String]) -> anyhow::Result<Self> {
        let env = with_process_environment(Environment::new());
        let defaults = Settings {
            data_dir: data_dir.to_owned(),
            listen: SocketAddr::from(([127, 0, 0, 1], 0)),
            ..Settings::defaults(&env)
        };
        let mut figment = Figment::from(Serialized::defaults(defaults)).merge(Layer::one(
            "the embedding program",
            "llm",
            "none",
        ));
        for text in texts {
            figment = figment.merge(Toml::string(text));
        }
        Self::from_layers(figment, env, Vec::new())
    }

    /// Extracts the settings from the merged layers, checks and normalizes them, and adds what was chosen on the page.
    fn from_layers(
        figment: Figment,
        mut env: Environment,
        mut warnings: Vec<String>,
    ) -> anyhow::Result<Self> {
        let mut settings: Settings = figment.extract().map_err(explain)?;
        settings.check_sampling()?;
        settings.check_paths()?;
        warnings.extend(settings.expand_home()?);
        paths::expand_home_in_variables(&mut env);
        settings.apply_public_url()?;
        settings.store = without_driver(&settings.store);
        settings.insert_passwords(&env)?;

        let config = Self {
            settings,
            figment,
            env,
            warnings,
            connected: None,
            page_limits: ModelLimits::default(),
            page_embeddings: None,
            preselected: Preselected::default(),
        };
        let config = config.with_stored_limits()?;
        // The model that was connected on the page only counts if no other source names one.
        if config.is_set("llm") {
            return Ok(config);
        }
        let connected = ConnectedModel::load(&config.settings.data_dir)?
            .filter(|connected| config.can_use(connected));
        Ok(config.with_connected_model(connected))
    }

    /// Whether the connected model can be used. One that was restored from a backup may lack the key that its provider
    /// requires. It is then ignored, so that the server still starts.
    fn can_use(&self, connected: &ConnectedModel) -> bool {
        let model = &connected.model;
        let needs_key = connected.awaits_key && model.is_at_default_address() && !model.is_local();
        !needs_key
            || self
                .keys()
                .is_ok_and(|keys| keys.get(model.provider()).is_some())
    }

    /// The model that was connected on the page, if it is the one in force.
    pub fn connected_model(&self) -> Option<&ConnectedModel> {
        self.connected.as_ref()
    }

    /// Returns a copy with another connected model, or with none. Only use it if nothing else sets
    /// `llm`.
    pub(crate) fn with_connected_model(&self, connected: Option<ConnectedModel>) -> Self {
        let mut config = self.clone();
        config.settings.llm = match &connected {
            Some(connected) => connected.model.to_string(),
            None => AUTO.to_owned(),
        };
        config.connected = connected;
        config
    }

    /// The flag, variable or settings file that sets `llm`, if one does.
    pub(crate) fn source_of_llm(&self) -> Option<String> {
        let metadata = self.figment.find_metadata("llm");
        let name = layer_name(metadata.filter(|metadata| !is_default(metadata))?);
        Some(if name == FLAG {
            "the flag --llm".to_owned()
        } else {
            name
        })
    }

    /// The variable or settings file that sets `embeddings`, if one does.
    pub(crate) fn source_of_embeddings(&self) -> Option<String> {
        self.figment
            .find_metadata("embeddings")
            .filter(|metadata| !is_default(metadata))
            .map(layer_name)
    }

    /// Every setting with its value (secrets redacted) and its origin.
    pub fn origins(&self) -> anyhow::Result<Vec<(String, String, String)>> {
        let mut values = self.values()?;
        // The default of `tuning.chain` depends on the bus, so no layer has it.
        if self.settings.tuning.chain.is_none() {
            let key = "tuning.chain".to_owned();
            let index = values.partition_point(|(other, _)| *other < key);
            values.insert(index, (key, self.settings.chain().to_string()));
        }

        let mut rows: Vec<_> = values
            .into_iter()
            .map(|(key, value)| self.row_with_origin(key, &value))
            .collect();
        // The limits from the page are in no layer either. The rows stay sorted by key.
        for (key, value, origin) in self.page_limit_origins()? {
            let index = rows.partition_point(|(other, ..)| *other < key);
            rows.insert(index, (key, value, origin));
        }
        Ok(rows)
    }

    /// One row of [`Self::origins`]: the key, the value without secrets, and the source that has set it.
    fn row_with_origin(&self, key: String, value: &str) -> (String, String, String) {
        if key == "llm" && self.connected.is_some() {
            let file = ConnectedModel::path(&self.settings.data_dir);
            let origin = format!("{} ({})", connected_model::ORIGIN, file.display());
            return (key, self.settings.llm.clone(), origin);
        }
        let origin = match self.figment.find_metadata(&key) {
            Some(metadata) if !is_default(metadata) => layer_name(metadata),
            _ => "default".to_owned(),
        };
        (key, redact(value), origin)
    }

    /// Every setting that has a value, by its dotted key.
    fn values(&self) -> anyhow::Result<Vec<(String, String)>> {
        let mut rows = Vec::new();
        flatten("", &self.figment.extract().map_err(explain)?, &mut rows);
        Ok(rows)
    }

    /// The log filter for a command that should report what it does, unless the user set another.
    pub fn verbose_log(&self) -> String {
        if self.is_set("log") {
            self.settings.log.clone()
        } else {
            format!("info,{QUIET_LIBRARIES}")
        }
    }

    /// Whether this setting was set explicitly rather than left at its default.
    pub fn is_set(&self, key: &str) -> bool {
        self.figment
            .find_metadata(key)
            .is_some_and(|metadata| !is_default(metadata))
    }

    /// Where a variable was set.
    pub fn origin_of(&self, variable: &str) -> &'static str {
        self.env
            .get(variable)
            .map_or("nowhere", |entry| entry.origin)
    }

    /// Logs what is doubtful about the settings.
    pub fn log_warnings(&self) {
        for warning in &self.warnings {
            tracing::warn!("{warning}");
        }
    }
}

/// Reads the settings file that `--config` names, which must exist, or else `parlor.toml` if there is one.
fn find_settings_file(args: &SettingsArgs) -> anyhow::Result<Option<SettingsFile>> {
    let given_file = args.config.as_deref().map(paths::in_home).transpose()?;
    let file = match given_file {
        Some(file) if !file.is_file() => {
            anyhow::bail!("there is no settings file '{}'", file.display())
        }
        Some(file) => file,
        None => PathBuf::from("parlor.toml"),
    };
    file.is_file().then(|| SettingsFile::read(file)).transpose()
}

/// Adds a layer for each variable that stands for a setting. Also returns a warning for each variable that looks like one
/// of Parlor's but names no setting.
fn merge_variables(
    mut figment: Figment,
    env: &Environment,
    known: &KnownSettings,
) -> (Figment, Vec<String>) {
    let aliases = ALIASES.map(|(variable, key)| (variable, key.to_owned()));
    let (setting_variables, unknown_variables): (Vec<_>, Vec<_>) = env
        .keys()
        .filter_map(|name| Some((name.as_str(), setting_of(name)?)))
        .partition(|(_, key)| known.has(key));
    let warnings = unknown_variables
        .iter()
        .map(|(name, _)| known.warning(name, env[*name].origin))
        .collect();

    // Parlor's own variables are merged last, so that they override those of other programs.
    for (variable, key) in aliases.into_iter().chain(setting_variables) {
        if let Some(EnvironmentValue { value, origin }) = env.get(variable) {
            let name = format!("{variable} in {origin}");
            figment = figment.merge(Layer::one(&name, &key, value));
        }
    }
    (figment, warnings)
}

/// Adds the addresses that variables such as `DB_HOST` describe. Each only applies to a setting that nothing else has set.
fn merge_server_variables(mut figment: Figment, env: &Environment) -> Figment {
    for server in SERVERS {
        if let Some(address) = server.address(env)
            && figment.find_metadata(server.key).is_none_or(is_default)
        {
            let name = format!("{} in {}", server.host, env[server.host].origin);
            figment = figment.merge(Layer::one(&name, server.key, &address));
        }
    }
    figment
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

    pub fn has_broker(&self) -> bool {
        self.bus != "embedded"
    }

    /// Puts the passwords that have variables of their own into the addresses of the bus, the cache and the store.
    fn insert_passwords(&mut self, env: &Environment) -> anyhow::Result<()> {
        for (key, variable) in PASSWORDS {
            let address = match key {
                "bus" => &mut self.bus,
                "cache" => &mut self.cache,
                _ => &mut self.store,
            };
            if let Some(password) = password(env, variable)? {
                *address = with_password(address, &password)
                    .with_context(|| format!("{variable} is set, but '{key}' names no user"))?;
            }
        }
        Ok(())
    }

    /// The weakest layer: what each setting is if nothing sets it. Only the data directory depends on `env`.
    fn defaults(env: &Environment) -> Self {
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
            llm: AUTO.into(),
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
            v1_fallback: true,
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

/// The environment, on top of `.env` in the working directory; an empty variable counts as unset.
fn environment() -> anyhow::Result<Environment> {
    let mut env = BTreeMap::new();
    for (name, value) in dotenv::read()? {
        let origin = ".env";
        env.insert(
            parlor_os::process::variable_name(name),
            EnvironmentValue { value, origin },
        );
    }
    Ok(with_process_environment(env))
}

/// Adds the process's environment to `env`, overriding it, and removes the variables that are empty.
fn with_process_environment(mut env: Environment) -> Environment {
    for (name, value) in std::env::vars_os() {
        if let (Ok(name), Ok(value)) = (name.into_string(), value.into_string()) {
            env.insert(
                parlor_os::process::variable_name(name),
                EnvironmentValue {
                    value,
                    origin: "the environment",
                },
            );
        }
    }
    env.retain(|_, entry| !entry.value.is_empty());
    env
}

/// Whether a value comes from the defaults, which are the only layer whose source is code.
fn is_default(metadata: &Metadata) -> bool {
    matches!(metadata.source, Some(Source::Code(_)))
}

/// The key of the setting that a variable sets: `limits.body_bytes` for `PARLOR_LIMITS__BODY_BYTES`. Returns `None` for
/// a variable that is not meant to be a setting.
fn setting_of(variable: &str) -> Option<String> {
    let has_other_purpose = NOT_SETTINGS.contains(&variable)
        || PASSWORDS
            .iter()
            .any(|(_, name)| variable.trim_end_matches("_FILE") == *name)
        || NOT_SETTINGS_PREFIX.iter().any(|p| variable.starts_with(p));
    if has_other_purpose {
        return None;
    }

    let key = variable.strip_prefix("PARLOR_")?;
    Some(key.to_lowercase().replace("__", "."))
}

/// The flags that were given. Each is named like the setting that it overrides.
fn flags(args: &SettingsArgs) -> anyhow::Result<Layer> {
    let mut values = Value::serialize(args)?.into_dict().unwrap_or_default();
    values.retain(|_, value| !matches!(value, Value::Empty(..)));
    if let Some(dir) = &args.data_dir {
        // Serializing would refuse a path that is not UTF-8.
        values.insert("data_dir", dir.display().to_string());
    }
    if args.no_web {
        values.insert("web", false);
    }
    let name = FLAG.into();
    Ok(Layer { name, values })
}

/// One layer of values, with the name under which its origin is shown.
struct Layer {
    name: String,
    values: Dict,
}

impl Layer {
    /// A layer with one value, given as text. It is parsed as the key's type (number, boolean, list) if possible,
    /// and otherwise kept as text.
    fn one(name: &str, key: &str, value: &str) -> Self {
        let parsed = Self::parse_as_type_of(key, value).unwrap_or_else(|| Value::from(value));
        // A dotted key becomes nested tables, built from the innermost one outwards.
        let nested = key.rsplit('.').fold(parsed, |inner, key| {
            Value::from(Dict::from([(key.to_owned(), inner)]))
        });
        Self {
            name: name.to_owned(),
            values: nested.into_dict().unwrap_or_default(),
        }
    }

    /// Parses `value` as the type of the setting `key`. `None` if that setting is a text, or if the value doesn't parse.
    fn parse_as_type_of(key: &str, value: &str) -> Option<Value> {
        match key {
            "seed"
            | "log_bytes_max"
            | "store_capacity_bytes"
            | "limits.message_bytes"
            | "limits.body_bytes"
            | "limits.lines_per_minute"
            | "limits.connections_per_person"
            | "limits.tokens_per_person_day"
            | "limits.storage_mib_per_person"
            | "limits.characters_per_person"
            | "limits.card_mib_per_person"
            | "limits.picture_mib_per_person"
            | "limits.card_mib_for_everybody"
            | "limits.picture_mib_for_everybody"
            | "tuning.data_cache_mib"
            | "tuning.prefetch"
            | "tuning.batch"
            | "tuning.lanes"
            | "tuning.chain"
            | "tuning.store_connections"
            | "tuning.run_lease_seconds"
            | "tuning.room_lease_seconds"
            | "tuning.chat_lease_seconds"
            | "llm_attempts_max"
            | "llm_reply_tokens_max"
            | "llm_context_tokens_max"
            | "llm_calls_per_day_max"
            | "llm_tokens_per_day_max"
            | "memory_tokens_max"
            | "lore_scan_depth"
            | "llm_concurrency_max" => value.parse::<u64>().ok().map(Value::from),
            "limits.cost_per_person_day"
            | "llm_temperature"
            | "llm_top_p"
            | "llm_frequency_penalty"
            | "llm_presence_penalty" => value.parse::<f64>().ok().map(Value::from),
            _ if known::is_parameter(key) => serde_json::from_str::<serde_json::Value>(value)
                .ok()
                .and_then(|json| Value::serialize(json).ok()),
            _ if key.starts_with("prices.") => value.parse::<f64>().ok().map(Value::from),
            "web"
            | "guests"
            | "require_sign_in"
            | "spare_disk"
            | "rooms_by_mind"
            | "llm_check_every_line"
            | "v1_fallback" => value
                .to_ascii_lowercase()
                .parse::<bool>()
                .ok()
                .map(Value::from),
            "allowed_hosts" | "allowed_origins" | "trusted_proxies" | "llm_endpoints"
            | "llm_keys" | "issuer.audience" => {
                let items: Vec<_> = value
                    .split(',')
                    .map(str::trim)
                    .filter(|item| !item.is_empty())
                    .collect();
                Some(Value::from(items))
            }
            _ => None,
        }
    }
}

impl Provider for Layer {
    fn metadata(&self) -> Metadata {
        Metadata::named(self.name.clone())
    }

    fn data(&self) -> Result<Map<Profile, Dict>, figment::Error> {
        Ok(Map::from([(Profile::Default, self.values.clone())]))
    }
}

/// A layer's file, or else its name.
fn layer_name(metadata: &Metadata) -> String {
    metadata
        .source
        .as_ref()
        .map_or_else(|| metadata.name.to_string(), Source::to_string)
}

/// Words figment's errors, one on each line, with the setting and the layer that each is about.
fn explain(error: figment::Error) -> anyhow::Error {
    let messages: Vec<_> = error.into_iter().map(|error| explain_one(&error)).collect();
    anyhow::anyhow!(messages.join("\n"))
}

/// Words a single error as "setting 'KEY' (LAYER): MESSAGE", without the parts that are unknown.
fn explain_one(error: &figment::Error) -> String {
    let key = error.path.join(".");
    // A table has several origins if several layers contribute to it.
    let origins: Vec<_> = error
        .origins()
        .iter()
        .map(|origin| layer_name(&origin.metadata))
        .collect();
    let origin = origins.join(", ");

    let location = if origins.is_empty() && key.is_empty() {
        String::new()
    } else if origins.is_empty() {
        format!("setting '{key}': ")
    } else if key.is_empty() {
        format!("{origin}: ")
    } else {
        format!("setting '{key}' ({origin}): ")
    };
    let remedy = if known::is_parameter(&key) {
        r#"; in a variable, write JSON such as {"min_p": 0.05}"#
    } else {
        ""
    };
    format!("{location}{}{remedy}", redact(&error.kind.to_string()))
}

/// Adds a row for each setting in `value` that has a value.
fn flatten(prefix: &str, value: &Value, rows: &mut Vec<(String, String)>) {
    match value {
        Value::Empty(..) => {}
        Value::Dict(_, dict) => {
            let dot = if prefix.is_empty() { "" } else { "." };
            for (key, value) in dict {
                flatten(&format!("{prefix}{dot}{key}"), value, rows);
            }
        }
        Value::String(_, text) => rows.push((prefix.to_owned(), text.clone())),
        other => {
            let json = serde_json::to_value(other).unwrap_or_default();
            rows.push((prefix.to_owned(), json.to_string()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_is_never_shown() {
        assert_eq!(
            redact("postgres://a:b@h:1/d?x=y"),
            "postgres://a:***@h:1/d?x=y"
        );
        assert_eq!(redact("amqp://a:p@ss@h"), "amqp://a:***@h");
        assert_eq!(redact("amqp://h/%2f"), "amqp://h/%2f");
        for password in ["pa/ss", "pa?ss", "pa#ss", "/pass"] {
            let url = format!("postgres://a:{password}@h:1/d");
            assert_eq!(redact(&url), "postgres://a:***@h:1/d");
        }
        for url in ["https://h/@me", "https://h:1/a:b@c", "https://[::1]/@me"] {
            assert_eq!(redact(url), url);
        }
        assert_eq!(redact("embedded"), "embedded");
        assert_eq!(
            redact("kafka://a:b@h:1,i:2?sasl.password=x&ssl.key.password=y&partitions=3"),
            "kafka://a:***@h:1,i:2?sasl.password=***&ssl.key.password=***&partitions=3"
        );
    }

    #[test]
    fn a_separate_password_is_inserted_into_its_address() {
        let put = |address| with_password(address, "p@ss:w/rd");
        assert_eq!(
            put("postgres://a@h:1/d?x=y").unwrap(),
            "postgres://a:p%40ss%3Aw%2Frd@h:1/d?x=y"
        );
        assert_eq!(put("amqp://a:own@h").unwrap(), "amqp://a:own@h");
        assert_eq!(
            put("redis://a@h/0").unwrap(),
            "redis://a:p%40ss%3Aw%2Frd@h/0"
        );
        for nobody in ["embedded", "amqp://h", "amqp://@h", "kafka://h:1/x@y"] {
            assert_eq!(put(nobody), None, "{nobody}");
        }
        for (_, variable) in PASSWORDS {
            assert_eq!(setting_of(variable), None);
            assert_eq!(setting_of(&format!("{variable}_FILE")), None);
        }
    }

    #[test]
    fn server_addresses_are_built_from_conventional_variables_such_as_db_host() {
        let address = |key: &str, variables: &[(&str, &str)]| {
            let pairs = variables.iter();
            let env = pairs.map(|(name, value)| {
                let (value, origin) = ((*value).to_owned(), "here");
                ((*name).to_owned(), EnvironmentValue { value, origin })
            });
            let server = SERVERS.iter().find(|server| server.key == key).unwrap();
            server.address(&env.collect())
        };
        let store = [
            ("DB_HOST", "db"),
            ("DB_PORT", "5433"),
            ("DB_NAME", "chat_db"),
        ];
        assert_eq!(
            address("store", &store).unwrap(),
            "postgres://db:5433/chat_db"
        );
        assert_eq!(address("store", &store[..2]), None, "another program's");
        let user = [
            ("RABBITMQ_HOST", "mq"),
            ("RABBITMQ_USER", "ann"),
            ("RABBITMQ_PASSWORD", "a/b"),
        ];
        assert_eq!(address("bus", &user).unwrap(), "amqp://ann:a%2Fb@mq:5672");
        let link = [
            ("REDIS_HOST", "redis"),
            ("REDIS_PORT", "tcp://10.0.0.1:6379"),
        ];
        assert_eq!(address("cache", &link).unwrap(), "redis://redis:6379");
        assert_eq!(
            without_driver("postgresql+psycopg2://a:b@h/d"),
            "postgresql://a:b@h/d"
        );
        assert_eq!(without_driver("sqlite:a+b"), "sqlite:a+b");
    }

    #[test]
    fn a_switch_may_be_written_in_capitals() {
        let layer = Layer::one("PARLOR_REQUIRE_SIGN_IN", "require_sign_in", "TRUE");
        assert_eq!(layer.values["require_sign_in"].to_bool(), Some(true));
    }

    #[test]
    fn variables_name_nested_settings() {
        assert_eq!(
            setting_of("PARLOR_LIMITS__BODY_BYTES").unwrap(),
            "limits.body_bytes"
        );
        assert_eq!(setting_of("PARLOR_TEST_AMQP_URL"), None);
        assert_eq!(setting_of("HOME"), None);
    }
}
