//! Compares an edited text with the world's earlier versions, pins its identities, and says who would lose what.

use super::edited_file::EditedFile;
use super::{EditorState, blocking, store_failed};
use parlor_model::Slug;
use parlor_ports::world_records::WorldOutline;
use parlor_services::world_editor::{
    CheckedDraft, EditConsequence, EditorError, EditorResult, FormChange,
};
use parlor_world::World;
use parlor_world_files::identity::{
    self, ComparedVersions, ComparisonScope, WorldIdentities, pins,
};
use parlor_world_files::text_changes;
use serde_json::Value;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A new version of a world, with the identities that it gets.
pub(super) struct IdentifiedVersion {
    pub(super) identities: WorldIdentities,
    /// The changes that write those identities into its text.
    pub(super) pins: Vec<FormChange>,
    pub(super) consequences: Vec<EditConsequence>,
}

impl EditorState {
    /// Checks a text, and says what saving it would do.
    pub(super) async fn check_edit(
        self: &Arc<Self>,
        file: Arc<EditedFile>,
        text: String,
        changes: Vec<FormChange>,
    ) -> EditorResult<CheckedDraft> {
        let is_from_form = !changes.is_empty();
        let draft = self.check_draft(file.clone(), text, changes).await?;
        let (Ok(world), Some(document)) = (draft.valid_world(), &draft.checked.document) else {
            return Ok(draft.checked);
        };

        let identified = self.identify(&world, document).await;
        // The forms refer to a character by its slug, and name its picture after it, so they need the final one.
        let slug_changes = match &identified {
            Ok(version) if is_from_form => {
                pins::for_other_slugs(&world, document, &version.identities)
            }
            _ => Vec::new(),
        };
        let mut checked = draft.checked;
        if !slug_changes.is_empty() {
            let text = with_changes(checked.text, slug_changes).await?;
            checked = self.check_draft(file, text, Vec::new()).await?.checked;
        }

        // The consequences for people are also shown as the first warnings.
        match identified {
            Ok(version) => checked.consequences = version.consequences,
            Err(error) => checked.warnings.push(format!(
                "it is not known what this changes for people, so it can't be saved now: {error}"
            )),
        }
        let consequences = checked.consequences.iter().map(ToString::to_string);
        checked.warnings.splice(..0, consequences);
        Ok(checked)
    }

    /// A valid text with its identities pinned, and what saving it does.
    pub(super) async fn pinned_text(
        self: &Arc<Self>,
        file: &Arc<EditedFile>,
        text: String,
    ) -> EditorResult<(String, Vec<EditConsequence>)> {
        let draft = self.check_draft(file.clone(), text, Vec::new()).await?;
        let world = draft.valid_world()?;
        let document = draft.checked.document.unwrap_or_default();
        let version = self.identify(&world, &document).await?;

        let mut text = draft.checked.text;
        if !version.pins.is_empty() {
            text = with_changes(text, version.pins).await?;
            // The text must still be valid with the pins.
            self.check_draft(file.clone(), text.clone(), Vec::new())
                .await?
                .valid_world()?;
        }
        Ok((text, version.consequences))
    }

    /// Compares a world with the earlier versions of its name. `document` holds the tables of its text.
    pub(super) async fn identify(
        &self,
        world: &World,
        document: &Value,
    ) -> EditorResult<IdentifiedVersion> {
        let mut identities = WorldIdentities::as_written(world);
        let before = match self.earlier_outline(&world.name).await? {
            Some(before) => {
                let used_slugs = self.used_slugs(world, &before).await?;
                identities = WorldIdentities::matched(world, document, &before, &used_slugs);
                before
            }
            // Nothing tells an old character or fact from a new one, so each keeps the identity that its file gives it.
            None => identity::outline_of(world, &WorldOutline::default(), self.parts.clock.now()),
        };

        let compared = ComparedVersions {
            world,
            identities: &identities,
            before: &before,
            scope: ComparisonScope::Edit,
            quotes_facts: true,
        };
        let consequences = compared.consequences(&*self.parts.store, self.parts.clock.now());
        Ok(IdentifiedVersion {
            consequences: consequences.await.map_err(store_failed)?,
            pins: pins::for_edit(world, document, &identities, &before),
            identities,
        })
    }

    /// The outline that the store has, brought up to date with the saved file. A closed world may have been saved since.
    async fn earlier_outline(&self, name: &Slug) -> EditorResult<Option<WorldOutline>> {
        let stored = self
            .parts
            .store
            .world_outline(name)
            .await
            .map_err(store_failed)?;
        let running = self.parts.registry.worlds().get_open(name);
        let own_worlds = self.own_worlds.clone();
        let name = name.clone();
        let now = self.parts.clock.now();
        blocking(move || {
            let saved = match running {
                None if own_worlds.has(&name) => own_worlds.load(&name).ok(),
                running => running,
            };
            Ok(match saved {
                Some(saved) => Some(identity::outline_of(
                    &saved,
                    &stored.unwrap_or_default(),
                    now,
                )),
                None => stored,
            })
        })
        .await
    }

    /// The slugs that a world's versions have had. Without the store there are none, and nothing can be saved either.
    pub(super) async fn outlined_slugs(&self, name: &Slug) -> Vec<Slug> {
        let cast = self
            .parts
            .store
            .world_outline(name)
            .await
            .ok()
            .flatten()
            .unwrap_or_default()
            .cast;
        cast.into_iter().map(|who| who.slug).collect()
    }

    /// The slugs under which the store has anything. They matter only if the world has a new character.
    async fn used_slugs(
        &self,
        world: &World,
        before: &WorldOutline,
    ) -> EditorResult<BTreeSet<Slug>> {
        let current_slugs: BTreeSet<_> = before
            .cast
            .iter()
            .filter(|who| !who.has_left)
            .map(|who| &who.slug)
            .collect();
        let has_new_character = world
            .cast
            .iter()
            .any(|who| !current_slugs.contains(&who.slug));
        if !has_new_character {
            return Ok(BTreeSet::new());
        }

        let store = &self.parts.store;
        let stakes = store.character_stakes(&world.name).await;
        let catalogue = store.catalogue(&world.name).await.map_err(store_failed)?;
        let slugs_with_data = stakes.map_err(store_failed)?.into_keys();
        let catalogue_slugs = catalogue.into_iter().map(|listed| listed.slug);
        Ok(slugs_with_data.chain(catalogue_slugs).collect())
    }
}

pub(super) async fn with_changes(text: String, changes: Vec<FormChange>) -> EditorResult<String> {
    blocking(move || text_changes::apply(&text, &changes).map_err(EditorError::Unusable)).await
}
