//! Quarrels between characters: who is cross with whom, and why.

use crate::conversation::Message;
use crate::name::Name;
use std::sync::Arc;

/// Sentences that always begin a quarrel. A model that is to lose its temper is asked to use one, because most of the
/// insults that it invents are not recognised.
pub const OUTBURSTS: [&str; 5] = [
    "How dare you!",
    "Shame on you!",
    "I've had enough of you!",
    "I'm so mad at you!",
    "Who do you think you are?",
];

/// One character's resentment of something that another has said to them.
#[derive(Debug, Clone, PartialEq)]
pub struct Grudge {
    /// Who was insulted (display name).
    pub holder: Name,
    /// The first insult. The grudge is held against its speaker.
    pub insult: Arc<Message>,
    /// The latest insult by the same speaker, which may be the first.
    pub latest: Arc<Message>,
}

impl Grudge {
    pub fn against(&self) -> &Name {
        &self.insult.from
    }

    /// True if `name` holds the grudge or has caused it.
    pub fn involves(&self, name: &str) -> bool {
        self.holder == name || self.insult.from == name
    }
}

/// The latest quarrel between two characters.
#[derive(Debug, Clone, PartialEq)]
pub struct Quarrel {
    /// One grudge, or two if each has insulted the other. The older comes first.
    pub grudges: Vec<Grudge>,
    /// The line with which they made up. `None` while the quarrel lasts.
    pub apology: Option<Arc<Message>>,
}

/// What a line does about a quarrel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QuarrelTurn {
    /// The speaker loses their temper, which begins a quarrel.
    Start,
    /// The speaker confronts the addressee with an insult from an earlier conversation.
    Reproach,
    /// The speaker is cold to the addressee.
    Sulk,
    /// The speaker notices that the addressee is cross with them, and doesn't apologise yet.
    Guilt,
    Apologise,
    /// The speaker accepts the apology that they have just heard.
    Forgive,
    /// The speaker tells a third character with whom they are cross.
    Complain,
}

/// The quarrels of a prompt's speaker.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PromptQuarrels {
    /// The grudges that the speaker holds or has caused. The one that `turn` is about comes first.
    pub grudges: Vec<Grudge>,
    pub turn: Option<QuarrelTurn>,
}

impl PromptQuarrels {
    /// The speaker's grudge against another character (display name).
    pub fn against(&self, other: &str) -> Option<&Grudge> {
        self.grudges.iter().find(|grudge| grudge.against() == other)
    }
}
