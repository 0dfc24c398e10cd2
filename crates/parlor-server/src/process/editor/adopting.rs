//! Checks that a world from elsewhere may run on this server.

use super::creating::{invalid, within_memory};
use super::edited_file::check_size;
use super::unusable;
use parlor_model::Slug;
use parlor_model::text::byte_size;
use parlor_services::world_editor::{EditorResult, PACKED_WORLD_BYTES_MAX};
use parlor_world_files::bundle::WorldBundle;
use parlor_world_files::confinement::Confinement;
use parlor_world_files::located;
use parlor_world_files::starters::{self, StartedWorld};

/// Prepares an uploaded world for a directory of its own. It comes from elsewhere, so it may name only its own files.
pub(super) fn adopt_upload(bundle: WorldBundle, name: &Slug) -> EditorResult<StartedWorld> {
    let started = starters::adopt(bundle, name, None).map_err(unusable)?;
    let owns_directory = true;
    check_confined(&started.bundle, name, owns_directory, None)?;
    within_memory(started).map_err(unusable)
}

/// Checks that a bundle names only its own files, and what the `trusted` text has named.
pub(super) fn check_confined(
    bundle: &WorldBundle,
    name: &Slug,
    owns_directory: bool,
    trusted: Option<&str>,
) -> EditorResult<()> {
    let text = &bundle.text;
    let exists = |path: &str| bundle.files.contains_key(path);
    let mut confinement = Confinement::new(name, owns_directory, &exists);
    if let Some(trusted) = trusted {
        confinement.trust(trusted);
    }

    let violations = confinement.violations(&located::document_of(text).unwrap_or_default());
    if violations.is_empty() {
        return Ok(());
    }
    let problems = located::locate(text, &format!("{name}.toml"), violations);
    Err(invalid(text, problems))
}

/// Says why a server would refuse this world as an upload, if it would. Only a world whose file was written on the
/// server's machine can name an address, or be too large.
pub(super) fn upload_obstacle(
    bundle: WorldBundle,
    name: &Slug,
    packed_bytes: usize,
) -> Option<String> {
    if packed_bytes > PACKED_WORLD_BYTES_MAX {
        return Some(format!(
            "it is larger than {}, which no server accepts: move it with 'parlor backup'",
            byte_size(PACKED_WORLD_BYTES_MAX)
        ));
    }
    let error = check_size(&bundle.text)
        .and_then(|()| adopt_upload(bundle, name))
        .err()?;
    Some(format!(
        "the page of another server would refuse it, but 'parlor world import' takes it there: {error}"
    ))
}
