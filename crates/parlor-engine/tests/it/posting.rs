//! Posts: whose words they are, and what a dialect gets to see of them.

use crate::stage::{FRIENDS, now, world};
use parlor_engine::Engine;
use parlor_model::steps::feed::{NewPost, Post, PostKind, feed_id};
use parlor_model::{ConversationKind, Dice, MessageId};
use parlor_world::{Character, Purpose};
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

fn engine() -> Engine {
    Engine::new(world(&FRIENDS, json!({ "feed": {} })), 7, Duration::ZERO).unwrap()
}

fn named(engine: &Engine, name: &str) -> Arc<Character> {
    engine.world().character_named(name).unwrap().clone()
}

/// The post as a store would return it.
fn stored(post: NewPost) -> Post {
    Post {
        author: post.author,
        message: post.message.into(),
        kind: post.kind,
        target: post.target,
        likes: 0,
        replies: 0,
        reposts: 0,
    }
}

fn soup(engine: &Engine) -> Post {
    let id = MessageId(Uuid::from_u128(1));
    let text = "Free soup,\u{0}\nfriends!".to_owned();
    stored(engine.post(&named(engine, "Ross"), id, text, None, now()))
}

#[test]
fn a_post_is_said_to_nobody_in_particular() {
    let engine = engine();
    let post = soup(&engine);
    let feed = feed_id(&engine.world().name, &post.author);
    assert_eq!(
        (post.kind, post.message.conversation_id),
        (PostKind::Post, feed)
    );
    assert_eq!(post.message.conversation_kind, ConversationKind::Feed);
    assert_eq!(post.message.text, "Free soup, \nfriends!");
    assert!(post.message.to.is_empty() && post.message.sentiment > 0.0);
}

#[test]
fn a_repost_of_a_repost_credits_the_original_author() {
    let engine = engine();
    let original = soup(&engine);
    let joey = named(&engine, "Joey");
    let rachel = named(&engine, "Rachel");
    let first = stored(engine.repost(&joey, &original, now()));
    let second = stored(engine.repost(&rachel, &first, now()));
    for post in [&first, &second] {
        assert_eq!(post.target, Some(original.message.id));
        assert_eq!(post.message.heard_from, ["Ross"]);
        assert_eq!(post.message.text, original.message.text);
    }
    // The same post is passed on once, wherever it was seen.
    let again = engine.repost(&rachel, &original, now());
    assert_eq!(again.message.id, second.message.id);
    assert_ne!(first.message.id, second.message.id);
    let text = "Where?".to_owned();
    let reply = engine.post(&joey, MessageId(Uuid::nil()), text, Some(&second), now());
    assert_eq!(
        (reply.kind, reply.target),
        (PostKind::Reply, Some(original.message.id))
    );
    assert_eq!(reply.message.to, ["Ross"]);
}

#[test]
fn a_dialect_knows_the_post_that_it_replies_to_and_nothing_else() {
    let engine = engine();
    let original = soup(&engine);
    let joey = named(&engine, "Joey");
    let dice = Dice::new(7, Uuid::nil());
    let reply = engine.prompt_for_post(&joey, Some(&original), dice, now());
    assert_eq!(reply.purpose, Purpose::Reply);
    assert_eq!(reply.to, ["Ross"]);
    assert_eq!(reply.line_to_answer().unwrap().text, original.message.text);
    let own = engine.prompt_for_post(&joey, None, dice, now());
    assert_eq!(own.purpose, Purpose::Open);
    assert!(own.to.is_empty() && own.memory.is_empty() && own.recalled.is_empty());
}
