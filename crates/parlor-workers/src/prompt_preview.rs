//! Previews the prompt for a character's line without calling the dialect: the event that leads to the line is
//! decided again, and its prompt is returned instead of spoken.

use parlor_engine::background::{WITNESSED_LINES_MAX, background_of};
use parlor_engine::plot::FactMind;
use parlor_engine::quarrels::SceneQuarrels;
use parlor_engine::{Decision, Engine, Scene, WordSource};
use parlor_model::conversations::pace::Pace;
use parlor_model::{
    Conversation, ConversationId, ConversationStatus, Envelope, Message, MessageKind, Name,
};
use parlor_ports::PortError;
use parlor_ports::store::{MessageCursor, SceneRequest, Store};
use parlor_runtime::posted_facts::PostedFacts;
use parlor_runtime::quarrel_cache::QuarrelCache;
use parlor_runtime::witnessed;
use parlor_world::{Character, Prompt};
use std::sync::Arc;

/// Maximum number of messages searched for a line. There may be asides between two lines.
const SEARCHED_MAX: u32 = 500;

/// Selects a line of a conversation.
#[derive(Debug, Clone)]
pub struct LineChoice {
    pub conversation: ConversationId,
    /// The line's order. Defaults to the next line, or to the last if the conversation is over.
    pub line: Option<u32>,
    /// The speaker. Defaults to the character whose turn it is.
    pub speaker: Option<Arc<Character>>,
}

#[derive(Debug, Clone)]
pub struct PromptPreview {
    pub prompt: Box<Prompt>,
    /// The order of the line; 0 for an aside.
    pub order: u32,
    /// Whether the line has already been said, from this prompt.
    pub is_past: bool,
}

/// Why there is no prompt.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PreviewError {
    #[error("the store has no conversation {0}")]
    UnknownConversation(ConversationId),
    #[error("conversation {0} belongs to the world '{1}': name its file with --world")]
    OtherWorld(ConversationId, String),
    #[error("the conversation has {said} lines: ask for one from 1 to {next}")]
    NoSuchLine {
        said: u32,
        /// The last line that can be previewed.
        next: u32,
    },
    #[error("'{0}' is not in the cast of this world file")]
    NotInCast(String),
    #[error("no words would be asked for: {0}")]
    NoPrompt(String),
    #[error(transparent)]
    Port(#[from] PortError),
}

/// Rebuilds the prompt of a line that was said, or of the conversation's next line, with what its speaker knew then.
pub async fn rehearse(
    engine: &Engine,
    store: &dyn Store,
    choice: LineChoice,
) -> Result<PromptPreview, PreviewError> {
    let id = choice.conversation;
    let conversation = store
        .conversation(id)
        .await?
        .ok_or(PreviewError::UnknownConversation(id))?;
    if conversation.world != engine.world().name {
        let world = conversation.world.to_string();
        return Err(PreviewError::OtherWorld(id, world));
    }

    let said_count = conversation.line_count();
    // A conversation that is over has no next line, so its last one is the latest that can be previewed.
    let next = said_count + u32::from(conversation.is_active());
    let order = choice.line.unwrap_or(next);
    if order == 0 || order > next {
        return Err(PreviewError::NoSuchLine {
            said: said_count,
            next,
        });
    }

    // Rebuild the event that led to the line, and its scene, with the quarrels of that time.
    let heard = line_before(store, id, order).await?;
    let event = triggering_event(engine, &conversation, heard, choice.speaker)?;
    let mut scene = load_scene(engine, store, event, order).await?;
    if let Some(rules) = engine.grudges().cloned() {
        let world = engine.world();
        let at = scene.envelope.time;
        let quarrels = QuarrelCache::in_the_past(rules, store, &world.name, at).await?;
        quarrels.add_to(world, &mut scene);
    }

    // Decide the step again, and add what a real step adds for a language model: the background and the facts.
    let mut prompt = decide_prompt(engine, &scene)?;
    let world = engine.world();
    let mut lines = witnessed::lines(
        store,
        world,
        &scene.character,
        Some(id),
        WITNESSED_LINES_MAX,
    )
    .await?;
    // The speaker could not have witnessed what was said after the event.
    lines.retain(|line| line.created_at <= scene.envelope.time);
    let background = background_of(world, &scene, &prompt, &lines);
    prompt.background = Some(Box::new(background));

    let posted = PostedFacts::default().of(engine.world(), store).await;
    FactMind::add_to_own_life(engine.world(), &posted, &mut prompt);
    Ok(PromptPreview {
        prompt,
        order,
        is_past: order <= said_count,
    })
}

/// The line that the wanted one answers; `None` for the first.
async fn line_before(
    store: &dyn Store,
    conversation: ConversationId,
    order: u32,
) -> Result<Option<Message>, PreviewError> {
    // The page must begin with line `order - 1`, so the cursor points at the line before that.
    let after = match order {
        ..=1 => return Ok(None),
        2 => MessageCursor::Start,
        _ => MessageCursor::Order(order - 2),
    };
    let page = store.messages(conversation, after, SEARCHED_MAX).await?;
    Ok(page
        .items
        .into_iter()
        .find(|m| m.kind == MessageKind::Line && m.order == order - 1))
}

/// The event that leads to the line, as it was or will be sent.
fn triggering_event(
    engine: &Engine,
    conversation: &Conversation,
    heard: Option<Message>,
    speaker: Option<Arc<Character>>,
) -> Result<Envelope, PreviewError> {
    let Some(heard) = heard.map(Arc::new) else {
        let first = match speaker {
            Some(speaker) => speaker,
            None => first_named(engine, &conversation.participants)?,
        };
        return Ok(Envelope::opening(conversation, &first.slug, None));
    };

    let world = &conversation.world;
    let trace = conversation.id.0;
    Ok(match speaker {
        Some(speaker) if !heard.to.contains(&speaker.name) => {
            Envelope::overheard(world, &heard, &speaker.slug, trace)
        }
        Some(speaker) => Envelope::said(world, &heard, &speaker.slug, trace),
        None => Envelope::said(world, &heard, &first_named(engine, &heard.to)?.slug, trace),
    })
}

/// The member of the cast who has the first of these names.
fn first_named(engine: &Engine, names: &[Name]) -> Result<Arc<Character>, PreviewError> {
    let name = names.first().map_or("", Name::as_str);
    engine
        .world()
        .character_named(name)
        .cloned()
        .ok_or_else(|| PreviewError::NotInCast(name.to_owned()))
}

/// Loads the event's scene as it was before the line with the number `order`.
async fn load_scene(
    engine: &Engine,
    store: &dyn Store,
    event: Envelope,
    order: u32,
) -> Result<Scene, PreviewError> {
    let world = engine.world();
    let character = world
        .character(&event.recipient)
        .cloned()
        .ok_or_else(|| PreviewError::NotInCast(event.recipient.to_string()))?;

    let message = event.body.message().map(|message| message.id);
    let request = SceneRequest {
        conversation: event.conversation,
        message,
        viewer: character.name.clone(),
        window: world.memory.window,
        recall: world.memory.recall,
    };
    let records = store.scenes(&[request]).await?;
    let only_record = records.into_iter().next().flatten();
    let mut record = only_record.ok_or(PreviewError::UnknownConversation(event.conversation))?;
    record
        .recalled
        .retain(|line| world.may_recall(&character, line, Some(event.conversation)));

    let is_first = message.is_none();
    let conversation = Conversation {
        // Rewind the conversation to just before the line.
        exchanges: record.conversation.inherited_exchanges + order - 1,
        status: ConversationStatus::Active,
        ended_at: None,
        ..Arc::unwrap_or_clone(record.conversation)
    };
    Ok(Scene {
        envelope: Arc::new(event),
        character,
        conversation: Arc::new(conversation),
        heard: record.message,
        memory: if is_first { Vec::new() } else { record.memory },
        recalled: record.recalled,
        quarrels: SceneQuarrels::default(),
        partners: Vec::new(),
        pace: record.pace.map(Pace::duration),
        speaks_itself: false,
        shows_feelings: true,
    })
}

fn decide_prompt(engine: &Engine, scene: &Scene) -> Result<Box<Prompt>, PreviewError> {
    let first_words = match engine.decide(scene) {
        Decision::Speak(plan) => plan.lines.into_iter().next().map(|line| line.words),
        Decision::Nothing | Decision::Unheard => None,
        Decision::Refuse(why) => return Err(PreviewError::NoPrompt(why)),
    };
    let why = match first_words {
        Some(WordSource::Prompt(prompt)) => return Ok(prompt),
        Some(WordSource::Given(_)) => "the words are given (a greeting, or the caller's own)",
        None => "nobody would speak here",
    };
    Err(PreviewError::NoPrompt(why.to_owned()))
}
