//! The facts that a speaker knows and the actions that they can take.

use crate::plot::{ReactionKind, WorldAction};
use parlor_model::generation::client::ToolCall;
use std::sync::Arc;

/// The plot's part of a prompt. It never contains a secret that a listener may not be told yet.
#[derive(Debug, Clone, Default)]
pub struct PromptPlot {
    /// Most important first; a prompt takes as many as it has room for.
    pub facts: Vec<PromptFact>,
    /// True if such secrets have been left out.
    pub hides_more: bool,
    pub actions: Vec<Arc<WorldAction>>,
    /// The event that the speaker is to react to.
    pub event: Option<String>,
    /// What the speaker has to say first, about gossip that has reached them.
    pub remark: Option<String>,
    /// What a script says in place of its own line, and what it does.
    pub scripted_words: Option<String>,
    pub scripted_call: Option<ToolCall>,
    /// In a mystery: how the speaker answers a line that gets no new fact.
    pub reaction: Option<PromptReaction>,
    /// In a mystery: true if the player has made a move that must get the fact that is asked for.
    pub owes_fact: bool,
}

#[derive(Debug, Clone)]
pub struct PromptReaction {
    pub kind: ReactionKind,
    /// The author's own words for this suspect and this note.
    pub reply: Option<String>,
    /// The key of the world's answers from which a script takes its words, if there are any.
    pub answers: Option<&'static str>,
    /// The name of the other suspect whom the line accuses.
    pub other: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptFact {
    pub text: String,
    pub kind: PromptFactKind,
    /// True if the latest line asks about it.
    pub is_asked: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PromptFactKind {
    Witnessed,
    /// Heard from somebody else.
    Hearsay,
    /// Narration of this talk.
    HappenedHere,
    /// An action that the speaker has taken in this talk.
    OwnDeed,
    /// A secret to keep.
    Kept,
    /// A secret that may be told to everybody who is listening.
    Admissible,
}
