//! Reads who follows whom from a file: a table of pairs, a matrix, GraphML, GEXF, GML or Pajek's format.

mod columns;
mod comments;
mod gml;
mod graphml;
pub mod graphml_writer;
mod matrix;
mod pajek;
mod rows;
mod table;

pub(crate) use rows::csv_reader;

use crate::packed::FileText;
use indexmap::IndexSet;
use parlor_model::text::grouped;
use std::collections::{HashMap, HashSet};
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
    /// The follower's column, and that of the followed.
    pub columns: Option<[ColumnChoice; 2]>,
    /// Whether a table's first row holds headings.
    pub headings: Option<bool>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(untagged)]
pub enum ColumnChoice {
    /// Counted from 1.
    Number(usize),
    Heading(String),
}

/// Accounts by their names, and who follows whom.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EdgeList {
    /// In order of first appearance.
    pub names: Vec<String>,
    /// The file's ids for them, if `names` are its labels.
    pub(crate) ids: Vec<String>,
    pub(crate) ties: TieSample,
    /// Follower and followed, as indexes into `names`. Sorted, without duplicates.
    pub follows: Vec<(u32, u32)>,
    /// The file's names for the follower and the followed column.
    pub ends: [String; 2],
    /// Notes for the user on how the file was read.
    pub notes: Vec<String>,
    /// A note on two names that may be one account, spelled in two ways.
    pub spelling_note: Option<String>,
}

/// A sample of a file's ties, which lets the user check that the file was read as intended.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct TieSample {
    has_mutual: bool,
    has_one_way: bool,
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
    /// - An adjacency matrix, with or without names, and Matrix Market.
    /// - GraphML, GEXF, GML, and Pajek's `.net`. In an undirected graph each edge is a mutual follow.
    ///
    /// # Errors
    /// Says what is wrong, and on which line.
    pub fn parse(file: &FileText<'_>, options: &NetworkOptions) -> Result<Self, String> {
        let mut graph = GraphBuilder::new(options);
        let text = file.text.trim_start();
        if text.starts_with('<') {
            graphml::read(text, &mut graph)?;
        } else if pajek::is_pajek(text) {
            pajek::read(text, &mut graph)?;
        } else if gml::is_gml(text) {
            gml::read(text, &mut graph)?;
        } else if text.starts_with('{') {
            return Err("graphs in JSON can't be read: save it as CSV or GraphML".to_owned());
        } else {
            graph = table::read(text, options)?;
        }

        if graph.ends.is_none() && (options.columns.is_some() || options.headings.is_some()) {
            return Err(
                "it is no table, so 'columns' and 'headings' have no effect: take them out"
                    .to_owned(),
            );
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
            (true, false) => format!("{} undirected ties", grouped(self.follows.len() / 2)),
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
        let accounts = grouped(self.names.len());
        let follows = grouped(self.follows.len());
        format!("{accounts} accounts, {follows} follows, from {from} to {to}")
    }
}

fn starts_with_word(text: &str, word: &str) -> bool {
    text.get(..word.len())
        .is_some_and(|start| start.eq_ignore_ascii_case(word))
}

#[derive(Debug, Default)]
struct GraphBuilder {
    /// Overrides what the file says.
    directed: Option<bool>,
    ids: Vec<String>,
    ties: TieSample,
    names: IndexSet<String, foldhash::fast::FixedState>,
    follows: Vec<(u32, u32)>,
    ends: Option<[String; 2]>,
    /// The location of the first self-follow, and the number of them.
    loops: Option<(String, usize)>,
    notes: Vec<String>,
}

impl GraphBuilder {
    fn new(options: &NetworkOptions) -> Self {
        Self {
            directed: options.directed,
            ..Self::default()
        }
    }

    /// Returns an account's index, adding the account if it is new.
    fn account(&mut self, name: &str) -> Result<u32, String> {
        let name = name.trim_matches(is_space_or_invisible);
        if name.is_empty() {
            return Err("has an empty name".to_owned());
        }
        if name.len() > NAME_BYTES_MAX {
            return Err(format!("has a name of more than {NAME_BYTES_MAX} bytes"));
        }

        let place = match self.names.get_index_of(name) {
            Some(place) => place,
            None => self.names.insert_full(composed(name)).0,
        };
        if self.names.len() > ACCOUNTS_MAX as usize {
            return Err(format!(
                "names more than {ACCOUNTS_MAX} accounts, which is the limit"
            ));
        }
        u32::try_from(place).map_err(|error| error.to_string())
    }

    /// Adds a follow, and its reverse if it is mutual. Self-follows are skipped, and reported in a note.
    fn follow(
        &mut self,
        (follower, followed): (u32, u32),
        is_mutual: bool,
        place: impl Fn() -> String,
    ) -> Result<(), String> {
        if follower == followed {
            let (_, count) = self.loops.get_or_insert_with(|| (place(), 0));
            *count += 1;
            return Ok(());
        }

        let is_mutual = self.directed.map_or(is_mutual, |directed| !directed);
        self.ties.add(
            &self.names[follower as usize],
            &self.names[followed as usize],
            is_mutual,
        );

        if self.follows.len() + usize::from(is_mutual) >= FOLLOWS_MAX {
            return Err(format!(
                "makes more than {FOLLOWS_MAX} follows, which is the limit"
            ));
        }
        self.follows.push((follower, followed));
        self.follows
            .extend(is_mutual.then_some((followed, follower)));
        Ok(())
    }

    /// The first two names that differ only in case, in the width of their letters, or by a full stop at the end.
    fn names_alike(&self) -> Option<(&String, &String)> {
        let mut by_plain_name = foldhash::HashMap::default();
        self.names.iter().find_map(|name| {
            let bare = name.trim_end_matches('.');
            let plain = if bare.is_ascii() {
                bare.to_ascii_lowercase()
            } else {
                bare.nfkc().flat_map(char::to_lowercase).collect()
            };
            if plain == *name {
                return None;
            }
            let other = self
                .names
                .get(&plain)
                .or_else(|| by_plain_name.insert(plain, name))?;
            Some((other, name))
        })
    }

    fn finish(mut self) -> Result<EdgeList, String> {
        if self.names.len() < 2 {
            return Err("it names fewer than two accounts".to_owned());
        }
        if self.follows.is_empty() {
            return Err("nobody in it follows anybody".to_owned());
        }

        let count = self.follows.len();
        self.follows.sort_unstable();
        self.follows.dedup();
        let duplicates = count - self.follows.len();

        if let Some((place, count)) = &self.loops {
            let who = match count {
                1 => "somebody follows",
                _ => "some follow",
            };
            let count = grouped(count);
            let note = format!("{who} themselves ({count}, the first in {place}): left out");
            self.notes.push(note);
        }
        if duplicates > 0 {
            let note = format!(
                "{} follows are duplicates, and count once",
                grouped(duplicates)
            );
            self.notes.push(note);
        }

        let spelling_note = self.names_alike().map(|(one, other)| {
            format!("'{one}' and '{other}' are two accounts: spell them alike if they are one")
        });
        let ends = self
            .ends
            .unwrap_or_else(|| ["source", "target"].map(str::to_owned));
        Ok(EdgeList {
            names: self.names.into_iter().collect(),
            ids: self.ids,
            ties: self.ties,
            follows: self.follows,
            ends,
            notes: self.notes,
            spelling_note,
        })
    }
}

pub(crate) fn is_space_or_invisible(c: char) -> bool {
    c.is_whitespace()
        || c.is_control()
        || matches!(c, '\u{200b}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// Normalizes a name to one line in NFC, so that decomposed letters, as macOS writes them, compare equal.
pub(crate) fn composed(name: &str) -> String {
    let is_not_in_xml = |c: char| c.is_control() || matches!(c, '\u{fffe}' | '\u{ffff}');
    let line: String = if name.contains(is_not_in_xml) {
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

/// The accounts that a graph format lists before its edges: their ids, and human-readable labels.
#[derive(Debug, Default)]
struct Nodes {
    listed: Vec<(String, Option<String>)>,
}

impl Nodes {
    fn add(&mut self, id: &str, label: Option<String>) {
        let label = label.filter(|label| !label.trim().is_empty());
        self.listed.push((id.to_owned(), label));
    }

    /// Maps each account's id to its index. Labels are used as names if every account has a unique one.
    fn places(self, graph: &mut GraphBuilder) -> Result<HashMap<String, u32>, String> {
        let labels: HashSet<&str> = self
            .listed
            .iter()
            .filter_map(|(_, label)| label.as_deref())
            .collect();
        let is_labelled = labels.len() == self.listed.len();
        if !is_labelled && !labels.is_empty() {
            let note = "some labels are missing or repeated, so accounts are called by their ids";
            graph.notes.push(note.to_owned());
        }

        let mut places = HashMap::with_capacity(self.listed.len());
        for (id, label) in self.listed {
            let name = label.as_deref().filter(|_| is_labelled).unwrap_or(&id);
            let place = graph
                .account(name)
                .map_err(|wrong| format!("the account '{id}' {wrong}"))?;
            if is_labelled && graph.ids.len() == place as usize {
                graph.ids.push(id.clone());
            }
            places.insert(id, place);
        }
        Ok(places)
    }

    /// Adds the nodes and the edges between them to the graph.
    fn connect(
        self,
        edges: impl IntoIterator<Item = Edge>,
        graph: &mut GraphBuilder,
    ) -> Result<(), String> {
        let places = self.places(graph)?;
        let place = |id: &String| {
            let place = places.get(id).copied();
            place.ok_or_else(|| format!("an edge names '{id}', which is not a node"))
        };
        for edge in edges {
            let ends = (place(&edge.source)?, place(&edge.target)?);
            let shown = || format!("the edge of '{}'", edge.source);
            graph.follow(ends, edge.is_mutual, shown)?;
        }
        Ok(())
    }
}

/// An edge as written in the file: its ids, and whether it goes both ways.
struct Edge {
    source: String,
    target: String,
    is_mutual: bool,
}

#[cfg(test)]
mod tests;
