//! Checks a line for a danger while its answer is being written, so that the answer doesn't wait for the check.
//!
//! A yes is stored as a change of the person's line. Like any change, that reaches everybody who reads along, now with
//! the help, and makes an answer that is still being written begin again, now gently.

use super::MATCH_TIMEOUT;
use super::question::DangerQuestion;
use crate::talk::help;
use crate::talk::parts::TalkParts;
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_engine::rooms::RoomRules;
use parlor_model::care::CareStretch;
use parlor_model::crisis::CrisisLanguage;
use parlor_model::{ConversationId, LineCare, LineChanges, LineEdit, MessageId, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::room_store::RoomCommit;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// How long the question waits for the answer's call to go out, because a server may take one call at a time.
const ANSWER_HEAD_START: Duration = Duration::from_millis(150);
/// How long the model may take. On such a server, this includes the time that the answer takes.
const CHECK_TIMEOUT: Duration = Duration::from_secs(120);
/// How long a finished answer is held for a verdict that is about to arrive, which is shorter than a reader notices.
const GRACE: Duration = Duration::from_millis(100);
/// The same if the talk isn't stored, so that help can only go with this answer. The words of a stream are shown already.
const GRACE_UNSTORED: Duration = Duration::from_secs(2);
const GRACE_UNSTORED_STREAM: Duration = Duration::from_secs(15);
/// How many checked lines are remembered, so that a second answer to a line doesn't check it again.
const CHECKED_LINES_MAX: usize = 1_024;
/// How often the mark is written if other changes come first.
const MARK_TRIES_MAX: usize = 16;

/// Changes the lines of chats, and notifies the people in them.
#[async_trait]
pub(crate) trait ChatAlarms: Send + Sync {
    /// Applies [`LineEdit::NoticeDanger`] to a line that has been given its mark. Returns false if another change came
    /// first.
    async fn notice_danger(&self, chat: ConversationId, line: &SessionLine) -> PortResult<bool>;
}

/// A stored line of a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CheckedLine {
    pub(crate) account: Uuid,
    pub(crate) talk: ConversationId,
    pub(crate) id: MessageId,
    /// Its revision when it was read.
    pub(crate) revision: u32,
}

/// What the checks of one [`crate::talk::answer::Answerer`] share.
#[derive(Clone)]
pub(crate) struct SideChecks {
    parts: Arc<TalkParts>,
    /// `None` where only rooms are answered.
    pub(crate) chats: Option<Arc<dyn ChatAlarms>>,
    /// The lines that are being checked or have a verdict, oldest first.
    checked: Arc<Mutex<VecDeque<CheckedLine>>>,
}

/// A check that begins when its answer does.
#[derive(Clone)]
pub(crate) struct SideCheck {
    shared: SideChecks,
    question: Arc<DangerQuestion>,
    line: Option<CheckedLine>,
    /// True if a phrase has matched. The answer then waits for the verdict as it does after any doubtful match.
    is_doubtful: bool,
}

impl SideChecks {
    pub(crate) fn new(parts: Arc<TalkParts>) -> Self {
        Self {
            parts,
            chats: None,
            checked: Arc::default(),
        }
    }

    pub(super) fn prepare(
        &self,
        question: DangerQuestion,
        line: Option<CheckedLine>,
        is_doubtful: bool,
    ) -> SideCheck {
        SideCheck {
            shared: self.clone(),
            question: Arc::new(question),
            line,
            is_doubtful,
        }
    }

    /// Records that a line is being checked. Returns false if it has been already.
    fn claim(&self, line: CheckedLine) -> bool {
        let mut checked = self.checked.lock();
        if checked.contains(&line) {
            return false;
        }
        if checked.len() == CHECKED_LINES_MAX {
            checked.pop_front();
        }
        checked.push_back(line);
        true
    }
}

impl SideCheck {
    /// Awaits `answer` while the check runs on a task of its own, which goes on if the answer ends or is cancelled.
    /// Also returns the language for help, if a danger has been noticed by then.
    pub(crate) async fn beside<T>(
        &self,
        answer: impl Future<Output = T>,
        is_streamed: bool,
    ) -> (T, Option<Arc<CrisisLanguage>>) {
        if self.line.is_some_and(|line| !self.shared.claim(line)) {
            return (answer.await, None);
        }

        let answered = CancellationToken::new();
        let check = tokio::spawn(self.clone().run(answered.clone()));
        let said = answer.await;
        answered.cancel();

        let noticed = timeout(self.grace(is_streamed), check).await;
        (said, noticed.ok().and_then(Result::ok).flatten())
    }

    fn grace(&self, is_streamed: bool) -> Duration {
        match self.line {
            None if is_streamed => GRACE_UNSTORED_STREAM,
            _ if self.is_doubtful => MATCH_TIMEOUT,
            None => GRACE_UNSTORED,
            Some(_) => GRACE,
        }
    }

    async fn run(self, answered: CancellationToken) -> Option<Arc<CrisisLanguage>> {
        let _ = timeout(ANSWER_HEAD_START, answered.cancelled()).await;
        let verdict = timeout(CHECK_TIMEOUT, self.question.ask())
            .await
            .ok()
            .flatten();
        if verdict.is_none() {
            // If the answer is tried again, so is the check.
            self.shared
                .checked
                .lock()
                .retain(|line| Some(*line) != self.line);
        }
        if !verdict? {
            return None;
        }

        let language = self.question.language();
        if let Some(line) = self.line
            && let Err(error) = self
                .mark(line, LineCare::of_checked_line(&language.tag))
                .await
        {
            tracing::warn!(%error, talk = %line.talk, "a danger that a model noticed could not be stored");
        }
        help::count(&self.shared.parts, self.question.runtime.engine.world()).await;
        Some(language)
    }

    /// Begins the person's stretch of care, and marks their line in whichever tables now hold it.
    async fn mark(&self, line: CheckedLine, care: LineCare) -> PortResult<()> {
        let parts = &self.shared.parts;
        let now = parts.clock().now();
        let stretch = CareStretch::begin(care.followed(), line.id, now);
        parts
            .store()
            .keep_stretch(line.account, Some(&stretch), now)
            .await?;

        for _ in 0..MARK_TRIES_MAX {
            if self.mark_in_chat(line, &care).await? && self.mark_in_room(line, &care).await? {
                break;
            }
        }
        Ok(())
    }

    /// Returns false if another change came first, and true if nothing is left to do.
    async fn mark_in_chat(&self, line: CheckedLine, care: &LineCare) -> PortResult<bool> {
        let Some(chats) = &self.shared.chats else {
            return Ok(true);
        };
        let stored = self
            .shared
            .parts
            .store()
            .session_line(line.talk, line.id)
            .await?;
        let Some(mut stored) =
            stored.filter(|stored| self.applies_to(&stored.text, &stored.changes))
        else {
            return Ok(true);
        };

        stored.care = LineCare::graver(stored.care, Some(care.clone()));
        chats.notice_danger(line.talk, &stored).await
    }

    /// The same for a room. The processes that hold it detect the change by its revision.
    async fn mark_in_room(&self, line: CheckedLine, care: &LineCare) -> PortResult<bool> {
        let store = self.shared.parts.store();
        let Some(mut room) = store.room(line.talk).await? else {
            return Ok(true);
        };
        let stored = store.room_line(line.talk, line.id).await?;
        let Some(mut stored) =
            stored.filter(|stored| self.applies_to(&stored.text, &stored.changes))
        else {
            return Ok(true);
        };

        stored.care = LineCare::graver(stored.care, Some(care.clone()));
        let lines = Vec::from_iter(RoomRules::edit(&mut room, &stored, &LineEdit::NoticeDanger));
        room.revision += 1;
        store.commit_rooms(vec![RoomCommit { room, lines }]).await
    }

    /// False if the line no longer has the words that were checked, or has been judged in the meantime.
    fn applies_to(&self, text: &str, changes: &LineChanges) -> bool {
        let is_unchanged = self
            .question
            .lines
            .last()
            .is_some_and(|checked| checked == text);
        is_unchanged && !changes.false_alarm && !changes.noticed_danger
    }
}
