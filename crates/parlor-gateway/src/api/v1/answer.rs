//! Produces the next line of a talk for either of the two APIs, whole or streamed.

use super::cut::StopFilter;
use super::failure::failed;
use super::form::FormFields;
use super::format::{AnswerFormat, AnswerHeader, FinalAnswer};
use super::help::Help;
use super::request::TalkRequest;
use super::stream::{AnswerStream, PIECES_MAX};
use super::{OpenAiState, models};
use crate::access::Viewer;
use crate::api::events::EVENT_STREAM_HEADERS;
use crate::limits::MODEL_TIME_MAX;
use crate::problem::Problem;
use axum::Json;
use axum::body::Body;
use axum::response::{IntoResponse, Response};
use futures::{FutureExt, StreamExt};
use parlor_model::AccountId;
use parlor_model::generation::client::ClientParts;
use parlor_services::completion::{
    CharacterAnswer, CharacterCompletion, CompletionListener, CompletionRequest,
};
use parlor_telemetry::count_crisis_help;
use parlor_world::World;
use std::sync::Arc;
use tokio::sync::mpsc;
use tokio::time::Instant;

/// Answers a talk in the format that `format` provides.
pub(super) async fn answer<F: AnswerFormat>(
    state: &OpenAiState,
    viewer: &Viewer,
    mut sent: TalkRequest,
    format: impl FnOnce(AnswerHeader) -> F,
) -> Result<Response, Problem> {
    let deadline = Instant::now() + MODEL_TIME_MAX;
    let (world, character) = models::find(state, viewer, &sent.model)?;

    let options = &state.app.options;
    if let Some(account) = viewer.account() {
        if let Some(chat) = state.app.chat_in_use(&world) {
            chat.count_line(account).await?;
        }
        if sent.person.is_none() {
            let account = options.store.account(AccountId(account)).await?;
            sent.person = account.and_then(|account| account.called());
        }
    }

    let is_story = world.is_story_with(std::slice::from_ref(&character), sent.is_story);
    let mut help = Help::of(&world, is_story, &mut sent.talk, &sent.form);
    count_help(state, &world, &help).await;

    let header = AnswerHeader {
        id: (options.ids)(),
        created: options.clock.now().timestamp(),
        model: sent.model,
    };
    let filter = StopFilter::new(sent.stops.clone());
    // The usage and the tool calls are known only at the end of the model's reply.
    let needs_end = sent.usage_in_stream || sent.form.may_call();
    let client = Arc::new(ClientParts {
        interludes: sent.talk.interludes,
        form: sent.form,
        stops: sent.stops,
        reasoning_effort: sent.reasoning_effort,
        seed: sent.seed.map(u64::cast_signed),
        is_false_alarm: sent.is_false_alarm,
        is_story: sent.is_story,
        refuses_fallback: !options.v1_fallback,
    });

    let question = PendingQuestion {
        character: character.address().to_string(),
        completion: options.completion.clone(),
        request: CompletionRequest {
            id: header.id,
            world: world.name.clone(),
            character: character.slug.clone(),
            person: sent.person,
            lines: sent.talk.lines,
            note: sent.talk.note,
            seed: sent.seed,
            payer: viewer.account(),
            sampling: sent.sampling,
            client: Some(client.clone()),
        },
        client,
        fields: sent.fields,
        help: help.clone(),
    };

    let format = format(header);
    if !sent.stream {
        let answer = question.ask(None).await?;
        help.note_answer(&answer);
        return Ok(whole(&answer, &format, filter, &help));
    }

    let (sender, pieces) = mpsc::channel(PIECES_MAX);
    let pending = question.ask(Some(sender)).boxed();
    let stream = AnswerStream::new(pending, pieces, format, help, deadline)
        .stopped_by(filter, needs_end)
        .begin()
        .await?;
    let shutdown = options.shutdown.clone().cancelled_owned();
    let body = stream.body().take_until(shutdown);
    Ok((EVENT_STREAM_HEADERS, Body::from_stream(body)).into_response())
}

async fn count_help(state: &OpenAiState, world: &World, help: &Help) {
    let options = &state.app.options;
    if help.paragraph.is_some() {
        let day = options.clock.now().date_naive();
        if let Err(error) = count_crisis_help(&*options.store, &world.name, day).await {
            tracing::warn!(%error, world.name = %world.name, "shown help was not counted");
        }
    }
}

/// A request, and what is needed to tell the caller why it failed.
struct PendingQuestion {
    /// The slug by which the caller knows the character.
    character: String,
    completion: Arc<dyn CharacterCompletion>,
    request: CompletionRequest,
    client: Arc<ClientParts>,
    fields: FormFields,
    help: Help,
}

impl PendingQuestion {
    async fn ask(self, pieces: Option<mpsc::Sender<String>>) -> Result<CharacterAnswer, Problem> {
        let id = self.request.id;
        let listener = CompletionListener { pieces };
        let error = match self.completion.answer(self.request, listener).await {
            Ok(answer) => return Ok(answer),
            Err(error) => error,
        };
        self.help.answer_for(&error, id).ok_or_else(|| {
            self.help.added_to(failed(
                error,
                &self.character,
                &self.client.form,
                self.fields,
            ))
        })
    }
}

fn whole(
    answer: &CharacterAnswer,
    format: &impl AnswerFormat,
    mut filter: StopFilter,
    help: &Help,
) -> Response {
    let words = filter.take(&answer.text) + &filter.finish();
    let end = FinalAnswer {
        text: &format!("{words}{}", help.after(&words)),
        answer,
        has_stopped: filter.has_stopped(),
        help_apart: help.apart(),
    };
    Json(format.whole(&end)).into_response()
}
