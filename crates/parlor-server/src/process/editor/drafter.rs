//! Runs the drafts that the page has begun. A finished draft becomes a world like any other that is made there.

use super::edited_file::version_of;
use super::{EditorState, LiveEditor, blocking, refused, run_to_completion};
use crate::drafting::{self, DraftFile};
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_drafting::{DraftBrief, DraftFiller, DraftedWorld};
use parlor_llm::call::Patience;
use parlor_macros::outlined;
use parlor_model::Slug;
use parlor_model::text::spelling::shorten;
use parlor_runtime::ids::random_seed;
use parlor_services::world_drafter::{DraftOptions, DraftStatus};
use parlor_services::world_editor::{EditorError, EditorResult, WorldDrafter};
use parlor_world_files::starters::StartedWorld;
use std::collections::HashMap;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

const RUNNING_MAX: usize = 4;
const DRAFTS_MAX: usize = 200;

#[derive(Default)]
pub(super) struct RunningDrafts(Mutex<HashMap<Slug, DraftTask>>);

#[derive(Clone, Default)]
struct DraftTask {
    stop: CancellationToken,
    ended: CancellationToken,
    /// Why the part that is being drafted has had to wait, if it has.
    waiting: Arc<Mutex<Option<String>>>,
}

impl RunningDrafts {
    pub(super) fn has(&self, name: &Slug) -> bool {
        self.0
            .lock()
            .get(name)
            .is_some_and(|task| !task.ended.is_cancelled())
    }

    fn waiting(&self, name: &Slug) -> Option<String> {
        self.0.lock().get(name)?.waiting.lock().clone()
    }

    fn add(&self, name: &Slug) -> EditorResult<DraftTask> {
        let mut tasks = self.0.lock();
        tasks.retain(|_, task| !task.ended.is_cancelled());
        if tasks.len() >= RUNNING_MAX {
            let why = format!("{RUNNING_MAX} drafts are running: wait for one of them, or stop it");
            return Err(EditorError::Refused(why));
        }
        Ok(tasks.entry(name.clone()).or_default().clone())
    }

    /// Returns when the draft of this name doesn't run any more.
    pub(super) async fn stop(&self, name: &Slug) {
        let task = self.0.lock().get(name).cloned();
        if let Some(task) = task {
            task.stop.cancel();
            task.ended.cancelled().await;
        }
    }
}

#[async_trait]
#[outlined]
impl WorldDrafter for LiveEditor {
    async fn estimate(&self, options: DraftOptions) -> EditorResult<DraftStatus> {
        let draft = self.0.new_draft(options).await?;
        let is_running = false;
        self.0.status_of(draft, is_running).await
    }

    async fn begin(&self, options: DraftOptions) -> EditorResult<DraftStatus> {
        let state = self.0.clone();
        run_to_completion(async move {
            let _writing = state.writing.lock().await;
            if state.own_worlds.draft_names().len() >= DRAFTS_MAX {
                let why = format!("this server has {DRAFTS_MAX} drafts: discard one first");
                return Err(EditorError::Refused(why));
            }
            let draft = state.new_draft(options).await?;
            state.start_draft(draft, None).await
        })
        .await
    }

    async fn list(&self) -> Vec<DraftStatus> {
        let mut drafts = Vec::new();
        for name in self.0.own_worlds.draft_names() {
            // A draft that can't be read is left out.
            drafts.extend(self.status(name.as_str()).await);
        }
        drafts
    }

    async fn status(&self, name: &str) -> EditorResult<DraftStatus> {
        // A task saves its draft before it ends, so this order never shows a finished draft as stopped.
        let is_running = Slug::new(name).is_ok_and(|name| self.0.drafting.has(&name));
        let draft = self.0.saved_draft(name).await?;
        self.0.status_of(draft, is_running).await
    }

    async fn run(
        &self,
        name: &str,
        redo: Vec<String>,
        replaces_edits: bool,
    ) -> EditorResult<DraftStatus> {
        let (state, name) = (self.0.clone(), name.to_owned());
        run_to_completion(async move {
            let _writing = state.writing.lock().await;
            let mut draft = state.idle_draft(&name).await?;
            draft.redo(&redo).map_err(EditorError::Unusable)?;
            if draft.is_done() {
                let is_running = false;
                return state.status_of(draft, is_running).await;
            }

            // If the draft has become a world already, the run will replace that version of its file.
            let mut version = None;
            if state.own_worlds.has(&draft.brief.name) {
                let text = state.read(&name).await?.text;
                if !replaces_edits && !draft.has_produced(&text) {
                    return Err(EditorError::EditedSinceDraft);
                }
                version = Some(version_of(&text));
            }
            state.start_draft(draft, version).await
        })
        .await
    }

    async fn stop(&self, name: &str) -> EditorResult<DraftStatus> {
        let draft = self.0.saved_draft(name).await?;
        self.0.drafting.stop(&draft.brief.name).await;
        self.status(name).await
    }

    async fn lock(&self, name: &str, part: &str, is_locked: bool) -> EditorResult<DraftStatus> {
        let _writing = self.0.writing.lock().await;
        let mut draft = self.0.idle_draft(name).await?;
        draft.lock(part, is_locked).map_err(EditorError::Unusable)?;
        DraftFile(self.0.own_worlds.draft_of(&draft.brief.name))
            .save(&draft)
            .map_err(refused)?;
        let is_running = false;
        self.0.status_of(draft, is_running).await
    }

    async fn discard(&self, name: &str) -> EditorResult<()> {
        let (name, _) = self.0.draft_file(name)?;
        self.0.drafting.stop(&name).await;
        let _writing = self.0.writing.lock().await;
        self.0
            .own_worlds
            .remove_draft(&name)
            .map_err(|error| refused(error.into()))
    }
}

impl EditorState {
    /// Makes a draft with a free name, of which no part is written yet. Fails if there is no model to write it.
    async fn new_draft(self: &Arc<Self>, options: DraftOptions) -> EditorResult<DraftedWorld> {
        self.check_can_create()?;
        let state = self.clone();
        blocking(move || {
            let mut brief =
                DraftBrief::new(&options, random_seed()).map_err(EditorError::Unusable)?;
            brief.name = state.free_name(None, brief.name.as_str())?;
            // This only checks that there is a model.
            state.filler(&brief.name)?;
            if options.seed.is_some() || !options.is_mystery {
                return Ok(DraftedWorld::new(brief));
            }

            // A mystery without a given seed is made to differ from the earlier drafts.
            let names = state.own_worlds.draft_names();
            let earlier: Vec<_> = names
                .iter()
                .filter_map(|name| DraftFile(state.own_worlds.draft_of(name)).read().ok())
                .collect();
            Ok(DraftedWorld::unlike(&brief, &earlier))
        })
        .await
    }

    fn draft_file(&self, name: &str) -> EditorResult<(Slug, DraftFile)> {
        if let Ok(slug) = Slug::new(name) {
            let file = DraftFile(self.own_worlds.draft_of(&slug));
            if file.exists() {
                return Ok((slug, file));
            }
        }
        Err(EditorError::Unknown(format!(
            "this server has no draft '{}'",
            shorten(name)
        )))
    }

    async fn saved_draft(&self, name: &str) -> EditorResult<DraftedWorld> {
        let (_, file) = self.draft_file(name)?;
        blocking(move || file.read().map_err(refused)).await
    }

    /// A draft that may be changed, because no task holds it. The caller holds the lock for writing.
    async fn idle_draft(&self, name: &str) -> EditorResult<DraftedWorld> {
        let (slug, _) = self.draft_file(name)?;
        if self.drafting.has(&slug) {
            let why = "the draft is running: wait for it, or stop it";
            return Err(EditorError::Refused(why.to_owned()));
        }
        self.saved_draft(name).await
    }

    fn filler(&self, name: &Slug) -> EditorResult<DraftFiller> {
        let current = self.parts.models.current();
        let running = self.parts.registry.worlds().get_open(name);
        drafting::filler(
            current.models.as_deref(),
            &current.config.settings,
            name,
            running,
        )
        .map_err(refused)?
        .ok_or(EditorError::NoModel)
    }

    /// What the page shows of a draft, with an estimate for the parts that are still due if there is a model for them.
    async fn status_of(
        self: &Arc<Self>,
        draft: DraftedWorld,
        is_running: bool,
    ) -> EditorResult<DraftStatus> {
        let state = self.clone();
        blocking(move || {
            let estimate = if draft.due_parts().is_empty() {
                None
            } else {
                state
                    .filler(&draft.brief.name)
                    .ok()
                    .map(|filler| filler.estimate(&draft))
            };
            Ok(DraftStatus {
                waiting: state
                    .drafting
                    .waiting(&draft.brief.name)
                    .filter(|_| is_running),
                ..draft.status(is_running, estimate)
            })
        })
        .await
    }

    /// Saves a draft and runs it in the background. `version` is that of the world's file, if there is one to replace. The
    /// caller holds the lock for writing.
    async fn start_draft(
        self: &Arc<Self>,
        mut draft: DraftedWorld,
        version: Option<String>,
    ) -> EditorResult<DraftStatus> {
        let name = draft.brief.name.clone();
        let filler = self.filler(&name)?;
        let task = self.drafting.add(&name)?;
        let ended_guard = task.ended.drop_guard();
        let file = DraftFile(self.own_worlds.draft_of(&name));
        file.save(&draft).map_err(refused)?;
        let is_running = true;
        let status = self.status_of(draft.clone(), is_running).await;

        let state = self.clone();
        tokio::spawn(async move {
            // The task counts as ended when this guard is dropped, however it ends.
            let _ended = ended_guard;
            let drafted = async {
                let patience = Patience {
                    stop: &task.stop,
                    tell: &|waiting| *task.waiting.lock() = Some(waiting),
                };
                let running = file.run(&mut draft, &filler, patience, |_, _| {
                    // The draft has made progress, so it no longer waits.
                    *task.waiting.lock() = None;
                });
                let text = running.await?;

                // The draft's file records whether its text has become a world.
                let written = state.write_drafted(&name, text, version).await;
                file.save_outcome(&mut draft, written.map_err(|error| error.to_string()))?;
                file.mark_written(&mut draft)
            };
            match drafted.await {
                Ok(()) => tracing::info!(world.name = %name, "a world was drafted"),
                Err(error) => tracing::info!(world.name = %name, %error, "a draft has stopped"),
            }
        });
        status
    }

    /// Writes a finished draft: over the world's file if that still has `version`, or without a version as a new world.
    async fn write_drafted(
        self: &Arc<Self>,
        name: &Slug,
        text: String,
        version: Option<String>,
    ) -> EditorResult<()> {
        if let Some(version) = version {
            return self
                .clone()
                .save(name.to_string(), text, version)
                .await
                .map(drop)
                .map_err(|error| match error {
                    EditorError::ChangedMeanwhile => EditorError::EditedSinceDraft,
                    other => other,
                });
        }
        let _writing = self.writing.lock().await;
        let replaces = false;
        self.install(name.clone(), StartedWorld::of_text(text), replaces)
            .await
            .map(drop)
    }
}
