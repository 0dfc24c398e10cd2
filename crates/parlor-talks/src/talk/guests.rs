//! What guests may do in chats and rooms.

use crate::talk::parts::TalkParts;
use parlor_model::{AccountId, ConversationId, MessageId, Slug};
use parlor_ports::guests::GuestSpending;
use parlor_services::talk::error::TalkError;
use uuid::Uuid;

/// Checks that a guest may talk in a world, and counts it against their allowance. A guest who has since signed up
/// is always admitted.
pub(crate) async fn admit(
    parts: &TalkParts,
    guest: Uuid,
    world: &Slug,
    spending: Option<GuestSpending>,
) -> Result<(), TalkError> {
    let store = parts.store();
    let guest = AccountId(guest);
    if store.guest_lines(guest).await?.is_none() {
        let account = store.account(guest).await?;
        return account.map(drop).ok_or(TalkError::NoAccount);
    }
    let world = parts.worlds().get(world);
    if !world.is_some_and(|world| world.visiting.guests) {
        return Err(TalkError::AccountRequired);
    }
    let Some(spending) = spending else {
        return Ok(());
    };
    let now = parts.clock().now();
    let is_allowed = store.spend_as_guest(guest, spending, now).await?;
    is_allowed.then_some(()).ok_or(TalkError::GuestLinesSpent)
}

/// Resending a line costs nothing; the same id in another conversation counts as a new line.
pub(crate) fn line(talk: ConversationId, line: MessageId) -> GuestSpending {
    GuestSpending::Line(MessageId::derive(talk.0, &line.to_string()).0)
}
