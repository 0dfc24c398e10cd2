//! Checks that each configured language model responds and accepts its key. Each model is asked for
//! one word, in the same way as for a line, which costs a few tokens.

use super::Finding;
use super::roles::RunningRoles;
use parlor_llm::dialect::try_out;
use parlor_llm::model::{Model, ModelError, ModelFault};
use parlor_llm::{ModelSpec, Models, Provider};
use parlor_model::SystemClock;
use parlor_server::config::{Config, connected_model};
use parlor_server::process::models;
use parlor_services::dialect::Embedder;
use parlor_world::World;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

/// The check's name in the report.
const CHECK: &str = "llm";
const MODELS_MAX: usize = 20;

/// A model, and a world that may ask it.
type ModelOfWorld<'w> = (ModelSpec, Option<&'w Arc<World>>);

/// One line for each model that the settings and the worlds name, and one for each role that calls other models.
pub(super) async fn findings(
    config: &Config,
    worlds: &[Arc<World>],
    roles: Option<&RunningRoles>,
) -> Vec<Finding> {
    let mut findings = check_configured_models(config, worlds).await;
    if let Some(roles) = roles {
        findings.extend(called_by_others(config, worlds, roles));
    }
    if findings.is_empty() {
        let variable = Provider::Gemini.key_variable();
        let detail = if models::is_off(&config.settings) {
            "none: language models are switched off".to_owned()
        } else {
            format!("no model is named and {variable} is not set; scripted dialects speak")
        };
        findings.push(Finding::good(CHECK, detail));
    }
    findings
}

/// Names the running roles that call other models than this process would. Their keys and addresses are not known here.
fn called_by_others(config: &Config, worlds: &[Arc<World>], roles: &RunningRoles) -> Vec<Finding> {
    let keys = config.keys().unwrap_or_default();
    let mut differing_roles = BTreeSet::new();
    for world in worlds {
        let local_models = models::of_world(world, &config.settings, &keys);
        for report in roles.up().map(|record| &record.report) {
            let differing_models = report
                .models
                .get(&world.name)
                .filter(|called| Some(*called) != local_models.as_ref());
            differing_roles.extend(differing_models.map(|models| (&report.role, models)));
        }
    }

    differing_roles
        .into_iter()
        .map(|(role, models)| {
            let detail = format!(
                "the role {role} has other settings and calls {models}; to try that, run `parlor doctor` with them"
            );
            Finding::good(CHECK, detail)
        })
        .collect()
}

/// Asks up to [`MODELS_MAX`] of the models that the settings and the worlds name, and the embedding model.
async fn check_configured_models(config: &Config, worlds: &[Arc<World>]) -> Vec<Finding> {
    if models::is_off(&config.settings) {
        return Vec::new();
    }
    let models = match models::unmetered(config, Arc::new(SystemClock)) {
        Ok(models) => models,
        Err(error) => {
            let remedy = "correct the setting llm, or the variable or file that holds the key";
            return vec![Finding::bad(CHECK, format!("{error:#}"), remedy)];
        }
    };

    let (specs, mut findings) = named_models(&models, worlds);
    for (spec, world) in specs.into_iter().take(MODELS_MAX) {
        let Some(world) = world else { continue };
        findings.push(match models.get(world, &spec) {
            Ok(model) => ask_model(&*model, &spec, world, config).await,
            Err(error) => Finding::bad(CHECK, error, "set the key"),
        });
    }

    if let Some(embedder) = worlds.first().and_then(|world| models.embedder(world)) {
        findings.push(ask_embedder(&*embedder).await);
    }
    findings
}

async fn ask_embedder(embedder: &dyn Embedder) -> Finding {
    let started = Instant::now();
    match embedder.embed(&["Hello.".to_owned()], None).await {
        Ok(_) => {
            let elapsed_ms = started.elapsed().as_millis();
            Finding::good(
                CHECK,
                format!("{} embeds a line in {elapsed_ms} ms", embedder.name()),
            )
        }
        Err(error) => {
            let remedy = "correct the setting embeddings or its key; until then, characters recall by words alone";
            Finding::bad(CHECK, error, remedy)
        }
    }
}

/// The distinct models that may be asked, each with a world that names it, and findings for the invalid ones.
fn named_models<'w>(
    models: &Models,
    worlds: &'w [Arc<World>],
) -> (Vec<ModelOfWorld<'w>>, Vec<Finding>) {
    let mut specs: BTreeMap<String, ModelOfWorld<'w>> = BTreeMap::new();
    let mut findings = Vec::new();
    let default = models.default_spec();
    if !default.is_none() {
        specs.insert(default.to_string(), (default.clone(), worlds.first()));
    }
    for world in worlds
        .iter()
        .filter(|world| world.has_model_dialect() || world.takes_model())
    {
        for text in world.named_models() {
            match models.parse_allowed(text) {
                Ok(spec) if spec.is_none() => {}
                Ok(spec) => {
                    specs.entry(spec.to_string()).or_insert((spec, Some(world)));
                }
                Err(error) => findings.push(Finding::bad(
                    CHECK,
                    format!("world '{}': {error}", world.name),
                    "see docs/play/models.md, \"Models in world files\"",
                )),
            }
        }
    }
    (specs.into_values().collect(), findings)
}

/// Has the model answer a greeting. The finding is good if it responds at all, even with a refusal.
async fn ask_model(model: &dyn Model, spec: &ModelSpec, world: &World, config: &Config) -> Finding {
    let started = Instant::now();
    let answer = try_out(model, world, config.settings.configured_context(world)).await;
    let name = model.name();
    let mut detail = match answer {
        Ok(Some(_)) => format!("{name} answers in {} ms", started.elapsed().as_millis()),
        Ok(None) => format!("{name} answers, but not to hello"),
        Err(error) if error.kind == ModelFault::Refused => {
            error.with_providers_words(format!("{name} answers, but not to hello: {error}"))
        }
        Err(error) => {
            let detail = error.explained();
            return Finding::bad(CHECK, detail, remedy(&error, spec, config));
        }
    };

    let refused = model.habits().refused_settings;
    if !refused.is_empty() {
        let refused = refused.join(", ");
        detail.push_str(&format!("; requests leave out {refused}, which it refuses"));
    }
    Finding::good(CHECK, detail)
}

/// What the operator can do about a model's error.
fn remedy(error: &ModelError, spec: &ModelSpec, config: &Config) -> String {
    let keys = config.keys().unwrap_or_default();
    let origin = spec.named().and_then(|named| keys.origin_of(named));
    let variable = spec
        .named()
        .map(|named| named.provider())
        .map_or("the key's variable", Provider::key_variable);

    match error.kind {
        _ if error.quota_returns_at.is_some() => {
            "wait for the quota, or raise it at the provider".to_owned()
        }
        ModelFault::BadKey if origin == Some(connected_model::ORIGIN) => {
            "connect it again on the page, with a key that the provider accepts".to_owned()
        }
        ModelFault::BadKey => format!("set {variable} to a key that the provider accepts"),
        ModelFault::UnknownModel => "check the model's name with the provider".to_owned(),
        ModelFault::RateLimited => "wait, or raise the limit at the provider".to_owned(),
        ModelFault::BudgetSpent => {
            "add credit at the provider, or raise the spending limit there".to_owned()
        }
        ModelFault::TooLong => {
            "give the model a larger context, or lower [llm] reply_tokens_max".to_owned()
        }
        ModelFault::Timeout | ModelFault::Unreachable => {
            "check that the address is right and can be reached from here".to_owned()
        }
        ModelFault::BadRequest | ModelFault::Garbage => {
            "check that the address serves the provider's API, or name another model".to_owned()
        }
        _ => "try again later; until then the fallbacks speak".to_owned(),
    }
}
