//! How a game follows and steers one playthrough: ids of facts, switches, standings, reserved saves and evidence.

use super::{Backend, INES, TONY, start, start_with};
use parlor_blackbox::{Receiver, Setting, until};
use reqwest::Method;
use serde_json::{Value, json};

const MYSTERY: &str = r#"
[mystery]
briefing = "Who?"
culprit = "ines"
truth = "Ines."
not_suspects = ["tony-stark"]
evidence = [{ question = "Why?", notes = ["flood"] }]
"#;

const GUARDED: &str = r#"
[[facts]]
id = "dry"
text = "The pumps have won."
starts_off = true

[[facts]]
text = "Ines owns a zeppelin."
known_by = ["ines"]
secret = true
tell_if = { trust = 0.25 }
"#;

#[tokio::test]
async fn the_answer_its_webhook_and_the_case_give_the_id_of_a_told_fact() {
    let receiver = Receiver::start(|_, _| (204, String::new())).await;
    let chat = start(Setting::Embedded).await;
    chat.scratch
        .parlor(&["webhook", "add", &receiver.url])
        .await
        .well();
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;

    let answer = ann
        .say(
            &ann.talk(&[INES]).await,
            "Say: The mill flooded on Tuesday.",
        )
        .await;
    assert_eq!(answer["told"], json!(["flood"]));
    assert_eq!(ann.case().await["facts"][0]["id"], "flood");
    assert_eq!(
        game.send(Method::GET, "players/ann/facts", json!({}))
            .await
            .expect(200)["known"],
        json!(["flood"])
    );
    until("the webhook has it", || async {
        receiver
            .received()
            .iter()
            .any(|request| request.body.contains(r#""told":["flood"]"#))
    })
    .await;
}

#[tokio::test]
async fn switches_and_standings_hold_for_one_player_and_are_saved_and_loaded() {
    let chat = start_with(Setting::Embedded, |world| world + GUARDED).await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let ben = game.player("ben").await;
    for (path, body, status) in [
        ("saves/before", json!({}), 200),
        ("facts/flood", json!({"on": false}), 204),
        ("facts/dry", json!({"on": true}), 204),
        ("facts/flod", json!({"on": true}), 404),
        ("standings/ines", json!({"trust": 0.25}), 204),
        ("standings/ines", json!({"trust": 25}), 422),
        ("saves/after", json!({}), 200),
    ] {
        game.send(Method::PUT, &format!("players/ann/{path}"), body)
            .await
            .expect(status);
    }

    for (player, save, is_changed) in [
        (&ann, "before", false),
        (&ann, "after", true),
        (&ben, "after", false),
    ] {
        game.send(
            Method::POST,
            &format!("players/ann/saves/{save}/load"),
            json!({}),
        )
        .await
        .expect(200);
        let prompt = player.prompt_of(&chat, INES).await;
        assert_eq!(
            ["flooded", "pumps", "zeppelin"].map(|word| prompt.contains(word)),
            [!is_changed, is_changed, is_changed]
        );
    }
}

#[tokio::test]
async fn compliments_win_nothing_until_the_game_lets_go_of_a_standing() {
    let chat = start_with(Setting::Embedded, |world| world + GUARDED).await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    let talk = ann.talk(&[INES]).await;

    for trust in [json!(0), Value::Null] {
        game.send(
            Method::PUT,
            "players/ann/standings/ines",
            json!({"trust": trust}),
        )
        .await
        .expect(204);
        ann.say(&talk, "You are very kind.").await;
        assert_eq!(chat.last_prompt().contains("zeppelin"), trust.is_null());
    }
}

#[tokio::test]
async fn only_the_backend_writes_and_loads_reserved_data() {
    let chat = start_with(Setting::Embedded, |world| {
        world.replacen("[world]", "[world]\nreserve_save_data = true", 1)
    })
    .await;
    let game = Backend::of(&chat).await;
    let ann = game.player("ann").await;
    game.send(
        Method::PUT,
        "players/ann/saves/gate",
        json!({"data": {"coins": 3}}),
    )
    .await
    .expect(200);

    for (method, name, body, status) in [
        (Method::PUT, "own", json!({"data": {"coins": 999}}), 403),
        (Method::PUT, "gate", json!({}), 403),
        (Method::POST, "gate/load", json!({}), 403),
        (Method::PUT, "own", json!({}), 200),
        (Method::POST, "own/load", json!({}), 200),
    ] {
        ann.send(
            method,
            &format!("/me/playthroughs/{}/saves/{name}", game.world),
            body,
        )
        .await
        .expect(status);
    }
    assert_eq!(
        game.send(Method::POST, "players/ann/saves/gate/load", json!({}))
            .await
            .expect(200)["data"],
        json!({"coins": 3})
    );
}

#[tokio::test]
async fn an_accusation_wins_only_with_the_right_note_from_ones_own_notebook() {
    let chat = start_with(Setting::Embedded, |world| world + GUARDED + MYSTERY).await;
    let game = Backend::of(&chat).await;
    let path = format!("/me/cases/{}/accusation", game.world);

    for (name, note, lacking) in [("ann", "flood", "dry"), ("ben", "dry", "flood")] {
        let player = game.player(name).await;
        player.talk(&[INES, TONY]).await;
        game.send(
            Method::POST,
            &format!("players/{name}/facts"),
            json!({"id": note}),
        )
        .await
        .expect(201);
        for (who, evidence, code) in [
            (INES, vec![], "invalid_evidence"),
            (INES, vec![lacking], "invalid_evidence"),
            (TONY, vec![note], "unknown_character"),
        ] {
            assert_eq!(
                player
                    .post(&path, json!({"character": who, "evidence": evidence}))
                    .await
                    .expect(422)["code"],
                code
            );
        }

        let case = player
            .post(&path, json!({"character": INES, "evidence": [note]}))
            .await
            .expect(200);
        assert_eq!(case["verdict"]["solved"], note == "flood");
    }
}

#[tokio::test]
async fn knows_finds_posted_facts_and_events_without_the_worlds_file() {
    let chat = start(Setting::Embedded).await;
    let game = Backend::of(&chat).await;
    game.player("ann").await;
    for fact in [
        json!({"text": "The quinces sank.", "known_by": [INES]}),
        json!({"text": "Ann's quinces sank.", "known_by": [TONY], "player": "ann"}),
    ] {
        game.send(Method::POST, "facts", fact).await.expect(201);
    }

    std::fs::remove_file(&chat.scratch.world.source).unwrap();
    let found = chat
        .scratch
        .parlor(&["knows", "quinces sank", "--world", &game.world])
        .await;
    assert!(found.err.contains("were not searched"), "{found:?}");
    assert_eq!(found.well().matches("witnessed it").count(), 2);
}
