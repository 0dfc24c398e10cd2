//! Scale-free graphs: whoever comes ties themselves to those who have many ties already. Barabási and Albert,
//! "Emergence of scaling in random networks" (1999).

use super::AccountPair;
use parlor_model::dice::Roll;

/// The ties of a graph that grows account by account, each newcomer tied to `each` others. It begins as a star
/// of `each` + 1 accounts, as networkx's `barabasi_albert_graph` does.
///
/// Every account stands in a list as often as it has ties, so that an entry drawn from it is an account drawn
/// by its ties (Batagelj and Brandes 2005, algorithm 5).
pub(super) fn ties(accounts: u32, each: u32, roll: &mut Roll) -> Vec<AccountPair> {
    let each = each.clamp(1, accounts.saturating_sub(1).max(1));
    let count = accounts as usize * each as usize;
    let mut ties = Vec::with_capacity(count);
    let mut by_ties: Vec<u32> = Vec::with_capacity(count * 2);
    let mut chosen = Vec::with_capacity(each as usize);
    for newcomer in 1..accounts {
        chosen.clear();
        if newcomer <= each {
            // The star: all around the first.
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
