//! Reads a world's conversations page by page.

use parlor_model::{Conversation, ConversationStatus};
use parlor_ports::PortResult;
use parlor_ports::page::Cursor;
use parlor_ports::store::{ConversationFilter, ConversationStore};
use parlor_world::World;

/// Maximum number of conversations read or closed at a time.
pub(super) const CONVERSATIONS_AT_ONCE: u32 = 200;

/// A world's conversations with one status, newest first.
pub(super) struct ConversationPages<'a> {
    store: &'a dyn ConversationStore,
    filter: ConversationFilter,
    after: Option<Cursor>,
    is_at_end: bool,
}

impl<'a> ConversationPages<'a> {
    pub(super) fn new(
        store: &'a dyn ConversationStore,
        world: &World,
        status: ConversationStatus,
    ) -> Self {
        let filter = ConversationFilter {
            world: Some(world.name.clone()),
            status: Some(status),
            ..ConversationFilter::default()
        };
        Self {
            store,
            filter,
            after: None,
            is_at_end: false,
        }
    }

    pub(super) async fn next(&mut self) -> PortResult<Option<Vec<Conversation>>> {
        if self.is_at_end {
            return Ok(None);
        }
        let store = self.store;
        let filter = &self.filter;
        let page = store
            .conversations(filter, self.after, CONVERSATIONS_AT_ONCE)
            .await?;
        self.after = page.next;
        self.is_at_end = page.next.is_none();
        Ok(Some(page.items))
    }
}
