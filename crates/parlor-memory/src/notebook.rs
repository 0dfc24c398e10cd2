//! What a person is shown of a character's memory.

use super::choice::LATEST_LINES;
use super::reach::MemoryReach;
use parlor_model::talks::memory_source::MemorySource;
use parlor_ports::notebook::{NotebookEntry, NotebookQuery};
use parlor_ranking::{FoundLine, Past, RecallCue};
use std::collections::HashSet;
use uuid::Uuid;

/// How many of the person's lines are listed, in addition to those that they have pinned or
/// corrected.
const LISTED_LINES_MAX: usize = 100;

pub(crate) fn entries(
    reach: &MemoryReach<'_>,
    person: Uuid,
    query: &NotebookQuery,
) -> Vec<NotebookEntry> {
    let indexes = reach.indexes();
    let past = Past::new(&indexes, reach);
    let marks: Vec<_> = reach.reading.forgetting.marks_of(person).collect();

    let entry_of = |found: FoundLine<'_>| {
        let mark = marks.iter().find(|mark| mark.key == found.indexed.key);
        let source = reach.source_of(found);
        let is_written = source == MemorySource::Notebook;
        mark.and_then(|mark| mark.as_entry())
            .unwrap_or_else(|| NotebookEntry {
                key: found.indexed.key,
                text: found.indexed.line.text.clone(),
                source,
                at: found.indexed.line.at,
                talk: (!is_written).then_some(found.talk.id),
                is_pinned: mark.is_some_and(|mark| mark.is_pinned),
                is_by_person: found.is_by(person),
                is_editable: !is_written && found.indexed.line.account == Some(person),
            })
    };

    let mut entries: Vec<_> = match query {
        NotebookQuery::Overview => {
            let latest = past
                .latest()
                .take(LATEST_LINES)
                .filter(|found| found.source != MemoryReach::WRITTEN)
                .collect();
            let disclosures = Past::disclosures(latest, person, LISTED_LINES_MAX)
                .into_iter()
                .map(entry_of);
            // People always see what they wrote themselves, even if it is too painful to be recalled.
            marks
                .iter()
                .rev()
                .filter_map(|mark| {
                    mark.as_entry()
                        .or_else(|| past.find_at(mark.key, mark.at).map(entry_of))
                })
                .chain(disclosures)
                .collect()
        }
        NotebookQuery::Search(words) => {
            let cue = RecallCue::new(words, &[]);
            past.relevant(&cue)
                .into_iter()
                .filter(|found| cue.is_in(&found.indexed.line.text))
                .map(entry_of)
                .filter(|entry| entry.is_editable)
                .take(LISTED_LINES_MAX)
                .collect()
        }
        NotebookQuery::Keys(keys) => {
            let mut matches: Vec<_> = past.find(keys).into_iter().map(entry_of).collect();
            matches.extend(
                marks
                    .iter()
                    .filter(|mark| keys.contains(&mark.key))
                    .filter_map(|mark| mark.as_entry()),
            );
            matches
        }
    };

    let mut seen = HashSet::new();
    entries.retain(|entry| seen.insert(entry.key));
    entries
}
