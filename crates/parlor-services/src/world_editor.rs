//! The port through which an operator makes worlds and edits their files. The editor keeps no unsaved text: the caller
//! holds it, and sends it with every request.

use crate::completion::HistoryLine;
use crate::world_drafter::{DraftOptions, DraftStatus};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::files::file_problem::FileProblem;
use parlor_model::{NameAndSlug, Slug};
use serde_json::Value;

/// The largest world file that can be edited.
pub const WORLD_TEXT_BYTES_MAX: usize = 2 << 20;
/// The most that the cards of a new world may take, and the most that can be added to a world.
pub const WORLD_UPLOAD_BYTES_MAX: usize = 64 << 20;
/// The largest packed world.
pub const PACKED_WORLD_BYTES_MAX: usize = 1 << 30;

/// A world whose file can be edited.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EditableWorld {
    pub name: Slug,
    pub title: String,
    /// True if it was made on the page; otherwise the server was started with its file.
    pub is_own: bool,
    pub is_running: bool,
    /// Why the file as it is now doesn't run, or can't be opened.
    pub problem: Option<String>,
    /// True if it is a mystery whose owner doesn't want to see the solution.
    pub hides_solution: bool,
}

/// A world's file as it is on disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SavedWorld {
    pub world: EditableWorld,
    pub text: String,
    /// Identifies the text. Saving needs the version that the edit began with.
    pub version: String,
    /// The latest first.
    pub earlier: Vec<EarlierVersion>,
    /// What was changed or left out when the world was made, or what saving it has done to people's data.
    pub notes: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EarlierVersion {
    pub number: u32,
    /// `None` for the version that still runs because the file has a problem.
    pub replaced_at: Option<DateTime<Utc>>,
}

/// What a new world is made from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WorldStarter {
    /// Two characters who talk to each other.
    Template,
    /// One character whom people chat with.
    ChatTemplate,
    /// A copy of the world of this name.
    Copy(String),
    /// The files of character cards, each with its name for messages.
    Cards(Vec<(String, Vec<u8>)>),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorldUpload {
    /// A packed world, or a world file that names no other files.
    pub bytes: Vec<u8>,
    /// If it is not given, the name is that of the world with the same uid, or else the one in the file.
    pub name: Option<String>,
    /// If this is `None`, a world that the server has lost replaces its earlier self, and any other becomes a separate
    /// world.
    pub if_taken: Option<IfNameTaken>,
}

/// What becomes of an upload if the server has or had a world of its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IfNameTaken {
    /// It is refused with [`EditorError::Taken`].
    Ask,
    /// It becomes that world's next version, and gets all that is stored for it.
    Replace,
    /// It becomes another world, with a number.
    Beside,
}

/// The world whose name an upload has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TakenWorldName {
    pub name: Slug,
    /// False if the server has only its data, and no file.
    pub is_present: bool,
    /// True if the upload has that world's uid.
    pub is_same: bool,
    /// What the store has for it, as a list in words.
    pub stored_data: String,
    /// What replacing it would do, or why it can't be replaced.
    pub replacing: Result<Vec<EditConsequence>, String>,
}

/// A world in one file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PackedWorld {
    pub zip: Vec<u8>,
    /// Why another server would refuse it as an upload, if it would.
    pub upload_obstacle: Option<String>,
}

/// What a new version of a world does to people's data.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EditConsequence {
    pub message: String,
    pub choice: Option<ConsequenceChoice>,
}

/// How the operator can say that a character or a fact is, or is not, an earlier one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConsequenceChoice {
    /// The words on a button that sets `value` at `pointer`.
    pub label: String,
    /// How to do the same in the text.
    pub advice: String,
    pub pointer: String,
    pub value: String,
}

impl std::fmt::Display for EditConsequence {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.choice {
            Some(choice) => write!(f, "{} ({})", self.message, choice.advice),
            None => f.write_str(&self.message),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewWorld {
    pub starter: WorldStarter,
    /// If it is not given, a free name is derived from the title.
    pub name: Option<String>,
    pub title: Option<String>,
}

/// A change to a world file's text. The string in each variant is the JSON pointer of what is changed.
#[derive(Debug, Clone, PartialEq)]
pub enum FormChange {
    Set(String, Value),
    /// Adds an entry to a list, which is created if it is missing.
    Append(String, Value),
    Remove(String),
}

/// A problem of a world file, with the JSON pointer of the value or table that it concerns.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorldFinding {
    pub problem: FileProblem,
    pub pointer: String,
}

/// A text that has not been saved, and what the check says about it.
#[derive(Debug, Clone, PartialEq)]
pub struct CheckedDraft {
    pub text: String,
    /// The text's tables as JSON; `None` if it is not valid TOML.
    pub document: Option<Value>,
    pub findings: Vec<WorldFinding>,
    /// The warnings, which include the consequences as text.
    pub warnings: Vec<String>,
    pub consequences: Vec<EditConsequence>,
    /// The moves that solve its mystery, if that is proved to be solvable.
    pub solution: Vec<String>,
    /// The cast in the file's order. It is empty if there are findings.
    pub cast: Vec<NameAndSlug>,
}

/// The kind of a file that is added to a world.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WorldAttachment {
    Card,
    Lorebook,
    /// The picture of the character with this slug.
    Picture(Slug),
}

/// A file that was added to a world.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AttachedFile {
    /// What the world file must say to use it. For a picture, that is the directory for `[world] faces`.
    pub path: String,
    /// The name of a card's character.
    pub name: Option<String>,
}

/// A request to hear how a text that has not been saved would sound.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DraftTrial {
    pub text: String,
    /// The character who speaks first, or who answers `lines`. It is drawn if it is not given.
    pub character: Option<String>,
    /// A person's talk with the character. If there is none, the characters talk to each other.
    pub lines: Vec<HistoryLine>,
    pub seed: Option<u64>,
    pub uses_model: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrialLine {
    pub speaker: String,
    pub text: String,
    /// True if a language model should have spoken, but a script did.
    pub is_fallback: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EditorError {
    /// There is no such world, or no such version.
    #[error("{0}")]
    Unknown(String),
    #[error(
        "the file has changed since it was read: read it again, and save your changes with its new version"
    )]
    ChangedMeanwhile,
    #[error(
        "the world's file has been edited since it was drafted, and drafting it again would replace those changes"
    )]
    EditedSinceDraft,
    #[error(
        "this server has or had a world '{}', for which the store has {}: replace it, or put the upload beside it",
        .0.name, .0.stored_data
    )]
    Taken(Box<TakenWorldName>),
    #[error("drafting needs a language model: connect one, or start from the template")]
    NoModel,
    #[error("{}", .0.iter().take(3).map(|finding| finding.problem.to_string()).collect::<Vec<_>>().join("; "))]
    Invalid(Vec<WorldFinding>),
    /// Something in the request can't be used.
    #[error("{0}")]
    Unusable(String),
    /// The request is fine, but the server can't carry it out.
    #[error("{0}")]
    Refused(String),
}

pub type EditorResult<T> = Result<T, EditorError>;

/// Makes worlds and edits their files. Nothing that it is given can make a world read another file of the server, or
/// call another address.
#[async_trait]
pub trait WorldEditor: Send + Sync {
    /// False where roles run apart, because their worlds are named when they start.
    fn can_create(&self) -> bool;

    /// The JSON Schema of a world file.
    fn schema(&self) -> Value;

    async fn list(&self) -> Vec<EditableWorld>;

    /// Writes a new world and opens it.
    async fn create(&self, new: NewWorld) -> EditorResult<SavedWorld>;

    /// Like [`Self::create`], but the upload may take the place of a world that the server has or had.
    async fn upload(&self, upload: WorldUpload) -> EditorResult<SavedWorld>;

    async fn read(&self, name: &str) -> EditorResult<SavedWorld>;

    /// The text of an earlier version.
    async fn earlier(&self, name: &str, number: u32) -> EditorResult<String>;

    /// Applies `changes` to `text` and checks the result. Nothing is stored.
    async fn check(
        &self,
        name: &str,
        text: String,
        changes: Vec<FormChange>,
    ) -> EditorResult<CheckedDraft>;

    /// Replaces the file if it still has this `version`. When this returns, a running world has the new text. The
    /// identities of its new and changed characters and facts are written into the text.
    async fn save(&self, name: &str, text: String, version: String) -> EditorResult<SavedWorld>;

    /// Stores a file beside the world's.
    async fn attach(
        &self,
        name: &str,
        kind: WorldAttachment,
        bytes: Vec<u8>,
    ) -> EditorResult<AttachedFile>;

    /// Reads a file that the world's text may name as a card.
    async fn card_file(&self, name: &str, path: String) -> EditorResult<Vec<u8>>;

    /// Plays a text on a store of its own. The running world is not touched.
    async fn try_out(&self, name: &str, trial: DraftTrial) -> EditorResult<Vec<TrialLine>>;

    /// Packs a world, which may be a bundled one, into one file.
    async fn pack(&self, name: &str) -> EditorResult<PackedWorld>;

    /// Closes a world that was made on the page, and moves its files aside. What was said in it stays in the store.
    async fn remove(&self, name: &str) -> EditorResult<()>;

    fn drafter(&self) -> &dyn WorldDrafter;
}

/// Has a language model draft worlds in the background. A draft has the name of the world that it becomes.
#[async_trait]
pub trait WorldDrafter: Send + Sync {
    /// The draft that these options would begin, with its expected cost. Nothing is stored, and no model is called.
    async fn estimate(&self, options: DraftOptions) -> EditorResult<DraftStatus>;

    async fn begin(&self, options: DraftOptions) -> EditorResult<DraftStatus>;

    async fn list(&self) -> Vec<DraftStatus>;

    async fn status(&self, name: &str) -> EditorResult<DraftStatus>;

    /// Continues a draft, and does these parts again. It is refused if the world's file has been edited since the draft
    /// wrote it, unless `replaces_edits` is set.
    async fn run(
        &self,
        name: &str,
        redo: Vec<String>,
        replaces_edits: bool,
    ) -> EditorResult<DraftStatus>;

    /// Returns when the draft has stopped.
    async fn stop(&self, name: &str) -> EditorResult<DraftStatus>;

    /// Locks or unlocks a part of a draft. A locked part can't be redone.
    async fn lock(&self, name: &str, part: &str, is_locked: bool) -> EditorResult<DraftStatus>;

    /// Stops and deletes a draft. Its world stays.
    async fn discard(&self, name: &str) -> EditorResult<()>;
}
