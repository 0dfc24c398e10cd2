//! Tables with one follow per line.

use super::columns::{ColumnLayout, is_blank, is_number};
use super::comments::Declared;
use super::matrix::MatrixLayout;
use super::rows::{SAMPLE_ROWS, TableText, with_line_feeds};
use super::{GraphBuilder, NetworkOptions};
use csv::StringRecord;

pub(super) fn read(text: &str, options: &NetworkOptions) -> Result<GraphBuilder, String> {
    let text = with_line_feeds(text);
    let declared = Declared::above(&text)?;
    let table = TableText::new(&text);
    let top: Vec<_> = table.trimmed().take(SAMPLE_ROWS).collect();

    let mut graph = GraphBuilder::new(options);
    if options.columns.is_none()
        && declared.size.is_none()
        && let Some(matrix) = MatrixLayout::find(&table, &top)
    {
        if options.headings.is_some() {
            return Err(
                "it is a matrix, so 'headings' has no effect: take it out, or add 'columns'"
                    .to_owned(),
            );
        }
        matrix.read(&table, declared.is_undirected, &mut graph)?;
        return Ok(graph);
    }

    let mut layout = ColumnLayout::find(&table, &top, options, declared.size.is_some())?;
    read_pairs(&table, &layout, &declared, &mut graph)?;
    if let Some(size) = declared.size {
        // Accounts without ties appear in no row, so add them here.
        for number in 1..=size {
            graph
                .account(&number.to_string())
                .map_err(|wrong| format!("it {wrong}"))?;
        }
    } else if !layout.has_headings
        && options.headings.is_none()
        && let Some(is_heading) = judge_first_row(&graph)
    {
        let names = format!(
            "'{}' and '{}' are only in the first row",
            graph.names[0], graph.names[1]
        );
        if let Some(row) = top.get(layout.first).filter(|_| is_heading) {
            layout = ColumnLayout::under(layout.first, row, layout.columns);
            graph = GraphBuilder::new(options);
            read_pairs(&table, &layout, &declared, &mut graph)?;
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

/// Whether a first row whose names never occur again is likely to be headings: it is if they are words, and such
/// lone pairs are rare below it. `None` if the names do occur again.
fn judge_first_row(graph: &GraphBuilder) -> Option<bool> {
    let own = if graph.follows.get(1)? == &(1, 0) && graph.ties.has_mutual {
        2
    } else {
        1
    };
    let rest = &graph.follows[own..];
    if graph.follows[0] != (0, 1)
        || rest.is_empty()
        || rest.iter().any(|(one, other)| *one.min(other) < 2)
    {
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

fn read_pairs(
    table: &TableText<'_>,
    layout: &ColumnLayout,
    declared: &Declared,
    graph: &mut GraphBuilder,
) -> Result<(), String> {
    graph.ends = Some(layout.ends.clone());
    graph.notes.extend(layout.note.map(str::to_owned));
    if declared.is_bipartite {
        let note = "the two columns number different things, so those of the second are called b1, b2 and so on";
        graph.notes.push(note.to_owned());
    }

    let mut rows = table.rows();
    rows.width = layout.width;
    if layout.may_have_hashtags {
        rows.hashtags_from = layout.first;
    }
    let mut too_wide = None;
    while let Some((number, line, row)) = rows.next()? {
        if number <= layout.first || is_blank(row) || is_filler(row, layout) {
            continue;
        }

        let place = || format!("line {}", line + table.skipped);
        add_follow(row, layout, declared, graph, place)
            .map_err(|wrong| format!("{} {wrong}", place()))?;
        if !cell(row, layout.width).is_empty() {
            too_wide.get_or_insert_with(place);
        }
    }

    graph.notes.extend(too_wide.map(|place| {
        format!(
            "{place} has more cells than the first row, and only two are read: check the separators"
        )
    }));
    graph.notes.extend(rows.doubtful.map(|(line, is_data)| {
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
    Ok(())
}

/// True for a row of units or only separators, and for the headings of a second, concatenated file.
fn is_filler(row: &StringRecord, layout: &ColumnLayout) -> bool {
    let [follower, followed] = layout.columns.map(|column| cell(row, column));
    let is_empty = follower.is_empty() && followed.is_empty() && row.len() > 1;
    let is_heading =
        layout.has_headings && [follower, followed] == layout.ends && !is_number(follower);
    is_empty || is_heading
}

/// Adds the follow that a row describes. An error is the rest of a sentence that begins with the row's `place`.
fn add_follow(
    row: &StringRecord,
    layout: &ColumnLayout,
    declared: &Declared,
    graph: &mut GraphBuilder,
    place: impl Fn() -> String,
) -> Result<(), String> {
    if row.len() < 2 {
        return Err("has one name, but needs two: who follows, and who is followed".to_owned());
    }

    let [follower, followed] = layout.columns.map(|column| cell(row, column));
    let renamed = declared.is_bipartite.then(|| format!("b{followed}"));
    let followed = renamed.as_deref().unwrap_or(followed);
    let ends = (
        graph.account(unquoted(follower)?)?,
        graph.account(unquoted(followed)?)?,
    );

    let is_undirected = |column| cell(row, column).eq_ignore_ascii_case("undirected");
    let is_mutual =
        declared.is_undirected || declared.is_bipartite || layout.kind.is_some_and(is_undirected);
    graph.follow(ends, is_mutual, place)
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
