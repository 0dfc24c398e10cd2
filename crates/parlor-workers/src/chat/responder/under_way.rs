//! An answer is stored a moment after it is written, since it passes the bus. A line that waited behind it would be
//! answered without it, and before it.

use parking_lot::Mutex;
use parlor_model::{ConversationId, MessageId};
use parlor_ports::store::Store;
use std::collections::HashMap;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// After this long the next line goes ahead: the bus or the dispatcher may be away.
const WAIT_MAX: Duration = Duration::from_secs(1);
const ASK_EVERY: Duration = Duration::from_millis(5);

/// The latest answer of a model in each session, for as long as it may be on its way.
#[derive(Default)]
pub(super) struct AnswersUnderWay(Mutex<HashMap<ConversationId, (MessageId, Instant)>>);

impl AnswersUnderWay {
    pub(super) fn add(&self, session: ConversationId, answer: MessageId) {
        let mut answers = self.0.lock();
        if answers.len() == answers.capacity() {
            answers.retain(|_, (_, since)| since.elapsed() < WAIT_MAX);
        }
        answers.insert(session, (answer, Instant::now()));
    }

    pub(super) async fn until_stored(&self, store: &dyn Store, session: ConversationId) {
        let Some((answer, since)) = self.0.lock().remove(&session) else {
            return;
        };
        let Some(left) = WAIT_MAX.checked_sub(since.elapsed()) else {
            return;
        };
        let stored = async {
            while let Ok(None) = store.session_line(session, answer).await {
                sleep(ASK_EVERY).await;
            }
        };
        let _ = timeout(left, stored).await;
    }
}
