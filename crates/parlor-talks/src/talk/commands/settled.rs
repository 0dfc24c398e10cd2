//! Once a player has played on, an answer that has changed their values is *settled*. Only an operator or the game can
//! still delete or replace it, because the player would get back what they paid, and keep what they have heard since.

use super::{CommandRun, TalkTables, across};
use crate::talk::values::rules_of;
use parlor_model::talks::plot::ValuedLine;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_ports::PortResult;
use parlor_services::talk::error::{TalkError, TalkResult};

impl<Tables: TalkTables> CommandRun<'_, Tables> {
    /// Refuses a change of a settled answer. Without `edited`, the line is to be regenerated.
    pub(super) async fn check_unsettled(
        &self,
        talk: &Talk,
        line: &TalkLine,
        edited: Option<&TalkLine>,
    ) -> TalkResult<()> {
        if self.visitor.may_edit
            || self.visitor.is_operator
            || !line.is_by_character()
            || rules_of(self.parts.worlds(), &talk.world).is_empty()
        {
            return Ok(());
        }
        // The values are those of the person who was answered, even if the room's owner makes the change.
        let Some(player) = line.account else {
            return Ok(());
        };
        let values = self.parts.player_values(&talk.world, player).await?;
        if values.has_played_after(line.at) && self.affects_values(talk, line, edited).await? {
            return Err(TalkError::ValuesSettled);
        }
        Ok(())
    }

    /// True if the line has changed a value, or would do so as `edited`. A deletion also reaches the line's copies in
    /// branches, where a new version may have changed one.
    async fn affects_values(
        &self,
        talk: &Talk,
        line: &TalkLine,
        edited: Option<&TalkLine>,
    ) -> PortResult<bool> {
        let mut versions = std::iter::once(line).chain(edited);
        if versions.any(|version| ValuedLine::of(talk.id, version).has_standing_change()) {
            return Ok(true);
        }
        if !edited.is_some_and(|edited| edited.changes.deleted) {
            return Ok(false);
        }
        let copies = across::copies(&**self.parts.store(), talk.owner, talk, line).await?;
        Ok(copies
            .iter()
            .any(|(branch, copy)| ValuedLine::of(branch.id, copy).has_standing_change()))
    }

    /// Records that the person makes a character speak now, which settles the answers so far.
    pub(super) async fn play_on(&self, talk: &Talk) -> PortResult<()> {
        let now = self.parts.clock().now();
        self.parts
            .record_play(&talk.world, self.visitor.account, now)
            .await
    }

    /// Writing a line again counts as playing on if later answers have changed the values, because the model is told
    /// those changes.
    pub(super) async fn play_on_at(&self, talk: &Talk, line: &TalkLine) -> PortResult<()> {
        if rules_of(self.parts.worlds(), &talk.world).is_empty() {
            return Ok(());
        }
        let account = self.visitor.account;
        let values = self.parts.player_values(&talk.world, account).await?;
        let others = values.without_line(ValuedLine::of(talk.id, line));
        if others.has_change_after(line.at) {
            self.play_on(talk).await?;
        }
        Ok(())
    }
}
