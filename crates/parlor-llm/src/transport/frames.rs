//! Reads what a reply reports besides its text: token counts, a filter's verdict or an error. The client library drops
//! much of that, and reports the rest only at the end of a stream, which not every stream reaches.

use std::sync::LazyLock;

use genai::chat::StopReason;
use regex::Regex;
use serde_json::Value;

use super::tokens_reported::TokensReported;

/// The fields that make an event worth parsing. None can match inside the reply's text, where quotes are escaped.
static RELEVANT_FIELDS: LazyLock<Regex> = LazyLock::new(|| {
    let fields =
        "usage|usageMetadata|error|refusal|blockReason|finish_reason|finishReason|stop_reason";
    Regex::new(&format!(r#""(?:{fields})" *: *(?:\{{|"[^"])"#)).expect("the pattern is valid")
});

/// Where the providers put the finish reason.
const STOPS: [&str; 4] = [
    "/choices/0/finish_reason",
    "/candidates/0/finishReason",
    "/delta/stop_reason",
    "/stop_reason",
];
/// The finish reasons that indicate a failure at OpenRouter, DeepSeek and vLLM.
const FAILED_STOPS: [&str; 3] = ["error", "insufficient_system_resource", "abort"];
/// The finish reasons of filters that the client library doesn't know: Gemini's, Bedrock's and GLM's.
const FILTERED_STOPS: [&str; 6] = [
    "ESCALATION",
    "MODEL_ARMOR",
    "PUP_LIMITED_DISABLED",
    "content_filtered",
    "guardrail_intervened",
    "sensitive",
];
/// With this finish reason, Anthropic says to discard the reply and not to run its calls.
const INVALID_STOP: &str = "schema_enforcement_failed";
/// What some servers write while there is no finish reason yet.
const UNSET_STOPS: [&str; 2] = ["null", "none"];
/// Servers spell a normal end in many ways, such as `eos_token` and `END_OF_TURN`, but only with these words.
const NORMAL_STOP_WORDS: &str = "call calls complete completed done end endoftext eog eos eot finish finished function \
    id im natural normal of reason sequence sequences stop stopped string success text token tool turn use word words";
const ERRORS: [&str; 3] = ["/error", "/choices/0/error", "/x_groq/error"];
const REFUSALS: [&str; 2] = ["/choices/0/message/refusal", "/choices/0/delta/refusal"];

/// What a whole reply, or the events of a stream, have reported.
#[derive(Debug, Default)]
pub(super) struct ReplyFacts {
    pub(super) tokens: TokensReported,
    /// Why the model stopped, once it has. [`StopReason::Other`] is any reason that doesn't mean a finished reply.
    pub(super) stop: Option<StopReason>,
    /// The provider's name for the reason why the reply is withheld.
    pub(super) filter: Option<String>,
    /// An error in a response that had a success status.
    pub(super) error: Option<Value>,
}

impl ReplyFacts {
    pub(super) fn read(&mut self, body: &Value) {
        self.tokens.read(body);
        let mut errors = ERRORS.iter().filter_map(|pointer| body.pointer(pointer));
        if let Some(error) = errors.find(|error| is_set(error)) {
            self.error = Some(error.clone());
        }
        if let Some(reason) = STOPS.iter().find_map(|pointer| text_at(body, pointer)) {
            self.note_stop(reason);
        }
        if let Some(reason) = text_at(body, "/promptFeedback/blockReason") {
            self.filter = Some(reason.to_owned());
        }
        // Only the word is kept, because the refusal itself is the model's text, and may repeat a person's.
        if REFUSALS
            .iter()
            .any(|pointer| text_at(body, pointer).is_some())
        {
            self.filter = Some("refusal".to_owned());
        }
    }

    pub(super) fn note_stop(&mut self, reason: &str) {
        let lower = reason.to_lowercase();
        if UNSET_STOPS.contains(&lower.as_str()) {
            return;
        }

        let stop = match StopReason::from(reason.to_owned()) {
            StopReason::Other(reason) if is_normal_end(&lower) => StopReason::Completed(reason),
            stop => stop,
        };
        if matches!(stop, StopReason::ContentFilter(_)) || FILTERED_STOPS.contains(&reason) {
            self.filter = Some(reason.to_owned());
        }
        if FAILED_STOPS.contains(&reason) {
            self.error.get_or_insert_with(|| reason.into());
        }
        self.stop = Some(stop);
    }

    /// The reason why the model stopped, if that is neither a normal end nor a limit of tokens.
    pub(super) fn unfinished_reason(&self) -> Option<&str> {
        match &self.stop {
            Some(StopReason::Other(reason)) => Some(reason),
            _ => None,
        }
    }

    /// True if the provider says that no part of the reply may be used.
    pub(super) fn is_invalid(&self) -> bool {
        self.unfinished_reason() == Some(INVALID_STOP)
    }
}

/// The text at a JSON pointer. An empty one counts as missing, because some servers write unset fields that way.
fn text_at<'v>(body: &'v Value, pointer: &str) -> Option<&'v str> {
    let text = body.pointer(pointer)?.as_str()?;
    (!text.trim().is_empty()).then_some(text)
}

/// True if a finish `reason`, in lower case, consists only of words that mean a normal end.
fn is_normal_end(reason: &str) -> bool {
    let mut words = reason
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .peekable();
    words.peek().is_some()
        && words.all(|word| NORMAL_STOP_WORDS.split(' ').any(|known| known == word))
}

fn is_set(error: &Value) -> bool {
    match error {
        Value::String(text) => !text.is_empty(),
        Value::Object(fields) => !fields.is_empty(),
        _ => false,
    }
}

/// Inspects each event of a stream once.
#[derive(Debug, Default)]
pub(super) struct StreamWatch {
    facts: ReplyFacts,
    has_events: bool,
    /// Anthropic's latest block is a reasoning block, whose text may be omitted.
    is_thinking: bool,
    /// The latest event that had only token counts. Gemini sends them with every piece, so only the last is parsed.
    unparsed_counts: String,
}

impl StreamWatch {
    pub(super) fn read_event(&mut self, data: &str) {
        self.has_events |= !data.is_empty();
        if data.contains("\"content_block_start\"") {
            self.is_thinking = data.contains("thinking\"");
        }

        let mut has_counts = false;
        for field in RELEVANT_FIELDS.find_iter(data) {
            // Only token counts can be parsed later, and even those not before the prompt's tokens are known, because
            // Anthropic reports them only in its first count.
            if self.facts.tokens.count().input == 0 || !field.as_str().starts_with("\"usage") {
                self.facts.read(&parsed(data));
                return;
            }
            has_counts = true;
        }
        if has_counts {
            data.clone_into(&mut self.unparsed_counts);
        }
    }

    pub(super) fn is_thinking(&self) -> bool {
        self.is_thinking
    }

    pub(super) fn has_events(&self) -> bool {
        self.has_events
    }

    /// True if an event held an error or a filter's verdict.
    pub(super) fn has_failed(&self) -> bool {
        self.facts.error.is_some() || self.facts.filter.is_some()
    }

    /// What has been reported so far, including the counts that were left unparsed.
    pub(super) fn facts(&mut self) -> &mut ReplyFacts {
        if !self.unparsed_counts.is_empty() {
            self.facts
                .read(&parsed(&std::mem::take(&mut self.unparsed_counts)));
        }
        &mut self.facts
    }
}

/// An event that is not JSON is ignored here, because the library reports it.
fn parsed(data: &str) -> Value {
    serde_json::from_str(data).unwrap_or_default()
}
