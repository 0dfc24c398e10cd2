//! Characters that answer any caller, outside of any conversation: the request brings the history, and nothing is
//! stored.
//!
//! The character knows what it would know in a step: its persona and lorebook, the lines in the request, and what it
//! recalls of lines it said, heard or overheard. There is no queue: if every slot is taken, the caller gets a busy
//! error.

mod client_answer;
mod treatments;

use crate::step::speak::unknown_dialect;
use crate::step::{StepRunner, WorldRuntime};
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_engine::treatment::Treatment;
use parlor_engine::{Scene, mood};
use parlor_model::likeness::{NamesInTalk, look_alike};
use parlor_model::nameless::NAMELESS;
use parlor_model::prompt::lore_for;
use parlor_model::recall::Reminder;
use parlor_model::recallable::is_recallable;
use parlor_model::trace::SpanContext;
use parlor_model::{
    Character, ChatPrompt, Conversation, ConversationId, ConversationKind, ConversationStatus,
    Crisis, Dice, Envelope, EventBody, EventId, Message, MessageId, MessageKind, Name, Opening,
    Prompt, Purpose, Slug, SpeakerRole, World,
};
use parlor_ports::PortError;
use parlor_ports::completion::{
    CharacterAnswer, CharacterCompletion, CompletionError, CompletionListener, CompletionRequest,
    HistoryLine, HistorySpeaker,
};
use parlor_ports::dialect::{ChatModel, PersonaOverflow, Utterance};
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::{Semaphore, mpsc};
use treatments::Treatments;
use uuid::Uuid;

/// Maximum number of participants named to the character.
const PARTICIPANTS_MAX: usize = 16;
/// Lines come without times, so each is assumed to be this much older than the next.
const BETWEEN_LINES: TimeDelta = TimeDelta::seconds(20);

/// Lets characters answer any caller.
pub struct CompletionService {
    runner: Arc<StepRunner>,
    slots: Semaphore,
    treatments: Mutex<Treatments>,
}

impl CompletionService {
    /// Answers at most `at_once_max` requests at a time.
    pub fn new(runner: Arc<StepRunner>, at_once_max: usize) -> Self {
        Self {
            runner,
            slots: Semaphore::new(at_once_max.clamp(1, Semaphore::MAX_PERMITS)),
            treatments: Mutex::default(),
        }
    }

    /// Builds the prompt for a request.
    pub(super) async fn prepare(
        &self,
        request: &CompletionRequest,
    ) -> Result<PreparedAnswer, CompletionError> {
        let unknown =
            || CompletionError::UnknownCharacter(request.world.clone(), request.character.clone());
        let runtime = self.runner.runtime(&request.world).ok_or_else(unknown)?;
        let me = runtime.engine.world().character(&request.character);
        let me = me.cloned().ok_or_else(unknown)?;
        Ok(self.prepare_for(runtime, &me, request).await?)
    }

    /// The same, for a character whose name may differ from the one in the world.
    pub(crate) async fn prepare_for(
        &self,
        runtime: Arc<WorldRuntime>,
        me: &Arc<Character>,
        request: &CompletionRequest,
    ) -> Result<PreparedAnswer, PortError> {
        let context = CompletionContext::new(request, me, &mut self.treatments.lock());
        let scene = self.scene(&runtime, &context).await?;
        let prompt = context.prompt(&runtime, &scene);
        Ok(PreparedAnswer { runtime, prompt })
    }

    /// What the character knows.
    async fn scene(
        &self,
        runtime: &WorldRuntime,
        context: &CompletionContext<'_>,
    ) -> Result<Scene, PortError> {
        let now = self.runner.clock().now();
        let memory = context.memory(now);
        let scene = Scene {
            envelope: Arc::new(context.envelope(now)),
            me: context.me.clone(),
            conversation: Arc::new(context.conversation(now)),
            heard: memory.last().cloned(),
            recalled: Vec::new(),
            memory,
            pace: None,
            speaks_itself: false,
            shows_feelings: true,
        };
        let mut recalled = match reminder(runtime, &scene, context) {
            Some(reminder) => self.runner.store().remind(&reminder).await?,
            None => Vec::new(),
        };
        let world = runtime.engine.world();
        recalled.retain(|line| world.may_remember(context.me, line));
        recalled.retain(|line| is_recallable(&world.crisis_phrases, &line.text));
        Ok(Scene { recalled, ..scene })
    }
}

#[async_trait]
impl CharacterCompletion for CompletionService {
    async fn answer(
        &self,
        request: CompletionRequest,
        listener: CompletionListener,
    ) -> Result<CharacterAnswer, CompletionError> {
        let slot = self.slots.try_acquire();
        let _slot = slot.map_err(|_| CompletionError::Busy)?;
        let prepared = self.prepare(&request).await?;
        client_answer::answer(&prepared, listener.pieces).await
    }

    async fn persona_overflow(
        &self,
        world: &Slug,
        character: Arc<Character>,
    ) -> Option<PersonaOverflow> {
        let runtime = self.runner.runtime(world)?;
        let mut prompt = Prompt::new(character, Purpose::Reply, Dice::new(0, Uuid::nil()));
        prompt.to = vec![NAMELESS.into()];
        prompt.crisis = Crisis::Unspoken;
        prompt.chat = Some(Box::default());
        prompt.lore = lore_for(&prompt);
        let prepared = PreparedAnswer { runtime, prompt };
        prepared.model()?.persona_overflow(&prepared.prompt).await
    }
}

/// A character's prompt, and the runtime whose dialect answers it.
pub(crate) struct PreparedAnswer {
    pub(crate) runtime: Arc<WorldRuntime>,
    pub(crate) prompt: Prompt,
}

impl PreparedAnswer {
    /// The language model that speaks for the character, if one does.
    pub(crate) fn model(&self) -> Option<&dyn ChatModel> {
        chat_model(&self.runtime, &self.prompt.speaker)
    }

    /// Generates the answer, streaming it to `pieces` as it comes.
    pub(crate) async fn speak(
        &self,
        pieces: Option<mpsc::Sender<String>>,
    ) -> Result<Utterance, CompletionError> {
        let (prompt, name) = (&self.prompt, &self.prompt.speaker.dialect);
        let said = match (self.runtime.dialects.get(name), pieces) {
            (Some(dialect), Some(pieces)) => dialect.speak_in_pieces(prompt, &pieces).await,
            (Some(dialect), None) => dialect.speak(prompt).await,
            (None, _) => Err(unknown_dialect(name)),
        };
        said.map_err(|cause| CompletionError::NoWords {
            character: self.prompt.speaker.slug.clone(),
            cause,
        })
    }
}

/// The language model that speaks for a character, if one does.
pub(crate) fn chat_model<'a>(
    runtime: &'a WorldRuntime,
    me: &Character,
) -> Option<&'a dyn ChatModel> {
    runtime.dialects.get(&me.dialect)?.chat_model(me)
}

/// What the character may recall: its exchanges with the rest of the cast, or with the person asking. Other people's
/// lines stay private.
fn reminder(
    runtime: &WorldRuntime,
    scene: &Scene,
    context: &CompletionContext<'_>,
) -> Option<Reminder> {
    let world = runtime.engine.world();
    let heard = scene.heard.as_ref()?;
    let words = Reminder::words_of(&heard.text, &[&context.me.name, context.person]);
    if world.memory.recall == 0 || words.is_empty() {
        return None;
    }
    let cast = world.cast.iter().map(|character| &character.name);
    let others = cast.filter(|name| **name != context.me.name).cloned();
    Some(Reminder {
        world: world.name.clone(),
        viewer: context.me.name.clone(),
        with: others.chain([context.person.into()]).collect(),
        words,
        known: Vec::new(),
        at: heard.created_at,
        limit: world.memory.recall,
    })
}

/// A request, and the character it is for.
struct CompletionContext<'a> {
    request: &'a CompletionRequest,
    me: &'a Arc<Character>,
    /// The name of the person asking.
    person: &'a str,
    /// The name under which each of the history's named speakers appears.
    speakers: HashMap<&'a str, Name>,
    id: ConversationId,
    /// How each line treats the character; `None` for its own lines.
    treatments: Vec<Option<Treatment>>,
}

impl<'a> CompletionContext<'a> {
    fn new(request: &'a CompletionRequest, me: &'a Arc<Character>, known: &mut Treatments) -> Self {
        // A person with the character's own name would be mistaken for it.
        let is_another = |name: &&str| !look_alike(name, &me.name);
        let person = request.person.as_deref().filter(is_another);
        let person = person.unwrap_or(NAMELESS);
        let unseen = request.lines.len().saturating_sub(mood::TREATED_LINES_MAX);
        let lines = request.lines.iter().enumerate();
        let treatments = lines.map(|(n, line)| {
            let is_seen = n >= unseen && line.by != HistorySpeaker::Character;
            is_seen.then(|| known.of(&line.text, &me.name)).flatten()
        });
        Self {
            treatments: treatments.collect(),
            request,
            me,
            person,
            speakers: speakers(request, me, person),
            id: conversation_id(request, person),
        }
    }

    fn name_of(&self, line: &HistoryLine) -> Name {
        match &line.by {
            HistorySpeaker::Character => self.me.name.clone(),
            HistorySpeaker::Person(Some(name)) => self.speakers[name.as_str()].clone(),
            HistorySpeaker::Person(None) => self.person.into(),
        }
    }

    /// All participants, starting with the person asking.
    fn participants(&self) -> Vec<Name> {
        let mut names = vec![self.person.into(), self.me.name.clone()];
        for name in self.request.lines.iter().map(|line| self.name_of(line)) {
            if !names.contains(&name) && names.len() < PARTICIPANTS_MAX {
                names.push(name);
            }
        }
        names
    }

    fn conversation(&self, now: DateTime<Utc>) -> Conversation {
        Conversation {
            id: self.id,
            world: self.request.world.clone(),
            kind: ConversationKind::Session,
            parent_id: None,
            status: ConversationStatus::Active,
            participants: self.participants(),
            topic: None,
            exchanges: u32::try_from(self.request.lines.len()).unwrap_or(u32::MAX),
            carried: 0,
            created_at: now,
            ended_at: None,
        }
    }

    fn envelope(&self, now: DateTime<Utc>) -> Envelope {
        let id = EventId(self.request.id);
        Envelope {
            id,
            world: self.request.world.clone(),
            conversation: self.id,
            recipient: self.request.character.clone(),
            time: now,
            traceparent: SpanContext::made(self.id.0, id),
            body: EventBody::Opening(Opening { text: None }),
        }
    }

    /// The request's lines, as the character's memory.
    fn memory(&self, now: DateTime<Utc>) -> Vec<Arc<Message>> {
        let count = self.request.lines.len();
        let message = |(n, line): (usize, &HistoryLine)| {
            let (role, to) = match line.by {
                HistorySpeaker::Character => (SpeakerRole::Ai, self.person),
                HistorySpeaker::Person(_) => (SpeakerRole::User, self.me.name.as_str()),
            };
            let after = i32::try_from(count - 1 - n).unwrap_or(i32::MAX);
            let order = u32::try_from(n + 1).unwrap_or(u32::MAX);
            Arc::new(Message {
                id: MessageId::derive(self.id.0, &order.to_string()),
                conversation_id: self.id,
                parent_id: None,
                conversation_kind: ConversationKind::Session,
                order,
                from: self.name_of(line),
                to: vec![to.into()],
                sentiment: self.treatments[n].map_or(0.0, Treatment::sentiment),
                text: line.text.clone(),
                kind: MessageKind::Line,
                role,
                heard_from: Vec::new(),
                fallback: false,
                created_at: now - BETWEEN_LINES * after,
            })
        };
        self.request.lines.iter().enumerate().map(message).collect()
    }

    fn prompt(&self, runtime: &WorldRuntime, scene: &Scene) -> Prompt {
        let engine = &runtime.engine;
        let purpose = if scene.heard.is_some() {
            Purpose::Reply
        } else {
            Purpose::Open
        };
        let dice = match self.request.seed {
            Some(seed) => Dice::new(seed, self.id.0),
            None => Dice::new(engine.seed(), self.request.id),
        };
        let mut prompt = Prompt {
            bond: mood::bond_treated(self.treatments_by(Some(self.person))),
            mood: mood::treated(self.treatments_by(None)),
            order: scene.conversation.exchanges.saturating_add(1),
            note: self.request.note.clone(),
            payer: self.request.payer,
            chat: Some(Box::new(ChatPrompt {
                crisis_phrases: Some(engine.world().crisis_phrases.clone()),
                sampling: self.request.sampling,
                client: self.request.client.clone(),
                ..ChatPrompt::default()
            })),
            to: vec![self.person.into()],
            ..scene.prompt(engine.world(), purpose, dice)
        };
        prompt.crisis = self.crisis(engine.world());
        prompt.tact = engine.world().tact(self.latest_first());
        if prompt.is_gentle() {
            // A person in pain is not answered with a mood or a bond.
            (prompt.mood, prompt.bond) = (None, None);
        }
        prompt.lore = lore_for(&prompt);
        prompt
    }

    /// How the lines of one person, or of everybody, treat the character.
    fn treatments_by(&self, person: Option<&str>) -> Vec<Option<Treatment>> {
        let lines = self.request.lines.iter().zip(&self.treatments);
        let theirs = lines.filter(|(line, _)| {
            line.by != HistorySpeaker::Character
                && person.is_none_or(|name| self.name_of(line) == *name)
        });
        theirs.map(|(_, treatment)| *treatment).collect()
    }

    /// What the person has said about suicide or self-harm.
    fn crisis(&self, world: &World) -> Crisis {
        let Some(help) = &world.crisis else {
            return Crisis::Unwatched;
        };
        help.look_back(self.latest_first())
    }

    /// The lines, newest first, each flagged if a person said it.
    fn latest_first(&self) -> impl Iterator<Item = (bool, &str)> {
        let lines = self.request.lines.iter().rev();
        lines.map(|line| (line.by != HistorySpeaker::Character, line.text.as_str()))
    }
}

/// Names for those who speak in a request, of which none passes for the character's or another's.
fn speakers<'a>(
    request: &'a CompletionRequest,
    me: &Character,
    person: &'a str,
) -> HashMap<&'a str, Name> {
    let asking = request.person.as_deref().into_iter().chain([person]);
    let mut speakers: HashMap<_, _> = asking.map(|name| (name, Name::from(person))).collect();
    let mut taken = None;
    for line in &request.lines {
        if let HistorySpeaker::Person(Some(name)) = &line.by {
            speakers.entry(name.as_str()).or_insert_with(|| {
                let first = || NamesInTalk::of([me.name.as_str(), person]);
                taken.get_or_insert_with(first).take(name)
            });
        }
    }
    speakers
}

/// The same id for every request of one chat, so that a card's per-conversation picks stay stable.
fn conversation_id(request: &CompletionRequest, person: &str) -> ConversationId {
    let (world, character) = (&request.world, &request.character);
    let first = request.lines.first().map_or("", |line| line.text.as_str());
    let chat = format!("{world}/{character}\n{person}\n{first}");
    ConversationId::derive(Uuid::nil(), &chat)
}
