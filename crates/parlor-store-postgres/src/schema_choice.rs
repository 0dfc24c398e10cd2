//! Connects to the schema that a store's URL names. Neither the driver nor PostgreSQL's programs know that parameter.

use crate::schema::may_have_data;
use crate::store::{PostgresOptions, PostgresStore};
use parlor_model::Clock;
use parlor_model::text::server_url::ServerUrl;
use parlor_ports::PortResult;
use std::sync::Arc;

const HAS_STORE_SQL: &str = "SELECT to_regclass(format('%I.outbox', $1::text)) IS NOT NULL
    AND to_regclass(format('%I._sqlx_migrations', $1::text)) IS NOT NULL";
const IS_EMPTY_SQL: &str = "SELECT EXISTS (SELECT FROM pg_namespace n WHERE nspname = $1
    AND NOT EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid))";

/// Splits a URL into the one without the parameter `schema`, and that parameter's value.
pub fn without_schema(url: &str) -> (String, Option<&str>) {
    // Connecting refuses a URL that can't be read.
    let Ok(mut parts) = ServerUrl::parse(url) else {
        return (url.to_owned(), None);
    };
    let schema = parts.take_parameter("schema");
    (parts.to_string(), schema)
}

impl PostgresStore {
    /// Connects to the server at `url` (`postgres://user:password@host:port/database`, with libpq's parameters such
    /// as `sslmode`, and `schema`). Doesn't check the schema: see
    /// [`pending_migrations`](parlor_ports::store::StoreAdmin::pending_migrations).
    ///
    /// # Errors
    /// Retryable if the server is unavailable; terminal if the URL is invalid or the server refuses us. No error
    /// message contains the password.
    pub async fn connect(
        url: &str,
        options: PostgresOptions,
        clock: Arc<dyn Clock>,
    ) -> PortResult<Self> {
        let (url, url_schema) = without_schema(url);
        let store = Self::connect_without_url_schema(&url, options.clone(), clock.clone()).await?;
        // A schema in the options takes precedence over the URL's.
        if options.schema.is_some() {
            return Ok(store);
        }
        let Some(schema) = url_schema else {
            return Ok(store);
        };

        if store.overrides_named_schema(schema).await? {
            tracing::warn!(
                "the URL names the schema '{schema}', but the store in the default schema is used, because it has \
                 Parlor's data: remove 'schema' from the URL or, for a second store, create an empty schema and name that"
            );
            return Ok(store);
        }
        store.close_connections().await;
        let schema = Some(schema.to_owned());
        Self::connect_without_url_schema(&url, PostgresOptions { schema, ..options }, clock).await
    }

    /// The schema that the store was told to use; `None` if it uses the first in the user's search path.
    pub fn schema(&self) -> Option<&str> {
        self.schema.as_deref()
    }

    /// True if this store, which is in the default schema, must be used although the URL names `schema`. Earlier releases
    /// ignored the parameter, and their data must not seem to vanish. An empty schema is taken as made for a new store.
    async fn overrides_named_schema(&self, schema: &str) -> PortResult<bool> {
        let is_schema_intended = self
            .with_transaction("can't look for the schema", |mut transaction| async move {
                let has_store: bool = sqlx::query_scalar(HAS_STORE_SQL)
                    .bind(schema)
                    .fetch_one(&mut *transaction)
                    .await?;
                let is_empty: bool = sqlx::query_scalar(IS_EMPTY_SQL)
                    .bind(schema)
                    .fetch_one(&mut *transaction)
                    .await?;
                transaction.rollback().await?;
                Ok(has_store || is_empty)
            })
            .await?;
        if is_schema_intended {
            return Ok(false);
        }

        match self.applied_migrations().await {
            Ok(applied) => Ok(may_have_data(&applied)),
            Err(error) if error.is_retryable() => Err(error),
            // The table belongs to another program or user.
            Err(_) => Ok(false),
        }
    }
}
