//! What a character remembers beyond the lines in its prompt. It is one and the same in chats and rooms.
//!
//! Everything is found by account and seat, never by name. `search` reads the lines of other talks that every listener
//! has heard, `choice` picks those that come to mind, `summary` keeps a model's summary of a person, and `forgetting`
//! knows what people have had forgotten.

mod choice;
mod forgetting;
mod remembered_line;
mod search;
mod summary;

pub(crate) use self::forgetting::Forgetting;
pub(crate) use self::summary::DueSummary;

use self::choice::{RecallCue, choose};
use self::remembered_line::RememberedLine;
use self::search::MemorySearch;
use crate::turn::{TalkHistory, TurnContext};
use parking_lot::Mutex;
use parlor_engine::rooms::GOSSIP_LINES_MAX;
use parlor_model::past_talks::KnownWords;
use parlor_model::recallable::{is_recallable, recallable_notes, retain_recallable};
use parlor_model::world::PeopleMemory;
use parlor_model::{MessageId, Prompt, World};
use parlor_ports::memories::Acquaintance;
use parlor_ports::store::Store;
use parlor_ports::{PortError, PortResult};
use std::collections::HashSet;
use std::sync::Arc;

pub(crate) struct TalkMemory {
    store: Arc<dyn Store>,
    /// The acquaintances whose summaries are being renewed.
    renewing: Mutex<HashSet<Acquaintance>>,
    known_words: Arc<KnownWords>,
}

impl TalkMemory {
    pub(crate) fn new(store: Arc<dyn Store>) -> Self {
        Self {
            store,
            renewing: Mutex::default(),
            known_words: Arc::default(),
        }
    }

    /// Adds memories to a prompt, in which the first `unseen` lines of the history have no room.
    pub(crate) async fn add_to_prompt(
        self: &Arc<Self>,
        world: &Arc<World>,
        context: &TurnContext<'_>,
        history: TalkHistory,
        unseen: usize,
        prompt: &mut Prompt,
    ) -> PortResult<Option<DueSummary>> {
        let in_sight = &history.lines[unseen.min(history.lines.len())..];
        let first_in_sight = in_sight.iter().map(|line| line.order).min().unwrap_or(0);
        let in_sight: HashSet<_> = in_sight.iter().map(|line| line.id).collect();
        let cue = RecallCue::of(context, &history.lines);
        let mut lines = RememberedLine::of_history(context, history);
        let is_lasting = world.memory.people == PeopleMemory::Always;
        let asker = context.account_at(context.turn.asker);
        let mut due = None;
        if let Some(asker) = asker.filter(|_| is_lasting && !context.room.state.options.is_blank) {
            let of = context.acquaintance(asker);
            let mut memory = self.store.memory(&of).await?;
            let search = MemorySearch::for_turn(&of, context, memory.since);
            if search.has_chats() {
                self.pin(world, context, &of, first_in_sight, &mut memory)
                    .await?;
            }
            let found = search.beside(&*self.store, lines).await?;
            let mut summary = "";
            if search.has_chats() {
                summary = summary::for_talk(context, &memory, found.branched_off_at);
                due = DueSummary::of(self, world, context, &of, &memory, &found.lines);
            }
            // Whoever is addressed has their notes known, as long as no other person listens.
            if context.account_at(context.turn.to) == Some(asker) && context.listeners() == [asker]
            {
                let notes = recallable_notes(&world.crisis_phrases, &memory.notes);
                let text = format!("{notes}\n{summary}");
                prompt.chat.get_or_insert_default().summary = text.trim().to_owned();
            }
            lines = found.lines;
        }
        if lines.iter().any(|past| !in_sight.contains(&past.line.id)) {
            self.recall(world, context, lines, in_sight, cue, prompt)
                .await?;
        }
        Ok(due)
    }

    /// What a person has said about themselves, as the character recalls it when alone with them.
    pub(crate) async fn told(
        &self,
        world: Arc<World>,
        of: &Acquaintance,
    ) -> PortResult<Vec<String>> {
        let since = self.store.memory(of).await?.since;
        let search = MemorySearch::for_notebook(of, &world, since);
        let mut lines = search.beside(&*self.store, Vec::new()).await?.lines;
        let cue = RecallCue::of_notebook(of.owner);
        let known = self.known_words.clone();
        off_thread(move || {
            retain_recallable(&world.crisis_phrases, &mut lines, RememberedLine::in_talk);
            let told = choose(&known, lines, &cue).disclosures.into_iter();
            told.map(|told| told.line.text).collect()
        })
        .await
    }

    async fn recall(
        &self,
        world: &World,
        context: &TurnContext<'_>,
        mut lines: Vec<RememberedLine>,
        in_sight: HashSet<MessageId>,
        cue: RecallCue,
        prompt: &mut Prompt,
    ) -> PortResult<()> {
        let people = lines.iter().filter_map(|past| past.line.account).collect();
        let forgetting = Forgetting::load(&*self.store, context, people).await?;
        lines.retain(|past| !forgetting.covers(past.line.account, past.line.at));
        let phrases = world.crisis_phrases.clone();
        let known = self.known_words.clone();
        let recalled = off_thread(move || {
            retain_recallable(&phrases, &mut lines, RememberedLine::in_talk);
            lines.retain(|past| !in_sight.contains(&past.line.id));
            choose(&known, lines, &cue)
        });
        let recalled = recalled.await?;
        let mut relevant = Vec::new();
        for past in &recalled.relevant {
            if self.has_recallable_origin(world, &forgetting, past).await? {
                relevant.push(past.recollection());
            }
        }
        prompt.recalled.splice(..0, relevant);
        prompt.chat.get_or_insert_default().disclosures = recalled.disclosures;
        Ok(())
    }

    /// False for gossip that goes back to a line which may not be recalled: its own words need not show that.
    async fn has_recallable_origin(
        &self,
        world: &World,
        forgetting: &Forgetting,
        past: &RememberedLine,
    ) -> PortResult<bool> {
        let mut next = past.line.passes_on;
        for _ in 0..GOSSIP_LINES_MAX {
            let Some(id) = next else {
                break;
            };
            let origin = self.store.room_line(past.talk, id).await?.filter(|line| {
                !line.changes.deleted
                    && !forgetting.covers(line.account, line.at)
                    && is_recallable(&world.crisis_phrases, &line.text)
            });
            let Some(origin) = origin else {
                return Ok(false);
            };
            next = origin.passes_on;
        }
        Ok(next.is_none())
    }
}

/// Keeps a search off the threads that serve connections: thousands of lines take some milliseconds.
async fn off_thread<T: Send + 'static>(
    search: impl FnOnce() -> T + Send + 'static,
) -> PortResult<T> {
    let done = tokio::task::spawn_blocking(search).await;
    done.map_err(|error| PortError::terminal("can't recall past lines", error))
}
