//! The dialect that asks a language model.

use super::call::{Call, LineWanted, TalkSize, ToolSupport, configured_context};
use super::clean::{CastNames, Speakers};
use super::decide::Decider;
use super::model::{CallKind, CallRank, Model, ModelError, ModelFault, ModelHabits, ModelRequest};
use super::models::{ModelRefusal, Models, ScriptedWorlds};
use super::prompt::chat::{ChatLayout, marks_of};
use super::prompt::recap::RecapRequest;
use super::prompt::summary_frame::SummaryReader;
use super::prompt::{self, PromptLimits, SUMMARY_TOKENS_MAX, summary_request, summary_rows};
pub use super::trial::try_out;
use super::{question, tools};
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::{AnswerState, ChatTask, Dice, LineKey, Name, Sampling, Slug};
use parlor_ports::error::{PortError, PortResult};
use parlor_services::dialect::{
    ChatModel, Dialect, Embedder, MeaningQuestion, MemoryBudget, PersonaOverflow, SummaryCost,
    SummarySubject, Utterance,
};
use parlor_world::prompt::PromptOutline;
use parlor_world::{Character, DialectSpec, OnFailure, Prompt, PromptLine, Purpose, World};
use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use uuid::Uuid;

/// How many characters with a truncated persona are remembered, so that each is warned about once.
const WARNED_MAX: usize = 1_000;

/// Maximum length of an answer to a person, in characters. `reply_tokens_max` ends it sooner.
const ANSWER_CHARS_MAX: usize = 256 << 10;

/// How much of an answer shows that a filter lets it pass. Some filters intervene only after its first words.
const PROBE_TOKENS: u32 = 64;

/// By default, Ollama unloads a model and its cache after this long without a call.
const CACHE_KEPT_FOR: Duration = Duration::from_secs(300);

/// Which model speaks for a character.
#[derive(Clone)]
enum ModelChoice {
    /// No model is named anywhere.
    Nobody,
    Model(Arc<dyn Model>),
    /// A model is named but can't be used, for this reason. Usually its key is missing.
    Missing(String),
}

pub struct LlmDialect {
    /// The model of the characters that name none.
    default_choice: ModelChoice,
    /// The models that individual characters name, keyed by the model string as written.
    choices_by_name: BTreeMap<String, ModelChoice>,
    cast: Arc<CastNames>,
    limits: PromptLimits,
    /// True if the world sets the size of all its prompts, so that neither the server nor a talk changes it.
    world_sets_size: bool,
    /// The server's limit on the size of a prompt.
    size_setting: Option<u32>,
    /// See [`ModelRequest::configured_context`].
    configured_context: u32,
    /// The world's settings, with the server's as defaults.
    sampling: Sampling,
    on_failure: OnFailure,
    checks_every_line: bool,
    world: Slug,
    /// Tells whether the operator currently keeps a world's own life away from the model.
    scripted: Option<ScriptedWorlds>,
    /// True in a world that declares no dialect, whose author hasn't asked for a model.
    answers_only_people: bool,
    embedder: Option<Arc<dyn Embedder>>,
    /// Slugs of characters whose persona did not fit.
    warned_characters: Mutex<HashSet<String>>,
    tools: ToolSupport,
}

impl LlmDialect {
    /// Builds the dialect `name` of `world`. A character uses its own model, else the dialect's, else the world's,
    /// else the process's. Without `models`, no model is used.
    ///
    /// # Errors
    /// Fails if the world names a model that it may not use. A missing key is not an error: the affected characters
    /// fall back, and the log says why.
    pub fn build(
        world: &World,
        name: &str,
        spec: &DialectSpec,
        models: Option<&Models>,
    ) -> Result<Self, ModelRefusal> {
        let choose = |model_name: Option<&str>| match models {
            Some(models) => choose_model(world, model_name, models),
            None => Ok(ModelChoice::Nobody),
        };
        let model_names = world
            .cast
            .iter()
            .filter(|character| character.dialect == name)
            .filter_map(|character| character.model.as_deref());
        let mut choices_by_name = BTreeMap::new();
        for model_name in model_names {
            if !choices_by_name.contains_key(model_name) {
                choices_by_name.insert(model_name.to_owned(), choose(Some(model_name))?);
            }
        }

        // The process's setting can only lower the context size, and only for a world that doesn't set one.
        let world_sets_size = world.llm.context_tokens_max.is_some();
        let size_setting = models.and_then(Models::context_tokens_max);
        let mut limits = PromptLimits::from(&world.llm);
        if !world_sets_size && let Some(tokens) = size_setting {
            limits.context_tokens_max = limits.context_tokens_max.min(tokens);
        }

        let sampling = models.map_or_else(|| world.llm.sampling(), |models| models.sampling(world));
        let names = world.cast.iter().map(|c| c.name.as_str());
        Ok(Self {
            default_choice: choose(spec.model.as_deref().or(world.llm.model.as_deref()))?,
            choices_by_name,
            cast: Arc::new(CastNames::new(names)),
            limits,
            world_sets_size,
            size_setting,
            configured_context: configured_context(world, size_setting, sampling),
            sampling,
            on_failure: world.llm.on_failure,
            checks_every_line: models.is_some_and(Models::checks_every_line),
            world: world.name.clone(),
            scripted: models.and_then(Models::scripted_worlds),
            answers_only_people: spec.is_built_in,
            embedder: models.and_then(|models| models.embedder(world)),
            warned_characters: Mutex::default(),
            tools: ToolSupport::default(),
        })
    }

    /// True if a model is named for this character, whether or not it is usable. If none is named, nobody expects
    /// one, so the dialect that speaks instead does not count as a fallback.
    pub fn speaks_for(&self, character: &Character) -> bool {
        !matches!(self.choice_for(character), ModelChoice::Nobody)
    }

    /// True if the line is part of the world's background activity, and that activity currently runs without a model.
    pub fn leaves_to_script(&self, prompt: &Prompt) -> bool {
        rank_of(prompt) == CallRank::World && self.keeps_own_life_scripted()
    }

    /// Returns a decider that asks the dialect's default model, with replies of at most `tokens_out_max` tokens.
    pub fn decider(&self, tokens_out_max: u32) -> Option<Decider> {
        match &self.default_choice {
            ModelChoice::Model(model) if !self.keeps_own_life_scripted() => Some(
                Decider::new(model.clone(), tokens_out_max)
                    .with_sampling(self.sampling)
                    .in_context(self.configured_context),
            ),
            _ => None,
        }
    }

    fn choice_for(&self, character: &Character) -> &ModelChoice {
        character
            .model
            .as_deref()
            .and_then(|model_name| self.choices_by_name.get(model_name))
            .unwrap_or(&self.default_choice)
    }

    fn habits_for(&self, character: &Character) -> ModelHabits {
        match self.choice_for(character) {
            ModelChoice::Model(model) => model.habits(),
            ModelChoice::Nobody | ModelChoice::Missing(_) => ModelHabits::default(),
        }
    }

    /// Asks the speaker's model for a line, and streams it to `pieces` if that is given. A retryable error makes the
    /// line wait, and a terminal one lets the fallback speak or goes to the API client.
    async fn line(
        &self,
        prompt: &Prompt,
        pieces: Option<&mpsc::Sender<String>>,
    ) -> PortResult<Utterance> {
        let model = match self.choice_for(&prompt.speaker) {
            ModelChoice::Model(model) => model,
            ModelChoice::Missing(reason) => {
                let error = PortError::terminal("language model", reason);
                return Err(error.with_state(AnswerState::BadKey));
            }
            ModelChoice::Nobody => {
                return Err(PortError::terminal("language model", "none is named"));
            }
        };

        // The provider's filter has already rejected the line that is being answered, so asking would only fail again.
        if prompt
            .chat
            .as_ref()
            .is_some_and(|chat| chat.is_line_rejected)
        {
            model.fell_back();
            let error = PortError::terminal("language model", "its filter has rejected the line");
            return Err(error.with_state(AnswerState::LineFiltered));
        }

        let model_error = match self.ask(&**model, prompt, pieces).await {
            Ok(utterance) => return Ok(utterance),
            Err(error) => error,
        };
        let spent = model_error.spent;
        let error = self.to_port_error(model_error, prompt);

        // A retryable error makes the line wait, and a client's error goes to the client. Only the others are
        // fallbacks.
        if !error.is_retryable() && !prompt.refuses_fallback() {
            model.fell_back();
        }
        tools::withheld(&error, spent).ok_or(error)
    }

    /// Asks `model` in the way that the prompt calls for: for a client's request, a plain line, or a line with actions.
    async fn ask(
        &self,
        model: &dyn Model,
        prompt: &Prompt,
        watcher: Option<&mpsc::Sender<String>>,
    ) -> Result<Utterance, ModelError> {
        // Asking for the context size also tells the client whether the model is small and takes tools, which is needed
        // below.
        if prompt.chat.is_some() {
            model.context_tokens().await;
        }
        let wanted = LineWanted {
            prompt,
            speakers: &self
                .speakers(prompt)
                .with_marks(marks_of(prompt, model.habits().is_small)),
            chars_max: self.line_chars_max(prompt),
            watcher,
        };
        let request = |limits: &PromptLimits| self.request(prompt, limits);
        let call = self.call(model, prompt);
        match prompt.client() {
            Some(client) => match call.for_client(client, request, wanted).await {
                // The model can't take the client's tools, so it is asked again without them, if the request allows
                // that.
                Err(error) if ToolSupport::is_tool_support_missing(&error) => {
                    let without_tools = tools::without_offer(prompt).ok_or(error)?;
                    Box::pin(self.ask(model, &without_tools, watcher)).await
                }
                result => result,
            },
            None if prompt.actions().is_empty() => call.line(request, wanted).await,
            None => Box::pin(self.ask_with_actions(model, wanted)).await,
        }
    }

    /// Offers the actions as tools. If the provider rejects those, or can't make sense of the model's call, the actions
    /// are asked for as JSON instead. A small model is never offered tools.
    async fn ask_with_actions(
        &self,
        model: &dyn Model,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        let request = |limits: &PromptLimits| self.request(wanted.prompt, limits);
        let call = self.call(model, wanted.prompt);
        if model.habits().is_small {
            return call.line_after_action(request, wanted).await;
        }
        if !self.tools.takes_tools(model) {
            return call.line_without_tools(request, wanted).await;
        }

        match call.line_with_tools(request, wanted).await {
            Err(error) if matches!(error.kind, ModelFault::BadRequest | ModelFault::Garbage) => {
                let utterance = call.line_without_tools(request, wanted).await?;
                // The failure counts against the tools only now, when the same request has worked without them.
                self.tools.note_failure(model, &error);
                Ok(utterance)
            }
            result => result.inspect(|_| self.tools.note_success(model)),
        }
    }

    /// Prepares the call for a line.
    fn call<'a>(&self, model: &'a dyn Model, prompt: &'a Prompt) -> Call<'a> {
        let call = Call::new(model, prompt.payer)
            .ranked(rank_of(prompt))
            .within(self.limits)
            .in_context(self.configured_context)
            .with_sampling(self.sampling_for(prompt));
        if self.world_sets_size || prompt.chat.is_none() {
            return call;
        }
        call.for_talk(TalkSize {
            prompt: Some(prompt),
            setting: self.size_setting,
        })
    }

    /// Combines the sampling settings. The request's take precedence over the character's, then the world's, then the
    /// server's. The exception is the reply length, which a request can lower but not raise.
    fn sampling_for(&self, prompt: &Prompt) -> Sampling {
        let configured = prompt.speaker.sampling.or(self.sampling);
        let requested = prompt
            .chat
            .as_ref()
            .map(|chat| chat.sampling)
            .unwrap_or_default();
        let lengths = [requested.reply_tokens_max, configured.reply_tokens_max];
        Sampling {
            reply_tokens_max: lengths.into_iter().flatten().min(),
            ..requested.or(configured)
        }
    }

    /// The limits that the prompt of a line is fitted to.
    async fn limits(&self, prompt: &Prompt) -> PromptLimits {
        match self.choice_for(&prompt.speaker) {
            ModelChoice::Model(model) => self.call(&**model, prompt).limits().await,
            ModelChoice::Nobody | ModelChoice::Missing(_) => self.limits,
        }
    }

    async fn limits_in_talks(&self, speaker: &Arc<Character>) -> PromptLimits {
        // The limits depend only on the speaker and on being in a talk, so an empty prompt with any dice will do.
        let prompt = Prompt {
            chat: Some(Box::default()),
            ..Prompt::new(speaker.clone(), Purpose::Reply, Dice::new(0, Uuid::nil()))
        };
        self.limits(&prompt).await
    }

    fn request(&self, prompt: &Prompt, limits: &PromptLimits) -> ModelRequest {
        let built = prompt::build(prompt, limits);
        if built.report.persona_cut {
            self.warn_of_cut_persona(prompt, built.report.tokens);
        }
        built.request
    }

    fn warn_of_cut_persona(&self, prompt: &Prompt, tokens: usize) {
        let mut warned = self.warned_characters.lock();
        let is_new = warned.len() < WARNED_MAX && warned.insert(prompt.speaker.slug.to_string());
        if is_new {
            tracing::warn!(
                world.name = prompt.setting.world,
                character.slug = %prompt.speaker.slug,
                prompt.tokens = tokens,
                "the persona does not fit into the context and is cut: shorten it, or raise llm_context_tokens_max, the \
                 world's own [llm] context_tokens_max, or the model's context"
            );
        }
    }

    /// The names and headings by which the cleaner recognises where the model stops speaking for this character.
    fn speakers(&self, prompt: &Prompt) -> Speakers {
        let earlier_speakers = prompt.memory.iter().map(|line| line.from.as_str());
        let present = prompt.present.iter().chain(&prompt.to).map(Name::as_str);
        let mut seen = HashSet::new();
        let names = present
            .chain(earlier_speakers)
            .filter(|name| seen.insert(*name));
        let speakers = Speakers::new(&prompt.speaker.name, &self.cast, names);
        let Some(chat) = &prompt.chat else {
            return speakers;
        };

        let speakers = if prompt.is_roleplay() {
            speakers.in_roleplay()
        } else {
            speakers.with_person()
        };

        // Sections that the author's texts ask for, such as `<thoughts>`, stay in the answer.
        let fields = prompt.speaker.card.as_ref().map(|card| card.fields());
        let card_texts = fields.iter().flat_map(|fields| fields.spoken_texts());
        let lore = prompt.lore.iter().map(|lore| lore.text.as_str());
        let speakers =
            speakers.with_sections_of(card_texts.chain(lore).chain([&*chat.authors_note]));
        match prompt.memory.last() {
            Some(line) if chat.task == ChatTask::Continue => speakers.continuing(&line.text),
            _ => speakers,
        }
    }

    fn line_chars_max(&self, prompt: &Prompt) -> usize {
        if prompt.chat.is_some() {
            ANSWER_CHARS_MAX
        } else {
            self.limits.line_chars_max as usize
        }
    }

    /// Converts a failed call to a port error, which is retryable if the line should wait for the model.
    ///
    /// With `on_failure = "wait"`, the line waits out any failure that time or an operator can fix. A failure that
    /// would only recur always falls back, so that a model that keeps producing nonsense can't stall a conversation
    /// forever. Two kinds of line never wait for a budget: gossip about a person, because it would hold up that
    /// person's room, and a conversation among characters when the spent budget is that of whoever started it.
    fn to_port_error(&self, error: ModelError, prompt: &Prompt) -> PortError {
        use ModelFault::{BadRequest, BudgetSpent, Garbage, Refused, TooLong};
        let state = match error.kind {
            _ if let Some(returns_at) = &error.quota_returns_at => {
                AnswerState::QuotaSpentUntil(**returns_at)
            }
            // Parlor's own budgets refuse a call before any request is made, so this refusal came from the provider.
            BudgetSpent if error.requests > 0 => AnswerState::NoCredit,
            BudgetSpent => AnswerState::OutOfBudget,
            ModelFault::BadKey => AnswerState::BadKey,
            ModelFault::UnknownModel => AnswerState::UnknownModel,
            ModelFault::RateLimited => AnswerState::RateLimited,
            TooLong | BadRequest => AnswerState::BadRequest,
            Refused => AnswerState::Filtered,
            Garbage => AnswerState::Refused,
            ModelFault::Timeout => AnswerState::TooSlow,
            _ => AnswerState::Unavailable,
        };

        let would_recur = matches!(error.kind, Refused | Garbage | TooLong | BadRequest);
        let holds_up_others =
            is_paid_gossip(prompt) || (error.is_payers_budget && prompt.chat.is_none());
        let cannot_wait_for_budget = holds_up_others && error.kind == BudgetSpent;
        let objection = tools::objection(&error, prompt);
        let has_no_fallback = prompt.refuses_fallback();
        let waits = self.on_failure == OnFailure::Wait || has_no_fallback;

        let error = if waits && !would_recur && !cannot_wait_for_budget {
            let wait = error.retry_after;
            PortError::retryable("language model", error).with_retry_after(wait)
        } else {
            PortError::terminal("language model", error)
        };
        error.with_state(state).with_objection(objection)
    }
}

#[async_trait]
impl ChatModel for LlmDialect {
    async fn context_tokens(&self, speaker: &Arc<Character>) -> Option<u32> {
        Some(self.limits_in_talks(speaker).await.context_tokens_max)
    }

    async fn context_ceiling(&self, speaker: &Arc<Character>) -> Option<u32> {
        let limits = self.limits_in_talks(speaker).await;
        match self.choice_for(speaker) {
            // Only the default size grows, as far as the model's context allows.
            ModelChoice::Model(model) if limits.has_modest_memory => model.context_tokens().await,
            _ => Some(limits.context_tokens_max),
        }
    }

    async fn memory_budget(&self, prompt: &Prompt) -> MemoryBudget {
        let limits = self.limits(prompt).await;
        ChatLayout::new(prompt, &limits).memory_budget()
    }

    async fn relevant_in_sight(&self, prompt: &Prompt) -> Vec<LineKey> {
        let limits = self.limits(prompt).await;
        ChatLayout::new(prompt, &limits).memories().relevant_keys
    }

    async fn outline(&self, prompt: &Prompt) -> Option<PromptOutline> {
        Some(ChatLayout::outline(prompt, &self.limits(prompt).await))
    }

    fn embedder(&self) -> Option<Arc<dyn Embedder>> {
        self.embedder.clone()
    }

    async fn persona_overflow(&self, prompt: &Prompt) -> Option<PersonaOverflow> {
        let limits = self.limits(prompt).await;
        ChatLayout::overflow(prompt, &limits)
    }

    async fn summary_capacity(
        &self,
        prompt: &Prompt,
        subject: SummarySubject,
        lines: &[PromptLine],
    ) -> usize {
        // A summary always takes at least one line, or it would never advance.
        if lines.len() <= 1 {
            return 1;
        }

        let limits = self.limits(prompt).await;
        let rows = match subject {
            SummarySubject::Person => summary_rows(prompt, &limits, lines),
            SummarySubject::Recap => RecapRequest::new(prompt, &limits).rows(lines),
        };
        rows.len().max(1)
    }

    async fn summary_cost(
        &self,
        prompt: &Prompt,
        subject: SummarySubject,
        lines: &[PromptLine],
    ) -> SummaryCost {
        let ModelChoice::Model(model) = self.choice_for(&prompt.speaker) else {
            return SummaryCost::default();
        };
        let limits = self.limits(prompt).await;
        super::summary_cost::estimate(prompt, &limits, subject, lines, model.price().await).await
    }

    fn checks_every_line(&self) -> bool {
        self.checks_every_line
    }

    fn is_local(&self, speaker: &Character) -> bool {
        self.habits_for(speaker).is_local
    }

    fn takes_one_call(&self, speaker: &Character) -> bool {
        self.habits_for(speaker).takes_one_call
    }

    fn cache_needed_for(&self, speaker: &Character) -> Option<Duration> {
        let habits = self.habits_for(speaker);
        if !habits.caches_one_prompt {
            return None;
        }
        CACHE_KEPT_FOR.checked_sub(habits.idle_for?)
    }

    /// Asks the speaker's model a question that is answered with yes or no. Returns `None` if there is no usable
    /// answer.
    async fn confirms(&self, prompt: &Prompt, question: MeaningQuestion<'_>) -> Option<bool> {
        let ModelChoice::Model(model) = self.choice_for(&prompt.speaker) else {
            return None;
        };

        // Tools come first in a prompt, so a question without them would not share the talk's cached prefix.
        let habits = model.habits();
        let has_tools = !prompt.actions().is_empty() && !habits.is_small;
        match question {
            // The model keeps only its last prompt cached. Appending the question to the talk leaves that cache intact.
            MeaningQuestion::Telling { reply, .. } if habits.caches_one_prompt && !has_tools => {
                let call = self.call(&**model, prompt).with_zero_temperature();
                question::ask_after_reply(
                    &call,
                    |limits| self.request(prompt, limits),
                    reply,
                    question,
                )
                .await
            }
            // Every other question is asked without the talk's prompt, so that no card can influence the check for
            // danger.
            _ => {
                let mut call =
                    Call::new(&**model, prompt.payer).in_context(self.configured_context);
                // A small model is often undecided, so with any temperature its verdict would be random.
                if habits.is_small {
                    call = call.with_zero_temperature();
                }
                question::ask(&call, question).await
            }
        }
    }

    async fn is_filtered(&self, prompt: &Prompt) -> Option<bool> {
        let ModelChoice::Model(model) = self.choice_for(&prompt.speaker) else {
            return None;
        };
        let request = |limits: &PromptLimits| ModelRequest {
            kind: CallKind::Question,
            tokens_out_max: PROBE_TOKENS.min(limits.reply_tokens_max),
            ..self.request(prompt, limits)
        };

        let call = self.call(&**model, prompt);
        match call.text(request, |_| Ok(())).await {
            Ok(_) => Some(false),
            Err(error) if error.kind == ModelFault::Refused => Some(true),
            // Any other failure says nothing about the filter.
            Err(_) => None,
        }
    }

    async fn summarize(
        &self,
        prompt: &Prompt,
        subject: SummarySubject,
        before: &str,
        lines: &[PromptLine],
    ) -> PortResult<String> {
        let ModelChoice::Model(model) = self.choice_for(&prompt.speaker) else {
            return Err(PortError::terminal("language model", "none is available"));
        };

        // A summary is not in the character's voice, so it uses the dialect's sampling settings instead of the character's.
        let call = self
            .call(&**model, prompt)
            .ranked(CallRank::Upkeep)
            .with_sampling(self.sampling);
        let request = |limits: &PromptLimits| match subject {
            SummarySubject::Person => summary_request(prompt, limits, before, lines),
            SummarySubject::Recap => RecapRequest::new(prompt, limits).build(before, lines),
        };
        let tokens_max = match subject {
            SummarySubject::Person => SUMMARY_TOKENS_MAX,
            SummarySubject::Recap => RecapRequest::new(prompt, &call.limits().await).summary_tokens,
        };

        let mut reader = SummaryReader::new(before, tokens_max);
        let answer = call.text(request, |reply| reader.read(reply)).await;
        Ok(answer
            .map_err(|error| self.to_port_error(error, prompt))?
            .value)
    }
}

#[async_trait]
impl Dialect for LlmDialect {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        self.line(prompt, None).await
    }

    fn is_slow(&self) -> bool {
        std::iter::once(&self.default_choice)
            .chain(self.choices_by_name.values())
            .any(|choice| matches!(choice, ModelChoice::Model(_)))
    }

    fn keeps_own_life_scripted(&self) -> bool {
        let is_set_to_scripted = || {
            self.scripted
                .as_ref()
                .is_some_and(|contains| contains(&self.world))
        };
        // Without any model there is nothing to keep the world's own life away from.
        self.is_slow() && (self.answers_only_people || is_set_to_scripted())
    }

    fn chat_model(&self, speaker: &Character) -> Option<&dyn ChatModel> {
        let has_model = matches!(self.choice_for(speaker), ModelChoice::Model(_));
        has_model.then_some(self)
    }

    async fn speak_in_pieces(
        &self,
        prompt: &Prompt,
        pieces: &mpsc::Sender<String>,
    ) -> PortResult<Utterance> {
        self.line(prompt, Some(pieces)).await
    }
}

/// Whether the line is gossip about a person, which that person's budget pays for.
fn is_paid_gossip(prompt: &Prompt) -> bool {
    prompt.payer.is_some() && matches!(prompt.purpose, Purpose::Gossip(_))
}

fn rank_of(prompt: &Prompt) -> CallRank {
    match prompt.chat {
        Some(_) => CallRank::Person,
        None if is_paid_gossip(prompt) => CallRank::Upkeep,
        None => CallRank::World,
    }
}

/// Resolves a model's name, or takes the process's default model if there is no name.
fn choose_model(
    world: &World,
    model_name: Option<&str>,
    models: &Models,
) -> Result<ModelChoice, ModelRefusal> {
    let spec = match model_name {
        Some(model_name) => models.parse_allowed(model_name)?,
        None => models.default_spec().clone(),
    };
    if spec.is_none() {
        return Ok(ModelChoice::Nobody);
    }
    Ok(match models.get(world, &spec) {
        Ok(model) => ModelChoice::Model(model),
        Err(error) => {
            tracing::warn!(world.name = %world.name, %error,
                "a language model can't be used; its characters fall back");
            ModelChoice::Missing(error.to_string())
        }
    })
}
