//! A trie of token sequences, walked one token at a time.
//!
//! A node is a sequence, and its children are the tokens seen after it. Each node links to the same sequence without
//! its oldest token (its *suffix*). So a step is one draw among the children plus at most a few hops, and an unseen
//! sequence falls back to a shorter one.

use super::ngram::EDGE;
use parlor_model::process::dice::Roll;
use std::ops::Range;

/// A node's index. 0 is the empty sequence.
pub(super) type Node = u32;

/// The empty sequence.
pub(super) const ROOT: Node = 0;
/// The probability of dropping the oldest token when only one continuation was ever seen. Without this, the chain
/// would recite its training text.
const FORGET_CHANCE: f64 = 0.3;

/// A trie stored level by level, with each node's children adjacent.
#[derive(Debug, Clone)]
pub(super) struct Trie {
    tokens: Vec<u32>,
    /// The cumulative count of the node and its preceding siblings.
    totals: Vec<u32>,
    /// The index of each node's first child. The next node's children follow directly after its own.
    first_child: Vec<u32>,
    /// The node for the same sequence without its oldest token.
    suffix: Vec<Node>,
    /// The first node of each level.
    levels: Vec<u32>,
}

impl Trie {
    /// A trie with only the root, to be filled from a file.
    pub(super) fn new() -> Self {
        Self {
            tokens: vec![EDGE],
            totals: vec![0],
            first_child: Vec::new(),
            suffix: Vec::new(),
            levels: vec![0],
        }
    }

    pub(super) fn len(&self) -> usize {
        self.tokens.len()
    }

    /// Starts the children of `parent`. Parents must come in index order.
    pub(super) fn begin_children(&mut self, parent: usize) {
        let next = self.tokens.len() as u32;
        // The children of a level's first node start the next level.
        if self.levels.last() == Some(&(parent as u32)) {
            self.levels.push(next);
        }
        self.first_child.push(next);
    }

    /// Adds a child. `total` is the cumulative count of it and its preceding siblings.
    pub(super) fn push(&mut self, token: u32, total: u32) {
        self.tokens.push(token);
        self.totals.push(total);
    }

    /// Computes each node's suffix link, once all nodes are added.
    pub(super) fn close(&mut self) {
        // Nodes of the last level have no children.
        let end = self.tokens.len() as u32;
        self.first_child.resize(self.tokens.len() + 1, end);
        self.suffix = vec![ROOT; self.tokens.len()];
        for parent in 1..self.tokens.len() as u32 {
            for child in self.children(parent) {
                let token = self.tokens[child as usize];
                self.suffix[child as usize] = self.advance(self.suffix[parent as usize], token);
            }
        }
    }

    /// The token of a node; [`EDGE`] for the root.
    pub(super) fn token(&self, node: usize) -> u32 {
        self.tokens.get(node).copied().unwrap_or(EDGE)
    }

    /// The length of a node's sequence.
    pub(super) fn depth(&self, node: usize) -> usize {
        self.levels
            .partition_point(|first| *first as usize <= node)
            .saturating_sub(1)
    }

    /// How often a token was seen in total.
    pub(super) fn count(&self, token: u32) -> u32 {
        self.child(ROOT, token).map_or(0, |node| {
            let before = match node {
                // Node 1 is the root's first child, so it has no preceding sibling.
                1 => 0,
                _ => self.totals[node as usize - 1],
            };
            self.totals[node as usize] - before
        })
    }

    /// How many tokens were seen, edges included.
    pub(super) fn total(&self) -> u32 {
        self.children(ROOT)
            .last()
            .map_or(0, |last| self.totals[last as usize])
    }

    fn children(&self, node: Node) -> Range<Node> {
        self.first_child[node as usize]..self.first_child[node as usize + 1]
    }

    fn child(&self, node: Node, token: u32) -> Option<Node> {
        let range = self.children(node);
        let siblings = &self.tokens[range.start as usize..range.end as usize];
        let at = siblings.binary_search(&token).ok()?;
        Some(range.start + at as u32)
    }

    /// The longest known suffix of the sequence of `node` followed by `token`.
    pub(super) fn advance(&self, mut node: Node, token: u32) -> Node {
        loop {
            if let Some(child) = self.child(node, token) {
                return child;
            }
            if node == ROOT {
                return ROOT;
            }
            node = self.suffix[node as usize];
        }
    }

    /// Draws the token that follows `node`, and returns it with the new node. [`EDGE`] means the end.
    pub(super) fn step(&self, mut node: Node, roll: &mut Roll) -> (u32, Node) {
        let has_several_tokens = node >= self.levels.get(2).copied().unwrap_or(Node::MAX);
        if has_several_tokens && self.children(node).len() == 1 && roll.chance(FORGET_CHANCE) {
            node = self.suffix[node as usize];
        }
        // Every hop shortens the sequence, so the loop terminates.
        while self.children(node).is_empty() && node != ROOT {
            node = self.suffix[node as usize];
        }
        let range = self.children(node);
        let totals = &self.totals[range.start as usize..range.end as usize];
        let Some(total_count) = totals.last() else {
            return (EDGE, ROOT);
        };
        let drawn = roll.below(*total_count as usize) as u32;
        let at = totals.partition_point(|total| *total <= drawn) as u32;
        let child = range.start + at;
        (self.tokens[child as usize], child)
    }
}
