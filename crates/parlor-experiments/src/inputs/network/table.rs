//! Tables of ties: decides how one is laid out.

use super::ambiguity::{self, AllPairs};
use super::builder::GraphBuilder;
use super::columns::{ColumnLayout, add_corner, is_number};
use super::comments::Declared;
use super::matrix::MatrixLayout;
use super::rows::{TableText, with_line_feeds};
use super::ties::{TableTies, TieReader};
use super::{NetworkOptions, RowLayout, WeightChoice, lists, matrix_extras, weights};
use csv::StringRecord;

/// How many rows are compared to find out what the columns hold.
const COMPARED_ROWS_MAX: usize = 5_000;

/// Reads a table as a matrix if it is one, and otherwise as rows of pairs or lists.
pub(super) fn read(
    text: &str,
    options: &NetworkOptions,
    has_profile: &dyn Fn(&str) -> bool,
) -> Result<GraphBuilder, String> {
    let text = with_line_feeds(text);
    let declared = Declared::parse_comments(&text)?;
    let table = TableText::new(&text);
    if let Some(graph) = read_matrix(&table, &declared, options, has_profile)? {
        return Ok(graph);
    }

    let mut sample: Vec<_> = table.trimmed_rows().take(COMPARED_ROWS_MAX).collect();
    let mut layout = find_layout(&table, &mut sample, &declared, options)?;
    let read_as = |layout: &mut ColumnLayout| {
        inspect_cells(layout, &sample, &declared, options)?;
        let ties = TieReader::new(layout, &declared, options, has_profile).read(&table)?;
        let is_layout_changed = check_all_pairs(&ties, layout, &sample, options)?;
        if is_layout_changed {
            TieReader::new(layout, &declared, options, has_profile).read(&table)
        } else {
            Ok(ties)
        }
    };
    let TableTies {
        mut graph,
        first_pair_mentions,
        ..
    } = read_as(&mut layout)?;
    // The first row's two names may be unrecognised headings if they occur nowhere else.
    let is_first_row_in_doubt = layout.headings.is_none()
        && options.headings.is_none()
        && !layout.reads_rest
        && layout.weight_column.is_none()
        && first_pair_mentions == 2;

    if let Some(size) = declared.size {
        // Accounts without ties appear in no row, so add them here.
        for number in 1..=size {
            graph
                .account(&number.to_string())
                .map_err(|problem| format!("it {problem}"))?;
        }
    } else if is_first_row_in_doubt && let Some(is_heading) = judge_first_row(&graph) {
        let names = format!(
            "'{}' and '{}' are only in the first row",
            graph.names[0], graph.names[1]
        );
        if is_heading && let Some(row) = sample.get(layout.first_data_row) {
            let columns = [&layout.columns[..], &layout.more_followed_columns].concat();
            let mut with_headings =
                ColumnLayout::below_headings(layout.first_data_row, row, &columns);
            graph = read_as(&mut with_headings)?.graph;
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

/// Reads the table as an adjacency matrix. Returns `None` if it is not one, and fails if the settings contradict that.
fn read_matrix(
    table: &TableText<'_>,
    declared: &Declared,
    options: &NetworkOptions,
    has_profile: &dyn Fn(&str) -> bool,
) -> Result<Option<GraphBuilder>, String> {
    let is_declared = options.layout == Some(RowLayout::Matrix);
    if is_declared && options.columns.is_some() {
        return Err("a matrix has no use for 'columns': take that out, or 'layout'".to_owned());
    }
    let is_ruled_out = options.columns.is_some()
        || (options.layout.is_some() && !is_declared)
        || declared.size.is_some()
        || declared.is_adjacency_list;
    let matrix = if is_ruled_out {
        None
    } else {
        MatrixLayout::find(table, is_declared, has_profile)
    };
    let Some(matrix) = matrix else {
        if is_declared {
            let message = "it is no matrix: give it one row and one column of numbers for each account, or take 'layout' out";
            return Err(message.to_owned());
        }
        return Ok(None);
    };

    if options.headings.is_some() || options.weights.is_some() {
        let setting = if options.headings.is_some() {
            "headings"
        } else {
            "weights"
        };
        return Err(format!(
            "it is a matrix, so '{setting}' has no effect: take it out, or add 'columns'"
        ));
    }
    let mut graph = GraphBuilder::new(options);
    if !is_declared {
        graph.notes.extend(matrix_extras::check(&matrix, table)?);
    }
    matrix.read(table, declared.is_undirected, &mut graph)?;
    Ok(Some(graph))
}

/// Finds the headings, and the columns that hold accounts.
fn find_layout(
    table: &TableText<'_>,
    sample: &mut [StringRecord],
    declared: &Declared,
    options: &NetworkOptions,
) -> Result<ColumnLayout, String> {
    let has_size_row = declared.size.is_some();
    let mut may_be_lists =
        options.columns.is_none() && options.layout != Some(RowLayout::Pairs) && !has_size_row;
    if may_be_lists && declared.is_adjacency_list && options.headings != Some(true) {
        return Ok(lists::adjacency_list(0));
    }

    let mut options = options.clone();
    let has_row_names = if options.headings == Some(false) || has_size_row {
        false
    } else {
        add_corner(sample, table.has_short_quoted_headings())
    };
    if has_row_names {
        options.headings = Some(true);
    }

    let is_guessed = may_be_lists && options.layout.is_none();
    if is_guessed && ambiguity::layout_of_numbers(sample)? == Some(RowLayout::Pairs) {
        may_be_lists = false;
    }

    let list_layout = if may_be_lists {
        lists::find(sample, &options)
    } else {
        None
    };
    let mut layout = match list_layout {
        Some(layout) => layout,
        None => ColumnLayout::find(sample, &options, has_size_row)?,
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
        layout.weight_column = (layout.width == 3).then_some(2);
        return Ok(());
    }

    if options.columns.is_none() && layout.lists_followers() {
        layout.is_reversed = true;
        layout.notes.push(format!(
            "those in {} are read as following the row's account: set 'columns' if it is the other way round",
            layout.ends[1]
        ));
    }

    let body = lists::filled_rows(sample.get(layout.first_data_row..).unwrap_or_default());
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

/// Refuses a list of all pairs whose column of ties is unknown. Returns true if the layout was changed for such a list,
/// so that the table must be read again.
fn check_all_pairs(
    ties: &TableTies,
    layout: &mut ColumnLayout,
    sample: &[StringRecord],
    options: &NetworkOptions,
) -> Result<bool, String> {
    if layout.is_list() || options.weights == Some(WeightChoice::Used(false)) {
        return Ok(false);
    }

    if !matches!(options.weights, Some(WeightChoice::Column(_))) {
        refuse_unknown_tie_column(ties, layout, sample)?;
    }
    if layout.weight_column.is_none() {
        return Ok(false);
    }

    let lacks_weights = !ties.graph.tally.missing_weights.is_empty();
    if !lacks_weights && ties.non_ties.is_empty() {
        return Ok(false);
    }
    let Some(pairs) = AllPairs::of(&ties.graph, &ties.non_ties) else {
        return Ok(false);
    };
    let may_be_mutual = pairs.is_one_triangle && options.directed.is_none();
    if may_be_mutual {
        let note = "each pair is listed once, and is read in that direction: write directed = false if ties go both ways";
        layout.notes.push(note.to_owned());
    }
    layout.needs_weight = lacks_weights;
    Ok(lacks_weights || may_be_mutual)
}

/// Fails if the table lists nearly all pairs, and has a column that may say which of them are ties.
fn refuse_unknown_tie_column(
    ties: &TableTies,
    layout: &ColumnLayout,
    sample: &[StringRecord],
) -> Result<(), String> {
    let body = lists::filled_rows(sample.get(layout.first_data_row..).unwrap_or_default());
    let columns = ambiguity::tie_columns(layout, &body);
    if !columns.is_empty()
        && let Some(pairs) = AllPairs::of(&ties.graph, &ties.non_ties)
    {
        return Err(pairs.refusal(layout, &columns));
    }
    if let Some(refusal) = ambiguity::refusal_of_two_values(layout, &body)
        && AllPairs::of(&ties.graph, &ties.non_ties).is_some()
    {
        return Err(refusal);
    }
    Ok(())
}

/// Whether a first row whose names never occur again is likely to be headings: it is if they are words, and such
/// lone pairs are rare below it. `None` if the row is no tie, or the only one.
fn judge_first_row(graph: &GraphBuilder) -> Option<bool> {
    // The first row's accounts are 0 and 1. A mutual tie is stored as two follows.
    let follows_per_tie = if graph.follows.get(1)? == &(1, 0) && graph.ties.has_mutual {
        2
    } else {
        1
    };
    let later_follows = &graph.follows[follows_per_tie..];
    if graph.follows[0] != (0, 1) || later_follows.is_empty() {
        return None;
    }

    let mut degrees = vec![0; graph.names.len()];
    for (one, other) in later_follows {
        degrees[*one as usize] += 1;
        degrees[*other as usize] += 1;
    }
    let are_words = graph.names.iter().take(2).all(|name| !is_number(name));
    let lone_pairs = later_follows
        .iter()
        .filter(|(one, other)| {
            degrees[*one as usize] + degrees[*other as usize] == 2 * follows_per_tie
        })
        .count();
    Some(are_words && lone_pairs * 20 < later_follows.len())
}
