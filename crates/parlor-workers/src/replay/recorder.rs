//! Writes a recording while a world runs.

use super::file::{ChangeKind, RecordedChange, Recording, RecordingError, RecordingHeader};
use super::prompt_notes::PromptNotes;
use parlor_model::{ConversationId, Slug};
use parlor_os::private;
use parlor_ports::PortResult;
use parlor_ports::page::Cursor;
use parlor_ports::store::{Change, Happening, LineLogStore};
use std::collections::HashSet;
use std::fs::{File, OpenOptions};
use std::io::{BufReader, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// How often the log is polled when this process commits nothing.
const POLL_EVERY: Duration = Duration::from_millis(100);
/// Changes read in one go.
const CHANGES_MAX: u32 = 512;

#[derive(Debug)]
pub struct Recorder {
    file: File,
    notes: PromptNotes,
    /// Conversations that are recorded from their beginning.
    recorded_conversations: HashSet<ConversationId>,
    /// The last change in the recording.
    last: Option<Cursor>,
    /// The file's last entry at the time it was opened.
    last_entry_at_open: Option<RecordedChange>,
    /// Whether a write has failed, and been logged.
    has_failed: bool,
}

impl Recorder {
    /// Begins a recording, or continues an existing one of the same run.
    ///
    /// # Errors
    /// Fails if the file can't be written, or holds another run.
    pub fn open(
        path: &Path,
        header: &RecordingHeader,
        notes: PromptNotes,
    ) -> Result<Self, RecordingError> {
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false);
        let mut file = private::open(path, &mut options)?;

        let mut entries = Vec::new();
        if file.metadata()?.len() == 0 {
            let mut line = serde_json::to_vec(header).map_err(std::io::Error::from)?;
            line.push(b'\n');
            file.write_all(&line)?;
            file.sync_data()?;
        } else {
            let recording = Recording::read(BufReader::new(&file))?;
            if !is_same_run(&recording.header, header) {
                let reason =
                    "it holds a run of another world, seed or command: name another file".into();
                return Err(RecordingError::Line { line: 1, reason });
            }
            // Cut off a partial last line.
            file.set_len(recording.whole_bytes)?;
            file.seek(SeekFrom::End(0))?;
            entries = recording.entries;
        }

        let recorded_conversations: HashSet<_> = entries
            .iter()
            .filter_map(|entry| entry.what.opened())
            .collect();
        let last_entry = entries.pop();
        Ok(Self {
            file,
            notes,
            recorded_conversations,
            last: last_entry
                .as_ref()
                .and_then(|entry| entry.cursor.parse().ok()),
            last_entry_at_open: last_entry,
            has_failed: false,
        })
    }

    /// Whether this store continues the run in the file. A different store does not, nor does one that has since
    /// been deleted or restored: the file's last change never happened there, so nothing would follow it.
    pub async fn goes_on_in(&self, store: &dyn LineLogStore) -> PortResult<bool> {
        let (Some(last), Some(last_entry)) = (self.last, &self.last_entry_at_open) else {
            return Ok(true);
        };
        if store.latest_change().await? < last {
            return Ok(false);
        }
        let found = store.changes(cursor_before(last), 1).await?;
        match found.first() {
            Some(change) if change.cursor == last => Ok(is_entry_for(last_entry, change)),
            // The message was removed from the store along with the rest of its month.
            _ => Ok(store
                .conversation(last_entry.what.conversation())
                .await?
                .is_some()),
        }
    }

    /// The last change in the file, or `None` if nothing has been recorded yet.
    pub fn last(&self) -> Option<Cursor> {
        self.last
    }

    /// Writes the changes of conversations that are recorded from their beginning. A write failure is logged once,
    /// and the world keeps running.
    pub fn write(&mut self, changes: &[Change], world: &Slug) {
        let mut lines = Vec::new();
        for change in changes.iter().filter(|change| change.world == *world) {
            let note = match &change.happening {
                Happening::Message(message) => self.notes.take(message.id),
                _ => None,
            };
            let Some(entry) = RecordedChange::of(change, note) else {
                continue;
            };
            // A conversation is recorded only if its opening is.
            self.recorded_conversations.extend(entry.what.opened());
            if self
                .recorded_conversations
                .contains(&entry.what.conversation())
            {
                serde_json::to_writer(&mut lines, &entry).expect("entries always serialise");
                lines.push(b'\n');
            }
            self.last = Some(change.cursor);
        }

        let written = self.file.write_all(&lines);
        if let Err(error) = written
            && !self.has_failed
        {
            self.has_failed = true;
            tracing::error!(%error, "the recording can't be written; the world goes on without it");
        }
    }

    /// Follows the log of changes until cancelled, then reads it to the end.
    pub async fn run(
        mut self,
        store: Arc<dyn LineLogStore>,
        world: Slug,
        mut cursor: Cursor,
        cancel: CancellationToken,
    ) {
        let mut commits = store.commits();
        loop {
            // This is checked before the read, so that a read to the end follows the cancellation.
            let is_cancelled = cancel.is_cancelled();
            match store.changes(cursor, CHANGES_MAX).await {
                Ok(changes) => {
                    self.write(&changes, &world);
                    if let Some(last) = changes.last() {
                        cursor = last.cursor;
                        continue;
                    }
                }
                Err(error) => tracing::warn!(%error, "the recorder can't read, trying again"),
            }
            if is_cancelled {
                return;
            }
            tokio::select! {
                () = cancel.cancelled() => {}
                changed = commits.changed() => if changed.is_err() { return },
                () = tokio::time::sleep(POLL_EVERY) => {}
            }
        }
    }
}

fn is_same_run(found: &RecordingHeader, ours: &RecordingHeader) -> bool {
    found.world == ours.world
        && found.seed == ours.seed
        && found.command == ours.command
        && found.source == ours.source
        && found.files == ours.files
}

/// The position immediately before `cursor` in the log.
fn cursor_before(cursor: Cursor) -> Cursor {
    let (major, minor) = match cursor.minor {
        0 => (cursor.major - 1, i64::MAX),
        minor => (cursor.major, minor - 1),
    };
    Cursor { major, minor }
}

/// Whether the entry records this change.
fn is_entry_for(entry: &RecordedChange, change: &Change) -> bool {
    match (&entry.what, &change.happening) {
        (ChangeKind::Said(said), Happening::Message(message)) => said.message.id == message.id,
        (ChangeKind::Opened(ours), Happening::Opened(theirs))
        | (ChangeKind::Closed(ours), Happening::Closed(theirs)) => ours.id == theirs.id,
        _ => false,
    }
}
