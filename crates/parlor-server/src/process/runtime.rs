//! Builds what a world needs in order to run: its rules, its dialects, its seed and its pace.

use crate::config::Settings;
use anyhow::Context;
use parlor_dialect::registry;
use parlor_engine::Engine;
use parlor_llm::Models;
use parlor_model::Slug;
use parlor_model::conversations::pace::Pace;
use parlor_runtime::WorldRuntime;
use parlor_runtime::ids::random_seed;
use parlor_services::decision::DecisionModel;
use parlor_world::World;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

/// The default pause between lines: slow enough to follow.
const PACE_DEFAULT: Duration = Duration::from_secs(1);

/// A world, ready to run.
pub fn runtime(
    world: Arc<World>,
    seed: u64,
    pace: Duration,
    models: Option<Arc<Models>>,
) -> anyhow::Result<WorldRuntime> {
    let context = || format!("world '{}'", world.name);
    let dialects = registry::build(&world, models.as_deref()).with_context(context)?;
    let engine = Engine::new(world.clone(), seed, pace).with_context(context)?;
    Ok(WorldRuntime { engine, dialects })
}

/// The language models that decide where characters of these worlds go.
pub(crate) fn travel_models(
    worlds: &[Arc<World>],
    models: Option<Arc<Models>>,
) -> anyhow::Result<HashMap<Slug, Arc<dyn DecisionModel>>> {
    let mut travel_models = HashMap::new();
    for world in worlds {
        let travel = world.mechanics.get("travel");
        let Some(name) = travel.and_then(|travel| travel["mind"].as_str()) else {
            continue;
        };
        let mind = registry::mind(world, name, models.as_deref())
            .with_context(|| format!("world '{}'", world.name))?;
        if let Some(mind) = mind {
            travel_models.insert(world.name.clone(), mind);
        }
    }
    Ok(travel_models)
}

/// The seed to use: the setting, or else the world's, or else a random one.
pub fn seed_of(settings: &Settings, world: &World) -> u64 {
    settings.seed.or(world.seed).unwrap_or_else(random_seed)
}

/// The pause between lines: the setting, or else the world's, or else one second.
pub fn pace_of(settings: &Settings, world: &World) -> Duration {
    settings
        .pace
        .or(world.pace)
        .map_or(PACE_DEFAULT, Pace::duration)
}
