//! Reads and writes recaps, which summarize the lines of a talk that no longer fit into its prompt.
//!
//! Lines are normally summarized in the background, shortly before they leave the prompt. After a deleted line,
//! an import or a loaded save, the recap is missing when it is needed, and the answer waits for it.

use super::TurnRecall;
use super::recap_plan::{DueRecap, RecapBounds, RecapPlan};
use super::summary::{CALLS_MAX, REFUSALS_MAX};
use crate::turn::chat_model;
use parking_lot::Mutex;
use parlor_model::{AnswerState, ConversationId};
use parlor_ports::PortResult;
use parlor_ports::recaps::RecapStore;
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::{ChatModel, SummarySubject};
use parlor_world::Prompt;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

/// The longest that an answer waits for a missing or outdated recap.
const RECAP_WAIT_MAX: Duration = Duration::from_secs(15);
/// If the model takes one call at a time, an answer also waits for the recap call that is under way, because it would
/// only queue behind that call. This limit applies when other people's answers keep that call from running.
const CALL_WAIT_MAX: Duration = Duration::from_secs(600);
/// When this many talks have setbacks, all of them are forgotten, which bounds the memory that they take.
const SETBACKS_MAX: usize = 10_000;
/// Stands for lines that the model has refused to summarize.
const GAP: &str = "(A part of the story is missing here.)";

pub(crate) struct RecapWriter {
    store: Arc<dyn RecapStore>,
    /// The talks that are being summarized.
    writing: Mutex<HashMap<ConversationId, RecapWork>>,
    /// The talks whose recap has fallen behind. Their answers don't wait for the recap until it has caught up.
    setbacks: Mutex<HashMap<ConversationId, RecapSetback>>,
}

/// A recap that is being written.
#[derive(Clone, Default)]
pub(crate) struct RecapWork {
    /// Cancelled when the work ends.
    ended: CancellationToken,
    /// Ends the work after its current call. The rest follows the next answer.
    paused: CancellationToken,
}

#[derive(Debug, Clone, Copy, Default)]
struct RecapSetback {
    /// How often in a row the next lines were refused.
    refusals: u32,
    /// How often the model was too slow. Each time halves the number of lines in a call.
    timeouts: u32,
}

/// The answer that a recap is wanted for.
pub(crate) struct RecapNeed<'a> {
    pub(crate) recall: &'a Arc<TurnRecall>,
    pub(crate) bounds: RecapBounds,
    pub(crate) runtime: &'a Arc<WorldRuntime>,
    pub(crate) prompt: &'a Prompt,
    /// False if the answer must not be delayed until a missing recap is written.
    pub(crate) may_wait_for_recap: bool,
    /// See [`ChatModel::takes_one_call`].
    pub(crate) takes_one_call: bool,
}

impl RecapWriter {
    pub(crate) fn new(store: Arc<dyn RecapStore>) -> Self {
        Self {
            store,
            writing: Mutex::default(),
            setbacks: Mutex::default(),
        }
    }

    /// Returns the plan for a prompt, with the text of its recap. If the recap is missing or outdated, this starts
    /// writing it and waits for a limited time.
    pub(crate) async fn for_prompt(self: &Arc<Self>, need: RecapNeed<'_>) -> PortResult<RecapPlan> {
        let talk = need.recall.in_sight.talk;
        let mut plan = self.plan_after_catching_up(&need).await?;

        // A model that takes one call at a time would queue the answer behind the recap's call, so that call is
        // awaited.
        let under_way = self.writing.lock().get(&talk).cloned();
        if let Some(work) = under_way
            && plan.is_behind
            && need.may_wait_for_recap
            && need.takes_one_call
        {
            work.paused.cancel();
            // If the time is up, the answer goes on with the recap that there is.
            let _ = timeout(CALL_WAIT_MAX, work.ended.cancelled()).await;
            plan = self.plan(&need).await?;
        }

        // The placeholder is stored now, so that taking a line back meanwhile voids the recap that will be written
        // later.
        if let Some(due) = plan.due.as_ref() {
            self.store.begin_recap(due.goal()).await?;
        }
        if let Some(point) = plan.usable {
            match self.store.recap_text(point).await? {
                Some(text) => plan.recap.text = text,
                None => plan.recap.has_gap = true,
            }
        }
        Ok(plan)
    }

    /// Plans the recap for a prompt. If that is behind and the answer may wait, the due lines are summarized first, for
    /// at most [`RECAP_WAIT_MAX`]. No answer waits in a talk that has a setback.
    async fn plan_after_catching_up(
        self: &Arc<Self>,
        need: &RecapNeed<'_>,
    ) -> PortResult<RecapPlan> {
        let talk = need.recall.in_sight.talk;
        let deadline = Instant::now() + RECAP_WAIT_MAX;
        let mut plan = self.plan(need).await?;

        // There are two rounds, because the first may find the talk being summarized for other listeners, and only wait
        // for that.
        for _ in 0..2 {
            let should_wait = plan.is_behind
                && need.may_wait_for_recap
                && !self.setbacks.lock().contains_key(&talk);
            if !should_wait {
                break;
            }
            let Some(due) = plan.due.take() else {
                break;
            };
            self.store.begin_recap(due.goal()).await?;
            let work = self.start(Arc::new(due), need.runtime, need.prompt);
            if timeout_at(deadline, work.ended.cancelled()).await.is_err() {
                self.mark_behind(talk);
            }
            plan = self.plan(need).await?;
        }
        Ok(plan)
    }

    /// Works out the plan from the stored recaps. A branch can use those of the talks that it comes from, as far as
    /// it has their lines.
    async fn plan(&self, need: &RecapNeed<'_>) -> PortResult<RecapPlan> {
        let mut talks = Vec::new();
        if let Some(current) = &need.recall.reading.search.current_talk {
            talks.clone_from(&current.talk.state.branched_from);
            talks.push(current.talk.id);
        }

        let stored = self.store.recap_points(&talks).await?;
        let bounds = need.bounds;
        let calendar = need
            .prompt
            .chat
            .as_ref()
            .map(|chat| chat.calendar.clone())
            .unwrap_or_default();
        need.recall
            .with_choice(None, move |choice| {
                RecapPlan::of(choice.reach, bounds, &calendar, &stored)
            })
            .await
    }

    /// Summarizes lines in the background, unless the talk is being summarized already. Returns the work that is under
    /// way in either case. A failure is retried after the next answer.
    pub(crate) fn start(
        self: &Arc<Self>,
        due: Arc<DueRecap>,
        runtime: &Arc<WorldRuntime>,
        prompt: &Prompt,
    ) -> RecapWork {
        let talk = due.goal().talk;
        let mut writing = self.writing.lock();
        if let Some(work) = writing.get(&talk) {
            return work.clone();
        }
        let work = writing.entry(talk).or_default().clone();

        let writer = self.clone();
        let runtime = runtime.clone();
        let prompt = prompt.clone();
        let paused = work.paused.clone();
        let guard = work.ended.clone().drop_guard();
        tokio::spawn(async move {
            if let Some(model) = chat_model(&runtime, &prompt.speaker)
                && let Err(error) = writer.write(&due, model, &prompt, &paused).await
            {
                tracing::warn!(%error, %talk, "a story was not summarized; this is tried again after its next answer");
                writer.note_setback(talk, |setback| {
                    if error.state() == AnswerState::TooSlow {
                        setback.timeouts += 1;
                    }
                });
            }
            writer.writing.lock().remove(&talk);
            drop(guard);
        });
        work
    }

    /// Adds the due lines to the recap with at most [`CALLS_MAX`] calls, and stores it after each. It stops early if
    /// the work is `paused`, if the model refuses, or if one of the lines has changed meanwhile.
    async fn write(
        &self,
        due: &DueRecap,
        model: &dyn ChatModel,
        prompt: &Prompt,
        paused: &CancellationToken,
    ) -> PortResult<()> {
        let goal = due.goal();
        let Some((mut summary, mut summarized_count)) = self.recap_to_extend(due).await? else {
            return Ok(());
        };

        for _ in 0..CALLS_MAX {
            if summarized_count == due.lines.len() || paused.is_cancelled() {
                break;
            }
            let Some(count) = self
                .extend_summary(&mut summary, due, summarized_count, model, prompt)
                .await?
            else {
                return Ok(());
            };
            summarized_count += count;
            let reached = due.points[summarized_count - 1];
            let was_stored = self.store.save_recap(goal, reached, &summary).await?;
            if !was_stored {
                return Ok(());
            }
        }

        if summarized_count == due.lines.len() {
            self.setbacks.lock().remove(&goal.talk);
        } else {
            self.mark_behind(goal.talk);
        }
        Ok(())
    }

    /// The stored text to which the due lines are to be added, and how many of them it covers already, since earlier
    /// work may have got further. `None` if the recap that they were to extend is no longer stored.
    async fn recap_to_extend(&self, due: &DueRecap) -> PortResult<Option<(String, usize)>> {
        let stored = self.store.recap_points(&[due.goal().talk]).await?;
        let summarized_count = due
            .points
            .iter()
            .rposition(|point| stored.contains(point))
            .map_or(0, |last| last + 1);
        let text = match due.points[..summarized_count].last().or(due.base.as_ref()) {
            Some(base) => self.store.recap_text(*base).await?,
            None => Some(String::new()),
        };
        Ok(text.map(|text| (text, summarized_count)))
    }

    /// Adds the next lines after the first `summarized_count` to a recap, with one call. Returns how many, or `None`
    /// if the model has refused and is to be asked again later.
    async fn extend_summary(
        &self,
        summary: &mut String,
        due: &DueRecap,
        summarized_count: usize,
        model: &dyn ChatModel,
        prompt: &Prompt,
    ) -> PortResult<Option<usize>> {
        let talk = due.goal().talk;
        let setback = self.setbacks.lock().get(&talk).copied().unwrap_or_default();
        let remaining_lines = &due.lines[summarized_count..];
        let capacity = model
            .summary_capacity(prompt, SummarySubject::Recap, remaining_lines)
            .await;
        // Each timeout halves the number of lines.
        let lines = &remaining_lines[..capacity.unbounded_shr(setback.timeouts).max(1)];

        let result = model
            .summarize(prompt, SummarySubject::Recap, summary, lines)
            .await;
        match result {
            Ok(new_summary) => *summary = new_summary,
            Err(error) if error.state().general() != AnswerState::Refused => return Err(error),
            Err(_) if setback.refusals + 1 < REFUSALS_MAX => {
                self.note_setback(talk, |setback| setback.refusals += 1);
                return Ok(None);
            }
            // The model keeps refusing these lines, so they are skipped, and the text shows that something is missing.
            Err(error) => {
                tracing::warn!(%error, %talk, lines = lines.len(), "lines are left out of a story's summary");
                if !summary.ends_with(GAP) {
                    *summary = format!("{summary} {GAP}");
                }
            }
        }

        self.setbacks
            .lock()
            .entry(talk)
            .and_modify(|setback| setback.refusals = 0);
        // If the provider has found the request too long, it was sent again with fewer of the lines.
        Ok(Some(
            model
                .summary_capacity(prompt, SummarySubject::Recap, lines)
                .await,
        ))
    }

    /// Keeps the talk's answers from waiting for its recap until the recap has caught up.
    fn mark_behind(&self, talk: ConversationId) {
        self.note_setback(talk, |_unchanged_counts| ());
    }

    /// Records that a talk has a setback, and applies `change` to its counts.
    fn note_setback(&self, talk: ConversationId, change: impl FnOnce(&mut RecapSetback)) {
        let mut setbacks = self.setbacks.lock();
        if setbacks.len() >= SETBACKS_MAX {
            setbacks.clear();
        }
        change(setbacks.entry(talk).or_default());
    }
}
