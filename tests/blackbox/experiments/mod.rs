//! Results of experiments, read by the programs with which people study networks.

mod pages;
mod participants;
mod reasoning;
mod thinking;

use parlor_blackbox::{Ended, command, ended, python_with};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// One package for graphs and one for tables; neither has dependencies.
const PACKAGES: [&str; 2] = ["networkx==3.7", "duckdb==2.0.1"];

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("..")
}

async fn parlor(dir: &Path, args: &[&str]) -> Ended {
    let mut parlor = command(dir);
    parlor.args(args);
    ended(parlor).await
}

async fn python(dir: &Path, script: &str) -> String {
    let program = tokio::task::spawn_blocking(|| python_with(&PACKAGES));
    let mut python = Command::new(program.await.unwrap());
    python.args(["-c", script]).current_dir(dir);
    ended(python).await.well()
}

/// Every figure about a graph is recomputed from the GraphML alone.
const AGAIN: &str = r#"
import csv
import networkx as nx
from collections import Counter, defaultdict

def rows(table):
    with open(f"out/{table}.csv", newline="") as file:
        return [row for row in csv.DictReader(file) if row["run"] == "1"]

accounts = {row["account"]: row for row in rows("accounts")}
follows = nx.read_graphml("out/follows-1.graphml")
assert follows.is_directed() and len(follows) == len(accounts) == 3000
for account, row in accounts.items():
    assert follows.out_degree(account) == int(row["follows"])
    assert follows.in_degree(account) == int(row["followers"])
    assert follows.nodes[account]["group"] == row["group"]

levels = defaultdict(dict)
for row in rows("levels"):
    levels[row["post"], float(row["hours"])][int(row["depth"])] = int(row["accounts"])
posts = {row["post"]: row for row in rows("posts")}
assert sorted(posts) == ["correction", "rumour"]
for name, post in posts.items():
    tree = nx.read_graphml(f"out/cascade-1-{name}.graphml")
    assert nx.is_arborescence(tree)
    author = next(one for one, degree in tree.in_degree() if degree == 0)
    assert author == post["author"]
    depths = dict(nx.shortest_path_length(tree, author))
    assert depths == nx.get_node_attributes(tree, "depth")
    saw = {row["account"] for row in rows("events") if (row["event"], row["about"]) == ("saw", name)}
    assert len(saw) == int(post["reached"]) and set(tree) - saw == {author}
    breadths = Counter(depths.values())
    assert int(post["scale"]) == len(tree) > 10, len(tree)
    assert int(post["depth"]) == max(depths.values()) >= 2
    assert int(post["breadth"]) == max(breadths.values())
    virality = nx.average_shortest_path_length(tree.to_undirected())
    assert abs(float(post["virality"]) - virality) < 1e-9, (post["virality"], virality)
    # Who passes a post on follows the one from whom they have it.
    assert all(follows.has_edge(to, sender) for sender, to in tree.edges)
    # The same at every measurement, from the moments in the tree.
    times = nx.get_node_attributes(tree, "seconds")
    measured = {hours: level for (post, hours), level in levels.items() if post == name}
    assert len(measured) > 10
    for hours, level in measured.items():
        then = Counter(depths[one] for one in tree if times[one] <= hours * 3600)
        assert then == level, (hours, then, level)
print("as networkx says")
"#;

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn networkx_finds_the_same_scale_depth_and_breadth() {
    let dir = tempfile::tempdir().unwrap();
    let file = r#"
        [experiment]
        name = "again"
        seed = 5
        repeats = 2
        hours = 24
        [population]
        accounts = 3_000
        [[groups]]
        name = "one"
        [[groups]]
        name = "other"
        [feed]
        by = "time"
        repost = 0.15
        [[posts]]
        name = "rumour"
        who = "most-followed"
        [[interventions]]
        name = "correction"
        what = "correct"
        at = "4h"
        post = "rumour"
        who = "most-followed"
        chance = 0.5
    "#;
    fs::write(dir.path().join("again.toml"), file).unwrap();
    let args = ["experiment", "run", "again.toml", "--out", "out"];
    let _ = parlor(dir.path(), &args).await.well();
    assert_eq!(python(dir.path(), AGAIN).await, "as networkx says\n");
}

/// Both forms hold the same rows in the same order, and Parquet knows what is a number.
const BOTH: &str = r#"
import duckdb
for table in ["runs", "posts", "spread", "levels", "accounts", "events", "diet", "summary", "differences"]:
    typed = duckdb.sql(f"from '{table}.parquet'")
    kinds = {name: str(kind) for name, kind in zip(typed.columns, typed.types)}
    assert set(kinds.values()) <= {"BIGINT", "DOUBLE", "VARCHAR"}, kinds
    assert kinds[typed.columns[0]] == "BIGINT", kinds
    # Read by the types that the Parquet file gives, so that a text in a column of numbers is an error.
    plain = duckdb.read_csv(f"{table}.csv", header=True, dtype=kinds)
    assert plain.columns == typed.columns, table
    typed, plain = typed.fetchall(), plain.fetchall()
    assert len(typed) > 0 and typed == plain, table
print("the same")
"#;

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn parquet_and_csv_results_have_the_same_data() {
    let dir = tempfile::tempdir().unwrap();
    let results = example(dir.path(), "--format=csv,parquet").await;
    assert_eq!(python(&results, BOTH).await, "the same\n");
}

#[tokio::test]
#[ignore = "installs Python packages: make test-all"]
async fn the_page_shows_how_to_read_graphs() {
    let page = fs::read_to_string(root().join("docs/study/experiments.md")).unwrap();
    let mut blocks = page.split("```python\n").skip(1);
    let block = blocks.find(|block| block.starts_with("import networkx"));
    let script = block.unwrap().split("```").next().unwrap();
    let dir = tempfile::tempdir().unwrap();
    example(dir.path(), "--format=csv,graphml").await;
    let printed = python(dir.path(), script).await;
    assert!(printed.contains("passed it on, of 1000\n"), "{printed}");
    assert!(printed.contains("the longest way:"), "{printed}");
}

/// Runs the page's example with a crowd of a thousand, twice under each condition; returns where its results are.
async fn example(dir: &Path, format: &str) -> PathBuf {
    let file = root().join("examples/experiments/correction.toml");
    let file = fs::read_to_string(file).unwrap();
    let small = file.replace("accounts = 10_000", "accounts = 1_000");
    assert_ne!(small, file);
    fs::write(dir.join("correction.toml"), small).unwrap();
    let args = [
        "experiment",
        "run",
        "correction.toml",
        "--repeats=2",
        format,
    ];
    let _ = parlor(dir, &args).await.well();
    dir.join("correction")
}
