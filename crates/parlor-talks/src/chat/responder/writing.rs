//! Streams a slow answer to the session, and reacts to what the person does meanwhile.

use super::history::SessionHistory;
use crate::chat::parts::ChatParts;
use crate::talk::answer::PreparedAnswer;
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_engine::rooms::{Interruption, Meanwhile};
use parlor_model::{AnswerState, SessionEvent, SpeakerRole};
use parlor_ports::cache::SessionHolder;
use parlor_services::chat::{SessionNotice, SessionPush};
use parlor_services::completion::CompletionError;
use parlor_services::dialect::Utterance;
use std::time::{Duration, Instant};
use tokio::sync::Notify;

/// How long the list of processes that hold the session is cached. The person may reconnect to another one.
const HOLDERS_CACHED_FOR: Duration = Duration::from_secs(1);
/// How often the store is polled for the person's actions, which may happen in any process.
const POLL_EVERY: Duration = Duration::from_millis(250);
/// How many of the lines after the history are searched for a new line from the person.
const NEW_LINES_MAX: u32 = 4;

/// Has the dialect write a line, and streams it to the session. An interruption cancels the call, and is the outer
/// error. The inner error is the dialect's.
pub(super) async fn stream_answer(
    parts: &ChatParts,
    request: &SessionEvent,
    requested_at: DateTime<Utc>,
    history: &SessionHistory,
    prepared: &PreparedAnswer,
) -> Result<Result<Utterance, CompletionError>, Interruption> {
    let streamer = AnswerStreamer {
        parts,
        request,
        requested_at,
        history,
        covers_next_line: prepared.model().is_some(),
        check_now: Notify::new(),
        shown_text: Mutex::default(),
        holders: Mutex::default(),
    };

    // While the prompt waited for a check or a summary, the person may have acted, or the check may have marked their line.
    if prepared.model().is_some()
        && let Some(interruption) = streamer.interruption().await
    {
        return Err(interruption);
    }

    let writing = async {
        let answer = prepared.write(|text| streamer.show(text)).await;
        // Withholding a rejected line changes the session. This answer caused that change, so it is no interruption.
        let is_for_rejected = answer.as_ref().is_ok_and(|utterance| {
            utterance.marks.fallback && utterance.trouble == Some(AnswerState::LineFiltered)
        });
        if is_for_rejected {
            return Ok(answer);
        }
        match streamer.interruption().await {
            Some(interruption) => Err(interruption),
            None => Ok(answer),
        }
    };
    tokio::select! {
        biased;
        answer = writing => answer,
        interruption = streamer.until_interrupted() => Err(interruption),
    }
}

/// One line that is being written.
struct AnswerStreamer<'a> {
    parts: &'a ChatParts,
    request: &'a SessionEvent,
    requested_at: DateTime<Utc>,
    history: &'a SessionHistory,
    /// True if one answer can cover two lines of the person. Only a model's can: other dialects answer every line.
    covers_next_line: bool,
    /// Makes `until_interrupted` check the store without waiting for its next poll.
    check_now: Notify,
    /// The text that has been streamed so far.
    shown_text: Mutex<String>,
    /// The processes that hold the session, and when that was looked up.
    holders: Mutex<Option<(Vec<SessionHolder>, Instant)>>,
}

impl AnswerStreamer<'_> {
    /// Sends a piece of the answer to every process that holds the session.
    async fn show(&self, text: String) {
        let session = self.request.session_id;
        let line = self.request.message_id;
        // An answer that is already interrupted shows nothing: it waits here until `until_interrupted` cancels it.
        while self.has_shown_nothing() && self.interruption().await.is_some() {
            self.check_now.notify_one();
            tokio::time::sleep(POLL_EVERY).await;
        }

        self.shown_text.lock().push_str(&text);
        let push = if self.history.is_rewritten {
            SessionPush::Notice(session, SessionNotice::RewritePiece { line, text })
        } else {
            SessionPush::Piece(session, line, text)
        };
        for holder in self.holders().await {
            // A lost piece doesn't matter: the whole line is delivered anyway.
            let _ = self
                .parts
                .courier
                .deliver(&holder, vec![push.clone()])
                .await;
        }
    }

    async fn holders(&self) -> Vec<SessionHolder> {
        if let Some((holders, looked_up_at)) = &*self.holders.lock()
            && looked_up_at.elapsed() < HOLDERS_CACHED_FOR
        {
            return holders.clone();
        }

        let found = self.parts.cache.holders(&[self.request.session_id]).await;
        let mut cached = self.holders.lock();
        // While the cache is unavailable, assume that the previous holders still hold the session.
        let holders = match found {
            Ok(mut found) => found.pop(),
            Err(_) => cached.take().map(|(holders, _)| holders),
        };
        let holders = holders.unwrap_or_default();
        *cached = Some((holders.clone(), Instant::now()));
        holders
    }

    async fn until_interrupted(&self) -> Interruption {
        loop {
            // The store is checked when a check is requested, and also after each timeout.
            let _ = tokio::time::timeout(POLL_EVERY, self.check_now.notified()).await;
            if let Some(interruption) = self.interruption().await {
                return interruption;
            }
        }
    }

    fn has_shown_nothing(&self) -> bool {
        self.shown_text.lock().is_empty()
    }

    /// Checks whether the answer has been interrupted. While the store is unavailable, the answer continues.
    async fn interruption(&self) -> Option<Interruption> {
        let store = self.parts.talks.store();
        let session = self.request.session_id;
        let Some(state) = store.session_state(session).await.ok()? else {
            // The session is gone. If the chat has become a room, the room gives the answer.
            return Some(Interruption::Overtaken);
        };

        let seen = self.history.seen;
        let mut meanwhile = Meanwhile {
            has_changed: state.changes != seen.changes,
            is_stopped: state.has_stopped(self.request),
            next_line_after: None,
        };
        if self.covers_next_line && state.lines > seen.lines && !self.history.is_rewritten {
            let new_lines = store
                .session_lines(session, seen.lines, NEW_LINES_MAX)
                .await
                .ok()?;
            meanwhile.next_line_after = new_lines
                .iter()
                .find(|line| line.role == SpeakerRole::User)
                .map(|next| next.at - self.requested_at);
        }
        meanwhile.interruption(&self.shown_text.lock())
    }
}
