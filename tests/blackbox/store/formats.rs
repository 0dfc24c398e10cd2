//! A store of each released data format opens with nothing lost.
//!
//! `tests/stored/` has a backup of each format, and what `parlor export --world friends` printed then. In each, Ross and
//! Rachel have talked; marla has said one line to a private character, and her three companions have talked once.
//! From format 3 on the answer to her line has two versions, and she has written what is to be remembered.
//! From format 4 on she has whispered to one of two characters in a room.
//! From format 5 on a guest has said a line. All began before there were guests, and no upgrade lets them in.
//! From format 6 on she has a branch of her room, and refuses gossip.
//! From format 7 on a model has answered her over `/v1`, partly from its cache, and has failed once.
//! From format 8 on her chat and her latest room have an author's note.
//! From format 9 on nils has a time zone and an entry in a notebook, and has spoken of a crisis in two halves.
//! From format 10 on olga has shared the story of a chat with a character, and has a branch with two versions of a line.
//! From format 11 on Ross has told petra a posted fact, she has chosen a name, and Harry has travelled.
//! From format 12 on quinn has dismissed a false alarm, a model has confirmed a doubtful one, and a poisoning followed.
//! From format 13 on the store remembers a retention for talks, and rosa has taken back a line whose answer is withheld.
//! From format 14 on sven has an answer that was cut off, and a summary has been paid from its own share.
//! From format 15 on tilda has a save with a given fact and a story's date, and has played on after it.
//! From format 16 on ulla has a persona with a picture, as which she sits in a room and in a chat that she imported.
//! From format 17 on vera has a chat with a summary, dates and an earlier persona, and has restored one of two answers.
//! From format 18 on wanda has an imported chat with a hidden line, and a greeting that shows the time in her zone.
//! From format 19 on xenia has made her chat a story, and a model has noticed a danger in the second of her two lines.
//! From format 20 on yara has imported a chat of two lines without summaries.
//! From format 21 on zelda's companions remember the lines that they said, and Hogwarts is in the middle of a match.
//! From format 22 on abel has a chat with Odda in a world `inn`, whose outline has a uid and a character who has left.
//! From format 23 on berta has a default persona and two characters called Orla, one with an earlier version and a thumbnail.
//! From format 24 on cleo has solved `lodge.toml` with evidence, and a game has switched a fact and set a standing for her.
//! From format 25 on dario is suspended.
//! From format 26 on Edda has flared up at Finn in a world `couch`, in words that mean nothing.
//! From format 27 on fenna has an answer to a line that the script did not understand.
//! From format 28 on gwen has a separate chat, whose first line she has amended.
//! From format 29 on a provider's filter has rejected hedda's first line.
//! From format 30 on ida has a chat with a character whose home is the built-in one.
//! From format 31 on jonna has bought an ale in the example's tavern.
//! From format 32 on karla has said a line during an emergency, and the signing keys have been revoked once.
//! From format 33 on lotte has edited the greeting of her chat.
//! From format 34 on mira has a default note, and has renamed a persona that she had imported.
//! From format 35 on nora has given up a bed in a tavern and rented another, and was then refused a third.
//! From format 36 on oskar has joined in at Hogwarts, and his welcome is still to be said.
//! From format 37 on pia has a separate story with a notebook of its own, and has had another chat forgotten.
//! From format 38 on the budgets of the worlds are in one table with the others.

use crate::with_model::text;
use flate2::read::GzDecoder;
use parlor_blackbox::{Api, Server, Signed, Socket, command, ended, until};
use parlor_ports::data_format::DATA_FORMAT;
use reqwest::Method;
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

const UP: &str = "up companions chatlings --quiet --listen=127.0.0.1:0";

fn stored(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("stored")
        .join(file)
}

/// A data directory with the store of this format.
pub(crate) fn unpacked(format: &str) -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    let packed = File::open(stored(&format!("{format}.db.gz"))).unwrap();
    let mut database = File::create(dir.path().join("parlor.db")).unwrap();
    std::io::copy(&mut GzDecoder::new(packed), &mut database).unwrap();
    dir
}

pub(crate) fn parlor(dir: &TempDir, args: &str) -> Command {
    let mut parlor = command(dir.path());
    parlor.args(args.split(' ')).arg("--data-dir=.");
    parlor
}

async fn opens_whole(dir: &TempDir, format: &str) {
    let mut server = Server::start(format, parlor(dir, UP));
    let api = server.ready().await.api().await;
    marla_goes_on(&api, format).await;
    if number_of(format) >= 9 {
        nils_is_known(&api).await;
    }
    if number_of(format) >= 10 {
        olgas_story_is_shared(&api).await;
    }
    if number_of(format) >= 12 {
        quinns_alarms_are_known(&api).await;
    }
    if number_of(format) >= 13 {
        rosas_answer_is_withheld(&api).await;
        let kept = ended(parlor(dir, "retention")).await.well();
        assert!(kept.contains("36500d of people's talks"), "{kept}");
    }
    if number_of(format) >= 14 {
        first_answer_has_mark(&api, "sven", "truncated").await;
    }
    if number_of(format) >= 15 {
        tildas_save_loads(&api).await;
    }
    if number_of(format) >= 16 {
        ullas_persona_and_import_are_there(&api).await;
    }
    if number_of(format) >= 17 {
        veras_story_is_there(&api, dir).await;
    }
    if number_of(format) >= 18 {
        wandas_hidden_line_and_zone_are_kept(&api).await;
    }
    if number_of(format) >= 19 {
        xenias_story_and_alarm_are_kept(&api).await;
    }
    if number_of(format) >= 20 {
        yaras_import_stays_without_summaries(&api, dir).await;
    }
    if number_of(format) >= 21 {
        zeldas_companions_have_talked(&api).await;
    }
    if number_of(format) >= 23 {
        bertas_collection_is_there(&api).await;
    }
    if number_of(format) >= 27 {
        first_answer_has_mark(&api, "fenna", "unmatched").await;
    }
    if number_of(format) >= 28 {
        let chats = signed_in(&api, "gwen")
            .await
            .get(&api, "/me/sessions")
            .await
            .expect(200);
        assert_eq!(chats["items"][0]["separate"], true);
    }
    if number_of(format) >= 29 {
        assert_eq!(first_chat(&api, "hedda").await[0]["withheld"], "filtered");
    }
    if number_of(format) >= 30 {
        assert_eq!(first_chat(&api, "ida").await[0]["content"], "Hello, Juno.");
        let ida = signed_in(&api, "ida").await;
        let juno = ida.get(&api, "/api/characters/id/juno").await.expect(200);
        assert_eq!(juno["world"], "own-characters");
    }
    if number_of(format) >= 32 {
        let help = text(&first_chat(&api, "karla").await[2]["help"]);
        assert!(help.contains("medical emergency"), "{help}");
    }
    if number_of(format) >= 33 {
        let chats = signed_in(&api, "lotte")
            .await
            .get(&api, "/me/sessions")
            .await
            .expect(200);
        assert_eq!(chats["items"][0]["greeting"], "You wear a grey cloak.");
    }
    if number_of(format) >= 34 {
        let mira = signed_in(&api, "mira").await;
        assert_eq!(
            mira.get(&api, "/me").await.expect(200)["defaultNote"],
            "Answer in rhyme."
        );
        let again = api
            .request(Method::POST, "/me/personas?once=true")
            .bearer_auth(&mira.token);
        let persona = Api::send(again.json(&json!({ "name": "Vex" })))
            .await
            .expect(200);
        assert_eq!(persona["name"], "Captain Vex");
    }
    if number_of(format) >= 37 {
        pias_notebooks_are_apart(&api).await;
    }
    let said = fs::read_to_string(stored(&format!("{format}.friends.jsonl"))).unwrap();
    assert_eq!(
        ended(parlor(dir, "export --world friends")).await.well(),
        said
    );
}

#[tokio::test]
async fn a_store_of_every_data_format_opens_without_loss() {
    let next = stored(&format!("format-{}.db.gz", DATA_FORMAT + 1));
    assert!(!next.exists(), "raise DATA_FORMAT along with a new example");
    for number in 1..=DATA_FORMAT {
        let format = &format!("format-{number}");
        opens_whole(&unpacked(format), format).await;
    }
}

#[tokio::test]
async fn the_facts_and_moves_of_a_stored_world_are_there() {
    let dir = unpacked("format-11");
    let up = "up friends hogwarts --quiet --no-start --listen=127.0.0.1:0";
    let mut server = Server::start("format-11", parlor(&dir, up));
    let api = server.ready().await.api().await;
    let petra = signed_in(&api, "petra").await;
    assert_eq!(petra.get(&api, "/me").await.expect(200)["name"], "Pet");
    let facts = api.get("/api/worlds/friends/facts").await.expect(200);
    assert!(facts.to_string().contains("under the mat"), "{facts}");
    let journey = api.get("/api/characters/harry/journey").await.expect(200);
    let first = &journey["items"][0];
    assert_eq!(first["id"], "4cd84b5e-ca4e-5af3-99c8-ca65fd93acbb");
}

/// Runs the example game on a store, and lets its players edit.
async fn tavern(dir: &TempDir) -> (Server, Api) {
    let world = fs::read_to_string(stored("../../examples/game/tavern.toml")).unwrap();
    let world = world.replace("players_only_play = true", "access = \"session\"");
    fs::write(dir.path().join("tavern.toml"), world).unwrap();

    let up = "up tavern.toml --quiet --listen=127.0.0.1:0";
    let mut server = Server::start("tavern", parlor(dir, up));
    let api = server.ready().await.api().await;
    (server, api)
}

#[tokio::test]
async fn a_stored_refusal_is_marked_and_a_stored_condition_protects_its_line() {
    let dir = unpacked("format-35");
    let (_server, api) = tavern(&dir).await;
    let lines = first_chat(&api, "nora").await;
    assert_eq!(lines[5]["refused"], true);

    let nora = signed_in(&api, "nora").await;
    let chat = nora.get(&api, "/me/sessions").await.expect(200)["items"][0]["id"].take();
    let path = format!(
        "/me/rooms/{}/messages/{}",
        text(&chat),
        text(&lines[1]["id"])
    );
    let refusal = Api::send(api.request(Method::DELETE, &path).bearer_auth(&nora.token)).await;
    assert!(text(&refusal.expect(409)["detail"]).contains("rent_bed"));
}

#[tokio::test]
async fn what_a_world_has_spent_still_counts_after_an_upgrade() {
    let dir = unpacked("format-37");
    let spend = "INSERT INTO llm_budgets SELECT id, unixepoch('2030-05-01') / 86400, 1234, 0 FROM worlds WHERE name = 'friends'";
    let spent = "SELECT calls FROM llm_budget_parts WHERE (world, part, day) = ('friends', 'lines', '2030-05-01')";
    let db = rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    db.execute(spend, []).unwrap();

    let _ = ended(parlor(&dir, "migrate")).await.well();

    assert_eq!(db.query_row(spent, [], |row| row.get(0)), Ok(1234));
}

#[tokio::test]
async fn a_stored_welcome_is_said() {
    let dir = unpacked("format-36");
    let up = "up hogwarts --quiet --no-start --listen=127.0.0.1:0";
    let mut server = Server::start("format-36", parlor(&dir, up));
    let api = server.ready().await.api().await;
    let oskar = signed_in(&api, "oskar").await;
    let room = text(&oskar.get(&api, "/me/rooms").await.expect(200)["items"][0]["id"]);

    let path = format!("rooms/{room}?after=0&token={}", oskar.token);
    let welcome = Socket::connect(&api.base, &path)
        .await
        .until("ai_response")
        .await;
    assert!(text(&welcome["content"]).contains("Oskar"), "{welcome}");
}

#[tokio::test]
async fn a_stored_change_of_values_is_there_and_can_be_undone() {
    let dir = unpacked("format-31");
    let (_server, api) = tavern(&dir).await;
    let jonna = signed_in(&api, "jonna").await;
    let coins = async || {
        jonna.get(&api, "/me/playthroughs/tavern").await.expect(200)["values"]["coins"].take()
    };
    assert_eq!(coins().await, 5);

    let chat = jonna.get(&api, "/me/sessions").await.expect(200)["items"][0]["id"].take();
    let sale = first_chat(&api, "jonna").await[1]["id"].take();
    let path = format!("/me/rooms/{}/messages/{}", text(&chat), text(&sale));
    Api::send(api.request(Method::DELETE, &path).bearer_auth(&jonna.token))
        .await
        .expect(204);
    assert_eq!(coins().await, 6);
}

#[tokio::test]
async fn the_storylines_of_a_stored_world_are_there() {
    let dir = unpacked("format-21");
    let up = "up hogwarts --quiet --no-start --listen=127.0.0.1:0";
    let mut server = Server::start("format-21", parlor(&dir, up));
    let api = server.ready().await.api().await;
    let journey = api.get("/api/characters/draco/journey").await.expect(200);
    let title = "Quidditch, Gryffindor against Slytherin";
    let third = json!({ "title": title, "part": 3, "parts": 5 });
    let mut moves = journey["items"].as_array().unwrap().iter();
    assert!(moves.any(|made| made["storyline"] == third), "{journey}");
}

#[tokio::test]
async fn the_outline_of_a_stored_world_is_there() {
    let dir = unpacked("format-22");
    let _ = ended(parlor(&dir, "new inn")).await.well();
    let checked = ended(parlor(&dir, "check inn.toml")).await;
    assert!(checked.err.contains("1 talk is with Odda"), "{checked:?}");
}

/// Format 8 copies the pending deliveries of webhooks. With this many, that takes long enough to be killed in it.
#[tokio::test]
async fn a_killed_migration_is_finished_at_the_next_start() {
    let dir = unpacked("format-7");
    let open = || rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    let never_due = "
        INSERT INTO webhooks VALUES (zeroblob(16), 'http://hook.invalid', x'07', 'elsewhere');
        WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300000)
        INSERT INTO webhook_deliveries (webhook, session, kind, ord, at, due_at)
        SELECT zeroblob(16), (SELECT id FROM sessions), 'line', 1, 0, 4e15 FROM n";
    open().execute_batch(never_due).unwrap();

    let mut killed = Server::start("killed", parlor(&dir, UP));
    let log = dir.path().join("parlor.db-wal");
    until("the migration writes", || async {
        fs::metadata(&log).is_ok_and(|log| log.len() > 1 << 20)
    })
    .await;
    killed.kill();

    opens_whole(&dir, "format-7").await;
    let count = "SELECT count(*) FROM webhook_deliveries WHERE NOT in_room";
    assert_eq!(open().query_row(count, [], |row| row.get(0)), Ok(300_000));
}

pub(crate) async fn signed_in(api: &Api, username: &str) -> Signed {
    let login = json!({"username": username, "password": "two wet umbrellas"});
    let tokens = Api::send(api.request(Method::POST, "/login").json(&login))
        .await
        .expect(200);
    Signed {
        username: username.to_owned(),
        token: text(&tokens["access_token"]),
    }
}

fn number_of(format: &str) -> u32 {
    format.trim_start_matches("format-").parse().unwrap()
}

async fn pias_notebooks_are_apart(api: &Api) {
    let pia = signed_in(api, "pia").await;
    let chats = pia.get(api, "/me/sessions").await.expect(200);
    assert_eq!(chats["items"].as_array().unwrap().len(), 2);
    for chat in chats["items"].as_array().unwrap() {
        let id = text(&chat["id"]);
        let is_separate = chat["separate"] == true;
        let notebook = pia
            .get(api, &format!("/me/memories/tony-stark?talk={id}"))
            .await;
        assert_eq!(notebook.text.contains("wyvern"), is_separate);

        let lines = pia.get(api, &format!("/me/sessions/{id}/messages")).await;
        assert_eq!(
            lines.expect(200)["items"][0]["withheld"] == "cleared",
            !is_separate
        );
    }
}

async fn olgas_story_is_shared(api: &Api) {
    let olga = signed_in(api, "olga").await;
    let rooms = olga.get(api, "/me/rooms").await.expect(200);
    for room in [&rooms["items"][0], &rooms["items"][1]] {
        assert_eq!(room["share_story"], true);
        let path = format!("/me/rooms/{}/messages", text(&room["id"]));
        let lines = olga.get(api, &path).await.expect(200);
        assert!(
            lines["items"][0].to_string().contains("Ines Okafor"),
            "{lines}"
        );
        assert!(lines["items"][3]["versions"][1].is_string(), "{lines}");
    }
}

async fn quinns_alarms_are_known(api: &Api) {
    let quinn = signed_in(api, "quinn").await;
    let get = async |path: &str| quinn.get(api, path).await.expect(200);
    let chat = text(&get("/me/sessions").await["items"][0]["id"]);
    let lines = &get(&format!("/me/sessions/{chat}/messages")).await["items"];

    assert!(lines[0]["help"].is_null(), "{lines}");
    assert!(lines[2]["help"].is_string(), "{lines}");
    assert!(text(&lines[4]["help"]).contains("Poison advice"), "{lines}");
}

async fn rosas_answer_is_withheld(api: &Api) {
    let rosa = signed_in(api, "rosa").await;
    let get = async |path: &str| rosa.get(api, path).await.expect(200);
    let chat = text(&get("/me/sessions").await["items"][0]["id"]);
    let lines = &get(&format!("/me/sessions/{chat}/messages")).await["items"];
    assert!(text(&lines[1]["content"]).contains("invent"), "{lines}");

    let remembered = get("/me/memories/tony-stark/entries?q=invent").await;
    assert_eq!(remembered["items"], json!([]));
}

async fn first_chat(api: &Api, username: &str) -> Value {
    let person = signed_in(api, username).await;
    let get = async |path: &str| person.get(api, path).await.expect(200);
    let chat = text(&get("/me/sessions").await["items"][0]["id"]);
    get(&format!("/me/sessions/{chat}/messages")).await["items"].take()
}

async fn first_answer_has_mark(api: &Api, username: &str, mark: &str) {
    let lines = first_chat(api, username).await;
    assert_eq!(lines[1][mark], true, "{lines}");
}

async fn ullas_persona_and_import_are_there(api: &Api) {
    let ulla = signed_in(api, "ulla").await;
    let get = async |path: &str| ulla.get(api, path).await.expect(200);
    let persona = &get("/me/personas").await["items"][0];
    assert_eq!(persona["description"], "A smuggler.");
    let picture = ulla.get(api, &text(&persona["picture"])).await;
    assert_eq!(picture.header("content-type"), "image/jpeg");

    assert_eq!(get("/me/rooms").await["items"][0]["persona"], persona["id"]);
    let chat = &get("/me/sessions").await["items"][0];
    assert_eq!(chat["persona"], persona["id"]);
    let lines = get(&format!("/me/sessions/{}/messages", text(&chat["id"]))).await;
    assert_eq!(lines["items"][0]["timestamp"], "2024-06-05T15:12:07Z");
}

async fn bertas_collection_is_there(api: &Api) {
    let berta = signed_in(api, "berta").await;
    assert_eq!(
        berta.get(api, "/me/personas").await.expect(200)["items"][0]["is_default"],
        true
    );
    let found = berta
        .get(api, "/api/characters/search?own=true&order=name")
        .await
        .expect(200);
    assert_eq!(found["items"][1]["label"], "Orla (2)");
    let thumbnail = berta.get(api, &text(&found["items"][0]["thumbnail"])).await;
    assert_eq!(thumbnail.header("content-type"), "image/jpeg");

    let path = "/api/characters/id/orla/editable";
    let version = &berta.get(api, path).await.expect(200)["earlier"][0]["version"];
    let earlier = berta
        .get(api, &format!("{path}?earlier={version}"))
        .await
        .expect(200);
    assert_eq!(earlier["text"]["description"], "An innkeeper.");
}

async fn veras_story_is_there(api: &Api, dir: &TempDir) {
    let vera = signed_in(api, "vera").await;
    let get = async |path: &str| vera.get(api, path).await.expect(200);
    let chat = &get("/me/sessions").await["items"][0];
    assert_eq!(
        [&chat["date"], &chat["reply_length"]],
        ["the feast of Frost", "long"]
    );

    let lines = &get(&format!("/me/sessions/{}/messages", text(&chat["id"]))).await["items"];
    assert_eq!(lines[0]["from"], "Tobin");
    assert!(lines[1]["withheld"].is_null());
    assert_eq!(lines[3]["withheld"], "taken_back");

    let database = rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    let story = database.query_row("SELECT max(text) FROM story_summaries", [], |row| {
        row.get(0)
    });
    assert_eq!(story, Ok("Tobin took the brass key.".to_owned()));
}

async fn tildas_save_loads(api: &Api) {
    let tilda = signed_in(api, "tilda").await;
    let get = async |path: &str| tilda.get(api, path).await.expect(200).to_string();
    assert!(get("/me/cases/companions").await.contains("a baker"));

    let load = api.request(Method::POST, "/me/playthroughs/companions/saves/bees/load");
    let loaded = Api::send(load.bearer_auth(&tilda.token)).await.expect(200);
    assert_eq!(loaded["data"]["coins"], 3);
    assert!(
        get("/me/playthroughs/companions")
            .await
            .contains("1931-11-14")
    );

    let chat = text(&loaded["talks"][0]["id"]);
    let all =
        get(&format!("/me/sessions/{chat}/messages")).await + &get("/me/cases/companions").await;
    for (words, is_there) in [
        ("I keep bees.", true),
        ("A bee flies in.", true),
        ("is brass", true),
        ("sold the hives", false),
        ("a baker", false),
    ] {
        assert_eq!(all.contains(words), is_there, "{words}: {all}");
    }
}

async fn wandas_hidden_line_and_zone_are_kept(api: &Api) {
    let wanda = signed_in(api, "wanda").await;
    let chats = wanda.get(api, "/me/sessions").await.expect(200);

    let greeting = text(&chats["items"][0]["greeting"]);
    let (local, in_tokyo) = greeting.split_once(" = ").unwrap();
    assert_eq!(local, in_tokyo);

    let imported = format!("/me/sessions/{}/messages", text(&chats["items"][1]["id"]));
    assert_eq!(
        wanda.get(api, &imported).await.expect(200)["items"][0]["withheld"],
        "hidden"
    );
}

async fn xenias_story_and_alarm_are_kept(api: &Api) {
    let xenia = signed_in(api, "xenia").await;
    let chat = &xenia.get(api, "/me/sessions").await.expect(200)["items"][0];
    assert_eq!(chat["story"], true);

    let path = format!("/me/sessions/{}/messages", text(&chat["id"]));
    let lines = &xenia.get(api, &path).await.expect(200)["items"];
    assert_eq!(lines[0]["content"], "He has a knife!");
    assert!(
        lines[0]["help"].is_null() && lines[2]["help"].is_string(),
        "{lines}"
    );
}

async fn yaras_import_stays_without_summaries(api: &Api, dir: &TempDir) {
    let yara = signed_in(api, "yara").await;
    let chat = &yara.get(api, "/me/sessions").await.expect(200)["items"][0];
    let path = format!("/me/sessions/{}/messages", text(&chat["id"]));
    let lines = &yara.get(api, &path).await.expect(200)["items"];
    assert_eq!(lines[0]["content"], "I mend nets.");

    let store = rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    let count = "SELECT count(*) FROM session_lines WHERE changes ->> 'skips_summaries'";
    assert_eq!(store.query_row(count, [], |row| row.get(0)), Ok(2));
}

async fn zeldas_companions_have_talked(api: &Api) {
    let zelda = signed_in(api, "zelda").await;
    let listed = zelda.get(api, "/api/chatroom/conversations").await;
    let first = &listed.expect(200)["items"][0];
    assert_eq!(first["topic"], "the treasure under the floorboard");
    assert_eq!(first["messages"][0]["from"], "Pip");
}

async fn nils_is_known(api: &Api) {
    let nils = signed_in(api, "nils").await;
    let get = async |path: &str| nils.get(api, path).await.expect(200);
    assert_eq!(get("/me").await["zone"], "Europe/Oslo");
    let notebook = get("/me/memories/tony-stark").await.to_string();
    assert!(
        notebook.contains("I keep bees.") && !notebook.contains("anymore"),
        "{notebook}"
    );
    let chat = text(&get("/me/sessions").await["items"][0]["id"]);
    assert!(get(&format!("/me/sessions/{chat}/messages")).await["items"][2]["help"].is_string());
}

pub(crate) async fn marla_goes_on(api: &Api, format: &str) {
    let has_changes = number_of(format) >= 3;
    let marla = signed_in(api, "marla").await;
    let get = async |path: &str| marla.get(api, path).await.expect(200);

    assert_eq!(
        get("/api/chatroom/moods").await["companions"]
            .as_array()
            .unwrap()
            .len(),
        3
    );
    assert_ne!(get("/api/chatroom/conversations").await["items"], json!([]));

    assert_eq!(get("/api/worlds/companions").await["guests"], false);

    let rooms = get("/me/rooms").await;
    assert_eq!(
        rooms["items"][0]["title"] == "Lamp room",
        number_of(format) >= 4
    );
    let rooms = rooms["items"].as_array().unwrap();
    assert_eq!(rooms.len() == 2, number_of(format) >= 6);
    let chats = get("/me/sessions").await;
    for talk in rooms.iter().take(1).chain([&chats["items"][0]]) {
        assert_eq!(talk["note"] == "Fog is coming in.", number_of(format) >= 8);
    }
    assert_eq!(get("/me").await["gossip"], number_of(format) < 6);
    let usage = &get("/me/export").await["usage"];
    assert_eq!(usage[0]["tokensCached"] == 800, number_of(format) >= 7);
    for room in rooms.iter().map(|room| text(&room["id"])) {
        let mut socket = Socket::connect(
            &api.base,
            &format!("rooms/{room}?after=0&token={}", marla.token),
        )
        .await;
        assert_eq!(
            socket.until("echo").await["heard_by"],
            json!(["Ines Okafor", "Marla"])
        );
        socket.until("ai_response").await;
        socket.say("Bruno, and now?").await.unwrap();
        assert_eq!(socket.until("ai_response").await["order"], 4);
    }

    let character = &get("/characters?own=true").await["items"][0];
    assert_eq!(character["name"], "Zoë Quince");
    let session = text(&get("/me/sessions").await["items"][0]["id"]);
    let lines = get(&format!("/me/sessions/{session}/messages")).await;
    assert_eq!(lines["items"][0]["content"], "Is the lamp lit?");
    let memory = get(&format!("/me/memories/{}", text(&character["id"]))).await;
    assert_eq!(memory["text"] == "I keep the lamp.", has_changes);
    assert_eq!(lines["items"][1]["chosen"] == 1, has_changes);
    let path = format!(
        "{}?session={session}&token={}",
        text(&character["id"]),
        marla.token
    );
    let mut socket = Socket::connect(&api.base, &path).await;
    socket.say("And now?").await.unwrap();
    assert_eq!(socket.until("ai_response").await["order"], 4);
}

#[tokio::test]
async fn a_stored_case_keeps_its_evidence_and_what_the_game_has_set() {
    let dir = unpacked("format-24");
    fs::copy(stored("lodge.toml"), dir.path().join("lodge.toml")).unwrap();
    let key = ended(parlor(&dir, "key create --people --name reader"))
        .await
        .well();
    let mut server = Server::start(
        "format-24",
        parlor(&dir, "up lodge.toml --quiet --listen=127.0.0.1:0"),
    );
    let api = &server.ready().await.api().await;

    let cleo = signed_in(api, "cleo").await;
    let case = cleo.get(api, "/me/cases/lodge").await.expect(200);
    assert_eq!(case["verdict"]["evidence"][0]["holds"], true);
    let lines = format!("/me/sessions/{}/messages", text(&case["facts"][0]["talk"]));
    assert_eq!(
        cleo.get(api, &lines).await.expect(200)["items"][1]["told"],
        json!(["glove"])
    );

    let account = text(&cleo.get(api, "/me").await.expect(200)["id"]);
    let request = api.request(
        Method::GET,
        &format!("/api/worlds/lodge/players/{account}/facts"),
    );
    let state = Api::send(request.bearer_auth(key.trim())).await.expect(200);
    assert_eq!(
        (&state["off"], &state["standings"]),
        (&json!(["glove"]), &json!({"bo": 0.8}))
    );
}

#[tokio::test]
async fn a_stored_suspension_holds_for_its_account_alone() {
    let dir = unpacked("format-25");
    let _ = ended(parlor(&dir, "migrate")).await.well();
    let accounts = ended(parlor(&dir, "account list")).await.well();
    let suspended: Vec<_> = accounts
        .lines()
        .filter_map(|line| Some(line.split_once("  user  suspended ")?.0))
        .collect();
    assert_eq!(suspended, ["dario"]);
}

#[tokio::test]
async fn a_store_of_format_26_keeps_the_quarrel_effects_of_its_lines() {
    let dir = unpacked("format-26");
    let _ = ended(parlor(&dir, "migrate")).await.well();
    let store = rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    let accusers = "SELECT group_concat(speaker) FROM messages WHERE quarrel = 2";
    let accusers: String = store.query_row(accusers, [], |row| row.get(0)).unwrap();
    assert_eq!(accusers, "Edda");
}
