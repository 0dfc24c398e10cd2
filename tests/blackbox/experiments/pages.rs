//! The program reproduces the results in the pages on experiments, and the Python package reads
//! them.

use super::{parlor, root};
use parlor_blackbox::{command, ended, python_with};
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Command;

fn page() -> String {
    fs::read_to_string(root().join("docs/study/experiments.md")).unwrap()
}

/// The code block of a page that begins with this text.
fn code(page: &str, language: &str, start: &str) -> String {
    let fence = format!("```{language}\n");
    let block = page
        .split(&fence)
        .skip(1)
        .find(|block| block.starts_with(start));
    block.unwrap().split("```").next().unwrap().to_owned()
}

/// The summary of an example, run in full.
async fn summary_of(example: &str) -> Value {
    let dir = tempfile::tempdir().unwrap();
    let file = root().join("examples/experiments").join(example);
    let args = [
        "experiment",
        "run",
        file.to_str().unwrap(),
        "--json",
        "--format=html",
    ];
    parlor(dir.path(), &args).await.json_lines().remove(0)
}

/// `2523 [2015, 3031]`
fn figure(estimate: &Value, digits: usize) -> String {
    let [mean, low, high] = ["mean", "low", "high"].map(|key| estimate[key].as_f64().unwrap());
    format!("{mean:.digits$} [{low:.digits$}, {high:.digits$}]")
}

fn assert_has(page: &str, rows: &str) {
    assert!(
        !rows.is_empty() && page.contains(rows),
        "the page is out of date; the program gives:\n{rows}"
    );
}

fn entries<'s>(summary: &'s Value, list: &str) -> impl Iterator<Item = &'s Value> + use<'s> {
    summary[list].as_array().unwrap().iter()
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn the_example_reproduces_the_table_on_corrections() {
    let summary = summary_of("correction.toml").await;
    let rows = entries(&summary, "posts")
        .filter(|post| post["post"] == "rumour")
        .map(|post| {
            let is_own = |one: &&Value| {
                one["settings"] == post["settings"]
                    && one["about"] == "rumour"
                    && one["measure"] == "scale"
            };
            let difference = entries(&summary, "differences")
                .find(is_own)
                .map(|one| figure(&one["difference"], 0));
            let [reached, corrected, scale] =
                ["reached", "corrected", "scale"].map(|key| figure(&post[key], 0));
            let at = post["settings"]["interventions.correction.at"]
                .as_str()
                .unwrap();
            format!(
                "| {at} | {reached} | {corrected} | {scale} | {} |\n",
                difference.unwrap_or_default()
            )
        });
    assert_has(&page(), &rows.collect::<String>());
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn the_examples_reproduce_the_figures_on_behaviour() {
    let page = page();
    let summary = summary_of("thresholds.toml").await;
    let scales: Vec<_> = entries(&summary, "posts")
        .map(|post| figure(&post["scale"], 0))
        .collect();
    let rows = (1..)
        .zip(scales.chunks(3))
        .map(|(sources, row)| format!("| {sources} | {} |\n", row.join(" | ")));
    assert_has(&page, &rows.collect::<String>());
    let summary = summary_of("opinions.toml").await;
    let spread = entries(&summary, "differences").find(|one| one["measure"] == "opinion_sd");
    assert_has(&page, &figure(&spread.unwrap()["difference"], 2));
}

#[tokio::test]
async fn the_file_on_the_first_page_shows_an_effect() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(
        dir.path().join("mine.toml"),
        code(&page(), "toml", "[experiment]"),
    )
    .unwrap();
    let args = [
        "experiment",
        "run",
        "mine.toml",
        "--json",
        "--repeats=1",
        "--format=html",
    ];
    let summary = parlor(dir.path(), &args).await.json_lines().remove(0);
    let scale = |at: &str| {
        let is_it = |post: &&Value| {
            post["settings"]["interventions.correction.at"] == at
                && post["settings"]["follows.kind"] == "scale-free"
        };
        entries(&summary, "posts").find(is_it).unwrap()["scale"]["mean"]
            .as_f64()
            .unwrap()
    };
    assert!(
        scale("never") > 100.0 && scale("2h") < scale("never"),
        "{summary}"
    );
}

/// Runs a script with pandas and the package of the wheel.
async fn with_package(dir: &Path, script: &str) -> String {
    let program = tokio::task::spawn_blocking(|| python_with(&["pandas==3.1.2"]));
    let mut python = Command::new(program.await.unwrap());
    python.args(["-c", script]).current_dir(dir);
    fs::copy(
        root().join("python/parlor/__init__.py"),
        dir.join("parlor.py"),
    )
    .unwrap();
    python.env("PARLOR_BINARY", command(dir).get_program());
    ended(python).await.well()
}

/// All cells but that of the figure, for which matplotlib would have to be installed.
const NOTEBOOK: &str = r#"
import json
for cell in json.load(open("true-and-false.ipynb"))["cells"]:
    source = "".join(cell["source"])
    if cell["cell_type"] == "code" and "matplotlib" not in source:
        exec(source)
for (which, post), row in table.iterrows():
    means = " | ".join(f"{row[measure]:.2f}" for measure in measures)
    print(f"| {which} | {post} | {row.cascades:.0f} | {means} | {row.largest:.0f} |")
"#;

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn the_notebook_reproduces_the_table_on_true_and_false_news() {
    let dir = tempfile::tempdir().unwrap();
    for file in ["true-and-false.toml", "true-and-false.ipynb"] {
        fs::copy(
            root().join("examples/experiments").join(file),
            dir.path().join(file),
        )
        .unwrap();
    }
    assert_has(&page(), &with_package(dir.path(), NOTEBOOK).await);
}

/// Goes on from the script of the page.
const CHECKS: &str = r#"
row = results.differences.query("about == 'rumour' and measure == 'scale' and condition == 3").iloc[0]
paired = scale["2h"] - scale["never"]
assert row.n == 10 and abs(row["mean"] - paired.mean()) < 1e-9 and abs(row.sd - paired.std()) < 1e-9
assert abs(row.high - (paired.mean() + 2.2621571628 * paired.sem())) < 1e-6

names = ["007", "NA", "=1+1", "'=2", "@ann", "+A1", "<b>"]
open("people.csv", "w").write("name\n" + "\n".join(names))
open("odd.toml", "w").write('experiment.name = "odd"\npopulation.file = "people.csv"\nfollows.degree = 2')
for _ in range(2):
    odd = parlor.run("odd.toml")
    assert list(odd.accounts.account) == names, odd.accounts
assert "\n1,'=1+1," in open("odd/accounts.csv").read()
assert "<title>&lt;b&gt;</title>" in odd.report.read_text(encoding="utf-8")
open("people.csv", "a").write("\nNA")
try:
    parlor.run("odd.toml")
except parlor.ExperimentError as error:
    print(error)
"#;

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn python_reads_the_texts_in_tables_unchanged() {
    let dir = tempfile::tempdir().unwrap();
    let example = fs::read_to_string(root().join("examples/experiments/correction.toml")).unwrap();
    fs::create_dir_all(dir.path().join("examples/experiments")).unwrap();
    fs::write(
        dir.path().join("examples/experiments/correction.toml"),
        example.replace("10_000", "1_000"),
    )
    .unwrap();
    let script = code(&page(), "python", "import parlor") + CHECKS;
    let printed = with_package(dir.path(), &script).await;
    assert!(
        printed.contains("people.csv:9:1: 'NA' is there twice"),
        "{printed}"
    );
}
