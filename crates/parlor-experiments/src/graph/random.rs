//! Random graphs: every pair is tied with the same probability. Erdős and Rényi, "On random graphs I" (1959), in
//! Gilbert's form G(n, p).

use super::AccountPair;
use parlor_model::process::dice::Roll;

/// Generates the ties of a graph with mean degree `degree`.
///
/// Pairs are not tested one by one: the number skipped before the next tie is drawn from a geometric distribution,
/// so the time is proportional to the number of ties. Batagelj and Brandes, "Efficient generation of large random
/// networks" (2005), algorithm 1.
pub(super) fn ties(accounts: u32, degree: u32, roll: &mut Roll) -> Vec<AccountPair> {
    let chance = f64::from(degree) / f64::from(accounts.saturating_sub(1).max(1));
    if chance >= 1.0 {
        return (1..accounts)
            .flat_map(|one| (0..one).map(move |other| (one, other)))
            .collect();
    }

    let log_no_tie_chance = libm::log(1.0 - chance);
    let mut ties = Vec::with_capacity(accounts as usize * degree as usize / 2);
    // Pairs are enumerated row by row: (1, 0), (2, 0), (2, 1), (3, 0), ..
    let mut row = 1_u64;
    let mut column = -1.0_f64;
    loop {
        // The quotient is the geometrically distributed number of pairs to skip.
        column += 1.0 + (libm::log(1.0 - roll.unit()) / log_no_tie_chance).floor();
        while column >= row as f64 && row < u64::from(accounts) {
            column -= row as f64;
            row += 1;
        }
        if row >= u64::from(accounts) {
            return ties;
        }
        // The column is less than the row, so it fits in a `u32`.
        ties.push((row as u32, column as u32));
    }
}
