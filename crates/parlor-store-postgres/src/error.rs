//! Decides which PostgreSQL errors are worth retrying.

use parlor_ports::PortError;
use sqlx::Error;

/// SQLSTATE classes after which the same call may succeed: connection lost, transaction rolled
/// back (serialization failure, deadlock), out of resources (too many connections, disk full),
/// operator's intervention (shutdown, restart, cancelled statement).
const CLASSES_RETRYABLE: [&str; 4] = ["08", "40", "53", "57"];
/// Individual codes from other classes: a lock timed out; the server is currently a standby.
const CODES_RETRYABLE: [&str; 2] = ["55P03", "25006"];
/// The database was dropped: class 57, but not retryable.
const DATABASE_DROPPED: &str = "57P04";
const DISK_FULL: &str = "53100";

/// True if the connection itself is lost, in which case the others in the pool probably are too.
pub(crate) fn is_disconnect(error: &Error) -> bool {
    match error {
        Error::Io(_) | Error::Protocol(_) | Error::WorkerCrashed | Error::BeginFailed => true,
        // Class 08 is a connection exception. The codes 57P.. mean that the server has ended the session.
        Error::Database(cause) => cause
            .code()
            .is_some_and(|code| code.starts_with("08") || code.starts_with("57P")),
        _ => false,
    }
}

/// Converts `error`, met while doing `what` (`"can't commit to PostgreSQL at .."`), to a port error.
pub(crate) fn port_error(what: &str, error: &Error) -> PortError {
    // A certificate error arrives as a socket error.
    if matches!(error, Error::Tls(_)) || error.to_string().contains("invalid peer certificate") {
        let remedy = "if the server's certificate comes from a private authority, as with Amazon RDS and Google \
                    Cloud SQL, add &sslrootcert=FILE to the store's URL";
        return PortError::terminal(what, format_args!("{error}: {remedy}"));
    }
    if error
        .as_database_error()
        .is_some_and(|cause| cause.code().as_deref() == Some(DISK_FULL))
    {
        return PortError::disk_full(what);
    }
    if is_retryable(error) {
        return PortError::retryable(what, error);
    }
    match remedy(error) {
        Some(remedy) => PortError::terminal(what, format_args!("{error}: {remedy}")),
        None => PortError::terminal(what, error),
    }
}

fn is_retryable(error: &Error) -> bool {
    match error {
        Error::PoolTimedOut => true,
        Error::Database(cause) => cause.code().is_some_and(|code| {
            let code = code.as_ref();
            code != DATABASE_DROPPED
                && (CODES_RETRYABLE.contains(&code)
                    || CLASSES_RETRYABLE
                        .iter()
                        .any(|class| code.starts_with(class)))
        }),
        other => is_disconnect(other),
    }
}

/// What the operator can do about an error, for the errors whose cause is known.
fn remedy(error: &Error) -> Option<&'static str> {
    let code = error.as_database_error()?.code()?;
    match code.as_ref() {
        // A table, a column or the schema doesn't exist.
        "42P01" | "42703" | "3F000" => Some(
            "the tables are not there or out of date; start the server once without --no-migrate to make them",
        ),
        // Authentication failed.
        "28000" | "28P01" => Some("check user and password in the store's URL"),
        // The database doesn't exist.
        "3D000" | DATABASE_DROPPED => {
            Some("create the database (createdb), or name another one in the store's URL")
        }
        // A character is not valid in the encoding.
        "22021" => Some("leave NUL characters out of texts, which PostgreSQL can't keep"),
        // The user lacks a privilege.
        "42501" => {
            Some("grant this user the rights on the schema, or name its owner in the store's URL")
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_connection_is_retryable_and_an_unexpected_result_is_not() {
        let lost = Error::Io(std::io::ErrorKind::ConnectionReset.into());
        assert!(port_error("can't commit", &lost).is_retryable());
        assert!(port_error("can't commit", &Error::PoolTimedOut).is_retryable());
        assert!(!port_error("can't commit", &Error::RowNotFound).is_retryable());
        assert!(!port_error("can't commit", &Error::PoolClosed).is_retryable());
    }
}
