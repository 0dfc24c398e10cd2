//! **Exchange limit** (`[mechanics.exchange_limit]`): a hard stop. Each message is one exchange. The `max`-th is the
//! last of its conversation, and no dialect is asked afterwards. A side thread continues from its parent's count,
//! which bounds what one trigger can cause: a tree in which every line has at most one answer and one side thread
//! holds at most 2^max - 1 lines.

use super::Mechanic;
use crate::plan::Plan;
use crate::scene::Scene;
use crate::settings::MechanicSettings;
use parlor_world::World;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A hard stop for every conversation. A world with a dialect of kind "llm" has it even without this table.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExchangeLimit {
    /// The number of lines after which a conversation ends. A side thread (gossip) continues the count of the
    /// conversation that it came from.
    #[serde(default = "default_max")]
    #[schemars(range(min = 1, max = 1_000_000))]
    pub max: u32,
}

fn default_max() -> u32 {
    10
}

impl ExchangeLimit {
    /// The limit of a world that sets none. A conversation with a language model must end, because each line is paid for.
    pub(super) fn implied_by(world: &World) -> Option<Self> {
        let is_needed = world.has_model_dialect() && !world.mechanics.contains_key(Self::NAME);
        is_needed.then(|| Self { max: default_max() })
    }
}

/// True if the conversations of a world end by themselves.
pub fn conversations_end(world: &World) -> bool {
    world.mechanics.contains_key(ExchangeLimit::NAME) || ExchangeLimit::implied_by(world).is_some()
}

/// About how many lines one conversation of a world causes. Gossip about doubles them.
pub fn expected_lines(world: &World) -> u32 {
    let own_limit = world
        .mechanics
        .get(ExchangeLimit::NAME)
        .and_then(|table| ExchangeLimit::deserialize(table.clone()).ok());
    let lines = own_limit.map_or_else(default_max, |limit| limit.max);
    if world.mechanics.contains_key(super::gossip::Gossip::NAME) {
        2 * lines
    } else {
        lines
    }
}

impl MechanicSettings for ExchangeLimit {
    const NAME: &'static str = "exchange_limit";
}

impl Mechanic for ExchangeLimit {
    fn decide(&self, _world: &World, _scene: &Scene, plan: &mut Plan) {
        plan.exchanges_max = Some(plan.exchanges_max.map_or(self.max, |max| max.min(self.max)));
    }
}
