//! Pajek's `.net`: accounts under `*Vertices`, then follows under `*Arcs`, or mutual ties under `*Edges`.

use super::builder::{GraphBuilder, Nodes};
use super::cells::weight;
use super::{ACCOUNTS_MAX, starts_with_word};
use std::collections::HashMap;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PajekSection {
    Vertices,
    /// Pairs or, with `is_list`, a follower and all the accounts they follow.
    Ties {
        is_mutual: bool,
        is_list: bool,
    },
    Others,
}

pub(super) fn is_pajek(text: &str) -> bool {
    text.split(['\n', '\r'])
        .map(str::trim)
        .find(|line| !line.is_empty() && !line.starts_with('%'))
        .is_some_and(|line| {
            starts_with_word(line, "*vertices") || starts_with_word(line, "*network")
        })
}

/// Adds the vertices and ties of a Pajek file to `graph`. A line that begins with `*` starts a section.
pub(super) fn read(text: &str, graph: &mut GraphBuilder) -> Result<(), String> {
    let line_end = if text.contains('\n') { '\n' } else { '\r' };
    let mut section = PajekSection::Others;
    // The vertices listed before the first ties, and the count from their heading.
    let mut nodes = Some(Nodes::default());
    let mut vertex_count = 0;
    let mut indices: HashMap<String, u32> = HashMap::new();

    for (number, line) in (1..).zip(text.split(line_end)) {
        let line = line.trim();
        let error_at = |problem: String| format!("line {number} {problem}");
        if line.is_empty() || line.starts_with('%') {
            continue;
        }
        if line.starts_with('*') {
            section = section_of(line).map_err(error_at)?;
            if section == PajekSection::Vertices {
                vertex_count = declared_vertex_count(line).map_err(error_at)?;
            } else if matches!(section, PajekSection::Ties { .. })
                && let Some(nodes) = nodes.take()
            {
                indices =
                    with_implicit_vertices(nodes, vertex_count).into_account_indices(graph)?;
            }
            continue;
        }

        match (section, &mut nodes) {
            (PajekSection::Vertices, Some(nodes)) => {
                let (id, label) = vertex(line);
                nodes.add(id, label);
            }
            (PajekSection::Ties { is_mutual, is_list }, _) => {
                read_ties(line, number, is_mutual, is_list, &indices, graph).map_err(error_at)?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// The number in a heading such as `*Vertices 12`, or 0 if it has none. Fails if that is above the limit.
fn declared_vertex_count(heading: &str) -> Result<usize, String> {
    let count = heading
        .split_whitespace()
        .nth(1)
        .and_then(|count| count.parse().ok())
        .unwrap_or(0);
    if count > ACCOUNTS_MAX as usize {
        return Err(format!(
            "has more than {ACCOUNTS_MAX} accounts, which is the limit"
        ));
    }
    Ok(count)
}

/// Adds the ties in the line with this `number`: a pair with an optional weight or, if `is_list`, a vertex and all whom
/// it follows. `indices` maps the vertices' ids to accounts.
fn read_ties(
    line: &str,
    number: usize,
    is_mutual: bool,
    is_list: bool,
    indices: &HashMap<String, u32>,
    graph: &mut GraphBuilder,
) -> Result<(), String> {
    let (follower, followed) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let follower = account_of_vertex(indices, follower)?;
    if followed.is_empty() && !is_list {
        return Err("has one account, but two are needed".to_owned());
    }

    // The number after a pair is its weight.
    let followed_max = if is_list { usize::MAX } else { 1 };
    let weight = followed
        .split_whitespace()
        .nth(followed_max)
        .and_then(weight);
    for id in followed.split_whitespace().take(followed_max) {
        let ends = (follower, account_of_vertex(indices, id)?);
        let location = || format!("line {number}");
        if graph.is_tie(weight, location) {
            graph.follow(ends, is_mutual, location)?;
        }
    }
    Ok(())
}

fn account_of_vertex(indices: &HashMap<String, u32>, id: &str) -> Result<u32, String> {
    indices
        .get(id)
        .copied()
        .ok_or_else(|| format!("names '{id}', which is not one of the vertices"))
}

fn section_of(line: &str) -> Result<PajekSection, String> {
    Ok(if starts_with_word(line, "*vertices") {
        PajekSection::Vertices
    } else if starts_with_word(line, "*arcslist") {
        PajekSection::Ties {
            is_mutual: false,
            is_list: true,
        }
    } else if starts_with_word(line, "*edgeslist") {
        PajekSection::Ties {
            is_mutual: true,
            is_list: true,
        }
    } else if starts_with_word(line, "*arcs") {
        PajekSection::Ties {
            is_mutual: false,
            is_list: false,
        }
    } else if starts_with_word(line, "*edges") {
        PajekSection::Ties {
            is_mutual: true,
            is_list: false,
        }
    } else if starts_with_word(line, "*matrix") {
        return Err(
            "begins a matrix, which is not read: save the network with *Arcs or *Edges".to_owned(),
        );
    } else {
        PajekSection::Others
    })
}

/// The id and the label in a line such as `1 "Ann Lee" 0.5 0.5 ellipse`.
fn vertex(line: &str) -> (&str, Option<String>) {
    let (id, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let rest = rest.trim();
    let label = match rest.strip_prefix('"') {
        Some(quoted) => quoted.split('"').next(),
        None => rest.split_whitespace().next(),
    };
    (id, label.map(str::to_owned))
}

/// Vertices need not be listed: their count is enough.
fn with_implicit_vertices(mut nodes: Nodes, count: usize) -> Nodes {
    if nodes.listed.is_empty() {
        for id in 1..=count {
            nodes.add(&id.to_string(), None);
        }
    }
    nodes
}
