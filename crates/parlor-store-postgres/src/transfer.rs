//! Imports the entire contents of another kind of store.

use crate::store::PostgresStore;
use chrono::{DateTime, Utc};
use parlor_ports::archive::Month;
use parlor_ports::transfer::{TableShape, TableSource};
use parlor_ports::{PortError, PortResult};
use sqlx::{AssertSqlSafe, Connection, Error, PgConnection};

const WHAT: &str = "can't import the backup";

/// This schema's tables with their columns, in order of creation, so each follows the tables it refers to.
const COLUMNS_SQL: &str = "
SELECT t.relname::text, c.attname::text, format_type(c.atttypid, NULL), c.attidentity <> ''
FROM pg_class t JOIN pg_attribute c ON c.attrelid = t.oid
WHERE t.relnamespace = current_schema()::text::regnamespace AND t.relkind IN ('r', 'p') AND NOT t.relispartition
    AND t.relname = ANY ($1) AND c.attnum > 0 AND NOT c.attisdropped
ORDER BY array_position($1, t.relname::text), c.attnum";
/// Tables that have a row from the start.
const NEVER_EMPTY: [&str; 2] = ["identity", "words_done"];
/// Advances the sequences, so that future commits come after everything that is imported, and after the positions that
/// are kept free for archived items.
const SEQUENCES_SQL: &str = "
SELECT setval('change_batches', 1 + GREATEST(base, (SELECT max(seq) FROM messages), (SELECT max(seq) FROM happenings),
        (SELECT max(seq) FROM conversations)) / 65536),
    setval(pg_get_serial_sequence('posts', 'seq'), GREATEST(base, (SELECT max(seq) FROM posts)))
FROM (SELECT store_moves << 52 AS base FROM identity) moved";
const MONTHS_SQL: &str =
    "SELECT DISTINCT date_trunc('month', created_at, 'UTC') FROM messages_default";

impl PostgresStore {
    /// Imports all rows of `source`, or none. The tables must be up to date. `may_replace` discards their contents.
    ///
    /// # Errors
    /// Fails if the tables are not empty, or a row doesn't fit.
    pub async fn import_tables(
        &self,
        source: &dyn TableSource,
        may_replace: bool,
    ) -> PortResult<()> {
        let failed = |error: Error| self.failed(WHAT, &error);
        let mut connection = self.private_connection(WHAT).await?;
        let begin = self.begin_sql();
        let mut transaction = connection.begin_with(begin).await.map_err(failed)?;
        let (tables, identity_columns) = shapes(&mut transaction).await.map_err(failed)?;

        if !may_replace
            && let Some(table) = first_with_rows(&mut transaction, &tables)
                .await
                .map_err(failed)?
        {
            let why = format!(
                "the store is not empty ({table}): stop the servers and add --replace, which deletes its contents"
            );
            return Err(PortError::terminal("nothing was changed", why));
        }

        let names = tables
            .iter()
            .map(|table| table.name.as_str())
            .collect::<Vec<_>>()
            .join(", ");
        let truncate = format!("TRUNCATE {names}");
        run(&mut transaction, truncate).await.map_err(failed)?;
        for table in &tables {
            self.copy_table(&mut transaction, table, source).await?;
        }

        for (table, column) in identity_columns {
            advance_sequence(&mut transaction, &table, &column)
                .await
                .map_err(failed)?;
        }
        let analyze = format!("{SEQUENCES_SQL}; ANALYZE {names}");
        run(&mut transaction, analyze).await.map_err(failed)?;

        // Messages of months without a partition have landed in the default one, and are moved out after the commit.
        let months: Vec<DateTime<Utc>> = sqlx::query_scalar(MONTHS_SQL)
            .fetch_all(&mut *transaction)
            .await
            .map_err(failed)?;
        transaction.commit().await.map_err(failed)?;
        for month in months {
            self.ensure_partition(Month::of(month)).await?;
        }
        Ok(())
    }

    async fn copy_table(
        &self,
        connection: &mut PgConnection,
        table: &TableShape,
        source: &dyn TableSource,
    ) -> PortResult<()> {
        let failed = |error: Error| self.failed(&format!("{WHAT}'s {}", table.name), &error);
        let columns: Vec<_> = table
            .columns
            .iter()
            .map(|(name, _)| format!("\"{name}\""))
            .collect();
        let sql = format!("COPY {} ({}) FROM STDIN", table.name, columns.join(", "));
        let mut copy = connection.copy_in_raw(&sql).await.map_err(failed)?;
        let mut pieces = source.rows(table);
        while let Some(piece) = pieces.recv().await {
            copy.send(piece?).await.map_err(failed)?;
        }
        copy.finish().await.map(drop).map_err(failed)
    }

    /// Drops the store's schema and, if `anew` is set, recreates it without tables.
    ///
    /// # Errors
    /// Fails if the store has no schema of its own, or lacks permission.
    pub async fn reset_schema(&self, anew: bool) -> PortResult<()> {
        const WHAT: &str = "can't make or drop a schema";
        let Some(schema) = &self.schema else {
            return Err(PortError::terminal(WHAT, "no schema is named"));
        };
        let mut connection = self.private_connection(WHAT).await?;
        let mut sql = format!("DROP SCHEMA IF EXISTS {schema} CASCADE; ");
        if anew {
            sql += &format!("CREATE SCHEMA {schema}");
        }
        run(&mut connection, sql)
            .await
            .map_err(|error| self.failed(WHAT, &error))
    }
}

/// Moves the sequence of an identity column past the imported rows, which `COPY` doesn't do.
async fn advance_sequence(
    connection: &mut PgConnection,
    table: &str,
    column: &str,
) -> Result<(), Error> {
    let sql = format!(
        "SELECT setval(pg_get_serial_sequence('{table}', '{column}'), max({column})) FROM {table}"
    );
    run(connection, sql).await
}

/// Parlor's tables, and the table and column name of each identity column.
async fn shapes(
    connection: &mut PgConnection,
) -> Result<(Vec<TableShape>, Vec<(String, String)>), Error> {
    let query = sqlx::query_as(COLUMNS_SQL).bind(crate::schema::tables());
    let columns: Vec<(String, String, String, bool)> = query.fetch_all(connection).await?;
    let mut tables = Vec::<TableShape>::new();
    let mut identity_columns = Vec::new();
    for (name, column, kind, is_identity) in columns {
        if is_identity {
            identity_columns.push((name.clone(), column.clone()));
        }
        match tables.last_mut().filter(|table| table.name == name) {
            Some(table) => table.columns.push((column, kind)),
            None => tables.push(TableShape {
                name,
                columns: vec![(column, kind)],
            }),
        }
    }
    Ok((tables, identity_columns))
}

/// The first table that has rows, apart from those that have one from the start.
async fn first_with_rows<'t>(
    connection: &mut PgConnection,
    tables: &'t [TableShape],
) -> Result<Option<&'t str>, Error> {
    let names = tables.iter().map(|table| table.name.as_str());
    for name in names.filter(|name| !NEVER_EMPTY.contains(name)) {
        let sql = AssertSqlSafe(format!("SELECT EXISTS (SELECT FROM {name})"));
        if sqlx::query_scalar(sql).fetch_one(&mut *connection).await? {
            return Ok(Some(name));
        }
    }
    Ok(None)
}

/// Runs SQL into which only our own names were interpolated.
async fn run(connection: &mut PgConnection, sql: String) -> Result<(), Error> {
    sqlx::raw_sql(AssertSqlSafe(sql))
        .execute(connection)
        .await
        .map(drop)
}
