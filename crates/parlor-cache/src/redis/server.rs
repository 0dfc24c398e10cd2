//! Parsing a Redis address and connecting, with or without TLS. The server is asked whether it is part of a cluster.

use super::PREFIX;
use parlor_model::text::percent_decoded;
use parlor_model::text::server_url::ServerUrl;
use parlor_ports::cache::CALL_TIME_MAX;
use parlor_ports::{PortError, PortResult};
use redis::aio::{ConnectionLike, MultiplexedConnection};
use redis::cluster::ClusterClientBuilder;
use redis::cluster_async::ClusterConnection;
use redis::{
    Client, Cmd, ConnectionInfo, IntoConnectionInfo, Pipeline, RedisFuture, RedisResult,
    TlsCertificates, Value,
};
use std::collections::HashMap;

#[derive(Clone)]
pub(super) struct RedisAddress {
    info: ConnectionInfo,
    /// Custom root certificates, used instead of the well-known ones.
    certificates: Option<TlsCertificates>,
}

/// A connection to one node, or to all of a cluster. Cheap to clone.
#[derive(Clone)]
pub(super) enum RedisConnection {
    One(MultiplexedConnection),
    Cluster(ClusterConnection),
}

impl RedisAddress {
    /// Parses an address. Also returns the key prefix.
    pub(super) fn parse(url: &str) -> PortResult<(Self, String)> {
        let refused = |why: String| {
            let form = "use redis://user:password@host:6379/0, or rediss://.. with TLS";
            PortError::terminal("cache", format!("{why}; {form}"))
        };
        let mut url = ServerUrl::parse(url).map_err(|error| refused(error.to_string()))?;
        url.check_parameters(&["prefix", "protocol", "sslrootcert"])
            .map_err(refused)?;
        let prefix = url
            .take_parameter("prefix")
            .filter(|name| !name.is_empty())
            .map_or_else(|| PREFIX.to_owned(), percent_decoded);
        let certificates_file = url.take_parameter("sslrootcert").map(percent_decoded);

        // The library's error may contain the address, and with it the password.
        let info = url
            .to_string()
            .into_connection_info()
            .map_err(|_| refused("the address can't be understood".to_owned()))?;

        let certificates = certificates_file
            .as_deref()
            .map(certificates_in)
            .transpose()?;
        if url.scheme == "rediss" {
            // A provider that is already installed is kept.
            #[expect(deprecated, reason = "ring is the only cryptography library here")]
            let _ = rustls::crypto::ring::default_provider().install_default();
        } else if certificates.is_some() {
            let remedy = "sslrootcert is for an address that begins with rediss://";
            return Err(PortError::terminal("cache", remedy));
        }
        let server = Self { info, certificates };
        Ok((server, prefix))
    }

    pub(super) async fn connect(&self) -> RedisResult<RedisConnection> {
        let client = match &self.certificates {
            Some(certificates) => Client::build_with_tls(self.info.clone(), certificates.clone())?,
            None => Client::open(self.info.clone())?,
        };
        let mut node = client.get_multiplexed_async_connection().await?;
        if !is_in_cluster(&mut node).await {
            return Ok(RedisConnection::One(node));
        }

        let mut cluster = ClusterClientBuilder::new([self.info.clone()])
            .connection_timeout(CALL_TIME_MAX)
            .response_timeout(CALL_TIME_MAX);
        if let Some(certificates) = &self.certificates {
            cluster = cluster.certs(certificates.clone());
        }
        let cluster = cluster.build()?.get_async_connection().await?;
        Ok(RedisConnection::Cluster(cluster))
    }
}

fn certificates_in(file: &str) -> PortResult<TlsCertificates> {
    let read = std::fs::read(file).map(|pem| {
        parlor_model::files::encoding::skim(&pem)
            .as_bytes()
            .to_vec()
    });
    let root = read.map_err(|error| {
        PortError::terminal(&format!("cache: can't read sslrootcert '{file}'"), error)
    })?;
    Ok(TlsCertificates {
        client_tls: None,
        root_cert: Some(root),
    })
}

/// A command that asks the server to identify itself, without changing anything.
pub(super) fn hello() -> Cmd {
    let mut hello = redis::cmd("HELLO");
    hello.arg(2);
    hello
}

/// Whether the node reports being in a cluster. One that refuses `HELLO` counts as standalone.
async fn is_in_cluster(connection: &mut MultiplexedConnection) -> bool {
    let reply: RedisResult<HashMap<String, Value>> = hello().query_async(connection).await;
    let mode = reply.ok().and_then(|mut reply| reply.remove("mode"));
    matches!(mode, Some(Value::BulkString(mode)) if mode == b"cluster")
}

impl ConnectionLike for RedisConnection {
    fn req_packed_command<'a>(&'a mut self, cmd: &'a Cmd) -> RedisFuture<'a, Value> {
        match self {
            Self::One(one) => one.req_packed_command(cmd),
            Self::Cluster(all) => all.req_packed_command(cmd),
        }
    }

    fn req_packed_commands<'a>(
        &'a mut self,
        cmd: &'a Pipeline,
        offset: usize,
        count: usize,
    ) -> RedisFuture<'a, Vec<Value>> {
        match self {
            Self::One(one) => one.req_packed_commands(cmd, offset, count),
            Self::Cluster(all) => all.req_packed_commands(cmd, offset, count),
        }
    }

    fn get_db(&self) -> i64 {
        match self {
            Self::One(one) => one.get_db(),
            Self::Cluster(all) => all.get_db(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(url: &str) -> String {
        let error = RedisAddress::parse(url).err().expect("it can't be used");
        assert!(!error.is_retryable());
        error.to_string()
    }

    #[test]
    fn an_address_can_set_the_key_prefix() {
        let prefix = |url| RedisAddress::parse(url).unwrap().1;
        assert_eq!(prefix("redis://h/0?prefix=x"), "x");
        assert_eq!(prefix("redis://h/0?protocol=resp3&prefix=x"), "x");
        assert_eq!(prefix("redis://h"), "parlor");
    }

    #[test]
    fn settings_are_percent_decoded_if_they_can_be() {
        let prefix = |url| RedisAddress::parse(url).unwrap().1;
        assert_eq!(prefix("redis://h?prefix=a%26b%3Ac"), "a&b:c");
        assert_eq!(prefix("redis://h?prefix=100%"), "100%");
        assert_eq!(prefix("redis://h?prefix=a+%zz"), "a+%zz");
        let error = refusal("rediss://h?sslrootcert=%2Fno%20where");
        assert!(error.contains("'/no where'"), "{error}");
    }

    #[test]
    fn an_invalid_address_is_reported_without_its_password() {
        let error = refusal("rubbish://user:secret@host");
        assert!(!error.contains("secret"), "{error}");
        let error = refusal("rediss://user:secret@host?sslrootcert=/nowhere");
        assert!(
            !error.contains("secret") && error.contains("/nowhere"),
            "{error}"
        );
        let file = tempfile::NamedTempFile::new().unwrap();
        let plain = format!("redis://host?sslrootcert={}", file.path().display());
        assert!(refusal(&plain).contains("rediss://"));
        assert!(refusal("redis://host?ssl=true").contains("'ssl'"));
        assert!(!refusal("redis://user:42/secret@host").contains("secret"));
    }
}
