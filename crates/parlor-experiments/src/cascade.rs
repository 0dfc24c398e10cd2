//! The way of a post through a crowd: a tree of those who passed it on, each below the one from whom they had
//! it.

use std::collections::HashMap;

/// Who passed a post on. The first one wrote it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sharer {
    /// The account.
    pub account: u32,
    /// From whom it had the post, as a place in the cascade; the author has itself.
    pub parent: u32,
    /// How many passed it on before, one after the other.
    pub depth: u32,
    /// When, in milliseconds.
    pub at_ms: u64,
}

/// A cascade, in the order in which it grew.
#[derive(Debug, Clone, Default)]
pub struct Cascade {
    sharers: Vec<Sharer>,
    places: HashMap<u32, u32>,
    levels: Vec<u32>,
}

impl Cascade {
    /// Adds somebody who has the post from `from`. Whoever is in it already, or has it from nobody in it, has it
    /// from the author.
    pub(super) fn add(&mut self, account: u32, from: u32, at_ms: u64) -> u32 {
        let parent = self.places.get(&from).copied().unwrap_or(0);
        let depth = match self.sharers.get(parent as usize) {
            Some(parent) => parent.depth + 1,
            None => 0,
        };
        let place = u32::try_from(self.sharers.len()).unwrap_or(u32::MAX);
        self.places.insert(account, place);
        self.sharers.push(Sharer {
            account,
            parent,
            depth,
            at_ms,
        });
        if self.levels.len() <= depth as usize {
            self.levels.push(0);
        }
        self.levels[depth as usize] += 1;
        depth
    }

    /// Whether somebody wrote the post or passed it on.
    #[must_use]
    pub fn has(&self, account: u32) -> bool {
        self.places.contains_key(&account)
    }

    /// Who passed it on, the author first, each after the one from whom they had it.
    #[must_use]
    pub fn sharers(&self) -> &[Sharer] {
        &self.sharers
    }

    /// How many are at each depth, from the author (0) on.
    #[must_use]
    pub fn levels(&self) -> &[u32] {
        &self.levels
    }

    /// How many there are: the author and all who passed it on.
    #[must_use]
    pub fn scale(&self) -> u32 {
        u32::try_from(self.sharers.len()).unwrap_or(u32::MAX)
    }

    /// The longest way from the author.
    #[must_use]
    pub fn depth(&self) -> u32 {
        u32::try_from(self.levels.len().saturating_sub(1)).unwrap_or(u32::MAX)
    }

    /// The most that are at one depth.
    #[must_use]
    pub fn breadth(&self) -> u32 {
        self.levels.iter().copied().max().unwrap_or(0)
    }

    /// Structural virality: the mean distance between two in the tree. 0 for the author alone, near 2 where one
    /// account spreads it to all, and more the longer the chains are. Goel, Anderson, Hofman and Watts, "The
    /// structural virality of online diffusion" (2015).
    ///
    /// Each tie lies on the ways between those below it and all others, so the sum of all distances is the sum
    /// over the ties of below · (all - below).
    #[must_use]
    pub fn virality(&self) -> f64 {
        let all = self.sharers.len();
        if all < 2 {
            return 0.0;
        }
        let mut below = vec![1_u64; all];
        let mut sum = 0.0;
        for place in (1..all).rev() {
            let here = below[place];
            below[self.sharers[place].parent as usize] += here;
            #[expect(clippy::cast_precision_loss, reason = "at most a million each")]
            {
                sum += here as f64 * (all as u64 - here) as f64;
            }
        }
        #[expect(clippy::cast_precision_loss, reason = "at most a million each")]
        let pairs = all as f64 * (all - 1) as f64 / 2.0;
        sum / pairs
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cascade(ways: &[(u32, u32)]) -> Cascade {
        let mut cascade = Cascade::default();
        for (at, (account, from)) in (0..).zip(ways) {
            cascade.add(*account, *from, at);
        }
        cascade
    }

    #[test]
    fn a_broadcast_is_broad_and_a_chain_is_deep() {
        let star = cascade(&[(7, 7), (1, 7), (2, 7), (3, 7)]);
        let shape = (star.scale(), star.depth(), star.breadth());
        assert_eq!(shape, (4, 1, 3));
        // Three ways of 1 and three of 2.
        assert!((star.virality() - 1.5).abs() < 1e-12);
        let chain = cascade(&[(7, 7), (1, 7), (2, 1), (3, 2)]);
        let shape = (chain.scale(), chain.depth(), chain.breadth());
        assert_eq!(shape, (4, 3, 1));
        // Three ways of 1, two of 2, one of 3.
        assert!((chain.virality() - 10.0 / 6.0).abs() < 1e-12);
        assert_eq!(chain.levels(), [1, 1, 1, 1]);
        assert_eq!(cascade(&[(7, 7)]).virality(), 0.0);
    }
}
