//! Scale-free graphs: new accounts prefer to attach to accounts that already have many ties. Barabási and Albert,
//! "Emergence of scaling in random networks" (1999).

use super::AccountPair;
use parlor_model::process::dice::Roll;

/// Generates ties by adding one account at a time, each tied to `each` others. The graph starts as a star of `each`
/// + 1 accounts, like networkx's `barabasi_albert_graph`.
///
/// Every account appears in a list once per tie, so a uniform draw from the list picks accounts in proportion to
/// their degree (Batagelj and Brandes 2005, algorithm 5).
pub(super) fn ties(accounts: u32, each: u32, roll: &mut Roll) -> Vec<AccountPair> {
    let each = each.clamp(1, accounts.saturating_sub(1).max(1));
    let count = accounts as usize * each as usize;
    let mut ties = Vec::with_capacity(count);
    let mut by_ties: Vec<u32> = Vec::with_capacity(count * 2);
    let mut chosen = Vec::with_capacity(each as usize);

    for newcomer in 1..accounts {
        chosen.clear();
        if newcomer <= each {
            // The initial star, centred on the first account.
            chosen.push(0);
        }
        while newcomer > each && chosen.len() < each as usize {
            let one = by_ties[roll.below(by_ties.len())];
            if !chosen.contains(&one) {
                chosen.push(one);
            }
        }
        for &other in &chosen {
            ties.push((newcomer, other));
            by_ties.extend([newcomer, other]);
        }
    }
    ties
}
