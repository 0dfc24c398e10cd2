//! **Synergy** (`[mechanics.synergy]`): the companions on their owner's chosen team get on better. In a
//! conversation, each member's opinion is pulled toward the members' average, and now and then the team talks alone.

use super::MechanicSettings;
use parlor_model::Dice;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Team members who agree more.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Synergy {
    /// How far a team member's opinion moves towards the average of the members who take part: from 0 (not at all) to 1
    /// (all the way).
    #[schemars(range(min = 0.0, max = 1.0))]
    pub pull: f64,
    /// The chance that a conversation is among members of the team alone, if it has enough of them, from 0 to 1.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub together: f64,
    /// The maximum number of companions in a team.
    #[schemars(range(min = 2, max = 20))]
    pub places: u8,
}

impl Default for Synergy {
    fn default() -> Self {
        Self {
            pull: 0.2,
            together: 0.0,
            places: 3,
        }
    }
}

impl MechanicSettings for Synergy {
    const NAME: &'static str = "synergy";
}

impl Synergy {
    /// Those of the `free` companions who may take part in a conversation of `size` speakers: the team, if it is large
    /// enough and talks alone this time.
    pub fn candidates(
        &self,
        free: &[usize],
        size: usize,
        in_team: impl Fn(usize) -> bool,
        dice: Dice,
    ) -> Vec<usize> {
        let team: Vec<usize> = free
            .iter()
            .copied()
            .filter(|index| in_team(*index))
            .collect();
        if team.len() >= size && dice.chance("team", self.together) {
            team
        } else {
            free.to_vec()
        }
    }

    /// Adjusts the opinions of the team members, whose indexes `in_team` identifies.
    pub fn settle(&self, opinions: &mut [f64], in_team: impl Fn(usize) -> bool) {
        let members: Vec<_> = (0..opinions.len())
            .filter(|index| in_team(*index))
            .collect();
        if members.len() < 2 {
            return;
        }
        let mean = members.iter().map(|index| opinions[*index]).sum::<f64>() / members.len() as f64;
        for index in members {
            opinions[index] += self.pull * (mean - opinions[index]);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_opinions_of_team_members_converge() {
        let mut opinions = [0.8, -0.4, -0.9];
        let half = Synergy {
            pull: 0.5,
            ..Synergy::default()
        };
        half.settle(&mut opinions, |index| index < 2);
        assert!((opinions[0] - 0.5).abs() < 1e-9 && (opinions[1] + 0.1).abs() < 1e-9);
        assert_eq!(opinions[2], -0.9);
    }

    #[test]
    fn a_single_team_member_keeps_their_opinion() {
        let mut opinions = [0.8, -0.4];
        Synergy::default().settle(&mut opinions, |index| index == 0);
        assert_eq!(opinions, [0.8, -0.4]);
    }
}
