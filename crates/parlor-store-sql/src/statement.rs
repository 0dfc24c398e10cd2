//! The text of a statement.

use crate::translate::DatabaseKind;
use crate::translate::translate;
use std::sync::OnceLock;

/// A statement for both databases, written in PostgreSQL's SQL.
///
/// | written | on SQLite |
/// | --- | --- |
/// | `{line_order\|ord}` | the part after the bar; PostgreSQL gets the part before it |
/// | `FOR UPDATE` and the other row locks | left out, as there is one writer |
/// | `::bigint` and other casts, `OFFSET 0` | left out |
/// | `$1`, `now()`, `LIMIT ALL` | spelled its way |
/// | `status = 'ACTIVE'`, `status = 'CLOSED'` | `status = 0`, `status = 1`; every other string literal is left unchanged |
/// | `greatest(a, b)` | `max(a, b)`, which is null if either is: use `coalesce` |
/// | `= ANY ($1)`, `unnest($1, $2) AS u (a, b)` | the statement runs once for each item of the lists |
#[derive(Debug)]
pub struct Statement {
    /// The path of its constant.
    pub name: &'static str,
    /// The pieces of the text, which are joined by spaces.
    parts: &'static [&'static str],
    /// Replaces `parts` for SQLite, unless it is empty.
    sqlite_override: &'static [&'static str],
    /// This and `sqlite` cache the translated texts.
    postgres: OnceLock<String>,
    sqlite: OnceLock<String>,
}

/// Written in place of a statement's text, it makes that database skip the statement.
pub(crate) const SKIP: &str = "";

/// Declares a module's statements: `NAME = "SELECT", COLUMNS, "FROM ..";`. The parts are joined by spaces. Where the
/// databases have little in common, `=> sqlite: ".."` follows and overrides the whole text.
macro_rules! statements {
    ($($(#[$doc:meta])* $visibility:vis $name:ident = $($part:expr),+ $(=> sqlite: $($other:expr),+)?;)+) => {
        $(
            $(#[$doc])*
            $visibility static $name: $crate::Statement = $crate::Statement::new(
                concat!(module_path!(), "::", stringify!($name)),
                &[$($part),+],
                &[$($($other),+)?],
            );
        )+
        pub(crate) static STATEMENTS: &[&$crate::Statement] = &[$(&$name),+];
    };
}
pub(crate) use statements;

impl Statement {
    pub(crate) const fn new(
        name: &'static str,
        parts: &'static [&'static str],
        sqlite_override: &'static [&'static str],
    ) -> Self {
        Self {
            name,
            parts,
            sqlite_override,
            postgres: OnceLock::new(),
            sqlite: OnceLock::new(),
        }
    }

    /// The SQL for a database; empty if that has nothing to do.
    pub fn sql(&self, kind: DatabaseKind) -> &str {
        let (sql, parts) = match kind {
            DatabaseKind::Postgres => (&self.postgres, self.parts),
            DatabaseKind::Sqlite if self.sqlite_override.is_empty() => (&self.sqlite, self.parts),
            DatabaseKind::Sqlite => (&self.sqlite, self.sqlite_override),
        };
        sql.get_or_init(|| translate(&parts.join(" "), kind))
    }
}
