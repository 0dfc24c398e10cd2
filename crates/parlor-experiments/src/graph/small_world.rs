//! Small worlds: neighbours on a ring, and a few ties that lead far away. Watts and Strogatz, "Collective
//! dynamics of 'small-world' networks" (1998).

use super::AccountPair;
use parlor_model::dice::Roll;
use std::collections::HashSet;

/// The ties of a ring on which each account is tied to its `degree` nearest, and each tie leads to somebody
/// drawn by the dice instead with the chance `rewire`. Nobody is tied twice to the same, or to themselves; who
/// is tied to all keeps the tie as it is.
pub(super) fn ties(accounts: u32, degree: u32, rewire: f64, roll: &mut Roll) -> Vec<AccountPair> {
    let half = degree / 2;
    let near = |one: u32, step: u32| (one, (one + step) % accounts);
    let mut ties: Vec<AccountPair> = (1..=half)
        .flat_map(|step| (0..accounts).map(move |one| near(one, step)))
        .collect();
    let mut known: HashSet<AccountPair> = ties.iter().map(|tie| sorted(*tie)).collect();
    for tie in &mut ties {
        if !roll.chance(rewire) {
            continue;
        }
        // With as many accounts as ties or fewer it may take long to find a stranger; then it stays.
        let stranger = (0..100)
            .map(|_| u32::try_from(roll.below(accounts as usize)).unwrap_or(0))
            .find(|other| *other != tie.0 && !known.contains(&sorted((tie.0, *other))));
        if let Some(stranger) = stranger {
            known.remove(&sorted(*tie));
            tie.1 = stranger;
            known.insert(sorted(*tie));
        }
    }
    ties
}

fn sorted((one, other): AccountPair) -> AccountPair {
    (one.min(other), one.max(other))
}
