//! `parlor replay`: replays a recorded run without any model, or forks it from one of its messages.

use super::play::{PLAY, curtain_up, show};
use crate::ExitStatus;
use crate::args::{ReplayArgs, TranscriptFormat};
use crate::config::Config;
use crate::early_end::EarlyEnd;
use crate::server::{models, recording, wiring};
use anyhow::{Context, bail};
use parlor_dialect::llm::UsageMeter;
use parlor_engine::Engine;
use parlor_model::{Clock, ManualClock, MessageId, SystemClock, World};
use parlor_ports::private;
use parlor_ports::store::{Change, Happening, Store, Upkeep};
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::replay::{Playback, Player, PromptNotes, Recorder, Recording};
use parlor_workers::{Dialects, StepRunner, WorldRuntime};
use std::sync::Arc;
use std::time::Duration;

/// Where a replay happens, and what may end it early.
struct ReplayContext {
    end: Arc<EarlyEnd>,
    world: Arc<World>,
    pace: Duration,
    clock: Arc<ManualClock>,
    store: Arc<dyn Store>,
}

impl ReplayContext {
    /// The names of the world's dialects.
    fn dialects(&self) -> impl Iterator<Item = String> {
        self.world.dialects.keys().cloned()
    }
}

/// Replays the recording until it ends or the output is closed.
pub(crate) async fn run(config: &Config, args: ReplayArgs) -> anyhow::Result<ExitStatus> {
    let recording = recording::read(&args.file)?;
    if args.resume && recording.header.command != PLAY {
        bail!(
            "a server's recording goes on with the server: parlor up {} --record {}",
            recording.header.file,
            args.file.display()
        );
    }
    let scenery = scenery(&recording, EarlyEnd::new(args.calls)).await?;
    let end = scenery.end.clone();
    end.run(replay(config, &args, &recording, &scenery)).await
}

async fn replay(
    config: &Config,
    args: &ReplayArgs,
    recording: &Recording,
    scenery: &ReplayContext,
) -> anyhow::Result<()> {
    let mut player = Player::new(recording);
    let last = args.until.as_ref().or(args.fork.as_ref());
    let playback = Playback {
        until: last.map(|text| player.find(text)).transpose()?,
        lenient: args.lenient,
    };
    let mut printer = Printer {
        format: args.format,
        last: args.until.as_ref().and(playback.until),
        end: &scenery.end,
        over: false,
    };
    if args.resume {
        return resume(config, args, recording, scenery, &mut player, &mut printer).await;
    }
    let clock = &*scenery.clock;
    let runner = replaying(scenery, recording, player.dialects(scenery.dialects()))?;
    let print = |change: &Change| printer.print(change);
    player.replay(&runner, clock, &playback, print).await?;
    if args.fork.is_some() {
        let seed = config.settings.seed.unwrap_or(recording.header.seed);
        let runner = speaking(config, scenery, seed, None)?;
        let print = |change: &Change| printer.print(change);
        player.go_on(&runner, clock, print).await?;
    }
    Ok(())
}

/// Prints what happens, up to a message.
struct Printer<'a> {
    format: TranscriptFormat,
    last: Option<MessageId>,
    end: &'a EarlyEnd,
    over: bool,
}

impl Printer<'_> {
    fn print(&mut self, change: &Change) {
        if !self.over {
            self.end.printed(show(&change.what, self.format));
        }
        if let Happening::Message(message) = &change.what {
            self.over |= Some(message.id) == self.last;
        }
    }
}

/// Replays the recording and continues it, writing the whole run to a new file. The new file replaces the old one as
/// soon as it has caught up.
async fn resume(
    config: &Config,
    args: &ReplayArgs,
    recording: &Recording,
    scenery: &ReplayContext,
    player: &mut Player<'_>,
    printer: &mut Printer<'_>,
) -> anyhow::Result<()> {
    let context = || format!("'{}' can't be written", args.file.display());
    let anew = args.file.with_added_extension("resumed");
    private::create(&anew).with_context(context)?;
    let listener = PromptNotes::default();
    let mut recorder = Recorder::open(&anew, &recording.header, listener.clone())?;
    let world = scenery.world.name.clone();
    let mut keep = |change: &Change| {
        recorder.write(std::slice::from_ref(change), &world);
        printer.print(change);
    };
    let dialects = listener.listen_to(player.dialects(scenery.dialects()));
    let runner = replaying(scenery, recording, dialects)?;
    let playback = Playback {
        until: None,
        lenient: args.lenient,
    };
    let clock = &*scenery.clock;
    player.replay(&runner, clock, &playback, &mut keep).await?;
    std::fs::rename(&anew, &args.file).with_context(context)?;
    let runner = speaking(config, scenery, recording.header.seed, Some(&listener))?;
    Ok(player.go_on(&runner, clock, keep).await?)
}

async fn scenery(recording: &Recording, end: Arc<EarlyEnd>) -> anyhow::Result<ReplayContext> {
    let clock = Arc::new(ManualClock::new(curtain_up()));
    let store = SqliteStore::open(SqliteOptions::memory(), clock.clone()).await?;
    store.migrate().await?;
    Ok(ReplayContext {
        end,
        world: recording::world(&recording.header)?,
        pace: Duration::from_micros(recording.header.pace_micros),
        clock,
        store: Arc::new(store),
    })
}

/// A runner on which everybody speaks from the recording.
fn replaying(
    scenery: &ReplayContext,
    recording: &Recording,
    dialects: Dialects,
) -> anyhow::Result<StepRunner> {
    let engine = Engine::new(scenery.world.clone(), recording.header.seed, scenery.pace)?;
    Ok(runner(scenery, WorldRuntime { engine, dialects }))
}

/// A runner on which the real dialects generate new words.
fn speaking(
    config: &Config,
    scenery: &ReplayContext,
    seed: u64,
    listener: Option<&PromptNotes>,
) -> anyhow::Result<StepRunner> {
    let now: Arc<dyn Clock> = Arc::new(SystemClock);
    let meter = UsageMeter::new(scenery.store.clone(), now.clone());
    let models = models::for_play(config, &meter, &scenery.end, now)?;
    let mut runtime = wiring::runtime(scenery.world.clone(), seed, scenery.pace, models)?;
    if let Some(listener) = listener {
        runtime.dialects = listener.listen_to(runtime.dialects);
    }
    Ok(runner(scenery, runtime))
}

fn runner(scenery: &ReplayContext, runtime: WorldRuntime) -> StepRunner {
    let clock: Arc<dyn Clock> = scenery.clock.clone();
    StepRunner::new(vec![runtime], scenery.store.clone(), clock, false)
}
