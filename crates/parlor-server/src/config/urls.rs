//! URLs of servers, made from separate variables and password files.

use super::{Environment, EnvironmentValue};
use anyhow::Context;
use parlor_model::text::server_url::ServerUrl;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

/// A password, from its variable or from the file that the variable with `_FILE` names.
pub(super) fn password(env: &Environment, variable: &str) -> anyhow::Result<Option<String>> {
    if let Some(entry) = env.get(variable) {
        return Ok(Some(entry.value.clone()));
    }

    let file_variable = format!("{variable}_FILE");
    let Some(EnvironmentValue { value: file, .. }) = env.get(&file_variable) else {
        return Ok(None);
    };
    let text = std::fs::File::open(file)
        .and_then(parlor_model::files::encoding::read)
        .with_context(|| format!("{file_variable}: '{file}' can't be read"))?;
    let password = text.trim_end_matches(['\r', '\n']);
    if password.is_empty() {
        anyhow::bail!("{file_variable}: '{file}' is empty");
    }
    Ok(Some(password.to_owned()))
}

/// Adds a password for the address's user, unless it already has one. Returns `None` if the address has no user.
pub(super) fn with_password(address: &str, password: &str) -> Option<String> {
    let url = ServerUrl::parse(address).ok()?;
    url.user
        .filter(|user| !user.is_empty() || url.password.is_some())?;
    let encoded = percent_encoded(password);
    let password = url.password.or(Some(&encoded));
    Some(ServerUrl { password, ..url }.to_string())
}

fn percent_encoded(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string()
}

/// The variables with which other programs configure a server: its host, its port and so on.
pub(super) struct ServerVariables {
    /// The setting that these variables replace.
    pub(super) key: &'static str,
    scheme: &'static str,
    pub(super) host: &'static str,
    /// The variable that holds the port, and the default port.
    port: (&'static str, u16),
    /// The variable that holds the database's name. If a server needs one and it is unset, the
    /// other variables are ignored.
    name: Option<&'static str>,
    user: &'static str,
    password: &'static str,
}

pub(super) const SERVERS: [ServerVariables; 3] = [
    ServerVariables {
        key: "cache",
        scheme: "redis",
        host: "REDIS_HOST",
        port: ("REDIS_PORT", 6379),
        name: None,
        user: "REDIS_USER",
        password: "REDIS_PASSWORD",
    },
    ServerVariables {
        key: "bus",
        scheme: "amqp",
        host: "RABBITMQ_HOST",
        port: ("RABBITMQ_PORT", 5672),
        name: None,
        user: "RABBITMQ_USER",
        password: "RABBITMQ_PASSWORD",
    },
    ServerVariables {
        key: "store",
        scheme: "postgres",
        host: "DB_HOST",
        port: ("DB_PORT", 5432),
        name: Some("DB_NAME"),
        user: "DB_USER",
        password: "DB_PASSWORD",
    },
];

impl ServerVariables {
    /// The server's URL, or `None` if the variable for its host or its database is not set.
    pub(super) fn address(&self, env: &Environment) -> Option<String> {
        let value = |name: &str| env.get(name).map(|entry| entry.value.as_str());
        let host = value(self.host)?;
        let name = match self.name {
            Some(name) => format!("/{}", value(name)?),
            None => String::new(),
        };
        let (port_variable, default_port) = self.port;
        let port = value(port_variable).unwrap_or_default();
        // Kubernetes sets variables with these names to its own addresses, so ignore anything but a port.
        let port = port.parse().unwrap_or(default_port);
        let user =
            value(self.user).map_or_else(String::new, |user| format!("{}@", percent_encoded(user)));
        let address = format!("{}://{user}{host}:{port}{name}", self.scheme);
        value(self.password)
            .and_then(|password| with_password(&address, password))
            .or(Some(address))
    }
}

/// Strips the driver from an address in SQLAlchemy's form: `postgresql+psycopg2://..`.
pub(super) fn without_driver(address: &str) -> String {
    match address.split_once("://") {
        Some((scheme, rest)) if scheme.starts_with("postgres") => {
            let scheme = scheme.split('+').next().unwrap_or(scheme);
            format!("{scheme}://{rest}")
        }
        _ => address.to_owned(),
    }
}
