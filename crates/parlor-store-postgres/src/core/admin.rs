//! Administration of the store: its identity, migrations and health, and the commands of operators.

use crate::connection::TimedConnection;
use crate::core::batch::{self, OutboxPart};
use crate::core::step::lock_conversations;
use crate::decode::decode;
use crate::ledger::Ledger;
use crate::parameter::query;
use crate::row::first;
use crate::store::{KeyUse, PostgresStore};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{Conversation, ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::server::{ServerReport, ServerWarning};
use parlor_ports::store::{StoreAdmin, StoreIdentity};
use parlor_ports::store_size::StoreSize;
use sqlx::{AssertSqlSafe, Error};
use std::collections::{BTreeSet, HashSet};
use std::time::Duration;

/// Returns no row if nothing changes.
const PAUSE_SQL: &str = "
INSERT INTO worlds AS w (slug, paused, changed_at) VALUES ($1, true, $2)
ON CONFLICT (slug) DO UPDATE SET paused = true, changed_at = $2 WHERE NOT w.paused
RETURNING true";
const RESUME_SQL: &str =
    "UPDATE worlds SET paused = false, changed_at = $2 WHERE slug = $1 AND paused RETURNING true";

const LOG_SQL: &str = "INSERT INTO happenings (xact, seq, world, what, carried, logged_at)
         VALUES (pg_current_xact_id(), nextval('change_batches') * 65536, $1, $2, 0, $3)";
const LOCK_SQL: &str = "SELECT pg_advisory_xact_lock(hashtextextended('parlor world ' || $1, 0))";

/// The oldest server version that is tested.
const OLDEST: &str = "15";
const SERVER_SQL: &str = "
SELECT current_setting('server_version'), current_setting('server_encoding'),
       current_setting('fsync')::boolean AND current_setting('full_page_writes')::boolean";
/// Finds tables with many more rows than their statistics say. A plan that was made for an empty table scans all of it,
/// often once for each key. It is kept until the next `ANALYZE`, which autovacuum may not run for minutes.
const OUTGROWN_SQL: &str = "
SELECT oid::regclass::text FROM pg_class
WHERE relkind = 'r' AND relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'messages'::regclass)
    AND reltuples BETWEEN 0 AND 1000 AND pg_stat_get_live_tuples(oid) > 4 * reltuples + 500
    AND pg_has_role(relowner, 'USAGE')";
const SIZE_SQL: &str = "
SELECT coalesce(sum(pg_total_relation_size(oid)), 0)::bigint FROM pg_class
WHERE relkind = 'r' AND relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'messages'::regclass)";

#[async_trait]
impl StoreAdmin for PostgresStore {
    fn name(&self) -> &'static str {
        "postgres"
    }

    fn is_shared(&self) -> bool {
        true
    }

    async fn identity(&self) -> PortResult<StoreIdentity> {
        let find = query!("SELECT id FROM identity");
        let id = self
            .one_row("can't read which store this is", find, first)
            .await?;
        Ok(StoreIdentity {
            id,
            is_ephemeral: false,
        })
    }

    async fn server_report(&self) -> PortResult<ServerReport> {
        const WHAT: &str = "can't ask for the server's settings";
        let (version, encoding, is_durable): (String, String, bool) =
            self.one_row(WHAT, query!(SERVER_SQL), decode).await?;
        let mut report = ServerReport::of("PostgreSQL", &version, OLDEST);

        if encoding != "UTF8" {
            report.warn(
                format!("the database's encoding is {encoding}, so some of what people write can't be stored or searched"),
                "create a database with  createdb --encoding=UTF8 --template=template0  and restore a backup into it",
            );
        }
        if !is_durable {
            report.warn(
                "fsync or full_page_writes is off: when the machine fails, the database may be lost",
                "set both to on in postgresql.conf",
            );
        }
        if let Some(pooler) = self.pooler() {
            report.version += ", ";
            report.version += pooler;
        }
        Ok(report)
    }

    async fn size(&self) -> PortResult<StoreSize> {
        let bytes = self
            .one_row("can't measure the store", query!(SIZE_SQL), decode)
            .await?;
        Ok(StoreSize {
            bytes,
            free_bytes: None,
        })
    }

    async fn refresh_plans(&self) -> PortResult<()> {
        const WHAT: &str = "can't refresh the statistics";
        for table in self
            .rows(WHAT, query!(OUTGROWN_SQL), first::<String>)
            .await?
        {
            // The server has quoted the name.
            let analyze = AssertSqlSafe(format!("ANALYZE (SKIP_LOCKED) {table}"));
            self.execute(WHAT, query!(analyze)).await?;
        }
        Ok(())
    }

    async fn live_view_delay(&self, patience: Duration) -> PortResult<Option<ServerWarning>> {
        self.holdup(patience).await
    }

    async fn pending_migrations(&self) -> PortResult<Vec<String>> {
        self.schema_pending().await
    }

    async fn migrate(&self) -> PortResult<()> {
        self.schema_migrate().await?;
        self.ensure_partitions(self.clock.now()).await
    }

    async fn ping(&self) -> PortResult<()> {
        self.check_disk()?;
        self.with_connection("no answer", |mut connection| async move {
            connection.ping().await
        })
        .await
    }

    async fn close_conversation(
        &self,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Conversation>> {
        self.with_transaction("can't close a conversation", |mut transaction| async move {
            let entries = lock_conversations(&mut transaction, &BTreeSet::from([id.0])).await?;
            let conversation = entries.first().map(|entry| entry.conversation.clone());
            if !conversation.as_ref().is_some_and(Conversation::is_active) {
                transaction.rollback().await?;
                return Ok(conversation);
            }

            let mut ledger = Ledger::new(entries, HashSet::new());
            ledger.close(id, now);
            batch::write(&mut transaction, &ledger, &OutboxPart::default(), now).await?;
            transaction.commit().await?;
            self.announce_commit();
            Ok(ledger.happened.pop().map(|closed| closed.conversation))
        })
        .await
    }

    async fn set_paused(
        &self,
        world: &Slug,
        is_paused: bool,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        const WHAT: &str = "can't pause or resume a world";
        self.with_transaction(WHAT, |mut transaction| async move {
            lock_world(&mut transaction, world).await?;
            let change_sql = if is_paused { PAUSE_SQL } else { RESUME_SQL };
            // If the world is already in that state, nothing is logged.
            if transaction.run(query!(change_sql, world, now)).await? == 0 {
                return transaction.rollback().await;
            }

            let what = if is_paused { "paused" } else { "resumed" };
            transaction.run(query!(LOG_SQL, world, what, now)).await?;
            transaction.commit().await?;
            self.announce_commit();
            Ok(())
        })
        .await
    }

    async fn is_paused(&self, world: &Slug) -> PortResult<bool> {
        let query = query!(
            "SELECT EXISTS (SELECT FROM worlds WHERE slug = $1 AND paused)",
            world,
        );
        self.one_row("can't ask whether a world is paused", query, first)
            .await
    }

    async fn remember_key(
        &self,
        key: &str,
        digest: &str,
        now: DateTime<Utc>,
    ) -> PortResult<String> {
        let key_use = KeyUse {
            key: key.to_owned(),
            digest: digest.to_owned(),
            at: now,
        };
        self.key_uses.write(self.clone(), key_use).await
    }

    async fn close(&self) {
        self.close_connections().await;
    }
}

/// Take this lock before writing a change to a world's state, so that the later of two changes has the greater
/// transaction id.
pub(crate) async fn lock_world(
    connection: &mut TimedConnection,
    world: &Slug,
) -> Result<(), Error> {
    connection.run(query!(LOCK_SQL, world)).await.map(drop)
}
