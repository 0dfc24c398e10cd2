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

impl HeldThread {
    fn is_closed(&self) -> bool {
        self.happenings
            .iter()
            .any(|happening| matches!(happening, Happening::Closed(_)))
    }
}

impl Followed {
    fn has(&self, id: ConversationId) -> bool {
        self.id == id || self.threads.iter().any(|thread| thread.id == id)
    }

    fn hold(&mut self, id: ConversationId, happening: Happening) {
        match self.threads.iter_mut().find(|thread| thread.id == id) {
            Some(thread) => thread.happenings.push(happening),
            None => self.threads.push(HeldThread {
                id,
                happenings: vec![happening],
            }),
        }
    }

    /// Whether the held threads are to be printed now: everything has ended, or too much is held.
    fn is_due(&self) -> bool {
        let held: usize = self
            .threads
            .iter()
            .map(|thread| thread.happenings.len())
            .sum();
        held > HELD_MAX || (self.is_closed && self.threads.iter().all(HeldThread::is_closed))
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
    pub fn add(&mut self, happening: Happening) -> Vec<Happening> {
        let (id, parent) = match &happening {
            Happening::Opened(conversation) | Happening::Closed(conversation) => {
                (conversation.id, conversation.parent_id)
            }
            Happening::Message(message) => (message.conversation_id, message.parent_id),
            _ => return vec![happening],
        };

        // A happening that belongs to no followed conversation is printed at once. A duet is followed from its opening.
        let position = self
            .0
            .iter()
            .position(|followed| followed.has(parent.unwrap_or(id)));
        let Some(index) = position else {
            let opens_duet = matches!(
                &happening,
                Happening::Opened(conversation) if conversation.kind == ConversationKind::Duet
            );
            if opens_duet && self.0.len() < FOLLOWED_MAX {
                self.0.push(Followed {
                    id,
                    is_closed: false,
                    threads: Vec::new(),
                });
            }
            return vec![happening];
        };

        // Gossip is held back, while the followed conversation's own happenings are printed at once.
        let mut due = Vec::new();
        let followed = &mut self.0[index];
        if parent.is_some() {
            followed.hold(id, happening);
        } else {
            followed.is_closed |= matches!(happening, Happening::Closed(_));
            due.push(happening);
        }
        if followed.is_due() {
            due.extend(self.0.remove(index).into_happenings());
        }
        due
    }

    /// Returns all that is still held back, for the end of the transcript.
    pub fn take_held(&mut self) -> Vec<Happening> {
        self.0
            .drain(..)
            .flat_map(Followed::into_happenings)
            .collect()
    }
}
