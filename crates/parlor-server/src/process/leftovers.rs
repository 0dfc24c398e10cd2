//! Removes what a failed or interrupted upload has left behind.

use crate::process::wiring::ServerParts;
use parlor_world::Face;
use parlor_world_files::confinement::attachments_dir;
use parlor_world_files::directory_of;
use parlor_world_files::own::OwnWorlds;
use std::fs;
use std::path::{Path, PathBuf};

/// Removes the files and the stored characters of a world that was never published. It must not be called while a world
/// is being made.
pub(super) async fn remove_unfinished_world(
    own_worlds: &OwnWorlds,
    parts: &ServerParts,
) -> anyhow::Result<()> {
    // The files go first, because the store may need their space.
    own_worlds.remove_unfinished_files()?;

    // The server may have been restarted with a world file of that name, to which the catalogue then belongs.
    if let Some((name, characters)) = own_worlds.unfinished_import()
        && !parts.started.contains(&name)
    {
        // The operator may have imported other cards while the server was down.
        let catalogue = parts.store.catalogue(&name).await?;
        for listed in catalogue
            .iter()
            .filter(|listed| characters.contains(&listed.name))
        {
            parts
                .store
                .remove_character(&name, &listed.slug, None)
                .await?;
        }
        tracing::info!(world.name = %name, "removed a world whose upload did not finish");
    }
    Ok(own_worlds.forget_unfinished_name()?)
}

/// Cleans up after the previous process. Call it before the editor is served.
pub(super) async fn remove_all(own_worlds: &OwnWorlds, parts: &ServerParts) {
    if let Err(error) = remove_unfinished_world(own_worlds, parts).await {
        tracing::warn!(%error, "the rest of an unfinished upload stays until the next world is made");
    }

    let mut files: Vec<_> = own_worlds
        .names()
        .into_iter()
        .map(|name| (own_worlds.file_of(&name), name))
        .collect();
    for world in parts.worlds().iter() {
        files.extend(
            world
                .edition
                .file
                .iter()
                .map(|file| (PathBuf::from(file), world.name.clone())),
        );
    }
    for (file, name) in files {
        let attachments = directory_of(&file).join(attachments_dir(&name));
        remove_partial_files(&attachments.join("faces"), &Face::EXTENSIONS);
        remove_partial_files(&attachments, &["png", "charx", "json", "card"]);
    }
}

/// Removes the files in `dir` that were being written, and would have got one of these extensions.
fn remove_partial_files(dir: &Path, extensions: &[&str]) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let is_partial = extensions
            .iter()
            .any(|extension| name.ends_with(&format!(".{extension}.part")));
        if is_partial && let Err(error) = fs::remove_file(entry.path()) {
            tracing::warn!(file = %entry.path().display(), %error, "an incomplete file can't be removed");
        }
    }
}
