//! Adds a card to a prompt without holding up the threads that serve connections.

use parlor_ports::{PortError, PortResult};
use parlor_world::Prompt;
use std::sync::Arc;
use tokio::sync::Mutex;

/// Payers share this many turns, so that no entry is kept for each.
const TURNS: u128 = 61;

/// Searches for a lorebook's regular expressions on a blocking thread, one prompt of each payer at a time.
pub(crate) struct CardWork {
    turns: Vec<Arc<Mutex<()>>>,
}

impl Default for CardWork {
    fn default() -> Self {
        Self {
            turns: (0..TURNS).map(|_| Arc::default()).collect(),
        }
    }
}

impl CardWork {
    /// See [`Prompt::add_card`].
    pub(crate) async fn with_card(&self, mut prompt: Prompt) -> PortResult<Prompt> {
        let book = prompt.speaker.card.as_ref().and_then(|card| card.book());
        if !book.is_some_and(|book| book.has_patterns()) {
            prompt.add_card();
            return Ok(prompt);
        }

        let index = prompt.payer.unwrap_or_default().as_u128() % TURNS;
        let turn = self.turns[index as usize].clone().lock_owned().await;
        let search = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            prompt.add_card();
            prompt
        });
        search
            .await
            .map_err(|error| PortError::terminal("can't search the lorebook", error))
    }
}
