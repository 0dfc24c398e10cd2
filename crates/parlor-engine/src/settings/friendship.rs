//! **Friendship** (`[mechanics.friendship]`): companions remember how they got on. Two of them grow closer with
//! every conversation on the same side, and grow apart with every one on opposite sides. Friends come to share
//! opinions, and both friends and rivals mention their relationship. Any two also remember what they recently talked
//! about, and say so when it comes up again.

use super::MechanicSettings;
use parlor_model::Tie;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Bonds that grow and shrink.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Friendship {
    /// How much the bond between two companions (-100 to 100) grows when they are on the same side in a conversation.
    #[schemars(range(min = 0, max = 100))]
    pub grow: i8,
    /// How much the bond shrinks when they are on opposite sides.
    #[schemars(range(min = 0, max = 100))]
    pub shrink: i8,
    /// Two companions are friends if their bond is at least this value, and rivals if it is at most the negative of
    /// this value.
    #[schemars(range(min = 1, max = 100))]
    pub known_from: i8,
    /// The chance that a line between friends or rivals mentions their friendship or rivalry.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub mention: f64,
    /// How much of a friend's opinion somebody adopts, at most.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub pull: f64,
}

impl Default for Friendship {
    fn default() -> Self {
        Self {
            grow: 6,
            shrink: 9,
            known_from: 25,
            mention: 0.2,
            pull: 0.1,
        }
    }
}

impl MechanicSettings for Friendship {
    const NAME: &'static str = "friendship";
}

impl Friendship {
    /// The bond after one more conversation. `agreed` is whether they were on the same side, or `None` if at least
    /// one was neutral.
    pub fn affinity_after(&self, affinity: i8, agreed: Option<bool>) -> i8 {
        let step = match agreed {
            Some(true) => self.grow,
            Some(false) => -self.shrink,
            None => 0,
        };
        affinity.saturating_add(step).clamp(-100, 100)
    }

    /// True for friends, false for rivals, `None` for neither. `affinity` is -1 to 1.
    pub fn are_friends(&self, affinity: f64) -> Option<bool> {
        let threshold = f64::from(self.known_from) / 100.0;
        (affinity.abs() >= threshold).then_some(affinity > 0.0)
    }

    /// An opinion after hearing a friend's. Rivals have no influence.
    pub fn swayed(&self, own_opinion: f64, friends_opinion: f64, affinity: f64) -> f64 {
        own_opinion + self.pull * affinity.max(0.0) * (friends_opinion - own_opinion)
    }

    /// Inserts or updates a bond in the sorted list.
    pub fn set_tie(ties: &mut Vec<Tie>, one: u8, other: u8, affinity: i8) {
        let a = one.min(other);
        let b = one.max(other);
        match ties.binary_search_by_key(&(a, b), |tie| (tie.a, tie.b)) {
            Ok(index) => ties[index].affinity = affinity,
            Err(index) => ties.insert(index, Tie { a, b, affinity }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bonds_grow_and_shrink_within_their_limits() {
        let friendship = Friendship::default();
        assert_eq!(friendship.affinity_after(0, Some(true)), 6);
        assert_eq!(friendship.affinity_after(0, Some(false)), -9);
        assert_eq!(friendship.affinity_after(50, None), 50);
        assert_eq!(friendship.affinity_after(98, Some(true)), 100);
        assert_eq!(friendship.affinity_after(-98, Some(false)), -100);
    }

    #[test]
    fn friends_and_rivals_are_told_apart() {
        let friendship = Friendship::default();
        assert_eq!(friendship.are_friends(0.25), Some(true));
        assert_eq!(friendship.are_friends(-0.25), Some(false));
        assert_eq!(friendship.are_friends(0.24), None);
    }

    #[test]
    fn a_friend_influences_an_opinion_and_a_rival_does_not() {
        let friendship = Friendship {
            pull: 0.3,
            ..Friendship::default()
        };
        assert!((friendship.swayed(-0.5, 0.5, 1.0) + 0.2).abs() < 1e-9);
        assert_eq!(friendship.swayed(-0.5, 0.5, -1.0), -0.5);
    }

    #[test]
    fn each_pair_has_one_bond_in_either_order() {
        let mut ties = Vec::new();
        Friendship::set_tie(&mut ties, 3, 1, 6);
        Friendship::set_tie(&mut ties, 0, 2, -9);
        Friendship::set_tie(&mut ties, 1, 3, 12);
        let tie = |a, b, affinity| Tie { a, b, affinity };
        assert_eq!(ties, [tie(0, 2, -9), tie(1, 3, 12)]);
    }
}
