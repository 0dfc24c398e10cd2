//! Tells a person who would answer a line that they are still writing.

use crate::{TalkRef, Talks};
use parlor_model::talks::talk::SeatNumber;
use parlor_services::talk::error::{TalkError, TalkResult};
use uuid::Uuid;

impl Talks {
    /// The seats that this line would be addressed to if it were said now. Nothing is stored.
    pub async fn addressees(
        &self,
        account: Uuid,
        talk: TalkRef,
        text: &str,
    ) -> TalkResult<Vec<SeatNumber>> {
        let talk = self.find(account, talk).await?;
        let seat = talk.seat_of(account).ok_or(TalkError::UnknownRoom)?;
        let runtime = self.parts.runtime(&talk.world);
        let rules = runtime.as_ref().and_then(|runtime| runtime.engine.rooms());
        Ok(rules
            .map(|rules| rules.addressees(&talk, seat, text))
            .unwrap_or_default())
    }
}
