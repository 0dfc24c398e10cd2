//! A world's own life, as the API shows it.

use parlor_model::World;
use parlor_model::world::WhenWatched;
use parlor_ports::model_connector::{OwnLife, OwnLifeMode};
use serde::Serialize;
use utoipa::ToSchema;

/// What characters say and do among themselves, and what that takes with a model.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OwnLifeState {
    /// It uses the model.
    uses_model: bool,
    /// Conversations that begin because somebody watches are scripted all the same.
    scripted_when_watched: bool,
    /// False where roles run apart, or the run is recorded.
    can_switch: bool,
    /// About how many calls an hour it takes with a quick model; null where a schedule decides.
    #[schema(required = true)]
    calls_per_hour: Option<u64>,
    /// Its share of the world's calls; null for no limit.
    #[schema(required = true)]
    calls_per_day_max: Option<u64>,
}

impl OwnLifeState {
    pub(crate) fn of(life: OwnLife, world: &World) -> Self {
        let begins_when_watched = !world.travels()
            && !world.has_bots()
            && world.trigger.when_watched == WhenWatched::Scripted;
        Self {
            uses_model: life.mode != OwnLifeMode::Scripted,
            scripted_when_watched: life.mode == OwnLifeMode::AsStarted && begins_when_watched,
            can_switch: life.can_switch,
            calls_per_hour: life.calls_per_hour,
            calls_per_day_max: life.calls_per_day_max,
        }
    }
}
