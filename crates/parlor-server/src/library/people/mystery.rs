//! The end of a person's case in a mystery.

use super::ParlorPerson;
use crate::library::ParlorError;
use parlor_ports::playthroughs::WorldPlayer;
use parlor_talks::{CastView, PlayerAccusation};
use parlor_world::plot::AccusationRefusal;

/// How a case has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct MysteryVerdict {
    /// True if the person has accused the culprit, and all their evidence holds.
    pub is_solved: bool,
    /// The name of who did it.
    pub culprit: String,
    /// What really happened.
    pub truth: String,
    /// What the culprit has to say to it, if the mystery has such a line.
    pub last_words: Option<String>,
}

impl ParlorPerson {
    /// Accuses a suspect, who is named by slug or name. That closes the person's case, right or wrong, and a second
    /// accusation returns the first verdict. `evidence` has the id of a fact that they were
    /// [told](crate::ParlorLine::told) for each question that the mystery asks.
    pub async fn accuse(
        &self,
        world: &str,
        suspect: &str,
        evidence: &[&str],
    ) -> Result<MysteryVerdict, ParlorError> {
        let (parts, visitor) = self.visitor().await?;
        let world = parts
            .talks
            .world(world)
            .map_err(ParlorError::from_talk_error)?;
        let mystery = world
            .plot
            .mystery
            .as_ref()
            .ok_or_else(|| ParlorError::from_talk_error(AccusationRefusal::NoMystery))?;

        let player = WorldPlayer {
            owner: visitor.account,
            world: world.name.clone(),
        };
        let evidence: Vec<_> = evidence.iter().map(|id| (*id).to_owned()).collect();
        let accusation = PlayerAccusation {
            character: suspect,
            evidence: &evidence,
            at: parts.clock.now(),
        };
        parts
            .talks
            .accuse(&world, &player, CastView::of(&visitor), accusation)
            .await
            .map_err(ParlorError::from_talk_error)?;

        // The verdict is read from the stored case, because an earlier accusation may have closed it.
        let (case, _) = parts
            .talks
            .case(&player)
            .await
            .map_err(ParlorError::from_talk_error)?;
        let culprit = world.character(&mystery.culprit);
        Ok(MysteryVerdict {
            is_solved: case.is_solved(mystery),
            culprit: culprit
                .map_or(mystery.culprit.as_str(), |character| &character.name)
                .to_owned(),
            truth: mystery.truth.clone(),
            last_words: mystery.last_words.clone(),
        })
    }
}
