//! Read queries on the ephemeral store.

use super::conversations::{EphemeralConversation, SharedLine};
use super::log::{LogEntry, LogEvent};
use super::{EphemeralState, EphemeralStore, WorldId};
use chrono::{DateTime, Utc};
use foldhash::{HashMap, HashMapExt};
use parlor_model::conversations::pace::Pace;
use parlor_model::{
    Conversation, ConversationId, ConversationKind, Message, MessageId, Name, Slug,
};
use parlor_ports::inspect::{
    AnswerTiming, COUNTED_MAX, InspectionResult, NEWEST_SEARCHED, StoreCounts,
};
use parlor_ports::page::{Cursor, Page};
use parlor_ports::recall::RECENT_LINES_SEARCHED;
use parlor_ports::store::{
    CONVERSATIONS_SEARCHED, Change, ConversationFilter, Happening, MessageCursor, SceneRecord,
    SceneRequest,
};
use std::sync::Arc;

impl EphemeralStore {
    pub fn scenes(&self, requests: &[SceneRequest]) -> Vec<Option<SceneRecord>> {
        let state = self.state.lock();
        requests
            .iter()
            .map(|request| state.scene(request))
            .collect()
    }

    pub fn conversation(&self, id: ConversationId) -> Option<Conversation> {
        let state = self.state.lock();
        state
            .conversations
            .get(id)
            .map(|entry| (*entry.conversation).clone())
    }

    /// A page of the conversations that match `filter`, newest first. It may be short although more follow.
    pub fn conversations(
        &self,
        filter: &ConversationFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> Page<Conversation> {
        let state = self.state.lock();
        let limit = limit as usize;
        let mut page = Page::empty();
        let mut last_scanned = 0;
        // Only a search by participant has to scan far, so only that is capped.
        let scan_limit = filter
            .participant
            .is_some()
            .then_some(CONVERSATIONS_SEARCHED as usize);

        let newest_first = state.conversations.before(position(after)).rev();
        for (scanned_count, entry) in newest_first.enumerate() {
            let is_full = page.items.len() == limit;
            let is_match = matches_filter(&entry.conversation, filter);
            // The list goes on if the scan is cut short, or if a match doesn't fit on the page.
            if Some(scanned_count) == scan_limit || (is_full && is_match) {
                page.next = (limit > 0).then_some(cursor(last_scanned));
                break;
            }
            last_scanned = entry.seq;
            if is_match {
                page.items.push((*entry.conversation).clone());
            }
        }
        page
    }

    pub fn messages(
        &self,
        conversation: ConversationId,
        after: MessageCursor,
        limit: u32,
    ) -> Page<Message> {
        let state = self.state.lock();
        let Some(entry) = state.conversations.get(conversation) else {
            return Page::empty();
        };
        let start = entry.position(after);
        page(entry.latest_lines().filter(|line| line.seq > start), limit)
    }

    pub fn world_messages(&self, world: &Slug, after: Option<Cursor>, limit: u32) -> Page<Message> {
        let state = self.state.lock();
        page(state.recent_lines(world, position(after)), limit)
    }

    /// See [`parlor_ports::recall::Recall::witnessed`].
    pub fn witnessed(&self, world: &Slug, name: &str, limit: u32) -> Vec<Message> {
        let state = self.state.lock();
        state
            .recent_lines(world, u64::MAX)
            .take(RECENT_LINES_SEARCHED as usize)
            .filter(|line| line.audience.iter().any(|listener| listener == name))
            .take(limit as usize)
            .map(|line| (*line.message).clone())
            .collect()
    }

    pub fn changes(&self, after: Cursor, limit: u32) -> Vec<Change> {
        let state = self.state.lock();
        state
            .log
            .after(u64::try_from(after.major).unwrap_or(0))
            .take(limit as usize)
            .map(|entry| state.change_of(entry))
            .collect()
    }

    pub fn latest_change(&self) -> Cursor {
        cursor(self.state.lock().log.latest())
    }

    pub fn is_paused(&self, world: &Slug) -> bool {
        let state = self.state.lock();
        state
            .worlds
            .iter()
            .any(|settings| settings.name == *world && settings.is_paused)
    }

    pub fn pace(&self, world: &Slug) -> Option<Pace> {
        let state = self.state.lock();
        state
            .worlds
            .iter()
            .find(|settings| settings.name == *world)?
            .pace
    }

    /// See [`parlor_ports::directory::BotActivity::busy`].
    pub fn busy(&self, world: &Slug) -> HashMap<Name, u32> {
        let state = self.state.lock();
        let mut busy = HashMap::new();
        for entry in state.active_conversations(world) {
            for name in &entry.conversation.participants {
                // Unlike `entry`, this clones a name only when it is new.
                if let Some(count) = busy.get_mut(name) {
                    *count += 1;
                } else {
                    busy.insert(name.clone(), 1);
                }
            }
        }
        busy
    }

    /// See [`parlor_ports::directory::BotActivity::silent`].
    pub fn silent(&self, world: &Slug, before: DateTime<Utc>, limit: u32) -> Vec<ConversationId> {
        let state = self.state.lock();
        state
            .active_conversations(world)
            .filter(|entry| {
                let latest = entry.lines.back();
                entry.conversation.created_at < before
                    && latest.is_none_or(|line| line.message.created_at < before)
            })
            .map(|entry| entry.conversation.id)
            .take(limit as usize)
            .collect()
    }

    /// See [`parlor_ports::inspect::Inspection::inspect`].
    pub fn inspect(
        &self,
        id: MessageId,
        within: Option<ConversationId>,
    ) -> Option<InspectionResult> {
        let state = self.state.lock();
        let line = match within {
            Some(within) => state
                .conversations
                .get(within)?
                .latest_lines()
                .find(|line| line.message.id == id),
            None => state
                .log
                .before(u64::MAX)
                .rev()
                .filter_map(LogEntry::as_line)
                .take(NEWEST_SEARCHED as usize)
                .find(|line| line.message.id == id),
        }?;
        let next = state
            .conversations
            .get(line.message.conversation_id)
            .and_then(|entry| entry.answer_to(line.seq));
        Some(InspectionResult {
            message: (*line.message).clone(),
            audience: line.audience.to_vec(),
            latency: line.latency,
            next: next.map(|answer| AnswerTiming {
                created_at: answer.message.created_at,
                latency: answer.latency,
            }),
        })
    }

    /// See [`parlor_ports::inspect::Inspection::tally`].
    pub fn tally(&self, worlds: &[Slug]) -> StoreCounts {
        let state = self.state.lock();
        let mut tally = StoreCounts::default();

        for entry in state.conversations.all() {
            let conversation = &entry.conversation;
            if conversation.kind == ConversationKind::Feed || !worlds.contains(&conversation.world)
            {
                continue;
            }

            tally.active += u32::from(conversation.is_active());
            tally.conversations += 1;
            if tally.conversations == COUNTED_MAX {
                break;
            }
        }
        tally
    }
}

impl EphemeralState {
    fn scene(&self, request: &SceneRequest) -> Option<SceneRecord> {
        let entry = self.conversations.get(request.conversation)?;
        let settings = &self.worlds[entry.world];
        let lines = &entry.lines;
        let message_index = request
            .message
            .and_then(|id| lines.iter().rposition(|line| line.message.id == id));
        // The memory ends at the requested message, or at the newest one if that is not found.
        let memory_end = message_index.map_or(lines.len(), |position| position + 1);

        let mut memory: Vec<_> = lines
            .range(..memory_end)
            .rev()
            .filter(|line| line.audience.contains(&request.viewer))
            .take(request.window as usize)
            .map(|line| Arc::clone(&line.message))
            .collect();
        memory.reverse();

        Some(SceneRecord {
            conversation: Arc::clone(&entry.conversation),
            message: message_index.map(|position| Arc::clone(&lines[position].message)),
            memory,
            recalled: Vec::new(),
            is_paused: settings.is_paused,
            pace: settings.pace,
        })
    }

    /// Active conversations, excluding feeds: a feed keeps nobody busy and never counts as silent.
    fn active_conversations(&self, world: &Slug) -> impl Iterator<Item = &EphemeralConversation> {
        let world = self.find_world(world);
        self.conversations.all().filter(move |entry| {
            let conversation = &entry.conversation;
            Some(entry.world) == world
                && conversation.is_active()
                && conversation.kind != ConversationKind::Feed
        })
    }

    /// A world's lines before this position, newest first.
    fn recent_lines(&self, world: &Slug, before: u64) -> impl Iterator<Item = &SharedLine> {
        let world: Option<WorldId> = self.find_world(world);
        self.log
            .before(before)
            .rev()
            .filter(move |entry| Some(entry.world) == world)
            .filter_map(LogEntry::as_line)
    }

    fn change_of(&self, entry: &LogEntry) -> Change {
        Change {
            cursor: cursor(entry.seq),
            world: self.worlds[entry.world].name.clone(),
            happening: match &entry.what {
                LogEvent::Said(line) => Happening::Message((*line.message).clone()),
                LogEvent::Other(happening) => (**happening).clone(),
            },
        }
    }
}

impl EphemeralConversation {
    /// The position to continue after.
    fn position(&self, after: MessageCursor) -> u64 {
        match after {
            MessageCursor::Start | MessageCursor::Order(0) => 0,
            MessageCursor::Cursor(cursor) => u64::try_from(cursor.major).unwrap_or(0),
            MessageCursor::Order(order) => self.latest_position(|message| {
                message.kind != parlor_model::MessageKind::Aside && message.order <= order
            }),
            MessageCursor::Message(id) => self.latest_position(|message| message.id == id),
        }
    }

    /// The position of the latest message that is wanted, or 0, which is the start, if there is none.
    fn latest_position(&self, is_wanted: impl Fn(&Message) -> bool) -> u64 {
        self.lines
            .iter()
            .rev()
            .find(|line| is_wanted(&line.message))
            .map_or(0, |line| line.seq)
    }
}

impl LogEntry {
    fn as_line(&self) -> Option<&SharedLine> {
        match &self.what {
            LogEvent::Said(line) => Some(line),
            LogEvent::Other(_) => None,
        }
    }
}

fn matches_filter(conversation: &Conversation, filter: &ConversationFilter) -> bool {
    let world = filter.world.as_ref();
    let among = filter.worlds.as_ref();
    let status = filter.status;
    let parent = filter.parent;
    let participant = filter.participant.as_ref();
    world.is_none_or(|world| *world == conversation.world)
        && status.is_none_or(|status| status == conversation.status)
        && filter.kind.is_none_or(|kind| kind == conversation.kind)
        && parent.is_none_or(|parent| Some(parent) == conversation.parent_id)
        && among.is_none_or(|among| among.contains(&conversation.world))
        && participant.is_none_or(|name| conversation.has_participant(name))
}

fn page<'a>(lines: impl Iterator<Item = &'a SharedLine>, limit: u32) -> Page<Message> {
    let with_cursors = lines
        .take((limit as usize).saturating_add(1))
        .map(|line| (cursor(line.seq), (*line.message).clone()));
    Page::of_items(with_cursors.collect(), limit)
}

pub(crate) fn cursor(seq: u64) -> Cursor {
    Cursor {
        major: i64::try_from(seq).unwrap_or(i64::MAX),
        minor: 0,
    }
}

/// The start position of a newest-first list; without a cursor, the very end.
pub(crate) fn position(after: Option<Cursor>) -> u64 {
    after.map_or(u64::MAX, |cursor| u64::try_from(cursor.major).unwrap_or(0))
}
