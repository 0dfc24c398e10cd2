//! The figures in the README are those of the benchmark's table.

use std::path::Path;

/// Each claim of the README, with `#` for its figure, and how its row in the table begins.
const CLAIMS: [(&str, &str); 2] = [
    (
        "stores # messages a second on the embedded default",
        "the Friends by `parlor load`, on the embedded default",
    ),
    (
        "`--split` stores # with every line on the broker",
        "the Friends by `parlor load`, with `--split`",
    ),
];

fn read(file: &str) -> String {
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(file)).unwrap()
}

/// Parlor's first figure in the row that begins so.
fn measured<'t>(table: &'t str, row: &str) -> &'t str {
    let begin = format!("| {row}");
    let line = table.lines().find(|line| line.starts_with(&begin));
    let cell = line.and_then(|line| line.split(" | ").nth(1));
    cell.and_then(|cell| cell.split([';', ' ']).next())
        .expect(row)
}

#[test]
fn the_readme_has_the_benchmarks_figures_with_their_conditions_and_no_others() {
    let table = read("bench/README.md");
    let readme = read("README.md");
    let mut rest = readme.split_whitespace().collect::<Vec<_>>().join(" ");
    for (claim, row) in CLAIMS {
        let claim = claim.replace('#', measured(&table, row));
        assert!(rest.contains(&claim), "the README should say: {claim}");
        rest = rest.replacen(&claim, "", 1);
    }
    let has_thousands = |word: &&str| {
        let (left, right) = word.split_once(',').unwrap_or_default();
        left.ends_with(char::is_numeric) && right.starts_with(char::is_numeric)
    };
    let mut others: Vec<_> = rest.split(' ').filter(has_thousands).collect();
    others.extend(rest.matches(" a second"));
    assert!(others.is_empty(), "not from the table: {others:?}");
}
