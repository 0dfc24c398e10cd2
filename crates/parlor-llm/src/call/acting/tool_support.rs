//! Tracks which models can be offered tools.

use crate::model::{Model, ModelError, ModelFault};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// After this many answers in a row whose tools were rejected, a model is not offered tools for a while.
const REJECTIONS_MAX: u32 = 3;
const PAUSE: Duration = Duration::from_secs(600);
/// Words with which providers say that a model or a server never takes tools. Other rejections may be about a single
/// call that the model got wrong.
const LASTING_WORDS: [&str; 3] = ["support", "--jinja", "--enable-auto-tool-choice"];
/// The code with which Groq rejects a call that the model got wrong. It shows that tools are supported.
const BAD_CALL_CODE: &str = "tool_use_failed";

/// For each model, how many of its latest answers in a row had their tools rejected, and when the last one was.
#[derive(Default)]
pub(crate) struct ToolSupport(Mutex<HashMap<String, (u32, Instant)>>);

impl ToolSupport {
    pub(crate) fn takes_tools(&self, model: &dyn Model) -> bool {
        let rejections = self.0.lock().get(model.name()).copied();
        let is_paused = rejections.is_some_and(|(count, rejected_at)| {
            count >= REJECTIONS_MAX && rejected_at.elapsed() < PAUSE
        });
        !is_paused && !model.habits().ignores_tools
    }

    /// True if the error says that the model or its server never takes tools, rather than objecting to a certain one.
    pub(crate) fn is_tool_support_missing(error: &ModelError) -> bool {
        let message = error.provider_said.as_deref().unwrap_or_default();
        error.kind == ModelFault::BadRequest
            && LASTING_WORDS.iter().any(|word| message.contains(word))
            && !message.to_lowercase().contains("schema")
    }

    pub(crate) fn note_success(&self, model: &dyn Model) {
        self.0.lock().remove(model.name());
    }

    /// Call this when an answer has failed with tools, and then succeeded without them.
    pub(crate) fn note_failure(&self, model: &dyn Model, error: &ModelError) {
        if error.kind != ModelFault::BadRequest || error.message.contains(BAD_CALL_CODE) {
            return;
        }

        let mut models = self.0.lock();
        let earlier_count = models.get(model.name()).map_or(0, |(count, _)| *count);
        let count = if Self::is_tool_support_missing(error) {
            REJECTIONS_MAX
        } else {
            REJECTIONS_MAX.min(earlier_count + 1)
        };
        models.insert(model.name().to_owned(), (count, Instant::now()));
    }
}
