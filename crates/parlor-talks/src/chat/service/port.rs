//! Implements [`TalkPort`], the operations that every talk has, for chats.

use super::destination::ChatDestination;
use super::{ChatService, answer_request};
use crate::talk::accept::{OfferedLine, accept_line};
use async_trait::async_trait;
use parlor_macros::outlined;
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::{NamedTalkLine, TalkLine};
use parlor_model::{ConversationId, LineMarks};
use parlor_ports::sessions::NewLine;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::TalkSlot;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::port::TalkPort;
use parlor_services::talk::visitor::Visitor;
use uuid::Uuid;

#[async_trait]
#[outlined]
impl TalkPort for ChatService {
    async fn say(
        &self,
        slot: TalkSlot,
        visitor: &Visitor,
        line: SentRoomLine,
    ) -> Result<Option<NamedTalkLine>, TalkError> {
        let (session, room) = self
            .parts
            .hub
            .session(slot)
            .ok_or_else(|| TalkError::UnknownSession(slot.talk))?;
        let world = self
            .parts
            .runner
            .worlds()
            .get(&session.world)
            .ok_or_else(|| super::partner_missing(&session.world, None))?;
        let request = answer_request(&world, &session, visitor)
            .ok_or_else(|| super::partner_missing(&session.world, Some(&world)))?;

        let offered = OfferedLine {
            world: &world,
            slot,
            cast: world
                .character(&session.character)
                .map(std::slice::from_ref)
                .unwrap_or_default(),
            // For a chat, the store is asked whether the line is part of a story.
            is_story: None,
            id: line.id,
            text: line.text,
            actions: line.actions,
        };
        let destination = ChatDestination {
            service: self,
            session: &session,
            visitor,
            request,
        };
        let receipt = accept_line(&self.parts.talks, &self.quota, &destination, offered).await?;
        Ok(Some(room.named(receipt.line)))
    }

    async fn narrate(
        &self,
        session: ConversationId,
        line: TalkLine,
        _: &CastCircle,
    ) -> Result<(), TalkError> {
        let line = NewLine {
            session,
            id: line.id,
            role: line.role,
            text: line.text,
            at: line.at,
            title: None,
            event: None,
            marks: LineMarks::of_plot(line.changes.plot),
        };
        let appended = self.writer.write(line).await?;
        match appended.line() {
            Some(_) => Ok(()),
            None => Err(TalkError::UnknownSession(session)),
        }
    }

    async fn command(
        &self,
        visitor: &Visitor,
        session: ConversationId,
        id: Uuid,
        command: TalkCommand,
    ) -> Result<TalkOutcome, TalkError> {
        self.run_command(visitor, session, id, command).await
    }

    async fn leave(&self, slot: TalkSlot) {
        let was_last_here = self.parts.hub.leave(slot);
        if !was_last_here {
            return;
        }
        let other_holders = self.parts.cache.release(&self.parts.here, slot.talk).await;
        // If the other holders are unknown, the session ends when its lease expires.
        if other_holders == Ok(0) {
            let now = self.parts.runner.clock().now();
            if let Err(error) = self.store().close_session(slot.talk, now).await {
                tracing::debug!(%error, "a session could not be closed; its lease ends it");
            }
        }
    }

    async fn step_out(&self, slot: TalkSlot) {
        let was_last_here = self.parts.hub.leave(slot);
        if was_last_here {
            // If this fails, this process counts as a holder until its lease expires.
            let _ = self.parts.cache.release(&self.parts.here, slot.talk).await;
        }
    }

    async fn delete(&self, owner: Uuid, session: ConversationId) -> Result<(), TalkError> {
        if !self.store().delete_session(session, owner).await? {
            return Err(TalkError::UnknownSession(session));
        }
        self.announce_gone(&[session]).await;
        Ok(())
    }

    /// A chat's only person hears all its lines, so none is ever withheld.
    async fn confirm(&self, _: TalkSlot) -> Result<(), TalkError> {
        Ok(())
    }
}
