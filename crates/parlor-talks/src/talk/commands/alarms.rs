//! Ends an alarm at the person's request, and raises one for an edit that is refused.

use super::{CHANGE_TRIES_MAX, CommandRun, NEAR_LINES, Outcome, TalkTables, too_many_changes};
use crate::talk::{help, stretch};
use parlor_crisis::CrisisHelp;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{LineEdit, MessageId, SpeakerRole};
use parlor_ports::PortResult;
use parlor_services::talk::command::TalkOutcome;
use parlor_services::talk::error::TalkError;
use uuid::Uuid;

impl<Tables: TalkTables> CommandRun<'_, Tables> {
    /// Removes the marks from the person's latest crisis stretch in this talk, and ends their
    /// current stretch.
    pub(super) async fn dismiss_alarm(&self) -> Outcome {
        let account = self.visitor.account;
        let talk = self.tables.talk().await?;
        let seat = self.seat_in(&talk)?;
        let world = self.parts.worlds().get(&talk.world);
        let phrases = world
            .as_ref()
            .map_or(CrisisHelp::bundled(), |world| &world.crisis_phrases);

        // Oldest first, so that a repeated command finds the rest after a crash.
        let heard = self
            .tables
            .heard_before(seat, talk.state.lines + 1, NEAR_LINES)
            .await?;
        for line in latest_stretch(phrases, account, &heard).into_iter().rev() {
            self.unmark(line).await?;
        }

        let now = self.parts.clock().now();
        self.parts.store().save_stretch(account, None, now).await?;
        Ok(TalkOutcome::AlarmDismissed)
    }

    /// Adds to the refusal of an edit of the person's own line the help that its new words call for.
    pub(super) async fn with_help(
        &self,
        id: MessageId,
        text: String,
        refusal: TalkError,
    ) -> PortResult<TalkError> {
        let Ok(talk) = self.tables.talk().await else {
            return Ok(refusal);
        };
        let own_line = self.tables.line(id).await?.filter(|line| {
            line.role == SpeakerRole::User && line.account == Some(self.visitor.account)
        });
        let Some((line, world)) = own_line.zip(self.parts.worlds().get(&talk.world)) else {
            return Ok(refusal);
        };

        // Care follows the words although they are not stored, unless they came too fast to cause any write.
        let care = if matches!(refusal, TalkError::TooFast(_)) {
            None
        } else {
            stretch::mark_changed(self.parts, &talk, &line, &LineEdit::Replace(text.clone()))
                .await?
        };
        let marks = (care, line.changes.in_story);
        Ok(help::with_refusal(self.parts, &world, &text, marks, refusal).await)
    }

    async fn unmark(&self, id: MessageId) -> Result<(), TalkError> {
        for _ in 0..CHANGE_TRIES_MAX {
            let line = self.tables.line(id).await?;
            let Some(line) = line.filter(|line| !line.changes.deleted) else {
                return Ok(());
            };
            let edited = self
                .tables
                .edit(&line, &LineEdit::FalseAlarm, EditScope::ThisTalk)
                .await?;
            if edited.is_some() {
                return Ok(());
            }
        }
        Err(too_many_changes())
    }
}

/// Returns the lines of the person's latest stretch and the answers to them, newest first. The
/// search stops at an alarm that was already dismissed.
fn latest_stretch(phrases: &CrisisHelp, account: Uuid, heard: &[TalkLine]) -> Vec<MessageId> {
    // Lines that were stored in an earlier format have no mark, so their words are checked too.
    let is_marked = |line: &&TalkLine| {
        line.care.is_some()
            || (line.role == SpeakerRole::User
                && phrases.for_line(line).recognise(&line.text).is_some())
    };
    heard
        .iter()
        .rev()
        .filter(|line| line.account == Some(account))
        .take_while(|line| !line.changes.false_alarm)
        .skip_while(|line| !is_marked(line))
        .take_while(|line| is_marked(line) || line.role == SpeakerRole::Ai)
        .filter(is_marked)
        .map(|line| line.id)
        .collect()
}
