//! Tokens from an identity provider that the operator configures (`OpenID` Connect, or any issuer with a key set).
//!
//! Only the configured URLs, and the one named in the issuer's discovery document, are ever fetched: a token never
//! determines where its key comes from.

use super::jwk::{Jwk, decode};
use crate::problem::Problem;
use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::Value;
use std::sync::Arc;
use std::time::{Duration, Instant};
use uuid::Uuid;

const TOKEN_BYTES_MAX: usize = 16 << 10;
const DOCUMENT_BYTES_MAX: usize = 1 << 20;
const FETCH_TIME_MAX: Duration = Duration::from_secs(5);
/// How long keys are cached, and the minimum interval between fetches for an unknown key.
const KEYS_CACHED_FOR: Duration = Duration::from_secs(600);
const KEY_FETCH_INTERVAL: Duration = Duration::from_secs(2);
/// How far ahead the issuer's clock may be.
const CLOCKS_APART_MAX: TimeDelta = TimeDelta::seconds(60);

/// The operator's settings for an issuer.
#[derive(Debug, Clone)]
pub struct IssuerOptions {
    /// The `iss` of its tokens, and the base URL of its discovery document.
    pub url: String,
    /// The URL of its keys, which replaces discovery.
    pub jwks_url: Option<String>,
    /// The `aud` claim of tokens meant for this server.
    pub audience: String,
    pub name_claim: String,
}

/// Checks the tokens of an issuer. Cheap to clone; all clones share its keys.
#[derive(Clone)]
pub struct Issuer(Arc<IssuerState>);

struct IssuerState {
    options: IssuerOptions,
    client: reqwest::Client,
    keys: Mutex<Option<(Instant, Arc<[Jwk]>)>>,
    /// Locked while keys are fetched; holds the time of the last attempt.
    fetched_at: tokio::sync::Mutex<Option<Instant>>,
}

/// The claims of a valid token.
pub(super) struct IssuedClaims {
    pub(super) issuer: String,
    pub(super) subject: String,
    pub(super) name: Option<String>,
    /// Derived from the signed part of the token.
    pub(super) token_id: Uuid,
    pub(super) ends_at: DateTime<Utc>,
}

#[derive(Deserialize)]
struct IssuedHeader {
    alg: String,
    kid: Option<String>,
    crit: Option<Value>,
}

impl Issuer {
    /// Creates the issuer without making any requests.
    pub fn new(options: IssuerOptions) -> Result<Self, String> {
        let (setting, url) = match &options.jwks_url {
            Some(url) => ("jwks_url", url),
            None => ("url", &options.url),
        };
        if !reqwest::Url::parse(url).is_ok_and(|url| matches!(url.scheme(), "http" | "https")) {
            return Err(format!(
                "setting 'issuer.{setting}': '{url}' is not a URL: write https://host/path"
            ));
        }
        if options.url == super::ISSUER {
            return Err(
                "setting 'issuer.url': this is the name of the server's own tokens: choose another"
                    .to_owned(),
            );
        }
        let client = reqwest::Client::builder()
            .timeout(FETCH_TIME_MAX)
            .redirect(reqwest::redirect::Policy::none());
        let client = client
            .build()
            .map_err(|error| format!("can't create an HTTP client for the issuer: {error}"))?;
        Ok(Self(Arc::new(IssuerState {
            options,
            client,
            keys: Mutex::default(),
            fetched_at: tokio::sync::Mutex::default(),
        })))
    }

    /// Verifies a token and returns its claims; `None` if it does not claim to be from this issuer.
    pub(super) async fn read(
        &self,
        token: &str,
        now: DateTime<Utc>,
    ) -> Result<Option<IssuedClaims>, Problem> {
        let Some((header, claims, signed, signature)) = parts(token) else {
            return Ok(None);
        };
        let options = &self.0.options;
        let issuer = options.url.trim_end_matches('/');
        let named_issuer = claims["iss"].as_str();
        if named_issuer.is_none_or(|named| named.trim_end_matches('/') != issuer) {
            return Ok(None);
        }
        let id = header.kid.as_deref();
        let keys = self.keys(id).await?;
        let mut named = keys.iter().filter(|key| key.is_named(id));
        if header.crit.is_some()
            || !named.any(|key| key.has_signed(&header.alg, signed.as_bytes(), &signature))
        {
            let why = "is not signed by a key of its issuer: sign in again";
            return Err(refused(why));
        }
        let is_ours = |audience: &Value| *audience == options.audience;
        let is_for_us = match &claims["aud"] {
            Value::Array(audiences) => audiences.iter().any(is_ours),
            audience => is_ours(audience),
        };
        if !is_for_us {
            let why = "is not for the audience in the setting 'issuer.audience'";
            return Err(refused(why));
        }
        let ends_at =
            time(&claims["exp"]).ok_or_else(|| refused("has no 'exp': it must expire"))?;
        if ends_at <= now {
            return Err(super::invalid_token(true));
        }
        if time(&claims["nbf"]).is_some_and(|begins_at| begins_at > now + CLOCKS_APART_MAX) {
            let why = "is not valid yet: compare the clocks of issuer and server";
            return Err(refused(why));
        }
        let subject = claims["sub"].as_str().filter(|subject| !subject.is_empty());
        let subject = subject.ok_or_else(|| refused("has no 'sub': it must name its user"))?;
        let nested = || options.name_claim.split('.').try_fold(&claims, Value::get);
        let name = claims.get(&options.name_claim).or_else(nested);
        Ok(Some(IssuedClaims {
            issuer: issuer.to_owned(),
            subject: subject.to_owned(),
            name: name.and_then(Value::as_str).map(str::to_owned),
            token_id: Uuid::new_v5(&Uuid::NAMESPACE_OID, signed.as_bytes()),
            ends_at,
        }))
    }

    /// The issuer's keys, refetched if they are stale or lack this id. While the issuer is unavailable, the last
    /// known keys are used.
    async fn keys(&self, id: Option<&str>) -> Result<Arc<[Jwk]>, Problem> {
        let known = || self.0.keys.lock().clone();
        let usable = known().filter(|(_, keys)| keys.iter().any(|key| key.is_named(id)));
        let mut fetched_at = match (usable, self.0.fetched_at.try_lock()) {
            (Some((read_at, keys)), _) if read_at.elapsed() < KEYS_CACHED_FOR => return Ok(keys),
            (Some((_, keys)), Err(_)) => return Ok(keys),
            (_, Ok(fetched_at)) => fetched_at,
            (None, Err(_)) => self.0.fetched_at.lock().await,
        };
        if fetched_at.is_none_or(|at| at.elapsed() >= KEY_FETCH_INTERVAL) {
            match self.fetch_keys().await {
                Ok(keys) => *self.0.keys.lock() = Some((Instant::now(), keys)),
                Err(error) => tracing::warn!(
                    error,
                    "the issuer's keys can't be read: check the settings in [issuer]"
                ),
            }
            *fetched_at = Some(Instant::now());
        }
        let detail = "the keys of the token's issuer can't be read; the server's log says why";
        let (_, keys) = known().ok_or_else(|| Problem::unavailable(detail))?;
        Ok(keys)
    }

    async fn fetch_keys(&self) -> Result<Arc<[Jwk]>, String> {
        let options = &self.0.options;
        let url = if let Some(url) = &options.jwks_url {
            url.clone()
        } else {
            let base = options.url.trim_end_matches('/');
            let at = format!("{base}/.well-known/openid-configuration");
            let url = self.fetch(&at).await?["jwks_uri"]
                .as_str()
                .map(str::to_owned);
            url.ok_or_else(|| format!("{at} names no 'jwks_uri'"))?
        };
        let set = self.fetch(&url).await?;
        let keys = set["keys"].as_array();
        let keys = keys.ok_or_else(|| format!("{url} has no 'keys'"))?;
        let usable = keys.iter().filter_map(|key| Jwk::deserialize(key).ok());
        Ok(usable.collect())
    }

    async fn fetch(&self, url: &str) -> Result<Value, String> {
        let answer = self.0.client.get(url).send().await;
        let mut answer = answer.map_err(|error| error.to_string())?;
        if !answer.status().is_success() {
            return Err(format!("{url} answers {}", answer.status()));
        }
        let mut body = Vec::new();
        while let Some(chunk) = answer.chunk().await.map_err(|error| error.to_string())? {
            body.extend_from_slice(&chunk);
            if body.len() > DOCUMENT_BYTES_MAX {
                return Err(format!("{url} has more than {DOCUMENT_BYTES_MAX} bytes"));
            }
        }
        serde_json::from_slice(&body).map_err(|error| format!("{url} is not JSON: {error}"))
    }
}

/// Splits a token into header, claims, signed part and signature, without verifying anything.
fn parts(token: &str) -> Option<(IssuedHeader, Value, &str, Vec<u8>)> {
    let (signed, signature) = token
        .rsplit_once('.')
        .filter(|_| token.len() <= TOKEN_BYTES_MAX)?;
    let (header, claims) = signed.split_once('.')?;
    let header = serde_json::from_slice(&decode(header)?).ok()?;
    let claims = serde_json::from_slice(&decode(claims)?).ok()?;
    Some((header, claims, signed, decode(signature)?))
}

#[expect(
    clippy::cast_possible_truncation,
    reason = "parts of a second make no difference"
)]
fn time(claim: &Value) -> Option<DateTime<Utc>> {
    DateTime::from_timestamp(claim.as_f64()? as i64, 0)
}

fn refused(why: &str) -> Problem {
    super::refused_token(&format!("the access token {why}"))
}
