//! The partitions of `messages`, one per month (UTC), created ahead of time.

use crate::store::PostgresStore;
use chrono::{DateTime, Datelike, Utc};
use parlor_ports::PortResult;
use parlor_ports::archive::Month;
use sqlx::{AssertSqlSafe, Error, PgConnection};
use std::sync::atomic::Ordering;

/// The name of a month's partition.
pub(crate) fn name_of(month: Month) -> String {
    let start = month.begins();
    format!("messages_y{:04}m{:02}", start.year(), start.month())
}

fn first_day(month: Month) -> String {
    format!("{month}-01")
}

impl PostgresStore {
    /// Creates any missing partitions for the month of `now` and the two after it. Takes one round trip if there is
    /// nothing to do. Rows of those months that already landed in the default partition move to the new one.
    ///
    /// # Errors
    /// Retryable if the store is unavailable or a long-running reader holds the table. Nothing is lost meanwhile,
    /// since the default partition accepts every message.
    pub async fn ensure_partitions(&self, now: DateTime<Utc>) -> PortResult<()> {
        const WHAT: &str = "can't make the partitions of the next months";
        let this_month = Month::of(now);
        let months = [this_month, this_month.next(), this_month.next().next()];
        let names = months.map(name_of).to_vec();

        let find = sqlx::query(
            "SELECT to_regclass(u.name) IS NOT NULL
             FROM unnest($1::text[]) WITH ORDINALITY AS u (name, n) ORDER BY u.n",
        );
        let exists: Vec<bool> = self.rows(WHAT, find.bind(names), crate::row::first).await?;
        for (month, exists) in months.into_iter().zip(exists) {
            if !exists {
                self.ensure_partition(month).await?;
            }
        }

        let start = this_month.begins().timestamp();
        self.month_ready.store(start, Ordering::Relaxed);
        Ok(())
    }

    /// Runs [`Self::ensure_partitions`] once a month. A failure is logged, and retried next month or by the next
    /// process to start: a commit never depends on it.
    pub(crate) async fn renew_partitions(&self) {
        let now = self.clock.now();
        let month = Month::of(now).begins().timestamp();
        if self.month_ready.swap(month, Ordering::Relaxed) == month {
            return;
        }
        if let Err(error) = self.ensure_partitions(now).await {
            tracing::warn!(%error, "messages go to the default partition until this is fixed");
        }
    }

    /// Creates a month's partition, if it doesn't exist.
    pub(crate) async fn ensure_partition(&self, month: Month) -> PortResult<()> {
        let what = format!("can't make the partition {}", name_of(month));
        self.with_transaction(&what, |mut transaction| async move {
            create_partition(&mut transaction, month).await?;
            transaction.commit().await
        })
        .await
    }
}

/// Creates a month's partition, unless it exists, and moves that month's messages into it from the default partition.
async fn create_partition(connection: &mut PgConnection, month: Month) -> Result<(), Error> {
    let name = name_of(month);
    let from = first_day(month);
    let to = first_day(month.next());
    // Take the lock first: competing processes wait on it, and only lookups made after it are sure to see their
    // changes.
    sqlx::raw_sql(
        "SET LOCAL lock_timeout = '5s'; LOCK TABLE messages_default IN ACCESS EXCLUSIVE MODE",
    )
    .execute(&mut *connection)
    .await?;

    let made_meanwhile: bool = sqlx::query_scalar("SELECT to_regclass($1) IS NOT NULL")
        .bind(&name)
        .fetch_one(&mut *connection)
        .await?;
    if made_meanwhile {
        return Ok(());
    }

    // Safe to interpolate: the names and days are built from numbers only.
    let sql = format!(
        "CREATE TABLE {name} (LIKE messages INCLUDING CONSTRAINTS);
         WITH moved AS (
             DELETE FROM messages_default
             WHERE created_at >= '{from} 00:00Z' AND created_at < '{to} 00:00Z'
             RETURNING *
         )
         INSERT INTO {name} SELECT * FROM moved;
         ALTER TABLE messages ATTACH PARTITION {name}
             FOR VALUES FROM ('{from} 00:00Z') TO ('{to} 00:00Z')"
    );
    sqlx::raw_sql(AssertSqlSafe(sql))
        .execute(connection)
        .await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_month_after_december_is_in_the_next_year() {
        let december = DateTime::parse_from_rfc3339("2026-12-31T23:59:59Z")
            .unwrap()
            .to_utc();
        let month = Month::of(december);
        assert_eq!(
            (name_of(month), first_day(month)),
            ("messages_y2026m12".into(), "2026-12-01".into())
        );
        assert_eq!(name_of(month.next()), "messages_y2027m01");
    }
}
