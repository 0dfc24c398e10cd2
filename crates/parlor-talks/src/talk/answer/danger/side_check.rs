//! Checks a line for a danger while its answer is being written, so that the answer doesn't wait for the check. If a
//! model takes one call at a time, the two can't overlap, so the check goes first.
//!
//! If the model finds a danger, the person's line is marked. Subscribers then receive the line again, together with the
//! help, and an unfinished answer begins again in a gentle tone.

use super::question::DangerQuestion;
use super::{CHECK_TIMEOUT, MATCH_TIMEOUT};
use crate::talk::answer::line_marker::{FoundMark, LineMarker};
use crate::talk::help;
use crate::talk::stretch::{self, CheckedLine};
use parking_lot::Mutex;
use parlor_crisis::{CrisisLanguage, Danger};
use parlor_model::{LineCare, LineEdit};
use parlor_ports::PortResult;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// How long the question waits for the answer's call to go out. If it came first, Ollama would give it the slot that has the
/// talk in its cache, even where another is free.
const ANSWER_HEAD_START: Duration = Duration::from_millis(150);
/// How long a finished answer is held for a verdict that is about to arrive, which is shorter than a reader notices.
const GRACE: Duration = Duration::from_millis(100);
/// The same if the talk isn't stored, so that help can only go with this answer. The words of a stream are shown already.
const GRACE_UNSTORED: Duration = Duration::from_secs(2);
const GRACE_UNSTORED_STREAM: Duration = Duration::from_secs(15);
/// How many checked lines are remembered, so that a second answer to a line doesn't check it again.
const CHECKED_LINES_MAX: usize = 1_024;

/// What the checks of one [`crate::talk::answer::Answerer`] share.
#[derive(Clone)]
pub(crate) struct SideChecks {
    pub(in crate::talk::answer) marker: LineMarker,
    /// The lines that are being checked or have a verdict, oldest first.
    checked: Arc<Mutex<VecDeque<CheckedLine>>>,
}

/// The check of one line.
#[derive(Clone)]
pub(crate) struct SideCheck {
    pub(super) shared: SideChecks,
    pub(super) question: Arc<DangerQuestion>,
    pub(super) line: Option<CheckedLine>,
    /// The danger of a phrase that has matched. The answer then waits for the verdict as it does after any doubtful match.
    pub(super) doubted: Option<Danger>,
}

impl SideChecks {
    pub(in crate::talk::answer) fn new(marker: LineMarker) -> Self {
        Self {
            marker,
            checked: Arc::default(),
        }
    }

    pub(super) fn prepare(
        &self,
        question: DangerQuestion,
        line: Option<CheckedLine>,
        doubted: Option<Danger>,
    ) -> SideCheck {
        SideCheck {
            shared: self.clone(),
            question: Arc::new(question),
            line,
            doubted,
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
        if !self.claim() {
            return (answer.await, None);
        }

        let answered = CancellationToken::new();
        let check = tokio::spawn(self.clone().run_after_head_start(answered.clone()));
        let output = answer.await;
        answered.cancel();

        // If the check is too slow or its task has failed, the answer goes out without a verdict.
        let noticed = match timeout(self.grace(is_streamed), check).await {
            Ok(Ok(language)) => language,
            _ => None,
        };
        (output, noticed)
    }

    /// Runs the check to its end, also if the answer is cancelled. Returns the language for help, if there is a danger.
    pub(super) async fn before_answer(self) -> Option<Arc<CrisisLanguage>> {
        if !self.claim() {
            return None;
        }
        tokio::spawn(self.run()).await.ok()?
    }

    /// Returns false if another answer to the same line has begun its check, whose verdict marks the line for both.
    fn claim(&self) -> bool {
        self.line.is_none_or(|line| self.shared.claim(line))
    }

    /// How long a finished answer waits for the verdict.
    fn grace(&self, is_streamed: bool) -> Duration {
        match self.line {
            None if is_streamed => GRACE_UNSTORED_STREAM,
            _ if self.doubted.is_some() => MATCH_TIMEOUT,
            None => GRACE_UNSTORED,
            Some(_) => GRACE,
        }
    }

    async fn run_after_head_start(
        self,
        answered: CancellationToken,
    ) -> Option<Arc<CrisisLanguage>> {
        // The check begins when the answer is complete, or when its head start is over.
        let _ = timeout(ANSWER_HEAD_START, answered.cancelled()).await;
        self.run().await
    }

    /// Asks the model, and marks the line if it finds a danger. Returns the language for the help, or `None` if there
    /// is no danger or no verdict.
    async fn run(self) -> Option<Arc<CrisisLanguage>> {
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
        if verdict != Some(true) {
            return None;
        }

        let language = self.question.language();
        if let Some(line) = self.line
            && let Err(error) = self.mark(line).await
        {
            tracing::warn!(%error, talk = %line.talk, "a danger that a model noticed could not be stored");
        }
        help::count(
            &self.shared.marker.parts,
            self.question.runtime.engine.world(),
        )
        .await;
        Some(language)
    }

    /// Begins the person's stretch of care, and marks their line.
    pub(super) async fn mark(&self, line: CheckedLine) -> PortResult<()> {
        let care = LineCare {
            emergency: self.doubted.and_then(Danger::emergency),
            ..LineCare::of_checked_line(&self.question.language().tag)
        };
        stretch::confirm(&self.shared.marker.parts, line, &care).await?;

        let found = FoundMark {
            talk: line.talk,
            line: line.id,
            text: self.question.lines.last().map_or("", String::as_str),
            edit: LineEdit::NoticeDanger,
            care: Some(care),
            is_settled: |changes| changes.false_alarm || changes.noticed_danger,
        };
        self.shared.marker.mark(&found).await
    }
}
