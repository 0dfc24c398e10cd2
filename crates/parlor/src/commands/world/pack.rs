//! `parlor world export`.

use super::WorldExportArgs;
use crate::commands::read_store_if_any;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_console::output::{create, say, unwritable};
use parlor_server::config::Config;
use parlor_world_files::WorldLocation;
use parlor_world_files::packing::{PackedCharacters, add_catalogue, bundle_of};
use std::io::BufWriter;
use std::path::PathBuf;

/// Packs a world's file, the files that it names and its catalogue into one zip.
pub(super) async fn run(config: &Config, args: &WorldExportArgs) -> anyhow::Result<ExitStatus> {
    let (world, mut bundle) = bundle_of(&WorldLocation::of(&args.world))?;
    let mut packed = PackedCharacters::default();
    if !args.no_catalogue
        && let Some(store) = read_store_if_any(config).await?
    {
        let with_peoples = args.with_peoples_characters;
        let result = add_catalogue(&mut bundle, &*store, &world, with_peoples).await;
        store.close().await;
        packed = result?;
    }

    let path = match &args.out {
        Some(path) => path.clone(),
        None => PathBuf::from(format!("{}.world.zip", world.name)),
    };
    let file = create(&path, args.force)?;
    let result = bundle.write(BufWriter::new(file));
    result.with_context(|| unwritable(&path))?;

    say(&format!(
        "{} is in {}: the world file, {} files that it names, {} characters of the catalogue{}",
        world.title,
        path.display(),
        bundle.files.len(),
        bundle.catalogue.len() - packed.peoples,
        describe(&packed),
    ))?;
    Ok(ExitStatus::Success)
}

/// Says what became of the characters that people made for themselves, as the end of a sentence.
fn describe(packed: &PackedCharacters) -> String {
    let mut text = String::new();
    if packed.peoples > 0 {
        text += &format!(
            ", and {} that people made for themselves: whoever imports the file lets everybody meet them",
            packed.peoples
        );
    }
    if packed.left_out > 0 {
        text += &format!(
            "; left out: {} that people made for themselves (--with-peoples-characters packs them, too)",
            packed.left_out
        );
    }
    text
}
