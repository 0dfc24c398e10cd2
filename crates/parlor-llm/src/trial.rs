//! Tests a model, for the operator.

use super::clean::{Speakers, Stream};
use super::draft::LineDraft;
use super::model::{Model, ModelError, ModelRequest, PromptTurn, TurnRole};
use super::prompt::PromptLimits;
use super::repeats::SaidBefore;
use parlor_world::World;
use std::sync::Arc;

const TRIAL_CALLS_MAX: u32 = 4;

/// Asks for one word, streamed and with the settings used for the lines of `world`. Asks again if the reply shows
/// that later requests will use different settings. Returns the word, if the reply has one. Unlike a
/// [`Call`](super::call::Call), it does not ask again for a better reply, which would hide what the model does.
///
/// # Errors
/// Fails if requests for lines would fail too.
pub async fn try_out(
    model: &dyn Model,
    world: &World,
    configured_context: u32,
) -> Result<Option<String>, ModelError> {
    let limits = PromptLimits::from(&world.llm);
    let mut request = ModelRequest {
        system: "Reply with one word.".to_owned(),
        turns: vec![PromptTurn::new(TurnRole::User, "Hello!")],
        tokens_out_max: limits.reply_tokens_max,
        sampling: world.llm.sampling(),
        configured_context,
        ..ModelRequest::default()
    };
    let speakers = Speakers::new("Parlor", &Arc::default(), []);
    let earlier_lines = SaidBefore::default();

    let mut calls = 0;
    loop {
        let chars_max = limits.line_chars_max as usize;
        let stream = Stream::new(&speakers, chars_max, model.habits().thinks_aloud);
        let mut draft = LineDraft::new(stream, &earlier_lines, None);
        request.reasoning_budget = model.habits().reasoning_budgets.of(request.kind);
        let result = model.complete(&request, Some(&mut draft)).await;

        calls += 1;
        let would_differ = match &result {
            Ok(_) => model.habits().has_untried_settings,
            Err(error) => error.next_reasoning_budget.is_some(),
        };
        if calls == TRIAL_CALLS_MAX || !would_differ {
            return Ok(draft.finish(&result?));
        }
    }
}
