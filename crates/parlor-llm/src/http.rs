//! The HTTP client for model requests, and its TLS setup.

use std::net::IpAddr;
use std::sync::{Arc, LazyLock};

use reqwest::header::{HeaderMap, HeaderName, HeaderValue};
use reqwest::redirect::Policy;
use reqwest::{RequestBuilder, Response};
use serde::de::DeserializeOwned;

use super::keys::{ProviderKeys, WORKSPACE_HEADER};
use super::options::ClientOptions;
use super::spec::{NamedModel, Provider};

/// The version of Anthropic's API that the requests are written for.
const ANTHROPIC_VERSION: &str = "2023-06-01";

const IDLE_CONNECTIONS_MAX: usize = 256;

/// Installs ring as the process's TLS provider, unless one is already set. A binary calls this at startup: once it
/// links this crate, each of its `reqwest` clients needs a provider.
pub fn install_tls() {
    // An error means that another provider is already set, which works just as well.
    #[expect(deprecated, reason = "ring is the only cryptography library here")]
    let _ = rustls::crypto::ring::default_provider().install_default();
}

/// Why a client can't be created. Never includes a key.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClientBuildError {
    /// The model is `none`.
    #[error("there is no model to ask: the model is 'none'")]
    NoModel,
    /// The provider's official endpoint needs a key, and none is set.
    #[error(
        "{model} needs a key: set {variable} in .env, or {variable}_FILE to a file that holds it"
    )]
    NoKey {
        model: String,
        variable: &'static str,
    },
    /// The provider's official endpoint needs a key, and the one that is set belongs to another address.
    #[error(
        "{model} needs a key, and {variable} belongs to another address: put its key into a variable of its own, and \
         add \"THAT_VARIABLE@{address}\" to the setting llm_keys"
    )]
    KeyOfAnother {
        model: String,
        variable: &'static str,
        address: String,
    },
    /// More models than one process may talk to.
    #[error("{0} models are in use already, which is the limit; name fewer different ones")]
    TooMany(usize),
    #[error("the HTTP client can't be created: {0}")]
    Http(String),
}

/// Builds a client for `model`. The key is a default header marked as sensitive, so higher layers never hold it.
/// Redirects are not followed, so the key can't leak elsewhere, and responses are not decompressed, so a small
/// response stays small.
pub(super) fn client(
    model: &NamedModel,
    keys: &ProviderKeys,
    options: &ClientOptions,
) -> Result<reqwest::Client, ClientBuildError> {
    let tls = tls().map_err(|error| ClientBuildError::Http(error.to_string()))?;
    let mut builder = reqwest::Client::builder()
        .tls_backend_preconfigured(tls)
        .default_headers(headers(model, keys)?)
        .redirect(Policy::none())
        .no_gzip()
        .connect_timeout(options.connect_timeout)
        .tcp_nodelay(true)
        .pool_max_idle_per_host(IDLE_CONNECTIONS_MAX)
        .user_agent(parlor_model::process::http::USER_AGENT);
    if is_loopback(&model.host()) {
        builder = builder.no_proxy();
    }
    builder
        .build()
        .map_err(|error| ClientBuildError::Http(error.to_string()))
}

/// Sends a request and parses the response, which must be JSON of at most `bytes_max` bytes.
pub(super) async fn fetch_json<T: DeserializeOwned>(
    request: RequestBuilder,
    bytes_max: usize,
) -> Result<T, String> {
    let response = request
        .send()
        .await
        .and_then(Response::error_for_status)
        .map_err(without_url)?;
    let body = read_body(response, bytes_max)
        .await
        .map_err(without_url)?
        .ok_or("it is too long")?;
    serde_json::from_slice(&body).map_err(|error| error.to_string())
}

fn without_url(error: reqwest::Error) -> String {
    error.without_url().to_string()
}

/// Reads a response to its end. `None` if it has more than `bytes_max` bytes.
pub(super) async fn read_body(
    mut response: Response,
    bytes_max: usize,
) -> reqwest::Result<Option<Vec<u8>>> {
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        body.extend_from_slice(&chunk);
        if body.len() > bytes_max {
            return Ok(None);
        }
    }
    Ok(Some(body))
}

/// The trusted certificate authorities. As for webhooks, these are the ones in `SSL_CERT_FILE` and `SSL_CERT_DIR`, or
/// else the system's. Mozilla's are added, so that configuring a private authority doesn't lock out the providers, and
/// so that a bare container works without any.
static ROOTS: LazyLock<Arc<rustls::RootCertStore>> = LazyLock::new(|| {
    let mut roots = rustls::RootCertStore {
        roots: webpki_roots::TLS_SERVER_ROOTS.to_vec(),
    };
    let found = rustls_native_certs::load_native_certs();
    for error in found.errors {
        tracing::warn!(%error, "certificate authorities can't be read; check SSL_CERT_FILE and SSL_CERT_DIR");
    }
    roots.add_parsable_certificates(found.certs);
    Arc::new(roots)
});

/// Uses ring, like all of Parlor's connections, rather than the process's default TLS provider.
fn tls() -> Result<rustls::ClientConfig, rustls::Error> {
    #[expect(deprecated, reason = "ring is the only cryptography library here")]
    let provider = rustls::crypto::ring::default_provider();
    let config = rustls::ClientConfig::builder_with_provider(provider.into())
        .with_safe_default_protocol_versions()?
        .with_root_certificates(Arc::clone(&ROOTS))
        .with_no_client_auth();
    Ok(config)
}

/// The headers for every request to `model`: its key in the provider's own form, and Anthropic's version and workspace.
fn headers(model: &NamedModel, keys: &ProviderKeys) -> Result<HeaderMap, ClientBuildError> {
    let provider = model.provider();
    let mut headers = HeaderMap::new();
    if provider == Provider::Anthropic {
        let version = HeaderValue::from_static(ANTHROPIC_VERSION);
        headers.insert("anthropic-version", version);
    }
    if let Some(workspace) = keys.workspace_of(model) {
        let value = HeaderValue::from_str(workspace.as_str()).expect("an ID is printable ASCII");
        headers.insert(WORKSPACE_HEADER, value);
    }

    if let Some(key) = keys.of(model) {
        let (name, text) = match provider {
            Provider::Gemini => ("x-goog-api-key", key.expose().to_owned()),
            Provider::Anthropic => ("x-api-key", key.expose().to_owned()),
            Provider::OpenAi | Provider::Ollama => {
                ("authorization", format!("Bearer {}", key.expose()))
            }
        };
        let mut value = HeaderValue::from_str(&text).map_err(|_| {
            ClientBuildError::Http(
                "the key has characters that are not allowed in a header".to_owned(),
            )
        })?;
        value.set_sensitive(true);
        headers.insert(HeaderName::from_static(name), value);
    }
    Ok(headers)
}

/// True for the local machine, which should not be reached through the environment's proxy.
fn is_loopback(host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.chars().all(|c| c.is_ascii_digit()) => name,
        _ => host,
    };
    let name = name.trim_start_matches('[').trim_end_matches(']');
    name == "localhost" || name.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_machine_is_reached_without_a_proxy() {
        for near in [
            "localhost",
            "localhost:80",
            "127.0.0.1:11434",
            "[::1]:80",
            "[::1]",
        ] {
            assert!(is_loopback(near), "{near}");
        }
        for far in [
            "gpu:8000",
            "api.openai.com",
            "10.0.0.1:80",
            "localhost.example",
        ] {
            assert!(!is_loopback(far), "{far}");
        }
    }
}
