//! The editor for worlds: what the page's routes do with world files.

mod adopting;
mod attachments;
mod creating;
mod drafter;
mod drafts;
mod edited_file;
mod identities;
mod replacing;
mod trial;
mod uploading;

use crate::process::opening::WorldOpener;
use crate::process::wiring::ServerParts;
use async_trait::async_trait;
use drafter::RunningDrafts;
use edited_file::{EditedFile, version_of};
use parlor_macros::outlined;
use parlor_model::Slug;
use parlor_model::text::spelling::shorten;
use parlor_ports::PortError;
use parlor_services::bundled_worlds::BundledWorlds;
use parlor_services::world_editor::{
    AttachedFile, CheckedDraft, DraftTrial, EditableWorld, EditorError, EditorResult, FormChange,
    NewWorld, PackedWorld, SavedWorld, TrialLine, WorldAttachment, WorldDrafter, WorldEditor,
    WorldUpload,
};
use parlor_world::World;
use parlor_world_files::bundle::WorldBundle;
use parlor_world_files::own::OwnWorlds;
use parlor_world_files::{WorldLocation, located, packing};
use serde_json::Value;
use std::io::Cursor;
use std::sync::Arc;
use tokio::sync::{Mutex, Semaphore};

/// How many drafts are checked at once; further ones wait.
const CHECKS_AT_ONCE_MAX: usize = 2;
const TRIALS_AT_ONCE_MAX: usize = 4;

/// The [`WorldEditor`] of a process.
pub(super) struct LiveEditor(Arc<EditorState>);

struct EditorState {
    parts: ServerParts,
    /// `None` where roles run apart.
    opener: Option<WorldOpener>,
    /// The worlds that were made on the page.
    own_worlds: Arc<OwnWorlds>,
    /// Held while a file is written.
    writing: Mutex<()>,
    check_permits: Arc<Semaphore>,
    trial_permits: Semaphore,
    drafting: RunningDrafts,
}

impl LiveEditor {
    pub(super) fn new(parts: &ServerParts, opener: Option<WorldOpener>) -> Self {
        let own_worlds = match &opener {
            Some(opener) => opener.own_worlds(),
            None => Arc::new(OwnWorlds::in_data_dir(&parts.settings.data_dir)),
        };
        Self(Arc::new(EditorState {
            parts: parts.handles(),
            own_worlds,
            opener,
            writing: Mutex::default(),
            check_permits: Arc::new(Semaphore::new(CHECKS_AT_ONCE_MAX)),
            trial_permits: Semaphore::new(TRIALS_AT_ONCE_MAX),
            drafting: RunningDrafts::default(),
        }))
    }
}

#[async_trait]
#[outlined]
impl WorldEditor for LiveEditor {
    fn can_create(&self) -> bool {
        self.0.opener.is_some()
    }

    fn schema(&self) -> Value {
        parlor_check::schema(&parlor_world_files::vocabulary())
    }

    async fn list(&self) -> Vec<EditableWorld> {
        let mut names = self.0.parts.started.clone();
        names.extend(
            self.0
                .own_worlds
                .names()
                .into_iter()
                .filter(|name| !self.0.parts.started.contains(name)),
        );

        let mut worlds = Vec::new();
        for name in names {
            // A world that has no file, or can't be described, is left out.
            if let Ok(file) = self.0.find(name.as_str()).await {
                worlds.extend(self.0.describe(&file).await);
            }
        }
        worlds
    }

    async fn create(&self, new: NewWorld) -> EditorResult<SavedWorld> {
        run_to_completion(self.0.clone().create(new)).await
    }

    async fn upload(&self, upload: WorldUpload) -> EditorResult<SavedWorld> {
        run_to_completion(self.0.clone().upload(upload)).await
    }

    async fn read(&self, name: &str) -> EditorResult<SavedWorld> {
        self.0.read(name).await
    }

    async fn earlier(&self, name: &str, number: u32) -> EditorResult<String> {
        let file = self.0.find(name).await?;
        blocking(move || file.earlier_text(number)).await
    }

    async fn check(
        &self,
        name: &str,
        text: String,
        changes: Vec<FormChange>,
    ) -> EditorResult<CheckedDraft> {
        let file = self.0.find(name).await?;
        self.0.check_edit(file, text, changes).await
    }

    async fn save(&self, name: &str, text: String, version: String) -> EditorResult<SavedWorld> {
        run_to_completion(self.0.clone().save(name.to_owned(), text, version)).await
    }

    async fn attach(
        &self,
        name: &str,
        kind: WorldAttachment,
        bytes: Vec<u8>,
    ) -> EditorResult<AttachedFile> {
        let state = self.0.clone();
        let file = state.find(name).await?;
        run_to_completion(async move {
            let _writing = state.writing.lock().await;
            blocking(move || attachments::store(&file, &kind, bytes)).await
        })
        .await
    }

    async fn card_file(&self, name: &str, path: String) -> EditorResult<Vec<u8>> {
        let file = self.0.find(name).await?;
        blocking(move || drafts::read_confined_card(&file, &path)).await
    }

    async fn try_out(&self, name: &str, mut trial: DraftTrial) -> EditorResult<Vec<TrialLine>> {
        let file = self.0.find(name).await?;
        let draft = self
            .0
            .check_draft(file, std::mem::take(&mut trial.text), Vec::new())
            .await?;
        let _permit = self.0.trial_permits.acquire().await;
        trial::run(&self.0.parts, draft.valid_world()?, trial).await
    }

    async fn pack(&self, name: &str) -> EditorResult<PackedWorld> {
        let (world, bundle, _) = self.0.bundle_of(name).await?;
        blocking(move || {
            let mut zip = Cursor::new(Vec::new());
            bundle.write(&mut zip).map_err(refused)?;
            let zip = zip.into_inner();
            Ok(PackedWorld {
                upload_obstacle: adopting::upload_obstacle(bundle, &world.name, zip.len()),
                zip,
            })
        })
        .await
    }

    async fn remove(&self, name: &str) -> EditorResult<()> {
        run_to_completion(self.0.clone().remove(name.to_owned())).await
    }

    fn drafter(&self) -> &dyn WorldDrafter {
        self
    }
}

impl EditorState {
    /// The file of the world of this name, which may be a bundled one.
    async fn locate(&self, name: &str) -> EditorResult<WorldLocation> {
        match self.find(name).await {
            Ok(file) => Ok(WorldLocation::File(file.path.clone())),
            Err(_) if parlor_world_files::bundled_names().contains(&name) => {
                Ok(WorldLocation::Bundled(name.to_owned()))
            }
            Err(error) => Err(error),
        }
    }

    /// A world with its files and its catalogue, and the number of people's own characters, which are left out.
    async fn bundle_of(&self, name: &str) -> EditorResult<(Arc<World>, WorldBundle, usize)> {
        let location = self.locate(name).await?;
        let (world, mut bundle) =
            blocking(move || packing::bundle_of(&location).map_err(refused)).await?;
        let left_out = packing::add_catalogue(&mut bundle, &*self.parts.store, &world, false)
            .await
            .map_err(refused)?
            .left_out;
        Ok((world, bundle, left_out))
    }

    /// The file of a world that the server was started with, or that was made on the page.
    async fn find(&self, name: &str) -> EditorResult<Arc<EditedFile>> {
        let slug = Slug::new(name).map_err(|_| no_file_to_edit(name))?;

        let running = self.parts.registry.file_of(&slug).await;
        let own_path = self.own_worlds.file_of(&slug);
        let path = match &running {
            Some(running) => running
                .location
                .path()
                .ok_or_else(|| no_file_to_edit(name))?
                .to_owned(),
            None if self.own_worlds.has(&slug) => own_path.clone(),
            None => return Err(no_file_to_edit(name)),
        };
        let is_own = path == own_path;
        Ok(Arc::new(EditedFile::new(
            slug,
            path,
            is_own,
            running,
            &self.parts.settings.data_dir,
        )))
    }

    /// A world's entry in the editor's list. An open world is described as it runs, and a closed one from its file.
    async fn describe(&self, file: &Arc<EditedFile>) -> EditorResult<EditableWorld> {
        let open_world = self.parts.registry.worlds().get_open(&file.name);
        let summary = match (open_world, &file.running) {
            (Some(world), Some(running)) => EditedWorldSummary {
                title: world.title.clone(),
                hides_solution: world.plot.hides_solution(),
                problem: running.problem.clone(),
            },
            _ => {
                let own_worlds = self.own_worlds.clone();
                let file = file.clone();
                blocking(move || Ok(describe_closed(&own_worlds, &file))).await?
            }
        };
        Ok(EditableWorld {
            name: file.name.clone(),
            title: summary.title,
            is_own: file.is_own,
            is_running: file.running.is_some(),
            problem: summary.problem,
            hides_solution: summary.hides_solution,
        })
    }

    async fn read(&self, name: &str) -> EditorResult<SavedWorld> {
        let file = self.find(name).await?;
        let world = self.describe(&file).await?;
        blocking(move || {
            let text = file.text()?;
            Ok(SavedWorld {
                world,
                version: version_of(&text),
                earlier: file.earlier_versions(&text),
                text,
                notes: Vec::new(),
            })
        })
        .await
    }

    /// Replaces a world's file with `text`, and reloads the world. Fails if the text has mistakes, or if the file no
    /// longer has the `version` that was edited.
    async fn save(
        self: Arc<Self>,
        name: String,
        text: String,
        version: String,
    ) -> EditorResult<SavedWorld> {
        let _writing = self.writing.lock().await;
        let file = self.find(&name).await?;

        // A conflict is reported before any mistakes, because it may be their cause.
        let (file_to_check, expected_version) = (file.clone(), version.clone());
        blocking(move || file_to_check.check_version(&expected_version).map(drop)).await?;
        let (text, consequences) = self.pinned_text(&file, text).await?;

        let name = file.name.clone();
        blocking(move || file.replace(&text, &version)).await?;
        tracing::info!(world.name = %name, "the operator saved a world's file");
        self.parts.registry.reload(&name).await;
        Ok(SavedWorld {
            notes: consequences.iter().map(ToString::to_string).collect(),
            ..self.read(name.as_str()).await?
        })
    }

    /// Closes a world that was made on the page, and removes its files and its draft.
    async fn remove(self: Arc<Self>, name: String) -> EditorResult<()> {
        let file = self.find(&name).await?;
        // A draft needs the lock to finish, so it is stopped first.
        self.drafting.stop(&file.name).await;
        let _writing = self.writing.lock().await;
        if !file.is_own || self.parts.started.contains(&file.name) {
            let why =
                "the server was started with this world's file: start it without that file instead";
            return Err(EditorError::Refused(why.to_owned()));
        }
        if let Some(opener) = &self.opener {
            opener
                .close(&name)
                .await
                .map_err(|error| refused(error.into()))?;
        }

        let is_openable = false;
        self.parts
            .registry
            .worlds()
            .note_openable(file.name.clone(), is_openable);

        let own_worlds = self.own_worlds.clone();
        let now = self.parts.clock.now();
        blocking(move || {
            own_worlds
                .remove(&file.name, now)
                .and_then(|()| own_worlds.remove_draft(&file.name))
                .map_err(|error| file.unwritable(&error))
        })
        .await?;
        tracing::info!(world.name = name, "the operator removed a world");
        Ok(())
    }
}

fn no_file_to_edit(name: &str) -> EditorError {
    EditorError::Unknown(if parlor_world_files::bundled_names().contains(&name) {
        format!("'{name}' comes with Parlor and has no file to edit: make a copy of it")
    } else {
        format!("this server has no file of a world '{}'", shorten(name))
    })
}

struct EditedWorldSummary {
    title: String,
    hides_solution: bool,
    /// What is wrong with the world's file, if anything.
    problem: Option<String>,
}

/// Describes a closed world from its file. If that has a mistake, the part that can still be read is used.
fn describe_closed(own_worlds: &OwnWorlds, file: &EditedFile) -> EditedWorldSummary {
    match own_worlds.load(&file.name) {
        Ok(world) => EditedWorldSummary {
            title: world.title.clone(),
            hides_solution: world.plot.hides_solution(),
            problem: None,
        },
        Err(problem) => {
            let document = located::readable_part(&file.text().unwrap_or_default());
            let title = document["world"]["title"]
                .as_str()
                .unwrap_or(file.name.as_str());
            EditedWorldSummary {
                title: title.to_owned(),
                hides_solution: document["mystery"]["hide_solution"] == true,
                problem: Some(problem),
            }
        }
    }
}

fn refused(error: anyhow::Error) -> EditorError {
    EditorError::Refused(format!("{error:#}"))
}

fn store_failed(error: PortError) -> EditorError {
    refused(error.into())
}

fn unusable(error: anyhow::Error) -> EditorError {
    EditorError::Unusable(format!("{error:#}"))
}

/// Runs work that reads files or takes a while on a thread of its own.
async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> EditorResult<T> + Send + 'static,
) -> EditorResult<T> {
    tokio::task::spawn_blocking(work)
        .await
        .map_err(|error| refused(error.into()))?
}

/// Runs a change in its own task, so that a cancelled caller doesn't leave it half done.
async fn run_to_completion<T: Send + 'static>(
    change: impl Future<Output = EditorResult<T>> + Send + 'static,
) -> EditorResult<T> {
    tokio::spawn(change)
        .await
        .map_err(|error| refused(error.into()))?
}
