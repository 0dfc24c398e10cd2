//! `parlor play`: plays a conversation, or hours of a world, on the terminal without a server.

mod time_lapse;

use crate::args::{PlayArgs, TranscriptFormat};
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_console::threads::ThreadOrder;
use parlor_engine::opening::OpeningRequest;
use parlor_model::MoveState;
use parlor_ports::store::{Change, Happening};
use parlor_server::config::Config;
use parlor_server::early_end::EarlyEnd;
pub(super) use parlor_server::process::steps::simulated_store;
use parlor_server::process::{models, recording, wiring};
use parlor_store_sqlite::SqliteOptions;
use parlor_workers::StepRunner;
use parlor_workers::first_lines::FirstLines;
use parlor_workers::play::{play, play_travel};
use parlor_world::{Character, World};
use std::path::Path;
use std::sync::Arc;
use uuid::Uuid;

/// The number of moves that are played in a world with travel.
const PLAYED_MOVES: u32 = 24;

/// Plays a conversation until it ends or the output is closed. Unless the arguments ask for a conversation, a world
/// with travel plays a run instead, and the posts of a world's bots come first. The clock starts at a fixed moment and
/// advances by the pace, so that the same seed prints the same bytes.
pub(crate) async fn run(config: &Config, args: PlayArgs) -> anyhow::Result<ExitStatus> {
    if let Some(hours) = args.lapse.hours {
        return time_lapse::run(config, &args, hours).await;
    }

    let files = parlor_world_files::load_with_files(&args.world)?;
    let seed = wiring::seed_of(&config.settings, &files.world);
    let pace = wiring::pace_of(&config.settings, &files.world);
    let opening_key = Uuid::new_v5(&Uuid::NAMESPACE_OID, &seed.to_le_bytes());

    let wants_conversation = asks_for_conversation(&args);
    // A world with fewer than two characters gets bots, unless it is recorded: a recording holds only the world's file,
    // in which there are no bots.
    let needs_bots = files.world.public_cast().count() < 2 && args.record.is_none();
    let world = if needs_bots {
        time_lapse::with_few_bots(files.world.clone(), seed, opening_key)?
    } else {
        files.world.clone()
    };
    let opening = OpeningRequest {
        is_scripted: false,
        is_of_visitor: false,
        from: find_character(&world, args.from.as_deref())?,
        to: find_character(&world, args.to.as_deref())?,
        topic: args.topic,
        message: args.message,
    };

    let (store, clock) = simulated_store(SqliteOptions::memory()).await?;
    let early_end = EarlyEnd::new(args.calls);
    let models = models::for_play(config, store.clone(), &early_end)?;
    let first_lines = FirstLines::default();
    // The bots' first posts are played on a runtime of their own, so a runtime may be needed more than once.
    let new_runtime = || {
        let runtime = wiring::runtime(world.clone(), seed, pace, models.clone())?;
        anyhow::Ok(first_lines.avoid_in(runtime))
    };
    let mut runtime = new_runtime()?;

    let mut recorder = None;
    if let Some(path) = &args.record {
        check_is_unused(path)?;
        let header = recording::header(PLAY, &files, seed, pace);
        let (new_recorder, recorded_runtime) = recording::begin(path, &header, runtime)?;
        runtime = recorded_runtime;
        recorder = Some(new_recorder);
    }

    let is_bus_durable = false;
    let runner = StepRunner::new(vec![runtime], store, clock.clone(), is_bus_durable);
    if args.format == TranscriptFormat::Text {
        eprintln!("{} · seed {seed}", world.title);
    }
    let mut printer = PlayPrinter::new(args.format);
    let mut print = |change: &Change| {
        if let Some(recorder) = &mut recorder {
            recorder.write(std::slice::from_ref(change), &world.name);
        }
        early_end.printed(printer.print(&change.happening));
    };

    let name = &world.name;
    early_end
        .run(async {
            if world.has_travel() && !wants_conversation {
                return Ok(
                    play_travel(&runner, &clock, name, PLAYED_MOVES, opening_key, print).await?,
                );
            }
            if needs_bots && !wants_conversation {
                time_lapse::first_posts(name, opening_key, &new_runtime, &mut print).await?;
            }
            Ok(play(&runner, &clock, name, opening, opening_key, print).await?)
        })
        .await
}

/// True if any argument applies only to a conversation.
fn asks_for_conversation(args: &PlayArgs) -> bool {
    let opening = [&args.from, &args.to, &args.topic, &args.message];
    args.record.is_some() || opening.iter().any(|arg| arg.is_some())
}

/// Fails if the file for a new recording already has content.
fn check_is_unused(path: &Path) -> anyhow::Result<()> {
    if std::fs::metadata(path).is_ok_and(|file| file.len() > 0) {
        bail!(
            "'{0}' is there already: name another file, or continue it with `parlor replay {0} --resume`",
            path.display()
        );
    }
    Ok(())
}

/// The command named in the header of a play's recording.
pub(super) const PLAY: &str = "play";

/// Prints a play. As text, gossip follows the conversation that it comes from. Whatever is still held back is printed when
/// this is dropped, so a play that ends early loses no line.
pub(super) struct PlayPrinter {
    format: TranscriptFormat,
    order: ThreadOrder,
}

impl PlayPrinter {
    pub(super) fn new(format: TranscriptFormat) -> Self {
        Self {
            format,
            order: ThreadOrder::default(),
        }
    }

    pub(super) fn print(&mut self, happening: &Happening) -> anyhow::Result<()> {
        if self.format != TranscriptFormat::Text {
            return show(happening, self.format);
        }
        let ready_to_print = self.order.add(happening.clone());
        ready_to_print
            .iter()
            .try_for_each(|happening| show(happening, self.format))
    }
}

impl Drop for PlayPrinter {
    fn drop(&mut self) {
        // The reader may have gone.
        let _ = self
            .order
            .take_held()
            .iter()
            .try_for_each(|happening| show(happening, self.format));
    }
}

pub(super) fn show(happening: &Happening, format: TranscriptFormat) -> anyhow::Result<()> {
    match (format, happening) {
        (TranscriptFormat::Jsonl, Happening::Message(message)) => {
            say(&serde_json::to_string(message)?)
        }
        // JSON Lines have each move once, when it is sent, and only if it starts from a place.
        (TranscriptFormat::Jsonl, Happening::Moved(character_move))
            if character_move.from.is_some() && character_move.state == MoveState::Sent =>
        {
            say(&serde_json::to_string(character_move)?)
        }
        (TranscriptFormat::Jsonl, _) => Ok(()),
        (TranscriptFormat::Text, _) => Terminal::stdout().print(happening),
    }
}

fn find_character(world: &World, name: Option<&str>) -> anyhow::Result<Option<Arc<Character>>> {
    let Some(name) = name else { return Ok(None) };
    let character = world.find_character(name).with_context(|| {
        let cast = parlor_world_files::cast_list(world);
        let world = &world.name;
        format!("there is no character '{name}' in '{world}'; its cast: {cast}")
    })?;
    Ok(Some(character.clone()))
}
