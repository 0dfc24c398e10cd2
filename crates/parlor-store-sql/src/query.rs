//! A statement with its parameters, and what comes back.

use crate::column::SqlColumn;
use crate::decode::DecodeRow;
use crate::error::SqlResult;
use crate::parameter::{Parameter, ParameterSet};
use crate::statement::Statement;
use crate::translate::DatabaseKind;

/// Owns its parameters, so that it can go to the thread that runs it.
#[derive(Debug, Clone)]
pub struct Query {
    statement: &'static Statement,
    parameters: ParameterSet,
    /// If the query changes or finds a row, SQLite erases from its files what the transaction has deleted or
    /// overwritten.
    pub erases_deleted: bool,
    /// The query may run longer than PostgreSQL's usual timeout.
    pub is_slow: bool,
    /// Breaking a unique index counts as changing no row. The transaction must end there, and have written nothing.
    pub ignores_duplicate: bool,
    /// SQLite reads no further once the sizes in the last column add up to this.
    pub bytes_max: Option<u32>,
}

/// Builds a [`Query`] from a statement and its parameters, from $1 on. The parameters are borrowed and copied.
macro_rules! query {
    ($statement:expr) => {
        $crate::Query::new(&$statement, Default::default())
    };
    ($statement:expr, $($value:expr),+ $(,)?) => {{
        use $crate::parameter::{AddParameter, ParameterSet};
        let mut parameters = ParameterSet::default();
        $($value.add_to(&mut parameters);)+
        $crate::Query::new(&$statement, parameters)
    }};
}
pub(crate) use query;

impl Query {
    pub(crate) fn new(statement: &'static Statement, parameters: ParameterSet) -> Self {
        Self {
            statement,
            parameters,
            erases_deleted: false,
            is_slow: false,
            ignores_duplicate: false,
            bytes_max: None,
        }
    }

    pub(crate) fn erasing(self) -> Self {
        self.erasing_if(true)
    }

    pub(crate) fn erasing_if(self, erases_deleted: bool) -> Self {
        Self {
            erases_deleted,
            ..self
        }
    }

    pub(crate) fn slow(self) -> Self {
        Self {
            is_slow: true,
            ..self
        }
    }

    pub(crate) fn ignoring_duplicate(self) -> Self {
        Self {
            ignores_duplicate: true,
            ..self
        }
    }

    pub(crate) fn up_to_bytes(self, bytes_max: Option<u32>) -> Self {
        Self { bytes_max, ..self }
    }

    pub fn sql(&self, kind: DatabaseKind) -> &'static str {
        self.statement.sql(kind)
    }

    pub fn parameters(&self) -> &[Parameter] {
        &self.parameters.all
    }

    /// The length of its lists; 1 if it has none.
    pub fn items(&self) -> usize {
        self.parameters.items.unwrap_or(1)
    }

    /// Whether the query can be skipped, because its lists are empty or its statement has no text for this database.
    pub(crate) fn is_needless(&self, kind: DatabaseKind) -> bool {
        self.items() == 0 || self.sql(kind).is_empty()
    }
}

#[derive(Debug, Default)]
pub struct QueryOutput {
    pub rows: Vec<Vec<SqlColumn<'static>>>,
    /// How many rows the statement changed or, if it only reads, found.
    pub count: u64,
}

impl QueryOutput {
    pub(crate) fn decode<T: DecodeRow>(self) -> SqlResult<Vec<T>> {
        let mut decoded = Vec::with_capacity(self.rows.len());
        for row in self.rows {
            decoded.push(T::decode(&mut row.into_iter())?);
        }
        Ok(decoded)
    }

    pub(crate) fn decode_first<T: DecodeRow>(self) -> SqlResult<Option<T>> {
        self.rows
            .into_iter()
            .next()
            .map(|row| T::decode(&mut row.into_iter()))
            .transpose()
    }
}
