//! The same check for other hand-written TOML files: each is validated against its JSON Schema, and the caller then
//! reports the problems that a schema can't express.

use super::document::Document;
use super::findings::{Diagnosis, Findings};
use super::schema;
use super::shape::{self, Extent};
use parlor_model::files::file_problem::FileProblems;
use schemars::{JsonSchema, schema_for};
use serde_json::Value;

/// A parsed file that records each value's source position.
pub struct LocatedFile<'s> {
    source: &'s str,
    document: Option<Document<'s>>,
    json: Value,
    findings: Findings,
}

impl<'s> LocatedFile<'s> {
    /// Parses a file and reports its violations of `schema`.
    pub fn read(source: &'s str, schema: &Value) -> Self {
        let mut findings = Findings::default();
        let document = Document::parse(source, &mut findings);
        let mut json = Value::Null;
        if let Some(document) = &document {
            json = document.to_json(&mut findings);
            let syntax_errors = findings.len();
            let extent = Extent::after(syntax_errors);
            shape::check(document, &mut json, schema, extent, &mut findings);
            findings.drop_echoes(source, syntax_errors);
        }
        Self {
            source,
            document,
            json,
            findings,
        }
    }

    /// The file's content as JSON, without the invalid parts.
    pub fn json(&self) -> &Value {
        &self.json
    }

    pub fn into_json(self) -> Value {
        self.json
    }

    pub fn is_good(&self) -> bool {
        self.findings.is_empty()
    }

    /// Reports a problem at the value that a JSON pointer names, or at the innermost table around it.
    pub fn blame(&mut self, pointer: &str, message: impl Into<String>, help: Option<String>) {
        let at = self
            .document
            .as_ref()
            .map_or(0, |document| document.value_at(pointer));
        self.findings.add(at, || Diagnosis::new(message, help));
    }

    /// The problems that the file would have if it contained `json`, each as a message and its help.
    pub fn problems_with(&self, mut json: Value, schema: &Value) -> Vec<(String, Option<String>)> {
        let Some(document) = &self.document else {
            return Vec::new();
        };
        let mut findings = Findings::default();
        shape::check(document, &mut json, schema, Extent::Whole, &mut findings);
        let problems = findings.into_problems(self.source, "");
        problems
            .into_iter()
            .map(|problem| (problem.message, problem.help))
            .collect()
    }

    /// Everything that is wrong. `file` is the file's name for messages.
    pub fn into_problems(self, file: &str) -> FileProblems {
        FileProblems(self.findings.into_problems(self.source, file))
    }
}

/// The JSON Schema (draft 2020-12) of a file that is read as a `T`, tidied for editors.
pub fn schema_of<T: JsonSchema>() -> Value {
    let mut schema = schema_for!(T).to_value();
    schema::tidy(&mut schema);
    schema
}
