//! Errors, and whether a retry can help.

use parlor_ports::PortError;
use rusqlite::ErrorCode;

/// Why a request failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Fault {
    #[error("{0}")]
    Sqlite(#[from] rusqlite::Error),
    /// The requested data can't be stored.
    #[error("{0}")]
    Refused(String),
    #[error("the store is closed: open it again")]
    Closed,
    /// No connection is available right now.
    #[error("{0}")]
    Unavailable(String),
}

pub(crate) type Result<T> = std::result::Result<T, Fault>;

impl Fault {
    pub(crate) fn at(&self, doing: &str) -> PortError {
        let context = format!("sqlite: {doing}");
        match self {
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
                | ErrorCode::DiskFull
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
