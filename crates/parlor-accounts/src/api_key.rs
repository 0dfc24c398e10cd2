//! Authenticates programs by API key.

use super::Auth;
use crate::AccountError;
use parlor_ports::keys::{ApiKey, KeyRecord};

impl Auth {
    /// Verifies a key and returns its record. Reads the store every time, so revocation takes effect at once.
    pub async fn key(&self, text: &str) -> Result<KeyRecord, AccountError> {
        let key = ApiKey::parse(text).ok_or_else(invalid_key)?;
        let now = self.clock.now();
        let (record, digest) = self
            .store
            .key(key.prefix())
            .await?
            .ok_or_else(invalid_key)?;
        if !digest.matches(&key.digest()) || !record.is_valid_at(now) {
            return Err(invalid_key());
        }
        if record.should_record_use(now) {
            self.store.use_key(&record.prefix, now).await?;
        }
        Ok(record)
    }
}

/// The same error, whatever is wrong with the key.
fn invalid_key() -> AccountError {
    let why = "the API key is wrong, revoked or expired: 'parlor key create' makes a new one";
    AccountError::InvalidKey(why.to_owned())
}
