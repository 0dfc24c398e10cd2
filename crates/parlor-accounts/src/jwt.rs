//! Reading a JSON Web Token, ours or an issuer's.
//!
//! `jsonwebtoken::decode` is unsuitable: it reads the machine's clock, and rejects both padding and the algorithm name
//! `Ed25519` (RFC 9864), which issuers use.

use super::crypto;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey};
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};

/// Why a token is invalid. For the log and for tests; a caller only learns whether it has expired.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    #[error("it is not a token")]
    Malformed,
    /// It names an algorithm other than `EdDSA` or `Ed25519`, or none.
    #[error("it is signed with another algorithm")]
    WrongAlgorithm,
    #[error("its key is not known")]
    UnknownKey,
    #[error("its signature is wrong")]
    WrongSignature,
    /// It has the wrong issuer or audience, or is not valid yet.
    #[error("it is not for this server")]
    NotForUs,
    #[error("it has expired")]
    Expired,
}

#[derive(Deserialize)]
struct JwtHeader {
    alg: String,
    kid: Option<String>,
    /// Extensions that a verifier must understand. None are supported.
    crit: Option<IgnoredAny>,
}

/// A token that is parsed but not yet verified.
pub(super) struct UnverifiedToken<'t> {
    header: JwtHeader,
    claims: &'t str,
    signed: &'t str,
    signature: &'t str,
}

impl<'t> UnverifiedToken<'t> {
    pub(super) fn parse(token: &'t str, bytes_max: usize) -> Result<Self, TokenError> {
        let (signed, signature) = token.rsplit_once('.').ok_or(TokenError::Malformed)?;
        let (header, claims) = signed.split_once('.').ok_or(TokenError::Malformed)?;
        if token.len() > bytes_max || claims.contains('.') {
            return Err(TokenError::Malformed);
        }
        Ok(Self {
            header: decode(header)?,
            claims,
            signed,
            signature: signature.trim_end_matches('='),
        })
    }

    pub(super) fn key_id(&self) -> Option<&str> {
        self.header.kid.as_deref()
    }

    /// Header and claims, as they were sent.
    pub(super) fn signed_part(&self) -> &str {
        self.signed
    }

    /// The token's algorithm; `None` unless it is a public-key algorithm and the token needs no extensions.
    pub(super) fn algorithm(&self) -> Option<Algorithm> {
        let algorithm = match self.header.alg.as_str() {
            "Ed25519" => Algorithm::EdDSA,
            name => name.parse().ok()?,
        };
        (algorithm.family() != AlgorithmFamily::Hmac && self.header.crit.is_none())
            .then_some(algorithm)
    }

    pub(super) fn claims<T: DeserializeOwned>(&self) -> Result<T, TokenError> {
        decode(self.claims)
    }

    pub(super) fn is_signed_by(&self, key: &DecodingKey) -> bool {
        crypto::install();
        self.algorithm().is_some_and(|algorithm| {
            jsonwebtoken::crypto::verify(self.signature, self.signed.as_bytes(), key, algorithm)
                .unwrap_or(false)
        })
    }
}

fn decode<T: DeserializeOwned>(part: &str) -> Result<T, TokenError> {
    let json = URL_SAFE_NO_PAD
        .decode(part.trim_end_matches('='))
        .map_err(|_| TokenError::Malformed)?;
    serde_json::from_slice(&json).map_err(|_| TokenError::Malformed)
}
