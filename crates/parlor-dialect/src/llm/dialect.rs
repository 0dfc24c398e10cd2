//! The dialect that asks a language model.

use super::clean::{self, CastNames, Speakers, Stream};
use super::draft::LineDraft;
use super::model::{Model, ModelError, ModelFault, ModelRequest, PromptTurn, TurnRole};
use super::models::{ModelRefusal, Models};
use super::prompt::chat::ChatLayout;
use super::prompt::{self, PromptLimits, SUMMARY_TOKENS_MAX, summary_request};
use super::repeats::SaidBefore;
use super::tokens::head;
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::Name;
use parlor_model::world::{DialectSpec, OnFailure};
use parlor_model::{AnswerState, Character, Prompt, PromptLine, Purpose, World};
use parlor_ports::dialect::{ChatModel, Dialect, PersonaOverflow, Utterance};
use parlor_ports::error::{PortError, PortResult};
use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;
use tokio::sync::mpsc;

/// How many characters with a truncated persona are remembered, so that each is warned about once.
const WARNED_MAX: usize = 1_000;
/// How often a model is asked for a line before its answers count as garbage.
const ASKED_MAX: u32 = 2;

/// Maximum length of a role-play reply, in characters. `reply_tokens_max` usually ends it sooner.
const ROLEPLAY_CHARS_MAX: usize = 12_000;
/// Minimum context size in tokens, whatever the provider reports.
const CONTEXT_TOKENS_MIN: u32 = 1_024;

/// Which model speaks for a character.
#[derive(Clone)]
enum ModelChoice {
    /// No model is named anywhere.
    Nobody,
    Model(Arc<dyn Model>),
    /// A model is named but can't be used, for this reason.
    Missing(String),
}

pub struct LlmDialect {
    choice: ModelChoice,
    /// The models that individual characters name, keyed by the model string as written.
    own: BTreeMap<String, ModelChoice>,
    cast: Arc<CastNames>,
    limits: PromptLimits,
    /// True if the world sets no context limit: chats then use the one that the provider reports, if any.
    context_by_provider: bool,
    on_failure: OnFailure,
    /// Slugs of characters whose persona did not fit.
    warned: Mutex<HashSet<String>>,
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
        let choose = |text: Option<&str>| match models {
            Some(models) => choice(world, text, models),
            None => Ok(ModelChoice::Nobody),
        };
        let mut own = BTreeMap::new();
        let named = world.cast.iter().filter(|c| c.dialect == name);
        for text in named.filter_map(|c| c.model.as_deref()) {
            if !own.contains_key(text) {
                own.insert(text.to_owned(), choose(Some(text))?);
            }
        }
        let names = world.cast.iter().map(|c| c.name.as_str());
        Ok(Self {
            choice: choose(spec.model.as_deref().or(world.llm.model.as_deref()))?,
            own,
            cast: Arc::new(CastNames::new(names)),
            limits: PromptLimits::from(&world.llm),
            context_by_provider: world.llm.context_tokens_max.is_none(),
            on_failure: world.llm.on_failure,
            warned: Mutex::default(),
        })
    }

    /// True if a model is named for this character, whether or not it is usable. If none is named, nobody expects
    /// one, so the dialect that speaks instead does not count as a fallback.
    pub fn speaks_for(&self, character: &Character) -> bool {
        !matches!(self.choice_for(character), ModelChoice::Nobody)
    }

    /// The model for characters that don't name their own.
    pub(crate) fn model(&self) -> Option<Arc<dyn Model>> {
        match &self.choice {
            ModelChoice::Model(model) => Some(model.clone()),
            ModelChoice::Nobody | ModelChoice::Missing(_) => None,
        }
    }

    fn choice_for(&self, character: &Character) -> &ModelChoice {
        let own = character.model.as_deref().and_then(|m| self.own.get(m));
        own.unwrap_or(&self.choice)
    }

    async fn line(
        &self,
        prompt: &Prompt,
        pieces: Option<&mpsc::Sender<String>>,
    ) -> PortResult<Utterance> {
        let model = match self.choice_for(&prompt.speaker) {
            ModelChoice::Model(model) => model,
            ModelChoice::Missing(why) => return Err(PortError::terminal("language model", why)),
            ModelChoice::Nobody => {
                return Err(PortError::terminal("language model", "none is named"));
            }
        };
        let said = self.ask(&**model, prompt, pieces).await;
        let said = said.map_err(|error| self.failed(error, prompt));
        if said.as_ref().is_err_and(|error| !error.is_retryable()) {
            model.fell_back();
        }
        said
    }

    /// Asks for a line, and asks again if the reply has none or repeats an earlier one. A second repeat is accepted
    /// in a chat with a person, but not between characters, who would keep looping.
    async fn ask(
        &self,
        model: &dyn Model,
        prompt: &Prompt,
        pieces: Option<&mpsc::Sender<String>>,
    ) -> Result<Utterance, ModelError> {
        let mut request = self.request(prompt).await;
        let speakers = self.speakers(prompt);
        let before = SaidBefore::of(prompt, &speakers);
        let name = prompt::data::name(&prompt.speaker.name);
        let chars_max = self.line_chars_max(prompt);
        let mut again = None;
        for asked in 1..=ASKED_MAX {
            // The second attempt is not streamed, because the first may already have shown text.
            let watcher = pieces.filter(|_| asked == 1);
            let stream = Stream::new(&speakers, chars_max, model.habits().thinks_aloud);
            let mut draft = LineDraft::new(stream, &before, watcher);
            let reply = match (model.complete(&request, Some(&mut draft)).await, again) {
                (Ok(reply), _) => reply,
                (Err(_), Some(line)) => return Ok(Utterance::new(line)),
                (Err(error), None) => return seen_of(&draft, prompt).ok_or(error),
            };
            again = None;
            let hint = match draft.finish(&reply) {
                Some(line) if before.has(&line) => {
                    again = Some(line).filter(|_| !before.is_among_characters());
                    format!(
                        "\nYour last reply repeated a line of this conversation. Let {name} say something new.\n"
                    )
                }
                Some(line) => return Ok(Utterance::new(line)),
                None => format!(
                    "\nYour last reply held no line of {name}. Reply with that one line and nothing else.\n"
                ),
            };
            // In a chat, append to the last turn so that the prefix the provider has cached is unchanged.
            match request.turns.last_mut().filter(|_| prompt.chat.is_some()) {
                Some(last) => last.text.push_str(&hint),
                None => request.system.push_str(&hint),
            }
        }
        let what = format!(
            "{} gave no new line of {} in {ASKED_MAX} replies",
            model.name(),
            prompt.speaker.slug
        );
        again
            .map(Utterance::new)
            .ok_or_else(|| ModelError::new(ModelFault::Garbage, what))
    }

    /// The limits of a prompt. In a chat, the context is the size the provider reports minus the reply.
    async fn limits(&self, prompt: &Prompt) -> PromptLimits {
        let mut limits = self.limits;
        if let ModelChoice::Model(model) = self.choice_for(&prompt.speaker)
            && self.context_by_provider
            && prompt.chat.is_some()
            && let Some(reported) = model.context_tokens().await
        {
            limits.reply_tokens_max = limits.reply_tokens_max.min(reported / 4).max(1);
            limits.context_tokens_max =
                (reported - limits.reply_tokens_max).max(CONTEXT_TOKENS_MIN);
        }
        limits
    }

    async fn request(&self, prompt: &Prompt) -> ModelRequest {
        let built = prompt::build(prompt, &self.limits(prompt).await);
        if built.report.persona_cut {
            self.warn_once(prompt, built.report.tokens);
        }
        ModelRequest {
            payer: prompt.payer,
            ..built.request
        }
    }

    fn warn_once(&self, prompt: &Prompt, tokens: usize) {
        let mut warned = self.warned.lock();
        let is_new = warned.len() < WARNED_MAX && warned.insert(prompt.speaker.slug.to_string());
        if is_new {
            tracing::warn!(
                world.name = prompt.setting.world,
                character.slug = %prompt.speaker.slug,
                prompt.tokens = tokens,
                "the persona does not fit into [llm] context_tokens_max and is cut"
            );
        }
    }

    fn speakers(&self, prompt: &Prompt) -> Speakers {
        let heard = prompt.memory.iter().map(|line| line.from.as_str());
        let present = prompt.present.iter().chain(&prompt.to).map(Name::as_str);
        let speakers = Speakers::new(&prompt.speaker.name, &self.cast, present.chain(heard));
        if prompt.is_roleplay() {
            speakers.in_roleplay()
        } else {
            speakers
        }
    }

    fn line_chars_max(&self, prompt: &Prompt) -> usize {
        if prompt.is_roleplay() {
            ROLEPLAY_CHARS_MAX
        } else {
            self.limits.line_chars_max as usize
        }
    }

    /// With `on_failure = "wait"`, the line waits out any failure that time or an operator can fix. A failure that
    /// would only recur always falls back: a model that keeps talking nonsense must not stall a conversation
    /// forever. Nor does gossip about a person wait for a budget, because it would hold up their room.
    fn failed(&self, error: ModelError, prompt: &Prompt) -> PortError {
        use ModelFault::{BadRequest, BudgetSpent, Garbage, Refused, TooLong};
        let state = match error.kind {
            BudgetSpent => AnswerState::OutOfBudget,
            Refused | Garbage => AnswerState::Refused,
            _ => AnswerState::Unavailable,
        };
        let recurs = matches!(error.kind, Refused | Garbage | TooLong | BadRequest);
        let is_paid_gossip = prompt.payer.is_some() && matches!(prompt.purpose, Purpose::Gossip(_));
        let is_unpaid = is_paid_gossip && state == AnswerState::OutOfBudget;
        let error = if self.on_failure == OnFailure::Wait && !recurs && !is_unpaid {
            let wait = error.retry_after;
            PortError::retryable("language model", error).with_retry_after(wait)
        } else {
            PortError::terminal("language model", error)
        };
        error.with_state(state)
    }
}

/// The part of a failed reply that a person has already seen. In a session it is kept and can be continued.
fn seen_of(draft: &LineDraft<'_>, prompt: &Prompt) -> Option<Utterance> {
    prompt.chat.as_ref().filter(|chat| chat.in_session)?;
    Some(Utterance {
        trouble: Some(AnswerState::BrokenOff),
        ..Utterance::new(draft.seen()?)
    })
}

#[async_trait]
impl ChatModel for LlmDialect {
    async fn lines_out_of_sight(&self, prompt: &Prompt) -> usize {
        let limits = self.limits(prompt).await;
        ChatLayout::new(prompt, &limits).lines_out_of_sight()
    }

    async fn persona_overflow(&self, prompt: &Prompt) -> Option<PersonaOverflow> {
        let limits = self.limits(prompt).await;
        ChatLayout::new(prompt, &limits).overflow()
    }

    async fn summarize(
        &self,
        prompt: &Prompt,
        before: &str,
        lines: &[PromptLine],
    ) -> PortResult<String> {
        let ModelChoice::Model(model) = self.choice_for(&prompt.speaker) else {
            return Err(PortError::terminal("language model", "none is available"));
        };
        let request = summary_request(prompt, &self.limits(prompt).await, before, lines);
        let reply = model.complete(&request, None).await;
        let summary = clean::plain(&reply.map_err(|error| self.failed(error, prompt))?.text);
        Ok(head(&summary, SUMMARY_TOKENS_MAX).to_owned())
    }
}

#[async_trait]
impl Dialect for LlmDialect {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        self.line(prompt, None).await
    }

    fn is_slow(&self) -> bool {
        let mut choices = std::iter::once(&self.choice).chain(self.own.values());
        choices.any(|choice| matches!(choice, ModelChoice::Model(_)))
    }

    fn chat_model(&self, speaker: &Character) -> Option<&dyn ChatModel> {
        let has_one = matches!(self.choice_for(speaker), ModelChoice::Model(_));
        has_one.then_some(self)
    }

    async fn speak_in_pieces(
        &self,
        prompt: &Prompt,
        pieces: &mpsc::Sender<String>,
    ) -> PortResult<Utterance> {
        self.line(prompt, Some(pieces)).await
    }
}

/// Tests a model by asking for one word, with the code path and settings used for the lines of `world`. Asks again
/// if the reply shows that later requests will use different settings. Returns the word, if the reply has one.
///
/// # Errors
/// Fails if requests for lines would fail too.
pub async fn try_out(model: &dyn Model, world: &World) -> Result<Option<String>, ModelError> {
    let limits = PromptLimits::from(&world.llm);
    let request = ModelRequest {
        system: "Reply with one word.".to_owned(),
        turns: vec![PromptTurn::new(TurnRole::User, "Hello!")],
        tokens_out_max: limits.reply_tokens_max,
        ..ModelRequest::default()
    };
    let speakers = Speakers::new("Parlor", &Arc::default(), []);
    let before = SaidBefore::default();
    let mut asked = 0;
    loop {
        let chars_max = limits.line_chars_max as usize;
        let stream = Stream::new(&speakers, chars_max, model.habits().thinks_aloud);
        let mut draft = LineDraft::new(stream, &before, None);
        let reply = model.complete(&request, Some(&mut draft)).await?;
        asked += 1;
        if asked == ASKED_MAX || !model.habits().has_untried_settings {
            return Ok(draft.finish(&reply));
        }
    }
}

fn choice(world: &World, text: Option<&str>, models: &Models) -> Result<ModelChoice, ModelRefusal> {
    let spec = match text {
        Some(text) => models.named(text)?,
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
