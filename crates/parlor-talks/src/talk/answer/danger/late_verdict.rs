//! Follows a verdict on a doubtful match that comes when the answer no longer waits for it. A "yes" confirms the alarm,
//! and a "no" ends it as if the person had.

use super::side_check::SideCheck;
use crate::talk::answer::line_marker::FoundMark;
use crate::talk::stretch::{self, CheckedLine};
use parlor_model::talks::care::CareLevel;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{LineEdit, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// How many lines on each side of the checked one are searched for the marks of its alarm.
const NEAR_LINES: u32 = 64;
/// How long an answer that is complete may take to be stored, with the mark of the alarm.
const STORING_MAX: Duration = Duration::from_secs(2);

impl SideCheck {
    /// Whether the model sees a danger; `None` if it is unclear, or takes longer than `patience`.
    pub(super) async fn verdict_within(self, patience: Duration) -> Option<bool> {
        let Some(line) = self.line else {
            return timeout(patience, self.question.ask()).await.ok()?;
        };

        let (sender, receiver) = oneshot::channel();
        tokio::spawn(async move {
            // The verdict comes back if nobody waits for it any more.
            if let Err(Some(is_danger)) = sender.send(self.question.ask().await)
                && let Err(error) = self.follow_late(line, is_danger).await
            {
                tracing::warn!(%error, talk = %line.talk, "a model's late verdict could not be stored");
            }
        });
        timeout(patience, receiver).await.ok()?.ok()?
    }

    async fn follow_late(&self, line: CheckedLine, is_danger: bool) -> PortResult<()> {
        if is_danger {
            return self.mark(line).await;
        }
        self.withdraw_alarm(line).await?;
        sleep(STORING_MAX).await;
        self.withdraw_alarm(line).await
    }

    /// Ends the stretch and removes its marks. A change of the checked line also restarts an unfinished answer to it.
    async fn withdraw_alarm(&self, checked: CheckedLine) -> PortResult<()> {
        let marker = &self.shared.marker;
        let store = marker.parts.store();
        let Some(talk) = store.talk(checked.talk, None).await? else {
            return Ok(());
        };
        let Some(line) = store.talk_line(&talk, checked.id).await? else {
            return Ok(());
        };
        // The verdict says nothing about the words of an edit.
        if self.question.lines.last() != Some(&line.text) && !line.changes.deleted {
            return Ok(());
        }
        let has_ended_stretch = stretch::end_doubt(&marker.parts, checked).await?;

        let filter = TalkLineFilter {
            after: line.order.saturating_sub(NEAR_LINES),
            ..TalkLineFilter::first(talk.id, 2 * NEAR_LINES)
        };
        let mut near = store.talk_lines(&talk, filter).await?;
        near.retain(|other| other.account == line.account);
        for marked in lines_of_alarm(&near, &line) {
            if is_doubtful(marked) || (has_ended_stretch && marked.id == line.id) {
                let found = FoundMark {
                    talk: talk.id,
                    line: marked.id,
                    text: &marked.text,
                    edit: LineEdit::FalseAlarm,
                    care: None,
                    is_settled: |changes| changes.false_alarm,
                };
                marker.mark(&found).await?;
            }
        }
        Ok(())
    }
}

/// Of a person's lines and the answers to them: those that were checked together with `checked`, and those that follow
/// it, up to their next alarm.
fn lines_of_alarm<'a>(
    lines: &'a [TalkLine],
    checked: &TalkLine,
) -> impl Iterator<Item = &'a TalkLine> {
    let (through_checked, later) =
        lines.split_at(lines.partition_point(|line| line.order <= checked.order));
    let checked_together = through_checked
        .iter()
        .rev()
        .take_while(|line| line.role == SpeakerRole::User);
    let following = later.iter().take_while(|line| {
        line.role == SpeakerRole::Ai || line.crisis_care().is_none_or(|care| care.parts == 0)
    });
    checked_together.chain(following)
}

fn is_doubtful(line: &TalkLine) -> bool {
    line.crisis_care()
        .is_some_and(|care| care.level == CareLevel::DoubtfulCrisis)
}
