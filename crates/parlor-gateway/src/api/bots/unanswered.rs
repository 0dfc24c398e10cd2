//! Lines sent to a connected bot that it has not answered. They stay unacknowledged, so the bus redelivers them if
//! the bot, its connection or this process dies.

use parlor_model::{ConversationId, Envelope, EventBody};
use parlor_ports::bus::Delivery;
use parlor_ports::store::ConversationStore;
use std::collections::VecDeque;
use std::time::Duration;
use tokio::time::Instant;
use uuid::Uuid;

/// Maximum number of unacknowledged lines per connection.
pub(super) const PREFETCH: u16 = 64;
/// One slot stays free: bots need not answer, and a silent bot must still receive new lines.
const HELD_MAX: usize = PREFETCH as usize - 1;
/// RabbitMQ closes a channel on which a delivery stays unacknowledged for 30 minutes.
const HOLD_TIME_MAX: Duration = Duration::from_secs(600);

/// The line that a bot is asked to answer.
#[derive(Debug, Clone, Copy)]
pub(super) struct BotTurn {
    conversation: ConversationId,
    /// `None` if the bot is asked to open the conversation.
    message: Option<Uuid>,
    /// Lines said in the conversation so far.
    order: u32,
}

impl BotTurn {
    pub(super) fn of(event: &Envelope) -> Self {
        let heard_line = match &event.body {
            EventBody::Said(message) => Some(message),
            _ => None,
        };
        Self {
            conversation: event.conversation,
            message: heard_line.map(|message| message.id.0),
            order: heard_line.map_or(0, |message| message.order),
        }
    }

    /// True if the line has been answered or its conversation has ended; false if the store is unavailable.
    pub(super) async fn is_over(&self, store: &dyn ConversationStore) -> bool {
        let Ok(conversation) = store.conversation(self.conversation).await else {
            return false;
        };
        conversation.is_none_or(|conversation| {
            // A side thread's count of exchanges includes those that it carried over from its parent.
            let lines_said = conversation
                .exchanges
                .saturating_sub(conversation.inherited_exchanges);
            !conversation.is_active() || lines_said > self.order
        })
    }
}

struct HeldLine {
    turn: BotTurn,
    delivery: Delivery,
    since: Instant,
}

/// The lines that a bot has not answered yet, oldest first. Each method returns the deliveries to
/// acknowledge now.
#[derive(Default)]
pub(super) struct UnansweredLines(VecDeque<HeldLine>);

impl UnansweredLines {
    /// Holds a line, releasing the oldest one if there is no free slot.
    pub(super) fn hold(&mut self, turn: BotTurn, delivery: Delivery) -> Option<Delivery> {
        let since = Instant::now();
        self.0.push_back(HeldLine {
            turn,
            delivery,
            since,
        });
        if self.0.len() <= HELD_MAX {
            return None;
        }
        self.0.pop_front().map(|held| held.delivery)
    }

    /// Releases a line once the bot's answer to it is stored.
    pub(super) fn release_answered(
        &mut self,
        conversation: Uuid,
        message: Option<Uuid>,
    ) -> Option<Delivery> {
        let position = self.0.iter().position(|held| {
            held.turn.conversation.0 == conversation && held.turn.message == message
        })?;
        self.0.remove(position).map(|held| held.delivery)
    }

    /// Releases lines that were answered another way (over HTTP), no longer need an answer, or are too old.
    pub(super) async fn sweep(&mut self, store: &dyn ConversationStore) -> Vec<Delivery> {
        let mut released = Vec::new();
        for held in std::mem::take(&mut self.0) {
            if held.since.elapsed() > HOLD_TIME_MAX || held.turn.is_over(store).await {
                released.push(held.delivery);
            } else {
                self.0.push_back(held);
            }
        }
        released
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_ports::bus::{DeliveryToken, ForeignMessage};

    #[test]
    fn a_bot_that_never_answers_keeps_a_slot_for_the_next_line() {
        let mut lines = UnansweredLines::default();
        let given_up = (0..u64::from(PREFETCH) + 2).filter_map(|tag| {
            let turn = BotTurn {
                conversation: ConversationId(Uuid::from_u128(tag.into())),
                message: None,
                order: 0,
            };
            let delivery = Delivery {
                token: DeliveryToken {
                    epoch: 0,
                    tag,
                    lane: 0,
                },
                inbox: "lark".into(),
                content: Err(ForeignMessage {
                    headers: Vec::new(),
                    body: Vec::new().into(),
                    reason: String::new(),
                }),
                is_redelivered: false,
            };
            lines.hold(turn, delivery).map(|oldest| oldest.token.tag)
        });
        assert_eq!(given_up.collect::<Vec<_>>(), [0, 1, 2]);
    }
}
