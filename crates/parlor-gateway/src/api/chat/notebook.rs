//! A person's notebook with one character: its entries as JSON, and how a change to one is stored.

use crate::described::ToSchema;
use crate::problem::Problem;
use crate::state::AppState;
use chrono::{DateTime, Utc};
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::{ConversationId, LineKey};
use parlor_ports::memories::ReplacedText;
use parlor_ports::notebook::{Notebook, NotebookEntry, NotebookMark, NotebookQuery};
use parlor_ranking::TakenBackLine;
use serde::Serialize;
use uuid::Uuid;

/// Maximum length of a text that a person writes into the notebook.
const WRITTEN_CHARS_MAX: usize = 20_000;
/// Maximum number of marks in one notebook, and of bytes in their text. The notebook is read for every answer.
const MARKS_MAX: usize = 2_000;
const MARK_BYTES_MAX: usize = 200_000;

/// Who put a thing into memory.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum EntrySource {
    /// You said it.
    You,
    /// You wrote it into the notebook, or corrected it there.
    Notebook,
    /// The character said it.
    Character,
    /// Somebody else said it.
    Other,
}

/// One thing that a character remembers.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct EntryShape {
    id: Uuid,
    text: String,
    source: EntrySource,
    /// The speaker's name, if the source is `other`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    from: Option<String>,
    /// When it was said or added.
    at: DateTime<Utc>,
    /// Id of the chat or room in which it was said; null for what you added.
    #[schema(required = true)]
    talk_id: Option<Uuid>,
    /// True if it is always in mind.
    pinned: bool,
}

impl From<NotebookEntry> for EntryShape {
    fn from(entry: NotebookEntry) -> Self {
        let (source, from) = match entry.source {
            MemorySource::Notebook => (EntrySource::Notebook, None),
            MemorySource::Own => (EntrySource::Character, None),
            MemorySource::Heard(_) if entry.is_by_person => (EntrySource::You, None),
            MemorySource::Heard(name) => (EntrySource::Other, Some(name.to_string())),
        };
        Self {
            id: entry.key.0,
            text: entry.text,
            source,
            from,
            at: entry.at,
            talk_id: entry.talk.map(|talk| talk.0),
            pinned: entry.is_pinned,
        }
    }
}

impl EntryShape {
    /// Returns `None` for a mark that has no text written by the person.
    pub(crate) fn of_written(mark: &NotebookMark) -> Option<Self> {
        mark.as_entry().map(Self::from)
    }
}

/// Some of a notebook's entries.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct EntryList {
    items: Vec<EntryShape>,
}

impl From<Vec<NotebookEntry>> for EntryList {
    fn from(entries: Vec<NotebookEntry>) -> Self {
        Self {
            items: entries.into_iter().map(EntryShape::from).collect(),
        }
    }
}

pub(super) async fn entries(
    app: &AppState,
    notebook: &Notebook,
    query: NotebookQuery,
) -> Result<Vec<NotebookEntry>, Problem> {
    Ok(app.talks.notebook(notebook, query).await?)
}

pub(super) fn checked_text(text: &str) -> Result<&str, Problem> {
    if text.chars().count() > WRITTEN_CHARS_MAX || text.contains('\0') {
        let detail = format!(
            "'text' must have at most {WRITTEN_CHARS_MAX} characters and no NUL: shorten it"
        );
        return Err(Problem::refused("invalid_text", detail).with("field", "text"));
    }
    Ok(text.trim())
}

fn entry_text(text: &str) -> Result<String, Problem> {
    match checked_text(text)? {
        "" => Err(Problem::refused(
            "invalid_text",
            "'text' is empty: write something, or delete the entry",
        )
        .with("field", "text")),
        text => Ok(text.to_owned()),
    }
}

/// Changes that are stored together. They are stored as marks: a mark holds a text that the person wrote, pins a
/// remembered line, or hides one.
#[derive(Default)]
pub(super) struct NotebookChange {
    marks_to_store: Vec<NotebookMark>,
    keys_to_remove: Vec<LineKey>,
    /// The entries that were corrected or deleted, each with its talk. The answers to them are withheld too.
    taken_back: Vec<(Option<ConversationId>, TakenBackLine)>,
}

impl NotebookChange {
    /// Returns the new entry's key.
    pub(super) fn add(
        &mut self,
        notebook: &Notebook,
        text: &str,
        is_pinned: bool,
        now: DateTime<Utc>,
    ) -> Result<LineKey, Problem> {
        let text = entry_text(text)?;
        // The key is derived from the text, so a repeated request doesn't add a second entry.
        let of = &notebook.acquaintance;
        let key = LineKey(Uuid::new_v5(
            &notebook.story_id().map_or(of.owner, |story| story.0),
            format!("{}/{}/{text}", of.world, of.character).as_bytes(),
        ));
        self.marks_to_store.retain(|mark| mark.key != key);
        self.marks_to_store.push(NotebookMark {
            key,
            talk: None,
            at: now,
            text: Some(text),
            hides_line: false,
            is_pinned,
            is_apart: false,
        });
        Ok(key)
    }

    /// Changes an entry's text, its pin, or both. An argument of `None` leaves that part unchanged.
    pub(super) fn change(
        &mut self,
        entry: &NotebookEntry,
        text: Option<&str>,
        is_pinned: Option<bool>,
    ) -> Result<(), Problem> {
        let correction = text
            .filter(|text| *text != entry.text)
            .map(entry_text)
            .transpose()?;
        let is_pinned = is_pinned.unwrap_or(entry.is_pinned);
        if correction.is_none() && is_pinned == entry.is_pinned {
            return Ok(());
        }
        if let Some(correction) = &correction {
            self.take_back(entry, correction);
        }

        // The entry's mark holds the person's own words: this correction, or those that they wrote before.
        let earlier_text = (entry.source == MemorySource::Notebook).then(|| entry.text.clone());
        let mark_text = correction.or(earlier_text);
        self.marks_to_store.retain(|mark| mark.key != entry.key);
        // A line that is neither corrected nor pinned needs no mark.
        if mark_text.is_none() && !is_pinned {
            self.keys_to_remove.push(entry.key);
        } else {
            let hides_line = mark_text.is_some() && entry.talk.is_some();
            self.marks_to_store.push(NotebookMark {
                text: mark_text,
                hides_line,
                is_pinned,
                ..hiding_mark(entry)
            });
        }
        Ok(())
    }

    fn take_back(&mut self, entry: &NotebookEntry, replacement: &str) {
        let line = TakenBackLine {
            key: entry.key,
            at: entry.at,
            text: entry.text.clone(),
            replacement: replacement.to_owned(),
        };
        self.taken_back.push((entry.talk, line));
    }

    pub(super) fn delete(&mut self, entry: &NotebookEntry) {
        self.take_back(entry, "");
        // A line stays in its talk, so a mark has to hide it. An entry that the person added is only a mark.
        match entry.talk {
            Some(_) => self.marks_to_store.push(hiding_mark(entry)),
            None => self.keys_to_remove.push(entry.key),
        }
    }

    /// Stores the change, after withholding the answers that drew on the words which it takes back. Fails if the
    /// notebook would become too large.
    pub(super) async fn store(
        mut self,
        app: &AppState,
        notebook: &Notebook,
    ) -> Result<(), Problem> {
        self.keys_to_remove
            .retain(|key| self.marks_to_store.iter().all(|mark| mark.key != *key));
        if self.marks_to_store.is_empty() && self.keys_to_remove.is_empty() {
            return Ok(());
        }

        for mark in &mut self.marks_to_store {
            mark.talk = notebook.story_id().or(mark.talk);
            mark.is_apart = notebook.is_apart();
        }
        self.check_size(app, notebook).await?;

        app.talks
            .withhold_answers_to_entries(notebook, self.taken_back)
            .await?;

        // An export lists only the memories that have a row, so make sure that this one has one.
        let acquaintance = &notebook.acquaintance;
        let memory = app.store.memory(acquaintance).await?;
        if memory.revision == 0 {
            app.store
                .save_memory(acquaintance, &memory, ReplacedText::Overwrite)
                .await?;
        }
        Ok(app
            .store
            .change_notebook(acquaintance, &self.marks_to_store, &self.keys_to_remove)
            .await?)
    }

    /// Fails if the notebook would have too many marks, or too much text in them, after this change.
    async fn check_size(&self, app: &AppState, notebook: &Notebook) -> Result<(), Problem> {
        let mut marks = app.store.marks_of(&notebook.acquaintance).await?;
        let forgotten_until = app.talks.forgotten_until(notebook).await?;
        marks.retain(|mark| {
            mark.is_in_notebook(notebook.story_id()) && Some(mark.at) > forgotten_until
        });
        let is_changed = |key| {
            self.keys_to_remove.contains(key)
                || self.marks_to_store.iter().any(|mark| mark.key == *key)
        };
        let resulting_marks: Vec<_> = marks
            .iter()
            .filter(|mark| !mark.is_withholding() && !is_changed(&mark.key))
            .chain(&self.marks_to_store)
            .collect();

        let bytes: usize = resulting_marks
            .iter()
            .filter_map(|mark| mark.text.as_ref())
            .map(String::len)
            .sum();
        if resulting_marks.len() > MARKS_MAX || bytes > MARK_BYTES_MAX {
            let detail = format!(
                "a notebook holds {MARKS_MAX} changes and {MARK_BYTES_MAX} bytes of your own words: delete some that you \
                 added, or delete lines in their talks"
            );
            return Err(Problem::conflict("notebook_full", detail));
        }
        Ok(())
    }
}

fn hiding_mark(entry: &NotebookEntry) -> NotebookMark {
    NotebookMark {
        key: entry.key,
        talk: entry.talk,
        at: entry.at,
        text: None,
        hides_line: true,
        is_pinned: false,
        is_apart: false,
    }
}

pub(super) fn unknown_entry(id: Uuid) -> Problem {
    Problem::not_found(
        "unknown_entry",
        format!("nothing of yours is remembered as {id}: read the notebook again"),
    )
}
