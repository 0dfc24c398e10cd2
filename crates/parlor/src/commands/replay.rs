//! `parlor replay`: replays a recorded run without any model, or forks it from one of its messages.

use super::play::{PLAY, PlayPrinter, simulated_store};
use crate::args::ReplayArgs;
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::{as_argument, unwritable};
use parlor_engine::Engine;
use parlor_model::{ManualClock, MessageId};
use parlor_os::private;
use parlor_ports::store::{Change, Happening, Store};
use parlor_runtime::{Dialects, WorldRuntime};
use parlor_server::config::Config;
use parlor_server::early_end::EarlyEnd;
use parlor_server::process::{models, recording, wiring};
use parlor_store_sqlite::SqliteOptions;
use parlor_workers::StepRunner;
use parlor_workers::first_lines::FirstLines;
use parlor_workers::replay::{Playback, Player, PromptNotes, Recorder, Recording};
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;

/// The settings, the world and the simulated store of a replay.
struct ReplayContext<'a> {
    config: &'a Config,
    args: &'a ReplayArgs,
    recording: &'a Recording,
    early_end: Arc<EarlyEnd>,
    world: Arc<World>,
    pace: Duration,
    clock: Arc<ManualClock>,
    store: Arc<dyn Store>,
}

/// Replays the recording until it ends or the output is closed.
pub(crate) async fn run(config: &Config, args: ReplayArgs) -> anyhow::Result<ExitStatus> {
    let recording = recording::read(&args.file)?;
    if args.resume && recording.header.command != PLAY {
        bail!(
            "a server's recording is continued by the server: parlor up {} --record {}",
            as_argument(recording.header.file.as_ref()),
            as_argument(&args.file)
        );
    }

    let (store, clock) = simulated_store(SqliteOptions::memory()).await?;
    let context = ReplayContext {
        config,
        args: &args,
        recording: &recording,
        early_end: EarlyEnd::new(args.calls),
        world: recording::world(&recording.header)?,
        pace: Duration::from_micros(recording.header.pace_micros),
        clock,
        store,
    };
    context.early_end.run(context.replay()).await
}

impl ReplayContext<'_> {
    /// Replays the recording up to `--until`. With `--fork` or `--resume`, the characters then go on speaking live.
    async fn replay(&self) -> anyhow::Result<()> {
        let args = self.args;
        let clock = &*self.clock;
        let mut player = Player::new(self.recording);
        let stop_at = args.until.as_ref().or(args.fork.as_ref());
        let playback = Playback {
            until: stop_at.map(|text| player.find(text)).transpose()?,
            tolerates_changes: args.lenient,
        };

        let mut printer = Printer {
            play: PlayPrinter::new(args.format),
            // With `--fork`, printing continues after the replay has stopped.
            print_until: args.until.as_ref().and(playback.until),
            early_end: &self.early_end,
            is_finished: false,
        };
        if args.resume {
            return self.resume(&mut player, &mut printer).await;
        }

        let runner = self.replay_runner(player.dialects(self.dialect_names()))?;
        // A fork needs the replayed lines, so that its scripts do not repeat them.
        let replayed = FirstLines::default();
        player
            .replay(&runner, clock, &playback, |change| {
                replayed.note(change);
                printer.print(change);
            })
            .await?;

        if args.fork.is_some() {
            let seed = self
                .config
                .settings
                .seed
                .unwrap_or(self.recording.header.seed);
            // A fork is not recorded, so nobody listens for its prompts.
            let prompt_listener = None;
            let runner = self.live_runner(seed, &replayed, prompt_listener)?;
            player
                .continue_playing(&runner, clock, |change| printer.print(change))
                .await?;
        }
        Ok(())
    }

    /// Replays the recording and continues it, writing the whole run to a new file. The new file replaces the old one
    /// as soon as it has caught up.
    async fn resume(
        &self,
        player: &mut Player<'_>,
        printer: &mut Printer<'_>,
    ) -> anyhow::Result<()> {
        let file = &self.args.file;
        let header = &self.recording.header;
        let clock = &*self.clock;

        let new_file = file.with_added_extension("resumed");
        private::create(&new_file).with_context(|| unwritable(file))?;
        let listener = PromptNotes::default();
        let mut recorder = Recorder::open(&new_file, header, listener.clone())?;
        let mut record_and_print = |change: &Change| {
            recorder.write(std::slice::from_ref(change), &self.world.name);
            printer.print(change);
        };

        let runner =
            self.replay_runner(listener.listen_to(player.dialects(self.dialect_names())))?;
        let playback = Playback {
            until: None,
            tolerates_changes: self.args.lenient,
        };
        let replayed = FirstLines::default();
        player
            .replay(&runner, clock, &playback, |change| {
                replayed.note(change);
                record_and_print(change);
            })
            .await?;
        parlor_os::files::rename(&new_file, file).with_context(|| unwritable(file))?;

        let runner = self.live_runner(header.seed, &replayed, Some(&listener))?;
        Ok(player
            .continue_playing(&runner, clock, record_and_print)
            .await?)
    }

    fn dialect_names(&self) -> impl Iterator<Item = String> {
        self.world.dialects.keys().cloned()
    }

    /// A runner on which everybody speaks from the recording.
    fn replay_runner(&self, dialects: Dialects) -> anyhow::Result<StepRunner> {
        let engine = Engine::new(self.world.clone(), self.recording.header.seed, self.pace)?;
        Ok(self.runner(WorldRuntime { engine, dialects }))
    }

    /// A runner on which the real dialects generate new words, avoiding the `replayed` lines. A `listener` notes their
    /// prompts for the recording.
    fn live_runner(
        &self,
        seed: u64,
        replayed: &FirstLines,
        listener: Option<&PromptNotes>,
    ) -> anyhow::Result<StepRunner> {
        let models = models::for_play(self.config, self.store.clone(), &self.early_end)?;
        let runtime = wiring::runtime(self.world.clone(), seed, self.pace, models)?;
        let mut runtime = replayed.avoid_in(runtime);
        if let Some(listener) = listener {
            runtime.dialects = listener.listen_to(runtime.dialects);
        }
        Ok(self.runner(runtime))
    }

    fn runner(&self, runtime: WorldRuntime) -> StepRunner {
        StepRunner::new(vec![runtime], self.store.clone(), self.clock.clone(), false)
    }
}

/// Prints what happens, up to a message.
struct Printer<'a> {
    play: PlayPrinter,
    print_until: Option<MessageId>,
    early_end: &'a EarlyEnd,
    is_finished: bool,
}

impl Printer<'_> {
    fn print(&mut self, change: &Change) {
        if !self.is_finished {
            self.early_end.printed(self.play.print(&change.happening));
        }
        if let Happening::Message(message) = &change.happening {
            self.is_finished |= Some(message.id) == self.print_until;
        }
    }
}
