//! Chooses the characters for a new room: the ones a person picks, or those talking where the person joins in.

use crate::error::{excerpt, unknown_character};
use crate::{CastView, Talks};
use chrono::{DateTime, Utc};
use parlor_engine::companions::CompanionRules;
use parlor_engine::settings::rooms::Rooms;
use parlor_model::talks::talk::{RoomCharacter, TalkSetup};
use parlor_model::{AccountId, Companion, Conversation, EventId, MessageKind, MoveState, Name};
use parlor_ports::store::MessageCursor;
use parlor_ports::travel::RunFilter;
use parlor_services::rooms::{JoinedTalk, NewRoom};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_world::{Access, Character, Place, World};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use uuid::Uuid;

/// How many of a conversation's latest lines are copied into the room of somebody who joins in.
const JOINED_LINES: u32 = 10;
/// Maximum number of characters considered at a place.
const CROWD_MAX: u32 = 200;
/// A scene that is older than this many others of its world no longer opens a room.
const SCENES_SEARCHED: u32 = 200;

pub(super) type NamedCharacter = (RoomCharacter, Name);

/// Who a new room is with.
pub enum RoomCast {
    /// Slugs, ids or names. In a world of companions, the person's own come first.
    Characters(Vec<String>),
    /// Those who talk in this conversation. The caller has checked that the person may see it.
    Conversation {
        conversation: Box<Conversation>,
        /// The order of the last line that the person has read. `None` stands for the latest.
        through: Option<u32>,
    },
    /// Those who are at a place.
    Place {
        slug: String,
        /// The move whose scene the person has just read.
        scene: Option<EventId>,
    },
}

/// Finds the characters that a person may share a room with.
pub(crate) struct RoomPlanner<'a> {
    talks: &'a Talks,
    viewer: CastView,
    account: AccountId,
}

impl<'a> RoomPlanner<'a> {
    pub(crate) fn new(talks: &'a Talks, account: Uuid) -> Self {
        let viewer = CastView {
            account: Some(account),
            ..CastView::default()
        };
        let account = AccountId(account);
        Self {
            talks,
            viewer,
            account,
        }
    }

    pub(crate) async fn plan(&self, world: Option<&str>, cast: RoomCast) -> TalkResult<NewRoom> {
        let worlds = self.worlds(world)?;
        match cast {
            RoomCast::Characters(wanted) if wanted.is_empty() => Err(TalkError::NoCast),
            RoomCast::Characters(wanted) => self.with_characters(&worlds, &wanted).await,
            RoomCast::Conversation {
                conversation,
                through,
            } => self.at_conversation(*conversation, through).await,
            RoomCast::Place { slug, scene } => self.at_place(&worlds, &slug, scene).await,
        }
    }

    /// Finds the speakers of a group chat by name in the partner's world. Among namesakes, the partner comes first, and
    /// then the person's own character.
    pub(crate) async fn find_group(
        &self,
        world: &World,
        partner: &Arc<Character>,
        names: &[String],
    ) -> TalkResult<Vec<NamedCharacter>> {
        // Another process may have just created them.
        self.talks.chats()?.look_for_newcomers().await;
        let world = self.talks.world_of_talks(world.name.as_str())?;
        room_settings(&world)?;

        let own_characters = world
            .listed_for(self.viewer.account)
            .filter(|character| self.viewer.owns(character))
            .chain(world.guests_of(self.account.0));
        // The first character with a name keeps it, so the order of the lists is the order of precedence.
        let mut by_name = HashMap::new();
        for character in [partner]
            .into_iter()
            .chain(own_characters)
            .chain(world.public_cast())
        {
            by_name
                .entry(character.name.to_lowercase())
                .or_insert(character);
            by_name
                .entry(character.name_in_talks().to_lowercase())
                .or_insert(character);
        }

        let mut found = Vec::new();
        let mut missing = Vec::new();
        for name in names {
            match by_name.get(name.to_lowercase().as_str()) {
                Some(character) => found.push(of_cast(character)),
                None => missing.push(name.clone()),
            }
        }
        if !missing.is_empty() {
            return Err(TalkError::MissingCharacters {
                world: world.name.clone(),
                names: missing,
            });
        }
        Ok(found)
    }

    /// The character who will greet in the planned room, as [`parlor_model::talks::talk::Talk::greeter`] will find
    /// them.
    pub(crate) fn greeter(&self, room: &NewRoom) -> Option<Arc<Character>> {
        if room.joined.is_some() {
            return None;
        }

        let (first, _) = room.characters.first()?;
        self.talks
            .worlds
            .get(&room.world)?
            .character(&first.slug)
            .cloned()
    }

    /// The world with this name, or all worlds that have rooms.
    fn worlds(&self, name: Option<&str>) -> TalkResult<Vec<Arc<World>>> {
        if let Some(name) = name {
            let world = self.talks.world_of_talks(name)?;
            room_settings(&world)?;
            return Ok(vec![world]);
        }

        let running = self.talks.worlds.all();
        let mut worlds = self.talks.worlds.with_placeholders();
        worlds.retain(|world| room_settings(world).is_ok());
        // If no world offers a room, the error names the first running world.
        match running.first() {
            Some(first) if worlds.iter().all(|world| self.has_nobody_in(world)) => {
                Err(TalkError::NoRooms(first.name.clone()))
            }
            _ => Ok(worlds),
        }
    }

    /// True for a placeholder that has no character whom the person could seat.
    fn has_nobody_in(&self, world: &World) -> bool {
        let mut characters = world
            .listed_for(self.viewer.account)
            .chain(world.guests_of(self.account.0));
        world.is_placeholder() && characters.next().is_none()
    }

    /// Plans a room in one of these worlds that has all the wanted characters. If several do, it takes the first world
    /// with the fewest characters who are only guests there.
    async fn with_characters(
        &self,
        worlds: &[Arc<World>],
        wanted: &[String],
    ) -> TalkResult<NewRoom> {
        let mut most_found = 0;
        // The best world so far, with its number of guests and the characters as they were found in it.
        let mut best: Option<(usize, &Arc<World>, Vec<NamedCharacter>)> = None;
        for world in worlds {
            let characters = self.characters(world, wanted).await?;
            most_found = most_found.max(characters.len());
            if characters.len() < wanted.len() {
                continue;
            }

            let guest_count = characters
                .iter()
                .filter_map(|(character, _)| world.character(&character.slug))
                .filter(|character| world.is_guest(character))
                .count();
            if best
                .as_ref()
                .is_none_or(|(fewest, ..)| guest_count < *fewest)
            {
                best = Some((guest_count, world, characters));
            }
            if guest_count == 0 {
                break;
            }
        }

        let Some((_, world, mut characters)) = best else {
            // The search stops at the first missing character, so this is the one that no world got past.
            return Err(self.no_seat_error(worlds, &wanted[most_found]));
        };

        // A character who was named twice gets one seat.
        let mut seen = HashSet::new();
        characters.retain(|(member, _)| seen.insert((member.slug.clone(), member.companion)));
        Ok(NewRoom {
            world: world.name.clone(),
            setup: TalkSetup::default(),
            characters,
            joined: None,
        })
    }

    /// The error for a character who can't have a seat in a room in any of these worlds.
    fn no_seat_error(&self, worlds: &[Arc<World>], character: &str) -> TalkError {
        if worlds
            .iter()
            .any(|world| self.viewer.find_named(world, character).is_some())
        {
            return TalkError::CharacterElsewhere(crate::error::excerpt(character));
        }
        unknown_character(character)
    }

    /// Resolves the wanted characters, stopping at the first that isn't found.
    pub(crate) async fn characters(
        &self,
        world: &World,
        wanted: &[String],
    ) -> TalkResult<Vec<NamedCharacter>> {
        // In a world with companions, a name means one of the person's companions before a member of the cast.
        if let Some(companions) = self.companions(world).await? {
            return Ok(wanted
                .iter()
                .map_while(|text| {
                    find_companion(&companions, text)
                        .map(of_companion)
                        .or_else(|| self.viewer.find_named(world, text).map(of_cast))
                })
                .collect());
        }

        let found = self.cast_members(world, wanted);
        let Some(chat) = &self.talks.chats else {
            return Ok(found);
        };
        if found.len() == wanted.len() {
            return Ok(found);
        }

        // Another process may have just created the missing ones.
        chat.look_for_newcomers().await;
        let refreshed = self.talks.worlds.get(&world.name);
        Ok(match refreshed {
            Some(world) => self.cast_members(&world, wanted),
            None => found,
        })
    }

    fn cast_members(&self, world: &World, wanted: &[String]) -> Vec<NamedCharacter> {
        wanted
            .iter()
            .map_while(|text| self.viewer.find_for_room(world, text))
            .map(of_cast)
            .collect()
    }

    /// The person's companions; `None` in a world without companions.
    async fn companions(&self, world: &World) -> TalkResult<Option<Vec<Companion>>> {
        if matches!(CompanionRules::of(world), Ok(None)) {
            return Ok(None);
        }
        let household = self
            .talks
            .store
            .household(&world.name, self.account)
            .await?;
        let companions = household.map(|household| household.companions);
        Ok(Some(companions.unwrap_or_default()))
    }

    /// Plans a room in which the person joins a conversation. It begins with the conversation's latest lines, up to the
    /// order `through` if that is given.
    async fn at_conversation(
        &self,
        conversation: Conversation,
        through: Option<u32>,
    ) -> TalkResult<NewRoom> {
        let store = &self.talks.store;
        let world = self.talks.world(conversation.world.as_str())?;
        let rooms = room_settings(&world)?;
        let (mut characters, companions) = self.participants(&world, &conversation).await?;
        characters.truncate(rooms.characters_max);

        let through = through.unwrap_or(u32::MAX);
        let latest = conversation.line_count().min(through);
        let after = MessageCursor::Order(latest.saturating_sub(JOINED_LINES));
        let mut messages = store
            .messages(conversation.id, after, 2 * JOINED_LINES)
            .await?
            .items;
        messages.retain(|message| message.order <= through);

        // Keep the lines of the characters who get a seat, each with its speaker's index in `characters`.
        let lines = messages
            .into_iter()
            .filter(|message| message.kind == MessageKind::Line)
            .filter_map(|message| {
                let speaker = characters
                    .iter()
                    .position(|(_, name)| *name == message.from)?;
                Some((speaker, message.text, message.created_at))
            })
            .collect();
        let talk = JoinedTalk {
            topic: conversation.topic,
            lines,
            companions,
            ..JoinedTalk::default()
        };
        plan_joined_room(&world, characters, talk)
    }

    /// A conversation's participants who are still around, and the person's other companions.
    async fn participants(
        &self,
        world: &World,
        conversation: &Conversation,
    ) -> TalkResult<(Vec<NamedCharacter>, Vec<NamedCharacter>)> {
        let Some(companions) = self.companions(world).await? else {
            let visible = conversation
                .participants
                .iter()
                .filter_map(|name| world.character_named(name))
                .filter(|character| self.viewer.may_see(character));
            return Ok((visible.map(of_cast).collect(), Vec::new()));
        };
        let record = self
            .talks
            .store
            .owned_conversation(self.account, conversation.id)
            .await?;
        let (participants, others): (Vec<_>, Vec<_>) = companions.iter().partition(|companion| {
            record
                .iter()
                .flat_map(|record| &record.participants)
                .any(|participant| participant.companion == companion.id)
        });
        Ok((
            participants.into_iter().map(of_companion).collect(),
            others.into_iter().map(of_companion).collect(),
        ))
    }

    /// Plans a room with the characters who are at a place now. With `scene`, it begins with that scene as narration.
    async fn at_place(
        &self,
        worlds: &[Arc<World>],
        slug: &str,
        scene: Option<EventId>,
    ) -> TalkResult<NewRoom> {
        let (world, place) = find_place(worlds, slug)?;
        if world.access != Access::Open {
            return Err(TalkError::AdminsOnly(world.name.clone()));
        }

        let crowds = self.talks.store.crowds(&world.name, CROWD_MAX).await?;
        let arrived = crowds
            .iter()
            .filter(|crowd| crowd.place == place.slug)
            .flat_map(|crowd| &crowd.people)
            .filter(|traveller| traveller.state == MoveState::Arrived)
            .filter_map(|traveller| world.character(&traveller.character));
        // Before the first run everybody is at home.
        let at_home = world
            .public_cast()
            .filter(|character| crowds.is_empty() && character.place.as_ref() == Some(&place.slug));
        let characters = arrived
            .chain(at_home)
            .take(room_settings(world)?.characters_max)
            .map(of_cast)
            .collect();

        let scene = match scene {
            Some(id) => self.scene_at(world, place, id).await?,
            None => None,
        };
        let talk = JoinedTalk {
            place: Some(place.name.to_string()),
            scene,
            ..JoinedTalk::default()
        };
        plan_joined_room(world, characters, talk)
    }

    /// The text and time of a move's scene, if it is among the latest that took place here.
    async fn scene_at(
        &self,
        world: &World,
        place: &Place,
        id: EventId,
    ) -> TalkResult<Option<(String, DateTime<Utc>)>> {
        let latest = self
            .talks
            .store
            .scene_moves(&world.name, RunFilter::Latest, None, SCENES_SEARCHED)
            .await?;

        Ok(latest
            .items
            .into_iter()
            .find(|scene| scene.id == id)
            .filter(|scene| {
                scene
                    .from
                    .as_ref()
                    .is_some_and(|from| from.slug == place.slug)
            })
            .map(|scene| match scene.outcome() {
                Some(outcome) => (format!("{} {outcome}", scene.incident.text), scene.sent_at),
                None => (scene.incident.text, scene.sent_at),
            }))
    }
}

/// Finds a companion by its id, or else by its name, or else by the slug of its character.
fn find_companion<'a>(companions: &'a [Companion], text: &str) -> Option<&'a Companion> {
    let name = text.to_lowercase();
    companions
        .iter()
        .find(|companion| text.parse() == Ok(companion.id))
        .or_else(|| {
            companions
                .iter()
                .find(|companion| companion.name.to_lowercase() == name)
        })
        .or_else(|| {
            companions
                .iter()
                .find(|companion| companion.character.as_str() == text)
        })
}

fn find_place<'a>(worlds: &'a [Arc<World>], slug: &str) -> TalkResult<(&'a World, &'a Place)> {
    worlds
        .iter()
        .flat_map(|world| world.places.iter().map(move |place| (&**world, &**place)))
        .find(|(_, place)| place.slug.as_str() == slug)
        .ok_or_else(|| TalkError::UnknownPlace(excerpt(slug)))
}

fn plan_joined_room(
    world: &World,
    characters: Vec<NamedCharacter>,
    talk: JoinedTalk,
) -> TalkResult<NewRoom> {
    if characters.is_empty() {
        return Err(TalkError::NobodyThere);
    }
    Ok(NewRoom {
        world: world.name.clone(),
        setup: TalkSetup {
            title: talk.place.clone(),
            ..TalkSetup::default()
        },
        characters,
        joined: Some(talk),
    })
}

/// The world's settings for rooms. Fails if it has no rooms.
fn room_settings(world: &World) -> Result<Rooms, TalkError> {
    // Reading the settings never fails for a world that has been checked, so the error can be ignored.
    Rooms::of(world)
        .ok()
        .flatten()
        .ok_or_else(|| TalkError::NoRooms(world.name.clone()))
}

pub(super) fn of_cast(character: &Arc<Character>) -> NamedCharacter {
    let slug = character.slug.clone();
    let companion = None;
    (RoomCharacter { slug, companion }, character.name_in_talks())
}

fn of_companion(owned: &Companion) -> NamedCharacter {
    let slug = owned.character.clone();
    let companion = Some(owned.id);
    (
        RoomCharacter { slug, companion },
        owned.name.as_str().into(),
    )
}
