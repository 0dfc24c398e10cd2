//! Once a player has played on, they can't take back an answer that has changed their values.

use super::{call, shop};
use crate::plot::{Detective, INES, TONY, id_in};
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Answer, Api, Setting, Socket};
use reqwest::Method;
use serde_json::{Value, json};

/// Makes a request that of a visitor. Without it, every caller in a test is an operator.
const FROM_AFAR: (&str, &str) = ("x-forwarded-for", "203.0.113.9");
const CHAT_AND_ROOM: [&[&str]; 2] = [&[TONY], &[TONY, INES]];

impl Detective {
    async fn send_from_afar(&self, method: Method, path: &str, body: Value) -> Answer {
        let request = self.api.request(method, path).bearer_auth(&self.token);
        Api::send(request.header(FROM_AFAR.0, FROM_AFAR.1).json(&body)).await
    }

    async fn delete_from_afar(&self, path: &str) -> Answer {
        self.send_from_afar(Method::DELETE, path, Value::Null).await
    }

    /// Buys a sword, and returns the path of the answer. The model takes no action afterwards.
    async fn buy(&self, chat: &ModelChat, talk: &str) -> String {
        chat.provider.call_with(|_| vec![call("sell")]);
        let answer = self.say(talk, "Tony, a sword.").await;
        chat.provider.call_with(|_| Vec::new());
        format!("{talk}/messages/{}", text(&answer["id"]))
    }
}

#[track_caller]
fn assert_settled(answer: Answer) {
    let refusal = answer.expect(409);
    assert!(text(&refusal["detail"]).contains("may_edit"), "{refusal}");
}

#[tokio::test]
async fn a_player_can_take_back_a_sale_until_they_speak_again() {
    let (chat, game, ann) = shop(Setting::Embedded).await;
    for with in CHAT_AND_ROOM {
        let talk = ann.talk(with).await;
        let lines = format!("{talk}/messages");
        chat.provider.call_with(|_| vec![call("sell")]);
        let order = json!({"id": uuid::Uuid::from_u64_pair(2, with.len() as u64), "content": "Tony, a sword."});
        let sale = ann.post(&lines, order.clone()).await.expect(200);
        let sale = format!("{lines}/{}", text(&sale["answer"]["id"]));

        // Neither repeating the line nor asking for another version counts as playing on.
        ann.post(&lines, order).await.expect(200);
        let regenerate = format!("{sale}/regenerate");
        ann.send_from_afar(Method::POST, &regenerate, json!({"wait": true}))
            .await
            .expect(200);
        ann.delete_from_afar(&sale).await.expect(204);
        assert_eq!(game.values_of("ann").await["coins"], 6);
    }
}

#[tokio::test]
async fn only_an_operator_or_the_game_changes_a_settled_answer_over_http() {
    let (chat, game, ann) = shop(Setting::Embedded).await;
    let editor = json!({"user": "ann", "may_edit": true});
    let editor = game.player_with(&game.tokens(editor).await);

    for with in CHAT_AND_ROOM {
        let talk = ann.talk(with).await;
        let sale = ann.buy(&chat, &talk).await;
        let chatter = ann.say(&talk, "Tony, where is the vault?").await;

        // The later lines can be deleted, which doesn't free the sale.
        let lines = format!("{talk}/messages");
        let page = ann.get(&lines).await.expect(200);
        for later in [&chatter, &page["items"][2]] {
            let later = format!("{lines}/{}", text(&later["id"]));
            ann.delete_from_afar(&later).await.expect(204);
        }

        let order = format!("{lines}/{}", text(&page["items"][0]["id"]));
        for (method, path, body) in [
            (Method::DELETE, sale.clone(), Value::Null),
            (Method::PATCH, sale.clone(), json!({"content": "A gift."})),
            (Method::POST, format!("{sale}/regenerate"), json!({})),
            (Method::POST, format!("{order}/regenerate"), json!({})),
        ] {
            assert_settled(ann.send_from_afar(method, &path, body).await);
        }
        assert_eq!(game.values_of("ann").await["coins"], 2);

        // The operator replaces the sale, and the player can't choose it again.
        ann.post(&format!("{sale}/regenerate"), json!({"wait": true}))
            .await
            .expect(200);
        let first = json!({"version": 0});
        assert_settled(
            ann.send_from_afar(Method::PATCH, &sale, first.clone())
                .await,
        );
        editor
            .send_from_afar(Method::PATCH, &sale, first)
            .await
            .expect(200);
        let second = json!({"version": 1});
        assert_settled(ann.send_from_afar(Method::PATCH, &sale, second).await);
        editor.delete_from_afar(&sale).await.expect(204);
        assert_eq!(game.values_of("ann").await["coins"], 6);
    }
}

#[tokio::test]
async fn only_an_operator_changes_a_settled_answer_over_a_websocket() {
    let (chat, game, ann) = shop(Setting::Embedded).await;
    for with in CHAT_AND_ROOM {
        let talk = ann.talk(with).await;
        let sale = ann.buy(&chat, &talk).await;
        let path = match with {
            [_] => format!("/ws/{TONY}?frames=2&session={}&", id_in(&talk)),
            _ => format!("/ws/rooms/{}?", id_in(&talk)),
        };
        let path = format!("{path}token={}", ann.token);
        let base = &chat.api.base;

        let mut visitor = Socket::open_with(base, &path, &[FROM_AFAR]).await.unwrap();
        visitor.say("Tony, where is the vault?").await.unwrap();
        visitor.until("ai_response").await;
        let frame = |kind: &str| json!({"type": kind, "line": id_in(&sale)}).to_string();
        for kind in ["delete", "regenerate"] {
            visitor.send(frame(kind)).await.unwrap();
            assert_eq!(visitor.until("error").await["code"], "out_of_bounds");
        }

        let mut operator = Socket::open(base, &path).await.unwrap();
        operator.send(frame("delete")).await.unwrap();
        assert_eq!(visitor.until("changed").await["deleted"], true);
        assert_eq!(game.values_of("ann").await["coins"], 6);
    }
}

#[tokio::test]
async fn every_way_to_make_a_character_speak_settles_a_sale() {
    let (chat, game, _) = shop(Setting::Embedded).await;
    for with in CHAT_AND_ROOM {
        for way in ["other-talk", "blank-line", "earlier-answer", "branch"] {
            let player = game.player(&format!("{way}-{}", with.len())).await;
            let talk = player.talk(with).await;
            let lines = format!("{talk}/messages");
            chat.provider.call_with(|_| Vec::new());
            let question = json!({"content": "Tony, where is the vault?"});
            player.post(&lines, question).await.expect(200);
            let page = player.get(&lines).await.expect(200);
            let earlier = |index: usize| format!("{lines}/{}", text(&page["items"][index]["id"]));
            let sale = player.buy(&chat, &talk).await;

            let response = match way {
                "other-talk" => {
                    let other = player.talk(&[INES]).await;
                    player.say(&other, "Where is the vault?").await;
                    player.delete_from_afar(&other).await
                }
                "blank-line" => player.post(&lines, json!({"content": ""})).await,
                "earlier-answer" => {
                    let regenerate = format!("{}/regenerate", earlier(1));
                    player.post(&regenerate, json!({"wait": true})).await
                }
                _ => {
                    player
                        .post(&format!("{}/branch", earlier(0)), json!({}))
                        .await
                }
            };
            assert!(response.status.is_success(), "{way}: {}", response.text);
            assert_settled(player.delete_from_afar(&sale).await);
        }
    }
}

#[tokio::test]
async fn a_settled_sale_in_a_branch_is_not_deleted_with_its_source() {
    let (chat, game, _) = shop(Setting::Embedded).await;
    for with in CHAT_AND_ROOM {
        let player = game.player(&format!("player-{}", with.len())).await;
        let talk = player.talk(with).await;
        chat.provider.call_with(|_| Vec::new());
        let line = text(&player.say(&talk, "Tony, a sword.").await["id"]);
        let source = format!("{talk}/messages/{line}");
        let branch = player.post(&format!("{source}/branch"), json!({})).await;
        let branch = format!("/me/rooms/{}", text(&branch.expect(201)["id"]));

        chat.provider.call_with(|_| vec![call("sell")]);
        let regenerate = format!("{branch}/messages/{line}/regenerate");
        let sold = player.post(&regenerate, json!({"wait": true})).await;
        assert_eq!(sold.expect(200)["values"]["coins"], 2);
        chat.provider.call_with(|_| Vec::new());
        player.say(&branch, "Tony, where is the vault?").await;

        assert_settled(player.delete_from_afar(&source).await);
    }
}
