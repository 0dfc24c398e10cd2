//! The facts that a speaker knows and the actions that they can take.

use crate::plot::{ReactionKind, WorldAction};
use chrono::{DateTime, Utc};
use parlor_model::Name;
use parlor_model::generation::client::ToolCall;
use parlor_model::talks::plot::{BrokenBound, ValueMap, ValueRules};
use std::sync::Arc;

/// The plot's part of a prompt. It never contains a secret that a listener may not be told yet.
#[derive(Debug, Clone, Default)]
pub struct PromptPlot {
    /// Most important first; a prompt takes as many as it has space for.
    pub facts: Vec<PromptFact>,
    /// True if secrets that a listener may not be told yet have been left out.
    pub omits_secrets: bool,
    /// True if `facts` has all that the speaker may use of the world file's facts, and not a selection for this line.
    pub has_all_authored: bool,
    pub values: PromptValues,
    pub actions: Vec<Arc<WorldAction>>,
    /// The actions that would be open if they didn't break a bound.
    pub barred_actions: Vec<(Arc<WorldAction>, BrokenBound)>,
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

/// The values of the person who is answered.
#[derive(Debug, Clone, Default)]
pub struct PromptValues {
    pub player: Option<Name>,
    /// Those that the speaker knows. No others may be shown to a model.
    pub known: ValueMap,
    /// All of them, against which the speaker's actions are checked.
    pub all: ValueMap,
    pub rules: ValueRules,
}

impl PromptValues {
    /// What the speaker is told about a bound that an action would break.
    pub fn explain(&self, broken: &BrokenBound) -> String {
        if self.known.contains_key(&broken.name) {
            broken.reason.clone()
        } else {
            "it is not possible now".to_owned()
        }
    }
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
    /// When it happened; `None` for a fact of the world file.
    pub at: Option<DateTime<Utc>>,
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
    KeptSecret,
    /// A secret that may be told to everybody who is listening.
    Admissible,
}
