//! A jsonwebtoken crypto provider based on ring, which TLS needs anyway. The crate's own providers would add a second
//! crypto library.

use jsonwebtoken::crypto::{CryptoProvider, JwtSigner, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::{Error, ErrorKind};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind, EncodingKey, signature};
use ring::signature::{self as scheme, Ed25519KeyPair, RsaPublicKeyComponents, UnparsedPublicKey};

static RING: CryptoProvider = CryptoProvider {
    signer_factory: signer,
    verifier_factory: verifier,
    key_utils: KeyUtils::new_unimplemented(),
};

/// Installs the provider; call it before signing or verifying. If a program that embeds Parlor has installed one, that
/// is kept.
pub(super) fn install() {
    if CryptoProvider::try_get_default().is_none() {
        // This only fails if another thread installed a provider first.
        let _ = RING.install_default();
    }
}

struct RingSigner(Ed25519KeyPair);

fn signer(algorithm: &Algorithm, key: &EncodingKey) -> Result<Box<dyn JwtSigner>, Error> {
    if *algorithm != Algorithm::EdDSA {
        return Err(ErrorKind::UnsupportedAlgorithm.into());
    }
    let pair = Ed25519KeyPair::from_pkcs8_maybe_unchecked(key.as_bytes());
    Ok(Box::new(RingSigner(
        pair.map_err(|_| ErrorKind::InvalidKeyFormat)?,
    )))
}

impl signature::Signer<Vec<u8>> for RingSigner {
    fn try_sign(&self, message: &[u8]) -> Result<Vec<u8>, signature::Error> {
        Ok(self.0.sign(message).as_ref().to_vec())
    }
}

impl JwtSigner for RingSigner {
    fn algorithm(&self) -> Algorithm {
        Algorithm::EdDSA
    }
}

struct RingVerifier {
    algorithm: Algorithm,
    key: DecodingKey,
}

fn verifier(algorithm: &Algorithm, key: &DecodingKey) -> Result<Box<dyn JwtVerifier>, Error> {
    if algorithm.family() != key.family() {
        return Err(ErrorKind::InvalidAlgorithm.into());
    }
    Ok(Box::new(RingVerifier {
        algorithm: *algorithm,
        key: key.clone(),
    }))
}

impl signature::Verifier<Vec<u8>> for RingVerifier {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> Result<(), signature::Error> {
        let verify_rsa = |parameters| {
            let DecodingKeyKind::RsaModulusExponent { n, e } = self.key.kind() else {
                return None;
            };
            let key = RsaPublicKeyComponents {
                n: without_leading_zeros(n),
                e: without_leading_zeros(e),
            };
            key.verify(parameters, message, signature).ok()
        };
        let verify_curve = |scheme| {
            let key = UnparsedPublicKey::new(scheme, self.key.try_get_as_bytes().ok()?);
            key.verify(message, signature).ok()
        };

        let verified = match self.algorithm {
            Algorithm::RS256 => verify_rsa(&scheme::RSA_PKCS1_2048_8192_SHA256),
            Algorithm::RS384 => verify_rsa(&scheme::RSA_PKCS1_2048_8192_SHA384),
            Algorithm::RS512 => verify_rsa(&scheme::RSA_PKCS1_2048_8192_SHA512),
            Algorithm::PS256 => verify_rsa(&scheme::RSA_PSS_2048_8192_SHA256),
            Algorithm::PS384 => verify_rsa(&scheme::RSA_PSS_2048_8192_SHA384),
            Algorithm::PS512 => verify_rsa(&scheme::RSA_PSS_2048_8192_SHA512),
            Algorithm::ES256 => verify_curve(&scheme::ECDSA_P256_SHA256_FIXED),
            Algorithm::ES384 => verify_curve(&scheme::ECDSA_P384_SHA384_FIXED),
            Algorithm::EdDSA => verify_curve(&scheme::ED25519),
            _ => None,
        };
        verified.ok_or_else(signature::Error::new)
    }
}

impl JwtVerifier for RingVerifier {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}

/// Drops the leading zeros that some issuers add.
fn without_leading_zeros(bytes: &[u8]) -> &[u8] {
    &bytes[bytes.iter().take_while(|byte| **byte == 0).count()..]
}
