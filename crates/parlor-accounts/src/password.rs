//! Password rules and hashing (argon2id, RFC 9106).
//!
//! Hashing and checking are deliberately slow and memory-hungry, so they run on blocking threads, as many at a time
//! as the processors and a share of the memory allow. A limited number may queue; further callers are told to retry.
//! Sign-ups have their own queue, so that a rush of them can't block sign-ins.

use super::memory::memory_bytes;
use crate::AccountError;
use argon2::password_hash::{PasswordHasher, PasswordVerifier};
use argon2::{Algorithm, Argon2, Params, Version};
use parlor_ports::accounts::PasswordHash;
use std::sync::{Arc, OnceLock};
use std::thread::available_parallelism;
use tokio::sync::Semaphore;

pub const PASSWORD_CHARS_MIN: usize = 8;
pub const PASSWORD_CHARS_MAX: usize = 256;
/// Memory, in KiB, and passes: the second of the choices that OWASP's Password Storage Cheat Sheet
/// gives for argon2id (m = 19 MiB, t = 2, p = 1).
const MEMORY_KIB: u32 = 19_456;
const PASSES: u32 = 2;
const LANES: u32 = 1;
const SALT_BYTES: usize = 16;
/// Password hashing may use one part in this many of the total memory.
const MEMORY_SHARE: u64 = 4;
/// Maximum number of passwords waiting in one queue.
const WAITING_MAX: usize = 64;
/// The most commonly guessed passwords, one per line. Our own compilation; it omits those that are too short anyway.
const COMMON: &str = include_str!("common.txt");

/// Why a password is unacceptable, as a sentence; `None` if it is acceptable.
pub fn objection(password: &str, username: &str) -> Option<String> {
    if !has_usual_length(password) {
        return Some(format!(
            "a password must have {PASSWORD_CHARS_MIN} to {PASSWORD_CHARS_MAX} characters"
        ));
    }

    let folded = password.to_lowercase();
    if COMMON.lines().any(|common| common == folded) {
        return Some("this password is among those that everybody tries first".to_owned());
    }
    if is_regular(&folded) {
        return Some(
            "this password is one repeated character or a sequence: choose a less regular one"
                .to_owned(),
        );
    }
    if folded == username.to_lowercase() {
        return Some("the password is the username: choose another one".to_owned());
    }
    None
}

/// Neither too short nor too long to be a password.
pub(super) fn has_usual_length(password: &str) -> bool {
    (PASSWORD_CHARS_MIN..=PASSWORD_CHARS_MAX).contains(&password.chars().count())
}

/// True for a repeated character or a sequence: `aaaaaaaa`, `12345678`, `hgfedcba`.
fn is_regular(text: &str) -> bool {
    let codes: Vec<i64> = text.chars().map(|c| i64::from(u32::from(c))).collect();
    let steps: Vec<i64> = codes.windows(2).map(|two| two[1] - two[0]).collect();
    steps
        .first()
        .is_some_and(|first| first.abs() <= 1 && steps.iter().all(|step| step == first))
}

/// Hashes and checks passwords. Cheap to clone.
#[derive(Clone)]
pub struct Passwords {
    argon2: Argon2<'static>,
    /// The queue for hashing new passwords.
    hashing: HashQueue,
    /// The queue for checking submitted passwords.
    checking: HashQueue,
    /// A dummy hash that is checked when the account doesn't exist, so that the timing is the same.
    decoy: Arc<OnceLock<String>>,
}

/// Where passwords wait for a permit.
#[derive(Clone)]
struct HashQueue {
    /// A permit is held while a password is being processed.
    work_permits: Arc<Semaphore>,
    /// A permit is held from joining the queue until the work is done.
    queue_slots: Arc<Semaphore>,
}

impl Default for Passwords {
    /// Runs one check per processor at a time, and half as many hashes; fewer if memory is short.
    fn default() -> Self {
        let params = Params::new(MEMORY_KIB, PASSES, LANES, None)
            .expect("constants that are within the limits of the algorithm");
        let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
        let processors = available_parallelism().map_or(1, usize::from);
        let (hashing, checking) = concurrency(processors, memory_bytes());
        Self {
            argon2,
            hashing: HashQueue::new(hashing),
            checking: HashQueue::new(checking),
            decoy: Arc::default(),
        }
    }
}

impl Passwords {
    /// Hashes a password for storage.
    ///
    /// # Errors
    /// [`AccountError::Unavailable`] if the queue is full; 500 if the system provides no random bytes.
    pub async fn hash(&self, password: String) -> Result<PasswordHash, AccountError> {
        let argon2 = self.argon2.clone();
        let hash = self
            .hashing
            .run_queued(|| Ok(()), move || hash_with_new_salt(&argon2, &password))
            .await?;
        hash.ok_or(AccountError::Internal)
    }

    /// True if the password matches the hash. Without a hash it returns false, but takes just as long. Calls `admit`
    /// when the password reaches the front of the queue.
    ///
    /// # Errors
    /// Any error from `admit`; [`AccountError::Unavailable`] if the queue is full.
    pub async fn check(
        &self,
        password: String,
        hash: Option<PasswordHash>,
        admit: impl FnOnce() -> Result<(), AccountError>,
    ) -> Result<bool, AccountError> {
        let argon2 = self.argon2.clone();
        let decoy = self.decoy.clone();
        self.checking
            .run_queued(admit, move || {
                // The first caller creates the decoy, whether or not the account exists.
                let decoy = decoy.get_or_init(|| {
                    argon2
                        .hash_password_with_salt(b"nobody's", &[0x5a; SALT_BYTES])
                        .expect("the salt is long enough")
                        .to_string()
                });
                let expected_hash = hash.as_ref().map_or(decoy, |hash| &hash.0).as_str();
                let is_match = argon2
                    .verify_password(password.as_bytes(), expected_hash)
                    .is_ok();
                // The decoy's own password must not count as a match.
                is_match && hash.is_some()
            })
            .await
    }
}

fn hash_with_new_salt(argon2: &Argon2<'_>, password: &str) -> Option<PasswordHash> {
    let mut salt = [0; SALT_BYTES];
    getrandom::fill(&mut salt).ok()?;
    let hash = argon2
        .hash_password_with_salt(password.as_bytes(), &salt)
        .ok()?;
    Some(PasswordHash(hash.to_string()))
}

/// How many passwords may be hashed, and how many checked, at a time. At least one of each.
fn concurrency(processors: usize, memory_bytes: Option<u64>) -> (usize, usize) {
    let hashes_in_memory = memory_bytes.map_or(u64::MAX, |bytes| {
        bytes / MEMORY_SHARE / (u64::from(MEMORY_KIB) << 10)
    });
    let hashes_in_memory = usize::try_from(hashes_in_memory).unwrap_or(usize::MAX);
    // New passwords get up to half of the processors and a third of the memory.
    let hashing = processors.div_ceil(2).min(hashes_in_memory / 3).max(1);
    let checking = processors
        .min(hashes_in_memory.saturating_sub(hashing))
        .max(1);
    (hashing, checking)
}

impl HashQueue {
    fn new(at_a_time: usize) -> Self {
        Self {
            work_permits: Arc::new(Semaphore::new(at_a_time)),
            queue_slots: Arc::new(Semaphore::new(at_a_time + WAITING_MAX)),
        }
    }

    /// Waits for a permit, calls `admit`, which may still refuse, and then runs `work` on a blocking thread.
    async fn run_queued<T: Send + 'static>(
        &self,
        admit: impl FnOnce() -> Result<(), AccountError>,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, AccountError> {
        let slot = Arc::clone(&self.queue_slots)
            .try_acquire_owned()
            .map_err(|_| {
                AccountError::Unavailable(
                    "too many people are signing up or in: try again in a moment",
                )
            })?;
        let permit = Arc::clone(&self.work_permits)
            .acquire_owned()
            .await
            .map_err(|_| AccountError::Internal)?;
        admit()?;

        // The thread releases the permits, even if the caller has gone away.
        tokio::task::spawn_blocking(move || {
            let done = work();
            drop((permit, slot));
            done
        })
        .await
        .map_err(|_| AccountError::Internal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_common_and_regular_passwords_are_rejected() {
        for good in [
            "correct horse",
            "s3cr3t-enough",
            "żółw-żółw",
            &"ab1".repeat(80),
        ] {
            assert_eq!(objection(good, "tom"), None, "{good}");
        }
        let long = "ab1".repeat(86);
        for bad in [
            "",
            "short",
            "Password1",
            "QWERTYUIOP",
            "aaaaaaaaaa",
            "23456789",
            "hgfedcba",
            &long,
        ] {
            assert!(objection(bad, "tom").is_some(), "{bad}");
        }
        assert!(objection("Tom.Riddle", "tom.riddle").is_some());
    }

    #[test]
    fn passwords_take_no_more_memory_than_a_container_can_spare() {
        const MIB: u64 = 1 << 20;
        assert_eq!(concurrency(16, None), (8, 16));
        assert_eq!(concurrency(16, Some(64 << 30)), (8, 16));
        assert_eq!(concurrency(16, Some(256 * MIB)), (1, 2));
        assert_eq!(concurrency(16, Some(1_024 * MIB)), (4, 9));
        assert_eq!(concurrency(1, Some(16 * MIB)), (1, 1));
    }

    #[test]
    fn the_list_of_common_passwords_is_in_lower_case_and_long_enough() {
        let all: std::collections::HashSet<_> = COMMON.lines().collect();
        assert_eq!(all.len(), COMMON.lines().count(), "one is there twice");
        for common in all {
            assert_eq!(common, common.to_lowercase().trim());
            assert!(common.chars().count() >= PASSWORD_CHARS_MIN, "{common}");
        }
    }

    #[tokio::test]
    async fn only_the_hashed_password_matches() {
        let passwords = Passwords::default();
        let hash = passwords.hash("correct horse".to_owned()).await.unwrap();
        assert!(
            hash.0.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"),
            "{hash:?}"
        );
        let again = passwords.hash("correct horse".to_owned()).await.unwrap();
        assert_ne!(hash, again, "the salt is random");
        let check = async |text: &str, hash| {
            let fits = passwords.check(text.to_owned(), hash, || Ok(())).await;
            fits.unwrap()
        };
        assert!(check("correct horse", Some(hash.clone())).await);
        assert!(!check("Correct horse", Some(hash)).await);
        assert!(!check("nobody's", None).await);
    }

    #[tokio::test]
    async fn a_full_queue_tells_the_caller_to_retry() {
        let passwords = Passwords::default();
        let all = filled(&passwords.checking);
        let refused = passwords
            .check("x".to_owned(), None, || Ok(()))
            .await
            .unwrap_err();
        assert!(matches!(refused, AccountError::Unavailable(_)));
        drop(all);
        assert!(
            !passwords
                .check("x".to_owned(), None, || Ok(()))
                .await
                .unwrap()
        );
    }

    #[tokio::test]
    async fn a_full_sign_up_queue_does_not_block_sign_ins() {
        let passwords = Passwords::default();
        let _all = filled(&passwords.hashing);
        let refused = passwords.hash("x".to_owned()).await.unwrap_err();
        assert!(matches!(refused, AccountError::Unavailable(_)));
        assert!(
            !passwords
                .check("x".to_owned(), None, || Ok(()))
                .await
                .unwrap()
        );
    }

    /// Takes every slot in the queue.
    fn filled(queue: &HashQueue) -> Vec<tokio::sync::OwnedSemaphorePermit> {
        let all = [&queue.work_permits, &queue.queue_slots].into_iter();
        all.map(|concurrency| {
            let count = u32::try_from(concurrency.available_permits()).unwrap();
            Arc::clone(concurrency)
                .try_acquire_many_owned(count)
                .unwrap()
        })
        .collect()
    }
}
