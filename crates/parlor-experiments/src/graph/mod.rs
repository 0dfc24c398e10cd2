//! The follow graph, and the models that generate it.

mod random;
mod scale_free;
mod small_world;

use crate::file::GraphKind;
use crate::plan::GraphPlan;
use parlor_model::Dice;
use parlor_model::process::dice::Roll;

/// A pair of connected accounts. In a scale-free graph the first is the newer one.
pub(super) type AccountPair = (u32, u32);

/// A directed follow graph in which follows can be added and removed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Graph {
    /// For each account, the accounts it follows, sorted by number.
    followed: Vec<Vec<u32>>,
    followers: Vec<Vec<u32>>,
}

impl Graph {
    /// Builds a run's graph from the plan's follows, or else generates one by the plan's model.
    pub fn draw(plan: &GraphPlan, accounts: u32, dice: &Dice) -> Self {
        if let Some(edges) = &plan.edges {
            return Self::from_follows(accounts, edges.follows.iter().copied());
        }

        let mut roll = dice.roll("experiment.graph");
        let mut ties = match plan.kind {
            GraphKind::Random => random::ties(accounts, plan.degree, &mut roll),
            GraphKind::SmallWorld => {
                small_world::ties(accounts, plan.degree, plan.rewire, &mut roll)
            }
            GraphKind::ScaleFree | GraphKind::Edges => {
                scale_free::ties(accounts, plan.degree / 2, &mut roll)
            }
        };

        // Assign the accounts to the nodes at random, so that an account's number says nothing about its ties.
        if plan.shuffled {
            let mut account_of_node: Vec<u32> = (0..accounts).collect();
            let mut roll = dice.roll("experiment.places");
            draw_first(&mut account_of_node, accounts as usize, &mut roll);
            for (one, other) in &mut ties {
                (*one, *other) = (
                    account_of_node[*one as usize],
                    account_of_node[*other as usize],
                );
            }
        }

        let newer_follows = plan.kind == GraphKind::ScaleFree;
        let mut direction_roll = dice.roll("experiment.mutual");
        let follows = direct_ties(&ties, plan.mutual, newer_follows, &mut direction_roll);
        Self::from_follows(accounts, follows)
    }

    /// Builds a graph from (follower, followed) pairs.
    fn from_follows(accounts: u32, follows: impl IntoIterator<Item = (u32, u32)>) -> Self {
        let mut graph = Self {
            followed: vec![Vec::new(); accounts as usize],
            followers: vec![Vec::new(); accounts as usize],
        };
        for (follower, followed) in follows {
            graph.followed[follower as usize].push(followed);
            graph.followers[followed as usize].push(follower);
        }
        for list in graph.followed.iter_mut().chain(&mut graph.followers) {
            list.sort_unstable();
        }
        graph
    }

    /// The accounts that `account` follows, sorted.
    pub fn followed(&self, account: u32) -> &[u32] {
        &self.followed[account as usize]
    }

    /// The followers of `account`, sorted.
    pub fn followers(&self, account: u32) -> &[u32] {
        &self.followers[account as usize]
    }

    pub fn follows(&self, follower: u32, followed: u32) -> bool {
        let list = &self.followed[follower as usize];
        // Most lists are short enough that a full scan is faster than a binary search.
        if list.len() <= 32 {
            return list
                .iter()
                .fold(false, |found, account| found | (*account == followed));
        }
        list.binary_search(&followed).is_ok()
    }

    /// How many follows there are.
    pub fn count(&self) -> usize {
        self.followed.iter().map(Vec::len).sum()
    }

    /// Adds or removes a follow between two different accounts.
    pub(super) fn set(&mut self, follower: u32, followed: u32, follows: bool) {
        set_membership(&mut self.followed[follower as usize], followed, follows);
        set_membership(&mut self.followers[followed as usize], follower, follows);
    }
}

/// Moves `count` random entries to the front (a partial Fisher-Yates shuffle).
pub(super) fn draw_first(entries: &mut [u32], count: usize, roll: &mut Roll) {
    for index in 0..count.min(entries.len()) {
        let other = index + roll.below(entries.len() - index);
        entries.swap(index, other);
    }
}

/// Inserts a number into a sorted list, or removes it.
fn set_membership(list: &mut Vec<u32>, number: u32, should_contain: bool) {
    match (list.binary_search(&number), should_contain) {
        (Err(index), true) => list.insert(index, number),
        (Ok(index), false) => {
            list.remove(index);
        }
        _ => {}
    }
}

/// Turns ties into follows: in both directions with probability `mutual`, otherwise in one. That direction is from the
/// first account to the second if `first_follows`, and otherwise random.
fn direct_ties(
    ties: &[AccountPair],
    mutual: f64,
    first_follows: bool,
    roll: &mut Roll,
) -> Vec<(u32, u32)> {
    let mut follows = Vec::with_capacity(ties.len() * 2);
    for &(one, other) in ties {
        if roll.chance(mutual) {
            follows.extend([(one, other), (other, one)]);
        } else if first_follows || roll.chance(0.5) {
            follows.push((one, other));
        } else {
            follows.push((other, one));
        }
    }
    follows
}

#[cfg(test)]
mod tests;
