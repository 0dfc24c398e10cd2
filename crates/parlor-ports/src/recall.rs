//! The port to what was said long ago: lines found by their words.
//!
//! Words are indexed off the hot path: [`Recall::index_words`] processes new commits in bounded batches, and its
//! caller may die at any moment. Lines that are not indexed yet are recent, and mostly in the memory window anyway.
//!
//! Lines recalled in a scene ([`SceneRequest::recall`]) are found in the same index; see
//! [`crate::store::StepStore::scenes`].

use crate::error::PortResult;
use crate::page::{Cursor, Page};
use crate::scene::{SceneRecord, SceneRequest};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::conversations::recall::{QueryWord, Reminder, Scale, Volume};
use parlor_model::{Conversation, Message, Name, Slug};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Sort {
    #[default]
    Newest,
    /// Best first, among the newest [`BEST_OF`].
    Best,
}

/// How many of the newest matches [`Sort::Best`] ranks.
pub const BEST_OF: u32 = 400;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SearchRequest {
    pub worlds: Vec<Slug>,
    /// Lines must contain all of these words, as returned by [`parlor_model::text::words::query`].
    pub words: Vec<String>,
    pub sort: Sort,
}

/// A line that was found.
#[derive(Debug, Clone, PartialEq)]
pub struct SearchResult {
    pub message: Message,
    pub conversation: Conversation,
}

/// The lines that a store found, newest first, each with its position in the store's order.
pub type Hits = Vec<(i64, Message)>;

/// A page of up to `limit` of the newest `hits`. `floor` is the lowest position that was searched, or 0 if the
/// search reached the end.
pub fn newest_page(mut hits: Hits, floor: i64, limit: u32) -> Page<Message> {
    let page_size = usize::try_from(limit).unwrap_or(usize::MAX);
    let next = if hits.len() > page_size {
        hits.truncate(page_size);
        hits.last().map(|(position, _)| *position)
    } else {
        Some(floor).filter(|floor| *floor > 0)
    };
    Page {
        items: hits.into_iter().map(|(_, message)| message).collect(),
        next: next.map(|minor| Cursor { major: 0, minor }),
    }
}

/// A page of the best `hits`, which must be the same for every page: those before position `end`. The cursor holds
/// the number of lines shown and `end`, so that new lines do not shift the pages.
pub fn best_page(
    hits: Hits,
    (query_words, volume): (&[QueryWord], Volume),
    after: Option<Cursor>,
    end: i64,
    limit: u32,
) -> Page<Message> {
    let latest = hits.first().map(|(_, message)| message.created_at);
    let scale = Scale::new(query_words, volume, latest.unwrap_or_default());
    let mut ranked: Vec<_> = hits
        .into_iter()
        .map(|(position, message)| (scale.score(&message), position, message))
        .collect();
    ranked.sort_by(|(score_a, position_a, _), (score_b, position_b, _)| {
        score_b.total_cmp(score_a).then(position_b.cmp(position_a))
    });

    let page_start = usize::try_from(after.map_or(0, |cursor| cursor.major)).unwrap_or(usize::MAX);
    let page_end = page_start.saturating_add(usize::try_from(limit).unwrap_or(usize::MAX));
    let next = (ranked.len() > page_end).then(|| Cursor {
        major: i64::try_from(page_end).unwrap_or(i64::MAX),
        minor: end,
    });

    let items = ranked.into_iter().take(page_end).skip(page_start);
    Page {
        items: items.map(|(_, _, message)| message).collect(),
        next,
    }
}

/// Finds lines by their words.
#[async_trait]
#[delegable]
pub trait Recall: Send + Sync {
    /// Indexes up to `limit` unindexed messages in commit order, and records its progress in the same transaction.
    /// Returns how many; 0 if there are none or another process is indexing. No message is ever indexed twice or
    /// skipped, whoever calls, however often, and whenever a caller dies.
    async fn index_words(&self, limit: u32) -> PortResult<u32>;

    /// When the oldest message that is not indexed yet was said; `None` when all are.
    async fn unindexed_since(&self) -> PortResult<Option<DateTime<Utc>>>;

    /// Lines that contain all the queried words. A page may hold fewer than `limit` and still have a next one,
    /// because a search for common words scans a bounded number of lines at a time. With no words or no worlds,
    /// nothing is found.
    async fn search(
        &self,
        question: &SearchRequest,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<SearchResult>>;

    /// The lines that somebody is reminded of, best first, as in a scene ([`crate::store::StepStore::scenes`]) but
    /// without a conversation.
    async fn remind(&self, reminder: &Reminder) -> PortResult<Vec<Message>>;

    /// What `name` (display name) recently said, heard or overheard: at most `limit` messages, newest first, among
    /// the world's latest [`RECENT_LINES_SEARCHED`]. Does not use the index, so even the newest messages are included.
    async fn witnessed(&self, world: &Slug, name: &str, limit: u32) -> PortResult<Vec<Message>>;
}

/// How many of a world's latest messages count as recent.
pub const RECENT_LINES_SEARCHED: u32 = 2_000;

/// The recall query for a scene's viewer, if any. It is based on the message that the event is about or, for an
/// opening, on the topic.
pub fn reminder(request: &SceneRequest, record: &SceneRecord) -> Option<Reminder> {
    if request.recall == 0 {
        return None;
    }

    let conversation = &record.conversation;
    let text = match (&record.message, request.message) {
        (Some(message), _) => message.text.as_str(),
        // The event names a message that the store doesn't have.
        (None, Some(_)) => return None,
        (None, None) => conversation.topic.as_deref()?,
    };

    let present: Vec<_> = conversation
        .participants
        .iter()
        .map(Name::as_str)
        .chain([request.viewer.as_str()])
        .collect();
    let words = Reminder::informative_words(text, &present);
    let company = conversation.others(&request.viewer);
    if words.is_empty() || company.is_empty() {
        return None;
    }

    let remembered = record.memory.iter().chain(&record.message);
    Some(Reminder {
        world: conversation.world.clone(),
        viewer: request.viewer.clone(),
        company,
        words,
        remembered_ids: remembered.map(|message| message.id).collect(),
        at: record
            .message
            .as_ref()
            .map_or(conversation.created_at, |message| message.created_at),
        limit: request.recall,
    })
}
