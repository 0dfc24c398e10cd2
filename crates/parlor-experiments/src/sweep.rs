//! Parameter sweeps: the settings to vary, and every combination of their values.

use crate::build::Builder;
use crate::file::ExperimentFile;
use crate::named_files::NamedFiles;
use crate::parse::parse;
use crate::plan::Condition;
use parlor_check::LocatedFile;
use parlor_model::text::spelling::suggest;
use serde_json::{Map, Value};

/// Maximum number of combinations.
const CONDITIONS_MAX: usize = 1_000;
/// Maximum number of runs over all combinations.
const RUNS_MAX: usize = 100_000;
/// The tables whose settings can be swept.
const TABLES: [&str; 10] = [
    "population",
    "groups",
    "follows",
    "feed",
    "behaviour",
    "words",
    "thinking",
    "survey",
    "posts",
    "interventions",
];

/// One setting and its values.
pub(super) struct Axis {
    /// The path as written: `interventions.correction.at`.
    pub(super) path: String,
    /// The path as a JSON pointer into the file.
    pointer: String,
    values: Vec<Value>,
}

/// Parses `[sweep]`: each path must name a setting, and each value must be valid for it. Returns `None` on
/// errors, which are recorded in `form`.
pub(super) fn axes(
    form: &mut LocatedFile<'_>,
    schema: &Value,
    json: &Value,
    file: &ExperimentFile,
) -> Option<Vec<Axis>> {
    let mut axes = Vec::new();
    let mut is_valid = true;
    for (path, values) in &file.sweep {
        let sweep_pointer = format!("/sweep/{}", escaped(path));
        let pointer = match resolve(json, path) {
            Ok(pointer) => pointer,
            Err((message, help)) => {
                form.blame(&sweep_pointer, message, help);
                is_valid = false;
                continue;
            }
        };

        if values.is_empty() {
            form.blame(&sweep_pointer, "this setting has no values to try", None);
            is_valid = false;
        }
        for (index, value) in values.iter().enumerate().take(CONDITIONS_MAX) {
            let changed_json = with_setting(json.clone(), &pointer, value);
            for (message, help) in form.problems_with(changed_json, schema) {
                form.blame(&format!("{sweep_pointer}/{index}"), message, help);
                is_valid = false;
            }
        }
        axes.push(Axis {
            path: path.clone(),
            pointer,
            values: values.clone(),
        });
    }

    let count = axes
        .iter()
        .map(|axis| axis.values.len())
        .fold(1, usize::saturating_mul);
    let is_within_limits = check_size(form, count, file.experiment.repeats);
    (is_valid && is_within_limits).then_some(axes)
}

/// Returns whether `count` combinations, each run `repeats` times, fit the limits. If not, records that in `form`.
fn check_size(form: &mut LocatedFile<'_>, count: usize, repeats: u32) -> bool {
    if count > CONDITIONS_MAX || count.saturating_mul(repeats as usize) > RUNS_MAX {
        let message = format!("that makes {count} combinations, {repeats} times each");
        let help = format!("at most {CONDITIONS_MAX} combinations and {RUNS_MAX} runs fit");
        form.blame("/sweep", message, Some(help));
        return false;
    }
    true
}

/// Builds the experiment for every combination of the axes' values. Returns `None` if one is invalid, and records its
/// mistakes in `form`.
pub(super) fn conditions(
    axes: &[Axis],
    form: &mut LocatedFile<'_>,
    json: &Value,
    files: &NamedFiles<'_>,
) -> Option<Vec<Condition>> {
    let mut conditions = Vec::new();
    for values in combinations(axes) {
        let assignments = axes.iter().zip(&values);
        let changed_json = assignments
            .clone()
            .fold(json.clone(), |json, (axis, value)| {
                with_setting(json, &axis.pointer, value)
            });
        let built = parse(changed_json)
            .map_err(|mistake| vec![mistake])
            .and_then(|file| Builder::new(&file, files).experiment());
        match built {
            Ok(experiment) => conditions.push(Condition { values, experiment }),
            Err(mistakes) => {
                let settings = assignments
                    .map(|(axis, value)| format!("{} = {value}", axis.path))
                    .collect::<Vec<_>>()
                    .join(", ");
                for mistake in mistakes {
                    let message = format!("with {settings}: {}", mistake.message);
                    form.blame("/sweep", message, mistake.help);
                }
                // The remaining combinations would mostly repeat the same errors.
                return None;
            }
        }
    }
    Some(conditions)
}

/// Every way to take one value from each axis, with the last axis varying fastest.
fn combinations(axes: &[Axis]) -> Vec<Vec<Value>> {
    let mut combinations: Vec<Vec<Value>> = vec![Vec::new()];
    for axis in axes {
        for values in std::mem::take(&mut combinations) {
            combinations.extend(
                axis.values
                    .iter()
                    .map(|value| [&values[..], std::slice::from_ref(value)].concat()),
            );
        }
    }
    combinations
}

/// Converts a path to a JSON pointer. The path identifies list entries by name. An error is a message and its help.
fn resolve(json: &Value, path: &str) -> Result<String, (String, Option<String>)> {
    let mut parts = path.split('.');
    let table = parts.next().unwrap_or_default();
    if !TABLES.contains(&table) || !path.contains('.') {
        let message = format!("'{path}' is not a setting that can be swept");
        let help = suggest(table, "it begins with one of", TABLES);
        return Err((message, help));
    }

    let empty_list = Value::Array(Vec::new());
    let is_list = ["groups", "survey", "posts", "interventions"].contains(&table);
    let mut pointer = format!("/{table}");
    let mut node = json.get(table);
    // A list that the file omits counts as empty, so that the entry is reported as missing.
    if node.is_none() && is_list {
        node = Some(&empty_list);
    }

    for part in parts {
        if let Some(list) = node.and_then(Value::as_array) {
            let names = list
                .iter()
                .map(|entry| entry["name"].as_str().unwrap_or_default());
            let Some(index) = names.clone().position(|name| name == part) else {
                let message = format!("there is no '{part}' in [[{table}]]");
                return Err((message, suggest(part, "its names", names)));
            };
            pointer.push_str(&format!("/{index}"));
            node = list.get(index);
        } else {
            pointer.push_str(&format!("/{}", escaped(part)));
            node = node.and_then(|node| node.get(part));
        }
    }
    Ok(pointer)
}

/// A key as a part of a JSON pointer (RFC 6901).
fn escaped(key: &str) -> String {
    key.replace('~', "~0").replace('/', "~1")
}

/// Sets the value at `pointer`, creating any missing tables along the way.
fn with_setting(mut json: Value, pointer: &str, value: &Value) -> Value {
    let mut parts = pointer.trim_start_matches('/').split('/');
    if let Some(setting) = parts.try_fold(&mut json, child) {
        *setting = value.clone();
    }
    json
}

/// Follows one part of a pointer. Anything but a list or a table is replaced by a table.
fn child<'v>(node: &'v mut Value, part: &str) -> Option<&'v mut Value> {
    let key = part.replace("~1", "/").replace("~0", "~");
    match node {
        Value::Array(list) => list.get_mut(key.parse::<usize>().ok()?),
        Value::Object(table) => Some(table.entry(key).or_insert(Value::Null)),
        other => {
            *other = Value::Object(Map::new());
            child(other, part)
        }
    }
}
