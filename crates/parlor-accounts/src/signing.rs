//! Keeps a process's signing key published, and replaces it once it has been revoked.

use crate::token::Signer;
use crate::{AccountError, SigningKey};
use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_ports::accounts::AccountStore;
use std::sync::Arc;

/// How long an access token is valid, unless its sign-in ends first.
pub const ACCESS_LIFE: TimeDelta = TimeDelta::minutes(15);
/// How often the public key is republished.
const PUBLISHED_FOR: TimeDelta = TimeDelta::hours(1);

pub(crate) struct PublishedSigner {
    signer: Mutex<Arc<Signer>>,
    published_at: Mutex<Option<DateTime<Utc>>>,
}

impl PublishedSigner {
    pub(crate) fn new(key: SigningKey) -> Self {
        Self {
            signer: Mutex::new(Arc::new(Signer::new(key, ACCESS_LIFE))),
            published_at: Mutex::default(),
        }
    }

    /// Returns a signer whose key the store trusts.
    pub(crate) async fn current(
        &self,
        store: &dyn AccountStore,
        now: DateTime<Utc>,
    ) -> Result<Arc<Signer>, AccountError> {
        let signer = self.signer_for_generation(store.key_generation().await?)?;

        let key = signer.public();
        let is_recent = (*self.published_at.lock()).is_some_and(|at| now - at < PUBLISHED_FOR);
        if !is_recent || !store.public_keys().await?.contains(&key) {
            store.publish_key(key, signer.key.generation, now).await?;
            *self.published_at.lock() = Some(now);
        }
        Ok(signer)
    }

    /// The signer of this generation of keys. A key of another generation is replaced first.
    fn signer_for_generation(&self, generation: u64) -> Result<Arc<Signer>, AccountError> {
        let mut signer = self.signer.lock();
        if signer.key.generation != generation {
            let key = signer.key.successor(generation).map_err(|error| {
                tracing::error!(%error, "the revoked signing key can't be replaced");
                AccountError::Internal
            })?;
            *signer = Arc::new(Signer::new(key, ACCESS_LIFE));
        }
        Ok(signer.clone())
    }
}
