//! A model that repeats every marker word that it is given, in its words and in an action, and can be held up.

use async_trait::async_trait;
use parlor_model::generation::client::ToolCall;
use parlor_model::{AnswerState, LineKey};
use parlor_ports::{PortError, PortResult};
use parlor_services::dialect::{
    ChatModel, Dialect, Embedder, MemoryBudget, PersonaOverflow, SummarySubject, Utterance,
};
use parlor_world::{Character, Prompt, PromptLine};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use tokio::sync::{mpsc, watch};

/// How far an answer gets.
#[derive(Debug, Clone, Copy, Default, PartialEq, PartialOrd)]
pub(super) enum AnswerStage {
    Nowhere,
    Halfway,
    #[default]
    End,
}

#[derive(Default)]
pub(super) struct MarkerParrot {
    pub(super) reach: watch::Sender<AnswerStage>,
    pub(super) refuses_next_summary: AtomicBool,
    pub(super) filtered_summaries: AtomicU32,
}

/// A line for which every summary is blocked.
pub(super) const FILTERED: &str = "Something that a filter dislikes.";

pub(super) fn markers(text: &str) -> BTreeSet<String> {
    let words = text.split(|c: char| !c.is_alphanumeric());
    words
        .filter(|word| word.starts_with("zq"))
        .map(str::to_owned)
        .collect()
}

fn repeated<'a>(texts: impl Iterator<Item = &'a str>) -> String {
    let all: BTreeSet<_> = texts.flat_map(markers).collect();
    format!("So: {}", Vec::from_iter(all).join(" "))
}

impl MarkerParrot {
    async fn until(&self, wanted: AnswerStage) {
        self.reach
            .subscribe()
            .wait_for(|reach| *reach >= wanted)
            .await
            .unwrap();
    }
}

#[async_trait]
impl Dialect for MarkerParrot {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        self.speak_in_pieces(prompt, &mpsc::channel(1).0).await
    }

    async fn speak_in_pieces(
        &self,
        prompt: &Prompt,
        pieces: &mpsc::Sender<String>,
    ) -> PortResult<Utterance> {
        let chat = prompt.chat.as_ref().unwrap();
        let memories = &chat.memories;
        let recalled = memories.lines().map(|line| &*line.text);
        let lines = prompt.memory.iter().map(|line| &*line.text);
        let facts = prompt.plot.iter().flat_map(|plot| &plot.facts);
        let text = repeated(
            lines
                .chain(recalled)
                .chain(facts.map(|fact| &*fact.text))
                .chain([
                    &*memories.summary,
                    &*memories.recap.text,
                    &*chat.authors_note,
                ]),
        );
        self.until(AnswerStage::Halfway).await;
        let _ = pieces.send(text.clone()).await;
        self.until(AnswerStage::End).await;

        let calls = prompt.actions().iter().map(|action| ToolCall {
            name: action.name.clone(),
            arguments: format!(r#"{{"words": "{text}"}}"#),
            ..ToolCall::default()
        });
        Ok(Utterance {
            calls: calls.collect(),
            ..Utterance::new(format!("{text}, is it?"))
        })
    }

    fn chat_model(&self, _: &Character) -> Option<&dyn ChatModel> {
        Some(self)
    }
}

#[async_trait]
impl ChatModel for MarkerParrot {
    /// Most lines count as out of sight, so they come through memory as well.
    async fn memory_budget(&self, prompt: &Prompt) -> MemoryBudget {
        MemoryBudget {
            lines_out_of_sight: prompt.memory.len().saturating_sub(4),
            lines_leaving: 0,
            are_leaving_next: false,
            context_tokens: 20_000,
            tokens: 10_000,
            relevant_tokens: 1_000,
        }
    }

    async fn relevant_in_sight(&self, _: &Prompt) -> Vec<LineKey> {
        Vec::new()
    }

    fn embedder(&self) -> Option<Arc<dyn Embedder>> {
        None
    }

    async fn persona_overflow(&self, _: &Prompt) -> Option<PersonaOverflow> {
        None
    }

    async fn summary_capacity(&self, _: &Prompt, _: SummarySubject, lines: &[PromptLine]) -> usize {
        lines.len().min(6)
    }

    async fn summarize(
        &self,
        _: &Prompt,
        subject: SummarySubject,
        before: &str,
        lines: &[PromptLine],
    ) -> PortResult<String> {
        if subject == SummarySubject::Recap {
            return Ok(repeated(
                lines.iter().map(|line| &*line.text).chain([before]),
            ));
        }
        if self.refuses_next_summary.swap(false, Ordering::Relaxed) {
            let error = PortError::terminal("language model", "it wrote no summary");
            return Err(error.with_state(AnswerState::Refused));
        }
        if lines.iter().any(|line| line.text == FILTERED) {
            self.filtered_summaries.fetch_add(1, Ordering::Relaxed);
            let error = PortError::terminal("language model", "a filter blocked it");
            return Err(error.with_state(AnswerState::Refused));
        }
        let told = lines.iter().filter(|line| !line.text.starts_with("So:"));
        Ok(repeated(told.map(|line| &*line.text).chain([before])))
    }
}
