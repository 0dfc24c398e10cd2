//! Errors, and whether a retry can help.

use parlor_ports::PortError;
use rusqlite::ErrorCode;

/// Why a request failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Fault {
    #[error("{0}")]
    Sqlite(#[source] rusqlite::Error),
    /// The requested data can't be stored.
    #[error("{0}")]
    Refused(String),
    #[error("the store is closed: open it again")]
    Closed,
    #[error("the disk is full")]
    DiskFull,
    /// No connection is available right now.
    #[error("{0}")]
    Unavailable(String),
}

pub(crate) type Result<T> = std::result::Result<T, Fault>;

impl From<rusqlite::Error> for Fault {
    fn from(error: rusqlite::Error) -> Self {
        match error.sqlite_error_code() {
            Some(ErrorCode::DiskFull) => Self::DiskFull,
            _ => Self::Sqlite(error),
        }
    }
}

impl Fault {
    /// Converts the fault to a port's error. `doing` says what failed, such as "store a key".
    pub(crate) fn to_port_error(&self, doing: &str) -> PortError {
        let context = format!("sqlite: {doing}");
        match self {
            Self::DiskFull => PortError::disk_full(&context),
            Self::Unavailable(_) => PortError::retryable(&context, self),
            Self::Sqlite(error) if is_transient(error) => PortError::retryable(&context, self),
            Self::Sqlite(error) if is_unmigrated(error) => PortError::terminal(
                &context,
                format_args!("{error}: the tables are not there, start without --no-migrate"),
            ),
            Self::Sqlite(_) | Self::Refused(_) | Self::Closed => {
                PortError::terminal(&context, self)
            }
        }
    }
}

/// True if another process holds the database, or a resource that an operator can free has run out.
fn is_transient(error: &rusqlite::Error) -> bool {
    matches!(
        error.sqlite_error_code(),
        Some(
            ErrorCode::DatabaseBusy
                | ErrorCode::DatabaseLocked
                | ErrorCode::SystemIoFailure
                | ErrorCode::CannotOpen
                | ErrorCode::OutOfMemory
                | ErrorCode::OperationInterrupted
        )
    )
}

fn is_unmigrated(error: &rusqlite::Error) -> bool {
    error.to_string().starts_with("no such table")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_database_that_cannot_grow_reports_a_full_disk() {
        let conn = rusqlite::Connection::open_in_memory().unwrap();
        let filled = conn
            .execute_batch("PRAGMA max_page_count = 2; CREATE TABLE t AS SELECT zeroblob(100000)");
        let error = Fault::from(filled.unwrap_err()).to_port_error("write");
        assert!(error.is_disk_full() && error.is_retryable(), "{error}");
    }
}
