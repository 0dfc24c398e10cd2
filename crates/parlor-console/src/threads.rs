//! Puts a transcript into an order that is easy to read. Gossip goes on at the same time as the conversation that it comes
//! from, so it is held back until that has ended, and then each thread is printed in one piece.

use parlor_model::{ConversationId, ConversationKind};
use parlor_ports::store::Happening;

/// If more happenings than this are held for one conversation, it may never end. Its threads are then printed as they come.
const HELD_MAX: usize = 200;
/// How many conversations are followed at once.
const FOLLOWED_MAX: usize = 64;

/// A conversation, and the threads of gossip that have come from it.
struct Followed {
    id: ConversationId,
    is_closed: bool,
    /// In the order in which they began.
    threads: Vec<HeldThread>,
}

struct HeldThread {
    id: ConversationId,
    happenings: Vec<Happening>,
}

impl Followed {
    fn has(&self, id: ConversationId) -> bool {
        self.id == id || self.threads.iter().any(|thread| thread.id == id)
    }

    fn hold(&mut self, id: ConversationId, what: Happening) {
        match self.threads.iter_mut().find(|thread| thread.id == id) {
            Some(thread) => thread.happenings.push(what),
            None => self.threads.push(HeldThread {
                id,
                happenings: vec![what],
            }),
        }
    }

    fn is_due(&self) -> bool {
        let held: usize = self
            .threads
            .iter()
            .map(|thread| thread.happenings.len())
            .sum();
        held > HELD_MAX
            || (self.is_closed
                && self.threads.iter().all(|thread| {
                    thread
                        .happenings
                        .iter()
                        .any(|what| matches!(what, Happening::Closed(_)))
                }))
    }

    fn into_happenings(self) -> impl Iterator<Item = Happening> {
        self.threads
            .into_iter()
            .flat_map(|thread| thread.happenings)
    }
}

/// Reorders what happens for a reader.
#[derive(Default)]
pub struct ThreadOrder(Vec<Followed>);

impl ThreadOrder {
    /// Takes the next happening, and returns those that are to be printed now.
    pub fn add(&mut self, what: Happening) -> Vec<Happening> {
        let (id, parent) = match &what {
            Happening::Opened(it) | Happening::Closed(it) => (it.id, it.parent_id),
            Happening::Message(message) => (message.conversation_id, message.parent_id),
            _ => return vec![what],
        };

        let followed = self.0.iter().position(|it| it.has(parent.unwrap_or(id)));
        let Some(at) = followed else {
            let begins =
                matches!(&what, Happening::Opened(it) if it.kind == ConversationKind::Duet);
            if begins && self.0.len() < FOLLOWED_MAX {
                self.0.push(Followed {
                    id,
                    is_closed: false,
                    threads: Vec::new(),
                });
            }
            return vec![what];
        };

        let mut due = Vec::new();
        if parent.is_some() {
            self.0[at].hold(id, what);
        } else {
            self.0[at].is_closed |= matches!(what, Happening::Closed(_));
            due.push(what);
        }
        if self.0[at].is_due() {
            due.extend(self.0.remove(at).into_happenings());
        }
        due
    }

    /// Returns all that is still held back, for the end of the transcript.
    pub fn rest(&mut self) -> Vec<Happening> {
        self.0
            .drain(..)
            .flat_map(Followed::into_happenings)
            .collect()
    }
}
