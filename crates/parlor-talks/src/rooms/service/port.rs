//! Implements [`TalkPort`], the operations that every talk has, for rooms.

use super::check_owner;
use super::destination::RoomDestination;
use crate::rooms::{RoomService, rules};
use crate::talk::accept::{OfferedLine, accept_line};
use async_trait::async_trait;
use parlor_macros::outlined;
use parlor_model::ConversationId;
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::{NamedTalkLine, TalkLine};
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::TalkSlot;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::port::TalkPort;
use parlor_services::talk::visitor::Visitor;
use uuid::Uuid;

#[async_trait]
#[outlined]
impl TalkPort for RoomService {
    async fn say(
        &self,
        slot: TalkSlot,
        _: &Visitor,
        line: SentRoomLine,
    ) -> Result<Option<NamedTalkLine>, TalkError> {
        let host = &self.0;
        let local = host.local_room(slot.talk).await?;
        let room = local.room()?;
        let runtime = host.runtime_for(&room)?;
        let world = runtime.engine.world();

        let offered = OfferedLine {
            world,
            slot,
            cast: &world.cast_in(&room),
            is_story: room.state.options.is_story,
            id: line.id,
            text: line.text.clone(),
            actions: line.actions.clone(),
        };
        let destination = RoomDestination {
            host,
            local: &local,
            world,
            rules: rules(&runtime)?,
            slot,
            sent: &line,
        };
        let receipt = accept_line(&host.parts, &host.quota, &destination, offered).await?;
        let current = local.room()?;
        // A new line reaches its sender through the connection. Only a duplicate has to be returned.
        Ok((!receipt.is_new).then(|| current.named(receipt.line)))
    }

    async fn narrate(
        &self,
        room: ConversationId,
        line: TalkLine,
        witnesses: &CastCircle,
    ) -> Result<(), TalkError> {
        let local = self.0.local_room(room).await?;
        let runtime = self.0.runtime_for(&*local.room()?)?;
        let rules = rules(&runtime)?;
        let locked = local.lock().await;
        locked
            .change(|room| Ok(Some(rules.narrate(room, line.clone(), witnesses))))
            .await
            .map(drop)
    }

    async fn command(
        &self,
        visitor: &Visitor,
        room: ConversationId,
        id: Uuid,
        command: TalkCommand,
    ) -> Result<TalkOutcome, TalkError> {
        self.0.run_command(visitor, room, id, command).await
    }

    async fn delete(&self, owner: Uuid, room: ConversationId) -> Result<(), TalkError> {
        let local = self.0.local_room(room).await?;
        let locked = local.lock().await;
        check_owner(&*local.room()?, owner)?;
        self.0.store().delete_room(room).await?;
        Ok(locked.refresh().await?)
    }

    async fn confirm(&self, slot: TalkSlot) -> Result<(), TalkError> {
        self.0.confirm(slot).await
    }

    async fn leave(&self, slot: TalkSlot) {
        let host = &self.0;
        host.hub.leave(slot);
        let Ok(local) = host.local_room(slot.talk).await else {
            return;
        };
        // At shutdown the person stays listed as connected, so they miss nothing until they reach the next server.
        if host.shutdown.is_cancelled() {
            return;
        }
        let locked = local.lock().await;
        let recorded = locked
            .update(|room| local.note_connections(room, host.id))
            .await;
        if let Err(error) = recorded {
            tracing::debug!(%error, room = %slot.talk, "a disconnect can't be recorded yet");
        }
        host.start_speaking(&local);
    }
}
