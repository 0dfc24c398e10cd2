//! Decides where the history of a long talk begins. Lines are dropped in blocks, at the same boundaries every time that
//! the talk is laid out, so that the start of the prompt can be cached in between.

/// A block has at most this share of the history's tokens and of its lines, unless the newest line needs more room.
const DROPPED_PERCENT_MAX: usize = 30;
/// A block of long lines would then last for only two answers. So a large block grows up to the second share, until it has
/// this many lines.
const LARGE_BLOCK_LINES: usize = 14;
const LARGE_BLOCK_PERCENT_MAX: usize = 60;
/// A history that has this share of its budget will soon be trimmed.
const NEARLY_FULL_PERCENT: usize = 80;

#[derive(Clone, Copy)]
pub(super) struct Trimming {
    /// The tokens that the history may have.
    pub(super) budget: usize,
    pub(super) has_large_blocks: bool,
}

impl Trimming {
    /// The index of the first line that is kept. `costs` has the tokens of each line, oldest first.
    pub(super) fn first_kept(self, costs: &[usize]) -> usize {
        let mut first = 0;
        let mut tokens = 0;
        for (last, cost) in costs.iter().enumerate() {
            tokens += cost;
            if tokens <= self.budget {
                continue;
            }

            let lines_max = (last - first) * self.percent_max() / 100;
            let block_end = first + self.block_length(&costs[first..first + lines_max]);
            while first < last && (first < block_end || tokens > self.budget) {
                tokens -= costs[first];
                first += 1;
            }
        }
        first
    }

    /// How many of the first of these kept lines will soon be dropped; 0 unless the history is nearly full.
    pub(super) fn lines_leaving(self, kept: &[usize]) -> usize {
        let is_nearly_full = kept.iter().sum::<usize>() >= self.budget * NEARLY_FULL_PERCENT / 100;
        if is_nearly_full {
            self.block_length(kept)
        } else {
            0
        }
    }

    fn percent_max(self) -> usize {
        match self.has_large_blocks {
            true => LARGE_BLOCK_PERCENT_MAX,
            false => DROPPED_PERCENT_MAX,
        }
    }

    /// How many of the first of these lines make one block.
    fn block_length(self, costs: &[usize]) -> usize {
        let usual = self.lines_within(costs, DROPPED_PERCENT_MAX);
        usual.max(
            self.lines_within(costs, self.percent_max())
                .min(LARGE_BLOCK_LINES),
        )
    }

    fn lines_within(self, costs: &[usize], percent: usize) -> usize {
        let mut tokens = 0;
        costs
            .iter()
            .take_while(|cost| {
                tokens += *cost;
                tokens <= self.budget * percent / 100
            })
            .count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn only_long_lines_are_dropped_in_large_blocks() {
        let trimming = Trimming {
            budget: 5_000,
            has_large_blocks: true,
        };

        assert_eq!(trimming.first_kept(&[50; 101]), 30);
        assert_eq!(trimming.first_kept(&[250; 21]), 12);
    }

    proptest! {
        // A later layout of the same prompt counts only the lines that the first one kept.
        #[test]
        fn trimming_an_already_trimmed_history_drops_no_more_lines(costs in prop::collection::vec(1..5_000_usize, 0..100), has_large_blocks: bool) {
            let trimming = Trimming { budget: 4_000, has_large_blocks };
            let first = trimming.first_kept(&costs);
            prop_assert_eq!(trimming.first_kept(&costs[first..]), 0);
        }

        #[test]
        fn a_history_fits_and_loses_at_most_a_third_at_once(costs in prop::collection::vec(80..300_usize, 1..100)) {
            let budget = 4_000;
            let trimming = Trimming { budget, has_large_blocks: false };
            for end in 1..costs.len() {
                let before = trimming.first_kept(&costs[..end]);
                let after = trimming.first_kept(&costs[..=end]);
                let tokens = |from, to| costs[from..to].iter().sum::<usize>();

                prop_assert!(tokens(after, end + 1) <= budget);
                prop_assert!(3 * (after - before) <= end - before);
                prop_assert!(3 * tokens(before, after) <= tokens(before, end));
            }
        }
    }
}
