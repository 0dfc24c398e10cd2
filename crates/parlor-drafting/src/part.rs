//! The parts of a draft. Each is filled in by one call, and can be redone or locked.

use crate::brief::DraftBrief;
use crate::device::GuiltElement;
use crate::phrasebook::DraftPattern;
use crate::story;
use std::fmt;

/// The numbers count from 0, and are shown counting from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DraftPart {
    /// The language of a text that is too short to tell.
    Language,
    /// The summary of one passage of a long story.
    Story(usize),
    Setting,
    Crime,
    Cast,
    Person(usize),
    /// What the characters of an ordinary world ask each other, and its news.
    Topics,
    Talk(usize),
    /// What everybody knows about the victim, the scene and the means.
    Scene,
    /// What a suspect says when they are questioned.
    Suspect(usize),
    /// What the devices need, for motive, means or opportunity.
    Clues(usize),
    Places,
    Things,
    Motives,
    Secret(usize),
    Truth,
    /// The translation of some phrases, for a language that has no phrasebook.
    Phrases(usize),
}

impl DraftPart {
    /// The parts of a draft. Each comes after those that it builds on. `translations` is the number of batches of stock
    /// phrases to translate.
    pub(crate) fn all(brief: &DraftBrief, pattern: DraftPattern, translations: usize) -> Vec<Self> {
        let cast = 0..brief.cast_size;
        let mut parts = Vec::from_iter(brief.asks_language.then_some(Self::Language));
        parts.extend((0..story::passages(&brief.source).len()).map(Self::Story));
        parts.push(Self::Setting);
        parts.extend(brief.is_mystery.then_some(Self::Crime));
        parts.push(Self::Cast);
        parts.extend(cast.clone().map(Self::Person));

        match pattern {
            DraftPattern::World => {
                parts.push(Self::Topics);
                parts.extend(cast.clone().map(Self::Talk));
                parts.extend(cast.map(Self::Secret));
            }
            DraftPattern::Devices => {
                parts.extend([Self::Scene, Self::Places, Self::Motives]);
                parts.extend(cast.map(Self::Suspect));
                parts.extend((0..GuiltElement::ALL.len()).map(Self::Clues));
            }
            DraftPattern::Rings => {
                parts.extend([Self::Places, Self::Things, Self::Motives]);
                parts.extend(cast.map(Self::Secret));
            }
        }
        parts.extend(brief.is_mystery.then_some(Self::Truth));

        parts.extend((0..translations).map(Self::Phrases));
        parts
    }

    /// True if this part uses the words of another, directly or not, so that it no longer fits when that one changes.
    pub(crate) fn builds_on(self, other: Self) -> bool {
        use DraftPart::{
            Cast, Crime, Motives, Person, Phrases, Secret, Setting, Story, Talk, Things, Topics,
            Truth,
        };
        match (self, other) {
            (Self::Language, _) => false,
            (_, Self::Language) => true,
            (Story(_) | Phrases(_), _) => false,
            (_, Story(_)) => true,
            (_, Setting) => self != Setting,
            (_, Crime) => !matches!(self, Setting | Crime | Things),
            (Person(_) | Talk(_) | Motives | Secret(_) | Truth, Cast) => true,
            (Self::Suspect(_), Cast | Motives) | (Self::Clues(_), Cast | Self::Scene) => true,
            (Talk(_), Topics) | (Truth, Motives) => true,
            _ => false,
        }
    }

    /// True if somebody who wants to play the mystery may read it.
    pub(crate) fn is_public(self) -> bool {
        matches!(
            self,
            Self::Language | Self::Setting | Self::Crime | Self::Cast | Self::Person(_)
        )
    }

    /// The number of the character that it is about.
    pub(crate) fn character(self) -> Option<usize> {
        match self {
            Self::Person(number)
            | Self::Talk(number)
            | Self::Secret(number)
            | Self::Suspect(number) => Some(number),
            _ => None,
        }
    }

    /// What it holds, for people.
    pub(crate) fn about(self) -> &'static str {
        match self {
            Self::Language => "the language",
            Self::Story(_) => "a passage of the story",
            Self::Setting => "the title and the place",
            Self::Crime => "the crime",
            Self::Cast => "the names and jobs",
            Self::Person(_) => "the character",
            Self::Topics => "the news and the small talk",
            Self::Talk(_) => "the lines",
            Self::Scene => "the victim and the scene",
            Self::Suspect(_) => "the answers",
            Self::Clues(0) => "the clues about motives",
            Self::Clues(1) => "the clues about the means",
            Self::Clues(_) => "the clues about alibis",
            Self::Places => "the places",
            Self::Things => "the clues",
            Self::Motives => "the motives",
            Self::Secret(_) => "the secret",
            Self::Truth => "the solution",
            Self::Phrases(_) => "a translation of stock phrases",
        }
    }
}

impl fmt::Display for DraftPart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Story(number) => write!(f, "story-{}", number + 1),
            Self::Language => f.write_str("language"),
            Self::Setting => f.write_str("setting"),
            Self::Crime => f.write_str("crime"),
            Self::Cast => f.write_str("cast"),
            Self::Person(number) => write!(f, "person-{}", number + 1),
            Self::Topics => f.write_str("topics"),
            Self::Talk(number) => write!(f, "talk-{}", number + 1),
            Self::Scene => f.write_str("scene"),
            Self::Suspect(number) => write!(f, "suspect-{}", number + 1),
            Self::Clues(number) => write!(f, "clues-{}", number + 1),
            Self::Places => f.write_str("places"),
            Self::Things => f.write_str("things"),
            Self::Motives => f.write_str("motives"),
            Self::Secret(number) => write!(f, "secret-{}", number + 1),
            Self::Truth => f.write_str("truth"),
            Self::Phrases(number) => write!(f, "phrases-{}", number + 1),
        }
    }
}
