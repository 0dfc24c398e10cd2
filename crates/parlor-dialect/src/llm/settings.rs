//! Which settings a request goes out with. Nothing is taken from a model's name, which would be out of
//! date within the year: a request has as few settings as it can do with, what its provider refuses is
//! left out from then on, and what an answer shows of the model is remembered.

use super::model::{ModelRequest, ThinksAloud};
use std::collections::BTreeSet;

use super::clean::Thoughts;
use super::spec::{NamedModel, Provider};

/// Tokens of thought in one reply above which a model is told to think less: a line of talk needs few.
const THOUGHT_TOKENS_MANY: u64 = 200;
/// Tokens that a reply may have on top once a model has used up all of them before it said anything.
pub(super) const ROOM_TOKENS: u32 = 8_192;

/// Replies without reasoning after which a model is taken to write none.
const PLAIN_REPLIES: u32 = 10;

/// A part of a request that a provider may refuse. In this order an error is searched for them: the
/// names of some are part of other names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RequestSetting {
    /// [`ROOM_TOKENS`] on top of the limit of tokens.
    Room,
    /// To think little.
    Effort,
    /// The schema of the reply, which is in the prompt as well.
    Schema,
    Temperature,
    /// Sequences that end the reply.
    Stop,
    /// The count of tokens at the end of a stream.
    StreamUsage,
    MaxTokens,
    /// The newer name for it in OpenAI's API.
    MaxCompletionTokens,
    Stream,
}

impl RequestSetting {
    /// What it is called in a provider's API.
    pub(super) const fn name(self, provider: Provider) -> &'static str {
        match (self, provider) {
            (Self::Effort, Provider::OpenAi) => "reasoning_effort",
            (Self::Effort, Provider::Gemini) => "thinkingLevel",
            (Self::Effort, Provider::Anthropic) => "effort",
            (Self::Effort, Provider::Ollama) => "think",
            (Self::Schema, Provider::OpenAi) => "response_format",
            (Self::Schema, Provider::Gemini) => "responseJsonSchema",
            (Self::Schema, Provider::Anthropic) => "output_config",
            (Self::Schema, Provider::Ollama) => "format",
            (Self::Temperature, _) => "temperature",
            (Self::Stop, Provider::OpenAi | Provider::Ollama) => "stop",
            (Self::Stop, Provider::Gemini) => "stopSequences",
            (Self::Stop, Provider::Anthropic) => "stop_sequences",
            (Self::StreamUsage, _) => "stream_options",
            (Self::Room | Self::MaxTokens, Provider::Gemini) => "maxOutputTokens",
            (Self::Room | Self::MaxTokens, Provider::Ollama) => "num_predict",
            (Self::Room | Self::MaxTokens, _) => "max_tokens",
            (Self::MaxCompletionTokens, _) => "max_completion_tokens",
            (Self::Stream, _) => "stream",
        }
    }

    /// How words begin that mean it, in lower case and without `_`.
    const fn stems(self) -> &'static [&'static str] {
        match self {
            Self::Effort => &["think", "reasoning", "effort"],
            Self::Schema => &[
                "responseformat",
                "responsejson",
                "responsemime",
                "responseschema",
                "jsonschema",
                "schema",
                "structured",
                "outputconfig",
                "outputformat",
                "format",
            ],
            Self::Temperature => &["temperature"],
            Self::Stop => &["stop"],
            Self::StreamUsage => &["streamoptions", "includeusage"],
            Self::Room | Self::MaxTokens | Self::MaxCompletionTokens => &[
                "maxtokens",
                "maxcompletiontokens",
                "maxoutputtokens",
                "numpredict",
            ],
            Self::Stream => &["stream"],
        }
    }

    fn is_meant_by(self, complaint: &str) -> bool {
        let is_part = |c: char| c.is_alphanumeric() || c == '_';
        complaint.split(|c| !is_part(c)).any(|word| {
            let word = word.replace('_', "").to_lowercase();
            self.stems().iter().any(|stem| word.starts_with(stem))
        })
    }
}

/// What is known of one model. A new one is asked with the fewest settings.
#[derive(Debug, Default)]
pub(super) struct AcceptedSettings {
    refused: BTreeSet<RequestSetting>,
    /// It thinks much where nobody says anything about it.
    thinks: bool,
    /// Its thoughts have used up all tokens of a reply.
    needs_room: bool,
    /// Settings that came in because of an answer and that no answer has come to yet.
    unproven: BTreeSet<RequestSetting>,
    /// A stream had no events in it: the next request is for a reply in one piece.
    whole_next: bool,
    /// The most telling signs of reasoning in its replies so far.
    thoughts: Thoughts,
    /// How many there were.
    replies: u32,
    /// Tokens that it was last told to read.
    context: usize,
}

impl AcceptedSettings {
    /// The settings of the next request.
    pub(super) fn choose(
        &self,
        request: &ModelRequest,
        model: &NamedModel,
        wants_stream: bool,
    ) -> Vec<RequestSetting> {
        use RequestSetting as S;
        let provider = model.provider();
        let is_free = |setting: &S| !self.refused.contains(setting);
        let streamed = wants_stream && !self.whole_next && is_free(&S::Stream);
        // OpenAI itself has all its models take the new name; servers that imitate it know the old one.
        let limits = match provider {
            Provider::OpenAi if model.url().is_none() => [S::MaxCompletionTokens, S::MaxTokens],
            Provider::OpenAi => [S::MaxTokens, S::MaxCompletionTokens],
            _ => [S::MaxTokens; 2],
        };
        let wanted = [
            (S::Room, self.needs_room),
            // Ollama's models think for minutes where nobody says no, and all of them may be told.
            (S::Effort, self.thinks || provider == Provider::Ollama),
            (S::Schema, request.schema.is_some()),
            (S::Temperature, request.temperature.is_some()),
            (S::Stop, !request.stop.is_empty()),
            (S::StreamUsage, streamed && provider == Provider::OpenAi),
            (S::Stream, streamed),
        ];
        let wanted = wanted.into_iter().filter(|(_, wanted)| *wanted);
        let mut chosen: Vec<_> = wanted.map(|(s, _)| s).filter(is_free).collect();
        chosen.extend(limits.into_iter().find(is_free));
        chosen.sort_unstable();
        chosen
    }

    /// Learns which of the settings that were `sent` the provider refuses, if its complaint is about one.
    /// Where it names none, it is one that has just come in.
    pub(super) fn refuse(
        &mut self,
        complaint: &str,
        sent: &[RequestSetting],
        provider: Provider,
    ) -> Option<RequestSetting> {
        // Anthropic's API can't do without it.
        let can_go = |s: &&RequestSetting| {
            provider != Provider::Anthropic || **s != RequestSetting::MaxTokens
        };
        let mut sent = sent.iter().filter(can_go);
        let named = sent.clone().find(|setting| setting.is_meant_by(complaint));
        let refused = *named.or_else(|| sent.find(|setting| self.unproven.contains(setting)))?;
        self.refused.insert(refused);
        Some(refused)
    }

    /// Learns from a reply, for which the model thought so many tokens.
    pub(super) fn answered(&mut self, sent: &[RequestSetting], thought_tokens: u64) {
        self.unproven.retain(|setting| !sent.contains(setting));
        if self.whole_next && !sent.contains(&RequestSetting::Stream) {
            self.whole_next = false;
            self.refused.insert(RequestSetting::Stream);
        }
        if thought_tokens > THOUGHT_TOKENS_MANY && !self.thinks {
            self.thinks = true;
            self.unproven.insert(RequestSetting::Effort);
        }
    }

    /// Learns from the words of a reply how the model marks its reasoning.
    pub(super) fn wrote(&mut self, thoughts: Thoughts) {
        self.thoughts = self.thoughts.max(thoughts);
        self.replies = self.replies.saturating_add(1);
    }

    /// Whether its replies may begin with reasoning. A provider `at_home` keeps that to itself.
    pub(super) fn thinks_aloud(&self, at_home: bool) -> ThinksAloud {
        match (self.thoughts, self.replies) {
            (Thoughts::Marked | Thoughts::EndAlone, _) => ThinksAloud::Perhaps,
            _ if at_home => ThinksAloud::No,
            (Thoughts::None, 0) => ThinksAloud::Perhaps,
            (Thoughts::None, 1..PLAIN_REPLIES) => ThinksAloud::Hardly,
            (Thoughts::None, _) => ThinksAloud::No,
        }
    }

    /// True when its replies begin with reasoning of which only the end is told.
    pub(super) fn begins_with_thoughts(&self) -> bool {
        self.thoughts == Thoughts::EndAlone
    }

    /// Tokens that it is told to read, where a request needs so many. They never become fewer: the model would be
    /// loaded anew.
    pub(super) fn context(&mut self, needed: usize) -> usize {
        self.context = self.context.max(needed);
        self.context
    }

    /// Learns that all tokens were used up before anything was said; true when the next request has more.
    pub(super) fn ran_out(&mut self, sent: &[RequestSetting]) -> bool {
        if !self.needs_room {
            self.needs_room = true;
            self.unproven.insert(RequestSetting::Room);
        }
        !sent.contains(&RequestSetting::Room) && !self.refused.contains(&RequestSetting::Room)
    }

    /// Learns that what was to be a stream had no events in it: perhaps the server knows none.
    pub(super) fn had_no_events(&mut self) {
        self.whole_next = true;
    }

    /// Any other failure: a reply in one piece did not help either.
    pub(super) fn failed(&mut self, sent: &[RequestSetting]) {
        self.whole_next &= sent.contains(&RequestSetting::Stream);
    }

    /// True when a setting has come in that no answer has come to yet.
    pub(super) fn has_untried(&self) -> bool {
        self.unproven
            .iter()
            .any(|setting| !self.refused.contains(setting))
    }

    /// What was refused so far, as the provider's API calls it.
    pub(super) fn refused(&self, provider: Provider) -> Vec<&'static str> {
        let names = self.refused.iter().map(|setting| setting.name(provider));
        names.collect()
    }
}
