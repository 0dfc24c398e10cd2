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
        // They are no longer a guest: they have either signed up or been deleted.
        let account = store.account(guest).await?;
        return match account {
            Some(_) => Ok(()),
            None => Err(TalkError::NoAccount),
        };
    }
    let world = parts.worlds().get(world);
    if !world.is_some_and(|world| world.visiting.admits_guests) {
        return Err(TalkError::AccountRequired);
    }
    let Some(spending) = spending else {
        return Ok(());
    };
    let now = parts.clock().now();
    let is_allowed = store.spend_as_guest(guest, spending, now).await?;
    if !is_allowed {
        return Err(TalkError::GuestLinesSpent);
    }
    Ok(())
}

/// What a guest spends on a line. Resending it costs nothing; the same id in another talk counts as a new line.
pub(crate) fn spending_for_line(talk: ConversationId, line: MessageId) -> GuestSpending {
    GuestSpending::Line(MessageId::derive(talk.0, &line.to_string()).0)
}
