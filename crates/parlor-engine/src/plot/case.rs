//! What one person has found out in a world, and who else has heard it meanwhile.

use chrono::{DateTime, Utc};
use parlor_model::talks::plot::{CaseLine, Playthrough};
use parlor_model::{ConversationId, FactId, Slug};
use std::collections::{HashMap, HashSet};

/// An occasion on which the person heard or told a fact, or was given it by the game.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FactHearing {
    /// `None` if the game gave it.
    pub talk: Option<ConversationId>,
    pub at: DateTime<Utc>,
    /// The character who told it, or `None` if a person or the game did.
    pub by: Option<Slug>,
    /// The other characters who heard it.
    pub other_hearers: Vec<Slug>,
    /// The absent character to whom the teller has passed the fact on.
    pub gossip_to: Option<Slug>,
}

#[derive(Debug, Clone, Default)]
pub struct PlayerCase {
    /// In the order in which they were learned.
    learned: Vec<FactId>,
    hearings: HashMap<FactId, Vec<FactHearing>>,
    accused: Option<Slug>,
    evidence: Vec<FactId>,
}

impl PlayerCase {
    /// Builds the case from the lines that the person heard. A line and its copies count once.
    pub fn of(mut lines: Vec<CaseLine>) -> Self {
        lines.retain(|case_line| case_line.line.audience.contains(&case_line.seat));
        lines.sort_by_key(|case_line| (case_line.line.at, case_line.line.order, case_line.talk));

        let mut case = Self::default();
        let mut seen = HashSet::new();
        for CaseLine { talk, line, .. } in &lines {
            // Only the first accusation counts.
            if case.accused.is_none() {
                case.accused = line.changes.plot.accused().cloned();
                case.evidence = line.changes.plot.evidence().unwrap_or_default().to_vec();
            }
            for telling in line.changes.plot.tellings() {
                if !seen.insert((line.id, line.at, telling.fact)) {
                    continue;
                }
                if !case.knows(telling.fact) {
                    case.learned.push(telling.fact);
                }

                let hearers = telling
                    .before
                    .iter()
                    .filter(|(seat, _)| line.audience.contains(seat));
                case.hearings
                    .entry(telling.fact)
                    .or_default()
                    .push(FactHearing {
                        talk: Some(*talk),
                        at: line.at,
                        by: telling.by.clone(),
                        other_hearers: hearers.map(|(_, slug)| slug.clone()).collect(),
                        gossip_to: telling.gossip_to.clone(),
                    });
            }
        }
        case
    }

    /// Like [`Self::of`], but with the facts that the game has given, and without the lines that the player has abandoned.
    pub fn in_playthrough(mut lines: Vec<CaseLine>, playthrough: &Playthrough) -> Self {
        lines.retain(|case_line| !playthrough.has_abandoned(case_line.line.at));
        let mut case = Self::of(lines);

        for fact in &playthrough.facts {
            let Some(at) = fact.given_at else { continue };
            if !case.knows(fact.id) {
                case.learned.push(fact.id);
            }
            let hearings = case.hearings.entry(fact.id).or_default();
            let position = hearings.partition_point(|earlier| earlier.at <= at);
            let given = FactHearing {
                talk: None,
                at,
                by: None,
                other_hearers: Vec::new(),
                gossip_to: None,
            };
            hearings.insert(position, given);
        }

        // The given facts were appended, so restore the order by each fact's first hearing.
        case.learned.sort_by_key(|fact| case.hearings[fact][0].at);
        case
    }

    /// Records that a simulated player has heard a fact.
    pub(super) fn hear(&mut self, fact: FactId, by: Option<&Slug>) {
        if !self.knows(fact) {
            self.learned.push(fact);
        }
        self.hearings.entry(fact).or_default().push(FactHearing {
            talk: None,
            at: DateTime::UNIX_EPOCH,
            by: by.cloned(),
            other_hearers: Vec::new(),
            gossip_to: None,
        });
    }

    /// Oldest first.
    pub fn learned(&self) -> &[FactId] {
        &self.learned
    }

    pub fn knows(&self, fact: FactId) -> bool {
        self.hearings.contains_key(&fact)
    }

    /// Oldest first.
    pub fn hearings(&self, fact: FactId) -> &[FactHearing] {
        self.hearings.get(&fact).map_or(&[], Vec::as_slice)
    }

    /// The hearing by which a character got to know a fact.
    pub fn source_for(&self, character: &Slug, fact: FactId) -> Option<&FactHearing> {
        self.hearings(fact).iter().find(|hearing| {
            hearing.other_hearers.contains(character)
                || hearing.gossip_to.as_ref() == Some(character)
        })
    }

    /// The notes that their first accusation has named.
    pub fn evidence(&self) -> &[FactId] {
        &self.evidence
    }

    /// Whom the person accused first.
    pub fn accused(&self) -> Option<&Slug> {
        self.accused.as_ref()
    }
}
