//! Rules of feeds: their posts, who sees them, and their counts.

use super::fixture::{all_messages, at, conversation, log, slug, stored, talk, texts, walk};
use parlor_model::steps::feed::{NewPost, Post, PostKind, feed_id};
use parlor_model::{
    Conversation, ConversationKind, ConversationStatus, Message, MessageId, MessageKind, Slug,
    SpeakerRole,
};
use parlor_ports::feeds::{FOLLOWING_MAX, FeedCounts, PostFilter, PostResult, Ties};
use parlor_ports::page::Cursor;
use parlor_ports::store::{Happening, Store};
use std::sync::Arc;
use uuid::Uuid;

/// The `n`-th post of all, by `author`, in the world `chatter`.
pub(super) fn post(author: &str, n: u32) -> NewPost {
    let world = slug("chatter");
    let author = slug(author);
    let feed = Conversation {
        id: feed_id(&world, &author),
        world,
        kind: ConversationKind::Feed,
        parent_id: None,
        status: ConversationStatus::Active,
        participants: vec![author.as_str().into()],
        topic: None,
        exchanges: 0,
        inherited_exchanges: 0,
        created_at: at(i64::from(n)),
        ended_at: None,
    };
    let message = Message {
        id: MessageId(Uuid::from_u128(0xF0_0000_0000 + u128::from(n))),
        conversation_id: feed.id,
        parent_id: None,
        conversation_kind: feed.kind,
        order: 0,
        from: author.as_str().into(),
        to: Vec::new(),
        text: format!("post {n}"),
        kind: MessageKind::Line,
        role: SpeakerRole::Ai,
        sentiment: 0.5,
        heard_from: Vec::new(),
        fallback: false,
        quarrel: None,
        created_at: at(i64::from(n)),
    };
    NewPost {
        feed,
        author,
        message,
        kind: PostKind::Post,
        target: None,
    }
}

pub(super) fn about(original: &NewPost, kind: PostKind, new: NewPost) -> NewPost {
    NewPost {
        kind,
        target: Some(original.message.id),
        ..new
    }
}

pub(super) async fn put(store: &Arc<dyn Store>, post: &NewPost) -> PostResult {
    let posted = store.put_post(post.clone()).await;
    posted.expect("it can be posted")
}

async fn found(store: &Arc<dyn Store>, post: &NewPost) -> Post {
    let found = store.find_post(&slug("chatter"), post.message.id).await;
    found.expect("it can be looked up").expect("it is there")
}

/// The texts of the matching posts, newest first, read in small pages.
pub(super) async fn list(store: &Arc<dyn Store>, which: PostFilter) -> Vec<String> {
    let world = slug("chatter");
    let posts = walk(async |after| store.posts(&world, &which, after, 3).await).await;
    posts
        .into_iter()
        .map(|post| post.message.text.clone())
        .collect()
}

async fn follow(store: &Arc<dyn Store>, who: &str, whom: &str, follows: bool) -> bool {
    follow_at(store, who, whom, follows, 1).await
}

async fn follow_at(
    store: &Arc<dyn Store>,
    who: &str,
    whom: &str,
    follows: bool,
    micros: i64,
) -> bool {
    let world = slug("chatter");
    let who = slug(who);
    let whom = slug(whom);
    let changed = store.set_follows(&world, &who, &whom, follows, at(micros));
    changed.await.expect("it can be changed")
}

/// A post is an ordinary message: in its conversation, in order, and in the log of changes.
pub async fn a_post_is_a_message_on_its_authors_feed(store: Arc<dyn Store>) {
    let one = post("abc123", 1);
    let two = post("abc123", 2);
    assert_eq!(put(&store, &one).await, PostResult::Posted);
    assert_eq!(put(&store, &two).await, PostResult::Posted);
    let numbered = |post: &NewPost, order| {
        Arc::new(Message {
            order,
            ..post.message.clone()
        })
    };
    let said = all_messages(&store, one.feed.id).await;
    assert_eq!(said, [numbered(&one, 1), numbered(&two, 2)]);
    assert_eq!(stored(&store, one.feed.id).await.exchanges, 2);
    let changes = log(&store, Cursor::START, 3).await;
    let heard = changes.iter().filter_map(|change| match &change.happening {
        Happening::Message(message) => Some(Arc::new(message.clone())),
        _ => None,
    });
    assert_eq!(heard.collect::<Vec<_>>(), said);
    let expected = Post {
        author: slug("abc123"),
        message: numbered(&two, 2),
        kind: PostKind::Post,
        target: None,
        likes: 0,
        replies: 0,
        reposts: 0,
    };
    assert_eq!(found(&store, &two).await, expected);
    let elsewhere = store.find_post(&slug("elsewhere"), two.message.id).await;
    assert_eq!(elsewhere, Ok(None));
}

/// Posting the same post again changes nothing.
pub async fn a_post_is_there_once(store: Arc<dyn Store>) {
    let one = post("abc123", 1);
    assert_eq!(put(&store, &one).await, PostResult::Posted);
    assert_eq!(put(&store, &one).await, PostResult::Duplicate);
    assert_eq!(list(&store, PostFilter::All).await, ["post 1"]);
    assert_eq!(all_messages(&store, one.feed.id).await.len(), 1);
}

/// Concurrent posts to a new feed are all stored, numbered without gaps.
pub async fn posts_of_many_at_once_get_a_number_each(store: Arc<dyn Store>) {
    let posts = (1..=8).map(|n| {
        let store = store.clone();
        tokio::spawn(async move { put(&store, &post("abc123", n)).await })
    });
    for one in posts.collect::<Vec<_>>() {
        assert_eq!(one.await.expect("no panic"), PostResult::Posted);
    }
    let said = all_messages(&store, post("abc123", 1).feed.id).await;
    let orders: Vec<_> = said.iter().map(|message| message.order).collect();
    assert_eq!(orders, (1..=8).collect::<Vec<_>>());
    assert_eq!(
        list(&store, PostFilter::ByAuthor(slug("abc123")))
            .await
            .len(),
        8
    );
}

/// A post counts its replies and reposts; a repost shows the original's counts.
pub async fn replies_and_reposts_are_counted(store: Arc<dyn Store>) {
    let original = post("abc123", 1);
    let reply = about(&original, PostKind::Reply, post("def456", 2));
    let repost = about(&original, PostKind::Repost, post("ghi789", 3));
    for new in [&original, &reply, &repost, &reply, &repost] {
        put(&store, new).await;
    }
    for shown in [&original, &repost] {
        let shown = found(&store, shown).await;
        assert_eq!((shown.likes, shown.replies, shown.reposts), (0, 1, 1));
    }
    let shown = found(&store, &reply).await;
    assert_eq!((shown.kind, shown.replies), (PostKind::Reply, 0));
    assert_eq!(shown.target, Some(original.message.id));
    let replies = list(&store, PostFilter::RepliesTo(original.message.id)).await;
    assert_eq!(replies, ["post 2"]);
}

/// Each like counts once; a post that doesn't exist can't be liked.
pub async fn a_like_counts_once(store: Arc<dyn Store>) {
    let one = post("abc123", 1);
    put(&store, &one).await;
    let like = |world: &str, who: &str, id| {
        let store = store.clone();
        let world = slug(world);
        let who = slug(who);
        async move { store.like_post(&world, &who, id, at(5)).await }
    };
    let id = one.message.id;
    assert_eq!(like("chatter", "def456", id).await, Ok(true));
    assert_eq!(like("chatter", "def456", id).await, Ok(false));
    assert_eq!(like("chatter", "ghi789", id).await, Ok(true));
    assert_eq!(like("elsewhere", "jkl012", id).await, Ok(false));
    let nothing = MessageId(Uuid::from_u128(1));
    assert_eq!(like("chatter", "def456", nothing).await, Ok(false));
    assert_eq!(found(&store, &one).await.likes, 2);
}

/// A timeline has the posts of all followed authors and nobody else, newest first.
pub async fn a_timeline_is_what_those_whom_somebody_follows_post(store: Arc<dyn Store>) {
    assert!(follow(&store, "abc123", "def456", true).await);
    assert!(!follow(&store, "abc123", "def456", true).await);
    assert!(follow(&store, "abc123", "ghi789", true).await);
    for (n, author) in (1..).zip(["def456", "ghi789", "abc123", "jkl012", "def456"]) {
        put(&store, &post(author, n)).await;
    }
    let timeline = || list(&store, PostFilter::FollowedBy(slug("abc123")));
    assert_eq!(timeline().await, ["post 5", "post 2", "post 1"]);
    assert!(follow(&store, "abc123", "def456", false).await);
    assert!(!follow(&store, "abc123", "def456", false).await);
    assert_eq!(timeline().await, ["post 2"]);
    let asked = ["def456", "ghi789", "jkl012"].map(slug);
    let world = slug("chatter");
    let followed = store.follows(&world, &slug("abc123"), &asked).await;
    assert_eq!(followed, Ok(vec![slug("ghi789")]));
    let standing = |name: &str| {
        let store = store.clone();
        let name = slug(name);
        async move { store.standing(&slug("chatter"), &name).await }
    };
    let expected = |following, followers, posts| {
        Ok(FeedCounts {
            following,
            followers,
            posts,
        })
    };
    assert_eq!(standing("abc123").await, expected(1, 0, 1));
    assert_eq!(standing("ghi789").await, expected(0, 1, 1));
    assert_eq!(standing("nobody").await, expected(0, 0, 0));
}

/// The latest follows come first, up to the limit.
pub async fn ties_are_listed_latest_first(store: Arc<dyn Store>) {
    for (n, (who, whom)) in (1..).zip([
        ("abc123", "def456"),
        ("abc123", "ghi789"),
        ("def456", "abc123"),
        ("ghi789", "abc123"),
        ("jkl012", "abc123"),
    ]) {
        assert!(follow_at(&store, who, whom, true, n).await);
    }
    let ties = store.ties(&slug("chatter"), &slug("abc123"), 2).await;
    let expected = Ties {
        follows: ["ghi789", "def456"].map(slug).to_vec(),
        followed_by: ["jkl012", "ghi789"].map(slug).to_vec(),
    };
    assert_eq!(ties, Ok(expected));
    let nobody = store.ties(&slug("elsewhere"), &slug("abc123"), 2).await;
    assert_eq!(nobody, Ok(Ties::default()));
}

/// Paging returns the whole timeline, even if one author wrote nearly all of it.
pub async fn a_timeline_page_by_page_is_all_of_it(store: Arc<dyn Store>) {
    for whom in ["def456", "ghi789"] {
        follow(&store, "abc123", whom, true).await;
    }
    for n in 1..=20 {
        let author = if n % 7 == 0 { "ghi789" } else { "def456" };
        put(&store, &post(author, n)).await;
    }
    let expected: Vec<_> = (1..=20).rev().map(|n| format!("post {n}")).collect();
    for which in [PostFilter::FollowedBy(slug("abc123")), PostFilter::All] {
        assert_eq!(list(&store, which).await, expected);
    }
}

/// The number of follows is capped, to keep timelines cheap to read.
pub async fn nobody_follows_without_end(store: Arc<dyn Store>) {
    for n in 0..FOLLOWING_MAX {
        assert!(follow(&store, "abc123", &format!("bot{n}"), true).await);
    }
    assert!(!follow(&store, "abc123", "one-more", true).await);
    assert!(follow(&store, "abc123", "bot0", false).await);
    assert!(follow(&store, "abc123", "one-more", true).await);
}

/// A conversation between two characters appears on no feed.
pub async fn what_is_said_elsewhere_is_on_no_feed(store: Arc<dyn Store>) {
    let talking = Conversation {
        world: slug("chatter"),
        ..conversation(1)
    };
    talk(&store, &talking, 3).await;
    for name in &talking.participants {
        follow(&store, "abc123", &name.to_lowercase(), true).await;
    }
    put(&store, &post("def456", 1)).await;
    assert_eq!(list(&store, PostFilter::All).await, ["post 1"]);
    let followed = PostFilter::FollowedBy(slug("abc123"));
    assert_eq!(list(&store, followed).await, [""; 0]);
    let words = store.posted_words(&talking.world, at(0), at(1_000_000), 10);
    let expected = (slug("def456"), "post 1".to_owned());
    assert_eq!(words.await, Ok(vec![expected]));
}

/// A feed keeps nobody busy and never counts as silent.
pub async fn a_feed_does_not_count_as_a_running_conversation(store: Arc<dyn Store>) {
    let one = post("abc123", 1);
    put(&store, &one).await;
    let busy = store.busy(&slug("chatter")).await;
    assert_eq!(busy.map(|busy| busy.len()), Ok(0));
    let silent = store.silent(&slug("chatter"), at(1_000_000), 10).await;
    assert_eq!(silent, Ok(Vec::new()));
}

/// An operator may close a feed, after which it accepts no posts.
pub async fn nothing_is_put_on_a_closed_feed(store: Arc<dyn Store>) {
    let one = post("abc123", 1);
    let two = post("abc123", 2);
    put(&store, &one).await;
    let closed = store.close_conversation(one.feed.id, at(5)).await;
    closed.expect("it can be closed");
    assert_eq!(put(&store, &two).await, PostResult::Closed);
    assert_eq!(list(&store, PostFilter::All).await, ["post 1"]);
    assert_eq!(texts(&all_messages(&store, one.feed.id).await), ["post 1"]);
}

/// Posted text is read newest first within a time range, without reposts.
pub async fn words_of_a_time_are_read(store: Arc<dyn Store>) {
    let original = post("abc123", 2);
    for n in 1..=5 {
        let new = match n {
            2 => original.clone(),
            4 => about(&original, PostKind::Repost, post("def456", 4)),
            n => post("abc123", n),
        };
        put(&store, &new).await;
    }
    let words = |from, until, limit| {
        let store = store.clone();
        let world = slug("chatter");
        async move {
            let read = store.posted_words(&world, at(from), at(until), limit);
            let read: Vec<(Slug, String)> = read.await.expect("they can be read");
            read.into_iter().map(|(_, text)| text).collect::<Vec<_>>()
        }
    };
    assert_eq!(words(2, 5, 10).await, ["post 3", "post 2"]);
    assert_eq!(words(0, 9, 2).await, ["post 5", "post 3"]);
}
