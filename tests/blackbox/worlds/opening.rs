//! Bundled worlds are opened and closed while the server runs.

use parlor_blackbox::{Answer, Api, Server, Signed, Socket, command, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::path::Path;

async fn up(dir: &Path, args: &[&str]) -> (Server, Api) {
    let mut parlor = command(dir);
    parlor.args(["up", "--quiet", "--pace=20ms", "--listen=127.0.0.1:0"]);
    parlor.arg("--data-dir=data").args(args);
    let mut server = Server::start("parlor up", parlor);
    let api = server.ready().await.api().await;
    (server, api)
}

async fn open_or_close(api: &Api, method: Method, world: &str) -> Answer {
    Api::send(api.request(method, &format!("/api/bundled-worlds/{world}"))).await
}

async fn items(api: &Api, path: &str) -> Vec<Value> {
    let list = api.get(path).await.expect(200);
    list["items"].as_array().unwrap().clone()
}

async fn running(api: &Api) -> Vec<Value> {
    let worlds = items(api, "/api/worlds").await.into_iter();
    worlds.map(|world| world["name"].clone()).collect()
}

async fn latest_move(api: &Api) -> Option<Value> {
    let moves = items(api, "/api/worlds/hogwarts/moves").await;
    moves.into_iter().next()
}

#[tokio::test]
async fn opened_worlds_run_and_are_reopened_after_a_kill() {
    let dir = tempfile::tempdir().unwrap();
    let (mut server, api) = up(dir.path(), &[]).await;
    let bundled = items(&api, "/api/bundled-worlds").await;
    assert_eq!(bundled.len(), 6);
    assert_eq!(bundled.iter().filter(|one| one["open"] == true).count(), 1);
    assert_eq!(api.get("/initiate").await.status, 404);

    for world in ["hogwarts", "companions", "chatter", "chatlings", "hogwarts"] {
        assert_eq!(
            open_or_close(&api, Method::PUT, world).await.status,
            204,
            "{world}"
        );
    }
    let all = ["friends", "hogwarts", "companions", "chatter", "chatlings"];
    assert_eq!(running(&api).await, all);
    until("they travel", || async {
        latest_move(&api).await.is_some()
    })
    .await;
    api.get("/initiate").await.expect(202);
    let bots = || items(&api, "/api/directory");
    until("bots come", || async { !bots().await.is_empty() }).await;

    let ann = Signed::up(&api, "ann").await;
    let character = json!({"name": "Marla", "system_prompt": "She keeps a lighthouse."});
    let make = api.request(Method::POST, "/api/characters");
    let made = Api::send(make.bearer_auth(&ann.token).json(&character)).await;
    let marla = made.expect(201)["id"].as_str().unwrap().to_owned();
    let talk = async |api: &Api| {
        let mut socket = Socket::connect(&api.base, &format!("{marla}?token={}", ann.token)).await;
        socket.say("Is the lamp lit?").await.unwrap();
        socket.until("ai_response").await;
    };
    talk(&api).await;

    server.kill();
    let (mut server, api) = up(dir.path(), &[]).await;
    assert_eq!(running(&api).await, all);
    talk(&api).await;

    server.kill();
    let (_server, api) = up(dir.path(), &["chatter"]).await;
    assert_eq!(running(&api).await, ["chatter"]);
}

#[tokio::test]
async fn a_persons_characters_and_chat_partners_keep_their_names_while_their_world_is_closed() {
    let dir = tempfile::tempdir().unwrap();
    let (mut server, api) = up(dir.path(), &["companions"]).await;
    let companions = &items(&api, "/api/worlds").await[0];
    assert_eq!(companions["mayOperate"], false);
    assert_eq!(companions["mayOperateServer"], true);

    let ann = Signed::up(&api, "ann").await;
    let ben = Signed::up(&api, "ben").await;
    let send = async |who: &Signed, method: Method, path: &str, body: Value| {
        let request = api.request(method, path).bearer_auth(&who.token);
        let answer = Api::send(request.json(&body)).await;
        assert!(answer.status.is_success(), "{path}: {}", answer.text);
        serde_json::from_str::<Value>(&answer.text).unwrap()
    };
    let closed = async |api: &Api, who: &Signed| {
        let request = api.request(Method::GET, "/me/closed-worlds");
        let list = Api::send(request.bearer_auth(&who.token)).await.expect(200);
        list["items"].clone()
    };

    // Ben talks with two of Ann's characters, and then she hides one of them.
    let mut ids = Vec::new();
    for name in ["Marla", "Nico"] {
        let card = json!({"name": name, "system_prompt": "A sailor.", "visibility": "public"});
        let id = send(&ann, Method::POST, "/api/characters", card).await["id"].clone();
        send(&ben, Method::POST, "/me/sessions", json!({"character": id})).await;
        ids.push(id);
    }
    let nico = format!("/api/characters/id/{}", ids[1].as_str().unwrap());
    send(&ann, Method::PATCH, &nico, json!({"visibility": "private"})).await;
    let tony = json!({"character": "tony-stark"});
    let tony = send(&ben, Method::POST, "/me/sessions", tony).await["character_id"].clone();
    assert_eq!(closed(&api, &ann).await, json!([]));

    server.kill();
    let (_server, api) = up(dir.path(), &["friends"]).await;
    let in_companions = |characters: Value| json!([{"name": "companions", "title": companions["title"], "characters": characters}]);
    let of_ann = json!([
        {"id": ids[0], "name": "Marla", "own": true},
        {"id": ids[1], "name": "Nico", "own": true},
    ]);
    let of_ben = json!([
        {"id": ids[0], "name": "Marla", "own": false},
        {"id": tony, "name": "Tony Stark", "own": false},
    ]);
    assert_eq!(closed(&api, &ann).await, in_companions(of_ann));
    assert_eq!(closed(&api, &ben).await, in_companions(of_ben));
}

#[tokio::test]
async fn a_closed_world_goes_on_from_where_it_was() {
    let dir = tempfile::tempdir().unwrap();
    let (mut server, api) = up(dir.path(), &[]).await;
    let moves_on = async |api: &Api| {
        assert_eq!(
            open_or_close(api, Method::PUT, "hogwarts").await.status,
            204
        );
        for _ in 0..2 {
            let before = latest_move(api).await;
            until("they travel", || async { latest_move(api).await != before }).await;
        }
        assert_eq!(
            open_or_close(api, Method::DELETE, "hogwarts").await.status,
            204
        );
        assert_eq!(running(api).await, ["friends"]);
        api.get("/api/worlds/hogwarts").await.expect(404);
    };
    moves_on(&api).await;
    moves_on(&api).await;
    let friends = api.start("friends", &json!({})).await;
    api.closed(&friends).await;

    let (status, _) = server.terminate().await;
    assert!(status.success(), "{}", server.log());
    let (_server, api) = up(dir.path(), &[]).await;
    assert_eq!(running(&api).await, ["friends"]);
    moves_on(&api).await;
    assert_eq!(
        open_or_close(&api, Method::PUT, "hogwarts").await.status,
        204
    );
    assert_eq!(items(&api, "/api/dead-letters").await, [] as [Value; 0]);
}

#[tokio::test]
async fn a_refusal_to_open_or_close_a_world_says_why_and_changes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("own.toml"), "").unwrap();
    let (_server, api) = up(dir.path(), &[]).await;
    for name in ["narnia", "own.toml", "..%2Fown"] {
        let refused = open_or_close(&api, Method::PUT, name).await.expect(404);
        assert_eq!(refused["code"], "unknown_world");
    }
    let refused = open_or_close(&api, Method::DELETE, "friends")
        .await
        .expect(409);
    assert_eq!(refused["code"], "worlds_are_fixed");
    for (name, value) in [
        ("x-forwarded-for", "203.0.113.7"),
        ("origin", "http://localhost:1"),
    ] {
        let open = api.request(Method::PUT, "/api/bundled-worlds/chatter");
        Api::send(open.header(name, value)).await.expect(403);
    }
    assert_eq!(running(&api).await, ["friends"]);

    let other = tempfile::tempdir().unwrap();
    let (_server, api) = up(other.path(), &["--record=run.jsonl"]).await;
    assert_eq!(items(&api, "/api/bundled-worlds").await, [] as [Value; 0]);
    let refused = open_or_close(&api, Method::PUT, "chatter")
        .await
        .expect(409);
    assert_eq!(refused["code"], "worlds_are_fixed");
}

#[tokio::test]
async fn an_opened_world_rests_until_somebody_looks_and_is_not_printed() {
    let dir = tempfile::tempdir().unwrap();
    let (mut server, api) = up(dir.path(), &[]).await;
    for world in ["hogwarts", "chatter"] {
        assert_eq!(open_or_close(&api, Method::PUT, world).await.status, 204);
    }
    server.kill();

    let mut parlor = command(dir.path());
    parlor.args([
        "up",
        "--pace=20ms",
        "--listen=127.0.0.1:0",
        "--data-dir=data",
    ]);
    let mut server = Server::start("parlor up", parlor);
    let api = server.ready().await.api().await;

    // Reading the store is not a look. The conversation of Friends shows that the server had time to go on.
    let database = rusqlite::Connection::open(dir.path().join("data/parlor.db")).unwrap();
    let stored = async |world: &str| -> u32 {
        let count = match world {
            "hogwarts" => "SELECT count(*) FROM moves",
            _ => {
                "SELECT count(*) FROM messages m JOIN worlds w ON w.id = m.world WHERE w.name = 'chatter'"
            }
        };
        database.query_row(count, [], |row| row.get(0)).unwrap()
    };
    let friends_talk = async || {
        let before = server.log().len();
        api.get("/start-convo-bro").await.expect(202);
        until("Friends talk", || async {
            server.log()[before..].matches('→').count() > 5
        })
        .await;
    };
    friends_talk().await;
    let at_rest = [stored("hogwarts").await, stored("chatter").await];
    friends_talk().await;
    assert_eq!([stored("hogwarts").await, stored("chatter").await], at_rest);

    for (world, before) in ["hogwarts", "chatter"].into_iter().zip(at_rest) {
        let look = api.request(Method::POST, &format!("/api/worlds/{world}/look"));
        Api::send(look).await.expect(200);
        until("it goes on", || async { stored(world).await > before }).await;
    }
    let bots = items(&api, "/api/directory").await;
    let log = server.log();
    assert!(
        !bots
            .iter()
            .any(|bot| log.contains(bot["name"].as_str().unwrap()))
    );
}
