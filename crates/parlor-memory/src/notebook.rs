//! What a person is shown of a character's memory.

use super::choice::LATEST_LINES;
use super::reach::MemoryReach;
use parlor_model::LineKey;
use parlor_model::talks::memory_source::MemorySource;
use parlor_ports::notebook::{NotebookEntry, NotebookMark, NotebookQuery};
use parlor_ranking::{FoundLine, Past, RecallCue};
use std::collections::HashSet;
use uuid::Uuid;

/// How many of the person's lines are listed, in addition to those that they have pinned or
/// corrected.
const LISTED_LINES_MAX: usize = 100;

/// Answers a query about what a character remembers of `person`. No line is listed twice.
pub(crate) fn entries(
    reach: &MemoryReach<'_>,
    person: Uuid,
    query: &NotebookQuery,
) -> Vec<NotebookEntry> {
    let indexes = reach.indexes();
    let story = reach.reading.search.story_id();
    let notebook = NotebookReader {
        reach,
        past: Past::new(&indexes, reach),
        person,
        // A pin goes with its line, also into a branch. The person's own words stay in their notebook.
        marks: reach
            .reading
            .forgetting
            .marks_of(person)
            .filter(|mark| mark.text.is_none() || mark.is_in_notebook(story))
            .collect(),
    };
    let mut entries = match query {
        NotebookQuery::Overview => notebook.overview(),
        NotebookQuery::Search(words) => notebook.search(words),
        NotebookQuery::Keys(keys) => notebook.with_keys(keys),
    };

    let mut seen = HashSet::new();
    entries.retain(|entry| seen.insert(entry.key));
    entries
}

struct NotebookReader<'a> {
    reach: &'a MemoryReach<'a>,
    past: Past<'a>,
    person: Uuid,
    /// What the person has pinned, corrected, hidden or added in the notebook.
    marks: Vec<&'a NotebookMark>,
}

impl NotebookReader<'_> {
    /// The lines that the person has marked, followed by those in which they have told something about themselves.
    fn overview(&self) -> Vec<NotebookEntry> {
        let latest_said = self
            .past
            .latest()
            .take(LATEST_LINES)
            .filter(|found| found.source != MemoryReach::NOTEBOOK_INDEX)
            .collect();
        let disclosures = Past::disclosures(latest_said, self.person, LISTED_LINES_MAX)
            .into_iter()
            .map(|found| self.entry_for(found));

        // People always see what they wrote themselves, even if it is too painful to be recalled.
        let marked = self.marks.iter().rev().filter_map(|mark| {
            mark.as_entry().or_else(|| {
                let found = self.past.find_at(mark.key, mark.at)?;
                Some(self.entry_for(found))
            })
        });
        marked.chain(disclosures).collect()
    }

    /// The lines that contain the words, among those that the person may pin, correct or hide.
    fn search(&self, words: &str) -> Vec<NotebookEntry> {
        let present_names = [];
        let cue = RecallCue::new(words, &present_names);
        self.past
            .relevant(&cue)
            .into_iter()
            .filter(|found| cue.is_in(&found.indexed.line.text))
            .map(|found| self.entry_for(found))
            .filter(|entry| entry.is_editable)
            .take(LISTED_LINES_MAX)
            .collect()
    }

    fn with_keys(&self, keys: &[LineKey]) -> Vec<NotebookEntry> {
        let said = self
            .past
            .find(keys)
            .into_iter()
            .map(|found| self.entry_for(found));
        let written_by_person = self
            .marks
            .iter()
            .filter(|mark| keys.contains(&mark.key))
            .filter_map(|mark| mark.as_entry());
        said.chain(written_by_person).collect()
    }

    /// The entry for a line. If the person has corrected the line, it has their words.
    fn entry_for(&self, found: FoundLine<'_>) -> NotebookEntry {
        let line = &found.indexed.line;
        let mark = self.marks.iter().find(|mark| mark.key == found.indexed.key);
        let source = self.reach.source_of(found);
        if let Some(entry) = mark.and_then(|mark| mark.as_entry()) {
            return entry;
        }

        let was_said_in_talk = source != MemorySource::Notebook;
        NotebookEntry {
            key: found.indexed.key,
            text: line.text.clone(),
            source,
            at: line.at,
            talk: was_said_in_talk.then_some(found.talk.id),
            is_pinned: mark.is_some_and(|mark| mark.is_pinned),
            is_by_person: found.is_by(self.person),
            is_editable: was_said_in_talk && line.account == Some(self.person),
        }
    }
}
