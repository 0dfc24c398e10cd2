//! An index of lines, together with the state of the store that it reflects.

use super::limits::RecallLimits;
use super::reading::{PAGE_LINES, PAST_LINES_MAX, READ_BYTES_MAX, latest_lines, pages};
use metrics::counter;
use parlor_crisis::CrisisHelp;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::past_lines::{ChatProgress, ChatTotals, LineRange};
use parlor_ports::store::PersonMemoryStore;
use parlor_ranking::{Embedding, LineIndex};
use parlor_telemetry::metric;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// An index that would grow beyond either of these is built again, from the latest lines.
const SLOTS_MAX: usize = PAST_LINES_MAX / 4 * 5;
const INDEX_BYTES_MAX: usize = READ_BYTES_MAX / 2 * 3;
/// Limits the embeddings in an index, at one byte per dimension. Only the latest lines that fit are searched by
/// meaning.
const EMBEDDING_BYTES_MAX: usize = 48 << 20;
/// Maximum number of ranges of lines that one answer queues for embedding.
const QUEUED_RANGES_MAX: usize = 64;

#[derive(Clone)]
pub struct PastSnapshot {
    pub index: Arc<LineIndex>,
    /// `None` for chats, and for a room that is gone.
    pub(crate) room: Option<Arc<Talk>>,
}

#[derive(Default)]
pub(super) struct KnownLines {
    index: Arc<LineIndex>,
    /// The crisis phrases with which the indexed lines were classified.
    phrases: Option<Arc<CrisisHelp>>,
    /// The model that produced the embeddings in the index.
    model: String,
    pub(super) chats: HashMap<ConversationId, ChatProgress>,
    pub(super) totals: ChatTotals,
    pub(super) room: Option<Arc<Talk>>,
}

/// The update that the index needs for one talk.
pub(super) struct TalkUpdateNeeded {
    /// The lines to read. If `after` is 0, they replace all of the talk's lines in the index.
    pub(super) range: LineRange,
    pub(super) branched_from: Vec<ConversationId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum IndexUpdate {
    Applied,
    /// The index had grown too large and is now empty, so the update must be worked out again.
    StartedOver,
}

impl KnownLines {
    pub(super) fn snapshot(&self) -> PastSnapshot {
        PastSnapshot {
            index: self.index.clone(),
            room: self.room.clone(),
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.index.bytes()
    }

    /// Starts over if the lines were classified with other phrases.
    pub(super) fn classify_with(&mut self, phrases: Arc<CrisisHelp>) {
        let known = self.phrases.as_ref();
        if !known.is_some_and(|known| Arc::ptr_eq(known, &phrases)) {
            self.phrases = Some(phrases);
            self.start_over();
        }
    }

    fn start_over(&mut self) {
        *self = Self {
            phrases: self.phrases.take(),
            ..Self::default()
        };
    }

    /// Reads the lines that `updates` name, which must list the latest talk first. If the store fails, the index is
    /// left unchanged.
    pub(super) async fn apply(
        &mut self,
        store: &dyn PersonMemoryStore,
        limits: &RecallLimits,
        kind: TalkKind,
        updates: Vec<TalkUpdateNeeded>,
    ) -> PortResult<IndexUpdate> {
        if updates.is_empty() {
            return Ok(IndexUpdate::Applied);
        }
        let ranges: Vec<_> = updates.iter().map(|update| update.range).collect();
        let reading = latest_lines(store, limits, kind, &ranges).await?;

        if self.would_overflow(&updates, reading.bytes) {
            self.start_over();
            return Ok(IndexUpdate::StartedOver);
        }

        // The index is moved to a blocking thread and back.
        let mut known = std::mem::take(self);
        *self = limits
            .off_thread(move || {
                let _permit = reading.permit;
                known.add_lines(&updates, reading.lines);
                known
            })
            .await?;
        Ok(IndexUpdate::Applied)
    }

    /// Whether the index would be too large after `updates`, whose lines take `read_bytes`. That is never so for an
    /// empty index, so that the caller's loop ends.
    fn would_overflow(&self, updates: &[TalkUpdateNeeded], read_bytes: usize) -> bool {
        // A range from 0 reads a talk again, whose lines then mostly replace themselves.
        let replaced_bytes: usize = updates
            .iter()
            .filter(|update| update.range.after == 0)
            .flat_map(|update| self.index.lines_of(update.range.talk))
            .map(|indexed| LineIndex::bytes_for_line(&indexed.line.text))
            .sum();
        let bytes =
            self.index.bytes_without_embeddings() + read_bytes.saturating_sub(replaced_bytes);
        let slots = self.index.slots_used();
        slots > 0 && (slots > SLOTS_MAX || bytes > INDEX_BYTES_MAX)
    }

    /// Adds the lines that were read for `updates` to the index, the oldest talk first.
    fn add_lines(
        &mut self,
        updates: &[TalkUpdateNeeded],
        read_lines: Vec<(ConversationId, TalkLine)>,
    ) {
        let index = Arc::make_mut(&mut self.index);
        let mut by_talk: HashMap<_, Vec<_>> = HashMap::new();
        for (talk, line) in read_lines {
            by_talk.entry(talk).or_default().push(line);
        }

        let mut new_lines = Vec::new();
        for TalkUpdateNeeded {
            range,
            branched_from,
        } in updates.iter().rev()
        {
            let mut lines = by_talk.remove(&range.talk).unwrap_or_default();
            let is_read_again = range.after == 0 && index.lines_of(range.talk).next().is_some();
            if is_read_again {
                index.drop_changed(range.talk, &mut lines);
            }
            if !lines.is_empty() {
                index.add_talk(range.talk, branched_from);
            }
            new_lines.extend(lines.into_iter().map(|line| (range.talk, line)));
        }
        index.append(&self.phrases.clone().unwrap_or_default(), new_lines);
    }

    /// Loads missing embeddings from the store. Returns the latest ranges of lines for which the store has none either,
    /// among the talks for which `is_recalled` returns true.
    pub(super) async fn read_embeddings(
        &mut self,
        store: &dyn PersonMemoryStore,
        model: &str,
        dimensions: usize,
        is_recalled: impl Fn(ConversationId) -> bool,
    ) -> PortResult<Vec<LineRange>> {
        if self.model != model {
            Arc::make_mut(&mut self.index).drop_embeddings();
            model.clone_into(&mut self.model);
        }

        let mut unloaded_lines = self
            .index
            .without_embeddings(EMBEDDING_BYTES_MAX / dimensions.max(1));
        unloaded_lines.retain(|(talk, _)| is_recalled(*talk));
        let lacking = self
            .load_stored_embeddings(store, model, dimensions, &unloaded_lines)
            .await?;

        let mut ranges = as_ranges(
            unloaded_lines
                .into_iter()
                .filter(|line| lacking.contains(line)),
        );
        ranges.truncate(QUEUED_RANGES_MAX);
        Ok(ranges)
    }

    /// Adds the stored embeddings of `lines`, each given by its talk and order, to the index. Returns the lines for
    /// which the store has none. An embedding with other `dimensions` can't be compared, so its line gets an empty
    /// list.
    async fn load_stored_embeddings(
        &mut self,
        store: &dyn PersonMemoryStore,
        model: &str,
        dimensions: usize,
        lines: &[(ConversationId, u32)],
    ) -> PortResult<HashSet<(ConversationId, u32)>> {
        let mut lacking: HashSet<_> = lines.iter().copied().collect();
        let mut has_other_dimensions = false;
        for page in pages(&as_ranges(lines.iter().copied()), PAGE_LINES) {
            for stored in store.line_embeddings(model, &page).await? {
                counter!(metric::RECALL_BYTES).increment(stored.bytes.len() as u64);
                let mut embeddings = Embedding::unpack(&stored.bytes);
                if embeddings
                    .iter()
                    .any(|embedding| embedding.dimensions() != dimensions)
                {
                    has_other_dimensions = true;
                    embeddings.clear();
                }
                lacking.remove(&(stored.talk, stored.order));
                Arc::make_mut(&mut self.index).set_embeddings(
                    stored.talk,
                    stored.order,
                    embeddings,
                );
            }
        }

        if has_other_dimensions {
            tracing::warn!(
                model,
                "lines were embedded by another model of this name, and are found by their words only: \
                give the model in the setting 'embeddings' a name of its own"
            );
        }
        Ok(lacking)
    }
}

/// Merges consecutive lines of a talk into ranges.
fn as_ranges(latest_first: impl Iterator<Item = (ConversationId, u32)>) -> Vec<LineRange> {
    let mut ranges: Vec<LineRange> = Vec::new();
    for (talk, order) in latest_first {
        match ranges.last_mut() {
            Some(last) if last.talk == talk && last.after == order => last.after -= 1,
            _ => ranges.push(LineRange {
                talk,
                after: order - 1,
                through: order,
            }),
        }
    }
    ranges
}
