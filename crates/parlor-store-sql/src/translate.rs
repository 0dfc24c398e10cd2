//! Makes each database's SQL from the one text of a [`Statement`](crate::Statement).

use regex::{Captures, Regex};
use std::sync::LazyLock;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DatabaseKind {
    Postgres,
    Sqlite,
}

/// What SQLite spells differently, outside string literals.
const SPELLINGS: [(&str, &str); 5] = [
    ("= ANY (", "= ("),
    ("greatest(", "max("),
    ("LIMIT ALL", "LIMIT -1"),
    (" OFFSET 0", ""),
    (
        "now()",
        "(CAST(unixepoch('subsec') * 1000 AS INTEGER) * 1000)",
    ),
];

/// A string literal, together with `status = ` if that precedes it. A doubled quote matches as two adjacent literals.
static LITERAL: LazyLock<Regex> = LazyLock::new(|| pattern(r"(\bstatus = )?'[^']*'"));
static PLACEHOLDER: LazyLock<Regex> = LazyLock::new(|| pattern(r"\$([0-9]+)"));
static CAST_OR_LOCK: LazyLock<Regex> = LazyLock::new(|| {
    pattern("::[a-z]+|FOR (NO KEY |KEY )?(UPDATE|SHARE)( OF [a-z]+)?( SKIP LOCKED)?")
});
static UNNEST: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"unnest\(([$0-9, ]+)\) AS ([a-z]+) \(([a-z_, ]+)\)"));

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the patterns are constants")
}

pub(crate) fn translate(source: &str, kind: DatabaseKind) -> String {
    let sql = choose_alternatives(source, kind);
    match kind {
        DatabaseKind::Postgres => sql,
        DatabaseKind::Sqlite => to_sqlite(&sql),
    }
}

/// Rewrites a statement for SQLite. String literals are copied unchanged, except in `status = 'ACTIVE'` and
/// `status = 'CLOSED'`: SQLite stores a status as a number.
fn to_sqlite(source: &str) -> String {
    let mut sql = String::with_capacity(source.len());
    let mut copied_up_to = 0;
    for literal in LITERAL.find_iter(source) {
        sql.push_str(&respell(&source[copied_up_to..literal.start()]));
        sql.push_str(match literal.as_str() {
            "status = 'ACTIVE'" => "status = 0",
            "status = 'CLOSED'" => "status = 1",
            text => text,
        });
        copied_up_to = literal.end();
    }
    sql + &respell(&source[copied_up_to..])
}

/// Rewrites a part of a statement that contains no string literal.
fn respell(part: &str) -> String {
    let mut sql = part.to_owned();
    for (postgres, sqlite) in SPELLINGS {
        sql = sql.replace(postgres, sqlite);
    }
    let sql = CAST_OR_LOCK.replace_all(&sql, "");
    let sql = UNNEST.replace_all(&sql, single_row);
    PLACEHOLDER.replace_all(&sql, "?$1").into_owned()
}

/// Keeps one side of each `{postgres|sqlite}`. Quoted text and the operator `||` are left alone.
fn choose_alternatives(source: &str, kind: DatabaseKind) -> String {
    let mut sql = String::with_capacity(source.len());
    // Inside braces, this is the database to which the current side belongs.
    let mut only_for = None;
    let mut is_quoted = false;
    for (offset, character) in source.char_indices() {
        is_quoted ^= character == '\'';
        let is_operator = source[..offset].ends_with('|') || source[offset..].starts_with("||");
        match character {
            '{' if !is_quoted => only_for = Some(DatabaseKind::Postgres),
            '|' if !is_quoted && !is_operator && only_for.is_some() => {
                only_for = Some(DatabaseKind::Sqlite)
            }
            '}' if !is_quoted => only_for = None,
            _ if only_for.is_none_or(|side| side == kind) => sql.push(character),
            _ => {}
        }
    }
    sql
}

/// The row that an `unnest` has for one item of its lists.
fn single_row(unnest: &Captures<'_>) -> String {
    let (_, [values, table, names]) = unnest.extract();
    let columns: Vec<_> = values
        .split(", ")
        .zip(names.split(", "))
        .map(|(value, name)| format!("{value} AS {name}"))
        .collect();
    format!("(SELECT {}) AS {table}", columns.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_database_gets_its_side_of_an_alternative() {
        let source = "SET a = {a || '{x|y}'|patch(a, '{}')}{, b = 1|}";
        assert_eq!(
            translate(source, DatabaseKind::Postgres),
            "SET a = a || '{x|y}', b = 1"
        );
        assert_eq!(
            translate(source, DatabaseKind::Sqlite),
            "SET a = patch(a, '{}')"
        );
    }

    #[test]
    fn string_literals_are_not_rewritten() {
        for literal in [
            "'ACTIVE'",
            "'$1 for a::b, now()'",
            "'FOR UPDATE LIMIT ALL OFFSET 0'",
            "'it''s greatest($1)'",
            "'status = ''CLOSED'''",
        ] {
            let source = format!("SELECT $1, {literal}::text, $2");
            let expected = format!("SELECT ?1, {literal}, ?2");
            assert_eq!(translate(&source, DatabaseKind::Sqlite), expected);
        }
    }

    #[test]
    fn only_the_status_column_gets_numbers_on_sqlite() {
        let source = "SET status = 'CLOSED', old_status = 'ACTIVE' WHERE s.status = 'ACTIVE' OR status = 'NEW'";
        assert_eq!(translate(source, DatabaseKind::Postgres), source);
        assert_eq!(
            translate(source, DatabaseKind::Sqlite),
            "SET status = 1, old_status = 'ACTIVE' WHERE s.status = 0 OR status = 'NEW'"
        );
    }

    /// SQLite would accept `status <> 'CLOSED'`, and silently compare a number with text.
    #[test]
    fn no_statement_passes_a_status_to_sqlite_as_text() {
        for statement in crate::all_statements() {
            let sql = statement.sql(DatabaseKind::Sqlite);
            assert!(
                !sql.contains("'ACTIVE'") && !sql.contains("'CLOSED'"),
                "{}: write `status = 'CLOSED'` or `{{'CLOSED'|1}}`",
                statement.name
            );
        }
    }

    #[test]
    fn only_postgres_gets_locks_casts_and_arrays() {
        let source = "SELECT a::bigint, '$.b' FROM unnest($1, $12) AS u (a, b) WHERE c = ANY ($3) FOR NO KEY UPDATE OF u";
        assert_eq!(translate(source, DatabaseKind::Postgres), source);
        assert_eq!(
            translate(source, DatabaseKind::Sqlite),
            "SELECT a, '$.b' FROM (SELECT ?1 AS a, ?12 AS b) AS u WHERE c = (?3) "
        );
    }
}
