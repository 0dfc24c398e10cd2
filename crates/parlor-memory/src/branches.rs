//! Finds the talks that are related to a talk: its ancestors, its branches, and its ancestors'
//! other branches.

use chrono::{DateTime, Utc};
use parlor_model::ConversationId;
use parlor_model::talks::talk::Talk;
use parlor_ranking::{IndexedLine, LineIndex};
use std::collections::HashSet;
use std::sync::Arc;

/// Earlier releases stored branches without their ancestors. Such a talk is recognised as related
/// if its first line by a person is among this many first lines of the current talk.
const FIRST_LINES: usize = 64;

#[derive(Default)]
pub(crate) struct RelatedTalks {
    talks: HashSet<ConversationId>,
    /// The time of the first line that a related talk has and this talk lacks. Related talks that
    /// are themselves branches are ignored.
    pub(crate) branched_off_at: Option<DateTime<Utc>>,
}

impl RelatedTalks {
    /// Finds the relatives of `current` among the indexed talks, and the time from which they differ from it.
    pub(crate) fn of(current: &Talk, indexes: &[Arc<LineIndex>]) -> Self {
        let first_keys: foldhash::HashSet<_> = lines_of(indexes, current.id)
            .take(FIRST_LINES)
            .map(|indexed| indexed.key)
            .collect();

        // A talk is related if it is an ancestor, branches from this talk or an ancestor, or begins with a copied line.
        let is_family = |talk: &ConversationId| {
            *talk == current.id || current.state.branched_from.contains(talk)
        };
        let related: Vec<_> = indexes
            .iter()
            .flat_map(|index| index.talks())
            .filter(|talk| talk.id != current.id)
            .filter(|talk| {
                let is_copy = talk.first_said.is_some_and(|key| first_keys.contains(&key));
                is_family(&talk.id) || talk.branched_from.iter().any(is_family) || is_copy
            })
            .collect();
        if related.is_empty() {
            return Self::default();
        }

        // This talk has branched off where an original talk first has a line that this one lacks.
        let own_keys: foldhash::HashSet<_> = lines_of(indexes, current.id)
            .map(|indexed| indexed.key)
            .collect();
        let first_lacking_lines = related
            .iter()
            .filter(|talk| talk.branched_from.is_empty())
            .filter_map(|talk| {
                lines_of(indexes, talk.id).find(|indexed| {
                    !own_keys.contains(&indexed.key) && !indexed.line.changes.deleted
                })
            });

        Self {
            branched_off_at: first_lacking_lines.map(|indexed| indexed.line.at).min(),
            talks: related.iter().map(|talk| talk.id).collect(),
        }
    }

    pub(crate) fn contains(&self, talk: ConversationId) -> bool {
        self.talks.contains(&talk)
    }
}

fn lines_of(
    indexes: &[Arc<LineIndex>],
    talk: ConversationId,
) -> impl Iterator<Item = &IndexedLine> {
    indexes.iter().flat_map(move |index| index.lines_of(talk))
}
