//! Why an accusation doesn't count.

/// Each message names its remedy.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AccusationRefusal {
    #[error("there is nobody to accuse here: the world file has no [mystery]")]
    NoMystery,
    #[error("you have {notes} of the {notes_min} notes that an accusation needs: ask more")]
    TooFewNotes { notes: usize, notes_min: usize },
    #[error("'character' must be the slug or name of a suspect")]
    NoSuspect,
    #[error("this mystery asks for no evidence: leave it out")]
    UnaskedEvidence,
    #[error("'evidence' must list the id of one note for each of these questions: {0}")]
    MissingEvidence(String),
    /// A fact that the player lacks is refused like one that doesn't exist.
    #[error("'evidence' names a note that you don't have: use the ids of the facts in your case")]
    UnknownNote,
    #[error("you have not talked with {0} yet: question them first")]
    NotQuestioned(String),
}
