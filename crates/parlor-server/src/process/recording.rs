//! Recordings on disk: saves a world into a recording, and rebuilds the world from one.

use anyhow::{Context, bail};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use parlor_model::files::encoding::{Utf8Reader, has_bom};
use parlor_runtime::WorldRuntime;
use parlor_workers::replay::file::{ANGER_IS_AIMED, MODELS_HAVE_A_LIMIT, VERSION};
use parlor_workers::replay::{PromptNotes, Recorder, Recording, RecordingHeader};
use parlor_world::World;
use parlor_world_files::{WithFiles, conversion};
use serde_json::{Value, json};
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

/// Reads a recording.
pub fn read(path: &Path) -> anyhow::Result<Recording> {
    read_file(path).with_context(|| format!("'{}' can't be replayed", path.display()))
}

fn read_file(path: &Path) -> anyhow::Result<Recording> {
    let mut file = BufReader::new(File::open(path)?);
    // Parlor's own file has no mark, and is not decoded, because a killed process may have left half a character.
    if has_bom(file.fill_buf()?) {
        return Ok(Recording::read(Utf8Reader::new(file))?);
    }
    Ok(Recording::read(file)?)
}

/// The header of the recording in `path`, if there is one: a continued run keeps its dice and its rules.
pub(crate) fn header_in(path: &Path) -> anyhow::Result<Option<RecordingHeader>> {
    let is_empty = std::fs::metadata(path).map_or(true, |metadata| metadata.len() == 0);
    if is_empty {
        return Ok(None);
    }
    Ok(Some(read(path)?.header))
}

/// Applies the rules of a recording's version to a world, if they differ from the current ones.
pub(crate) fn as_recorded(world: Arc<World>, version: u32) -> Arc<World> {
    if version >= VERSION {
        return world;
    }

    let mut world = Arc::unwrap_or_clone(world);
    if version < MODELS_HAVE_A_LIMIT && world.has_model_dialect() {
        let limit = world.mechanics.entry("exchange_limit".to_owned());
        limit.or_insert(json!({ "max": u32::MAX }));
    }
    if version < ANGER_IS_AIMED
        && let Some(Value::Object(gossip)) = world.mechanics.get_mut("gossip")
    {
        gossip.entry("anger_by").or_insert("words".into());
    }
    Arc::new(world)
}

/// The header of a recording of `world`.
pub fn header(command: &str, world: &WithFiles, seed: u64, pace: Duration) -> RecordingHeader {
    let encoded = world
        .files
        .iter()
        .map(|(name, bytes)| (name.clone(), BASE64_STANDARD.encode(bytes)));
    RecordingHeader {
        recording: VERSION,
        program: env!("CARGO_PKG_VERSION").to_owned(),
        command: command.to_owned(),
        world: world.world.name.to_string(),
        seed,
        pace_micros: u64::try_from(pace.as_micros()).unwrap_or(u64::MAX),
        file: world.file.clone(),
        source: world.text.clone(),
        files: encoded.collect(),
    }
}

/// Begins or continues a recording, and wraps the world's dialects to note their prompts.
///
/// # Errors
/// Fails if the file can't be written, or holds another run.
pub fn begin(
    path: &Path,
    header: &RecordingHeader,
    mut runtime: WorldRuntime,
) -> anyhow::Result<(Recorder, WorldRuntime)> {
    let listener = PromptNotes::default();
    let recorder = Recorder::open(path, header, listener.clone())
        .with_context(|| format!("can't record into '{}'", path.display()))?;
    runtime.dialects = listener.listen_to(runtime.dialects);
    Ok((recorder, runtime))
}

/// The world of a recording, from the files in it.
pub fn world(header: &RecordingHeader) -> anyhow::Result<Arc<World>> {
    let files = header
        .files
        .iter()
        .map(|(name, encoded)| {
            let bytes = BASE64_STANDARD
                .decode(encoded)
                .with_context(|| format!("the file '{name}' in the recording is damaged"))?;
            Ok((name.clone(), conversion::to_utf_8(&bytes).unwrap_or(bytes)))
        })
        .collect::<anyhow::Result<_>>()?;
    let (world, _) = parlor_world_files::load_from(&header.file, &header.source, &files)?;
    if world.name.as_str() != header.world {
        bail!(
            "the recording says it is of '{}', but the world in it is '{}'",
            header.world,
            world.name
        );
    }
    Ok(as_recorded(world, header.recording))
}
