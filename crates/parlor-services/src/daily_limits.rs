//! The daily limits on a language model that a world's file sets.

use parlor_ports::usage::DailyLimits;
use parlor_world::World;

/// The limits for all calls in a world.
pub fn limits_of(world: &World) -> DailyLimits {
    DailyLimits {
        calls_max: world.llm.calls_per_day_max,
        tokens_max: world.llm.tokens_per_day_max,
    }
}

/// The limit that a world sets for its own life alone.
pub fn own_life_limits_of(world: &World) -> DailyLimits {
    DailyLimits {
        calls_max: world.llm.own_life_calls_per_day_max,
        tokens_max: None,
    }
}
