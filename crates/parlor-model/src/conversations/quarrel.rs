//! Quarrels between characters, and their causes.

use crate::conversations::conversation::Message;
use crate::text::name::Name;
use std::sync::Arc;

/// One character's resentment of something that another has said or done to them.
#[derive(Debug, Clone, PartialEq)]
pub struct Grudge {
    /// Who was wronged (display name).
    pub holder: Name,
    /// Who is to blame, and will apologise (display name).
    pub offender: Name,
    /// The line that began it: the offender's insult, or the holder's accusation.
    pub cause: Arc<Message>,
    /// The latest line that added to it, which may be the first.
    pub latest: Arc<Message>,
}

impl Grudge {
    /// True if `name` holds the grudge or has caused it.
    pub fn involves(&self, name: &str) -> bool {
        self.holder == name || self.offender == name
    }

    /// True if it began with the holder's own words.
    pub fn began_with_accusation(&self) -> bool {
        self.cause.from == self.holder
    }
}

/// The latest quarrel between two characters.
#[derive(Debug, Clone, PartialEq)]
pub struct Quarrel {
    /// One grudge, or two if each has wronged the other. The older comes first.
    pub grudges: Vec<Grudge>,
    /// The line with which they made up. `None` while the quarrel lasts.
    pub apology: Option<Arc<Message>>,
}

/// What a line does about a quarrel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QuarrelTurn {
    /// The speaker loses their temper over something that the addressee has done, which begins a quarrel.
    Start,
    /// The speaker confronts the addressee with an insult from an earlier conversation.
    Reproach,
    /// The speaker reminds the addressee of what they accused them of in an earlier conversation.
    Remind,
    /// The speaker is cold to the addressee.
    Sulk,
    /// The speaker notices that the addressee holds a grudge against them, and doesn't apologise yet.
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
    pub fn grudge_against(&self, other: &str) -> Option<&Grudge> {
        self.grudges.iter().find(|grudge| grudge.offender == other)
    }
}
