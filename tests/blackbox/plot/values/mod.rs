//! A game's values, as its backend, its players and their characters meet them.

mod amounts;
mod settled;
mod story;

use super::{Backend, Detective, INES, TONY, id_in, start_with};
use crate::with_model::{ModelChat, is_question, text};
use parlor_blackbox::{Receiver, Setting, Socket, until};
use parlor_fake_provider::RecordedRequest;
use parlor_model::generation::client::ToolCall;
use reqwest::Method;
use serde_json::{Value, json};
use std::time::Duration;

const SHOP: &str = r#"
[values]
coins = { start = 6, min = 0, max = 12 }
lit = { start = false }
luck = { start = 777, known_by = ["Ines"], hide_from_player = true }

[[actions]]
name = "sell"
description = "Sell a sword."
change = { coins = -4, lit = true }

[[actions]]
name = "pay"
description = "Pay a wage."
change = { coins = 3, lit = false }

[[actions]]
name = "toll"
description = "Take a toll."
change = { coins = -3 }

[[actions]]
name = "reward"
description = "Pay the reward."
only_if = { values = { lit = false } }
change = { coins = 1, lit = true }

[[facts]]
text = "The vault is behind the painting."
known_by = ["tony-stark"]
secret = true
tell_if = { values = { lit = true, coins = { max = 2 } } }
"#;

fn call(name: &str) -> ToolCall {
    ToolCall {
        id: format!("call_{name}"),
        name: name.to_owned(),
        arguments: "{}".to_owned(),
        signature: None,
    }
}

fn is_offered(asked: &RecordedRequest, action: &str) -> bool {
    let mut tools = asked.body["tools"].as_array().into_iter().flatten();
    tools.any(|tool| tool["function"]["name"] == action)
}

/// A shop whose keepers sell a sword whenever they can, and say so.
async fn shop(setting: Setting) -> (ModelChat, Backend, Detective) {
    let chat = start_with(setting, |world| world + SHOP).await;
    chat.provider
        .call_with(|asked| Vec::from_iter(is_offered(asked, "sell").then(|| call("sell"))));
    chat.provider.reply_with(|asked| {
        match (is_question(asked), is_offered(asked, "sell")) {
            (true, _) => "No.",
            (false, true) => "Here is your sword.",
            (false, false) => "You can't afford it.",
        }
        .to_owned()
    });
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    (chat, game, ann)
}

impl Backend {
    async fn values_of(&self, user: &str) -> Value {
        let path = format!("players/{user}/values");
        self.send(Method::GET, &path, Value::Null).await.expect(200)["values"].take()
    }

    async fn set_values(&self, body: Value) -> parlor_blackbox::Answer {
        self.send(Method::PATCH, "players/ann/values", body).await
    }
}

#[tokio::test]
async fn a_sale_changes_the_values_and_the_next_prompt_says_why_there_is_no_other() {
    let (chat, game, ann) = shop(Setting::Embedded).await;
    let talk = ann.talk(&[TONY]).await;
    let order = json!({"content": "A sword, please."});

    let sold = ann
        .post(&format!("{talk}/messages"), order)
        .await
        .expect(200);
    assert_eq!(sold["values"], json!({"coins": 2, "lit": true}));
    let prompt = chat.last_prompt();
    assert!(
        prompt.contains(
            "in your dealings with ann are now, whatever has been said: coins = 6, lit = false."
        ),
        "{prompt}"
    );
    assert!(
        !prompt.contains("vault") && !prompt.contains("777"),
        "{prompt}"
    );

    // A model that calls it anyway gets nothing.
    chat.provider.call_with(|_| vec![call("sell")]);
    assert_eq!(ann.say(&talk, "Another.").await["actions"], Value::Null);
    let prompt = chat
        .prompts()
        .into_iter()
        .rfind(|it| it.contains("Another."));
    let prompt = prompt.unwrap();
    assert!(
        prompt.contains("(sell: coins would be -2, and can't go below 0)"),
        "{prompt}"
    );
    assert!(
        prompt.contains("The vault is behind the painting."),
        "{prompt}"
    );
    assert_eq!(prompt.matches("You called the action sell").count(), 1);

    assert!(ann.prompt_of(&chat, INES).await.contains("luck = 777"));
    game.player("bob").await;
    assert_eq!(game.values_of("bob").await["coins"], 6);
}

#[tokio::test]
async fn the_actions_of_one_answer_must_keep_the_bounds_together() {
    let (chat, game, ann) = shop(Setting::Embedded).await;
    chat.provider
        .call_with(|_| vec![call("toll"), call("sell")]);
    let answer = ann.say(&ann.talk(&[TONY]).await, "Both, please.").await;

    assert_eq!(answer["actions"].as_array().unwrap().len(), 1);
    assert_eq!(game.values_of("ann").await["coins"], 3);
    let correction = chat.provider.requests().pop().unwrap().body.to_string();
    assert!(
        correction.contains("Not done: coins would be -1"),
        "{correction}"
    );
}

#[tokio::test]
async fn a_reward_that_a_flag_guards_is_paid_once_by_answers_at_once_and_within_one() {
    let (chat, game, ann) = shop(Setting::Embedded).await;
    let mut talks = Vec::new();
    for with in [&[TONY][..], &[TONY, INES], &[INES, TONY]] {
        talks.push(format!("{}/messages", ann.talk(with).await));
    }

    chat.provider.set_latency(Duration::from_millis(500));
    chat.provider
        .call_with(|asked| match is_offered(asked, "reward") {
            true => vec![call("reward")],
            false => Vec::new(),
        });
    let claims = talks
        .iter()
        .map(|talk| ann.post(talk, json!({"content": "My reward."})));
    for reply in futures::future::join_all(claims).await {
        assert_eq!(reply.expect(200)["state"], Value::Null);
    }
    assert_eq!(game.values_of("ann").await["coins"], 7);

    let bob = game.player("bob").await;
    chat.provider.set_latency(Duration::ZERO);
    chat.provider
        .call_with(|_| vec![call("sell"), call("reward")]);
    bob.say(&bob.talk(&[TONY]).await, "Both, please.").await;
    assert_eq!(game.values_of("bob").await["coins"], 2);
}

#[tokio::test]
async fn only_the_game_sets_values_and_only_to_what_they_can_be() {
    let (_chat, game, ann) = shop(Setting::Embedded).await;
    let path = format!("/api/worlds/{}/players/ann/values", ann.world);
    let rich = json!({"values": {"coins": 12}});
    ann.send(Method::PATCH, &path, rich).await.expect(403);
    ann.get(&path).await.expect(403);

    for (wrong, remedy) in [
        (json!({"lit": true, "coins": 13}), "can't go above 12"),
        (json!({"coins": true}), "a whole number"),
        (json!({"lit": 1}), "true or false"),
        (json!({"gold": 1}), "it has coins, lit, luck"),
    ] {
        let refused = game.set_values(json!({"values": wrong})).await.expect(422);
        assert!(text(&refused["detail"]).contains(remedy), "{refused}");
    }

    let stale = json!({"values": {"coins": 9}, "expected": {"coins": 5}});
    let unchanged = json!({"coins": 6, "lit": false, "luck": 777});
    assert_eq!(
        game.set_values(stale).await.expect(409)["values"],
        unchanged
    );
    let fresh = json!({"values": {"coins": 9}, "expected": {"coins": 6}});
    game.set_values(fresh).await.expect(200);
    let own = ann.get(&format!("/me/playthroughs/{}", ann.world)).await;
    assert_eq!(own.expect(200)["values"], json!({"coins": 9, "lit": false}));
}

async fn one_coin_is_spent_once(setting: Setting) {
    let (chat, game, ann) = shop(setting).await;
    let mut talks = Vec::new();
    for with in [&[TONY][..], &[INES], &[TONY, INES], &[INES, TONY]] {
        talks.push(ann.talk(with).await);
    }

    // All four prompts are built before the first answer is stored.
    chat.provider.set_latency(Duration::from_millis(500));
    let orders = talks.iter().map(|talk| ann.say(talk, "A sword, please."));
    let answers = futures::future::join_all(orders).await;

    let mut outcomes: Vec<_> = answers
        .iter()
        .map(|answer| (text(&answer["content"]), answer["actions"].is_array()))
        .collect();
    outcomes.sort();
    let refusal = ("You can't afford it.".to_owned(), false);
    let sale = ("Here is your sword.".to_owned(), true);
    assert_eq!(outcomes, [sale, refusal.clone(), refusal.clone(), refusal]);
    assert_eq!(game.values_of("ann").await["coins"], 2);
}

#[tokio::test]
async fn of_four_answers_at_once_one_sells_and_the_others_refuse() {
    one_coin_is_spent_once(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn of_four_answers_at_once_one_sells_with_separate_roles_on_postgresql() {
    one_coin_is_spent_once(Setting::Split).await;
}

#[tokio::test]
async fn frames_and_webhooks_follow_a_change_when_it_is_withdrawn_and_comes_again() {
    let receiver = Receiver::start(|_, _| (204, String::new())).await;
    let (chat, game, ann) = shop(Setting::Embedded).await;
    let add_webhook = ["webhook", "add", &receiver.url];
    chat.scratch.parlor(&add_webhook).await.well();

    for with in [&[TONY][..], &[TONY, INES]] {
        let talk = ann.talk(with).await;
        let address = format!("rooms/{}?actions=1&token={}", id_in(&talk), ann.token);
        let mut socket = Socket::connect(&chat.api.base, &address).await;
        chat.provider.call_with(|_| vec![call("sell")]);
        let line = ann.say(&talk, "Tony, a sword.").await["id"].take();
        let first = socket.until("action").await["id"].take();
        assert_eq!(socket.until("values").await["values"]["coins"], 2);

        chat.provider.call_with(|_| Vec::new());
        let regenerate = json!({"type": "regenerate", "line": line});
        socket.send(regenerate.to_string()).await.unwrap();
        assert_eq!(socket.until("action_withdrawn").await["id"], first);
        assert_eq!(socket.until("values").await["values"]["coins"], 6);

        let choose = json!({"type": "choose", "line": line, "version": 0});
        socket.send(choose.to_string()).await.unwrap();
        let again = socket.until("action").await["id"].take();
        assert_ne!(again, first);
        assert_eq!(socket.until("values").await["values"]["coins"], 2);

        let delete = json!({"type": "delete", "line": line});
        socket.send(delete.to_string()).await.unwrap();
        assert_eq!(socket.until("action_withdrawn").await["id"], again);
        let deletion = || {
            let bodies = receiver.received().into_iter();
            let mut events = bodies.map(|it| serde_json::from_str::<Value>(&it.body).unwrap());
            events
                .find(|it| text(&it["type"]).ends_with("line_deleted") && it["data"]["id"] == line)
        };
        until("the webhook has it", || async { deletion().is_some() }).await;
        let data = deletion().unwrap()["data"].take();
        assert_eq!(data["withdrawn"], json!([first, again]));
        assert_eq!(data["values"], game.values_of("ann").await);
    }
}

async fn connections_learn_of_a_change_elsewhere(setting: Setting) {
    let (chat, game, ann) = shop(setting).await;
    let talk = ann.talk(&[TONY]).await;
    let address = format!("rooms/{}?token={}", id_in(&talk), ann.token);
    let mut socket = Socket::connect(&chat.api.base, &address).await;
    socket.until("connection").await;
    let mut events = ann.sit_in(&talk).await;

    game.set_values(json!({"values": {"coins": 9, "luck": 1}}))
        .await
        .expect(200);
    assert_eq!(
        socket.until("values").await["values"],
        json!({"coins": 9, "lit": false})
    );
    let mut read = String::new();
    while !read.contains(r#""values":{"coins":9,"lit":false}"#) {
        read += &String::from_utf8_lossy(&events.chunk().await.unwrap().unwrap());
    }

    ann.say(&ann.talk(&[INES]).await, "A sword, please.").await;
    assert_eq!(socket.until("values").await["values"]["coins"], 5);
}

#[tokio::test]
async fn open_connections_get_the_values_that_the_game_or_another_talk_has_changed() {
    connections_learn_of_a_change_elsewhere(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn open_connections_get_changed_values_with_separate_roles() {
    connections_learn_of_a_change_elsewhere(Setting::Split).await;
}

#[tokio::test]
async fn a_branch_refunds_none_of_its_copies_and_loses_its_own_change_with_the_source() {
    let (chat, game, ann) = shop(Setting::Embedded).await;
    for with in [&[TONY][..], &[TONY, INES]] {
        game.set_values(json!({"values": {"coins": 12}}))
            .await
            .expect(200);
        let talk = ann.talk(with).await;
        let line = text(&ann.say(&talk, "Tony, a sword.").await["id"]);
        let source = format!("{talk}/messages/{line}");
        let branch = ann.post(&format!("{source}/branch"), json!({})).await;
        let branch = text(&branch.expect(201)["id"]);
        let copy = format!("/me/rooms/{branch}/messages/{line}");

        let anew = ann
            .post(&format!("{copy}/regenerate"), json!({"wait": true}))
            .await;
        let anew = anew.expect(200);
        assert_eq!(anew["answer"]["withdrawn"], Value::Null);
        assert_eq!(anew["values"]["coins"], 4, "{}", chat.last_prompt());

        ann.send(Method::DELETE, &source, Value::Null)
            .await
            .expect(204);
        assert_eq!(game.values_of("ann").await["coins"], 12);
    }
}

#[tokio::test]
async fn events_keep_their_order_and_a_stale_one_is_not_urged() {
    let (chat, game, ann) = shop(Setting::Embedded).await;
    let events = [
        "The traveller owes Tony for a bed.",
        "The traveller has settled up.",
    ];
    for event in events {
        let fact = json!({"text": event, "player": "ann"});
        game.send(Method::POST, "facts", fact).await.expect(201);
    }

    ann.say(&ann.talk(&[TONY]).await, "Do I owe you for the bed?")
        .await;
    let prompt = chat.last_prompt();
    let in_order = format!(
        "Later events count more:\n- {}\n- {}\n",
        events[0], events[1]
    );
    assert!(prompt.contains(&in_order), "{prompt}");
}

#[tokio::test]
async fn the_game_lists_and_deletes_saves() {
    let (_chat, game, _ann) = shop(Setting::Embedded).await;
    let save = "players/ann/saves/first";
    game.send(Method::PUT, save, json!({})).await.expect(200);
    let list = async || {
        game.send(Method::GET, "players/ann/saves", Value::Null)
            .await
            .expect(200)
    };
    assert_eq!(list().await["items"][0]["name"], "first");

    game.send(Method::DELETE, save, Value::Null)
        .await
        .expect(204);
    game.send(Method::DELETE, save, Value::Null)
        .await
        .expect(404);
    assert_eq!(list().await["items"], json!([]));
}

#[tokio::test]
async fn macros_read_only_the_values_that_their_reader_may_know_and_set_none() {
    let persona =
        "persona = '{{setvar::coins::99}}Purse: {{getvar::coins}}, luck: [{{getvar::luck}}].'";
    let clerk = format!("[[characters]]\nname = 'Clerk'\ndialect = 'model'\n{persona}\n");
    let chat = ModelChat::start(Setting::Embedded, "", |world| world + &clerk + SHOP).await;
    let ann = Backend::of(&chat).await.player("ann").await;

    let prompt = ann.prompt_of(&chat, "clerk").await;
    assert!(prompt.contains("Purse: 6, luck: []."), "{prompt}");

    let talk = ann.talk(&[INES]).await;
    let note = json!({"note": "Purse: {{getvar::coins}}, luck: [{{getvar::luck}}]."});
    ann.send(Method::PATCH, &talk, note).await.expect(200);
    ann.say(&talk, "Well?").await;
    assert!(chat.last_prompt().contains("Purse: 6, luck: []."));
}
