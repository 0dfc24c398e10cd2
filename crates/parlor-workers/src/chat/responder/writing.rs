//! Streams a model's answer to the session, and reacts to what the person does meanwhile.

use super::history::SessionHistory;
use crate::chat::parts::ChatParts;
use crate::talk::answer::PreparedAnswer;
use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::{SessionEvent, SessionLine, SpeakerRole};
use parlor_ports::cache::SessionHolder;
use parlor_ports::chat::{SessionNotice, SessionPush};
use parlor_ports::completion::CompletionError;
use parlor_ports::dialect::Utterance;
use std::time::{Duration, Instant};
use tokio::sync::Notify;

/// How long it is taken as known which processes hold the session. The person may reconnect to another one.
const HOLDERS_KNOWN_FOR: Duration = Duration::from_secs(1);
/// How often the store is polled for the person's actions, which may happen in any process.
const POLL_EVERY: Duration = Duration::from_millis(250);
/// A line that follows this soon is the rest of what the person was saying: the answer begins again, though some of it
/// was shown.
const SAME_BREATH: TimeDelta = TimeDelta::seconds(1);
/// How many lines that came after the history are searched for one of the person's.
const NEW_LINES_MAX: u32 = 4;

/// Why a model's answer was cut short.
pub(super) enum Interruption {
    /// The person stopped it, after seeing this much of the line.
    Stopped(Option<String>),
    /// The session is gone, or the person wrote again at once or before anything was shown; the next answer covers both lines.
    Unwanted,
}

/// Has the model write a line, and shows it as it comes. An interruption cancels the call.
pub(super) async fn stream_answer(
    parts: &ChatParts,
    said: &SessionEvent,
    said_at: DateTime<Utc>,
    history: &SessionHistory,
    prepared: &PreparedAnswer,
) -> Result<Result<Utterance, CompletionError>, Interruption> {
    let streamer = AnswerStreamer {
        parts,
        said,
        said_at,
        history,
        overtaken: Notify::new(),
        shown: Mutex::default(),
        holders: Mutex::default(),
    };
    let writing = async {
        let answer = prepared.write(|text| streamer.show(text)).await;
        match streamer.is_overtaken().await {
            true => Err(Interruption::Unwanted),
            false => Ok(answer),
        }
    };
    tokio::select! {
        biased;
        () = streamer.overtaken.notified() => Err(Interruption::Unwanted),
        answer = writing => answer,
        interruption = streamer.interruption() => Err(interruption),
    }
}

/// One line that is being written.
struct AnswerStreamer<'a> {
    parts: &'a ChatParts,
    said: &'a SessionEvent,
    said_at: DateTime<Utc>,
    history: &'a SessionHistory,
    /// Ends the writing, if the person turns out to have written again when the first piece is to be shown.
    overtaken: Notify,
    shown: Mutex<String>,
    /// The processes that hold the session, and when that was looked up.
    holders: Mutex<Option<(Vec<SessionHolder>, Instant)>>,
}

impl AnswerStreamer<'_> {
    async fn show(&self, text: String) {
        let (session, line) = (self.said.session_id, self.said.message_id);
        if self.is_unseen() && self.is_overtaken().await {
            self.overtaken.notify_one();
            return std::future::pending().await;
        }
        self.shown.lock().push_str(&text);
        let push = if self.history.is_rewritten {
            SessionPush::Notice(session, SessionNotice::RewritePiece { line, text })
        } else {
            SessionPush::Piece(session, line, text)
        };
        for holder in self.holders().await {
            // A lost piece doesn't matter: the whole line is delivered anyway.
            let _ = self.parts.courier.hand(&holder, vec![push.clone()]).await;
        }
    }

    async fn holders(&self) -> Vec<SessionHolder> {
        if let Some((holders, at)) = &*self.holders.lock()
            && at.elapsed() < HOLDERS_KNOWN_FOR
        {
            return holders.clone();
        }
        let found = self.parts.cache.holders(&[self.said.session_id]).await;
        let mut known = self.holders.lock();
        // While the cache is unavailable, those who held the session are taken to hold it still.
        let holders = match found {
            Ok(mut found) => found.pop(),
            Err(_) => known.take().map(|(holders, _)| holders),
        };
        let holders = holders.unwrap_or_default();
        *known = Some((holders.clone(), Instant::now()));
        holders
    }

    async fn interruption(&self) -> Interruption {
        let store = self.parts.runner.store();
        loop {
            tokio::time::sleep(POLL_EVERY).await;
            match store.session_state(self.said.session_id).await {
                Ok(None) => return Interruption::Unwanted,
                Ok(Some(state)) if state.has_stopped(self.said) => {
                    return Interruption::Stopped(self.seen());
                }
                Ok(Some(state)) if state.lines > self.history.seen && self.is_overtaken().await => {
                    return Interruption::Unwanted;
                }
                // If the store is unavailable, poll again.
                Ok(Some(_)) | Err(_) => {}
            }
        }
    }

    /// The text shown so far, as an interrupted line.
    fn seen(&self) -> Option<String> {
        let shown = self.shown.lock();
        let shown = shown.trim_end();
        let breaks_off = shown.ends_with(|c: char| c.is_alphanumeric() || c == ',');
        (!shown.is_empty()).then(|| format!("{shown}{}", if breaks_off { "…" } else { "" }))
    }

    fn is_unseen(&self) -> bool {
        self.shown.lock().is_empty()
    }

    /// True if the person has written again, in the same breath or before they saw any of this answer. While the
    /// store is away, the answer stands.
    async fn is_overtaken(&self) -> bool {
        if self.history.is_rewritten {
            return false;
        }
        let store = self.parts.runner.store();
        let new = store.session_lines(self.said.session_id, self.history.seen, NEW_LINES_MAX);
        let new = new.await.unwrap_or_default();
        let is_theirs =
            |line: &&SessionLine| line.role == SpeakerRole::User && !line.changes.deleted;
        let next = new.iter().find(is_theirs);
        next.is_some_and(|next| self.is_unseen() || next.at - self.said_at <= SAME_BREATH)
    }
}
