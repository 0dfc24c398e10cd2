//! Who has a fact in their prompt.

use super::{Detective, INES, TONY, id_in, start};
use crate::accounts::guests::bundled;
use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Api, Setting};
use reqwest::Method;
use serde_json::json;

/// Whether the character's prompt has the word, in a new chat.
async fn has(chat: &ModelChat, who: &Detective, character: &str, word: &str) -> bool {
    who.prompt_of(chat, character).await.contains(word)
}

async fn a_secret_is_told_only_to_those_who_earned_it(chat: &ModelChat) {
    let world = &chat.scratch.world.name;
    let ann = Detective::up(&chat.api, world, "ann").await;
    let ben = Detective::up(&chat.api, world, "ben").await;
    let tony = ann.talk(&[TONY]).await;
    ann.say(
        &tony,
        "The mill flooded on Tuesday. Now where is the sluice key?",
    )
    .await;
    assert!(
        !chat.last_prompt().contains("cuckoo"),
        "claiming to know a fact does not put it into the prompt"
    );
    assert!(chat.last_prompt().contains("something else that you hide"));

    ann.say(
        &ann.talk(&[INES]).await,
        "Say: The mill flooded on Tuesday.",
    )
    .await;
    assert!(has(chat, &ann, TONY, "cuckoo").await);
    assert!(!has(chat, &ann, INES, "cuckoo").await);
    assert!(!has(chat, &ben, TONY, "cuckoo").await);

    chat.provider.reply_with(|asked| {
        match asked.user.contains("where is the key?") && asked.user.contains("cuckoo") {
            _ if crate::with_model::is_question(asked) => super::verdict(asked),
            true => "It is hidden inside the cuckoo clock.".to_owned(),
            false => format!("Answer {}.", asked.body.to_string().len()),
        }
    });
    let room = ann.talk(&[TONY, INES]).await;
    let told = ann.say(&room, "Tony, where is the key?").await;
    assert_eq!(ann.case().await["facts"][1]["secret"], true);
    assert!(has(chat, &ann, INES, "only been told:\n- The sluice key").await);
    assert!(!has(chat, &ben, INES, "cuckoo").await);

    let invitation = ann.post(&format!("{room}/invite"), json!({})).await.json["invite"].take();
    ben.post("/me/rooms/join", json!({"invite": invitation}))
        .await
        .expect(200);
    for line in ["Tony, what did I miss?", "Ines, what about that key?"] {
        ben.say(&room, line).await;
        assert!(!chat.last_prompt().contains("cuckoo"), "{line}");
    }
    assert_eq!(ben.case().await["facts"], json!([]));

    let path = format!("{room}/messages/{}", text(&told["id"]));
    assert!(
        ann.send(Method::DELETE, &path, json!({}))
            .await
            .status
            .is_success()
    );
    assert!(
        !has(chat, &ann, INES, "cuckoo").await,
        "a deleted line has told nothing"
    );
}

async fn a_game_makes_things_happen(chat: &mut ModelChat) {
    let world = chat.scratch.world.name.clone();
    let facts = format!("/api/worlds/{world}/facts");
    let mut game = Detective::up(&chat.api, &world, "game").await;
    let fact = json!({"text": "A comet hit the gazebo.", "known_by": [INES]});
    game.post(&facts, fact.clone()).await.expect(403);
    chat.scratch
        .parlor(&["account", "promote", "game"])
        .await
        .well();
    let post = || {
        let request = game
            .api
            .request(Method::POST, &facts)
            .bearer_auth(&game.token);
        Api::send(request.header("idempotency-key", "comet").json(&fact))
    };
    let (first, again) = tokio::join!(post(), post());
    let posted = first.expect(201);
    assert_eq!(again.expect(201), posted);
    assert!(has(chat, &game, INES, "gazebo").await);
    if chat.scratch.setting == Setting::Embedded {
        chat.crash_and_restart().await;
        game.api = Api::new(&chat.api.base);
    }
    assert_eq!(game.get(&facts).await.expect(200)["items"], json!([posted]));
    assert!(has(chat, &game, INES, "gazebo").await && !has(chat, &game, TONY, "gazebo").await);
    let withdrawal = format!("{facts}/{}", text(&posted["id"]));
    assert_eq!(
        game.send(Method::DELETE, &withdrawal, json!({}))
            .await
            .status,
        204
    );
    assert!(!has(chat, &game, INES, "gazebo").await);

    for with in [&[TONY][..], &[TONY, INES]] {
        let talk = game.talk(with).await;
        game.say(&talk, "Tony, good evening.").await;
        let event = json!({"text": "The chandelier falls.", "talk": id_in(&talk)});
        let id = text(&game.post(&facts, event).await.expect(201)["id"]);
        let lines = game.get(&format!("{talk}/messages")).await.expect(200);
        assert_eq!(lines["items"][2]["narration"], true);
        game.say(&talk, "Tony, are you there?").await;
        assert!(chat.last_prompt().contains("chandelier"));
        assert!(has(chat, &game, TONY, "chandelier").await);
        let withdrawal = format!("{facts}/{id}?talk={}", id_in(&talk));
        assert_eq!(
            game.send(Method::DELETE, &withdrawal, json!({}))
                .await
                .status,
            204
        );
        game.say(&talk, "Tony, and now?").await;
        assert!(!chat.last_prompt().contains("chandelier"));
        assert!(!has(chat, &game, TONY, "chandelier").await);
    }
}

#[tokio::test]
async fn facts_reach_only_their_witnesses() {
    let mut chat = start(Setting::Embedded).await;
    a_secret_is_told_only_to_those_who_earned_it(&chat).await;
    a_game_makes_things_happen(&mut chat).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn facts_reach_only_their_witnesses_with_separate_roles_on_postgresql() {
    let mut chat = start(Setting::Split).await;
    a_secret_is_told_only_to_those_who_earned_it(&chat).await;
    a_game_makes_things_happen(&mut chat).await;
}

#[tokio::test]
async fn a_script_tells_what_it_has_witnessed_and_visitors_find_no_secret() {
    let (_dir, _server, api) = bundled("friends", &[]).await;
    let ann = Detective::up(&api, "friends", "ann").await;
    let facts = "/api/worlds/friends/facts";
    ann.post(
        facts,
        json!({"text": "The espresso machine has exploded.", "known_by": ["Ross"]}),
    )
    .await
    .expect(201);
    ann.post(
        facts,
        json!({"text": "The espresso is made of acorns.", "secret": true}),
    )
    .await
    .expect(201);
    for (wrong, code) in [
        (
            json!({"text": "Rain.", "known_by": ["rosss"]}),
            "unknown_witness",
        ),
        (json!({"text": "Rain.", "known_by": []}), "no_witness"),
        (json!({"text": "x".repeat(1_001)}), "invalid_text"),
    ] {
        assert_eq!(ann.post(facts, wrong).await.expect(422)["code"], code);
    }

    let answer = async |who| {
        text(
            &ann.say(&ann.talk(&[who]).await, "What about the espresso?")
                .await["content"],
        )
    };
    let of_joey = answer("joey").await;
    assert!(
        !of_joey.contains("exploded") && !of_joey.contains("acorns"),
        "{of_joey}"
    );
    assert_eq!(answer("ross").await, "The espresso machine has exploded.");

    let known = api
        .get("/api/worlds/friends/knows?q=espresso")
        .await
        .expect(200);
    assert_eq!(known["witnesses"][0]["name"], "Ross");
    assert_eq!(known["lines"].as_array().unwrap().len(), 1);
    assert!(!api.get(facts).await.text.contains("acorns"));
}

#[tokio::test]
async fn a_fact_is_told_only_if_the_model_confirms_it() {
    let chat = start(Setting::Embedded).await;
    let ann = Detective::up(&chat.api, &chat.scratch.world.name, "ann").await;
    let talk = ann.talk(&[INES]).await;

    ann.say(&talk, "Say: Good morning.").await;
    assert_eq!(chat.provider.count(), 1, "small talk costs no second call");

    ann.say(&talk, "Say: Never has the mill flooded on Tuesday.")
        .await;
    assert_eq!(ann.case().await["facts"], json!([]));

    ann.say(&talk, "Did the mill flood on Tuesday? Say: It did.")
        .await;
    assert_eq!(ann.case().await["facts"].as_array().unwrap().len(), 1);
}
