//! The follow-up work for an answer: storing what was recalled for it, embedding lines, and
//! renewing the summaries.

use super::recap::RecapWriter;
use super::recap_plan::DueRecap;
use super::summary::{DueSummary, Summaries};
use crate::parts::MemoryParts;
use crate::past_cache::UnembeddedLines;
use crate::turn::{TalkHistory, TurnContext};
use parlor_model::{ConversationId, MessageId};
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::AnswerRecall;
use parlor_ports::past_lines::LineRange;
use parlor_ports::recaps::RecapPoint;
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::ChatModel;
use parlor_world::Prompt;
use std::sync::Arc;

/// How many of the lines that were recalled for an answer can be shown.
const SHOWN_LINES_MAX: usize = 24;
/// How many lines before an answer are checked for missing embeddings. A line has none if no
/// character answered it.
const UNANSWERED_LINES_MAX: u32 = 100;

pub struct AnswerTrace {
    parts: Arc<MemoryParts>,
    talk: ConversationId,
    answer: MessageId,
    is_rewritten: bool,
    acquaintance: Option<Acquaintance>,
    to_embed: Option<UnembeddedLines>,
    pub(crate) due_summary: Option<(Arc<Summaries>, Arc<DueSummary>)>,
    /// The summary of the talk's earlier lines that the prompt has.
    pub recap: Option<RecapPoint>,
    pub(crate) due_recap: Option<(Arc<RecapWriter>, Arc<DueRecap>)>,
}

impl AnswerTrace {
    /// The trace of the answer in `context`, with no summary or recap due yet. If the model `embeds`, the talk's latest
    /// lines are noted for embedding.
    pub(crate) fn new(
        parts: Arc<MemoryParts>,
        context: &TurnContext<'_>,
        history: &TalkHistory,
        embeds: bool,
    ) -> Self {
        let talk = context.talk;
        let to_embed = embeds.then(|| UnembeddedLines {
            world: talk.world.clone(),
            kind: talk.kind,
            range: LineRange {
                talk: talk.id,
                after: history.before.saturating_sub(UNANSWERED_LINES_MAX),
                through: u32::MAX,
            },
        });
        Self {
            parts,
            talk: talk.id,
            answer: history.answer,
            is_rewritten: context.turn.rewrites.is_some(),
            acquaintance: context
                .account_at(context.turn.asker)
                .map(|person| context.acquaintance(person)),
            to_embed,
            due_summary: None,
            recap: None,
            due_recap: None,
        }
    }

    /// Stores the list of recalled lines. Call this while the model writes, so that the list is
    /// ready when the answer is. A failure is only logged.
    pub async fn save_recalled(&self, model: &dyn ChatModel, prompt: &Prompt) {
        let has_recalled_lines = prompt
            .chat
            .as_ref()
            .is_some_and(|chat| !chat.memories.relevant.is_empty());
        // A rewritten answer stores even an empty list, to replace that of its earlier version.
        if !has_recalled_lines && !self.is_rewritten {
            return;
        }
        let Some(acquaintance) = self.acquaintance.clone() else {
            return;
        };

        let mut keys = model.relevant_in_sight(prompt).await;
        keys.truncate(SHOWN_LINES_MAX);
        let recall = AnswerRecall { acquaintance, keys };
        let result = self
            .parts
            .store()
            .save_recall(self.talk, self.answer, self.parts.clock().now(), &recall)
            .await;
        if let Err(error) = result {
            tracing::debug!(%error, "what was recalled for an answer is not kept");
        }
    }

    /// Queues lines for embedding and renews the summaries that are due. Call this once the model has
    /// answered.
    pub fn answered(&self, runtime: &Arc<WorldRuntime>, prompt: &Prompt) {
        if let Some(lines) = self.to_embed.clone() {
            self.parts.past.to_embed.add(lines);
        }
        if let Some((recaps, due)) = &self.due_recap {
            recaps.start(due.clone(), runtime, prompt);
        }
        if let Some((summaries, due)) = self.due_summary.clone() {
            summaries.renew(due, runtime.clone(), prompt.clone());
        }
    }
}
