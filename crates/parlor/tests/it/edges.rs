//! Which crate may depend on which. An edge that is not listed here is a mistake
//! in the code, or a decision that belongs in `docs/decisions/`.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

/// What each crate may depend on besides `model` and `os`, for building and for its tests alike. Names lack their `parlor-`.
const ALLOWED: &[(&str, &str)] = &[
    ("model", ""),
    ("os", ""),
    ("macros", ""),
    ("engine", "world ranking cards"),
    ("ports", "macros"),
    ("telemetry", "ports"),
    ("import", "world cards"),
    ("bus", "ports macros"),
    ("cache", "ports"),
    ("store-sql", "ports"),
    ("store-memory", "ports"),
    ("store-sqlite", "ports store-sql store-memory"),
    ("store-postgres", "ports store-sql"),
    (
        "dialect",
        "ports telemetry import llm services world cards crisis",
    ),
    (
        "drafting",
        "engine dialect llm check services world ranking",
    ),
    ("experiments", "engine import check"),
    ("testkit", "ports check characters world cards"),
    (
        "workers",
        "engine ports telemetry runtime macros services world",
    ),
    (
        "talks",
        "engine ports telemetry runtime memory workers macros services world ranking cards crisis",
    ),
    (
        "gateway",
        "engine ports telemetry import talks runtime macros accounts services characters world ranking cards crisis",
    ),
    ("llm", "ports telemetry services world ranking cards crisis"),
    ("fake-provider", "llm"),
    ("runtime", "engine ports telemetry services world"),
    (
        "memory",
        "engine ports telemetry runtime services world ranking crisis",
    ),
    ("check", "world ranking cards crisis"),
    (
        "world-files",
        "engine ports check dialect import runtime console services characters world ranking cards",
    ),
    ("console", "ports"),
    (
        "server",
        "engine ports telemetry import bus cache store-sqlite store-postgres dialect drafting workers talks gateway console llm runtime memory check world-files macros accounts services characters world cards crisis",
    ),
    ("top", "console server"),
    (
        "lesson",
        "console server ports store-postgres gateway runtime world-files world",
    ),
    (
        "studies",
        "console server engine dialect experiments import llm runtime check world-files",
    ),
    ("accounts", "ports"),
    ("services", "ports world ranking"),
    ("characters", "ports import services world cards"),
    ("world", "ranking cards crisis"),
    ("ranking", "cards crisis"),
    ("cards", ""),
    ("crisis", ""),
];

/// What the tests of any crate may use.
const FOR_TESTS: &[&str] = &[
    "parlor-check",
    "parlor-fake-provider",
    "parlor-testkit",
    "parlor-store-sqlite",
];

/// The binary and the development crates. They may depend on any crate, and no crate may depend on
/// them.
const ON_TOP: &[&str] = &[
    "parlor",
    "parlor-sandbox",
    "parlor-blackbox",
    "parlor-bench",
];

#[test]
fn crates_have_only_the_allowed_dependencies() {
    let allowed: BTreeMap<_, _> = ALLOWED.iter().copied().collect();
    let mut wrong = Vec::new();
    for (name, dependencies) in workspace() {
        if ON_TOP.contains(&name.as_str()) {
            continue;
        }
        let Some(allowed) = allowed.get(name.trim_start_matches("parlor-")) else {
            wrong.push(format!("{name} is not in the list of crates"));
            continue;
        };
        let allowed: Vec<_> = allowed.split(' ').chain(["model", "os"]).collect();
        wrong.extend(
            dependencies
                .iter()
                .filter(|d| **d != name && !allowed.contains(&d.trim_start_matches("parlor-")))
                .map(|d| format!("{name} must not depend on {d}")),
        );
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// Each workspace crate with the workspace crates that it depends on, except for [`FOR_TESTS`] in its tests.
fn workspace() -> BTreeMap<String, BTreeSet<String>> {
    let output = Command::new(env!("CARGO"))
        .args([
            "metadata",
            "--no-deps",
            "--format-version",
            "1",
            "--offline",
        ])
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );

    let metadata: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    let packages = metadata["packages"].as_array().unwrap();
    let name = |value: &serde_json::Value| value["name"].as_str().unwrap().to_owned();
    let ours: BTreeSet<_> = packages.iter().map(name).collect();
    assert!(
        ours.len() >= ALLOWED.len(),
        "cargo metadata shows only {ours:?}"
    );

    packages
        .iter()
        .map(|package| {
            let dependencies = package["dependencies"].as_array().unwrap();
            (
                name(package),
                dependencies
                    .iter()
                    .filter(|d| !FOR_TESTS.contains(&name(d).as_str()) || d["kind"] != "dev")
                    .map(name)
                    .filter(|d| ours.contains(d))
                    .collect(),
            )
        })
        .collect()
}
