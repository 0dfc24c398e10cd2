//! Runs the queries of `parlor-store-sql`.

use crate::connection::TimedConnection;
use crate::decode::column;
use crate::parameter::Query as NativeQuery;
use crate::store::PostgresStore;
use async_trait::async_trait;
use futures::TryStreamExt;
use parlor_ports::{PortError, PortResult};
use parlor_store_sql::{
    AnyResult, Database, DatabaseKind, Parameter, ParameterValues, Query, QueryOutput, SqlColumn,
    TransactionBody, TransactionStep, shared_ports,
};
use sqlx::postgres::{PgBindIterExt, PgHasArrayType};
use sqlx::types::Json;
use sqlx::{Either, Encode, Error, Executor, Postgres, Row, Type};

shared_ports!(PostgresStore);
shared_ports!(PostgresStore: presence::Presence,);

#[async_trait]
impl Database for PostgresStore {
    fn kind(&self) -> DatabaseKind {
        DatabaseKind::Postgres
    }

    async fn run_queries(&self, doing: &str, queries: Vec<Query>) -> PortResult<QueryOutput> {
        self.with_connection(&format!("can't {doing}"), |mut connection| async move {
            let mut last_output = QueryOutput::default();
            for query in &queries {
                last_output = run(&mut connection, query).await?;
            }
            self.keep_warm(*connection);
            Ok(last_output)
        })
        .await
    }

    async fn run_transaction(
        &self,
        doing: &str,
        mut body: TransactionBody,
    ) -> PortResult<AnyResult> {
        let what = format!("can't {doing}");
        let failed = |error| self.failed(&what, &error);
        let mut transaction = self.begin(&what).await?;
        let mut step = body.start(DatabaseKind::Postgres);
        loop {
            step = match step {
                TransactionStep::Run(query) => {
                    body.resume(run(&mut transaction, &query).await.map_err(failed)?)
                }
                TransactionStep::Commit(result) => {
                    transaction.commit().await.map_err(failed)?;
                    return Ok(result);
                }
                TransactionStep::Fail(error) => {
                    transaction.rollback().await.map_err(failed)?;
                    return Err(PortError::terminal(&what, error));
                }
            };
        }
    }
}

async fn run(connection: &mut TimedConnection, query: &Query) -> Result<QueryOutput, Error> {
    match fetch(connection, query).await {
        Err(Error::Database(cause)) if query.ignores_duplicate && cause.is_unique_violation() => {
            Ok(QueryOutput::default())
        }
        output => output,
    }
}

async fn fetch(connection: &mut TimedConnection, query: &Query) -> Result<QueryOutput, Error> {
    let statement = sqlx::query(query.sql(DatabaseKind::Postgres));
    let statement = query.parameters().iter().fold(statement, bind);
    let mut answers = if query.is_slow {
        connection.without_timeout().fetch_many(statement)
    } else {
        connection.fetch_many(statement)
    };
    let mut output = QueryOutput::default();
    while let Some(answer) = answers.try_next().await? {
        match answer {
            Either::Left(done) => output.count += done.rows_affected(),
            Either::Right(row) => {
                let columns = (0..row.len()).map(|at| column(&row, at).map(SqlColumn::into_owned));
                output.rows.push(columns.collect::<Result<_, _>>()?);
            }
        }
    }
    Ok(output)
}

fn bind<'q>(query: NativeQuery<'q>, parameter: &'q Parameter) -> NativeQuery<'q> {
    match parameter {
        Parameter::Bool(flags) => bind_as(query, flags, Clone::clone),
        Parameter::Integer(numbers) => bind_as(query, numbers, Clone::clone),
        Parameter::Text(texts) | Parameter::WorldKey(texts) => {
            bind_as(query, texts, String::as_str)
        }
        Parameter::Bytes(blobs) => bind_as(query, blobs, Vec::as_slice),
        Parameter::Uuid(ids) => bind_as(query, ids, Clone::clone),
        Parameter::Time(times) => bind_as(query, times, Clone::clone),
        Parameter::Day(days) => bind_as(query, days, Clone::clone),
        Parameter::Json(texts) => bind_as(query, texts, Json),
        Parameter::Variant(variants) => bind_as(query, variants, |&(word, _)| word),
    }
}

fn bind_as<'q, T, Bound>(
    query: NativeQuery<'q>,
    values: &'q ParameterValues<T>,
    convert: fn(&'q T) -> Bound,
) -> NativeQuery<'q>
where
    Bound: Encode<'q, Postgres> + Type<Postgres> + PgHasArrayType + 'q,
{
    match values {
        ParameterValues::One(value) => query.bind(value.as_ref().map(convert)),
        ParameterValues::List(values) => query.bind(
            values
                .iter()
                .map(move |value| value.as_ref().map(convert))
                .bind_iter(),
        ),
    }
}
