//! What a character remembers of a person beyond the lines in its context.
//!
//! All of it comes from this one person's sessions with this one character ([`Acquaintance`]): nothing is looked up
//! by name.

use super::history::SessionHistory;
use crate::chat::completion::PreparedAnswer;
use parking_lot::Mutex;
use parlor_model::past_talks::{LINES_MAX, PastTalks};
use parlor_model::world::PeopleMemory;
use parlor_model::{
    ConversationId, CrisisHelp, MessageKind, Name, Prompt, PromptLine, Recollection, Session,
    SessionLine, SpeakerRole, World,
};
use parlor_ports::memories::{Acquaintance, PersonMemory};
use parlor_ports::store::Store;
use parlor_ports::{PortError, PortResult};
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
}

/// Lines that a summary lacks.
pub(super) struct Unsummarized {
    of: Acquaintance,
    memory: PersonMemory,
    lines: Vec<SessionLine>,
}

impl MemoryService {
    pub(super) fn new(store: Arc<dyn Store>) -> Self {
        let renewing = Mutex::default();
        Self { store, renewing }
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
            recall(world, unseen.to_vec(), &mut prepared.prompt).await?;
            return Ok(None);
        }
        let of = Acquaintance::from(session);
        let first = in_sight.iter().map(|line| line.order).min().unwrap_or(0);
        let mut memory = self.store.memory(&of).await?;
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
        let past = self.store.past_lines(&of, memory.since, LINES_MAX).await?;
        let lacking = lacking(&past, &memory, session.id);
        let in_sight: HashSet<_> = in_sight.iter().map(|line| line.id).collect();
        let is_past = |(of, line): &(ConversationId, SessionLine)| {
            if *of == session.id {
                line.order < first
            } else {
                !in_sight.contains(&line.id)
            }
        };
        let past = past.into_iter().filter(is_past).map(|(_, line)| line);
        recall(world, past.collect(), &mut prepared.prompt).await?;
        let summary = if is_pinned {
            &memory.pinned
        } else {
            &memory.summary
        };
        prepared.prompt.chat.get_or_insert_default().summary = memory.with_notes(summary);
        Ok(lacking.map(|lines| Unsummarized { of, memory, lines }))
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
        let (Some(model), Some(last)) = (prepared.model(), due.lines.last()) else {
            return Ok(());
        };
        let prompt = &prepared.prompt;
        let speakers = SpeakerPair::of(prompt);
        let lines: Vec<_> = due.lines.iter().map(|line| speakers.line(line)).collect();
        let memory = PersonMemory {
            summary: model.summarize(prompt, &due.memory.summary, &lines).await?,
            through: last.at,
            ..due.memory.clone()
        };
        self.store.keep_memory(&due.of, &memory, false).await?;
        Ok(())
    }
}

/// The lines that the summary lacks, if there are enough to renew it.
fn lacking(
    past: &[(ConversationId, SessionLine)],
    memory: &PersonMemory,
    session: ConversationId,
) -> Option<Vec<SessionLine>> {
    let new = past
        .iter()
        .filter(|(_, line)| line.at > memory.through && !line.fallback);
    let elsewhere = new.clone().filter(|(of, _)| *of != session).count();
    let is_due = new.clone().count() >= UNSUMMARIZED_MAX || elsewhere >= UNSUMMARIZED_ELSEWHERE_MAX;
    is_due.then(|| new.map(|(_, line)| line.clone()).collect())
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
async fn recall(world: &World, past: Vec<SessionLine>, prompt: &mut Prompt) -> PortResult<()> {
    if past.is_empty() {
        return Ok(());
    }
    let (speakers, crisis) = (SpeakerPair::of(prompt), world.crisis.clone());
    let latest = prompt.memory.iter().rev();
    let unanswered = latest.take_while(|line| line.from != speakers.character);
    let said: Vec<_> = unanswered.map(|line| line.text.as_str()).collect();
    let said = said.join(" ");
    let choosing =
        tokio::task::spawn_blocking(move || choose(&past, &said, &speakers, crisis.as_deref()));
    let chosen = choosing.await;
    let (mut recalled, disclosures) =
        chosen.map_err(|error| PortError::terminal("can't recall past lines", error))?;
    recalled.append(&mut prompt.recalled);
    prompt.recalled = recalled;
    prompt.chat.get_or_insert_default().disclosures = disclosures;
    Ok(())
}

/// Picks the lines relevant to what was said, and those in which the person talked about themselves. Lines that
/// mention suicide or self-harm are left out, so that nobody is reminded of them unasked.
fn choose(
    past: &[SessionLine],
    said: &str,
    speakers: &SpeakerPair,
    crisis: Option<&CrisisHelp>,
) -> (Vec<Recollection>, Vec<Recollection>) {
    let talks = PastTalks::new(past);
    let is_harmless =
        |line: &&SessionLine| crisis.is_none_or(|help| help.recognise(&line.text).is_none());
    let recollection = |line: &SessionLine| Recollection {
        line: speakers.line(line),
        at: line.at,
    };
    let remembered = |lines: Vec<&SessionLine>| {
        let harmless = lines.into_iter().filter(is_harmless);
        harmless.map(recollection).collect()
    };
    let recalled = talks.recall(said, &[&speakers.character, &speakers.person]);
    (remembered(recalled), remembered(talks.disclosures()))
}
