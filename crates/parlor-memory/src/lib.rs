//! What a character remembers beyond the lines in its prompt. Chats and rooms share the same
//! memory.
//!
//! ```text
//! search ─▶ past_cache ─▶ reach ─────────▶ choice ─▶ prompt
//! where     the indexes   who may hear what   │
//!                         forgetting, branches └────▶ notebook, summary, recap
//! ```
//!
//! Everything is found by account and seat, never by name. The ranking is [`parlor_ranking`].

mod branches;
mod choice;
pub mod embedding;
mod embedding_batches;
mod erasing;
mod forgetting;
mod import_cost;
mod meaning;
mod notebook;
mod other_chats;
mod parts;
mod past_cache;
mod reach;
mod recap;
mod recap_plan;
mod search;
mod story_notebooks;
mod summary;
mod trace;
pub mod turn;
mod withheld_lines;
mod withholding;
mod written;

pub use self::erasing::{forget_everything, forgotten_until, replace_summary};
pub use self::forgetting::Forgetting;
pub use self::import_cost::import_cost;
pub use self::parts::MemoryParts;
pub use self::story_notebooks::{
    copy_notebooks, delete_notebooks, has_own_notebook, notebook_in, set_apart,
};
pub use self::trace::AnswerTrace;
pub use self::withheld_lines::{return_to_notebooks, withheld_reasons};
pub use self::withholding::{EchoLimit, withhold, withhold_for_line};

use self::choice::{LinesInSight, MemoryChoice};
use self::meaning::CueEmbedder;
use self::reach::{MemoryReach, MemoryReading, snapshots};
use self::recap::{RecapNeed, RecapWriter};
use self::recap_plan::RecapBounds;
use self::search::MemorySearch;
use self::summary::{DueSummary, Summaries};
use crate::past_cache::{PastSource, RecallLimits};
use crate::turn::{TalkHistory, TurnContext};
use metrics::histogram;
use parlor_model::talks::talk::{Privacy, TalkLine};
use parlor_model::{ChatTask, HistoryMark, Name};
use parlor_ports::PortResult;
use parlor_ports::memories::PersonMemory;
use parlor_ports::notebook::{Notebook, NotebookEntry, NotebookQuery};
use parlor_ranking::recallable::is_recallable;
use parlor_ranking::{Embedding, RecallCue};
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::{ChatModel, Embedder, MemoryBudget};
use parlor_telemetry::metric;
use parlor_world::prompt::PromptMemories;
use parlor_world::{Prompt, World};
use std::cell::RefCell;
use std::sync::Arc;
use std::time::Instant;

pub struct TalkMemory {
    parts: Arc<MemoryParts>,
    summaries: Arc<Summaries>,
    recaps: Arc<RecapWriter>,
    cue_embedder: CueEmbedder,
}

/// The answer that memories are wanted for.
#[derive(Clone, Copy)]
struct MemoryTurn<'a> {
    runtime: &'a Arc<WorldRuntime>,
    model: &'a dyn ChatModel,
    context: &'a TurnContext<'a>,
    history: &'a TalkHistory,
}

/// The data that is loaded for one answer, before any lines are chosen.
struct TurnRecall {
    limits: RecallLimits,
    reading: MemoryReading,
    sources: Vec<PastSource>,
    in_sight: LinesInSight,
    /// The text for which memories are wanted: what was just said, or the event that the character reacts to.
    cue_text: String,
    present: Vec<Name>,
    budget: MemoryBudget,
}

impl TurnRecall {
    /// Runs `inspect` on a current snapshot of the indexes, on another thread. `meaning` is the embedding of the cue.
    async fn with_choice<T: Send + 'static>(
        self: &Arc<Self>,
        meaning: Option<Embedding>,
        inspect: impl FnOnce(&MemoryChoice<'_>) -> T + Send + 'static,
    ) -> PortResult<T> {
        let snapshots = snapshots(&self.sources).await;
        let recall = self.clone();
        self.limits
            .off_thread(move || {
                let mut cue = RecallCue::new(&recall.cue_text, &recall.present);
                cue.meaning = meaning;
                inspect(&MemoryChoice {
                    reach: &MemoryReach::new(&recall.reading, snapshots),
                    in_sight: &recall.in_sight,
                    cue: &cue,
                    budget: recall.budget,
                    chosen: RefCell::default(),
                    mentioned: RefCell::default(),
                })
            })
            .await
    }
}

impl TalkMemory {
    pub fn new(parts: Arc<MemoryParts>) -> Self {
        Self {
            summaries: Arc::new(Summaries::new(parts.store().clone())),
            recaps: Arc::new(RecapWriter::new(parts.store().clone())),
            parts,
            cue_embedder: CueEmbedder::default(),
        }
    }

    /// Adds memories to a prompt that contains any greeting followed by the lines of `history`.
    /// Returns the work that remains to be done once the answer is written.
    pub async fn add_to_prompt(
        &self,
        runtime: &Arc<WorldRuntime>,
        model: &dyn ChatModel,
        context: &TurnContext<'_>,
        history: &TalkHistory,
        prompt: &mut Prompt,
    ) -> PortResult<AnswerTrace> {
        let memories = &mut prompt.chat.get_or_insert_default().memories;
        memories.tokens_max = runtime.engine.world().memory.tokens_max;
        let mut budget = first_budget(model, context, history, prompt).await;

        // The summary and the memories depend on which lines are in the prompt, and take some of their space. If that drops
        // another block, they are chosen again.
        let mut meaning = None;
        loop {
            let turn = MemoryTurn {
                runtime,
                model,
                context,
                history,
            };
            let trace = self
                .add_within_budget(turn, budget, &mut meaning, prompt)
                .await?;
            let new_budget = model.memory_budget(prompt).await;
            if new_budget.lines_out_of_sight <= budget.lines_out_of_sight {
                return Ok(trace);
            }
            budget = new_budget;
        }
    }

    /// Adds the recalled lines, the summary of the person and the recap of this talk to a prompt whose history begins
    /// where `budget` says. `meaning` caches the embedding of what was said, for the case that this is called again.
    async fn add_within_budget(
        &self,
        turn: MemoryTurn<'_>,
        budget: MemoryBudget,
        meaning: &mut Option<Embedding>,
        prompt: &mut Prompt,
    ) -> PortResult<AnswerTrace> {
        let MemoryTurn {
            runtime,
            model,
            context,
            history,
        } = turn;
        let mut began = Instant::now();

        let greeting_lines = greeting_lines(prompt, history);
        let in_sight = &history.lines[budget.lines_out_of_sight.saturating_sub(greeting_lines)..];
        let search = MemorySearch::for_turn(runtime.engine.world(), context, history);
        let recall = self
            .load_recall(search, context, history, in_sight, budget, prompt.event())
            .await?;

        // Lines are also recalled by their meaning, if there is an embedding model and any space for them.
        let embedder = model.embedder().filter(|_| budget.tokens > 0);
        if let Some(embedder) = &embedder {
            if meaning.is_none() {
                let asked_at = Instant::now();
                *meaning = self.embed_cue(&recall, &**embedder).await?;
                // The wait for the embedding model doesn't count toward the time that recall takes.
                began += asked_at.elapsed();
            }
            if let Some(meaning) = meaning {
                self.load_embeddings(&recall, &**embedder, meaning).await?;
            }
        }

        // Saying hello shouldn't cost a summary of the whole past, so that waits for the next line.
        let may_summarize = !prompt.has_heard_only_hello();
        let (memories, due_summary) = recall
            .with_choice(meaning.clone(), move |choice| {
                let memories = memories_for_prompt(choice);
                let due_summary = if may_summarize {
                    DueSummary::of(choice.reach)
                } else {
                    None
                };
                (memories, due_summary)
            })
            .await?;

        let chat = prompt.chat.get_or_insert_default();
        chat.memories = PromptMemories {
            tokens_max: chat.memories.tokens_max,
            zone: chat.memories.zone,
            history_start: budget.lines_out_of_sight,
            history_from: next_history_mark(history, greeting_lines, budget),
            ..memories
        };
        histogram!(metric::RECALL_SECONDS).record(began.elapsed());

        let mut trace = AnswerTrace::new(self.parts.clone(), context, history, embedder.is_some());
        trace.due_summary = due_summary.map(|due| (self.summaries.clone(), Arc::new(due)));
        if let Some(bounds) = RecapBounds::of(history, greeting_lines, budget) {
            self.add_recap(turn, &recall, bounds, prompt, &mut trace)
                .await?;
        }
        Ok(trace)
    }

    /// Adds the recap of the lines that no longer fit into the prompt. `trace` gets the recap that was used, and the
    /// lines that are to be summarized after the answer.
    async fn add_recap(
        &self,
        turn: MemoryTurn<'_>,
        recall: &Arc<TurnRecall>,
        bounds: RecapBounds,
        prompt: &mut Prompt,
        trace: &mut AnswerTrace,
    ) -> PortResult<()> {
        // A prompt that is only viewed must cause no calls, and a person in crisis must be answered at once.
        let may_wait_for_recap = !turn.history.is_only_viewed && !prompt.crisis.is_urgent();
        let need = RecapNeed {
            recall,
            bounds,
            runtime: turn.runtime,
            prompt,
            may_wait_for_recap,
            takes_one_call: turn.model.takes_one_call(&turn.context.character),
        };
        let plan = Box::pin(self.recaps.for_prompt(need)).await?;

        let memories = &mut prompt.chat.get_or_insert_default().memories;
        memories.privacy = memories.privacy.max(plan.recap.privacy);
        memories.recap = plan.recap;
        trace.recap = plan.usable;
        trace.due_recap = plan.due.map(|due| (self.recaps.clone(), Arc::new(due)));
        Ok(())
    }

    /// Adds to the indexes the stored embeddings that can be compared with `meaning`.
    async fn load_embeddings(
        &self,
        recall: &TurnRecall,
        embedder: &dyn Embedder,
        meaning: &Embedding,
    ) -> PortResult<()> {
        let parts = &self.parts;
        let MemoryReading { search, chats, .. } = &recall.reading;
        let world = &search.world.name;
        for source in &recall.sources {
            // Embedding a separate story costs calls, and helps only once somebody continues it.
            let room = source.snapshot().await.room;
            let is_recalled = |talk| {
                talk == recall.in_sight.talk
                    || match &room {
                        Some(room) => !room.state.options.is_separate,
                        None => search.searches_chats() && !chats.is_separate(talk),
                    }
            };
            parts
                .past
                .add_embeddings(
                    parts.store(),
                    world,
                    source,
                    embedder.name(),
                    meaning.dimensions(),
                    is_recalled,
                )
                .await?;
        }
        Ok(())
    }

    /// What a scripted character knows of the person beyond `history`.
    pub async fn for_script(
        &self,
        world: &Arc<World>,
        context: &TurnContext<'_>,
        history: &TalkHistory,
    ) -> PortResult<PromptMemories> {
        let search = MemorySearch::for_turn(world, context, history);
        let recall = self
            .load_recall(
                search,
                context,
                history,
                &history.lines,
                MemoryBudget::default(),
                None,
            )
            .await?;
        recall
            .with_choice(None, |choice| choice.choose_for_script())
            .await
    }

    /// Loads what one answer recalls from. `in_sight` are the lines that the prompt already has.
    async fn load_recall(
        &self,
        search: MemorySearch,
        context: &TurnContext<'_>,
        history: &TalkHistory,
        in_sight: &[TalkLine],
        budget: MemoryBudget,
        event: Option<&str>,
    ) -> PortResult<Arc<TurnRecall>> {
        let store = &**self.parts.store();
        let mut memory = PersonMemory::default();
        if search.remembers_other_talks
            && let Some(acquaintance) = search.acquaintance()
        {
            memory = store.memory(&acquaintance).await?;
            if search.searches_chats() {
                let first_in_sight = in_sight.iter().map(|line| line.order).min().unwrap_or(0);
                self.summaries
                    .pin(
                        &search.world,
                        context.talk,
                        &acquaintance,
                        first_in_sight,
                        &mut memory,
                    )
                    .await?;
            }
        }

        // Lines of the current talk only have to be searched if some are, or will soon be, outside the prompt.
        let has_older_lines =
            !history.is_whole || budget.lines_out_of_sight + budget.lines_leaving > 0;
        let sources = search.sources(&self.parts, has_older_lines).await?;
        Ok(Arc::new(TurnRecall {
            limits: self.parts.past.limits.clone(),
            reading: MemoryReading::load(store, search, memory, &sources).await?,
            sources,
            in_sight: LinesInSight {
                talk: context.talk.id,
                ids: in_sight.iter().map(|line| line.id).collect(),
            },
            cue_text: event.map_or_else(|| said_last(context, &history.lines), str::to_owned),
            present: context.talk.names_of(&context.audience),
            budget,
        }))
    }

    /// Embeds what was just said. The call is skipped if every line fits in the prompt anyway, or
    /// if the text is painful.
    async fn embed_cue(
        &self,
        recall: &Arc<TurnRecall>,
        embedder: &dyn Embedder,
    ) -> PortResult<Option<Embedding>> {
        let search = &recall.reading.search;
        if !is_recallable(&search.world.crisis_phrases, &recall.cue_text)
            || recall
                .with_choice(None, |choice| choice.surely_fits())
                .await?
        {
            return Ok(None);
        }

        Ok(self
            .cue_embedder
            .embed(embedder, &recall.cue_text, &recall.present, search.person)
            .await)
    }
}

/// What the character remembers when it is alone with the person.
pub async fn notebook(
    parts: &MemoryParts,
    notebook: &Notebook,
    query: NotebookQuery,
) -> PortResult<Vec<NotebookEntry>> {
    let acquaintance = &notebook.acquaintance;
    let Some(world) = parts.process.worlds().get(&acquaintance.world) else {
        return Ok(Vec::new());
    };

    let store = &**parts.store();
    let playthrough =
        parts
            .process
            .facts
            .playthrough(&acquaintance.world, Some(acquaintance.owner), store);
    let search = MemorySearch {
        playthrough: Arc::new(playthrough.await?),
        ..MemorySearch::for_notebook(world, notebook)
    };
    // No line is in a prompt already.
    let has_older_lines = true;
    let sources = search.sources(parts, has_older_lines).await?;
    let reading =
        MemoryReading::load(store, search, store.memory(acquaintance).await?, &sources).await?;
    let snapshots = snapshots(&sources).await;
    let person = acquaintance.owner;
    parts
        .past
        .limits
        .off_thread(move || {
            notebook::entries(&MemoryReach::new(&reading, snapshots), person, &query)
        })
        .await
}

/// How many of a prompt's lines are the greeting. It comes before the lines of `history`.
fn greeting_lines(prompt: &Prompt, history: &TalkHistory) -> usize {
    prompt.memory.len() - history.lines.len()
}

/// Chooses the recalled lines, and adds the summary of the person and the names that the prompt needs to present them.
fn memories_for_prompt(choice: &MemoryChoice<'_>) -> PromptMemories {
    let reach = choice.reach;
    let mut memories = choice.choose();
    memories.summary = summary::for_talk(reach).to_owned();
    memories.has_personas = reach.has_personas();
    if let Some(current) = &reach.reading.search.current_talk {
        memories.person = Some(current.asker.clone());
        memories.other_characters = current
            .other_characters()
            .map(|member| member.name.clone())
            .collect();
    }

    // A summary is made of what the person has said in private.
    if !memories.summary.is_empty() {
        memories.privacy = Some(Privacy::Confided);
    }
    memories
}

/// Marks the line at which the history of the speaker's next answer will begin. The mark is stored with this answer,
/// and [`first_budget`] reads it back. It is `None` while no line has to leave the prompt.
fn next_history_mark(
    history: &TalkHistory,
    greeting_lines: usize,
    budget: MemoryBudget,
) -> Option<HistoryMark> {
    let mut dropped_lines = budget.lines_out_of_sight;
    if budget.are_leaving_next {
        dropped_lines += budget.lines_leaving;
    }
    if dropped_lines == 0 {
        return None;
    }

    let first_kept = history
        .lines
        .get(dropped_lines.saturating_sub(greeting_lines))?;
    Some(HistoryMark {
        order: first_kept.order,
        context_tokens: budget.context_tokens,
    })
}

/// Lays out a prompt whose history begins where it did for the speaker's previous answer, or later. Dropped lines come back
/// only if the context has grown since.
async fn first_budget(
    model: &dyn ChatModel,
    context: &TurnContext<'_>,
    history: &TalkHistory,
    prompt: &mut Prompt,
) -> MemoryBudget {
    let lines = &history.lines;
    let previous_answer = lines
        .iter()
        .rfind(|line| line.seat == context.turn.speaker && !line.fallback);

    if let Some(mark) = previous_answer.and_then(|line| line.changes.history_from) {
        let history_start =
            greeting_lines(prompt, history) + lines.partition_point(|line| line.order < mark.order);
        prompt.chat.get_or_insert_default().memories.history_start = history_start;
        let budget = model.memory_budget(prompt).await;
        if budget.context_tokens <= mark.context_tokens {
            return budget;
        }
        // The context has grown, so the history is laid out from its beginning again.
        prompt.chat.get_or_insert_default().memories.history_start = 0;
    }
    model.memory_budget(prompt).await
}

/// Returns the reason for a check-in, or else the last consecutive lines of another speaker, up to the one to answer.
fn said_last(context: &TurnContext<'_>, lines: &[TalkLine]) -> String {
    if let ChatTask::CheckIn(reason) = &context.turn.task {
        return reason.clone();
    }
    let lines = lines
        .iter()
        .rposition(|line| line.id == context.turn.cause)
        .map_or(lines, |cause_index| &lines[..=cause_index]);
    lines
        .chunk_by(|one, next| one.seat == next.seat)
        .rfind(|run| run[0].seat != context.turn.speaker)
        .into_iter()
        .flatten()
        .map(|line| line.text.as_str())
        .collect::<Vec<_>>()
        .join(" ")
}
