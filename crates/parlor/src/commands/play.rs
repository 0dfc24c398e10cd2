//! `parlor play`: one conversation and its gossip on the terminal, or hours of a whole world, without a server.

mod time_lapse;

use crate::args::{PlayArgs, TranscriptFormat};
use crate::config::Config;
use crate::early_end::EarlyEnd;
use crate::output::say;
use crate::render::Terminal;
use crate::server::{models, recording, wiring};
use crate::{ExitStatus, worlds};
use anyhow::{Context, bail};
use chrono::DateTime;
use parlor_engine::opening::OpeningRequest;
use parlor_model::{Character, ManualClock, World};
use parlor_ports::store::{Change, Happening, Store, Upkeep};
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::StepRunner;
use parlor_workers::play::play;
use std::sync::Arc;
use uuid::Uuid;

/// Plays the conversation until it ends or the output is closed. The clock starts at a fixed moment and advances by
/// the pace, so that the same seed prints the same bytes.
pub(crate) async fn run(config: &Config, args: PlayArgs) -> anyhow::Result<ExitStatus> {
    if let Some(hours) = args.lapse.hours {
        return time_lapse::run(config, &args, hours).await;
    }
    let files = worlds::load_with_files(&args.world)?;
    let world = files.world.clone();
    let seed = wiring::seed_of(&config.settings, &world);
    let opening = OpeningRequest {
        scripted: false,
        from: character(&world, args.from.as_deref())?,
        to: character(&world, args.to.as_deref())?,
        topic: args.topic,
        message: args.message,
    };
    let (store, clock) = simulated_store(SqliteOptions::memory()).await?;
    let end = EarlyEnd::new(args.calls);
    let models = models::for_play(config, store.clone(), &end)?;
    let pace = wiring::pace_of(&config.settings, &world);
    let mut runtime = wiring::runtime(world.clone(), seed, pace, models)?;
    let mut recorder = None;
    if let Some(path) = &args.record {
        if std::fs::metadata(path).is_ok_and(|file| file.len() > 0) {
            bail!(
                "'{0}' is there already: name another file, or continue it with `parlor replay {0} --resume`",
                path.display()
            );
        }
        let header = recording::header(PLAY, &files, seed, pace);
        let (begun, listened) = recording::begin(path, &header, runtime)?;
        runtime = listened;
        recorder = Some(begun);
    }
    let runner = StepRunner::new(vec![runtime], store, clock.clone(), false);
    if args.format == TranscriptFormat::Text {
        eprintln!("{} · seed {seed}", world.title);
    }
    let key = Uuid::new_v5(&Uuid::NAMESPACE_OID, &seed.to_le_bytes());
    let print = |change: &Change| {
        if let Some(recorder) = &mut recorder {
            recorder.write(std::slice::from_ref(change), &world.name);
        }
        end.printed(show(&change.what, args.format));
    };
    let play = play(&runner, &clock, &world.name, opening, key, print);
    end.run(async { Ok(play.await?) }).await
}

/// The command named in the header of a play's recording.
pub(super) const PLAY: &str = "play";

pub(super) fn show(what: &Happening, format: TranscriptFormat) -> anyhow::Result<()> {
    match (format, what) {
        (TranscriptFormat::Jsonl, Happening::Message(message)) => {
            say(&serde_json::to_string(message)?)
        }
        (TranscriptFormat::Jsonl, _) => Ok(()),
        (TranscriptFormat::Text, _) => Terminal::stdout().print(what),
    }
}

fn character(world: &World, name: Option<&str>) -> anyhow::Result<Option<Arc<Character>>> {
    let Some(name) = name else { return Ok(None) };
    let found = world.find(name).with_context(|| {
        let (world, cast) = (&world.name, worlds::cast_list(world));
        format!("there is no character '{name}' in '{world}'; its cast: {cast}")
    })?;
    Ok(Some(found.clone()))
}

/// A new store, and its clock at the moment at which every play begins.
pub(super) async fn simulated_store(
    options: SqliteOptions,
) -> anyhow::Result<(Arc<dyn Store>, Arc<ManualClock>)> {
    let start = DateTime::from_timestamp(946_684_800, 0).unwrap_or_default();
    let clock = Arc::new(ManualClock::new(start));
    let store = SqliteStore::open(options, clock.clone()).await?;
    store.migrate().await?;
    Ok((Arc::new(store), clock))
}
