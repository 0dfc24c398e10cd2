//! A person's case as JSON. Until they have accused somebody, it holds only what they were told.

use crate::api::topics::CharacterTopics;
use crate::described::{IntoParams, ToSchema};
use chrono::{DateTime, Utc};
use parlor_engine::plot::{FactHearing, PlayerCase};
use parlor_model::{FactId, Slug};
use parlor_talks::CaseLeads;
use parlor_world::World;
use parlor_world::plot::{Fact, Mystery};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use uuid::Uuid;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct CaseQuery {
    /// The chat or room to which `topics` and `accusing` refer. Default: your latest.
    pub(super) talk: Option<Uuid>,
}

/// Whom you accuse.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"character": "the-butler"}))]
pub(crate) struct Accusation {
    /// Slug or name.
    pub(super) character: String,
    /// The `id` of one of your notes for each question in the mystery's `evidence`, in their order.
    #[serde(default)]
    pub(super) evidence: Vec<String>,
}

/// What you have found out in a world.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CaseShape {
    /// In the order in which you learned them.
    facts: Vec<LearnedFact>,
    /// Null until you have accused somebody.
    #[schema(required = true)]
    verdict: Option<CaseVerdict>,
    /// In a mystery, what you can ask each suspect. Empty in other worlds, and during a stretch of care.
    topics: Vec<CharacterTopics>,
    /// Null unless your latest line accuses somebody while your case is open.
    #[schema(required = true)]
    accusing: Option<TypedAccusation>,
}

/// An accusation that you have said, but not made. To make it, use `POST /me/cases/{world}/accusation`.
#[derive(Debug, Serialize, ToSchema)]
struct TypedAccusation {
    /// The id of your line.
    line: Uuid,
    /// The slug of the suspect whom it accuses.
    character: String,
    /// Their name.
    name: String,
}

/// A fact that you were told.
#[derive(Debug, Serialize, ToSchema)]
struct LearnedFact {
    /// Its `id` in the world file, or else its UUID.
    id: String,
    /// The words.
    text: String,
    /// It was a secret.
    secret: bool,
    /// It was a lie, and you have heard the truth since.
    exposed: bool,
    /// Name of the character who told you; null for a person or the game.
    #[schema(required = true)]
    from: Option<String>,
    /// The chat or room; null if the game gave it to you.
    #[schema(required = true)]
    talk: Option<Uuid>,
    /// When.
    at: DateTime<Utc>,
}

/// The end of a case.
#[derive(Debug, Serialize, ToSchema)]
struct CaseVerdict {
    /// Name of whom you accused.
    accused: String,
    /// Name of who did it.
    culprit: String,
    /// They are the same, and all your evidence holds.
    solved: bool,
    /// Empty unless the mystery asks for evidence.
    evidence: Vec<JudgedEvidence>,
    /// What really happened.
    truth: String,
    /// What the culprit has to say to it; omitted if the mystery has no such line.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    last_words: Option<String>,
    /// All secrets of the world file.
    secrets: Vec<SecretTrail>,
}

/// Your answer to one question of the accusation.
#[derive(Debug, Serialize, ToSchema)]
struct JudgedEvidence {
    /// The question.
    question: String,
    /// The words of the note that you named; null if it has been withdrawn.
    #[schema(required = true)]
    named: Option<String>,
    /// True if that note answers it.
    holds: bool,
    /// The words of the notes that answer it.
    answers: Vec<String>,
}

/// How a secret travelled in your case.
#[derive(Debug, Serialize, ToSchema)]
struct SecretTrail {
    /// The words.
    text: String,
    /// Names of its first witnesses.
    known_by: Vec<String>,
    /// Oldest first; empty if you never heard it.
    told: Vec<SecretTelling>,
}

/// A secret was told while you were there.
#[derive(Debug, Serialize, ToSchema)]
struct SecretTelling {
    /// Name of the character who told it; null for a person or the game.
    #[schema(required = true)]
    by: Option<String>,
    /// Names of the other characters who heard it.
    before: Vec<String>,
    /// When.
    at: DateTime<Utc>,
}

impl CaseShape {
    /// `facts` has those that the person has learned, and that are not withdrawn.
    pub(super) fn of(
        world: &World,
        facts: &HashMap<FactId, Fact>,
        case: &PlayerCase,
        leads: CaseLeads,
    ) -> Self {
        let learned = case
            .learned()
            .iter()
            .filter_map(|id| {
                let fact = facts.get(id)?;
                let first_hearing = case.hearings(*id).first()?;
                Some(LearnedFact {
                    id: fact.public_id(),
                    text: fact.text.clone(),
                    secret: fact.is_secret(),
                    exposed: fact.covers.is_some_and(|secret| case.knows(secret)),
                    from: first_hearing.by.as_ref().map(|slug| name_of(world, slug)),
                    talk: first_hearing.talk.map(|talk| talk.0),
                    at: first_hearing.at,
                })
            })
            .collect();

        let topics = CharacterTopics::all(world, leads.topics);
        let accusing = leads.accusing.map(|(line, slug)| TypedAccusation {
            line: line.0,
            character: address_of(world, &slug),
            name: name_of(world, &slug),
        });

        let closed_case = world.plot.mystery.as_ref().zip(case.accused());
        Self {
            facts: learned,
            verdict: closed_case
                .map(|(mystery, accused)| CaseVerdict::of(world, mystery, accused, case, facts)),
            topics,
            accusing,
        }
    }
}

impl CaseVerdict {
    /// The outcome of an accusation, which reveals the truth and every secret. `notes` has the facts that the person
    /// has learned.
    fn of(
        world: &World,
        mystery: &Mystery,
        accused: &Slug,
        case: &PlayerCase,
        notes: &HashMap<FactId, Fact>,
    ) -> Self {
        let secrets = world
            .plot
            .facts
            .all()
            .filter(|fact| fact.is_secret())
            .map(|fact| {
                let witnesses = world
                    .public_cast()
                    .filter(|character| fact.is_witnessed_by(character));
                SecretTrail {
                    text: fact.text.clone(),
                    known_by: witnesses
                        .map(|character| character.name.to_string())
                        .collect(),
                    told: case
                        .hearings(fact.id)
                        .iter()
                        .map(|hearing| SecretTelling::of(hearing, world))
                        .collect(),
                }
            });

        let evidence: Vec<_> = mystery
            .evidence
            .iter()
            .zip(case.evidence())
            .map(|(required, named_note)| JudgedEvidence {
                question: required.question.clone(),
                named: notes.get(named_note).map(|note| note.text.clone()),
                holds: required.is_answered_by(*named_note),
                answers: required
                    .notes
                    .iter()
                    .filter_map(|id| Some(world.plot.facts.get(*id)?.text.clone()))
                    .collect(),
            })
            .collect();

        Self {
            accused: name_of(world, accused),
            culprit: name_of(world, &mystery.culprit),
            solved: case.is_solved(mystery),
            evidence,
            truth: mystery.truth.clone(),
            last_words: mystery.last_words.clone(),
            secrets: secrets.collect(),
        }
    }
}

impl SecretTelling {
    fn of(hearing: &FactHearing, world: &World) -> Self {
        Self {
            by: hearing.by.as_ref().map(|slug| name_of(world, slug)),
            before: hearing
                .other_hearers
                .iter()
                .map(|slug| name_of(world, slug))
                .collect(),
            at: hearing.at,
        }
    }
}

fn name_of(world: &World, slug: &Slug) -> String {
    world
        .character(slug)
        .map_or_else(|| slug.to_string(), |character| character.name.to_string())
}

fn address_of(world: &World, slug: &Slug) -> String {
    world
        .character(slug)
        .map_or(slug, |character| character.address())
        .to_string()
}
