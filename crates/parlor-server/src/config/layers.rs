//! Turns variables and the flags into layers of settings, and words the errors of merging them.

use super::environment::{Environment, EnvironmentValue, setting_of};
use super::known::KnownSettings;
use super::urls::SERVERS;
use super::{known, redact};
use crate::flags::SettingsArgs;
use figment::error::{Actual, Kind};
use figment::value::{Dict, Map, Value};
use figment::{Figment, Metadata, Profile, Provider, Source};

/// Variables of other programs, weakest first, and the setting that each stands for.
const ALIASES: [(&str, &str); 6] = [
    ("AI_CHAR_SVC_ADDR", "characters_addr"),
    ("AUTH_SVC_ADDR", "auth_addr"),
    ("REDIS_URL", "cache"),
    ("RABITMQ_URL", "bus"),
    ("RABBITMQ_URL", "bus"),
    ("DATABASE_URL", "store"),
];

/// The name of the layer of flags.
pub(super) const FLAG: &str = "flag";

/// Adds a layer for each variable that stands for a setting. Also returns a warning for each variable that looks like
/// one of Parlor's but names no setting.
///
/// # Errors
/// Fails for a variable that seems to be a misspelt setting, because the server would run without that setting.
pub(super) fn merge_variables(
    mut figment: Figment,
    env: &Environment,
    known: &KnownSettings,
) -> anyhow::Result<(Figment, Vec<String>)> {
    let aliases = ALIASES.map(|(variable, key)| (variable, key.to_owned()));
    let (setting_variables, unknown_variables): (Vec<_>, Vec<_>) = env
        .keys()
        .filter_map(|name| Some((name.as_str(), setting_of(name)?)))
        .partition(|(_, key)| known.has(key));
    let warnings = unknown_variables
        .iter()
        .map(|(name, _)| known.warning(name, env[*name].origin))
        .collect::<anyhow::Result<_>>()?;

    // Parlor's own variables are merged last, so that they override those of other programs.
    for (variable, key) in aliases.into_iter().chain(setting_variables) {
        if let Some(EnvironmentValue { value, origin }) = env.get(variable) {
            let name = format!("{variable} in {origin}");
            figment = figment.merge(Layer::one(&name, &key, value));
        }
    }
    Ok((figment, warnings))
}

/// Adds the addresses that variables such as `DB_HOST` describe. Each only applies to a setting that nothing else has
/// set.
pub(super) fn merge_server_variables(mut figment: Figment, env: &Environment) -> Figment {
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

/// Whether a value comes from the defaults, which are the only layer whose source is code.
pub(super) fn is_default(metadata: &Metadata) -> bool {
    matches!(metadata.source, Some(Source::Code(_)))
}

/// The flags that were given. Each is named like the setting that it overrides.
pub(super) fn flags(args: &SettingsArgs) -> anyhow::Result<Layer> {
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
pub(super) struct Layer {
    name: String,
    pub(super) values: Dict,
}

impl Layer {
    /// A layer with one value, given as text. It is parsed as the key's type (number, boolean, list) if possible,
    /// and otherwise kept as text.
    pub(super) fn one(name: &str, key: &str, value: &str) -> Self {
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

    /// Parses `value` as the type of the setting `key`. `None` if that setting is a text, or if the value doesn't
    /// parse.
    fn parse_as_type_of(key: &str, value: &str) -> Option<Value> {
        match key {
            "seed"
            | "log_bytes_max"
            | "store_capacity_bytes"
            | "limits.message_bytes"
            | "limits.body_bytes"
            | "limits.lines_per_minute"
            | "limits.connections_per_person"
            | "limits.connections"
            | "limits.requests_per_network_minute"
            | "limits.answers_per_network_day"
            | "limits.storage_mib_per_network_day"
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
            | "llm_check_every_line" => value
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
pub(super) fn layer_name(metadata: &Metadata) -> String {
    metadata
        .source
        .as_ref()
        .map_or_else(|| metadata.name.to_string(), Source::to_string)
}

/// Words figment's errors, one on each line, with the setting and the layer that each is about.
pub(super) fn explain(error: figment::Error) -> anyhow::Error {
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
    format!("{location}{}{remedy}", without_secrets(&error.kind))
}

/// Words an error. The value that it quotes may be a URL with a password.
pub(super) fn without_secrets(error: &Kind) -> String {
    let hide = |found: &Actual| match found {
        Actual::Str(text) if text.contains("://") => Actual::Str(redact(text)),
        other => other.clone(),
    };
    let error = match error {
        Kind::InvalidType(found, expected) => Kind::InvalidType(hide(found), expected.clone()),
        Kind::InvalidValue(found, expected) => Kind::InvalidValue(hide(found), expected.clone()),
        Kind::UnknownVariant(found, expected) => Kind::UnknownVariant(redact(found), expected),
        // Parlor's own messages quote a value in single quotes.
        Kind::Message(text) => {
            let parts = text.split('\'').map(|part| {
                if part.contains("://") && part.contains('@') {
                    redact(part)
                } else {
                    part.to_owned()
                }
            });
            Kind::Message(parts.collect::<Vec<_>>().join("'"))
        }
        other => other.clone(),
    };
    error.to_string()
}
