//! Loads the settings. From weakest to strongest, the sources are: the defaults, the model
//! and the limits that were chosen on the page, the settings file, `.env`, the environment, and flags. Each value records
//! where it came from. The variables of other programs (`RABBITMQ_URL`, `DATABASE_URL`, ..) are
//! read too, but Parlor's own override them.

pub mod bus_prefix;
pub mod connected_model;
mod dotenv;
mod environment;
mod file;
mod issuer;
pub(crate) mod keys;
mod known;
mod layers;
mod page_limits;
mod paths;
mod people;
mod public_url;
mod retention;
mod sampling;
mod settings;
mod urls;

use self::connected_model::ConnectedModel;
use self::environment::{
    Environment, EnvironmentValue, PASSWORDS, dotenv_variables, with_process_environment,
};
use self::file::SettingsFile;
use self::known::KnownSettings;
use self::layers::{
    FLAG, Layer, explain, flags, is_default, layer_name, merge_server_variables, merge_variables,
};
use self::page_limits::Preselected;
pub(crate) use self::settings::AUTO;
pub use self::settings::{Limits, LocalAddresses, Settings, Tuning, USUAL_BUS, USUAL_STORE};
use self::urls::without_driver;
use crate::flags::SettingsArgs;
use figment::Figment;
use figment::providers::{Format, Serialized};
use figment::value::Value;
use parlor_llm::ModelSpec;
pub use parlor_model::text::server_url::redact;
use parlor_services::model_connector::ModelLimits;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

/// Silences the bus libraries, which log errors that the buses handle themselves.
const QUIET_LIBRARIES: &str = "lapin=off,rdkafka=off,librdkafka=off";

/// Settings with the origin of each.
#[derive(Clone)]
pub struct Config {
    pub settings: Settings,
    figment: Figment,
    env: Environment,
    /// The variables of `.env` alone, also those that the environment overrides.
    dotenv: Environment,
    /// Where this user's data is if no setting says otherwise. It is `None` for a server in another program.
    pub(crate) default_data_dir: Option<PathBuf>,
    /// What is doubtful about the settings, such as a variable that has Parlor's prefix but is not a setting.
    warnings: Vec<String>,
    /// The model that was connected on the page. It is `None` if anything else names a model in `llm`.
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
        let dotenv = dotenv_variables()?;
        let env = with_process_environment(dotenv.clone());
        let file = find_settings_file(args)?;
        let known = KnownSettings::new()?;

        let mut figment = Figment::from(Serialized::defaults(Settings::defaults(&env)));
        if let Some(file) = &file {
            figment = figment.merge(file);
        }
        let (figment, warnings) = merge_variables(figment, &env, &known)?;
        let figment = merge_server_variables(figment.merge(flags(args)?), &env);

        // Prefer the problems that the file's own check finds: unlike figment's error, they name lines and remedies.
        let config = Self::from_layers(figment, env, dotenv, warnings).map_err(|error| {
            file.and_then(|file| file.problems(&known))
                .map_or(error, |problems| anyhow::anyhow!("{problems}"))
        })?;
        let variable = |name: &str| config.env.get(name).map(|entry| entry.value.as_str());
        Ok(Self {
            default_data_dir: parlor_os::process::data_dir(variable),
            ..config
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
        Self::from_layers(figment, env, Environment::new(), Vec::new())
    }

    /// Extracts the settings from the merged layers, checks and normalizes them, and adds what was chosen on the page.
    fn from_layers(
        figment: Figment,
        mut env: Environment,
        dotenv: Environment,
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
            dotenv,
            default_data_dir: None,
            warnings,
            connected: None,
            page_limits: ModelLimits::default(),
            page_embeddings: None,
            preselected: Preselected::default(),
        };
        let config = config.with_stored_limits()?;
        // The model that was connected on the page only counts if no other source names one.
        if config.source_of_llm().is_some() {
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

    /// Returns a copy with another connected model, or with none. Only use it if nothing else names a
    /// model in `llm`.
    pub(crate) fn with_connected_model(&self, connected: Option<ConnectedModel>) -> Self {
        let mut config = self.clone();
        config.settings.llm = match &connected {
            Some(connected) => Some(connected.model.to_string()),
            None => self.llm_setting(),
        };
        config.connected = connected;
        config
    }

    /// `llm` as a flag, a variable or the settings file has it, whatever is connected on the page.
    pub fn llm_setting(&self) -> Option<String> {
        self.figment.extract_inner("llm").ok()?
    }

    /// The flag, variable or settings file that names a model in `llm`, if one does. `auto` names none.
    pub(crate) fn source_of_llm(&self) -> Option<String> {
        self.llm_setting().filter(|llm| llm != AUTO)?;
        let name = layer_name(self.figment.find_metadata("llm")?);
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
        // No layer has the default of `tuning.chain`, which depends on the bus, or a model that was connected on the page.
        let chain = self.settings.chain().to_string();
        for (key, value) in [
            ("tuning.chain", Some(chain)),
            ("llm", self.settings.llm.clone()),
        ] {
            values.retain(|(other, _)| other != key);
            let index = values.partition_point(|(other, _)| other.as_str() < key);
            if let Some(value) = value {
                values.insert(index, (key.to_owned(), shown(key, &value)));
            }
        }

        let mut rows: Vec<_> = values
            .into_iter()
            .map(|(key, value)| self.row_with_origin(key, value))
            .collect();
        // The limits from the page are in no layer either. The rows stay sorted by key.
        for (key, value, origin) in self.page_limit_origins()? {
            let index = rows.partition_point(|(other, ..)| *other < key);
            rows.insert(index, (key, value, origin));
        }
        Ok(rows)
    }

    /// One row of [`Self::origins`]: the key, the value, and the source that has set it.
    fn row_with_origin(&self, key: String, value: String) -> (String, String, String) {
        if key == "llm" && self.connected.is_some() {
            let file = ConnectedModel::path(&self.settings.data_dir);
            let origin = format!("{} ({})", connected_model::ORIGIN, file.display());
            return (key, value, origin);
        }
        let origin = match self.figment.find_metadata(&key) {
            Some(metadata) if !is_default(metadata) => layer_name(metadata),
            _ => "default".to_owned(),
        };
        (key, value, origin)
    }

    /// Every setting that has a value, by its dotted key and without secrets.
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
        self.variable_in_use(variable)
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
        Value::String(_, text) => rows.push((prefix.to_owned(), shown(prefix, text))),
        Value::Array(_, items) if items.iter().all(|item| item.as_str().is_some()) => {
            let texts = items.iter().filter_map(Value::as_str);
            let json: serde_json::Value = texts.map(|text| shown(prefix, text)).collect();
            rows.push((prefix.to_owned(), json.to_string()));
        }
        other => {
            let json = serde_json::to_value(other).unwrap_or_default();
            rows.push((prefix.to_owned(), json.to_string()));
        }
    }
}

/// A setting's value without secrets. Those of the servers are addresses, even if they don't look like one.
fn shown(key: &str, value: &str) -> String {
    let is_address = value.contains("://") || PASSWORDS.iter().any(|(server, _)| *server == key);
    if is_address {
        redact(value)
    } else {
        value.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::environment::setting_of;
    use super::urls::{SERVERS, with_password};
    use super::*;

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
