//! `parlor experiment`: its results, its manifest and its errors.

use crate::cli::{dir, parlor, text};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

const SMALL: &str = r#"
[experiment]
name = "small"
hours = 12
repeats = 3
[population]
accounts = 500
[feed]
repost = 0.1
[[posts]]
name = "news"
who = "most-followed"
[sweep]
"feed.by" = ["time", "interest"]
"#;

fn examples() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../examples/experiments")
}

/// Every file of a directory.
fn files(dir: &Path) -> BTreeMap<String, Vec<u8>> {
    let entries = fs::read_dir(dir).unwrap().map(|entry| entry.unwrap());
    let file = |entry: fs::DirEntry| {
        let name = entry.file_name().into_string().unwrap();
        (name, fs::read(entry.path()).unwrap())
    };
    entries.map(file).collect()
}

#[test]
fn the_results_are_the_same_to_the_byte_on_any_number_of_threads() {
    let dir = dir();
    fs::write(dir.path().join("small.toml"), SMALL).unwrap();
    let run = |out: &str, more: &[&str]| {
        let args = ["experiment", "run", "small.toml", "--out", out];
        let forms = ["--format=csv,parquet,graphml,html", "--graphs=9"];
        let output = parlor(dir.path(), &[&args[..], &forms, more].concat());
        assert!(output.status.success(), "{}", text(&output.stderr));
        files(&dir.path().join(out))
    };
    let one = run("one", &["--threads=1"]);
    let many = run("many", &["--threads=7"]);
    // Nine tables in two forms, two graphs of each of six runs, the report and the description, the manifest and the copy.
    assert_eq!(one.len(), 9 * 2 + 6 * 2 + 4, "{:?}", one.keys());
    assert!(one == many);
    let other = run("other", &["--seed=8"]);
    assert!(one["spread.csv"] != other["spread.csv"]);
    let copy = ["experiment", "run", "one/experiment.toml", "--out=again"];
    assert!(parlor(dir.path(), &copy).status.success());
    assert!(files(&dir.path().join("again"))["events.csv"] == one["events.csv"]);
}

#[test]
fn the_manifest_lists_the_inputs_and_the_results() {
    let dir = dir();
    fs::write(dir.path().join("small.toml"), SMALL).unwrap();
    let output = parlor(dir.path(), &["experiment", "run", "small.toml", "--json"]);
    let summary: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(summary["runs"], 6);
    assert_eq!(summary["posts"].as_array().unwrap().len(), 2);
    assert_eq!(summary["posts"][1]["settings"]["feed.by"], "interest");
    let manifest = fs::read(dir.path().join("small/manifest.json")).unwrap();
    let manifest: serde_json::Value = serde_json::from_slice(&manifest).unwrap();
    assert_eq!(manifest["parlor"], env!("CARGO_PKG_VERSION"));
    assert_eq!(manifest["inputs"][0]["file"], "small.toml");
    let experiment = &manifest["study"]["conditions"][1]["experiment"];
    assert_eq!(experiment["feed"]["by"], "interest");
    let results = manifest["results"].as_array().unwrap();
    let runs = results
        .iter()
        .find(|one| one["file"] == "runs.csv")
        .unwrap();
    assert_eq!(runs["rows"], 6);

    let again = parlor(dir.path(), &["experiment", "run", "small.toml"]);
    assert_eq!(again.status.code(), Some(2));
    assert!(text(&again.stderr).contains("--force"));
    fs::write(dir.path().join("small/notes.txt"), "mine").unwrap();
    let forced = parlor(dir.path(), &["experiment", "run", "small.toml", "--force"]);
    assert!(forced.status.success(), "{}", text(&forced.stderr));
    assert!(dir.path().join("small/notes.txt").is_file());
    assert!(
        text(&forced.stdout).contains("news"),
        "{}",
        text(&forced.stdout)
    );
}

#[test]
fn a_run_first_prints_a_summary_of_the_imported_graph() {
    let dir = dir();
    let file = |name: &str, edges: &str| {
        let source = format!(
            "[experiment]\nname = \"{name}\"\nhours = 2\n[follows]\nkind = \"edges\"\nfile = \"{edges}\"\n"
        );
        fs::write(dir.path().join(format!("{name}.toml")), source).unwrap();
        let output = parlor(dir.path(), &["experiment", "run", &format!("{name}.toml")]);
        assert!(output.status.success(), "{}", text(&output.stderr));
        output
    };
    fs::write(
        dir.path().join("edges.csv"),
        "id_1,id_2,n\nann,bo,1\nbo,cy,2\ncy,cy,1\ncy,ann,1\n",
    )
    .unwrap();
    let first = file("first", "edges.csv");
    let said = text(&first.stdout);
    assert!(
        said.starts_with("3 accounts, 3 follows, from id_1 to id_2\n"),
        "{said}"
    );
    assert!(
        text(&first.stderr).contains("follows themselves"),
        "{}",
        text(&first.stderr)
    );
    // A graph that an experiment wrote can be read by another.
    let second = text(&file("second", "first/follows-1.graphml").stdout);
    assert!(second.starts_with("3 accounts, 3 follows, "), "{second}");
}

#[test]
fn an_experiment_with_windows_paths_and_line_ends_is_read_on_every_system() {
    let dir = dir();
    let source = "[experiment]\r\nname = 'small'\r\nhours = 2\r\n\
                  [follows]\r\nkind = 'edges'\r\nfile = '.\\data\\edges.csv'\r\n";
    fs::write(dir.path().join("small.toml"), source).unwrap();
    fs::create_dir(dir.path().join("data")).unwrap();
    let edges = "from,to\r\nann,bo\r\nbo,cy\r\n";
    fs::write(dir.path().join("data/edges.csv"), edges).unwrap();

    let output = parlor(dir.path(), &["experiment", "run", "small.toml"]);
    assert!(output.status.success(), "{}", text(&output.stderr));
    let said = text(&output.stdout);
    assert!(said.starts_with("3 accounts, 2 follows"), "{said}");
}

#[test]
fn an_invalid_experiment_is_reported_and_nothing_is_written() {
    let dir = dir();
    fs::write(dir.path().join("secret.csv"), "a,b\n").unwrap();
    let inside = dir.path().join("inside");
    fs::create_dir(&inside).unwrap();
    let bad = "[experiment]\nname = \"bad\"\nrepeat = 3\n";
    let out =
        "[experiment]\nname = \"out\"\n[follows]\nkind = \"edges\"\nfile = \"../secret.csv\"\n";
    for (source, place) in [
        (bad, "bad.toml:3:1: unknown key 'repeat'"),
        (out, "bad.toml:5:8:"),
    ] {
        fs::write(inside.join("bad.toml"), source).unwrap();
        for args in [
            &["check", "bad.toml"][..],
            &["experiment", "run", "bad.toml"],
        ] {
            let output = parlor(&inside, args);
            assert_eq!(output.status.code(), Some(1), "{args:?}");
            assert!(
                text(&output.stderr).contains(place),
                "{}",
                text(&output.stderr)
            );
        }
        assert_eq!(files(&inside).len(), 1);
    }
}

#[test]
fn the_examples_are_valid_and_their_schema_is_up_to_date() {
    let output = parlor(dir().path(), &["schema", "experiment"]);
    let kept = fs::read_to_string(examples().join("experiment.schema.json")).unwrap();
    assert!(
        kept == text(&output.stdout),
        "it is out of date: parlor schema experiment > examples/experiments/experiment.schema.json"
    );
    for name in files(&examples())
        .keys()
        .filter(|name| name.ends_with(".toml"))
    {
        let file = examples().join(name);
        let check = parlor(dir().path(), &["check", file.to_str().unwrap()]);
        assert!(check.status.success(), "{}", text(&check.stderr));
    }
}
