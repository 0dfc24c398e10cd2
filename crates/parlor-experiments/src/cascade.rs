//! A post's path through a crowd: a tree of the accounts that shared it, each below the account it came from.

use std::collections::HashMap;

/// An account that shared a post. The first one is its author.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sharer {
    pub account: u32,
    /// The index in the cascade of the account it got the post from. The author points to itself.
    pub parent: u32,
    /// The number of hops from the author.
    pub depth: u32,
    pub at_ms: u64,
}

/// A cascade, in the order in which it grew.
#[derive(Debug, Clone, Default)]
pub struct Cascade {
    sharers: Vec<Sharer>,
    /// Each account's index in `sharers`.
    indices: HashMap<u32, u32>,
    /// The number of sharers at each depth.
    levels: Vec<u32>,
}

impl Cascade {
    /// Adds an account that got the post from `from`. If `from` is not in the cascade, the author becomes its
    /// parent.
    pub(super) fn add(&mut self, account: u32, from: u32, at_ms: u64) {
        let parent = self.indices.get(&from).copied().unwrap_or(0);
        let depth = self
            .sharers
            .get(parent as usize)
            .map_or(0, |parent_sharer| parent_sharer.depth + 1);
        self.indices.insert(account, self.scale());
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
    }

    /// Whether somebody wrote the post or passed it on.
    pub fn has(&self, account: u32) -> bool {
        self.indices.contains_key(&account)
    }

    /// The sharers, starting with the author, each after the one they got the post from.
    pub fn sharers(&self) -> &[Sharer] {
        &self.sharers
    }

    /// The number of sharers at each depth, starting with the author (0).
    pub fn levels(&self) -> &[u32] {
        &self.levels
    }

    /// The number of accounts: the author and everyone who passed it on.
    pub fn scale(&self) -> u32 {
        u32::try_from(self.sharers.len()).unwrap_or(u32::MAX)
    }

    /// The longest repost chain from the author.
    pub fn depth(&self) -> u32 {
        u32::try_from(self.levels.len().saturating_sub(1)).unwrap_or(u32::MAX)
    }

    /// The largest number of sharers at one depth.
    pub fn breadth(&self) -> u32 {
        self.levels.iter().copied().max().unwrap_or(0)
    }

    /// Structural virality: the mean distance between two nodes of the tree. It is 0 for the author alone, near 2 if
    /// one account spreads the post to everyone, and higher the longer the chains are. Goel, Anderson, Hofman and
    /// Watts, "The structural virality of online diffusion" (2015).
    ///
    /// Each edge lies on the paths between the nodes below it and all others, so the sum of all distances is the sum
    /// over the edges of subtree size · (node count - subtree size). That sum is the tree's Wiener index.
    pub fn virality(&self) -> f64 {
        let node_count = self.sharers.len();
        if node_count < 2 {
            return 0.0;
        }

        let mut subtree_sizes = vec![1_u64; node_count];
        let mut distance_sum = 0.0;
        // Children come after their parent, so going backwards completes each subtree before its size is used.
        for index in (1..node_count).rev() {
            let subtree_size = subtree_sizes[index];
            subtree_sizes[self.sharers[index].parent as usize] += subtree_size;
            distance_sum += subtree_size as f64 * (node_count as u64 - subtree_size) as f64;
        }
        let pairs = node_count as f64 * (node_count - 1) as f64 / 2.0;
        distance_sum / pairs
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
    fn a_broadcast_cascade_has_breadth_and_a_chain_has_depth() {
        let star = cascade(&[(7, 7), (1, 7), (2, 7), (3, 7)]);
        let shape = (star.scale(), star.depth(), star.breadth());
        assert_eq!(shape, (4, 1, 3));
        // Three paths of length 1, and three of length 2.
        assert!((star.virality() - 1.5).abs() < 1e-12);
        let chain = cascade(&[(7, 7), (1, 7), (2, 1), (3, 2)]);
        let shape = (chain.scale(), chain.depth(), chain.breadth());
        assert_eq!(shape, (4, 3, 1));
        // Three paths of length 1, two of length 2 and one of length 3.
        assert!((chain.virality() - 10.0 / 6.0).abs() < 1e-12);
        assert_eq!(chain.levels(), [1, 1, 1, 1]);
        assert_eq!(cascade(&[(7, 7)]).virality(), 0.0);
    }
}
