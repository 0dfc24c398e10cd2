//! Ends the trust in signing keys that a store has brought along, or whose file has been replaced.

use parlor_accounts::SigningKey;
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use std::path::Path;

/// Makes the store forget all signing keys but the one in the data directory. Tokens that were signed with another have
/// to be renewed.
pub async fn trust_only_own_key(store: &dyn Store, data_dir: &Path) -> PortResult<()> {
    let own_key = SigningKey::load(data_dir).ok();
    store
        .forget_keys_except(own_key.map(|key| key.public()))
        .await
}
