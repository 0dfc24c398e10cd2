//! Tracks answers that are written but not yet stored. An answer passes through the bus, so it is stored a moment after
//! it is written. Without a wait, the next line would be answered without that answer in its history, and possibly
//! before it.

use parking_lot::Mutex;
use parlor_model::{ConversationId, MessageId};
use parlor_ports::sessions::Sessions;
use std::collections::HashMap;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// After this long the next line proceeds anyway, because the bus or the dispatcher may be unavailable.
const WAIT_MAX: Duration = Duration::from_secs(1);
const POLL_EVERY: Duration = Duration::from_millis(5);

/// The latest answer of a slow dialect in each session, for as long as it may still be in transit.
#[derive(Default)]
pub(super) struct AnswersUnderWay(Mutex<HashMap<ConversationId, (MessageId, Instant)>>);

impl AnswersUnderWay {
    pub(super) fn add(&self, session: ConversationId, answer: MessageId) {
        let mut answers = self.0.lock();
        // Old entries are removed only when the map would otherwise grow.
        if answers.len() == answers.capacity() {
            answers.retain(|_, (_, since)| since.elapsed() < WAIT_MAX);
        }
        answers.insert(session, (answer, Instant::now()));
    }

    pub(super) async fn until_stored(&self, store: &dyn Sessions, session: ConversationId) {
        let Some((answer, since)) = self.0.lock().remove(&session) else {
            return;
        };
        let Some(time_left) = WAIT_MAX.checked_sub(since.elapsed()) else {
            return;
        };
        let until_stored = async {
            while let Ok(None) = store.session_line(session, answer).await {
                sleep(POLL_EVERY).await;
            }
        };
        // If the answer doesn't arrive in time, the next one is written without it.
        let _ = timeout(time_left, until_stored).await;
    }
}
