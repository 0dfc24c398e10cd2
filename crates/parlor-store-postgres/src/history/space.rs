//! Frees the disk space of removed rows. Autovacuum only lets a table reuse it, which a past month's partition never
//! does.

use crate::connection::TimedConnection;
use crate::core::partition;
use crate::decode::decode;
use crate::parameter::{Query, query};
use crate::row::first;
use crate::store::PostgresStore;
use parlor_ports::PortResult;
use parlor_ports::archive::Month;
use parlor_store_sql::decode_fields;
use sqlx::{AssertSqlSafe, Error};

const WHAT: &str = "can't free the room of what was removed";
/// Rewriting a table locks it, so it is done only if so few rows are left that it takes about a second.
const REWRITTEN_ROWS_MAX: i64 = 100_000;
/// A table is rewritten only if it is this many times as large as its rows, plus [`TINY_BYTES`].
const BLOAT_MIN: i64 = 3;
const TINY_BYTES: i64 = 32 << 10;

/// $1 is the name of this month's partition.
const TABLES_SQL: &str = "
SELECT t.oid::regclass::text, quote_ident(k.relname), pg_relation_size(t.oid),
    t.relname LIKE 'messages_y%' AND t.relname < $1::name
FROM pg_class t JOIN pg_index i ON i.indrelid = t.oid AND i.indisprimary JOIN pg_class k ON k.oid = i.indexrelid
WHERE t.oid IN (SELECT inhrelid FROM pg_inherits WHERE inhparent = 'messages'::regclass)
    OR t.oid = ANY ('{happenings, conversations, conversation_participants, posts, post_likes, moves, travellers,
        line_words}'::regclass[])";
/// A session that waits for a lock blocks all who ask for it later, so these timeouts are short.
const IMPATIENT_SQL: &str = "SELECT set_config('lock_timeout', '500ms', true),
    set_config('statement_timeout', '5s', true)";
/// `lock_not_available` and `query_canceled`.
const GAVE_UP: [&str; 2] = ["55P03", "57014"];

struct ShrinkableTable {
    name: String,
    primary_key: String,
    bytes: i64,
    is_past_month: bool,
}

decode_fields! {
    ShrinkableTable: name, primary_key, bytes, is_past_month;
}

impl PostgresStore {
    pub(super) async fn shrink_tables(&self) -> PortResult<()> {
        let list = query!(TABLES_SQL, partition::name_of(Month::of(self.clock.now())));
        let tables: Vec<ShrinkableTable> = self.rows(WHAT, list, decode).await?;
        for table in tables {
            self.with_transaction(WHAT, |mut transaction| async move {
                match shrink(&mut transaction, &table).await {
                    Ok(()) => transaction.commit().await,
                    Err(Error::Database(error)) if error.code().is_some_and(|code| GAVE_UP.contains(&&*code)) => {
                        tracing::warn!(table = table.name, %error, "a table is in use, and keeps its size until next time");
                        transaction.rollback().await
                    }
                    Err(error) => Err(error),
                }
            })
            .await?;
        }
        Ok(())
    }
}

/// Drops a past month's partition if it is empty, or rewrites a table that is mostly free space.
async fn shrink(connection: &mut TimedConnection, table: &ShrinkableTable) -> Result<(), Error> {
    let ShrinkableTable {
        name, primary_key, ..
    } = table;

    connection.run(query!(IMPATIENT_SQL)).await?;
    let measure = format!(
        "SELECT count(*), coalesce(sum(bytes), 0)
         FROM (SELECT pg_column_size(t) AS bytes FROM {name} t LIMIT {REWRITTEN_ROWS_MAX}) kept"
    );
    let (live_rows, live_bytes): (i64, i64) = connection
        .one_row(one_off_statement(measure), decode)
        .await?;
    if live_rows == 0 && table.is_past_month {
        drop_if_empty(connection, name).await?;
    } else if live_rows < REWRITTEN_ROWS_MAX && table.bytes > BLOAT_MIN * live_bytes + TINY_BYTES {
        // Unlike VACUUM FULL, this runs in a transaction, and so behind a pooler.
        connection
            .run(one_off_statement(format!(
                "CLUSTER {name} USING {primary_key}"
            )))
            .await?;
    }
    Ok(())
}

/// Locks the partition `name` of `messages`, and drops it unless a row was added before the lock was taken.
async fn drop_if_empty(connection: &mut TimedConnection, name: &str) -> Result<(), Error> {
    let lock = one_off_statement(format!("LOCK TABLE ONLY messages, {name}"));
    connection.run(lock).await?;
    let is_still_empty = one_off_statement(format!("SELECT NOT EXISTS (SELECT FROM {name})"));
    if connection.one_row(is_still_empty, first).await? {
        let drop_table = one_off_statement(format!("DROP TABLE {name}"));
        connection.run(drop_table).await?;
    }
    Ok(())
}

/// A statement that is not cached. The names in `sql` must be those that the server has quoted.
fn one_off_statement(sql: String) -> Query<'static> {
    sqlx::query(AssertSqlSafe(sql)).persistent(false)
}
