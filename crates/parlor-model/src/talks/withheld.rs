//! Why a line that people can read is left out of the characters' prompts.

use serde::Serialize;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum WithheldReason {
    /// It is an answer that drew on words which were taken back. Whoever may edit it can restore it.
    TakenBack,
    /// The reader has removed or corrected it in their notebook, and can restore it.
    Removed,
    /// It was hidden in the file that it was imported from. The person who imported it can restore it.
    Hidden,
    /// The content filter of the model's provider has rejected it. Its author can restore or edit it.
    Filtered,
    /// The reader has had the character forget everything since it was said.
    Cleared,
    /// Another person has had the character forget it.
    Forgotten,
    /// The reader has loaded a save from before it was said.
    Rewound,
    /// It has raised an alarm in a story, or answers such a line. It stays in the prompts for as long as it is among the
    /// latest lines, but is left out of the story's summary.
    Alarm,
    /// Somebody in the room missed it, and it is private or may draw on something private. Whoever may edit it can share it.
    Private,
}
