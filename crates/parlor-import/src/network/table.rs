//! Tables of ties: decides how one is laid out, and reads its rows.

use super::builder::GraphBuilder;
use super::cells::{entries, is_digits, is_nobody, is_rounded_id, weight, whole_number};
use super::columns::{ColumnLayout, NameSeparator, add_corner, is_blank, is_number};
use super::comments::Declared;
use super::matrix::MatrixLayout;
use super::rows::{SAMPLE_ROWS, TableRow, TableText, with_line_feeds};
use super::{NetworkOptions, RowLayout, lists, weights};
use csv::StringRecord;

/// How many rows are compared to find out what the columns hold.
const COMPARED_ROWS_MAX: usize = 5_000;

pub(super) fn read(
    text: &str,
    options: &NetworkOptions,
    has_profile: &dyn Fn(&str) -> bool,
) -> Result<GraphBuilder, String> {
    let text = with_line_feeds(text);
    let declared = Declared::above(&text)?;
    let table = TableText::new(&text);
    if let Some(graph) = read_matrix(&table, &declared, options)? {
        return Ok(graph);
    }

    let mut sample: Vec<_> = table.trimmed().take(COMPARED_ROWS_MAX).collect();
    let mut layout = find_layout(&mut sample, &declared, options)?;
    let read_as = |layout: &mut ColumnLayout| {
        inspect_cells(layout, &sample, &declared, options)?;
        let reader = TieReader {
            layout,
            declared: &declared,
            has_profile,
            graph: GraphBuilder::new(options),
            first_mentions: 0,
        };
        reader.read(&table)
    };
    let (mut graph, first_mentions) = read_as(&mut layout)?;

    if let Some(size) = declared.size {
        // Accounts without ties appear in no row, so add them here.
        for number in 1..=size {
            graph
                .account(&number.to_string())
                .map_err(|wrong| format!("it {wrong}"))?;
        }
    } else if layout.headings.is_none()
        && options.headings.is_none()
        && !layout.reads_rest
        && layout.weight.is_none()
        && first_mentions == 2
        && let Some(is_heading) = judge_first_row(&graph)
    {
        let names = format!(
            "'{}' and '{}' are only in the first row",
            graph.names[0], graph.names[1]
        );
        if let Some(row) = sample.get(layout.first).filter(|_| is_heading) {
            let columns = [&layout.columns[..], &layout.more].concat();
            (graph, _) = read_as(&mut ColumnLayout::under(layout.first, row, &columns))?;
            graph.notes.push(format!(
                "{names}, and are read as headings: write headings = false if they are accounts"
            ));
        } else {
            graph.notes.push(format!(
                "{names}, and are read as accounts: write headings = true if they are not"
            ));
        }
    }
    Ok(graph)
}

/// Returns `None` if the table is not a matrix.
fn read_matrix(
    table: &TableText<'_>,
    declared: &Declared,
    options: &NetworkOptions,
) -> Result<Option<GraphBuilder>, String> {
    let is_ruled_out = options.columns.is_some()
        || options.layout.is_some()
        || declared.size.is_some()
        || declared.is_adjacency_list;
    if is_ruled_out {
        return Ok(None);
    }
    let top: Vec<_> = table.trimmed().take(SAMPLE_ROWS).collect();
    let Some(matrix) = MatrixLayout::find(table, &top) else {
        return Ok(None);
    };

    if options.headings.is_some() || options.weights.is_some() {
        let setting = options.headings.map_or("weights", |_| "headings");
        return Err(format!(
            "it is a matrix, so '{setting}' has no effect: take it out, or add 'columns'"
        ));
    }
    let mut graph = GraphBuilder::new(options);
    matrix.read(table, declared.is_undirected, &mut graph)?;
    Ok(Some(graph))
}

/// Finds the headings, and the columns that hold accounts.
fn find_layout(
    sample: &mut [StringRecord],
    declared: &Declared,
    options: &NetworkOptions,
) -> Result<ColumnLayout, String> {
    let has_size_row = declared.size.is_some();
    let may_be_lists =
        options.columns.is_none() && options.layout != Some(RowLayout::Pairs) && !has_size_row;
    if may_be_lists && declared.is_adjacency_list && options.headings != Some(true) {
        return Ok(lists::adjacency_list(0));
    }

    let mut options = options.clone();
    let has_row_names = options.headings != Some(false) && !has_size_row && add_corner(sample);
    if has_row_names {
        options.headings = Some(true);
    }

    let mut layout = match may_be_lists.then(|| lists::find(sample, &options)) {
        Some(Some(layout)) => layout,
        _ => ColumnLayout::find(sample, &options, has_size_row)?,
    };
    if has_row_names {
        let note = "the headings are one cell short, so the first column is read as R's row names: set 'columns' if it is not";
        layout.notes.push(note.to_owned());
    }
    Ok(layout)
}

/// Finds the direction, the weights, and cells with several names.
fn inspect_cells(
    layout: &mut ColumnLayout,
    sample: &[StringRecord],
    declared: &Declared,
    options: &NetworkOptions,
) -> Result<(), String> {
    if declared.size.is_some() {
        // Complex values take two columns, and are not read as weights.
        layout.weight = (layout.width == 3).then_some(2);
        return Ok(());
    }

    if options.columns.is_none() && layout.lists_followers() {
        layout.is_reversed = true;
        layout.notes.push(format!(
            "those in {} are read as following the row's account: set 'columns' if it is the other way round",
            layout.ends[1]
        ));
    }

    let body = lists::filled(sample.get(layout.first..).unwrap_or_default());
    if options.layout != Some(RowLayout::Pairs) {
        lists::find_name_separator(layout, &body);
    }
    if layout.name_separator.is_some() {
        layout.notes.push(format!(
            "the cells of {} are read as lists of names: write layout = \"pairs\" if each is one name",
            layout.ends[1]
        ));
    }
    weights::find(layout, &body, options.weights.as_ref())
}

/// Whether a first row whose names never occur again is likely to be headings: it is if they are words, and such
/// lone pairs are rare below it. `None` if the row is no tie, or the only one.
fn judge_first_row(graph: &GraphBuilder) -> Option<bool> {
    let own = if graph.follows.get(1)? == &(1, 0) && graph.ties.has_mutual {
        2
    } else {
        1
    };
    let rest = &graph.follows[own..];
    if graph.follows[0] != (0, 1) || rest.is_empty() {
        return None;
    }

    let mut ties = vec![0; graph.names.len()];
    for (one, other) in rest {
        ties[*one as usize] += 1;
        ties[*other as usize] += 1;
    }
    let is_lone =
        |(one, other): &&(u32, u32)| ties[*one as usize] + ties[*other as usize] == 2 * own;
    let are_words = graph.names.iter().take(2).all(|name| !is_number(name));
    Some(are_words && rest.iter().filter(is_lone).count() * 20 < rest.len())
}

/// Adds the rows of a table to a graph.
struct TieReader<'a> {
    layout: &'a ColumnLayout,
    declared: &'a Declared,
    has_profile: &'a dyn Fn(&str) -> bool,
    graph: GraphBuilder,
    /// How often the first two accounts were named.
    first_mentions: usize,
}

impl TieReader<'_> {
    /// Returns the graph, and how often its first two accounts were named.
    fn read(mut self, table: &TableText<'_>) -> Result<(GraphBuilder, usize), String> {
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

        let mut rows = table.rows();
        rows.width = layout.width;
        if layout.may_have_hashtags {
            rows.hashtags_from = layout.first;
        }
        while let Some(row) = rows.next()? {
            if row.number <= layout.first || is_blank(row.cells) || is_filler(row.cells, layout) {
                continue;
            }
            let place = || format!("line {}", row.line + table.skipped);
            self.add_row(&row, &place)
                .map_err(|wrong| format!("{} {wrong}", place()))?;
        }

        self.graph
            .notes
            .extend(rows.doubtful.map(|(line, is_data)| {
                let how = if is_data {
                    "ties: put a space after the # of a comment"
                } else {
                    "comments: put headings above them if they are ties"
                };
                format!(
                    "rows like line {} begin with #, and are read as {how}",
                    line + table.skipped
                )
            }));
        Ok((self.graph, self.first_mentions))
    }

    /// Adds a row's accounts and follows. An error is the rest of a sentence that begins with the row's `place`.
    fn add_row(&mut self, row: &TableRow<'_>, place: &impl Fn() -> String) -> Result<(), String> {
        let (layout, cells) = (self.layout, row.cells);
        if cells.len() < 2 && !layout.is_list() {
            return self.add_lone_name(cell(cells, 0), place);
        }
        if !layout.reads_rest && !cell(cells, layout.width).is_empty() {
            self.graph.tally.wide_rows.add(|| format!("in {}", place()));
        }

        let first = self.account(cell(cells, layout.columns[0]), "", place)?;
        let weight = layout
            .weight
            .map_or(row.weight, |it| weight(cell(cells, it)));
        let is_undirected = |column| cell(cells, column).eq_ignore_ascii_case("undirected");
        let is_mutual = self.declared.is_undirected
            || self.declared.is_bipartite
            || layout.kind.is_some_and(is_undirected);
        let prefix = if self.declared.is_bipartite { "b" } else { "" };

        let mut follow = |name: &str| {
            let Some((own, other)) = first.zip(self.account(name, prefix, place)?) else {
                return Ok(());
            };
            let ends = if layout.is_reversed {
                (other, own)
            } else {
                (own, other)
            };
            if layout.weight.is_some() && weight.is_none() {
                let missing = &mut self.graph.tally.missing_weights;
                missing.add(|| format!("in {}", place()));
            }
            if self.graph.is_tie(weight, place) {
                self.graph.follow(ends, is_mutual, place)?;
            }
            Ok::<_, String>(())
        };

        let last = if layout.reads_rest {
            cells.len()
        } else {
            layout.columns[1] + 1
        };
        for column in (layout.columns[1]..last).chain(layout.more.iter().copied()) {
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

    /// Adds an account without ties, unless the row may be a title or a pair with the wrong separator.
    fn add_lone_name(&mut self, name: &str, place: &impl Fn() -> String) -> Result<(), String> {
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
            .add(|| format!("in {}", place()));
        self.account(name, "", place).map(drop)
    }

    /// The account that a cell names, with `prefix` in front of its name. `None` for a missing value.
    fn account(
        &mut self,
        cell: &str,
        prefix: &str,
        place: &impl Fn() -> String,
    ) -> Result<Option<u32>, String> {
        let name = unquoted(cell)?;
        let tally = &mut self.graph.tally;
        let example = || match name {
            "" => format!("is an empty cell in {}", place()),
            _ => format!("is '{name}' in {}", place()),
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
        self.first_mentions += usize::from(account < 2);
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
    let inside = inside.strip_suffix('"');
    inside.ok_or_else(|| "has quotes that are not closed: put no space in front of them".to_owned())
}
