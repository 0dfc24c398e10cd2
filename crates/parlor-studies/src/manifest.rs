//! The manifest, which records what was run so that somebody else can reproduce it.

use super::asking::AnswerService;
use super::export::{COPY, FileDigest, MANIFEST};
use super::read::Inputs;
use super::{runs, summary};
use anyhow::Context;
use parlor_experiments::report::{PromptCuts, ReplyOrigin};
use parlor_experiments::tables::Table;
use parlor_experiments::{Comparison, ConditionReplies, Study};
use serde::Serialize;
use serde_json::{Map, Value, json};
use std::path::Path;

#[derive(Serialize)]
struct Manifest<'a> {
    parlor: &'static str,
    /// The experiment's file, and those that it names.
    inputs: Vec<FileDigest>,
    runs: u32,
    /// Why the experiment stopped early.
    #[serde(skip_serializing_if = "Option::is_none")]
    stopped: Option<String>,
    /// The language models that answered.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    models: Vec<String>,
    /// Their versions, the settings that they were sent, and the days on which they were asked.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    calls: Vec<ReplyOrigin>,
    /// What happened under each condition, if a model or a person was asked.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    conditions: Vec<ConditionRecord<'a>>,
    /// All effective settings, including defaults.
    study: &'a Study,
    results: Vec<FileDigest>,
    /// The column types of each table, which CSV does not record.
    columns: Map<String, Value>,
}

#[derive(Serialize)]
struct ConditionRecord<'a> {
    settings: Value,
    calls: &'a [ReplyOrigin],
    #[serde(flatten)]
    cuts: PromptCuts,
    #[serde(flatten)]
    replies: Option<&'a ConditionReplies>,
}

/// Writes the manifest and a copy of the experiment's file.
pub(super) fn write(
    out: &Path,
    study: &Study,
    inputs: &Inputs,
    results: Vec<FileDigest>,
    service: &AnswerService,
    comparison: &Comparison,
) -> anyhow::Result<()> {
    let columns = column_types(study);
    let uses = service.uses();
    // Each distinct way in which a model was called is listed once, in a fixed order.
    let mut calls: Vec<_> = uses
        .iter()
        .flat_map(|usage| &usage.origins)
        .cloned()
        .collect();
    calls.sort_by_cached_key(|origin| format!("{origin:?}"));
    calls.dedup();

    let was_anybody_asked = uses.iter().any(|usage| usage.cuts.prompts > 0);
    let conditions =
        uses.iter()
            .enumerate()
            .filter(|_| was_anybody_asked)
            .map(|(condition, usage)| ConditionRecord {
                settings: summary::settings(study, condition),
                calls: &usage.origins,
                cuts: usage.cuts,
                replies: comparison.replies(condition),
            });

    let manifest = Manifest {
        parlor: env!("CARGO_PKG_VERSION"),
        inputs: inputs.iter().map(FileDigest::of).collect(),
        runs: runs::count(study),
        stopped: service.stop.reason().map(ToString::to_string),
        models: service.models.names(),
        calls,
        conditions: conditions.collect(),
        study,
        results,
        columns,
    };
    let text = serde_json::to_string_pretty(&manifest)? + "\n";
    // The first input is the experiment's own file.
    if let Some((_, source)) = inputs.first() {
        std::fs::write(out.join(COPY), source)?;
    }
    std::fs::write(out.join(MANIFEST), text).context("the manifest can't be written")
}

/// For each table, the type of each of its columns.
fn column_types(study: &Study) -> Map<String, Value> {
    let mut columns = Map::new();
    for table in Table::all_of(study) {
        let types = table
            .columns(study)
            .into_iter()
            .map(|column| (column.name, json!(column.column_type)));
        columns.insert(table.name().to_owned(), Value::Object(types.collect()));
    }
    columns
}

/// What an earlier manifest records about its study. Anything that it lacks is empty.
pub(super) struct EarlierSettings {
    pub(super) seed: Option<u64>,
    pub(super) repeats: Option<u32>,
    pub(super) models: Vec<String>,
}

/// The settings of the results in a directory. A missing or unreadable manifest counts as empty.
pub(super) fn settings_of(out: &Path) -> EarlierSettings {
    let bytes = std::fs::read(out.join(MANIFEST)).unwrap_or_default();
    let manifest: Value = serde_json::from_slice(&bytes).unwrap_or_default();
    let repeats = serde_json::from_value(manifest["study"]["repeats"].clone()).ok();
    let models = serde_json::from_value(manifest["models"].clone()).unwrap_or_default();
    EarlierSettings {
        seed: manifest["study"]["seed"].as_u64(),
        repeats,
        models,
    }
}
