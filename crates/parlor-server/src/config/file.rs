//! Reads the settings file, and explains its mistakes as those of a world file are explained.

use super::known::{KnownSettings, PRICES};
use super::layers::without_secrets;
use super::{Environment, Settings, Toml};
use anyhow::Context;
use figment::error::Kind;
use figment::providers::{Format, Serialized};
use figment::value::{Dict, Map};
use figment::{Figment, Metadata, Profile, Provider};
use parlor_check::{LocatedFile, schema_of};
use parlor_model::files::encoding;
use parlor_model::files::file_problem::{FileProblem, FileProblems};
use serde_json::{Value, json};
use std::path::PathBuf;

/// A message and its remedy.
type SettingMistake = (String, Option<String>);

/// The text of a settings file.
pub(super) struct SettingsFile {
    path: PathBuf,
    text: String,
}

impl SettingsFile {
    pub(super) fn read(path: PathBuf) -> anyhow::Result<Self> {
        let unreadable = || format!("the settings file '{}' can't be read", path.display());
        let bytes = std::fs::read(&path).with_context(unreadable)?;
        let text = encoding::decode(&bytes)
            .with_context(unreadable)?
            .into_owned();
        Ok(Self { path, text })
    }

    /// Every mistake in the file, or `None` if it has none. No message quotes a value that may be a secret.
    pub(super) fn problems(&self, known: &KnownSettings) -> Option<FileProblems> {
        // The empty schema checks only the syntax.
        let mut file = LocatedFile::read(&self.text, &json!({}));
        if file.is_good() {
            // The prices are checked as a whole against their schema, and every other setting by itself.
            let schema = schema_of::<Settings>();
            let prices = json!({
                "properties": { "prices": schema["properties"]["prices"] },
                "$defs": schema["$defs"],
            });
            file = LocatedFile::read(&self.text, &prices);

            for (path, value) in entries(file.json()) {
                if let Some((message, help)) = find_mistake(&file, &schema, known, &path, &value) {
                    file.blame(&pointer(&path), message, help);
                }
            }
        }

        let FileProblems(problems) = file.into_problems(&self.path.display().to_string());
        let problems: Vec<_> = problems.into_iter().map(without_values).collect();
        (!problems.is_empty()).then_some(FileProblems(problems))
    }
}

impl Provider for SettingsFile {
    fn metadata(&self) -> Metadata {
        Toml::file(&self.path).search(false).metadata()
    }

    fn data(&self) -> Result<Map<Profile, Dict>, figment::Error> {
        Toml::string(&self.text).data()
    }
}

/// Each value with the keys that lead to it, except the prices, whose keys the operator chooses.
fn entries(file: &Value) -> Vec<(Vec<String>, Value)> {
    let mut entries = Vec::new();
    for (key, value) in file.as_object().into_iter().flatten() {
        match value {
            _ if key == PRICES.trim_end_matches('.') => {}
            Value::Object(table) if !table.is_empty() => {
                for (name, value) in table {
                    entries.push((vec![key.clone(), name.clone()], value.clone()));
                }
            }
            _ => entries.push((vec![key.clone()], value.clone())),
        }
    }
    entries
}

/// The JSON pointer for a path of keys.
fn pointer(path: &[String]) -> String {
    let segments: Vec<_> = path
        .iter()
        .map(|key| key.replace('~', "~0"))
        .map(|key| key.replace('/', "~1"))
        .collect();
    format!("/{}", segments.join("/"))
}

/// What is wrong with the entry at `path`: its key, its type, or its value. Returns a message and perhaps a remedy, or
/// `None` if the entry is right.
fn find_mistake(
    file: &LocatedFile<'_>,
    schema: &Value,
    known: &KnownSettings,
    path: &[String],
    value: &Value,
) -> Option<SettingMistake> {
    let key = path.join(".");
    let name = path.last()?;
    if known.is_table(&key) {
        let help = format!("write the line [{key}] once, and its settings below it");
        if value.is_object() {
            return None;
        }
        return Some((format!("'{key}' must be a table"), Some(help)));
    }
    if !known.has(&key) {
        let (message, help) = known.unknown_key(&key);
        return Some((message, Some(help)));
    }

    // The check treats every top-level entry of a file as a table, so the setting is wrapped in one.
    let check_against = |rule: &Value| {
        let table = json!({ "properties": { name: rule } });
        let schema = json!({ "properties": { "table": table }, "$defs": schema["$defs"] });
        let mistakes = file.problems_with(json!({ "table": { name: value } }), &schema);
        mistakes.into_iter().next()
    };
    if let Some(mistake) = rule_of(schema, path).and_then(check_against) {
        return Some(mistake);
    }

    // What the schema can't express is found by loading the defaults with only this one setting changed.
    let defaults = Serialized::defaults(Settings::defaults(&Environment::new()));
    let defaults_with_entry = Figment::from(defaults).merge(Serialized::default(&key, value));
    match defaults_with_entry
        .extract::<Settings>()
        .map_err(|error| error.kind.clone())
    {
        Ok(settings) => {
            let error = settings.check_sampling().err()?;
            Some((error.to_string(), None))
        }
        Err(Kind::UnknownVariant(_, choices)) => check_against(&json!({ "enum": choices })),
        Err(kind) => Some((format!("'{name}': {}", without_secrets(&kind)), None)),
    }
}

/// The part of the settings' schema that describes one setting.
fn rule_of<'s>(schema: &'s Value, path: &[String]) -> Option<&'s Value> {
    path.iter().try_fold(schema, |rule, key| {
        // An optional table is the first of two alternatives.
        let rule = rule.pointer("/anyOf/0").unwrap_or(rule);
        let table = match rule["$ref"].as_str() {
            Some(reference) => schema.pointer(reference.trim_start_matches('#'))?,
            None => rule,
        };
        table["properties"].get(key)
    })
}

/// Removes the file's own text from a syntax error or a remedy: an address may contain a password, and a key may have
/// been pasted anywhere.
fn without_values(mut problem: FileProblem) -> FileProblem {
    if problem.message.ends_with("' is not a valid value") {
        "this is not a valid value".clone_into(&mut problem.message);
    }
    if let Some(at) = problem.message.find(", at '") {
        problem.message.truncate(at);
    }
    if let Some(help) = &mut problem.help
        && let Some(at) = help.find(": \"").or_else(|| help.find(": [\""))
    {
        help.truncate(at);
    }
    problem
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problems(text: &str) -> String {
        let file = SettingsFile {
            path: "parlor.toml".into(),
            text: text.to_owned(),
        };
        let problems = file.problems(&KnownSettings::new().unwrap());
        problems.map(|all| all.to_string()).unwrap_or_default()
    }

    #[test]
    fn a_mistake_is_named_with_its_line_and_its_remedy() {
        for (text, parts) in [
            (
                "[limits]\ncost_per_person_day = \"0.25\"",
                ["parlor.toml:2:", "write 0.25 without quotes"],
            ),
            (
                "web = \"false\"",
                ["'web' must be true or false", "without quotes"],
            ),
            (
                "[limits]\nretention = \"30d\"",
                ["parlor.toml:2:", "move it above the first table"],
            ),
            (
                "body_bytes = 1",
                ["parlor.toml:1:", "move it below the line [limits]"],
            ),
            (
                "[llm]\ncontext_tokens_max = 4096",
                ["write 'llm_context_tokens_max'", "above the first table"],
            ),
            (
                "calls_per_day_max = 1",
                ["unknown setting", "did you mean 'llm_calls_per_day_max'?"],
            ),
            ("pacee = \"1s\"", ["'pacee'", "did you mean 'pace'?"]),
            (
                "sign_up = \"closd\"",
                ["'sign_up'", "did you mean 'closed'?"],
            ),
            ("\npace = \"soon\"", ["parlor.toml:2:", "is not a pace"]),
            ("llm_temperature = 3", ["parlor.toml:1:", "from 0"]),
            ("[issuer]\nurl = 1", ["parlor.toml:2:", "put it in quotes"]),
            ("[prices.m]\nin = 1", ["[prices.m]", "add the line out"]),
            ("limits = 1", ["parlor.toml:1:", "write the line [limits]"]),
            ("web = True", ["parlor.toml:1:", "in lower case"]),
            ("seed = 1\nseed = 2", ["parlor.toml:2:", "is there twice"]),
        ] {
            let said = problems(text);
            let has_all = parts.iter().all(|part| said.contains(part));
            assert!(has_all && said.lines().count() == 1, "{text}: {said}");
        }
    }

    #[test]
    fn a_valid_file_has_no_mistakes() {
        let text = "listen = 8001\nllm_temperature = 1\nwhen_watched = 'replay'\n[tuning]\n\
                    [issuer]\naudience = ['a']\n[prices]\n'gpt-4.1' = { in = 1, out = 0.5 }";
        assert_eq!(problems(text), "");
    }

    #[test]
    fn a_message_never_quotes_a_secret() {
        for text in [
            "store = postgres://ann:hunter2@db/parlor",
            "store = \"postgres://ann:hunter2@db/parlor",
            "store = \"postgres://ann:\"hunter2\"@db/parlor\"",
            "store = ['postgres://ann:hunter2@db/parlor']",
            "llm_keys = 'hunter2'",
            "api_key = hunter2",
            "api_key = 'hunter2'",
            "hunter2",
        ] {
            let said = problems(text);
            assert!(said.starts_with("parlor.toml:1:"), "{text}: {said}");
            assert!(!said.contains("hunter2"), "{text}: {said}");
        }
    }
}
