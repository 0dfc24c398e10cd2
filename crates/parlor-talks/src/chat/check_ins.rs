//! Check-ins, in which a character writes first in a chat. [`crate::check_ins`] decides when and where.

use super::events::AnswerRequest;
use super::parts::ChatParts;
use parlor_model::people::account::Account;
use parlor_model::talks::talk::{Talk, TalkOptions};
use parlor_model::{AnswerTask, ConversationId, ConversationStatus, EventId, MessageId, Session};
use parlor_ports::PortResult;
use parlor_world::{Character, World};

impl ChatParts {
    /// Creates a closed session for this line, for a person who has no talk with the character yet.
    pub(crate) async fn begin_for_check_in(
        &self,
        world: &World,
        character: &Character,
        person: &Account,
        line: MessageId,
    ) -> PortResult<Talk> {
        let now = self.runner.clock().now();
        let session = Session {
            id: ConversationId::derive(line.0, "session"),
            world: world.name.clone(),
            character: character.slug.clone(),
            address: character.address().clone(),
            owner: person.id.0,
            username: person.username.to_string(),
            title: None,
            status: ConversationStatus::Closed,
            line_count: 0,
            created_at: now,
            updated_at: now,
            ended_at: Some(now),
            branched_from: Vec::new(),
            options: TalkOptions::greeted_by(character),
        };
        self.runner.store().begin_session(&session, now).await?;
        Ok(Talk::from(&session))
    }

    /// Gives the character the task of writing a check-in. The task is on disk when this returns.
    pub(crate) async fn write_first(
        &self,
        world: &World,
        character: &Character,
        person: &Account,
        session: ConversationId,
        line: MessageId,
        reason: &str,
    ) -> PortResult<()> {
        let account_name = person.chosen_name();
        let chat = self.runner.store().session(session).await?;
        let name = chat
            .as_ref()
            .and_then(|chat| chat.person_name(account_name.as_deref()));
        let request = AnswerRequest {
            world,
            character,
            session,
            name,
        };
        let task = AnswerTask::CheckIn {
            reason: reason.to_owned(),
        };
        let id = EventId::derive(line.0, "wrote");
        self.send_task(&request, id, line, task).await
    }
}
