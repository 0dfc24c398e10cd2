//! `parlor up`: a server with everything in it.

use super::run::finish;
use crate::ExitStatus;
use crate::args::UpArgs;
use crate::config::{Config, redact};
use crate::output::say;
use crate::render::Terminal;
use crate::server::gateway::{GatewayParts, gateway};
use crate::server::lifecycle::Lifecycle;
use crate::server::presence::{self, RoleScope};
use crate::server::transcript::transcript;
use crate::server::wiring::{self, ProcessKind, ServerParts};
use crate::server::workers::{self, Starts};
use crate::server::{chat, faults, gauges, models, schedule};
use crate::telemetry::traces;
use parlor_dialect::llm::ProviderKeys;
use parlor_model::World;
use parlor_ports::store::Store;
use parlor_workers::replay::Recorder;
use parlor_workers::worker::cast::CastFilter;
use parlor_workers::{Indexer, StepRunner};
use std::net::SocketAddr;
use std::sync::Arc;

/// Runs until stopped.
pub(crate) async fn run(config: &Config, args: UpArgs) -> anyhow::Result<ExitStatus> {
    traces::install("parlor", &config.settings.bus)?;
    let listener = wiring::bind(config.settings.listen).await?;
    let address = listener.local_addr()?;
    let purpose = ProcessKind {
        worlds: &args.worlds,
        apart: false,
        tries_usual_broker: false,
        sweeps: true,
        no_migrate: args.no_migrate,
        record: args.record.as_deref(),
        has_faults: args.faults,
    };
    let parts = wiring::assemble(config, purpose).await?;
    let lifecycle = Lifecycle::new()?;
    faults::begin(&lifecycle, &parts.bus, &parts.worlds);
    let starts = Starts::of(!args.no_start, args.keep_going);
    banner(&parts, address, &config.keys()?, starts)?;
    if !args.quiet {
        let from = parts.store.latest_change().await?;
        lifecycle.helper(transcript(
            parts.store.clone(),
            from,
            lifecycle.shutdown.clone(),
        ));
    }
    let ServerParts {
        settings,
        worlds,
        models,
        clock,
        store,
        bus,
        cache,
        runner,
        relay,
        relay_handle,
        director,
        authors,
        meter,
        recorder,
        follower,
        metrics,
        _lock,
        ..
    } = parts;
    let (ending, spared) = (lifecycle.shutdown.clone().cancelled_owned(), store.clone());
    lifecycle.helper(async move {
        ending.await;
        spared.hurry();
    });
    gauges::expose_info("all");
    let asked = runner.worlds().clone();
    lifecycle.helper(gauges::poll(
        asked,
        bus.clone(),
        store.clone(),
        lifecycle.shutdown.clone(),
    ));
    let keys = workers::ConversationKeys::default();
    let cast = RoleScope {
        worlds: &worlds,
        names: &[],
    };
    presence::announce(&lifecycle, &runner, "all", &cast, None, None);
    lifecycle.helper(relay.run(lifecycle.shutdown.clone()));
    lifecycle.helper(meter.clone().run(lifecycle.shutdown.clone()));
    if let Some(follower) = follower {
        lifecycle.helper(follower.run(lifecycle.shutdown.clone()));
    }
    if let Some(recorder) = recorder {
        record(&lifecycle, recorder, &store, &worlds).await?;
    }
    let indexer = Indexer::new(store.clone(), clock.clone());
    lifecycle.helper(indexer.run(lifecycle.shutdown.clone()));
    let for_people = worlds.iter().any(|world| world.has_chat());
    if for_people {
        chat::webhooks(&lifecycle, &runner);
    }
    let talk =
        for_people.then(|| chat::parts(&runner, &relay_handle, &cache, address.to_string(), None));
    let room = talk
        .clone()
        .map(|parts| chat::service(&lifecycle, &settings, parts));
    gateway(
        &lifecycle,
        listener,
        &GatewayParts {
            settings: &settings,
            models: &models,
            store: &store,
            bus: &bus,
            director: &director,
            relay: &relay_handle,
            runner: &runner,
            clock: &clock,
            metrics: &metrics,
            chat: room,
            chat_endpoint: true,
            rooms: Some(chat::rooms(&lifecycle, &settings, &runner, &cache)),
        },
    )?;
    for world in &worlds {
        if let (true, Some(parts)) = (world.has_chat(), &talk) {
            chat::responder(&lifecycle, &settings, world, parts, &bus);
            chat::dispatcher(&lifecycle, &settings, world, parts, &bus);
            continue;
        }
        let role = workers::cast_role(
            world,
            CastFilter::All,
            &settings,
            runner.clone(),
            bus.clone(),
            relay_handle.clone(),
        );
        let shutdown = lifecycle.shutdown.clone();
        lifecycle.vital("characters", role.run(shutdown));
        let parts = (&runner, &bus, &relay_handle);
        workers::places(&lifecycle, world, &[], &settings, parts)?;
        if world.has_bots() {
            let bot_service = workers::bot_service(&runner, &bus, &relay_handle, &director);
            workers::look_after_directory(&lifecycle, world, &runner, &bus, bot_service);
            let bots = workers::BotPlan {
                count: args.bots.unwrap_or_else(|| usual_bots(&runner, world)),
                names: Vec::new(),
                dialect: None,
            };
            let parts = (&runner, &bus, &relay_handle, &director);
            workers::start_bots(&lifecycle, world, bots, &settings, parts, &keys)?;
        }
        if !args.no_start {
            workers::jobs(&lifecycle, world, starts, &store, &director, &keys);
            schedule::start(&lifecycle, world, &settings, (&store, &clock), &authors)?;
        }
    }
    finish(&lifecycle, &bus, &store, &meter).await
}

/// How many bots a world starts with.
fn usual_bots(runner: &StepRunner, world: &World) -> u32 {
    let runtime = runner.runtime(&world.name);
    let bots = runtime.as_ref().and_then(|p| p.engine.bots());
    bots.map_or(0, |bots| bots.count)
}

/// Records the run, starting where the recording ends, or from now.
async fn record(
    lifecycle: &Lifecycle,
    recorder: Recorder,
    store: &Arc<dyn Store>,
    worlds: &[Arc<World>],
) -> anyhow::Result<()> {
    let from = match recorder.last() {
        Some(last) => last,
        None => store.latest_change().await?,
    };
    if let Some(world) = worlds.first() {
        let (store, world) = (store.clone(), world.name.clone());
        lifecycle.helper(recorder.run(store, world, from, lifecycle.shutdown.clone()));
    }
    Ok(())
}

fn banner(
    parts: &ServerParts,
    address: SocketAddr,
    keys: &ProviderKeys,
    starts: Starts,
) -> anyhow::Result<()> {
    let terminal = Terminal::stdout();
    let titles: Vec<_> = parts.worlds.iter().map(|w| w.title.as_str()).collect();
    say(&terminal.bold(&format!("Parlor · {}", titles.join(", "))))?;
    say(&format!("  address    http://{address}   (API: /docs)"))?;
    say(&format!(
        "  runs on    bus {} · store {}",
        redact(&parts.settings.bus),
        redact(&parts.settings.store)
    ))?;
    if let Some(switches) = parts.bus.faults() {
        let planned = switches.periods().len();
        say(&format!(
            "  faults     {planned} planned; more by `parlor fault`, or at http://{address}/ops"
        ))?;
    }
    let words = models::in_words(&parts.worlds, &parts.settings, keys);
    say(&format!("  dialects   {words}"))?;
    if let Some(world) = parts.worlds.first() {
        let seed = parts.seeds.first().copied().unwrap_or_default();
        say(&format!(
            "  seed       {seed}   (the same dice again: --seed {seed})"
        ))?;
        say(&format!("  next       {}", starts.in_words(world)))?;
        if world.has_chat() {
            say(&format!(
                "  sign up    curl -X POST http://{address}/register -H 'content-type: application/json' \\"
            ))?;
            say(
                "               -d '{\"username\":\"ann\",\"name\":\"Ann\",\"password\":\"(8 characters or more)\"}'",
            )?;
            return say("");
        }
        if world.has_bots() {
            say(&format!("  who is in  curl http://{address}/api/directory"))?;
            return say("");
        }
        let path = world.trigger.aliases.first().map_or_else(
            || {
                format!(
                    "-X POST http://{address}/api/worlds/{}/conversations",
                    world.name
                )
            },
            |alias| format!("http://{address}{alias}"),
        );
        say(&format!("  say hello  curl {path}"))?;
    }
    say("")
}
