//! The room turns for which this process is waiting to receive text.

use parking_lot::Mutex;
use parlor_model::ConversationId;
use parlor_services::talk::turn::TurnNews;
use std::collections::HashMap;
use tokio::sync::mpsc;

/// Maximum number of unread progress reports per turn.
const UNREAD_MAX: usize = 1_024;

/// For the address of each awaited turn, the channel that takes its progress reports.
#[derive(Default)]
pub struct AwaitedTurns(Mutex<HashMap<ConversationId, mpsc::Sender<TurnNews>>>);

/// The wait for one turn, which ends when this is dropped.
pub(super) struct TurnWait<'a> {
    turns: &'a AwaitedTurns,
    address: ConversationId,
    pub(super) news: mpsc::Receiver<TurnNews>,
}

impl AwaitedTurns {
    pub(super) fn wait_at(&self, address: ConversationId) -> TurnWait<'_> {
        let (sender, news) = mpsc::channel(UNREAD_MAX);
        self.0.lock().insert(address, sender);
        TurnWait {
            turns: self,
            address,
            news,
        }
    }

    pub(super) fn deliver(&self, address: ConversationId, news: TurnNews) {
        if let Some(sender) = self.0.lock().get(&address) {
            // A lost piece is covered by the complete line, and if the end is lost, the turn is requested again.
            let _ = sender.try_send(news);
        }
    }
}

impl Drop for TurnWait<'_> {
    fn drop(&mut self) {
        self.turns.0.lock().remove(&self.address);
    }
}
