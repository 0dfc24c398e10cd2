//! Finds the lines that carry a piece of information: first by its words, then by following gossip from those lines
//! in both directions.

use super::facts::TracedFacts;
use super::scenes::TracedScenes;
use chrono::{DateTime, Utc};
use parlor_engine::knowledge::{LineVenue, WitnessedLine, link_to_sources, put_in_order};
use parlor_model::text::words;
use parlor_model::{
    Conversation, ConversationId, ConversationKind, Message, MessageId, MessageKind, Name, Slug,
    TalkKind,
};
use parlor_ports::PortResult;
use parlor_ports::recall::{SearchRequest, Sort};
use parlor_ports::store::{ConversationFilter, MessageCursor, Store};
use parlor_talks::{TalkTracer, TracedTalk};
use parlor_world::World;
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// Maximum number of lines found.
const FOUND_MAX: usize = 5_000;
/// Maximum number of lines scanned in people's own talks, which are not indexed.
const PRIVATE_LINES_MAX: u32 = 200_000;
const PAGE_SIZE: u32 = 500;
/// Maximum number of batches indexed to catch up before searching.
const INDEXED_BATCHES_MAX: usize = 200;
/// How long to wait for lines that can't be indexed here yet, and how often to try.
const INDEX_WAIT_MAX: Duration = Duration::from_secs(5);
const INDEX_RETRY_AFTER: Duration = Duration::from_millis(25);

/// The state of one search.
pub(super) struct LineSearch<'a> {
    store: &'a dyn Store,
    world: &'a Slug,
    words: &'a [String],
    /// Keyed by talk as well as line, because people choose the ids of their own lines.
    found: HashMap<(ConversationId, MessageId), WitnessedLine>,
    /// Lines of the world whose gossip is still to be followed.
    unfollowed: Vec<Message>,
    conversations: HashMap<ConversationId, CachedConversation>,
    facts: TracedFacts<'a>,
    scenes: TracedScenes,
    private_lines_scanned: u32,
    is_complete: bool,
}

/// The data cached for each conversation.
struct CachedConversation {
    conversation: Conversation,
    audiences: HashMap<MessageId, Vec<Name>>,
    side_threads: Vec<Conversation>,
}

impl<'a> LineSearch<'a> {
    pub(super) fn new(store: &'a dyn Store, world: &'a Slug, words: &'a [String]) -> Self {
        Self {
            store,
            world,
            words,
            found: HashMap::new(),
            unfollowed: Vec::new(),
            conversations: HashMap::new(),
            facts: TracedFacts::default(),
            scenes: TracedScenes::default(),
            private_lines_scanned: 0,
            is_complete: true,
        }
    }

    pub(super) fn finish(self) -> FoundWitnesses {
        // Facts and scenes are sources that nobody said.
        let unspoken = [self.facts.lines, self.scenes.lines].concat();
        let has_unspoken_sources = !unspoken.is_empty();
        let mut lines: Vec<_> = self.found.into_values().chain(unspoken).collect();
        put_in_order(&mut lines);
        if has_unspoken_sources {
            link_to_sources(&mut lines);
        }

        let is_truncated = self.facts.is_truncated || self.scenes.is_truncated;
        FoundWitnesses {
            lines,
            is_complete: self.is_complete && !is_truncated,
        }
    }

    /// Searches the scenes of the world's travels.
    pub(super) async fn search_scenes(&mut self, file: Option<&World>) -> PortResult<()> {
        self.scenes =
            TracedScenes::find(self.store, self.world, file, |text| self.has_words(text)).await?;
        Ok(())
    }

    /// Searches the world's facts. Call this before searching people's talks, so that the lines
    /// which told these facts are found too.
    pub(super) async fn search_facts(
        &mut self,
        file: Option<&'a World>,
        with_secrets: bool,
    ) -> PortResult<()> {
        self.facts = TracedFacts::find(
            self.store,
            self.world,
            file,
            |text| self.has_words(text),
            with_secrets,
        )
        .await?;
        Ok(())
    }

    /// Indexes what was said up to `now`, and returns false if a limit was reached first. With
    /// PostgreSQL, this may have to wait for another process that is indexing, or for an older
    /// transaction that is still open.
    async fn catch_up_index(&self, now: DateTime<Utc>) -> PortResult<bool> {
        let began = Instant::now();
        let mut batches = 0;
        while batches < INDEXED_BATCHES_MAX {
            if self.store.index_words(PAGE_SIZE).await? > 0 {
                batches += 1;
                continue;
            }
            let unindexed_since = self.store.unindexed_since().await?;
            if unindexed_since.is_none_or(|since| since > now) {
                return Ok(true);
            }
            if began.elapsed() > INDEX_WAIT_MAX {
                break;
            }
            tokio::time::sleep(INDEX_RETRY_AFTER).await;
        }
        Ok(false)
    }

    /// Searches what the world's characters said to each other up to `now`.
    pub(super) async fn search_world(&mut self, now: DateTime<Utc>) -> PortResult<()> {
        self.is_complete = self.catch_up_index(now).await?;

        let request = SearchRequest {
            worlds: vec![self.world.clone()],
            words: self.words.to_vec(),
            sort: Sort::Newest,
        };
        let mut after = None;
        loop {
            let page = self.store.search(&request, after, PAGE_SIZE).await?;
            let world_hits = page
                .items
                .into_iter()
                .filter(|hit| hit.conversation.kind != ConversationKind::Group);
            self.unfollowed.extend(world_hits.map(|hit| hit.message));
            self.follow_gossip().await?;
            after = page.next;
            if after.is_none() || !self.check_capacity() {
                return Ok(());
            }
        }
    }

    /// Searches what people's companions said to each other.
    pub(super) async fn search_companions(&mut self) -> PortResult<()> {
        let mut after = None;
        while self.may_keep_scanning() {
            let mut page = self
                .store
                .world_messages(self.world, after, PAGE_SIZE)
                .await?;
            self.private_lines_scanned += PAGE_SIZE;
            page.items.retain(|message| self.has_words(&message.text));
            self.unfollowed.extend(page.items);
            self.follow_gossip().await?;
            after = page.next;
            if after.is_none() {
                break;
            }
        }
        Ok(())
    }

    /// Adds the queued lines, the lines they pass on, and the gossip that passes them on.
    async fn follow_gossip(&mut self) -> PortResult<()> {
        while let Some(message) = self.unfollowed.pop() {
            let key = (message.conversation_id, message.id);
            if self.found.contains_key(&key) || !self.check_capacity() {
                continue;
            }

            self.cache_conversation(message.conversation_id).await?;
            let Some(cached) = self.conversations.get(&message.conversation_id) else {
                continue;
            };

            // Find the gossip that passes this line on. It is the first line of a side thread.
            let is_line = message.kind == MessageKind::Line;
            // A side thread continues its parent's exchange count from the line that it passes on.
            let exchange = cached.conversation.inherited_exchanges + message.order;
            let mut retellings = Vec::new();
            for thread in &cached.side_threads {
                if is_line && thread.inherited_exchanges == exchange {
                    retellings.extend(self.line_at(thread.id, 1).await?);
                }
            }
            // Only the first line of a side thread passes on another line.
            let cause = if is_line && message.order == 1 {
                self.cause_of(&cached.conversation).await?
            } else {
                None
            };

            let audience = cached.audiences.get(&message.id).cloned();
            let line = WitnessedLine {
                id: message.id,
                conversation: message.conversation_id,
                talk: LineVenue::World,
                order: message.order,
                from: message.from,
                audience: audience.unwrap_or(message.to),
                text: message.text,
                at: message.created_at,
                passes_on: cause.as_ref().map(|cause| cause.id),
            };
            self.found.insert(key, line);
            self.unfollowed.extend(retellings.into_iter().chain(cause));
        }
        Ok(())
    }

    /// The line that a side thread's first line passes on.
    async fn cause_of(&self, thread: &Conversation) -> PortResult<Option<Message>> {
        let Some(parent_id) = thread.parent_id else {
            return Ok(None);
        };
        let Some(parent) = self.store.conversation(parent_id).await? else {
            return Ok(None);
        };
        let order = thread
            .inherited_exchanges
            .saturating_sub(parent.inherited_exchanges);
        self.line_at(parent.id, order).await
    }

    async fn line_at(
        &self,
        conversation: ConversationId,
        order: u32,
    ) -> PortResult<Option<Message>> {
        // Asides may come before the line.
        const ASIDES_MAX: u32 = 16;
        let after = MessageCursor::Order(order.saturating_sub(1));
        let page = self.store.messages(conversation, after, ASIDES_MAX).await?;
        Ok(page
            .items
            .into_iter()
            .find(|message| message.kind == MessageKind::Line && message.order == order))
    }

    /// Reads a conversation into the cache, unless it is there already or does not exist.
    async fn cache_conversation(&mut self, id: ConversationId) -> PortResult<()> {
        if self.conversations.contains_key(&id) {
            return Ok(());
        }
        let Some(conversation) = self.store.conversation(id).await? else {
            return Ok(());
        };

        let filter = ConversationFilter {
            parent: Some(id),
            ..ConversationFilter::default()
        };
        let store = self.store;
        let mut side_threads = Vec::new();
        let mut after = None;
        loop {
            let page = store.conversations(&filter, after, PAGE_SIZE).await?;
            side_threads.extend(page.items);
            after = page.next;
            if after.is_none() {
                break;
            }
        }

        let cached = CachedConversation {
            conversation,
            audiences: store.audiences(id).await?,
            side_threads,
        };
        self.conversations.insert(id, cached);
        Ok(())
    }

    /// Searches people's sessions and rooms. `file` supplies the characters' names.
    pub(super) async fn search_private_talks(&mut self, file: Option<&World>) -> PortResult<()> {
        let talks = self
            .store
            .private_talks(self.world, PRIVATE_LINES_MAX)
            .await?;
        for id in talks {
            if !self.may_keep_scanning() {
                break;
            }
            let tracer = TalkTracer {
                store: self.store,
                world: file,
                lines_max: PRIVATE_LINES_MAX,
                is_wanted: &|line| {
                    self.has_words(&line.text) || self.facts.is_told_in(&line.changes.plot)
                },
            };
            if let Some(talk) = tracer.trace(id).await? {
                self.add_talk(id, talk);
            }
        }
        Ok(())
    }

    fn add_talk(&mut self, id: ConversationId, talk: TracedTalk) {
        self.private_lines_scanned = self.private_lines_scanned.saturating_add(talk.length);
        for traced in talk.lines {
            let line = WitnessedLine {
                id: traced.line.id,
                conversation: id,
                talk: match talk.kind {
                    TalkKind::Chat => LineVenue::Session,
                    TalkKind::Room => LineVenue::Room,
                },
                order: traced.line.order,
                from: traced.from,
                audience: traced.audience,
                text: traced.line.text,
                at: traced.line.at,
                passes_on: traced.line.passes_on,
            };
            self.facts.add_gossip(&line, &traced.line.changes.plot);
            self.found.insert((id, line.id), line);
        }
    }

    fn has_words(&self, text: &str) -> bool {
        let in_text = words::words(text);
        self.words
            .iter()
            .all(|wanted| in_text.iter().any(|word| word.text == *wanted))
    }

    /// Returns false, and marks the result incomplete, once the limit on found lines is reached.
    fn check_capacity(&mut self) -> bool {
        let has_capacity = self.found.len() < FOUND_MAX;
        self.is_complete &= has_capacity;
        has_capacity
    }

    /// Like `check_capacity`, but also checks the limit on scanning people's lines.
    fn may_keep_scanning(&mut self) -> bool {
        let is_below_limit = self.private_lines_scanned < PRIVATE_LINES_MAX;
        self.is_complete &= is_below_limit;
        self.check_capacity() && is_below_limit
    }
}

pub(super) struct FoundWitnesses {
    /// In the order in which they were said.
    pub(super) lines: Vec<WitnessedLine>,
    /// False if the search has stopped at one of its limits.
    pub(super) is_complete: bool,
}
