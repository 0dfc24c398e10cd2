//! Scale-free graphs: new accounts prefer to attach to accounts that already have many ties. Barabási and Albert,
//! "Emergence of scaling in random networks" (1999).

use super::AccountPair;
use parlor_model::process::dice::Roll;

/// Generates ties by adding one account at a time, each tied to `new_ties` others (m in the paper). The graph starts as
/// a star of `new_ties + 1` accounts, like networkx's `barabasi_albert_graph`.
///
/// Every account appears in a list once per tie, so a uniform draw from the list picks accounts in proportion to
/// their degree (Batagelj and Brandes 2005, algorithm 5).
pub(super) fn ties(accounts: u32, new_ties: u32, roll: &mut Roll) -> Vec<AccountPair> {
    let new_ties = new_ties.clamp(1, accounts.saturating_sub(1).max(1));
    let tie_count = accounts as usize * new_ties as usize;
    let mut ties = Vec::with_capacity(tie_count);
    let mut tie_ends: Vec<u32> = Vec::with_capacity(tie_count * 2);
    let mut chosen = Vec::with_capacity(new_ties as usize);

    for newcomer in 1..accounts {
        chosen.clear();
        if newcomer <= new_ties {
            // The initial star, centred on the first account.
            chosen.push(0);
        }
        while newcomer > new_ties && chosen.len() < new_ties as usize {
            let candidate = tie_ends[roll.below(tie_ends.len())];
            if !chosen.contains(&candidate) {
                chosen.push(candidate);
            }
        }
        for &other in &chosen {
            ties.push((newcomer, other));
            tie_ends.extend([newcomer, other]);
        }
    }
    ties
}
