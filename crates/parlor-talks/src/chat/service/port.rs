//! How chats do what every talk can.

use super::destination::ChatDestination;
use super::{ChatService, answer_request};
use crate::chat::events::AnswerRequest;
use crate::chat::limits::ChatOptions;
use crate::chat::parts::ChatParts;
use crate::chat::source::FoundChat;
use crate::chat::writer::{MessageWriter, WriterHandle};
use crate::talk::accept::{OfferedLine, accept_line};
use crate::talk::guests;
use crate::talk::hub::{MISSED_MAX, SLOW_AFTER};
use crate::talk::quota::LineQuota;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_engine::settings::rooms::has_talks;
use parlor_model::nameless::NAMELESS;
use parlor_model::plot::CastCircle;
use parlor_model::room::NamedRoomLine;
use parlor_model::room::{Room, RoomLine, TalkSetup};
use parlor_model::transcript::ChatTranscript;
use parlor_model::{
    Character, ConversationId, ConversationStatus, MessageId, Session, SessionLine, Slug,
    SpeakerRole, World,
};
use parlor_ports::PortResult;
use parlor_ports::chat::{
    Chat, ImportCost, JoinRequest, JoinResult, SessionChoice, SessionNotice, SessionPush,
};
use parlor_ports::sessions::NewLine;
use parlor_ports::store::Store;
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::TalkSlot;
use parlor_ports::talk::error::TalkError;
use parlor_ports::talk::line::SentRoomLine;
use parlor_ports::talk::port::TalkPort;
use parlor_ports::talk::visitor::Visitor;
use parlor_runtime::lease::{HeldLease, LeaseRenewal, LeaseTerm};
use parlor_workers::step::root_span::RootSpan;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

#[async_trait]
impl TalkPort for ChatService {
    async fn say(
        &self,
        slot: TalkSlot,
        visitor: &Visitor,
        line: SentRoomLine,
    ) -> Result<Option<NamedRoomLine>, TalkError> {
        let unknown = || TalkError::UnknownSession(slot.talk);
        let (session, room) = self.parts.hub.session(slot).ok_or_else(unknown)?;
        let world = self
            .parts
            .runner
            .worlds()
            .get(&session.world)
            .ok_or_else(unknown)?;
        let request = answer_request(&world, &session, visitor).ok_or(TalkError::CharacterLeft)?;

        let offered = OfferedLine {
            world: &world,
            slot,
            cast: world
                .character(&session.character)
                .map(std::slice::from_ref)
                .unwrap_or_default(),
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
        line: RoomLine,
        _: &CastCircle,
    ) -> Result<(), TalkError> {
        let line = NewLine {
            session,
            id: line.id,
            in_story: None,
            role: line.role,
            text: line.text,
            fallback: false,
            is_cut_off: false,
            at: line.at,
            care: None,
            plot: line.changes.plot,
            title: None,
            event: None,
        };
        self.writer
            .write(line)
            .await?
            .line()
            .map(drop)
            .ok_or(TalkError::UnknownSession(session))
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
        if !self.parts.hub.leave(slot) {
            return;
        }
        let others = self.parts.cache.release(&self.parts.here, slot.talk);
        // If the other holders are unknown, the session ends when its lease expires.
        if others.await == Ok(0) {
            let now = self.parts.runner.clock().now();
            if let Err(error) = self.store().close_session(slot.talk, now).await {
                tracing::debug!(%error, "a session could not be closed; its lease ends it");
            }
        }
    }

    async fn step_out(&self, slot: TalkSlot) {
        if self.parts.hub.leave(slot) {
            // Otherwise this process counts as a holder until its lease expires.
            let release = self.parts.cache.release(&self.parts.here, slot.talk);
            let _ = release.await;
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
