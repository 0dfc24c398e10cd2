//! Makes a new world from a template, a copy, cards or an upload, and opens it.

use super::edited_file::{check_length, check_size, unwritable};
use super::{EditorState, blocking, refused, unusable};
use crate::process::leftovers;
use crate::process::opening::WorldOpener;
use crate::worlds::bundle::WorldBundle;
use crate::worlds::confinement::Confinement;
use crate::worlds::starters::{self, StartedWorld};
use crate::worlds::{self, footprint, located, packing};
use anyhow::Context;
use parlor_model::card::Card;
use parlor_model::name::SLUG_BYTES_MAX;
use parlor_model::world::check::{FileProblem, FileProblems};
use parlor_model::{Slug, World, encoding};
use parlor_ports::bundled_worlds::BundledWorlds;
use parlor_ports::store::ConversationFilter;
use parlor_ports::world_editor::{EditorError, EditorResult, NewWorld, SavedWorld, WorldStarter};
use std::sync::Arc;
use tokio::runtime::Handle;

/// The maximum number of worlds that are made on the page.
const OWN_WORLDS_MAX: usize = 100;
const DEFAULT_TITLE: &str = "New world";

impl EditorState {
    pub(super) async fn create(self: Arc<Self>, new: NewWorld) -> EditorResult<SavedWorld> {
        let _writing = self.writing.lock().await;
        self.check_can_create()?;
        self.remove_unfinished().await?;
        let (name, started) = self.start(new).await?;
        self.install(name, started).await
    }

    /// Returns what opens a new world, if one more can be made.
    pub(super) fn check_can_create(&self) -> EditorResult<&WorldOpener> {
        let opener = self.opener.as_ref().ok_or_else(|| {
            let why = "where roles run apart, worlds are named at the start: write one with 'parlor new', and give \
                       its file to every role";
            EditorError::Refused(why.to_owned())
        })?;
        if self.own.names().len() >= OWN_WORLDS_MAX {
            let why = format!(
                "this server has {OWN_WORLDS_MAX} worlds that were made on the page: remove one first"
            );
            return Err(EditorError::Refused(why));
        }
        Ok(opener)
    }

    /// Writes a new world under a free name, and opens it. The caller holds the lock for writing.
    pub(super) async fn install(
        &self,
        name: Slug,
        started: StartedWorld,
    ) -> EditorResult<SavedWorld> {
        let opener = self.check_can_create()?;
        let StartedWorld { bundle, mut notes } = started;
        self.remove_unfinished().await?;
        let written = self.write_whole_world(&name, bundle).await;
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

    async fn remove_unfinished(&self) -> EditorResult<()> {
        leftovers::remove_unfinished_world(&self.own, &self.parts)
            .await
            .map_err(refused)
    }

    /// Writes a world's files and its catalogue. The world appears only with the last step. Returns notes for the operator.
    async fn write_whole_world(
        &self,
        name: &Slug,
        bundle: WorldBundle,
    ) -> EditorResult<Vec<String>> {
        // After a failure the characters are removed by name, so the catalogue must have no others.
        let listed = self.parts.store.catalogue(name).await;
        if !listed.map_err(|error| refused(error.into()))?.is_empty() {
            return Err(taken(name));
        }

        let own = self.own.clone();
        let slug = name.clone();
        let (world, cards) = blocking(move || {
            let (world, cards) = check_whole(&slug, &bundle)?;
            let characters: Vec<_> = cards.iter().map(|(_, card)| card.name()).collect();
            own.write_unfinished(&slug, &bundle, &characters)
                .map_err(|error| unwritable(&own.file_of(&slug), &error))?;
            Ok((world, cards))
        })
        .await?;

        let filled = self.fill_catalogue(&world, cards).await;
        let notes = filled
            .context("the world was not made, because its characters can't be stored")
            .map_err(refused)?;
        self.own
            .publish(name)
            .map_err(|error| unwritable(&self.own.file_of(name), &error))?;
        Ok(notes)
    }

    /// Chooses the new world's name, and returns it with its text and files.
    async fn start(self: &Arc<Self>, new: NewWorld) -> EditorResult<(Slug, StartedWorld)> {
        let original = match &new.starter {
            WorldStarter::Copy(original) => Some(self.locate(original).await?),
            _ => None,
        };

        let state = self.clone();
        blocking(move || {
            let given_title = new
                .title
                .as_deref()
                .map(str::trim)
                .filter(|title| !title.is_empty());
            let title = given_title.or(new.name.as_deref()).unwrap_or(DEFAULT_TITLE);
            if let WorldStarter::Upload(bytes) = new.starter {
                return state.adopt_upload(bytes, new.name.as_deref(), given_title);
            }

            let name = state.free_name(new.name.as_deref(), title)?;
            let started = match (new.starter, original) {
                (_, Some(original)) => starters::from_copy(&name, title, &original),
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

    /// Unpacks an upload. Unlike the other starters it comes from elsewhere, so it is checked for what it names.
    fn adopt_upload(
        &self,
        bytes: Vec<u8>,
        name: Option<&str>,
        title: Option<&str>,
    ) -> EditorResult<(Slug, StartedWorld)> {
        let bundle = unpack(&bytes)?;
        drop(bytes);
        let own_name = located::readable_part(&bundle.text)["world"]["name"].clone();
        let own_name = own_name.as_str().unwrap_or(DEFAULT_TITLE);

        let is_renamed = |chosen: &Slug| name.is_none() && chosen.as_str() != own_name;
        let name = self.free_name(name, own_name)?;
        let mut started = starters::adopt(bundle, &name, title).map_err(unusable)?;
        if is_renamed(&name) {
            started.notes.insert(
                0,
                format!("it is called '{name}' here, because its own name is taken or not valid"),
            );
        }

        let WorldBundle { text, files, .. } = &started.bundle;
        let exists = |path: &str| files.contains_key(path);
        let violations = Confinement::new(&name, true, &exists)
            .violations(&located::document_of(text).unwrap_or_default());
        if !violations.is_empty() {
            return Err(invalid(
                text,
                located::locate(text, &format!("{name}.toml"), violations),
            ));
        }
        Ok((name, within_memory(started).map_err(unusable)?))
    }

    /// The `given` name if it is free, or else a free one that is derived from `title`.
    pub(super) fn free_name(&self, given: Option<&str>, title: &str) -> EditorResult<Slug> {
        let is_free = |name: &Slug| {
            !self.own.is_taken(name)
                && !worlds::bundled_names().contains(&name.as_str())
                && self.parts.registry.worlds().get(name).is_none()
                && !self.has_past(name)
        };

        if let Some(given) = given {
            let name = Slug::new(given).map_err(|error| unusable(error.into()))?;
            parlor_os::files::check_name(given.as_ref()).map_err(|error| unusable(error.into()))?;
            return if is_free(&name) {
                Ok(name)
            } else {
                Err(taken(&name))
            };
        }

        let first = Slug::candidates(title).next().expect("every name has some");
        let stem =
            first.as_str()[..first.as_str().len().min(SLUG_BYTES_MAX - 4)].trim_end_matches('-');
        let numbered = (2..1_000).filter_map(|number| Slug::new(format!("{stem}-{number}")).ok());
        std::iter::once(first.clone())
            .filter(|name| !parlor_os::is_forbidden_on_windows(name.as_str()))
            .chain(numbered)
            .find(is_free)
            .ok_or_else(|| taken(&first))
    }

    /// True if the store has conversations or characters of a world with this name. It blocks. If the store can't be
    /// reached, the world can't be opened either.
    fn has_past(&self, name: &Slug) -> bool {
        let store = &self.parts.store;
        let filter = ConversationFilter {
            world: Some(name.clone()),
            ..ConversationFilter::default()
        };
        Handle::current().block_on(async {
            let conversations = store.conversations(&filter, None, 1).await;
            conversations.is_ok_and(|page| !page.items.is_empty())
                || store
                    .catalogue(name)
                    .await
                    .is_ok_and(|characters| !characters.is_empty())
        })
    }

    /// Imports the characters of an uploaded world's catalogue. Returns a note for each that was left out.
    async fn fill_catalogue(
        &self,
        world: &World,
        cards: Vec<(Slug, Card)>,
    ) -> anyhow::Result<Vec<String>> {
        let mut notes = Vec::new();
        for character in packing::import_catalogue(&*self.parts.store, world, cards, false).await? {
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

fn taken(name: &Slug) -> EditorError {
    EditorError::Refused(format!(
        "this server has or had a world '{name}': choose another name, or open that world if it is only closed"
    ))
}

/// Reads a packed world, or a world file on its own.
fn unpack(bytes: &[u8]) -> EditorResult<WorldBundle> {
    const UNUSABLE: &str = "the file can't be used as a world";
    if bytes.starts_with(b"PK") {
        let bundle = WorldBundle::read_upload(bytes)
            .context(UNUSABLE)
            .map_err(unusable)?;
        return check_size(&bundle.text).map(|()| bundle);
    }

    // Decoding can at most halve the length.
    check_length(bytes.len() / 2)?;
    let text = encoding::decode(bytes)
        .ok()
        .map(|decoded| decoded.text.into_owned());
    let text = text.filter(|text| !text.contains('\0')).unwrap_or_default();
    check_size(&text)?;
    // A text with very many mistakes has no readable part, and the check explains them.
    if !text.contains("[world]") && located::readable_part(&text).get("world").is_none() {
        return Err(EditorError::Unusable(format!(
            "{UNUSABLE}: it is neither a packed world (.world.zip) nor a world file (.toml) with a [world] table"
        )));
    }
    Ok(WorldBundle {
        text,
        ..WorldBundle::default()
    })
}

fn within_memory(world: StartedWorld) -> anyhow::Result<StartedWorld> {
    check_size(&world.bundle.text)?;
    footprint::check_bundle(&world.bundle)?;
    Ok(world)
}

/// The world of a bundle, and the cards of its catalogue.
type CheckedBundle = (Arc<World>, Vec<(Slug, Card)>);

/// Checks a new world before anything is written.
fn check_whole(name: &Slug, bundle: &WorldBundle) -> EditorResult<CheckedBundle> {
    check_size(&bundle.text)?;
    let file = format!("{name}.toml");
    let (world, named) =
        worlds::load_from(&file, &bundle.text, &bundle.files).map_err(|error| {
            error
                .downcast::<FileProblems>()
                .map_or_else(unusable, |problems| invalid(&bundle.text, problems.0))
        })?;
    if bundle.files.contains_key(&file) {
        return Err(EditorError::Unusable(format!(
            "one of its files is called '{file}': choose another name for the world"
        )));
    }

    packing::check_all_named(bundle, &named).map_err(unusable)?;
    Ok((world, packing::cards_of(bundle).map_err(unusable)?))
}

fn invalid(text: &str, problems: Vec<FileProblem>) -> EditorError {
    EditorError::Invalid(located::with_pointers(text, problems))
}
