//! The JSON of the editor for worlds.

use crate::described::ToSchema;
use crate::extract::parse_object;
use crate::problem::{Problem, excerpt};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use chrono::{DateTime, Utc};
use parlor_services::completion::{HistoryLine, HistorySpeaker};
use parlor_services::world_editor::{
    AttachedFile, CheckedDraft, EditConsequence, EditableWorld, FormChange, IfNameTaken, NewWorld,
    SavedWorld, TrialLine, WorldFinding, WorldStarter,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The worlds whose files can be edited.
#[derive(Debug, Default, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({"items": [], "canCreate": true}))]
pub(crate) struct WorldFileList {
    /// Those that the server was started with, and then those that were made on the page.
    pub(super) items: Vec<WorldFileSummary>,
    /// New worlds can be made here. They can't where roles run apart.
    pub(super) can_create: bool,
}

/// A world whose file can be edited.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"name": "teahouse", "title": "Teahouse", "own": true, "running": true, "problem": null, "hidesSolution": false}))]
pub(crate) struct WorldFileSummary {
    /// Its slug.
    name: String,
    /// Its display name.
    title: String,
    /// It was made on the page, so it can be closed and removed. Otherwise the server was started with its file.
    own: bool,
    /// It runs on this server.
    running: bool,
    /// Why the file as it is on disk can't be used. A running world goes on with its earlier version.
    #[schema(required = true)]
    problem: Option<String>,
    /// It is a mystery whose owner wants to play it, so its text should not be shown unasked.
    #[serde(rename = "hidesSolution")]
    hides_solution: bool,
}

impl From<EditableWorld> for WorldFileSummary {
    fn from(world: EditableWorld) -> Self {
        Self {
            name: world.name.to_string(),
            title: world.title,
            own: world.is_own,
            running: world.is_running,
            problem: world.problem,
            hides_solution: world.hides_solution,
        }
    }
}

/// A world's file as it is on disk.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({
    "world": {"name": "teahouse", "title": "Teahouse", "own": true, "running": true, "problem": null, "hidesSolution": false},
    "text": "[world]\nname = \"teahouse\"\n", "version": "9f2c41d07be35a6188c0d4e7", "earlier": [], "notes": []
}))]
pub(crate) struct SavedWorldFile {
    /// The world.
    world: WorldFileSummary,
    /// The file's text.
    text: String,
    /// Identifies the text. Send it back when you save.
    version: String,
    /// The versions that can be brought back, the latest first.
    earlier: Vec<EarlierWorldFile>,
    /// For a world that was just made, replaced or saved: what had to be changed or left out, and who has lost what.
    notes: Vec<String>,
}

/// An earlier version of a world's file.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({"number": 3, "replacedAt": "2026-05-04T12:00:00Z"}))]
pub(crate) struct EarlierWorldFile {
    /// Its number. 0 is the version that still runs while the file holds another.
    number: u32,
    /// When it was replaced; null for version 0.
    #[schema(required = true)]
    replaced_at: Option<DateTime<Utc>>,
}

impl From<SavedWorld> for SavedWorldFile {
    fn from(saved: SavedWorld) -> Self {
        let earlier = saved.earlier.into_iter().map(|version| EarlierWorldFile {
            number: version.number,
            replaced_at: version.replaced_at,
        });
        Self {
            world: saved.world.into(),
            text: saved.text,
            version: saved.version,
            earlier: earlier.collect(),
            notes: saved.notes,
        }
    }
}

/// The text of a world file.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"text": "[world]\nname = \"teahouse\"\n"}))]
pub(crate) struct WorldFileText {
    /// The text.
    pub(super) text: String,
}

/// What a new world starts from.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum WorldOrigin {
    #[default]
    Template,
    Chat,
    Copy,
    Cards,
}

/// A world to make.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"title": "Teahouse", "from": "template"}))]
pub(crate) struct NewWorldRequest {
    /// Its display name.
    title: Option<String>,
    /// Its slug, which can't change later. Default: a free one, derived from the title.
    name: Option<String>,
    /// `template` (two characters who talk to each other), `chat` (one whom people talk with), `copy` or `cards`.
    #[serde(default)]
    from: WorldOrigin,
    /// For `copy`: the slug of a bundled world, or of one whose file can be edited.
    original: Option<String>,
    /// For `cards`: 1 to 100 character cards.
    #[serde(default)]
    cards: Vec<CardUpload>,
}

/// The file of a character card.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"file": "ada.json", "data": "eyJuYW1lIjoiQWRhIn0="}))]
pub(crate) struct CardUpload {
    /// The file's name, which is used only in messages.
    file: String,
    /// Its bytes in Base64.
    data: String,
}

impl CardUpload {
    /// Returns the file's name and its bytes.
    fn decode(self) -> Result<(String, Vec<u8>), Problem> {
        match BASE64_STANDARD.decode(&self.data) {
            Ok(bytes) => Ok((self.file, bytes)),
            Err(_) => Err(unusable(format!(
                "the data of '{}' is not Base64",
                excerpt(&self.file)
            ))),
        }
    }
}

impl NewWorldRequest {
    /// Reads a request in which only the cards' data may be long. Any other text is copied several times, for example
    /// into an error message.
    pub(super) fn read(mut json: Value) -> Result<Self, Problem> {
        const TEXT_BYTES_MAX: usize = 1 << 20;

        // The cards' data is taken out while the other texts are measured and parsed, and is put back afterwards.
        let mut card_data = Vec::new();
        if let Some(Value::Array(cards)) = json.get_mut("cards") {
            for card in cards {
                card_data.push(match card.get_mut("data") {
                    Some(Value::String(data)) => Some(std::mem::take(data)),
                    _ => None,
                });
            }
        }
        if text_bytes(&json) > TEXT_BYTES_MAX {
            return Err(unusable(
                "besides the cards' data, the request can have 1 MiB of text: shorten its names",
            ));
        }

        let mut request: Self = parse_object(json)?;
        for (card, data) in request.cards.iter_mut().zip(card_data) {
            if let Some(data) = data {
                card.data = data;
            }
        }
        Ok(request)
    }
}

/// The total length of the keys and strings in a value.
fn text_bytes(json: &Value) -> usize {
    match json {
        Value::String(text) => text.len(),
        Value::Array(items) => items.iter().map(text_bytes).sum(),
        Value::Object(members) => members
            .iter()
            .map(|(key, value)| key.len() + text_bytes(value))
            .sum(),
        _ => 0,
    }
}

impl TryFrom<NewWorldRequest> for NewWorld {
    type Error = Problem;

    fn try_from(request: NewWorldRequest) -> Result<Self, Problem> {
        let has_cards = !request.cards.is_empty();
        let starter = match (request.from, request.original) {
            (WorldOrigin::Template, None) if !has_cards => WorldStarter::Template,
            (WorldOrigin::Chat, None) if !has_cards => WorldStarter::ChatTemplate,
            (WorldOrigin::Copy, Some(original)) if !has_cards => WorldStarter::Copy(original),
            (WorldOrigin::Cards, None) => {
                let files = request
                    .cards
                    .into_iter()
                    .map(CardUpload::decode)
                    .collect::<Result<_, _>>()?;
                WorldStarter::Cards(files)
            }
            _ => {
                return Err(unusable(
                    "give 'original' exactly if 'from' is \"copy\", and 'cards' exactly if it is \"cards\"",
                ));
            }
        };
        Ok(Self {
            starter,
            name: request.name,
            title: request.title,
        })
    }
}

#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum UploadChoice {
    Ask,
    Replace,
    Beside,
}

impl From<UploadChoice> for IfNameTaken {
    fn from(choice: UploadChoice) -> Self {
        match choice {
            UploadChoice::Ask => Self::Ask,
            UploadChoice::Replace => Self::Replace,
            UploadChoice::Beside => Self::Beside,
        }
    }
}

pub(super) fn unusable(detail: impl Into<String>) -> Problem {
    Problem::refused("unusable_input", detail)
}

/// A new text for a world's file.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"text": "[world]\nname = \"teahouse\"\n", "version": "9f2c41d07be35a6188c0d4e7"}))]
pub(crate) struct WorldFileUpdate {
    /// The whole text.
    pub(super) text: String,
    /// The version of the file that the edit began with.
    pub(super) version: String,
}

/// A text to check.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({
    "text": "[world]\nname = \"teahouse\"\n", "changes": [{"op": "set", "pointer": "/world/title", "value": "Teahouse"}]
}))]
pub(crate) struct WorldDraftRequest {
    /// The whole text.
    pub(super) text: String,
    /// Up to 200 changes to apply to it first, in their order.
    #[serde(default)]
    pub(super) changes: Vec<WorldTextChange>,
}

/// What a change does: it sets a value, appends an entry to a list, or removes a value, an entry or a table.
#[derive(Debug, Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum WorldTextOperation {
    Set,
    Append,
    Remove,
}

/// A change to one place of a world file. Comments, order and layout stay as they are.
///
/// A renamed character or place keeps its slug if it has been saved, and the keys that name it follow. A new character
/// gets the first one's dialect and place. A removed one is taken out of the others' bonds. A fact that is added, or whose
/// text or id changes, gets a `uid`.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"op": "set", "pointer": "/characters/0/persona", "value": "She has waited for worse."}))]
pub(crate) struct WorldTextChange {
    /// What the change does.
    op: WorldTextOperation,
    /// The place, as a JSON pointer into the draft's `document`.
    pointer: String,
    /// The new value or entry.
    #[serde(default)]
    value: Value,
}

impl From<WorldTextChange> for FormChange {
    fn from(WorldTextChange { op, pointer, value }: WorldTextChange) -> Self {
        match op {
            WorldTextOperation::Set => Self::Set(pointer, value),
            WorldTextOperation::Append => Self::Append(pointer, value),
            WorldTextOperation::Remove => Self::Remove(pointer),
        }
    }
}

/// A text that has not been saved, and what the check says about it.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({
    "text": "[world]\nname = \"teahouse\"\n", "document": {"world": {"name": "teahouse"}}, "problems": [], "warnings": [],
    "consequences": [], "solution": [], "cast": [{"name": "Ada", "slug": "ada"}]
}))]
pub(crate) struct WorldDraft {
    /// The text with the changes applied.
    text: String,
    /// Its tables as JSON; null if it is not valid TOML.
    #[schema(required = true, value_type = Option<std::collections::HashMap<String, Value>>)]
    document: Option<Value>,
    /// What keeps it from being saved, in the order of the text.
    problems: Vec<WorldDraftProblem>,
    /// What is allowed, but may not be meant. It includes the consequences.
    warnings: Vec<String>,
    /// What saving it does to people's talks, notebooks and saves, and to the world's history.
    consequences: Vec<WorldDraftConsequence>,
    /// The moves that solve its mystery, if that is proved to be solvable. A move's further lines are the notes that it gets.
    solution: Vec<String>,
    /// The cast in the order of the text; empty while there are problems.
    cast: Vec<WorldDraftCharacter>,
}

/// What saving a draft does to stored data.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"message": "12 talks are with Odda, who is not in this version", "choice": null}))]
pub(crate) struct WorldDraftConsequence {
    /// Who loses or gets what.
    message: String,
    /// A change by which the operator says that a character or a fact is, or is not, an earlier one.
    #[schema(required = true)]
    choice: Option<WorldDraftChoice>,
}

/// A value that can be set in a draft.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"label": "The new character Hedda is Odda", "pointer": "/characters/0/slug", "value": "odda"}))]
pub(crate) struct WorldDraftChoice {
    /// What the operator says by setting it.
    label: String,
    /// Where it is set.
    pointer: String,
    /// The slug or uid.
    value: String,
}

impl From<EditConsequence> for WorldDraftConsequence {
    fn from(EditConsequence { message, choice }: EditConsequence) -> Self {
        let choice = choice.map(|choice| WorldDraftChoice {
            label: choice.label,
            pointer: choice.pointer,
            value: choice.value,
        });
        Self { message, choice }
    }
}

/// A character of a draft.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"name": "Ada", "slug": "ada"}))]
pub(crate) struct WorldDraftCharacter {
    /// Its display name.
    name: String,
    /// The slug that it has, or would get.
    slug: String,
}

/// A mistake in a world file.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({
    "line": 4, "column": 1, "pointer": "/world/pase", "message": "unknown key 'pase' in [world]", "help": "did you mean 'pace'?"
}))]
pub(crate) struct WorldDraftProblem {
    /// The line, from 1.
    line: usize,
    /// The column in characters, from 1.
    column: usize,
    /// The JSON pointer of the value or table that it concerns; empty if there is none.
    pointer: String,
    /// What is wrong.
    message: String,
    /// How to correct it.
    #[schema(required = true)]
    help: Option<String>,
}

impl From<WorldFinding> for WorldDraftProblem {
    fn from(WorldFinding { problem, pointer }: WorldFinding) -> Self {
        Self {
            line: problem.line,
            column: problem.column,
            pointer,
            message: problem.message,
            help: problem.help,
        }
    }
}

impl From<CheckedDraft> for WorldDraft {
    fn from(draft: CheckedDraft) -> Self {
        let cast = draft.cast.into_iter();
        Self {
            text: draft.text,
            document: draft.document,
            problems: draft.findings.into_iter().map(Into::into).collect(),
            warnings: draft.warnings,
            consequences: draft.consequences.into_iter().map(Into::into).collect(),
            solution: draft.solution,
            cast: cast
                .map(|character| WorldDraftCharacter {
                    name: character.name.to_string(),
                    slug: character.slug.to_string(),
                })
                .collect(),
        }
    }
}

/// A text to try out.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schema(example = json!({"text": "[world]\nname = \"teahouse\"\n", "seed": 7}))]
pub(crate) struct WorldTrialRequest {
    /// The whole text.
    pub(super) text: String,
    /// The slug or name of the character who speaks first, or who answers `lines`.
    pub(super) character: Option<String>,
    /// A person's talk with the character so far, at most 40 lines. Without any, the characters talk to each other.
    #[serde(default)]
    pub(super) lines: Vec<WorldTrialSaid>,
    /// The seed of the dice. Default: the world's, or a new one.
    pub(super) seed: Option<u64>,
    /// Lets the server's language model speak, within the daily limits. By default only scripts do.
    #[serde(default)]
    pub(super) uses_model: bool,
}

/// A line of a person's talk with a character of a draft.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"person": true, "text": "Hello!"}))]
pub(crate) struct WorldTrialSaid {
    /// True if the person said it, and false if the character did.
    person: bool,
    /// What was said.
    pub(super) text: String,
}

impl From<WorldTrialSaid> for HistoryLine {
    fn from(said: WorldTrialSaid) -> Self {
        let by = if said.person {
            HistorySpeaker::Person(None)
        } else {
            HistorySpeaker::Character
        };
        Self {
            by,
            text: said.text,
        }
    }
}

/// A line that a character of a draft says.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"from": "Ada", "text": "Lovely fog, isn't it?", "fallback": false}))]
pub(crate) struct WorldTrialLine {
    /// The speaker's display name.
    from: String,
    /// What they say.
    text: String,
    /// A script spoke in place of a language model.
    fallback: bool,
}

impl From<TrialLine> for WorldTrialLine {
    fn from(line: TrialLine) -> Self {
        Self {
            from: line.speaker,
            text: line.text,
            fallback: line.is_fallback,
        }
    }
}

/// A file that was added to a world.
#[derive(Debug, Serialize, ToSchema)]
#[schema(example = json!({"path": "teahouse.files/ada-5d41402a.png", "name": "Ada"}))]
pub(crate) struct WorldAttachedFile {
    /// What to write into the world file: as `card`, in `lorebooks`, or for a picture as `faces` under `[world]`.
    path: String,
    /// The name of a card's character.
    #[schema(required = true)]
    name: Option<String>,
}

impl From<AttachedFile> for WorldAttachedFile {
    fn from(file: AttachedFile) -> Self {
        Self {
            path: file.path,
            name: file.name,
        }
    }
}
