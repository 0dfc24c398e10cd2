//! Makes a new world from a template, a copy or cards, and opens it.

use super::edited_file::{check_size, unwritable};
use super::{EditorState, blocking, refused, store_failed, unusable};
use crate::process::leftovers;
use crate::process::opening::WorldOpener;
use anyhow::Context;
use parlor_cards::Card;
use parlor_model::Slug;
use parlor_model::files::file_problem::{FileProblem, FileProblems};
use parlor_model::text::name::SLUG_BYTES_MAX;
use parlor_services::bundled_worlds::BundledWorlds;
use parlor_services::world_editor::{
    EditorError, EditorResult, NewWorld, SavedWorld, WorldStarter,
};
use parlor_world::World;
use parlor_world_files::bundle::WorldBundle;
use parlor_world_files::identity::{self, pins};
use parlor_world_files::starters::{self, StartedWorld};
use parlor_world_files::{footprint, located, packing, text_changes};
use std::sync::Arc;
use tokio::runtime::Handle;

/// The maximum number of worlds that are made on the page.
const OWN_WORLDS_MAX: usize = 100;
pub(super) const DEFAULT_TITLE: &str = "New world";

impl EditorState {
    pub(super) async fn create(self: Arc<Self>, new: NewWorld) -> EditorResult<SavedWorld> {
        let _writing = self.writing.lock().await;
        self.check_can_create()?;
        self.remove_unfinished().await?;
        let (name, started) = self.build_from_starter(new).await?;
        let replaces = false;
        self.install(name, started, replaces).await
    }

    pub(super) fn opener(&self) -> EditorResult<&WorldOpener> {
        self.opener.as_ref().ok_or_else(|| {
            let why = "where roles run apart, worlds are named at the start: write one with 'parlor new', and give \
                       its file to every role";
            EditorError::Refused(why.to_owned())
        })
    }

    /// Returns what opens a new world, if one more can be made.
    pub(super) fn check_can_create(&self) -> EditorResult<&WorldOpener> {
        let opener = self.opener()?;
        if self.own_worlds.names().len() >= OWN_WORLDS_MAX {
            let why = format!(
                "this server has {OWN_WORLDS_MAX} worlds that were made on the page: remove one first"
            );
            return Err(EditorError::Refused(why));
        }
        Ok(opener)
    }

    /// Writes a world that has no file yet, and opens it. If it `replaces` one that the store knows, its catalogue's cards
    /// replace those of the same names. The caller holds the lock for writing.
    pub(super) async fn install(
        &self,
        name: Slug,
        started: StartedWorld,
        replaces: bool,
    ) -> EditorResult<SavedWorld> {
        let opener = self.check_can_create()?;
        let StartedWorld { bundle, mut notes } = started;
        self.remove_unfinished().await?;
        let written = self.write_whole_world(&name, bundle, replaces).await;
        // If the writing has failed, this removes what it has left behind.
        if let Err(error) = self.remove_unfinished().await {
            tracing::warn!(%error, "the rest of an unfinished world stays until the next one is made");
        }
        notes.extend(written?);
        tracing::info!(world.name = %name, "the operator made a world");

        if let Err(error) = opener.open(name.as_str()).await {
            notes.push(format!("it stays closed: {error}"));
        }
        Ok(SavedWorld {
            notes,
            ..self.read(name.as_str()).await?
        })
    }

    pub(super) async fn remove_unfinished(&self) -> EditorResult<()> {
        leftovers::remove_unfinished_world(&self.own_worlds, &self.parts)
            .await
            .map_err(refused)
    }

    /// Writes a world's files and its catalogue. The world appears only with the last step. Returns notes for the operator.
    async fn write_whole_world(
        &self,
        name: &Slug,
        mut bundle: WorldBundle,
        replaces: bool,
    ) -> EditorResult<Vec<String>> {
        let existing_catalogue = self
            .parts
            .store
            .catalogue(name)
            .await
            .map_err(store_failed)?;

        let own_worlds = self.own_worlds.clone();
        let slug = name.clone();
        let (world, cards) = blocking(move || {
            let (world, cards) = check_whole(&slug, &bundle)?;
            pin_everything(&world, &mut bundle.text);

            // After a failure the characters are removed by name, so those that were there before must not be named.
            let mut characters: Vec<_> = cards.iter().map(|(_, card)| card.name()).collect();
            characters.retain(|name| existing_catalogue.iter().all(|listed| listed.name != *name));
            own_worlds
                .write_unfinished(&slug, &bundle, &characters)
                .map_err(|error| unwritable(&own_worlds.file_of(&slug), &error))?;
            Ok((world, cards))
        })
        .await?;

        let notes = self
            .fill_catalogue(&world, cards, replaces)
            .await
            .context("the world was not made, because its characters can't be stored")
            .map_err(refused)?;
        self.own_worlds
            .publish(name, self.parts.clock.now())
            .map_err(|error| unwritable(&self.own_worlds.file_of(name), &error))?;
        Ok(notes)
    }

    /// Chooses the new world's name, and returns it with its text and files.
    async fn build_from_starter(
        self: &Arc<Self>,
        new: NewWorld,
    ) -> EditorResult<(Slug, StartedWorld)> {
        let original = match &new.starter {
            WorldStarter::Copy(original) => Some(self.bundle_of(original).await?),
            _ => None,
        };

        let state = self.clone();
        blocking(move || {
            let title = new
                .title
                .as_deref()
                .map(str::trim)
                .filter(|title| !title.is_empty())
                .or(new.name.as_deref())
                .unwrap_or(DEFAULT_TITLE);

            let name = state.free_name(new.name.as_deref(), title)?;
            let started = match (new.starter, original) {
                (_, Some((_, bundle, left_out))) => starters::copy_of(bundle, &name, title)
                    .map(|copy| with_left_out_note(copy, left_out)),
                (WorldStarter::Cards(cards), _) => {
                    starters::from_cards(&name, title, cards).and_then(within_memory)
                }
                (starter, _) => {
                    starters::from_template(&name, title, starter == WorldStarter::ChatTemplate)
                }
            };
            Ok((name, started.map_err(unusable)?))
        })
        .await
    }

    /// The `given` name if it is free, or else a free one that is derived from `title`. It blocks.
    pub(super) fn free_name(&self, given: Option<&str>, title: &str) -> EditorResult<Slug> {
        if let Some(given) = given {
            let name = valid_name(given)?;
            let free = Handle::current().block_on(self.first_free_name(vec![name.clone()]))?;
            return free.ok_or_else(|| name_taken_error(&name));
        }

        let first = Slug::candidates(title).next().expect("every name has some");
        // Four bytes are left for a suffix up to `-999`.
        let stem =
            first.as_str()[..first.as_str().len().min(SLUG_BYTES_MAX - 4)].trim_end_matches('-');
        let numbered = (2..1_000).filter_map(|number| Slug::new(format!("{stem}-{number}")).ok());
        let names = std::iter::once(first.clone())
            .filter(|name| !parlor_os::is_forbidden_on_windows(name.as_str()))
            .chain(numbered);
        let free = Handle::current().block_on(self.first_free_name(names.collect()))?;
        free.ok_or_else(|| name_taken_error(&first))
    }

    /// The first of these names that no world has, and under which the store has nothing that a new world would inherit.
    pub(super) async fn first_free_name(&self, names: Vec<Slug>) -> EditorResult<Option<Slug>> {
        let store = &*self.parts.store;
        let stakes = store.world_stakes().await.map_err(store_failed)?;
        for name in names {
            let is_taken = self.own_worlds.is_taken(&name)
                || parlor_world_files::bundled_names().contains(&name.as_str())
                || self.parts.registry.worlds().get(&name).is_some()
                || stakes.contains_key(&name);
            if !is_taken
                && !identity::has_conversations(store, &name)
                    .await
                    .map_err(store_failed)?
            {
                return Ok(Some(name));
            }
        }
        Ok(None)
    }

    /// Imports the characters of an uploaded world's catalogue. Returns a note for each that was left out.
    pub(super) async fn fill_catalogue(
        &self,
        world: &World,
        cards: Vec<(Slug, Card)>,
        replaces: bool,
    ) -> anyhow::Result<Vec<String>> {
        let mut notes = Vec::new();
        for character in
            packing::import_catalogue(&*self.parts.store, world, cards, replaces).await?
        {
            if let Err(error) = character.outcome {
                notes.push(format!(
                    "'{}' was not added to the catalogue: {error}",
                    character.slug
                ));
            }
        }
        Ok(notes)
    }
}

pub(super) fn valid_name(given: &str) -> EditorResult<Slug> {
    let name = Slug::new(given).map_err(|error| unusable(error.into()))?;
    parlor_os::files::check_name(given.as_ref()).map_err(|error| unusable(error.into()))?;
    Ok(name)
}

/// Writes the identities of a new world into its text, unless that would make it too long for the page.
fn pin_everything(world: &World, text: &mut String) {
    let document = located::document_of(text).unwrap_or_default();
    let pinned = text_changes::apply(text, &pins::for_new_world(world, &document));
    if let Some(pinned) = pinned.ok().filter(|pinned| check_size(pinned).is_ok()) {
        *text = pinned;
    }
}

/// Says how many of the original's characters a copy lacks, if any.
fn with_left_out_note(mut copy: StartedWorld, left_out: usize) -> StartedWorld {
    if left_out > 0 {
        copy.notes.push(format!(
            "the characters that people have made for themselves ({left_out}) stay with the original"
        ));
    }
    copy
}

fn name_taken_error(name: &Slug) -> EditorError {
    EditorError::Refused(format!(
        "this server has or had a world '{name}': choose another name, or open that world if it is only closed"
    ))
}

/// Returns the world, unless its text is too long or it would take too much memory.
pub(super) fn within_memory(world: StartedWorld) -> anyhow::Result<StartedWorld> {
    check_size(&world.bundle.text)?;
    footprint::check_bundle(&world.bundle)?;
    Ok(world)
}

/// The world of a bundle, and the cards of its catalogue.
pub(super) type CheckedBundle = (Arc<World>, Vec<(Slug, Card)>);

/// Checks a new world before anything is written.
pub(super) fn check_whole(name: &Slug, bundle: &WorldBundle) -> EditorResult<CheckedBundle> {
    check_size(&bundle.text)?;
    let file = format!("{name}.toml");
    let (world, named_files) = parlor_world_files::load_from(&file, &bundle.text, &bundle.files)
        .map_err(|error| {
            error
                .downcast::<FileProblems>()
                .map_or_else(unusable, |problems| invalid(&bundle.text, problems.0))
        })?;
    if bundle.files.contains_key(&file) {
        return Err(EditorError::Unusable(format!(
            "one of its files is called '{file}': choose another name for the world"
        )));
    }

    packing::check_all_named(bundle, &named_files).map_err(unusable)?;
    Ok((world, packing::cards_of(bundle).map_err(unusable)?))
}

pub(super) fn invalid(text: &str, problems: Vec<FileProblem>) -> EditorError {
    EditorError::Invalid(located::with_pointers(text, problems))
}
