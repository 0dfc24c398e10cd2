//! Checks a text that has not been saved: as `parlor check` does, for what it may name, and for whether this server could
//! run it in place of the saved one.

use super::edited_file::{EditedFile, check_size, with_plain_line_ends};
use super::{EditorState, blocking};
use crate::process::{admission, models};
use parlor_model::NameAndSlug;
use parlor_model::files::file_problem::FileProblem;
use parlor_services::world_editor::{CheckedDraft, EditorError, EditorResult, FormChange};
use parlor_world::World;
use parlor_world_files::confinement::Confinement;
use parlor_world_files::located::{self, PointedProblem};
use parlor_world_files::review::PlotReview;
use parlor_world_files::{directory_of, references, text_changes};
use serde_json::Value;
use std::sync::Arc;

/// The maximum number of changes in one request.
const CHANGES_MAX: usize = 200;

pub(super) struct CheckedText {
    pub(super) checked: CheckedDraft,
    /// The world as this server would run it; `None` if there are findings.
    world: Option<Arc<World>>,
}

impl CheckedText {
    /// Puts the results of a check together. `loaded` is the world, or the mistakes that keep the text from being one.
    fn new(
        text: String,
        document: Option<Value>,
        loaded: Result<Arc<World>, Vec<FileProblem>>,
        review: PlotReview,
    ) -> Self {
        let world = loaded.as_ref().ok().cloned();
        let cast = world.iter().flat_map(|world| &world.cast);
        let checked = CheckedDraft {
            cast: cast
                .map(|who| NameAndSlug::new(who.slug.clone(), who.name.clone()))
                .collect(),
            warnings: world
                .iter()
                .flat_map(|world| models::warnings(world))
                .chain(review.warnings)
                .chain(review.notes)
                .collect(),
            consequences: Vec::new(),
            solution: review.solution,
            findings: located::with_pointers(&text, loaded.err().unwrap_or_default()),
            document,
            text,
        };
        Self { checked, world }
    }

    pub(super) fn valid_world(&self) -> EditorResult<Arc<World>> {
        self.world
            .clone()
            .ok_or_else(|| EditorError::Invalid(self.checked.findings.clone()))
    }
}

impl EditorState {
    /// Applies the form's `changes` to a text, and checks the result. Mistakes in the world are findings, not errors.
    pub(super) async fn check_draft(
        self: &Arc<Self>,
        file: Arc<EditedFile>,
        text: String,
        changes: Vec<FormChange>,
    ) -> EditorResult<CheckedText> {
        check_size(&text)?;
        if changes.len() > CHANGES_MAX {
            return Err(EditorError::Unusable(format!(
                "one request can hold at most {CHANGES_MAX} changes"
            )));
        }

        let permit = self.check_permits.clone().acquire_owned().await;
        let former_slugs = self.outlined_slugs(&file.name).await;
        let running_world = self.parts.registry.worlds().get_open(&file.name);
        let (state, edited) = (self.clone(), file.clone());
        let (text, document, mut loaded, review) = blocking(move || {
            // The check goes on if its request is cancelled, so the permit moves here.
            let _permit = permit;
            let saved_world = || {
                running_world
                    .clone()
                    .or_else(|| state.own_worlds.load(&edited.name).ok())
            };
            let text = references::apply_with_consequences(
                with_plain_line_ends(&text),
                changes,
                &saved_world,
                &former_slugs,
            )
            .map_err(EditorError::Unusable)?;
            check_size(&text)?;
            let (text, document) = with_successor_uids(text)?;

            let loaded = load_confined(&edited, &text, document.as_ref()).and_then(|world| {
                state
                    .admit(&edited, world, running_world.as_deref())
                    .map_err(|problem| locate(&edited, &text, problem))
            });
            let review = loaded.as_ref().ok().map(|world| review_of(world, &text));
            Ok((text, document, loaded, review.unwrap_or_default()))
        })
        .await?;

        // The last check is asynchronous, so it can't run with the others.
        if let Ok(world) = &loaded
            && let Err(error) = self.parts.registry.check_own_inboxes(world).await
        {
            loaded = Err(locate(&file, &text, problem_at("/routing", &error)));
        }

        Ok(CheckedText::new(text, document, loaded, review))
    }

    /// Applies this server's settings to a valid world, and checks that it could take the place of the `running` one.
    /// A problem points at the part of the file that has to be changed.
    pub(super) fn admit(
        &self,
        file: &EditedFile,
        world: World,
        running: Option<&World>,
    ) -> Result<Arc<World>, PointedProblem> {
        if world.name != file.name {
            return Err(PointedProblem {
                pointer: "/world/name".to_owned(),
                message: format!(
                    "the world's talks are stored under the name '{}', so it can't change",
                    file.name
                ),
                help: Some("change the title instead, or make a copy of the world".to_owned()),
            });
        }

        let is_bundled = false;
        let admitted = self
            .parts
            .registry
            .admission()
            .admit(Arc::new(world), is_bundled);
        let world = Arc::new(admitted.map_err(|error| problem_at("/world", &error))?);
        if let Some(running) = running
            && let Err(fixed) = admission::check_replaces(&world, running)
        {
            let help = if self.parts.started.contains(&file.name) {
                "change it in the file on the server's machine, and restart the server"
            } else {
                "close the world, save this change, and open it again"
            };
            return Err(PointedProblem {
                pointer: fixed.pointer.to_owned(),
                message: fixed.to_string(),
                help: Some(help.to_owned()),
            });
        }

        let config = &self.parts.models.current().config;
        admission::check_startable(&world).map_err(|error| problem_at("/world", &error))?;
        models::check_prices(std::slice::from_ref(&world), config)
            .map_err(|error| problem_at("/llm", &error))?;
        Ok(world)
    }
}

/// Gives a uid of its own to each fact that would otherwise get one that another fact has pinned. Returns the text and
/// its tables, which are `None` if it can't be parsed.
fn with_successor_uids(text: String) -> EditorResult<(String, Option<Value>)> {
    let document = located::document_of(&text);
    let uids = document.as_ref().map(references::uids_for_successors);
    let Some(uids) = uids.filter(|uids| !uids.is_empty()) else {
        return Ok((text, document));
    };

    let text = text_changes::apply(&text, &uids).map_err(EditorError::Unusable)?;
    let document = located::document_of(&text);
    Ok((text, document))
}

/// Checks a text as if it stood in the world's file.
fn load_confined(
    file: &EditedFile,
    text: &str,
    document: Option<&Value>,
) -> Result<World, Vec<FileProblem>> {
    with_confinement(file, document, |confinement| {
        confinement.load(&file.path, text, document)
    })
}

/// Reads a card's file, if a text that was typed on the page could name it.
pub(super) fn read_confined_card(file: &EditedFile, path: &str) -> EditorResult<Vec<u8>> {
    let document = serde_json::json!({ "characters": [{ "card": path }] });
    let is_allowed = with_confinement(file, Some(&document), |confinement| {
        confinement.violations(&document).is_empty()
    });
    if !is_allowed {
        return Err(EditorError::Unusable(
            "the card is not one of this world's files: choose it again".to_owned(),
        ));
    }
    parlor_world_files::read_inside(&directory_of(&file.path), &parlor_check::with_slashes(path))
        .map_err(|why| EditorError::Unusable(format!("the card can't be read: {why}")))
}

/// Calls `work` with the limits on which files `document` may name. Whatever the saved text or an earlier version has
/// named is allowed. Those texts are read one by one, and only while `document` still names something that isn't
/// allowed.
fn with_confinement<T>(
    file: &EditedFile,
    document: Option<&Value>,
    work: impl FnOnce(&Confinement<'_>) -> T,
) -> T {
    let dir = directory_of(&file.path);
    let exists = |path: &str| dir.join(path).is_file();
    let mut confinement = Confinement::new(&file.name, file.is_own, &exists);

    let mut trusted =
        std::iter::once_with(|| file.text().unwrap_or_default()).chain(file.earlier_texts());
    while document.is_some_and(|document| !confinement.violations(document).is_empty())
        && let Some(earlier) = trusted.next()
    {
        confinement.trust(&earlier);
    }
    work(&confinement)
}

/// Reviews a world's plot. Flaws are only warnings, so that a mystery that can't be solved yet can be written step by
/// step.
fn review_of(world: &World, text: &str) -> PlotReview {
    let mut review = PlotReview::of(world, text, "");
    review.treat_flaws_as_warnings();
    review
}

fn problem_at(pointer: &str, error: &anyhow::Error) -> PointedProblem {
    PointedProblem {
        pointer: pointer.to_owned(),
        message: format!("{error:#}"),
        help: None,
    }
}

fn locate(file: &EditedFile, text: &str, problem: PointedProblem) -> Vec<FileProblem> {
    located::locate(text, &format!("{}.toml", file.name), vec![problem])
}
