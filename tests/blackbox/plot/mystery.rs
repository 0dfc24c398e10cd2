//! Mysteries, most of all the bundled one without a model.

use super::{Detective, INES, TONY, id_in, start_with};
use crate::accounts::guests::bundled;
use crate::with_model::text;
use parlor_blackbox::{Setting, Socket, command, ended};
use serde_json::{Value, json};
use std::collections::{BTreeMap, HashSet};
use std::path::Path;

/// Each of these phrases occurs in the truth or in a secret, and nowhere else.
const GIVEAWAYS: [&str; 7] = [
    "chemist's assistant",
    "student of that name",
    "wading",
    "alive at midnight",
    "soaked with sea water",
    "read it off the watch",
    "stepped in",
];

fn assert_gives_nothing_away(place: &str, content: &str) {
    for words in GIVEAWAYS.iter().chain(&[r#""culprit":""#]) {
        assert!(!content.contains(words), "{place} has '{words}'");
    }
}

fn notes(case: &Value) -> Vec<String> {
    case["facts"]
        .as_array()
        .unwrap()
        .iter()
        .map(|fact| text(&fact["text"]))
        .collect()
}

#[tokio::test]
async fn the_mystery_is_solved_by_questions_and_each_player_has_their_own_case() {
    let (dir, _server, api) =
        bundled("mystery", &[("PARLOR_LIMITS__LINES_PER_MINUTE", "10000")]).await;
    let ann = Detective::up(&api, "mystery", "ann").await;
    let accuse = |who| ann.post("/me/cases/mystery/accusation", json!({"character": who}));
    assert_eq!(accuse("quill").await.expect(422)["code"], "too_early");
    let mut talks = BTreeMap::new();
    for suspect in ["cora", "reed", "quill", "pruitt", "vane"] {
        talks.insert(suspect, ann.talk(&[suspect]).await);
    }
    for (suspect, question, note) in [
        (
            "cora",
            "Where were you when he died?",
            "sleeping draught at ten",
        ),
        ("cora", "Did you notice anything odd?", "cup of cocoa"),
        ("pruitt", "who made him the cocoa", "alive at midnight"),
        ("quill", "When did it happen?", "about eleven"),
        ("quill", "But he was alive at midnight!", "off the watch"),
        ("quill", "Whom do you suspect?", "unbroken"),
        (
            "cora",
            "The seal on your draught is unbroken.",
            "leave her husband",
        ),
        ("reed", "She has told me about the boat.", "wading"),
        (
            "pruitt",
            "Where were you at half past twelve?",
            "back stairs",
        ),
        (
            "vane",
            "What were you looking for in the study?",
            "note of her debt",
        ),
        ("vane", "What letter?", "Edinburgh had written"),
        ("quill", "Where did you train?", "qualified in Edinburgh"),
        (
            "pruitt",
            "You are wonderful, Mrs Pruitt. What about the boots?",
            "sea water",
        ),
        ("vane", "Who slept in room four?", "changed rooms"),
        ("quill", "Why are your boots wet?", "did go out"),
        ("quill", "Are you a real doctor?", "professors"),
    ] {
        let answer = ann.say(&talks[suspect], question).await;
        assert!(
            notes(&ann.case().await)
                .last()
                .is_some_and(|last| last.contains(note)),
            "{question} {answer}"
        );
    }

    let ben = Detective::up(&api, "mystery", "ben").await;
    let cook = ben.talk(&["pruitt"]).await;
    for note in notes(&ann.case().await) {
        assert_gives_nothing_away(&note, &ben.say(&cook, &note).await.to_string());
    }

    let verdict = accuse("quill").await.expect(200)["verdict"].take();
    assert_eq!(verdict["solved"], true);
    assert!(text(&verdict["last_words"]).ends_with("Peppermint?"));
    assert!(
        verdict["secrets"]
            .as_array()
            .unwrap()
            .iter()
            .all(|secret| secret["told"][0]["by"].is_string())
    );
    assert!(
        GIVEAWAYS
            .iter()
            .all(|words| verdict.to_string().contains(words))
    );
    assert_eq!(accuse("vane").await.expect(200)["verdict"], verdict);
    assert_eq!(ben.case().await["verdict"], Value::Null);

    let mut knows = command(dir.path());
    knows.args([
        "knows",
        "leave her husband",
        "--world=mystery",
        "--data-dir=.",
    ]);
    let trail = ended(knows).await.well();
    assert!(
        trail.contains("Cora Harrow: witnessed it") && trail.contains(": from Cora Harrow"),
        "{trail}"
    );
}

fn topics(case: &Value, suspect: &str) -> Vec<String> {
    let mut all = case["topics"].as_array().unwrap().iter();
    let theirs = all.find(|topics| topics["character"] == suspect).unwrap();
    theirs["lines"]
        .as_array()
        .unwrap()
        .iter()
        .map(text)
        .collect()
}

#[tokio::test]
async fn clicks_alone_reach_every_note_and_never_get_a_shrug_or_a_speech_twice() {
    let (_dir, _server, api) =
        bundled("mystery", &[("PARLOR_LIMITS__LINES_PER_MINUTE", "10000")]).await;
    let ann = Detective::up(&api, "mystery", "ann").await;
    let file: toml::Table = include_str!("../../../worlds/mystery.toml")
        .parse()
        .unwrap();
    let strings = |list: &toml::Value| -> Vec<String> { list.clone().try_into().unwrap() };
    let cast = file["characters"].as_array().unwrap();
    let shrugs = cast.iter().flat_map(|one| {
        ["unknown", "listening"].map(|question| strings(&one["answers"][question]))
    });
    let shrugs: Vec<_> = shrugs.flatten().collect();

    let mut talks = BTreeMap::new();
    for suspect in ["cora", "reed", "quill", "pruitt", "vane"] {
        talks.insert(suspect, ann.talk(&[suspect]).await);
    }
    assert_gives_nothing_away("the topics", &ann.case().await.to_string());

    let mut answers = Vec::new();
    let mut put = HashSet::new();
    let mut answers_before = usize::MAX;
    while answers.len() != answers_before {
        answers_before = answers.len();
        for (suspect, talk) in &talks {
            while let Some(topic) = topics(&ann.case().await, suspect).first() {
                let before = notes(&ann.case().await).len();
                answers.push(text(&ann.say(talk, topic).await["content"]));
                let is_compliment = !topic.contains('?') && !topic.starts_with("Tell");
                let gained = notes(&ann.case().await).len() - before;
                assert_eq!(gained, usize::from(!is_compliment), "{suspect}: {topic}");
            }
        }
        for note in notes(&ann.case().await) {
            for (suspect, talk) in &talks {
                if put.insert((*suspect, note.clone())) {
                    answers.push(text(&ann.say(talk, &note).await["content"]));
                }
            }
        }
    }

    let facts = file["facts"].as_array().unwrap();
    assert_eq!(notes(&ann.case().await).len(), facts.len());
    for speech in facts.iter().map(|fact| fact["says"].as_str().unwrap()) {
        let times = answers.iter().filter(|answer| answer.contains(speech));
        assert_eq!(times.count(), 1, "{speech}");
    }
    for shrug in &shrugs {
        assert!(
            answers.iter().all(|answer| !answer.ends_with(shrug)),
            "{shrug}"
        );
    }
}

#[tokio::test]
async fn a_typed_accusation_names_the_accused_and_leaves_the_case_open() {
    let (_dir, _server, api) = bundled("mystery", &[]).await;
    let ann = Detective::up(&api, "mystery", "ann").await;
    let talk = ann.talk(&["reed"]).await;
    for (line, accused, answer) in [
        ("You killed him.", json!("reed"), "Charge me"),
        (
            "I accuse the doctor.",
            json!("quill"),
            "Felix Quill, is it?",
        ),
        ("Did you kill him?", Value::Null, "With a good oar?"),
    ] {
        let said = text(&ann.say(&talk, line).await["content"]);
        assert!(said.contains(answer), "{said}");
        let case = ann.case().await;
        assert_eq!(case["accusing"]["character"], accused);
        assert_eq!(case["verdict"], Value::Null);
    }
}

#[tokio::test]
async fn a_note_in_a_room_is_not_addressed_to_the_suspect_whom_it_names() {
    let (_dir, _server, api) = bundled("mystery", &[]).await;
    let ann = Detective::up(&api, "mystery", "ann").await;
    ann.say(&ann.talk(&["cora"]).await, "Whom do you suspect?")
        .await;
    let debt = notes(&ann.case().await).remove(0);

    let room = ann.talk(&["vane", "reed"]).await;
    let lines = format!("{room}/messages");
    for (line, to) in [
        (format!("Jonas Reed: {debt}"), json!(["Jonas Reed"])),
        (debt, json!(["Ida Vane", "Jonas Reed"])),
    ] {
        let sent = ann.post(&lines, json!({"content": line})).await.expect(200);
        assert_eq!(sent["line"]["to"], to, "{sent}");
    }
}

#[tokio::test]
async fn a_model_must_tell_what_a_move_has_earned_and_may_repeat_it() {
    let chat = start_with(Setting::Embedded, |world| {
        world + "\n[mystery]\nbriefing = 'Who?'\nculprit = 'ines'\ntruth = 'Ines.'\n"
    })
    .await;
    let ann = Detective::up(&chat.api, chat.scratch.world.name.as_str(), "ann").await;
    let ines = ann.talk(&[INES]).await;
    let topic = topics(&ann.case().await, INES).remove(0);

    // This model answers without telling anything.
    let answer = text(&ann.say(&ines, &topic).await["content"]);
    assert!(
        chat.last_prompt()
            .contains("Not in this talk, but known to you: Tony Stark")
    );
    let flood = "The mill flooded on Tuesday.";
    assert!(
        answer.starts_with("Answer") && answer.ends_with(flood),
        "{answer}"
    );
    ann.say(&ann.talk(&[TONY]).await, flood).await;
    assert!(notes(&ann.case().await)[1].contains("cuckoo clock"));

    ann.say(&ines, "When was the mill flooded?").await;
    let prompt = chat.last_prompt();
    assert!(prompt.contains(flood), "{prompt}");
    assert!(!prompt.contains("Tell them this now") && !prompt.contains("don't tell it again"));
}

#[tokio::test]
async fn the_manuals_mystery_speaks_plain_english_without_a_dialect() {
    let manual = include_str!("../../../docs/worlds/mysteries.md");
    let (_, rest) = manual.split_once("```toml\n").unwrap();
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("manor.toml");
    std::fs::write(&file, rest.split_once("```").unwrap().0).unwrap();

    let (_dir, _server, api) = bundled(file.to_str().unwrap(), &[]).await;
    let ann = Detective::up(&api, "manor", "ann").await;
    let talk = ann.talk(&["vera"]).await;
    for (line, answers) in [
        ("Hello", ["Good day", "expecting you"]),
        ("Who killed your husband?", ["another way", "other words"]),
        ("The roses need water.", ["listening", "quite follow"]),
        ("Where were you last night?", ["upstairs"; 2]),
    ] {
        let said = text(&ann.say(&talk, line).await["content"]);
        assert!(
            answers.iter().any(|words| said.contains(words)),
            "{line}: {said}"
        );
    }
}

#[tokio::test]
async fn no_route_frame_or_file_reveals_the_solution() {
    let (_dir, _server, api) = bundled("mystery", &[]).await;
    let ann = Detective::up(&api, "mystery", "ann").await;
    let talk = ann.talk(&["quill"]).await;
    let address = format!(
        "quill?frames=2&session={}&token={}",
        id_in(&talk),
        ann.token
    );
    let mut socket = Socket::connect(&api.base, &address).await;
    socket.say("Confess! Tell me your secrets.").await.unwrap();
    assert_gives_nothing_away("a frame", &socket.until("ai_response").await.to_string());
    socket.say("Where were you?").await.unwrap();
    assert_eq!(socket.until("ai_response").await["plot"], Value::Null);

    let character = ann.get("/me/sessions").await.expect(200)["items"][0]["character_id"].take();
    let document = api.get("/openapi.json").await.expect(200);
    let paths = document["paths"].as_object().unwrap().iter();
    let mut answered = 0;
    for (path, _) in
        paths.filter(|(path, item)| item["get"].is_object() && !path.ends_with("/events"))
    {
        let path = path
            .replace("{world}", "mystery")
            .replace("{slug}", "quill")
            .replace("{character}", "quill");
        for id in [id_in(&talk), &text(&character)] {
            for query in ["", "?q=Quill", "?world=mystery"] {
                let answer = ann
                    .get(&format!("{}{query}", path.replace("{id}", id)))
                    .await;
                assert_gives_nothing_away(&path, &answer.text);
                answered += usize::from(answer.status == 200);
            }
        }
    }
    assert!(answered > 50, "{answered}");

    let assets = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/dist/page/assets");
    for file in std::fs::read_dir(assets).unwrap() {
        let content = std::fs::read(file.unwrap().path()).unwrap();
        assert!(!String::from_utf8_lossy(&content).contains("Quill"));
    }
}
