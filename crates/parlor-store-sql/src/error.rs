//! Why a query fails although the database has answered. Trying again never helps.

pub type SqlResult<T> = Result<T, SqlError>;

#[derive(Debug, thiserror::Error)]
pub enum SqlError {
    /// A column holds what this program never writes.
    #[error("the database holds an unreadable value: {0}")]
    Unreadable(String),
    #[error("a statement that always gives a row gave none")]
    NoRow,
    /// The data can't be stored.
    #[error("{0}")]
    Refused(String),
}

impl SqlError {
    pub fn unreadable(cause: impl std::fmt::Display) -> Self {
        Self::Unreadable(cause.to_string())
    }
}
