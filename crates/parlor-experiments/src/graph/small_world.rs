//! Small-world graphs: neighbours on a ring, plus a few long-range ties. Watts and Strogatz, "Collective dynamics of
//! 'small-world' networks" (1998).

use super::AccountPair;
use parlor_model::process::dice::Roll;
use std::collections::HashSet;

/// Ties each account to its `degree` nearest neighbours on a ring, then rewires each tie to a random account with
/// probability `rewire`. There are no duplicate ties or self-loops; an account that is already tied to everybody
/// keeps the original tie.
pub(super) fn ties(accounts: u32, degree: u32, rewire: f64, roll: &mut Roll) -> Vec<AccountPair> {
    let half = degree / 2;
    let mut ties: Vec<AccountPair> = (1..=half)
        .flat_map(|step| (0..accounts).map(move |account| (account, (account + step) % accounts)))
        .collect();
    let mut existing_ties: HashSet<AccountPair> = ties.iter().map(|tie| sorted(*tie)).collect();

    for tie in &mut ties {
        if !roll.chance(rewire) {
            continue;
        }
        // In a dense graph, finding an unconnected account can take long; if none turns up, the tie stays.
        let (account, _) = *tie;
        let stranger = (0..100)
            .map(|_| u32::try_from(roll.below(accounts as usize)).unwrap_or(0))
            .find(|other| *other != account && !existing_ties.contains(&sorted((account, *other))));
        if let Some(stranger) = stranger {
            existing_ties.remove(&sorted(*tie));
            *tie = (account, stranger);
            existing_ties.insert(sorted(*tie));
        }
    }
    ties
}

fn sorted((one, other): AccountPair) -> AccountPair {
    (one.min(other), one.max(other))
}
