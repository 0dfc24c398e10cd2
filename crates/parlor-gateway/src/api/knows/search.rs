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
    talks: HashMap<ConversationId, KnownConversation>,
    facts: TracedFacts<'a>,
    scenes: TracedScenes,
    private_lines: u32,
    is_complete: bool,
}

/// The data cached for each conversation.
struct KnownConversation {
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
            talks: HashMap::new(),
            facts: TracedFacts::default(),
            scenes: TracedScenes::default(),
            private_lines: 0,
            is_complete: true,
        }
    }

    pub(super) fn finish(self) -> FoundWitnesses {
        let unspoken = [self.facts.lines, self.scenes.lines].concat();
        let has_unspoken_sources = !unspoken.is_empty();
        let mut lines: Vec<_> = self.found.into_values().chain(unspoken).collect();
        put_in_order(&mut lines);
        if has_unspoken_sources {
            link_to_sources(&mut lines);
        }

        let is_cut = self.facts.is_cut || self.scenes.is_cut;
        FoundWitnesses {
            lines,
            is_complete: self.is_complete && !is_cut,
        }
    }

    /// Searches the scenes of the world's travels.
    pub(super) async fn among_scenes(&mut self, file: Option<&World>) -> PortResult<()> {
        self.scenes =
            TracedScenes::find(self.store, self.world, file, |text| self.has_words(text)).await?;
        Ok(())
    }

    /// Searches the world's facts. Call this before searching people's talks, so that the lines
    /// which told these facts are found too.
    pub(super) async fn among_facts(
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
    async fn catch_up(&self, now: DateTime<Utc>) -> PortResult<bool> {
        let began = Instant::now();
        let mut batches = 0;
        while batches < INDEXED_BATCHES_MAX {
            if self.store.index_words(PAGE_SIZE).await? > 0 {
                batches += 1;
                continue;
            }
            let unindexed = self.store.unindexed_since().await?;
            if unindexed.is_none_or(|since| since > now) {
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
    pub(super) async fn in_world(&mut self, now: DateTime<Utc>) -> PortResult<()> {
        self.is_complete = self.catch_up(now).await?;

        let request = SearchRequest {
            worlds: vec![self.world.clone()],
            words: self.words.to_vec(),
            sort: Sort::Newest,
        };
        let mut after = None;
        loop {
            let page = self.store.search(&request, after, PAGE_SIZE).await?;
            let of_world = page
                .items
                .into_iter()
                .filter(|found| found.conversation.kind != ConversationKind::Group);
            self.unfollowed.extend(of_world.map(|found| found.message));
            self.follow().await?;
            after = page.next;
            if after.is_none() || !self.has_capacity() {
                return Ok(());
            }
        }
    }

    /// Searches what people's companions said to each other.
    pub(super) async fn among_companions(&mut self) -> PortResult<()> {
        let mut after = None;
        while self.may_keep_scanning() {
            let mut page = self
                .store
                .world_messages(self.world, after, PAGE_SIZE)
                .await?;
            self.private_lines += PAGE_SIZE;
            page.items.retain(|message| self.has_words(&message.text));
            self.unfollowed.extend(page.items);
            self.follow().await?;
            after = page.next;
            if after.is_none() {
                break;
            }
        }
        Ok(())
    }

    /// Adds the queued lines, the lines they pass on, and the gossip that passes them on.
    async fn follow(&mut self) -> PortResult<()> {
        while let Some(message) = self.unfollowed.pop() {
            let key = (message.conversation_id, message.id);
            if self.found.contains_key(&key) || !self.has_capacity() {
                continue;
            }

            self.read_conversation(message.conversation_id).await?;
            let Some(talk) = self.talks.get(&message.conversation_id) else {
                continue;
            };

            let is_line = message.kind == MessageKind::Line;
            // A side thread continues its parent's exchange count from the line that it passes on.
            let exchange = talk.conversation.carried + message.order;
            let mut linked = Vec::new();
            for thread in &talk.side_threads {
                if is_line && thread.carried == exchange {
                    linked.extend(self.line(thread.id, 1).await?);
                }
            }
            let cause = if is_line && message.order == 1 {
                self.cause_of(&talk.conversation).await?
            } else {
                None
            };

            let audience = talk.audiences.get(&message.id).cloned();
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
            self.unfollowed.extend(linked.into_iter().chain(cause));
        }
        Ok(())
    }

    /// The line that a side thread's first line passes on.
    async fn cause_of(&self, thread: &Conversation) -> PortResult<Option<Message>> {
        let Some(parent) = thread.parent_id else {
            return Ok(None);
        };
        let Some(parent) = self.store.conversation(parent).await? else {
            return Ok(None);
        };
        let order = thread.carried.saturating_sub(parent.carried);
        self.line(parent.id, order).await
    }

    async fn line(&self, conversation: ConversationId, order: u32) -> PortResult<Option<Message>> {
        // Asides may come before the line.
        const ASIDES_MAX: u32 = 16;
        let after = MessageCursor::Order(order.saturating_sub(1));
        let page = self.store.messages(conversation, after, ASIDES_MAX).await?;
        Ok(page
            .items
            .into_iter()
            .find(|message| message.kind == MessageKind::Line && message.order == order))
    }

    async fn read_conversation(&mut self, id: ConversationId) -> PortResult<()> {
        if self.talks.contains_key(&id) {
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

        let known = KnownConversation {
            conversation,
            audiences: store.audiences(id).await?,
            side_threads,
        };
        self.talks.insert(id, known);
        Ok(())
    }

    /// Searches people's sessions and rooms. `file` supplies the characters' names.
    pub(super) async fn among_people(&mut self, file: Option<&World>) -> PortResult<()> {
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
        self.private_lines = self.private_lines.saturating_add(talk.length);
        for named in talk.lines {
            let line = WitnessedLine {
                id: named.line.id,
                conversation: id,
                talk: match talk.kind {
                    TalkKind::Chat => LineVenue::Session,
                    TalkKind::Room => LineVenue::Room,
                },
                order: named.line.order,
                from: named.from,
                audience: named.audience,
                text: named.line.text,
                at: named.line.at,
                passes_on: named.line.passes_on,
            };
            self.facts.add_gossip(&line, &named.line.changes.plot);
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
    fn has_capacity(&mut self) -> bool {
        let has_capacity = self.found.len() < FOUND_MAX;
        self.is_complete &= has_capacity;
        has_capacity
    }

    /// Like `has_capacity`, but also checks the limit on scanning people's lines.
    fn may_keep_scanning(&mut self) -> bool {
        let is_below_limit = self.private_lines < PRIVATE_LINES_MAX;
        self.is_complete &= is_below_limit;
        self.has_capacity() && is_below_limit
    }
}

pub(super) struct FoundWitnesses {
    /// In the order in which they were said.
    pub(super) lines: Vec<WitnessedLine>,
    /// False if the search has stopped at one of its limits.
    pub(super) is_complete: bool,
}
