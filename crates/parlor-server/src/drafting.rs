//! Runs a draft and keeps it in a file, for `parlor new --from` and for the page.

use crate::config::Settings;
use crate::data_dir::replace_file;
use anyhow::{Context, anyhow};
use parlor_console::output::unwritable;
use parlor_drafting::{DraftFiller, DraftPart, DraftedWorld};
use parlor_llm::Models;
use parlor_llm::call::Patience;
use parlor_model::Slug;
use parlor_world::World;
use parlor_world_files::{load_from, read_text, starters, vocabulary};
use std::path::PathBuf;
use std::sync::Arc;

/// The server's model, with its calls counted for the world of this name and within the daily limits. `running` is that
/// world if it runs already. Returns `None` if there is no model.
pub fn filler(
    models: Option<&Models>,
    settings: &Settings,
    name: &Slug,
    running: Option<Arc<World>>,
) -> anyhow::Result<Option<DraftFiller>> {
    let Some(models) = models.filter(|models| !models.default_spec().is_none()) else {
        return Ok(None);
    };
    let world = match running {
        Some(world) => world,
        None => {
            // Calls are counted for a world, so a draft that isn't running yet gets a starter world of its name.
            let bundle = starters::from_template(name, name.as_str(), false)?.bundle;
            let (world, _) = load_from("draft.toml", &bundle.text, &bundle.files)?;
            world
        }
    };

    let model = models.get(&world, models.default_spec())?;
    let price = settings.prices.get(model.name()).copied();
    Ok(Some(DraftFiller { model, price }))
}

/// The file in which a draft is saved.
#[derive(Debug, Clone)]
pub struct DraftFile(pub PathBuf);

impl DraftFile {
    pub fn exists(&self) -> bool {
        self.0.is_file()
    }

    pub fn read(&self) -> anyhow::Result<DraftedWorld> {
        DraftedWorld::from_json(&read_text(&self.0)?)
            .map_err(|why| anyhow!("'{}' can't be used: {why}", self.0.display()))
    }

    pub fn save(&self, draft: &DraftedWorld) -> anyhow::Result<()> {
        replace_file(&self.0, &draft.to_json()).with_context(|| unwritable(&self.0))
    }

    /// Fills in the parts that are due, and returns the text of the world's file. Each part is saved when it is done, and
    /// `on_done` is then called with it. The caller writes the text, and then calls [`Self::mark_written`].
    pub async fn run(
        &self,
        draft: &mut DraftedWorld,
        filler: &DraftFiller,
        patience: Patience<'_>,
        mut on_done: impl FnMut(&DraftedWorld, DraftPart),
    ) -> anyhow::Result<String> {
        draft.stopped_because = None;
        self.save(draft)?;

        // Which parts there are depends on the language, which the first part may name.
        while let Some(part) = draft.due_parts().first().copied() {
            let filled = filler.fill(draft, part, patience).await;
            self.save_outcome(draft, filled)?;
            on_done(draft, part);
        }

        let text = draft.finish(&vocabulary());
        self.save_outcome(draft, text)
    }

    pub fn mark_written(&self, draft: &mut DraftedWorld) -> anyhow::Result<()> {
        draft.is_written = true;
        self.save(draft)
    }

    /// Saves the draft, with the reason if it can't go on.
    pub(crate) fn save_outcome<T>(
        &self,
        draft: &mut DraftedWorld,
        outcome: Result<T, String>,
    ) -> anyhow::Result<T> {
        draft.stopped_because = outcome.as_ref().err().cloned();
        self.save(draft)?;
        outcome.map_err(|why| anyhow!(why))
    }
}
