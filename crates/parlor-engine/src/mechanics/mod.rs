//! The mechanics that act in the step, and the list of all that a world may name under `[mechanics]`. The others in
//! that list are only [`settings`].

pub mod aside;
pub mod bots;
pub mod exchange_limit;
pub mod gossip;
pub mod grudges;

use crate::EngineError;
use crate::plan::{Plan, SettledLine};
use crate::scene::Scene;
use crate::settings::{self, MechanicSettings};
use parlor_model::Conversation;
use parlor_world::World;
use parlor_world::vocabulary::MechanicEntry;

/// A rule. Its hooks do nothing by default.
pub trait Mechanic: Send + Sync {
    /// Extends or limits the plan for an event.
    fn decide(&self, _world: &World, _scene: &Scene, _plan: &mut Plan) {}

    /// Adds to a line's effects, once it has been put into words.
    fn extend_effects(&self, _world: &World, _line: &mut SettledLine<'_>) {}

    /// True if it may let somebody outside hear a line of this conversation and remark on it.
    fn may_overhear(&self, _world: &World, _conversation: &Conversation) -> bool {
        false
    }
}

#[derive(Clone, Copy)]
pub struct MechanicRegistration {
    /// What the file format needs to know.
    pub file: MechanicEntry,
    build: BuildMechanic,
}

/// Parses a mechanic's settings, and returns the mechanic if it acts in the step.
type BuildMechanic = fn(&serde_json::Value) -> Result<Option<Box<dyn Mechanic>>, serde_json::Error>;

/// Every mechanic, in the order in which they are called.
pub const ALL: &[MechanicRegistration] = &[
    acting::<exchange_limit::ExchangeLimit>(),
    acting::<gossip::Gossip>(),
    acting::<aside::Aside>(),
    settings_only::<settings::group::Group>(),
    settings_only::<settings::opinion::Opinion>(),
    settings_only::<settings::nuance::Nuance>(),
    settings_only::<settings::tastes::Tastes>(),
    settings_only::<settings::moods::Moods>(),
    settings_only::<settings::runaway::Runaway>(),
    settings_only::<settings::newcomers::Newcomers>(),
    settings_only::<settings::friendship::Friendship>(),
    settings_only::<settings::synergy::Synergy>(),
    settings_only::<settings::meditation::Meditation>(),
    settings_only::<settings::pool::Pool>(),
    settings_only::<settings::seasons::Seasons>(),
    settings_only::<settings::absence::Absence>(),
    settings_only::<settings::rare_events::RareEvents>(),
    settings_only::<settings::travel::Travel>(),
    acting::<bots::Bots>(),
    acting::<grudges::Grudges>(),
    settings_only::<settings::feed::Feed>(),
    settings_only::<settings::rooms::Rooms>(),
];

const fn acting<S: MechanicSettings + Mechanic>() -> MechanicRegistration {
    entry::<S>(|value| Ok(Some(Box::new(S::deserialize(value)?))))
}

const fn settings_only<S: MechanicSettings>() -> MechanicRegistration {
    entry::<S>(|value| S::deserialize(value).map(|_| None))
}

/// Registers the mechanic whose settings are `S`: how its table in a world's file is checked, and how it is built.
const fn entry<S: MechanicSettings>(build: BuildMechanic) -> MechanicRegistration {
    MechanicRegistration {
        file: MechanicEntry {
            name: S::NAME,
            schema: || schemars::schema_for!(S).to_value(),
            characters: |value| {
                S::deserialize(value).map_or(Vec::new(), |settings| settings.characters())
            },
            dialects: |value| {
                S::deserialize(value).map_or(Vec::new(), |settings| settings.dialects())
            },
            problems: |world| match settings::of::<S>(world) {
                Ok(Some(settings)) => settings.problems(world),
                // Settings that can't be parsed are not reported here.
                Ok(None) | Err(_) => Vec::new(),
            },
            needs_places: S::NEEDS_PLACES,
            brings_cast: S::BRINGS_CAST,
            needs_sessions: S::NEEDS_SESSIONS,
        },
        build,
    }
}

/// The mechanics, as the file format needs them.
pub fn vocabulary() -> Vec<MechanicEntry> {
    ALL.iter().map(|entry| entry.file).collect()
}

/// The mechanics that `world` switches on and that act. Never fails for a checked world.
pub(crate) fn acting_mechanics_of(world: &World) -> Result<Vec<Box<dyn Mechanic>>, EngineError> {
    let mut names = world.mechanics.keys();
    if let Some(unknown) = names.find(|name| !ALL.iter().any(|entry| entry.file.name == **name)) {
        return Err(EngineError::UnknownMechanic(unknown.clone()));
    }

    let mut mechanics: Vec<Box<dyn Mechanic>> = Vec::new();
    if let Some(limit) = exchange_limit::ExchangeLimit::implied_by(world) {
        mechanics.push(Box::new(limit));
    }
    for entry in ALL {
        mechanics.extend(settings::read(world, entry.file.name, entry.build)?.flatten());
    }
    Ok(mechanics)
}
