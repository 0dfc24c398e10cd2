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
    pub fn draw(plan: &GraphPlan, accounts: u32, dice: &Dice) -> Self {
        if let Some(edges) = &plan.edges {
            return Self::of(accounts, edges.follows.iter().copied());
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

        if plan.shuffled {
            let mut places: Vec<u32> = (0..accounts).collect();
            let mut roll = dice.roll("experiment.places");
            draw_first(&mut places, accounts as usize, &mut roll);
            for (one, other) in &mut ties {
                (*one, *other) = (places[*one as usize], places[*other as usize]);
            }
        }

        let newer_follows = plan.kind == GraphKind::ScaleFree;
        let mut way = dice.roll("experiment.mutual");
        let follows = direct(&ties, plan.mutual, newer_follows, &mut way);
        Self::of(accounts, follows)
    }

    /// Builds a graph from (follower, followed) pairs.
    fn of(accounts: u32, follows: impl IntoIterator<Item = (u32, u32)>) -> Self {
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
                .fold(false, |found, one| found | (*one == followed));
        }
        list.binary_search(&followed).is_ok()
    }

    /// How many follows there are.
    pub fn count(&self) -> usize {
        self.followed.iter().map(Vec::len).sum()
    }

    /// Adds or removes a follow between two different accounts.
    pub(super) fn set(&mut self, follower: u32, followed: u32, follows: bool) {
        change(&mut self.followed[follower as usize], followed, follows);
        change(&mut self.followers[followed as usize], follower, follows);
    }
}

/// Moves `count` random entries to the front (a partial Fisher-Yates shuffle).
pub(super) fn draw_first(among: &mut [u32], count: usize, roll: &mut Roll) {
    for place in 0..count.min(among.len()) {
        let other = place + roll.below(among.len() - place);
        among.swap(place, other);
    }
}

/// Inserts a number into a sorted list, or removes it.
fn change(list: &mut Vec<u32>, number: u32, is_in: bool) {
    match (list.binary_search(&number), is_in) {
        (Err(place), true) => list.insert(place, number),
        (Ok(place), false) => {
            list.remove(place);
        }
        _ => {}
    }
}

/// Turns ties into follows: in both directions with probability `mutual`, otherwise in one.
fn direct(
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
