//! What a game's backend does with its key: posting and giving facts, setting dates, and asking for reactions.

use super::{Backend, Detective, INES, TONY, id_in, start, start_with};
use crate::with_model::text;
use parlor_blackbox::{Api, Setting};
use parlor_model::generation::client::ToolCall;
use reqwest::Method;
use serde_json::{Value, json};

#[tokio::test]
async fn a_fact_is_withdrawn_only_by_somebody_of_at_least_its_posters_rank() {
    let open = |world: String| world.replace("access = \"session\"", "access = \"open\"");
    let chat = crate::with_model::ModelChat::start(Setting::Embedded, "", open).await;
    let game = Backend::of(&chat).await;
    let facts = format!("/api/worlds/{}/facts", game.world);
    let send = async |who: &str, method, path: &str| {
        let request = chat
            .api
            .request(method, path)
            .json(&json!({"text": "It rains."}));
        Api::send(match who {
            "game" => request.bearer_auth(&game.key),
            "operator" => request,
            _ => request.header("X-Forwarded-For", "203.0.113.9"),
        })
        .await
    };

    let ranks = ["visitor", "operator", "game"];
    // A visitor can't post to the whole world at all.
    send("visitor", Method::POST, &facts).await.expect(403);
    for (poster_rank, poster) in ranks.into_iter().enumerate().skip(1) {
        for (rank, withdrawer) in ranks.into_iter().enumerate() {
            let id = send(poster, Method::POST, &facts).await.expect(201)["id"].take();
            let answer = send(
                withdrawer,
                Method::DELETE,
                &format!("{facts}/{}", text(&id)),
            )
            .await;
            answer.expect(if rank >= poster_rank { 204 } else { 403 });
        }
    }

    let mistyped = chat
        .api
        .request(Method::GET, &facts)
        .bearer_auth("pk-mistyped");
    Api::send(mistyped).await.expect(401);
}

#[tokio::test]
async fn a_given_fact_opens_a_secret_for_that_player_alone() {
    let chat = start(Setting::Embedded).await;
    let game = Backend::of(&chat).await;
    let gifts = [
        json!({"id": "flood"}),
        json!({"text": "The mill flooded on Tuesday."}),
        json!({"id": "flood", "text": "A tide mark shows that the mill was under water."}),
    ];

    for (number, gift) in gifts.into_iter().enumerate() {
        let name = format!("player {number}");
        let player = game.player(&name).await;
        assert!(!player.prompt_of(&chat, TONY).await.contains("cuckoo"));

        let path = format!("players/{name}/facts");
        player
            .post(&format!("/api/worlds/{}/{path}", game.world), gift.clone())
            .await
            .expect(403);
        let given = game.send(Method::POST, &path, gift).await.expect(201);
        assert!(player.prompt_of(&chat, TONY).await.contains("cuckoo"));
        assert_eq!(player.case().await["facts"][0]["text"], given["text"]);

        game.send(Method::DELETE, &format!("{path}/flood"), json!({}))
            .await
            .expect(204);
        assert!(!player.prompt_of(&chat, TONY).await.contains("cuckoo"));
    }

    let typo = game.send(
        Method::POST,
        "players/player 0/facts",
        json!({"id": "flod"}),
    );
    assert_eq!(typo.await.expect(422)["code"], "unknown_fact");
    let nobody = game.send(Method::POST, "players/nobody/facts", json!({"id": "flood"}));
    assert_eq!(nobody.await.expect(404)["code"], "unknown_player");
}

#[tokio::test]
async fn an_event_of_one_playthrough_reaches_no_prompt_that_another_person_hears() {
    let chat = start(Setting::Embedded).await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let ben = game.player("ben").await;
    let event = json!({"text": "A heron stole the hat.", "known_by": [TONY], "player": "ann"});
    game.send(Method::POST, "facts", event).await.expect(201);

    assert!(ann.prompt_of(&chat, TONY).await.contains("heron"));
    assert!(!ann.prompt_of(&chat, INES).await.contains("heron"));
    assert!(!ben.prompt_of(&chat, TONY).await.contains("heron"));
    assert_eq!(ann.case().await["facts"], json!([]));

    let room = ann.room_with(&ben).await;
    let _at_the_table = ben.sit_in(&room).await;
    ann.say(&room, "Tony, any news?").await;
    assert!(!chat.last_prompt().contains("heron"));
}

#[tokio::test]
async fn a_player_who_tells_another_a_clue_needs_no_character_to_answer() {
    let chat = start(Setting::Embedded).await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let ben = game.player("ben").await;
    game.send(Method::POST, "players/ann/facts", json!({"id": "flood"}))
        .await
        .expect(201);

    let room = ann.room_with(&ben).await;
    let _at_the_table = ben.sit_in(&room).await;
    let whisper = json!({"content": "Listen: the mill flooded on Tuesday.", "whisper": "ben"});
    ann.post(&format!("{room}/messages"), whisper)
        .await
        .expect(200);
    assert_eq!(
        ben.case().await["facts"][0]["text"],
        "The mill flooded on Tuesday."
    );
}

#[tokio::test]
async fn memories_are_dated_by_the_story_and_no_real_date_is_told() {
    let chat = start_with(Setting::Embedded, |world| {
        world.replacen("[world]\n", "[world]\ndate = \"1931-11-14\"\n", 1)
    })
    .await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let prompt_on = async |date: &str| {
        game.send(Method::PUT, "players/ann/date", json!({"date": date}))
            .await
            .expect(204);
        ann.prompt_of(&chat, TONY).await
    };
    assert!(
        ann.prompt_of(&chat, TONY)
            .await
            .contains("Today is Saturday, 14 November 1931.")
    );

    let later = prompt_on("1931-11-16").await;
    assert!(
        later.contains("Today is Monday, 16 November 1931."),
        "{later}"
    );
    assert!(later.contains("14 Nov 1931, 2 days ago:"), "{later}");
    let in_words = prompt_on("the third day of Frost").await;
    assert!(
        in_words.contains("Today is the third day of Frost."),
        "{in_words}"
    );
    let without = prompt_on("none").await;
    assert!(
        !without.contains("Today is") && without.contains("the third day of Frost:"),
        "{without}"
    );

    let wrong = game.send(
        Method::PUT,
        "players/ann/date",
        json!({"date": "1931-02-30"}),
    );
    assert_eq!(wrong.await.expect(422)["code"], "invalid_date");
}

fn give_key() -> Vec<ToolCall> {
    vec![ToolCall {
        name: "give".to_owned(),
        arguments: json!({"item": "key"}).to_string(),
        ..ToolCall::default()
    }]
}

async fn reacts(player: &Detective, talk: &str, event: &Value) -> Value {
    let reply = player
        .post(&format!("{talk}/messages"), event.clone())
        .await;
    reply.expect(200)["answer"].take()
}

#[tokio::test]
async fn a_character_reacts_once_to_an_event_in_a_chat_and_in_a_room() {
    let chat = start(Setting::Embedded).await;
    let ann = Backend::of(&chat).await.player("ann").await;
    chat.provider.call_with(|_| give_key());

    for cast in [&[TONY][..], &[INES, TONY]] {
        let talk = ann.talk(cast).await;
        let event = json!({
            "id": uuid::Uuid::from_u128(cast.len() as u128), "content": "The sluice bursts.", "narration": true,
            "actions": ["give"], "to": TONY,
        });
        if cast.len() > 1 {
            let astray = json!({ "content": "A bell rings.", "narration": true, "to": "nobody" });
            ann.post(&format!("{talk}/messages"), astray)
                .await
                .expect(404);
        }
        let reaction = reacts(&ann, &talk, &event).await;
        assert_eq!(reaction["actions"][0]["arguments"]["item"], "key");
        assert!(
            chat.last_prompt()
                .contains("This has just happened: \"The sluice bursts.\"")
        );

        assert_eq!(reacts(&ann, &talk, &event).await, reaction);
        let lines = ann.get(&format!("{talk}/messages")).await.expect(200)["items"].take();
        assert_eq!(lines.as_array().unwrap().len(), 2, "{lines}");
        assert_eq!(lines[0]["narration"], true);
    }

    let later = ann.prompt_of(&chat, TONY).await;
    assert_eq!(
        later.matches("and took the action give").count(),
        2,
        "{later}"
    );
}

#[tokio::test]
async fn narration_and_own_actions_are_remembered_in_this_talk_and_in_later_ones() {
    let chat = start(Setting::Embedded).await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let talk = ann.talk(&[TONY]).await;
    let narration = json!({"text": "Ann has burned the nets.", "talk": id_in(&talk)});
    game.send(Method::POST, "facts", narration)
        .await
        .expect(201);
    chat.provider.call_with(|_| give_key());
    let given = ann.say(&talk, "Hand it over.").await;
    chat.provider.call_with(|_| Vec::new());

    ann.say(&talk, "Thanks.").await;
    assert!(
        chat.last_prompt()
            .contains("- You called the action give (item: key), when you said")
    );
    let later = ann.prompt_of(&chat, TONY).await;
    assert!(
        later.contains("This happened: \"Ann has burned the nets.\""),
        "{later}"
    );
    assert!(
        later.contains("and took the action give (item: key)"),
        "{later}"
    );
    assert!(!ann.prompt_of(&chat, INES).await.contains("nets"));

    // The action still stands in the talk in which it was taken.
    let line = text(&given["id"]);
    let branch = ann
        .post(&format!("{talk}/messages/{line}/branch"), json!({}))
        .await
        .expect(201);
    let regenerate = format!(
        "/me/sessions/{}/messages/{line}/regenerate",
        text(&branch["id"])
    );
    let again = ann.post(&regenerate, json!({})).await.expect(200);
    assert!(
        again["answer"]["revision"] == 1 && again["answer"]["withdrawn"].is_null(),
        "{again}"
    );
}
