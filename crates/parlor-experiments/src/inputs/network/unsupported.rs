//! Recognises the formats of networks that are not read, so that they are not mistaken for tables.

use super::cells::is_digits;
use super::rows::SAMPLE_ROWS;
use super::starts_with_word;

/// Whether a file's first lines, trimmed and none of them empty, are in a certain format.
type FormatTest = fn(&[&str]) -> bool;

/// Each format with a program that can convert it.
const FORMATS: [(FormatTest, &str, &str); 11] = [
    (is_json, "JSON, such as node-link data", "networkx"),
    (is_ucinet, "UCINET's DL format", "igraph or Gephi"),
    (is_lgl, "the LGL format", "igraph"),
    (is_graph6, "graph6, sparse6 or digraph6", "networkx or Sage"),
    (is_multiline, "a multiline adjacency list", "networkx"),
    (is_dot, "Graphviz's DOT format", "networkx or Gephi"),
    (is_dimacs, "the DIMACS format", "igraph"),
    (
        |lines| {
            content_lines(lines)
                .take(1)
                .any(|line| line == "LEDA.GRAPH")
        },
        "LEDA's format",
        "networkx",
    ),
    (
        |lines| starts_with_word(lines[0], "nodedef>"),
        "the GDF format",
        "Gephi",
    ),
    (
        |lines| starts_with_word(lines[0], "*node data"),
        "Netdraw's VNA format",
        "Gephi",
    ),
    (
        |lines| lines[0].starts_with("(tlp"),
        "Tulip's TLP format",
        "Gephi",
    ),
];

/// Fails with the name of the format and a remedy if the text is in one that is not read.
pub(super) fn refuse(text: &str) -> Result<(), String> {
    let lines: Vec<&str> = text
        .split(['\n', '\r'])
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .take(SAMPLE_ROWS)
        .collect();
    if content_lines(&lines).next().is_none() {
        return Ok(());
    }

    if let Some((_, format, program)) = FORMATS
        .iter()
        .find(|(is_in_format, ..)| is_in_format(&lines))
    {
        return Err(format!(
            "this is {format}, which is not read: open it with {program}, and save it as GraphML or CSV. \
             If it is a table after all, write layout = \"pairs\" or \"lists\""
        ));
    }
    if content_lines(&lines).all(begins_with_label) {
        return Err("this is an adjacency list with colons, which is not read: separate the first name like the others".to_owned());
    }
    Ok(())
}

/// The lines that are not comments.
fn content_lines<'a>(lines: &[&'a str]) -> impl Iterator<Item = &'a str> {
    lines
        .iter()
        .copied()
        .filter(|line| !line.starts_with(['#', '%']))
}

/// Whether a line has no separator of any kind.
fn is_one_cell(line: &str) -> bool {
    !line.contains([' ', '\t', ',', ';', '|'])
}

fn is_json(lines: &[&str]) -> bool {
    let rest = lines[0].strip_prefix('[').map(str::trim_start);
    lines[0].starts_with('{')
        || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['{', '[']))
}

/// `dl n=5 format=edgelist1`, on one line or several.
fn is_ucinet(lines: &[&str]) -> bool {
    let first = lines[0].split([' ', '\t', ',']).next().unwrap_or_default();
    first.eq_ignore_ascii_case("dl") && lines.iter().take(2).any(|line| line.contains('='))
}

/// `# ann`, and below it one neighbour in each line, with or without a weight.
fn is_lgl(lines: &[&str]) -> bool {
    let has_later_head = lines
        .iter()
        .skip_while(|line| is_lgl_head(line))
        .any(|line| is_lgl_head(line));
    // An edge list may have a few one-word comments, too, but they are not numbers.
    let is_numbered = lines[0].strip_prefix("# ").is_some_and(is_digits);
    let has_words =
        content_lines(lines).any(|line| !line.starts_with(|c: char| c.is_ascii_digit()));

    let is_weighted_neighbour = |line: &str| {
        line.split_once(' ')
            .is_some_and(|(name, weight)| is_one_cell(name) && weight.parse::<f64>().is_ok())
    };
    let is_unweighted = content_lines(lines).all(is_one_cell);
    let is_weighted = has_later_head
        && (is_numbered || has_words)
        && content_lines(lines).all(is_weighted_neighbour);
    is_lgl_head(lines[0]) && (is_unweighted || is_weighted)
}

fn is_lgl_head(line: &str) -> bool {
    line.strip_prefix("# ").is_some_and(is_one_cell)
}

fn is_graph6(lines: &[&str]) -> bool {
    let headers = [">>graph6<<", ">>sparse6<<", ">>digraph6<<"];
    if headers.iter().any(|header| lines[0].starts_with(header)) {
        return true;
    }
    let [line] = lines else {
        return false;
    };

    let is_encoded = line
        .trim_start_matches([':', '&'])
        .bytes()
        .all(|byte| (b'?'..=b'~').contains(&byte));
    // A single pair of names may be separated by a bar.
    let is_pair = line.split('|').count() == 2 && line.len() < 40;
    is_encoded && !is_pair
}

/// `ann 2`, and below it one neighbour in each line, with a dictionary.
fn is_multiline(lines: &[&str]) -> bool {
    let begins_with_count = content_lines(lines).take(1).all(|line| {
        let (_, count) = line.rsplit_once([' ', '\t', ',']).unwrap_or_default();
        is_digits(count)
    });
    let has_neighbour_line = content_lines(lines).any(|line| {
        let (name, _) = line.split_once('{').unwrap_or_default();
        line.ends_with('}') && is_one_cell(name.trim_end_matches([' ', '\t', ',']))
    });
    begins_with_count && has_neighbour_line
}

fn is_dot(lines: &[&str]) -> bool {
    let mut lines =
        content_lines(lines).filter(|line| !line.starts_with("//") && !line.starts_with("/*"));
    let first = lines.next().unwrap_or_default();
    let keyword = first.split([' ', '{']).next().unwrap_or_default();
    matches!(keyword, "strict" | "graph" | "digraph")
        && (first.contains('{') || lines.next().is_some_and(|line| line.starts_with('{')))
}

/// `p edge 5 7`, below comments that begin with `c`.
fn is_dimacs(lines: &[&str]) -> bool {
    let words: Vec<&str> = content_lines(lines)
        .find(|line| *line != "c" && !line.starts_with("c "))
        .unwrap_or_default()
        .split(' ')
        .collect();
    matches!(words[..], ["p", kind, nodes, _] if !is_digits(kind) && is_digits(nodes))
}

/// `ann: bo, cy`
fn begins_with_label(line: &str) -> bool {
    line.split_once(':').is_some_and(|(name, rest)| {
        is_one_cell(name) && (rest.is_empty() || rest.starts_with([' ', '\t']))
    })
}
