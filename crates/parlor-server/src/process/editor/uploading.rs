//! Decides whether an uploaded world becomes a new one, or takes the place of one that the server has or had.

use super::adopting::adopt_upload;
use super::creating::{DEFAULT_TITLE, valid_name};
use super::edited_file::{check_length, check_size};
use super::replacing::WorldReplacement;
use super::{EditorState, blocking, store_failed, unusable};
use anyhow::Context;
use parlor_model::Slug;
use parlor_model::files::encoding;
use parlor_services::world_editor::{
    EditorError, EditorResult, IfNameTaken, SavedWorld, TakenWorldName, WorldUpload,
};
use parlor_world_files::bundle::WorldBundle;
use parlor_world_files::identity::WorldPast;
use parlor_world_files::located;
use std::sync::Arc;
use uuid::Uuid;

/// An upload, with what its file says about who it is.
struct UnpackedUpload {
    bundle: WorldBundle,
    name: String,
    uid: Option<Uuid>,
}

impl EditorState {
    /// Installs an uploaded world. If its name is taken, the upload replaces that world, gets another name, or is
    /// refused with `EditorError::Taken` so that the operator can choose, as `if_taken` says.
    pub(super) async fn upload(self: Arc<Self>, upload: WorldUpload) -> EditorResult<SavedWorld> {
        let WorldUpload {
            bytes,
            name: given_name,
            if_taken,
        } = upload;
        let _writing = self.writing.lock().await;
        // This only checks that worlds can be opened here.
        self.opener()?;
        self.remove_unfinished().await?;
        let upload = blocking(move || UnpackedUpload::read(&bytes)).await?;

        // A twin is the world on this server that has or had the upload's uid.
        let twin = self.world_with_uid(upload.uid).await?;
        let wanted_name = upload.wanted_name(given_name.as_deref(), twin.as_ref())?;

        // Without a conflict, the upload becomes a new world. It also does if only a bundled world has the name.
        let is_bundled = parlor_world_files::bundled_names().contains(&wanted_name.as_str());
        // A name can be neither present nor free: the world's file is gone, but the store still has its data.
        let is_present = self.find(wanted_name.as_str()).await.is_ok();
        let is_free = self
            .first_free_name(vec![wanted_name.clone()])
            .await?
            .is_some();
        if is_bundled && !is_present && if_taken == Some(IfNameTaken::Replace) {
            return Err(EditorError::Refused(format!(
                "'{wanted_name}' comes with Parlor and can't be replaced: put the upload beside it"
            )));
        }
        if is_free || (is_bundled && !is_present) {
            return self
                .install_beside(upload, given_name, twin.is_some(), None)
                .await;
        }

        // The name is taken. By default, an upload only replaces an earlier version of itself whose file is gone.
        let is_same = twin.as_ref() == Some(&wanted_name);
        let stored_data = WorldPast::of(&*self.parts.store, &wanted_name)
            .await
            .map_err(store_failed)?
            .to_string();
        let default_choice = if is_same && !is_present {
            IfNameTaken::Replace
        } else {
            IfNameTaken::Beside
        };

        match if_taken.unwrap_or(default_choice) {
            IfNameTaken::Replace => {
                let replacement = self.prepare_replacement(wanted_name, upload.bundle).await?;
                self.replace(replacement, &stored_data).await
            }
            IfNameTaken::Beside => {
                // The hint is only for an operator who has chosen neither a name nor this outcome.
                let needs_hint = given_name.is_none() && if_taken.is_none();
                let hint = needs_hint.then(|| hint_at_replacing(&wanted_name, &stored_data));
                self.install_beside(upload, given_name, twin.is_some(), hint)
                    .await
            }
            IfNameTaken::Ask => {
                let replacement = self
                    .prepare_replacement(wanted_name.clone(), upload.bundle)
                    .await;
                Err(EditorError::Taken(Box::new(TakenWorldName {
                    name: wanted_name,
                    is_present,
                    is_same,
                    stored_data,
                    replacing: replacement
                        .map(WorldReplacement::into_consequences)
                        .map_err(|error| error.to_string()),
                })))
            }
        }
    }

    /// The name of the world that has or had this uid here.
    async fn world_with_uid(&self, uid: Option<Uuid>) -> EditorResult<Option<Slug>> {
        if uid.is_none() {
            return Ok(None);
        }
        Ok(self
            .parts
            .store
            .world_outlines()
            .await
            .map_err(store_failed)?
            .into_iter()
            .find_map(|(name, outline)| (outline.uid == uid).then_some(name)))
    }

    /// Makes a new world of an upload. If it `has_twin`, it gives up the uid that it shares with that world.
    async fn install_beside(
        self: &Arc<Self>,
        upload: UnpackedUpload,
        given: Option<String>,
        has_twin: bool,
        hint: Option<String>,
    ) -> EditorResult<SavedWorld> {
        let state = self.clone();
        let (name, started) = blocking(move || {
            let name = state.free_name(given.as_deref(), &upload.name)?;
            let mut started = adopt_upload(upload.bundle, &name)?;
            if has_twin {
                started.remove_uid().map_err(unusable)?;
            }

            let is_renamed = given.is_none() && name.as_str() != upload.name;
            let renaming = is_renamed.then(|| {
                format!("it is called '{name}' here, because its own name is taken or not valid")
            });
            started.notes.splice(..0, renaming.into_iter().chain(hint));
            Ok((name, started))
        })
        .await?;
        let replaces = false;
        self.install(name, started, replaces).await
    }
}

impl UnpackedUpload {
    /// The name that the operator has given, or else that of the upload's twin, or else the one in its file.
    fn wanted_name(&self, given_name: Option<&str>, twin: Option<&Slug>) -> EditorResult<Slug> {
        match (given_name, twin) {
            (Some(given_name), _) => valid_name(given_name),
            (None, Some(twin)) => Ok(twin.clone()),
            (None, None) => Ok(Slug::candidates(&self.name)
                .next()
                .expect("every name has some")),
        }
    }
}

impl UnpackedUpload {
    fn read(bytes: &[u8]) -> EditorResult<Self> {
        let bundle = unpack(bytes)?;
        let document = located::readable_part(&bundle.text);
        let head = &document["world"];
        Ok(Self {
            name: head["name"].as_str().unwrap_or(DEFAULT_TITLE).to_owned(),
            uid: head["uid"].as_str().and_then(|uid| uid.parse().ok()),
            bundle,
        })
    }
}

/// Reads a packed world, or a world file on its own.
fn unpack(bytes: &[u8]) -> EditorResult<WorldBundle> {
    const UNUSABLE: &str = "the file can't be used as a world";
    // Every zip begins with these letters.
    if bytes.starts_with(b"PK") {
        let bundle = WorldBundle::read_upload(bytes)
            .context(UNUSABLE)
            .map_err(unusable)?;
        return check_size(&bundle.text).map(|()| bundle);
    }

    // Decoding can at most halve the length.
    check_length(bytes.len() / 2)?;
    let text = match encoding::decode(bytes) {
        Ok(text) => text.into_owned(),
        Err(error) if encoding::skim(bytes).replace('\0', "").contains("[world]") => {
            return Err(EditorError::Unusable(format!("{UNUSABLE}: {error}")));
        }
        Err(_) => String::new(),
    };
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

/// Tells the operator how an upload can take over the data that is `waiting` in the store under the name that it
/// wanted.
fn hint_at_replacing(wanted_name: &Slug, waiting: &str) -> String {
    format!(
        "the store has {waiting} for '{wanted_name}': to give this world that place instead, upload it again \
         and replace '{wanted_name}'"
    )
}
