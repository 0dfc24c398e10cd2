//! What a game has added to one player's playthrough of a world. The rest of a playthrough is the player's talks there,
//! and what characters remember of them.

use crate::talks::plot::{CastCircle, PlayerValues, PostedFact};
use crate::talks::story_date::DateChange;
use crate::{FactId, Slug};
use chrono::{DateTime, TimeDelta, Utc};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The maximum number of events and given facts in one playthrough.
pub const PLAYTHROUGH_FACTS_MAX: usize = 1_000;
/// Beyond this many changes of the date, the oldest are dropped.
const DATE_CHANGES_MAX: usize = 1_000;
/// Beyond this many abandoned spans, the two oldest are joined.
const ABANDONED_SPANS_MAX: usize = 200;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Playthrough {
    /// Oldest first.
    pub facts: Vec<PlaythroughFact>,
    /// Oldest first.
    pub dates: Vec<DateChange>,
    /// The times that the player has gone back on by loading a save, oldest first. Their own talks from these times are
    /// deleted. Rooms with other people can't be, so what was said there is ignored instead.
    pub abandoned: Vec<AbandonedSpan>,
    /// The facts of the world file that the game has switched on or off.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub switched: BTreeMap<FactId, bool>,
    /// The trust in the player that the game has set for characters.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub standings: BTreeMap<Slug, FixedTrust>,
    #[serde(skip_serializing_if = "PlayerValues::is_empty")]
    pub values: PlayerValues,
}

/// A character's bond with a player as a game has set it, in millionths.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FixedTrust(i32);

impl FixedTrust {
    /// Returns `None` unless the value is between -1 and 1.
    pub fn new(value: f64) -> Option<Self> {
        (-1.0..=1.0)
            .contains(&value)
            .then(|| Self((value * 1e6).round() as i32))
    }

    pub fn value(self) -> f64 {
        f64::from(self.0) / 1e6
    }
}

/// An event that has happened only in one playthrough, or a fact that its player was given.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlaythroughFact {
    pub id: FactId,
    /// `None` for a fact of the world that was given by its id alone.
    pub text: Option<String>,
    /// The characters who know it. A fact of the world has its own witnesses instead.
    pub known_by: CastCircle,
    pub secret: bool,
    pub at: DateTime<Utc>,
    /// When the player was given it, if they were.
    pub given_at: Option<DateTime<Utc>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct AbandonedSpan {
    pub after: DateTime<Utc>,
    pub through: DateTime<Utc>,
}

impl AbandonedSpan {
    /// The span that has only the lines of this instant.
    pub fn of_instant(at: DateTime<Utc>) -> Self {
        Self {
            after: at - TimeDelta::microseconds(1),
            through: at,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PlaythroughChange {
    /// Adds a fact. If the playthrough has one with its id, only a first `given_at` is taken over.
    Add(PlaythroughFact),
    Withdraw(FactId),
    SetDate(DateChange),
    Switch {
        fact: FactId,
        is_on: bool,
    },
    /// With `None`, the character's trust follows from the talk again.
    SetStanding(Slug, Option<FixedTrust>),
    /// The player has made a character speak at this time.
    PlayOn(DateTime<Utc>),
}

/// A playthrough has [`PLAYTHROUGH_FACTS_MAX`] facts already.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PlaythroughFull;

impl Playthrough {
    pub fn fact(&self, id: FactId) -> Option<&PlaythroughFact> {
        self.facts.iter().find(|fact| fact.id == id)
    }

    /// The trust that the game has set for a character. It replaces the bond from the talk.
    pub fn fixed_trust(&self, character: &Slug) -> Option<f64> {
        self.standings.get(character).map(|trust| trust.value())
    }

    /// Applies a change. Applying it again changes nothing.
    pub fn apply(&mut self, change: PlaythroughChange) -> Result<(), PlaythroughFull> {
        match change {
            PlaythroughChange::Add(fact) => return self.add(fact),
            PlaythroughChange::Withdraw(id) => self.facts.retain(|fact| fact.id != id),
            PlaythroughChange::SetDate(change) => self.set_date(change),
            PlaythroughChange::Switch { fact, is_on } => {
                self.switched.insert(fact, is_on);
            }
            PlaythroughChange::SetStanding(character, Some(trust)) => {
                self.standings.insert(character, trust);
            }
            PlaythroughChange::SetStanding(character, None) => {
                self.standings.remove(&character);
            }
            PlaythroughChange::PlayOn(at) => self.values.play_on(at),
        }
        Ok(())
    }

    fn add(&mut self, new: PlaythroughFact) -> Result<(), PlaythroughFull> {
        if let Some(existing) = self.facts.iter_mut().find(|fact| fact.id == new.id) {
            existing.given_at = existing.given_at.or(new.given_at);
        } else if self.facts.len() < PLAYTHROUGH_FACTS_MAX {
            self.facts.push(new);
        } else {
            return Err(PlaythroughFull);
        }
        Ok(())
    }

    fn set_date(&mut self, mut change: DateChange) {
        if let Some(last) = self.dates.last() {
            if last.date == change.date {
                return;
            }
            // The clocks of two servers may differ.
            change.at = change.at.max(last.at);
        }

        self.dates.push(change);
        let excess = self.dates.len().saturating_sub(DATE_CHANGES_MAX);
        self.dates.drain(..excess);
    }

    pub fn abandon(&mut self, span: AbandonedSpan) {
        let index = self
            .abandoned
            .partition_point(|other| other.after <= span.after);
        self.abandoned.insert(index, span);
        if self.abandoned.len() > ABANDONED_SPANS_MAX {
            let oldest = self.abandoned.remove(0);
            let next = &mut self.abandoned[0];
            next.after = oldest.after;
            next.through = next.through.max(oldest.through);
        }
    }

    /// True if a line that was said at this time no longer counts for the player.
    pub fn has_abandoned(&self, at: DateTime<Utc>) -> bool {
        self.abandoned
            .iter()
            .any(|span| span.after < at && at <= span.through)
    }
}

impl From<PostedFact> for PlaythroughFact {
    /// An event that the player has not been told of.
    fn from(posted: PostedFact) -> Self {
        Self {
            id: posted.id,
            text: Some(posted.text),
            known_by: posted.known_by,
            secret: posted.secret,
            at: posted.at,
            given_at: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    fn second(number: i64) -> DateTime<Utc> {
        DateTime::from_timestamp(number, 0).unwrap()
    }

    fn event(number: u128) -> PlaythroughFact {
        PlaythroughFact {
            id: FactId(Uuid::from_u128(number)),
            text: Some(format!("Boat {number} came in.")),
            known_by: CastCircle::everybody(),
            secret: false,
            at: second(1),
            given_at: None,
        }
    }

    #[test]
    fn at_the_limit_of_facts_new_ones_are_refused_but_existing_ones_can_be_given() {
        let mut playthrough = Playthrough {
            facts: (0..PLAYTHROUGH_FACTS_MAX as u128).map(event).collect(),
            ..Playthrough::default()
        };
        let new = PlaythroughChange::Add(event(5_000));
        assert_eq!(playthrough.apply(new), Err(PlaythroughFull));

        let given = PlaythroughFact {
            text: None,
            given_at: Some(second(9)),
            ..event(7)
        };
        assert_eq!(playthrough.apply(PlaythroughChange::Add(given)), Ok(()));
        assert_eq!(playthrough.facts[7].given_at, Some(second(9)));
        assert_eq!(playthrough.facts[7].text, event(7).text);
    }

    #[test]
    fn an_abandoned_time_stays_abandoned_however_many_follow() {
        let mut playthrough = Playthrough::default();
        for start in (0..3_000).step_by(10) {
            playthrough.abandon(AbandonedSpan {
                after: second(start),
                through: second(start + 5),
            });
        }

        assert_eq!(playthrough.abandoned.len(), ABANDONED_SPANS_MAX);
        let mut starts = (0..3_000).step_by(10);
        assert!(starts.all(|start| playthrough.has_abandoned(second(start + 5))));
        assert!(!playthrough.has_abandoned(second(2_990)));
    }
}
