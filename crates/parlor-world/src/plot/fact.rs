//! Facts about a world, and who knew them first.

use crate::Character;
use chrono::{DateTime, Utc};
use parlor_crisis::CrisisHelp;
use parlor_model::talks::plot::{
    CastCircle, Playthrough, PlaythroughFact, PostedFact, ValueConditions,
};
use parlor_model::text::spelling::shorten;
use parlor_model::{FactId, Slug};
use parlor_ranking::{TermRun, TermSet};
use std::collections::BTreeMap;
use std::sync::OnceLock;

#[derive(Debug, Clone)]
pub struct Fact {
    pub id: FactId,
    /// Its `id` in the world file, if it has one.
    pub name: Option<String>,
    pub text: String,
    pub terms: TermSet,
    pub known_by: CastCircle,
    pub secrecy: FactSecrecy,
    /// When it happened; `None` for a fact of the world file.
    pub at: Option<DateTime<Utc>>,
    /// How a first witness says it without a language model.
    pub says: Option<String>,
    /// The phrases that ask a first witness for it.
    pub asked_by: Vec<TermRun>,
    /// For a lie: the secret that it hides.
    pub covers: Option<FactId>,
    /// What somebody remarks to a person after hearing it as gossip.
    pub gossip: Option<String>,
    /// What suspects in a mystery answer when it is put to them as a note.
    pub replies: BTreeMap<Slug, String>,
    pub question: FactQuestion,
    /// The suspects in a mystery whom it rules out.
    pub clears: CastCircle,
    /// The suspects in a mystery to whom it points.
    pub accuses: CastCircle,
    /// True if a game gives it to its players.
    pub is_found_by_game: bool,
    /// True if it holds only for the players for whom a game has switched it on.
    pub starts_off: bool,
    /// Caches the result of [`Self::language`].
    pub language: OnceLock<Option<String>>,
}

/// The question that a mystery offers for a fact.
#[derive(Debug, Clone, Default)]
pub struct FactQuestion {
    /// `None` if the author has written none, and none can be derived.
    pub text: Option<String>,
    /// False if it was derived from the phrases that ask for the fact.
    pub is_authored: bool,
    /// The facts that a player must know before it is offered.
    pub prerequisites: Vec<FactId>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum FactSecrecy {
    None,
    /// The fact is in the prompt, with an instruction to keep it secret.
    Kept,
    /// The fact is left out of prompts for people who don't meet the condition.
    Until(PersonCondition),
}

/// A condition on a person. All of its parts must hold.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PersonCondition {
    /// The minimum bond that the character must have with them.
    pub trust: Option<f64>,
    pub knows: Vec<FactId>,
    /// Two of the facts in `knows`, which they must put to the character in one line.
    pub contradiction: Option<[FactId; 2]>,
    pub values: ValueConditions,
}

impl Fact {
    pub fn new(id: FactId, text: String, known_by: CastCircle) -> Self {
        Self {
            id,
            name: None,
            terms: TermSet::of_subjects(&text),
            text,
            known_by,
            secrecy: FactSecrecy::None,
            at: None,
            says: None,
            asked_by: Vec::new(),
            covers: None,
            gossip: None,
            replies: BTreeMap::new(),
            question: FactQuestion::default(),
            clears: CastCircle::default(),
            accuses: CastCircle::default(),
            is_found_by_game: false,
            starts_off: false,
            language: OnceLock::new(),
        }
    }

    /// The tag of the text's language, if it is recognisable. It is detected only once, because detection is slow and
    /// every reply is compared with dozens of facts.
    pub fn language(&self, phrases: &CrisisHelp) -> Option<&str> {
        self.language
            .get_or_init(|| {
                phrases
                    .language_of(&[&self.text])
                    .map(|language| language.tag.clone())
            })
            .as_deref()
    }

    /// Returns `None` if it has no text of its own. A fact that the world has too keeps its rules and its witnesses.
    pub fn of_playthrough(added: &PlaythroughFact, in_world: Option<&Self>) -> Option<Self> {
        let text = added.text.clone()?;
        if let Some(fact) = in_world {
            return Some(Self {
                terms: TermSet::of_subjects(&text),
                text,
                ..fact.clone()
            });
        }

        let mut fact = Self::new(added.id, text, added.known_by.clone());
        fact.at = Some(added.at);
        if added.secret {
            fact.secrecy = FactSecrecy::Kept;
        }
        Some(fact)
    }

    /// False while the fact is switched off for this player.
    pub fn is_on_in(&self, playthrough: &Playthrough) -> bool {
        playthrough
            .switched
            .get(&self.id)
            .copied()
            .unwrap_or(!self.starts_off)
    }

    pub fn is_secret(&self) -> bool {
        self.secrecy != FactSecrecy::None
    }

    /// True if the character is a first witness. A character that a person created never witnesses
    /// a secret, because that person writes its instructions.
    pub fn is_witnessed_by(&self, character: &Character) -> bool {
        character.is_in(&self.known_by) && (character.owner.is_none() || !self.is_secret())
    }

    /// True for a secret, and for a lie that covers one.
    pub fn is_guarded(&self) -> bool {
        self.is_secret() || self.covers.is_some()
    }

    /// True if it says whom it clears or accuses.
    pub fn names_suspects(&self) -> bool {
        !self.clears.0.is_empty() || !self.accuses.0.is_empty()
    }

    /// The bond that a character must have with a person before telling them this fact.
    pub fn trust_needed(&self) -> Option<f64> {
        match &self.secrecy {
            FactSecrecy::Until(condition) => condition.trust,
            FactSecrecy::None | FactSecrecy::Kept => None,
        }
    }

    /// The two notes that open this secret when they are put to a suspect together.
    pub fn contradiction(&self) -> Option<[FactId; 2]> {
        match &self.secrecy {
            FactSecrecy::Until(condition) => condition.contradiction,
            FactSecrecy::None | FactSecrecy::Kept => None,
        }
    }

    /// True for a secret whose condition reads a value.
    pub fn needs_values(&self) -> bool {
        matches!(&self.secrecy, FactSecrecy::Until(condition) if !condition.values.0.is_empty())
    }

    /// The id by which programs know it: the one in the world file, or else its UUID.
    pub fn public_id(&self) -> String {
        self.name.clone().unwrap_or_else(|| self.id.to_string())
    }

    /// How a message to its author refers to it: by its id, or else by its first words.
    pub fn label(&self) -> String {
        format!("'{}'", shorten(self.name.as_ref().unwrap_or(&self.text)))
    }

    /// The facts that a person must know before they are told this one.
    pub fn prerequisites(&self) -> &[FactId] {
        match &self.secrecy {
            FactSecrecy::Until(condition) => &condition.knows,
            FactSecrecy::None | FactSecrecy::Kept => &[],
        }
    }
}

impl From<PostedFact> for Fact {
    fn from(posted: PostedFact) -> Self {
        Self {
            secrecy: if posted.secret {
                FactSecrecy::Kept
            } else {
                FactSecrecy::None
            },
            at: Some(posted.at),
            ..Self::new(posted.id, posted.text, posted.known_by)
        }
    }
}
