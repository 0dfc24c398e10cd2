//! A model's summary of what a person and a character have said to each other, in chats and rooms. It is used and
//! renewed only while the two are alone, and leaves out branches.

use super::remembered_line::RememberedLine;
use super::{TalkMemory, off_thread};
use crate::step::WorldRuntime;
use crate::turn::{TurnContext, chat_model};
use chrono::{DateTime, Utc};
use parlor_model::recallable::{is_recallable, retain_recallable};
use parlor_model::{Prompt, SpeakerRole, World};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, PersonMemory};
use std::sync::Arc;

/// The summary is renewed once it lacks this many lines in total, or this many from other talks.
const UNSUMMARIZED_MAX: usize = 20;
const UNSUMMARIZED_ELSEWHERE_MAX: usize = 4;
/// Up to this line of a talk, the prompt uses the latest summary: such a short prompt is cheap to reread.
const UNPINNED_LINES: u32 = 6;

fn is_pinned(context: &TurnContext<'_>) -> bool {
    context.room.state.lines > UNPINNED_LINES
}

/// The summary that a talk may know: none that covers what was said in its source after it branched off.
pub(super) fn for_talk<'a>(
    context: &TurnContext<'_>,
    memory: &'a PersonMemory,
    branched_off_at: Option<DateTime<Utc>>,
) -> &'a str {
    if branched_off_at.is_some_and(|at| at <= memory.through) {
        ""
    } else if is_pinned(context) {
        &memory.pinned
    } else {
        &memory.summary
    }
}

impl TalkMemory {
    /// Holds the summary still while the prompt begins with the same line, so that a provider can cache it. Call it
    /// before lines are read: a line that is taken back from then on voids a new summary.
    pub(super) async fn pin(
        &self,
        world: &World,
        context: &TurnContext<'_>,
        of: &Acquaintance,
        first_in_sight: u32,
        memory: &mut PersonMemory,
    ) -> PortResult<()> {
        let phrases = &world.crisis_phrases;
        if !is_recallable(phrases, &memory.summary) || !is_recallable(phrases, &memory.pinned) {
            memory.void_summary();
        }
        let stretch = is_pinned(context).then(|| format!("{}/{first_in_sight}", context.room.id));
        let has_moved = stretch
            .as_ref()
            .is_some_and(|now| *now != memory.pinned_for);
        if memory.revision == 0 || has_moved {
            memory.pinned.clone_from(&memory.summary);
            memory.pinned_for = stretch.unwrap_or_default();
            if self.store.keep_memory(of, memory, false).await? {
                memory.revision += 1;
            }
        }
        Ok(())
    }
}

/// A summary that lacks enough lines to be renewed.
pub(crate) struct DueSummary {
    service: Arc<TalkMemory>,
    world: Arc<World>,
    of: Acquaintance,
    memory: PersonMemory,
    /// The lines that it lacks, among those before them, which decide whether they may be recalled.
    lines: Vec<RememberedLine>,
    /// When the latest of them was said.
    through: DateTime<Utc>,
}

impl DueSummary {
    pub(super) fn of(
        service: &Arc<TalkMemory>,
        world: &Arc<World>,
        context: &TurnContext<'_>,
        of: &Acquaintance,
        memory: &PersonMemory,
        lines: &[RememberedLine],
    ) -> Option<Self> {
        // A branch doesn't see all that the summary is made of.
        if !context.room.state.branched_from.is_empty() {
            return None;
        }
        let lacking = lines.iter().filter(|past| is_lacking(past, of, memory));
        let elsewhere = lacking.clone().filter(|past| past.talk != context.room.id);
        let is_due = lacking.clone().count() >= UNSUMMARIZED_MAX
            || elsewhere.count() >= UNSUMMARIZED_ELSEWHERE_MAX;
        let through = lacking.map(|past| past.line.at).max().filter(|_| is_due)?;
        Some(Self {
            service: service.clone(),
            world: world.clone(),
            of: of.clone(),
            memory: memory.clone(),
            lines: lines.to_vec(),
            through,
        })
    }

    /// Has the model renew it in the background. A failure is retried after the next answer.
    pub(crate) fn renew(self: Arc<Self>, runtime: Arc<WorldRuntime>, prompt: Prompt) {
        if !self.service.renewing.lock().insert(self.of.clone()) {
            return;
        }
        tokio::spawn(async move {
            if let Err(error) = self.clone().summarize(&runtime, &prompt).await {
                tracing::debug!(%error, "a summary was not renewed");
            }
            self.service.renewing.lock().remove(&self.of);
        });
    }

    async fn summarize(self: Arc<Self>, runtime: &WorldRuntime, prompt: &Prompt) -> PortResult<()> {
        let Some(model) = chat_model(runtime, &prompt.speaker) else {
            return Ok(());
        };
        let due = self.clone();
        let lines = off_thread(move || {
            let mut lines: Vec<_> = due.lines.iter().collect();
            retain_recallable(&due.world.crisis_phrases, &mut lines, |past| past.in_talk());
            lines.retain(|past| is_lacking(past, &due.of, &due.memory));
            lines.sort_by_key(|past| past.line.at);
            let lines = lines.into_iter().map(|past| past.recollection().line);
            lines.collect::<Vec<_>>()
        });
        let lines = lines.await?;
        let mut memory = PersonMemory {
            through: self.through,
            ..self.memory.clone()
        };
        if !lines.is_empty() {
            let summary = model.summarize(prompt, &memory.summary, &lines).await?;
            if is_recallable(&self.world.crisis_phrases, &summary) {
                memory.summary = summary;
            }
        }
        let store = &self.service.store;
        store.keep_memory(&self.of, &memory, false).await?;
        Ok(())
    }
}

/// Only the person's lines and the character's answers to them count: no other can be taken back by the person.
fn is_lacking(past: &RememberedLine, of: &Acquaintance, memory: &PersonMemory) -> bool {
    let line = &past.line;
    let is_between_them = line.account == Some(of.owner)
        && line.passes_on.is_none()
        && (past.is_own || line.role == SpeakerRole::User);
    is_between_them && !past.is_in_branch && !line.fallback && line.at > memory.through
}
