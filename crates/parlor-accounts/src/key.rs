//! The key that signs access tokens.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jsonwebtoken::EncodingKey;
use parlor_os::private;
use parlor_ports::accounts::PublicKey;
use ring::pkcs8::Document;
use ring::rand::SystemRandom;
use ring::signature::{Ed25519KeyPair, KeyPair};
use std::fmt;
use std::fs::{File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::Path;
use uuid::Uuid;

/// The key's file in the data directory.
const FILE: &str = "signing-key.pem";
const FILE_BYTES_MAX: u64 = 4_096;
const BEGIN: &str = "-----BEGIN PRIVATE KEY-----";
const END: &str = "-----END PRIVATE KEY-----";

/// A private key (Ed25519). Never shown.
pub struct SigningKey {
    pub(super) private: EncodingKey,
    public: PublicKey,
}

impl SigningKey {
    /// Loads the key from this directory, generating one if it is missing, so that two servers only share a key if
    /// they share the directory.
    ///
    /// # Errors
    /// Fails if the file can't be read or written, is not a key, or is readable by anybody but its owner.
    pub fn load_or_make(directory: &Path) -> io::Result<Self> {
        let path = directory.join(FILE);
        match Self::load(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                make(directory, &path)?;
                Self::load(&path)
            }
            other => other,
        }
    }

    fn load(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        if private::is_open_to_others(path, &file.metadata()?)? {
            return Err(refused(path, "others may read it: chmod 600"));
        }

        let mut pem = String::new();
        file.take(FILE_BYTES_MAX).read_to_string(&mut pem)?;
        let body: Option<String> = pem
            .trim()
            .strip_prefix(BEGIN)
            .and_then(|rest| rest.strip_suffix(END))
            .map(|body| body.split_whitespace().collect());
        let der = body.and_then(|body| STANDARD.decode(body).ok());
        der.and_then(|der| Self::of_pkcs8(&der)).ok_or_else(|| {
            let remedy = "it holds no Ed25519 key: remove it, and a new one is made (everybody has \
                            to renew their access token)";
            refused(path, remedy)
        })
    }

    /// A new key that is never stored: its signatures become invalid when the process exits.
    pub fn ephemeral() -> io::Result<Self> {
        Self::of_pkcs8(new_key()?.as_ref())
            .ok_or_else(|| io::Error::other("a new key can't be read"))
    }

    pub(super) fn of_pkcs8(der: &[u8]) -> Option<Self> {
        let pair = Ed25519KeyPair::from_pkcs8_maybe_unchecked(der).ok()?;
        Some(Self {
            private: EncodingKey::from_ed_der(der),
            public: PublicKey(pair.public_key().as_ref().try_into().ok()?),
        })
    }

    pub fn public(&self) -> PublicKey {
        self.public
    }
}

impl fmt::Debug for SigningKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SigningKey(..)")
    }
}

fn new_key() -> io::Result<Document> {
    Ed25519KeyPair::generate_pkcs8(&SystemRandom::new())
        .map_err(|_| io::Error::other("the system provides no random bytes"))
}

/// Writes a new key to a temporary file and links it into place, unless another process got there first. The file is
/// either complete or absent.
fn make(directory: &Path, path: &Path) -> io::Result<()> {
    private::create_dir(directory)?;
    let der = new_key()?;
    let mut name = [0; 16];
    getrandom::fill(&mut name)
        .map_err(|_| io::Error::other("the system provides no random bytes"))?;
    let temporary = directory.join(format!("{FILE}.{}", Uuid::from_bytes(name).simple()));
    let mut file = private::open(&temporary, OpenOptions::new().write(true).create_new(true))?;

    let written = writeln!(file, "{BEGIN}\n{}\n{END}", STANDARD.encode(der.as_ref()))
        .and_then(|()| file.sync_all())
        .and_then(|()| std::fs::hard_link(&temporary, path));
    std::fs::remove_file(&temporary)?;
    match written {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(()),
        other => other,
    }
}

fn refused(path: &Path, why: &str) -> io::Error {
    io::Error::other(format!("'{}' is not used: {why}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_created_once_and_readable_only_by_its_owner() {
        let directory = tempfile::tempdir().unwrap();
        let place = directory.path().join("made/on/the/way");
        let first = SigningKey::load_or_make(&place).unwrap();
        let again = SigningKey::load_or_make(&place).unwrap();
        assert_eq!(first.public(), again.public());
        let path = place.join(FILE);
        assert!(!private::is_open_to_others(&path, &path.metadata().unwrap()).unwrap());
        let files = std::fs::read_dir(&place).unwrap().count();
        assert_eq!(files, 1);
        let other = SigningKey::load_or_make(directory.path()).unwrap();
        assert_ne!(first.public(), other.public());
    }

    #[test]
    fn concurrent_starts_get_the_same_key() {
        let directory = tempfile::tempdir().unwrap();
        let load = || SigningKey::load_or_make(directory.path()).unwrap().public();
        let keys: Vec<_> = std::thread::scope(|scope| {
            let all: Vec<_> = (0..8).map(|_| scope.spawn(load)).collect();
            all.into_iter().map(|one| one.join().unwrap()).collect()
        });
        assert!(keys.iter().all(|key| *key == keys[0]));
    }

    #[test]
    #[cfg(unix)]
    fn a_key_file_that_is_readable_by_others_is_refused() {
        use std::os::unix::fs::PermissionsExt;

        let directory = tempfile::tempdir().unwrap();
        SigningKey::load_or_make(directory.path()).unwrap();
        let path = directory.path().join(FILE);
        std::fs::set_permissions(&path, PermissionsExt::from_mode(0o644)).unwrap();
        let error = SigningKey::load_or_make(directory.path()).unwrap_err();
        assert!(error.to_string().contains("chmod 600"), "{error}");
    }

    #[test]
    fn an_invalid_key_file_is_refused() {
        let directory = tempfile::tempdir().unwrap();
        SigningKey::load_or_make(directory.path()).unwrap();
        let path = directory.path().join(FILE);
        std::fs::write(&path, "-----BEGIN PRIVATE KEY-----\nAAAA\n").unwrap();
        let error = SigningKey::load_or_make(directory.path()).unwrap_err();
        assert!(error.to_string().contains("no Ed25519 key"), "{error}");
    }
}
