//! Asks for a complete text, such as a summary, a decision or an answer in an experiment.

use super::{Call, ModelAnswer, ReplyReader};
use crate::clean::without_reasoning;
use crate::model::{
    CallRank, Completion, Model, ModelError, ModelRequest, PromptTurn, ReplySink, TurnRole,
    Unwatched,
};
use crate::prompt::PromptLimits;

/// How many characters of an unusable reply are shown back to the model.
const SHOWN_CHARS_MAX: usize = 2_000;

impl Call<'_> {
    /// Asks for a text and passes it to `read` without the model's reasoning. If `read` returns an error, the model is
    /// told about it and asked once more.
    ///
    /// # Errors
    /// The model failed, or neither of its replies could be used.
    pub async fn text<T>(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        read: impl FnMut(&str) -> Result<T, String> + Send,
    ) -> Result<ModelAnswer<T>, ModelError> {
        let reader = TextReader {
            read,
            correction: Vec::new(),
            sink: (self.rank != CallRank::Person).then_some(Unwatched),
        };
        self.ask(prompt, reader).await
    }
}

struct TextReader<F> {
    read: F,
    /// The last reply, and what was wrong with it.
    correction: Vec<PromptTurn>,
    /// If this is set, the reply is streamed although nobody reads the pieces. Background calls need that, because only
    /// a stream shows the queue that the server is working, and on how many calls at once.
    sink: Option<Unwatched>,
}

impl<T, F: FnMut(&str) -> Result<T, String> + Send> ReplyReader for TextReader<F> {
    type Value = T;

    fn add_correction(&self, request: &mut ModelRequest) {
        request.turns.extend_from_slice(&self.correction);
    }

    fn begin(&mut self, _: &dyn Model) -> Option<&mut dyn ReplySink> {
        Some(self.sink.as_mut()?)
    }

    fn read(&mut self, reply: &Completion) -> Result<T, String> {
        let answer = without_reasoning(&reply.text);
        let text = answer.trim();
        (self.read)(text).map_err(|problem| {
            // Providers refuse an empty turn.
            let quoted_reply = if text.is_empty() {
                "…".to_owned()
            } else {
                text.chars().take(SHOWN_CHARS_MAX).collect()
            };
            let instruction = format!(
                "That can't be used: {problem}. Answer again, in the form that was asked for."
            );
            self.correction = vec![
                PromptTurn::new(TurnRole::Assistant, quoted_reply),
                PromptTurn::new(TurnRole::User, instruction),
            ];
            format!("gave an unusable answer twice: {problem}")
        })
    }
}
