//! What a character remembers of a person beyond the lines in its context.
//!
//! All of it comes from this one person's sessions with this one character ([`Acquaintance`]): nothing is looked up
//! by name.

use super::history::SessionHistory;
use crate::chat::completion::PreparedAnswer;
use crate::chat::off_thread::off_thread;
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::past_talks::{KnownWords, LINES_MAX, PAST_BYTES_MAX, PastTalks};
use parlor_model::recallable::{LineInTalk, is_recallable, recallable_notes, retain_recallable};
use parlor_model::world::PeopleMemory;
use parlor_model::{
    ConversationId, MessageKind, Name, Prompt, PromptLine, Recollection, Session, SessionLine,
    SpeakerRole, World,
};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, PersonMemory};
use parlor_ports::store::Store;
use std::collections::HashSet;
use std::sync::Arc;

/// The summary is renewed once it lacks this many lines in total, or this many from other sessions.
const UNSUMMARIZED_MAX: usize = 20;
const UNSUMMARIZED_ELSEWHERE_MAX: usize = 4;
/// Up to this line of a session, the prompt uses the latest summary: such a short prompt is cheap to reread.
const UNPINNED_LINES: u32 = 6;

/// Recalls memories, and keeps summaries up to date.
pub(super) struct MemoryService {
    store: Arc<dyn Store>,
    /// The acquaintances whose summaries this process is renewing.
    renewing: Mutex<HashSet<Acquaintance>>,
    known_words: Arc<KnownWords>,
}

/// Lines that a summary lacks.
pub(super) struct Unsummarized {
    of: Acquaintance,
    memory: PersonMemory,
    /// Those of them that may be recalled.
    lines: Vec<SessionLine>,
    /// When the latest of them was said.
    through: DateTime<Utc>,
}

type ChatLines = Vec<(ConversationId, SessionLine)>;

impl MemoryService {
    pub(super) fn new(store: Arc<dyn Store>) -> Self {
        Self {
            store,
            renewing: Mutex::default(),
            known_words: Arc::default(),
        }
    }

    /// Adds memories to a prompt. Returns the lines that the summary lacks, if it is due for renewal.
    pub(super) async fn add_to_prompt(
        &self,
        world: &World,
        session: &Session,
        history: &SessionHistory,
        prepared: &mut PreparedAnswer,
    ) -> PortResult<Option<Unsummarized>> {
        let Some(model) = prepared.model() else {
            return Ok(None);
        };
        let greetings = prepared.prompt.memory.len() - history.lines.len();
        let unseen = model.lines_out_of_sight(&prepared.prompt).await;
        let (unseen, in_sight) = history.lines.split_at(unseen.saturating_sub(greetings));
        if world.memory.people == PeopleMemory::Session {
            let unseen = unseen.iter().map(|line| (session.id, line.clone()));
            let past = recallable(world, unseen.collect()).await?.into_iter();
            let past = past.map(|(_, line)| line).collect();
            recall(self.known_words.clone(), past, &mut prepared.prompt).await?;
            return Ok(None);
        }
        let of = Acquaintance::from(session);
        let first = in_sight.iter().map(|line| line.order).min().unwrap_or(0);
        let mut memory = self.store.memory(&of).await?;
        let phrases = &world.crisis_phrases;
        if !is_recallable(phrases, &memory.summary) || !is_recallable(phrases, &memory.pinned) {
            memory.void_summary();
        }
        let is_pinned = history.seen > UNPINNED_LINES;
        let stretch = format!("{}/{first}", session.id);
        // Store the memory before reading lines, so that retracting a line from now on voids a new summary.
        if memory.revision == 0 || (is_pinned && memory.pinned_for != stretch) {
            memory.pinned.clone_from(&memory.summary);
            memory.pinned_for = if is_pinned { stretch } else { String::new() };
            if self.store.keep_memory(&of, &memory, false).await? {
                memory.revision += 1;
            }
        }
        let past = self
            .store
            .past_lines(&of, memory.since, LINES_MAX, PAST_BYTES_MAX);
        let past = past.await?;
        let due_through = summary_due_through(&past, &memory, session.id);
        let past = recallable(world, past).await?;
        let due = due_through.map(|through| {
            let lines = past.iter().map(|(_, line)| line);
            let lacking = lines.filter(|line| is_lacking(line, &memory));
            Unsummarized {
                of,
                memory: memory.clone(),
                lines: lacking.cloned().collect(),
                through,
            }
        });
        let in_sight: HashSet<_> = in_sight.iter().map(|line| line.id).collect();
        let is_past = |(of, line): &(ConversationId, SessionLine)| {
            if *of == session.id {
                line.order < first
            } else {
                !in_sight.contains(&line.id)
            }
        };
        let past = past.into_iter().filter(is_past).map(|(_, line)| line);
        recall(
            self.known_words.clone(),
            past.collect(),
            &mut prepared.prompt,
        )
        .await?;
        memory.notes = recallable_notes(phrases, &memory.notes);
        let summary = if is_pinned {
            &memory.pinned
        } else {
            &memory.summary
        };
        prepared.prompt.chat.get_or_insert_default().summary = memory.with_notes(summary);
        Ok(due)
    }

    /// Has the model renew a summary in the background. A failure is retried after the next answer.
    pub(super) fn renew_summary(self: &Arc<Self>, due: Unsummarized, prepared: PreparedAnswer) {
        if !self.renewing.lock().insert(due.of.clone()) {
            return;
        }
        let this = self.clone();
        tokio::spawn(async move {
            if let Err(error) = this.summarize(&due, &prepared).await {
                tracing::debug!(%error, "a summary was not renewed");
            }
            this.renewing.lock().remove(&due.of);
        });
    }

    async fn summarize(&self, due: &Unsummarized, prepared: &PreparedAnswer) -> PortResult<()> {
        let Some(model) = prepared.model() else {
            return Ok(());
        };
        let prompt = &prepared.prompt;
        let speakers = SpeakerPair::of(prompt);
        let lines: Vec<_> = due.lines.iter().map(|line| speakers.line(line)).collect();
        let mut memory = PersonMemory {
            through: due.through,
            ..due.memory.clone()
        };
        if !lines.is_empty() {
            let summary = model.summarize(prompt, &memory.summary, &lines).await?;
            if is_recallable(&prepared.runtime.engine.world().crisis_phrases, &summary) {
                memory.summary = summary;
            }
        }
        self.store.keep_memory(&due.of, &memory, false).await?;
        Ok(())
    }
}

/// When the latest line that the summary lacks was said, if it lacks enough to be renewed.
fn summary_due_through(
    past: &[(ConversationId, SessionLine)],
    memory: &PersonMemory,
    session: ConversationId,
) -> Option<DateTime<Utc>> {
    let mut new = past.iter().filter(|(_, line)| is_lacking(line, memory));
    let elsewhere = new.clone().filter(|(of, _)| *of != session).count();
    let is_due = new.clone().count() >= UNSUMMARIZED_MAX || elsewhere >= UNSUMMARIZED_ELSEWHERE_MAX;
    new.next_back().filter(|_| is_due).map(|(_, line)| line.at)
}

fn is_lacking(line: &SessionLine, memory: &PersonMemory) -> bool {
    line.at > memory.through && !line.fallback
}

/// The lines that may be recalled or summarized.
async fn recallable(world: &World, mut past: ChatLines) -> PortResult<ChatLines> {
    if past.is_empty() {
        return Ok(past);
    }
    let phrases = world.crisis_phrases.clone();
    off_thread(move || {
        retain_recallable(&phrases, &mut past, LineInTalk::of_chat);
        past
    })
    .await
}

struct SpeakerPair {
    character: Name,
    person: Name,
}

impl SpeakerPair {
    fn of(prompt: &Prompt) -> Self {
        Self {
            character: prompt.speaker.name.clone(),
            person: prompt.to.first().cloned().unwrap_or_else(|| "".into()),
        }
    }

    fn line(&self, line: &SessionLine) -> PromptLine {
        PromptLine {
            from: match line.role {
                SpeakerRole::Ai => self.character.clone(),
                SpeakerRole::User => self.person.clone(),
            },
            text: line.text.clone(),
            kind: MessageKind::Line,
            sentiment: 0.0,
        }
    }
}

/// Adds the lines recalled from `past` to a prompt. Thousands of lines take a few milliseconds of CPU time.
async fn recall(
    known: Arc<KnownWords>,
    past: Vec<SessionLine>,
    prompt: &mut Prompt,
) -> PortResult<()> {
    if past.is_empty() {
        return Ok(());
    }
    let speakers = SpeakerPair::of(prompt);
    let latest = prompt.memory.iter().rev();
    let unanswered = latest.take_while(|line| line.from != speakers.character);
    let said: Vec<_> = unanswered.map(|line| line.text.as_str()).collect();
    let said = said.join(" ");
    let choosing = move || choose(&PastTalks::with(&known, &past), &said, &speakers);
    let (mut recalled, disclosures) = off_thread(choosing).await?;
    recalled.append(&mut prompt.recalled);
    prompt.recalled = recalled;
    prompt.chat.get_or_insert_default().disclosures = disclosures;
    Ok(())
}

/// Picks the lines relevant to what was said, and those in which the person talked about themselves.
fn choose(
    talks: &PastTalks<'_>,
    said: &str,
    speakers: &SpeakerPair,
) -> (Vec<Recollection>, Vec<Recollection>) {
    let recollection = |line: &SessionLine| Recollection {
        line: speakers.line(line),
        at: line.at,
    };
    let remembered = |lines: Vec<&SessionLine>| lines.into_iter().map(recollection).collect();
    let recalled = talks.recall(said, &[&speakers.character, &speakers.person]);
    (remembered(recalled), remembered(talks.disclosures()))
}
