//! Decides whether a person may store more: their account has a quota, and the disk keeps a reserve.

use parking_lot::Mutex;
use parlor_model::AccountId;
use parlor_model::people::account::AccountRole;
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_ports::store_size::StoreSize;
use parlor_services::talk::error::StorageShortage;
use std::collections::{HashMap, HashSet};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

/// What a write may add besides its own bytes, such as a greeting or an answer.
const BYTES_PER_WRITE: u64 = 32 << 10;
/// A process lets an account use 1/n of its free space before measuring it again, because other processes do so too.
const ALLOWANCE_SHARE: u64 = 8;
/// What a guest may store, which is enough for their lines and a few saves.
const GUEST_BYTES_MAX: u64 = 4 << 20;
/// The allowances are dropped once this many accounts have one.
const ALLOWANCES_MAX: usize = 100_000;

/// Deleting needs space for a log as large as what is deleted. So the reserve is the store's size, within these bounds.
const RESERVE_BYTES_MIN: u64 = 8 << 20;
const RESERVE_BYTES_MAX: u64 = 256 << 20;
/// A text can take five times its size in SQLite's pages, and as much again in the log until that is emptied.
const DISK_BYTES_PER_BYTE: u64 = 10;
/// For how long small writes rely on a look at the disk that found space.
const DISK_FRESH_FOR: Duration = Duration::from_secs(1);

pub struct StorageQuota {
    store: Arc<dyn Store>,
    /// `None` if accounts have no quota.
    quota_bytes: Option<u64>,
    /// What each account may add before it is measured again.
    allowances: Mutex<HashMap<Uuid, u64>>,
    /// The accounts whose latest request came from somebody who may operate the server.
    operators: Mutex<HashSet<Uuid>>,
    disk: Mutex<DiskState>,
}

#[derive(Clone, Copy)]
enum DiskState {
    Unknown,
    HadSpaceAt(Instant),
    /// The disk had no space for the latest write, and a warning has been logged.
    Short,
    /// The store is on another machine, or in memory.
    Invisible,
}

impl StorageQuota {
    pub(crate) fn new(store: Arc<dyn Store>, quota_bytes: Option<u64>) -> Self {
        Self {
            store,
            quota_bytes,
            allowances: Mutex::default(),
            operators: Mutex::default(),
            disk: Mutex::new(DiskState::Unknown),
        }
    }

    /// Records whether an account is being used by an operator, who has no quota. Only a gateway can tell that, because
    /// it depends on where a request comes from. Administrators need no such note.
    pub fn note_caller(&self, account: Uuid, is_operator: bool) {
        let mut operators = self.operators.lock();
        if is_operator {
            operators.insert(account);
        } else {
            operators.remove(&account);
        }
    }

    /// True if the account's latest request came from somebody who may operate the server.
    pub(crate) fn is_operator(&self, account: Uuid) -> bool {
        self.operators.lock().contains(&account)
    }

    /// Checks that an account may store this many more bytes. If the store is unavailable, the write is admitted, and
    /// then handles the outage with its own retries and message.
    pub async fn admit(&self, account: Uuid, bytes: u64) -> Result<(), StorageShortage> {
        self.admit_between(account, bytes..=bytes).await
    }

    /// Like [`Self::admit`] for a file, of which any part may be stored. The disk needs space for all of it, and the
    /// account must not be full yet.
    pub async fn admit_upload(&self, account: Uuid, bytes: u64) -> Result<(), StorageShortage> {
        self.admit_between(account, 0..=bytes).await
    }

    /// Admits a write whose size lies in this range. The disk must have space for the most, and the account for the
    /// least.
    async fn admit_between(
        &self,
        account: Uuid,
        bytes: RangeInclusive<u64>,
    ) -> Result<(), StorageShortage> {
        let (bytes_min, bytes_max) = bytes.into_inner();
        self.admit_on_disk(bytes_max).await?;

        let Some(quota_bytes) = self.quota_bytes else {
            return Ok(());
        };
        if self.is_operator(account) {
            return Ok(());
        }
        let is_within_allowance = self.spend(account, bytes_max + BYTES_PER_WRITE);
        if is_within_allowance {
            return Ok(());
        }

        let shortage = self.account_shortage(account, bytes_min, quota_bytes).await;
        shortage.ok().flatten().map_or(Ok(()), Err)
    }

    /// Checks that the disk keeps its reserve after this many more bytes. A write is admitted if the store can't tell.
    pub async fn admit_on_disk(&self, bytes: u64) -> Result<(), StorageShortage> {
        if self.disk_has_space(bytes).await == Ok(false) {
            return Err(StorageShortage::Disk);
        }
        Ok(())
    }

    /// Counts bytes whose number was not known when their write was admitted.
    pub fn note_stored(&self, account: Uuid, bytes: u64) {
        if let Some(allowance) = self.allowances.lock().get_mut(&account) {
            *allowance = allowance.saturating_sub(bytes);
        }
    }

    /// Whether the disk keeps its reserve after `bytes` more. A recent yes is reused for small writes, and a disk whose
    /// free space is unknown always has space.
    async fn disk_has_space(&self, bytes: u64) -> PortResult<bool> {
        match *self.disk.lock() {
            DiskState::Invisible => return Ok(true),
            DiskState::HadSpaceAt(at)
                if bytes <= BYTES_PER_WRITE && at.elapsed() < DISK_FRESH_FOR =>
            {
                return Ok(true);
            }
            _ => {}
        }

        let size = self.store.size().await?;
        let has_space = leaves_reserve(size, bytes);
        let state = match size.free_bytes {
            None => DiskState::Invisible,
            Some(_) if has_space => DiskState::HadSpaceAt(Instant::now()),
            Some(_) => DiskState::Short,
        };

        // Warn only when the disk becomes short of space, not for every refusal.
        let before = std::mem::replace(&mut *self.disk.lock(), state);
        if !has_space && !matches!(before, DiskState::Short) {
            tracing::warn!(
                disk.free_bytes = size.free_bytes,
                "the disk is nearly full, so people's data is refused: free some space, or see who stores most with 'parlor account list'"
            );
        }
        Ok(has_space)
    }

    /// Measures what an account stores, and renews its allowance unless it has no room for `bytes` more.
    async fn account_shortage(
        &self,
        account: Uuid,
        bytes: u64,
        quota_bytes: u64,
    ) -> PortResult<Option<StorageShortage>> {
        let (stored, found) = tokio::try_join!(
            self.store.stored_bytes(account),
            self.store.account(AccountId(account))
        )?;
        let is_guest = found
            .as_ref()
            .is_some_and(|found| found.username.is_guest());
        let (quota_bytes, shortage) = if is_guest && quota_bytes > GUEST_BYTES_MAX {
            (GUEST_BYTES_MAX, StorageShortage::Guest)
        } else {
            (quota_bytes, StorageShortage::Account { quota_bytes })
        };

        let free_bytes = match quota_bytes.checked_sub(stored + bytes) {
            Some(free_bytes) => free_bytes,
            // The allowance spares an administrator a measurement for each line, and ends soon after their role does.
            None if found.is_some_and(|found| found.role == AccountRole::Admin) => quota_bytes,
            None => {
                self.allowances.lock().remove(&account);
                return Ok(Some(shortage));
            }
        };

        let mut allowances = self.allowances.lock();
        if allowances.len() >= ALLOWANCES_MAX {
            allowances.clear();
        }
        allowances.insert(account, free_bytes / ALLOWANCE_SHARE);
        Ok(None)
    }

    /// Takes bytes from an account's allowance, if it has that many.
    fn spend(&self, account: Uuid, bytes: u64) -> bool {
        match self.allowances.lock().get_mut(&account) {
            Some(allowance) if *allowance >= bytes => {
                *allowance -= bytes;
                true
            }
            _ => false,
        }
    }
}

fn leaves_reserve(size: StoreSize, new_bytes: u64) -> bool {
    let reserve = size.bytes.clamp(RESERVE_BYTES_MIN, RESERVE_BYTES_MAX);
    let needed = reserve.saturating_add(new_bytes.saturating_mul(DISK_BYTES_PER_BYTE));
    size.free_bytes.is_none_or(|free| free >= needed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_disk_keeps_enough_space_to_delete_what_is_stored() {
        for (store_mib, free_mib, new_mib, has_space) in [
            (1, Some(9), 0, true),
            (1, Some(7), 0, false),
            (100, Some(101), 0, true),
            (100, Some(99), 0, false),
            (100, Some(150), 16, false),
            (9_000, Some(257), 0, true),
            (9_000, Some(255), 0, false),
            (9_000, None, 16, true),
        ] {
            let size = StoreSize {
                bytes: store_mib << 20,
                free_bytes: free_mib.map(|mib: u64| mib << 20),
            };
            assert_eq!(leaves_reserve(size, new_mib << 20), has_space, "{size:?}");
        }
    }
}
