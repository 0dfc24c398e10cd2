//! Tracks which models can be offered tools.

use crate::llm::model::{Model, ModelError, ModelFault};
use parking_lot::Mutex;
use std::collections::HashMap;

/// After this many answers in a row whose tools were rejected, a model is not offered tools again.
const REJECTIONS_MAX: u32 = 3;
/// Words with which providers say that a model or a server never takes tools. Other rejections may be about a single
/// call that the model got wrong.
const LASTING_WORDS: [&str; 3] = ["support", "--jinja", "--enable-auto-tool-choice"];

/// For each model, how many of its latest answers in a row had their tools rejected.
#[derive(Default)]
pub(in crate::llm) struct ToolSupport(Mutex<HashMap<String, u32>>);

impl ToolSupport {
    pub(in crate::llm) async fn takes_tools(&self, model: &dyn Model) -> bool {
        // A server describes its tools along with its context.
        model.context_tokens().await;
        let rejections = self.0.lock().get(model.name()).copied().unwrap_or(0);
        rejections < REJECTIONS_MAX && !model.habits().ignores_tools
    }

    pub(in crate::llm) fn note_success(&self, model: &dyn Model) {
        self.0.lock().remove(model.name());
    }

    /// Call this when an answer has failed with tools, and then succeeded without them.
    pub(in crate::llm) fn note_failure(&self, model: &dyn Model, error: &ModelError) {
        if error.kind != ModelFault::BadRequest {
            return;
        }
        let said = error.provider_said.as_deref().unwrap_or_default();
        let is_lasting = LASTING_WORDS.iter().any(|word| said.contains(word));

        let mut models = self.0.lock();
        let rejections = models.entry(model.name().to_owned()).or_default();
        *rejections += if is_lasting { REJECTIONS_MAX } else { 1 };
    }
}
