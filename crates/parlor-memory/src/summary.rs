//! A model's summary of what a person and a character have said to each other, in chats and rooms. It is used and
//! renewed only while no other person listens, and leaves out branches.

use super::reach::{MemoryReach, MemoryReading};
use crate::search::CurrentTalk;
use crate::turn::chat_model;
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{AnswerState, ConversationId, MessageKind, Name};
use parlor_ports::memories::{Acquaintance, PersonMemory, ReplacedText};
use parlor_ports::store::PersonMemoryStore;
use parlor_ports::{PortError, PortResult};
use parlor_ranking::recallable::is_recallable;
use parlor_ranking::{FoundLine, LineIndex, Past};
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::{ChatModel, SummarySubject};
use parlor_world::{Character, Prompt, PromptLine, World};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};
use uuid::Uuid;

/// How many lines a summary covers at most when it is written from scratch.
pub(crate) const SUMMARIZED_LINES_MAX: usize = 4_000;
/// Maximum number of model calls after one answer. The work resumes after the next answer.
pub(crate) const CALLS_MAX: usize = 8;
/// Lines are skipped once their summary has been refused this many times, or has failed this many times in another way.
pub(crate) const REFUSALS_MAX: u32 = 2;
const FAILURES_MAX: u32 = 3;
/// The summary is renewed once it lacks this many lines in total, or this many from other talks.
const UNSUMMARIZED_MAX: usize = 20;
const UNSUMMARIZED_ELSEWHERE_MAX: usize = 4;
/// Up to this line of a talk, the prompt uses the latest summary: such a short prompt is cheap to reread.
const UNPINNED_LINES: u32 = 6;
/// On a server where somebody is always talking, the summary is renewed after this long.
const POSTPONED_MAX: Duration = Duration::from_secs(3_600);

async fn until_cache_is_free(model: &dyn ChatModel, speaker: &Character) {
    while let Some(wait) = model.cache_needed_for(speaker) {
        sleep(wait).await;
    }
}

/// True if the talk is long enough for its prompts to use the pinned summary instead of the latest.
fn uses_pinned_summary(talk: &Talk) -> bool {
    talk.state.lines > UNPINNED_LINES
}

/// Returns the summary that this talk may use. A branch gets none if the summary covers what was
/// said in its source after it branched off.
pub(crate) fn for_talk<'a>(reach: &MemoryReach<'a>) -> &'a str {
    let MemoryReading { search, memory, .. } = reach.reading;
    let covers_source_after_branch = reach
        .related
        .branched_off_at
        .is_some_and(|at| at <= memory.through);
    match &search.current_talk {
        _ if !search.searches_chats() || covers_source_after_branch => "",
        Some(current) if uses_pinned_summary(&current.talk) => &memory.pinned,
        _ => &memory.summary,
    }
}

pub(crate) struct Summaries {
    store: Arc<dyn PersonMemoryStore>,
    /// The acquaintances whose summaries are being renewed, each with the latest lines that were found due.
    renewing: Mutex<HashMap<Acquaintance, Arc<DueSummary>>>,
    /// For each acquaintance, how many summaries in a row were refused or have failed.
    failures: Mutex<HashMap<Acquaintance, u32>>,
}

impl Summaries {
    pub(crate) fn new(store: Arc<dyn PersonMemoryStore>) -> Self {
        Self {
            store,
            renewing: Mutex::default(),
            failures: Mutex::default(),
        }
    }

    /// Keeps the summary fixed while the prompt begins with the same line, so that a provider can
    /// cache it. Call this before reading lines, so that any line taken back from then on
    /// invalidates a new summary.
    pub(crate) async fn pin(
        &self,
        world: &World,
        talk: &Talk,
        acquaintance: &Acquaintance,
        first_in_sight: u32,
        memory: &mut PersonMemory,
    ) -> PortResult<()> {
        let phrases = &world.crisis_phrases;
        if !is_recallable(phrases, &memory.summary) || !is_recallable(phrases, &memory.pinned) {
            memory.void_summary();
        }

        // The pin names the talk and the first line of the prompt for which the summary was fixed.
        let prompt_start =
            uses_pinned_summary(talk).then(|| format!("{}/{first_in_sight}", talk.id));
        let has_moved = prompt_start
            .as_ref()
            .is_some_and(|start| *start != memory.pinned_for);
        // A memory with the revision 0 has never been stored.
        if memory.revision == 0 || has_moved {
            memory.pinned.clone_from(&memory.summary);
            memory.pinned_for = prompt_start.unwrap_or_default();
            // A new revision would discard the summary that is being written, so a later answer stores the pin.
            let defers_storing =
                memory.revision > 0 && self.renewing.lock().contains_key(acquaintance);
            if !defers_storing
                && self
                    .store
                    .save_memory(acquaintance, memory, ReplacedText::Overwrite)
                    .await?
            {
                memory.revision += 1;
            }
        }
        Ok(())
    }

    /// Renews the summary in the background. A failure is retried after the next answer.
    pub(crate) fn renew(
        self: Arc<Self>,
        due: Arc<DueSummary>,
        runtime: Arc<WorldRuntime>,
        prompt: Prompt,
    ) {
        // If a renewal is already under way, only its lines are replaced by these.
        let is_already_renewing = self
            .renewing
            .lock()
            .insert(due.acquaintance.clone(), due.clone())
            .is_some();
        if is_already_renewing {
            return;
        }
        tokio::spawn(async move {
            // No answer needs this summary, so it doesn't displace a talk from the model's cache.
            if let Some(model) = chat_model(&runtime, &prompt.speaker) {
                let _ = timeout(POSTPONED_MAX, until_cache_is_free(model, &prompt.speaker)).await;
            }

            // Lines may have been added during that wait, so the latest request is the one that is summarized.
            let latest = self
                .renewing
                .lock()
                .get(&due.acquaintance)
                .cloned()
                .unwrap_or(due);
            if let Err(error) = self.summarize(&latest, &runtime, &prompt).await {
                tracing::debug!(%error, "a summary was not renewed");
            }
            self.renewing.lock().remove(&latest.acquaintance);
        });
    }

    /// Adds the due lines to the summary with at most [`CALLS_MAX`] calls, and stores it after each. It stops without
    /// an error if the memory has changed meanwhile, or if a failed call is to be tried again after a later answer.
    async fn summarize(
        &self,
        due: &DueSummary,
        runtime: &WorldRuntime,
        prompt: &Prompt,
    ) -> PortResult<()> {
        let Some(model) = chat_model(runtime, &prompt.speaker) else {
            return Ok(());
        };

        if !self.is_still_due(due).await? {
            return Ok(());
        }

        let mut memory = due.memory.clone();
        let mut summarized_count = 0;
        if due.lines.len() > 2 * UNSUMMARIZED_MAX && memory.through == memory.since {
            // The summary is being written from scratch and lacks many lines, so don't wait for the
            // start of the prompt to change before using it.
            memory.pinned_for.clear();
        }

        for _ in 0..CALLS_MAX {
            let remaining_lines = &due.lines[summarized_count..];
            let capacity = model
                .summary_capacity(prompt, SummarySubject::Person, remaining_lines)
                .await;
            let lines = &remaining_lines[..capacity];
            let result = model
                .summarize(prompt, SummarySubject::Person, &memory.summary, lines)
                .await;
            let Some(tries_max) = tries_max_after(result.as_ref().err()) else {
                return result.map(drop);
            };

            let tries = 1 + self.failures.lock().remove(&due.acquaintance).unwrap_or(0);
            match result {
                Ok(summary) if is_recallable(&runtime.engine.world().crisis_phrases, &summary) => {
                    memory.summary = summary;
                }
                // A summary that may not be recalled is discarded, and its lines are skipped.
                Ok(_) => {}
                Err(_) if tries < tries_max => {
                    self.failures.lock().insert(due.acquaintance.clone(), tries);
                    break;
                }
                Err(error) => {
                    tracing::warn!(%error, lines = lines.len(), "lines are left out of a character's summary of a person");
                }
            }

            summarized_count += lines.len();
            memory.through = due.times[summarized_count - 1];
            let was_stored = self
                .store
                .save_memory(&due.acquaintance, &memory, ReplacedText::Overwrite)
                .await?;
            if !was_stored || summarized_count == due.lines.len() {
                break;
            }
            memory.revision += 1;
        }
        Ok(())
    }

    /// False if the talk has been deleted or the memory has changed since these lines were found due.
    async fn is_still_due(&self, due: &DueSummary) -> PortResult<bool> {
        // If the talk was deleted before the memory was read, the memory's revision doesn't reveal that its lines are gone.
        if self.store.talk(due.talk, None).await?.is_none() {
            return Ok(false);
        }
        // A summary of an outdated revision could not be stored, so it is not paid for.
        Ok(self.store.memory(&due.acquaintance).await?.revision == due.memory.revision)
    }
}

/// How often the same lines are tried before they are left out of a summary, after a call that ended with this `error`.
/// The model has just answered the person, so a failure is probably about these lines, and would recur after every
/// answer. `None` for an error that doesn't count against the lines, such as a spent budget.
fn tries_max_after(error: Option<&PortError>) -> Option<u32> {
    match error.map(PortError::state) {
        None | Some(AnswerState::Refused | AnswerState::Filtered | AnswerState::BadRequest) => {
            Some(REFUSALS_MAX)
        }
        Some(AnswerState::Unavailable | AnswerState::TooSlow) => Some(FAILURES_MAX),
        Some(_) => None,
    }
}

/// The text of a line, followed by the actions that were taken with it.
pub(crate) fn with_deeds(line: &TalkLine) -> String {
    match line.changes.plot.describe_actions() {
        Some(deeds) => format!("{} (Action taken: {deeds})", line.text),
        None => line.text.clone(),
    }
}

/// A summary that lacks enough lines to be renewed.
pub(crate) struct DueSummary {
    acquaintance: Acquaintance,
    /// The talk whose answer has found it due.
    talk: ConversationId,
    memory: PersonMemory,
    /// The lines that it lacks, oldest first.
    lines: Vec<PromptLine>,
    /// When each was said.
    times: Vec<DateTime<Utc>>,
}

impl DueSummary {
    /// The lines that the summary lacks, if they are enough to renew it and this answer may do so.
    pub(crate) fn of(reach: &MemoryReach<'_>) -> Option<Self> {
        let MemoryReading { search, memory, .. } = reach.reading;
        // A branch can't see all the lines that the summary covers, so it never renews it.
        let current = search.current_talk.as_ref().filter(|current| {
            search.searches_chats() && current.talk.state.branched_from.is_empty()
        })?;
        // The request names whoever is addressed as its subject.
        let acquaintance = search
            .acquaintance()
            .filter(|acquaintance| search.addressed_person() == Some(acquaintance.owner))?;

        let indexes = reach.indexes();
        let past = Past::new(&indexes, reach);
        let lacking = lacking_lines(reach, &past, current, acquaintance.owner);

        // A story has a recap of its own, so the summary can wait until another talk needs it.
        let is_due = (lacking.len() >= UNSUMMARIZED_MAX && !search.is_in_story())
            || count_lines_elsewhere(
                &lacking,
                &indexes,
                current.talk.id,
                acquaintance.owner,
                memory.through,
            ) >= UNSUMMARIZED_ELSEWHERE_MAX;
        if !is_due || lacking.is_empty() {
            return None;
        }

        let times = lacking
            .iter()
            .rev()
            .map(|(found, _)| found.indexed.line.at)
            .collect();
        let lines = lacking.into_iter().rev().map(|(found, from)| PromptLine {
            from,
            text: with_deeds(&found.indexed.line),
            kind: MessageKind::Line,
            sentiment: 0.0,
        });
        Some(Self {
            lines: lines.collect(),
            acquaintance,
            talk: current.talk.id,
            memory: memory.clone(),
            times,
        })
    }
}

/// The lines that the summary of `person` doesn't cover yet, the latest first, each with its speaker's name. Only the
/// person's lines, the character's answers to them, and the narration of their chats count, because the person can't
/// take back any others.
fn lacking_lines<'p>(
    reach: &MemoryReach<'_>,
    past: &Past<'p>,
    current: &CurrentTalk,
    person: Uuid,
) -> Vec<(FoundLine<'p>, Name)> {
    let summarized_through = reach.reading.memory.through;
    let new_lines = past
        .latest()
        .take_while(|found| found.indexed.line.at > summarized_through)
        .take(SUMMARIZED_LINES_MAX);

    let mut lacking = Vec::new();
    for found in new_lines {
        let line = &found.indexed.line;
        let from = match reach.source_of(found) {
            MemorySource::Own => current.talk.name_of(current.speaker),
            MemorySource::Heard(name) if !line.is_by_character() => name,
            MemorySource::Heard(_) | MemorySource::Notebook => continue,
        };
        let is_between_them = line.account == Some(person) && line.passes_on.is_none();
        let is_wanted = found.talk.branched_from.is_empty() && !line.changes.skips_summaries;
        if is_between_them && is_wanted {
            lacking.push((found, from));
        }
    }
    lacking
}

/// Counts the lines of `person` and the answers to them `since` a time, in the other talks that have `lacking` lines.
/// Lines that are never recalled count too, since they still add to the length of the talk.
fn count_lines_elsewhere(
    lacking: &[(FoundLine<'_>, Name)],
    indexes: &[&LineIndex],
    current_talk: ConversationId,
    person: Uuid,
    since: DateTime<Utc>,
) -> usize {
    let other_talks: HashSet<_> = lacking
        .iter()
        .map(|(found, _)| (found.source, found.talk.id))
        .filter(|(_, talk)| *talk != current_talk)
        .collect();
    other_talks
        .into_iter()
        .flat_map(|(source, talk)| indexes[source].lines_of(talk))
        .filter(|indexed| {
            indexed.line.at > since
                && indexed.line.account == Some(person)
                && !indexed.line.fallback
        })
        .count()
}
