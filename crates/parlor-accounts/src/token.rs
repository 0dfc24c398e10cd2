//! Access tokens: JSON Web Tokens (RFC 7519) signed with Ed25519 (RFC 8037), and nothing else.

use super::jwt::{TokenError, UnverifiedToken};
use super::key::SigningKey;
use super::{SignedInPerson, crypto};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use chrono::{DateTime, TimeDelta, Utc};
use jsonwebtoken::{Algorithm, DecodingKey, Header};
use parlor_model::AccountId;
use parlor_model::people::account::{Account, AccountRole, Username};
use parlor_ports::accounts::PublicKey;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::sync::Arc;
use uuid::Uuid;

pub const ISSUER: &str = "parlor";
pub const AUDIENCE: &str = "parlor";
const TOKEN_BYTES_MAX: usize = 2_048;
const ALGORITHM: Algorithm = Algorithm::EdDSA;
/// How far ahead another machine's clock may be.
const CLOCK_SKEW_MAX: TimeDelta = TimeDelta::seconds(60);

/// The contents of a valid token.
#[derive(Debug, PartialEq, Eq)]
pub struct VerifiedToken {
    pub person: SignedInPerson,
    pub ends_at: DateTime<Utc>,
}

#[derive(Serialize, Deserialize)]
struct Claims {
    iss: String,
    aud: String,
    sub: AccountId,
    username: Username,
    role: AccountRole,
    iat: i64,
    exp: i64,
    jti: Uuid,
    /// The sign-in that it was issued for.
    sid: Uuid,
}

/// Issues access tokens. Holds the private key.
pub struct Signer {
    pub(super) key: SigningKey,
    header: Header,
    life: TimeDelta,
}

impl Signer {
    /// A signer that uses this key, for tokens that are valid for `life`.
    pub fn new(key: SigningKey, life: TimeDelta) -> Self {
        crypto::install();
        Self {
            header: Header {
                kid: Some(key_id(key.public())),
                ..Header::new(ALGORITHM)
            },
            key,
            life,
        }
    }

    pub fn public(&self) -> PublicKey {
        self.key.public()
    }

    /// Issues a token with this `id` for an account that signed in with this grant.
    pub fn sign(&self, account: &Account, grant: Uuid, id: Uuid, now: DateTime<Utc>) -> String {
        let claims = Claims {
            iss: ISSUER.to_owned(),
            aud: AUDIENCE.to_owned(),
            sub: account.id,
            username: account.username.clone(),
            role: account.role,
            iat: now.timestamp(),
            exp: (now + self.life).timestamp(),
            jti: id,
            sid: grant,
        };
        jsonwebtoken::encode(&self.header, &claims, &self.key.private)
            .expect("the key was checked when it was read")
    }
}

/// Checks access tokens, by public keys alone. Cheap to clone.
#[derive(Clone, Default)]
pub struct Verifier {
    keys: Arc<[(String, PublicKey)]>,
}

impl Verifier {
    /// Trusts these keys.
    pub fn of(keys: &[PublicKey]) -> Self {
        let keys = keys.iter().map(|key| (key_id(*key), *key));
        Self {
            keys: keys.collect(),
        }
    }

    /// Verifies that a token is valid at `now`, and returns its contents.
    pub fn read(&self, token: &str, now: DateTime<Utc>) -> Result<VerifiedToken, TokenError> {
        let token = UnverifiedToken::parse(token, TOKEN_BYTES_MAX)?;
        if token.algorithm() != Some(ALGORITHM) {
            return Err(TokenError::WrongAlgorithm);
        }
        let key = self.key(token.key_id())?;
        if !token.is_signed_by(&DecodingKey::from_ed_der(&key.0)) {
            return Err(TokenError::WrongSignature);
        }
        token.claims::<Claims>()?.read(now)
    }

    fn key(&self, id: Option<&str>) -> Result<PublicKey, TokenError> {
        let id = id.ok_or(TokenError::UnknownKey)?;
        self.keys
            .iter()
            .find(|(known, _)| known == id)
            .map(|(_, key)| *key)
            .ok_or(TokenError::UnknownKey)
    }
}

impl Claims {
    fn read(self, now: DateTime<Utc>) -> Result<VerifiedToken, TokenError> {
        let issued_at = DateTime::from_timestamp(self.iat, 0).ok_or(TokenError::NotForUs)?;
        let ends_at = DateTime::from_timestamp(self.exp, 0).ok_or(TokenError::NotForUs)?;
        if self.iss != ISSUER || self.aud != AUDIENCE || issued_at > now + CLOCK_SKEW_MAX {
            return Err(TokenError::NotForUs);
        }
        if ends_at <= now {
            return Err(TokenError::Expired);
        }
        Ok(VerifiedToken {
            person: SignedInPerson {
                account: self.sub,
                username: self.username,
                role: self.role,
                sign_in: self.sid,
                expires_at: ends_at,
                name: None,
                key_generation: None,
            },
            ends_at,
        })
    }
}

/// The keys as a JSON Web Key Set (RFC 7517).
pub fn key_set(keys: &[PublicKey]) -> Value {
    let keys: Vec<_> = keys
        .iter()
        .map(|key| {
            json!({
                "kty": "OKP",
                "crv": "Ed25519",
                "x": URL_SAFE_NO_PAD.encode(key.0),
                "kid": key_id(*key),
                "use": "sig",
                "alg": ALGORITHM,
            })
        })
        .collect();
    json!({ "keys": keys })
}

/// A key's id: its thumbprint (RFC 7638).
fn key_id(key: PublicKey) -> String {
    let x = URL_SAFE_NO_PAD.encode(key.0);
    let text = format!(r#"{{"crv":"Ed25519","kty":"OKP","x":"{x}"}}"#);
    URL_SAFE_NO_PAD.encode(Sha256::digest(text.as_bytes()))
}

#[cfg(test)]
mod tests;
