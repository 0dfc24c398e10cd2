//! Decides where the history of a long talk begins. Lines are dropped in blocks, at the same boundaries every time that
//! the talk is laid out, so that the start of the prompt can be cached in between.

/// A block has at most this share of the history's tokens and of its lines, unless the newest line needs more room.
const DROPPED_PERCENT_MAX: usize = 30;
/// A history that has this share of its budget will soon be trimmed.
const NEARLY_FULL_PERCENT: usize = 80;

/// The index of the first line that is kept. `costs` has the tokens of each line, oldest first.
pub(super) fn first_kept(costs: &[usize], budget: usize) -> usize {
    let mut first = 0;
    let mut tokens = 0;
    for (last, cost) in costs.iter().enumerate() {
        tokens += cost;
        if tokens <= budget {
            continue;
        }

        let lines_max = (last - first) * DROPPED_PERCENT_MAX / 100;
        let block_end = first + block_length(&costs[first..first + lines_max], budget);
        while first < last && (first < block_end || tokens > budget) {
            tokens -= costs[first];
            first += 1;
        }
    }
    first
}

/// How many of the first of these kept lines will soon be dropped; 0 unless the history is nearly full.
pub(super) fn lines_leaving(kept: &[usize], budget: usize) -> usize {
    let is_nearly_full = kept.iter().sum::<usize>() >= budget * NEARLY_FULL_PERCENT / 100;
    if is_nearly_full {
        block_length(kept, budget)
    } else {
        0
    }
}

/// How many of the first of these lines fit into the tokens of one block.
fn block_length(costs: &[usize], budget: usize) -> usize {
    let mut tokens = 0;
    costs
        .iter()
        .take_while(|cost| {
            tokens += *cost;
            tokens <= budget * DROPPED_PERCENT_MAX / 100
        })
        .count()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_history_fits_and_loses_at_most_a_third_at_once(costs in prop::collection::vec(80..300_usize, 1..100)) {
            let budget = 4_000;
            for end in 1..costs.len() {
                let before = first_kept(&costs[..end], budget);
                let after = first_kept(&costs[..=end], budget);
                let tokens = |from, to| costs[from..to].iter().sum::<usize>();

                prop_assert!(tokens(after, end + 1) <= budget);
                prop_assert!(3 * (after - before) <= end - before);
                prop_assert!(3 * tokens(before, after) <= tokens(before, end));
            }
        }
    }
}
