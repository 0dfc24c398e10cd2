//! Estimates how much a world's own life uses its model, for the page and the banner.

use crate::process::model_slot::ModelSlot;
use crate::process::models;
use crate::process::wiring::{self, ServerParts};
use crate::process::workers::Starts;
use parlor_engine::Engine;
use parlor_model::text::with_thousands_separators;
use parlor_ports::usage::DailyLimits;
use parlor_services::daily_limits::{limits_of, own_life_limits_of};
use parlor_services::model_connector::{OwnLife, OwnLifeMode};
use parlor_world::{TriggerStart, WhenWatched, World};
use std::sync::atomic::Ordering;
use std::time::Duration;

/// How long a fast model takes for a call, which is the minimum time per line at any pace.
const QUICK_CALL: Duration = Duration::from_millis(500);
const HOUR: Duration = Duration::from_secs(3_600);

/// Describes a world's own life. `None` if the world has none, or no model for it.
pub(super) fn describe(
    engine: &Engine,
    slot: &ModelSlot,
    pace: Duration,
    can_switch: bool,
) -> Option<OwnLife> {
    let world = engine.world();
    let current = slot.current();
    if world.has_chat() || !models::serves_own_life(world, &current.config.settings, &current.keys)
    {
        return None;
    }

    // If conversations follow each other without a break, a visitor never begins one, so the model speaks in all of
    // them.
    let keeps_going = slot.switches.keeps_going.load(Ordering::Relaxed)
        || world.trigger.start == TriggerStart::Always;
    let mode = match slot.switches.mode(&world.name, &current.config) {
        OwnLifeMode::AsStarted
            if keeps_going || world.trigger.when_watched == WhenWatched::Model =>
        {
            OwnLifeMode::Model
        }
        mode => mode,
    };

    let calls = calls_per_hour_max(engine, pace);

    Some(OwnLife {
        mode,
        can_switch,
        calls_per_hour: u64::try_from(calls)
            .ok()
            .filter(|_| world.trigger.start != TriggerStart::Cron),
        calls_per_day_max: daily_limits(world, slot).calls_max,
    })
}

/// How many calls a world makes in an hour if all its groups or bots speak without a break, at this `pace`.
fn calls_per_hour_max(engine: &Engine, pace: Duration) -> u128 {
    let concurrent_speakers = engine
        .travel()
        .map(|travel| travel.groups)
        .or(engine.bots().map(|bots| bots.count))
        .unwrap_or(1);
    let time_per_call = pace.max(QUICK_CALL);
    (HOUR * concurrent_speakers)
        .as_millis()
        .div_ceil(time_per_call.as_millis())
}

/// The most that a world's own life can spend, by the world's limits and the server's.
fn daily_limits(world: &World, slot: &ModelSlot) -> DailyLimits {
    let current = slot.current();
    // A world's own limit replaces the default for hosted models.
    let server_limits = if limits_of(world).is_unlimited() {
        current.daily_limits
    } else {
        current.config.settings.daily_limits()
    };
    let shared = limits_of(world).min(server_limits).for_own_life();
    shared.min(own_life_limits_of(world))
}

/// Describes the model calls that a world makes by itself; `None` if it can't make any.
pub fn in_words(parts: &ServerParts, world: &World, starts: Starts) -> Option<String> {
    let runtime = parts.runner.runtime(&world.name)?;
    let pace = wiring::pace_of(&parts.settings, world);
    let own_life = describe(
        &runtime.engine,
        &parts.models,
        pace,
        parts.model_obstacle.is_none(),
    )?;
    let name = &world.name;

    if own_life.mode == OwnLifeMode::Scripted {
        let means = if own_life.can_switch {
            "on the page"
        } else {
            "by --llm"
        };
        return Some(format!(
            "{name}: only for people; its own life is scripted until it is switched on {means}"
        ));
    }

    let rate = rate_in_words(parts, world, starts, &own_life);
    let tokens_max = daily_limits(world, &parts.models).tokens_max;
    let limit = limit_in_words(own_life.calls_per_day_max, tokens_max);
    Some(format!("{name}: {rate}; {limit}"))
}

/// Says how often a world's own life calls its model, and whether it also does while nobody watches.
fn rate_in_words(parts: &ServerParts, world: &World, starts: Starts, own_life: &OwnLife) -> String {
    let may_rest = parts.runner.worlds().watchers().may_rest(&world.name);
    let is_endless = world.has_travel()
        || world.has_bots()
        || starts == Starts::Endless
        || world.trigger.start == TriggerStart::Always;
    match own_life.calls_per_hour.map(with_thousands_separators) {
        Some(calls) if is_endless && !may_rest => {
            format!("up to {calls} calls an hour, watched or not")
        }
        Some(calls) if own_life.mode == OwnLifeMode::Model => {
            format!("up to {calls} calls an hour while watched")
        }
        Some(_) => "a call for each line of a conversation that is started".to_owned(),
        None => "a call for each conversation of its schedule".to_owned(),
    }
}

/// Names a world's daily limit. If it has both, the one on calls is named.
fn limit_in_words(calls_max: Option<u64>, tokens_max: Option<u64>) -> String {
    match (
        calls_max.map(with_thousands_separators),
        tokens_max.map(with_thousands_separators),
    ) {
        (Some(calls), _) => format!("at most {calls} a day, and scripted after that"),
        (None, Some(tokens)) => format!("at most {tokens} tokens a day"),
        (None, None) => {
            "no daily limit (own_life_calls_per_day_max under [llm] sets one)".to_owned()
        }
    }
}
