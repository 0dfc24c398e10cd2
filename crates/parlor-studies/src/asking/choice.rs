//! Which language model answers under each condition, at what price and within which caps.

use super::caps::{CapArgs, ModelSpending};
use super::edition::StudyEdition;
use super::foreseen::{ForeseenModel, foreseen_warnings};
use super::journal::{PERSON, ReplyJournal, ReplyKey};
use super::prompt::CrowdPrompt;
use anyhow::{Context, bail, ensure};
use parlor_experiments::questions::{CrowdQuestion, Thinking};
use parlor_experiments::{Experiment, Study};
use parlor_llm::model::{CallKind, Model, ReasoningBudget};
use parlor_llm::{ModelRefusal, ModelSpec, Models, is_known_to_ignore_temperature};
use parlor_model::{SystemClock, TokenCount, TokenPrice};
use parlor_server::config::Config;
use parlor_server::flags::SettingsArgs;
use parlor_server::process::models;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

const NO_MODEL: &str = "this experiment asks a language model, and none is named: give --llm (such as --llm ollama:llama3.2), \
                        write model = \"..\" under [thinking], or set GEMINI_API_KEY in .env";

/// The model of a condition.
pub(crate) struct ChosenModel {
    /// The model's name without its address; empty if there is no model.
    pub(super) name: String,
    /// The client, or why there is none, which only matters once a reply is missing.
    pub(super) client: Result<Arc<dyn Model>, String>,
    /// The file sets a temperature, and the model is known to ignore it.
    pub(super) ignores_temperature: bool,
    /// The reasoning budget that it needed before the study was resumed.
    earlier_reasoning_budget: ReasoningBudget,
    /// The condition needs a model at all.
    is_asked: bool,
    price: Option<TokenPrice>,
    pub(super) thinking: Thinking,
}

impl ChosenModel {
    fn none(plan: &Experiment) -> Self {
        Self {
            name: String::new(),
            client: Err(NO_MODEL.to_owned()),
            ignores_temperature: false,
            earlier_reasoning_budget: ReasoningBudget::default(),
            is_asked: plan.asks_model(),
            price: plan.thinking.price,
            thinking: plan.thinking.clone(),
        }
    }

    /// What one call costs.
    pub(crate) fn spending(&self, tokens: TokenCount) -> ModelSpending {
        ModelSpending::of_call(tokens).priced(self.price)
    }

    /// The reasoning budget that its next call gets.
    pub(crate) fn reasoning_budget(&self) -> ReasoningBudget {
        let learned = match &self.client {
            Ok(client) => client.habits().reasoning_budgets.of(CallKind::Study),
            Err(_) => CallKind::Study.first_reasoning_budget(),
        };
        ReasoningBudget {
            tokens: learned.tokens.max(self.earlier_reasoning_budget.tokens),
            needed: learned.needed.max(self.earlier_reasoning_budget.needed),
        }
    }

    /// The most that a request with this prompt can cost, if the model reasons for `reasoning_tokens`.
    pub(crate) fn spending_max(
        &self,
        prompt: &CrowdPrompt,
        reasoning_tokens: u32,
    ) -> ModelSpending {
        let written = u64::from(prompt.tokens_out_max) + u64::from(reasoning_tokens);
        let tokens = TokenCount::new(prompt.tokens_in(), written);
        ModelSpending::of_call(tokens).priced(self.price.as_ref().map(TokenPrice::worst_case))
    }
}

pub(crate) struct StudyModels {
    /// One for each condition.
    models: Vec<ChosenModel>,
    /// The prices from the settings.
    prices: BTreeMap<String, TokenPrice>,
    shares_replies: bool,
    pub(crate) edition: StudyEdition,
    pub(crate) caps: CapArgs,
    pub(super) concurrency_max: usize,
}

impl StudyModels {
    /// Returns models that have no name, and can't be called.
    pub(crate) fn unconnected(study: &Study, caps: CapArgs) -> Self {
        Self {
            models: study.plans().map(ChosenModel::none).collect(),
            prices: BTreeMap::new(),
            caps: caps.with_defaults_of(study),
            concurrency_max: 1,
            shares_replies: study.shares_replies,
            edition: StudyEdition::default(),
        }
    }

    /// Chooses each condition's model, and creates its client. `--llm` overrides the file, which overrides the
    /// settings. The settings are only read if a model is asked.
    pub(crate) async fn of(
        study: &Study,
        flags: &SettingsArgs,
        caps: CapArgs,
    ) -> anyhow::Result<Self> {
        let mut study_models = Self::unconnected(study, caps);
        if !study.plans().any(Experiment::asks_model) {
            return Ok(study_models);
        }

        let is_swept = study.swept.iter().any(|path| path == "thinking.model");
        ensure!(
            !is_swept || flags.llm.is_none(),
            "[sweep] tries models, and --llm would replace them all with one: leave it out"
        );

        let mut config = Config::load(flags)?;
        // A study's file and its report must say all that shapes the replies.
        config.settings.llm_parameters = None;
        let default_spec = models::spec(&config.settings, &config.keys()?)?;
        let clients = models::unmetered(&config, Arc::new(SystemClock));
        study_models.prices = config.settings.spending_rules()?.prices;
        study_models.concurrency_max = config.settings.llm_concurrency_max.max(1);

        for (model, plan) in study_models.models.iter_mut().zip(study.plans()) {
            let may_file_choose = flags.llm.is_none() && !models::is_off(&config.settings);
            let model_in_file = plan.thinking.model.as_deref().filter(|_| may_file_choose);
            let spec = match model_in_file {
                Some(name) => name.parse().context("'model' under [thinking]")?,
                None => default_spec.clone(),
            };
            if let Some(named) = spec.named() {
                model.name = named.name();
                model.price = model
                    .price
                    .or(study_models.prices.get(&model.name).copied());
                model.client = match &clients {
                    Ok(clients) => client(clients, model_in_file, &spec),
                    Err(error) => Err(format!("{error:#}")),
                };
                model.ignores_temperature = plan.thinking.temperature.is_some()
                    && match &model.client {
                        Ok(client) => client.ignores_temperature().await,
                        Err(_) => is_known_to_ignore_temperature(&model.name),
                    };
            }
        }
        Ok(study_models)
    }

    fn asked_models(&self) -> impl Iterator<Item = &ChosenModel> {
        self.models.iter().filter(|model| model.is_asked)
    }

    /// Checks that there is a model, that a cost cap can be enforced and, with `will_ask`, that the model can be
    /// called.
    pub(crate) fn check(&self, will_ask: bool) -> anyhow::Result<()> {
        for model in self.asked_models() {
            if let Err(reason) = &model.client
                && (will_ask || model.name.is_empty())
            {
                bail!("{reason}");
            }
            ensure!(
                self.caps.max_cost.is_none() || model.price.is_some(),
                "there is a cap on cost, and {} has no price: write price = {{ in = 0.1, out = 0.4 }} (for a million tokens) under [thinking]",
                model.name
            );
        }
        Ok(())
    }

    /// Continues as these results began: by the same edition, and with the reasoning budget that each model has needed.
    pub(crate) fn resume(&mut self, journal: &ReplyJournal) {
        self.edition = journal.edition();
        for model in &mut self.models {
            model.earlier_reasoning_budget = journal.reasoning_budget_of(&model.name);
        }
    }

    pub(super) fn condition_count(&self) -> usize {
        self.models.len()
    }

    /// The distinct names of the models that are asked.
    pub(crate) fn names(&self) -> Vec<String> {
        let names: BTreeSet<_> = self
            .asked_models()
            .map(|model| model.name.clone())
            .collect();
        names.into_iter().filter(|name| !name.is_empty()).collect()
    }

    /// The warnings that are known before any call.
    pub(crate) fn warnings(&self, study: &Study) -> Vec<String> {
        let models = self.models.iter().map(|model| ForeseenModel {
            name: model.name.clone(),
            ignores_temperature: model.ignores_temperature,
        });
        foreseen_warnings(study, models)
    }

    pub(crate) fn is_priced(&self) -> bool {
        self.asked_models().all(|model| model.price.is_some())
    }

    /// What the replies already in the results cost.
    pub(crate) fn spent(&self, journal: &ReplyJournal) -> ModelSpending {
        let mut total = ModelSpending::default();
        for (name, spending) in journal.spent() {
            let model_price = self
                .asked_models()
                .find(|model| model.name == *name)
                .and_then(|model| model.price);
            total += spending.priced(model_price.or(self.prices.get(name).copied()));
        }
        total
    }

    /// The seed that is added to a reply's key so that repetitions don't share replies, or `None` if they do share
    /// them.
    pub(super) fn seed_of(&self, question: &CrowdQuestion) -> Option<u64> {
        (!self.shares_replies).then_some(question.seed)
    }

    /// Returns the model for a question, its prompt, and the key under which the reply is stored.
    pub(crate) fn prepare(
        &self,
        condition: usize,
        question: &CrowdQuestion,
    ) -> (&ChosenModel, CrowdPrompt, ReplyKey) {
        let model = &self.models[condition];
        let prompt = CrowdPrompt::of(question, &model.thinking, self.edition);
        let seed = self.seed_of(question);
        let Thinking {
            temperature,
            reasoning_effort,
            ..
        } = model.thinking;
        let key = match question.participant {
            Some(_) => ReplyKey::of(PERSON, None, None, seed, &prompt),
            None => ReplyKey::of(&model.name, temperature, reasoning_effort, seed, &prompt),
        };
        (model, prompt, key)
    }
}

/// An API key is only sent to an address that the user has named, never to one that only the file names.
fn client(
    clients: &Models,
    model_in_file: Option<&str>,
    spec: &ModelSpec,
) -> Result<Arc<dyn Model>, String> {
    if let Some(Err(ModelRefusal::Endpoint(address))) =
        model_in_file.map(|name| clients.parse_allowed(name))
    {
        return Err(format!(
            "an experiment's file may not name the address {address}: give the model by --llm, or list the address in the setting llm_endpoints if you trust the file"
        ));
    }
    clients.bare(spec).map_err(|error| error.to_string())
}
