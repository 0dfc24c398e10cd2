//! Runs the queries of `parlor-store-sql`: a `SELECT` on a reader, anything else on the writer's thread.

use crate::decode::column;
use crate::fault::{Fault, Result};
use crate::store::SqliteStore;
use crate::writer::{Tx, find_world};
use async_trait::async_trait;
use parlor_ports::presence::Presence;
use parlor_ports::{Delegate, PortResult};
use parlor_store_sql::{
    AnyResult, Database, DatabaseKind, Parameter, Query, QueryOutput, SqlColumn, TransactionBody,
    TransactionStep, shared_ports,
};
use rusqlite::ffi::SQLITE_CONSTRAINT_UNIQUE;
use rusqlite::types::{Null, ToSqlOutput};
use rusqlite::{Connection, Error, Statement};

shared_ports!(SqliteStore);

impl Delegate<dyn Presence> for SqliteStore {
    type To = dyn Database;

    fn delegate(&self) -> &Self::To {
        self.presence_store()
    }
}

#[async_trait]
impl Database for SqliteStore {
    fn kind(&self) -> DatabaseKind {
        DatabaseKind::Sqlite
    }

    async fn run_queries(&self, doing: &str, queries: Vec<Query>) -> PortResult<QueryOutput> {
        let is_single_select =
            matches!(&queries[..], [query] if query.sql(self.kind()).starts_with("SELECT"));
        if is_single_select {
            return self
                .read(doing, move |conn| {
                    run(conn, &queries[0], &mut |world| find_world(conn, world))
                })
                .await;
        }
        self.write(doing, move |tx| {
            let mut last_output = QueryOutput::default();
            for query in &queries {
                last_output = run_in_transaction(tx, query)?;
            }
            Ok(last_output)
        })
        .await
    }

    async fn run_transaction(
        &self,
        doing: &str,
        mut body: TransactionBody,
    ) -> PortResult<AnyResult> {
        self.write(doing, move |tx| {
            let mut step = body.start(DatabaseKind::Sqlite);
            loop {
                step = match step {
                    TransactionStep::Run(query) => body.resume(run_in_transaction(tx, &query)?),
                    TransactionStep::Commit(result) => return Ok(result),
                    TransactionStep::Fail(error) => return Err(Fault::Refused(error.to_string())),
                };
            }
        })
        .await
    }
}

/// Finds the number of a world by its name.
type WorldLookup<'a> = dyn FnMut(&str) -> Result<Option<i64>> + 'a;

/// Runs a query in the writer's transaction, and honours its flags `ignores_duplicate` and `erases_deleted`.
fn run_in_transaction(tx: &mut Tx<'_>, query: &Query) -> Result<QueryOutput> {
    let output = match run(tx.conn, query, &mut |world| tx.world(world).map(Some)) {
        Err(Fault::Sqlite(Error::SqliteFailure(cause, _)))
            if query.ignores_duplicate && cause.extended_code == SQLITE_CONSTRAINT_UNIQUE =>
        {
            QueryOutput::default()
        }
        output => output?,
    };
    if query.erases_deleted && output.count > 0 {
        tx.erase();
    }
    Ok(output)
}

/// Runs the statement once for each item of the query's lists.
fn run(
    conn: &Connection,
    query: &Query,
    world_number: &mut WorldLookup<'_>,
) -> Result<QueryOutput> {
    let mut statement = conn.prepare_cached(query.sql(DatabaseKind::Sqlite))?;
    let expected_count = statement.parameter_count();
    let given_count = query.parameters().len();
    // Any further parameters are used only by PostgreSQL's version of the statement.
    let parameters = query
        .parameters()
        .get(..expected_count)
        .ok_or(Error::InvalidParameterCount(given_count, expected_count))?;

    let mut output = QueryOutput::default();
    for item in 0..query.items() {
        for (index, parameter) in parameters.iter().enumerate() {
            statement
                .raw_bind_parameter(index + 1, value_to_bind(parameter, item, world_number)?)?;
        }
        let rows = read_rows(&mut statement, query.bytes_max)?;
        output.count += if statement.readonly() {
            rows.len() as u64
        } else {
            conn.changes()
        };
        output.rows.extend(rows);
    }
    Ok(output)
}

/// Runs a bound statement and copies its rows. With `bytes_max`, the last column must be a row's size, and reading
/// stops once the sizes add up to the limit.
fn read_rows(
    statement: &mut Statement<'_>,
    bytes_max: Option<u32>,
) -> Result<Vec<Vec<SqlColumn<'static>>>> {
    let column_count = statement.column_count();
    let mut rows = statement.raw_query();
    let mut bytes_left = bytes_max.map(i64::from);
    let mut copied_rows = Vec::new();
    while bytes_left.is_none_or(|left| left > 0)
        && let Some(row) = rows.next()?
    {
        if let Some(left) = &mut bytes_left {
            *left -= row.get::<_, i64>(column_count - 1)?;
        }
        let columns = (0..column_count).map(|index| column(row, index).map(SqlColumn::into_owned));
        copied_rows.push(columns.collect::<rusqlite::Result<_>>()?);
    }
    Ok(copied_rows)
}

/// The value to bind for a parameter, for one item of the query's lists.
fn value_to_bind<'p>(
    parameter: &'p Parameter,
    item: usize,
    world_number: &mut WorldLookup<'_>,
) -> Result<ToSqlOutput<'p>> {
    let value: Option<ToSqlOutput<'p>> = match parameter {
        Parameter::Bool(flags) => flags.at(item).map(|&flag| flag.into()),
        Parameter::Integer(numbers) => numbers.at(item).map(|&number| number.into()),
        Parameter::Text(texts) => texts.at(item).map(|text| text.as_str().into()),
        Parameter::Bytes(blobs) => blobs.at(item).map(|bytes| bytes.as_slice().into()),
        Parameter::Uuid(ids) => ids.at(item).map(|id| id.as_bytes().as_slice().into()),
        Parameter::Time(times) => times.at(item).map(|time| time.timestamp_micros().into()),
        Parameter::Day(days) => days.at(item).map(|day| day.to_string().into()),
        Parameter::Json(texts) => texts.at(item).map(|json| json.get().into()),
        Parameter::Variant(variants) => variants.at(item).map(|&(_, code)| code.into()),
        Parameter::WorldKey(worlds) => match worlds.at(item) {
            Some(world) => world_number(world)?.map(Into::into),
            None => None,
        },
    };
    Ok(value.unwrap_or_else(|| Null.into()))
}
