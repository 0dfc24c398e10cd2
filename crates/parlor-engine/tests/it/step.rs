//! What holds for every step, whatever the mechanics.

use crate::stage::{FRIENDS, Stage, friends, now, world};
use parlor_engine::opening::{OpeningError, OpeningRequest};
use parlor_engine::{Decision, Engine, Scene};
use parlor_model::{EventBody, MessageKind};
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

#[test]
fn the_same_seed_and_key_play_the_same_conversation() {
    let play = |seed| {
        let mut stage = Stage::new(friends(0.5, 0.5), seed);
        stage.start("ross", "rachel", 1);
        stage.run();
        stage
            .messages
            .iter()
            .map(|m| m.message.clone())
            .collect::<Vec<_>>()
    };
    assert_eq!(play(7), play(7));
    assert_ne!(play(7), play(8));
}

#[test]
fn a_redelivered_event_changes_nothing() {
    let mut stage = Stage::new(friends(1.0, 1.0), 7);
    stage.start("ross", "rachel", 1);
    while let Some(envelope) = stage.queue.pop_front() {
        stage.deliver(&envelope);
        let messages = stage.messages.len();
        let conversations = stage.conversations.len();
        for _ in 0..3 {
            assert!(!stage.deliver(&envelope), "a second delivery had effects");
        }
        assert_eq!(
            (stage.messages.len(), stage.conversations.len()),
            (messages, conversations)
        );
    }
    assert!(stage.refused.is_empty(), "{:?}", stage.refused);
}

#[test]
fn a_message_reaches_exactly_the_addressed_inbox() {
    let mut stage = Stage::new(friends(0.0, 0.0), 7);
    stage.start("ross", "rachel", 1);
    stage.run();
    for (inbox, envelope) in &stage.sent {
        if let EventBody::Said(message) = &envelope.body {
            assert_eq!(message.to.len(), 1);
            assert_eq!(*inbox, format!("q-{}", message.to[0]));
        }
    }
    assert_eq!(stage.sent.len(), 11, "the opening and ten lines");
}

#[test]
fn a_conversation_with_its_gossip_is_one_trace() {
    let mut stage = Stage::new(friends(1.0, 1.0), 7);
    let id = stage.start("ross", "rachel", 1);
    stage.run();
    assert!(
        stage
            .sent
            .iter()
            .all(|(_, envelope)| envelope.trace_id() == id.0)
    );
}

#[test]
fn a_line_delivered_to_the_wrong_character_is_refused_with_a_reason() {
    let mut stage = Stage::new(friends(0.0, 0.0), 7);
    stage.start("ross", "rachel", 1);
    let opening = stage.queue.pop_front().unwrap();
    stage.deliver(&opening);
    let mut astray = (*stage.queue.pop_front().unwrap()).clone();
    astray.recipient = stage
        .engine
        .world()
        .find_character("joey")
        .unwrap()
        .slug
        .clone();
    assert!(!stage.deliver(&Arc::new(astray)));
    assert!(
        stage.refused[0].ends_with("was not said to joey"),
        "{}",
        stage.refused[0]
    );
}

#[test]
fn a_request_to_open_a_conversation_is_validated() {
    let engine = Engine::new(friends(0.0, 0.0), 1, Duration::ZERO).unwrap();
    let ross = engine.world().find_character("Ross").cloned();
    let open = |request| {
        engine
            .open(request, Uuid::nil(), now())
            .map(|_| ())
            .unwrap_err()
    };
    let alone = OpeningRequest {
        from: ross.clone(),
        to: ross.clone(),
        ..OpeningRequest::default()
    };
    assert_eq!(open(alone), OpeningError::Alone("ross".into()));
    let empty = OpeningRequest {
        message: Some("  ".into()),
        ..OpeningRequest::default()
    };
    assert_eq!(open(empty), OpeningError::EmptyMessage);
    let long = OpeningRequest {
        topic: Some("x".repeat(501)),
        ..OpeningRequest::default()
    };
    assert_eq!(open(long), OpeningError::TopicTooLong(501));
}

#[test]
fn an_unspecified_partner_is_drawn_evenly_from_the_others() {
    let engine = Engine::new(friends(0.0, 0.0), 1, Duration::ZERO).unwrap();
    let mut seen = std::collections::BTreeMap::<parlor_model::Name, u32>::new();
    for key in 0..3000 {
        let request = OpeningRequest {
            from: engine.world().find_character("ross").cloned(),
            ..OpeningRequest::default()
        };
        let opened = engine.open(request, Uuid::from_u128(key), now()).unwrap();
        *seen
            .entry(opened.conversation.participants[1].clone())
            .or_default() += 1;
    }
    assert_eq!(seen.len(), FRIENDS.len() - 1);
    assert!(seen.values().all(|n| (850..=1150).contains(n)), "{seen:?}");
}

#[test]
fn a_supplied_first_line_is_used_unchanged() {
    let mut stage = Stage::new(friends(0.0, 0.0), 7);
    let request = OpeningRequest {
        message: Some("We were promised cake.".into()),
        ..OpeningRequest::default()
    };
    let opened = stage.engine.open(request, Uuid::nil(), now()).unwrap();
    stage
        .conversations
        .insert(opened.conversation.id, opened.conversation.clone());
    stage.deliver(&opened.effects.sends[0].envelope.clone());
    let first = &stage.lines_of(opened.conversation.id, MessageKind::Line)[0];
    assert_eq!(first.text, "We were promised cake.");
    assert!(stage.asked.is_empty());
}

#[test]
fn a_closed_conversation_says_nothing_more() {
    let mut stage = Stage::new(friends(1.0, 1.0), 7);
    let id = stage.start("ross", "rachel", 1);
    let opening = stage.queue.pop_front().unwrap();
    stage.deliver(&opening);
    let conversation = stage.conversations.get_mut(&id).unwrap();
    conversation.status = parlor_model::ConversationStatus::Closed;
    let asked = stage.asked.len();
    stage.run();
    assert_eq!(stage.lines_of(id, MessageKind::Line).len(), 1);
    assert_eq!(stage.asked.len(), asked, "no dialect is asked");
}

#[test]
fn a_mechanic_that_does_not_exist_is_an_error() {
    let world = world(&FRIENDS, json!({ "telepathy": {} }));
    assert!(Engine::new(world, 1, Duration::ZERO).is_err());
}

#[test]
fn the_last_line_is_delivered_but_not_answered() {
    let mut stage = Stage::new(
        world(&FRIENDS, json!({ "exchange_limit": { "max": 1 } })),
        7,
    );
    stage.start("ross", "rachel", 1);
    stage.run();
    assert_eq!(stage.messages.len(), 1);
    let (_, last) = stage.sent.last().unwrap().clone();
    assert!(
        matches!(last.body, EventBody::Said(_)),
        "the last line is delivered all the same"
    );
}

#[test]
fn control_characters_of_a_caller_become_spaces() {
    let mut stage = Stage::new(friends(0.0, 0.0), 7);
    let request = OpeningRequest {
        message: Some("a\u{0}b\u{1b}[2Jc\nd".into()),
        topic: Some("\u{0}tea\u{0}".into()),
        ..OpeningRequest::default()
    };
    let opened = stage.engine.open(request, Uuid::nil(), now()).unwrap();
    assert_eq!(opened.conversation.topic.as_deref(), Some("tea"));
    stage
        .conversations
        .insert(opened.conversation.id, opened.conversation.clone());
    stage.deliver(&opened.effects.sends[0].envelope.clone());
    let first = &stage.lines_of(opened.conversation.id, MessageKind::Line)[0];
    assert_eq!(first.text, "a b [2Jc\nd");
}

#[test]
fn a_line_for_a_bot_that_has_left_is_unheard() {
    let bots = json!({ "bots": {} });
    let mut stage = Stage::new(world(&["Ross", "Rachel"], bots.clone()), 7);
    stage.start("ross", "rachel", 1);
    stage.engine = Engine::new(world(&["Ross"], bots), 7, Duration::ZERO).unwrap();
    let opening = stage.queue.pop_front().unwrap();
    let scene = stage.scene(&opening).unwrap();
    assert!(matches!(stage.engine.decide(&scene), Decision::Unheard));
}

#[test]
fn boredom_does_not_apply_to_an_external_bot() {
    let bored = json!({ "bots": { "bored": 1.0 } });
    let mut stage = Stage::new(world(&["Ross", "Rachel"], bored), 7);
    stage.start("ross", "rachel", 1);
    let opening = stage.queue.pop_front().unwrap();
    stage.deliver(&opening);
    let heard = stage.queue.pop_front().unwrap();
    let mut scene = stage.scene(&heard).unwrap();
    let is_last = |scene: &Scene| match stage.engine.decide(scene) {
        Decision::Speak(plan) => plan.lines[0].is_last(plan.exchanges_max),
        other => panic!("{other:?}"),
    };
    assert!(is_last(&scene));
    scene.speaks_itself = true;
    assert!(!is_last(&scene));
}
