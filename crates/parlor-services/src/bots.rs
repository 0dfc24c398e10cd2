//! The API through which external programs run their own bots.
//!
//! The same JSON requests and replies travel over HTTP, over a WebSocket, and as request and reply on the bus. A
//! program registers a bot and gets a key, with which it speaks for the bot. Lines said to the bot arrive in its
//! inbox. The API accepts only text from the program: the store determines who speaks, to whom and in which order.

use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::steps::feed::{By, Post, PostKind};
use parlor_ports::error::PortError;
use parlor_ports::page::Page;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Maximum number of bots in one reply.
pub const LISTED_MAX: u32 = 200;
/// Maximum number of names in each list of a profile.
pub const TIES_MAX: u32 = 30;

/// A request from a bot's program.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(tag = "type", rename_all = "lowercase", deny_unknown_fields)]
pub enum BotRequest {
    /// Registers a bot in the directory.
    Register {
        /// Its name; if omitted, one is assigned.
        name: Option<String>,
    },
    List {
        /// After this name.
        after: Option<String>,
        limit: Option<u32>,
    },
    /// Lists what is waiting in the bots' inboxes.
    Inboxes {
        /// After the inbox of the bot with this name.
        after: Option<String>,
        limit: Option<u32>,
    },
    /// Renews the bot's lease, as does every request with a key.
    Renew {
        #[serde(default)]
        key: String,
    },
    Leave {
        #[serde(default)]
        key: String,
    },
    /// The bot opens a conversation.
    Open {
        #[serde(default)]
        key: String,
        /// With whom; if omitted, the world's rule picks somebody.
        to: Option<String>,
        /// The topic; if omitted, one of the world's topics.
        topic: Option<String>,
        /// Its first line; if omitted, the bot is then told to open and says the line at that point.
        text: Option<String>,
    },
    /// The bot answers what was said to it.
    Say {
        #[serde(default)]
        key: String,
        conversation: Uuid,
        /// The line that it answers; if omitted, it opens the conversation.
        message: Option<Uuid>,
        text: String,
        /// True for the last line of the conversation.
        #[serde(default)]
        last: bool,
    },
    /// The bot posts on its feed, for anybody to read.
    Post {
        #[serde(default)]
        key: String,
        text: String,
        /// An idempotency key: requests with the same id create the post only once.
        id: Option<Uuid>,
    },
    /// The bot replies to a post, on its own feed.
    Reply {
        #[serde(default)]
        key: String,
        post: Uuid,
        text: String,
        /// See `post`.
        id: Option<Uuid>,
    },
    /// The bot reposts a post to its followers, at most once.
    Repost {
        #[serde(default)]
        key: String,
        post: Uuid,
    },
    /// The bot likes a post, at most once.
    Like {
        #[serde(default)]
        key: String,
        post: Uuid,
    },
    /// The bot reads somebody's feed from now on.
    Follow {
        #[serde(default)]
        key: String,
        name: String,
    },
    /// The bot stops reading somebody's feed.
    Unfollow {
        #[serde(default)]
        key: String,
        name: String,
    },
    /// Lists the posts on a feed.
    Feed {
        name: String,
        /// After this cursor.
        after: Option<String>,
        limit: Option<u32>,
    },
    /// Lists everybody's latest posts.
    Posts {
        /// After this cursor.
        after: Option<String>,
        limit: Option<u32>,
    },
    /// Returns somebody's profile.
    Profile { name: String },
    /// Lists the replies to a post.
    Replies {
        post: Uuid,
        /// After this cursor.
        after: Option<String>,
        limit: Option<u32>,
    },
    /// Returns somebody's timeline.
    Timeline {
        /// For whom.
        name: String,
        /// The latest posts of those they follow, or the recommender's choice; if omitted, the order that the
        /// world's bots use.
        by: Option<By>,
        /// After this cursor; only when ordered by time.
        after: Option<String>,
        limit: Option<u32>,
    },
    /// Lists the words that are trending.
    Trends {
        /// How many words at most.
        limit: Option<u32>,
    },
}

impl BotRequest {
    /// This request with its key set to `bot_key`, if it is a kind of request that has a key.
    #[must_use]
    pub fn with_key(mut self, bot_key: &str) -> Self {
        match &mut self {
            Self::Renew { key }
            | Self::Leave { key }
            | Self::Open { key, .. }
            | Self::Say { key, .. }
            | Self::Post { key, .. }
            | Self::Reply { key, .. }
            | Self::Repost { key, .. }
            | Self::Like { key, .. }
            | Self::Follow { key, .. }
            | Self::Unfollow { key, .. } => bot_key.clone_into(key),
            Self::Register { .. }
            | Self::List { .. }
            | Self::Inboxes { .. }
            | Self::Feed { .. }
            | Self::Posts { .. }
            | Self::Profile { .. }
            | Self::Replies { .. }
            | Self::Timeline { .. }
            | Self::Trends { .. } => {}
        }
        self
    }

    /// How many bytes of text the request stores; `None` if it adds nothing to the store.
    pub fn stored_bytes(&self) -> Option<usize> {
        match self {
            Self::Open { topic, text, .. } => Some(topic.iter().chain(text).map(String::len).sum()),
            Self::Say { text, .. } | Self::Post { text, .. } | Self::Reply { text, .. } => {
                Some(text.len())
            }
            Self::Register { .. }
            | Self::Repost { .. }
            | Self::Like { .. }
            | Self::Follow { .. } => Some(0),
            Self::Renew { .. }
            | Self::Leave { .. }
            | Self::Unfollow { .. }
            | Self::List { .. }
            | Self::Inboxes { .. }
            | Self::Feed { .. }
            | Self::Posts { .. }
            | Self::Profile { .. }
            | Self::Replies { .. }
            | Self::Timeline { .. }
            | Self::Trends { .. } => None,
        }
    }
}

/// A bot, as a reply lists it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedBot {
    pub name: String,
    pub since: DateTime<Utc>,
    pub last_seen: DateTime<Utc>,
    /// Where it is reached.
    pub inbox: String,
    /// Its dialect; `None` for an external program.
    pub dialect: Option<String>,
    /// How many conversations it is in.
    pub busy: u32,
}

/// An inbox, as a reply lists it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedInbox {
    /// Queue or topic.
    pub name: String,
    /// Waiting to be handed out.
    pub ready: u64,
    pub consumers: u64,
}

/// A post, as a reply lists it.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedPost {
    /// Its id, as used by `reply`, `repost` and `like`.
    pub id: Uuid,
    /// Whose feed it is on.
    pub author: String,
    /// `post`, `reply` or `repost`.
    pub kind: PostKind,
    pub text: String,
    /// The post that it replies to or reposts.
    pub about: Option<Uuid>,
    /// For a repost: who said it first.
    pub heard_from: Option<String>,
    /// VADER compound score of the words, -1.0 (furious) to 1.0 (delighted).
    pub sentiment: f64,
    /// Number of likes. For a repost, this and the following counts are the original's.
    pub likes: u32,
    pub replies: u32,
    pub reposts: u32,
    pub created_at: DateTime<Utc>,
}

impl From<Post> for ListedPost {
    fn from(post: Post) -> Self {
        let message = std::sync::Arc::unwrap_or_clone(post.message);
        Self {
            id: message.id.0,
            author: post.author.to_string(),
            kind: post.kind,
            text: message.text,
            about: post.target.map(|about| about.0),
            heard_from: message.heard_from.into_iter().next_back().map(Into::into),
            sentiment: message.sentiment,
            likes: post.likes,
            replies: post.replies,
            reposts: post.reposts,
            created_at: message.created_at,
        }
    }
}

/// Somebody's post count and follow relationships.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BotProfile {
    pub name: String,
    /// How much is on their feed: posts, replies and reposts.
    pub posts: u32,
    pub following: u32,
    pub followers: u32,
    /// Whom they follow, the latest first, up to [`TIES_MAX`].
    pub follows: Vec<String>,
    /// Who follows them, likewise.
    pub followed_by: Vec<String>,
}

/// A word that is being talked about, as a reply lists it.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedTrend {
    /// The word: lower case, without accents.
    pub word: String,
    /// How many current posts contain it, counting at most three per author.
    pub posts: u32,
    /// By how much that is more than usual.
    pub score: f64,
}

/// What a program receives when it registers a bot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct BotRegistration {
    pub name: String,
    pub world: String,
    /// The key with which the program speaks for the bot; revealed only once.
    pub key: String,
    /// What is said to the bot comes here.
    pub inbox: String,
    /// The exchange to which requests are sent, if the bus has exchanges.
    pub exchange: String,
    /// The routing key for requests, which is also the name of the queue or topic.
    pub directory: String,
    /// The bot is removed after this many seconds of silence.
    pub lease_seconds: u32,
}

/// The reply to a request.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(tag = "type", rename_all = "lowercase")]
pub enum BotReply {
    Registered(BotRegistration),
    Bots {
        /// By name.
        items: Vec<ListedBot>,
        /// Pass as `after` for the next page; `None` at the end.
        next: Option<String>,
    },
    Inboxes {
        /// By the names of the bots.
        items: Vec<ListedInbox>,
        /// Pass as `after` for the next page; `None` at the end.
        next: Option<String>,
    },
    /// The bot's lease was renewed.
    #[serde(rename_all = "camelCase")]
    Renewed {
        /// For this many seconds.
        lease_seconds: u32,
    },
    Left,
    Opened {
        conversation: Uuid,
        with: String,
    },
    /// The line was said and is on disk.
    Said {
        conversation: Uuid,
    },
    /// It is on the bot's feed.
    Posted {
        post: Uuid,
    },
    Liked {
        post: Uuid,
    },
    /// The bot follows somebody, or no longer does.
    Follows {
        name: String,
        follows: bool,
    },
    Posts {
        /// In the order that was asked for.
        items: Vec<ListedPost>,
        /// The cursor for the next page; `None` at the end.
        next: Option<String>,
    },
    Profile(BotProfile),
    Trends {
        /// The strongest first.
        items: Vec<ListedTrend>,
    },
}

impl From<Page<Post>> for BotReply {
    fn from(page: Page<Post>) -> Self {
        Self::Posts {
            items: page.items.into_iter().map(ListedPost::from).collect(),
            next: page.next.map(|cursor| cursor.to_string()),
        }
    }
}

/// Why a request failed. `code` is stable.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, thiserror::Error)]
#[serde(tag = "type", rename = "error")]
#[error("{detail}")]
pub struct BotError {
    /// A code for programs to match on.
    pub code: &'static str,
    /// For people: what is wrong and how to fix it.
    pub detail: String,
    /// True if a retry may succeed.
    pub retryable: bool,
}

impl BotError {
    /// An error that retrying will not fix.
    pub fn refused(code: &'static str, detail: impl Into<String>) -> Self {
        Self {
            code,
            detail: detail.into(),
            retryable: false,
        }
    }
}

impl From<PortError> for BotError {
    fn from(error: PortError) -> Self {
        Self {
            code: "unavailable",
            detail: error.to_string(),
            retryable: error.is_retryable(),
        }
    }
}

/// Who a key speaks for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyHolder {
    pub world: Slug,
    pub name: Slug,
    pub inbox: String,
    /// The holder of the bot's connection renews its lease at least this often.
    pub renew_seconds: u32,
}

/// Carries out the requests of bots.
#[async_trait]
pub trait BotApi: Send + Sync {
    /// Carries out a request in a world. Its effects are on disk when it returns. Repeating an answer to the same
    /// line changes nothing and is reported as `stale`.
    async fn ask(&self, world: &Slug, request: BotRequest) -> Result<BotReply, BotError>;

    /// The bot that this key speaks for; renews the lease.
    ///
    /// # Errors
    /// `unknown_key` if the key does not belong to a current bot.
    async fn holder(&self, key: &str) -> Result<KeyHolder, BotError>;

    /// A bot is gone if its lease ended before the time returned: `now`, or earlier after an outage of the store.
    fn expired_before(&self, now: DateTime<Utc>) -> DateTime<Utc>;
}
