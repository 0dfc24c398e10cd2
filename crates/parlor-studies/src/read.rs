//! Reads an experiment's file and the files that it names.

use super::asking::{ForeseenModel, fit, foreseen_warnings};
use anyhow::Context;
use parlor_check::with_slashes;
use parlor_experiments::Study;
use parlor_experiments::inputs::network::EdgeList;
use parlor_llm::ModelSpec;
use parlor_model::files::file_problem::{FileProblem, FileProblems};
use parlor_server::trial_world::openings;
use parlor_world_files::{read_inside, read_text};
use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap};
use std::path::Path;
use std::sync::Arc;

/// How many texts a dialect writes for an experiment, over all topics.
const DIALECT_TEXTS: usize = 4_000;

/// The names and contents of an experiment's input files, starting with the experiment's own file.
pub(super) type Inputs = Vec<(String, Vec<u8>)>;

/// Whether a file describes an experiment rather than a world.
pub fn is_experiment(name: &str) -> bool {
    let path = Path::new(name);
    path.is_file()
        && read_text(path)
            .is_ok_and(|text| text.lines().any(|line| line.trim_end() == "[experiment]"))
}

/// Returns all problems of an experiment, or an empty list if it has none. Fails if the file can't be read.
pub fn problems(name: &str) -> anyhow::Result<Vec<FileProblem>> {
    let path = Path::new(name);
    match check(path)? {
        Ok((study, _)) => {
            print_notes(path, &study);
            for line in summaries(&study) {
                eprintln!("{line}");
            }
            let models = study.plans().map(|plan| {
                let name = plan
                    .thinking
                    .model
                    .as_deref()
                    .map(str::parse::<ModelSpec>)
                    .and_then(|spec| Some(spec.ok()?.named()?.name()));
                ForeseenModel::named(name.unwrap_or_default())
            });
            for warning in foreseen_warnings(&study, models) {
                eprintln!("{name}: warning: {warning}");
            }
            Ok(Vec::new())
        }
        Err(FileProblems(problems)) => Ok(problems),
    }
}

/// Removes duplicates, by pointer.
fn distinct<'a, T>(items: impl Iterator<Item = &'a Arc<T>>) -> Vec<&'a Arc<T>> {
    let mut unique: Vec<&Arc<T>> = Vec::new();
    for item in items {
        if !unique.iter().any(|earlier| Arc::ptr_eq(earlier, item)) {
            unique.push(item);
        }
    }
    unique
}

/// The graphs that were read from files.
fn graphs(study: &Study) -> Vec<&Arc<EdgeList>> {
    distinct(study.plans().filter_map(|plan| plan.follows.edges.as_ref()))
}

/// Describes how each set of profiles and each graph was read.
pub(super) fn summaries(study: &Study) -> Vec<String> {
    let plans = study.plans();
    let profile_sets = distinct(plans.filter_map(|plan| Some(&plan.roster.as_ref()?.profiles)));
    let mut lines = Vec::new();
    for profiles in profile_sets {
        let first_names: Vec<_> = profiles
            .accounts
            .iter()
            .take(3)
            .map(|profile| profile.name.as_str())
            .collect();
        lines.extend([
            profiles.summary(),
            format!("  the first: {}", first_names.join(", ")),
        ]);
        if profiles.has_unused_columns() && study.plans().any(|plan| plan.asks_model()) {
            lines.push(
                "  to tell the model a column, name it under [population], as in facts = [\"age\"]"
                    .to_owned(),
            );
        }
    }
    for graph in graphs(study) {
        lines.extend([
            graph.summary(),
            format!("  {}; the first: {}", graph.direction(), graph.first_ties()),
        ]);
    }
    lines.extend(BTreeSet::from_iter(
        study.plans().filter_map(|plan| plan.words.summary()),
    ));
    lines
}

/// Prints the notes on how the files were read.
pub(super) fn print_notes(file: &Path, study: &Study) {
    for note in &study.notes {
        eprintln!("note: {note}");
    }
    if parlor_os::is_forbidden_on_windows(study.name.as_str()) {
        eprintln!(
            "note: Windows allows no directory called '{}': rename the experiment, or run it there with --out",
            study.name
        );
    }
    for graph in graphs(study) {
        for note in graph.notes.iter().chain(&graph.spelling_note) {
            eprintln!("note: {}: in its graph {note}", file.display());
        }
    }
}

/// Reads an experiment; `None` if it has problems, which are printed.
pub(super) fn load(path: &Path) -> anyhow::Result<Option<(Study, Inputs)>> {
    Ok(check(path)?
        .map_err(|problems| eprintln!("{problems}"))
        .ok())
}

/// Loads a study, and returns it with the contents of all files that it was read from, its own first. Fails if the file
/// can't be read. Problems with its contents are the inner error.
fn check(path: &Path) -> anyhow::Result<Result<(Study, Inputs), FileProblems>> {
    let text = read_text(path)?;
    let dir = path
        .parent()
        .filter(|dir| !dir.as_os_str().is_empty())
        .unwrap_or(Path::new("."));

    let referenced_files = RefCell::new(Vec::new());
    let read = |file: &str| {
        let bytes = read_inside(dir, &with_slashes(file))?;
        referenced_files
            .borrow_mut()
            .push((file.to_owned(), bytes.clone()));
        Ok(bytes)
    };

    let file = path.display().to_string();
    let mut study = parlor_experiments::load(&text, &file, &read)
        .and_then(|study| fit::check(&study, &text, &file).map(|()| study));
    if let Ok(study) = &mut study {
        add_dialect_texts(study, &read)?;
    }

    Ok(study.map(|study| {
        let file_name = path.file_name().unwrap_or_default().to_string_lossy();
        let mut inputs = vec![(file_name.into_owned(), text.into_bytes())];
        inputs.append(&mut referenced_files.borrow_mut());
        (study, inputs)
    }))
}

/// Generates the crowd's texts with the dialect named under `[words]`.
fn add_dialect_texts(
    study: &mut Study,
    read: &dyn Fn(&str) -> Result<Vec<u8>, String>,
) -> anyhow::Result<()> {
    // Conditions with the same dialect and topics share their texts.
    let mut texts_by_dialect = HashMap::new();
    for condition in &mut study.conditions {
        let plan = &mut condition.experiment;
        let Some(file) = plan.words.settings.dialect.clone() else {
            continue;
        };

        let key = (file.clone(), plan.topics.clone());
        if !texts_by_dialect.contains_key(&key) {
            let count = DIALECT_TEXTS.div_ceil(plan.topics.len());
            let texts = read(&file)
                .map_err(anyhow::Error::msg)
                .and_then(|bytes| openings(&file, bytes, &plan.topics, count));
            texts_by_dialect.insert(
                key.clone(),
                texts.with_context(|| format!("'{file}' under [words] can't be used"))?,
            );
        }

        for (topic, texts) in texts_by_dialect[&key].iter().enumerate() {
            let stance = None;
            plan.words.add(
                texts
                    .iter()
                    .map(|text| (Arc::clone(text), Some(topic), stance)),
            );
        }
    }
    Ok(())
}
