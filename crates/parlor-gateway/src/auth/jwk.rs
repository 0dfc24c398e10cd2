//! An issuer's public keys (RFC 7517), and signature verification with them (RFC 7518).

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::signature::{self as scheme, RsaPublicKeyComponents, UnparsedPublicKey};
use serde::Deserialize;

/// A JSON Web Key; missing fields are empty.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Jwk {
    kid: Option<String>,
    kty: String,
    #[serde(rename = "use")]
    purpose: Option<String>,
    alg: Option<String>,
    crv: String,
    n: String,
    e: String,
    x: String,
    y: String,
}

impl Jwk {
    /// True if a token with this key id, or with none, may refer to this key.
    pub(super) fn is_named(&self, id: Option<&str>) -> bool {
        id.is_none() || self.kid.as_deref() == id
    }

    /// True if this key made the signature. The key's type determines the allowed algorithms, which never include
    /// `none` or one that treats the public key as a shared secret.
    pub(super) fn has_signed(&self, algorithm: &str, signed: &[u8], signature: &[u8]) -> bool {
        let is_meant = matches!(self.purpose.as_deref(), None | Some("sig"))
            && (self.kty == "OKP" || self.alg.as_deref().is_none_or(|own| own == algorithm));
        is_meant && self.verify(algorithm, signed, signature).is_some()
    }

    fn verify(&self, algorithm: &str, signed: &[u8], signature: &[u8]) -> Option<()> {
        let rsa = |parameters| {
            let key = RsaPublicKeyComponents {
                n: number(&self.n)?,
                e: number(&self.e)?,
            };
            key.verify(parameters, signed, signature).ok()
        };
        let point = || Some([vec![4], decode(&self.x)?, decode(&self.y)?].concat());
        let curve = |scheme, key: Vec<u8>| {
            UnparsedPublicKey::new(scheme, key)
                .verify(signed, signature)
                .ok()
        };
        match (self.kty.as_str(), self.crv.as_str(), algorithm) {
            ("RSA", _, "RS256") => rsa(&scheme::RSA_PKCS1_2048_8192_SHA256),
            ("RSA", _, "RS384") => rsa(&scheme::RSA_PKCS1_2048_8192_SHA384),
            ("RSA", _, "RS512") => rsa(&scheme::RSA_PKCS1_2048_8192_SHA512),
            ("RSA", _, "PS256") => rsa(&scheme::RSA_PSS_2048_8192_SHA256),
            ("RSA", _, "PS384") => rsa(&scheme::RSA_PSS_2048_8192_SHA384),
            ("RSA", _, "PS512") => rsa(&scheme::RSA_PSS_2048_8192_SHA512),
            ("EC", "P-256", "ES256") => curve(&scheme::ECDSA_P256_SHA256_FIXED, point()?),
            ("EC", "P-384", "ES384") => curve(&scheme::ECDSA_P384_SHA384_FIXED, point()?),
            ("OKP", "Ed25519", "EdDSA" | "Ed25519") => curve(&scheme::ED25519, decode(&self.x)?),
            _ => None,
        }
    }
}

/// Decodes base64url, accepting the padding that some issuers add.
pub(super) fn decode(text: &str) -> Option<Vec<u8>> {
    URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).ok()
}

/// Decodes a number, dropping the leading zero that some issuers add.
fn number(text: &str) -> Option<Vec<u8>> {
    let bytes = decode(text)?.into_iter();
    Some(bytes.skip_while(|byte| *byte == 0).collect())
}
