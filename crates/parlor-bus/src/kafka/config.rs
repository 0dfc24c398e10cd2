//! `kafka://[user:password@]host:port[,host:port..][?setting=value&..]`.

use parlor_model::text::percent_decoded;
use parlor_model::text::server_url::ServerUrl;
use parlor_ports::{PortError, PortResult};
use rdkafka::ClientConfig;
use std::time::Duration;

/// Timeout for a request to the brokers.
pub(super) const ANSWER_MAX: Duration = Duration::from_secs(5);

/// What a record's key, and therefore its partition, is derived from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PartitionKey {
    Conversation,
    Inbox,
}

/// The settings parsed from the URL.
#[derive(Debug, Clone)]
pub(super) struct KafkaSettings {
    /// Hosts and ports; no password.
    pub(super) brokers: String,
    pub(super) partitions: i32,
    pub(super) replication: i32,
    pub(super) key: PartitionKey,
    /// Settings passed through to the client library, such as `security.protocol`.
    native: Vec<(String, String)>,
}

const FORM: &str = "use kafka://host:port,host:port?partitions=3&replication=3, and settings of \
                    librdkafka such as security.protocol=SSL";
const PARTITIONS_MAX: i32 = 1_000;
/// Settings that can't be overridden, because the bus's guarantees depend on them.
const FIXED: [&str; 12] = [
    "acks",
    "auto.offset.reset",
    "bootstrap.servers",
    "enable.auto.commit",
    "enable.auto.offset.store",
    "enable.idempotence",
    "enable.partition.eof",
    "group.id",
    "metadata.broker.list",
    "partition.assignment.strategy",
    "request.required.acks",
    "transactional.id",
];

fn refused(what: impl std::fmt::Display) -> PortError {
    PortError::terminal("the Kafka URL", format!("{what}: {FORM}"))
}

impl KafkaSettings {
    /// Parses the URL. Errors never include a value, since it may be a password.
    pub(super) fn parse(url: &str) -> PortResult<Self> {
        let url = ServerUrl::parse(url).map_err(refused)?;
        if url.scheme != "kafka" {
            return Err(refused("it does not begin with kafka://"));
        }
        if url.hosts.split(',').any(str::is_empty) || !matches!(url.path, "" | "/") {
            return Err(refused("it names no broker, or one of them is empty"));
        }

        let mut settings = Self {
            brokers: url.hosts.to_owned(),
            partitions: 1,
            // -1 leaves the replication factor to the broker.
            replication: -1,
            key: PartitionKey::Conversation,
            native: Vec::new(),
        };
        if let Some(user) = url.user {
            settings.log_in(user, url.password.unwrap_or_default());
        }
        for (name, value) in url.pairs() {
            settings.set(&percent_decoded(name), percent_decoded(value))?;
        }
        settings.check_tls()?;
        Ok(settings)
    }

    /// Refuses a setting for TLS on a connection without it, which the client library would ignore.
    fn check_tls(&self) -> PortResult<()> {
        let uses_tls = self
            .native
            .iter()
            .rfind(|(name, _)| name == "security.protocol")
            .is_some_and(|(name, value)| needs_tls(name, value));
        match self.native.iter().find(|(name, _)| name.contains("ssl.")) {
            Some((name, _)) if !uses_tls => Err(refused(format_args!(
                "{name} has no effect without security.protocol=SSL or SASL_SSL"
            ))),
            _ => Ok(()),
        }
    }

    fn log_in(&mut self, name: &str, password: &str) {
        self.native.extend([
            ("security.protocol".to_owned(), "SASL_PLAINTEXT".to_owned()),
            ("sasl.mechanism".to_owned(), "PLAIN".to_owned()),
            ("sasl.username".to_owned(), percent_decoded(name)),
            ("sasl.password".to_owned(), percent_decoded(password)),
        ]);
    }

    /// Applies one setting from the URL. Any that is not Parlor's own is passed on to the client library.
    fn set(&mut self, name: &str, value: String) -> PortResult<()> {
        match name {
            "partitions" => self.partitions = parse_count(name, &value, PARTITIONS_MAX)?,
            "replication" => self.replication = parse_count(name, &value, i32::from(i16::MAX))?,
            "key" => {
                self.key = match value.as_str() {
                    "conversation" => PartitionKey::Conversation,
                    "inbox" => PartitionKey::Inbox,
                    _ => return Err(refused("key must be conversation or inbox")),
                }
            }
            fixed if FIXED.contains(&fixed) => {
                return Err(refused(format_args!(
                    "{fixed} can't be set, because Parlor's guarantees depend on it"
                )));
            }
            secret if !cfg!(feature = "kafka-tls") && needs_tls(secret, &value) => {
                return Err(refused(format_args!(
                    "{secret} needs TLS, and this program was built without it for Kafka: build it \
                     with '--features kafka-tls', which needs OpenSSL's headers"
                )));
            }
            _ => self.native.push((name.to_owned(), value)),
        }
        Ok(())
    }

    /// The configuration common to all clients.
    fn client(&self) -> ClientConfig {
        let mut config = ClientConfig::new();
        config
            .set("bootstrap.servers", &self.brokers)
            .set("client.id", "parlor")
            .set("reconnect.backoff.ms", "50")
            .set("reconnect.backoff.max.ms", "2000")
            .set("socket.keepalive.enable", "true")
            .set("socket.connection.setup.timeout.ms", "5000")
            .set("topic.metadata.refresh.interval.ms", "30000")
            .set("topic.metadata.propagation.max.ms", "5000")
            .set("log_level", "3");
        // A statically linked OpenSSL looks for certificates only in /usr/local/ssl.
        if cfg!(feature = "kafka-tls") && !self.has_own_authorities() {
            config.set("ssl.ca.location", "probe");
        }
        config
    }

    /// Whether the URL or the environment says where the certificates of authorities are.
    fn has_own_authorities(&self) -> bool {
        self.native
            .iter()
            .any(|(name, _)| name.starts_with("ssl.ca."))
            || ["SSL_CERT_FILE", "SSL_CERT_DIR"]
                .iter()
                .any(|name| std::env::var_os(name).is_some())
    }

    /// Applies the URL's own settings, which override the defaults in `config`.
    fn with_url_settings(&self, mut config: ClientConfig) -> ClientConfig {
        for (name, value) in &self.native {
            config.set(name, value);
        }
        config
    }

    pub(super) fn producer(&self, timeout: Duration) -> ClientConfig {
        let mut config = self.client();
        config
            .set("enable.idempotence", "true")
            .set("acks", "all")
            // Records sent while a request is in flight are batched into the next one anyway.
            .set("linger.ms", "0")
            .set("message.timeout.ms", timeout.as_millis().to_string());
        self.with_url_settings(config)
    }

    pub(super) fn admin(&self) -> ClientConfig {
        self.with_url_settings(self.client())
    }

    pub(super) fn consumer(&self, group: &str) -> ClientConfig {
        let mut config = self.client();
        config
            .set("group.id", group)
            .set("enable.auto.commit", "false")
            .set("enable.auto.offset.store", "false")
            .set("auto.offset.reset", "earliest")
            .set("partition.assignment.strategy", "cooperative-sticky")
            .set("session.timeout.ms", "10000")
            .set("heartbeat.interval.ms", "500")
            .set("fetch.wait.max.ms", "100")
            .set("fetch.error.backoff.ms", "50")
            .set("queued.min.messages", "2000")
            .set("queued.max.messages.kbytes", "16384");
        self.with_url_settings(config)
    }

    /// Configuration for a client that assigns itself partitions and reads them to the end.
    pub(super) fn reader(&self) -> ClientConfig {
        let mut config = self.consumer("parlor-reader");
        config.set("enable.partition.eof", "true");
        config.set("fetch.wait.max.ms", "10");
        config
    }
}

fn parse_count(name: &str, value: &str, max: i32) -> PortResult<i32> {
    value
        .parse()
        .ok()
        .filter(|count| (1..=max).contains(count))
        .ok_or_else(|| refused(format_args!("{name} must be a number from 1 to {max}")))
}

/// True for settings that librdkafka only supports when built with OpenSSL.
fn needs_tls(name: &str, value: &str) -> bool {
    name.starts_with("ssl.")
        || (name == "security.protocol" && value.to_ascii_uppercase().ends_with("SSL"))
        || (name.starts_with("sasl.mechanism") && value.to_ascii_uppercase().starts_with("SCRAM"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_are_read_and_passed_on() {
        let url = "kafka://a:1,b:2?partitions=6&replication=3&key=inbox\
                   &security.protocol=SASL_PLAINTEXT&client.rack=%2Fa/1";
        let settings = KafkaSettings::parse(url).unwrap();
        assert_eq!(settings.brokers, "a:1,b:2");
        assert_eq!((settings.partitions, settings.replication), (6, 3));
        assert_eq!(settings.key, PartitionKey::Inbox);
        for config in [
            settings.admin(),
            settings.consumer("g"),
            settings.producer(Duration::from_secs(1)),
        ] {
            assert_eq!(config.get("security.protocol"), Some("SASL_PLAINTEXT"));
            assert_eq!(config.get("client.rack"), Some("/a/1"));
        }
    }

    #[test]
    fn credentials_in_the_url_enable_sasl() {
        let url = "kafka://harry:p%40ss@h:1?sasl.mechanism=OAUTHBEARER";
        let config = KafkaSettings::parse(url).unwrap().admin();
        assert_eq!(config.get("sasl.username"), Some("harry"));
        assert_eq!(config.get("sasl.password"), Some("p@ss"));
        assert_eq!(config.get("security.protocol"), Some("SASL_PLAINTEXT"));
        assert_eq!(config.get("sasl.mechanism"), Some("OAUTHBEARER"));
    }

    #[test]
    fn tls_settings_are_refused_with_a_remedy_in_a_build_without_tls() {
        for setting in [
            "security.protocol=SSL",
            "security.protocol=sasl_ssl",
            "ssl.ca.location=/etc/ca.pem&security.protocol=SSL",
            "sasl.mechanism=SCRAM-SHA-512",
        ] {
            let read = KafkaSettings::parse(&format!("kafka://h:1?{setting}"));
            assert_eq!(read.is_ok(), cfg!(feature = "kafka-tls"), "{setting}");
            if let Err(error) = read {
                assert!(
                    error.to_string().contains("--features kafka-tls"),
                    "{error}"
                );
            }
        }
    }

    #[test]
    fn an_invalid_url_is_a_terminal_error_that_shows_no_value() {
        for url in [
            "amqp://u:hunter2@h",
            "kafka://u:x?hunter2@h",
            "kafka://",
            "kafka://u:hunter2@",
            "kafka://a:1,,b:2",
            "kafka://h:1?partitions=hunter2",
            "kafka://h:1?partitions=0",
            "kafka://h:1?key=hunter2",
            "kafka://h:1?acks=hunter2",
            "kafka://u:p@h:1?ssl.ca.location=hunter2",
        ] {
            let error = KafkaSettings::parse(url).unwrap_err();
            assert!(!error.is_retryable(), "{url}");
            assert!(error.to_string().contains("kafka://host"), "{error}");
            assert!(!error.to_string().contains("hunter2"), "{error}");
        }
    }
}
