//! Asks for the answer to a client's request. The answer is either JSON, or a line that may come with tool calls.

use super::line::SpeechReader;
use super::written_calls::{WrittenCalls, has_readable_arguments};
use super::{Call, LineWanted, ReplyReader, unfenced};
use crate::clean::without_reasoning;
use crate::model::{
    CallKind, Completion, Model, ModelError, ModelFault, ModelRequest, ReplySink, ThinksAloud,
    TurnRole,
};
use crate::prompt::PromptLimits;
use crate::prompt::chat::ChatLayout;
use crate::repeats::SaidBefore;
use parlor_model::Utterance;
use parlor_model::generation::client::{ClientParts, ReplyForm};
use serde::de::IgnoredAny;
use std::ops::ControlFlow;
use tokio::sync::mpsc;

/// Providers accept at most this many stop sequences.
const STOPS_MAX: usize = 4;
const NOT_JSON_HINT: &str =
    "\nYour last reply was not JSON. Reply with the JSON and nothing else.\n";
const BROKEN_CALL_HINT: &str =
    "\nYour last reply had a tool call that could not be read. Call the tool properly.\n";

/// Who has set the greatest length of a reply.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReplyLimit {
    Server,
    Client,
}

impl Call<'_> {
    /// Asks for the answer to `client`. Apart from old lines, nothing that the client sent is dropped from the prompt.
    pub(crate) async fn for_client(
        &self,
        client: &ClientParts,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        if ChatLayout::is_overfull(wanted.prompt, &self.limits().await) {
            let problem =
                "has too small a context for a client's system messages, tools and last line";
            let message = format!("{} {problem}", self.model.name());
            return Err(ModelError::new(ModelFault::TooLong, message));
        }

        let client_tokens_max = wanted
            .prompt
            .chat
            .as_ref()
            .and_then(|chat| chat.sampling.reply_tokens_max);
        let request = |limits: &PromptLimits| ModelRequest {
            form: client.form.clone(),
            stop: self.stops(client),
            client_tokens_max,
            is_long: true,
            kind: CallKind::ClientAnswer,
            fixed_effort: client.reasoning_effort,
            seed: client.seed,
            ..prompt(limits)
        };

        // Text that the model writes instead of a required call is not an answer, and must not be shown as one.
        let watcher = if client.form.must_call_tool() {
            None
        } else {
            wanted.watcher
        };
        if client.form.json.is_some() {
            let reader = JsonReplyReader::new(watcher);
            return Ok(self.ask(request, reader).await?.value);
        }
        let wanted = LineWanted { watcher, ..wanted };
        let limit = match client_tokens_max {
            Some(_) => ReplyLimit::Client,
            None => ReplyLimit::Server,
        };
        self.line_or_calls(request, wanted, &client.form, limit)
            .await
    }

    /// Asks for a line, for calls of the tools in `form`, or both.
    pub(super) async fn line_or_calls(
        &self,
        request: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
        form: &ReplyForm,
        limit: ReplyLimit,
    ) -> Result<Utterance, ModelError> {
        let earlier_lines = SaidBefore::of(wanted.prompt, wanted.speakers);
        let reader = CallingReader {
            line: SpeechReader::new(wanted, &earlier_lines),
            calls_in_text: WrittenCalls::new(wanted.prompt),
            is_for_client: wanted.prompt.client().is_some(),
            form,
            has_client_limit: limit == ReplyLimit::Client,
            has_line_ended: false,
        };
        Ok(self.ask(request, reader).await?.value)
    }

    /// Returns the stop sequences to send to the provider. They only save it work, because the answer is cut at every
    /// stop sequence anyway. So a sequence is not sent if it could end the reply before the answer begins, either in
    /// the reasoning or in leading blank lines.
    fn stops(&self, client: &ClientParts) -> Vec<String> {
        if client.stops.is_empty() || self.model.habits().thinks_aloud == ThinksAloud::Perhaps {
            return Vec::new();
        }
        client
            .stops
            .iter()
            .filter(|stop| !stop.trim().is_empty())
            .take(STOPS_MAX)
            .cloned()
            .collect()
    }
}

/// Builds an answer from `text` and the calls and metadata of `reply`.
fn answer(text: String, reply: &Completion) -> Utterance {
    Utterance {
        is_cut: reply.is_cut,
        tokens: Some(reply.tokens),
        calls: reply.calls.clone(),
        ..Utterance::new(text)
    }
}

/// Lets `correct` append to the last user turn, while the results of tool calls stay at the end of the request.
fn before_results(request: &mut ModelRequest, correct: impl FnOnce(&mut ModelRequest)) {
    let last_user_turn = request
        .turns
        .iter()
        .rposition(|turn| turn.role == TurnRole::User);
    let tool_rounds = request
        .turns
        .split_off(last_user_turn.map_or(0, |index| index + 1));
    correct(request);
    request.turns.extend(tool_rounds);
}

/// Reads an ordinary line, together with any tool calls that follow it or replace it.
struct CallingReader<'a> {
    line: SpeechReader<'a>,
    /// Finds the calls that a model writes into its text instead of making them properly.
    calls_in_text: WrittenCalls<'a>,
    is_for_client: bool,
    form: &'a ReplyForm,
    has_client_limit: bool,
    has_line_ended: bool,
}

impl ReplyReader for CallingReader<'_> {
    type Value = Utterance;

    fn add_correction(&self, request: &mut ModelRequest) {
        before_results(request, |request| self.line.add_correction(request));
    }

    fn begin(&mut self, model: &dyn Model) -> Option<&mut dyn ReplySink> {
        self.line.begin(model);
        self.calls_in_text.restart();
        self.has_line_ended = false;
        Some(self)
    }

    /// Reads the line and the tool calls of a reply, including calls that were written into its text. `Err` says why
    /// the reply is unusable, and makes the caller ask the model again if it has a try left.
    fn read(&mut self, reply: &Completion) -> Result<Utterance, String> {
        let (mut parsed, are_calls_readable) = self.with_written_calls_extracted(reply);

        // An API client must never get an unreadable call, so the model is asked once more, or else all calls are
        // dropped. Outside a client's request the call is kept, and is later sent back to the model as having failed.
        if self.is_for_client && !are_calls_readable {
            // If the client's own token limit has cut the call, asking again would not help.
            let was_cut_by_client = reply.is_cut && self.has_client_limit;
            if !was_cut_by_client && self.line.retry_with_hint(BROKEN_CALL_HINT) {
                return Err("wrote a tool call that can't be read".to_owned());
            }
            parsed.calls.clear();
            parsed.is_cut = was_cut_by_client;
        }

        let line = self.line.read(&parsed);
        // With tool calls, or at the client's own limit of tokens, even an empty line is a valid answer.
        let may_lack_words = !parsed.calls.is_empty() || (parsed.is_cut && self.has_client_limit);
        if !may_lack_words {
            return line;
        }

        let text = line
            .ok()
            .or_else(|| self.line.salvage(ModelFault::Garbage))
            .map(|line| line.text)
            .unwrap_or_default();
        Ok(answer(text, &parsed))
    }

    fn start_over(&mut self) -> bool {
        self.line.start_over()
    }

    fn salvage(&mut self, fault: ModelFault) -> Option<Utterance> {
        self.line.salvage(fault)
    }
}

impl CallingReader<'_> {
    /// Returns a copy of `reply` in which the calls that were written into its text are moved to its `calls`, and
    /// whether all of its calls can be read.
    fn with_written_calls_extracted(&self, reply: &Completion) -> (Completion, bool) {
        let mut parsed = reply.clone();
        let mut are_calls_readable = reply.calls.iter().all(has_readable_arguments);
        if let Some((speech, calls)) = self.calls_in_text.split(&reply.text) {
            are_calls_readable &= calls.iter().all(|call| self.calls_in_text.is_valid(call));
            parsed.text = speech.to_owned();
            parsed.calls.extend(calls);
            // If the reply was cut, the cut is in the call, so the speech before it is complete.
            parsed.is_cut = false;
        }
        (parsed, are_calls_readable)
    }
}

impl ReplySink for CallingReader<'_> {
    fn receive(&mut self, piece: &str) -> ControlFlow<()> {
        if !self.has_line_ended {
            let released = self
                .calls_in_text
                .has_tools()
                .then(|| self.calls_in_text.release(piece));
            let piece = released.as_deref().unwrap_or(piece);
            // Text that may be the beginning of a written call has been held back from the line.
            let sink = self.line.sink();
            self.has_line_ended = sink.is_some_and(|sink| sink.receive(piece).is_break());
        }
        // Once the line has ended, the rest is needed only for a client's calls. A character's action after that point
        // would rest on what the model has made up for somebody else.
        let waits_for_calls = self.is_for_client && self.form.may_call_tools();
        if self.has_line_ended && !waits_for_calls {
            return ControlFlow::Break(());
        }
        ControlFlow::Continue(())
    }

    fn restart(&mut self) -> bool {
        self.has_line_ended = false;
        self.calls_in_text.restart();
        self.line.sink().is_none_or(|sink| sink.restart())
    }
}

/// Reads JSON, which is not speech and so is not cleaned. A reply that begins as JSON is streamed as it arrives. Any
/// other reply is held back, because it may have reasoning or a code fence around its JSON.
struct JsonReplyReader<'a> {
    watcher: Option<&'a mpsc::Sender<String>>,
    /// Whether the reply begins as JSON; `None` until it begins.
    begins_as_json: Option<bool>,
    unsent: String,
    /// The watcher has received a part of the reply.
    is_seen: bool,
    /// The first reply was not JSON.
    asks_again: bool,
}

impl<'a> JsonReplyReader<'a> {
    fn new(watcher: Option<&'a mpsc::Sender<String>>) -> Self {
        Self {
            watcher,
            begins_as_json: None,
            unsent: String::new(),
            is_seen: false,
            asks_again: false,
        }
    }
}

fn is_json(text: &str) -> bool {
    serde_json::from_str::<IgnoredAny>(text).is_ok()
}

impl ReplyReader for JsonReplyReader<'_> {
    type Value = Utterance;

    fn add_correction(&self, request: &mut ModelRequest) {
        before_results(request, |request| {
            if self.asks_again
                && let Some(last) = request.turns.last_mut()
            {
                last.text.push_str(NOT_JSON_HINT);
            }
        });
    }

    fn begin(&mut self, _: &dyn Model) -> Option<&mut dyn ReplySink> {
        self.restart();
        Some(self)
    }

    fn read(&mut self, reply: &Completion) -> Result<Utterance, String> {
        let whole = reply.text.trim();
        // Inside JSON, what looks like reasoning is data.
        let text = if self.is_seen || is_json(whole) {
            whole.to_owned()
        } else {
            unfenced(&without_reasoning(whole)).to_owned()
        };

        // The second reply goes to the client even if it is invalid, so that the client can see what is wrong with it.
        let is_final = self.is_seen || reply.is_cut || self.asks_again;
        if is_final || !reply.calls.is_empty() || is_json(&text) {
            return Ok(answer(text, reply));
        }
        self.asks_again = true;
        Err("gave no JSON".to_owned())
    }

    fn start_over(&mut self) -> bool {
        !self.is_seen
    }
}

impl ReplySink for JsonReplyReader<'_> {
    fn receive(&mut self, mut piece: &str) -> ControlFlow<()> {
        if self.begins_as_json.is_none() {
            piece = piece.trim_start();
            self.begins_as_json = piece.chars().next().map(|first| first == '{');
        }

        if self.begins_as_json == Some(true)
            && let Some(watcher) = self.watcher
        {
            self.unsent.push_str(piece);
            // A slow watcher receives larger pieces.
            if let Ok(permit) = watcher.try_reserve() {
                permit.send(std::mem::take(&mut self.unsent));
                self.is_seen = true;
            }
        }
        ControlFlow::Continue(())
    }

    fn restart(&mut self) -> bool {
        self.begins_as_json = None;
        self.unsent.clear();
        !self.is_seen
    }
}
