//! Produces the next line of a talk for either of the two APIs, whole or streamed.

use super::cut::{FinishReason, StopFilter};
use super::failure::failed;
use super::format::{AnswerFormat, AnswerHeader, FinalAnswer};
use super::help::Help;
use super::request::TalkRequest;
use super::stream::AnswerStream;
use super::{CHAT_TIME_MAX, OpenAiState, models};
use crate::access::Viewer;
use crate::api::events::EVENT_STREAM_HEADERS;
use crate::problem::Problem;
use axum::Json;
use axum::body::Body;
use axum::response::{IntoResponse, Response};
use futures::StreamExt;
use parlor_model::AccountId;
use parlor_ports::completion::{CharacterAnswer, CompletionListener, CompletionRequest};
use parlor_ports::usage::count_crisis_help;
use tokio::time::Instant;

/// Answers a talk in the format that `format` provides.
pub(super) async fn answer<F: AnswerFormat>(
    state: &OpenAiState,
    viewer: &Viewer,
    mut talk: TalkRequest,
    format: impl FnOnce(AnswerHeader) -> F,
) -> Result<Response, Problem> {
    let deadline = Instant::now() + CHAT_TIME_MAX;
    let (world, character) = models::find(state, viewer, &talk.model)?;
    let options = &state.app.options;
    if let Some(account) = viewer.account() {
        if let Some(chat) = state.app.chat_in_use() {
            chat.count_line(account).await?;
        }
        if talk.person.is_none() {
            let account = options.store.account(AccountId(account)).await?;
            talk.person = account.and_then(|account| account.called());
        }
    }
    let help = Help::of(&world, &mut talk.lines);
    if help.paragraph.is_some() {
        let day = options.clock.now().date_naive();
        if let Err(error) = count_crisis_help(&*options.store, &world.name, day).await {
            tracing::warn!(%error, world.name = %world.name, "shown help was not counted");
        }
    }
    let header = AnswerHeader {
        id: (options.ids)(),
        created: options.clock.now().timestamp(),
        model: talk.model,
    };
    let filter = StopFilter::new(talk.stops, talk.tokens_max);
    let request = CompletionRequest {
        id: header.id,
        world: world.name.clone(),
        character: character.slug.clone(),
        person: talk.person,
        lines: talk.lines,
        note: talk.note,
        seed: talk.seed,
        payer: viewer.account(),
        sampling: parlor_model::Sampling::default(),
        client: None,
    };
    let format = format(header);
    if !talk.stream {
        let (id, listener) = (request.id, CompletionListener::default());
        let answer = options.completion.answer(request, listener).await;
        let answer = answer.or_else(|error| help.answer_for(&error, id).ok_or(error));
        return Ok(whole(&answer.map_err(failed)?, &format, filter, &help));
    }
    let completion = options.completion.clone();
    let stream = AnswerStream::begin(completion, request, format, filter, help, deadline).await?;
    let shutdown = options.shutdown.clone().cancelled_owned();
    let body = stream.body().take_until(shutdown);
    Ok((EVENT_STREAM_HEADERS, Body::from_stream(body)).into_response())
}

fn whole(
    answer: &CharacterAnswer,
    format: &impl AnswerFormat,
    mut filter: StopFilter,
    help: &Help,
) -> Response {
    filter.take(&answer.text);
    filter.finish();
    let shown = filter.shown().to_owned() + help.paragraph.as_deref().unwrap_or_default();
    let end = FinalAnswer {
        text: &shown,
        finish: filter.ended().unwrap_or(FinishReason::Stop),
        tokens_in: answer.tokens.read,
        fallback: answer.fallback,
    };
    Json(format.whole(&end)).into_response()
}
