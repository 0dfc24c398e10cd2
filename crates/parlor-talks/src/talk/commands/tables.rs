//! The part of a command that differs between chats and rooms: reading and writing their database tables.

use async_trait::async_trait;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine};
use parlor_model::{ChatTask, ConversationId, LineEdit, MessageId};
use parlor_ports::PortResult;
use parlor_services::talk::error::TalkError;

/// A further line that a person asks for.
pub(crate) struct FurtherLine<'a> {
    /// The id of the person's empty line. The id of the character's line is derived from it, as for
    /// any answer.
    pub(crate) asked: MessageId,
    /// The latest line that the person heard.
    pub(crate) last: &'a TalkLine,
    pub(crate) speaker: SeatNumber,
}

/// One talk, opened for one person's command. When a write returns, it is on disk and everybody who
/// may see it has been notified. A write that returns `None` conflicted with another change and had
/// no effect.
#[async_trait]
pub(crate) trait TalkTables: Sync {
    /// What a branch is made from.
    type Copies: Send;

    /// The talk as it is now.
    async fn talk(&self) -> Result<Talk, TalkError>;

    /// The line, deleted or not.
    async fn line(&self, id: MessageId) -> PortResult<Option<TalkLine>>;

    /// The first lines that a seat heard after an order, oldest first.
    async fn heard_after(
        &self,
        seat: SeatNumber,
        order: u32,
        limit: u32,
    ) -> PortResult<Vec<TalkLine>>;

    /// The last lines that a seat heard before an order, oldest first.
    async fn heard_before(
        &self,
        seat: SeatNumber,
        order: u32,
        limit: u32,
    ) -> PortResult<Vec<TalkLine>>;

    /// Resolves a name, slug or seat number to a member's seat.
    fn seat_called(&self, talk: &Talk, who: &str) -> Result<SeatNumber, TalkError>;

    /// Returns true if an answer to this line by a person is pending.
    async fn is_being_answered(&self, talk: &Talk, line: &TalkLine) -> PortResult<bool>;

    /// Requests an answer to a person's line.
    async fn answer(&self, line: &TalkLine) -> Result<(), TalkError>;

    /// Asks a character to write its line again ([`ChatTask::Answer`]) or to continue it.
    async fn rewrite(
        &self,
        line: &TalkLine,
        task: ChatTask,
        instruction: Option<String>,
    ) -> Result<(), TalkError>;

    /// Has a character say another line, although the person has said nothing.
    async fn go_on(&self, further: FurtherLine<'_>) -> Result<(), TalkError>;

    async fn stop(&self) -> Result<(), TalkError>;

    /// Edits a line, and removes the deleted words from its copies within `scope`. Returns the edited line.
    async fn edit(
        &self,
        line: &TalkLine,
        edit: &LineEdit,
        scope: EditScope,
    ) -> Result<Option<TalkLine>, TalkError>;

    /// Returns what a branch ending with this line would copy, and its size in bytes.
    async fn copies(&self, talk: &Talk, last: &TalkLine) -> Result<(Self::Copies, u64), TalkError>;

    /// Creates the branch. If `last` is the person's line, requests an answer to it there.
    async fn branch(
        &self,
        talk: &Talk,
        last: &TalkLine,
        copies: Self::Copies,
    ) -> Result<Option<ConversationId>, TalkError>;
}
