//! The headings that tables of ties usually have.

use super::cells::is_digits;
use csv::StringRecord;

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
    ("name", "friends"),
    ("user", "friends"),
    ("id", "friends"),
    ("name", "follows"),
    ("user", "follows"),
    ("id", "follows"),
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
/// Headings of weights, the likeliest first.
pub(super) const WEIGHTS: [&str; 8] = [
    "weight",
    "weights",
    "strength",
    "freq",
    "frequency",
    "count",
    "n",
    "value",
];
/// Headings of weights that are seldom used for anything else.
pub(super) const PLAIN_WEIGHTS: &[&str] = WEIGHTS.split_at(3).0;
/// Prefixes and suffixes of headings: `id_1`, `FromNodeId`, `user_a`, `source_id`, `node1`.
const AFFIXES: [&str; 9] = [
    "account", "author", "person", "user", "node", "name", "vertex", "id", "v",
];
/// What programs put before a column's number if it has no name: `V1` and `X1` in R, and nothing in pandas.
const PLACEHOLDERS: [&str; 7] = ["", "v", "x", "id", "var", "col", "column"];

/// What stands before the numbers, if the headings count from 0 or 1: `friend` for `friend1, friend2`.
pub(super) fn series_stem<'a>(headings: &[&'a str]) -> Option<&'a str> {
    let first = headings.first()?;
    let stem = first.strip_suffix(['0', '1'])?;
    let is_series = (usize::from(first.ends_with('1'))..)
        .zip(headings)
        .all(|(number, heading)| *heading == format!("{stem}{number}"));
    is_series.then_some(stem)
}

/// The numbers in headings that only count the columns, such as `V1, V2, V3`. Columns may have been taken out or moved,
/// as in `V1, V4, V2`, but bare numbers in such an order are names.
pub(super) fn placeholder_numbers(headings: &[&str]) -> Option<Vec<String>> {
    let stem = headings
        .first()?
        .trim_end_matches(|c: char| c.is_ascii_digit());
    let is_placeholder = match stem {
        "" => series_stem(headings) == Some(""),
        _ => PLACEHOLDERS.contains(&heading_key(stem).as_str()),
    };
    headings
        .iter()
        .map(|heading| {
            let number = heading.strip_prefix(stem)?;
            (is_placeholder && is_digits(number)).then(|| number.to_owned())
        })
        .collect()
}

/// A heading in lower case, without separators.
pub(super) fn heading_key(heading: &str) -> String {
    heading
        .chars()
        .filter(|c| c.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}

/// Strips the words that only say that a column holds accounts, such as "user" and "id", from a heading.
fn heading_core(heading: &str) -> String {
    let mut core = heading_key(heading);
    while let Some(rest) = strip_one_affix(&core) {
        core = rest.to_owned();
    }
    core
}

/// Strips one of [`AFFIXES`] from either end, unless nothing would be left.
fn strip_one_affix(heading: &str) -> Option<&str> {
    AFFIXES
        .iter()
        .filter_map(|affix| {
            heading
                .strip_prefix(affix)
                .or_else(|| heading.strip_suffix(affix))
        })
        .find(|rest| !rest.is_empty())
}

/// The follower and followed columns, identified by their headings.
pub(super) fn recognised_columns(row: &StringRecord) -> Option<[usize; 2]> {
    let cores: Vec<String> = row.iter().map(heading_core).collect();
    let column = |heading: &str| cores.iter().position(|core| core == heading);
    // Headings of a single letter or digit don't count, because "a,b" may be two people.
    HEADINGS
        .iter()
        .filter_map(|(one, other)| Some([column(one)?, column(other)?]))
        .find(|columns| {
            columns
                .iter()
                .all(|column| heading_key(&row[*column]).len() > 1)
        })
}

/// Whether a column with this heading names those who follow: `followers`, `follower_2`, `followed by`.
pub(super) fn names_followers(heading: &str) -> bool {
    let word = heading_key(heading);
    word.contains("follower") || word.contains("followedby")
}

/// Whether a heading names one of a table's other usual columns.
pub(super) fn is_metadata(word: &str) -> bool {
    WEIGHTS.contains(&word)
        || matches!(
            word,
            "" | "id"
                | "index"
                | "key"
                | "type"
                | "label"
                | "kind"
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
