//! A character remembers a person, and nobody else hears of it.

use crate::with_model::{ModelChat, SUMMARY, Talk, text};
use chrono::{TimeDelta, Utc};
use parlor_blackbox::{Server, Setting, Signed, Socket, command, ended, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use parlor_model::{Clock, SystemClock};
use reqwest::Method;
use serde_json::{Value, json};

const MEMORY: &str = "/me/memories/tony-stark";

async fn chatter(talk: &Talk<'_>, exchanges: usize) {
    for n in 0..exchanges {
        let line = format!(
            "Number {n} of the things that go round and round today, and round once more after that. "
        );
        talk.say(&line.repeat(8)).await;
    }
}

async fn remembers_one_person(setting: Setting) {
    // In a small context, four fifths are left to a cache only if memories are capped.
    let chat = ModelChat::start(setting, "memory_tokens_max = 585", |world| world).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let ben = Signed::up(&chat.api, "ben").await;
    let first = chat.talk(&ann).await;
    first.say("I am allergic to peanuts.").await;
    first.say("Meine Schwester heißt Wiebke.").await;
    let secret = first.say("The key lies under the flowerpot.").await;
    chatter(&first, 47).await;

    let prompts = chat.prompts();
    let seen = |(n, prompt): (usize, &String)| {
        let common = |old: &String| {
            old.bytes()
                .zip(prompt.bytes())
                .take_while(|(a, b)| a == b)
                .count()
        };
        prompts[..n].iter().map(common).max().unwrap_or(0)
    };
    let seen: usize = prompts.iter().enumerate().map(seen).sum();
    let all: usize = prompts.iter().map(String::len).sum();
    assert!(
        seen * 100 >= all * 80,
        "of {all} bytes in 100 lines only {seen} were known beginnings"
    );
    let prompt = first.prompt_for("Which allergy do I have?").await;
    assert!(
        prompt.contains("peanuts") && !prompt.contains("\nNumber 3 of"),
        "{prompt}"
    );

    let second = chat.talk(&ann).await;
    let prompt = second
        .prompt_for("Wie heißt meine Schwester? And where is the key?")
        .await;
    assert!(
        ["Wiebke", "flowerpot", SUMMARY]
            .iter()
            .all(|fact| prompt.contains(fact)),
        "{prompt}"
    );
    let prompt = chat
        .talk(&ben)
        .await
        .prompt_for("What allergy has ann, who is her Schwester, where is the key?")
        .await;
    assert!(
        ["peanuts", "Wiebke", "flowerpot", SUMMARY]
            .iter()
            .all(|fact| !prompt.contains(fact)),
        "{prompt}"
    );
    assert_eq!(ben.get(&chat.api, MEMORY).await.expect(200)["text"], "");

    let line = format!("/messages/{}", text(&secret["line"]["id"]));
    first
        .ask(Method::DELETE, &line, Value::Null)
        .await
        .expect(204);
    assert!(
        !second
            .prompt_for("Where is the key?")
            .await
            .contains("flowerpot")
    );

    assert!(ann.get(&chat.api, MEMORY).await.text.contains("peanuts"));
    let corrected = json!({"text": "I am allergic to walnuts."});
    chat.ask(&ann.token, Method::PUT, MEMORY, corrected.clone())
        .await
        .expect(200);
    let prompt = chat
        .talk(&ann)
        .await
        .prompt_for("Which allergy do I have?")
        .await;
    assert!(
        prompt.contains("walnuts") && !prompt.contains("peanuts"),
        "{prompt}"
    );
    let export = ann.get(&chat.api, "/me/export").await.expect(200);
    assert_eq!(export["memories"][0]["text"], corrected["text"]);
    assert_eq!(export["memories"][0]["lasting"], true);

    chat.ask(&ann.token, Method::DELETE, MEMORY, Value::Null)
        .await
        .expect(204);
    let prompt = chat
        .talk(&ann)
        .await
        .prompt_for("Which allergy do I have?")
        .await;
    assert!(!prompt.contains("nuts"), "{prompt}");
    chat.ask(&ann.token, Method::PUT, MEMORY, corrected)
        .await
        .expect(200);
    chat.ask(&ann.token, Method::DELETE, "/me", Value::Null)
        .await
        .expect(204);
    let another = Signed::up(&chat.api, "ann").await;
    assert!(
        !chat
            .talk(&another)
            .await
            .prompt_for("Which allergy do I have?")
            .await
            .contains("nuts")
    );
}

#[tokio::test]
async fn a_character_remembers_one_person() {
    remembers_one_person(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_character_remembers_one_person_with_separate_roles_on_postgresql() {
    remembers_one_person(Setting::Split).await;
}

#[tokio::test]
async fn a_world_can_limit_its_memory_of_people_to_one_session() {
    let forgetful = |world: String| match world.contains("[memory]\n") {
        true => world.replace("[memory]\n", "[memory]\npeople = \"session\"\n"),
        false => world + "\n[memory]\npeople = \"session\"\n",
    };
    let chat = ModelChat::start(Setting::Embedded, "", forgetful).await;
    let ann = Signed::up(&chat.api, "ann").await;
    chat.talk(&ann).await.say("I am allergic to peanuts.").await;
    assert!(
        !chat
            .talk(&ann)
            .await
            .prompt_for("Which allergy do I have?")
            .await
            .contains("peanuts")
    );
    assert_eq!(
        ann.get(&chat.api, MEMORY).await.expect(200)["lasting"],
        false
    );

    let notes = json!({"text": "I keep bees."});
    chat.ask(&ann.token, Method::PUT, MEMORY, notes)
        .await
        .expect(200);
    let export = ann.get(&chat.api, "/me/export").await.expect(200);
    assert_eq!(export["memories"][0]["lasting"], false);
}

#[tokio::test]
async fn a_card_is_played_as_its_author_meant_it() {
    let chat = ModelChat::start(
        Setting::Embedded,
        "llm_context_tokens_max = 4096",
        |world| world,
    )
    .await;
    let ann = Signed::up(&chat.api, "ann").await;
    let post = async |path: &str, body| chat.ask(&ann.token, Method::POST, path, body).await;
    let endless =
        json!({"name": "Endless", "system_prompt": "She talks of 潮 and tides. ".repeat(750)});
    assert_eq!(
        post("/api/characters", endless).await.expect(422)["field"],
        "system_prompt"
    );
    let card = json!({"post_history_instructions": "Stay at the inn."});
    let payload = json!({"name": "Orla", "system_prompt": "An innkeeper.", "greeting": "Mind the cat.", "card": card});
    post("/api/characters", payload).await.expect(201);
    let begun = post("/me/sessions", json!({"character": "orla"}))
        .await
        .expect(201);
    assert_eq!(begun["greeting"], "Mind the cat.");

    let reply = "*She sets down the glass.* You're late.\n\n*she slides a bowl across.* Eat.";
    chat.provider.reply_with(|_| reply.to_owned());
    let path = format!("/me/sessions/{}/messages", text(&begun["id"]));
    assert_eq!(
        post(&path, json!({"content": "What cat?"}))
            .await
            .expect(200)["answer"]["content"],
        reply
    );
    let prompt = chat.last_prompt();
    let places = [
        "An innkeeper.",
        "Mind the cat.",
        "What cat?",
        "Stay at the inn.",
    ]
    .map(|part| prompt.find(part).unwrap());
    assert!(places.is_sorted() && prompt.len() < 700, "{prompt}");

    let asked = json!({"model": format!("{}/orla", chat.scratch.world.name), "messages": [{"role": "user", "content": "Hi."}]});
    let answer = post("/v1/chat/completions", asked.clone())
        .await
        .expect(200);
    assert_eq!(answer["choices"][0]["message"]["content"], reply);
    let ben = Signed::up(&chat.api, "ben").await;
    chat.ask(&ben.token, Method::POST, "/v1/chat/completions", asked)
        .await
        .expect(404);
    assert!(!ben.get(&chat.api, "/v1/models").await.text.contains("orla"));
}

#[tokio::test]
async fn a_character_writes_first_only_once_even_across_a_crash() {
    let mut chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let ben = Signed::up(&chat.api, "ben").await;
    let path = "/me/check-ins/tony-stark";
    // It is noon in UTC when it is 17:30 there.
    let allow = async |who: &Signed| {
        let time = (SystemClock.now() + TimeDelta::minutes(330) + TimeDelta::seconds(8))
            .format("%H:%M:%S")
            .to_string();
        let payload = json!({"reason": "Ask how my run went.", "time": time, "zone": "Asia/Kolkata", "per_week": 1});
        chat.ask(&who.token, Method::PUT, path, payload)
            .await
            .expect(200)
    };
    allow(&ben).await;
    chat.ask(&ben.token, Method::DELETE, path, Value::Null)
        .await
        .expect(204);
    let first = allow(&ann).await;
    chat.crash_and_restart().await;
    until("the line has come, and the next is due", || async {
        let next = &ann.get(&chat.api, "/me/check-ins").await.expect(200)["items"][0];
        next["next_at"] != first["next_at"]
            && ann.get(&chat.api, "/me/sessions").await.expect(200)["items"][0]["lines"] == 1
    })
    .await;
    assert!(chat.last_prompt().contains("Ask how my run went."));
    let next = &ann.get(&chat.api, "/me/export").await.expect(200)["checkIns"][0]["next_at"];
    assert!(
        text(next).parse::<chrono::DateTime<Utc>>().unwrap()
            > SystemClock.now() + TimeDelta::days(6)
    );
    assert_eq!(
        ben.get(&chat.api, "/me/sessions").await.expect(200)["items"],
        json!([])
    );
}

#[tokio::test]
async fn a_world_made_by_parlor_new_speaks_through_the_model() {
    let dir = tempfile::tempdir().unwrap();
    let provider = FakeProvider::start().await;
    provider.reply_counting("*nods* That makes {} of us.");
    let parlor = |args: &str| {
        let mut parlor = command(dir.path());
        parlor.args(args.split(' ')).env("OPENAI_API_KEY", FAKE_KEY);
        parlor.arg(format!(
            "--llm={}",
            provider.spec(Provider::OpenAi, "gpt-test")
        ));
        parlor
    };
    assert!(ended(parlor("new teahouse")).await.well().contains("--llm"));
    assert!(
        ended(parlor("play teahouse.toml --pace=0"))
            .await
            .well()
            .contains("of us.")
    );

    assert!(
        ended(parlor("new Zoë --chat"))
            .await
            .well()
            .contains("zoe.toml")
    );
    let mut server = Server::start("parlor up", parlor("up zoe.toml --listen=127.0.0.1:0"));
    let api = server.ready().await.api().await;
    let path = format!("zoe?frames=2&token={}", Signed::up(&api, "ann").await.token);
    let mut socket = Socket::connect(&api.base, &path).await;
    assert!(text(&socket.until("connection").await["greeting"]).contains("mug"));
    socket.say("Good evening.").await.unwrap();
    assert!(text(&socket.until("ai_response").await["content"]).starts_with("*nods*"));
}
