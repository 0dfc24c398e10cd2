//! Who has a seat in a talk. A chat becomes a room when a person is invited to it or a character is brought.

use crate::error::unknown_character;
use crate::service::planner::RoomPlanner;
use crate::{TalkRef, Talks};
use parlor_model::talks::talk::{RoomCharacter, Talk};
use parlor_model::{ConversationId, Name, Slug, TalkKind};
use parlor_services::rooms::RoomCommand;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
use std::sync::Arc;
use uuid::Uuid;

impl Talks {
    /// Replaces the talk's invitation with a new one, and returns the room with that code.
    pub async fn invite(&self, owner: Uuid, talk: TalkRef) -> TalkResult<(Arc<Talk>, String)> {
        if let Some(world) = self.world_if_still_a_chat(owner, talk).await? {
            // Checked first, so that a refusal leaves the chat as it is.
            if !self.rooms()?.admits_second_player(&world) {
                return Err(TalkError::NoSecondPlayer);
            }
            self.make_room(owner, talk, None).await?;
        }
        self.rooms()?.invite(owner, talk.id).await
    }

    /// Adds a character, named by slug, id or name.
    pub async fn bring(
        &self,
        owner: Uuid,
        talk: TalkRef,
        character: &str,
    ) -> TalkResult<Arc<Talk>> {
        if let Some(world) = self.world_if_still_a_chat(owner, talk).await? {
            let newcomer = self.newcomer(owner, &world, character).await?;
            if let Some(room) = self.make_room(owner, talk, Some(newcomer)).await? {
                return Ok(room);
            }
        }

        let room = self
            .find(owner, TalkRef::new(talk.id, TalkKind::Room))
            .await?;
        let (character, name) = self.newcomer(owner, &room.world, character).await?;
        self.rearrange(owner, talk.id, RoomCommand::Bring(character, name))
            .await
    }

    /// Changes the seats of a room.
    pub async fn rearrange(
        &self,
        account: Uuid,
        room: ConversationId,
        command: RoomCommand,
    ) -> TalkResult<Arc<Talk>> {
        let talk = self
            .locate(account, TalkRef::new(room, TalkKind::Room))
            .await?;
        if talk.kind == Some(TalkKind::Chat) {
            let why = "nobody comes or goes in a chat: invite somebody to make it a room";
            return Err(TalkError::Impossible(why));
        }
        self.rooms()?.rearrange(account, room, command).await
    }

    /// The room in which an invitation, given by its code or link, gives a seat now.
    pub async fn invited_to(&self, invitation: &str) -> TalkResult<Talk> {
        let room = self.rooms()?.invited_to(invitation).await?;
        Ok(self.with_current_cast(room))
    }

    /// Accepts an invitation by its code or link. A person who already has a seat keeps it.
    pub async fn accept(&self, visitor: &Visitor, invitation: &str) -> TalkResult<Arc<Talk>> {
        self.rooms()?.accept(visitor, invitation).await
    }

    async fn newcomer(
        &self,
        owner: Uuid,
        world: &Slug,
        character: &str,
    ) -> TalkResult<(RoomCharacter, Name)> {
        let world = self.world_of_talks(world.as_str())?;
        let wanted = [character.to_owned()];
        let planner = RoomPlanner::new(self, owner);
        let mut found = planner.characters(&world, &wanted).await?;
        found.pop().ok_or_else(|| unknown_character(character))
    }

    /// The world of the person's chat, or `None` if the talk is a room. A reference to a chat also fits the room that
    /// the chat has become, and the other way round.
    async fn world_if_still_a_chat(&self, owner: Uuid, talk: TalkRef) -> TalkResult<Option<Slug>> {
        match self.load(talk.id.into()).await? {
            Some(found) if found.owner == owner => Ok(found.is_chat().then_some(found.world)),
            // The room's own rules refuse a member who is not its owner.
            Some(found) if talk.kind != Some(TalkKind::Chat) && !found.is_chat() => Ok(None),
            _ => Err(talk.unknown_error()),
        }
    }

    /// Turns a chat into a room, and ends the subscriptions to the chat. Returns `None` if another request has done so
    /// meanwhile.
    async fn make_room(
        &self,
        owner: Uuid,
        chat: TalkRef,
        newcomer: Option<(RoomCharacter, Name)>,
    ) -> TalkResult<Option<Arc<Talk>>> {
        let visitor = self.visitor(owner).await?;
        let result = self
            .run_bulk(owner, move |talks| async move {
                talks
                    .rooms()?
                    .make_of_chat(&visitor, chat.id, newcomer)
                    .await
            })
            .await;
        let room = match result {
            Ok(room) => Some(room),
            Err(_) if self.world_if_still_a_chat(owner, chat).await?.is_none() => None,
            Err(error) => return Err(error),
        };

        if let Some(chats) = &self.chats {
            chats.disconnect_all(chat.id).await;
        }
        Ok(room)
    }
}
