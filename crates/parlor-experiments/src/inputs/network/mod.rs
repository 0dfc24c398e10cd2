//! Reads who follows whom from a file: a table of pairs or lists, a matrix, GraphML, GEXF, GML or Pajek's format.

mod ambiguity;
mod builder;
pub(crate) mod cells;
mod columns;
mod comments;
mod gml;
mod graphml;
mod headings;
mod lists;
mod matrix;
mod matrix_extras;
mod matrix_shape;
mod pajek;
mod rows;
mod table;
pub(crate) mod tally;
mod ties;
mod unsupported;
mod weights;

pub(crate) use rows::csv_reader;

use crate::inputs::packed::FileText;
use builder::GraphBuilder;
use parlor_model::text::with_thousands_separators;
use unicode_normalization::UnicodeNormalization;

/// Maximum number of accounts in a population.
pub const ACCOUNTS_MAX: u32 = 1_000_000;
/// Maximum number of follows in a graph.
pub const FOLLOWS_MAX: usize = 20_000_000;
/// Longest name of an account, in bytes.
pub(crate) const NAME_BYTES_MAX: usize = 200;

/// The user's settings for reading a file. A value that is `None` is taken from the file, or else guessed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, serde::Serialize)]
pub struct NetworkOptions {
    pub directed: Option<bool>,
    /// The follower's column, and then one or more of the followed.
    pub columns: Option<Vec<ColumnChoice>>,
    /// Whether a table's first row holds headings.
    pub headings: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub layout: Option<RowLayout>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub weights: Option<WeightChoice>,
}

/// What a row of a table holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RowLayout {
    /// One tie.
    Pairs,
    /// An account and all whom it follows.
    Lists,
    /// An account's row of an adjacency matrix.
    Matrix,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(untagged)]
pub enum WeightChoice {
    /// With `false`, a tie whose weight is zero counts like any other.
    Used(bool),
    Column(ColumnChoice),
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(untagged)]
pub enum ColumnChoice {
    /// Counted from 1.
    Number(usize),
    Heading(String),
}

impl ColumnChoice {
    /// The index of the chosen column, given a table's first row.
    pub(crate) fn index_in<'a>(&self, row: impl IntoIterator<Item = &'a str>) -> Option<usize> {
        let mut cells = row.into_iter();
        match self {
            Self::Number(number) => number.checked_sub(1).filter(|index| *index < cells.count()),
            Self::Heading(name) => {
                cells.position(|cell| cell.to_lowercase() == name.trim().to_lowercase())
            }
        }
    }
}

/// Accounts by their names, and who follows whom.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EdgeList {
    /// In order of first appearance.
    pub names: Vec<String>,
    /// The file's ids for them, if `names` are its labels.
    pub(crate) ids: Vec<String>,
    /// The file names nobody, and `names` count its rows from 0.
    pub(crate) is_numbered: bool,
    pub(crate) ties: TieSample,
    /// Follower and followed, as indexes into `names`. Sorted, without duplicates.
    pub follows: Vec<(u32, u32)>,
    /// The file's names for the follower and the followed column.
    pub ends: [String; 2],
    /// Notes for the user on how the file was read.
    pub notes: Vec<String>,
    /// A sentence for a study's methods on how the graph was joined to the profiles.
    pub join: Option<String>,
    /// A note on two names that may be one account, spelled in two ways.
    pub spelling_note: Option<String>,
}

/// A sample of a file's ties, which lets the user check that the file was read as intended.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct TieSample {
    has_mutual: bool,
    has_one_way: bool,
    /// The first three ties, formatted for the user.
    first: Vec<String>,
}

impl TieSample {
    pub(crate) fn add(&mut self, follower: &str, followed: &str, is_mutual: bool) {
        self.has_mutual |= is_mutual;
        self.has_one_way |= !is_mutual;
        if self.first.len() < 3 {
            let arrow = if is_mutual { '↔' } else { '→' };
            self.first.push(format!("{follower} {arrow} {followed}"));
        }
    }
}

impl EdgeList {
    /// Parses a graph in any of these formats:
    ///
    /// - A table with one pair per line, separated by commas, semicolons, tabs, bars or spaces, and optionally
    ///   quoted. Headings select the columns ("source" and "target", "follower" and "followed", "from" and "to",
    ///   "`id_1`" and "`id_2`", ..); without headings the first two are used. Comments start with `#` or `%`.
    /// - A table with an account and all whom it follows in each line, in several cells or in one.
    /// - An adjacency matrix, with or without names, and Matrix Market.
    /// - GraphML, GEXF, GML, and Pajek's `.net`. In an undirected graph each edge is a mutual follow.
    ///
    /// # Errors
    /// Says what is wrong, and on which line.
    pub fn parse(file: &FileText<'_>, options: &NetworkOptions) -> Result<Self, String> {
        Self::parse_among(file, options, &|_| false)
    }

    /// Like [`Self::parse`], but a cell such as `NA` is a name rather than a missing value if `has_profile` says so.
    pub fn parse_among(
        file: &FileText<'_>,
        options: &NetworkOptions,
        has_profile: &dyn Fn(&str) -> bool,
    ) -> Result<Self, String> {
        let mut graph = GraphBuilder::new(options);
        let text = file.text.trim_start();
        if text.starts_with('<') {
            graphml::read(text, &mut graph)?;
        } else if pajek::is_pajek(text) {
            pajek::read(text, &mut graph)?;
        } else if gml::is_gml(text) {
            gml::read(text, &mut graph)?;
        } else {
            if options.layout.is_none() {
                unsupported::refuse(text)?;
            }
            graph = table::read(text, options, has_profile)?;
        }

        // Only the reader of tables sets `ends`.
        let is_table = graph.ends.is_some();
        if !is_table {
            refuse_table_settings(options)?;
        }
        graph.notes.extend(
            file.note
                .iter()
                .map(|(note, help)| format!("{note}: {help}")),
        );
        graph.finish()
    }

    /// Describes the direction of the ties: `254 undirected ties`.
    pub fn direction(&self) -> String {
        match (self.ties.has_mutual, self.ties.has_one_way) {
            (true, false) => format!(
                "{} undirected ties",
                with_thousands_separators(self.follows.len() / 2)
            ),
            (true, true) => "both directed and undirected ties".to_owned(),
            (false, _) => "directed ties".to_owned(),
        }
    }

    /// The first three ties of the file: `ann → bo, bo → cy, cy → ann`.
    pub fn first_ties(&self) -> String {
        self.ties.first.join(", ")
    }

    /// A one-line summary: `1,912 accounts, 31,299 follows, from id_1 to id_2`.
    pub fn summary(&self) -> String {
        let [from, to] = &self.ends;
        let accounts = with_thousands_separators(self.names.len());
        let follows = with_thousands_separators(self.follows.len());
        format!("{accounts} accounts, {follows} follows, from {from} to {to}")
    }
}

/// Fails if `options` has a setting that only applies to tables.
fn refuse_table_settings(options: &NetworkOptions) -> Result<(), String> {
    let table_settings = [
        ("'columns'", options.columns.is_some()),
        ("'headings'", options.headings.is_some()),
        ("'layout'", options.layout.is_some()),
        (
            "a column in 'weights'",
            matches!(options.weights, Some(WeightChoice::Column(_))),
        ),
    ];
    match table_settings.iter().find(|(_, is_set)| *is_set) {
        Some((setting, _)) => Err(format!(
            "it is no table, so {setting} has no effect: take it out"
        )),
        None => Ok(()),
    }
}

fn starts_with_word(text: &str, word: &str) -> bool {
    text.get(..word.len())
        .is_some_and(|start| start.eq_ignore_ascii_case(word))
}

pub(crate) fn is_space_or_invisible(c: char) -> bool {
    c.is_whitespace()
        || c.is_control()
        || matches!(c, '\u{200b}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// Normalizes a name to one line in NFC, so that decomposed letters, as macOS writes them, compare equal.
pub(crate) fn normalized_name(name: &str) -> String {
    let is_invalid_in_xml =
        name.contains(|c: char| c.is_control() || matches!(c, '\u{fffe}' | '\u{ffff}'));
    let line: String = if is_invalid_in_xml {
        name.split(is_space_or_invisible)
            .filter(|part| !part.is_empty())
            .collect::<Vec<_>>()
            .join(" ")
    } else {
        name.to_owned()
    };
    if line.is_ascii() {
        line
    } else {
        line.nfc().collect()
    }
}

#[cfg(test)]
mod tests;
