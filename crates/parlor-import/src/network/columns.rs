//! Finds the columns of a table that say who follows whom, by their headings or else by their content.

use super::rows::{TableText, is_hashtag};
use super::{ColumnChoice, NetworkOptions};
use csv::StringRecord;
use std::collections::HashSet;

/// Limits how many rows may precede the headings.
const TITLE_ROWS_MAX: usize = 10;
/// How many rows are compared to tell a column of times from one of accounts.
const COMPARED_ROWS_MAX: usize = 5_000;
/// Pairs of headings for the follower and the followed account.
const HEADINGS: &[(&str, &str)] = &[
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
    ("follower", "influencer"),
    ("follower", "leader"),
    ("quelle", "ziel"),
    ("von", "nach"),
    ("source", "cible"),
    ("origen", "destino"),
    ("origem", "destino"),
    ("origine", "destinazione"),
    ("bron", "doel"),
    ("источник", "цель"),
    ("源", "目标"),
    ("1", "2"),
    ("a", "b"),
    ("x", "y"),
    ("i", "j"),
];
/// Prefixes and suffixes of headings: `id_1`, `FromNodeId`, `user_a`, `source_id`, `node1`.
const AROUND: [&str; 9] = [
    "account", "author", "person", "user", "node", "name", "vertex", "id", "v",
];

/// Describes which rows and columns of a table hold the follows.
pub(super) struct ColumnLayout {
    /// The first data row.
    pub(super) first: usize,
    pub(super) has_headings: bool,
    pub(super) columns: [usize; 2],
    /// The column that says whether a follow is mutual, as Gephi writes it.
    pub(super) kind: Option<usize>,
    pub(super) ends: [String; 2],
    /// How many cells a row has.
    pub(super) width: usize,
    /// If true, a row that begins with `#name` is a tie rather than a comment.
    pub(super) may_have_hashtags: bool,
    /// A note for the user about what had to be guessed.
    pub(super) note: Option<&'static str>,
}

impl ColumnLayout {
    /// Finds the layout from `top`, the table's first rows. With `has_size_row`, the first row holds the matrix size
    /// instead of a tie, as in Matrix Market.
    pub(super) fn find(
        table: &TableText<'_>,
        top: &[StringRecord],
        options: &NetworkOptions,
        has_size_row: bool,
    ) -> Result<Self, String> {
        let first = top.iter().position(|row| !is_blank(row)).unwrap_or(0);
        let mut top = top.to_vec();
        let may_have_headings = options.headings != Some(false) && !has_size_row;
        let has_row_names = may_have_headings && lacks_corner(&top[first..]);
        if has_row_names {
            top[first] = std::iter::once("").chain(&top[first]).collect();
        }

        let is_sure = has_row_names || options.headings == Some(true);
        if may_have_headings
            && let Some(mut layout) = Self::with_headings(&top, first, options, is_sure)?
        {
            layout.note = has_row_names.then_some("the headings are one cell short, so the first column is read as R's row names: set 'columns' if it is not");
            return Ok(layout);
        }

        let first = first + usize::from(has_size_row);
        let row = top.get(first).cloned().unwrap_or_default();
        let columns = match &options.columns {
            Some(choice) => chosen(choice, &row)?,
            None if has_size_row || row.len() < 3 => [0, 1],
            None => {
                let rows = table.trimmed().filter(|row| !is_blank(row));
                guess_columns(&Vec::from_iter(rows.take(COMPARED_ROWS_MAX)))
            }
        };

        let is_guessed = options.columns.is_none() && !has_size_row && row.len() > 2;
        Ok(Self {
            first,
            has_headings: false,
            columns,
            kind: None,
            ends: columns.map(|column| format!("column {}", column + 1)),
            width: row.len(),
            may_have_hashtags: top.iter().any(|row| row.get(columns[1]).is_some_and(is_hashtag)),
            note: is_guessed.then_some("there are no headings, so the two columns are a guess: set them with columns = [1, 2] or the like"),
        })
    }

    /// Returns `None` if there seem to be no headings. With `is_sure`, row `first` is taken as the headings unless a
    /// later row has recognised ones.
    fn with_headings(
        top: &[StringRecord],
        first: usize,
        options: &NetworkOptions,
        is_sure: bool,
    ) -> Result<Option<Self>, String> {
        let choice = options.columns.as_ref();
        let by_name = choice.filter(|choice| {
            choice
                .iter()
                .any(|one| matches!(one, ColumnChoice::Heading(_)))
        });
        let known = top
            .iter()
            .enumerate()
            .take(TITLE_ROWS_MAX)
            .find_map(|(number, row)| {
                let differs = |columns: &[usize; 2]| {
                    top.get(number + 1)
                        .is_none_or(|below| !is_like(row, below, *columns))
                };
                let columns = match by_name {
                    Some(choice) => chosen(choice, row).ok(),
                    None => columns_of(row).filter(differs),
                };
                Some((number, columns?))
            });

        let number = known.map_or(first, |(number, _)| number);
        let Some(row) = top
            .get(number)
            .filter(|row| known.is_some() || is_sure || is_heading(row, &top[number + 1..]))
        else {
            return Ok(None);
        };

        let columns = match (choice, known) {
            (Some(choice), _) => chosen(choice, row)?,
            (None, Some((_, columns))) => columns,
            (None, None) => by_content(row, &top[number + 1..])?,
        };
        Ok(Some(Self::under(number, row, columns)))
    }

    /// Returns the layout for `columns` below the headings in row `number`.
    pub(super) fn under(number: usize, headings: &StringRecord, columns: [usize; 2]) -> Self {
        Self {
            first: number + 1,
            has_headings: true,
            columns,
            kind: headings.iter().position(|heading| word(heading) == "type"),
            ends: columns.map(|column| headings.get(column).unwrap_or_default().to_owned()),
            width: headings.len(),
            may_have_hashtags: true,
            note: None,
        }
    }
}

/// The columns that the user has named, in a table that begins with `row`.
fn chosen(choice: &[ColumnChoice; 2], row: &StringRecord) -> Result<[usize; 2], String> {
    let place = |one: &ColumnChoice| match one {
        ColumnChoice::Number(number) => number.checked_sub(1).filter(|place| *place < row.len()),
        ColumnChoice::Heading(name) => row
            .iter()
            .position(|cell| cell.to_lowercase() == name.trim().to_lowercase()),
    };
    match choice.each_ref().map(place) {
        [Some(follower), Some(followed)] if follower != followed => Ok([follower, followed]),
        _ => Err(format!(
            "its first row is {}: give 'columns' two of these headings, or two numbers from 1 to {}",
            shown(row),
            row.len()
        )),
    }
}

fn shown(row: &StringRecord) -> String {
    parlor_model::text::shorten(&super::composed(&Vec::from_iter(row).join(", ")), 200)
}

/// Whether the first column numbers the rows and has no heading, as R's `write.table` leaves it.
fn lacks_corner(rows: &[StringRecord]) -> bool {
    let Some((headings, body)) = rows.split_first() else {
        return false;
    };
    let is_whole = |cell: &str| cell.parse::<u64>().is_ok();
    let mut numbers = HashSet::new();
    let mut body = body.iter().filter(|row| !is_blank(row)).peekable();
    headings.len() > 1
        && body.peek().is_some()
        && !headings.iter().any(is_number)
        && body.all(|row| {
            row.len() == headings.len() + 1
                && is_whole(&row[0])
                && numbers.insert(&row[0])
                && !row[headings.len()].is_empty()
                && (headings.len() > 2 || is_whole(&row[1]) == is_whole(&row[2]))
        })
}

/// Picks the columns under unrecognized headings. There must be exactly two candidates.
fn by_content(headings: &StringRecord, body: &[StringRecord]) -> Result<[usize; 2], String> {
    let is_name = |column: &usize| !is_metadata(&word(&headings[*column]));
    let mut names: Vec<usize> = (0..headings.len()).filter(is_name).collect();
    if names.len() > 2 {
        let is_word = |cell: &str| !is_number(cell) && !is_time(cell);
        names.retain(|column| body.iter().any(|row| row.get(*column).is_some_and(is_word)));
    }
    names.try_into().map_err(|_| {
        format!(
            "its columns are called {}: set 'columns' under [follows], or name the column of the followers \
             'source', and that of the followed 'target'", shown(headings)
        )
    })
}

/// A heading in lower case, without separators.
fn word(heading: &str) -> String {
    let letters = heading.chars().filter(|c| c.is_alphanumeric());
    letters.flat_map(char::to_lowercase).collect()
}

/// Strips the words that only say that a column holds accounts, such as "user" and "id", from a heading.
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
pub(super) fn columns_of(row: &StringRecord) -> Option<[usize; 2]> {
    let cores: Vec<String> = row.iter().map(core).collect();
    let column = |heading: &str| cores.iter().position(|core| core == heading);
    let pair = |(one, other): &(&str, &str)| Some([column(one)?, column(other)?]);
    // "a,b" may be two people.
    let is_sure = |columns: &[usize; 2]| columns.iter().all(|column| word(&row[*column]).len() > 1);
    HEADINGS.iter().filter_map(pair).find(is_sure)
}

/// Whether a heading names one of a table's other usual columns.
fn is_metadata(word: &str) -> bool {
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
            | "t"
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

    let is_known = |place: usize| is_metadata(&word(&row[place]));
    let is_long = |place: usize| row[place].len() > 3;
    // pandas numbers the columns that have no names.
    let corner = usize::from(row.get(0) == Some(""));
    let is_numbered = row
        .iter()
        .skip(corner)
        .zip(0..)
        .all(|(cell, number)| cell.parse() == Ok(number))
        && (corner == 1 || !column(0).any(is_number));
    let is_above_times = (0..row.len()).any(|place| {
        column(place).next().is_some() && column(place).all(is_time) && !is_time(&row[place])
    });

    !body.is_empty()
        && row.len() > 1
        && (is_numbered
            || is_above_times
            || above_numbers.len() >= 2
            || above_numbers.into_iter().any(is_known)
            || row.len() > 2 && (0..row.len()).any(|place| is_known(place) && is_long(place)))
}

pub(super) fn is_number(cell: &str) -> bool {
    let cell = cell.trim();
    cell.is_empty() || cell.replace(',', ".").parse::<f64>().is_ok()
}

/// A date or a time of day.
fn is_time(cell: &str) -> bool {
    let is_part = |c: char| c.is_ascii_digit() || "-/.:+ TZ".contains(c);
    cell.chars().all(is_part)
        && (cell.contains(':') || cell.len() <= 10 && cell.matches(['-', '/', '.']).count() == 2)
}

/// Guesses the columns of a table without headings: the first two, unless the first holds times or line numbers.
fn guess_columns(rows: &[StringRecord]) -> [usize; 2] {
    let width = rows.iter().map(StringRecord::len).min().unwrap_or(0);
    if width < 3 {
        return [0, 1];
    }

    let column = |place: usize| rows.iter().map(move |row| &row[place]);
    let times = (0..width)
        .take_while(|place| column(*place).all(is_time))
        .count();
    if times > 0 && times + 2 <= width {
        return [times, times + 1];
    }

    // Two columns of accounts have many of them in common.
    let overlap = |place: usize| {
        let [one, next] = [place, place + 1].map(|place| column(place).collect::<HashSet<_>>());
        one.intersection(&next).count() as f64 / one.union(&next).count() as f64
    };
    let largest = |place: usize| {
        column(place)
            .filter_map(|cell| cell.parse().ok())
            .fold(0.0, f64::max)
    };
    let is_first_metadata = match [0, 1, 2].map(|place| column(place).all(is_number)) {
        [true, false, false] => true,
        [true, true, true] => overlap(1) > (2.0 * overlap(0)).max(0.2) && largest(0) > largest(1),
        _ => false,
    };
    if is_first_metadata { [1, 2] } else { [0, 1] }
}

pub(super) fn is_blank(row: &StringRecord) -> bool {
    row.iter().all(|cell| cell.trim().is_empty())
        || row.get(0).is_some_and(|first| first.starts_with("```"))
}
