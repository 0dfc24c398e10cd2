//! What is left to chats and to rooms when a command is carried out: reading and writing their own tables.

use async_trait::async_trait;
use parlor_model::room::{Room, RoomLine, SeatNumber};
use parlor_model::{ChatTask, ConversationId, LineEdit, MessageId};
use parlor_ports::PortResult;
use parlor_ports::rooms::RoomError;

/// A further line that a person asks for.
pub(crate) struct FurtherLine<'a> {
    /// The id of the empty line. That of the character's line is derived from it, as for any answer.
    pub(crate) asked: MessageId,
    /// The latest line that the person heard.
    pub(crate) last: &'a RoomLine,
    pub(crate) speaker: SeatNumber,
}

/// One talk, opened for one person's command. A write is on disk when it returns, and everybody who may know of it is
/// notified. One that returns `None` has lost to another change and done nothing.
#[async_trait]
pub(crate) trait TalkTables: Sync {
    /// What a branch is made from.
    type Copies: Send;

    /// The talk as it is now.
    async fn talk(&self) -> Result<Room, RoomError>;

    /// The line, deleted or not.
    async fn line(&self, id: MessageId) -> PortResult<Option<RoomLine>>;

    /// The first lines that a seat heard after an order, oldest first.
    async fn heard_after(
        &self,
        seat: SeatNumber,
        order: u32,
        limit: u32,
    ) -> PortResult<Vec<RoomLine>>;

    /// The last lines that a seat heard before an order, oldest first.
    async fn heard_before(
        &self,
        seat: SeatNumber,
        order: u32,
        limit: u32,
    ) -> PortResult<Vec<RoomLine>>;

    /// The member whom a name, slug or seat means.
    fn seat_called(&self, talk: &Room, who: &str) -> Result<SeatNumber, RoomError>;

    /// True if an answer to this line of a person's is on its way.
    async fn is_being_answered(&self, talk: &Room, line: &RoomLine) -> PortResult<bool>;

    /// Has a person's line answered.
    async fn answer(&self, line: &RoomLine) -> Result<(), RoomError>;

    /// Has a character write its line again ([`ChatTask::Answer`]), or continue it.
    async fn rewrite(&self, line: &RoomLine, task: ChatTask) -> Result<(), RoomError>;

    async fn go_on(&self, further: FurtherLine<'_>) -> Result<(), RoomError>;

    async fn stop(&self) -> Result<(), RoomError>;

    /// Edits a line, and takes the words that it loses out of its copies. Returns the line as it is now.
    async fn edit(&self, line: &RoomLine, edit: &LineEdit) -> Result<Option<RoomLine>, RoomError>;

    /// What a branch that ends with this line copies, and how many bytes that is.
    async fn copies(&self, talk: &Room, last: &RoomLine) -> Result<(Self::Copies, u64), RoomError>;

    /// Makes the branch, and has `last` answered there if it is the person's.
    async fn branch(
        &self,
        talk: &Room,
        last: &RoomLine,
        copies: Self::Copies,
    ) -> Result<Option<ConversationId>, RoomError>;
}
