//! Makes an upload the next version of a world that the server has or had.

use super::adopting::{adopt_upload, check_confined};
use super::creating::{check_whole, invalid, within_memory};
use super::edited_file::{EditedFile, unwritable, version_of, with_plain_line_ends, write_whole};
use super::identities::with_changes;
use super::{EditorState, blocking, refused, unusable};
use crate::process::admission;
use anyhow::Context;
use parlor_check::with_slashes;
use parlor_model::Slug;
use parlor_os::private;
use parlor_services::bundled_worlds::BundledWorlds;
use parlor_services::world_editor::{
    EditConsequence, EditorError, EditorResult, FormChange, SavedWorld,
};
use parlor_world::{Face, World};
use parlor_world_files::bundle::WorldBundle;
use parlor_world_files::confinement::attachments_dir;
use parlor_world_files::identity::pins;
use parlor_world_files::starters::StartedWorld;
use parlor_world_files::{directory_of, located};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

/// Where the files that an upload has replaced are kept, among the earlier versions.
const REPLACED: &str = "replaced";

/// An upload that has been checked as the next version of a world.
pub(super) struct WorldReplacement {
    name: Slug,
    /// `None` if the server has only the world's data.
    file: Option<Arc<EditedFile>>,
    started: StartedWorld,
    consequences: Vec<EditConsequence>,
}

impl WorldReplacement {
    pub(super) fn into_consequences(self) -> Vec<EditConsequence> {
        self.consequences
    }
}

impl EditorState {
    /// Checks an upload and pins its identities. Nothing is written.
    pub(super) async fn prepare_replacement(
        self: &Arc<Self>,
        name: Slug,
        bundle: WorldBundle,
    ) -> EditorResult<WorldReplacement> {
        if self.drafting.has(&name) {
            let why = format!("a draft of '{name}' is running: wait for it, or stop it");
            return Err(EditorError::Refused(why));
        }

        let file = self.find(name.as_str()).await.ok();
        let (state, slug, edited) = (self.clone(), name.clone(), file.clone());
        let (mut started, world, document) = blocking(move || {
            let (started, world) = state.check_upload(bundle, &slug, edited.as_deref())?;
            let document = located::document_of(&started.bundle.text).unwrap_or_default();
            Ok((started, world, document))
        })
        .await?;
        self.parts
            .registry
            .check_own_inboxes(&world)
            .await
            .map_err(refused)?;

        // Match the upload's characters and facts with those of the earlier versions, and pin the result in its text.
        let mut version = self.identify(&world, &document).await?;
        // A picture is named after its character's slug, so it is renamed if the character gets another one.
        if let Some(faces) = faces_dir(&document) {
            for (_, written_slug, final_slug) in pins::other_slugs(&world, &version.identities) {
                rename_picture(&mut started.bundle, &faces, written_slug, final_slug);
            }
        }
        let missing_slugs = pins::for_missing_slugs(&document, &version.identities);
        version.pins.extend(missing_slugs);
        started.bundle.text = with_changes(started.bundle.text, version.pins).await?;

        // The files that would be overwritten count among the consequences.
        let edited = file.clone();
        let (started, overwritten) = blocking(move || {
            let overwritten = edited.and_then(|file| overwritten_files(&file, &started.bundle));
            Ok((started, overwritten))
        })
        .await?;
        version.consequences.extend(overwritten);
        Ok(WorldReplacement {
            name,
            file,
            started,
            consequences: version.consequences,
        })
    }

    /// Adapts an upload to the world `name`, whose `file` may be gone, and checks that it could run in that world's
    /// place. This blocks.
    fn check_upload(
        &self,
        bundle: WorldBundle,
        name: &Slug,
        file: Option<&EditedFile>,
    ) -> EditorResult<(StartedWorld, Arc<World>)> {
        let mut started = match file {
            Some(file) => fit_to_file(bundle, file)?,
            None => adopt_upload(bundle, name)?,
        };
        started.bundle.text = with_plain_line_ends(&started.bundle.text);

        let (world, _) = check_whole(name, &started.bundle)?;
        if let Some(file) = file {
            self.check_can_run(file, &world, &started.bundle.text)?;
        }
        Ok((started, world))
    }

    /// Checks that this server can run `world`. It must fit in place of the running version only if the server was
    /// started with it: a world that was made on the page can be closed for the change.
    fn check_can_run(&self, file: &EditedFile, world: &World, text: &str) -> EditorResult<()> {
        let unclosable_world = self
            .parts
            .registry
            .worlds()
            .get_open(&file.name)
            .filter(|_| self.parts.started.contains(&file.name));
        self.admit(file, world.clone(), unclosable_world.as_deref())
            .map(drop)
            .map_err(|problem| {
                let name = format!("{}.toml", file.name);
                invalid(text, located::locate(text, &name, vec![problem]))
            })
    }

    /// Writes a replacement, and runs it. `stored_data` describes what the store has for it. The caller holds the lock
    /// for writing.
    pub(super) async fn replace(
        &self,
        replacement: WorldReplacement,
        stored_data: &str,
    ) -> EditorResult<SavedWorld> {
        let WorldReplacement {
            name,
            file,
            mut started,
            consequences,
        } = replacement;
        let note =
            format!("it has taken the place of '{name}', for which the store has {stored_data}");
        started.notes.insert(0, note);
        started
            .notes
            .extend(consequences.iter().map(ToString::to_string));

        match file {
            Some(file) => self.overwrite(file, started).await,
            None => self.reinstall(name, started).await,
        }
    }

    /// Puts an upload in the place of a world that was removed or lost, and gives it that world's earlier versions.
    async fn reinstall(&self, name: Slug, started: StartedWorld) -> EditorResult<SavedWorld> {
        let replaces = true;
        let mut notes = self.install(name.clone(), started, replaces).await?.notes;

        let (own_worlds, file) = (self.own_worlds.clone(), self.find(name.as_str()).await?);
        let taken_back = blocking(move || {
            own_worlds
                .take_back_removed(&file.name, &file.history)
                .and_then(|text| {
                    text.map_or(Ok(()), |text| {
                        file.add_to_history(&with_plain_line_ends(&text))
                    })
                })
                .map_err(|error| unwritable(&file.history, &error))
        })
        .await;
        if let Err(error) = taken_back {
            notes.push(format!(
                "its earlier versions were not all brought back: {error}"
            ));
        }

        Ok(SavedWorld {
            notes,
            ..self.read(name.as_str()).await?
        })
    }

    /// Writes an upload over an existing world's files and catalogue, and runs the new version.
    async fn overwrite(
        &self,
        file: Arc<EditedFile>,
        started: StartedWorld,
    ) -> EditorResult<SavedWorld> {
        let opener = self.opener()?;
        let name = file.name.clone();
        let StartedWorld { bundle, mut notes } = started;

        // The running world must not read some of the new files with the old text.
        let registry_lock = self.parts.registry.hold().await;
        let (world, cards) = blocking(move || {
            let checked = check_whole(&file.name, &bundle)?;
            let version = version_of(&file.text()?);
            write_files(&file, &bundle)?;
            file.replace(&bundle.text, &version)?;
            Ok(checked)
        })
        .await?;
        drop(registry_lock);
        tracing::info!(world.name = %name, "the operator replaced a world with an upload");

        // If the new version can't replace the running one, the world is closed here and opened again below.
        if self.needs_reopening(&name, &world) {
            opener
                .close(name.as_str())
                .await
                .map_err(|error| refused(error.into()))?;
        }

        // The files are replaced by now, so the world is opened even if its catalogue could not be filled.
        let replaces = true;
        let filled = self.fill_catalogue(&world, cards, replaces).await;
        self.parts.registry.reload(&name).await;
        if let Err(error) = opener.open(name.as_str()).await {
            notes.push(format!("it stays closed: {error}"));
        }
        let incomplete =
            "the world's files were replaced, but not all of its characters: upload it again";
        notes.extend(filled.context(incomplete).map_err(refused)?);
        Ok(SavedWorld {
            notes,
            ..self.read(name.as_str()).await?
        })
    }

    /// Whether the world `name` is running in a version that `world` can't replace while it runs.
    fn needs_reopening(&self, name: &Slug, world: &Arc<World>) -> bool {
        let registry = &self.parts.registry;
        let is_bundled = false;
        let admitted = registry.admission().admit(world.clone(), is_bundled);
        match (admitted, registry.worlds().get_open(name)) {
            (Ok(next), Some(running)) => admission::check_replaces(&next, &running).is_err(),
            _ => false,
        }
    }
}

/// Prepares an upload to replace an existing file. The upload may name whatever that file names.
fn fit_to_file(bundle: WorldBundle, file: &EditedFile) -> EditorResult<StartedWorld> {
    let saved = file.text()?;
    let check_names =
        |bundle: &WorldBundle| check_confined(bundle, &file.name, file.is_own, Some(&saved));
    let has_world_table = located::readable_part(&bundle.text)["world"].is_object();
    let mut started = StartedWorld {
        bundle,
        notes: Vec::new(),
    };
    if has_world_table && check_names(&started.bundle).is_ok() {
        let name = FormChange::Set("/world/name".to_owned(), json!(file.name));
        started.change(&[name]).map_err(unusable)?;
        started = within_memory(started).map_err(unusable)?;
    } else {
        started = adopt_upload(started.bundle, &file.name)?;
        check_names(&started.bundle)?;
    }

    if !file.is_own {
        check_changes_no_shared_file(&started.bundle, file)?;
    }
    Ok(started)
}

/// Beside a file that the server was started with, the page may change only the added files and the pictures.
fn check_changes_no_shared_file(bundle: &WorldBundle, file: &EditedFile) -> EditorResult<()> {
    let faces = faces_dir(&located::readable_part(&bundle.text));
    let own_dirs: Vec<_> = faces
        .into_iter()
        .chain([attachments_dir(&file.name)])
        .collect();
    for (path, bytes) in &bundle.files {
        let is_own = own_dirs.iter().any(|dir| Path::new(path).starts_with(dir));
        if !is_own && !has_contents(&directory_of(&file.path).join(path), bytes) {
            return Err(EditorError::Refused(format!(
                "the upload would change '{path}', which is beside a file that the server was started with: unpack it \
                 there with 'parlor world import --force'"
            )));
        }
    }
    Ok(())
}

/// Says which of a world's pictures and other files an upload would overwrite, if any.
fn overwritten_files(file: &EditedFile, bundle: &WorldBundle) -> Option<EditConsequence> {
    let dir = directory_of(&file.path);
    let mut names = (bundle.files.iter())
        .filter(|(name, bytes)| dir.join(name).is_file() && !has_contents(&dir.join(name), bytes))
        .map(|(name, _)| name);

    let first = names.next()?;
    let others = match names.count() {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    Some(EditConsequence {
        message: format!(
            "the upload replaces the file '{first}'{others}. What it replaces is kept in the data directory"
        ),
        choice: None,
    })
}

fn faces_dir(document: &Value) -> Option<String> {
    let faces = with_slashes(document["world"]["faces"].as_str()?);
    Some(faces.trim_end_matches('/').to_owned())
}

fn rename_picture(bundle: &mut WorldBundle, faces: &str, from: &Slug, to: &Slug) {
    for extension in Face::EXTENSIONS {
        if let Some(bytes) = bundle.files.remove(&format!("{faces}/{from}.{extension}")) {
            bundle
                .files
                .insert(format!("{faces}/{to}.{extension}"), bytes);
        }
    }
}

fn has_contents(path: &Path, bytes: &[u8]) -> bool {
    let has_size = path
        .metadata()
        .is_ok_and(|file| file.len() == bytes.len() as u64);
    has_size && fs::read(path).is_ok_and(|contents| contents == bytes)
}

/// Writes the files that a bundle brings, and keeps those that they replace.
fn write_files(file: &EditedFile, bundle: &WorldBundle) -> EditorResult<()> {
    let dir = directory_of(&file.path);
    let faces = faces_dir(&located::readable_part(&bundle.text));
    for (name, bytes) in &bundle.files {
        let path = dir.join(name);
        if has_contents(&path, bytes) {
            continue;
        }

        // A character's picture in another format would hide the new one.
        let is_face = faces.as_deref().map(Path::new) == Path::new(name).parent();
        let other_formats: Vec<_> = (Face::EXTENSIONS.iter())
            .map(|extension| Path::new(name).with_extension(extension))
            .filter(|other| is_face && other != Path::new(name) && dir.join(other).is_file())
            .collect();

        replace_named(file, Path::new(name), bytes, &other_formats)
            .map_err(|error| unwritable(&path, &error))?;
    }
    Ok(())
}

/// Writes the file with this name beside the world's, and removes the `superseded` ones.
fn replace_named(
    file: &EditedFile,
    name: &Path,
    bytes: &[u8],
    superseded: &[PathBuf],
) -> io::Result<()> {
    let dir = directory_of(&file.path);
    for old in superseded.iter().map(PathBuf::as_path).chain([name]) {
        back_up_replaced(file, old)?;
    }

    let path = dir.join(name);
    private::create_dir(&directory_of(&path))?;
    write_whole(&path, bytes)?;
    superseded
        .iter()
        .try_for_each(|old| fs::remove_file(dir.join(old)))
}

/// Copies the file with this name to the earlier versions, if it exists.
fn back_up_replaced(file: &EditedFile, name: &Path) -> io::Result<()> {
    let old = directory_of(&file.path).join(name);
    if !old.is_file() {
        return Ok(());
    }
    let backup_path = file.history.join(REPLACED).join(name);
    private::create_dir(&directory_of(&backup_path))?;
    write_whole(&backup_path, &fs::read(old)?)
}
