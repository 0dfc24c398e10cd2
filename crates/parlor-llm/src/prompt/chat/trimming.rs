//! Decides where the history of a long talk begins. Lines are dropped in blocks whose size doesn't depend on what else a
//! prompt has, so that the start of the prompt can be cached in between, and a block can be summarized beforehand.

/// All sizes are in tokens.
#[derive(Clone, Copy)]
pub(super) struct Trimming {
    /// What the history may have in this prompt.
    pub(super) budget: usize,
    /// How much is dropped at once.
    pub(super) block: usize,
    /// The next block is announced once the history has less space left than this.
    pub(super) notice: usize,
}

impl Trimming {
    /// The index of the first line that is kept. `costs` has the tokens of each line, oldest first.
    pub(super) fn first_kept(self, costs: &[usize]) -> usize {
        // If other parts leave the history little space, a whole block would be most of it.
        let block = self.block.min(self.budget / 2);
        let mut first = 0;
        let mut tokens: usize = costs.iter().sum();
        while tokens > self.budget && first + 1 < costs.len() {
            let end = first + lines_in(block, &costs[first..]);
            tokens -= costs[first..end].iter().sum::<usize>();
            first = end;
        }
        first
    }

    /// How many of the first of these kept lines are dropped next; 0 until they are announced.
    pub(super) fn lines_leaving(self, kept: &[usize]) -> usize {
        let tokens: usize = kept.iter().sum();
        if tokens > self.block && tokens + self.notice > self.budget {
            lines_in(self.block, kept)
        } else {
            0
        }
    }
}

/// How many of the first of these lines come closest to a block's size: a line counts if at least half of it fits. The
/// result is at least 1, except that the last line is never among them.
fn lines_in(block: usize, costs: &[usize]) -> usize {
    let mut tokens = 0;
    costs
        .iter()
        .take_while(|cost| {
            tokens += *cost;
            tokens - *cost / 2 <= block
        })
        .count()
        .max(1)
        .min(costs.len() - 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_history_fits_and_keeps_its_last_line(costs in prop::collection::vec(1..5_000_usize, 1..100), budget in 0..8_000_usize) {
            let first = Trimming { budget, block: 2_000, notice: 2_000 }.first_kept(&costs);
            prop_assert!(first + 1 == costs.len() || costs[first..].iter().sum::<usize>() <= budget);
        }

        #[test]
        fn each_block_is_announced_before_it_is_dropped_whatever_else_comes_and_goes(
            lines in prop::collection::vec((30..500_usize, 0..1_400_usize), 1..100),
        ) {
            let (costs, lore): (Vec<_>, Vec<_>) = lines.into_iter().unzip();
            let mut first = 0;
            let mut announced = 0;
            for end in 1..=costs.len() {
                let trimming = Trimming { budget: 6_000 - lore[end - 1], block: 2_000, notice: 2_000 };
                first += trimming.first_kept(&costs[first..end]);
                prop_assert!(first <= announced);
                announced = announced.max(first + trimming.lines_leaving(&costs[first..end]));
            }
        }
    }
}
