//! The secret that keeps a person signed in: a refresh token, or the value of a cookie.

use parlor_ports::accounts::KeyDigest;
use sha2::{Digest, Sha256};
use std::fmt;
use uuid::Uuid;

/// The number of random bytes in a secret.
const SECRET_BYTES: usize = 32;
/// A token's length: two characters for each byte of the id and the secret, plus a dot.
const CHARS: usize = 2 * 16 + 1 + 2 * SECRET_BYTES;

/// The id of a grant and a secret: `ID.SECRET`, in lower-case hexadecimal digits. Never shown.
#[derive(Clone)]
pub struct GrantToken {
    id: Uuid,
    secret: String,
}

impl GrantToken {
    /// A new token for this grant; `None` if the system provides no random bytes.
    pub fn random(id: Uuid) -> Option<Self> {
        let mut bytes = [0; SECRET_BYTES];
        getrandom::fill(&mut bytes).ok()?;
        let secret = hex::encode(bytes);
        Some(Self { id, secret })
    }

    /// Parses a token; `None` if the text is malformed.
    pub fn parse(text: &str) -> Option<Self> {
        let (id, secret) = text.split_once('.')?;
        let is_well_formed = text.len() == CHARS
            && id.len() == 32
            && id
                .bytes()
                .chain(secret.bytes())
                .all(|c| c.is_ascii_digit() || (b'a'..=b'f').contains(&c));
        if !is_well_formed {
            return None;
        }
        Some(Self {
            id: Uuid::try_parse(id).ok()?,
            secret: secret.to_owned(),
        })
    }

    pub fn id(&self) -> Uuid {
        self.id
    }

    /// The digest of the secret, which is all that the store keeps.
    pub fn digest(&self) -> KeyDigest {
        digest_of(&self.secret)
    }

    /// The CSRF token that a page sends along with its cookie to change anything. It can't be computed without the
    /// secret.
    pub fn csrf(&self) -> String {
        let digest = Sha256::new()
            .chain_update(b"csrf\0")
            .chain_update(self.secret.as_bytes())
            .finalize();
        hex::encode(digest)
    }

    /// The full token, to give to its owner.
    pub fn reveal(&self) -> String {
        format!("{}.{}", self.id.simple(), self.secret)
    }
}

impl fmt::Debug for GrantToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "GrantToken({}..)", self.id.simple())
    }
}

/// Compares two strings in constant time, wherever they differ.
pub fn is_same(one: &str, other: &str) -> bool {
    digest_of(one).matches(&digest_of(other))
}

pub(super) fn digest_of(text: &str) -> KeyDigest {
    KeyDigest(Sha256::digest(text.as_bytes()).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_generated_token_is_parsed_and_malformed_tokens_are_rejected() {
        let token = GrantToken::random(Uuid::from_u128(7)).unwrap();
        let text = token.reveal();
        let read = GrantToken::parse(&text).unwrap();
        assert_eq!(read.id(), Uuid::from_u128(7));
        assert!(read.digest().matches(&token.digest()));
        assert_eq!(read.csrf(), token.csrf());
        for wrong in [
            "",
            ".",
            &text[1..],
            &text.to_uppercase(),
            &format!("{text}0"),
        ] {
            assert!(GrantToken::parse(wrong).is_none(), "{wrong}");
        }
    }

    #[test]
    fn tokens_differ_and_debug_output_hides_the_secret() {
        let id = Uuid::from_u128(7);
        let one = GrantToken::random(id).unwrap();
        let other = GrantToken::random(id).unwrap();
        assert!(!one.digest().matches(&other.digest()));
        assert!(!is_same(&one.csrf(), &other.csrf()) && is_same(&one.csrf(), &one.csrf()));
        assert_eq!(
            format!("{one:?}"),
            "GrantToken(00000000000000000000000000000007..)"
        );
        assert!(!one.reveal().contains(&one.csrf()));
    }
}
