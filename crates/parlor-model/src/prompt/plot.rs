//! The facts that a speaker has in mind, and what they can do.

use crate::client::ToolCall;
use crate::world::plot::WorldAction;
use std::sync::Arc;

/// It holds nothing of a secret that a listener may not be told yet.
#[derive(Debug, Clone, Default)]
pub struct PromptPlot {
    /// Most important first; a prompt takes as many as it has room for.
    pub facts: Vec<PromptFact>,
    /// There are such secrets.
    pub hides_more: bool,
    pub actions: Vec<Arc<WorldAction>>,
    /// What the speaker has to say first, about gossip that has reached them.
    pub remark: Option<String>,
    /// What a script says in place of its own line, and what it does.
    pub scripted_words: Option<String>,
    pub scripted_call: Option<ToolCall>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptFact {
    pub text: String,
    pub kind: PromptFactKind,
    /// The latest line asks for it.
    pub is_asked: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PromptFactKind {
    Witnessed,
    /// From somebody else.
    Hearsay,
    /// Narration of this talk.
    HappenedHere,
    /// A secret to keep.
    Kept,
    /// A secret that all who listen may be told.
    Admissible,
}
