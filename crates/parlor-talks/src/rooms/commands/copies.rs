//! Finds the copies that branches have of a line.

use parlor_model::ConversationId;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_ports::PortResult;
use parlor_ports::store::TalkRecords;
use uuid::Uuid;

/// The person's own branches of a talk that still have a copy of this line.
pub(super) async fn own_branches_with(
    store: &dyn TalkRecords,
    account: Uuid,
    talk: &Talk,
    line: &TalkLine,
) -> PortResult<Vec<ConversationId>> {
    let copies = in_branches(store, account, talk, line).await?;
    let own = copies.iter().filter(|(branch, _)| branch.owner == account);
    Ok(own.map(|(branch, _)| branch.id).collect())
}

/// The copies of a line that are left in the branches of which a person is a member, each with its branch.
pub(super) async fn in_branches(
    store: &dyn TalkRecords,
    account: Uuid,
    talk: &Talk,
    line: &TalkLine,
) -> PortResult<Vec<(Talk, TalkLine)>> {
    let source = talk.lineage();
    let mut copies = store.rooms_with_line(account, line.id).await?;

    copies.retain(|(room, copy)| {
        source.is_source_of(&room.lineage(), line.at) && copy.at == line.at && !copy.changes.deleted
    });

    Ok(copies)
}
