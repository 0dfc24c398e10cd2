//! Tables with one follow per line.

use super::GraphBuilder;
use super::columns::{ColumnLayout, is_blank, is_number};
use csv::{Reader, ReaderBuilder, StringRecord};
use std::borrow::Cow;
use std::collections::HashSet;
use std::str::Split;

/// How many rows are sampled to detect the separator and the columns.
const LOOKED_AT: usize = 100;
/// Possible column separators, starting with the one least likely to occur in a name.
const SEPARATORS: [char; 4] = ['\t', ';', '|', ','];

pub(super) fn read(text: &str, graph: &mut GraphBuilder) -> Result<(), String> {
    let text = with_line_feeds(text);
    let (text, skipped) = without_preamble(&text);
    let matrix_market = text.starts_with("%%MatrixMarket");
    let separator = separator(text);
    let top = top(text, separator);
    let mut rows = Rows::new(text, separator);
    if let Some(heading) = matrix_heading(&top) {
        return read_matrix(rows, heading, &top[heading], graph);
    }
    let mut plan = ColumnLayout::find(&top)?;
    if matrix_market && !plan.has_headings {
        // Its first line has the size of the matrix.
        plan.first += 1;
    }
    graph.ends = Some(plan.ends.clone());
    while let Some((number, line, row)) = rows.next()? {
        if number <= plan.first || is_blank(row) {
            continue;
        }
        let place = || format!("line {}", line + skipped);
        let wrong = |what: String| format!("{} {what}", place());
        let cell = |column: usize| row.get(column).unwrap_or_default().trim();
        let [follower, followed] = plan.columns.map(cell);
        let is_empty = follower.is_empty() && followed.is_empty() && row.len() > 1;
        if is_empty || plan.has_headings && [follower, followed] == plan.ends {
            // Skip rows of units or only separators, and the headings of a second, concatenated file.
            continue;
        }
        if row.len() < 2 {
            return Err(wrong(
                "has one name, but needs two: who follows, and who is followed".to_owned(),
            ));
        }
        let mut account = |name| graph.account(unquoted(name).map_err(wrong)?).map_err(wrong);
        let ends = (account(follower)?, account(followed)?);
        let is_undirected = |column| cell(column).eq_ignore_ascii_case("undirected");
        let is_mutual = plan.kind.is_some_and(is_undirected);
        graph.follow(ends, is_mutual, place).map_err(wrong)?;
    }
    Ok(())
}

/// Converts old Mac line endings (a lone carriage return), because lines are counted by line feeds.
fn with_line_feeds(text: &str) -> Cow<'_, str> {
    if text.contains('\n') {
        Cow::Borrowed(text)
    } else {
        Cow::Owned(text.replace('\r', "\n"))
    }
}

/// Strips the dictionary that NetworkX writes after each pair: `ann bo {'weight': 2}`, `ann bo {}`.
fn without_attributes(line: &str) -> &str {
    if !line.ends_with('}') {
        return line;
    }
    let pair = line
        .split_once("{'")
        .map(|(pair, _)| pair)
        .or_else(|| line.strip_suffix("{}"));
    pair.and_then(|pair| pair.strip_suffix(|c| c == ' ' || SEPARATORS.contains(&c)))
        .unwrap_or(line)
}

/// Strips quotes that became part of a name because a space preceded them.
fn unquoted(name: &str) -> Result<&str, String> {
    let Some(inside) = name.strip_prefix('"') else {
        return Ok(name);
    };
    let inside = inside.strip_suffix('"');
    inside.ok_or_else(|| "has quotes that are not closed: put no space in front of them".to_owned())
}

fn top(text: &str, separator: Option<char>) -> Vec<StringRecord> {
    let mut rows = Rows::new(text, separator);
    let mut top = Vec::new();
    while let (true, Ok(Some((_, _, row)))) = (top.len() < LOOKED_AT, rows.next()) {
        let mut row = row.clone();
        row.trim();
        top.push(row);
    }
    top
}

/// Skips a first line that is not part of the table: Excel's separator hint, or a code fence.
fn without_preamble(text: &str) -> (&str, u64) {
    let is_no_row = |line: &str| {
        let line = line.trim().to_ascii_lowercase();
        line.starts_with("sep=") || line.starts_with("\"sep=") || line.starts_with("```")
    };
    let end = text.find(['\n', '\r']).unwrap_or(text.len());
    if is_no_row(&text[..end]) {
        (text[end..].trim_start_matches(['\n', '\r']), 1)
    } else {
        (text, 0)
    }
}

/// Detects the column separator, which is the same in all lines. `None` means spaces.
fn separator(text: &str) -> Option<char> {
    let lines = text
        .split(['\n', '\r'])
        .map(|line| without_attributes(line.trim()))
        .filter(|line| !is_remark(line));
    let lines: Vec<&str> = lines.take(LOOKED_AT).collect();
    let splits = |line: &&&str, separator: char| {
        let mut is_quoted = false;
        line.chars().any(|c| {
            is_quoted ^= c == '"';
            c == separator && !is_quoted
        })
    };
    // A title above the table may have no separator.
    let has = |separator: &char| {
        let with = lines.iter().filter(|line| splits(line, *separator)).count();
        with > 0 && with * 4 >= lines.len() * 3
    };
    let occurs = |separator: &char| lines.iter().any(|line| line.contains(*separator));
    let is_pair = |line: &&str| line.split_whitespace().nth(1).is_some();
    match SEPARATORS.into_iter().find(has) {
        None if !lines.iter().all(is_pair) => SEPARATORS.into_iter().find(occurs),
        found => found,
    }
}

fn is_remark(line: &str) -> bool {
    line.is_empty() || line.starts_with(['#', '%']) || line.starts_with("```")
}

/// A reader for which headings are a row like any other, and rows may differ in length.
pub(crate) fn csv_reader(text: &str, separator: u8) -> Reader<&[u8]> {
    ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(separator)
        .from_reader(text.as_bytes())
}

/// The rows of a table, skipping comments.
struct Rows<'a> {
    source: RowReader<'a>,
    row: StringRecord,
    /// How many rows have been read.
    number: usize,
}

enum RowReader<'a> {
    /// Quotes need a parser.
    Quoted(Box<Reader<&'a [u8]>>),
    Lines {
        lines: Split<'a, char>,
        line: u64,
        separator: Option<char>,
    },
}

impl<'a> Rows<'a> {
    fn new(text: &'a str, separator: Option<char>) -> Self {
        let byte = separator.and_then(|separator| u8::try_from(separator).ok());
        let byte = byte.filter(|_| memchr::memchr(b'"', text.as_bytes()).is_some());
        let source = match byte {
            Some(byte) => RowReader::Quoted(Box::new(csv_reader(text, byte))),
            None => RowReader::Lines {
                lines: text.split('\n'),
                line: 0,
                separator,
            },
        };
        Self {
            source,
            row: StringRecord::new(),
            number: 0,
        }
    }

    /// The next row, with its 1-based number and its line.
    fn next(&mut self) -> Result<Option<(usize, u64, &StringRecord)>, String> {
        loop {
            let line = match &mut self.source {
                RowReader::Quoted(reader) => {
                    let read = reader.read_record(&mut self.row);
                    if !read.map_err(|error| format!("can't be read as a table: {error}"))? {
                        return Ok(None);
                    }
                    self.row.position().map_or(0, csv::Position::line)
                }
                RowReader::Lines {
                    lines,
                    line,
                    separator,
                } => {
                    let Some(text) = lines.next() else {
                        return Ok(None);
                    };
                    *line += 1;
                    self.row.clear();
                    split(text, *separator, &mut self.row);
                    *line
                }
            };
            let first = self.row.get(0).unwrap_or_default();
            if self.row.is_empty() || first.starts_with(['#', '%']) {
                continue;
            }
            self.number += 1;
            return Ok(Some((self.number, line, &self.row)));
        }
    }
}

/// Splits a line that has no quotes, or is separated by spaces, into `row`.
fn split(line: &str, separator: Option<char>, row: &mut StringRecord) {
    let line = without_attributes(line.trim_end_matches('\r'));
    let Some(separator) = separator else {
        let mut is_quoted = false;
        let names = line.split(|c: char| {
            is_quoted ^= c == '"';
            c.is_whitespace() && !is_quoted
        });
        let names = names.map(|name| name.trim_matches('"'));
        row.extend(names.filter(|name| !name.is_empty()));
        return;
    };
    if !line.is_empty() {
        row.extend(line.split(separator));
    }
}

/// The index of the row with the names, if the table has a row and a column for each account.
fn matrix_heading(top: &[StringRecord]) -> Option<usize> {
    let heading = top.iter().position(|row| !is_blank(row))?;
    let (names, rows) = (&top[heading], &top[heading + 1..]);
    let mut left: HashSet<&str> = names.iter().skip(1).collect();
    let is_row = |row: &StringRecord| {
        let is_known = row.get(0).is_some_and(|name| left.remove(name));
        is_known && row.len() == names.len() && row.iter().skip(1).all(is_number)
    };
    (rows.len() > 1 && names.len() > 2 && rows.iter().all(is_row)).then_some(heading)
}

fn read_matrix(
    mut rows: Rows<'_>,
    heading: usize,
    names: &StringRecord,
    graph: &mut GraphBuilder,
) -> Result<(), String> {
    graph.ends = Some(["the rows", "the columns"].map(str::to_owned));
    while let Some((number, line, row)) = rows.next()? {
        if number <= heading + 1 || is_blank(row) {
            continue;
        }
        let place = || format!("line {line}");
        let wrong = |what: String| format!("line {line} {what}");
        let follower = graph.account(&row[0]).map_err(wrong)?;
        for (name, tie) in names.iter().zip(row).skip(1) {
            if !tie.trim_matches([' ', '0', '.', ',']).is_empty() {
                let ends = (follower, graph.account(name).map_err(wrong)?);
                graph.follow(ends, false, place).map_err(wrong)?;
            }
        }
    }
    Ok(())
}
