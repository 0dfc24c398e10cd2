//! What has become of the files that people have imported.

use crate::database::Database;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_ports::PortResult;
use parlor_ports::imports::{ImportDigest, ImportRecords};
use uuid::Uuid;

statements! {
    FIND = "SELECT id FROM imported_files WHERE owner = $1 AND digest = $2";
    RECORD = "INSERT INTO imported_files (owner, digest, id) SELECT id, $2, $3 FROM accounts WHERE id = $1 FOR KEY SHARE
        ON CONFLICT (owner, digest) DO UPDATE SET id = $3";
}

#[async_trait]
impl ImportRecords for dyn Database {
    async fn imported_as(&self, owner: Uuid, digest: ImportDigest) -> PortResult<Option<Uuid>> {
        self.row("look for an earlier import", query!(FIND, owner, digest.0))
            .await
    }

    async fn record_import(&self, owner: Uuid, digest: ImportDigest, id: Uuid) -> PortResult<()> {
        self.execute("record an import", query!(RECORD, owner, digest.0, id))
            .await
    }
}
