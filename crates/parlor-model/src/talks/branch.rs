//! Branches of chats and rooms. A copied line keeps its id and its time, by which it is found again.

use crate::id::ConversationId;
use chrono::{DateTime, TimeDelta, Utc};

/// What a line adds to the size of a branch besides its text, in bytes.
pub const BRANCH_BYTES_PER_LINE: u32 = 200;
/// How many ancestors a branch remembers; the nearest are kept.
const ANCESTORS_MAX: usize = 32;

/// Whether taking back a line's text also takes it from the line's copies in the editor's own branches. The copies in
/// other people's branches always follow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EditScope {
    WithBranches,
    ThisTalk,
}

/// Where a talk comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TalkLineage {
    pub id: ConversationId,
    pub created_at: DateTime<Utc>,
    /// The talks that it descends from, nearest first. Empty for a talk that is not a branch, and for a branch that was
    /// stored without them.
    pub branched_from: Vec<ConversationId>,
}

impl TalkLineage {
    /// The lineage of a new branch whose last line was said at `last_at`. It begins after that line, even if the
    /// clocks of two servers differ.
    #[must_use]
    pub fn branch(&self, id: ConversationId, last_at: DateTime<Utc>, now: DateTime<Utc>) -> Self {
        let ancestors = [&self.id].into_iter().chain(&self.branched_from);
        Self {
            id,
            created_at: now.max(last_at + TimeDelta::milliseconds(1)),
            branched_from: ancestors.take(ANCESTORS_MAX).copied().collect(),
        }
    }

    /// True if `other`, which also holds the line that was said at `said_at`, copied it from this talk. Taking a line
    /// back propagates only in this direction: never to the talk that a branch was made from, nor to a sibling branch.
    pub fn is_source_of(&self, other: &Self, said_at: DateTime<Utc>) -> bool {
        let was_said_here = self.created_at <= said_at;
        other.branched_from.contains(&self.id)
            || (was_said_here && self.created_at < other.created_at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    fn at(seconds: i64) -> DateTime<Utc> {
        DateTime::UNIX_EPOCH + TimeDelta::seconds(seconds)
    }

    fn id(n: u128) -> ConversationId {
        ConversationId(Uuid::from_u128(n))
    }

    #[test]
    fn a_talk_is_the_source_of_a_line_only_for_its_descendants() {
        let said_at = at(10);
        let original = TalkLineage {
            id: id(0),
            created_at: at(0),
            branched_from: Vec::new(),
        };
        let from_a_slow_clock = original.branch(id(1), said_at, at(5));
        let sibling = original.branch(id(2), said_at, at(20));
        let grandchild = from_a_slow_clock.branch(id(3), said_at, at(30));
        let without_ancestors = TalkLineage {
            branched_from: Vec::new(),
            ..original.branch(id(4), said_at, at(40))
        };
        let all = [
            original,
            from_a_slow_clock,
            sibling,
            grandchild,
            without_ancestors,
        ];
        let reached = all.each_ref().map(|talk| {
            let copies = all.iter().filter(|other| talk.is_source_of(other, said_at));
            copies.map(|copy| copy.id.0.as_u128()).collect::<Vec<_>>()
        });
        assert_eq!(reached, [vec![1, 2, 3, 4], vec![3], vec![], vec![], vec![]]);
    }
}
