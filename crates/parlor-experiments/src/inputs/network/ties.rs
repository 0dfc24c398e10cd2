//! Reads the rows of a table of ties, once its layout is known.

use super::NetworkOptions;
use super::builder::GraphBuilder;
use super::cells::{entries, is_digits, is_nobody, is_rounded_id, weight, whole_number};
use super::columns::{ColumnLayout, NameSeparator, is_blank, is_number};
use super::comments::Declared;
use super::rows::{DoubtfulLine, TableRow, TableText};
use csv::StringRecord;

/// Adds the rows of a table to a graph.
pub(super) struct TieReader<'a> {
    layout: &'a ColumnLayout,
    declared: &'a Declared,
    has_profile: &'a dyn Fn(&str) -> bool,
    graph: GraphBuilder,
    non_ties: Vec<(u32, u32)>,
    first_pair_mentions: usize,
}

/// What the rows of a table hold.
pub(super) struct TableTies {
    pub(super) graph: GraphBuilder,
    /// The pairs whose weight is 0.
    pub(super) non_ties: Vec<(u32, u32)>,
    /// How often the first two accounts were named.
    pub(super) first_pair_mentions: usize,
}

impl<'a> TieReader<'a> {
    pub(super) fn new(
        layout: &'a ColumnLayout,
        declared: &'a Declared,
        options: &NetworkOptions,
        has_profile: &'a dyn Fn(&str) -> bool,
    ) -> Self {
        Self {
            layout,
            declared,
            has_profile,
            graph: GraphBuilder::new(options),
            non_ties: Vec::new(),
            first_pair_mentions: 0,
        }
    }

    /// Reads all rows below the headings into a graph.
    pub(super) fn read(mut self, table: &TableText<'_>) -> Result<TableTies, String> {
        let layout = self.layout;
        self.describe_layout();

        let mut rows = table.rows();
        rows.width = layout.width;
        if layout.may_have_hashtags {
            rows.hashtags_from = layout.first_data_row;
        }
        while let Some(row) = rows.next()? {
            if row.number <= layout.first_data_row
                || is_blank(row.cells)
                || is_filler(row.cells, layout)
            {
                continue;
            }
            let location = || format!("line {}", row.line + table.skipped_lines);
            self.add_row(&row, &location)
                .map_err(|problem| format!("{} {problem}", location()))?;
        }

        if let Some(DoubtfulLine { line, is_data }) = rows.doubtful_line {
            let reading = if is_data {
                "ties: put a space after the # of a comment"
            } else {
                "comments: put headings above them if they are ties"
            };
            self.graph.notes.push(format!(
                "rows like line {} begin with #, and are read as {reading}",
                line + table.skipped_lines
            ));
        }
        Ok(TableTies {
            graph: self.graph,
            non_ties: self.non_ties,
            first_pair_mentions: self.first_pair_mentions,
        })
    }

    /// Records in the graph which columns hold the followers and the followed, and adds the notes on the layout.
    fn describe_layout(&mut self) {
        let layout = self.layout;
        let mut ends = layout.ends.clone();
        if layout.is_reversed {
            ends.reverse();
        }
        self.graph.ends = Some(ends);

        self.graph.notes.extend_from_slice(&layout.notes);
        self.graph.notes.extend(layout.unused_note());
        if self.declared.is_bipartite {
            let note = "the two columns number different things, so those of the second are called b1, b2 and so on";
            self.graph.notes.push(note.to_owned());
        }
    }

    /// Adds a row's accounts and follows. An error is the rest of a sentence that begins with the row's `location`.
    fn add_row(
        &mut self,
        row: &TableRow<'_>,
        location: &impl Fn() -> String,
    ) -> Result<(), String> {
        let layout = self.layout;
        let cells = row.cells;
        if cells.len() < 2 && !layout.is_list() {
            return self.add_lone_name(cell(cells, 0), location);
        }
        if !layout.reads_rest && !cell(cells, layout.width).is_empty() {
            self.graph
                .tally
                .wide_rows
                .add(|| format!("in {}", location()));
        }

        let no_prefix = "";
        let row_account = self.account(cell(cells, layout.columns[0]), no_prefix, location)?;
        let weight = match layout.weight_column {
            Some(column) => weight(cell(cells, column)),
            None => row.weight,
        };
        let is_mutual = self.declared.is_undirected
            || self.declared.is_bipartite
            || layout
                .kind_column
                .is_some_and(|column| cell(cells, column).eq_ignore_ascii_case("undirected"));
        // In a bipartite network, the same number means different accounts in the two columns.
        let prefix = if self.declared.is_bipartite { "b" } else { "" };

        let mut follow = |name: &str| {
            // The named account is added even if the row's own is missing.
            let named_account = self.account(name, prefix, location)?;
            match row_account.zip(named_account) {
                Some(pair) => self.add_pair(pair, weight, is_mutual, location),
                None => Ok(()),
            }
        };

        // Follow each name in each column of the followed.
        let end_column = if layout.reads_rest {
            cells.len()
        } else {
            layout.columns[1] + 1
        };
        for column in
            (layout.columns[1]..end_column).chain(layout.more_followed_columns.iter().copied())
        {
            let names = cell(cells, column);
            match layout.name_separator.filter(|_| !is_nobody(names)) {
                None => follow(names)?,
                Some(NameSeparator::Space) => names.split_whitespace().try_for_each(&mut follow)?,
                Some(NameSeparator::Punctuation) => {
                    entries(names).iter().try_for_each(|name| follow(name))?;
                }
            }
        }
        Ok(())
    }

    /// Adds the row's own account and one that it names, as a follow or as a pair that is no tie.
    fn add_pair(
        &mut self,
        (row_account, named_account): (u32, u32),
        weight: Option<f64>,
        is_mutual: bool,
        location: &impl Fn() -> String,
    ) -> Result<(), String> {
        let layout = self.layout;
        let ends = if layout.is_reversed {
            (named_account, row_account)
        } else {
            (row_account, named_account)
        };

        if layout.weight_column.is_some() && weight.is_none() {
            let tally = &mut self.graph.tally;
            if layout.needs_weight {
                tally.unknown_pairs.add(|| format!("in {}", location()));
                return Ok(());
            }
            tally.missing_weights.add(|| format!("in {}", location()));
        }

        if self.graph.is_tie(weight, location) {
            self.graph.follow(ends, is_mutual, location)?;
        } else {
            self.non_ties.push(ends);
        }
        Ok(())
    }

    /// Adds an account without ties, unless the row may be a title or a pair with the wrong separator.
    fn add_lone_name(&mut self, name: &str, location: &impl Fn() -> String) -> Result<(), String> {
        let is_first_row = self.layout.headings.is_none() && self.graph.names.is_empty();
        if is_first_row || self.layout.columns[0] > 0 || name.contains([' ', '\t', ',', ';', '|']) {
            return Err(
                "has one name, but needs two: who follows, and who is followed. Check its separator, or write \
                 layout = \"lists\" if it is an account without ties"
                    .to_owned(),
            );
        }
        self.graph
            .tally
            .lone_names
            .add(|| format!("in {}", location()));
        self.account(name, "", location).map(drop)
    }

    /// The account that a cell names, with `prefix` in front of its name. `None` for a missing value.
    fn account(
        &mut self,
        cell: &str,
        prefix: &str,
        location: &impl Fn() -> String,
    ) -> Result<Option<u32>, String> {
        let name = unquoted(cell)?;
        let tally = &mut self.graph.tally;
        let example = || match name {
            "" => format!("is an empty cell in {}", location()),
            _ => format!("is '{name}' in {}", location()),
        };
        if is_nobody(name) {
            if !(self.has_profile)(name) {
                tally.missing_names.add(example);
                return Ok(None);
            }
            tally.doubtful_names.add(example);
        }

        if is_rounded_id(name) {
            return Err(format!(
                "has the id {name}, which has lost its last digits, so accounts would be merged or split: export \
                 the ids as text, in pandas by reading them with dtype=str"
            ));
        }
        if name.strip_prefix('-').is_some_and(is_digits) {
            tally.negative_names.add(example);
        }

        let whole = whole_number(name);
        if whole.is_some() {
            tally.float_names.add(example);
        }
        let name = whole.as_deref().unwrap_or(name);
        let account = match prefix {
            "" => self.graph.account(name)?,
            _ => self.graph.account(&format!("{prefix}{name}"))?,
        };
        // Accounts are numbered as they appear, so 0 and 1 are the first two names in the table.
        self.first_pair_mentions += usize::from(account < 2);
        Ok(Some(account))
    }
}

/// True for a row of units or only separators, and for the headings of a second, concatenated file.
fn is_filler(row: &StringRecord, layout: &ColumnLayout) -> bool {
    let [follower, followed] = layout.columns.map(|column| cell(row, column));
    let is_empty = follower.is_empty() && followed.is_empty() && row.len() > 1 && !layout.is_list();
    let is_heading = layout.headings.as_ref().is_some_and(|headings| {
        [follower, followed] == layout.columns.map(|column| cell(headings, column))
            && !is_number(follower)
    });
    is_empty || is_heading
}

/// The trimmed text of a cell, which is empty if the row is too short to have it.
fn cell(row: &StringRecord, column: usize) -> &str {
    row.get(column).unwrap_or_default().trim()
}

/// Strips quotes that became part of a name because a space preceded them.
fn unquoted(name: &str) -> Result<&str, String> {
    let Some(inside) = name.strip_prefix('"') else {
        return Ok(name);
    };
    inside
        .strip_suffix('"')
        .ok_or_else(|| "has quotes that are not closed: put no space in front of them".to_owned())
}
