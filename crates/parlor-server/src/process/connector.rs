//! Connects a language model to a server while it runs.

mod local_programs;
mod preselection;
mod recall;

use crate::config::Config;
use crate::config::connected_model::ConnectedModel;
use crate::config::keys::ANY_MODEL;
use crate::process::model_slot::{ConfiguredModels, ModelSlot};
use crate::process::registry::WorldRegistry;
use crate::process::{models, own_life, runtime, strangers};
use async_trait::async_trait;
use futures::future::join_all;
use parlor_dialect::registry;
use parlor_llm::dialect::try_out;
use parlor_llm::model::{ModelError, ModelFault};
use parlor_llm::{
    ClientBuildError, ClientOptions, Clients, DEFAULT_MODEL, ListScope, ModelSpec, NamedModel,
    Provider, ProviderKey, ProviderKeys, SpecError, WorkspaceId,
};
use parlor_macros::outlined;
use parlor_model::Clock;
use parlor_ports::usage::DailyLimits;
use parlor_services::model_connector::{
    ConnectError, ConnectObstacle, DefaultModel, LocalProvider, MeaningRecall, ModelConnector,
    ModelLimits, ModelStatus, ModelTrial, OwnLife, ProviderAccess, TypicalAnswer,
};
use parlor_workers::StepRunner;
use parlor_world::World;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The timeout for probing a local program, which answers quickly if it is running at all.
const DISCOVERY_TIME_MAX: Duration = Duration::from_secs(3);
const LIST_TIME_MAX: Duration = Duration::from_secs(15);
/// Paths of individual API requests, which are stripped from an address to get the API's base.
const REQUEST_PATHS: [&str; 7] = [
    "/chat/completions",
    "/completions",
    "/responses",
    "/messages",
    "/api/chat",
    "/api/generate",
    "/api/tags",
];

/// The [`ModelConnector`] of a process.
pub struct LiveConnector {
    pub slot: Arc<ModelSlot>,
    pub runner: Arc<StepRunner>,
    pub clock: Arc<dyn Clock>,
    pub registry: Arc<WorldRegistry>,
    /// The reason why the running worlds can't be rebuilt with another model, if there is one.
    pub obstacle: Option<ConnectObstacle>,
}

impl LiveConnector {
    fn check_can_rebuild(&self) -> Result<(), ConnectObstacle> {
        self.obstacle.clone().map_or(Ok(()), Err)
    }

    fn check_can_connect(&self) -> Result<(), ConnectObstacle> {
        self.check_can_rebuild()?;
        // The page can't replace a model that a flag, a variable or a settings file has chosen.
        match self.slot.current().config.source_of_llm() {
            Some(source) => Err(ConnectObstacle::Setting(source)),
            None => Ok(()),
        }
    }

    /// The record that would be stored if this model were connected.
    fn candidate(
        &self,
        access: &ProviderAccess,
        model: &str,
    ) -> Result<ConnectedModel, ConnectError> {
        self.check_can_connect()?;
        let current = self.slot.current();
        let model = parse_model(access, model)?;

        let key = non_empty(access.key.as_deref())
            .map(ProviderKey::new)
            .transpose()
            .map_err(|why| ConnectError::Invalid(format!("that is not a key: {why}")))?;
        // At the provider's default address a key in `.env` or in a file is used, so one that is given here would be
        // ignored.
        if key.is_some()
            && model.is_at_default_address()
            && let Some(variable) = current.config.own_key_variable(model.provider())
        {
            return Err(ConnectError::Invalid(format!(
                "the key in {variable} wins: give none here, or start the server without it"
            )));
        }

        // A key and a workspace that were given earlier for the same address stay, unless new ones are given.
        let same_endpoint = current
            .config
            .connected_model()
            .filter(|connected| connected.model.shares_endpoint_with(&model));
        let workspace = match access.workspace.as_deref() {
            Some(text) => parse_workspace(text, model.provider())?,
            // Another key may belong to another workspace.
            None if key.is_some() => None,
            None => same_endpoint.and_then(|connected| connected.workspace.clone()),
        };
        Ok(ConnectedModel {
            key: key.or_else(|| same_endpoint?.key.clone()),
            model,
            workspace,
            awaits_key: false,
        })
    }

    fn config_with(&self, connected: Option<ConnectedModel>) -> Config {
        self.slot.current().config.with_connected_model(connected)
    }

    /// Clients that make one attempt, and whose failures the running worlds' breakers don't count.
    fn clients(&self, keys: ProviderKeys, timeout: Duration) -> Clients {
        let options = ClientOptions {
            timeout,
            ..ClientOptions::default()
        };
        models::for_one_attempt(keys, options, self.clock.clone())
    }

    async fn forwarding_host(&self, model: &NamedModel) -> Option<String> {
        let keys = self.slot.current().keys.clone();
        models::forwarding_host(model, keys, self.clock.clone()).await
    }

    /// Asks a local program for the models that it runs itself. Returns `None` if it doesn't answer.
    async fn probe(&self, title: &str, endpoint: NamedModel) -> Option<LocalProvider> {
        let clients = self.clients(ProviderKeys::default(), DISCOVERY_TIME_MAX);
        let listing = clients.list(&endpoint, ListScope::NotForwarded).ok()?;
        Some(LocalProvider {
            models: listing.await.ok()?,
            title: title.to_owned(),
            provider: endpoint.provider().to_string(),
            address: endpoint.base(),
        })
    }

    /// Has the model say one line in a running world, without connecting it.
    async fn try_candidate(&self, candidate: &ConnectedModel) -> Result<ModelTrial, ConnectError> {
        let config = self.config_with(Some(candidate.clone()));
        let keys = config.keys().map_err(invalid)?;
        let key = keys.of(&candidate.model).cloned();
        let spec = ModelSpec::Named(candidate.model.clone());
        let options = models::client_options(&self.slot.current().config);
        let model = models::for_one_attempt(keys, options, self.clock.clone())
            .get(&spec)
            .map_err(unusable)?;

        let worlds = self.runner.worlds().all();
        let world = worlds
            .iter()
            .find(|world| world.takes_model())
            .or(worlds.first())
            .ok_or_else(|| ConnectError::Invalid("open a world first".to_owned()))?;

        let context = config.settings.configured_context(world);
        let started = Instant::now();
        let answer = match try_out(&*model, world, context).await {
            // If the stream could not be parsed, the next reply or error is not streamed.
            Err(error) if error.kind == ModelFault::Garbage => {
                try_out(&*model, world, context).await
            }
            answer => answer,
        };
        let reply = match answer {
            Ok(reply) => reply,
            // A model that declines to answer is still reachable.
            Err(error) if error.kind == ModelFault::Refused => None,
            Err(error) => return Err(failure(error)),
        };

        Ok(ModelTrial {
            reply: match key {
                Some(key) => reply.map(|reply| key.redact_in(&reply)),
                None => reply,
            },
            elapsed: started.elapsed(),
        })
    }

    /// Stores the choice and rebuilds every world with it. Everything that can fail is checked before the first change.
    async fn switch_model(&self, connected: Option<ConnectedModel>) -> Result<(), ConnectError> {
        self.check_can_connect()?;
        // No cast changes while this lock is held, so no world is replaced by an older version or rebuilt with the old
        // models.
        let _registry_lock = self.registry.hold().await;

        let worlds = self.runner.worlds().all();
        let mut config = self.config_with(connected);
        let ends_recall = loses_embedding_model(&config);
        if ends_recall {
            config.page_embeddings = None;
        }

        // Build the new models, and check that every world can run with them.
        let next = self.slot.prepare(config).map_err(invalid)?;
        check_worlds(&worlds, &next).map_err(invalid)?;
        self.slot.switches.forget_all().map_err(not_saved)?;
        let travel_models =
            runtime::travel_models(&worlds, next.models.clone()).map_err(invalid)?;

        // Store the choice, and then put it into effect.
        if ends_recall {
            next.config.save_page_limits().map_err(not_saved)?;
        }
        save_connected_model(&next.config)?;
        let model = next.config.settings.llm_or_auto().to_owned();
        strangers::warn(&worlds, &next.config);
        self.slot.replace(next);

        self.runner.set_travel_models(travel_models);
        self.registry.rebuild().map_err(invalid)?;
        tracing::info!(model, "the operator changed the language model");
        Ok(())
    }

    /// Stores a change of the limits or of the embedding model, and rebuilds every world with it.
    async fn change_page_settings(
        &self,
        change: impl FnOnce(&Config) -> anyhow::Result<Config>,
    ) -> Result<(), ConnectError> {
        self.check_can_rebuild()?;
        let _registry_lock = self.registry.hold().await;

        let worlds = self.runner.worlds().all();
        let config = change(&self.slot.current().config).map_err(invalid)?;
        let next = self.slot.prepare(config).map_err(invalid)?;
        let travel_models =
            runtime::travel_models(&worlds, next.models.clone()).map_err(invalid)?;

        next.config.save_page_limits().map_err(not_saved)?;
        self.slot.replace(next);
        self.runner.set_travel_models(travel_models);
        self.registry.rebuild().map_err(invalid)?;
        Ok(())
    }
}

/// The model of this name at the provider and the address that the operator has entered.
fn parse_model(access: &ProviderAccess, name: &str) -> Result<NamedModel, ConnectError> {
    let address = non_empty(access.address.as_deref()).map(api_base);
    NamedModel::new(&access.provider, name.trim(), address).map_err(|error| match error {
        SpecError::Url(why) => ConnectError::Invalid(format!("the address {why}")),
        other => ConnectError::Invalid(other.to_string()),
    })
}

/// Whether the embedding model that was chosen on the page doesn't belong to the connected endpoint. It is then
/// dropped. Otherwise talks that are held with another provider would be sent to the old one if it is connected again.
fn loses_embedding_model(config: &Config) -> bool {
    let has_chosen_embeddings = config
        .page_embeddings
        .as_ref()
        .is_some_and(|spec| !spec.is_none());
    has_chosen_embeddings && models::page_embedding_model(config).is_none()
}

#[async_trait]
#[outlined]
impl ModelConnector for LiveConnector {
    fn model_of(&self, world: &World) -> Option<String> {
        let current = self.slot.current();
        models::of_world(world, &current.config.settings, &current.keys)
    }

    fn daily_limits(&self) -> DailyLimits {
        self.slot.current().daily_limits
    }

    fn own_life(&self, world: &World, pace: Duration) -> Option<OwnLife> {
        let runtime = self.runner.runtime(&world.name)?;
        own_life::describe(&runtime.engine, &self.slot, pace, self.obstacle.is_none())
    }

    async fn switch_own_life(&self, world: &World, uses_model: bool) -> Result<(), ConnectError> {
        self.check_can_rebuild()?;
        let _registry_lock = self.registry.hold().await;
        if self.own_life(world, Duration::ZERO).is_none() {
            let why = "no model speaks among this world's characters: connect one, and give them a dialect of kind llm";
            return if uses_model {
                Err(ConnectError::Invalid(why.to_owned()))
            } else {
                Ok(())
            };
        }

        let current = self.slot.current();
        self.slot
            .switches
            .set(&world.name, uses_model, &current.config)
            .map_err(not_saved)?;

        let travel_models =
            runtime::travel_models(&self.runner.worlds().all(), current.models.clone());
        self.runner
            .set_travel_models(travel_models.map_err(invalid)?);
        tracing::info!(world.name = %world.name, uses_model, "the operator switched a world's own life");
        Ok(())
    }

    fn status(&self) -> ModelStatus {
        let current = self.slot.current();
        let connected = current.config.connected_model();
        let spec = models::spec(&current.config.settings, &current.keys).unwrap_or_default();
        let key_variables = Provider::ALL.into_iter().filter_map(|provider| {
            let exported = || current.config.exported_key_variable(provider);
            let variable = current.keys.origin(provider).or_else(exported)?;
            Some((provider.to_string(), variable.to_owned()))
        });
        let worlds = self.runner.worlds().all();
        let scripted = worlds.iter().filter(|world| !world.takes_model());

        ModelStatus {
            model: spec.named().map(|named| DefaultModel {
                provider: named.provider().to_string(),
                name: named.model().to_owned(),
                address: named.url().map(str::to_owned),
            }),
            usual_gemini_model: DEFAULT_MODEL.trim_start_matches("gemini:").to_owned(),
            is_connected: connected.is_some(),
            keeps_key: connected.is_some_and(|connected| connected.key.is_some()),
            workspace: connected
                .and_then(|connected| Some(connected.workspace.as_ref()?.as_str().to_owned())),
            obstacle: self.check_can_connect().err(),
            key_variables: key_variables.collect(),
            warning: strangers::warning(&worlds, &current.config),
            limits: current.config.settings.model_limits(),
            fixed_limits: current.config.fixed_limits(),
            can_change_limits: self.obstacle.is_none(),
            scripted_worlds: scripted.map(|world| world.name.clone()).collect(),
        }
    }

    async fn forwarded_to(&self) -> Option<String> {
        self.forwarding_host(&self.default_model()?).await
    }

    async fn discover(&self) -> Result<Vec<LocalProvider>, ConnectError> {
        self.check_can_connect()?;
        let settings = &self.slot.current().config.settings;
        let mut endpoints = local_programs::endpoints(&settings.llm_local)?;
        // Parlor lists its characters as models, and may itself be listening on llama.cpp's port.
        let own_address = format!("127.0.0.1:{}", settings.listen.port());
        endpoints.retain(|(_, endpoint)| endpoint.host() != own_address);

        let probes: Vec<_> = endpoints
            .into_iter()
            .map(|(title, endpoint)| self.probe(title, endpoint))
            .collect();
        Ok(join_all(probes).await.into_iter().flatten().collect())
    }

    async fn list(&self, access: &ProviderAccess) -> Result<Vec<String>, ConnectError> {
        let candidate = self.candidate(access, ANY_MODEL)?;
        let endpoint = candidate.model.clone();
        let keys = self.config_with(Some(candidate)).keys().map_err(invalid)?;
        self.clients(keys, LIST_TIME_MAX)
            .list(&endpoint, ListScope::All)
            .map_err(unusable)?
            .await
            .map_err(failure)
    }

    async fn test(&self, access: &ProviderAccess, model: &str) -> Result<ModelTrial, ConnectError> {
        self.try_candidate(&self.candidate(access, model)?).await
    }

    async fn connect(&self, access: &ProviderAccess, model: &str) -> Result<(), ConnectError> {
        let candidate = self.candidate(access, model)?;
        self.try_candidate(&candidate).await?;
        self.switch_model(Some(candidate)).await
    }

    async fn change_limits(
        &self,
        change: &(dyn Fn(ModelLimits) -> ModelLimits + Sync),
    ) -> Result<(), ConnectError> {
        self.change_page_settings(|config| {
            config.with_page_limits(change(config.settings.model_limits()))
        })
        .await?;

        let limits = self.slot.current().config.settings.model_limits();
        tracing::info!(
            ?limits,
            "the operator changed the limits of the language model"
        );
        Ok(())
    }

    async fn meaning_recall(&self) -> MeaningRecall {
        self.recall_status().await
    }

    async fn switch_meaning_recall(&self, is_on: bool) -> Result<(), ConnectError> {
        self.switch_recall(is_on).await
    }

    async fn preselect(&self) -> Result<(), ConnectError> {
        self.preselect_for_model().await
    }

    async fn typical_answer(
        &self,
        model: Option<(&ProviderAccess, &str)>,
    ) -> Result<TypicalAnswer, ConnectError> {
        let current = self.slot.current();
        let models = match model {
            Some((access, name)) => {
                let config = self.config_with(Some(self.candidate(access, name)?));
                Some(Arc::new(
                    models::for_estimate(&config, self.clock.clone()).map_err(invalid)?,
                ))
            }
            None => current.models.clone(),
        };
        let models = models.ok_or_else(|| unusable(ClientBuildError::NoModel))?;
        models
            .typical_answer(&current.config.settings.prices)
            .await
            .map_err(unusable)
    }

    async fn disconnect(&self) -> Result<(), ConnectError> {
        self.switch_model(None).await
    }
}

/// A field of a form, unless it was left empty.
fn non_empty(text: Option<&str>) -> Option<&str> {
    text.map(str::trim).filter(|text| !text.is_empty())
}

/// Reads the field for the workspace, which may be empty.
fn parse_workspace(text: &str, provider: Provider) -> Result<Option<WorkspaceId>, ConnectError> {
    let workspace = match non_empty(Some(text)) {
        None => return Ok(None),
        Some(_) if provider != Provider::Anthropic => {
            Err("only Anthropic has one, so leave it out")
        }
        Some(text) => WorkspaceId::new(text),
    };
    workspace
        .map(Some)
        .map_err(|why| ConnectError::Invalid(format!("that workspace can't be used: {why}")))
}

fn api_base(address: &str) -> &str {
    let address = address.trim_end_matches('/');
    REQUEST_PATHS
        .iter()
        .find_map(|path| address.strip_suffix(path))
        .unwrap_or(address)
}

/// Refuses models that the server would refuse to start with.
fn check_worlds(worlds: &[Arc<World>], next: &ConfiguredModels) -> anyhow::Result<()> {
    models::check_prices(worlds, &next.config)?;
    for world in worlds {
        registry::build(world, next.models.as_deref())
            .map_err(|error| anyhow::anyhow!("world '{}': {error}", world.name))?;
    }
    Ok(())
}

fn save_connected_model(config: &Config) -> Result<(), ConnectError> {
    let dir = &config.settings.data_dir;
    let saved = match config.connected_model() {
        Some(connected) => connected.save(dir),
        None => ConnectedModel::remove(dir),
    };
    saved.map_err(|error| {
        ConnectError::NotSaved(format!(
            "'{}' can't be changed ({error}): let the server write there, or start it with --llm",
            ConnectedModel::path(dir).display()
        ))
    })
}

fn not_saved(error: anyhow::Error) -> ConnectError {
    ConnectError::NotSaved(format!("{error:#}"))
}

fn invalid(error: anyhow::Error) -> ConnectError {
    ConnectError::Invalid(format!("{error:#}"))
}

fn unusable(error: ClientBuildError) -> ConnectError {
    ConnectError::Invalid(match error {
        ClientBuildError::NoKey { .. } => "this provider needs a key: enter yours".to_owned(),
        other => other.to_string(),
    })
}

/// Converts a model's error and adds a remedy. An error that the provider returned already names its remedy.
fn failure(error: ModelError) -> ConnectError {
    let remedy = match error.kind {
        // A message with a semicolon has its remedy already.
        ModelFault::Unreachable if error.message.contains("; ") => "",
        ModelFault::Unreachable => "; check the address, and that the program there is running",
        _ => "",
    };
    ConnectError::Provider {
        fault: error.kind.as_str(),
        reason: error.explained() + remedy,
    }
}
