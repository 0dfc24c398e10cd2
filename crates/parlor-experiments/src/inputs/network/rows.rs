//! Splits a table into rows and cells.

use super::cells;
use csv::{Reader, ReaderBuilder, StringRecord};
use std::borrow::Cow;
use std::str::Split;

/// How many rows are sampled to detect the separator and the columns.
pub(super) const SAMPLE_ROWS: usize = 100;
/// Possible column separators, starting with the one least likely to occur in a name.
const SEPARATORS: [char; 4] = ['\t', ';', '|', ','];

/// A table's text, whose rows can be iterated more than once.
pub(super) struct TableText<'a> {
    text: &'a str,
    separator: Option<char>,
    /// How many lines of the file come before it.
    pub(super) skipped_lines: u64,
}

impl<'a> TableText<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        let (text, skipped) = without_preamble(text);
        Self {
            text,
            separator: separator(text),
            skipped_lines: skipped,
        }
    }

    pub(super) fn rows(&self) -> Rows<'a> {
        Rows::new(self.text, self.separator)
    }

    /// Whether it is written as R's `write.table` writes row names: the headings are quoted, and the rows below them have
    /// one cell more. A quoted adjacency list differs in that it repeats its first names, and quotes all others too.
    pub(super) fn has_short_quoted_headings(&self) -> bool {
        let mut lines = self
            .text
            .lines()
            .map(str::trim)
            .filter(|line| !is_remark(line));
        if !lines.next().is_some_and(is_quoted) {
            return false;
        }

        let top: Vec<_> = self.trimmed_rows().take(SAMPLE_ROWS).collect();
        let Some((headings, body)) = top.split_first().filter(|(_, body)| !body.is_empty()) else {
            return false;
        };
        let width = headings.len();
        let has_short_headings = width > 1
            && !headings[0].is_empty()
            && body.iter().all(|row| row.len() == width + 1)
            && body.iter().any(|row| !row[width].is_empty());
        if !has_short_headings {
            return false;
        }

        let repeats_first_names = headings
            .iter()
            .any(|heading| body.iter().flatten().any(|cell| cell == heading));
        let is_adjacency_list = repeats_first_names && lines.take(SAMPLE_ROWS).all(is_quoted);
        !is_adjacency_list
    }

    /// Its rows with trimmed cells, as far as they can be read.
    pub(super) fn trimmed_rows(&self) -> impl Iterator<Item = StringRecord> {
        let mut rows = self.rows();
        std::iter::from_fn(move || {
            let row = rows.next().ok()??;
            Some(row.cells.iter().map(str::trim).collect())
        })
    }
}

pub(super) fn is_hashtag(cell: &str) -> bool {
    cell.strip_prefix('#')
        .is_some_and(|rest| rest.starts_with(char::is_alphanumeric))
}

/// Converts old Mac line endings (a lone carriage return), because lines are counted by line feeds.
pub(super) fn with_line_feeds(text: &str) -> Cow<'_, str> {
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
    line.split_once("{'")
        .map(|(pair, _)| pair)
        .or_else(|| line.strip_suffix("{}"))
        .and_then(|pair| pair.strip_suffix(|c| c == ' ' || SEPARATORS.contains(&c)))
        .unwrap_or(line)
}

/// The weight in one of NetworkX's dictionaries: `{'weight': 2}`, `{'weight': np.float64(2.0)}`.
fn weight_in(attributes: &str) -> Option<f64> {
    let (_, rest) = attributes.split_once("'weight':")?;
    let value = rest.split([',', '}', ')']).next()?;
    cells::weight(value.rsplit('(').next()?.trim())
}

/// Skips a first line that is not part of the table: Excel's separator hint, or a code fence. Also returns the number
/// of skipped lines.
fn without_preamble(text: &str) -> (&str, u64) {
    let end = text.find(['\n', '\r']).unwrap_or(text.len());
    let line = text[..end].trim().to_ascii_lowercase();

    if line.starts_with("sep=") || line.starts_with("\"sep=") || line.starts_with("```") {
        (text[end..].trim_start_matches(['\n', '\r']), 1)
    } else {
        (text, 0)
    }
}

fn is_quoted(line: &str) -> bool {
    line.starts_with('"') && line.ends_with('"')
}

/// Detects the column separator, which is the same in all lines. `None` means spaces.
fn separator(text: &str) -> Option<char> {
    let lines: Vec<&str> = text
        .split(['\n', '\r'])
        .map(|line| without_attributes(line.trim()))
        .filter(|line| !is_remark(line))
        .take(SAMPLE_ROWS)
        .collect();

    // Three quarters of the lines are enough, because a title above the table may have no separator.
    let common = SEPARATORS.into_iter().find(|separator| {
        let count = lines
            .iter()
            .filter(|line| is_split_by(line, *separator))
            .count();
        count > 0 && count * 4 >= lines.len() * 3
    });

    match common {
        Some(common) if lines[0].contains(common) => Some(common),
        // Under the headings `name,friends`, the semicolons of `ann,bo;cy` are inside a cell.
        Some(common) => SEPARATORS
            .into_iter()
            .find(|separator| lines.iter().all(|line| is_split_by(line, *separator)))
            .or(Some(common)),
        None => {
            let are_split_by_spaces = lines
                .iter()
                .all(|line| line.split_whitespace().nth(1).is_some());
            if are_split_by_spaces {
                return None;
            }
            SEPARATORS
                .into_iter()
                .find(|separator| lines.iter().any(|line| line.contains(*separator)))
        }
    }
}

/// Whether a line has `separator` outside quotes.
fn is_split_by(line: &str, separator: char) -> bool {
    let mut is_quoted = false;
    line.chars().any(|c| {
        is_quoted ^= c == '"';
        c == separator && !is_quoted
    })
}

/// Whether a line is empty, a comment or a code fence. A line of several hashtags is data.
fn is_remark(line: &str) -> bool {
    let is_hashtags = is_hashtag(line) && line[1..].contains('#');
    line.is_empty() || (line.starts_with(['#', '%']) && !is_hashtags) || line.starts_with("```")
}

/// A reader for which headings are a row like any other, and rows may differ in length.
pub(crate) fn csv_reader(text: &str, separator: u8) -> Reader<&[u8]> {
    ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(separator)
        .from_reader(text.as_bytes())
}

/// One row of a table.
pub(super) struct TableRow<'a> {
    /// Counted from 1, without comments.
    pub(super) number: usize,
    pub(super) line: u64,
    pub(super) cells: &'a StringRecord,
    /// The weight in the dictionary behind the cells.
    pub(super) weight: Option<f64>,
}

/// The rows of a table, skipping comments.
pub(super) struct Rows<'a> {
    source: RowReader<'a>,
    row: StringRecord,
    /// How many rows have been read.
    number: usize,
    /// After this many rows, one that begins with a hashtag is data.
    pub(super) hashtags_from: usize,
    /// The width that such a row must have.
    pub(super) width: usize,
    /// The first line that may be a comment or begin with a hashtag.
    pub(super) doubtful_line: Option<DoubtfulLine>,
}

pub(super) struct DoubtfulLine {
    pub(super) line: u64,
    /// Whether it was taken as data, and not as a comment.
    pub(super) is_data: bool,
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
        let csv_separator = separator
            .and_then(|separator| u8::try_from(separator).ok())
            .filter(|_| memchr::memchr(b'"', text.as_bytes()).is_some());
        let source = match csv_separator {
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
            hashtags_from: usize::MAX,
            width: 0,
            doubtful_line: None,
        }
    }

    /// Whether the current row is a comment. A row with one hashtag and the width of a tie could be either, so the
    /// first such line is recorded.
    fn is_comment(&mut self, line: u64) -> bool {
        let first = &self.row[0];
        if !is_hashtag(first) {
            return first.starts_with(['#', '%']);
        }
        if self
            .row
            .get(1)
            .is_some_and(|second| is_hashtag(second.trim()))
        {
            return false;
        }

        if self.row.len() != self.width {
            return true;
        }
        let is_data = self.number >= self.hashtags_from;
        self.doubtful_line
            .get_or_insert(DoubtfulLine { line, is_data });
        !is_data
    }

    /// Reads the next row that is not a comment, or returns `None` at the end. A dictionary of attributes behind a
    /// pair, as networkx writes it, is removed from the cells and gives the row's weight.
    pub(super) fn next(&mut self) -> Result<Option<TableRow<'_>>, String> {
        loop {
            let mut weight = None;
            let line = match &mut self.source {
                RowReader::Quoted(reader) => {
                    let has_record = reader.read_record(&mut self.row);
                    if !has_record.map_err(|error| format!("can't be read as a table: {error}"))? {
                        return Ok(None);
                    }
                    if let Some(attributes) = self.row.get(2)
                        && (attributes == "{}" || attributes.starts_with("{'"))
                    {
                        weight = weight_in(attributes);
                        self.row.truncate(2);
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
                    let text = text.trim_end_matches('\r');
                    let pair = without_attributes(text);
                    if pair.len() < text.len() {
                        weight = weight_in(&text[pair.len()..]);
                    }
                    split(pair, *separator, &mut self.row);
                    *line
                }
            };

            if self.row.is_empty() || self.is_comment(line) {
                continue;
            }
            self.number += 1;
            return Ok(Some(TableRow {
                number: self.number,
                line,
                cells: &self.row,
                weight,
            }));
        }
    }
}

/// Splits a line that has no quotes, or is separated by spaces, into `row`.
fn split(line: &str, separator: Option<char>, row: &mut StringRecord) {
    let Some(separator) = separator else {
        let mut is_quoted = false;
        let names = line
            .split(|c: char| {
                is_quoted ^= c == '"';
                c.is_whitespace() && !is_quoted
            })
            .map(|name| name.trim_matches('"'));
        row.extend(names.filter(|name| !name.is_empty()));
        return;
    };
    if !line.is_empty() {
        row.extend(line.split(separator));
    }
}
