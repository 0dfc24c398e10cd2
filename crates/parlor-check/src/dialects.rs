//! Checks the dialects and reads their files.

use super::cast::name_problem;
use super::context::CheckContext;
use parlor_model::files::json_schema::escape;
use parlor_model::text::spelling::{list, shorten, suggest};
use parlor_world::file::{DEFAULT_DIALECT, DIALECT_BYTES_MAX, DialectTable};
use parlor_world::{DialectKind, DialectSpec};
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum total size of a world's dialect files, in bytes.
const FILES_BYTES_MAX: usize = 256 << 20;

/// The names under `[dialects]`, sorted.
pub(super) fn names(json: &Value) -> Vec<String> {
    let tables = json.get("dialects").and_then(Value::as_object);
    let mut names: Vec<String> = tables.into_iter().flat_map(|t| t.keys().cloned()).collect();
    names.sort_unstable();
    names
}

/// Checks the dialects; a world without any gets the built-in one.
pub(super) fn check(
    context: &CheckContext<'_>,
    tables: &BTreeMap<String, DialectTable>,
) -> BTreeMap<String, DialectSpec> {
    if context.dialects.is_empty() {
        let built_in = DialectSpec {
            is_built_in: true,
            ..DialectSpec::new(DialectKind::Gibberish)
        };
        return BTreeMap::from([(DEFAULT_DIALECT.to_owned(), built_in)]);
    }

    let mut bytes_left = FILES_BYTES_MAX;
    let mut specs = BTreeMap::new();
    for (name, table) in tables {
        let dialect_check = DialectCheck {
            context,
            tables,
            name,
            table,
        };
        if let Some(spec) = dialect_check.check(&mut bytes_left) {
            specs.insert(name.clone(), spec);
        }
    }
    specs
}

/// One table under `[dialects]`.
struct DialectCheck<'a> {
    context: &'a CheckContext<'a>,
    tables: &'a BTreeMap<String, DialectTable>,
    name: &'a str,
    table: &'a DialectTable,
}

impl DialectCheck<'_> {
    fn at(&self, key: &str) -> String {
        format!("/dialects/{}/{key}", escape(self.name))
    }

    fn report(&self, key: &str, message: String) {
        self.context.report(&self.at(key), message);
    }

    /// Checks the dialect and returns it, or `None` if it has no kind. `bytes_left` is what remains of the limit for
    /// all dialect files together.
    fn check(&self, bytes_left: &mut usize) -> Option<DialectSpec> {
        if let Some(problem) = name_problem(self.name) {
            self.report("", format!("a dialect's name {problem}"));
        }
        self.check_fallback();
        let source = self.read_source(bytes_left);
        let spec = DialectSpec {
            kind: self.table.kind?,
            source,
            rules: self.table.rules.clone(),
            fallback: self.table.fallback.clone(),
            model: self.table.model.clone(),
            speaker: self.table.who.clone(),
            is_built_in: false,
        };
        let is_readable = self.table.file.is_none() || spec.source.is_some();
        self.check_kind(&spec, is_readable);
        Some(spec)
    }

    /// Checks that the kind exists and that the rules are valid for it. `is_readable` is false if the dialect's file
    /// couldn't be read, in which case the rules are not checked.
    fn check_kind(&self, spec: &DialectSpec, is_readable: bool) {
        let entries = &self.context.vocabulary.dialects;
        let Some(entry) = entries.iter().find(|entry| entry.kind == spec.kind) else {
            self.context.report_lazily(&self.at("kind"), || {
                let kinds = list(entries.iter().map(|entry| kind_name(entry.kind)));
                let kind = kind_name(spec.kind);
                let message = format!("this program has no dialects of kind '{kind}'");
                let help = (!kinds.is_empty()).then(|| format!("it has {kinds}"));
                (message, help)
            });
            return;
        };

        if !is_readable || self.context.is_full() {
            return;
        }
        // Problems are reported at the key that holds the dialect's content.
        let key = if self.table.file.is_some() {
            "file"
        } else if self.table.rules.is_some() || self.table.model.is_none() {
            "rules"
        } else {
            "model"
        };
        let file = self.table.file.as_deref();
        let in_file = file.map_or_else(String::new, |file| format!(" in '{}'", shorten(file)));
        for sentence in (entry.check)(spec) {
            self.report(
                key,
                format!("dialect '{}'{in_file}: {sentence}", shorten(self.name)),
            );
        }
    }

    fn check_fallback(&self) {
        let Some(fallback) = &self.table.fallback else {
            if self.table.kind == Some(DialectKind::Llm) {
                let name = shorten(self.name);
                let message = format!("dialect '{name}' of kind 'llm' needs a fallback");
                let help = "add fallback = \"..\" with the name of a dialect that can't fail";
                self.context
                    .report_with_help(&self.at("kind"), message, help);
            }
            return;
        };

        let problem = if fallback == self.name {
            "is the dialect itself"
        } else if self.context.dialects.binary_search(fallback).is_err() {
            "does not exist"
        } else if self.tables.get(fallback).is_some_and(is_model) {
            "is of kind 'llm' and may fail as well"
        } else {
            return;
        };

        self.context.report_lazily(&self.at("fallback"), || {
            let others = self
                .tables
                .iter()
                .filter(|(_, table)| !is_model(table))
                .map(|(name, _)| name.as_str())
                .filter(|name| *name != self.name);
            let message = format!("the fallback '{}' {problem}", shorten(fallback));
            let help = suggest(fallback, "possible fallbacks", others);
            (message, help)
        });
    }

    /// The contents of the dialect's file.
    fn read_source(&self, bytes_left: &mut usize) -> Option<Arc<[u8]>> {
        let path = self.table.file.as_deref()?;
        if self.table.rules.is_some() {
            let message = format!("dialect '{}' has both a file and rules", shorten(self.name));
            self.context
                .report_with_help(&self.at("rules"), message, "keep one of them");
        }
        let path = &self.context.path_inside(path, &self.at("file"))?;
        if self.context.is_full() {
            return None;
        }

        let problem = match (self.context.read)(path) {
            Ok(bytes) if bytes.len() <= DIALECT_BYTES_MAX.min(*bytes_left) => {
                *bytes_left -= bytes.len();
                return Some(bytes.into());
            }
            Ok(_) => format!(
                "is too large: a dialect's file has at most {} MiB, and all of them {} MiB",
                DIALECT_BYTES_MAX >> 20,
                FILES_BYTES_MAX >> 20
            ),
            Err(reason) => format!("can't be read: {reason}"),
        };
        self.report("file", format!("'{}' {problem}", shorten(path)));
        None
    }
}

fn is_model(table: &DialectTable) -> bool {
    table.kind == Some(DialectKind::Llm)
}

fn kind_name(kind: DialectKind) -> &'static str {
    match kind {
        DialectKind::Gibberish => "gibberish",
        DialectKind::Markov => "markov",
        DialectKind::Grammar => "grammar",
        DialectKind::Template => "template",
        DialectKind::Replay => "replay",
        DialectKind::Llm => "llm",
    }
}
