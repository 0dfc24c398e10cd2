//! Bringing the tables up to date.

use crate::fault::{Fault, Result};
use parlor_ports::data_format;
use rusqlite::Connection;
use rusqlite_migration::{M, Migrations};

macro_rules! migration {
    ($name:literal) => {
        (
            $name,
            include_str!(concat!("../migrations/", $name, ".sql")),
        )
    };
}

/// The name and SQL of each migration, in the order they are applied. An applied one never changes.
const ALL: &[(&str, &str)] = &[
    migration!("0001_tables"),
    migration!("0002_usage"),
    migration!("0003_words"),
    migration!("0004_presence"),
    migration!("0006_keys"),
    // This was added after 0006. The order of applied migrations can't change, so it stays behind it.
    migration!("0005_catalogue"),
    migration!("0007_accounts"),
    migration!("0008_sessions"),
    migration!("0010_companions"),
    // Likewise, this was added after 0010.
    migration!("0009_journeys"),
    migration!("0014_directory"),
    migration!("0020_feeds"),
    migration!("0021_losses"),
    migration!("0025_owners"),
    migration!("0026_counts"),
    migration!("0027_identity"),
    migration!("0029_erasures"),
    migration!("0030_sign_ins"),
    migration!("0031_addresses"),
    migration!("0033_past_talks"),
    migration!("0035_lasting_talks"),
    migration!("0036_rooms"),
    migration!("0037_guests"),
    migration!("0038_gossip"),
    migration!("0039_branches"),
    migration!("0042_reservations"),
    migration!("0043_accounting"),
    migration!("0044_talks"),
    migration!("0047_memory"),
    migration!("0048_care"),
    migration!("0049_retention"),
    migration!("0050_facts"),
    migration!("0051_retention_state"),
    migration!("0052_budget_parts"),
    migration!("0053_playthroughs"),
    migration!("0054_personas"),
    migration!("0055_stories"),
    migration!("0056_outlines"),
    migration!("0057_collections"),
    migration!("0058_suspensions"),
    migration!("0059_quarrels"),
    migration!("0060_amended_lines"),
    migration!("0061_libraries"),
    migration!("0062_key_generations"),
    migration!("0063_corrected_summaries"),
    migration!("0064_moving_in"),
    migration!("0065_story_notebooks"),
    migration!("0066_one_table_of_budgets"),
];

/// Runs on a new database, in which nothing has been deleted yet, to drop the erasures that migrations request.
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
            "the database has schema version {applied}, this program knows versions up to {}, so {}: \
             use a newer parlor, or another data directory",
            ALL.len(),
            data_format::too_new_message()
        ))),
    }
}

/// The version of the schema, if an earlier version of the program has left it. `None` for a new or current database.
pub(crate) fn outdated_version(conn: &Connection) -> Result<Option<usize>> {
    let applied = ALL.len() - pending(conn)?.len();
    Ok((applied > 0 && applied < ALL.len()).then_some(applied))
}

/// Applies the pending migrations. If another process does so at the same time, the slower one finds the work done.
/// We only retry when the other process has made progress, so retries are bounded.
pub(crate) fn migrate(conn: &mut Connection) -> Result<()> {
    let migrations = Migrations::from_iter(ALL.iter().map(|(_, sql)| M::up(sql)));
    let mut tries_left = ALL.len();
    loop {
        let pending_count = pending(conn)?.len();
        if pending_count == 0 {
            return Ok(());
        }
        conn.set_transaction_behavior(rusqlite::TransactionBehavior::Immediate);
        let Err(error) = migrations.to_latest(conn) else {
            let is_new_database = pending_count == ALL.len();
            if is_new_database {
                conn.execute_batch(NOTHING_TO_ERASE)?;
            }
            return Ok(());
        };
        let has_other_process_advanced = pending(conn)?.len() != pending_count;
        if !has_other_process_advanced || tries_left == 0 {
            return Err(fault(error));
        }
        tries_left -= 1;
    }
}

fn fault(error: rusqlite_migration::Error) -> Fault {
    match error {
        rusqlite_migration::Error::RusqliteError { err, .. } => err.into(),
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
            let error = result.unwrap_err().to_port_error("migrate");
            assert!(!error.is_retryable());
            assert!(error.to_string().contains("use a newer parlor"), "{error}");
            let format = format!("newer than format {}", data_format::DATA_FORMAT);
            assert!(error.to_string().contains(&format), "{error}");
        }
    }
}
