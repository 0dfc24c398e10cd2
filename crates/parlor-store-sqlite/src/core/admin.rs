//! Administration of the store: its identity, migrations and health, and the commands of operators.

use crate::backup;
use crate::codec::first;
use crate::connect::free_bytes;
use crate::core::commit;
use crate::core::conversations;
use crate::core::happenings::{PAUSED, RESUMED};
use crate::decode::decode;
use crate::fault::Fault;
use crate::fault::Result;
use crate::migrate;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{Conversation, ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::server::ServerWarning;
use parlor_ports::store::{IDEMPOTENCY_KEY_LIFETIME, StoreAdmin, StoreIdentity};
use parlor_ports::store_size::StoreSize;
use std::time::Duration;

/// With less free space than this, the disk counts as full.
const FREE_BYTES_MIN: u64 = 256 << 10;

#[async_trait]
impl StoreAdmin for SqliteStore {
    fn hurry(&self) {
        self.writer.hurry();
    }

    fn name(&self) -> &'static str {
        "sqlite"
    }

    /// A file is shared by the processes of one machine, not by several machines.
    fn is_shared(&self) -> bool {
        self.is_file() && self.keeps_lines()
    }

    fn keeps_lines(&self) -> bool {
        self.ephemeral.is_none()
    }

    async fn identity(&self) -> PortResult<StoreIdentity> {
        let is_in_memory = !self.is_file();
        self.read("read which store this is", move |conn| {
            let id = conn.one_row("SELECT id FROM identity", [], decode)?;
            Ok(StoreIdentity {
                id,
                is_ephemeral: is_in_memory,
            })
        })
        .await
    }

    async fn pending_migrations(&self) -> PortResult<Vec<String>> {
        self.read("read the schema version", migrate::pending).await
    }

    async fn migrate(&self) -> PortResult<()> {
        self.writer
            .run_exclusively(backup::save_and_migrate)
            .await
            .map_err(|fault| fault.to_port_error("migrate"))
    }

    async fn ping(&self) -> PortResult<()> {
        self.read("ping", |conn| {
            // The schema version is in the file's first page, so reading it checks that the file is accessible.
            conn.one_row("PRAGMA user_version", [], first::<i64>)?;
            if free_bytes(conn).is_some_and(|free| free < FREE_BYTES_MIN) {
                return Err(Fault::DiskFull);
            }
            Ok(())
        })
        .await
    }

    /// There is nothing to do: this store gathers no planner statistics, so none go stale.
    async fn refresh_plans(&self) -> PortResult<()> {
        Ok(())
    }

    /// There is never a delay, because a change is visible as soon as it is committed.
    async fn live_view_delay(&self, _: Duration) -> PortResult<Option<ServerWarning>> {
        Ok(None)
    }

    async fn size(&self) -> PortResult<StoreSize> {
        const PAGES: &str =
            "SELECT (page_count - freelist_count) * page_size, freelist_count * page_size
             FROM pragma_page_count, pragma_freelist_count, pragma_page_size";
        self.read("measure the store", |conn| {
            let (bytes, reusable): (u64, u64) = conn.one_row(PAGES, [], decode)?;
            // Pages that are only in the log will take space in the file too.
            let file = conn.path().and_then(|path| std::fs::metadata(path).ok());
            let only_logged = file.map_or(0, |file| (bytes + reusable).saturating_sub(file.len()));
            Ok(StoreSize {
                bytes,
                free_bytes: free_bytes(conn)
                    .map(|free| free.saturating_add(reusable).saturating_sub(only_logged)),
            })
        })
        .await
    }

    async fn close_conversation(
        &self,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Conversation>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.close_conversation(id, now));
        }
        self.write("close a conversation", move |tx| {
            close_conversation(tx, id, now)
        })
        .await
    }

    async fn set_paused(
        &self,
        world: &Slug,
        is_paused: bool,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        if let Some(ephemeral) = &self.ephemeral {
            ephemeral.set_paused(world, is_paused);
            return Ok(());
        }
        let world = world.clone();
        self.write("pause or resume", move |tx| {
            set_paused(tx, &world, is_paused, now)
        })
        .await
    }

    async fn is_paused(&self, world: &Slug) -> PortResult<bool> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.is_paused(world));
        }
        let world = world.clone();
        let is_paused = self.read("read whether a world is paused", move |conn| {
            conn.row(
                "SELECT paused FROM worlds WHERE name = ?1",
                params![world],
                first,
            )
        });
        Ok(is_paused.await?.unwrap_or(false))
    }

    async fn remember_key(
        &self,
        key: &str,
        digest: &str,
        now: DateTime<Utc>,
    ) -> PortResult<String> {
        let key = key.to_owned();
        let digest = digest.to_owned();
        self.write("remember a key", move |tx| {
            tx.run(
                "DELETE FROM idempotency_keys WHERE at < ?1",
                params![now - IDEMPOTENCY_KEY_LIFETIME],
            )?;
            tx.run(
                "INSERT INTO idempotency_keys (key, digest, at) VALUES (?1, ?2, ?3)
                 ON CONFLICT (key) DO NOTHING",
                params![key, digest, now],
            )?;
            let find = "SELECT digest FROM idempotency_keys WHERE key = ?1";
            tx.one_row(find, params![key], first)
        })
        .await
    }

    async fn close(&self) {
        self.shut_down().await;
    }
}

/// Closes the conversation if it is active, and returns it either way.
fn close_conversation(
    tx: &mut Tx<'_>,
    id: ConversationId,
    now: DateTime<Utc>,
) -> Result<Option<Conversation>> {
    let active = tx.row(
        "SELECT seq, world, exchanges FROM conversations WHERE id = ?1 AND status = 0",
        params![id],
        decode,
    )?;
    if let Some((seq, world, exchanges)) = active {
        commit::close(tx, seq, world, exchanges, now)?;
    }
    conversations::find(tx.conn, id)
}

fn set_paused(tx: &mut Tx<'_>, world: &Slug, paused: bool, now: DateTime<Utc>) -> Result<()> {
    let world = tx.world(world.as_str())?;
    let changed = tx.run(
        "UPDATE worlds SET paused = ?2 WHERE id = ?1 AND paused <> ?2",
        params![world, paused],
    )?;
    if changed == 0 {
        return Ok(());
    }
    let kind = if paused { PAUSED } else { RESUMED };
    // This happening belongs to no conversation, and so has no count of exchanges.
    commit::log_happening(tx, kind, world, None, 0, now)
}
