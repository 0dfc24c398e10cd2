//! One attempt: sends a request through the `genai` crate and reads the reply.
//!
//! The crate builds the providers' request bodies and parses their replies. The address, key, timeouts, limits and
//! choice of settings are handled here.

use super::http::ClientBuildError;
use super::model::{ModelError, ModelFault, ModelRequest, ReplySink, reborrowed};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use chrono::{DateTime, Utc};
use futures::{FutureExt, StreamExt};
use genai::ServiceTarget;
use genai::chat::{ChatStreamEvent, StopReason, StreamEnd, Usage};
use parking_lot::Mutex;
use reqwest::header::CONTENT_TYPE;
use tracing::instrument::WithSubscriber;
use tracing::subscriber::NoSubscriber;

use super::clean::{is_all_thought, thoughts_of};
use super::context::ReportedContext;
use super::fault::{
    self, Clue, ErrorContext, FELL_SILENT, FILTERED, NOT_JSON, RequestFailure, TOO_SLOW, UNREADABLE,
};
use super::frames::{StreamState, StreamTimeout};
use super::http;
use super::keys::ProviderKey;
use super::ollama;
use super::options::ClientOptions;
use super::settings::{AcceptedSettings, RequestSetting};
use super::spec::{NamedModel, Provider};
use super::tokens::estimate;
use super::wire;

const BROKE_OFF: &str = "sent an incomplete reply";
const TOO_LONG: &str = "sent a reply that is too long to be a line";

pub(super) struct Reply {
    pub(super) text: String,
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

/// The connection to one model.
pub(super) struct Transport {
    pub(super) model: NamedModel,
    /// Provider and model.
    pub(super) name: String,
    host: String,
    key: Option<ProviderKey>,
    pub(super) http: reqwest::Client,
    genai: genai::Client,
    plain: ServiceTarget,
    streamed: ServiceTarget,
    pub(super) accepted: Mutex<AcceptedSettings>,
    pub(super) context: ReportedContext,
    pub(super) options: ClientOptions,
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

    /// Sends one request, bounded by the attempt timeout and by the call's remaining time `left`. The library runs
    /// without a tracing subscriber, because it would log replies. A panic in it counts as an unreadable reply.
    pub(super) async fn send(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
        left: Duration,
        now: DateTime<Utc>,
    ) -> Result<Reply, AttemptError> {
        let has_sink = sink.is_some();
        let settings = self.accepted.lock().choose(request, &self.model, has_sink);
        // A stream enforces its own timeouts for the first piece and between pieces.
        let time_max = if request.is_long && settings.contains(&RequestSetting::Stream) {
            left
        } else {
            self.options.timeout.min(left)
        };
        let attempt = ModelAttempt {
            transport: self,
            request,
            settings: &settings,
            errors: self.errors(now),
        };
        let guarded = AssertUnwindSafe(attempt.run(sink))
            .catch_unwind()
            .with_subscriber(NoSubscriber::default());
        let reply = match tokio::time::timeout(time_max, guarded).await {
            Ok(Ok(reply)) => reply,
            Ok(Err(_)) => Err(attempt.failure(ModelFault::Garbage, UNREADABLE)),
            Err(_) => Err(attempt.failure(ModelFault::Timeout, TOO_SLOW)),
        };
        self.learn(reply, &settings)
    }

    /// Records what an attempt with these settings reveals about the model.
    fn learn(
        &self,
        reply: Result<Reply, RequestFailure>,
        settings: &[RequestSetting],
    ) -> Result<Reply, AttemptError> {
        let mut accepted = self.accepted.lock();
        let failure = match reply {
            Ok(reply) => {
                accepted.wrote(thoughts_of(&reply.text));
                accepted.answered(settings, reply.thought_tokens());
                return Ok(reply);
            }
            Err(failure) => failure,
        };
        let provider = self.model.provider();
        let next = match failure.clue {
            Some(Clue::Complaint(complaint))
                if let Some(refused) = accepted.refuse(&complaint, settings, provider) =>
            {
                tracing::info!(
                    model = self.name,
                    setting = refused.name(provider),
                    "the model refuses a setting, which is left out from now on"
                );
                NextAttempt::WithoutSetting
            }
            Some(Clue::Complaint(_)) => NextAttempt::AsUsual,
            Some(Clue::RanOut) if accepted.ran_out(settings) => NextAttempt::WithRoom,
            Some(Clue::RanOut) => NextAttempt::Never,
            Some(Clue::NoEvents) => {
                accepted.had_no_events();
                NextAttempt::AsUsual
            }
            None => {
                accepted.failed(settings);
                NextAttempt::AsUsual
            }
        };
        let error = failure.error;
        Err(AttemptError { error, next })
    }

    pub(super) fn errors(&self, now: DateTime<Utc>) -> ErrorContext<'_> {
        ErrorContext {
            name: &self.name,
            host: &self.host,
            key: self.key.as_ref(),
            now,
        }
    }
}

/// One request on its way to the provider.
struct ModelAttempt<'a> {
    transport: &'a Transport,
    request: &'a ModelRequest,
    settings: &'a [RequestSetting],
    errors: ErrorContext<'a>,
}

impl ModelAttempt<'_> {
    async fn run(&self, sink: Option<&mut dyn ReplySink>) -> Result<Reply, RequestFailure> {
        if self.transport.model.provider() == Provider::Ollama {
            return self.ask_ollama(sink).await;
        }
        let Some(sink) = sink else {
            return self.ask().await;
        };
        if self.settings.contains(&RequestSetting::Stream) {
            return self.stream(sink).await;
        }
        let reply = self.ask().await?;
        // The reply is already complete, so a request to stop changes nothing.
        let _ = sink.take(&reply.text);
        Ok(reply)
    }

    async fn ask(&self) -> Result<Reply, RequestFailure> {
        let Transport { genai, model, .. } = self.transport;
        // Capture the raw body, to distinguish a filter's refusal from an empty reply.
        let options =
            wire::chat_options(self.request, model, self.settings).with_capture_raw_body(true);
        let target = self.transport.plain.clone();
        let chat = wire::chat_request(self.request);
        let response = genai.exec_chat(target, chat, Some(&options)).await;
        let response = response.map_err(|error| self.errors.fault(&error))?;
        let body = response.captured_raw_body.as_ref();
        let refused = body.is_some_and(fault::is_refusal);
        let (stop, usage) = (response.stop_reason.clone(), response.usage.clone());
        let text = response.into_texts().concat();
        self.reply(text, stop.as_ref(), refused, &usage)
    }

    async fn stream(&self, sink: &mut dyn ReplySink) -> Result<Reply, RequestFailure> {
        let (transport, limits) = (self.transport, &self.transport.options);
        let frames = Arc::new(StreamState::default());
        let seen = Arc::clone(&frames);
        let options = wire::chat_options(self.request, &transport.model, self.settings)
            .with_raw_frame_fn(move |_, frame| seen.see(frame.data));
        let (target, chat) = (transport.streamed.clone(), wire::chat_request(self.request));
        let response = transport
            .genai
            .exec_chat_stream(target, chat, Some(&options));
        let response = response.await.map_err(|error| self.errors.fault(&error))?;
        let mut stream = response.stream;
        let (mut text, mut thoughts) = (String::new(), String::new());
        // A model may think before its first words. After that, pieces should arrive quickly.
        let mut timeout = StreamTimeout::new(limits.timeout);
        loop {
            let event = tokio::select! {
                biased;
                event = stream.next() => event,
                () = timeout.ends() => return Err(self.failure(ModelFault::Timeout, FELL_SILENT)),
            };
            let Some(event) = event else { break };
            match event.map_err(|error| self.errors.fault(&error))? {
                ChatStreamEvent::Chunk(chunk) => {
                    text.push_str(&chunk.content);
                    timeout.renew(limits.idle);
                    if sink.take(&chunk.content).is_break() {
                        return Ok(cut_short(text, &thoughts, &frames));
                    }
                }
                ChatStreamEvent::ReasoningChunk(chunk)
                | ChatStreamEvent::ThoughtSignatureChunk(chunk) => {
                    thoughts.push_str(&chunk.content);
                }
                ChatStreamEvent::End(end) => return self.streamed_reply(text, &end, &frames),
                ChatStreamEvent::Start
                | ChatStreamEvent::Heartbeat
                | ChatStreamEvent::ToolCallChunk(_) => {}
            }
            if text.len() + thoughts.len() > limits.reply_bytes_max {
                return Err(self.failure(ModelFault::Garbage, TOO_LONG));
            }
        }
        Err(self.broken_off(&frames))
    }

    fn streamed_reply(
        &self,
        text: String,
        end: &StreamEnd,
        frames: &StreamState,
    ) -> Result<Reply, RequestFailure> {
        let (stop, refused) = (end.captured_stop_reason.as_ref(), frames.is_refused());
        // If a stream has no end marker, the library synthesizes one when the connection closes. With Gemini, the
        // stop reason is then missing.
        if self.transport.model.provider() == Provider::Gemini && stop.is_none() && !refused {
            return Err(self.broken_off(frames));
        }
        let usage = end.captured_usage.clone().unwrap_or_default();
        self.reply(text, stop, refused, &usage)
    }

    fn reply(
        &self,
        text: String,
        stop: Option<&StopReason>,
        refused: bool,
        usage: &Usage,
    ) -> Result<Reply, RequestFailure> {
        if refused || matches!(stop, Some(StopReason::ContentFilter(_))) {
            return Err(self.failure(ModelFault::Refused, FILTERED));
        }
        let is_cut = stop.is_some_and(StopReason::is_max_tokens);
        if is_cut && is_all_thought(&text, self.transport.accepted.lock().begins_with_thoughts()) {
            let what = "used up its tokens before it said anything; allow longer replies";
            let error = self.errors.error(ModelFault::Garbage, what);
            let clue = Some(Clue::RanOut);
            return Err(RequestFailure { error, clue });
        }
        if text.trim().is_empty() {
            return Err(self.failure(ModelFault::Garbage, "sent an empty reply"));
        }
        if text.len() > self.transport.options.reply_bytes_max {
            return Err(self.failure(ModelFault::Garbage, TOO_LONG));
        }
        // Servers that don't count tokens report zero.
        let tokens = |count: Option<i32>| u64::try_from(count?).ok().filter(|count| *count > 0);
        Ok(Reply {
            text,
            is_cut,
            tokens_in: tokens(usage.prompt_tokens),
            tokens_out: tokens(usage.completion_tokens),
        })
    }

    /// Calls Ollama, whose streamed replies have the same format as whole ones, only with more lines.
    async fn ask_ollama(
        &self,
        mut sink: Option<&mut dyn ReplySink>,
    ) -> Result<Reply, RequestFailure> {
        let limits = &self.transport.options;
        let mut response = self.open_ollama().await?;
        let (mut text, mut thoughts) = (String::new(), String::new());
        let mut lines = ollama::ChunkSplitter::default();
        let mut timeout = StreamTimeout::new(limits.timeout);
        loop {
            let chunk = tokio::select! {
                biased;
                chunk = response.chunk() => chunk.map_err(|error| self.errors.connection(&error))?,
                () = timeout.ends() => return Err(self.failure(ModelFault::Timeout, FELL_SILENT)),
            };
            let is_end = chunk.is_none();
            lines.add(&chunk.unwrap_or_default());
            while let Some(part) = lines.next(is_end) {
                let part = part.map_err(|_| self.failure(ModelFault::Garbage, UNREADABLE))?;
                if let Some(error) = &part.error {
                    return Err(self.errors.refusal_or(error).into());
                }
                thoughts.push_str(&part.message.thinking);
                let piece = &part.message.content;
                text.push_str(piece);
                if !piece.is_empty() {
                    timeout.renew(limits.idle);
                    let sink = reborrowed(&mut sink);
                    if sink.is_some_and(|sink| sink.take(piece).is_break()) {
                        return Ok(cut_short(text, &thoughts, &StreamState::default()));
                    }
                }
                if part.done {
                    return self.reply(text, part.stop().as_ref(), false, &part.usage());
                }
            }
            if text.len() + thoughts.len() + lines.waiting() > limits.reply_bytes_max {
                return Err(self.failure(ModelFault::Garbage, TOO_LONG));
            }
            if is_end {
                return Err(self.failure(ModelFault::Garbage, BROKE_OFF));
            }
        }
    }

    async fn open_ollama(&self) -> Result<reqwest::Response, RequestFailure> {
        let transport = self.transport;
        let needed = ollama::context_tokens(self.request, self.settings);
        let context = transport.accepted.lock().context(needed);
        let model = transport.model.model();
        let body = ollama::body(self.request, model, self.settings, context);
        let (url, _) = wire::addresses(&transport.model);
        let sent = transport.http.post(url).json(&body).send().await;
        let response = sent.map_err(|error| self.errors.connection(&error))?;
        let (status, headers) = (response.status(), response.headers().clone());
        if status.is_success() {
            let kind = headers.get(CONTENT_TYPE).map(|kind| kind.to_str());
            return match kind {
                Some(Ok(kind)) if kind.contains("json") => Ok(response),
                _ => Err(self.failure(ModelFault::Garbage, NOT_JSON)),
            };
        }
        let body = response.text().await.unwrap_or_default();
        Err(self.errors.rejection(status, &body, &headers))
    }

    fn failure(&self, kind: ModelFault, what: &str) -> RequestFailure {
        self.errors.error(kind, what).into()
    }

    fn broken_off(&self, frames: &StreamState) -> RequestFailure {
        RequestFailure {
            error: self.errors.error(ModelFault::Garbage, BROKE_OFF),
            clue: (!frames.has_events()).then_some(Clue::NoEvents),
        }
    }
}

/// A reply that the sink stopped early. Its usage is what the provider has reported, or an estimate from the text
/// received.
fn cut_short(text: String, thoughts: &str, frames: &StreamState) -> Reply {
    let reported = frames.tokens();
    let written = (estimate(&text) + estimate(thoughts)) as u64;
    Reply {
        text,
        is_cut: false,
        tokens_in: reported.read,
        tokens_out: Some(written.max(reported.written)),
    }
}
