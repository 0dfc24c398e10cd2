//! Finds the columns of a table that say who follows whom, by their headings or else by their content.

use csv::StringRecord;
use std::collections::HashSet;

/// Limits how many rows may precede the headings.
const TITLE_ROWS_MAX: usize = 10;
/// Pairs of headings for the follower and the followed account.
const HEADINGS: [(&str, &str); 24] = [
    ("source", "target"),
    ("follower", "followed"),
    ("follower", "followee"),
    ("follower", "following"),
    ("from", "to"),
    ("src", "dst"),
    ("src", "dest"),
    ("source", "destination"),
    ("start", "end"),
    ("tail", "head"),
    ("sender", "receiver"),
    ("sender", "recipient"),
    ("ego", "alter"),
    ("who", "whom"),
    ("follower", "user"),
    ("follower", "id"),
    ("user", "following"),
    ("id", "following"),
    ("user", "friend"),
    ("id", "friend"),
    ("1", "2"),
    ("a", "b"),
    ("x", "y"),
    ("i", "j"),
];
/// Prefixes and suffixes of headings: `id_1`, `FromNodeId`, `user_a`, `source_id`, `node1`.
const AROUND: [&str; 9] = [
    "account", "author", "person", "user", "node", "name", "vertex", "id", "v",
];

/// Where in a table the follows are.
pub(super) struct ColumnLayout {
    /// The first data row.
    pub(super) first: usize,
    pub(super) has_headings: bool,
    pub(super) columns: [usize; 2],
    /// The column that says whether a follow is mutual, as Gephi writes it.
    pub(super) kind: Option<usize>,
    pub(super) ends: [String; 2],
}

impl ColumnLayout {
    pub(super) fn find(top: &[StringRecord]) -> Result<Self, String> {
        for (number, row) in top.iter().enumerate().take(TITLE_ROWS_MAX) {
            let below = top.get(number + 1);
            if let Some(columns) = columns_of(row)
                && below.is_none_or(|below| !is_like(row, below, columns))
            {
                return Ok(Self {
                    kind: row.iter().position(|heading| word(heading) == "type"),
                    ..Self::under(number, row, columns)
                });
            }
        }
        let first = top.iter().position(|row| !is_blank(row)).unwrap_or(0);
        let body = top.get(first + 1..).unwrap_or_default();
        if let Some(heading) = top.get(first).filter(|row| is_heading(row, body)) {
            return Ok(Self::under(first, heading, by_content(heading)?));
        }
        let columns = like_columns(top.get(first..).unwrap_or_default());
        Ok(Self {
            first,
            has_headings: false,
            columns,
            kind: None,
            ends: columns.map(|column| format!("column {}", column + 1)),
        })
    }

    /// These columns, under the headings in the row with this number.
    fn under(number: usize, headings: &StringRecord, columns: [usize; 2]) -> Self {
        Self {
            first: number + 1,
            has_headings: true,
            columns,
            kind: None,
            ends: columns.map(|column| headings[column].to_owned()),
        }
    }
}

/// Picks the columns under unrecognized headings. There must be exactly two candidates.
fn by_content(headings: &StringRecord) -> Result<[usize; 2], String> {
    let is_name = |column: &usize| !is_aside(&word(&headings[*column]));
    let names: Vec<usize> = (0..headings.len()).filter(is_name).collect();
    names.try_into().map_err(|_| {
        let shown = Vec::from_iter(headings).join(", ");
        format!(
            "its columns are called {shown}: name the column of the followers 'source', and that of the \
             followed 'target'"
        )
    })
}

/// A heading in lower case, without separators.
fn word(heading: &str) -> String {
    let letters = heading.chars().filter(|c| c.is_alphanumeric());
    letters.flat_map(char::to_lowercase).collect()
}

/// A heading without the words that only say that it is an account.
fn core(heading: &str) -> String {
    let mut core = word(heading);
    let shorter = |core: &str| {
        let strip = |around: &&str| {
            core.strip_prefix(around)
                .or_else(|| core.strip_suffix(around))
        };
        let mut rests = AROUND.iter().filter_map(strip);
        rests.find(|rest| !rest.is_empty()).map(str::to_owned)
    };
    while let Some(rest) = shorter(&core) {
        core = rest;
    }
    core
}

/// True if the next row has names of the same form: `user1,user2` above `user2,user3` is not a heading row.
fn is_like(row: &StringRecord, below: &StringRecord, columns: [usize; 2]) -> bool {
    let form = |row: &StringRecord, column: usize| {
        let cell = row.get(column).unwrap_or_default();
        cell.trim_matches(|c: char| c.is_ascii_digit()).to_owned()
    };
    columns
        .iter()
        .all(|column| form(row, *column) == form(below, *column))
}

/// The follower and followed columns, identified by their headings.
fn columns_of(row: &StringRecord) -> Option<[usize; 2]> {
    let cores: Vec<String> = row.iter().map(core).collect();
    let column = |heading: &str| cores.iter().position(|core| core == heading);
    let pair = |(one, other): &(&str, &str)| Some([column(one)?, column(other)?]);
    // "a,b" may be two people.
    let is_sure = |columns: &[usize; 2]| columns.iter().all(|column| word(&row[*column]).len() > 1);
    HEADINGS.iter().filter_map(pair).find(is_sure)
}

/// Whether a heading names one of a table's other usual columns.
fn is_aside(word: &str) -> bool {
    matches!(
        word,
        "" | "id"
            | "index"
            | "key"
            | "type"
            | "label"
            | "kind"
            | "weight"
            | "count"
            | "value"
            | "strength"
            | "n"
            | "time"
            | "timestamp"
            | "date"
            | "year"
            | "remarks"
            | "note"
            | "comment"
            | "sign"
            | "edgeid"
            | "interval"
    )
}

/// Whether a first row without a known pair is a heading row: words above numbers, or next to known headings.
fn is_heading(row: &StringRecord, body: &[StringRecord]) -> bool {
    let column = |place: usize| body.iter().filter_map(move |row| row.get(place));
    let is_above_numbers = |place: &usize| {
        let has_cells = column(*place).next().is_some();
        has_cells && column(*place).all(is_number) && !is_number(&row[*place])
    };
    let above_numbers: Vec<usize> = (0..row.len()).filter(is_above_numbers).collect();
    let is_known = |place: usize| is_aside(&word(&row[place]));
    let is_long = |place: usize| row[place].len() > 3;
    !body.is_empty()
        && row.len() > 1
        && (above_numbers.len() >= 2
            || above_numbers.into_iter().any(is_known)
            || row.len() > 2 && (0..row.len()).any(|place| is_known(place) && is_long(place)))
}

pub(super) fn is_number(cell: &str) -> bool {
    let cell = cell.trim();
    cell.is_empty() || cell.replace(',', ".").parse::<f64>().is_ok()
}

/// Without headings: the first two columns, unless the first is a line number.
fn like_columns(rows: &[StringRecord]) -> [usize; 2] {
    let width = rows.iter().map(StringRecord::len).min().unwrap_or(0);
    let column = |place: usize| rows.iter().filter_map(move |row| row.get(place));
    let has_numbers = |place: usize| column(place).all(is_number);
    let is_serial = {
        let cells: HashSet<&str> = column(0).collect();
        has_numbers(0) && cells.len() == rows.len()
    };
    if width > 2 && is_serial && !has_numbers(1) && !has_numbers(2) {
        [1, 2]
    } else {
        [0, 1]
    }
}

pub(super) fn is_blank(row: &StringRecord) -> bool {
    row.iter().all(|cell| cell.trim().is_empty())
        || row.get(0).is_some_and(|first| first.starts_with("```"))
}
