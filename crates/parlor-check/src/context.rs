//! The state that all checks of a world file share. A check gives the location of a problem (`at`)
//! as a JSON pointer. If the pointer names a missing value, the innermost table around it is used.

use super::document::{BACKSLASH_HELP, Document};
use super::findings::{Diagnosis, Findings};
use parlor_model::text::spelling::{shorten, suggest};
use parlor_world::vocabulary::Vocabulary;
use parlor_world::{DialectKind, DialectSpec};
use std::cell::{Cell, RefCell};

pub(super) struct CheckContext<'a> {
    pub(super) document: &'a Document<'a>,
    pub(super) vocabulary: &'a Vocabulary,
    /// Reads a file that the world file refers to, given its relative path.
    pub(super) read: &'a dyn Fn(&str) -> Result<Vec<u8>, String>,
    /// Names under `[dialects]`, including those of invalid dialects.
    pub(super) dialects: Vec<String>,
    /// True if the file sets `[world] access` explicitly.
    pub(super) is_access_written: bool,
    /// The total size of the cards and lorebooks read so far.
    pub(super) card_bytes: Cell<usize>,
    pub(super) findings: RefCell<Findings>,
}

impl CheckContext<'_> {
    pub(super) fn report(&self, at: &str, message: impl Into<String>) {
        self.report_lazily(at, || Diagnosis::new(message, None));
    }

    pub(super) fn report_with_help(&self, at: &str, message: impl Into<String>, help: &str) {
        self.report_lazily(at, || Diagnosis::new(message, help.to_owned()));
    }

    /// Reports a problem whose remedy is costly to compute; see [`Findings::add`].
    pub(super) fn report_lazily<D: Into<Diagnosis>>(&self, at: &str, diagnose: impl FnOnce() -> D) {
        let offset = self.document.value_at(at);
        self.findings.borrow_mut().add(offset, diagnose);
    }

    /// True if further problems would only be counted.
    pub(super) fn is_full(&self) -> bool {
        self.findings.borrow().is_full()
    }

    /// True if the world has this dialect. Otherwise reports it, with the advice to leave `setting` out.
    pub(super) fn check_dialect_exists(&self, name: &str, at: &str, setting: &str) -> bool {
        let names = self.dialects.iter().map(String::as_str);
        let found = self.dialects.binary_search_by_key(&name, String::as_str);
        if found.is_err() {
            self.report_lazily(at, || {
                let short = shorten(name);
                let help = suggest(name, "the dialects", names)
                    .unwrap_or_else(|| format!("add [dialects.{short}], or leave {setting} out"));
                (format!("there is no dialect '{short}'"), help)
            });
        }
        found.is_ok()
    }

    /// Validates a model name, using the check of the `llm` dialect kind.
    pub(super) fn check_model(&self, model: Option<&str>, at: &str) {
        let kinds = &self.vocabulary.dialects;
        let llm = kinds.iter().find(|entry| entry.kind == DialectKind::Llm);
        let (Some(model), Some(entry)) = (model, llm) else {
            return;
        };
        let spec = DialectSpec {
            model: Some(model.to_owned()),
            ..DialectSpec::new(DialectKind::Llm)
        };
        for sentence in (entry.check)(&spec) {
            self.report(at, sentence);
        }
    }

    /// Returns a relative path in its plain form if it stays below the directory it starts from, on every system. Any
    /// other is reported.
    pub(super) fn path_inside(&self, written_path: &str, at: &str) -> Option<String> {
        let path = with_slashes(written_path);
        let is_inside =
            !path.contains(':') && path.split('/').all(|part| !part.is_empty() && part != "..");
        let help = if path.chars().any(char::is_control) {
            BACKSLASH_HELP
        } else if is_inside {
            return Some(path);
        } else {
            "write a relative path without '..', with / between its parts"
        };

        let message = format!(
            "'{}' is not inside the directory of this file",
            shorten(written_path)
        );
        self.report_with_help(at, message, help);
        None
    }
}

/// A path from a world file with `/` between its parts. On every system, the file may have `\` there instead.
pub fn with_slashes(path: &str) -> String {
    path.strip_prefix(".\\").unwrap_or(path).replace('\\', "/")
}
