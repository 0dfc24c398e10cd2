//! Sends one request to the provider and reads its reply.

mod judging;

use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use genai::chat::ChatStreamEvent;
use reqwest::header::CONTENT_TYPE;

use super::Transport;
use super::answer_limit::AnswerLimit;
use super::incoming::IncomingReply;
use super::plan::RequestPlan;
use super::timeout::StreamTimeout;
use super::tokens_reported::TokensReported;
use crate::fault::{
    Clue, ErrorContext, FELL_SILENT, NOT_JSON, RequestFailure, TOO_SLOW, UNREADABLE,
};
use crate::model::{ModelFault, ReplySink, reborrowed};
use crate::queue::CallSlot;
use crate::settings::RequestSetting;
use crate::spec::Provider;
use crate::{ollama, wire};

const BROKE_OFF: &str = "sent an incomplete reply";
/// An upper bound on the average size of a token in any text.
const TOKEN_BYTES_MAX: usize = 16;
/// An upper bound on the time per token of any model that is fast enough to talk to.
const TOKEN_TIME_MAX: Duration = Duration::from_secs(5);

/// How the reading of a reply ended, if nothing failed.
#[derive(PartialEq, Eq)]
enum ReplyEnd {
    Complete,
    /// The sink needs no more.
    Enough,
    /// The connection was closed without an end-of-stream marker.
    Closed,
}

pub(super) struct ModelAttempt<'a> {
    transport: &'a Transport,
    plan: &'a RequestPlan<'a>,
    pub(super) errors: ErrorContext<'a>,
    slot: &'a CallSlot<'a>,
    /// The timeout applies to reasoning within the text, and that has not been checked yet.
    limits_reasoning: bool,
    /// The time that the call had left at the start.
    time_left: Duration,
    timeout: StreamTimeout<'a>,
    /// Set for an answer that has a reasoning budget.
    answer_limit: Option<AnswerLimit>,
    pub(super) incoming: IncomingReply,
}

impl<'a> ModelAttempt<'a> {
    pub(super) fn new(
        transport: &'a Transport,
        plan: &'a RequestPlan<'a>,
        errors: ErrorContext<'a>,
        slot: &'a CallSlot<'a>,
        time_left: Duration,
    ) -> Self {
        let needs_answer_limit = plan.request.kind.is_answer() && plan.reasoning_tokens() > 0;
        Self {
            answer_limit: needs_answer_limit.then(|| {
                AnswerLimit::new(
                    plan.request.tokens_out_max,
                    transport.begins_with_thoughts(),
                )
            }),
            transport,
            plan,
            errors,
            slot,
            limits_reasoning: !plan.request.is_long && !plan.waits_for_reasoning,
            time_left,
            timeout: StreamTimeout::new(slot, transport.options.timeout.min(time_left)),
            incoming: IncomingReply::new(&plan.request.form),
        }
    }

    /// The total time allowed for the attempt. A stream also has timeouts for its first piece and between pieces.
    pub(super) fn time_max(&self) -> Duration {
        if self.plan.has(RequestSetting::Stream) {
            self.time_left + TOKEN_TIME_MAX * self.plan.reply_tokens()
        } else {
            self.transport.options.timeout.min(self.time_left)
        }
    }

    /// Where the answer ends in the text of `incoming`, if the model has gone on past its limit.
    pub(super) fn answer_end(&self) -> Option<usize> {
        self.answer_limit.as_ref()?.end()
    }

    /// Reads the reply into `incoming`, and returns whether the provider has truncated it.
    pub(super) async fn run(
        &mut self,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<bool, RequestFailure> {
        let is_ollama = self.transport.model.provider() == Provider::Ollama;
        // The sink gets either the pieces of a stream, or the whole reply at the end.
        let (mut stream_sink, whole_reply_sink) = if self.plan.has(RequestSetting::Stream) {
            (sink, None)
        } else {
            (None, sink)
        };

        let ending = match reborrowed(&mut stream_sink) {
            sink if is_ollama => self.request_from_ollama(sink).await,
            Some(sink) => self.request_stream(sink).await,
            None => self.request_whole().await,
        };

        // The answer has gone past its limit by an estimate. The provider's own count may show that more of it fits.
        if let Some(limit) = &mut self.answer_limit
            && limit.end().is_some()
        {
            let more = limit.recount(&self.incoming.text, self.incoming.reported_spoken_tokens());
            if !more.is_empty()
                && let Some(sink) = stream_sink
            {
                // This is the last piece, so a request to stop changes nothing.
                let _ = sink.receive(more);
            }
        }

        // Whatever happens after the answer has reached its limit no longer matters.
        let is_cut = if self.answer_end().is_some() {
            false
        } else {
            self.judge(ending)?
        };
        if let Some(sink) = whole_reply_sink {
            let text = &self.incoming.text;
            // The reply is already complete, so a request to stop changes nothing.
            let _ = sink.receive(&text[..self.answer_end().unwrap_or(text.len())]);
        }
        Ok(is_cut)
    }

    /// Requests the reply in one piece, and reads it into `incoming`.
    async fn request_whole(&mut self) -> Result<ReplyEnd, RequestFailure> {
        let transport = self.transport;
        let plan = self.plan;
        let options = wire::chat_options(
            &plan.request,
            &transport.model,
            &plan.settings,
            &transport.options.parameters,
        )
        .with_capture_raw_body(true);
        let chat = wire::chat_request(&plan.request, transport.model.provider());
        let target = transport.plain_target.clone();
        let response = transport
            .genai
            .exec_chat(target, chat, Some(&options))
            .await;

        // The raw body is read even if the library can't, because it may hold counts or the reason for a refusal.
        let body = match &response {
            Ok(response) => response.captured_raw_body.as_ref(),
            Err(genai::Error::ChatResponseGeneration { response_body, .. }) => {
                Some(&**response_body)
            }
            Err(_) => None,
        };
        if let Some(body) = body {
            self.incoming.watch.lock().facts().read(body);
            self.incoming.calls.lock().read(body);
            self.incoming.version = body["model"]
                .as_str()
                .or(body["modelVersion"].as_str())
                .map(str::to_owned);
        }

        let response = response.map_err(|error| self.errors.classify(&error))?;
        let thought = response.reasoning_content.as_deref();
        self.incoming.add_thought(thought.unwrap_or_default());
        self.incoming.text = response.into_texts().concat();
        if let Some(limit) = &mut self.answer_limit {
            // This only finds where the answer ends. `run` passes the text on.
            limit.admit(&self.incoming.text, 0);
        }
        Ok(ReplyEnd::Complete)
    }

    /// Requests the reply as a stream, reads it into `incoming`, and passes its text to `sink`. Returns how the stream
    /// has ended: complete, closed without an end marker, or stopped here because enough has arrived.
    async fn request_stream(
        &mut self,
        sink: &mut dyn ReplySink,
    ) -> Result<ReplyEnd, RequestFailure> {
        let transport = self.transport;
        let plan = self.plan;
        let watch = Arc::clone(&self.incoming.watch);
        let calls = Arc::clone(&self.incoming.calls);
        let options = wire::chat_options(
            &plan.request,
            &transport.model,
            &plan.settings,
            &transport.options.parameters,
        )
        .with_raw_frame_fn(move |_, frame| {
            watch.lock().read_event(frame.data);
            calls.lock().read_frame(frame.data);
        });

        let chat = wire::chat_request(&plan.request, transport.model.provider());
        let target = transport.streamed_target.clone();
        let response = transport
            .genai
            .exec_chat_stream(target, chat, Some(&options))
            .await
            .map_err(|error| self.errors.classify(&error))?;

        let mut stream = response.stream;
        let is_gemini = transport.model.provider() == Provider::Gemini;
        loop {
            let event = tokio::select! {
                biased;
                event = stream.next() => event,
                () = self.timeout.ends() => {
                    self.wait_for_hidden_reasoning()?;
                    continue;
                }
            };

            match event {
                Some(Ok(ChatStreamEvent::Chunk(chunk))) => {
                    if self.take_text(&chunk.content, Some(&mut *sink)).is_break() {
                        return Ok(ReplyEnd::Enough);
                    }
                }
                Some(Ok(ChatStreamEvent::ReasoningChunk(chunk))) => {
                    self.take_thought(&chunk.content);
                }
                Some(Ok(ChatStreamEvent::ThoughtSignatureChunk(chunk))) => {
                    self.incoming.add_other(chunk.content.len());
                }
                // Gemini has no end-of-stream marker, so the library makes one up when the connection closes.
                Some(Ok(ChatStreamEvent::End(_))) if !is_gemini => return Ok(ReplyEnd::Complete),
                Some(Ok(ChatStreamEvent::End(_))) | None => return Ok(ReplyEnd::Closed),
                // The calls are read from the raw frames, so this event only shows that the model is still working.
                Some(Ok(ChatStreamEvent::ToolCallChunk(_))) => {
                    self.timeout.begin();
                    self.timeout.renew(transport.options.timeout);
                }
                Some(Ok(ChatStreamEvent::Start | ChatStreamEvent::Heartbeat)) => {}
                // The library mistakes a Gemini event that has only token counts for an error.
                Some(Err(genai::Error::ChatResponse { .. }))
                    if is_gemini && !self.incoming.watch.lock().has_failed() => {}
                Some(Err(error)) => return Err(self.errors.classify(&error)),
            }

            self.check_size(0)?;
            self.check_reasoning()?;
        }
    }

    /// Requests the reply from Ollama, reads it into `incoming`, and returns how it has ended. Ollama's streamed
    /// replies have the same format as whole ones, only with more lines of JSON.
    async fn request_from_ollama(
        &mut self,
        mut sink: Option<&mut dyn ReplySink>,
    ) -> Result<ReplyEnd, RequestFailure> {
        // Ollama responds only once it has loaded the model, which may take longer than a reply.
        let load_time_max = self
            .transport
            .options
            .local_timeout
            .unwrap_or(self.time_left);
        let mut response = tokio::select! {
            opened = self.open_ollama() => opened?,
            () = self.slot.outlasts(load_time_max) => return Err(self.timeout_failure()),
        };
        self.timeout.renew(self.transport.options.timeout);

        let mut lines = ollama::ChunkSplitter::default();
        loop {
            let chunk = tokio::select! {
                biased;
                chunk = response.chunk() => chunk.map_err(|error| self.errors.connection_failure(&error))?,
                () = self.timeout.ends() => return Err(self.timeout_failure()),
            };
            let is_end = chunk.is_none();
            lines.add(&chunk.unwrap_or_default());
            while let Some(part) = lines.next(is_end) {
                let part = part.map_err(|_| self.failure(ModelFault::Garbage, UNREADABLE))?;
                if let Some(error) = &part.error {
                    return Err(self.errors.in_place_of_reply(error));
                }

                // The reasoning is also kept with the calls, because it has to be sent back with their results.
                self.take_thought(&part.message.thinking);
                self.incoming
                    .calls
                    .lock()
                    .read_thinking(&part.message.thinking);
                for call in part.message.tool_calls.iter().flatten() {
                    self.incoming.calls.lock().read_function(call);
                }
                let flow = self.take_text(&part.message.content, sink.as_deref_mut());

                // The last part has the token counts and the reason for the stop.
                if part.done {
                    let mut watch = self.incoming.watch.lock();
                    let facts = watch.facts();
                    facts.tokens = TokensReported::new(part.tokens_read(), part.tokens_written());
                    facts.note_stop(part.stop_reason());
                }
                if flow.is_break() {
                    return Ok(ReplyEnd::Enough);
                }
                if part.done {
                    return Ok(ReplyEnd::Complete);
                }
            }

            self.check_size(lines.buffered_bytes())?;
            self.check_reasoning()?;
            if is_end {
                return Err(self.errors.closed_early(BROKE_OFF));
            }
        }
    }

    /// Sends the request to Ollama, and returns its response, with the body unread, if that is successful and JSON.
    async fn open_ollama(&self) -> Result<reqwest::Response, RequestFailure> {
        let transport = self.transport;
        let plan = self.plan;
        let model = transport.model.model();
        let body = ollama::body(
            &plan.request,
            model,
            &plan.settings,
            plan.window,
            &transport.options.parameters,
        );
        let (url, _) = wire::addresses(&transport.model);
        let response = transport
            .http
            .post(url)
            .json(&body)
            .send()
            .await
            .map_err(|error| self.errors.connection_failure(&error))?;

        let status = response.status();
        let headers = response.headers().clone();
        if status.is_success() {
            let content_type = headers
                .get(CONTENT_TYPE)
                .map(|content_type| content_type.to_str());
            return match content_type {
                Some(Ok(content_type)) if content_type.contains("json") => Ok(response),
                _ => Err(self.errors.error(ModelFault::Garbage, NOT_JSON).into()),
            };
        }

        let body = response.text().await.unwrap_or_default();
        Err(self.errors.rejection(status, &body, &headers))
    }

    /// Adds a piece of text to the reply, and passes what is within the answer's limit to the sink. `Break` means that
    /// no more of the reply is wanted.
    fn take_text(
        &mut self,
        piece: &str,
        sink: Option<&mut (dyn ReplySink + '_)>,
    ) -> ControlFlow<()> {
        if piece.is_empty() {
            return ControlFlow::Continue(());
        }
        self.timeout.begin();
        let start = self.incoming.text.len();
        self.incoming.text.push_str(piece);

        // A model may think before its first words. After that, pieces should arrive quickly, unless a call may
        // follow, which some providers send only when it is complete.
        let options = &self.transport.options;
        let may_call = self.plan.request.form.may_call_tools();
        self.timeout.renew(if may_call {
            options.timeout
        } else {
            options.idle
        });

        let piece = match &mut self.answer_limit {
            Some(limit) if limit.is_overdue() => return ControlFlow::Break(()),
            Some(limit) => limit.admit(&self.incoming.text, start),
            None => piece,
        };
        match sink {
            Some(sink) if !piece.is_empty() => sink.receive(piece),
            _ => ControlFlow::Continue(()),
        }
    }

    fn take_thought(&mut self, piece: &str) {
        if piece.is_empty() {
            return;
        }
        self.timeout.begin();
        self.incoming.add_thought(piece);
        if self.plan.waits_for_reasoning {
            self.timeout
                .extend(self.transport.options.idle.min(self.time_left_now()));
        }
    }

    fn time_left_now(&self) -> Duration {
        self.time_left
            .saturating_sub(self.slot.due_since().elapsed())
    }

    /// Handles a silent stream. Fails unless the model is reasoning invisibly and is allowed to take its time.
    fn wait_for_hidden_reasoning(&mut self) -> Result<(), RequestFailure> {
        let is_thinking = self.incoming.watch.lock().is_thinking();
        let time_left = self.time_left_now();
        if !is_thinking || !self.plan.waits_for_reasoning || time_left.is_zero() {
            return Err(self.timeout_failure());
        }
        self.timeout.renew(time_left);
        Ok(())
    }

    /// Fails if the timeout has passed, and all the text so far is reasoning.
    fn check_reasoning(&mut self) -> Result<(), RequestFailure> {
        if self.limits_reasoning && self.slot.due_since().elapsed() > self.transport.options.timeout
        {
            // This is checked only once, because a reply that has begun to speak doesn't go back.
            self.limits_reasoning = false;
            if self
                .incoming
                .is_only_thought(self.transport.begins_with_thoughts())
            {
                return Err(self.timeout_failure());
            }
        }
        Ok(())
    }

    /// Fails if the reply, with the `unread_bytes` that are still buffered, is far larger than its tokens allow.
    fn check_size(&self, unread_bytes: usize) -> Result<(), RequestFailure> {
        let allowed = (self.plan.reply_tokens() as usize).saturating_mul(TOKEN_BYTES_MAX);
        let bytes_max = self.transport.options.reply_bytes_max.max(allowed);
        if self.incoming.bytes() + unread_bytes > bytes_max {
            let problem = "sent a reply that is too long to be a line";
            return Err(self.failure(ModelFault::Garbage, problem));
        }
        Ok(())
    }

    /// A failure after the model has read the prompt.
    pub(super) fn failure(&self, kind: ModelFault, problem: &str) -> RequestFailure {
        RequestFailure::processed(self.errors.error(kind, problem))
    }

    /// The failure for a timeout. Its message says how far the reply had come.
    pub(super) fn timeout_failure(&self) -> RequestFailure {
        let begins_with_thoughts = self.transport.begins_with_thoughts();
        if self.incoming.is_only_thought(begins_with_thoughts) {
            let problem = "was still reasoning when its time was up; raise llm_timeout";
            return self
                .failure(ModelFault::Timeout, problem)
                .with_clue(Clue::StillReasoning);
        }
        let has_begun = self.incoming.bytes() > 0;
        self.failure(
            ModelFault::Timeout,
            if has_begun { FELL_SILENT } else { TOO_SLOW },
        )
    }
}
