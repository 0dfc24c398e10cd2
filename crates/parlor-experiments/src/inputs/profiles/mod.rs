//! Reads account profiles from a table, JSON Lines or a JSON list, including the OASIS formats.

mod fields;
mod identifiers;
mod naming;
mod network;
mod reader;
mod records;
mod rows;
mod values;
mod write_table;

pub(crate) use values::number as number_in;

use crate::inputs::network::{ColumnChoice, EdgeList, is_space_or_invisible, normalized_name};
use crate::inputs::packed::FileText;
use foldhash::HashMap;
use identifiers::{IdColumn, IdSource};
use parlor_model::text::{shorten, with_thousands_separators};
use std::sync::Arc;

/// A problem or a note about one line of a file, with advice on what to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineFinding {
    /// The line number, from 1.
    pub line: usize,
    /// What is wrong, or worth knowing.
    pub message: String,
    pub help: String,
}

impl LineFinding {
    pub fn new(line: usize, message: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            line,
            message: message.into(),
            help: help.into(),
        }
    }

    /// Adds that the finding also applies to this many later lines.
    #[must_use]
    pub fn and_others(mut self, others: usize) -> Self {
        if others > 0 {
            self.message += &format!(", like {} more below", with_thousands_separators(others));
        }
        self
    }
}

/// The cells of one profile. There may be fewer cells than headings.
struct ProfileRecord {
    line: usize,
    cells: Vec<String>,
}

impl ProfileRecord {
    fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }
}

/// The columns that an experiment's file has chosen.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct ProfileColumns {
    /// How a network names the profiles. Without it, that is found out from their values.
    pub id: Option<ColumnChoice>,
    /// The headings of what a model is told beside the persona, in place of the usual ones.
    pub facts: Option<Vec<String>>,
}

/// An account's profile from a file. Missing values come from its group.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct AccountProfile {
    /// Its line in the file.
    pub line: usize,
    pub name: String,
    /// Who they are, in words.
    pub persona: String,
    /// What they have posted before.
    pub texts: Vec<Arc<str>>,
    /// An index into [`Profiles::groups`].
    pub group: Option<usize>,
    /// Indices into [`Profiles::topics`], each with the account's interest in that topic.
    pub interests: Vec<(usize, f32)>,
    pub activity: Option<f64>,
    /// What they think at first.
    pub opinion: Option<f64>,
    /// The share of those they follow who must have posted something before they pass it on.
    pub threshold: Option<f64>,
}

/// The accounts of a file.
#[derive(Debug, Clone, Default)]
pub struct Profiles {
    /// In the order of the file.
    pub accounts: Vec<AccountProfile>,
    /// The names of the groups, each as it was first spelled.
    pub groups: Vec<String>,
    /// The names of the topics, each as it was first spelled.
    pub topics: Vec<String>,
    /// Who follows whom, where the profiles say so.
    pub follows: Option<Arc<EdgeList>>,
    /// Notes for the user on how the file was read.
    pub notes: Vec<LineFinding>,
    /// The personas are self-descriptions, which some people left empty.
    pub may_lack_personas: bool,
    /// What a model is told beside the persona.
    pub facts: Vec<String>,
    /// The columns by which a network may name accounts. If the user has chosen one, it is the only one.
    id_columns: Vec<IdColumn>,
    /// What the setting `id_column` asks for.
    chosen_id: Option<IdSource>,
    /// For each name that several accounts share, the number that was appended to the last of them.
    namesakes: HashMap<String, u32>,
    /// The headings that are used, and those that are ignored.
    used_headings: Vec<String>,
    unused_headings: Vec<String>,
    by_name: HashMap<String, u32>,
}

impl Profiles {
    /// Parses a file into the usable profiles and the problems found, by line. Fails if the file is not text.
    pub fn parse(
        bytes: &[u8],
        columns: &ProfileColumns,
    ) -> Result<(Self, Vec<LineFinding>), String> {
        let file = FileText::of(bytes)?;
        let (table, problems) = records::read(&file.text);
        let (mut profiles, problems) = reader::read(table, columns, problems);
        let note = file
            .note
            .map(|(note, help)| LineFinding::new(1, note, help));
        profiles.notes.splice(..0, note);
        Ok((profiles, problems))
    }

    pub fn find(&self, name: &str) -> Option<u32> {
        self.by_name.get(&name_key(name)).copied()
    }

    pub fn has_unused_columns(&self) -> bool {
        !self.unused_headings.is_empty()
    }

    /// A one-line summary: `120 profiles with name, persona, group; not used: email`.
    pub fn summary(&self) -> String {
        let count = with_thousands_separators(self.accounts.len());
        let used = self.used_headings.join(", ");
        let mut line = format!("{count} profiles with {used}");
        if !self.unused_headings.is_empty() {
            line += &format!(
                "; not used: {}",
                shorten(&self.unused_headings.join(", "), 200)
            );
        }
        normalized_name(&line)
    }
}

/// Lower-cases a name and joins its words with hyphens.
pub fn plain_name(name: &str) -> String {
    let name = normalized_name(name).to_lowercase();
    name.split(|c| is_space_or_invisible(c) || matches!(c, '-' | '_'))
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join("-")
}

/// A lookup key that is the same for different spellings of an account's name.
fn name_key(name: &str) -> String {
    let name = name.trim_matches(is_space_or_invisible);
    normalized_name(name.strip_prefix('@').unwrap_or(name)).to_lowercase()
}
