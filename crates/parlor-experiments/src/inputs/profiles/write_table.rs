//! How R's `write.table` differs from CSV: it separates cells by spaces, writes a backslash before a quote, and leaves out
//! the heading above the names of its rows.

use super::ProfileRecord;
use super::fields::ProfileLayout;
use super::rows::{SEPARATORS, rows};
use crate::inputs::network::cells::{is_digits, plain};
use foldhash::HashSet;
use std::borrow::Cow;

/// The first row, if it holds headings that are separated by spaces. It may instead be a title, or the one heading above
/// a column of full names.
pub(super) fn spaced_headings(text: &str) -> Option<ProfileRecord> {
    let mut lines = (1..).zip(text.lines().map(str::trim));
    let (line, first) = lines.find(|(_, text)| !text.is_empty() && !text.starts_with('#'))?;
    let (_, second) = lines.find(|(_, text)| !text.is_empty() && !text.starts_with('#'))?;
    // Every second piece lies outside quotes.
    let mut unquoted = first.split('"').step_by(2).flat_map(str::bytes);
    if unquoted.any(|byte| SEPARATORS.contains(&byte)) {
        return None;
    }

    let cells = cells_of(first);
    let below = cells_of(second);
    let is_one_heading = ProfileLayout::find(&[first.to_owned()]).name.is_some();
    let has_columns = first.starts_with('"')
        || ProfileLayout::find(&cells).recognised_count() > 1
        || (!is_one_heading
            && (cells.len() > 2 || below.iter().any(|cell| is_digits(&plain(cell)))));
    (cells.len() > 1 && below.len() >= cells.len() && has_columns)
        .then_some(ProfileRecord { line, cells })
}

fn cells_of(line: &str) -> Vec<String> {
    let line = with_single_spaces(&with_doubled_quotes(line, b' '));
    rows(&line, b' ')
        .next()
        .map(|row| row.cells)
        .unwrap_or_default()
}

/// Rewrites the quotes inside a text as CSV has them. Other programs separate by tabs too, and double their quotes.
pub(super) fn with_doubled_quotes(text: &str, separator: u8) -> Cow<'_, str> {
    let is_from_r = match separator {
        b' ' => true,
        b'\t' => text.starts_with('"') && !text.replace("\\\"", "'").contains("\"\""),
        _ => false,
    };
    if is_from_r {
        text.replace("\\\"", "\"\"").into()
    } else {
        text.into()
    }
}

/// Leaves one space between two cells, and none at the ends of a row.
pub(super) fn with_single_spaces(text: &str) -> String {
    let mut collapsed = String::with_capacity(text.len());
    let mut is_quoted = false;
    let mut has_gap = false;
    for c in text.chars() {
        if c == ' ' && !is_quoted {
            has_gap = true;
            continue;
        }

        let is_inside_row = c != '\n' && !collapsed.is_empty() && !collapsed.ends_with('\n');
        if has_gap && is_inside_row {
            collapsed.push(' ');
        }
        has_gap = false;
        is_quoted ^= c == '"';
        collapsed.push(c);
    }
    collapsed
}

/// Whether each row begins with a name of its own that has no heading. A text with a separator in it also makes a row
/// longer, so the names must be quoted, or be numbers that no punctuation follows.
pub(super) fn has_row_names(
    text: &str,
    separator: u8,
    heading: &ProfileRecord,
    records: &[ProfileRecord],
) -> bool {
    let columns = heading.cells.len();
    let mut names = HashSet::default();
    let is_one_longer = records
        .iter()
        .all(|row| row.cells.len() == columns + 1 && names.insert(row.cell(0)));
    if !is_one_longer || records.iter().all(|row| row.cell(columns).is_empty()) {
        return false;
    }

    let are_quoted =
        begins_with_quote(text, heading.line) && begins_with_quote(text, records[0].line);
    let are_numbers =
        separator.is_ascii_whitespace() && names.iter().all(|name| is_digits(&plain(name)));
    are_quoted || are_numbers
}

/// `line` counts from 1.
fn begins_with_quote(text: &str, line: usize) -> bool {
    text.lines()
        .nth(line - 1)
        .is_some_and(|line| line.starts_with('"'))
}

#[cfg(test)]
mod tests {
    use crate::inputs::profiles::{LineFinding, Profiles};

    fn parse(text: &str) -> (Profiles, Vec<LineFinding>) {
        Profiles::parse(text.as_bytes(), &Default::default()).unwrap()
    }

    fn in_short(text: &str) -> Vec<String> {
        let (profiles, problems) = parse(text);
        assert_eq!(problems, [], "{text}");
        let accounts = profiles.accounts.iter();
        accounts
            .map(|one| format!("{}={}", one.name, one.persona))
            .collect()
    }

    #[test]
    fn profiles_are_read_with_any_separator_and_with_or_without_row_names() {
        for text in [
            "\"ids\" \"gender\" \"toa\"\n7 \"female\" NA\n3 \"male\" 8\n",
            "\"ids\" \"gender\" \"toa\"\n\"1\" 7 \"female\" NA\n\"2\" 3 \"male\" 8\n",
            "ids gender toa\n7 female NA\n3 male 8\n",
            "ids gender toa\n1 7 female NA\n2 3 male 8\n",
            "# Wave 1\n ids  gender toa\n   7  female  NA \n   3    male   8\n",
            "ids\tgender\ttoa\n1\t7\tfemale\tNA\n2\t3\tmale\t8\n",
            "\"ids\",\"gender\"\n\"1\",7,\"female\"\n\"2\",3,\"male\"\n",
            "\"gender\" \"grade\"\n\"7\" \"female\" 9\n\"3\" \"male\" 9\n",
        ] {
            assert_eq!(
                in_short(text),
                ["7=gender: female", "3=gender: male"],
                "{text}"
            );
        }
    }

    #[test]
    fn a_quoted_text_keeps_its_spaces_commas_and_quotes() {
        let text = "\"name\"_\"persona\"\n\"Ann Lee\"_\"Says \\\"hi\\\",  twice.\"\n\"Bo\"_NA\n";
        for separator in [" ", "\t"] {
            assert_eq!(
                in_short(&text.replace('_', separator)),
                ["Ann Lee=Says \"hi\",  twice.", "Bo="]
            );
        }
    }

    #[test]
    fn spaces_in_a_title_or_a_full_name_separate_nothing() {
        for text in [
            "full name\nAnn Lee\nBo Chan\n",
            "Name and age of the group\nname,persona\nAnn Lee,\nBo Chan,\n",
        ] {
            assert_eq!(in_short(text), ["Ann Lee=", "Bo Chan="], "{text}");
        }
    }

    #[test]
    fn a_row_whose_cells_may_have_shifted_is_refused() {
        for (text, help) in [
            ("id gender age\n1 male 12\n2  13\n", "write NA"),
            (
                "name persona\nann Bakes bread.\nbo Sings a lot.\n",
                "put quotes",
            ),
            ("id,persona\n1,Bakes, sings\n2,Reads, runs\n", "put quotes"),
        ] {
            let (_, problems) = parse(text);
            assert!(problems[0].help.contains(help), "{text}: {problems:?}");
        }
    }
}
