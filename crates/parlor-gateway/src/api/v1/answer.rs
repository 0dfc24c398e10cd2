//! Produces the next line of a talk for either of the two APIs, whole or streamed.

use super::access::Caller;
use super::cut::StopFilter;
use super::failure::completion_problem;
use super::form::FormFields;
use super::format::{AnswerFormat, AnswerHeader, FinalAnswer};
use super::help::Help;
use super::request::TalkRequest;
use super::stream::{AnswerStream, PIECES_MAX};
use super::{OpenAiState, models};
use crate::admission::release_slot;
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
use uuid::Uuid;

/// Answers a talk in the format that `make_format` provides.
pub(super) async fn answer<F: AnswerFormat>(
    state: &OpenAiState,
    Caller { viewer, allowance }: &Caller,
    mut request: TalkRequest,
    make_format: impl FnOnce(AnswerHeader) -> F,
) -> Result<Response, Problem> {
    let deadline = Instant::now() + MODEL_TIME_MAX;
    let (world, character) = models::find(state, viewer, &request.model)?;

    let options = &state.app.options;
    if let Some(account) = viewer.account() {
        admit_person(state, &world, account, &mut request).await?;
    }

    let is_story = world.is_story_with(std::slice::from_ref(&character), request.is_story);
    let mut help = Help::of(&world, is_story, &mut request.talk, &request.form);
    count_help(state, &world, &help).await;
    let is_unpaid = viewer.account().is_none() && !viewer.has_key();
    if is_unpaid && options.models.model_of(&world).is_some() {
        let admitted = allowance.admit_unpaid_answer().await;
        admitted.map_err(|refusal| help.ahead_of(refusal))?;
    }

    // Divide the request among the response's header, its filter for stop strings, and the question to the character.
    let header = AnswerHeader {
        id: (options.ids)(),
        created: options.clock.now().timestamp(),
        model: request.model,
    };
    let filter = StopFilter::new(request.stops.clone());
    // The usage and the tool calls are known only at the end of the model's reply.
    let needs_end = request.usage_in_stream || request.form.may_call_tools();
    let client = Arc::new(ClientParts {
        interludes: request.talk.interludes,
        form: request.form,
        stops: request.stops,
        reasoning_effort: request.reasoning_effort,
        seed: request.seed.map(u64::cast_signed),
        is_false_alarm: request.is_false_alarm,
        is_story: request.is_story,
    });

    let question = PendingQuestion {
        character: character.address().to_string(),
        completion: options.completion.clone(),
        request: CompletionRequest {
            id: header.id,
            world: world.name.clone(),
            character: character.slug.clone(),
            person: request.person,
            lines: request.talk.lines,
            note: request.talk.note,
            seed: request.seed,
            payer: viewer.account(),
            sampling: request.sampling,
            client: Some(client.clone()),
        },
        client,
        fields: request.fields,
        help: help.clone(),
    };

    let format = make_format(header);
    if !request.is_streamed {
        let no_pieces = None;
        let answer = question.ask(no_pieces).await?;
        help.note_answer(&answer);
        return Ok(whole_response(&answer, &format, filter, &help));
    }

    // Stream the answer while it is written, until it ends or the server shuts down.
    let (sender, pieces) = mpsc::channel(PIECES_MAX);
    let pending = question.ask(Some(sender)).boxed();
    let stream = AnswerStream::new(pending, pieces, format, help, deadline)
        .with_stop_filter(filter, needs_end)
        .begin()
        .await?;
    let shutdown = options.shutdown.clone().cancelled_owned();
    let body = stream.body().take_until(shutdown);
    Ok((EVENT_STREAM_HEADERS, Body::from_stream(body)).into_response())
}

/// Counts the request as one of the person's lines, which fails if they have reached their limit. If the request names
/// no person, it gets the name that they have chosen for their account.
async fn admit_person(
    state: &OpenAiState,
    world: &World,
    account: Uuid,
    request: &mut TalkRequest,
) -> Result<(), Problem> {
    if let Some(chat) = state.app.chat_in_use(world) {
        chat.count_line(account).await?;
    }
    if request.person.is_none() {
        let stored = state.app.options.store.account(AccountId(account)).await?;
        request.person = stored.and_then(|stored| stored.chosen_name());
    }
    Ok(())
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
        let listener = CompletionListener {
            pieces,
            on_prepared: Some(release_slot),
        };
        let error = match self.completion.answer(self.request, listener).await {
            Ok(answer) => return Ok(answer),
            Err(error) => error,
        };
        if let Some(fallback) = self.help.fallback_answer(&error, id) {
            return Ok(fallback);
        }
        let problem = completion_problem(error, &self.character, &self.client.form, self.fields);
        Err(self.help.added_to(problem))
    }
}

fn whole_response(
    answer: &CharacterAnswer,
    format: &impl AnswerFormat,
    mut filter: StopFilter,
    help: &Help,
) -> Response {
    let words = filter.feed(&answer.text) + &filter.finish();
    let end = FinalAnswer {
        text: &format!("{words}{}", help.suffix_for(&words)),
        answer,
        has_stopped: filter.has_stopped(),
        help_apart: help.separate_paragraph(),
    };
    Json(format.whole(&end)).into_response()
}
