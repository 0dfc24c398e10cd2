//! Bringing the tables up to date.

use crate::fault::{Fault, Result};
use rusqlite::Connection;
use rusqlite_migration::{M, Migrations};

/// The name and SQL of each migration, in the order they are applied. An applied one never changes.
const ALL: &[(&str, &str)] = &[
    ("0001_tables", include_str!("../migrations/0001_tables.sql")),
    ("0002_usage", include_str!("../migrations/0002_usage.sql")),
    ("0003_words", include_str!("../migrations/0003_words.sql")),
    (
        "0004_presence",
        include_str!("../migrations/0004_presence.sql"),
    ),
    ("0006_keys", include_str!("../migrations/0006_keys.sql")),
    // Came after 0006: an applied one never moves.
    (
        "0005_catalogue",
        include_str!("../migrations/0005_catalogue.sql"),
    ),
    (
        "0007_accounts",
        include_str!("../migrations/0007_accounts.sql"),
    ),
    (
        "0008_sessions",
        include_str!("../migrations/0008_sessions.sql"),
    ),
    (
        "0010_companions",
        include_str!("../migrations/0010_companions.sql"),
    ),
    // Came after 0010: an applied one never moves.
    (
        "0009_journeys",
        include_str!("../migrations/0009_journeys.sql"),
    ),
    (
        "0014_directory",
        include_str!("../migrations/0014_directory.sql"),
    ),
    ("0020_feeds", include_str!("../migrations/0020_feeds.sql")),
    ("0021_losses", include_str!("../migrations/0021_losses.sql")),
    ("0025_owners", include_str!("../migrations/0025_owners.sql")),
    ("0026_counts", include_str!("../migrations/0026_counts.sql")),
    (
        "0027_identity",
        include_str!("../migrations/0027_identity.sql"),
    ),
    (
        "0029_erasures",
        include_str!("../migrations/0029_erasures.sql"),
    ),
    (
        "0030_sign_ins",
        include_str!("../migrations/0030_sign_ins.sql"),
    ),
    (
        "0031_addresses",
        include_str!("../migrations/0031_addresses.sql"),
    ),
    (
        "0033_past_talks",
        include_str!("../migrations/0033_past_talks.sql"),
    ),
    (
        "0035_lasting_talks",
        include_str!("../migrations/0035_lasting_talks.sql"),
    ),
    ("0036_rooms", include_str!("../migrations/0036_rooms.sql")),
    ("0037_guests", include_str!("../migrations/0037_guests.sql")),
];

/// In a new database nobody has deleted anything yet.
const NOTHING_TO_ERASE: &str = "DELETE FROM erasures";

/// The names of the migrations that are not applied yet.
///
/// # Errors
/// Fails if a newer version of the program has migrated the database.
pub(crate) fn pending(conn: &Connection) -> Result<Vec<String>> {
    let applied: i64 = conn.query_row("PRAGMA user_version", [], |row| row.get(0))?;
    match usize::try_from(applied)
        .ok()
        .and_then(|applied| ALL.get(applied..))
    {
        Some(pending) => Ok(pending.iter().map(|(name, _)| (*name).to_owned()).collect()),
        None => Err(Fault::Refused(format!(
            "the database has schema version {applied}, this program knows versions up to {}: \
             use a newer parlor, or another data directory",
            ALL.len()
        ))),
    }
}

/// Applies the pending migrations. If another process does so at the same time, the slower one finds the work done.
/// We only retry when the other process has made progress, so retries are bounded.
pub(crate) fn migrate(conn: &mut Connection) -> Result<()> {
    let migrations = Migrations::from_iter(ALL.iter().map(|(_, sql)| M::up(sql)));
    let mut tries_left = ALL.len();
    loop {
        let before = pending(conn)?.len();
        if before == 0 {
            return Ok(());
        }
        conn.set_transaction_behavior(rusqlite::TransactionBehavior::Immediate);
        let Err(error) = migrations.to_latest(conn) else {
            if before == ALL.len() {
                conn.execute_batch(NOTHING_TO_ERASE)?;
            }
            return Ok(());
        };
        if pending(conn)?.len() == before || tries_left == 0 {
            return Err(fault(error));
        }
        tries_left -= 1;
    }
}

fn fault(error: rusqlite_migration::Error) -> Fault {
    match error {
        rusqlite_migration::Error::RusqliteError { err, .. } => Fault::Sqlite(err),
        other => Fault::Refused(other.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_newer_schema_is_refused_with_a_remedy() {
        let mut conn = Connection::open_in_memory().unwrap();
        conn.execute_batch("PRAGMA user_version = 99").unwrap();
        for result in [pending(&conn).map(|_| ()), migrate(&mut conn)] {
            let error = result.unwrap_err().at("migrate");
            assert!(!error.is_retryable());
            assert!(error.to_string().contains("use a newer parlor"), "{error}");
        }
    }
}
