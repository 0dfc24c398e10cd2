//! `parlor knows` and `parlor bonds`, against what the export says.

use parlor_blackbox::{SOON, Scratch, Server, Setting, command, ended, within};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Settings for gossip that shares no words with the line that it passes on.
const RUMOURS: &str = r#"
[mechanics.exchange_limit]
max = 6
[mechanics.gossip]
probability = 0.8
[mechanics.aside]
by = "eve"
probability = 0.5
[dialects.talk]
kind = "grammar"
rules = { open = ["Well?"], reply = ["You are wonderful!", "You are an idiot."], gossip = ["Guess what I heard."], aside = ["Hm."] }
"#;
const CAST: [&str; 7] = ["Al", "Bo", "Cy", "Di", "Eve", "Flo & <Co>", "Zoë"];

fn names(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array()
        .unwrap()
        .iter()
        .map(|name| name.as_str().unwrap())
}

async fn both_agree_with_the_export(setting: Setting) {
    let scratch = Scratch::new(setting).await;
    let world = &scratch.world.name;
    let cast: String = CAST
        .iter()
        .map(|name| format!("[[characters]]\nname = \"{name}\"\ndialect = \"talk\"\n"))
        .collect();
    let routing = format!(
        "[routing]\nexchange = {{ name = \"{world}-exchange\", type = \"direct\" }}\nqueue = \"{}\"\nkey = \"{{slug}}\"",
        scratch.world.queue("{slug}")
    );
    let file = format!("[world]\nname = \"{world}\"\npace = \"0\"\n{routing}\n{RUMOURS}{cast}");
    std::fs::write(&scratch.world.source, file).unwrap();
    let mut server = scratch.up(&[]).await;
    let api = server.api().await;
    for message in [
        "The blue door is unlocked.",
        "Is the red door unlocked?",
        "UNLOCKED, that blue door!",
    ] {
        api.start(world, &json!({ "message": message })).await;
    }
    api.quiet(world).await;
    // Other tests may hold a transaction open on the same PostgreSQL server.
    let path = format!("/api/worlds/{world}/knows?q=blue+door");
    let by_route = within(SOON, "every line is searched", || async {
        Some(api.get(&path).await.expect(200)).filter(|known| known["complete"] == true)
    })
    .await;
    server.kill();
    let run = async |args: &[&str]| {
        scratch
            .parlor(&[args, &["--world", world]].concat())
            .await
            .well()
    };
    let export = run(&["export", "--audience"]).await;
    let export: Vec<Value> = export
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();

    let known: Value =
        serde_json::from_str(&run(&["knows", "blue door", "--format=json"]).await).unwrap();
    assert!(known["complete"] == true && known["lines"].as_array().unwrap().len() >= 2);
    assert_eq!(known["witnesses"][0], by_route["witnesses"][0]);
    let mut carry: Vec<_> = export
        .iter()
        .filter(|line| line["text"].as_str().unwrap().contains("blue"))
        .collect();
    // Gossip about an opening begins where the opening is answered. Its chain names the teller first, followed by the
    // chain of the line that caused it.
    let mut next = 0;
    while let Some(cause) = carry.get(next).copied() {
        let passes_on = |line: &&Value| {
            let chain: Vec<_> = names(&line["heardFrom"]).collect();
            let answer = |other: &&Value| {
                other["conversationId"] == cause["conversationId"]
                    && other["kind"] == "line"
                    && other["order"] == 2
            };
            let is_then = export
                .iter()
                .find(answer)
                .is_some_and(|answer| answer["createdAt"] == line["createdAt"]);
            line["parentId"] == cause["conversationId"] && chain.len() > 1 && is_then
        };
        carry.extend(export.iter().filter(passes_on));
        next += 1;
    }
    let ids = |lines: Vec<&Value>| {
        lines
            .iter()
            .map(|line| line["id"].to_string())
            .collect::<BTreeSet<_>>()
    };
    assert_eq!(
        ids(known["lines"].as_array().unwrap().iter().collect()),
        ids(carry.clone())
    );
    let witnesses = known["witnesses"].as_array().unwrap();
    let expected: BTreeSet<_> = carry
        .iter()
        .flat_map(|line| names(&line["audience"]))
        .collect();
    assert_eq!(
        witnesses
            .iter()
            .map(|one| one["name"].as_str().unwrap())
            .collect::<BTreeSet<_>>(),
        expected
    );
    for witness in witnesses {
        let line = carry
            .iter()
            .find(|line| line["id"] == witness["messageId"])
            .unwrap();
        let chain = match (
            witness["name"] == line["from"],
            line["heardFrom"] == json!([]),
        ) {
            (true, _) => json!([]),
            (false, true) => json!([line["from"]]),
            (false, false) => line["heardFrom"].clone(),
        };
        assert_eq!(witness["heardFrom"], chain, "{witness}");
    }

    let mut counted = BTreeMap::new();
    for line in export.iter().filter(|line| line["kind"] == "line") {
        *counted
            .entry((line["from"].to_string(), line["to"][0].to_string()))
            .or_default() += 1;
    }
    let bonds: Value =
        serde_json::from_str(&run(&["bonds", "--format=json", "--every=day"]).await).unwrap();
    let edge = |bond: &Value| {
        (
            (bond["from"].to_string(), bond["to"].to_string()),
            bond["lines"].as_u64().unwrap(),
        )
    };
    assert_eq!(
        bonds["bonds"]
            .as_array()
            .unwrap()
            .iter()
            .map(edge)
            .collect::<BTreeMap<_, _>>(),
        counted
    );
    let graphml = run(&["bonds", "--format=graphml"]).await;
    assert_eq!(graphml.matches("<edge ").count(), counted.len());
    assert!(!graphml.contains("<Co>"));
}

#[tokio::test]
async fn knows_and_bonds_agree_with_the_export_on_sqlite() {
    both_agree_with_the_export(Setting::Embedded).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn knows_and_bonds_agree_with_the_export_on_postgres() {
    both_agree_with_the_export(Setting::Shared).await;
}

#[tokio::test]
async fn bonds_differ_after_a_few_conversations() {
    let scratch = Scratch::with_gossip(Setting::Embedded, 0.0).await;
    let world = &scratch.world.name;
    let server = scratch.up(&["--pace=0"]).await;
    let api = server.api().await;
    for (to, message) in [
        ("rachel", "The cake at that lovely party was great."),
        ("joey", "The bus leaves at noon."),
        ("chandler", "I hate you, you idiot."),
    ] {
        api.start(
            world,
            &json!({ "from": "ross", "to": to, "message": message }),
        )
        .await;
    }
    api.quiet(world).await;
    let graph = api
        .get(&format!("/api/worlds/{world}/bonds"))
        .await
        .expect(200);
    let bonds = graph["bonds"].as_array().unwrap().iter();
    let hundredths: BTreeSet<_> = bonds
        .map(|bond| format!("{:.2}", bond["affinity"].as_f64().unwrap()))
        .collect();
    assert!(hundredths.len() > 2, "{graph}");
}

#[tokio::test]
async fn a_scene_is_known_to_those_who_were_at_its_place() {
    const VILLAGE: &str = r#"
        world = { name = "village", dialect = "teller" }
        routing = { inbox = "place" }
        mechanics.travel = { max_moves = 8, groups = 1, scenes = "teller" }
        dialects.teller = { kind = "grammar", rules = { open = ["A dragon sneezes."], reply = ["Hm."] } }
        places = [{ name = "Mill" }, { name = "Inn" }]
        characters = [
            { name = "Ada", place = "mill" }, { name = "Bo", place = "mill" }, { name = "Cy", place = "mill" },
            { name = "Di", place = "inn" }, { name = "Eve", place = "inn" }, { name = "Flo", place = "inn" },
        ]
    "#;
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("village.toml"), VILLAGE).unwrap();
    let parlor = |args: &str| {
        let mut parlor = command(dir.path());
        parlor.args(args.split(' ')).arg("--data-dir=data");
        parlor
    };
    let up = parlor("up village.toml --pace=5ms --listen=127.0.0.1:0");
    let mut server = Server::start("parlor up", up);
    let api = server.ready().await.api().await;
    let moves = within(SOON, "all moves are made", || async {
        let page = api.get("/api/worlds/village/moves").await.expect(200);
        let moves = page["items"].as_array()?;
        (moves.len() == 8).then(|| moves.clone())
    })
    .await;

    let known = api.get("/api/worlds/village/knows?q=dragon").await;
    let known = known.expect(200);
    let lines = known["lines"].as_array().unwrap();
    assert_eq!(lines.len(), moves.len());
    let mut crowds = BTreeMap::from([
        ("Mill", BTreeSet::from(["Ada", "Bo", "Cy"])),
        ("Inn", BTreeSet::from(["Di", "Eve", "Flo"])),
    ]);
    for (made, line) in moves.iter().rev().zip(lines) {
        let [from, to] = ["from", "to"].map(|key| made[key].as_str().unwrap());
        assert_eq!(line["talk"], "scene");
        assert_eq!((&line["id"], &line["from"]), (&made["id"], &made["from"]));
        assert_eq!(BTreeSet::from_iter(names(&line["audience"])), crowds[from]);

        for traveller in names(&made["characters"]) {
            crowds.get_mut(from).unwrap().remove(traveller);
            crowds.get_mut(to).unwrap().insert(traveller);
        }
    }

    let printed = ended(parlor("knows dragon --world=village.toml"))
        .await
        .well();
    let first = known["witnesses"][0]["name"].as_str().unwrap();
    assert!(
        printed.contains(&format!("{first}: witnessed it")),
        "{printed}"
    );
    assert!(printed.contains("A dragon sneezes."), "{printed}");
}
