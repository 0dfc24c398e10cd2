//! A store's cache of the messages that this process recently wrote. A scene mostly consists of such messages. They
//! never change, so a store only has to ask the database how far the conversation has advanced since.
//!
//! A cached tail may be used if the database's count of the conversation's messages equals
//! [`CachedScene::position`]: then nobody else has said anything in between, and the tail is complete.

use foldhash::HashMap;
use parking_lot::Mutex;
use parlor_model::{Conversation, ConversationId, Message, Name};
use parlor_ports::store::SceneRequest;
use std::collections::VecDeque;
use std::sync::Arc;

/// Maximum number of active conversations cached; the one that began earliest is evicted first. With eight short
/// messages each, a full cache takes about 250 MB.
const CONVERSATIONS_MAX: usize = 65_536;
/// How many messages are cached per conversation.
const MESSAGES_MAX: usize = 8;

/// The tails of conversations that this process takes part in.
#[derive(Debug, Default)]
pub struct RecentMessages(Mutex<RecentState>);

/// A message that has just been stored, with what the cache needs to know about it.
#[derive(Debug)]
pub struct CommittedMessage<'a> {
    /// Its conversation, if known here. If a first message comes without it, the conversation must have been passed
    /// to [`RecentMessages::begin`] before.
    pub conversation: Option<&'a Conversation>,
    pub message: Arc<Message>,
    /// Who may know of it (display names).
    pub audience: Arc<[Name]>,
    /// Its position among the conversation's messages of every kind, from 1.
    pub position: i64,
    /// Whether the message ended its conversation, which is then dropped from the cache.
    pub ends_conversation: bool,
}

/// A scene from the cache, valid if the conversation still has `position` messages.
#[derive(Debug)]
pub struct CachedScene {
    /// The conversation as it began; the fields that change must be read from the store.
    pub conversation: Conversation,
    /// How many messages of any kind it had.
    pub position: i64,
    /// The message asked about.
    pub message: Option<Arc<Message>>,
    /// The memory window, oldest first.
    pub memory: Vec<Arc<Message>>,
}

#[derive(Debug, Default)]
struct RecentState {
    by_id: HashMap<ConversationId, MessageWindow>,
    /// The eviction queue. It may still name conversations that have been removed from `by_id`.
    oldest_first: VecDeque<ConversationId>,
}

/// The newest messages of a conversation, without gap.
#[derive(Debug)]
struct MessageWindow {
    conversation: Conversation,
    /// The position of the newest message in the conversation, or 0 if there is none yet.
    position: i64,
    /// Each message with its audience, newest last.
    messages: VecDeque<(Arc<Message>, Arc<[Name]>)>,
}

impl RecentMessages {
    /// Serves a request from the cache, if its message is the newest that this process wrote in the conversation and
    /// the cache reaches back far enough.
    pub fn recall(&self, request: &SceneRequest) -> Option<CachedScene> {
        let cache = self.0.lock();
        let tail = cache.by_id.get(&request.conversation)?;
        let (newest, _) = tail.messages.back()?;
        if request.message != Some(newest.id) {
            return None;
        }

        let window = request.window as usize;
        let mut memory: Vec<_> = tail
            .messages
            .iter()
            .rev()
            .filter(|(_, audience)| audience.contains(&request.viewer))
            .take(window)
            .map(|(message, _)| message.clone())
            .collect();
        let has_whole_conversation = usize::try_from(tail.position) == Ok(tail.messages.len());
        if memory.len() < window && !has_whole_conversation {
            // The rest of the window may lie in older messages, which only the database has.
            return None;
        }

        memory.reverse();
        Some(CachedScene {
            conversation: tail.conversation.clone(),
            position: tail.position,
            message: Some(newest.clone()),
            memory,
        })
    }

    /// Records a conversation in which nothing has been said yet.
    pub fn begin(&self, conversation: &Conversation) {
        let mut cache = self.0.lock();
        if !cache.by_id.contains_key(&conversation.id) {
            cache.begin(conversation.clone());
        }
    }

    /// Records committed messages, in commit order.
    pub fn note<'a>(&self, lines: impl IntoIterator<Item = CommittedMessage<'a>>) {
        let mut cache = self.0.lock();
        for line in lines {
            cache.add(line);
        }
    }

    pub fn forget(&self, id: ConversationId) {
        // Its entry in the eviction queue stays and is skipped later.
        self.0.lock().by_id.remove(&id);
    }
}

impl RecentState {
    /// Appends a committed message to its conversation's cached tail. The tail is dropped if the message ends the
    /// conversation or doesn't directly follow it.
    fn add(&mut self, line: CommittedMessage<'_>) {
        let id = line.message.conversation_id;
        if line.ends_conversation {
            self.by_id.remove(&id);
            return;
        }
        if line.position == 1
            && let Some(conversation) = line.conversation
        {
            self.begin(conversation.clone());
        }
        let Some(tail) = self.by_id.get_mut(&id) else {
            return;
        };
        if tail.position + 1 != line.position {
            // Another process has stored a message in between, so the cached tail has a gap.
            self.by_id.remove(&id);
            return;
        }
        tail.position = line.position;
        tail.messages.push_back((line.message, line.audience));
        if tail.messages.len() > MESSAGES_MAX {
            tail.messages.pop_front();
        }
    }

    fn begin(&mut self, conversation: Conversation) {
        let id = conversation.id;
        let tail = MessageWindow {
            conversation,
            position: 0,
            messages: VecDeque::new(),
        };
        if self.by_id.insert(id, tail).is_none() {
            self.oldest_first.push_back(id);
        }
        while self.oldest_first.len() > CONVERSATIONS_MAX {
            if let Some(oldest) = self.oldest_first.pop_front() {
                self.by_id.remove(&oldest);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::DateTime;
    use parlor_model::{
        ConversationKind, ConversationStatus, MessageId, MessageKind, Slug, SpeakerRole,
    };
    use uuid::Uuid;

    fn conversation() -> Conversation {
        Conversation {
            id: ConversationId(Uuid::from_u128(1)),
            world: Slug::new("friends").unwrap(),
            kind: ConversationKind::Duet,
            parent_id: None,
            status: ConversationStatus::Active,
            participants: vec!["Ross".into(), "Joey".into()],
            topic: None,
            exchanges: 0,
            inherited_exchanges: 0,
            created_at: DateTime::UNIX_EPOCH,
            ended_at: None,
        }
    }

    fn message(n: u32) -> Message {
        let conversation = conversation();
        Message {
            id: MessageId(Uuid::from_u128(u128::from(n))),
            conversation_id: conversation.id,
            parent_id: None,
            conversation_kind: conversation.kind,
            kind: MessageKind::Line,
            order: n,
            from: "Ross".into(),
            to: vec!["Joey".into()],
            heard_from: Vec::new(),
            quarrel: None,
            role: SpeakerRole::Ai,
            fallback: false,
            text: format!("line {n}"),
            sentiment: 0.0,
            created_at: DateTime::UNIX_EPOCH,
        }
    }

    fn line(n: u32, audience: &str) -> CommittedMessage<'static> {
        CommittedMessage {
            conversation: None,
            message: Arc::new(message(n)),
            audience: audience.split(' ').map(Name::from).collect(),
            position: i64::from(n),
            ends_conversation: false,
        }
    }

    fn request(about: u32, window: u32) -> SceneRequest {
        SceneRequest {
            conversation: conversation().id,
            message: Some(message(about).id),
            viewer: "Joey".into(),
            window,
            recall: 0,
        }
    }

    fn texts(remembered: Option<CachedScene>) -> Option<Vec<String>> {
        let memory = remembered?.memory;
        Some(
            memory
                .into_iter()
                .map(|message| message.text.clone())
                .collect(),
        )
    }

    #[test]
    fn recent_messages_are_returned_to_the_characters_who_heard_them() {
        let tails = RecentMessages::default();
        tails.begin(&conversation());
        tails.note([
            line(1, "Ross Joey"),
            line(2, "Ross Chandler"),
            line(3, "Joey"),
        ]);
        let remembered = tails.recall(&request(3, 5));
        assert_eq!(remembered.as_ref().map(|r| r.position), Some(3));
        assert_eq!(texts(remembered).unwrap(), ["line 1", "line 3"]);
        assert_eq!(texts(tails.recall(&request(3, 1))).unwrap(), ["line 3"]);
        // The event is about something that is not the newest.
        assert!(tails.recall(&request(1, 5)).is_none());
    }

    #[test]
    fn a_tail_with_a_gap_or_too_short_is_not_used() {
        let tails = RecentMessages::default();
        tails.note([line(1, "Joey")]);
        assert!(
            tails.recall(&request(1, 5)).is_none(),
            "nobody knows the conversation"
        );
        tails.begin(&conversation());
        tails.note([line(1, "Joey"), line(3, "Joey")]);
        assert!(tails.recall(&request(3, 5)).is_none(), "line 2 is missing");

        tails.begin(&conversation());
        tails.note((1..=10).map(|n| line(n, "Joey")));
        let newest = ["line 8", "line 9", "line 10"];
        assert_eq!(texts(tails.recall(&request(10, 3))).unwrap(), newest);
        assert!(tails.recall(&request(10, 9)).is_none(), "eight are kept");
        tails.forget(conversation().id);
        assert!(tails.recall(&request(10, 3)).is_none());
    }

    #[test]
    fn an_ended_conversation_is_evicted_from_the_cache() {
        let tails = RecentMessages::default();
        tails.begin(&conversation());
        tails.note([line(1, "Joey")]);
        assert!(tails.recall(&request(1, 5)).is_some());
        tails.note([CommittedMessage {
            ends_conversation: true,
            ..line(2, "Joey")
        }]);
        assert!(tails.0.lock().by_id.is_empty());
    }
}
