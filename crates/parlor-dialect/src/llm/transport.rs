//! One attempt: sends a request through the `genai` crate and reads the reply.
//!
//! The crate builds the providers' request bodies and parses their replies. The address, key, timeouts, limits and
//! choice of settings are handled here.

use super::http::ClientBuildError;
use super::model::{ModelError, ModelFault, ModelRequest, ReplySink, ThinksAloud, reborrowed};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use chrono::{DateTime, Utc};
use futures::{FutureExt, StreamExt};
use genai::ServiceTarget;
use genai::chat::{ChatResponse, ChatStreamEvent, StopReason, StreamEnd, Usage};
use parking_lot::Mutex;
use reqwest::header::CONTENT_TYPE;
use tracing::instrument::WithSubscriber;
use tracing::subscriber::NoSubscriber;

use super::clean::{is_all_thought, thoughts_of};
use super::context::ReportedContext;
use super::fault::{self, ErrorContext};
use super::frames::{StreamState, StreamTimeout};
use super::http;
use super::keys::ProviderKey;
use super::ollama;
use super::options::ClientOptions;
use super::settings::{AcceptedSettings, RequestSetting};
use super::spec::{NamedModel, Provider};
use super::tokens::estimate;
use super::wire;

/// The content type of a request's body.
const JSON: &str = "application/json";

/// The result of a successful attempt.
pub(super) struct Reply {
    pub(super) text: String,
    /// The reply was truncated by the token limit.
    pub(super) is_cut: bool,
    /// Tokens read and written, if the provider reports them.
    pub(super) tokens_in: Option<u64>,
    pub(super) tokens_out: Option<u64>,
}

impl Reply {
    /// An estimate of the output tokens that are not in the text.
    fn thought_tokens(&self) -> u64 {
        let said = estimate(&self.text) as u64;
        self.tokens_out.unwrap_or_default().saturating_sub(said)
    }
}

/// Why an attempt failed.
pub(super) struct AttemptError {
    pub(super) error: ModelError,
    pub(super) next: NextAttempt,
}

impl From<ModelError> for AttemptError {
    fn from(error: ModelError) -> Self {
        let next = NextAttempt::AsUsual;
        Self { error, next }
    }
}

/// What a failed attempt means for the next one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NextAttempt {
    /// Depends on the kind of error.
    AsUsual,
    /// Retry immediately, without a setting that the provider refused. The refused request was not processed or
    /// charged.
    WithoutSetting,
    /// Retry immediately, with a higher token limit.
    WithRoom,
    /// Don't retry: it would fail again and cost as much.
    Never,
}

/// A failure, and what it reveals about the model.
struct Miss {
    error: ModelError,
    sign: Option<Sign>,
}

enum Sign {
    /// What the provider says is wrong with the request.
    Complaint(String),
    /// The tokens ran out before anything was said.
    RanOut,
    /// A streamed response had no events.
    NoEvents,
}

impl From<ModelError> for Miss {
    fn from(error: ModelError) -> Self {
        Self { error, sign: None }
    }
}

impl Miss {
    fn with(error: ModelError, sign: Sign) -> Self {
        Self {
            error,
            sign: Some(sign),
        }
    }

    fn of(error: &genai::Error, asked: &ErrorContext<'_>) -> Self {
        let told = asked.fault(error);
        let complaint = fault::complaint(error).filter(|_| told.kind == ModelFault::BadRequest);
        Self {
            error: told,
            sign: complaint.map(Sign::Complaint),
        }
    }
}

/// The connection to one model.
pub(super) struct Transport {
    model: NamedModel,
    name: String,
    host: String,
    key: Option<ProviderKey>,
    http: reqwest::Client,
    genai: genai::Client,
    plain: ServiceTarget,
    streamed: ServiceTarget,
    accepted: Mutex<AcceptedSettings>,
    context: ReportedContext,
    options: ClientOptions,
}

impl Transport {
    pub(super) fn new(
        model: NamedModel,
        key: Option<&ProviderKey>,
        options: &ClientOptions,
    ) -> Result<Self, ClientBuildError> {
        let http = http::client(&model, key, options)?;
        let genai = genai::Client::builder()
            .with_reqwest(http.clone())
            .build()
            .map_err(|error| ClientBuildError::Http(error.to_string()))?;
        let (plain, streamed) = wire::addresses(&model);
        Ok(Self {
            name: model.name(),
            host: model.host(),
            key: key.cloned(),
            http,
            genai,
            plain: wire::target(&model, plain),
            streamed: wire::target(&model, streamed),
            accepted: Mutex::default(),
            context: ReportedContext::default(),
            options: options.clone(),
            model,
        })
    }

    /// Provider and model.
    pub(super) fn name(&self) -> &str {
        &self.name
    }

    /// The model, as the provider knows it.
    pub(super) fn model(&self) -> &str {
        self.model.model()
    }

    pub(super) fn provider(&self) -> Provider {
        self.model.provider()
    }

    /// How many tokens the model can read and write in one call, if its provider reports that.
    pub(super) async fn context_tokens(&self) -> Option<u32> {
        self.context.of(&self.model, &self.http).await
    }

    /// The settings that the provider has refused so far.
    pub(super) fn refused_settings(&self) -> Vec<&'static str> {
        self.accepted.lock().refused(self.provider())
    }

    /// True if the next request includes a setting that no earlier request had.
    pub(super) fn has_untried_settings(&self) -> bool {
        self.accepted.lock().has_untried()
    }

    /// Whether the model's replies may start with reasoning.
    pub(super) fn thinks_aloud(&self) -> ThinksAloud {
        let at_home = self.model.url().is_none() && self.provider() != Provider::Ollama;
        self.accepted.lock().thinks_aloud(at_home)
    }

    /// Sends one request, bounded by the attempt timeout and by the call's remaining time `left`. The library runs
    /// without a tracing subscriber, because it would log replies. A panic in it counts as an unreadable reply.
    pub(super) async fn send(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
        left: Duration,
        now: DateTime<Utc>,
    ) -> Result<Reply, AttemptError> {
        let asked = self.asked(now);
        let wants_stream = sink.is_some();
        let settings = self
            .accepted
            .lock()
            .choose(request, &self.model, wants_stream);
        // A stream enforces its own timeouts for the first piece and between pieces.
        let time_max = if request.is_long && settings.contains(&RequestSetting::Stream) {
            left
        } else {
            self.options.timeout.min(left)
        };
        let attempt = async {
            if self.provider() == Provider::Ollama {
                return self.ask_ollama(request, &settings, sink, &asked).await;
            }
            let Some(sink) = sink else {
                return self.ask(request, &settings, &asked).await;
            };
            if settings.contains(&RequestSetting::Stream) {
                return self.stream(request, &settings, sink, &asked).await;
            }
            let reply = self.ask(request, &settings, &asked).await?;
            // The reply is already complete, so a request to stop changes nothing.
            let _ = sink.take(&reply.text);
            Ok(reply)
        };
        let guarded = AssertUnwindSafe(attempt)
            .catch_unwind()
            .with_subscriber(NoSubscriber::default());
        let reply = match tokio::time::timeout(time_max, guarded).await {
            Ok(Ok(reply)) => reply,
            Ok(Err(_)) => {
                let what = "sent a reply that can't be read";
                Err(asked.error(ModelFault::Garbage, what).into())
            }
            Err(_) => Err(asked
                .error(ModelFault::Timeout, "did not answer in time")
                .into()),
        };
        self.learn(reply, &settings)
    }

    /// Records what an attempt with these settings reveals about the model.
    fn learn(
        &self,
        reply: Result<Reply, Miss>,
        settings: &[RequestSetting],
    ) -> Result<Reply, AttemptError> {
        let mut accepted = self.accepted.lock();
        let miss = match reply {
            Ok(reply) => {
                accepted.wrote(thoughts_of(&reply.text));
                accepted.answered(settings, reply.thought_tokens());
                return Ok(reply);
            }
            Err(miss) => miss,
        };
        let provider = self.provider();
        let next = match miss.sign {
            Some(Sign::Complaint(complaint)) => {
                match accepted.refuse(&complaint, settings, provider) {
                    Some(refused) => {
                        let setting = refused.name(provider);
                        tracing::info!(
                            model = self.name,
                            setting,
                            "the model refuses a setting, which is left out from now on"
                        );
                        NextAttempt::WithoutSetting
                    }
                    None => NextAttempt::AsUsual,
                }
            }
            Some(Sign::RanOut) if accepted.ran_out(settings) => NextAttempt::WithRoom,
            Some(Sign::RanOut) => NextAttempt::Never,
            Some(Sign::NoEvents) => {
                accepted.had_no_events();
                NextAttempt::AsUsual
            }
            None => {
                accepted.failed(settings);
                NextAttempt::AsUsual
            }
        };
        let error = miss.error;
        Err(AttemptError { error, next })
    }

    /// An error about this model.
    pub(super) fn error(&self, kind: ModelFault, what: &str, now: DateTime<Utc>) -> ModelError {
        self.asked(now).error(kind, what)
    }

    fn asked(&self, now: DateTime<Utc>) -> ErrorContext<'_> {
        ErrorContext {
            name: &self.name,
            host: &self.host,
            key: self.key.as_ref(),
            now,
        }
    }

    async fn ask(
        &self,
        request: &ModelRequest,
        settings: &[RequestSetting],
        asked: &ErrorContext<'_>,
    ) -> Result<Reply, Miss> {
        // Capture the raw body, to distinguish a filter's refusal from an empty reply.
        let options =
            wire::chat_options(request, &self.model, settings).with_capture_raw_body(true);
        let response = self
            .genai
            .exec_chat(
                self.plain.clone(),
                wire::chat_request(request),
                Some(&options),
            )
            .await
            .map_err(|error| Miss::of(&error, asked))?;
        let body = response.captured_raw_body.as_ref();
        let refused = body.is_some_and(fault::is_refusal);
        let (stop, usage) = (response.stop_reason.clone(), response.usage.clone());
        let text = whole_text(response);
        self.reply(text, stop.as_ref(), refused, &usage, asked)
    }

    async fn stream(
        &self,
        request: &ModelRequest,
        settings: &[RequestSetting],
        sink: &mut dyn ReplySink,
        asked: &ErrorContext<'_>,
    ) -> Result<Reply, Miss> {
        let frames = Arc::new(StreamState::default());
        let seen = Arc::clone(&frames);
        let options = wire::chat_options(request, &self.model, settings)
            .with_raw_frame_fn(move |_, frame| seen.see(frame.data));
        let mut stream = self
            .genai
            .exec_chat_stream(
                self.streamed.clone(),
                wire::chat_request(request),
                Some(&options),
            )
            .await
            .map_err(|error| Miss::of(&error, asked))?
            .stream;
        let (mut text, mut thoughts) = (String::new(), String::new());
        // A model may think before its first words. After that, pieces should arrive quickly.
        let mut patience = StreamTimeout::new(self.options.timeout);
        loop {
            let event = tokio::select! {
                biased;
                event = stream.next() => event,
                () = patience.ends() => {
                    let what = "fell silent half-way through its reply";
                    return Err(asked.error(ModelFault::Timeout, what).into());
                }
            };
            let Some(event) = event else { break };
            match event.map_err(|error| Miss::of(&error, asked))? {
                ChatStreamEvent::Chunk(chunk) => {
                    text.push_str(&chunk.content);
                    patience.renew(self.options.idle);
                    if sink.take(&chunk.content).is_break() {
                        return Ok(cut_short(text, &thoughts, &frames));
                    }
                }
                ChatStreamEvent::ReasoningChunk(chunk)
                | ChatStreamEvent::ThoughtSignatureChunk(chunk) => {
                    thoughts.push_str(&chunk.content);
                }
                ChatStreamEvent::End(end) => {
                    return self.streamed_reply(text, &end, &frames, asked);
                }
                ChatStreamEvent::Start
                | ChatStreamEvent::Heartbeat
                | ChatStreamEvent::ToolCallChunk(_) => {}
            }
            if text.len() + thoughts.len() > self.options.reply_bytes_max {
                return Err(too_long(asked).into());
            }
        }
        Err(broken_off(&frames, asked))
    }

    fn streamed_reply(
        &self,
        text: String,
        end: &StreamEnd,
        frames: &StreamState,
        asked: &ErrorContext<'_>,
    ) -> Result<Reply, Miss> {
        let (stop, refused) = (end.captured_stop_reason.as_ref(), frames.tell_of_refusal());
        // If a stream has no end marker, the library synthesizes one when the connection closes. The stop reason or
        // the token count is then missing.
        let whole = match self.provider() {
            Provider::Gemini => stop.is_some() || refused,
            Provider::Ollama => stop.is_some() || end.captured_usage.is_some(),
            Provider::OpenAi | Provider::Anthropic => true,
        };
        if !whole {
            return Err(broken_off(frames, asked));
        }
        let usage = end.captured_usage.clone().unwrap_or_default();
        self.reply(text, stop, refused, &usage, asked)
    }

    fn reply(
        &self,
        text: String,
        stop: Option<&StopReason>,
        refused: bool,
        usage: &Usage,
        asked: &ErrorContext<'_>,
    ) -> Result<Reply, Miss> {
        if refused || matches!(stop, Some(StopReason::ContentFilter(_))) {
            let what = "withheld its reply (content filter)";
            return Err(asked.error(ModelFault::Refused, what).into());
        }
        let is_cut = stop.is_some_and(StopReason::is_max_tokens);
        if is_cut && is_all_thought(&text, self.accepted.lock().begins_with_thoughts()) {
            let what = "used up its tokens before it said anything; allow longer replies";
            let error = asked.error(ModelFault::Garbage, what);
            return Err(Miss::with(error, Sign::RanOut));
        }
        if text.trim().is_empty() {
            let what = "sent an empty reply";
            return Err(asked.error(ModelFault::Garbage, what).into());
        }
        if text.len() > self.options.reply_bytes_max {
            return Err(too_long(asked).into());
        }
        // Servers that don't count tokens report zero.
        let tokens = |count: Option<i32>| {
            let count = count.and_then(|count| u64::try_from(count).ok());
            count.filter(|count| *count > 0)
        };
        let (tokens_in, tokens_out) =
            (tokens(usage.prompt_tokens), tokens(usage.completion_tokens));
        Ok(Reply {
            text,
            is_cut,
            tokens_in,
            tokens_out,
        })
    }

    /// Calls Ollama, whose streamed replies have the same format as whole ones, only with more lines.
    async fn ask_ollama(
        &self,
        request: &ModelRequest,
        settings: &[RequestSetting],
        mut sink: Option<&mut dyn ReplySink>,
        asked: &ErrorContext<'_>,
    ) -> Result<Reply, Miss> {
        let mut response = self.open_ollama(request, settings, asked).await?;
        let (mut text, mut thoughts) = (String::new(), String::new());
        let mut lines = ollama::ChunkSplitter::default();
        let mut patience = StreamTimeout::new(self.options.timeout);
        loop {
            let chunk = tokio::select! {
                biased;
                chunk = response.chunk() => chunk.map_err(|error| asked.connection(&error))?,
                () = patience.ends() => {
                    let what = "fell silent half-way through its reply";
                    return Err(asked.error(ModelFault::Timeout, what).into());
                }
            };
            let is_end = chunk.is_none();
            lines.add(&chunk.unwrap_or_default());
            while let Some(part) = lines.next(is_end) {
                let broken =
                    |_| asked.error(ModelFault::Garbage, "sent a reply that can't be read");
                let part = part.map_err(broken)?;
                if let Some(error) = &part.error {
                    return Err(asked.refusal_or(error).into());
                }
                thoughts.push_str(&part.message.thinking);
                let piece = &part.message.content;
                text.push_str(piece);
                if !piece.is_empty() {
                    patience.renew(self.options.idle);
                    let sink = reborrowed(&mut sink);
                    if sink.is_some_and(|sink| sink.take(piece).is_break()) {
                        return Ok(cut_short(text, &thoughts, &StreamState::default()));
                    }
                }
                if part.done {
                    return self.reply(text, part.stop().as_ref(), false, &part.usage(), asked);
                }
            }
            if text.len() + thoughts.len() + lines.waiting() > self.options.reply_bytes_max {
                return Err(too_long(asked).into());
            }
            if is_end {
                let what = "sent a reply that broke off";
                return Err(asked.error(ModelFault::Garbage, what).into());
            }
        }
    }

    async fn open_ollama(
        &self,
        request: &ModelRequest,
        settings: &[RequestSetting],
        asked: &ErrorContext<'_>,
    ) -> Result<reqwest::Response, Miss> {
        let needed = ollama::context_tokens(request, settings);
        let context = self.accepted.lock().context(needed);
        let body = ollama::body(request, self.model(), settings, context);
        let (url, _) = wire::addresses(&self.model);
        let post = self.http.post(url).header(CONTENT_TYPE, JSON);
        let sent = post.body(body.to_string()).send().await;
        let response = sent.map_err(|error| asked.connection(&error))?;
        let (status, headers) = (response.status(), response.headers().clone());
        if status.is_success() {
            let kind = headers
                .get(CONTENT_TYPE)
                .and_then(|kind| kind.to_str().ok());
            if kind.is_some_and(|kind| kind.contains("json")) {
                return Ok(response);
            }
            let what = "sent something else than JSON; is it the right address?";
            return Err(asked.error(ModelFault::Garbage, what).into());
        }
        let body = response.text().await.unwrap_or_default();
        let error = asked.status(status, &body, &headers);
        let complaint = fault::complaint_of(status, &body);
        Err(
            match complaint.filter(|_| error.kind == ModelFault::BadRequest) {
                Some(complaint) => Miss::with(error, Sign::Complaint(complaint)),
                None => error.into(),
            },
        )
    }
}

/// A reply that the sink stopped early. Its usage is what the provider has reported, or an estimate from the text
/// received.
fn cut_short(text: String, thoughts: &str, frames: &StreamState) -> Reply {
    let told = frames.tokens();
    let written = (estimate(&text) + estimate(thoughts)) as u64;
    Reply {
        text,
        is_cut: false,
        tokens_in: told.read,
        tokens_out: Some(written.max(told.written)),
    }
}

fn broken_off(frames: &StreamState, asked: &ErrorContext<'_>) -> Miss {
    let error = asked.error(ModelFault::Garbage, "sent a reply that broke off");
    if frames.are_none() {
        Miss::with(error, Sign::NoEvents)
    } else {
        error.into()
    }
}

fn too_long(asked: &ErrorContext<'_>) -> ModelError {
    asked.error(
        ModelFault::Garbage,
        "sent a reply that is too long to be a line",
    )
}

/// Concatenates all text parts of a reply.
fn whole_text(response: ChatResponse) -> String {
    response.into_texts().concat()
}
