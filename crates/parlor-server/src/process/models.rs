//! Chooses the language model from the setting and the keys in the environment, and describes the choice for people.

use crate::config::connected_model::{self, ConnectedModel};
use crate::config::{AUTO, Config, Settings};
use crate::early_end::EarlyEnd;
use anyhow::Context;
use parlor_engine::settings::rooms::has_talks;
use parlor_llm::{
    ClientOptions, Clients, DEFAULT_MODEL, ModelSpec, Models, NamedModel, Provider, ProviderKeys,
    ScriptedWorlds, UsageMeter, Wrap,
};
use parlor_model::{Clock, Dice, SystemClock};
use parlor_ports::store::Store;
use parlor_ports::usage::DailyLimits;
use parlor_runtime::ids::random_id;
use parlor_world::{ModelTask, ModelUser, World};
use std::sync::Arc;
use std::time::Duration;

/// How long a local model may take to begin its reply, unless `llm_timeout` is set. It may have to be loaded first.
const LOCAL_TIMEOUT: Duration = Duration::from_secs(300);

/// When a process uses language models.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ModelUse {
    /// As the settings say.
    BySettings,
    /// Only if a model is named explicitly, so that repeatable runs stay repeatable even with a key in the
    /// environment or a model connected on the page.
    OnlyByName,
}

/// The models that worlds may call, with their usage recorded by `meter`; `None` if there are none at all.
pub fn assemble(
    config: &Config,
    model_use: ModelUse,
    meter: &Arc<UsageMeter>,
    clock: Arc<dyn Clock>,
) -> anyhow::Result<Option<Arc<Models>>> {
    Ok(wrapped_models(config, model_use, metered(meter.clone()), clock)?.map(Arc::new))
}

/// The models of a server. In the `scripted` worlds they are used only to answer people.
pub(super) fn for_server(
    config: &Config,
    scripted: ScriptedWorlds,
    meter: &Arc<UsageMeter>,
    clock: Arc<dyn Clock>,
) -> anyhow::Result<Option<Arc<Models>>> {
    let models = wrapped_models(config, ModelUse::BySettings, metered(meter.clone()), clock)?;
    Ok(models.map(|models| Arc::new(models.with_scripted_worlds(scripted))))
}

/// The models for a play, which may end early. Their usage is recorded in `store`.
pub fn for_play(
    config: &Config,
    store: Arc<dyn Store>,
    end: &Arc<EarlyEnd>,
) -> anyhow::Result<Option<Arc<Models>>> {
    let clock = Arc::new(SystemClock);
    let meter = UsageMeter::with_rules(store, clock.clone(), config.settings.price_rules()?);
    meter.limit_server(config.settings.daily_limits());
    let metered = metered(meter);
    let end = end.clone();
    let wrap: Wrap = Arc::new(move |world, model| end.around(metered(world, model)));
    Ok(wrapped_models(config, ModelUse::OnlyByName, wrap, clock)?.map(Arc::new))
}

/// The models, each wrapped by `wrap`. Returns `None` if the settings and `model_use` allow no model.
fn wrapped_models(
    config: &Config,
    model_use: ModelUse,
    wrap: Wrap,
    clock: Arc<dyn Clock>,
) -> anyhow::Result<Option<Models>> {
    let is_unnamed = config.settings.llm_or_auto() == AUTO || config.connected_model().is_some();
    if is_off(&config.settings) || (is_unnamed && model_use == ModelUse::OnlyByName) {
        return Ok(None);
    }
    let models = unmetered(config, clock)?;
    Ok(Some(models.with_wrap(wrap)))
}

/// The models, without recording usage against their worlds.
pub fn unmetered(config: &Config, clock: Arc<dyn Clock>) -> anyhow::Result<Models> {
    with_options(config, client_options(config), clock)
}

/// The models for estimating the cost of a model that the operator is only considering. A local server is not asked to
/// load it for that.
pub(super) fn for_estimate(config: &Config, clock: Arc<dyn Clock>) -> anyhow::Result<Models> {
    let options = ClientOptions {
        loads_models: false,
        ..client_options(config)
    };
    with_options(config, options, clock)
}

/// Builds the models that the settings name, on clients with these `options`. Fails if one of them is misconfigured.
fn with_options(
    config: &Config,
    options: ClientOptions,
    clock: Arc<dyn Clock>,
) -> anyhow::Result<Models> {
    let settings = &config.settings;
    let keys = config.keys()?;
    let default_spec = spec(settings, &keys)?;
    let dice = Dice::new(0, random_id());
    let clients = Clients::new(keys, options, clock, dice);
    if !default_spec.is_none() {
        // The client is built only so that a wrong model is reported now.
        clients
            .get(&default_spec)
            .with_context(|| match config.connected_model() {
                Some(_) => format!(
                    "the model that was {} (to do without it, delete '{}')",
                    connected_model::ORIGIN,
                    ConnectedModel::path(&settings.data_dir).display()
                ),
                None => "setting 'llm'".to_owned(),
            })?;
    }

    let mut models = Models::new(clients);
    if let Some(model) = embedding_model(config)? {
        models = models
            .with_embeddings(&model)
            .context("setting 'embeddings'")?;
    }

    models
        .with_default(default_spec)
        .with_sampling(settings.sampling())
        .with_context_tokens_max(settings.llm_context_tokens_max)
        .with_every_line_checked(settings.llm_check_every_line == Some(true))
        .with_endpoints(&settings.llm_endpoints)
        .context("setting 'llm_endpoints'")
}

/// The embedding model that was chosen on the page, as long as the default model is at the same endpoint.
pub(super) fn page_embedding_model(config: &Config) -> Option<&NamedModel> {
    let chosen = config.page_embeddings.as_ref()?.named()?;
    let default = spec(&config.settings, &config.keys().ok()?).ok()?;
    default
        .named()?
        .shares_endpoint_with(chosen)
        .then_some(chosen)
}

/// The model that embeds lines for recall, if the operator has named or chosen one.
pub(crate) fn embedding_model(config: &Config) -> anyhow::Result<Option<NamedModel>> {
    let text = match config.settings.embeddings.as_deref() {
        None => return Ok(page_embedding_model(config).cloned()),
        Some("") => return Ok(None),
        Some(text) => text,
    };

    let spec: ModelSpec = text.parse().context("setting 'embeddings'")?;
    anyhow::ensure!(
        spec.named()
            .is_none_or(|model| model.provider() != Provider::Anthropic),
        "setting 'embeddings': Anthropic has no embedding models. Name one of openai, ollama or gemini, such as \
         ollama:all-minilm"
    );
    Ok(spec.named().cloned())
}

/// Clients that give up after one attempt, for somebody who is waiting to see the outcome.
pub(crate) fn for_one_attempt(
    keys: ProviderKeys,
    options: ClientOptions,
    clock: Arc<dyn Clock>,
) -> Clients {
    let options = ClientOptions {
        attempts_max: 1,
        ..options
    };
    Clients::new(keys, options, clock, Dice::new(0, random_id()))
}

/// The host to which Ollama forwards the prompts for `model`, if it says so at once.
pub async fn forwarding_host(
    model: &NamedModel,
    keys: ProviderKeys,
    clock: Arc<dyn Clock>,
) -> Option<String> {
    let options = ClientOptions {
        timeout: Duration::from_secs(3),
        local_timeout: None,
        ..ClientOptions::default()
    };
    for_one_attempt(keys, options, clock)
        .forwarding_host(model)
        .await
}

/// Records the usage of each world's models, and enforces the world's budget.
fn metered(meter: Arc<UsageMeter>) -> Wrap {
    Arc::new(move |world, model| meter.metered(model, world))
}

/// The default model, for worlds that name none.
pub fn spec(settings: &Settings, keys: &ProviderKeys) -> anyhow::Result<ModelSpec> {
    let text = match settings.llm_or_auto() {
        AUTO if keys.get(Provider::Gemini).is_some() => DEFAULT_MODEL,
        AUTO => return Ok(ModelSpec::None),
        text => text,
    };
    text.parse().context("setting 'llm'")
}

/// What a server with these settings may spend in a day on its default model.
pub fn daily_limits(config: &Config) -> DailyLimits {
    let settings = &config.settings;
    let default_model = config.keys().and_then(|keys| spec(settings, &keys));
    let is_hosted = matches!(default_model, Ok(ModelSpec::Named(model)) if !model.is_local());
    if is_hosted && !settings.has_daily_limit() {
        return DailyLimits::OF_HOSTED_MODELS;
    }
    settings.daily_limits()
}

/// True when the operator wants no model at all, whatever worlds name.
pub fn is_off(settings: &Settings) -> bool {
    settings.llm_or_auto() == ModelSpec::None.to_string()
}

pub(super) fn client_options(config: &Config) -> ClientOptions {
    let settings = &config.settings;
    let timeout = settings.llm_timeout.duration();
    let attempts_max = settings.llm_attempts_max.max(1);
    ClientOptions {
        parameters: config.settings.further_parameters(),
        timeout,
        deadline: timeout.saturating_mul(attempts_max),
        attempts_max,
        concurrency_max: settings.llm_concurrency_max.max(1),
        local_timeout: (!config.is_set("llm_timeout")).then_some(LOCAL_TIMEOUT),
        measures_local_slots: !config.is_set("llm_concurrency_max"),
        ..ClientOptions::default()
    }
}

/// The distinct models that these users of a world call. It is empty where all is scripted.
fn models_called_by<'a>(
    users: impl Iterator<Item = ModelUser<'a>>,
    settings: &Settings,
    keys: &ProviderKeys,
) -> Vec<NamedModel> {
    if is_off(settings) {
        return Vec::new();
    }

    let default_spec = spec(settings, keys).unwrap_or_default();
    let mut models: Vec<NamedModel> = Vec::new();
    for user in users {
        let spec = match user.model {
            Some(text) => text.parse().unwrap_or_default(),
            None => default_spec.clone(),
        };
        if let Some(model) = spec.named()
            && !models.contains(model)
        {
            models.push(model.clone());
        }
    }
    models
}

/// The models that the characters and bots of a world speak through.
fn speech_models(world: &World, settings: &Settings, keys: &ProviderKeys) -> Vec<NamedModel> {
    let speakers = world
        .model_users()
        .filter(|user| user.task == ModelTask::Speech);
    models_called_by(speakers, settings, keys)
}

/// True if a model speaks among the characters of the world, or decides where they travel.
pub(super) fn serves_own_life(world: &World, settings: &Settings, keys: &ProviderKeys) -> bool {
    let models = models_called_by(world.model_users(), settings, keys);
    !world.has_built_in_dialect() && models.iter().any(|model| !lacks_key(model, keys))
}

fn has_default(settings: &Settings, keys: &ProviderKeys) -> bool {
    spec(settings, keys).is_ok_and(|spec| !spec.is_none())
}

/// Whether the model is at a provider's own address that requires a key, and has none.
fn lacks_key(model: &NamedModel, keys: &ProviderKeys) -> bool {
    let provider = model.provider();
    model.url().is_none() && provider != Provider::Ollama && keys.of(model).is_none()
}

/// The models that a world's characters use, for the API. `None` if all of them are scripted.
pub fn of_world(world: &World, settings: &Settings, keys: &ProviderKeys) -> Option<String> {
    let models = speech_models(world, settings, keys);
    let names: Vec<String> = models
        .iter()
        .filter(|model| !lacks_key(model, keys))
        .map(NamedModel::name)
        .collect();
    (!names.is_empty()).then(|| names.join(", "))
}

/// If there is a cost limit, rejects any model that people talk with and that has no price, because it would count as
/// free. A price in the provider's list is not enough, because the list may be unavailable.
pub(crate) fn check_prices(worlds: &[Arc<World>], config: &Config) -> anyhow::Result<()> {
    let settings = &config.settings;
    if settings.limits.cost_per_person_day.is_none() {
        return Ok(());
    }

    let keys = config.keys()?;
    let mut names = worlds
        .iter()
        .filter(|world| has_talks(world))
        .flat_map(|world| speech_models(world, settings, &keys))
        .chain(embedding_model(config)?)
        .map(|model| model.name());
    match names.find(|name| !settings.prices.contains_key(name)) {
        Some(name) => anyhow::bail!(
            "'limits.cost_per_person_day' is set, and the model '{name}' has no price: write \
             \"{name}\" = {{ in = 0.5, out = 2.0 }} (for a million tokens) under [prices] in parlor.toml"
        ),
        None => Ok(()),
    }
}

/// Describes the models in use, for the banner.
pub fn in_words(worlds: &[Arc<World>], settings: &Settings, keys: &ProviderKeys) -> String {
    let users = || worlds.iter().flat_map(|world| world.model_users());
    let mut texts: Vec<String> = Vec::new();
    for model in models_called_by(users(), settings, keys) {
        let name = model.name();
        let variable = model.provider().key_variable();
        let text = match keys.origin_of(&model) {
            _ if lacks_key(&model, keys) => {
                format!("{name} (silent: set {variable} in .env; its fallback speaks)")
            }
            Some(origin) => format!("{name} ({origin})"),
            None => name,
        };
        if !texts.contains(&text) {
            texts.push(text);
        }
    }

    match texts.as_slice() {
        [] if has_default(settings, keys) => {
            "none is used, because no character has a dialect of kind llm with a model".to_owned()
        }
        [] if is_off(settings) || users().next().is_none() => {
            "none: the lines are scripted".to_owned()
        }
        [] if settings.web => {
            "none, so the lines are scripted: press \"Connect a model\" on the page".to_owned()
        }
        [] => "none, so the lines are scripted: name one with --llm".to_owned(),
        texts => texts.join(", "),
    }
}

/// For a server without a model, says how to use each key that was exported, perhaps for another program.
pub fn offers(config: &Config, keys: &ProviderKeys) -> Vec<String> {
    if config.settings.llm.is_some() || has_default(&config.settings, keys) {
        return Vec::new();
    }
    let offer = |provider: Provider| {
        let variable = config.exported_key_variable(provider)?;
        let llm = match provider {
            Provider::Gemini => AUTO.to_owned(),
            other => format!("{other}:MODEL"),
        };
        Some(format!(
            "{variable} is exported, but not used: to send talks to that provider, start with --llm {llm}"
        ))
    };
    Provider::ALL.into_iter().filter_map(offer).collect()
}

/// Everything in a valid world that is worth a warning.
pub fn warnings(world: &World) -> Vec<String> {
    world
        .remarks()
        .into_iter()
        .chain(parlor_gateway::alias_warnings(world))
        .collect()
}
