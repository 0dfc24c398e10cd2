//! The JSON of drafting a world.

use crate::api::world_files::json::unusable;
use crate::described::ToSchema;
use crate::problem::Problem;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use parlor_model::files::encoding;
use parlor_services::world_drafter::{
    DraftCost, DraftOptions, DraftPartStatus, DraftState, DraftStatus,
};
use serde::{Deserialize, Serialize};

/// What to draft.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schema(example = json!({"text": "three lighthouse keepers, one of whom is lying", "mystery": true}))]
pub(crate) struct DraftingRequest {
    /// A sentence or a story. It is never taken for the name of a file.
    text: Option<String>,
    /// Instead of `text`: the bytes of a text file, UTF-8 or UTF-16, in Base64.
    file: Option<String>,
    /// Draft a mystery that is proved to be solvable.
    #[serde(default)]
    mystery: bool,
    /// The size of the cast: 2 to 8, and at least 3 in a mystery. Default: the number with which the sentence begins, or
    /// else 4, and 5 in a mystery.
    characters: Option<usize>,
    /// The name or tag of a language. Default: that of the text.
    language: Option<String>,
    /// Withhold whatever would spoil the mystery.
    #[serde(default)]
    hide_solution: bool,
    /// Decides the structure, such as who did it. Default: a new one.
    seed: Option<u64>,
}

impl TryFrom<DraftingRequest> for DraftOptions {
    type Error = Problem;

    fn try_from(request: DraftingRequest) -> Result<Self, Problem> {
        let source = match (request.text, request.file) {
            (Some(text), None) => text,
            (None, Some(file)) => {
                let bytes = BASE64_STANDARD
                    .decode(file)
                    .map_err(|_| unusable("'file' is not Base64"))?;
                let decoded = encoding::decode(&bytes)
                    .map_err(|why| unusable(format!("the story can't be read: {why}")))?;
                decoded.into_owned()
            }
            _ => return Err(unusable("give either 'text' or 'file'")),
        };
        Ok(Self {
            source,
            is_mystery: request.mystery,
            characters: request.characters,
            language: request.language,
            hides_solution: request.hide_solution,
            seed: request.seed,
        })
    }
}

/// What to do again when a draft continues.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schema(example = json!({"redo": ["person-2"]}))]
pub(crate) struct DraftingRunRequest {
    /// The names of parts; also `fallbacks` for those that have one, and `all` for all that no lock keeps.
    #[serde(default)]
    pub(super) redo: Vec<String>,
    /// Replace the world's file even if it has been edited since. The edited text becomes an earlier version.
    #[serde(default)]
    pub(super) replace_edits: bool,
}

/// A world that a language model drafts, or has drafted.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "name": "three-lighthouse-keepers", "title": null, "mystery": true, "hidesSolution": false, "characters": 3,
    "language": "English", "seed": 7, "state": "running", "stoppedBecause": null, "parts": [],
    "expected": {"calls": 13, "tokens": 4200, "money": null}, "spent": {"calls": 0, "tokens": 0, "money": null}
}))]
pub(crate) struct Drafting {
    /// The slug of its world.
    name: String,
    /// The world's title, once that is drafted.
    #[schema(required = true)]
    title: Option<String>,
    /// It is a mystery.
    mystery: bool,
    /// Whatever would spoil the mystery is withheld.
    hides_solution: bool,
    /// The size of the cast.
    characters: usize,
    /// The English name of its language.
    language: String,
    /// The seed of its structure.
    seed: u64,
    /// How far it is.
    state: DraftingState,
    /// Why it has stopped. It is also null if the server was stopped.
    #[schema(required = true)]
    stopped_because: Option<String>,
    /// How the draft departs from your idea; omitted if it doesn't.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    notice: Option<&'static str>,
    /// Present while a running draft waits for a provider that is busy or can't be reached. It says why.
    #[serde(skip_serializing_if = "Option::is_none")]
    waiting: Option<String>,
    /// Its parts, in the order in which they are filled in.
    parts: Vec<DraftingPart>,
    /// What the remaining parts will cost if the model's first replies can be used; otherwise it is up to twice that. It is
    /// null if none remain, or if there is no model.
    #[schema(required = true)]
    expected: Option<DraftingCost>,
    /// What it has cost so far.
    spent: DraftingCost,
}

/// Whether a draft is running, has stopped and can be continued, or has written its world.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum DraftingState {
    Running,
    Stopped,
    Done,
}

/// The use of a language model by a draft.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"calls": 13, "tokens": 4200, "money": 0.003}))]
pub(crate) struct DraftingCost {
    /// The number of requests.
    calls: u64,
    /// The tokens that are read and written.
    tokens: u64,
    /// In the currency of the setting `prices`; null if the model has none there.
    #[schema(required = true)]
    money: Option<f64>,
}

/// A part of a draft.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "name": "setting", "about": "the title and the place", "done": true, "locked": false, "keptBy": null, "hidden": false,
    "fields": [{"key": "title", "text": "The Last Lamp"}], "fallbacks": [], "kept": []
}))]
pub(crate) struct DraftingPart {
    /// Its name in requests.
    name: String,
    /// What it holds, in a few words.
    about: String,
    /// It is filled in and saved.
    done: bool,
    /// It is locked.
    locked: bool,
    /// The locked part because of which it can't be redone: itself, or one that builds on it.
    #[schema(required = true)]
    kept_by: Option<String>,
    /// Its fields are withheld, because they would spoil the mystery.
    hidden: bool,
    /// What was filled in.
    fields: Vec<DraftingField>,
    /// The keys of the fields that have a plain fallback, because the model gave nothing usable.
    fallbacks: Vec<String>,
    /// The keys of the fields that have their earlier value, because redoing them gave nothing usable.
    kept: Vec<String>,
}

/// A field of a draft's part.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"key": "title", "text": "The Last Lamp"}))]
pub(crate) struct DraftingField {
    /// Its name.
    key: String,
    /// Its value.
    text: String,
}

impl From<DraftStatus> for Drafting {
    fn from(status: DraftStatus) -> Self {
        Self {
            name: status.name.to_string(),
            title: status.title,
            mystery: status.is_mystery,
            hides_solution: status.hides_solution,
            characters: status.characters,
            language: status.language,
            seed: status.seed,
            state: match status.state {
                DraftState::Running => DraftingState::Running,
                DraftState::Stopped => DraftingState::Stopped,
                DraftState::Done => DraftingState::Done,
            },
            stopped_because: status.stopped_because,
            notice: status.notice,
            waiting: status.waiting,
            parts: status.parts.into_iter().map(Into::into).collect(),
            expected: status.expected.map(Into::into),
            spent: status.spent.into(),
        }
    }
}

impl From<DraftCost> for DraftingCost {
    fn from(
        DraftCost {
            calls,
            tokens,
            money,
        }: DraftCost,
    ) -> Self {
        Self {
            calls,
            tokens,
            money,
        }
    }
}

impl From<DraftPartStatus> for DraftingPart {
    fn from(part: DraftPartStatus) -> Self {
        let fields = part.fields.into_iter();
        Self {
            name: part.name,
            about: part.about,
            done: part.is_done,
            locked: part.is_locked,
            kept_by: part.kept_by,
            hidden: part.is_hidden,
            fields: fields
                .map(|(key, text)| DraftingField { key, text })
                .collect(),
            fallbacks: part.fallbacks,
            kept: part.kept,
        }
    }
}
