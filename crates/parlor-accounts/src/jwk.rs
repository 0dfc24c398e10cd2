//! An issuer's public keys (RFC 7517).

use super::jwt::UnverifiedToken;
use jsonwebtoken::jwk::{Jwk, KeyAlgorithm, PublicKeyUse};
use jsonwebtoken::{AlgorithmFamily, DecodingKey};
use serde_json::Value;

pub(super) struct IssuerKey {
    id: Option<String>,
    /// The only algorithm that the key may be used with, if it names one.
    algorithm: Option<KeyAlgorithm>,
    key: DecodingKey,
}

impl IssuerKey {
    /// Parses a key. Returns `None` if it can't be used to verify signatures.
    pub(super) fn of(mut json: Value) -> Option<Self> {
        // Some issuers pad their numbers.
        for name in ["n", "e", "x", "y"] {
            if let Some(Value::String(number)) = json.get_mut(name) {
                number.truncate(number.trim_end_matches('=').len());
            }
        }

        let jwk: Jwk = serde_json::from_value(json).ok()?;
        let key = DecodingKey::from_jwk(&jwk).ok()?;
        // Ed25519 has one algorithm, under two names.
        let algorithm = jwk
            .common
            .key_algorithm
            .filter(|_| key.family() != AlgorithmFamily::Ed);

        let is_for_signatures = matches!(
            jwk.common.public_key_use,
            None | Some(PublicKeyUse::Signature)
        );
        is_for_signatures.then_some(Self {
            id: jwk.common.key_id,
            algorithm,
            key,
        })
    }

    /// True if a token with this key id, or with none, may refer to this key.
    pub(super) fn is_named(&self, id: Option<&str>) -> bool {
        id.is_none() || self.id.as_deref() == id
    }

    pub(super) fn has_signed(&self, token: &UnverifiedToken<'_>) -> bool {
        self.is_named(token.key_id())
            && (self.algorithm.is_none() || self.algorithm == token.algorithm().map(Into::into))
            && token.is_signed_by(&self.key)
    }
}
