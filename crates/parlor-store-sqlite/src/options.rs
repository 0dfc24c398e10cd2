//! Where the database is and how it is stored.

use std::path::PathBuf;
use std::str::FromStr;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Location {
    /// In a file. The file and its directory are created if missing.
    File(PathBuf),
    /// In this process's memory; lost when it exits.
    Memory,
}

/// Whether lines are stored.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum LineRetention {
    /// Lines are stored in the database.
    #[default]
    Kept,
    /// Lines are ephemeral: active conversations live in this process's memory and are never written.
    Passing,
}

/// How to open a store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SqliteOptions {
    pub location: Location,
    /// Every commit waits for the disk (`synchronous=full`).
    pub synchronous_full: bool,
    pub lines: LineRetention,
    /// Minimizes writes, for a memory card: a busy server delays commits to group them, and role status reports stay
    /// in memory.
    pub spares_disk: bool,
}

impl SqliteOptions {
    pub fn file(path: impl Into<PathBuf>) -> Self {
        Self {
            location: Location::File(path.into()),
            synchronous_full: false,
            lines: LineRetention::Kept,
            spares_disk: false,
        }
    }

    pub fn memory() -> Self {
        Self {
            location: Location::Memory,
            ..Self::file("")
        }
    }
}

/// Parses `sqlite:PATH`, `sqlite://PATH` or `sqlite::memory:`, with `?synchronous=normal|full` and
/// `lines=kept|passing`.
impl FromStr for SqliteOptions {
    type Err = String;

    fn from_str(url: &str) -> Result<Self, Self::Err> {
        let address = url
            .strip_prefix("sqlite:")
            .ok_or_else(|| format!("'{url}' is not a sqlite address: write sqlite:PATH"))?;
        let (location, query) = split_query(address);
        let path = location
            .strip_prefix("//")
            .map_or(location, parlor_os::files::path_in_url);
        let mut options = match path {
            "" => return Err(format!("'{url}' names no file: write sqlite:PATH")),
            ":memory:" => Self::memory(),
            path => {
                parlor_os::files::check_name(path.as_ref()).map_err(|error| error.to_string())?;
                Self::file(path)
            }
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

/// Separates a path from the options after it. The question mark in Windows' prefix for long paths belongs to the path.
fn split_query(address: &str) -> (&str, &str) {
    let unprefixed = address.strip_prefix(r"\\?\").unwrap_or(address);
    match unprefixed.split_once('?') {
        Some((_, query)) => (&address[..address.len() - query.len() - 1], query),
        None => (address, ""),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(url: &str) -> Result<SqliteOptions, String> {
        url.parse()
    }

    #[test]
    fn the_prefix_of_a_long_windows_path_does_not_begin_the_options() {
        let path = r"\\?\C:\a\b.db";
        assert_eq!(split_query(path), (path, ""));
        assert_eq!(
            split_query(&format!("{path}?lines=kept")),
            (path, "lines=kept")
        );
    }

    #[test]
    fn a_name_with_a_colon_is_refused_only_on_windows() {
        assert_eq!(parse("sqlite:run 10:30.db").is_err(), cfg!(windows));
    }

    #[test]
    fn an_address_names_a_file_and_its_options() {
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
    fn the_error_for_a_bad_address_says_how_to_fix_it() {
        for bad in ["postgres://x", "sqlite:", "sqlite:a.db?sync=1"] {
            let text = parse(bad).unwrap_err();
            assert!(
                text.contains(bad) && (text.contains("write") || text.contains("use")),
                "{text}"
            );
        }
    }
}
