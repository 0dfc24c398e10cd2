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
use std::path::{Path, PathBuf};
use uuid::Uuid;

/// The key's file in the data directory.
const FILE: &str = "signing-key.pem";
const FILE_BYTES_MAX: u64 = 4_096;
/// Begins the line before the key that names its generation. A file without it is of generation 0.
const GENERATION: &str = "Generation: ";
const BEGIN: &str = "-----BEGIN PRIVATE KEY-----";
const END: &str = "-----END PRIVATE KEY-----";

/// A private key (Ed25519). Never shown.
pub struct SigningKey {
    pub(super) private: EncodingKey,
    public: PublicKey,
    /// The store trusts it only while this is the store's generation of keys.
    pub(super) generation: u64,
    /// The directory of its file, if it has one.
    directory: Option<PathBuf>,
}

impl SigningKey {
    /// Loads the key from this directory, generating one if it is missing, so that two servers only share a key if
    /// they share the directory.
    ///
    /// # Errors
    /// Fails if the file can't be read or written, is not a key, or is readable by anybody but its owner.
    pub fn load_or_make(directory: &Path) -> io::Result<Self> {
        match Self::load(directory) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                // Linking fails if another process got there first, and then its key is used.
                match write_new_key(directory, 0, |from, to| std::fs::hard_link(from, to)) {
                    Err(error) if error.kind() != io::ErrorKind::AlreadyExists => Err(error),
                    _ => Self::load(directory),
                }
            }
            other => other,
        }
    }

    /// Loads the key from this directory.
    ///
    /// # Errors
    /// Fails if the file is missing, is not a key, or is readable by anybody but its owner.
    pub fn load(directory: &Path) -> io::Result<Self> {
        let path = &directory.join(FILE);
        let file = File::open(path)?;
        if private::is_open_to_others(path, &file.metadata()?)? {
            return Err(refused(path, "others may read it: chmod 600"));
        }

        let mut pem = String::new();
        file.take(FILE_BYTES_MAX).read_to_string(&mut pem)?;
        let key = Self::of_pem(&pem).ok_or_else(|| {
            let remedy = "it holds no Ed25519 key: remove it, and a new one is made (everybody has \
                            to renew their access token)";
            refused(path, remedy)
        })?;
        Ok(Self {
            directory: Some(directory.to_owned()),
            ..key
        })
    }

    /// Deletes the key in this directory, if there is one.
    ///
    /// # Errors
    /// Fails if the file can't be deleted.
    pub fn delete(directory: &Path) -> io::Result<()> {
        match std::fs::remove_file(directory.join(FILE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            deleted => deleted,
        }
    }

    fn of_pem(pem: &str) -> Option<Self> {
        let (head, body) = pem.trim().strip_suffix(END)?.split_once(BEGIN)?;
        let generation = match head.trim() {
            "" => 0,
            line => line.strip_prefix(GENERATION)?.parse().ok()?,
        };
        let body: String = body.split_whitespace().collect();
        let key = Self::of_pkcs8(&STANDARD.decode(body).ok()?)?;
        Some(Self { generation, ..key })
    }

    /// The key that replaces this one, also in its file, once the store has this other generation. If the file can't be
    /// replaced, the key lasts until the process exits.
    pub(super) fn successor(&self, generation: u64) -> io::Result<Self> {
        if let Some(directory) = &self.directory {
            match Self::load_or_replace(directory, generation) {
                Ok(key) => return Ok(key),
                Err(error) => tracing::warn!(
                    directory = %directory.display(),
                    %error,
                    "the revoked signing key can't be replaced in its file, so access tokens are signed with a temporary key"
                ),
            }
        }
        Ok(Self {
            generation,
            directory: self.directory.clone(),
            ..Self::ephemeral()?
        })
    }

    fn load_or_replace(directory: &Path, generation: u64) -> io::Result<Self> {
        // Another process with the same directory may have replaced it already.
        if let Ok(key) = Self::load(directory)
            && key.generation == generation
        {
            return Ok(key);
        }
        write_new_key(directory, generation, parlor_os::files::rename)?;
        Self::load(directory)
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
            generation: 0,
            directory: None,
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

/// Writes a new key to a temporary file, and calls `install` to give it its name. So the file is either complete or
/// absent.
fn write_new_key(
    directory: &Path,
    generation: u64,
    install: impl FnOnce(&Path, &Path) -> io::Result<()>,
) -> io::Result<()> {
    private::create_dir(directory)?;
    let body = STANDARD.encode(new_key()?.as_ref());
    let head = match generation {
        0 => String::new(),
        _ => format!("{GENERATION}{generation}\n"),
    };

    let mut name = [0; 16];
    getrandom::fill(&mut name)
        .map_err(|_| io::Error::other("the system provides no random bytes"))?;
    let temporary = directory.join(format!("{FILE}.{}", Uuid::from_bytes(name).simple()));
    let mut file = private::open(&temporary, OpenOptions::new().write(true).create_new(true))?;

    let written = writeln!(file, "{head}{BEGIN}\n{body}\n{END}").and_then(|()| file.sync_all());
    drop(file);
    let installed = written.and_then(|()| install(&temporary, &directory.join(FILE)));
    // After a rename, the temporary file is gone already.
    let _ = std::fs::remove_file(&temporary);
    installed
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
    fn processes_with_one_directory_get_the_same_new_key_and_keep_it_after_a_restart() {
        let directory = tempfile::tempdir().unwrap();
        let old = SigningKey::load_or_make(directory.path()).unwrap();

        let new = old.successor(7).unwrap();

        assert_ne!(new.public(), old.public());
        assert_eq!(old.successor(7).unwrap().public(), new.public());
        let loaded = SigningKey::load_or_make(directory.path()).unwrap();
        assert_eq!((loaded.public(), loaded.generation), (new.public(), 7));
    }

    #[test]
    fn a_key_whose_file_cannot_be_replaced_gets_a_temporary_successor() {
        let directory = tempfile::tempdir().unwrap();
        let old = SigningKey::load_or_make(directory.path()).unwrap();
        let path = directory.path().join(FILE);
        std::fs::remove_file(&path).unwrap();
        std::fs::create_dir(&path).unwrap();

        let new = old.successor(7).unwrap();

        assert!(new.public() != old.public() && new.generation == 7);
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
