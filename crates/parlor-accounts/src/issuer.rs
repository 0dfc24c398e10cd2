//! Tokens from an identity provider that the operator configures (`OpenID` Connect, or any issuer with a key set).
//!
//! Only the configured URLs, and the one named in the issuer's discovery document, are ever fetched: a token never
//! determines where its key comes from.

use super::jwk::IssuerKey;
use super::jwt::UnverifiedToken;
use crate::AccountError;
use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::process::http::USER_AGENT;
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
const CLOCK_SKEW_MAX: TimeDelta = TimeDelta::seconds(60);
/// Claims that stay the same when a token is renewed, the most precise first: the standard claim, Cognito's, that of
/// older Keycloak versions, and the time of signing in.
const SESSION_CLAIMS: [&str; 4] = ["sid", "origin_jti", "session_state", "auth_time"];

/// The operator's settings for an issuer.
#[derive(Debug, Clone)]
pub struct IssuerOptions {
    /// The `iss` of its tokens, and the base URL of its discovery document.
    pub url: String,
    /// The URL of its keys, which replaces discovery.
    pub jwks_url: Option<String>,
    /// A token that is meant for this server has one of these in `audience_claim`.
    pub audiences: Vec<String>,
    pub audience_claim: String,
    /// The claim that the tokens of one sign-in have in common, if it is not one of the usual ones.
    pub session_claim: Option<String>,
    pub name_claim: String,
}

/// Checks the tokens of an issuer. Cheap to clone; all clones share its keys.
#[derive(Clone)]
pub struct Issuer(Arc<IssuerState>);

struct IssuerState {
    options: IssuerOptions,
    client: reqwest::Client,
    keys: Mutex<Option<(Instant, Arc<[IssuerKey]>)>>,
    /// Locked while keys are fetched; holds the time of the last attempt.
    fetched_at: tokio::sync::Mutex<Option<Instant>>,
}

/// The claims of a valid token.
pub(super) struct IssuedClaims {
    pub(super) issuer: String,
    pub(super) subject: String,
    pub(super) name: Option<String>,
    /// Derived from the issuer's session; `None` if the token names none.
    pub(super) session: Option<Uuid>,
    /// Derived from the signed part of the token.
    pub(super) token_id: Uuid,
    pub(super) ends_at: DateTime<Utc>,
}

impl IssuerOptions {
    fn check_audience(&self, claims: &Value) -> Result<(), AccountError> {
        if self.names_our_audience(claims, &self.audience_claim) {
            return Ok(());
        }

        let why = "is not for the audience in the setting 'issuer.audience'";
        let other_claim = ["aud", "azp", "client_id"]
            .into_iter()
            .find(|name| self.names_our_audience(claims, name));
        Err(match other_claim {
            Some(name) => refused(&format!(
                "{why}, unless 'issuer.audience_claim' is set to '{name}'"
            )),
            None => refused(why),
        })
    }

    /// True if the claim `name`, which may be one value or a list, has one of the configured audiences.
    fn names_our_audience(&self, claims: &Value, name: &str) -> bool {
        let audiences = match claim(claims, name) {
            Some(Value::Array(several)) => several.as_slice(),
            Some(single) => std::slice::from_ref(single),
            None => return false,
        };
        audiences
            .iter()
            .any(|audience| self.audiences.iter().any(|ours| audience == ours))
    }

    fn session<'c>(&self, claims: &'c Value) -> Option<&'c Value> {
        self.session_claim
            .as_deref()
            .into_iter()
            .chain(SESSION_CLAIMS)
            .find_map(|name| claim(claims, name))
    }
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
            .user_agent(USER_AGENT)
            .timeout(FETCH_TIME_MAX)
            .redirect(reqwest::redirect::Policy::none())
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
    ) -> Result<Option<IssuedClaims>, AccountError> {
        let Ok(token) = UnverifiedToken::parse(token, TOKEN_BYTES_MAX) else {
            return Ok(None);
        };
        let claims: Value = token.claims().unwrap_or_default();
        let options = &self.0.options;
        let issuer = options.url.trim_end_matches('/');
        let named_issuer = claims["iss"].as_str();
        if named_issuer.is_none_or(|named| named.trim_end_matches('/') != issuer) {
            return Ok(None);
        }

        let keys = self.keys(token.key_id()).await?;
        if !keys.iter().any(|key| key.has_signed(&token)) {
            let why = "is not signed by a key of its issuer: sign in again";
            return Err(refused(why));
        }

        options.check_audience(&claims)?;
        let ends_at = check_validity(&claims, now)?;

        let subject = claims["sub"]
            .as_str()
            .filter(|subject| !subject.is_empty())
            .ok_or_else(|| refused("has no 'sub': it must name its user"))?;
        let name = claim(&claims, &options.name_claim);
        let session = options.session(&claims);
        Ok(Some(IssuedClaims {
            issuer: issuer.to_owned(),
            subject: subject.to_owned(),
            name: name.and_then(Value::as_str).map(str::to_owned),
            session: session.map(|session| derive_id(&format!("{issuer}\n{subject}\n{session}"))),
            token_id: derive_id(token.signed_part()),
            ends_at,
        }))
    }

    /// The issuer's keys, refetched if they are stale or lack this id. While the issuer is unavailable, the last
    /// known keys are used.
    async fn keys(&self, id: Option<&str>) -> Result<Arc<[IssuerKey]>, AccountError> {
        let cached = self.0.keys.lock().clone();
        let usable = cached.filter(|(_, keys)| keys.iter().any(|key| key.is_named(id)));
        let mut fetched_at = match (usable, self.0.fetched_at.try_lock()) {
            (Some((read_at, keys)), _) if read_at.elapsed() < KEYS_CACHED_FOR => return Ok(keys),
            // Another caller is fetching, and the stale keys serve meanwhile.
            (Some((_, keys)), Err(_)) => return Ok(keys),
            (_, Ok(fetched_at)) => fetched_at,
            // Another caller is fetching, and no cached key fits, so this one has to wait.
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
        let cached = self.0.keys.lock().clone();
        let (_, keys) = cached.ok_or(AccountError::Unavailable(detail))?;
        Ok(keys)
    }

    async fn fetch_keys(&self) -> Result<Arc<[IssuerKey]>, String> {
        let options = &self.0.options;
        let url = if let Some(url) = &options.jwks_url {
            url.clone()
        } else {
            let base = options.url.trim_end_matches('/');
            let at = format!("{base}/.well-known/openid-configuration");
            self.fetch(&at).await?["jwks_uri"]
                .as_str()
                .map(str::to_owned)
                .ok_or_else(|| format!("{at} names no 'jwks_uri'"))?
        };

        let set = self.fetch(&url).await?;
        let keys = set["keys"]
            .as_array()
            .ok_or_else(|| format!("{url} has no 'keys'"))?;
        Ok(keys.iter().cloned().filter_map(IssuerKey::of).collect())
    }

    async fn fetch(&self, url: &str) -> Result<Value, String> {
        let mut answer = self
            .0
            .client
            .get(url)
            .send()
            .await
            .map_err(|error| error.to_string())?;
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

/// Checks that a token with these claims is valid at `now`, and returns when it expires.
fn check_validity(claims: &Value, now: DateTime<Utc>) -> Result<DateTime<Utc>, AccountError> {
    let ends_at = time(&claims["exp"]).ok_or_else(|| refused("has no 'exp': it must expire"))?;
    if ends_at <= now {
        return Err(crate::error::expired_token());
    }
    if time(&claims["nbf"]).is_some_and(|begins_at| begins_at > now + CLOCK_SKEW_MAX) {
        let why = "is not valid yet: compare the clocks of issuer and server";
        return Err(refused(why));
    }
    // Clerk issues such tokens while a person still has a step to complete, such as choosing an organization.
    if claims["sts"] == "pending" {
        return Err(refused(
            "belongs to an unfinished sign-in: complete it at the issuer",
        ));
    }
    Ok(ends_at)
}

fn derive_id(text: &str) -> Uuid {
    Uuid::new_v5(&Uuid::NAMESPACE_OID, text.as_bytes())
}

/// A claim by its name, or by a path with dots.
fn claim<'c>(claims: &'c Value, name: &str) -> Option<&'c Value> {
    claims
        .get(name)
        .or_else(|| name.split('.').try_fold(claims, Value::get))
        .filter(|value| !value.is_null())
}

#[expect(
    clippy::cast_possible_truncation,
    reason = "parts of a second make no difference"
)]
fn time(claim: &Value) -> Option<DateTime<Utc>> {
    DateTime::from_timestamp(claim.as_f64()? as i64, 0)
}

fn refused(why: &str) -> AccountError {
    AccountError::InvalidToken(format!("the access token {why}"))
}
