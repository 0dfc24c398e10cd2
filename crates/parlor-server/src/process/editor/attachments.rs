//! Stores the cards, lorebooks and pictures that are added to a world on the page.

use super::edited_file::{EditedFile, unwritable, write_whole};
use parlor_import::card::{read_uploaded_card, read_uploaded_lorebook};
use parlor_model::Slug;
use parlor_os::private;
use parlor_services::world_editor::{
    AttachedFile, EditorError, EditorResult, WORLD_UPLOAD_BYTES_MAX, WorldAttachment,
};
use parlor_world::Face;
use parlor_world_files::bundle::is_plain;
use parlor_world_files::confinement::attachments_dir;
use parlor_world_files::starters::attachment_path;
use parlor_world_files::{directory_of, located};
use std::path::Path;
use std::{fs, io};

/// Checks a file and stores it beside the world's.
pub(super) fn store(
    file: &EditedFile,
    kind: &WorldAttachment,
    bytes: Vec<u8>,
) -> EditorResult<AttachedFile> {
    let (stem, name) = match kind {
        WorldAttachment::Card => {
            let card = read_uploaded_card(&bytes).map_err(unusable)?;
            (card.slug(), Some(card.name()))
        }
        WorldAttachment::Lorebook => {
            read_uploaded_lorebook(&bytes).map_err(unusable)?;
            (Slug::new("lorebook").expect("it is a slug"), None)
        }
        WorldAttachment::Picture(slug) => return store_picture(file, slug, bytes),
    };

    let path = attachment_path(&file.name, &stem, &bytes);
    write_within_quota(file, &path, &bytes)?;
    Ok(AttachedFile { path, name })
}

fn unusable(error: parlor_cards::CardError) -> EditorError {
    EditorError::Unusable(error.to_string())
}

/// Stores a picture in the directory that the saved file names, or else among the attachments. The picture that the
/// character had is kept with the earlier versions.
fn store_picture(file: &EditedFile, slug: &Slug, bytes: Vec<u8>) -> EditorResult<AttachedFile> {
    let face =
        Face::new(bytes).map_err(|why| EditorError::Unusable(format!("the picture {why}")))?;
    let extension = extension_of(&face)?;
    let faces = faces_directory(file)?;

    let new_name = format!("{slug}.{extension}");
    if parlor_os::files::check_name(new_name.as_ref()).is_err() {
        return Err(EditorError::Refused(format!(
            "a picture is named after its character, and Windows doesn't allow '{new_name}': give the character another slug"
        )));
    }

    let dir = directory_of(&file.path).join(&faces);
    let old_names = copy_pictures_to_history(file, &dir, slug)?;

    write_within_quota(file, &format!("{faces}/{new_name}"), &face.bytes)?;
    // A picture of another format has not been overwritten, and must not stay beside the new one.
    for name in old_names.iter().filter(|name| **name != new_name) {
        fs::remove_file(dir.join(name)).map_err(|error| unwritable(&dir, &error))?;
    }
    Ok(AttachedFile {
        path: faces,
        name: None,
    })
}

/// The file name extension for a picture's format. Fails for a format that a character's picture can't have.
fn extension_of(face: &Face) -> EditorResult<&'static str> {
    match face.media_type {
        "image/svg+xml" => Ok("svg"),
        "image/png" => Ok("png"),
        "image/jpeg" => Ok("jpg"),
        "image/webp" => Ok("webp"),
        _ => Err(EditorError::Unusable(
            "the picture is not an SVG, PNG, JPEG or WebP".to_owned(),
        )),
    }
}

/// The directory for a world's pictures, relative to its file. Fails if the file names one that is not below it.
fn faces_directory(file: &EditedFile) -> EditorResult<String> {
    let saved = located::readable_part(&file.text()?);
    let faces_setting = saved["world"]["faces"]
        .as_str()
        .map(parlor_check::with_slashes);
    let faces = match faces_setting {
        Some(faces) => faces.trim_end_matches('/').to_owned(),
        None => format!("{}/faces", attachments_dir(&file.name)),
    };
    if !is_plain(&faces) {
        let why = "pictures are only added to a directory below the world file: name one with 'faces' under [world]";
        return Err(EditorError::Refused(why.to_owned()));
    }
    Ok(faces)
}

/// Copies the pictures that a character has in `dir`, in any format, to the world's earlier versions. Returns their
/// names.
fn copy_pictures_to_history(
    file: &EditedFile,
    dir: &std::path::Path,
    slug: &Slug,
) -> EditorResult<Vec<String>> {
    let mut names = Vec::from(Face::EXTENSIONS.map(|extension| format!("{slug}.{extension}")));
    names.retain(|name| dir.join(name).is_file());
    for name in &names {
        let copied = private::create_dir(&file.history)
            .and_then(|()| fs::copy(dir.join(name), file.history.join(name)));
        copied.map_err(|error| unwritable(&file.history, &error))?;
    }
    Ok(names)
}

fn write_within_quota(file: &EditedFile, path: &str, bytes: &[u8]) -> EditorResult<()> {
    let dir = directory_of(&file.path);
    let attachments = dir.join(attachments_dir(&file.name));
    if directory_bytes(&attachments) + bytes.len() as u64 > WORLD_UPLOAD_BYTES_MAX as u64 {
        return Err(EditorError::Refused(format!(
            "the files that are added to a world may take {} MiB together: delete those that it no longer uses from '{}'",
            WORLD_UPLOAD_BYTES_MAX >> 20,
            attachments.display()
        )));
    }

    let path = dir.join(path);
    let written: io::Result<()> =
        private::create_dir(&directory_of(&path)).and_then(|()| write_whole(&path, bytes));
    written.map_err(|error| unwritable(&path, &error))
}

/// The total size of the files below a directory. Links are not followed.
fn directory_bytes(dir: &Path) -> u64 {
    fs::read_dir(dir)
        .into_iter()
        .flatten()
        .flatten()
        .filter_map(|entry| {
            let metadata = entry.metadata().ok()?;
            Some(if metadata.is_dir() {
                directory_bytes(&entry.path())
            } else {
                metadata.len()
            })
        })
        .sum()
}
