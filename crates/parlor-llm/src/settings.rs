//! Chooses the settings of each request. Nothing is inferred from a model's name, since that would be outdated
//! within a year. Instead a request uses as few settings as possible, settings that the provider refuses are omitted
//! from requests like it, and what replies reveal about the model is remembered.

mod reasoning;
mod refusals;

pub(super) use reasoning::{ReasoningLessons, ReasoningOutlook, ReplySizes};

use super::model::{CallKind, ModelHabits, ModelRequest, ReasoningBudgets, ThinksAloud};
use parlor_model::{ReasoningEffort, Sampling};
use reasoning::least_efforts;
use refusals::RefusalsByProfile;
use std::ops::RangeInclusive;

use super::caches::MarkStyle;
use super::clean::Thoughts;
use super::schema_bounds;
use super::spec::{NamedModel, Provider};

/// In a complaint about the length of replies, a number below this is not taken for the provider's limit.
const PLAUSIBLE_LIMIT_TOKENS_MIN: u32 = 512;

/// The lowest token limit that OpenAI accepts.
const LOWEST_LIMIT_TOKENS: u32 = 16;

/// After this many replies without reasoning, a model is assumed to write none.
const PLAIN_REPLIES: u32 = 10;

/// A part of a request that a provider may refuse. Errors are searched for them in this order, because some names
/// are contained in others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RequestSetting {
    /// How much the model is to reason.
    Effort(ReasoningEffort),
    /// The reasoning budget, added to the token limit.
    ReasoningBudget,
    /// The bounds on numbers and lengths in the schema, which not every provider can enforce.
    SchemaBounds,
    /// The schema of the reply, which is in the prompt as well.
    Schema,
    /// Marks for the provider's cache of prompts.
    CacheMarks,
    Temperature,
    TopP,
    FrequencyPenalty,
    PresencePenalty,
    Seed,
    Stop,
    /// Token usage at the end of a stream.
    StreamUsage,
    MaxTokens,
    /// The newer name for `MaxTokens` in OpenAI's API.
    MaxCompletionTokens,
    Stream,
}

impl RequestSetting {
    /// The setting's name in a provider's API.
    pub(super) const fn name(self, provider: Provider) -> &'static str {
        match (self, provider) {
            (Self::Effort(_), Provider::OpenAi) => "reasoning_effort",
            (Self::Effort(_), Provider::Gemini) => "thinkingConfig",
            (
                Self::Effort(ReasoningEffort::Off | ReasoningEffort::Minimal),
                Provider::Anthropic,
            ) => "thinking",
            (Self::Effort(_), Provider::Anthropic) => "effort",
            (Self::Effort(_), Provider::Ollama) => "think",
            (Self::SchemaBounds, _) => "the bounds in a schema",
            (Self::Schema, Provider::OpenAi) => "response_format",
            (Self::Schema, Provider::Gemini) => "responseJsonSchema",
            (Self::Schema, Provider::Anthropic) => "output_config",
            (Self::Schema, Provider::Ollama) => "format",
            (Self::CacheMarks, Provider::OpenAi) => "prompt_cache_breakpoint",
            (Self::CacheMarks, _) => "cache_control",
            (Self::Temperature, _) => "temperature",
            (Self::TopP, Provider::Gemini) => "topP",
            (Self::TopP, _) => "top_p",
            (Self::FrequencyPenalty, Provider::Gemini) => "frequencyPenalty",
            (Self::FrequencyPenalty, _) => "frequency_penalty",
            (Self::PresencePenalty, Provider::Gemini) => "presencePenalty",
            (Self::PresencePenalty, _) => "presence_penalty",
            (Self::Seed, _) => "seed",
            (Self::Stop, Provider::OpenAi | Provider::Ollama) => "stop",
            (Self::Stop, Provider::Gemini) => "stopSequences",
            (Self::Stop, Provider::Anthropic) => "stop_sequences",
            (Self::StreamUsage, _) => "stream_options",
            (Self::ReasoningBudget | Self::MaxTokens, Provider::Gemini) => "maxOutputTokens",
            (Self::ReasoningBudget | Self::MaxTokens, Provider::Ollama) => "num_predict",
            (Self::ReasoningBudget | Self::MaxTokens, _) => "max_tokens",
            (Self::MaxCompletionTokens, _) => "max_completion_tokens",
            (Self::Stream, _) => "stream",
        }
    }

    /// Prefixes of the words that refer to this setting, in lower case and without `_`.
    const fn stems(self) -> &'static [&'static str] {
        match self {
            Self::Effort(_) => &["think", "reasoning", "effort"],
            Self::Schema | Self::SchemaBounds => &[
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
            Self::CacheMarks => &["cachecontrol", "promptcache"],
            Self::Temperature => &["temperature"],
            Self::TopP => &["topp"],
            Self::FrequencyPenalty => &["frequencypenalty", "penalty", "penalties"],
            Self::PresencePenalty => &["presencepenalty", "penalty", "penalties"],
            Self::Seed => &["seed"],
            Self::Stop => &["stop"],
            Self::StreamUsage => &["streamoptions", "includeusage"],
            Self::ReasoningBudget | Self::MaxTokens | Self::MaxCompletionTokens => &[
                "maxtokens",
                "maxcompletiontokens",
                "maxoutputtokens",
                "numpredict",
            ],
            Self::Stream => &["stream"],
        }
    }

    /// True for the settings about reasoning. Parlor adds them of its own accord, so it suspects them if a complaint
    /// names no setting.
    const fn is_about_reasoning(self) -> bool {
        matches!(self, Self::Effort(_) | Self::ReasoningBudget)
    }

    /// Whether a provider's complaint mentions this setting.
    pub(super) fn is_mentioned_in(self, complaint: &str) -> bool {
        complaint
            .split(|c: char| !c.is_alphanumeric() && c != '_')
            .any(|word| {
                let word = word.replace('_', "").to_lowercase();
                self.stems().iter().any(|stem| word.starts_with(stem))
            })
    }
}

/// The token limit that is sent.
pub(super) fn reply_tokens(request: &ModelRequest, settings: &[RequestSetting]) -> u32 {
    if settings.contains(&RequestSetting::ReasoningBudget) {
        request.written_tokens_max()
    } else {
        request.tokens_out_max
    }
}

/// The effort that is sent, if one is.
pub(super) fn effort_in(settings: &[RequestSetting]) -> Option<ReasoningEffort> {
    settings.iter().find_map(|setting| match setting {
        RequestSetting::Effort(effort) => Some(*effort),
        _ => None,
    })
}

/// The reply's schema as it is sent, if it is.
pub(super) fn schema_in(
    request: &ModelRequest,
    settings: &[RequestSetting],
) -> Option<serde_json::Value> {
    let schema = &request.schema.as_ref()?.schema;
    settings.contains(&RequestSetting::Schema).then(|| {
        if settings.contains(&RequestSetting::SchemaBounds) {
            schema.clone()
        } else {
            schema_bounds::without_bounds(schema)
        }
    })
}

/// The settings that `sampling` asks for, each with its value.
pub(super) fn sampling_settings(
    sampling: &Sampling,
) -> impl Iterator<Item = (RequestSetting, f64)> + use<> {
    let all = [
        (RequestSetting::Temperature, sampling.temperature),
        (RequestSetting::TopP, sampling.top_p),
        (RequestSetting::FrequencyPenalty, sampling.frequency_penalty),
        (RequestSetting::PresencePenalty, sampling.presence_penalty),
    ];
    all.into_iter()
        .filter_map(|(setting, value)| Some((setting, value?)))
}

/// What has been learned about one model. An unknown model gets the fewest settings.
#[derive(Debug)]
pub(super) struct AcceptedSettings {
    refused: RefusalsByProfile,
    /// In the order of [`CallKind::ALL`].
    reasoning: [ReasoningLessons; CallKind::ALL.len()],
    pub(super) has_no_system_role: bool,
    /// How many more replies are requested without streaming, because a stream could not be read.
    unstreamed_replies_left: u32,
    /// How many streams in a row could not be read.
    unreadable_streams: u32,
    /// The strongest evidence of reasoning in its replies so far.
    thoughts: Thoughts,
    /// The number of replies since the last one whose reasoning had only an end marker.
    replies_since_end_marker: u32,
}

impl Default for AcceptedSettings {
    fn default() -> Self {
        Self {
            refused: RefusalsByProfile::default(),
            reasoning: CallKind::ALL.map(ReasoningLessons::new),
            has_no_system_role: false,
            unstreamed_replies_left: 0,
            unreadable_streams: 0,
            thoughts: Thoughts::default(),
            replies_since_end_marker: 0,
        }
    }
}

impl AcceptedSettings {
    pub(super) fn reasoning(&mut self, kind: CallKind) -> &mut ReasoningLessons {
        &mut self.reasoning[kind as usize]
    }

    /// Chooses the settings of the next request: those that it calls for, without those that the model has refused.
    pub(super) fn choose(
        &self,
        request: &ModelRequest,
        model: &NamedModel,
        wants_stream: bool,
    ) -> Vec<RequestSetting> {
        use RequestSetting as S;
        let provider = model.provider();
        let refused = self.refused.of(request);
        let is_usable = |setting: &S| !refused.settings.contains(setting);

        let is_streamed =
            wants_stream && self.unstreamed_replies_left == 0 && is_usable(&S::Stream);
        // OpenAI's own models all accept the new name; compatible servers know the old one.
        let limit_names = match provider {
            Provider::OpenAi if model.url().is_none() => [S::MaxCompletionTokens, S::MaxTokens],
            Provider::OpenAi => [S::MaxTokens, S::MaxCompletionTokens],
            _ => [S::MaxTokens; 2],
        };

        let has_bounds = request
            .schema
            .as_ref()
            .is_some_and(|named| schema_bounds::has_bounds(&named.schema));
        let wanted = [
            (
                S::ReasoningBudget,
                request.written_tokens_max() > request.tokens_out_max,
            ),
            (
                S::SchemaBounds,
                has_bounds && provider != Provider::Anthropic,
            ),
            (S::Schema, request.schema.is_some()),
            (S::CacheMarks, MarkStyle::of(model).is_some()),
            (
                S::Seed,
                request.seed.is_some() && provider != Provider::Anthropic,
            ),
            (S::Stop, !request.stop.is_empty()),
            (S::StreamUsage, is_streamed && provider == Provider::OpenAi),
            (S::Stream, is_streamed),
        ];

        let sampling = sampling_settings(&request.sampling).map(|(setting, _)| setting);
        let mut chosen: Vec<_> = wanted
            .into_iter()
            .filter_map(|(setting, is_wanted)| is_wanted.then_some(setting))
            .chain(sampling)
            .filter(is_usable)
            .collect();
        chosen.extend(limit_names.into_iter().find(is_usable));
        chosen.extend(self.effort(request, provider).map(S::Effort));
        chosen.sort_unstable();
        chosen
    }

    /// The reasoning effort to send, if any: the one that the provider requires, or else the first that it hasn't
    /// refused.
    pub(super) fn effort(
        &self,
        request: &ModelRequest,
        provider: Provider,
    ) -> Option<ReasoningEffort> {
        let refused = self.refused.of(request);
        let default_efforts = match request.fixed_effort {
            Some(ReasoningEffort::Off | ReasoningEffort::Minimal) => least_efforts(provider),
            _ => self.reasoning[request.kind as usize].efforts(provider),
        };
        let mut efforts = request.fixed_effort.iter().chain(default_efforts).copied();

        refused.required_effort(request).or_else(|| {
            efforts.find(|effort| !refused.settings.contains(&RequestSetting::Effort(*effort)))
        })
    }

    /// Works out from the provider's complaint which of the `sent` settings it refuses, remembers that, and returns it.
    /// If the complaint names none, an effort or a reasoning budget that has never been accepted is blamed. Returns
    /// `None` if no setting can be left out.
    pub(super) fn note_refusal(
        &mut self,
        request: &ModelRequest,
        complaint: &str,
        sent: &[RequestSetting],
        provider: Provider,
    ) -> Option<RequestSetting> {
        use RequestSetting::{Effort, MaxCompletionTokens, MaxTokens};
        let refusals = self.refused.of(request);
        let already_refused = &refusals.settings;
        let is_required = |setting: &RequestSetting| {
            refusals.required_effort(request).map(Effort) == Some(*setting)
        };
        let proven = &self.reasoning[request.kind as usize].proven;

        // A reply always needs a token limit, so that setting can be dropped only if its other name is still usable.
        let mut droppable = sent.iter().filter(|setting| match setting {
            MaxTokens => {
                provider == Provider::OpenAi && !already_refused.contains(&MaxCompletionTokens)
            }
            MaxCompletionTokens => !already_refused.contains(&MaxTokens),
            _ => true,
        });
        let blamed = droppable
            .clone()
            .find(|setting| setting.is_mentioned_in(complaint))
            .or_else(|| {
                droppable.find(|setting| {
                    setting.is_about_reasoning()
                        && !is_required(setting)
                        && !proven.contains(setting)
                })
            });
        let Some(&refused) = blamed.filter(|setting| !is_required(setting)) else {
            // Leaving out settings has not helped, so they may have been blamed wrongly.
            self.refused.forget(request);
            return None;
        };

        self.refused.entry(request).settings.insert(refused);
        Some(refused)
    }

    /// Returns true if requests like this one can have a reasoning budget. A refusal of it may have been about something
    /// else, so it is tried once more when the model turns out to need it.
    pub(super) fn allow_reasoning_budget(&mut self, request: &ModelRequest) -> bool {
        if !self
            .refused
            .of(request)
            .settings
            .contains(&RequestSetting::ReasoningBudget)
        {
            return true;
        }
        let refused = self.refused.entry(request);
        if refused.has_retried_reasoning_budget {
            return false;
        }
        refused.has_retried_reasoning_budget = true;
        refused.settings.remove(&RequestSetting::ReasoningBudget)
    }

    pub(super) fn forgo_reasoning(&mut self, request: &ModelRequest) {
        self.refused.entry(request).is_reasoning_refused = true;
    }

    pub(super) fn reply_tokens_allowed(&self, request: &ModelRequest) -> RangeInclusive<u32> {
        let refused = self.refused.of(request);
        refused.reply_tokens_min..=refused.reply_tokens_max.unwrap_or(u32::MAX)
    }

    /// Remembers the nearest limit that the provider allows, if its complaint is about the `wanted` one. The complaint
    /// may be only a field's name, in which case the number is in the provider's full message.
    pub(super) fn note_refused_length(
        &mut self,
        request: &ModelRequest,
        wanted: u32,
        complaint: &str,
        provider_message: &str,
    ) -> Option<u32> {
        if !RequestSetting::MaxTokens.is_mentioned_in(complaint) {
            return None;
        }

        let complaint = format!("{complaint} {provider_message}").replace(',', "");
        if wanted < LOWEST_LIMIT_TOKENS && complaint.contains(&LOWEST_LIMIT_TOKENS.to_string()) {
            self.refused.entry(request).reply_tokens_min = LOWEST_LIMIT_TOKENS;
            return Some(LOWEST_LIMIT_TOKENS);
        }

        let allowed = complaint
            .split(|c: char| !c.is_ascii_digit())
            .filter_map(|digits| digits.parse::<u32>().ok())
            .filter(|tokens| (PLAUSIBLE_LIMIT_TOKENS_MIN..wanted).contains(tokens));
        // Gemini states the first number that is too large, so round an odd number down.
        let tokens_max = allowed.max()? & !1;
        self.refused.entry(request).reply_tokens_max = Some(tokens_max);
        Some(tokens_max)
    }

    /// Learns from a successful reply.
    pub(super) fn note_success(&mut self, kind: CallKind, sent: &[RequestSetting]) {
        self.reasoning(kind).proven.extend(sent);
        if sent.contains(&RequestSetting::Stream) {
            self.unreadable_streams = 0;
        } else {
            self.unstreamed_replies_left = self.unstreamed_replies_left.saturating_sub(1);
        }
    }

    /// Learns from a reply's text how the model marks its reasoning.
    pub(super) fn note_thoughts(&mut self, thoughts: Thoughts) {
        self.thoughts = self.thoughts.max(thoughts);
        self.replies_since_end_marker = match thoughts {
            Thoughts::EndAlone => 0,
            Thoughts::None | Thoughts::Marked => self.replies_since_end_marker.saturating_add(1),
        };
    }

    /// Whether its replies may start with reasoning. Official endpoints keep it out of the text.
    fn thinks_aloud(&self, is_official: bool) -> ThinksAloud {
        match (self.thoughts, self.replies_since_end_marker) {
            // A model that has once used an end marker alone is never fully trusted again.
            (Thoughts::EndAlone, 0) => ThinksAloud::Perhaps,
            (Thoughts::EndAlone, 1..PLAIN_REPLIES) => ThinksAloud::Unknown,
            (Thoughts::EndAlone, _) => ThinksAloud::Hardly,
            _ if is_official => ThinksAloud::No,
            (_, 0) => ThinksAloud::Unknown,
            (_, 1..PLAIN_REPLIES) => ThinksAloud::Hardly,
            (_, _) => ThinksAloud::No,
        }
    }

    /// True if its replies start with reasoning that has only an end marker.
    pub(super) fn begins_with_thoughts(&self) -> bool {
        self.thoughts == Thoughts::EndAlone && self.replies_since_end_marker == 0
    }

    /// Records that the response to a streaming request was not a stream. Either the server can't stream, or it
    /// happened to send an error. So streaming is tried again, at growing intervals.
    pub(super) fn note_unreadable_stream(&mut self) {
        if self.unstreamed_replies_left == 0 {
            // The intervals are 2, 16, 128 and so on replies.
            self.unstreamed_replies_left = 8_u32
                .saturating_pow(self.unreadable_streams)
                .saturating_mul(2);
            self.unreadable_streams += 1;
        }
    }

    /// Records any other failure. If the request was not streamed, streaming was not the cause. Streaming stays off
    /// until a request succeeds, because an error that comes with a 200 can be read only without it.
    pub(super) fn note_failure(&mut self, sent: &[RequestSetting]) {
        if !sent.contains(&RequestSetting::Stream) {
            self.unstreamed_replies_left = self.unstreamed_replies_left.min(1);
            self.unreadable_streams = 0;
        }
    }

    /// Summarises what has been learned about `model`: the settings that it refuses, and how it reasons.
    pub(super) fn habits(&self, model: &NamedModel) -> ModelHabits {
        let refused_stream = (self.unreadable_streams > 0).then_some(&RequestSetting::Stream);
        let refused = self.refused.refused_in_own_requests();

        let answer_lessons = &self.reasoning[CallKind::Answer as usize];
        let effort = answer_lessons
            .efforts(model.provider())
            .iter()
            .copied()
            .map(RequestSetting::Effort)
            .find(|setting| !refused.contains(setting));
        let budget =
            (answer_lessons.budget().tokens > 0).then_some(RequestSetting::ReasoningBudget);
        let mut next_settings = effort.into_iter().chain(budget);

        let mut refused_settings: Vec<_> = refused
            .iter()
            .chain(refused_stream)
            .map(|setting| setting.name(model.provider()))
            .collect();
        refused_settings.dedup();
        ModelHabits {
            refused_settings,
            has_cache_marks: MarkStyle::of(model).is_some()
                && !refused.contains(&RequestSetting::CacheMarks),
            has_untried_settings: next_settings
                .any(|setting| !answer_lessons.proven.contains(&setting)),
            reasoning_budgets: ReasoningBudgets(
                self.reasoning.each_ref().map(ReasoningLessons::budget),
            ),
            thinks_aloud: self.thinks_aloud(model.is_official()),
            ..ModelHabits::default()
        }
    }
}
