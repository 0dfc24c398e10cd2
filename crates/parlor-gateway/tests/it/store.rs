//! The store of a [`House`]: SQLite, behind a wrapper that fails while the house is away.

use crate::house::{House, message, noon, slug};
use parlor_model::{Conversation, ConversationId, Effects, EventId, Guard, Message, NewMessage};
use parlor_ports::page::Cursor;
use parlor_ports::store::{Changes, CommitOutcome, StepStore, Store, StoreAdmin};
use parlor_ports::{Delegate, PortResult};
use parlor_store_sqlite::SqliteStore;
use std::sync::Arc;
use std::sync::atomic::Ordering;

impl Store for House {}

impl<Port: ?Sized> Delegate<Port> for House {
    type To = SqliteStore;

    fn delegate(&self) -> &SqliteStore {
        &self.store
    }

    fn admit(&self, method: &'static str) -> PortResult<()> {
        if method == "changes" {
            self.log_reads.fetch_add(1, Ordering::SeqCst);
        }
        self.check_available()
    }
}

/// The result of a call to the store, which has a thread of its own. Lets fixtures be plain functions.
pub(crate) fn wait<T>(call: impl Future<Output = PortResult<T>>) -> T {
    futures::executor::block_on(tokio::task::unconstrained(call)).unwrap()
}

/// A message that only Ross and Rachel hear.
pub(crate) fn in_private(message: Message) -> NewMessage {
    NewMessage {
        message: Arc::new(message),
        audience: vec!["Ross".into(), "Rachel".into()].into(),
        latency: None,
    }
}

/// These write as workers do, also while the house is away.
impl House {
    /// How often the log of changes was read.
    pub(crate) fn reads(&self) -> u64 {
        self.log_reads.load(Ordering::SeqCst)
    }

    pub(crate) fn open(&self, conversation: Conversation) {
        let event = EventId(conversation.id.0);
        self.apply(&[Effects {
            guard: Guard::Open,
            opened: vec![conversation],
            ..Effects::none(event)
        }]);
    }

    pub(crate) fn say(&self, conversation: ConversationId, order: u32) -> Cursor {
        self.say_all([in_private(message(conversation, order))]);
        wait(self.store.latest_change())
    }

    pub(crate) fn say_all(&self, lines: impl IntoIterator<Item = NewMessage>) {
        let step = |line: NewMessage| {
            let event = EventId(line.message.id.0);
            let guard = Guard::Advance {
                conversation: line.message.conversation_id,
                exchanges: line.message.order - 1,
                close_at: None,
            };
            Effects {
                guard,
                messages: vec![line],
                ..Effects::none(event)
            }
        };
        self.apply(&lines.into_iter().map(step).collect::<Vec<_>>());
    }

    pub(crate) fn pause(&self, world: &str, paused: bool) {
        wait(self.store.set_paused(&slug(world), paused, noon()));
    }

    pub(crate) fn apply(&self, steps: &[Effects]) {
        assert!(!wait(self.store.commit(steps)).contains(&CommitOutcome::Stale));
    }
}
