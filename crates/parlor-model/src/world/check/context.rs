//! What all checks of a world file share.

use super::Vocabulary;
use super::document::Document;
use super::findings::Findings;
use crate::spelling::shorten;
use crate::world::{DialectKind, DialectSpec};

pub(super) struct CheckContext<'a> {
    pub(super) document: &'a Document<'a>,
    pub(super) vocabulary: &'a Vocabulary,
    pub(super) read: &'a dyn Fn(&str) -> Result<Vec<u8>, String>,
    /// Names under `[dialects]`, including those of invalid dialects.
    pub(super) dialects: Vec<String>,
}

impl CheckContext<'_> {
    pub(super) fn at(&self, pointer: &str) -> usize {
        self.document.value_at(pointer)
    }

    /// Validates a model name, using the check of the `llm` dialect kind.
    pub(super) fn model(&self, model: Option<&str>, pointer: &str, findings: &mut Findings) {
        let kinds = &self.vocabulary.dialects;
        let asks = kinds.iter().find(|entry| entry.kind == DialectKind::Llm);
        let (Some(model), Some(entry)) = (model, asks) else {
            return;
        };
        let spec = DialectSpec {
            model: Some(model.to_owned()),
            ..DialectSpec::new(DialectKind::Llm)
        };
        for sentence in (entry.check)(&spec) {
            findings.add(self.at(pointer), || sentence.clone());
        }
    }
}

/// True for a relative path that stays below the directory it starts from, on every system. Any other is a
/// finding at `at`.
pub(super) fn check_inside(path: &str, at: usize, findings: &mut Findings) -> bool {
    let is_inside = !path.contains(['\\', ':'])
        && !path.chars().any(char::is_control)
        && path.split('/').all(|part| !part.is_empty() && part != "..");
    if !is_inside {
        let message = format!(
            "'{}' is not inside the directory of this file",
            shorten(path)
        );
        let help = "write a relative path without '..', with / between its parts";
        findings.add_with_help(at, message, help);
    }
    is_inside
}
