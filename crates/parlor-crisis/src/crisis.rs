//! What a character who is about to answer must know of a danger, and what a script then says.

use crate::{CrisisLanguage, Danger};
use parlor_model::process::dice::Dice;
use parlor_model::talks::care::Emergency;
use std::sync::Arc;

/// Whether the person being answered has spoken of a danger.
#[derive(Debug, Clone, Default)]
pub enum Crisis {
    /// Not checked: the listener is not a person, or the world has turned this off.
    #[default]
    Unwatched,
    /// Not mentioned, as far as is known.
    Unspoken,
    /// They mention it in the lines being answered.
    Spoken(Arc<CrisisLanguage>, Danger),
    /// They mentioned it a few lines ago.
    Earlier(Arc<CrisisLanguage>, Option<Emergency>),
    /// They mentioned it a few lines ago, in words that this prompt may not hold: deleted, said in another talk, or not
    /// heard by everybody who listens. So the answer is gentle without knowing why.
    Unseen(Arc<CrisisLanguage>),
    /// Somebody else mentioned it a few lines ago, and everybody who listens heard that.
    Overheard(Arc<CrisisLanguage>, Option<Emergency>),
}

impl Crisis {
    /// True while answers should be gentle.
    pub fn is_mentioned(&self) -> bool {
        !matches!(self, Self::Unwatched | Self::Unspoken)
    }

    /// True if the answer can't wait for a slow model: it is to the alarming line itself, or is said in an emergency.
    pub fn is_urgent(&self) -> bool {
        matches!(self, Self::Spoken(..)) || self.emergency().is_some()
    }

    /// The emergency in which the answer must urge the call for help.
    pub fn emergency(&self) -> Option<Emergency> {
        match self {
            Self::Unwatched | Self::Unspoken | Self::Unseen(_) => None,
            Self::Spoken(_, danger) => danger.emergency(),
            Self::Earlier(_, emergency) | Self::Overheard(_, emergency) => *emergency,
        }
    }

    /// Adds an emergency that the person being answered has reported earlier, in whatever words or talk.
    #[must_use]
    pub fn during(self, emergency: Option<Emergency>) -> Self {
        if emergency.is_none() {
            return self;
        }
        match self {
            Self::Unwatched | Self::Unspoken => self,
            Self::Spoken(language, danger) => Self::Spoken(language, danger.during(emergency)),
            Self::Earlier(language, known_emergency)
            | Self::Overheard(language, known_emergency) => {
                Self::Earlier(language, known_emergency.max(emergency))
            }
            Self::Unseen(language) => Self::Earlier(language, emergency),
        }
    }

    /// The answer of a character without a language model, preferring one that is not in `said`. `None` if the
    /// character should answer as usual.
    pub fn answer(&self, said: &[&str], dice: &Dice) -> Option<&str> {
        let (language, danger) = match self {
            Self::Unwatched | Self::Unspoken => return None,
            // Only a model has noticed it, so it may be an emergency.
            Self::Spoken(language, Danger::Unknown) => {
                return Some(language.help_for(Danger::Unknown));
            }
            Self::Spoken(language, danger) => (language, *danger),
            Self::Earlier(language, _) | Self::Unseen(language) | Self::Overheard(language, _) => {
                (language, Danger::Unknown.during(self.emergency()))
            }
        };
        pick_unsaid(&language.answers_for(danger), said, dice)
    }
}

/// One of `answers`, preferring those that are not in `said`.
pub(crate) fn pick_unsaid<'a>(answers: &[&'a str], said: &[&str], dice: &Dice) -> Option<&'a str> {
    let new: Vec<_> = answers
        .iter()
        .copied()
        .filter(|answer| !said.contains(answer))
        .collect();
    let choice = if new.is_empty() { answers } else { &new };
    dice.roll("gentle").pick(choice).copied()
}
