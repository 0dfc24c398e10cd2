//! Determines which talks are searched for one answer, or for a person's notebook.

use crate::parts::MemoryParts;
use crate::past_cache::PastSource;
use crate::story_notebooks::has_own_notebook;
use crate::turn::{TalkHistory, TurnContext};
use chrono::{DateTime, Utc};
use parlor_crisis::CrisisHelp;
use parlor_model::talks::plot::Playthrough;
use parlor_model::talks::talk::{RoomCharacter, SeatNumber, Talk, TalkMember};
use parlor_model::{ConversationId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::Notebook;
use parlor_world::World;
use std::sync::Arc;
use uuid::Uuid;

/// How many of the person's latest rooms with the character are searched.
pub(crate) const ROOMS_MAX: u32 = 200;

/// Whose memory is searched, and for which listeners.
pub(crate) struct MemorySearch {
    pub(crate) world: Arc<World>,
    pub(crate) character: Slug,
    /// When the character joined the world. Older lines were heard by an earlier character with the same slug.
    pub(crate) character_since: Option<DateTime<Utc>>,
    /// The person who asks.
    pub(crate) person: Option<Uuid>,
    /// That person's playthrough.
    pub(crate) playthrough: Arc<Playthrough>,
    /// The people who will hear what is recalled.
    pub(crate) listeners: Vec<Uuid>,
    /// True if the character remembers the person beyond this talk.
    pub(crate) remembers_other_talks: bool,
    /// The talk in which the answer will be given. `None` when the search is for the notebook.
    pub(crate) current_talk: Option<CurrentTalk>,
    /// The talk whose own notebook is read.
    pub(crate) story: Option<Talk>,
}

/// The talk in which the character is about to speak.
pub(crate) struct CurrentTalk {
    pub(crate) talk: Talk,
    pub(crate) speaker: SeatNumber,
    pub(crate) character: Option<RoomCharacter>,
    pub(crate) audience: Vec<SeatNumber>,
    pub(crate) to: SeatNumber,
    /// The name of the person who asks.
    pub(crate) asker: Name,
    /// The order of the first line that is too late to be recalled, because it came after the line that is being
    /// written.
    pub(crate) too_late_from: u32,
}

impl CurrentTalk {
    /// The characters who will hear the answer, other than its speaker.
    pub(crate) fn other_characters(&self) -> impl Iterator<Item = &TalkMember> {
        self.audience
            .iter()
            .filter_map(|seat| self.talk.member(*seat))
            .filter(|member| member.seat != self.speaker && !member.is_person())
    }
}

impl MemorySearch {
    /// True if the talk that is being answered is a story.
    pub(crate) fn is_in_story(&self) -> bool {
        self.current_talk
            .as_ref()
            .is_some_and(|current| self.world.is_story(&current.talk))
    }

    /// The search for the answer in `context`. Other talks are recalled only if a person has asked, and if both the
    /// world and this talk allow it.
    pub(crate) fn for_turn(
        world: &Arc<World>,
        context: &TurnContext<'_>,
        history: &TalkHistory,
    ) -> Self {
        let person = context.account_at(context.turn.asker);
        let listeners = context.listeners();
        let remembers_other_talks = !has_own_notebook(world, context.talk);

        Self {
            world: world.clone(),
            character: context.character.slug.clone(),
            character_since: context.character.since,
            person,
            playthrough: history.playthrough.clone(),
            remembers_other_talks: remembers_other_talks && person.is_some(),
            listeners,
            story: None,
            current_talk: Some(CurrentTalk {
                talk: context.talk.clone(),
                speaker: context.turn.speaker,
                character: context.speaker.character.clone(),
                audience: context.audience.clone(),
                to: context.turn.to,
                asker: context.talk.name_of(context.turn.asker),
                too_late_from: history.before,
            }),
        }
    }

    pub(crate) fn for_notebook(world: Arc<World>, notebook: &Notebook) -> Self {
        let acquaintance = &notebook.acquaintance;
        Self {
            character: acquaintance.character.clone(),
            character_since: world
                .character(&acquaintance.character)
                .and_then(|character| character.since),
            world,
            person: Some(acquaintance.owner),
            playthrough: Arc::default(),
            listeners: vec![acquaintance.owner],
            remembers_other_talks: notebook.story.is_none(),
            current_talk: None,
            story: notebook.story.clone(),
        }
    }

    /// The talk that is answered, or whose own notebook is read.
    pub(crate) fn talk(&self) -> Option<&Talk> {
        let current = self.current_talk.as_ref().map(|current| &current.talk);
        current.or(self.story.as_ref())
    }

    /// The id of that talk, if it has a notebook of its own.
    pub(crate) fn story_id(&self) -> Option<ConversationId> {
        let story = self.talk().filter(|_| !self.remembers_other_talks);
        story.map(|story| story.id)
    }

    /// True if no other person listens than the one who asks.
    pub(crate) fn is_alone_with_person(&self) -> bool {
        self.listeners == self.person.as_slice()
    }

    pub(crate) fn acquaintance(&self) -> Option<Acquaintance> {
        Some(Acquaintance {
            owner: self.person?,
            world: self.world.name.clone(),
            character: self.character.clone(),
        })
    }

    /// The id of the persona that the person who asks has in the current talk.
    pub(crate) fn persona(&self) -> Option<Uuid> {
        self.current_talk.as_ref()?.talk.persona_of(self.person?)
    }

    pub(crate) fn addressed_person(&self) -> Option<Uuid> {
        let current = self.current_talk.as_ref()?;
        current.talk.member(current.to)?.account
    }

    /// True if the character may draw on all that the person has confided elsewhere, because no other person listens.
    pub(crate) fn has_confidences(&self) -> bool {
        self.remembers_other_talks && self.is_alone_with_person()
    }

    /// Returns true if the person's other chats are searched. They are not for a person's own
    /// companion, because those chats were with its kind of character and not with the companion
    /// itself.
    pub(crate) fn searches_chats(&self) -> bool {
        let character = self
            .current_talk
            .as_ref()
            .and_then(|current| current.character.as_ref());
        self.has_confidences() && character.is_none_or(|character| character.companion.is_none())
    }

    /// Updates the indexes and returns them. `has_older_lines` says whether the current talk has
    /// lines that are not in the prompt.
    pub(crate) async fn sources(
        &self,
        parts: &MemoryParts,
        has_older_lines: bool,
    ) -> PortResult<Vec<PastSource>> {
        let (chats, mut sources) = tokio::try_join!(
            self.chat_source(parts, has_older_lines),
            self.room_sources(parts)
        )?;
        sources.extend(chats);
        Ok(sources)
    }

    /// The index of the person's chats with the character. It is needed if their other chats are searched, or if the
    /// current talk is a chat that `has_older_lines` than those in its prompt. `None` otherwise.
    async fn chat_source(
        &self,
        parts: &MemoryParts,
        has_older_lines: bool,
    ) -> PortResult<Option<PastSource>> {
        let chat = self.talk().filter(|talk| talk.is_chat());
        let is_needed = self.searches_chats() || (chat.is_some() && has_older_lines);
        if !is_needed {
            return Ok(None);
        }
        let Some(acquaintance) = self.acquaintance() else {
            return Ok(None);
        };

        let phrases = &self.world.crisis_phrases;
        parts
            .past
            .chats(
                parts.store(),
                phrases,
                &acquaintance,
                chat.map(|chat| chat.id),
            )
            .await
            .map(Some)
    }

    /// The indexes of the rooms to search: the current one, and those that the person has shared with the character.
    async fn room_sources(&self, parts: &MemoryParts) -> PortResult<Vec<PastSource>> {
        let mut rooms = match self.acquaintance() {
            Some(acquaintance) if self.remembers_other_talks => {
                parts.store().shared_rooms(&acquaintance, ROOMS_MAX).await?
            }
            _ => Vec::new(),
        };
        let current = self.talk();
        // The current room is always searched, even if it is not among the shared ones.
        if let Some(current) = current
            && !current.is_chat()
            && rooms.iter().all(|(id, _)| *id != current.id)
        {
            rooms.push((current.id, current.revision));
        }

        let phrases = &self.world.crisis_phrases;
        let current_id = current.map(|talk| talk.id);
        parts
            .past
            .rooms(parts.store(), phrases, rooms, current_id)
            .await
    }
}

/// Updates the indexes of a person's rooms and chats with a character, and returns them. The room `current` is never
/// left out for its age.
pub(crate) async fn all_sources(
    parts: &MemoryParts,
    phrases: &Arc<CrisisHelp>,
    acquaintance: &Acquaintance,
    current: Option<ConversationId>,
) -> PortResult<Vec<PastSource>> {
    let store = parts.store();
    let rooms = store.shared_rooms(acquaintance, ROOMS_MAX).await?;
    let mut sources = parts.past.rooms(store, phrases, rooms, current).await?;
    sources.push(parts.past.chats(store, phrases, acquaintance, None).await?);
    Ok(sources)
}
