//! The port through which a talk is changed, whichever tables and queues carry it.

use super::command::{TalkCommand, TalkOutcome};
use super::connection::TalkSlot;
use super::error::TalkResult;
use super::line::SentRoomLine;
use super::visitor::Visitor;
use async_trait::async_trait;
use parlor_model::ConversationId;
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::{NamedTalkLine, TalkLine};
use uuid::Uuid;

/// Chats and rooms both implement it. Every change is on disk when its call returns, and everybody who may know of it is
/// notified, whichever process they are connected to.
#[async_trait]
pub trait TalkPort: Send + Sync {
    /// Says a line, which will be answered. If it had been said before, returns that line and notifies nobody a second
    /// time. A new line may be returned as well.
    ///
    /// # Errors
    /// After a retryable port error the line may have been said, so retry with the same id.
    async fn say(
        &self,
        slot: TalkSlot,
        visitor: &Visitor,
        line: SentRoomLine,
    ) -> TalkResult<Option<NamedTalkLine>>;

    /// Adds a [`TalkLine::narration`], unless the talk has a line with its id. In a room, its audience is the people
    /// who are present and the `witnesses` among the characters. In a chat, both seats hear every line.
    async fn narrate(
        &self,
        talk: ConversationId,
        line: TalkLine,
        witnesses: &CastCircle,
    ) -> TalkResult<()>;

    /// Carries out a command. `id` must be new, and becomes the id of whatever the command creates.
    async fn command(
        &self,
        visitor: &Visitor,
        talk: ConversationId,
        id: Uuid,
        command: TalkCommand,
    ) -> TalkResult<TalkOutcome>;

    /// Deletes a talk with all its lines, and disconnects everybody in it.
    async fn delete(&self, owner: Uuid, talk: ConversationId) -> TalkResult<()>;

    /// Confirms, after `TalkUpdate::Withheld`, that a connection is still open and that all that its client has sent
    /// is handled. Its person joins the audience of the lines that they would have heard, and is sent them.
    ///
    /// # Errors
    /// Lines are then still withheld, so call it again.
    async fn confirm(&self, slot: TalkSlot) -> TalkResult<()>;

    /// Ends a connection. A person leaves the talk when their last connection ends.
    async fn leave(&self, slot: TalkSlot);

    /// Ends a connection that another may soon follow, such as that of one request.
    async fn step_out(&self, slot: TalkSlot) {
        self.leave(slot).await;
    }
}
