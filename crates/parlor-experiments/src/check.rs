//! Reads an experiment's file and reports every problem in it, with its location.

use crate::build::{Builder, Mistake};
use crate::file::{ExperimentFile, feed_defaults};
use crate::measures::titles;
use crate::named_files::NamedFiles;
use crate::parse::parse;
use crate::plan::{Condition, Study};
use crate::{idle_settings, sweep};
use parlor_check::{LocatedFile, schema_of};
use parlor_model::Slug;
use parlor_model::files::file_problem::FileProblems;
use parlor_model::text::spelling::suggest;
use serde_json::Value;

/// The JSON Schema (draft 2020-12) of an experiment's file.
pub fn schema() -> Value {
    let mut schema = schema_of::<ExperimentFile>();
    if let Value::Object(defaults) = feed_defaults() {
        for (key, value) in defaults {
            if let Some(setting) = schema.pointer_mut(&format!("/$defs/Feed/properties/{key}")) {
                setting["default"] = value;
            }
        }
    }
    for name in ["feed", "experiment", "behaviour", "words"] {
        // Their defaults are given on the individual keys.
        let table = schema.pointer_mut(&format!("/properties/{name}"));
        if let Some(table) = table.and_then(Value::as_object_mut) {
            table.shift_remove("default");
        }
    }
    schema
}

/// Reads an experiment from the text of its file. `file` is the file's name for messages. `read` returns the bytes
/// of a file that it references, by path relative to the experiment.
///
/// # Errors
/// [`FileProblems`]: the schema violations or, if there are none, the settings that can't work.
pub fn load(
    source: &str,
    file: &str,
    read: &dyn Fn(&str) -> Result<Vec<u8>, String>,
) -> Result<Study, FileProblems> {
    let schema = schema();
    let mut form = LocatedFile::read(source, &schema);
    if !form.is_good() {
        return Err(form.into_problems(file));
    }

    let files = NamedFiles::new(file, read);
    let study = build_study(&mut form, &schema, &files);
    if let Some(study) = &study {
        idle_settings::refuse(&mut form, study);
        check_outcome(&mut form, study);
    }

    let (problems_in_other_files, notes) = files.into_findings();
    match study {
        Some(study) if form.is_good() && problems_in_other_files.is_empty() => {
            Ok(Study { notes, ..study })
        }
        _ => {
            let mut problems = form.into_problems(file);
            problems.0.extend(problems_in_other_files);
            Err(problems)
        }
    }
}

/// Builds the study. If that fails, records the reasons in `form` and returns `None`.
fn build_study(
    form: &mut LocatedFile<'_>,
    schema: &Value,
    files: &NamedFiles<'_>,
) -> Option<Study> {
    let json = form.json().clone();
    let file = parse(json.clone())
        .map_err(|mistake| blame(form, mistake))
        .ok()?;
    // The errors of `name` and `base` end the function only later, so that all problems are reported at once.
    let name = Slug::new(file.experiment.name.as_str()).map_err(|invalid| {
        let help = Slug::of_name(&file.experiment.name).map(|slug| format!("for example '{slug}'"));
        form.blame("/experiment/name", invalid.to_string(), help);
    });

    let base = Builder::new(&file, files).experiment().map_err(|mistakes| {
        mistakes
            .into_iter()
            .for_each(|mistake| blame(form, mistake))
    });
    let axes = sweep::axes(form, schema, &json, &file)?;
    let experiment = base.ok()?;

    let conditions = if axes.is_empty() {
        let values = Vec::new();
        vec![Condition { values, experiment }]
    } else {
        sweep::conditions(&axes, form, &json, files)?
    };
    Some(Study {
        name: name.ok()?,
        about: file.experiment.about,
        outcome: file.experiment.outcome,
        shares_replies: false,
        seed: file.experiment.seed,
        repeats: file.experiment.repeats,
        swept: axes.into_iter().map(|axis| axis.path).collect(),
        conditions,
        notes: Vec::new(),
    })
}

fn blame(form: &mut LocatedFile<'_>, mistake: Mistake) {
    form.blame(&mistake.pointer, mistake.message, mistake.help);
}

/// Reports a problem if the file names an outcome that is not one of the study's measures.
fn check_outcome(form: &mut LocatedFile<'_>, study: &Study) {
    let Some(outcome) = &study.outcome else {
        return;
    };
    let titles_by_measure = titles(study);
    if titles_by_measure.contains_key(outcome) {
        return;
    }

    let subjects: indexmap::IndexSet<_> = titles_by_measure
        .keys()
        .map(|measure| measure.about.as_str())
        .collect();
    let help = if subjects.contains(outcome.about.as_str()) {
        let measures = titles_by_measure
            .keys()
            .filter(|measure| measure.about == outcome.about);
        suggest(
            &outcome.name,
            "its measures",
            measures.map(|measure| measure.name.as_str()),
        )
    } else {
        suggest(&outcome.about, "it can be about", subjects.iter().copied())
    };
    form.blame(
        "/experiment/outcome",
        "this experiment has no such measure",
        help,
    );
}
