//! Characters that answer any caller, outside of any conversation: the request brings the history, and nothing is
//! stored.
//!
//! The character knows what it would know in a step: its persona and lorebook, the lines in the request, and what it
//! recalls of lines it said, heard or overheard. There is no queue: if every slot is taken, the caller gets a busy
//! error.

mod client_answer;
mod size;

use crate::talk::answer::{Answerer, AudibleLine, HeardTalk, PreparedAnswer};
use crate::talk::parts::TalkParts;
use async_trait::async_trait;
use parlor_crisis::Crisis;
use parlor_macros::outlined;
use parlor_memory::turn::chat_model;
use parlor_model::talks::talk::PERSON_SEAT;
use parlor_model::text::likeness::{NamesInTalk, look_alike};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{ConversationId, Dice, Name, Slug};
use parlor_services::completion::{
    CharacterAnswer, CharacterCompletion, CompletionError, CompletionListener, CompletionRequest,
    HistoryLine, HistorySpeaker,
};
use parlor_services::dialect::PersonaOverflow;
use parlor_world::{Character, Prompt, Purpose};
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::Semaphore;
use uuid::Uuid;

/// Maximum number of participants named to the character.
const PARTICIPANTS_MAX: usize = 16;

/// Lets characters answer any caller.
pub struct CompletionService {
    parts: Arc<TalkParts>,
    answerer: Answerer,
    slots: Semaphore,
}

impl CompletionService {
    /// Answers at most `at_once_max` requests at a time.
    pub fn new(parts: Arc<TalkParts>, at_once_max: usize) -> Self {
        Self {
            answerer: Answerer::new(parts.clone()),
            parts,
            slots: Semaphore::new(at_once_max.clamp(1, Semaphore::MAX_PERMITS)),
        }
    }

    async fn prepare(
        &self,
        request: &CompletionRequest,
    ) -> Result<PreparedAnswer, CompletionError> {
        let unknown =
            || CompletionError::UnknownCharacter(request.world.clone(), request.character.clone());
        let runtime = self.parts.runtime(&request.world).ok_or_else(unknown)?;
        let world = runtime.engine.world();
        let in_cast = world.character(&request.character).ok_or_else(unknown)?;
        let character = &in_cast.with_name(&in_cast.name_in_talks());

        let model = chat_model(&runtime, character);
        if let Some(model) = model
            && let Some(tokens_max) = model.context_ceiling(character).await
            && size::cannot_fit(request, tokens_max)
        {
            return Err(CompletionError::TooLong);
        }

        let cast = std::slice::from_ref(character);
        let client_choice = request.client.as_ref().and_then(|client| client.is_story);
        let is_story = world.is_story_with(cast, client_choice);
        let mut talk = heard_talk(request, character, is_story);
        if model.is_none() {
            talk.lines
                .drain(..size::first_line_for_script(&request.lines));
        }
        let dice = match request.seed {
            Some(seed) => Dice::new(seed, talk.id.0),
            None => Dice::new(runtime.engine.seed(), request.id),
        };

        // Build the prompt: the lines first, and then the caller's own settings.
        let mut prompt = self.answerer.base_prompt(world, &talk, dice).await?;
        prompt.note = request.note.clone();
        prompt.payer = request.payer;
        let chat = prompt.chat.get_or_insert_default();
        chat.is_story = is_story;
        chat.sampling = request.sampling;
        chat.client = request.client.clone();
        if character.card.is_some() {
            self.answerer.add_zone(chat, request.payer).await?;
        }

        let may_confide = world.may_confide_in(cast);
        // The caller supplies the talk, so there is no stored line to mark.
        let stored_line = None;
        let danger = self
            .answerer
            .check_for_danger(&runtime, &talk, &mut prompt, may_confide, stored_line)
            .await;

        self.answerer
            .add_facts_for_client(world, &talk, &mut prompt)
            .await;
        let prompt = self.parts.cards.with_card(prompt).await?;
        let mut prepared = PreparedAnswer::new(runtime.clone(), prompt);
        prepared.danger = danger;
        Ok(prepared)
    }
}

#[async_trait]
#[outlined]
impl CharacterCompletion for CompletionService {
    async fn answer(
        &self,
        request: CompletionRequest,
        listener: CompletionListener,
    ) -> Result<CharacterAnswer, CompletionError> {
        let _slot = self
            .slots
            .try_acquire()
            .map_err(|_| CompletionError::Busy)?;
        let is_large = size::is_large(&request);
        let answering = async {
            let prepared = self.prepare(&request).await?;
            // Most of the work on a large request is still to come, when its prompt is laid out.
            if let Some(on_prepared) = listener.on_prepared.filter(|_| !is_large) {
                on_prepared();
            }
            client_answer::answer(&prepared, listener.pieces).await
        };
        if is_large {
            size::off_workers(Box::pin(answering)).await
        } else {
            answering.await
        }
    }

    async fn persona_overflow(
        &self,
        world: &Slug,
        character: Arc<Character>,
    ) -> Option<PersonaOverflow> {
        let runtime = self.parts.runtime(world)?;
        let mut prompt = Prompt::new(character, Purpose::Reply, Dice::new(0, Uuid::nil()));
        // Only the prompt's size matters here, so it is built like an ordinary chat's, without any lines.
        prompt.to = vec![NAMELESS.into()];
        prompt.crisis = Crisis::Unspoken;
        prompt.chat = Some(Box::default());
        prompt.add_card();
        let prepared = PreparedAnswer::new(runtime, prompt);
        prepared.model()?.persona_overflow(&prepared.prompt).await
    }
}

/// Presents a request's lines as a talk. There are no seats, so everybody but the character is treated with the same
/// care as the requester.
fn heard_talk<'a>(
    request: &'a CompletionRequest,
    character: &'a Arc<Character>,
    is_story: bool,
) -> HeardTalk<'a> {
    // A person with the character's own name would be mistaken for it.
    let person = request
        .person
        .as_deref()
        .filter(|name| !look_alike(name, &character.name))
        .unwrap_or(NAMELESS);
    let speakers = speakers(request, character, person);

    // If the client reports a false alarm, that covers the lines that had already been answered.
    let is_dismissed = request
        .client
        .as_ref()
        .is_some_and(|client| client.is_false_alarm);
    let dismissed_count = if is_dismissed {
        answered_lines(&request.lines)
    } else {
        0
    };

    let lines: Vec<_> = request
        .lines
        .iter()
        .enumerate()
        .map(|(index, line)| {
            let is_own = line.by == HistorySpeaker::Character;
            AudibleLine {
                from: match &line.by {
                    HistorySpeaker::Character => character.name.clone(),
                    HistorySpeaker::Person(Some(name)) => speakers[name.as_str()].clone(),
                    HistorySpeaker::Person(None) => person.into(),
                },
                text: &line.text,
                is_own,
                person: (!is_own).then_some(PERSON_SEAT),
                to: &[PERSON_SEAT],
                is_false_alarm: index < dismissed_count,
                is_story,
                implicit_alarm: None,
            }
        })
        .collect();

    let present = participants(person, character, &lines);

    HeardTalk {
        id: conversation_id(request, person),
        character,
        to: person.into(),
        to_seat: PERSON_SEAT,
        present,
        lines,
        care: None,
    }
}

/// The names of the person, the character and the other speakers of `lines`, up to `PARTICIPANTS_MAX`.
fn participants(person: &str, character: &Character, lines: &[AudibleLine<'_>]) -> Vec<Name> {
    let mut present = vec![person.into(), character.name.clone()];
    for line in lines {
        if !present.contains(&line.from) && present.len() < PARTICIPANTS_MAX {
            present.push(line.from.clone());
        }
    }
    present
}

/// How many lines at the start had been answered before the person last spoke.
fn answered_lines(lines: &[HistoryLine]) -> usize {
    let last_of_person = lines
        .iter()
        .rposition(|line| line.by != HistorySpeaker::Character)
        .unwrap_or(0);
    lines[..last_of_person]
        .iter()
        .rposition(|line| line.by == HistorySpeaker::Character)
        .unwrap_or(0)
}

/// Assigns names to the speakers of a request, so that none can be mistaken for the character or another speaker.
fn speakers<'a>(
    request: &'a CompletionRequest,
    character: &Character,
    person: &'a str,
) -> HashMap<&'a str, Name> {
    // The requester may appear under the name in the request, or under the name that replaced it.
    let mut speakers: HashMap<_, _> = request
        .person
        .as_deref()
        .into_iter()
        .chain([person])
        .map(|name| (name, Name::from(person)))
        .collect();
    // This is built only if another speaker turns up.
    let mut names_in_use = None;
    for line in &request.lines {
        if let HistorySpeaker::Person(Some(name)) = &line.by {
            speakers.entry(name.as_str()).or_insert_with(|| {
                names_in_use
                    .get_or_insert_with(|| NamesInTalk::of([character.name.as_str(), person]))
                    .reserve_name(name)
            });
        }
    }
    speakers
}

/// The same id for every request of one chat, so that a card's per-conversation picks stay stable.
fn conversation_id(request: &CompletionRequest, person: &str) -> ConversationId {
    let world = &request.world;
    let character = &request.character;
    let first = request.lines.first().map_or("", |line| line.text.as_str());
    let chat = format!("{world}/{character}\n{person}\n{first}");
    ConversationId::derive(Uuid::nil(), &chat)
}
