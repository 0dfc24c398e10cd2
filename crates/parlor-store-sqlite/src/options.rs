//! Where the database is and how it is kept.

use std::path::PathBuf;
use std::str::FromStr;

/// Reader connections, unless told otherwise.
const READERS: usize = 4;

/// Where the database is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Location {
    /// In a file; it and its directory are made where they are missing.
    File(PathBuf),
    /// In this process, gone with it.
    Memory,
}

/// What becomes of what is said.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum LineRetention {
    /// It is kept.
    #[default]
    Kept,
    /// It passes: what is under way is in this process's memory, and nothing of it is written.
    Passing,
}

/// How to open a store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SqliteOptions {
    /// Where.
    pub location: Location,
    /// Every commit waits for the disk (`synchronous=full`).
    pub synchronous_full: bool,
    /// At most this many reads at the same time.
    pub readers: usize,
    /// Whether what is said is kept.
    pub lines: LineRetention,
    /// Writes as little as it can, for a memory card: commits of a busy server wait for each other, and what roles
    /// tell of themselves stays in memory.
    pub spares_disk: bool,
}

impl SqliteOptions {
    /// A database in a file.
    #[must_use]
    pub fn file(path: impl Into<PathBuf>) -> Self {
        Self {
            location: Location::File(path.into()),
            synchronous_full: false,
            readers: READERS,
            lines: LineRetention::Kept,
            spares_disk: false,
        }
    }

    /// A database in memory.
    #[must_use]
    pub fn memory() -> Self {
        Self {
            location: Location::Memory,
            ..Self::file("")
        }
    }
}

/// Reads `sqlite:PATH`, `sqlite://PATH` or `sqlite::memory:`, with `?synchronous=normal|full` and `lines=kept|passing`.
impl FromStr for SqliteOptions {
    type Err = String;

    fn from_str(url: &str) -> Result<Self, Self::Err> {
        let rest = url
            .strip_prefix("sqlite:")
            .ok_or_else(|| format!("'{url}' is not a sqlite address: write sqlite:PATH"))?;
        let (place, query) = rest.split_once('?').unwrap_or((rest, ""));
        let path = place.strip_prefix("//").unwrap_or(place);
        let mut options = match path {
            "" => return Err(format!("'{url}' names no file: write sqlite:PATH")),
            ":memory:" => Self::memory(),
            path => Self::file(path),
        };
        for pair in query.split('&').filter(|pair| !pair.is_empty()) {
            match pair {
                "synchronous=full" => options.synchronous_full = true,
                "synchronous=normal" => options.synchronous_full = false,
                "lines=kept" => options.lines = LineRetention::Kept,
                "lines=passing" => options.lines = LineRetention::Passing,
                _ => {
                    return Err(format!(
                        "'{pair}' in '{url}' is unknown: use synchronous=normal, synchronous=full, \
                         lines=kept or lines=passing"
                    ));
                }
            }
        }
        Ok(options)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(url: &str) -> Result<SqliteOptions, String> {
        url.parse()
    }

    #[test]
    fn an_address_names_a_file_and_its_safety() {
        assert_eq!(parse("sqlite:a/b.db"), Ok(SqliteOptions::file("a/b.db")));
        assert_eq!(
            parse("sqlite:///a/b.db"),
            Ok(SqliteOptions::file("/a/b.db"))
        );
        assert_eq!(parse("sqlite::memory:"), Ok(SqliteOptions::memory()));
        assert!(
            parse("sqlite:a.db?synchronous=full")
                .unwrap()
                .synchronous_full
        );
        let ephemeral = SqliteOptions {
            lines: LineRetention::Passing,
            ..SqliteOptions::memory()
        };
        assert_eq!(parse("sqlite::memory:?lines=passing"), Ok(ephemeral));
    }

    #[test]
    fn a_bad_address_says_how_to_mend_it() {
        for bad in ["postgres://x", "sqlite:", "sqlite:a.db?sync=1"] {
            let text = parse(bad).unwrap_err();
            assert!(
                text.contains(bad) && (text.contains("write") || text.contains("use")),
                "{text}"
            );
        }
    }
}
